# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A hold pins the tasks of a service to a node while that node is away. Pure; docs/reference/labels_and_host_files.md has the format."""

from __future__ import annotations

import dataclasses
import json
import typing as t

from ...encoding import Json
from .parking_label import PARKED
from .record_label import PARSE_ERRORS, json_record, labels_of, read_label
from .spec_edits import (
    exclusions,
    placement_of,
    with_added_constraints,
    with_label,
    with_placement,
    without_added_constraints,
    without_label,
)

HOLD = "quorate.swarm.hold"
VERSION = 1
#: Replaces all dead tasks at once, and never runs a task twice.
_ALL_AT_ONCE = {"Parallelism": 0, "FailureAction": "continue", "Order": "stop-first"}
#: If Swarm replaces held tasks, no two slots can swap nodes, and no task runs twice.
_ONE_BY_ONE = {"Parallelism": 1, "FailureAction": "pause", "Order": "stop-first"}


@dataclasses.dataclass(frozen=True)
class Hold:
    """A hold on a service. As a node label, it only lists the tasks that Swarm may not restart by itself."""

    node: str  #: ID of the node that is away
    since: str
    tasks: tuple[str, ...] = ()  #: IDs of the tasks that stop there
    slots: tuple[int, ...] = ()  #: their slots
    constraints: tuple[str, ...] = ()  #: added to those of the service
    max_replicas: int = 0  #: the temporary limit of tasks per node; 0 leaves that of the service
    reviving: bool = False  #: whether the node is excluded for a moment, so that Swarm replaces its dead tasks
    #: Whether it was placed when a quorum returned, so that no operation is about to stop the node.
    after_outage: bool = False
    move: str = ""  #: the ID of the move of data that needs it until its services stop
    unawaited: bool = False  #: whether its tasks only have to get their node back, because it is a job or was failing

    @classmethod
    def of(cls, labels: t.Mapping[str, str] | None) -> Hold | None:
        """Return the hold of a service or a node that a run may release.

        None for an unreadable label, and for a parked service, whose standby tasks would not survive the update.
        """
        if not labels or HOLD not in labels or PARKED in labels:
            return None
        try:
            return _parse(labels[HOLD])[0]
        except PARSE_ERRORS:
            return None

    @property
    def added(self) -> list[str]:
        """All placement constraints that the hold adds."""
        return [*self.constraints, *exclusions([self.node] if self.reviving else [])]

    def label(self, former: Json | None = None) -> str:
        """Return the value of the hold's label. `former` has the MaxReplicas and UpdateConfig that the hold replaces."""
        record = {"version": VERSION, **dataclasses.asdict(self), "former": former}
        return json.dumps({name: value for name, value in record.items() if value}, separators=(",", ":"))


def _parse(value: str) -> tuple[Hold, dict[str, t.Any]]:
    """Parse a hold label into the hold and the service settings that it has replaced."""
    record = json_record(value, Hold, VERSION)
    fields = {field.name: record[field.name] for field in dataclasses.fields(Hold) if field.name in record}
    for name in ("tasks", "slots", "constraints"):
        fields[name] = tuple(fields.get(name, ()))
    return Hold(**fields), dict(record.get("former", {}))


def replaced_settings(spec: Json) -> dict[str, t.Any]:
    """Return the service's own MaxReplicas and UpdateConfig, where a readable hold has replaced them. None stands for unset."""
    try:
        return _parse(labels_of(spec)[HOLD])[1]
    except PARSE_ERRORS:
        return {}


def with_hold(spec: Json, hold: Hold) -> dict[str, t.Any]:
    """Return the spec of a service with this hold in place of any other. Raises Refused for an unreadable label."""
    held = with_added_constraints(without_hold(spec), hold.added)
    placement = placement_of(held)
    former = {}
    if hold.max_replicas:
        former["MaxReplicas"] = placement.get("MaxReplicas")
        placement["MaxReplicas"] = hold.max_replicas
    update = held.get("UpdateConfig") or _ONE_BY_ONE
    if hold.reviving or update.get("Order") == "start-first" or update.get("Parallelism") != 1:
        former["UpdateConfig"] = held.get("UpdateConfig")
        held["UpdateConfig"] = dict(_ALL_AT_ONCE if hold.reviving else _ONE_BY_ONE)
    return with_label(with_placement(held, placement), HOLD, hold.label(former))


def without_hold(spec: Json) -> dict[str, t.Any]:
    """Undo the hold of a service, and keep what the user has changed since. Raises Refused for an unreadable label."""
    record = read_label(spec, HOLD, _parse)
    if record is None:
        return dict(spec)
    hold, former = record
    free = without_added_constraints(without_label(spec, HOLD), hold.added)
    placement = placement_of(free)
    if hold.max_replicas and placement.get("MaxReplicas") == hold.max_replicas:
        _set(placement, "MaxReplicas", former.get("MaxReplicas"))
        free = with_placement(free, placement)
    if "UpdateConfig" in former:
        _set(free, "UpdateConfig", former["UpdateConfig"])
    return free


def _set(message: dict[str, t.Any], name: str, value: t.Any) -> None:
    """Set a field, or leave it out where it is empty, as the API does."""
    if value:
        message[name] = value
    else:
        message.pop(name, None)
