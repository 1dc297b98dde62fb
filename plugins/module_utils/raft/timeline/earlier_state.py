# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An earlier state of some objects, as swarm_history returns it."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass(frozen=True)
class StateDifference:
    """One way in which an object differs from its earlier state."""

    kind: str  #: `service`, `secret`, `config`, `network` or `node`
    name: str
    #: `image`, `mount TARGET`, `secrets`, `configs`, `networks`, `constraints`, `replicas` or `label NAME`; `other` with
    #: the names of the other fields as `after`; `removed` or `replaced` for the whole object.
    field: str
    before: str = ""  #: empty if it was not set
    after: str = ""
    node_id: str = ""


@dataclasses.dataclass(frozen=True)
class EarlierState:
    """A point in the raft log, and what has changed since."""

    time: str  #: when this state ended
    at: str  #: the point as a time if that is exact, else as an index; empty if the log cannot return to it
    objects: list[str]  #: what bring_back has to return, such as `stack/shop`
    differences: list[StateDifference]
    has_run: bool = True  #: False for a previous spec of whose tasks the log tells nothing
