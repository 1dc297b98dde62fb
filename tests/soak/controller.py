# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs playbooks as an operator does, and keeps their output."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from soak.promises import Run

_CALLBACKS = Path(__file__).resolve().parents[1] / "scenarios/helpers/callback"
#: Seconds after which a run counts as hanging.
TIME_LIMIT = 420
#: A line of the summary callback for a step that has changed something or takes long.
_PROGRESS = re.compile(r"^\[\d\d:\d\d\] ", re.MULTILINE)


class Process:
    """A playbook that is running."""

    def __init__(self, playbook: str, process: subprocess.Popen[bytes], log: Path) -> None:
        self.playbook = playbook
        self.log = log
        self.has_hung = False
        self.began = time.monotonic()
        self._process = process

    @property
    def steps(self) -> int:
        """How many steps it has reported."""
        return len(_PROGRESS.findall(self.log.read_text(errors="replace")))

    def wait_for(self, condition: Callable[[], bool]) -> bool:
        """Returns False if it ends before the condition is true."""
        while self._process.poll() is None and time.monotonic() < self.began + TIME_LIMIT:
            if condition():
                return True
            time.sleep(0.2)
        return False

    def kill(self) -> None:
        """Kill it with its workers, each of which has a session of its own."""
        if self._process.poll() is not None:
            return
        pid = self._process.pid
        with suppress(OSError):
            os.kill(pid, signal.SIGSTOP)
            for worker in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
                with suppress(OSError):
                    os.killpg(int(worker), signal.SIGKILL)
        with suppress(OSError):
            os.killpg(pid, signal.SIGKILL)

    def finish(self) -> Run:
        try:
            self._process.wait(max(0, self.began + TIME_LIMIT - time.monotonic()))
        except subprocess.TimeoutExpired:
            self.has_hung = True
            self.kill()
        status = self._process.wait()
        file = self.log.with_suffix(".json")
        stats = json.loads(file.read_text()) if status >= 0 and file.exists() else {}
        return Run(self.playbook, status, self.log.read_text(errors="replace"), stats)


class Controller:
    """Runs the collection below *collections* in the directory *home*. Packed modules are kept in *cache*."""

    def __init__(self, collections: Path, home: Path, cache: Path) -> None:
        self.home = home
        self.inventory = home / "inventory"
        self._roles = collections / "ansible_collections/quorate/swarm/roles"
        self._install()
        self._environment = {
            "ANSIBLE_CALLBACK_PLUGINS": str(home / "callback"),
            "ANSIBLE_CALLBACKS_ENABLED": "keep_stats",
            "ANSIBLE_COLLECTIONS_PATH": str(collections),
            "ANSIBLE_FORKS": "10",
            "ANSIBLE_NOCOLOR": "true",
            "ANSIBLE_STDOUT_CALLBACK": "quorate.swarm.summary",
            "QUORATE_SUMMARY_WIDTH": "0",  # the checker reads one message from each line
            "HOME": str(home),
            "LC_ALL": "C.UTF-8",
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "PYTHONUNBUFFERED": "1",
            "QUORATE_MODULE_CACHE": str(cache),
        }

    def _install(self) -> None:
        (self.home / "ansible.cfg").touch()
        (self.home / "callback").mkdir()
        for name in ("keep_stats.py", "reuse_modules.py"):
            shutil.copy(_CALLBACKS / name, self.home / "callback")

    def lose_home(self) -> None:
        shutil.rmtree(self.home)
        self.home.mkdir(mode=0o700)
        self._install()

    def has(self, playbook: str) -> bool:
        """An earlier release lacks some playbooks."""
        return (self._roles / playbook).is_dir()

    def takes_confirmation(self, playbook: str) -> bool:
        return f" {playbook}_confirmed:" in (self._roles / playbook / "meta/argument_specs.yml").read_text()

    def start(self, playbook: str, variables: Mapping[str, Any], args: Sequence[str], log: Path) -> Process:
        file = self.home / f"{log.stem}.json"
        # A printed command repeats a file only if that confirms nothing.
        consent = {name: value for name, value in variables.items() if name.endswith("_confirmed")}
        file.write_text(json.dumps({name: value for name, value in variables.items() if name not in consent}))
        args = [*args, "-e", json.dumps(consent)]
        program = str(Path(sys.executable).with_name("ansible-playbook"))
        command = [program, "-i", str(self.inventory), "-e", f"@{file}", *args, f"quorate.swarm.{playbook}"]
        return self._launch(playbook, command, log)

    def paste(self, playbook: str, printed: str, consent: Mapping[str, Any], log: Path) -> Process:
        """Give a shell a printed command as it is, followed only by what its plan asks the operator to add."""
        added = shlex.join(["-e", json.dumps(consent)]) if consent else ""
        return self._launch(playbook, ["sh", "-c", f"exec {printed} {added}"], log)

    def _launch(self, playbook: str, command: Sequence[str], log: Path) -> Process:
        with log.open("w") as output:
            process = subprocess.Popen(
                ["setpriv", "--pdeathsig=KILL", *command],
                cwd=self.home,
                env={**self._environment, "QUORATE_STATS": str(log.with_suffix(".json"))},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        return Process(playbook, process, log)
