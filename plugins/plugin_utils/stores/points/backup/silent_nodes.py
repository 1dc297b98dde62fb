# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a node that does not answer may have data that a backup should contain. Pure."""

from .....module_utils import say
from ..point.manifest import KnownData, Ledger
from ..sources.network_storage import NETWORK_LINEAGE
from ..sources.selection import DataSelection
from ..sources.swarm_data import SwarmData


class SilentNodes:
    """Judges the silent nodes on which no task has selected data. Such a node is harmless only if a backup has seen it without data.

    Attributes:
        bare: The IDs of the nodes without data, for the next ledger.
    """

    def __init__(self, selection: DataSelection, ledger: Ledger) -> None:
        swarm = selection.swarm
        seen = swarm.facts.keys() | (swarm.nodes.keys() & set(ledger.bare_nodes))
        self.bare = sorted(seen - _nodes_with_data(selection))
        self.failures: list[str] = []
        self.notes: list[str] = []
        for known in ledger.data:
            is_silent = known.node_id in swarm.nodes and known.node_id not in swarm.facts
            if is_silent and known.source in swarm.named_paths and _is_unmounted(known, swarm):
                why = swarm.why_unseen(known.node_id)
                node = say.node(known.hostname)
                self.failures.append(say.text(t"Could not back up {known.source} of node {node}: {why}."))
        for node_id in selection.doubtful_nodes:
            node = say.node(swarm.nodes[node_id].hostname)
            why = swarm.why_unseen(node_id)
            # A working node that is not in the inventory would never be inspected again.
            if node_id in self.bare and node_id in swarm.hosts:
                self.notes.append(say.text(t"{node} had no data when a backup last saw it, and was left out: {why}"))
            else:
                self.failures.append(say.text(t"Could not back up the volumes of node {node}: {why}."))


def _is_unmounted(known: KnownData, swarm: SwarmData) -> bool:
    """Whether data is a host path that no service mounts, and that no restore has brought to another node."""
    is_elsewhere = known.lineage in swarm.recorded_lineages or known.lineage.startswith(NETWORK_LINEAGE)
    coverage = known.coverage
    return coverage is not None and not (coverage.is_mounted or coverage.is_dropped or is_elsewhere)


def _nodes_with_data(selection: DataSelection) -> set[str]:
    """Return the nodes that hold any data. Data that is not selected counts too, because another backup may select it."""
    swarm = selection.swarm
    found = {item.node.id for item in selection.wanted if not item.is_network}
    found.update(item.node.id for item in swarm.items if not item.obstacle and not item.is_expendable)
    for service in swarm.services.values():
        visited = {task.node_id for task in service.facts.tasks if task.node_id} - swarm.facts.keys()
        if visited and any(selection.selects_mount(service, mount) for mount in service.mounts):
            found |= visited
    return found
