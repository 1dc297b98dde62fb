# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The snapshots of one swarm in the stores of a repository, by recovery point. Pure.

Before a point is written, a marker snapshot, the seal, is stored in the shared store. Data without a seal is therefore left
by a killed run, and data with a seal belongs to a point, even if that is missing from the listing of the points.
"""

import collections
import typing as t

from .manifest import SHARED_STORE, tag_value

#: Tag of the snapshots of volumes, dumps and images.
DATA_TAG = "quorate-swarm-data"
#: Their further tag if the run that stored them seals its point. Release 1.0.0 did not.
SEALING_TAG = "sealing=1"
SEAL_TAG = "quorate-swarm-seal"


def store_of(snapshot: t.Mapping[str, t.Any]) -> str:
    """Return the store of an entry of restic snapshots, as the listing of a whole repository records it."""
    return str(snapshot.get("store", SHARED_STORE))


class DataSnapshots:
    """The data snapshots and seals in the stores of one repository, by recovery point.

    Attributes:
        data, seals: The IDs of these snapshots, by the ID of their point.
        stores: The store of each snapshot of data, by its ID.
        identities: By the ID of each snapshot of data, what restic copy preserves: its first ID, and that of its content.
    """

    def __init__(self, snapshots: t.Iterable[t.Mapping[str, t.Any]]) -> None:
        self.data: dict[str, list[str]] = collections.defaultdict(list)
        self.seals: dict[str, list[str]] = collections.defaultdict(list)
        self.identities: dict[str, tuple[str, str]] = {}
        self.stores: dict[str, str] = {}
        self._without_sealing_tag: set[str] = set()
        for snapshot in snapshots:
            point = tag_value(snapshot, "point")
            tags = snapshot.get("tags") or ()
            store = store_of(snapshot)
            if SEAL_TAG in tags and store == SHARED_STORE:
                self.seals[point].append(snapshot["id"])
            elif DATA_TAG in tags:
                self.data[point].append(snapshot["id"])
                self.stores[snapshot["id"]] = store
                self.identities[snapshot["id"]] = snapshot.get("original") or snapshot["id"], snapshot.get("tree", "")
                if SEALING_TAG not in tags:
                    self._without_sealing_tag.add(point)

    def has_no_point(self, identifier: str) -> bool:
        """Whether data snapshots with this ID provably have no recovery point: none was written, or it has been removed."""
        return not self.seals.get(identifier) and identifier not in self._without_sealing_tag
