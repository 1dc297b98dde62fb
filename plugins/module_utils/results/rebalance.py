# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_rebalance."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE


@dataclasses.dataclass
class ServiceBalance:
    """The outcome for one service, with its number of tasks by host name."""

    id: str
    name: str
    outcome: str
    reason: str
    moves: int
    before: dict[str, int]
    after: dict[str, int] | None  #: None if the update failed


@dataclasses.dataclass(frozen=True)
class BalanceDiff:
    """The task counts by service name, or the string `unknown`."""

    before: dict[str, dict[str, int] | str]
    after: dict[str, dict[str, int] | str]


@dataclasses.dataclass(frozen=True)
class RebalanceResult:
    """The result of a rebalance. A failed run returns the services that it had reached, if any, and only their `diff`."""

    changed: bool = False
    services: list[ServiceBalance] = dataclasses.field(default_factory=list)
    unmatched_labels: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    diff: BalanceDiff | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    underused_nodes: dict[str, int] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
