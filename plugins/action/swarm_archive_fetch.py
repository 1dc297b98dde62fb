# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transfers an archive from its host to the controller; documented as the module of the same name.

Ansible's own fetch reads a file into the memory of both sides, several times over, when it becomes root. So the module, as root,
gives the file to whoever logs in, and the connection streams it.
"""

from __future__ import annotations

import dataclasses
import os
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.archive.choice import is_latest, is_path
from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import ENCRYPTED, cluster_of_name
from ansible_collections.quorate.swarm.plugins.module_utils.archive.places import names_place
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.destinations import parse_directory
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.text import unquoted
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_fetch import FetchedArchive
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.archive_transfer import (
    download,
    host_of_task,
    runs_on_controller,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.private_action import PrivateAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.ansible_internals import keep_remote_tmp
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.become import disable_become_on_controller
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.garbage_collection import (
    pause_garbage_collection,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.temporary_directories import (
    create_temporary_directory,
    is_temporary,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings import listed_workers
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.copies import allows_become, entry_at
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.shared_repository import reading_options


class ActionModule(PrivateAction):
    """Runs the module, and downloads the archive that the module has prepared to the controller."""

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        disable_become_on_controller(self, task_vars)
        options = dict(self._task.args)
        here = host_of_task(self, task_vars)
        to = options.pop("to", "")
        archive = unquoted(options.get("archive"))
        # The archive of a recovery point was chosen and verified when it was written to the controller.
        is_fetched = bool(to) and here == "localhost" and is_temporary(archive) and bool(cluster_of_name(archive))
        if archive and (is_fetched or self._task.check_mode):
            name = os.path.basename(archive)
            cluster_id = cluster_of_name(archive)
            predicted = FetchedArchive(
                name=name,
                source=archive,
                cluster_id=cluster_id,
                path=archive,
                checksum="",
                remote_src=not is_fetched or to == here,
            )
            return {**result, **encode(predicted)}
        try:
            options = self._with_place(options, archive, task_vars)
            if runs_on_controller(self, task_vars):
                options = _with_controller_paths(options, archive)
        except SwarmError as error:
            return {**result, **failure(error)}
        if archive:
            options["folder"] = create_temporary_directory() if here == "localhost" else self._make_tmp_path()
        with pause_garbage_collection():
            answer: Json = self._execute_module(module_args=options, task_vars=task_vars)
        answer.pop("invocation", None)  # it has the passwords
        has_searched = options.get("directory") or (is_path(archive) and is_latest(os.path.basename(archive)))
        if has_searched and answer.get("error") == CopyFailed.kind:
            answer["msg"] += " " + _location_hint(here, to)
        if not archive or answer.get("failed"):
            return {**result, **answer}
        found = decode(FetchedArchive, answer)
        if is_latest(os.path.basename(archive)):
            print_line(self._display, f"  The latest archive is {found.name}")
        path = found.path
        stays_on_host = to == here and not path.endswith(ENCRYPTED)
        if stays_on_host and path.startswith(options["folder"]):
            keep_remote_tmp(self)
        elif here != "localhost" and not stays_on_host:
            try:
                # The folder is named by the checksum, so that one transfer serves all copies.
                path = str(download(self, path, found.checksum, Path(create_temporary_directory(found.checksum))))
            except CopyFailed as error:
                return {**result, **failure(error)}
        return {**result, **answer, **encode(dataclasses.replace(found, path=path, remote_src=stays_on_host))}

    def _with_place(self, options: Json, archive: str, task_vars: t.Any) -> Json:
        """Add the archives' location to the options: an entry of swarm_copies, else swarm_archive_restic or swarm_backup_directory."""
        settings = Settings.of(self, task_vars)
        options = dict(options)
        is_controller = runs_on_controller(self, task_vars)
        if "place" in options:
            entry = entry_at(settings.get("swarm_copies"), options.pop("place"))
            options = {**reading_options(entry, settings, is_controller), **options}
            if not allows_become(entry):  # the task keyword alone would lose against ansible_become
                self._connection.set_become_plugin(None)
        if is_path(archive) or names_place(options):
            return options
        if restic := settings.get("swarm_archive_restic"):
            here = host_of_task(self, task_vars)
            is_planned = settings.roles and settings.get("swarm_archive_on") != here
            if is_planned and listed_workers.is_distrusted(settings, here):
                raise Refused(
                    f"open swarm_archive_restic on {here}", "it is in the workers' group", listed_workers.REMEDY
                )
            return {**options, **reading_options(restic, settings, is_controller, "use swarm_archive_restic")}
        return {**options, "directory": settings.get("swarm_backup_directory") or "/var/backups/quorate-swarm"}


def _location_hint(here: str, to: str) -> str:
    """Say on which host the archive was sought. By default that is the controller, although managers write them."""
    if here != "localhost":
        return f"That directory is on {here}."
    if to in ("", "localhost"):
        return "That directory is on the controller."
    return f"That directory is on the controller. To look on {to}, add " + say.options({"swarm_archive_on": to})


def _with_controller_paths(options: Json, archive: str) -> Json:
    """Resolve the paths in the options as the user's shell would. The module runs in the playbook's directory, possibly as root."""
    resolved = {**options, "relative_to": parse_path(options.get("relative_to") or ".")}
    if archive.startswith("~"):
        resolved["archive"] = parse_path(archive)
    if options.get("directory"):
        parse_directory(options["directory"], "look for archives")
    for name in ("directory", "repository_file", "password_file"):
        if options.get(name):
            resolved[name] = parse_path(options[name])
    return resolved
