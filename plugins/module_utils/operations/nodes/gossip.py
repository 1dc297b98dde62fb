# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring the ready nodes into the gossip of this manager without a restart (docs/development/swarm_behaviour.md, Gossip).

Only nodes that have a session with this swarm are contacted. The nodes that a restored store merely lists may belong to
another copy of the swarm.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import typing as t

from ...engine.survey import survey
from ...errors import SwarmError
from ...file_names import NODE_KEY
from ...host.network import gossip, overlay
from ...module import Host
from ...raft import protobuf
from ...raft.workloads import stored_workloads
from ...results.gossip import GossipResult
from ...results.info import GOSSIP_PORT
from ...results.overlay import AbsentPeer
from ...state import node_keys
from ...state.kept_key import read_key_file
from ...wait import watch
from ..hosts.overlay import absent_peers, local_networks
from ..hosts.probes import connection_error

_GOSSIP_KEYS = b"networking:gossip"
#: Types of a GossipMessage (moby libnetwork/networkdb/networkdb.proto).
_BULK_SYNC = 4
_COMPOUND = 5
#: How long to wait for an engine to join by itself. It tries every 60 s, for up to 10 s; the other 5 s are a margin.
_REJOIN_SECONDS = 75


def gather_peers(host: Host) -> GossipResult:
    """Introduce the ready nodes that are missing from this manager's gossip, and return the result of swarm_gossip."""
    host.engine.nodes()  # raises on any host but a manager with a leader
    introductions = _Introductions(host)
    absent = introductions.absent()
    lagging = _lagging_peers(host)
    if host.check:
        awaited = [peer.node_id for peer in absent if peer.may_join]
        return GossipResult(changed=bool(awaited or lagging), introduced=awaited, absent=absent)
    has_exchanged = bool(lagging) and introductions.exchange_tables(lagging)
    if any(peer.may_join for peer in absent):
        absent = watch(
            introductions.make,
            lambda peers: not any(peer.may_join for peer in peers),
            first=absent,
            timeout=min(host.params["wait_timeout"], _REJOIN_SECONDS),
            tolerate=(SwarmError,),
        )
    introduced = sorted(introductions.done)
    has_changed = has_exchanged or bool(introduced)
    if has_changed:
        introductions.pass_on()
    return GossipResult(changed=has_changed, introduced=introduced, absent=absent)


def _other_peers(host: Host) -> set[str]:
    peers = host.engine.ingress_network().get("Peers") or ()
    return {peer["IP"] for peer in peers} - {host.engine.local_state().node_address}


def _lagging_peers(host: Host) -> list[str]:
    """Return the peers that have joined, but whose endpoints this engine has not received yet. None without root."""
    others = _other_peers(host)
    with contextlib.suppress(OSError):
        known = overlay.endpoints_by_node(host.engine.ingress_network()["Id"]) if others else {}
        if len(known) < len(others):  # the data path may have other addresses than the gossip
            return sorted(others.difference(known))
    return []


class _Introductions:
    """Introduces each absent node to this engine once.

    If that fails, the engines still find each other on their own timers.
    """

    def __init__(self, host: Host) -> None:
        self._host = host
        self._advertised = host.engine.local_state().node_address
        self.done: set[str] = set()
        self._tried: set[str] = set()
        self._with_other_keys: set[str] = set()

    def absent(self) -> list[AbsentPeer]:
        peers = absent_peers(self._host, survey(self._host.engine), [self._host.engine.ingress_network()])
        return [
            dataclasses.replace(peer, other_keys=True) if peer.node_id in self._with_other_keys else peer
            for peer in peers
        ]

    def make(self) -> list[AbsentPeer]:
        """Introduce the absent nodes to this engine's gossip, and return those that are still absent."""
        absent = self.absent()
        new = [peer for peer in absent if peer.may_join and peer.node_id not in self._tried]
        if not new or self._keyring is None:
            return absent
        for peer in new:
            self._tried.add(peer.node_id)
            with contextlib.suppress(OSError):
                if gossip.introduce(self._keyring, self._own_address, (peer.address, GOSSIP_PORT)):
                    self.done.add(peer.node_id)
                else:
                    self._with_other_keys.add(peer.node_id)
        self.exchange_tables([peer.address for peer in new if peer.node_id in self.done])
        return self.absent()

    def pass_on(self) -> None:
        """Send this engine's member list and endpoints to every peer.

        An engine does not spread the networks of a member list, and drops the endpoints of a node whose networks it lacks.
        """
        if self._keyring is None:
            return
        peers = sorted(_other_peers(self._host))
        for address in peers:
            with contextlib.suppress(OSError):
                gossip.introduce(self._keyring, self._own_address, (address, GOSSIP_PORT))
        self.exchange_tables(peers)

    def exchange_tables(self, addresses: t.Iterable[str]) -> bool:
        """Let this engine and each peer send each other the endpoints of their common networks. Returns whether any did."""
        keyring = self._keyring
        has_exchanged = False
        networks = local_networks(self._host.engine)
        names = {peer["IP"]: peer["Name"] for network in networks for peer in network["Peers"]}
        own_name = names.get(self._advertised)
        for address in addresses:
            shared = [network["Id"] for network in networks if _has_peer(network, address)]
            if keyring and own_name and shared:
                with contextlib.suppress(OSError):
                    gossip.send(keyring, (address, GOSSIP_PORT), _bulk_sync_request(own_name, shared))
                    gossip.send(keyring, self._own_address, _bulk_sync_request(names[address], shared))
                    has_exchanged = True
        return has_exchanged

    @functools.cached_property
    def _own_address(self) -> gossip.Address:
        """The address at which this host reaches its own gossip port.

        The advertised address may lead here only from outside, and the engine may listen on no other.
        """
        return (self._advertised if connection_error("127.0.0.1", GOSSIP_PORT) else "127.0.0.1"), GOSSIP_PORT

    @functools.cached_property
    def _keyring(self) -> gossip.Keyring | None:
        try:
            return gossip.Keyring(_gossip_keys(self._host))
        except (SwarmError, OSError, ValueError) as error:
            self._host.warn(f"The gossip keys could not be read, so the nodes may need a minute to join: {error}")
            return None


def _has_peer(network: t.Mapping[str, t.Any], address: str) -> bool:
    return any(peer["IP"] == address for peer in network["Peers"])


def _gossip_keys(host: Host) -> list[bytes]:
    """Read the gossip encryption keys from the raft store, because the Engine API has none. Of the three, the second oldest is primary."""
    unlock_key = host.engine.unlock_key()
    if unlock_key:
        host.hide(unlock_key)
    opening = node_keys.parse_unlock_keys([unlock_key])[0] if unlock_key else None
    node_key = node_keys.parse_node_key(read_key_file(host.state.path / NODE_KEY))
    (cluster,) = stored_workloads(host.state.path, node_keys.raft_keys(node_key, opening)).clusters.values()
    # Cluster{network_bootstrap_keys=5}, EncryptionKey{subsystem=1, key=3, lamport_time=4} (moby/swarmkit api)
    keys = [key for key in cluster.parts(5) if key.part(1).octets() == _GOSSIP_KEYS]
    oldest, primary, *newer = (key.part(3).octets() for key in sorted(keys, key=lambda key: key.integer(4)))
    return [primary, oldest, *newer]


def _bulk_sync_request(node_name: str, network_ids: t.Iterable[str]) -> bytes:
    """Return a BulkSyncMessage without entries. The receiver answers it by sending its own to the named node."""
    networks = ((4, network_id.encode()) for network_id in network_ids)
    request = protobuf.message((2, 1), (3, node_name.encode()), *networks, (5, protobuf.message((1, _COMPOUND))))
    return protobuf.message((1, _BULK_SYNC), (2, request))
