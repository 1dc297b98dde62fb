# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move archives between the controller and the host of a task, from an action plugin."""

import dataclasses
import hashlib
import os
import posixpath
import typing as t
from pathlib import Path

from ....module_utils.archive.shell_output import strip_shell_output
from ....module_utils.encoding import Json
from ....module_utils.errors import CopyFailed
from ....module_utils.host.files import translate_os_errors
from ....module_utils.results.archive_fetch import FetchedArchive
from ..planning.decoding import decode
from ..planning.outcome import message_of
from ..runtime.ansible_internals import remove_remote_tmp
from ..runtime.garbage_collection import pause_garbage_collection

_COPY = "quorate.swarm.swarm_archive_copy"


def host_of_task(action: t.Any, task_vars: t.Any) -> str:
    return str(action._task.delegate_to or task_vars["inventory_hostname"])


def runs_on_controller(action: t.Any, task_vars: t.Any) -> bool:
    return host_of_task(action, task_vars) == "localhost" or action._connection.transport.rpartition(".")[2] == "local"


def checksum_of(path: Path) -> str:
    """Return the SHA-256 of a file of the controller. Raises SwarmError."""
    with translate_os_errors(f"read {path.name}"), path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def download(action: t.Any, path: str, checksum: str, folder: Path) -> Path:
    """Transfer a file to a folder of the controller, unless it is there already. Raises CopyFailed."""
    here = folder / posixpath.basename(path)
    if not here.exists():
        action._connection.fetch_file(path, f"{here}.partial")
        if not strip_shell_output(Path(f"{here}.partial"), checksum):
            remedy = "Check that the login shell prints nothing (ssh HOST true), and the controller's free space"
            raise CopyFailed(f"fetch {here.name}", "it has arrived with another SHA-256", remedy)
        os.replace(f"{here}.partial", here)
    return here


def upload(action: t.Any, task_vars: t.Any, archive: str) -> str:
    """Transfer a file of the controller to the task's temporary directory, and return its path on the host."""
    if host_of_task(action, task_vars) == "localhost":
        return archive
    place = posixpath.join(action._make_tmp_path(), os.path.basename(archive))
    return str(action._transfer_file(os.path.expanduser(archive), place))


@dataclasses.dataclass(frozen=True)
class HostDirectory:
    """A directory of archives on the host of a task. It is an ArchiveDirectory of stores/archives/reencryption.py."""

    action: t.Any
    task_vars: t.Any
    path: str

    def names_with_password(self, like: str) -> list[str]:
        """List the archives that have a password, of the same swarm as the given name. Empty if that fails."""
        task = self.action._task
        check_mode = task.check_mode
        task.check_mode = True
        try:
            answer = self._execute(_COPY, archive=posixpath.join(self.path, like))
        finally:
            task.check_mode = check_mode
            remove_remote_tmp(self.action)
        return [name for group in answer.get("password_groups", ()) for name in group]

    def fetch(self, name: str, folder: Path) -> Path:
        is_here = host_of_task(self.action, self.task_vars) == "localhost"
        try:
            there = str(folder) if is_here else self.action._make_tmp_path()
            answer = self._require("quorate.swarm.swarm_archive_fetch", archive=name, folder=there)
            found = decode(FetchedArchive, answer)
            return Path(found.path) if is_here else download(self.action, found.path, found.checksum, folder)
        finally:
            remove_remote_tmp(self.action)

    def replace(self, archive: Path) -> None:
        try:
            there = upload(self.action, self.task_vars, str(archive))
            self._require(_COPY, archive=there, checksum=checksum_of(archive))
        finally:
            remove_remote_tmp(self.action)

    def record_same_password(self, names: t.Sequence[str]) -> None:
        self._require(_COPY, archive=posixpath.join(self.path, names[0]), same_password=list(names))

    def _execute(self, module: str, **options: t.Any) -> Json:
        with pause_garbage_collection():
            arguments = {"directory": self.path, **options}
            return t.cast(Json, self.action._execute_module(module, module_args=arguments, task_vars=self.task_vars))

    def _require(self, module: str, **options: t.Any) -> Json:
        answer = self._execute(module, **options)
        if answer.get("failed"):
            raise CopyFailed(f"use the archives in {self.path}", message_of(answer))
        return answer
