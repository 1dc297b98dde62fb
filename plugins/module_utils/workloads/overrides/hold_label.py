# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The temporary change that keeps tasks on a node, and the label from which any later run can undo it. Pure.

docs/workloads.md describes the format.
"""

from __future__ import annotations

import copy
import dataclasses
import json
import typing as t

from ...engine.model import Json

HOLD = "quorate.swarm.hold"
VERSION = 1
#: Replaces all dead tasks at once, and never runs a task twice.
_ALL_AT_ONCE = {"Parallelism": 0, "FailureAction": "continue", "Order": "stop-first"}
#: If Swarm replaces held tasks, no two slots can swap nodes, and no task runs twice.
_ONE_BY_ONE = {"Parallelism": 1, "FailureAction": "pause", "Order": "stop-first"}


@dataclasses.dataclass(frozen=True)
class Hold:
    """A hold on a service, or on a node the note of the tasks that Swarm may not restart by itself."""

    node: str  #: ID of the node that is away
    since: str
    tasks: tuple[str, ...] = ()  #: IDs of the tasks that stop there
    slots: tuple[int, ...] = ()  #: their slots
    constraints: tuple[str, ...] = ()  #: added to those of the service
    max_replicas: int = 0  #: the temporary limit of tasks per node; 0 leaves that of the service
    reviving: bool = False  #: whether the node is excluded for a moment, so that Swarm replaces its dead tasks
    after_outage: bool = (
        False  #: whether it was placed when a quorum returned, so that no operation is about to stop the node
    )

    @classmethod
    def of(cls, labels: t.Mapping[str, str] | None) -> Hold | None:
        """The hold in the labels of a service or a node. One in an unknown format is None, and is never touched."""
        note = _note(labels)
        if note is None:
            return None
        known = {field.name: note[field.name] for field in dataclasses.fields(cls) if field.name in note}
        lists: dict[str, t.Any] = {name: tuple(value) for name, value in known.items() if isinstance(value, list)}
        return cls(**{**known, **lists})

    @property
    def added(self) -> list[str]:
        """All constraints that it adds."""
        return [*self.constraints, *([f"node.id!={self.node}"] if self.reviving else [])]

    def label(self, former: Json | None = None) -> str:
        """The value of the label. C(former) has the C(MaxReplicas) and C(UpdateConfig) that the hold replaces."""
        note = {"version": VERSION, **dataclasses.asdict(self), "former": former}
        return json.dumps({name: value for name, value in note.items() if value}, separators=(",", ":"))


def _note(labels: t.Mapping[str, str] | None) -> dict[str, t.Any] | None:
    try:
        note = json.loads((labels or {}).get(HOLD, ""))
    except ValueError:
        return None
    is_known = isinstance(note, dict) and note.get("version") == VERSION and {"node", "since"} <= note.keys()
    return note if is_known else None


def with_hold(spec: Json, hold: Hold) -> dict[str, t.Any]:
    """The spec of a service with this hold, in place of any that it has."""
    held = without_hold(spec)
    placement = held["TaskTemplate"]["Placement"] = held["TaskTemplate"].get("Placement") or {}
    former = {}
    if hold.added:
        placement["Constraints"] = [*(placement.get("Constraints") or ()), *hold.added]
    if hold.max_replicas:
        former["MaxReplicas"] = placement.get("MaxReplicas")
        placement["MaxReplicas"] = hold.max_replicas
    update = held.get("UpdateConfig") or _ONE_BY_ONE
    if hold.reviving or update.get("Order") == "start-first" or update.get("Parallelism") != 1:
        former["UpdateConfig"] = held.get("UpdateConfig")
        held["UpdateConfig"] = dict(_ALL_AT_ONCE if hold.reviving else _ONE_BY_ONE)
    held["Labels"] = {**(held.get("Labels") or {}), HOLD: hold.label(former)}
    return held


def without_hold(spec: Json) -> dict[str, t.Any]:
    """The spec of a service or a node as it was before its hold. What the user has changed since then stays."""
    free = copy.deepcopy(dict(spec))
    hold, note = Hold.of(spec.get("Labels")), _note(spec.get("Labels"))
    if hold is None or note is None:
        return free
    del free["Labels"][HOLD]
    former = note.get("former") or {}
    placement = free.get("TaskTemplate", {}).get("Placement") or {}
    last_first = list(reversed(placement.get("Constraints") or ()))
    for constraint in hold.added:
        if constraint in last_first:
            last_first.remove(constraint)
    _set(placement, "Constraints", last_first[::-1])
    if hold.max_replicas and placement.get("MaxReplicas") == hold.max_replicas:
        _set(placement, "MaxReplicas", former.get("MaxReplicas"))
    if "UpdateConfig" in former:
        _set(free, "UpdateConfig", former["UpdateConfig"])
    return free


def _set(message: dict[str, t.Any], name: str, value: t.Any) -> None:
    """Set a field, or leave it out where it is empty, as the API does."""
    if value:
        message[name] = value
    else:
        message.pop(name, None)
