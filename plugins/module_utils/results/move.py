# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of swarm_move and swarm_reconnect."""

from __future__ import annotations

import dataclasses

from .steps import Step


@dataclasses.dataclass(frozen=True)
class MoveResult:
    changed: bool
    relocated: bool  #: whether any address changes; `changed` also counts a cleanup
    cluster_id: str
    node_id: str
    address: str
    moved_from: str | None  #: None if the raft address stays
    listen_address: str
    data_path_address: str
    impact: list[str]
    steps: list[Step]
    staying: dict[str, str] = dataclasses.field(default_factory=dict)
    quarantine: str | None = None
    left_data: list[str] = dataclasses.field(default_factory=list)  #: the lines of `impact` that a report repeats


@dataclasses.dataclass(frozen=True)
class ReconnectResult:
    changed: bool
    node_id: str
    managers: list[str]  #: the addresses that the worker knows afterwards
