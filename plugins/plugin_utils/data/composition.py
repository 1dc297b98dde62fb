# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete a recovery point with the newest copies of the data that it did not select. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.data import version1
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Copy, Point, SavedImage


class Composition:
    """A point, to which older complete points are added, newest first.

    With `with_retired`, it also takes the copies of data that the swarm no longer has.
    """

    def __init__(self, base: Point, *, with_retired: bool) -> None:
        self.point, self._with_retired = base, with_retired
        self._is_old = base.ledger is None
        self._unselected = version1.unselected(base) if self._is_old else set()
        self._taken = {copy.lineage for copy in base.copies}
        known = (each for each in (base.ledger.data if base.ledger else ()) if with_retired or not each.is_retired)
        self._lacking = {each.lineage: each for each in known if each.lineage not in self._taken}
        self._lacking_images = set(base.ledger.images if base.ledger else ()) - _services_of(base.images)

    @property
    def is_whole(self) -> bool:
        """Whether no older point could add anything."""
        return not (self._lacking or self._lacking_images or self._unselected or (self._is_old and self._with_retired))

    def add(self, older: Point) -> None:
        copies = self._copies_from(older)
        self._taken.update(copy.lineage for copy in copies)
        names = {use.service for copy in copies for use in copy.uses}
        wanted = (self._lacking_images | names) - _services_of(self.point.images)
        images = [image for image in older.images if wanted.intersection(image.services)]
        self._lacking_images -= _services_of(images)
        # A dump is restored by the command that was recorded with it.
        dumping = {use.service for copy in copies if copy.method == "dump" for use in copy.uses}
        services = {name: older.services[name] for name in names | _services_of(images)}
        services.update((name, each) for name, each in self.point.services.items() if name not in dumping)
        node_ids = {copy.node_id for copy in copies} - {node.id for node in self.point.nodes}
        nodes = [*self.point.nodes, *(node for node in older.nodes if node.id in node_ids)]
        point = dataclasses.replace(self.point, nodes=nodes, services=services)
        added = tuple(f"{copy.data} on {point.hostname(copy.node_id)}{end}" for copy in copies for end in (":", " ("))
        self.point = dataclasses.replace(
            point,
            copies=[*point.copies, *copies],
            images=[*point.images, *images],
            skipped=[line for line in point.skipped if not line.startswith(added)],
        )

    def _copies_from(self, older: Point) -> list[Copy]:
        node_ids = {node.hostname: node.id for node in self.point.nodes}
        present, found = set(node_ids.values()), []
        for copy in (each for each in older.copies if each.lineage not in self._taken):
            copy, hostname = dataclasses.replace(copy, point=older.id), older.hostname(copy.node_id)
            if known := self._lacking.pop(copy.lineage, None):
                if known.node_id in present:  # a restore may have moved it since
                    copy = dataclasses.replace(copy, node_id=known.node_id, source=known.source)
                found.append(dataclasses.replace(copy, is_retired=known.is_retired))
            elif (copy.data, hostname) in self._unselected:
                self._unselected.remove((copy.data, hostname))
                found.append(dataclasses.replace(copy, node_id=node_ids.get(hostname, copy.node_id)))
            elif self._is_old and self._with_retired:
                found.append(dataclasses.replace(copy, is_retired=True))
        return found

    @property
    def lacking(self) -> list[str]:
        """The data in use that the swarm's points have had, and that none of the added ones has."""
        return [f"{each.data} on {each.hostname}" for each in self._lacking.values() if each.claims]


def _services_of(images: t.Iterable[SavedImage]) -> set[str]:
    return {name for image in images for name in image.services}
