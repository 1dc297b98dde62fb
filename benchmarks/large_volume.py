# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the figures of large volumes share: a node with an ext4 that is 70 % full, and what a command costs there."""

from __future__ import annotations

import json
import os
import random
import shutil
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from common import MEGABYTE, execute, measured, sent_module
from helpers.backup import create_service

from quorate_lab import Lab
from quorate_lab.process import wait_until

REPOSITORY = {"repository": "/var/lib/docker/repository", "password": "benchmark-password"}
RESTIC = f"RESTIC_PASSWORD={REPOSITORY['password']} restic --quiet --repo {REPOSITORY['repository']}"
#: Runs a module in this process, so that its memory is known without that of restic.
_OWN_MEMORY = (
    "python3 -c 'import atexit, resource, runpy, sys; "
    "atexit.register(lambda: print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss)); "
    'runpy.run_path(sys.argv.pop(), run_name="__main__")\''
)
_WRITER = "cd /data; while [ ! -e /stop ]; do head -c 20480 /dev/urandom > new-$((n = (n + 1) % 500)); sleep 0.2; done; rm /stop"


@dataclass(frozen=True)
class Cost:
    """Sizes are in megabytes."""

    seconds: float
    processor: float
    read: float
    written: float
    scratch: float
    memory: float = 0
    pause: float = 0


class LargeVolume:
    """The volume of the service `files`, with random files. The repository is on another disk of its node."""

    def __init__(self, lab: Lab, files: int, size: int) -> None:
        lab.up(managers=1, workers=0)
        self.lab, self.host, self._files, self._size = lab, lab.hosts["m1"], files, size
        self._disk, self._random = self.host.docker_directory / "volumes", random.Random(1)
        self.megabytes, self.result = files * size / MEGABYTE, {}
        self._mount(4 * files * max(size, 4096) + (2 << 30))
        create_service(self.host, "files", "--mount=source=files,target=/data")
        for number in range(files):
            if number % 1000 == 0:
                self._file(number).parent.mkdir()
            self._file(number).write_bytes(os.urandom(size))
        os.sync()
        usage = shutil.disk_usage(self._disk)
        execute(["fallocate", f"--length={int(usage.total * 0.7) - usage.used}", str(self._disk / "other")])
        self.host.run(f"{RESTIC} init")

    def _mount(self, size: int) -> None:
        image = self.host.docker_directory / "volumes.img"
        execute(["truncate", f"--size={size}", str(image)])
        execute(["mkfs.ext4", "-q", "-m0", f"-N{3 * self._files + 10_000}", str(image)])
        self.host.stop()
        execute(["mount", "-o", "loop", str(image), str(self._disk)])
        self.host.start()
        wait_until(lambda: self.host.api("GET", "/nodes")[0] == 200, timeout=60, what="the swarm")

    def _file(self, number: int) -> Path:
        return self._disk / f"files/_data/{number // 1000}/{number}"

    def change_one_percent(self) -> None:
        for number in self._random.sample(range(self._files), self._files // 100):
            self._file(number).write_bytes(os.urandom(self._size))
        os.sync()
        time.sleep(5)

    def module(self, name: str, **options: Any) -> str:
        """Run a module once, and return the command that runs it again."""
        return sent_module(self.lab, self.host, name, **{**REPOSITORY, **options}).replace("python3", _OWN_MEMORY, 1)

    def backup(self, **options: Any) -> str:
        return self.module("swarm_data_backup", groups=[{"data": [{"source": "files"}]}], **options)

    @contextmanager
    def busy(self) -> Iterator[None]:
        """Its task writes five files a second."""
        container = self.host.docker("ps", "--quiet")
        self.host.docker("exec", "--detach", container, "sh", "-c", _WRITER)
        yield
        self.host.docker("exec", container, "touch", "/stop")

    def cost(self, command: str) -> Cost:
        used, is_over = [shutil.disk_usage(self._disk).used], threading.Event()

        def sample() -> None:
            while not is_over.wait(0.2):
                used.append(shutil.disk_usage(self._disk).used)

        threading.Thread(target=sample, daemon=True).start()
        before = self._written()
        run = measured(self.host, f"{command} && head -1 /proc/$$/io", timeout=3600)
        is_over.set()
        *lines, traffic = run.output.strip().splitlines()
        sizes = (
            int(traffic.split()[1]),
            self._written() - before,
            max(used) - max(used[0], shutil.disk_usage(self._disk).used),
        )
        read, written, scratch = (max(0, each) / MEGABYTE for each in sizes)
        if not lines:
            return Cost(run.seconds, run.processor, read, written, scratch)
        self.result = json.loads(lines[0])
        return Cost(
            run.seconds,
            run.processor,
            read,
            written,
            scratch,
            int(lines[-1]) * 1024 / MEGABYTE,
            self.result.get("paused", 0),
        )

    def _written(self) -> int:
        """The bytes that have reached the volume's disk, including inodes and the journal."""
        os.sync()
        device = self._disk.stat().st_dev
        return 512 * int(Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()[6])
