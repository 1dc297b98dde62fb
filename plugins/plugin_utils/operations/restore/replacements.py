# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which hosts replace the nodes of a restored swarm. Pure."""

import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.results.backup_info import ArchivedSpecs
from ....module_utils.results.manifest import Manifest
from ...framework.planning.own_groups import groups_remedy
from ...framework.planning.plan import Play
from ...stores.points.choice.succession import Succession
from ...stores.points.point.manifest import Point, PointNode
from ...stores.points.restore.lost_swarm import DataPlan, chosen_point
from ...swarm.recovery import joins, merged_nodes, parking
from .model import ArchiveComparison, Restoration
from .options import RestoreOptions


def _matched(play: Play, nodes: t.Sequence[PointNode], cluster_id: str, host: str = "") -> Succession:
    """Match nodes to the hosts of the play that are in no other swarm. The restore host may leave its swarm."""
    infos = {
        name: info
        for name, info in play.infos.items()
        if name not in play.delegates and (info.cluster_id in ("", cluster_id) or name == host)
    }
    succession = Succession.of(nodes, infos, play.options_for(RestoreOptions).nodes, "restore_nodes")
    succession.elsewhere = {name: info for name, info in play.infos.items() if info.cluster_id not in ("", cluster_id)}
    return succession


def first_manager(play: Play, nodes: t.Sequence[PointNode], cluster_id: str, archived: str) -> str:
    """Return the host that replaces the archived manager, given by its node ID. Raises Refused if there is none."""
    succession = _matched(play, nodes, cluster_id)
    succession.refuse_host_elsewhere(archived)
    host = succession.hosts.get(archived)
    if not host:
        cause = f"no reachable host has the name of {succession.name_of(archived)}, the archived manager"
        example = ",".join(f"{node.hostname}=HOST" for node in nodes)
        remedy = (
            t"To choose the first manager, add {say.options({'restore_host': 'HOST'})}. "
            t"If the hosts have new names, say which replaces each node: {say.options({'restore_nodes': example})}"
        )
        raise Refused("restore a swarm", cause, remedy)
    return host


def succession_of(play: Play, host: str, manifest: Manifest, point: Point | None) -> Succession:
    """Match each archived node to the host that replaces it. `host` gets the identity of the archived manager, and so its data."""
    archived = manifest.node
    succession = _matched(play, point.nodes if point else nodes_of(manifest), manifest.cluster.id, host)
    if archived.id in succession.given:
        return succession
    namesake = succession.hosts.get(archived.id)
    if namesake not in (None, host):
        raise _identity_refusal(host, namesake, manifest)
    if host not in succession.hosts.values():
        succession.hosts[archived.id] = host
    return succession


def nodes_of(manifest: Manifest) -> list[PointNode]:
    return [PointNode(node.id, node.hostname or node.id) for node in manifest.inventory.nodes]


def _identity_refusal(host: str, namesake: str, manifest: Manifest) -> Refused:
    hostname = manifest.node.hostname
    cause = f"{host} would get the labels and node ID of the archived manager {hostname}, and {namesake} its name"
    remedy = t"Add {say.options({'restore_host': namesake})}. If {host} really replaces {hostname}, add {hostname}={host} to restore_nodes"
    return Refused("restore a swarm", cause, remedy)


def _find_namesake(play: Play, host: str, manifest: Manifest) -> str:
    """Return the host with the name of the archived manager; empty if there is none, or it is `host`."""
    namesake = _matched(play, nodes_of(manifest), manifest.cluster.id, host).hosts.get(manifest.node.id, "")
    return "" if namesake == host else namesake


def _expected_joins(play: Play, host: str, manifest: Manifest) -> dict[str, joins.Role]:
    """Return the hosts that will join the restored manager on `host`, each with its role."""
    if not play.options_for(RestoreOptions).join:
        return {}
    return joins.expected_joins(play, host, manifest.cluster.id, {node.id for node in manifest.inventory.nodes})


def _stranger_warnings(play: Play, host: str, manifest: Manifest, point: Point | None) -> list[str]:
    """Warn of the hosts that will join although they are in no swarm, and replace no node."""
    nodes = {node.id: node for node in (*nodes_of(manifest), *(point.nodes if point else ()))}
    own = {host, *_matched(play, list(nodes.values()), manifest.cluster.id, host).hosts.values()}
    hostnames = {node.hostname for node in nodes.values()}
    own.update(name for name in play.delegates if play.infos[name].hostname in hostnames)
    own.update(name for name, info in play.infos.items() if info.cluster_id == manifest.cluster.id)
    strangers = [name for name in _expected_joins(play, host, manifest) if name not in own]
    if not strangers:
        return []
    return [
        say.warning(
            t"the backup has no node for {', '.join(strangers)}. A host that joins gets the swarm's tasks and secrets. "
            t"If it replaces a node of another name, say so in restore_nodes. To leave out hosts of another swarm, "
            t"{groups_remedy(play, own, strangers)}"
        )
    ]


def check_identity(play: Play, host: str, namesake: str, manifest: Manifest, specs: ArchivedSpecs | None) -> str:
    """Return a warning that a host takes the node of another. Raises Refused if either would lose its node's settings."""
    refusal = _identity_refusal(host, namesake, manifest)
    for node in specs.nodes if specs else ():
        is_affected = node.id == manifest.node.id or node.hostname == play.infos[host].hostname
        if is_affected and (node.labels or node.availability != "active"):
            raise refusal
    return say.warning(t"{refusal.cause}. {refusal.remedy}")


def add_replacements(comparison: ArchiveComparison, play: Play, restoration: Restoration, manifest: Manifest) -> None:
    """Decide which hosts replace lost nodes, and which data they get."""
    chosen = chosen_point(play)
    comparison.joins = _expected_joins(play, restoration.host, manifest)
    comparison.strangers = _stranger_warnings(play, restoration.host, manifest, chosen.point if chosen else None)
    if not chosen and not restoration.options.nodes:
        comparison.namesake = _find_namesake(play, restoration.host, manifest)
        return
    succession = succession_of(play, restoration.host, manifest, chosen.point if chosen else None)
    comparison.successors = succession.replaced_by()
    comparison.left_out = sorted(succession.given.difference(succession.hosts))
    comparison.hostnames = succession.renamed()
    comparison.lines += succession.lines()
    specs = restoration.archive.specs
    if specs:
        _add_merged_nodes(comparison, play, specs)
    if chosen:
        node_ids = {host: info.node_id for host, info in play.infos.items() if info.cluster_id == manifest.cluster.id}
        node_ids[restoration.host] = manifest.node.id
        environments = specs.data_environments if specs else None
        comparison.data = DataPlan.of(play, chosen, succession, node_ids, environments=environments)
        comparison.storage = [
            comparison.data.added_to(host, storage) for host, storage in parking.storage_of(play.infos).items()
        ]


def _add_merged_nodes(comparison: ArchiveComparison, play: Play, specs: ArchivedSpecs) -> None:
    """Plan to give a host that replaces several nodes the labels of all those nodes. Raises Refused if the labels conflict."""
    for host, node_ids in comparison.successors.items():
        settings = merged_nodes.settings_for(play, host, (node for node in specs.nodes if node.id in node_ids))
        if settings:
            comparison.merged[host] = settings
            comparison.lines.append(merged_nodes.describe(host, settings))
