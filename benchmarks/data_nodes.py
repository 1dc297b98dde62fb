# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""backup_data and restore with the README's settings, on one node and on eight, optionally beside other builds.

Each node has one service with a volume of 20 MB. The restore follows the loss of all hosts, and gets fresh ones of the same names.
"""

from __future__ import annotations

import shutil
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

from common import THIS_BUILD, Bench, Series, forget_connections, playbook

from quorate_lab import Lab

DEFAULT_ROUNDS = 3
#: The numbers of managers and workers.
SIZES = {"1 node": (1, 0), "8 nodes": (1, 7)}
FILE = "/var/lib/docker/volumes/data/_data/file"


class Nodes:
    def __init__(self, lab: Lab, size: tuple[int, int], directory: Path, builds: Mapping[str, Path]) -> None:
        self.lab, self.directory, self.builds = lab, directory, builds
        lab.up(managers=size[0], workers=size[1])
        for name, host in lab.hosts.items():
            lab.host("m1").docker(
                "service", "create", "--detach", "--no-resolve-image", "--name", f"app-{name}", "--stop-signal=KILL",
                "--constraint", f"node.hostname=={name}", "--mount", "source=data,target=/data", "busybox:latest", "sleep", "1d",
            )  # fmt: skip
            host.run(f"until docker ps --quiet | grep -q .; do sleep 0.2; done; head -c 20000000 /dev/urandom >{FILE}")
        self.checksums = self._checksums()

    def _checksums(self) -> dict[str, str]:
        return {name: host.run(["sha256sum", FILE]).stdout for name, host in self.lab.hosts.items()}

    def _repository(self, build: str) -> Path:
        return self.directory / f"repository{list(self.builds).index(build)}"

    def play(self, build: str, name: str, variables: Mapping[str, Any]) -> float:
        forget_connections(self.lab)
        site = {"swarm_data_repository": str(self._repository(build)), "swarm_data_select": "all"}
        inventory = self.lab.write_inventory(self.directory / "inventory")
        return playbook(inventory, name, {**site, **variables}, {"ANSIBLE_COLLECTIONS_PATH": str(self.builds[build])})

    def first_backup(self, build: str) -> float:
        shutil.rmtree(self._repository(build), ignore_errors=True)
        return self.play(build, "backup_data", {"swarm_data_allow_new_repository": True})

    def restore(self, build: str) -> float:
        for name, address in {name: host.address for name, host in self.lab.hosts.items()}.items():
            self.lab.rm(name)
            self.lab.add(name, address=address)
        seconds = self.play(build, "restore", {"swarm_recovery_point": "latest", "restore_confirmed": True})
        if self._checksums() != self.checksums:
            raise RuntimeError(f"{build} has restored other data")
        return seconds


def measure(bench: Bench) -> list[Series]:
    found = []
    baseline = "other build" if "other build" in bench.builds else THIS_BUILD
    for case, size in SIZES.items():
        with bench.directory() as directory:
            nodes = bench.lab(case, partial(Nodes, size=size, directory=directory, builds=bench.builds))
            subjects = {
                "first backup_data": nodes.first_backup,
                "next backup_data": partial(nodes.play, name="backup_data", variables={}),
                "restore": nodes.restore,
            }
            for name, subject in subjects.items():
                seconds = bench.rounds({build: partial(subject, build) for build in bench.builds})
                found.append(Series(f"{name}, {case}", "s", baseline, seconds))
        bench.release()
    return found
