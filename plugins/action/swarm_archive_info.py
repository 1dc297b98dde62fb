# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes the location of the archives to the module of the same name."""

from __future__ import annotations

import dataclasses
import tempfile
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError

from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import ENCRYPTED, plain_name
from ansible_collections.quorate.swarm.plugins.module_utils.archive.password_record import salt_of
from ansible_collections.quorate.swarm.plugins.module_utils.archive.places import names_place
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups import stored_archives
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_info import StoredArchive, StoredArchives
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.archive_transfer import (
    HostDirectory,
    runs_on_controller,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.first_contact import FirstContactAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.options.swarm import SwarmOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.temporary_directories import (
    create_temporary_directory,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.copies import allows_become, entry_at
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.encryption import decrypt, known_passwords
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.shared_repository import reading_options


class ActionModule(FirstContactAction):
    """Lists the archives of a destination. The controller resolves its entry of swarm_copies, so no task argument has its secrets."""

    _supports_async = False

    def _execute(self, options: Json, task_vars: t.Any) -> Json:
        settings = Settings.of(self, task_vars)
        if "place" in options:
            entry = entry_at(settings.get("swarm_copies"), options["place"])
            options = {**options, **reading_options(entry, settings, runs_on_controller(self, task_vars))}
            if not allows_become(entry):  # the task keyword alone would lose against ansible_become
                self._connection.set_become_plugin(None)
        elif not names_place(options):
            options = {
                **options,
                "directory": settings.get("swarm_backup_directory") or SwarmOptions.swarm_backup_directory,
            }
        self._require_answer(task_vars)
        result = super()._execute(options, task_vars)
        result.pop("invocation", None)  # it has the passwords
        if result.get("failed") or not options.get("directory") or not int(options.get("inspect", 1)):
            return result
        directory = HostDirectory(self, task_vars, options["directory"])
        archives = decode(StoredArchives, result).archives
        newest = {archive.cluster_id: archive.name for archive in reversed(archives)}.values()
        for position, archive in enumerate(archives):
            if archive.name in newest and archive.name.endswith(ENCRYPTED):
                archives[position] = _inspect(archive, directory, settings)
        return {**result, "archives": encode(archives)}


def _inspect(archive: StoredArchive, directory: HostDirectory, settings: Settings) -> StoredArchive:
    """Decrypt and verify a password-protected archive. Without the right password, the archive stays unchecked."""
    with tempfile.TemporaryDirectory(dir=create_temporary_directory("inspection")) as folder:
        plain = Path(folder, plain_name(archive.name))
        try:
            encrypted = directory.fetch(archive.name, Path(folder))
            if not salt_of(encrypted):
                return archive
            decrypt(encrypted, plain, known_passwords(settings))
        except (SwarmError, AnsibleError) as error:  # the password may be in a closed vault
            state: t.Any = "damaged" if isinstance(error, BadArchive) else "unchecked"
            return dataclasses.replace(archive, state=state, problem=str(error))
        return stored_archives.inspect_archive(archive, plain)
