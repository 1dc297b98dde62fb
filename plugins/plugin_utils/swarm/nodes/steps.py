# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that plans pass to join.yml, hold.yml and finish.yml in roles/swarm/tasks."""

import dataclasses
import typing as t

from ....module_utils.encoding import OMIT_NONE
from ....module_utils.workloads.node_settings import NodeSettings
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import NO_ANSWER, Plan, Play


@dataclasses.dataclass
class JoinStep:
    """The options for one host's join in join.yml."""

    rejoin: bool  #: whether it leaves first
    replaces: list[str]  #: IDs of its former nodes
    address: str  #: the address to advertise; empty for that of its previous node
    availability: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    #: What it takes over from a node that the swarm no longer lists.
    inherits: NodeSettings | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    #: What it gets if it replaces the nodes of several hosts.
    merged: NodeSettings | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    #: IDs of the former nodes after which restored volumes of the host are named.
    adopts: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class HeldNode:
    """A node whose stateful tasks wait for its host to rejoin."""

    id: str
    shared_volumes: list[str]


@dataclasses.dataclass
class NodeUpdate:
    """The options of one call of swarm_node. Those that are None are omitted."""

    id: str
    name: str  #: for the output
    state: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    force: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    role: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    availability: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    labels: dict[str, t.Any] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    shared_volumes: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(kw_only=True)
class FinishPlan(Plan):
    """The node updates that follow once hosts have joined or left."""

    host: str  #: the manager that applies them
    nodes: list[NodeUpdate]


def delegated_info(play: Play, name: str) -> HostInfo:
    """Return the result of a swarm_info task that ran once, by delegation. Empty if it was skipped."""
    return next((info for info in play.host_infos(name).values() if info.raw != NO_ANSWER), HostInfo())
