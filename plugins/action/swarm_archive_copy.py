# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transfers an archive from the controller to a host; documented as the module of the same name."""

from __future__ import annotations

import functools
import os
import subprocess
import typing as t
from pathlib import Path

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import ENCRYPTED
from ansible_collections.quorate.swarm.plugins.module_utils.archive.places import names_place
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.text import saved_lines
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_copy import ArchiveCopyResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups.copies import (
    allows_become,
    entry_at,
    local_path,
    place_options,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups.sheet.page import recovery_sheet
from ansible_collections.quorate.swarm.plugins.plugin_utils.calls.confirmation import run_guarded
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.ansible_internals import keep_remote_tmp
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.become import disable_become_on_controller
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.garbage_collection import pause_garbage_collection
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.temporary_directories import (
    create_temporary_directory,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.module_options import module_options
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.persistence import volatile_refusal
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings


class ActionModule(ActionBase):
    """Sends the archive to the destination host, and runs the module there."""

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        disable_become_on_controller(self, task_vars)
        settings = Settings.of(self, task_vars)
        options = module_options("archive_copy", self._task.args, settings)
        archive = options.pop("archive")
        identity = options.pop("age_identity", "")
        is_there = boolean(options.pop("remote_src", False))
        here = self._task.delegate_to or task_vars["inventory_hostname"]
        if "place" in options:
            try:
                copy = entry_at(settings.get("swarm_copies"), options.pop("place"))
            except SwarmError as error:
                return {**result, **failure(error)}
            options.update(place_options(copy))
            if not allows_become(copy):  # the task keyword alone would lose against ansible_become
                self._connection.set_become_plugin(None)
        kept = names_place(options)
        is_controller = here == "localhost" or self._connection.transport.rpartition(".")[2] == "local"
        if is_controller and (refusal := volatile_refusal(settings, local_path(options))):
            return {**result, **failure(refusal)}
        if facts := options.pop("sheet_facts", None):
            options["sheet"] = {"text": recovery_sheet(facts, settings)}
        if archive.endswith(ENCRYPTED) and not kept:
            try:
                archive = decrypt_archive(archive, identity)
            except CopyFailed as error:
                return {**result, **failure(error)}
        if not is_there and here != "localhost":
            place = os.path.join(self._make_tmp_path(), os.path.basename(archive))
            archive = self._transfer_file(os.path.expanduser(archive), place)
        if kept or not is_there:
            execute = functools.partial(
                self._execute_module, module_args={**options, "archive": archive}, task_vars=task_vars
            )
            with pause_garbage_collection():
                answer: Json = run_guarded(self._task, settings, execute) if kept else execute()
            answer.pop("invocation", None)  # it has the passwords
            result.update(answer)
        if kept or result.get("failed"):
            return result
        keep_remote_tmp(self)
        folder = os.path.dirname(archive)
        is_temporary = "ansible-tmp-" in os.path.basename(folder)
        return {**result, **encode(ArchiveCopyResult(path=archive, folder=folder if is_temporary else ""))}


def decrypt_archive(archive: str, identity: str) -> str:
    """Decrypt an archive on the controller. The identity stays there: it opens all archives, and the host needs only this one."""
    attempted = f"decrypt {os.path.basename(archive)}"
    if not identity:
        remedy = "Set swarm_archive_age_identity to the identity file that decrypts the archive"
        raise CopyFailed(attempted, "no age identity is set", remedy)
    plain = os.path.join(create_temporary_directory(), os.path.basename(archive)[: -len(ENCRYPTED)])
    damaged = CopyFailed(attempted, f"{identity} is damaged, or no identity of age", "Use another copy of that file")
    try:
        keys = saved_lines(Path(identity).expanduser().read_bytes())
    except OSError as error:
        remedy = "Correct swarm_archive_age_identity"
        raise CopyFailed(attempted, f"{identity} cannot be read: {error.strerror}", remedy) from None
    except UnicodeDecodeError:
        raise damaged from None
    command = ["age", "--decrypt", "--identity", "-", "--output", plain, os.path.expanduser(archive)]
    try:
        done = subprocess.run(command, input=keys, capture_output=True, text=True, check=False)
    except OSError as error:
        raise CopyFailed(attempted, f"age: {error.strerror}", "Install age on the controller") from error
    if done.returncode and 'reading "-"' in done.stderr:  # the rest of that message may quote the key
        raise damaged
    if done.returncode:
        raise CopyFailed(attempted, done.stderr.strip(), "Use the identity for which the archive was encrypted")
    return plain
