# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volumes and bound paths of one host, with their true content."""

from __future__ import annotations

from dataclasses import dataclass

from soak.services import VOLUMES, Kind, Mount

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import Lineage
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import DataCopy


@dataclass
class Stored:
    """`content` begins with the time of the last write, and is empty if there are no files."""

    source: str
    mount: Mount
    created: int
    content: str = ""
    filled: int = 0
    written: int = 0
    lineage: Lineage | None = None
    is_frozen: bool = False  #: whether its application has stopped writing

    @property
    def kind(self):
        return "bind mount" if self.source.startswith("/") else "volume"

    @property
    def path(self):
        if self.kind != "volume":
            return self.source
        return (
            f"/srv/{self.source}" if self.mount.kind in (Kind.BOUND, Kind.LINKED) else f"{VOLUMES}/{self.source}/_data"
        )

    @property
    def driver(self):
        return self.mount.spec()["VolumeOptions"].get("DriverConfig", {"Name": "local"})["Name"]

    @property
    def size(self):
        return 50 << 20 if self.content else 0

    def write(self, content, now):
        self.content, self.filled, self.written = content, self.filled or now, now

    def mark(self, lineage, chosen, tasks):
        if chosen or not self.lineage or self.lineage.id != lineage:
            self.lineage = Lineage(self.kind, self.source, lineage, chosen=chosen, chosen_for=tasks if chosen else [])

    def facts(self):
        created = self.created if self.path.startswith(VOLUMES) else 0
        ages = {"filled": self.filled, "written": self.written} if self.content else {"is_empty": True}
        record = (
            {"lineage": self.lineage.id, "chosen": self.lineage.chosen, "chosen_for": self.lineage.chosen_for}
            if self.lineage
            else {}
        )
        return DataCopy(self.kind, self.source, created=created, **ages, **record)


class Disk(dict):
    """What is stored, by the name of the volume or the path."""

    def __init__(self, host):
        super().__init__()
        self.host = host

    def provide(self, mount, source, now):
        """What the owner puts on a host before the deployment."""
        self.setdefault(source, Stored(source, mount, now)).write(f"{now}: {source} as provided on {self.host}", now)

    def mount(self, task, now):
        """The engine creates a missing volume empty."""
        for mount in task.service.mounts:
            if mount.source and mount.kind != Kind.SYSTEM:
                source = mount.name(str(task.slot))
                self.setdefault(source, Stored(source, mount, now))

    def work(self, task, now):
        for mount in task.service.data if task.service.writes else ():
            stored = self[mount.name(str(task.slot))]
            if not stored.is_frozen:
                stored.write(f"{now}: {stored.source} on {self.host} by {task.service.name}", now)
