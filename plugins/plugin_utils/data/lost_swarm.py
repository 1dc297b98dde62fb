# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What restore and replay plan in addition when they are given a recovery point or a map of nodes. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Copy, SavedImage
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.restoring import HostSteps
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Plan, Play


@dataclasses.dataclass
class DataPlan:
    """The data that is restored before any task starts."""

    hosts: dict[str, HostSteps] = dataclasses.field(default_factory=dict)
    lines: list[str] = dataclasses.field(default_factory=list)

    @classmethod
    def of(
        cls,
        play: Play,
        chosen: ChosenPoint,
        succession: Succession,
        node_ids: t.Mapping[str, str],
        is_wanted: t.Callable[[t.Collection[str]], bool] = lambda services: True,
        environments: t.Mapping[str, t.Mapping[str, str]] | None = None,
    ) -> DataPlan:
        """Plan the copies and images for whose services, by name, C(is_wanted) is true. Raises Refused."""
        point = chosen.point
        copies: list[Copy] = [each for each in point.copies if is_wanted({use.service for use in each.uses})]
        images: list[SavedImage] = [each for each in point.images if is_wanted(each.services)]
        targets = succession.targets(point, copies, node_ids)
        lines = [
            *restoring.point_lines(chosen),
            *(f"Not in the recovery point: {line}" for line in point.skipped),
            *succession.left_out(point, copies),
            *(f"WARNING: {image.limitation}" for image in images if image.limitation),
        ]
        return cls(
            restoring.host_steps(play, point, targets, succession.image_hosts(images), "restore the data"), lines
        )

    def sources(self, host: str, kind: str) -> list[str]:
        """The volumes, or the bind mounts, that a host will have."""
        snapshots = self.hosts[host].snapshots if host in self.hosts else []
        return [data.source for snapshot in snapshots for data in snapshot.data if data.kind == kind]

    def added_to(self, host: str, storage: HostStorage) -> HostStorage:
        """What a host will have once the data is restored."""
        volumes = sorted({*storage.volumes, *self.sources(host, "volume")})
        return dataclasses.replace(storage, volumes=volumes, paths=[*storage.paths, *self.sources(host, "bind mount")])

    def checked(self, play: Play) -> Plan:
        """The plan's lines and obstacles, from the dry run of roles/swarm/tasks/data/check.yml."""
        found = restoring.describe(play, "data_checked", self.hosts, is_done=False)
        return Plan(lines=[*self.lines, *found.lines], failures=found.failures)

    def restored(self, play: Play) -> Plan:
        """The outcome of roles/swarm/tasks/data/restore.yml."""
        found = restoring.describe(play, "data_restored", self.hosts, is_done=True)
        if found.failures:
            found.failures.append("No task was started. Run the same command again: what was restored stays.")
        return found


def chosen_point(play: Play) -> ChosenPoint | None:
    """The recovery point that the run has read, if any. Raises Refused if an archive is named too."""
    chosen = play.outcome("point", ChosenPoint).value
    if chosen and play.site.swarm_archive not in ("", "latest"):
        cause = "swarm_archive is set too, but a recovery point has its own archive"
        raise Refused(f"use recovery point {chosen.point.id}", cause, "Set only one of them")
    return chosen
