# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the subset C(overlay) of swarm_info: gossip peers, names and full-size packets, as this node sees them.

It needs no image and changes nothing. The controller compares the views of the nodes, and decides what is wrong.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import json
import re
import time
import typing as t
from pathlib import Path

from ...address import host_of
from ...engine.client import QUICK, Engine
from ...engine.model import Json, LocalState
from ...engine.survey import Survey, survey
from ...errors import EngineError, SwarmError
from ...host import embedded_dns, firewall, journal
from ...host.daemon_config import read_config
from ...module import Host
from ...results.info import GOSSIP_PORT
from ...results.overlay import AbsentPeer, LocalTask, NameProbe, OverlayInfo, OverlayNetwork
from ...wait import watch
from .probes import SAMPLE, connection_error, is_usable, probe_paths, services_of

#: Nodes that are probed on all networks together. Each takes an entry in the kernel's neighbour table, which has 1024.
_MOST_PATHS = 128
#: Containers through which the DNS server is tried. One may have ended, or have a firewall of its own.
_MOST_CONTAINERS = 3
_THREADS = 32
#: hashicorp/memberlist logs this with the sender's address, for packets and for streams.
_UNDECRYPTABLE = re.compile(r"(?i)no installed keys could decrypt the message from=(\S+:\d+)")
#: Seconds in which a node that is no peer tries to join at least once (moby libnetwork/networkdb, rejoinClusterInterval).
_ATTEMPT_SECONDS = 70
_IPVS = Path("/proc/net/ip_vs")
_SERVICE_NAME = "com.docker.swarm.service.name"


def overlay_facts(host: Host, found: Survey, *, timeout: float = 0) -> OverlayInfo | None:
    """Probe this node's overlay networks, and again for at most C(timeout) seconds while they may still converge.

    Returns None unless the engine is a manager with a leader, or a worker.
    """
    if found.local is None or found.state not in ("manager", "worker"):
        return None
    local = found.local

    def look_again() -> OverlayInfo:
        time.sleep(0.5)
        now = survey(host.engine, timeout=0)  # a lost node may be listed as down by now
        return _look(host, now if now.state == found.state else found, local)

    seen = _look(host, found, local)
    if timeout > 0 and not has_converged(seen):
        return watch(look_again, has_converged, first=seen, timeout=timeout, tolerate=(SwarmError,))
    return seen


def has_converged(seen: OverlayInfo) -> bool:
    """Whether waiting would change nothing. It opens no port, replaces no key, and makes no packet fit."""
    if any(not peer.port_error and not peer.other_keys for peer in seen.absent):
        return False
    for network in seen.networks:
        if network.paths is None:
            continue
        if len(network.paths) < len(network.peers) - 1 or any(path.largest == 0 for path in network.paths):
            return False
    return True


def _look(host: Host, found: Survey, local: LocalState) -> OverlayInfo:
    checked_at = time.time()
    networks = _local_networks(host.engine)
    running = [container for container in host.engine.containers() if container.get("State") == "running"]
    probes = [_NetworkProbe(host.engine, network, running) for network in networks]
    most = max(SAMPLE, _MOST_PATHS // (len(probes) or 1))
    with concurrent.futures.ThreadPoolExecutor(_THREADS) as threads:
        results = threads.map(lambda probe: probe.run(local.node_address, most), probes)
        absent = _absent_peers(host, found, networks)
        probed = list(results)
    is_visible = any(network.mtu for network in probed)  # else the engine may run on another host, or without root
    return OverlayInfo(
        checked_at=checked_at,
        networks=probed,
        absent=absent,
        ipvs=_has_ipvs(networks) if is_visible else None,
        firewall_rules=_has_firewall_rules(host) if is_visible else None,
        not_checked=[line for probe in probes for line in probe.not_checked],
    )


def _local_networks(engine: Engine) -> list[Json]:
    """The overlay networks that exist on this node. A manager also lists the others, without peers."""
    attempted, networks = "read the overlay networks", []
    params = {"filters": json.dumps({"driver": ["overlay"]})}
    for listed in engine.call("GET", "/networks", attempted=attempted, params=params, timeout=QUICK):
        with contextlib.suppress(EngineError):  # its last container has ended
            path = f"/networks/{listed['Id']}"
            networks.append(engine.call("GET", path, attempted=attempted, params={"verbose": "true"}, timeout=QUICK))
    return sorted((network for network in networks if network.get("Peers")), key=lambda network: network["Name"])


def _peers_of(network: Json) -> list[str]:
    return sorted({peer["IP"] for peer in network["Peers"] if is_usable(peer["IP"])})


class _NetworkProbe:
    """The probes of one network. Only the constructor uses the engine, whose client is not shared between threads."""

    def __init__(self, engine: Engine, network: Json, running: t.Sequence[Json]) -> None:
        self.not_checked: list[str] = []
        self._network, self._name = network, network["Name"]
        attached = {} if network.get("Ingress") else network.get("Containers") or {}  # ingress has no names
        self._containers = [container for container in running if container["Id"] in attached]
        self._namespaces = _namespaces_of(engine, self._containers[:_MOST_CONTAINERS])

    def run(self, own_address: str, most: int) -> OverlayNetwork:
        names = self._names()
        result = OverlayNetwork(
            id=self._network["Id"],
            name=self._name,
            ingress=bool(self._network.get("Ingress")),
            encrypted="encrypted" in (self._network.get("Options") or {}),
            peers=_peers_of(self._network),
            tasks=self._tasks(names or ()),
            names=names,
        )
        try:
            mtu, paths = probe_paths(self._network, own_address, most=most)
        except OSError as error:
            self.not_checked.append(f"packets on network {self._name} ({_reason(error)})")
            return result
        if skipped := sum(path.largest is None for path in paths):
            self.not_checked.append(f"packets to {skipped} of {len(paths)} nodes on network {self._name}")
        return dataclasses.replace(result, mtu=mtu, paths=paths)

    def _names(self) -> list[NameProbe] | None:
        """The network's name is appended, because the server would answer for the first network that has the service."""
        if self._network.get("Ingress"):
            return None
        services = sorted(services_of(self._network))
        names = [f"{prefix}{service}.{self._name}" for service in services for prefix in ("", "tasks.")]
        reason = "no container runs on it"
        for namespace in self._namespaces:
            try:
                answers = embedded_dns.resolve(namespace, names)
            except OSError as error:
                reason = _reason(error)
                continue
            if len(answers) < len(names):
                self.not_checked.append(f"{len(names) - len(answers)} of {len(names)} names on network {self._name}")
            return [self._name_probe(service, answers) for service in services]
        self.not_checked.append(f"names on network {self._name} ({reason})")
        return None

    def _name_probe(self, service: str, answers: t.Mapping[str, list[str]]) -> NameProbe:
        name = f"{service}.{self._name}"
        return NameProbe(service, bool(answers[name]) if name in answers else None, answers.get(f"tasks.{name}"))

    def _tasks(self, names: t.Iterable[NameProbe]) -> list[LocalTask]:
        """The engine withholds the name of a task that is not healthy yet, or is about to be stopped."""
        published = {name.service: name.tasks or [] for name in names}
        tasks = []
        for container in self._containers:
            service = (container.get("Labels") or {}).get(_SERVICE_NAME, "")
            address = self._network["Containers"][container["Id"]].get("IPv4Address", "").partition("/")[0]
            if address in published.get(service, ()):
                tasks.append(LocalTask(service, address, container["Created"]))
        return tasks


def _reason(error: OSError) -> str:
    if isinstance(error, PermissionError):
        return "it needs root"
    if isinstance(error, FileNotFoundError):
        return "its namespace was not found"
    return (error.strerror or str(error)).lower()


def _namespaces_of(engine: Engine, containers: t.Iterable[Json]) -> list[Path]:
    paths = []
    for container in containers:
        with contextlib.suppress(EngineError):  # it has ended
            details = engine.call("GET", f"/containers/{container['Id']}/json", attempted="read a container")
            paths.append(details["NetworkSettings"].get("SandboxKey"))
    return [Path(path) for path in paths if path]


def _absent_peers(host: Host, found: Survey, networks: t.Iterable[Json]) -> list[AbsentPeer]:
    """Every node is on the ingress network. Without one, this node cannot tell which others it should see."""
    ingress = next((network for network in networks if network.get("Ingress")), None)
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
    """The addresses, by node ID, of the nodes that should be peers. A worker knows only the managers."""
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


def _has_ipvs(networks: t.Iterable[Json]) -> bool | None:
    """The engine loads the module when it learns of the first service with a virtual IP."""
    if _IPVS.exists():
        return True
    services = (service for network in networks for service in services_of(network).values())
    return False if any(is_usable(service.get("VIP") or "") for service in services) else None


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
