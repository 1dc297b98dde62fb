# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CPU time of playbooks with 2 and 60 small volumes in a directory on the controller, beside the build of --against.

Each build has its own repository. The first backup, which creates it, is not measured.
"""

from __future__ import annotations

import functools
import json
import os
from pathlib import Path
from typing import Any

from common import Bench, Series
from metered import MeteredSwarm

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog

DEFAULT_ROUNDS = 3
MANY = 60
VOLUME_BYTES = 400_000
_VOLUME_ROOT = "/var/lib/docker/volumes"


class Site:
    """A swarm, and a repository for each build."""

    def __init__(self, swarm: MeteredSwarm, directory: Path) -> None:
        self._swarm = swarm
        self._directory = directory

    def _setting(self, build: str) -> dict[str, str]:
        return {"directory": str(self._directory / build), "password": "of the benchmark"}

    def run(self, name: str, build: str) -> float:
        variables = {
            "swarm_data_repository": self._setting(build),
            "swarm_data_select": ["all"],
            "health_fail_on": "never",
        }
        return self._swarm.cpu_seconds(build, name, variables)

    def add_volumes(self, count: int) -> None:
        worker = self._swarm.worker
        for number in range(count):
            worker.api("POST", "/volumes/create", {"Name": f"small-{number}"})
            (worker.docker_directory / f"volumes/small-{number}/_data/file").write_bytes(os.urandom(VOLUME_BYTES))

    def download(self, build: str) -> float:
        """Restore the volumes of the newest recovery point under new names, in a play of one task, and compare them."""
        catalog = Catalog(Repository.parse(self._setting(build)))
        copies = catalog.read(catalog.listed()[0]).copies
        assert len(copies) == MANY
        snapshots: list[dict[str, Any]] = []
        for copy in copies:
            volume = {"kind": "volume", "source": f"new-{copy.source}", "size": copy.size, "allocated": copy.allocated}
            snapshots.append({"snapshot": copy.snapshot, "entry": copy.entry, "data": [volume]})
        task = {"quorate.swarm.swarm_data_restore": {"snapshots": snapshots}}
        play = self._directory / "download.yml"
        play.write_text(json.dumps([{"hosts": self._swarm.worker.name, "gather_facts": False, "tasks": [task]}]))
        seconds = self.run(str(play), build)
        for copy in copies:
            self._swarm.worker.run(f"cd {_VOLUME_ROOT} && diff -r {copy.source}/_data new-{copy.source}/_data")
        self._swarm.worker.docker("volume", "rm", *(f"new-{copy.source}" for copy in copies))
        return seconds


def measure(bench: Bench) -> list[Series]:
    found = []
    with bench.directory() as directory:
        site = Site(bench.lab("metered", lambda lab: MeteredSwarm(lab, directory, bench.builds)), directory)
        back_up = functools.partial(site.run, "backup_data")

        def compare(case: str, run: functools.partial[float]) -> None:
            seconds = bench.rounds({build: functools.partial(run, build) for build in bench.builds})
            found.append(Series(case, "s", list(bench.builds)[-1], seconds))

        for build in bench.builds:
            back_up(build)
        compare("backup_data, 2 volumes", back_up)
        compare("health, 2 volumes", functools.partial(site.run, "health"))
        site.add_volumes(MANY - 2)
        for build in bench.builds:
            back_up(build)
        compare(f"backup_data, {MANY} volumes", back_up)
        compare(f"download, {MANY} volumes", functools.partial(site.download))
        bench.release()
    return found
