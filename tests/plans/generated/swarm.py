# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A swarm with the stacks of the soak's generator, on which the roles run in simulated time."""

from __future__ import annotations

import contextlib
import functools
import random
import re
import time
from unittest import mock

from interpreter import Run
from simulated_modules import MODULES
from simulated_swarm import World
from soak.generator import Generator
from soak.services import DISPOSABLE, Kind

from generated import data_modules, inspection
from generated.disk import Disk
from generated.orchestrator import Orchestrator

DAY = 86400
STAND_INS = (
    inspection.swarm_info,
    inspection.swarm_storage_info,
    data_modules.swarm_data_backup,
    data_modules.swarm_data_restore,
    data_modules.swarm_data_services,
    data_modules.swarm_data_move,
)


class Swarm:
    """
    Attributes:
        snapshots: The content of each snapshot that was ever stored, by its ID.
        restored: The content that restores have put in place, by host and source.
        stopped: The names of the services that a run has stopped, and not started again.
    """

    def __init__(self, folder, seed):
        self.rng, self.world = random.Random(seed), World(folder / "world")
        self.world.folder.mkdir()
        self.world.add_swarm("r" * 25, ["m1"], ["w1", "w2"][: self.rng.choice((1, 2))])
        for name in self.world.hosts:
            self.world.entry(name)["labels"]["home"] = name
        self.disks = {name: Disk(name) for name in self.world.hosts}
        node_ids = {name: host["node"] for name, host in self.world.hosts.items()}
        self.orchestrator = Orchestrator(self.rng, node_ids, self.disks)
        self.generator = Generator(self.rng, list(node_ids), has_nfs=True)
        self.snapshots, self.restored, self.stopped = {}, {}, set()
        repository = {"repository": f"local:{folder}/repository", "password": "x", "initialize": True, "keep_last": 1}
        self.variables = {
            "swarm_data_repository": repository,
            "swarm_disposable_volumes": DISPOSABLE,
        }

    @property
    def services(self):
        return list(self.orchestrator.services.values())

    def deploy(self, services):
        for service in services:
            self._provide(service)
            self.orchestrator.deploy(service)
        self.orchestrator.pass_time(600)

    def _provide(self, service):
        """Give a service its settings, and the data that it only reads."""
        for mount in service.mounts:
            if mount.kind == Kind.PROVIDED or (mount in service.data and not service.writes):
                for host in service.eligible(self.disks):
                    self.disks[host].provide(mount, mount.source, self.orchestrator.now)

    def next_day(self):
        """Each periodic and each scheduled job runs once."""
        for service in self.services:
            if service.is_scheduled:
                self.orchestrator.trigger(service)
        self.orchestrator.pass_time(DAY + 60)

    def data(self):
        """All that must be backed up, by host and source."""
        return {
            (host, source): stored
            for host, disk in self.disks.items()
            for source, stored in disk.items()
            if stored.mount.has_data
        }

    def users(self, host, source):
        """The running tasks that mount a volume or a path."""
        tasks = (task for each in self.services for task in self.orchestrator.running(each) if task.host == host)
        return [task for task in tasks if any(mount.name(str(task.slot)) == source for mount in task.service.mounts)]

    def named_in(self, texts):
        """The services whose names these texts have."""
        return set(re.findall(r"\w+", " ".join(texts))).intersection(self.orchestrator.services)

    @contextlib.contextmanager
    def simulated(self):
        """Within it, the clock and the modules are those of this swarm."""
        real_gmtime = time.gmtime

        def gmtime(seconds=None):
            return real_gmtime(self.orchestrator.now if seconds is None else seconds)

        modules = {each.__name__: functools.partial(each, self) for each in STAND_INS}
        with (
            mock.patch.dict(MODULES, modules),
            mock.patch.multiple(time, time=lambda: self.orchestrator.now, gmtime=gmtime),
        ):
            yield

    def run(self, role, *, on_step=lambda host, module: None, check=False, **variables):
        with self.simulated():
            return Run(self.world, role, {**self.variables, **variables}, on_step=on_step, check=check)
