# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove a node from its swarm, whether its host is there or gone."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, shared_volumes, workloads_of


def plan(play: Play) -> Plan:
    """Decide which node is meant, which manager removes it, and which host has to leave.

    Facts: C(through), that manager; C(host), empty where nobody reaches it; C(cluster_id), empty when there is nothing
    to do; the node with C(id), C(name), C(role) and C(availability), in C(nodes) when it is listed, in C(drain) and
    C(demote) when that has to be done; C(shared_volumes), for the drain; C(engine_is_down), of that host; and
    C(intent), for the phase C(confirm).
    """
    wanted, infos = play.options["node"], play.infos
    cluster, node = _find(play)
    node_id = node.id if node else infos[wanted].node_id if wanted in infos else ""
    able = [host for host, info in sorted(infos.items()) if not info.is_silent and info.state != "inactive"]
    host = next((host for host in able if node_id and infos[host].node_id == node_id), "")
    if not node and not host:
        # Ansible wants to know the host of a task also when that is skipped.
        facts = {"cluster_id": "", "host": "", "through": play.hosts[0]}
        return Plan(lines=[f"No swarm of this play has a node {wanted}"], facts=facts)
    name, cluster = node.name if node else wanted, cluster or infos[host].cluster_id
    others = {other: info for other, info in infos.items() if other != host}
    through = fleet.speaker(others, cluster)
    if through is None:
        cause = f"no other manager of its swarm {cluster} has a quorum, which could remove it ({fleet.unable(others)})"
        raise _refused(wanted, cause)
    nodes = [{**fleet.named([node])[0], **part(vars(node), "role", "availability")}] if node else []
    is_ready = node is not None and node.state == "ready"
    drain = nodes if is_ready and play.options["drain"] else []
    demote = nodes if node and node.manager else []
    fleet.require_quorum_without(f"remove {name}", infos[through].nodes, [node] if node and demote else [])
    if is_ready and not host and not play.options["force"]:
        cause = "it is ready, and no host that can be reached is this node, so it would go on running its containers"
        raise _refused(name, cause, "Put its host into the inventory, stop it, or set remove_node_force")
    workloads = workloads_of(play, infos[through], infos.values())
    impact = impact_of(workloads, [node_id], Event.DRAIN)
    impact.require_data_stays(f"remove {name}", prefix=SITE_PREFIX)
    lines = [f"{name}: {through} will remove it from swarm {cluster}", *impact.lines()]
    if is_ready and not drain:
        lines.append(
            f"Will not drain {name}: its tasks will stop before they start elsewhere (remove_node_drain is false)"
        )
    if workloads.containers.get(node_id):
        names = ", ".join(workloads.containers[node_id])
        lines.append(f"{host}: standalone containers ({names}) will stay on the host and lose their overlay networks")
    told = f"its host {host} ({infos[host].why}) told to leave" if host else "its host not told, as nobody reaches it"
    steps = ", ".join(["drained"] * bool(drain) + ["demoted"] * bool(demote) + [told])
    intent = f"{name} will be removed from swarm {cluster} by {through}: {steps}, and its entry removed."
    return Plan(
        lines=lines,
        facts={
            **{"through": through, "host": host, "cluster_id": cluster, "intent": intent},
            **{"nodes": nodes, "drain": drain, "demote": demote},
            "shared_volumes": shared_volumes(workloads, node_id),
            "engine_is_down": bool(host) and infos[host].state == "daemon_down",
        },
    )


def finish(play: Play) -> Plan:
    """Remove the node when its host has left, or else give it back its role and its availability."""
    decided = play.result("plan")
    answer = Plan(facts={"host": decided["through"], "nodes": []})
    for node in decided["nodes"]:
        is_there = play.said["now"].get(decided["host"], Answer()).node_id == node["id"]
        if is_there or play.result("demoted").cause:
            answer.facts["nodes"].append(node)
        else:
            absent = {"state": "absent", "force": play.options["force"]}
            answer.facts["nodes"].append({**part(node, "id", "name"), **absent})
    return answer


def report(play: Play) -> Plan:
    """Say whether the node is gone, and how the quorum is without it."""
    decided, end = play.result("plan"), play.result("end")
    results = (play.result("demoted"), play.said["left"].get(decided["host"], Answer()), play.result("changed"))
    cause = next((result.cause for result in results if result.cause), "")
    name = "".join(node["name"] for node in decided["nodes"]) or decided["host"]
    if not cause:
        return Plan(lines=[f"{name} was removed", fleet.quorum_line(end)])
    before = [(node["id"], node["role"], node["availability"]) for node in decided["nodes"]]
    is_same = any((node.id, node.role, node.availability) in before for node in end.nodes)
    outcome = "It is what it was before" if is_same else "When the cause is repaired, run again: it goes on from there"
    return Plan(failures=[f"Could not remove {name}: {cause}. {outcome}."])


def _refused(name: str, cause: str, remedy: str = "Nothing was changed") -> Refused:
    return Refused(f"remove {name}", cause, remedy)


def _find(play: Play) -> tuple[str, Node | None]:
    """The node that is meant, by inventory host, node ID or host name, and before it the ID of its swarm."""
    wanted, infos = play.options["node"], play.infos
    me = infos.get(wanted, Answer())
    swarms = fleet.quorate_swarms(f"remove {wanted}", infos)
    nodes = [(cluster, node) for cluster, swarm in swarms.items() for node in swarm.view.nodes]
    found = [entry for entry in nodes if entry[1].id in (me.node_id, wanted)]
    if not found and not me.node_id:
        found = [entry for entry in nodes if entry[1].hostname in {wanted, *me.words} or entry[1].places & me.words]
    if len(found) > 1:
        names = ", ".join(f"{node.name}, {node.role}, {node.state}" for dummy, node in found)
        raise _refused(wanted, f"it is the name of {len(found)} nodes: {names}", "Name one by its ID")
    return found[0] if found else ("", None)
