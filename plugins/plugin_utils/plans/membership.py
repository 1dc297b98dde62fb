# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The deprecated role membership: passes its variables on to joining.py. The host of the play is a manager."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet, joining
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, shared_volumes, workloads_of


def delegated_join(play: Play) -> Plan:
    """The facts are C(role), C(joining), C(through) and C(holds), for roles/swarm/tasks/join.yml."""
    options, manager, host = play.options, play.hosts[0], play.options["host"]
    attempted, cluster_id = f"let {host} join", options["cluster_id"]
    play = _with_host(play, attempted)
    view, me = play.infos[manager], play.infos[host]
    if view.state != "manager" or view.cluster_id != cluster_id:
        cause = f"{manager} is not a manager of swarm {cluster_id} with a quorum"
        raise Refused(attempted, cause, "Run the role on one that is, or correct membership_cluster_id")
    is_member = me.state in ("manager", "worker")
    is_elsewhere = me.cluster_id not in ("", cluster_id)
    if is_elsewhere or not (is_member or me.state in ("inactive", "daemon_down")):
        line = f"Will not join {host}: it is already in swarm {me.cluster_id} ({me.why})"
        return Plan(lines=[line], facts={"joining": {}, "holds": []})
    role = me.state if is_member else options["role"]
    if role == "manager" and not is_member:
        fleet.require_joinable(attempted, view, me)
    join = joining.plan_join(
        play,
        host,
        view,
        [node for node in view.nodes if _is_former(play, me, node)],
        rejoin=me.state == "daemon_down",
        address=options["advertise_address"] or play.address_of(host),
        attempted=attempted,
        removed=options["former"],
    )
    through = {"host": manager, "cluster_id": cluster_id, "address": options["remote_address"] or view.raft_address}
    return Plan(
        lines=[f"{host} is already a {role}" if is_member else f"Will join {host} as a {role}", *join.lines],
        facts={"role": role, "joining": {host: join.step}, "through": through, "holds": join.holds},
    )


def delegated_report(play: Play) -> Plan:
    """Fail if the join did."""
    lines, failures = joining.outcome(play)
    cause = play.result("joined").cause
    return Plan(lines=lines, failures=[f"{play.options['host']}: {cause}."] if cause else failures)


def delegated_leave(play: Play) -> Plan:
    """The fact C(holds) has the host's node if tasks have to wait for it."""
    host = play.options["host"]
    attempted = f"let {host} leave"
    play = _with_host(play, attempted)
    me = play.infos[host]
    if me.cluster_id != play.options["cluster_id"] and me.state != "manager":
        return Plan(lines=[f"{host} is not in swarm {play.options['cluster_id']}"], facts={"holds": []})
    if me.state == "manager":
        raise Refused(attempted, "it is still a manager", "Demote it first with quorate.swarm.swarm_node")
    workloads = workloads_of(play, play.infos[play.hosts[0]], play.infos.values())
    impact = joining.impact_on_unparked(workloads, [me.node_id], Event.RESTART)
    impact.require_data_stays(attempted, prefix=SITE_PREFIX)
    if not any(effect.hold for effect in impact.effects):
        return Plan(facts={"holds": []})
    line = f"Tasks with local data will wait for {host} until it joins again, or quorate.swarm.swarm_hold releases them"
    return Plan(
        lines=[line], facts={"holds": [{"id": me.node_id, "shared_volumes": shared_volumes(workloads, me.node_id)}]}
    )


def _with_host(play: Play, attempted: str) -> Play:
    """The play with the state of membership_host among its infos."""
    found = play.result("found")
    if found.is_silent and not play.options["info"]:
        raise Refused(attempted, found.why, "Repair the host, or correct membership_host")
    infos = {**play.infos, play.options["host"]: play.options["info"] if found.is_silent else found}
    return dataclasses.replace(play, said={"info": infos})


def _is_former(play: Play, me: Answer, node: Node) -> bool:
    """Whether a listed node is one that the host replaces. A node that has just left is still ready for some seconds."""
    if node.manager or node.id == me.node_id:
        return not node.manager and me.state == "daemon_down"
    is_named = any(entry.get("id") == node.id for entry in play.options["former"])
    has_name = node.hostname in ({me.node.get("hostname")} - {None, ""} or me.words)
    return has_name and (is_named or node.address in me.own_addresses)
