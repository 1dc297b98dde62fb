# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the node list."""

import typing as t

from .....module_utils import say
from .....module_utils.engine.model import Node
from .....module_utils.engine.services.placement import qualifies
from .....module_utils.engine.services.running_tasks import by_position
from .....module_utils.workloads.node_map import Machine, Match
from ....swarm.applications.data_advice import BRING_NODES_BACK
from ....swarm.applications.tasks import BELOW_REPLICAS
from ....swarm.health.finding import Finding, Findings
from ....swarm.repair.advice import CHECK_MOUNT
from ..blocked_links import cut_off_hosts
from ..commands import removal_advice
from ..context import Context
from ..engine_trouble import described_state
from .advertised import UNUSABLE, misadvertised_hosts
from .managers import former_host

_PAUSED = ("ready", "pause")


def check_hostnames(context: Context) -> Findings:
    for name, ids in sorted(_live_ids_by_hostname(context.nodes).items()):
        if len(ids) > 1:
            what = f"{len(ids)} nodes have this host name: {', '.join(ids)}"
            remedy = (
                "Give each host a unique name with hostnamectl, and update the constraints that use the old one. Then "
                "restart its engine with quorate.swarm.maintain, which keeps tasks with their data"
            )
            yield Finding("hostname_twice", "warning", what, name, remedy=remedy)


def check_paused(context: Context) -> Findings:
    """Report the dead tasks of global services on paused nodes.

    Swarm neither replaces such a task nor counts it as desired (moby/swarmkit manager/orchestrator/global, tickTasks()).
    """
    paused = [place for place in context.workloads.places if (place.node.state, place.node.availability) == _PAUSED]
    for service in context.swarm.view.facts.services or ():
        spec = context.specs.get(service.id)
        if not paused or spec is None or service.mode != "global" or service.id in context.workloads.jobs:
            continue
        last_tasks = [history[0] for history in by_position(context.histories[service.id], spec)]
        dead = {task.node_id for task in last_tasks if task.state in ("failed", "complete")}
        for place in paused:
            if place.node.id in dead and qualifies(place, spec["TaskTemplate"]):
                name = context.name_of(place.node)
                what = say.text(t"its task on {name} has ended, and Swarm starts no other while that node is paused")
                command = say.command(t"docker node update --availability active {place.node.id}")
                remedy = say.text(t"Unless the node must stay paused, run on {context.swarm.host}: {command}")
                severity = "warning" if service.running else "error"
                yield Finding(BELOW_REPLICAS, severity, what, service.name, remedy=remedy)


def check_removed(context: Context) -> Findings:
    """Report the hosts that still have the state of a removed node. A host with its own quorum gets the finding two_swarms instead."""
    listed = {node.id for node in context.nodes}
    for host, info in sorted(context.swarm.infos.items()):
        if listed and info.node_id and info.node_id not in listed and info.state != "manager":
            what = f"the host still has the state of node {info.node_id}, which the swarm does not list"
            remedy = say.text(
                t"If it is retired, take it out of the inventory. Otherwise join it again: {BRING_NODES_BACK}"
            )
            yield Finding("node_removed", "warning", what, host, remedy=remedy)


def check_states(context: Context) -> Findings:
    live = [Machine.of(node) for node in context.nodes if node.state != "down"]
    cut_off = cut_off_hosts(context)
    for node in context.nodes:
        name = context.name_of(node)
        if node.manager and context.options.managers_drained and node.availability != "drain":
            what = f"the manager can run tasks, because its availability is {node.availability}"
            remedy = say.text(t"Drain the managers: {context.limited(say.playbook('drain_managers'))}")
            yield Finding("manager_runs_tasks", "warning", what, name, remedy=remedy)
        if node.state == "unknown" and (node.is_reachable or not node.manager):  # otherwise it is manager_unreachable
            remedy = say.text(
                t"Check that its engine is running and can reach the managers. {removal_advice(context, node)}"
            )
            yield Finding("node_unknown", "warning", "the node is in state unknown", name, remedy=remedy)
        if node.state in ("down", "disconnected") and not node.manager:
            is_replaced = any(other.node_id != node.id and other.matches(node, Match.HOSTNAME) for other in live)
            yield _down_node(context, node, is_replaced=is_replaced, cut_off=cut_off)


def _down_node(context: Context, node: Node, *, is_replaced: bool, cut_off: t.Container[str]) -> Finding:
    what = f"this {node.role} is {node.state}"
    if is_replaced or node.role == "manager":
        evidence = "another node has its host name now" if is_replaced else "it is not a member of the quorum"
        what = say.text(t"{what}, and {evidence}: the entry is stale")
        return Finding("dead_entry", "warning", what, node.name, remedy=removal_advice(context, node, "Remove it"))
    info = context.info_of(node)
    if info and info.state == "pending":
        what = say.text(t"{what} ({described_state(info)})")
    if context.fix_first(node):
        remedy = context.fix_first(node)
    elif info and info.state in ("worker", "pending") and misadvertised_hosts(context):
        remedy = f"Fix {UNUSABLE} first"
    elif context.hosts.get(node.id) in cut_off:
        remedy = "Fix cluster_port_blocked"
    elif info and info.state == "pending":
        remedy = say.text(t"Reconnect it: {BRING_NODES_BACK}")
    elif info and info.state == "worker" and info.facts.symptoms and info.facts.symptoms.engine_disabled:
        remedy = "This run may have just started its engine through the socket. Fix engine_disabled, and check again"
    elif info and info.state == "worker":
        restart = say.module(context.name_of(node), "swarm_engine", "state=restarted")
        remedy = say.text(
            t"Its engine is running. If it can reach the managers on TCP port 2377, restart it: {restart}"
        )
    elif info and info.state == "daemon_down":
        remedy = say.text(t"Start its engine: {say.module(context.name_of(node), 'swarm_engine', 'state=started')}")
    elif info is None and (host := former_host(context, node)):
        remedy = say.text(
            t"Its host {host} has left the swarm. {CHECK_MOUNT}. To join it again: {BRING_NODES_BACK}. "
            t"{removal_advice(context, node)}"
        )
    else:
        remedy = say.text(t"Start its engine. {removal_advice(context, node)}")
    return Finding("node_down", "warning", what, node.name, remedy=remedy)


def _live_ids_by_hostname(nodes: t.Iterable[Node]) -> dict[str, list[str]]:
    ids: dict[str, list[str]] = {}
    for node in nodes:
        if node.state != "down" and node.hostname:
            ids.setdefault(node.hostname, []).append(node.id)
    return ids
