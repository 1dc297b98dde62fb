# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks for hosts that share the identity of one node, as after cloning a virtual machine.

Both hosts run the node's tasks. Each registration ends the session of the other host, so the node list shows their
addresses and host names in turn (moby/swarmkit manager/dispatcher).
"""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.address import host_of
from .....module_utils.engine.model import Node
from ....framework.planning.host_info import HostInfo
from ....swarm.applications.observation import Observation
from ....swarm.health.finding import Finding, Findings
from ....swarm.nodes.manager_addresses import addresses_of

#: Replaced sessions within a minute. A late registration of the same host can replace one.
_MANY_SESSIONS = 3
_RUNNING = ("manager", "worker")


def check_clones(seen: Observation) -> Findings:
    """Report nodes that seem to have a clone outside the play. The finding node_id_twice covers clones within the play."""
    twins = _twins(seen)
    for node in seen.nodes:
        info = seen.info_of(node)
        host = seen.name_of(node)
        if info is None or host in twins or not (evidence := _evidence(node, info)):
            continue
        what = f"another host seems to use its node ID, and to run its tasks on a copy of their data: {evidence}"
        remedy = (
            "Stop docker.socket and docker.service on the copy, and move its state directory away. Do not remove the node. "
            "The managers list it with the addresses of both hosts in turn"
        )
        yield Finding("node_cloned", "warning", what, host, remedy=remedy)


def cloned_hosts(seen: Observation) -> set[str]:
    return _twins(seen).union(finding.object for finding in check_clones(seen))


def _twins(seen: Observation) -> set[str]:
    """Return the hosts of the play that share a node ID."""
    ids = {host: info.node_id for host, info in seen.swarm.infos.items() if info.node_id}
    counts = collections.Counter(ids.values())
    return {host for host, node_id in ids.items() if counts[node_id] > 1}


def _evidence(node: Node, info: HostInfo) -> str:
    """Return the evidence that a host has a clone; empty if there is none. A foreign address alone may belong to a NAT gateway."""
    if info.state not in _RUNNING or node.state != "ready":
        return ""
    sessions = info.facts.ports.replaced_sessions if info.facts.ports else 0
    signs = []
    if sessions >= _MANY_SESSIONS:
        signs.append(f"another registration has ended its session {sessions} times in the last minute")
    if _has_foreign_address(node, info) and (signs or info.hostname not in ("", node.hostname)):
        signs.append(f"the managers list it as {node.hostname} at {node.address}, which is no address of this host")
    return ", and ".join(signs)


def _has_foreign_address(node: Node, info: HostInfo) -> bool:
    """Whether the swarm lists a node with an address that its host does not have.

    A manager may be listed with a placeholder.
    """
    if node.manager or not info.facts.addresses or node.address == info.address:
        return False
    return node.address not in addresses_of(info)


def copy_remedy(seen: Observation, hosts: t.Sequence[str]) -> str:
    """Advise how to stop the clones among hosts with one node ID. Empty unless the original runs and has the address."""
    infos = {host: seen.swarm.infos[host] for host in hosts}
    advertised = {info.address or host_of(info.state_directory.address or "") for info in infos.values()}
    if len(advertised) > 1 or not all(info.facts.addresses for info in infos.values()):
        return ""
    (address,) = advertised
    owners = [host for host, info in infos.items() if address in addresses_of(info)]
    if len(owners) != 1 or infos[owners[0]].state not in _RUNNING:
        return ""
    copies = [host for host in hosts if host not in owners]
    commands = []
    for host in copies:
        unit = seen.play.for_host(host).shared.swarm_engine_service or "docker"
        path = infos[host].state_directory.path
        for argv in (["systemctl", "stop", f"{unit}.socket", f"{unit}.service"], ["mv", "-T", path, f"{path}.cloned"]):
            commands.append(say.ad_hoc(host, say.words(argv)))
    return say.text(
        t"Only {owners[0]} has the node's advertised address {address}, so the copy is {', '.join(copies)}. Stop the copy's "
        t"engine, and move its state directory away. Its volumes stay, and may have newer writes: {say.join(' && ', commands)}"
    )
