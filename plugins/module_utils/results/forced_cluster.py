# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts that the results of swarm_restore and swarm_recover share."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE
from .backup_info import UncommittedChange
from .manifest import InventoryItem, SwarmObjects

#: Objects by kind, then by `missing`, `added` or `older`.
Difference = dict[str, dict[str, list[InventoryItem]]]


@dataclasses.dataclass(frozen=True)
class Peer:
    """The result of probing a manager's raft address."""

    address: str  #: ip:port
    #: `closed` (connection refused), `silent` (host down or partitioned), `alive` (a manager of this swarm),
    #: `other` (a manager of another swarm) or `unclear` (an unidentified listener)
    state: str
    detail: str


@dataclasses.dataclass
class RecoveryFindings:
    """The impact, peers and dropped changes that the checks before a forced new cluster have found so far. A failure returns it too."""

    impact: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    staying: dict[str, str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: see ParkingPlan
    peers: list[Peer] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    dropped: list[UncommittedChange] | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class TakenOver:
    """A swarm that one manager now leads alone, compared with its state directory."""

    cluster_id: str
    node_id: str
    address: str
    autolock: bool
    inventory: SwarmObjects
    difference: Difference


@dataclasses.dataclass(frozen=True)
class ReplacedState:
    """Where the former state directory was moved when it was replaced. A later failure returns this too."""

    quarantine: str | None  #: where the old state is kept
    changed: bool = True
