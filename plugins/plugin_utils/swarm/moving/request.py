# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The request for a move: the services and nodes that the user or another operation has chosen. Pure."""

import dataclasses

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ....module_utils.parsing.object_names import ObjectName, nearest_names, parse_object_names, resolve, suggestion
from ....module_utils.workloads.node_rules import find_node
from ...framework.planning.options.move_data import MoveDataOptions
from ...framework.planning.plan import Plan
from ...stores.points.sources.swarm_data import SwarmData
from .layout import ATTEMPTED

NAME_IT = "Add -e move_data=service/NAME, stack/NAME or node/NAME"


@dataclasses.dataclass(kw_only=True)
class MoveRequest(Plan):
    nodes: list[str] = dataclasses.field(default_factory=list)  #: IDs of the nodes that all data leaves
    services: list[str] = dataclasses.field(default_factory=list)  #: names
    only_from: str = ""  #: the ID of the node whose tasks of these services move; empty for all nodes
    #: If it is not 0, these services are only spread evenly, once a service has this many misplaced tasks.
    minimum_moves: int = 0
    cancels: bool = False
    finishes_any: bool = False  #: whether an unfinished move continues although it is not named


def parse_request(options: MoveDataOptions, swarm: SwarmData) -> MoveRequest:
    """Parse the options of move_data. Raises Refused for a name that selects nothing."""
    request = MoveRequest(cancels=options.cancel, finishes_any=not options.move_data)
    if options.cancel:
        return request
    request.only_from = node_named(swarm, options.source, "move_data_source")
    nodes = {name for key, node in swarm.nodes.items() for name in (key, node.hostname, swarm.hosts.get(key, key))}
    known = {ObjectName("node", name) for name in nodes}.union(*(service.names for service in swarm.services.values()))
    for given in parse_object_names(options.move_data):
        if given.kind not in ("", "service", "stack", "node") or not given.name:
            raise Refused(f"move {given}", "it is not the name of a service, a stack or a node", NAME_IT)
        wanted = resolve(given, known)
        selected = sorted(name for name in known if wanted.selects(name))
        if not selected:
            remedy = suggestion(nearest_names(wanted, known)) or "See " + say.command(t"docker {wanted.kind} ls")
            raise Refused(f"move {given}", f"the swarm has no such {wanted.kind}", remedy)
        request.nodes += [node_named(swarm, name.name, "move_data") for name in selected if name.kind == "node"]
        request.services += [
            name for name, service in swarm.services.items() if any(map(wanted.selects, service.names))
        ]
    return request


def node_named(swarm: SwarmData, name: str, variable: str) -> str:
    """Return the node ID for an inventory host, a host name or a node ID; empty for an empty name. Raises Refused."""
    name = name.strip().removeprefix("node/")
    if not name:
        return ""
    for node_id in swarm.facts:
        if swarm.hosts[node_id] == name:
            return node_id
    node = find_node(list(swarm.nodes.values()), name) or next(
        (swarm.nodes[key] for key, host in swarm.hosts.items() if host == name), None
    )
    if node is None:
        names = abridged(sorted(swarm.hosts.get(key, say.node(known.hostname)) for key, known in swarm.nodes.items()))
        raise Refused(ATTEMPTED, t"the swarm has no node {name}; its nodes are {names}", f"Correct {variable}")
    return node.id
