# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the subset `overlay` of swarm_info: gossip peers, names and full-size packets, as this node sees them.

It needs no image and changes nothing. The controller compares the views of the nodes, and decides what is wrong.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import re
import time
import typing as t
from pathlib import Path

from ...address import host_of
from ...encoding import Json
from ...engine.client import QUICK, Engine
from ...engine.model import LocalState
from ...engine.survey import Survey, survey
from ...errors import EngineError, SwarmError
from ...host import journal
from ...host.daemon_config import read_config
from ...host.network import embedded_dns, firewall
from ...module import Host
from ...results.info import GOSSIP_PORT
from ...results.overlay import AbsentPeer, OverlayInfo, OverlayNetwork
from ...wait import watch
from .probes import SAMPLE, connection_error, is_usable, obstacle, probe_paths
from .service_names import probe_names

#: Nodes that are probed on all networks together. Each takes an entry in the kernel's neighbour table, which has 1024.
_MOST_PATHS = 128
_THREADS = 32
#: hashicorp/memberlist logs this with the sender's address, for packets and for streams.
_UNDECRYPTABLE = re.compile(r"(?i)no installed keys could decrypt the message from=(\S+:\d+)")
#: Seconds in which a node that is no peer tries to join at least once (moby libnetwork/networkdb, rejoinClusterInterval).
_ATTEMPT_SECONDS = 70
#: The engine logs this if the kernel refuses a security association. The line has the key, so it is never quoted.
_NO_ESP = re.compile(r"Failed Adding [rf]SA.*protocol not supported")
_IPVS = Path("/proc/net/ip_vs")


def overlay_facts(host: Host, found: Survey, *, timeout: float = 0) -> OverlayInfo | None:
    """Probe this node's overlay networks, and again for at most `timeout` seconds while they may still converge.

    Returns None unless the engine is a manager with a leader, or a worker.
    """
    if found.local is None or found.state not in ("manager", "worker"):
        return None
    local = found.local

    def look_again() -> OverlayInfo:
        time.sleep(0.5)
        now = survey(host.engine, timeout=0)  # a lost node may be listed as down by now
        return _links(host, now if now.state == found.state else found, local)

    seen = _links(host, found, local)
    if timeout > 0 and not has_converged(seen):
        seen = watch(look_again, has_converged, first=seen, timeout=timeout, tolerate=(SwarmError,))
    return _with_services(host, seen)


def has_converged(seen: OverlayInfo) -> bool:
    """Whether gossip and packet delivery have settled. Closed ports, wrong gossip keys and MTU problems do not heal with time."""
    if any(peer.may_join for peer in seen.absent):
        return False
    for network in seen.networks:
        if network.paths is None:
            continue
        if len(network.paths) < len(network.peers) - 1 or any(path.largest == 0 for path in network.paths):
            return False
    return True


def _links(host: Host, found: Survey, local: LocalState) -> OverlayInfo:
    """Probe gossip peers and packet delivery.

    All networks are probed in parallel, because each lost packet takes seconds.
    """
    networks = local_networks(host.engine)
    most = max(SAMPLE, _MOST_PATHS // (len(networks) or 1))
    with_tcp = "ports" in host.params["gather"]  # only health gathers the ports, and only it reads this result
    with concurrent.futures.ThreadPoolExecutor(_THREADS) as threads:
        running = [
            threads.submit(probe_network, network, local.node_address, most, with_tcp=with_tcp) for network in networks
        ]
        absent = absent_peers(host, found, networks)
        results = [future.result() for future in running]
    return OverlayInfo(
        checked_at=time.time(),
        networks=[network for network, dummy in results],
        absent=absent,
        not_checked=[skipped for dummy, skipped in results if skipped],
    )


def probe_network(network: Json, own_address: str, most: int, *, with_tcp: bool = False) -> tuple[OverlayNetwork, str]:
    """Send packets to the other nodes of a network. Return the results, and what was not checked."""
    result = OverlayNetwork(
        id=network["Id"],
        name=network["Name"],
        ingress=bool(network.get("Ingress")),
        encrypted="encrypted" in (network.get("Options") or {}),
        peers=_peers_of(network),
    )
    try:
        mtu, paths = probe_paths(network, own_address, most=most, with_tcp=with_tcp)
    except OSError as error:
        return result, f"packets on network {result.name} ({obstacle(error)})"
    skipped = sum(path.largest is None for path in paths)
    note = f"packets to {skipped} of {len(paths)} nodes on network {result.name}" if skipped else ""
    return dataclasses.replace(result, mtu=mtu, paths=paths), note


def _with_services(host: Host, seen: OverlayInfo) -> OverlayInfo:
    """Add the DNS probes, and the checks of the host features that services need."""
    checked_at = time.time()
    running = [container for container in host.engine.containers() if container.get("State") == "running"]
    networks = []
    not_checked = list(seen.not_checked)
    needs_ipvs = False
    for network in seen.networks:
        attached = ((container.get("NetworkSettings") or {}).get("Networks") or {} for container in running)
        if network.ingress and not any(network.name in names for names in attached):
            networks.append(network)
            continue
        found = probe_names(host.engine, network.id, network.name, running)
        networks.append(
            dataclasses.replace(network, tasks=found.tasks, unannounced=found.unannounced, names=found.names)
        )
        needs_ipvs = needs_ipvs or found.has_virtual_ip or network.ingress
        if found.not_checked:
            not_checked.append(found.not_checked)
    if not embedded_dns.HAS_DNSPYTHON and any(not network.ingress for network in networks):
        host.warn("The names of services were not checked: dnspython is not installed. Run quorate.swarm.prepare.")
    seen = dataclasses.replace(seen, checked_at=checked_at, networks=networks, not_checked=not_checked)
    if not any(network.mtu for network in networks):  # the engine may run on another host, or this user is not root
        return seen
    return dataclasses.replace(
        seen,
        ipvs=_has_ipvs(is_needed=needs_ipvs),
        firewall_rules=_has_firewall_rules(host),
        esp=_has_esp(host, networks),
    )


def local_networks(engine: Engine) -> list[Json]:
    """Return the overlay networks that exist on this node. A manager also lists the others, without peers."""
    attempted = "read the overlay networks"
    networks = []
    for listed in engine.overlay_networks():
        with contextlib.suppress(EngineError):  # its last container has ended
            networks.append(engine.call("GET", f"/networks/{listed['Id']}", attempted=attempted, timeout=QUICK))
    return sorted((network for network in networks if network.get("Peers")), key=lambda network: network["Name"])


def _peers_of(network: Json) -> list[str]:
    return sorted({peer["IP"] for peer in network["Peers"] if is_usable(peer["IP"])})


def absent_peers(host: Host, found: Survey, networks: t.Iterable[Json]) -> list[AbsentPeer]:
    """Return the nodes that should be gossip peers of this node, and are not.

    Every node is on the ingress network. Without one, this node cannot tell which others it should see.
    """
    ingress = next((network for network in networks if network.get("Ingress") and network.get("Peers")), None)
    missing = _missing_nodes(found, set(_peers_of(ingress))) if ingress else {}
    if not missing:
        return []
    with concurrent.futures.ThreadPoolExecutor(_THREADS) as threads:
        errors = list(threads.map(lambda address: connection_error(address, GOSSIP_PORT), missing.values()))
    senders = _undecryptable_senders(host)
    return [
        AbsentPeer(node_id, address, error, other_keys=address in senders)
        for (node_id, address), error in zip(missing.items(), errors)
    ]


def _missing_nodes(found: Survey, peers: set[str]) -> dict[str, str]:
    """Return the addresses, by node ID, of the nodes that should be peers. A worker knows only the managers."""
    local = t.cast(LocalState, found.local)
    if found.state == "worker":
        missing = {node_id: host_of(address) for node_id, address in local.remote_managers}
    else:
        others = [node for node in found.nodes if node.state == "ready" and node.id != local.node_id]
        absent = [node for node in others if node.places.isdisjoint(peers)]
        missing = {node.id: host_of(node.manager.address) if node.manager else node.address for node in absent}
        # Behind NAT, the node list has another address of a worker than the gossip.
        unknown = peers.difference([local.node_address], *(node.places for node in found.nodes))
        if len(unknown) >= len(missing):
            return {}
    return {node_id: address for node_id, address in missing.items() if address not in peers and is_usable(address)}


def _undecryptable_senders(host: Host) -> set[str]:
    if not host.daemon.systemd:
        return set()
    lines = journal.recent_lines(host.run, f"{host.params['service_name']}.service", seconds=_ATTEMPT_SECONDS)
    return {host_of(address) for address in _UNDECRYPTABLE.findall("\n".join(lines))}


def _has_ipvs(*, is_needed: bool) -> bool | None:
    """Whether the kernel module ip_vs is loaded.

    The engine loads the module when it learns of the first service with a virtual IP.
    """
    if _IPVS.exists():
        return True
    return False if is_needed else None


def _has_esp(host: Host, networks: t.Iterable[OverlayNetwork]) -> bool | None:
    """Return False if an encrypted network is dead, and the kernel has refused ESP since the engine's start. Otherwise None."""
    sizes = [path.largest for network in networks if network.encrypted for path in network.paths or ()]
    if 0 not in sizes or any(sizes) or not host.daemon.systemd:
        return None
    seconds = host.daemon.active_for() + _ATTEMPT_SECONDS  # the service is active only after its start
    lines = journal.recent_lines(host.run, f"{host.params['service_name']}.service", seconds=seconds)
    return False if any(map(_NO_ESP.search, lines)) else None


def _has_firewall_rules(host: Host) -> bool | None:
    config = read_config(host.daemon)
    if config is None or not firewall.uses_iptables(config):
        return None
    try:
        bridge = host.engine.call("GET", f"/networks/{firewall.GATEWAY_BRIDGE}", attempted="read the gateway bridge")
    except EngineError:  # no container has needed it
        return None
    masquerades = (bridge.get("Options") or {}).get("com.docker.network.bridge.enable_ip_masquerade") == "true"
    return firewall.has_engine_rules(host.run, masquerades=masquerades)
