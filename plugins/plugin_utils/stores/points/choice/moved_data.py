# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the data of a recovery point that has since been moved to another host, and has survived there. Pure."""

import collections
import dataclasses
import typing as t

from .....module_utils.engine.services.host_storage import DataCopy, HostStorage
from .....module_utils.moment import moment
from ..point.manifest import Point
from .target import RestoreTarget


class DataMovedSinceBackup:
    """Marks the restored copies as outdated where another host has newer data.

    Attributes:
        targets: All restore targets, including those of moved data.
        outdated: By host, the copies that it will have although another host has newer ones.
    """

    def __init__(self, point: Point, targets: t.Sequence[RestoreTarget], hosts: t.Mapping[str, HostStorage]) -> None:
        created = int(moment(point.created))
        restored = {(planned.host, planned.data) for planned in targets}
        newer = collections.defaultdict(list)
        for host, storage in hosts.items():
            for data, copy in storage.stored.items():
                if copy.lineage and copy.chosen > created and not copy.is_empty and (host, data) not in restored:
                    newer[copy.lineage].append((copy.chosen, host))
        self.targets: list[RestoreTarget] = []
        self.outdated: dict[str, list[DataCopy]] = {}
        self.lines: list[str] = []
        for target in targets:
            others = [(chosen, holder) for chosen, holder in newer[target.copy.lineage] if holder != target.host]
            present = hosts[target.host].copy_of(target.data) if target.host in hosts else None
            if not others or (present and present.lineage and hosts[target.host].holds(target.data)):
                self.targets.append(target)
                continue
            self.targets.append(dataclasses.replace(target, is_current=False))
            copy = DataCopy(target.data.kind, target.source, filled=created, lineage=target.copy.lineage)
            self.outdated.setdefault(target.host, []).append(copy)
            self.lines.append(
                f"{target.data} has moved to {max(others)[1]} since this recovery point, and that data stays current. "
                f"The copy that {target.host} gets is outdated"
            )
