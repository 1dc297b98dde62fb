# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which host verifies what. A worker gets only its own data, and never an archive or a key. Pure."""

import dataclasses
import functools
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.results.info import SwarmInfo
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import Play
from ...framework.planning.swarms import describe_states, swarms_of
from ...framework.settings.listed_workers import is_listed_worker
from ...stores.points.point.manifest import Point

_WITHOUT_ENGINE = ("unreachable", "failed", "daemon_down")


@dataclasses.dataclass(frozen=True)
class Team:
    """Hosts that verify the same recovery points together: those of a swarm, or those that the user has named."""

    hosts: list[str]
    trusted: list[str]  #: those that may get archives, keys and all data. The first one's settings open the repository
    is_named: bool = False  #: whether each host verifies everything
    cluster_id: str = ""  #: empty for all swarms of the repository
    nodes: dict[str, str] = dataclasses.field(default_factory=dict)  #: the node ID of each host with a running engine

    @property
    def lead(self) -> str:
        return self.trusted[0]

    @property
    def archive_hosts(self) -> list[str]:
        """The hosts that verify an archive which is in a common place."""
        return self.trusted if self.is_named else [self.lead]

    def shares(self, point: Point) -> dict[str, set[str]]:
        """Return the IDs of the nodes whose copies each host verifies.

        The point must name a host as the node that it still is: its successor of the same name gets nothing.
        """
        node_ids = {copy.node_id for copy in point.copies}
        if self.is_named:
            return dict.fromkeys(self.trusted, node_ids)
        owners = {node.id: node.host for node in point.nodes if self.nodes.get(node.host) == node.id}
        shares: dict[str, set[str]] = {}
        for node_id in sorted(node_ids):
            shares.setdefault(owners.get(node_id, self.lead), set()).add(node_id)
        return shares


class Teams:
    """Divides a play's hosts into teams, usually one per swarm. Raises Refused if a worker is named, or no host may get an archive.

    Attributes:
        problems: Sentences on the hosts whose swarm is not verified.
        absent: Sentences on the other hosts that cannot take part.
    """

    def __init__(self, play: Play) -> None:
        self._play = play
        self._infos = {host: play.host_infos("info").get(host, HostInfo()) for host in play.hosts}
        self.all: list[Team] = []
        self.problems: list[str] = []
        self.absent: list[str] = []
        self._workers = {host: reason for host in play.hosts if (reason := self._why_worker(host))}
        if play.is_set("verify_backup_host"):
            for host, reason in self._workers.items():
                raise _refusal(host, reason)
            self.all.append(Team(list(play.hosts), list(play.hosts), is_named=True))
        else:
            self._divide()

    def require_no_former_worker(self, team: Team, points: t.Iterable[Point]) -> None:
        """Raise Refused if a trusted host is a node of a point, and only its own word says that it is no worker.

        A point does not record roles, so the managers' group tells them unless a manager has listed the nodes.
        """
        for point in points:
            if any(cluster_id == point.cluster_id for cluster_id, dummy in self._listed_nodes):
                continue
            archived = point.archive.node_id if point.archive else ""
            for node in point.nodes:
                if node.host in team.trusted and node.id != archived and self._is_left_out_of_managers(node.host):
                    reason = f"recovery point {point.id} has it as a node, and it is not in the managers' group"
                    raise _refusal(node.host, reason)

    def _divide(self) -> None:
        others = [host for host in self._infos if host not in self._workers]
        spares = [host for host in others if not self._is_in_managers(host) and not self._infos[host].cluster_id]
        members = {host: info for host, info in self._infos.items() if host not in spares}
        unmanaged = []
        for swarm in swarms_of(members):
            hosts = [host for host in members if host in swarm.infos]
            if managers := [host for host in hosts if host in others and not members[host].is_silent]:
                self._add_swarm(swarm.cluster_id, hosts, managers)
            else:
                unmanaged += hosts
        placed = {host for team in self.all for host in team.hosts}
        self._add_strays([host for host in others if host not in placed and host not in spares], bool(unmanaged))
        if spares:
            self.all.append(Team(spares, spares, is_named=True))
        if not self.all:
            cause = say.text(t"only a manager gets an archive, and none takes part ({describe_states(self._infos)})")
            remedy = say.text(
                t"Include a manager, or name a host outside the swarm with {say.options({'verify_backup_host': 'HOST'})}"
            )
            raise Refused("verify the backup", cause, remedy)
        wanted = self._play.shared.swarm_archive_cluster_id
        if any(team.cluster_id == wanted for team in self.all if team.cluster_id):
            self.all = [team for team in self.all if not self._is_meant_for_another(team)]

    def _add_swarm(self, cluster_id: str, hosts: list[str], managers: list[str]) -> None:
        nodes = {}
        for host in hosts:
            info = self._infos[host]
            if info.state in _WITHOUT_ENGINE:
                self.absent.append(say.text(t"{host} verifies no data, because {info.why}"))
            else:
                nodes[host] = info.node_id
        ranked = sorted(managers, key=lambda host: (host not in nodes, self._infos[host].state != "manager"))
        self.all.append(Team(hosts, ranked, cluster_id=cluster_id, nodes=nodes))

    def _add_strays(self, managers: list[str], has_unmanaged_workers: bool) -> None:
        """Add a team or a message for each manager that is in none of the swarms. After a disaster, blank hosts verify the backups."""
        swarms = [team.hosts for team in self.all]
        settings = self._play.settings
        blank = []
        for host in managers:
            info = self._infos[host]
            is_of_other_swarm = not swarms or bool(settings and settings.find_unshared(host, swarms))
            if is_of_other_swarm and info.state != "unreachable":
                blank.append(host)
            elif is_of_other_swarm or (info.is_silent and has_unmanaged_workers):
                self.problems.append(say.text(t"The swarm of {host}: NOT VERIFIED: {info.why}."))
            else:
                self.absent.append(say.text(t"{host} verifies nothing, because {info.why}"))
        if blank:
            self.all.append(Team(blank, blank))

    def _is_meant_for_another(self, team: Team) -> bool:
        wanted = self._play.for_hosts(team.hosts).shared.swarm_archive_cluster_id
        return bool(wanted and team.cluster_id and wanted != team.cluster_id)

    def _why_worker(self, host: str) -> str:
        """Return the evidence that a host is a worker, as a clause. Its own word never proves that it is none."""
        site = self._play.for_host(host).shared
        if is_listed_worker(self._play.groups, site.swarm_managers_group, site.swarm_workers_group, host):
            return f"it is in the group {site.swarm_workers_group}"
        info = self._infos[host]
        is_in_managers = self._is_in_managers(host)
        for dummy, node in self._listed_nodes:
            # Host names repeat in other swarms, and the entry of a node that has left stays as `down`.
            names = node.places if is_in_managers else {node.hostname, *node.places}
            is_same = node.id == info.node_id or (node.state == "ready" and not info.aliases.isdisjoint(names))
            if node.role == "worker" and is_same:
                return "the managers list it as a worker"
        if info.state == "worker" or (info.state == "daemon_down" and info.state_directory.role == "worker"):
            return "its engine says so"
        return ""

    @functools.cached_property
    def _listed_nodes(self) -> list[tuple[str, Node]]:
        """The nodes that hosts of the managers' group have listed, in the play or outside it, with their cluster IDs."""
        answers = [info.facts for host, info in self._infos.items() if info.nodes and self._is_in_managers(host)]
        answers += [item.value for item in self._play.outcome("managers", SwarmInfo).items if item.value]
        return [(answer.cluster.id, node) for answer in answers if answer.cluster for node in answer.nodes or ()]

    def _managers_group(self, host: str) -> t.Sequence[str]:
        return self._play.groups.get(self._play.for_host(host).shared.swarm_managers_group, ())

    def _is_in_managers(self, host: str) -> bool:
        return host in self._managers_group(host)

    def _is_left_out_of_managers(self, host: str) -> bool:
        return bool(self._managers_group(host)) and not self._is_in_managers(host)


def _refusal(host: str, reason: str) -> Refused:
    return Refused(
        f"verify the backup on {host}",
        f"a worker must not get the archive, the unlock key or the data of other nodes, and {host} is one: {reason}",
        "Remove verify_backup_host, so that each node verifies its own data. Or name a manager, or a host outside the swarm",
    )
