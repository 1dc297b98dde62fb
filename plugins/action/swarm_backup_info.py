# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module of the same name, and adds the archives that only the controller can decrypt."""

from __future__ import annotations

import dataclasses
import functools
import posixpath
import tempfile
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError

from ansible_collections.quorate.swarm.plugins.module_utils.archive.listing import describe
from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import (
    cluster_of_name,
    plain_name,
    time_of_name,
)
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.message import masked
from ansible_collections.quorate.swarm.plugins.module_utils.moment import is_past
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups import check
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import ArchiveInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.archive_transfer import HostDirectory
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.module_action import ModuleAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.temporary_directories import (
    create_temporary_directory,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.encryption import decrypt, known_passwords


class ActionModule(ModuleAction):
    """Adds encrypted archives to the module's result: only down to each swarm's newest good one, as each takes seconds to open."""

    def _execute(self, options: Json, task_vars: t.Any) -> Json:
        result = super()._execute(options, task_vars)
        if not result.get("encrypted"):
            return result
        directory = HostDirectory(self, task_vars, result["directory"])
        settings = Settings.of(self, task_vars)
        archives = list(result["archives"])
        settled = set()
        for name in result["encrypted"]:
            if cluster_of_name(name) not in settled:
                found = _inspect(directory, name, settings, options.get("level") == "manifest")
                archives.append(encode(found))
                if found.error != BadArchive.kind and is_past(time_of_name(name)):
                    settled.add(cluster_of_name(name))
        archives.sort(key=lambda archive: time_of_name(archive["path"]), reverse=True)
        newest = options.get("newest")
        return {**result, "archives": archives[: int(newest)] if newest else archives}


def _inspect(directory: HostDirectory, name: str, settings: Settings, only_manifest: bool) -> ArchiveInfo:
    """Describe an encrypted archive as the module describes a plain one."""
    path = posixpath.join(directory.path, name)
    with tempfile.TemporaryDirectory(dir=create_temporary_directory("inspection")) as temporary:
        folder = Path(temporary)
        plain = folder / plain_name(name)
        try:
            decrypt(directory.fetch(name, folder), plain, known_passwords(settings))
        except (SwarmError, AnsibleError) as error:  # the password may be in a closed vault
            kind = getattr(error, "kind", SwarmError.kind)
            return ArchiveInfo(path, size=0, good=False, problem=str(error), error=kind, manifest=None)
        verify = functools.partial(check.contents_of, level="files", unlock_keys=(), folder=folder)
        found = check.entry_of(describe(plain), None if only_manifest else verify, allow_foreign=False)
    problem = found.problem and masked(found.problem, lambda text: text.replace(str(plain), path))
    return dataclasses.replace(found, path=path, problem=problem)
