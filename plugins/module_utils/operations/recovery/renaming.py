# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give nodes of a raft store the host names of the hosts that replace them, also in the constraints of services."""

from __future__ import annotations

import dataclasses
import typing as t

from ...engine.services.placement import constraints_of
from ...raft import edits
from ...raft.protobuf import Region
from ...raft.workloads import StoredWorkloads, api_node, api_service
from ...workloads.node_constraints import constraint_changes, with_current_nodes
from ...workloads.node_map import NodeMap


@dataclasses.dataclass(frozen=True)
class Renaming:
    """The objects of a raft store with new host names, and the log entries that rename them. It does no I/O."""

    stored: StoredWorkloads  #: as it is after the entries
    entries: list[bytes]
    lines: list[str]  #: one for each changed constraint

    @classmethod
    def of(cls, stored: StoredWorkloads, hostnames: t.Mapping[str, str]) -> Renaming:
        """Plan the new host names of nodes, also in the constraints of services. `hostnames` has the new names by node ID."""
        known = {key: name for key, name in hostnames.items() if key in stored.nodes}
        nodes = {key: edits.renamed_node(stored.nodes[key], name) for key, name in known.items()}
        successors = NodeMap(
            {}, [], {api_node(stored.nodes[key])["Description"]["Hostname"]: known[key] for key in known}
        )
        services = {}
        lines = []
        affected = stored.services if known else {}
        for key, service in affected.items():
            before = api_service(service)["Spec"]
            after = with_current_nodes(before, successors)[0]
            changes = constraint_changes(before["Name"], zip(constraints_of(before), constraints_of(after)))
            if changes:
                spec = edits.changed_spec(service, labels=after["Labels"], placement=after["TaskTemplate"]["Placement"])
                services[key] = edits.with_spec(service, spec)
                lines += changes
        changed = dataclasses.replace(
            stored,
            nodes={**stored.nodes, **{key: Region.of(node) for key, node in nodes.items()}},
            services={**stored.services, **{key: Region.of(service) for key, service in services.items()}},
        )
        entries = [*map(edits.update_node, nodes.values()), *map(edits.update_service, services.values())]
        return cls(changed, entries, sorted(lines))
