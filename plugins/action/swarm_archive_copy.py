# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transfers an archive from the controller to a host; documented as the module of the same name."""

from __future__ import annotations

import contextlib
import functools
import os
import typing as t
from pathlib import Path

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import ENCRYPTED
from ansible_collections.quorate.swarm.plugins.module_utils.archive.places import names_place
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.destinations import shares_password
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_copy import ArchiveCopyResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.archive_transfer import (
    HostDirectory,
    checksum_of,
    runs_on_controller,
    upload,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.confirmation import run_guarded
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.private_action import PrivateAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.ansible_internals import (
    keep_remote_tmp,
    remove_remote_tmp,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.become import disable_become_on_controller
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.garbage_collection import (
    pause_garbage_collection,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.temporary_directories import (
    create_temporary_directory,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings import listed_workers
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.backup_password import (
    backup_password,
    former_passwords,
    missing_password,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.module_options import module_options
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.persistence import volatile_refusal
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives import encryption
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.copies import (
    allows_become,
    entry_at,
    is_encrypted,
    local_path,
    place_options,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.reencryption import reencrypt
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.shared_repository import (
    move_repository,
    reading_options,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.sheet.page import recovery_sheet
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.transit import (
    decrypt_archive,
    encrypt_archive,
)


class ActionModule(PrivateAction):
    """Encrypts or decrypts the archive, sends it to the host, and runs the module there."""

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        disable_become_on_controller(self, task_vars)
        settings = Settings.of(self, task_vars)
        options = module_options("archive_copy", self._task.args, settings)
        options["remote_src"] = boolean(options.get("remote_src", False))
        try:
            if "place" in options or names_place(options):
                answer = run_guarded(self._task, settings, functools.partial(self._store, options, settings, task_vars))
            else:
                answer = self._deliver(options, settings, task_vars)
        except SwarmError as error:
            answer = failure(error)
        return {**result, **answer}

    def _deliver(self, options: Json, settings: Settings, task_vars: t.Any) -> Json:
        """Put the archive into a temporary directory of the host, decrypted."""
        here = self._task.delegate_to or task_vars["inventory_hostname"]
        if settings.roles and listed_workers.is_distrusted(settings, here):
            raise Refused(f"send the archive to {here}", "it is in the workers' group", listed_workers.REMEDY)
        archive = options["archive"]
        identity = options.pop("age_identity", "")
        if archive.endswith(ENCRYPTED):
            archive = str(decrypt_archive(Path(archive).expanduser(), identity, settings))
        answer = {}
        if not options["remote_src"]:
            archive = upload(self, task_vars, archive)
            answer = self._execute({**options, "archive": archive}, task_vars)
        if answer.get("failed"):
            return answer
        keep_remote_tmp(self)
        folder = os.path.dirname(archive)
        is_temporary = "ansible-tmp-" in os.path.basename(folder)
        return {**answer, **encode(ArchiveCopyResult(path=archive, folder=folder if is_temporary else ""))}

    def _store(self, options: Json, settings: Settings, task_vars: t.Any) -> Json:
        """Store the archive in its destination."""
        is_controller = runs_on_controller(self, task_vars)
        entry = self._entry(options, settings)
        stays_on_host = options["remote_src"] and not is_controller and not entry
        options = {**options, **(place_options(entry) if entry else {})}
        options.pop("age_identity", None)
        if is_controller and (refusal := volatile_refusal(settings, local_path(options))):
            raise refusal
        if facts := options.pop("sheet_facts", None):
            options["sheet"] = {"text": recovery_sheet(facts, settings)}
        if shares_password(entry):
            return self._store_with_shared_password(options, entry, settings, task_vars)
        if not options.get("directory"):
            return self._send(options, task_vars)
        directory = HostDirectory(self, task_vars, options["directory"])
        new = ""
        if is_encrypted(options) and not options["archive"].endswith(ENCRYPTED) and not stays_on_host:
            options = {**options, **self._encrypt(options, directory, settings)}
            new = os.path.basename(options["archive"])
        answer = self._send(options, task_vars)
        if (
            answer.get("failed")
            or self._task.check_mode
            or not (former_passwords(settings) and backup_password(settings))
        ):
            return answer
        remove_remote_tmp(self)
        done = reencrypt(directory, answer.get("password_groups", ()), encryption.known_passwords(settings), new=new)
        changed = answer["changed"] or bool(done.moved)
        return {**answer, "changed": changed, "reencrypted": done.moved, "not_reencrypted": done.left}

    def _store_with_shared_password(self, options: Json, entry: Json, settings: Settings, task_vars: t.Any) -> Json:
        """Store the archive in a repository that uses swarm_backup_password, even if the repository keeps a former password."""
        if not backup_password(settings):
            raise missing_password(f"copy {os.path.basename(options['archive'])}")
        outcome: Json = {}
        try:
            if move_repository(entry, settings, check_mode=self._task.check_mode):
                outcome = {"changed": True}
        except SwarmError as error:
            outcome = {"password_problem": str(error)}
        password = reading_options(entry, settings, runs_on_controller(self, task_vars))["password"]
        return {**self._send({**options, "password": password}, task_vars), **outcome}

    def _entry(self, options: Json, settings: Settings) -> Json:
        """Return the entry of swarm_copies that the task names; empty if it names none."""
        if "place" not in options:
            return {}
        entry = entry_at(settings.get("swarm_copies"), options["place"])
        if not allows_become(entry):  # the task keyword alone would lose against ansible_become
            self._connection.set_become_plugin(None)
        return entry

    def _encrypt(self, options: Json, directory: HostDirectory, settings: Settings) -> Json:
        """Return the options that store the archive encrypted. Each encryption differs, so a good copy is reused."""
        archive = Path(options["archive"]).expanduser()
        name = f"{archive.name}{ENCRYPTED}"
        password = backup_password(settings)
        if not password:
            raise missing_password(f"copy {archive.name}")
        encryption.require_pyrage(f"copy {archive.name}")
        if self._task.check_mode:
            return {"archive": f"{archive}{ENCRYPTED}", "checksum": "", "remote_src": True}
        encrypted = encrypt_archive(archive, options.get("checksum") or "", settings)
        if name in directory.names_with_password(name):
            folder = Path(create_temporary_directory())
            with contextlib.suppress(SwarmError):  # then it is replaced
                stored = directory.fetch(name, folder)
                encryption.decrypt(stored, folder / archive.name, [password])
                if checksum_of(folder / archive.name) == checksum_of(archive):
                    encrypted = stored
        return {"archive": str(encrypted), "checksum": checksum_of(encrypted), "remote_src": False}

    def _send(self, options: Json, task_vars: t.Any) -> Json:
        archive = options["archive"] if options["remote_src"] else upload(self, task_vars, options["archive"])
        return self._execute({**options, "archive": archive}, task_vars)

    def _execute(self, options: Json, task_vars: t.Any) -> Json:
        with pause_garbage_collection():
            answer: Json = self._execute_module(module_args=options, task_vars=task_vars)
        answer.pop("invocation", None)  # it has the passwords
        return answer
