# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the engines of the hosts of a restore with those of the nodes that they replace. Pure."""

import collections
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import version_tuple
from ....module_utils.results.manifest import Manifest
from ...framework.planning.host_info import HostInfos
from ...stores.points.point.manifest import Point
from ...stores.points.results import ChosenPoint
from ...swarm.nodes.engine_changes import EngineChange, engine_warnings, presumed_setup
from .model import ArchiveComparison


def _engine_changes(
    infos: HostInfos, successors: t.Mapping[str, t.Sequence[str]], manifest: Manifest, point: Point | None
) -> t.Iterator[EngineChange]:
    """Pair each host's engine with the recorded engines of the nodes that the host replaces.

    For a node without a record, the archived manager's version stands in, if the host has a newer major version.
    """
    recorded = point.engines if point else {}
    archived = version_tuple(manifest.engine.version)
    for host, node_ids in successors.items():
        new = infos[host].facts.engine_setup
        if new is None:
            continue
        for node_id in node_ids:
            if node_id in recorded:
                yield EngineChange(host, node_id, recorded[node_id], new)
            elif archived and archived[:1] < version_tuple(new.version)[:1]:
                yield EngineChange(host, node_id, presumed_setup(manifest.engine.version), new)


def _version_lines(changes: t.Iterable[EngineChange]) -> list[str]:
    """Name the hosts that have another engine version or image store."""
    hosts = collections.defaultdict(set)
    for change in changes:
        parts = []
        if change.old.version != change.new.version:
            parts.append(f"Docker Engine {change.old.version} -> {change.new.version}")
        if change.old.image_store not in ("", change.new.image_store):
            parts.append(f"image store {change.old.image_store} -> {change.new.image_store}")
        if parts:
            hosts[", ".join(parts)].add(change.host)
    return [f"{', '.join(sorted(names))}: {text}" for text, names in hosts.items()]


def add_engines(
    comparison: ArchiveComparison, infos: HostInfos, host: str, manifest: Manifest, chosen: ChosenPoint | None
) -> None:
    """Add the changes of engine versions to the comparison. Without a map of nodes, new hosts are compared with the archived manager."""
    point = chosen.point if chosen else None
    new_hosts = [name for name, info in infos.items() if name == host or info.state == "inactive"]
    successors = comparison.successors or {name: [manifest.node.id] for name in new_hosts}
    changes = list(_engine_changes(infos, successors, manifest, point))
    comparison.engine_warnings = engine_warnings(changes, point.engine_uses if point else None)
    comparison.lines += [*_version_lines(changes), *map(say.warning, comparison.engine_warnings)]
