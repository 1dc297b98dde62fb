# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The subset `overlay` of swarm_info: what one node sees of its overlay networks. None always means "not checked"."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass(frozen=True)
class AbsentPeer:
    """A ready node, or on a worker a manager, that is not a gossip peer of this node."""

    node_id: str
    address: str
    port_error: str  #: why no connection to its gossip port was possible; empty if the port is open
    other_keys: bool  #: whether this engine has just received gossip from there that it could not decrypt

    @property
    def may_join(self) -> bool:
        """Whether no known problem keeps this node from becoming a gossip peer."""
        return not self.port_error and not self.other_keys


@dataclasses.dataclass(frozen=True)
class PathProbe:
    """The echo requests to one other node, through one overlay network."""

    address: str  #: the node's data path address
    largest: int | None  #: bytes of the largest IP packet that was answered; 0 if none was
    tcp: bool | None = None  #: whether it answers TCP too; tested only if it has answered an echo request


@dataclasses.dataclass(frozen=True)
class LocalTask:
    """A task of this node that runs, and that other tasks should find by name."""

    service: str
    address: str
    created: float  #: seconds since 1970


@dataclasses.dataclass(frozen=True)
class UnannouncedTask:
    """A task of this node whose container runs, but is no endpoint of its service. That is normal while it starts or stops."""

    id: str
    service: str


@dataclasses.dataclass(frozen=True)
class NameProbe:
    """What the embedded DNS server answers for a service."""

    service: str
    resolves: bool | None  #: whether NAME has an address
    tasks: list[str] | None  #: the addresses of tasks.NAME


@dataclasses.dataclass(frozen=True)
class OverlayNetwork:
    id: str
    name: str
    ingress: bool
    encrypted: bool
    peers: list[str]  #: the advertise addresses of the gossip peers, including this node
    tasks: list[LocalTask] = dataclasses.field(default_factory=list)
    unannounced: list[UnannouncedTask] = dataclasses.field(default_factory=list)
    mtu: int | None = None
    paths: list[PathProbe] | None = None
    names: list[NameProbe] | None = None  #: a service that the engine does not know on this network is absent


@dataclasses.dataclass(frozen=True)
class OverlayInfo:
    checked_at: float  #: seconds since 1970
    networks: list[OverlayNetwork]
    absent: list[AbsentPeer] = dataclasses.field(default_factory=list)
    ipvs: bool | None = None  #: whether the kernel has IPVS; None if it is not loaded, and no service needs it
    firewall_rules: bool | None = None  #: whether the engine's forwarding and NAT rules are in place
    not_checked: list[str] = dataclasses.field(default_factory=list)  #: each probe that was impossible, with the reason
    esp: bool | None = None  #: False if the kernel has refused ESP; checked only if an encrypted network is dead
