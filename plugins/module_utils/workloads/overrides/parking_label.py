# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service that is parked across a forced new cluster. Pure; docs/reference/labels_and_host_files.md has the format."""

from __future__ import annotations

import dataclasses
import json
import typing as t

from ...encoding import Json
from ...engine.services.storage import LocalData, Policy, local_data
from .record_label import PARSE_ERRORS, json_record, labels_of, read_label
from .spec_edits import placement_of, with_placement, without_label

PARKED = "quorate.swarm.parked"
VERSION = 1
#: Begins the name of the node label that lets a standby task start.
GATE = "quorate.swarm.start."
#: No node has this operating system. Unlike a constraint, a platform does not evict running tasks.
NO_PLATFORM = "parked"


@dataclasses.dataclass(frozen=True)
class ParkedSlot:
    """One replica of a parked service."""

    number: int
    standby: str  #: ID of the pending task that waits for a node with the gate label
    task: str = ""  #: ID of the task that the raft store listed as running
    node: str = ""  #: ID of the node where the slot ran last; empty if unknown
    hostname: str = ""  #: its host name; empty if the slot has never run
    replaced: bool = False  #: whether a restore gave that node ID to a host without the data
    outdated: bool = False  #: whether an unfinished service update has yet to replace the task

    def gate(self, service: Json) -> str:
        """Return the name of the node label (gate) that lets this slot start on a node. Its value is the ID of the standby task."""
        return f"{GATE}{service['Spec']['Name']}.{self.number}"

    def data(self, service: Json, policy: Policy) -> tuple[LocalData, ...]:
        """Return the local data of the slot on its node."""
        values = {
            "Service.ID": service["ID"],
            "Task.Slot": str(self.number),
            "Node.ID": self.node,
            "Node.Hostname": self.hostname,
        }
        return local_data(service["Spec"], policy, values=values) if self.hostname else ()


@dataclasses.dataclass(frozen=True)
class Parking:
    """The record of how a service was parked, and how to undo that."""

    slots: tuple[ParkedSlot, ...]
    blocked: bool  #: whether new tasks are kept from starting, because the service has local data
    platforms: tuple[Json, ...] = ()  #: the service's own platforms
    unawaited: bool = False  #: whether its tasks need not keep running, because it is a job or was failing

    @classmethod
    def of(cls, spec: Json) -> Parking | None:
        """Parse a service's parking label into the parking that a run may release. None for an unreadable label."""
        try:
            return _parse(labels_of(spec)[PARKED])
        except PARSE_ERRORS:
            return None

    def label(self) -> str:
        record = {"version": VERSION, **dataclasses.asdict(self)}
        if not self.unawaited:
            del record["unawaited"]
        return json.dumps(record, separators=(",", ":"))


def _parse(value: str) -> Parking:
    record = json_record(value, Parking, VERSION)
    slots = tuple(ParkedSlot(**slot) for slot in record["slots"])
    return Parking(slots, record["blocked"], tuple(record["platforms"]), bool(record.get("unawaited")))


def without_parking(spec: Json) -> dict[str, t.Any]:
    """Undo the parking of a service, and keep what the user has changed since. Raises Refused for an unreadable label."""
    parking = read_label(spec, PARKED, _parse)
    if parking is None:
        return dict(spec)
    free = without_label(spec, PARKED)
    placement = placement_of(spec)
    if [platform.get("OS") for platform in placement.get("Platforms") or ()] != [NO_PLATFORM]:
        return free
    del placement["Platforms"]
    if parking.platforms:
        placement["Platforms"] = list(parking.platforms)
    return with_placement(free, placement)
