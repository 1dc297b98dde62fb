# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Group the workers that may be maintained at the same time."""

import typing as t

from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.workloads.impact import Event, Fate, impact_of
from ....module_utils.workloads.workload import Workloads


def workers_per_round(wanted: str, nodes: t.Sequence[Node]) -> int:
    """Parse maintain_workers_at_a_time: a number, or a percentage of all workers."""
    number = wanted.rstrip("%")
    if not number.isdigit() or int(number) == 0:
        remedy = "Give a number, or a percentage such as 20%"
        raise Refused("maintain nodes", f"maintain_workers_at_a_time is {wanted}", remedy)
    if wanted.endswith("%"):
        return max(1, sum(node.role == "worker" for node in nodes) * int(number) // 100)
    return int(number)


def split_into_rounds(
    nodes: t.Iterable[Node], size: int, zones: t.Mapping[str, str | None], workloads: Workloads
) -> t.Iterator[list[Node]]:
    """Split the workers into rounds.

    A round has at most `size` nodes, all in one zone, and no two of them hold data of the same service.
    It does not take all nodes of a service that has several.
    """
    by_zone: dict[str | None, list[Node]] = {}
    for node in nodes:
        by_zone.setdefault(zones[node.id] if size > 1 else None, []).append(node)
    for zone_nodes in by_zone.values():
        together: list[Node] = []
        for node in zone_nodes:
            if (
                len(together) == size
                or _share_data(workloads, node, together)
                or _strand_together(workloads, node, together)
            ):
                yield together
                together = []
            together.append(node)
        yield together


def _share_data(workloads: Workloads, node: Node, others: t.Iterable[Node]) -> bool:
    """Whether a replicated service has local data on this node and on one of the others. Its slots could swap nodes."""

    def with_data(node_ids: list[str]) -> set[str]:
        effects = impact_of(workloads, node_ids, Event.MAINTAIN).effects
        return {effect.service_id for effect in effects if effect.data and effect.fate is not Fate.STOPS}

    return not with_data([node.id]).isdisjoint(with_data([other.id for other in others]))


def _strand_together(workloads: Workloads, node: Node, others: t.Sequence[Node]) -> bool:
    """Whether taking this node out together with the others leaves a service without a node, although doing so separately does not."""

    def stranded(nodes: t.Iterable[Node]) -> set[str]:
        impact = impact_of(workloads, [away.id for away in nodes], Event.MAINTAIN)
        return {effect.service_id for effect in impact.stranded}

    return bool(others and stranded([node, *others]) - stranded([node]) - stranded(others))
