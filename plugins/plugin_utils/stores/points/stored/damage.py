# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The known damage of a repository, and how to repair it. docs/reference/recovery_point_format.md describes the record. Pure."""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.listing import abridged
from ..access.repository import VOLUMES, Repository
from ..point.manifest import Point

VERSION = 1
#: For the message of a failed task, in which Ansible would escape the quotes of a command.
SEE_REPORT = "The repository is DAMAGED. The report above and quorate.swarm.list_backups say how to repair it."


@dataclasses.dataclass(frozen=True, order=True)
class DamagedSnapshot:
    cluster_id: str
    point: str
    id: str


@dataclasses.dataclass(frozen=True)
class RepositoryDamage:
    """The findings of restic check in the stores. The object is falsy if there are none."""

    found: str = ""  #: when it was first seen
    missing_packs: list[str] = dataclasses.field(default_factory=list)  #: which the index still names
    corrupt_packs: list[str] = dataclasses.field(default_factory=list)
    snapshots: list[DamagedSnapshot] = dataclasses.field(default_factory=list)  #: those known to need lost content
    version: int = VERSION
    #: The store of each of those packs. Before release 2.0.0, all were in VOLUMES.
    stores: dict[str, str] = dataclasses.field(default_factory=dict)

    def __bool__(self) -> bool:
        return bool(self.found)

    @property
    def _misleads_index(self) -> bool:
        """Whether the index lists data that is lost or damaged. restic would not upload that data again."""
        return bool(self.missing_packs or self.corrupt_packs)

    @property
    def spreads(self) -> bool:
        """Whether new snapshots may reuse the damaged data, and so be damaged without being listed here."""
        return self._misleads_index or bool(self and not self.snapshots)

    def by_point(self, cluster_id: str) -> dict[str, set[str]]:
        """Return the IDs of a swarm's damaged snapshots, by recovery point."""
        found = collections.defaultdict(set)
        for snapshot in self.snapshots:
            if snapshot.cluster_id == cluster_id:
                found[snapshot.point].add(snapshot.id)
        return dict(found)

    def failures_of(self, point: Point) -> list[str]:
        """Return the failures that this damage causes in a new point."""
        names = point.names_of(self.by_point(point.cluster_id).get(point.id, ()))
        if names:
            return [say.text(t"The repository had lost content of {abridged(names)} when this point was stored.")]
        return ["It may rest on packs that the repository had lost when it was stored."] if self.spreads else []

    def describe(self, repository: Repository) -> str:
        """Describe the damage and the commands that repair it; empty without damage."""
        if not self:
            return ""
        facts = {
            "Missing packs": [pack[:8] for pack in self.missing_packs],
            "Corrupt packs": [pack[:8] for pack in self.corrupt_packs],
            "Affected recovery points": sorted({snapshot.point for snapshot in self.snapshots}),
        }
        parts = [f"The repository {repository.label} is DAMAGED (found at {self.found}), so retention is suspended."]
        parts += [f"{title}: {abridged(names)}." for title, names in facts.items() if names]
        parts += self._repair(repository) if self._misleads_index else self._removal(repository)
        return say.join(" ", parts)

    def _repair(self, repository: Repository) -> t.Iterator[str]:
        yield "If you have intact copies of these files, put them back."
        if self.corrupt_packs:
            files = ", ".join(f"{self.stores.get(pack, VOLUMES)}/data/{pack[:2]}/{pack}" for pack in self.corrupt_packs)
            yield f"If not, move {files} out of the repository, and keep that for salvage."
        yield "After the following command, the next backup stores again whatever still exists."
        yield repository.index_repair(
            *sorted({self.stores.get(pack, VOLUMES) for pack in (*self.missing_packs, *self.corrupt_packs)})
        )

    def _removal(self, repository: Repository) -> t.Iterator[str]:
        if not self.snapshots:
            yield "restic could not tell which points are affected. Verify the newest one with quorate.swarm.verify_backup."
            return
        yield "New points are not affected, and the other copies in the affected points can still be restored."
        for cluster_id in sorted({snapshot.cluster_id for snapshot in self.snapshots}):
            yield say.text(t"To remove them: {repository.removal_command(cluster_id, self.by_point(cluster_id))}")
