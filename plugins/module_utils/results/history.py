# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_history."""

from __future__ import annotations

import dataclasses
import typing as t

from ..raft.timeline.earlier_state import EarlierState

#: The value of a field in a spec; None if the field is not set.
FieldValue = t.Union[str, int, float, list[str], None]


@dataclasses.dataclass(frozen=True)
class HistoryEvent:
    """The creation, update or removal of an object."""

    index: int
    time: str  #: empty in a comparison; for a removal, the earliest possible time
    until: str  #: for a removal, the latest possible time, if known
    action: str  #: `create`, `update` or `remove`
    kind: str  #: in the plural, such as `secrets`
    id: str
    name: str
    changes: dict[str, list[FieldValue]] | None  #: old and new value by field; None if the log lacks the old spec
    stack: str | None


@dataclasses.dataclass(frozen=True)
class UnmatchedName:
    """A requested name that matches nothing in the log."""

    name: str
    nearest: list[str]


@dataclasses.dataclass(frozen=True)
class HistoryResult:
    events: list[HistoryEvent]
    older: int
    unmatched: list[UnmatchedName]
    read_since: str
    read_until: str
    missing: int
    sealed: int
    undo: EarlierState | None = None
    last_good: dict[str, EarlierState] = dataclasses.field(default_factory=dict)  #: by the entry of that option
    changed: bool = False
