# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_node."""

from __future__ import annotations

import dataclasses
import typing as t

from ..encoding import OMIT_NONE
from .interruption import Interruption


@dataclasses.dataclass(frozen=True)
class NodeSummary:
    id: str
    hostname: str
    role: str
    availability: str
    labels: dict[str, str]
    state: str
    leader: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: only with step_down


@dataclasses.dataclass(frozen=True)
class DrainSummary:
    """The services that a drain affects, by name."""

    services: list[str]
    moved_first: list[str]
    stranded: list[str]
    interrupted: list[Interruption]


@dataclasses.dataclass(frozen=True)
class NodeDrain(DrainSummary):
    containers: list[str] | None  #: standalone containers; None unless the module ran on the drained node


@dataclasses.dataclass(frozen=True)
class NodeProgress:
    """The drain and constraint changes of a node so far, which a failure returns too."""

    drained: NodeDrain | None = None
    constraints: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class NodeResult:
    changed: bool
    node: NodeSummary | None
    drained: NodeDrain | None
    constraints: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    diff: dict[str, t.Any] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
