# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe a recovered swarm, and compare its objects with an earlier inventory."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.results.info import SwarmInfo
from ....module_utils.results.manifest import SwarmObjects
from ....module_utils.state.inventory import KINDS
from ...framework.planning.host_info import HostInfo
from ...framework.planning.lines import detail, with_brief
from ...framework.planning.report_lines import quorum_line, quorum_summary
from .fencing import KnownNode

#: Above this number, workers that are ready and active share one line.
_LISTED_WORKERS = 3

#: Names by kind and ID.
ObjectNames = dict[str, dict[str, str]]


@dataclasses.dataclass(frozen=True)
class Baseline:
    """The objects and nodes that a swarm had earlier. A kind that is absent is not compared."""

    objects: ObjectNames = dataclasses.field(default_factory=dict)
    nodes: list[KnownNode] = dataclasses.field(default_factory=list)

    @classmethod
    def of(cls, inventory: SwarmObjects) -> Baseline:
        nodes = [KnownNode(node.id, node.hostname or "", node.address or "") for node in inventory.nodes]
        return cls(object_names(inventory), nodes)

    @classmethod
    def from_variable(cls, inventory: t.Mapping[str, t.Any]) -> Baseline:
        """Parse a user's inventory, which may list only some kinds."""
        whole = cls.of(
            SwarmObjects.from_json({kind: items for kind, items in inventory.items() if kind in KINDS and items})
        )
        return cls({kind: names for kind, names in whole.objects.items() if kind in inventory}, whole.nodes)


def object_names(source: SwarmObjects | SwarmInfo) -> ObjectNames:
    return {
        "services": {service.id: service.name or "" for service in source.services or ()},
        "networks": {network.id: network.name or "" for network in source.networks or ()},
        "secrets": {secret.id: secret.name or "" for secret in source.secrets or ()},
        "configs": {config.id: config.name or "" for config in source.configs or ()},
    }


def status_lines(swarm: HostInfo, before: Baseline) -> list[str]:
    """Describe the objects, nodes and quorum that a manager reports. What is as it should be is a detail."""
    autolock = swarm.facts.cluster and swarm.facts.cluster.autolock
    quorum = say.text(t"quorum: {quorum_line(swarm)}")
    return [
        detail(f"swarm {swarm.cluster_id}, autolock {'on' if autolock else 'off'}"),
        *(_object_line(kind, before.objects.get(kind), now) for kind, now in object_names(swarm.facts).items()),
        *_node_lines(swarm.nodes),
        detail(quorum) if swarm.quorum and not swarm.quorum.reasons else quorum,
    ]


def recovery_verdict(cluster_id: str, outcome: str, swarm: HostInfo, *, is_good: bool, services: str = "") -> list[str]:
    """Return the last lines of a restore or a quorum recovery.

    Args:
        outcome: Continues "Swarm ID".
        services: A sentence from the check of the applications.
    """
    lines = [say.text(t"{say.capitalized(say.swarm(cluster_id))} {outcome}{'' if is_good else ', but has PROBLEMS'}.")]
    if swarm.quorum:
        ready = sum(node.state == "ready" for node in swarm.nodes)
        state = f"{ready} of {len(swarm.nodes)} nodes ready, {quorum_summary(swarm.quorum)}."
        lines.append(say.text(t"  {state} {services}").rstrip())
    return lines


def _object_line(kind: str, before: dict[str, str] | None, now: dict[str, str]) -> str:
    if before is None:
        names = ", ".join(sorted(now.values())) or "none"
        return detail(f"{kind}: {len(now)} ({names})")
    changes = []
    if missing := sorted(before[key] for key in before.keys() - now):
        changes.append(f"missing: {', '.join(missing)}")
    if added := sorted(now[key] for key in now.keys() - before):
        changes.append(f"added since: {', '.join(added)}")
    line = f"{kind}: before {len(before)}, now {len(now)}: {' '.join(changes) or 'IDs equal'}"
    return line if changes else detail(line)


def _node_lines(nodes: t.Sequence[Node]) -> t.Iterator[str]:
    healthy = {node.id for node in nodes if (node.role, node.state, node.availability) == ("worker", "ready", "active")}
    counted = healthy if len(healthy) > _LISTED_WORKERS else set()
    for node in sorted(nodes, key=lambda node: (node.role, node.hostname)):
        if node.id in counted:
            continue
        manager = node.manager
        raft = f", {'leader' if manager.leader else manager.reachability} at {manager.address}" if manager else ""
        state = f"{node.state}, {node.availability}{raft}"
        line = t"{node.role} {node.name}: {state}"
        is_sound = node.state == "ready" and (node.is_reachable or not manager)
        row = {"NODE": say.node(node.hostname), "ROLE": node.role, "STATE": state}
        yield detail(line) if is_sound else with_brief(line, row)
    if counted:
        yield detail(f"{len(counted)} workers: ready, active")
