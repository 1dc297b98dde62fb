# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Holds the real restic in the middle of a command: an upload on the node, or a removal on the controller."""

from __future__ import annotations

import os
import shlex
import signal
import sys
from contextlib import ExitStack, suppress
from pathlib import Path

from helpers.data import HOST_STORES, programs_of, wrapped

from quorate_lab import Host

UPLOAD = "upload"
#: The commands of retention, and the directories of a repository at whose first deletion each one halts.
REMOVALS = {"forget": "snapshots", "prune": "index"}
_MODULE_PID = "run/quorate-uploading"
#: Bytes of a pack that have arrived when an upload is struck. The rest takes half a minute.
_ARRIVED = 64 << 10


class ResticHalt:
    """One halt, which is armed from its creation.

    Attributes:
        environment: What ansible-playbook needs for it.
    """

    def __init__(self, name: str, host: Host, repository: Path, directory: Path) -> None:
        self._name = name
        self._host = host
        self._repository = repository
        self._old_packs = self._packs()
        self._wrapper = ExitStack()
        if name == UPLOAD:
            self.environment = {}
            self._pid_file = host.disk / _MODULE_PID
            programs = programs_of(host)
            script = f'if [ "$1" = backup ]; then echo $PPID >/{_MODULE_PID}; set -- --limit-upload=64 "$@"; fi'
        else:
            self.environment = {"PATH": f"{directory}:{os.environ['PATH']}"}
            self._pid_file = directory / "restic.pid"
            programs = directory
            stopper = Path(__file__).with_name("stop_at_deletion.py")
            words = [sys.executable, str(stopper), str(self._pid_file), f"{repository}/*/{REMOVALS[name]}"]
            script = f'if [ "$1" = {name} ]; then exec {shlex.join(words)} $real "$@"; fi'
        self._pid_file.unlink(missing_ok=True)
        self._wrapper.enter_context(wrapped(programs, "restic", script))

    def _packs(self) -> set[Path]:
        return set(self._repository.glob(f"{HOST_STORES}/data/*/*"))

    def pid(self) -> int:
        """Return the uploading module as its host counts, or the stopped restic. It is 0 until the point is reached."""
        with suppress(OSError, ValueError):
            pid = int(self._pid_file.read_text())
            if self._name == UPLOAD:
                new_packs = self._packs() - self._old_packs
                return pid if any(pack.stat().st_size >= _ARRIVED for pack in new_packs) else 0
            if "(restic) T " in Path(f"/proc/{pid}/stat").read_text():
                return pid
        return 0

    def disarm(self) -> None:
        """Remove the wrapper, so that no power failure brings it back."""
        self._wrapper.close()
        if self._name == UPLOAD and self._host.pid:
            self._host.run("sync /usr/local/bin")

    def release(self) -> None:
        if self._name != UPLOAD and (pid := self.pid()):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGCONT)
