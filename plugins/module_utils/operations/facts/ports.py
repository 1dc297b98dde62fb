# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test the swarm's ports from this host to other nodes. The controller decides which failures matter."""

from __future__ import annotations

import concurrent.futures
import contextlib
import re
import typing as t

from ...address import host_of
from ...encoding import Json
from ...engine.model import LocalState, seconds_since
from ...engine.survey import Survey
from ...errors import SwarmError
from ...host import journal
from ...module import Host
from ...results.info import CLUSTER, GOSSIP, GOSSIP_PORT, OVERLAY, PortProbe, PortsInfo
from ...state.facts import read_state
from ..hosts.probes import SAMPLE, connection_error, is_usable, probe_paths, sample

#: The engine probes one peer per second over UDP, and logs this when only its TCP fallback works (hashicorp/memberlist).
_UDP_FAILED = re.compile(r"Was able to connect to (\S+) (?:over TCP but UDP|but other) probes failed")
_UDP_SECONDS = 10
#: Fewer failures in that time may be lost packets.
_UDP_FAILURES = 3
#: A manager's answer if it has a newer session of the same node (moby/swarmkit manager/dispatcher, ErrSessionInvalid).
_SESSION_REPLACED = re.compile(r"agent: session failed.*session invalid")
_SESSION_SECONDS = 60


def port_facts(host: Host, found: Survey) -> PortsInfo | None:
    """Probe the swarm's ports on other nodes, in parallel. Returns None unless the engine takes part in a swarm, or tries to."""
    local = found.local
    if local is None or found.state in ("inactive", "locked", "error"):
        return None
    managers = _other_managers(host, local)
    is_member = found.state in ("manager", "worker")
    ingress = _ingress_network(host) if is_member else {}
    peers = {peer["Name"]: peer["IP"] for peer in ingress.get("Peers") or ()}
    targets = [(CLUSTER, host_of(address), int(address.rpartition(":")[2])) for address in managers]
    if is_member:
        gossip = {*map(host_of, managers), *_gossip_targets(found, local, set(peers.values()))}
        targets += [(GOSSIP, address, GOSSIP_PORT) for address in sorted(gossip)]
    with concurrent.futures.ThreadPoolExecutor(len(targets) or 1) as threads:
        connections = [threads.submit(_connect, *target) for target in targets]
        log = _recent_log(host, _SESSION_SECONDS) if len(peers) > 1 or found.state == "worker" else ""
        probes = _udp_failures(host, peers) if _UDP_FAILED.search(log) else []
        probes += _overlay_probes(ingress, local)
    return PortsInfo(
        probes=[*(connection.result() for connection in connections), *probes],
        gossip_peers=sorted(set(peers.values())) if peers and found.state == "manager" else None,
        gossip_seconds=seconds_since(ingress["Created"]) if peers else None,
        replaced_sessions=len(_SESSION_REPLACED.findall(log)),
    )


def _other_managers(host: Host, local: LocalState) -> list[str]:
    """Return the `IP:port` of the other managers. An engine that has not reached any has them only on disk."""
    managers = local.remote_managers
    node_id = local.node_id
    if not managers or not node_id:
        stored = read_state(host.state.path, with_raft=False)
        managers = managers or stored.known_managers
        node_id = node_id or stored.node_id or ""
    addresses = {address for manager, address in managers if manager != node_id}
    return sorted(address for address in addresses if re.search(r":\d+$", address) and is_usable(host_of(address)))


def _gossip_targets(found: Survey, local: LocalState, peers: set[str]) -> list[str]:
    """Choose the nodes to probe: some peers and, on a manager, some ready nodes that are not among the peers."""
    ready = [node for node in found.nodes if node.state == "ready" and node.id != local.node_id]
    missing = [node.address for node in ready if node.places.isdisjoint(peers) and is_usable(node.address)]
    return [*sample(peers, local.node_address), *sample(missing, local.node_address)]


def _ingress_network(host: Host) -> Json:
    """Return this host's view of the ingress network; empty if it has none."""
    with contextlib.suppress(SwarmError):  # an election may have begun
        return host.engine.ingress_network()
    return {}


def _connect(purpose: str, address: str, port: int) -> PortProbe:
    return PortProbe(purpose, "tcp", address, port, connection_error(address, port))


def _recent_log(host: Host, seconds: int) -> str:
    if not host.daemon.systemd:
        return ""
    return "\n".join(journal.recent_lines(host.run, f"{host.params['service_name']}.service", seconds=seconds))


def _udp_failures(host: Host, peers: t.Mapping[str, str]) -> list[PortProbe]:
    """Read the failures of UDP gossip from the journal.

    Gossip is encrypted, so only the engine can get an answer over UDP. Its journal says when it gets none.
    """
    names = [name for name in _UDP_FAILED.findall(_recent_log(host, _UDP_SECONDS)) if name in peers]
    if len(names) < _UDP_FAILURES:
        return []
    addresses = sorted({peers[name] for name in names})
    return [PortProbe(GOSSIP, "udp", address, GOSSIP_PORT, "the engine's probes fail") for address in addresses]


def _overlay_probes(ingress: Json, local: LocalState) -> list[PortProbe]:
    """Send test packets to other nodes through the ingress network. Empty without root or that network, or with a custom exec-root."""
    if len(ingress.get("Peers") or ()) < 2:
        return []
    try:
        paths = probe_paths(ingress, local.node_address, most=SAMPLE)[1]
    except OSError:
        return []
    error = "no answer through the ingress network"
    checked = [path for path in paths if path.largest is not None]
    return [PortProbe(OVERLAY, "udp", path.address, None, "" if path.largest else error) for path in checked]
