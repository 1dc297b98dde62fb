# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which nodes of an archive the restored swarm admits. One may have been expelled since the backup. Pure."""

import dataclasses
import enum
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ....module_utils.parsing.lists import parse_list
from ....module_utils.results.restore import RestoreResult, StoredNode
from ...framework.planning.host_info import HostInfo
from ...framework.planning.lines import detail
from ...framework.planning.machines import machine_of
from ...framework.planning.plan import Play
from ...stores.points.point.manifest import PointNode
from ...stores.points.restore.lost_swarm import chosen_point
from .model import ArchiveComparison, RestorePlan
from .options import RestoreOptions

_ALL = "all"


class Standing(enum.Enum):
    """Whether the restored swarm admits, replaces or removes a node of the archive."""

    LISTED = enum.auto()  #: a host of the inventory is this node, or may be
    UNLISTED = enum.auto()  #: it is admitted, because the user has named it, or the inventory lists no workers
    DOUBTFUL = enum.auto()  #: it is admitted, because a host that could not be identified may be this node
    REPLACED = enum.auto()  #: its host has lost its certificate, which is refused. The entry keeps the labels
    REMOVED = enum.auto()


@dataclasses.dataclass(frozen=True)
class Admission:
    """Compares the nodes of an archive with all hosts of the inventory, also those outside the play.

    Attributes:
        checked: The dry run of swarm_restore.
        successors: The IDs of the nodes that each host replaces.
        left_out: The IDs of the nodes that restore_nodes maps to no host.
        point_nodes: The nodes of the recovery point, which has their inventory names.
    """

    play: Play
    checked: RestoreResult
    successors: t.Mapping[str, t.Sequence[str]]
    left_out: t.Container[str]
    point_nodes: t.Sequence[PointNode]

    def decide(self) -> dict[str, Standing]:
        """Return the standing of each node by ID. Raises Refused if restore_keep_nodes names an unknown node."""
        infos = self._infos()
        kept = self._kept()
        held = {self.checked.node_id, *(info.node_id for info in infos.values())}
        standings = {node.id: Standing.LISTED for node in self.checked.nodes if node.id in held}
        free = {host: info for host, info in infos.items() if info.node_id not in standings}
        lists_workers = self._lists_workers()
        doubtful_roles = set(self._unidentified().values())
        for node in self.checked.nodes:
            if node.id in held:
                continue
            similar = [info for host, info in free.items() if self._resembles(host, info, node)]
            has_successor = any(node.id in node_ids for node_ids in self.successors.values())
            if any(map(_is_unknown, similar)):
                standings[node.id] = Standing.LISTED
            elif node.id in kept or not lists_workers:
                standings[node.id] = Standing.UNLISTED
            elif similar or has_successor:
                standings[node.id] = Standing.REPLACED
            elif node.role in doubtful_roles and node.id not in self.left_out:
                standings[node.id] = Standing.DOUBTFUL
            else:
                standings[node.id] = Standing.REMOVED
        return standings

    def lines(self, standings: t.Mapping[str, Standing]) -> list[str]:
        """Return the plan's lines on the nodes that will be admitted, replaced or removed."""
        nodes: dict[Standing, list[StoredNode]] = {standing: [] for standing in Standing}
        for node in sorted(self.checked.nodes, key=lambda node: (node.hostname, node.id)):
            nodes[standings[node.id]].append(node)
        lines = []
        if replaced := nodes[Standing.REPLACED]:
            lines.append(detail(t"Will refuse the former certificates of the replaced nodes {_listed(replaced)}"))
        lines += self._unlisted_lines(nodes[Standing.UNLISTED])
        for node in nodes[Standing.DOUBTFUL]:
            hosts = [host for host, role in self._unidentified().items() if role == node.role]
            mapping = {**self._options.nodes, self._name(node): "none"}
            lines.append(
                say.warning(
                    t"Will admit the {node.role} {_listed([node])}. No host of the inventory has its name or address, but it "
                    t"may be {abridged(hosts)}, which this run could not inspect. To remove it, add "
                    t"{say.options({'restore_nodes': mapping})}"
                )
            )
        return [*lines, *self._removal_lines(nodes[Standing.REMOVED])]

    def _unlisted_lines(self, nodes: t.Sequence[StoredNode]) -> list[str]:
        if not nodes:
            return []
        if self._lists_workers():
            return [say.text(t"Will admit these nodes, as restore_keep_nodes says: {_listed(nodes)}")]
        free = {host: info for host, info in self._infos().items() if info.state == "inactive"}
        replaced = {node_id for node_ids in self.successors.values() for node_id in node_ids}
        replaced.update(node.id for node in nodes if any(self._resembles(*host, node) for host in free.items()))
        admitted = [node for node in nodes if node.id not in replaced]
        if not admitted:
            return []
        outcome = "these nodes will be admitted, even if they were removed after the backup: " + _listed(admitted)
        return ["The inventory lists no workers of this swarm, so " + outcome]

    def _removal_lines(self, nodes: t.Sequence[StoredNode]) -> list[str]:
        if not nodes:
            return []
        lines = []
        for node in nodes:
            data = f"Its data will stay on its disk, outside the swarm: {', '.join(node.data)}"
            lines.append(
                say.warning(
                    t"Will remove the {node.role} {_listed([node])}, which the inventory lacks. "
                    t"{data if node.data else 'No service has local data there'}"
                )
            )
        names = ",".join([*self._typed(), *map(self._name, nodes)])
        lines.append(
            say.text(
                t"A removed node loses its labels, and must join again. If it still runs containers, stop them. "
                t"To keep {'these nodes' if len(nodes) > 1 else 'this node'}, add {say.options({'restore_keep_nodes': names})}"
            )
        )
        return lines

    @property
    def _options(self) -> RestoreOptions:
        return self.play.options_for(RestoreOptions)

    def _infos(self) -> dict[str, HostInfo]:
        return {**self.play.everybody(), **self.play.infos}

    def _typed(self) -> list[str]:
        return [str(name) for name in parse_list(self._options.keep_nodes, names=True)]

    def _kept(self) -> set[str]:
        kept = set()
        for name in self._typed():
            named = [
                node.id
                for node in self.checked.nodes
                if name.lower() in (_ALL, node.id, node.hostname.lower(), node.address) or name == self._host_of(node)
            ]
            if not named:
                known = ", ".join(sorted(map(self._name, self.checked.nodes)))
                raise Refused("use restore_keep_nodes", f"the backup has no node {name}", f"Use one of {known}")
            kept.update(named)
        return kept

    def _lists_workers(self) -> bool:
        """Whether the inventory has a worker that is not known to belong to another swarm."""
        workers = self.play.latest("swarm_workers_group").values()
        return any(info.cluster_id in ("", self.checked.cluster_id) for info in workers)

    def _unidentified(self) -> dict[str, str]:
        """Return the role of each host whose node ID is unknown, and that resembles no node."""
        managers = self.play.latest("swarm_managers_group")
        return {
            host: "manager" if host in managers else "worker"
            for host, info in self.play.everybody().items()
            if _is_unknown(info) and not any(self._resembles(host, info, node) for node in self.checked.nodes)
        }

    def _resembles(self, host: str, info: HostInfo, node: StoredNode) -> bool:
        """Whether a host has a name or the address of a node. Any likeness counts, because it only keeps an entry."""
        if node.id in self.successors.get(host, ()) or host == self._host_of(node):
            return True
        names = {_short(name) for name in (host, info.hostname, *info.aliases) if name}
        return _short(node.hostname) in names or node.address in machine_of(info).addresses

    def _host_of(self, node: StoredNode) -> str:
        """Return the inventory name that a node had at the backup; empty if that is unknown."""
        return next((known.host for known in self.point_nodes if known.id == node.id), "")

    def _name(self, node: StoredNode) -> str:
        """Return the name of a node in an option: its host name, unless another node has that too."""
        namesakes = [other for other in self.checked.nodes if other.hostname.lower() == node.hostname.lower()]
        return node.hostname if node.hostname and len(namesakes) == 1 else node.id


def _is_unknown(info: HostInfo) -> bool:
    """Whether a host has told neither its node ID, nor that it has none."""
    return not info.node_id and info.state != "inactive"


def _short(name: str) -> str:
    return name.lower().partition(".")[0]


def _listed(nodes: t.Iterable[StoredNode]) -> str:
    return say.join(", ", (say.node(node.hostname or node.id) + f" ({node.address or 'no address'})" for node in nodes))


def add_admission(restore: RestorePlan, play: Play, comparison: ArchiveComparison, checked: RestoreResult) -> None:
    """Decide which nodes of the archive are removed, or lose their certificate."""
    chosen = chosen_point(play)
    admission = Admission(
        play, checked, comparison.successors, comparison.left_out, chosen.point.nodes if chosen else ()
    )
    standings = admission.decide()
    for node in checked.nodes:
        if standings[node.id] is Standing.REMOVED:
            restore.removed_nodes[node.id] = node.hostname or node.id
        elif standings[node.id] is Standing.REPLACED:
            restore.replaced_nodes.append(node.id)
    restore.lines += admission.lines(standings)
