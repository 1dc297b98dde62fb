# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match the nodes of a lost swarm to the hosts that replace them, and send each node's data to its host. Pure."""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.errors import Refused
from .....module_utils.workloads.node_map import Machine, successor_of
from ....framework.planning import host_names, other_swarm
from ....framework.planning.host_info import HostInfos
from ....framework.planning.lines import condensed, with_brief
from ....framework.planning.machines import machine_of
from ..point.manifest import Copy, Point, PointNode, SavedImage
from .target import RestoreTarget, name_on

#: In a map of nodes, the replacement of one whose data is left out.
NONE = "none"


@dataclasses.dataclass
class Succession:
    """The mapping from the nodes of a lost swarm to the hosts that replace them.

    Attributes:
        infos: The hosts that may replace a node.
        variable: The user's map, for errors.
        hosts: The host of each node that has one, by node ID.
        given: The IDs of the nodes that the user has mapped, to a host or to none.
        elsewhere: The hosts that may not replace a node, because they are in another swarm.
    """

    nodes: t.Sequence[PointNode]
    infos: HostInfos
    variable: str
    hosts: dict[str, str] = dataclasses.field(default_factory=dict)
    given: set[str] = dataclasses.field(default_factory=set)
    elsewhere: HostInfos = dataclasses.field(default_factory=dict)

    @classmethod
    def of(
        cls, nodes: t.Sequence[PointNode], infos: HostInfos, typed: t.Mapping[str, t.Any], variable: str
    ) -> Succession:
        """Match nodes to hosts by the user's map, else by node ID, host name or inventory name. Raises Refused for an unknown name."""
        found = cls(nodes, infos, variable)
        for old, new in typed.items():
            for node in found._nodes_named(str(old).strip()):
                found.given.add(node.id)
                if new and str(new).strip().lower() != NONE:
                    found.hosts[node.id] = found._host_named(str(new).strip())
        for node in nodes:
            if node.id in found.given:
                continue
            if host := found._same_host(node):
                found.hosts[node.id] = host
        return found

    def _nodes_named(self, name: str) -> list[PointNode]:
        by_hostname = [node for node in self.nodes if name.lower() in (node.id, node.hostname.lower())]
        named = by_hostname or [node for node in self.nodes if node.host == name]
        if not named:
            known = ", ".join(sorted({node.hostname for node in self.nodes}))
            raise Refused(f"use {self.variable}", f"the backup has no node {name}", f"Use one of {known}")
        return named

    def _host_named(self, name: str) -> str:
        by_hostname = [host for host, info in self.infos.items() if info.hostname.lower() == name.lower()]
        named = [name] if name in self.infos else by_hostname or host_names.hosts_named([name], self.infos)
        if len(named) != 1:
            remedy = f"Use one of {', '.join(self.infos)}, or {NONE}"
            raise Refused(f"use {self.variable}", f"{name} is not one host of this swarm in this run", remedy)
        return named[0]

    def _same_host(self, node: PointNode) -> str:
        answering = (machine_of(info, host=host) for host, info in self.infos.items() if not info.is_silent)
        found = successor_of(Machine(node.id, node.hostname, node.host), answering)
        return found.host if found else ""

    def name_of(self, node_id: str) -> str:
        """Return the name of a node for the user's map: its host name, or its ID if another node has that name too."""
        hostname = next((node.hostname for node in self.nodes if node.id == node_id), "")
        return hostname if hostname and len(self._nodes_named(hostname)) == 1 else node_id

    def given_map(self) -> dict[str, str]:
        return {self.name_of(node_id): self.hosts.get(node_id, NONE) for node_id in sorted(self.given)}

    def option_with(self, hosts: t.Mapping[str, str]) -> str:
        """Return the -e option that maps these node IDs to hosts. It repeats the user's map, which it replaces."""
        added = {self.name_of(node_id): host for node_id, host in hosts.items()}
        return say.options({self.variable: {**self.given_map(), **added}})

    def refuse_host_elsewhere(self, node_id: str) -> None:
        """Raise Refused if a node lacks a host because the host of its name is in another swarm."""
        if node_id in self.hosts or node_id in self.given:
            return
        host = Succession.of(self.nodes, self.elsewhere, {}, self.variable).hosts.get(node_id)
        if not host:
            return
        info = self.elsewhere[host]
        # Host names repeat across swarms; the names of one inventory do not.
        if any(node.id == node_id and node.host == host for node in self.nodes):
            remedy = say.text(t"{self._way_out(host)}. Otherwise name another host in {self.variable}")
        elif other_swarm.is_alone(info):
            remedy = f"Name another host in {self.variable}"
        else:
            return
        raise Refused(f"restore on {host}", other_swarm.describe(host, info), remedy)

    def _way_out(self, host: str) -> str:
        """Say how a host leaves its other swarm. Advise to dissolve that swarm only if all its nodes are hosts of the lost one."""
        own = self.elsewhere[host]
        former = {node.host for node in self.nodes}
        members = {
            name: info for name, info in self.elsewhere.items() if name in former and info.cluster_id == own.cluster_id
        }
        listed = {node.id for info in members.values() for node in info.nodes}
        if listed == {info.node_id for info in members.values()}:
            return other_swarm.way_to_dissolve(own.cluster_id, list(members))
        return other_swarm.way_out(host, own)

    def renamed(self) -> dict[str, str]:
        """Return the new host name of each node that gets another one, by node ID."""
        names = {node: self.infos[self.hosts[node.id]].hostname for node in self.nodes if node.id in self.hosts}
        return {node.id: name for node, name in names.items() if name and name != node.hostname}

    def replaced_by(self) -> dict[str, list[str]]:
        """Return the IDs of the nodes that each host replaces."""
        node_ids: dict[str, list[str]] = {}
        for node_id, host in self.hosts.items():
            node_ids.setdefault(host, []).append(node_id)
        return node_ids

    def lines(self) -> list[str]:
        lines = []
        hosts = []
        has_same_names = True
        for node in self.nodes:
            host = self.hosts.get(node.id)
            if host and self.infos[host].node_id != node.id:
                row = {"HOST": host, "REPLACES THE NODE": node.host or node.hostname}
                lines.append(with_brief(f"{host} replaces node {node.hostname}", row))
                hosts.append(host)
                has_same_names &= host in (node.host, node.hostname)
        if has_same_names:
            return condensed(lines, f"Hosts that replace the node of the same name: {', '.join(sorted(hosts))}")
        return lines

    def targets(self, point: Point, copies: t.Sequence[Copy], node_ids: t.Mapping[str, str]) -> list[RestoreTarget]:
        """Assign copies to the hosts that replace their nodes. Raises Refused if a node has no host.

        `node_ids` has the ID that each host has or will have in the swarm, where that is known.
        """
        self._require_hosts(point, copies)
        found = []
        for copy in copies:
            if copy.node_id not in self.hosts:
                continue
            host = self.hosts[copy.node_id]
            hostname = self.infos[host].hostname or point.hostname(copy.node_id)
            found.append(
                RestoreTarget(copy, host, name_on(point, copy, node_ids.get(host, copy.node_id), hostname, {}))
            )
        return found

    def left_out(self, point: Point, copies: t.Iterable[Copy]) -> list[str]:
        return [
            f"Left out by {self.variable}: " + point.describe(copy) for copy in copies if copy.node_id not in self.hosts
        ]

    def image_hosts(self, images: t.Iterable[SavedImage]) -> list[tuple[str, SavedImage]]:
        """Pair each image with the hosts that replace the nodes that had it, or with all hosts if none does."""
        answering = [host for host, info in self.infos.items() if not info.is_silent]
        pairs = []
        for image in images:
            own = [(self.hosts[key], image.as_on(key)) for key in image.node_ids if self.hosts.get(key) in answering]
            pairs += own or [(host, image) for host in answering]
        return pairs

    def _require_hosts(self, point: Point, copies: t.Iterable[Copy]) -> None:
        with_data = dict.fromkeys(copy.node_id for copy in copies)
        successors = [self.hosts.get(node_id) for node_id in with_data]
        silent = {host for host in successors if host and self.infos[host].is_silent}
        if silent:
            cause = say.join("; ", (say.text(t"{host}: {self.infos[host].why}") for host in sorted(silent)))
            raise Refused("restore the data", cause, f"Repair these hosts, or name others in {self.variable}")
        for node_id in with_data:
            self.refuse_host_elsewhere(node_id)
        homeless = [key for key in with_data if key not in self.hosts and key not in self.given]
        if homeless:
            free = [host for host, info in self.infos.items() if not info.is_silent and host not in self.hosts.values()]
            raise Refused(
                "restore the data",
                f"no reachable host has the name or the node ID of {', '.join(map(point.hostname, homeless))}, which had data "
                f"(hosts that replace no node: {', '.join(free) or NONE})",
                t"Name the host that gets that data, or {NONE} to leave it out: add {self.option_with(dict.fromkeys(homeless, 'HOST'))}",
            )
