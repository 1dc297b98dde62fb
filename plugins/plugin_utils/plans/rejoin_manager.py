# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make a broken manager a manager again, with fresh state, while the other managers keep the quorum."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.address import host_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet, joining
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play


def plan(play: Play) -> Plan:
    """Decide how the host becomes a manager with fresh state, and which manager takes it in.

    Facts: C(demote), its nodes that are in the quorum; C(joining) and C(through), see roles/swarm/tasks/join.yml; C(holds), see hold.yml;
    C(reach), the C(host) and the C(port) at which it has to find that manager; C(intent), for the phase C(confirm).
    """
    target, infos = play.options["host"], play.infos
    if target not in infos:
        raise _refused(target, "it is not a host of this play", "Set rejoin_manager_host to a manager of the inventory")
    me = infos[target]
    if me.is_silent:
        gone = f"if it is gone for good, run quorate.swarm.remove_node with remove_node_node={target}"
        raise _refused(target, f"{me.why}, and only the host itself can leave and join", f"Repair it; {gone}")
    swarm = _swarm(play)
    nodes, taken = swarm.view.nodes, {info.node_id for info in infos.values()}
    own = next((node for node in nodes if node.id == me.node_id), None)
    _refuse_a_copy(play, own)
    former = [node for node in nodes if node.id not in taken and _is_former(play, node)]
    former.sort(key=lambda node: (node.role == "manager", node.version), reverse=True)
    is_healthy = me.state == "manager" and own is not None and own.is_reachable
    stays = is_healthy and not play.options["even_if_healthy"]
    going = former if stays or not own else [own, *former]
    # Its present node goes last: without the dead ones before it, the quorum holds more easily.
    demote = [node for node in reversed(going) if node.manager]
    fleet.require_quorum_without(f"rejoin {target}", nodes, demote)
    if not stays:
        fleet.require_joinable(f"rejoin {target}", swarm.view, me)
    address = _address(play, swarm, going)
    join = joining.plan_join(
        play, target, swarm.view, going, rejoin=not stays, address=address, attempted=f"rejoin {target}"
    )
    door = swarm.view.raft_address
    answer = Plan(
        facts={"demote": fleet.named(demote), "joining": {target: join.step}, "through": swarm.through, "intent": ""}
    )
    answer.facts["holds"] = join.holds
    answer.facts["reach"] = {"host": host_of(door), "port": int(door.rpartition(":")[2])}
    names = ", ".join(node.name for node in going)
    if not stays:
        way, kept = f"join swarm {swarm.cluster_id} as a manager", "It will get the labels and the availability of"
        if me.state != "inactive":
            way = f"leave swarm {swarm.cluster_id}, with its state deleted or put aside and its tasks stopped, and join it anew"
        answer.lines = [f"{target}: {me.why}", f"{swarm.host} will take it back into swarm {swarm.cluster_id}"]
        answer.facts["intent"] = f"{target} ({me.why}) will {way}." + (
            f" {kept} {names}, and replace it." if names else ""
        )
    elif former:
        answer.lines = [f"{target}: it is a reachable manager, and its former nodes are still listed: {names}"]
        answer.facts["intent"] = f"{target} will get their labels and availability if it has none, and replace them."
    elif joining.unfinished_rejoin(me, swarm.cluster_id):
        answer.lines = [f"{target}: it is a reachable manager, but its rejoin was interrupted"]
        answer.facts["intent"] = f"The held tasks of {target} will be released, and its containers reconnected."
    else:
        again = "Set rejoin_manager_even_if_healthy to rejoin it all the same"
        answer.lines = [f"{target}: it is a reachable manager. {again}"]
        answer.facts["joining"] = {}
    answer.lines += join.lines
    return answer


def _address(play: Play, swarm: fleet.Swarm, going: list[Node]) -> str:
    """The address to advertise: that of the inventory; none if the host remembers one; else one that its nodes had."""
    target = play.options["host"]
    me = play.infos[target]
    if play.address_of(target) or joining.previous_network(me, swarm.cluster_id).advertise_address:
        return play.address_of(target)
    known = [host_of(node.manager.address) for node in going if node.manager] + [node.address for node in going]
    return next((address for address in known if address in me.words | me.own_addresses), "")


def finish(play: Play) -> Plan:
    """Make the host a manager again where it was demoted and has not left. C(release) is its node then, if that is held."""
    through = play.result("plan")["through"]["host"]
    here, there = play.said["now"][play.options["host"]], play.said["now"][through]
    back = [node for node in there.nodes if (node.id, node.role, node.state) == (here.node_id, "worker", "ready")]
    is_held = any(node["id"] == here.node_id for node in play.result("plan").get("holds", ()))
    nodes = [{**node, "role": "manager"} for node in fleet.named(back)]
    return Plan(facts={"host": through, "nodes": nodes, "release": here.node_id if is_held else ""})


def report(play: Play) -> Plan:
    """Say whether the host is a manager again, and how the quorum is."""
    target, end = play.options["host"], play.result("end")
    joined = play.said["joined"].get(target, Answer())
    node_id = joined.get("node_id") or play.said["now"][target].node_id
    is_back = any(node.id == node_id and node.is_reachable for node in end.nodes)
    cause = play.result("demoted").cause or joined.cause
    if is_back and not cause:
        lines, failures = joining.outcome(play)
        return Plan(lines=[f"{target} is a reachable manager", *lines, fleet.quorum_line(end)], failures=failures)
    outcome = "It is out of the quorum. When the cause is repaired, run again: it goes on from there."
    outcome = "It is a manager again, as before." if is_back else outcome
    return Plan(failures=[f"Could not rejoin {target}: {cause or 'the other managers do not reach it'}. {outcome}"])


def _refused(target: str, cause: str, remedy: str = "") -> Refused:
    return Refused(f"rejoin {target}", cause, remedy)


def _is_former(play: Play, node: Node) -> bool:
    """Whether a node has the host name and an address of the host, and so was the same host before."""
    me = play.infos[play.options["host"]]
    names = {me.node.get("hostname")} - {None, ""} or me.words
    return node.hostname in names and _is_at(me, node)


def _is_at(info: Answer, node: Node) -> bool:
    """Whether a host has an address of a node."""
    return not node.places.isdisjoint(info.words | info.own_addresses)


def _swarm(play: Play) -> fleet.Swarm:
    """The swarm that takes the host in, as another manager sees it: its own, or where it is in none, the one that knows it."""
    target, infos = play.options["host"], play.infos
    found = fleet.quorate_swarms(f"rejoin {target}", infos, but=target)
    belongs = infos[target].cluster_id
    if belongs and belongs not in found:
        raise _refused(target, f"no other manager of swarm {belongs}, to which it belongs, has a quorum", fleet.RECOVER)
    if belongs:
        return found[belongs]
    known = [swarm for swarm in found.values() if any(_is_former(play, node) for node in swarm.view.nodes)]
    if len(found) > 1 and len(known) != 1:
        who = "more than one of them knows" if known else "none of them knows"
        cause = f"the managers of this play are in {len(found)} swarms ({', '.join(found)}), and {who} it"
        raise _refused(target, cause, "Limit the play to the managers of the one that is meant")
    return next(iter(known or found.values()))


def _refuse_a_copy(play: Play, own: Node | None) -> None:
    """Refuse a host whose node is another host by its address: its state directory was copied."""
    target, infos = play.options["host"], play.infos
    if own is None or _is_at(infos[target], own):
        return
    living = [host for host in sorted(infos) if _is_at(infos[host], own)]
    if living or own.is_reachable:
        where = ", ".join(living) or " and ".join(sorted(own.places))
        cause = f"node ID {own.id} on {target} is that of {where}: its state directory was copied"
        remedy = "Stop docker.socket and docker.service there, move the state directory away, start the engine, and run again"
        raise _refused(target, cause, remedy)
