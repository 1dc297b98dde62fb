# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a manager whose raft address is none of its host's one of them: the phases of roles/swarm/tasks/move.yml.

A raft member keeps its address until it leaves (docs/how_swarm_behaves.md, Address of a manager). So the manager leaves and
joins again, from another manager; where there is no other, one joins first, and that needs the old address on this host
meanwhile.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.address import host_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.addresses import ENGINE_INTERFACES
from ansible_collections.quorate.swarm.plugins.plugin_utils import delegation, fleet, host_names, joining
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Info, Plan, Play

#: Seconds that managers get to find a quorum once they have their old addresses again.
_PATIENCE = 120


# -- the phases ----------------------------------------------------------------------------------------------------


def plan(play: Play) -> Plan:
    """Find the managers that have to move, and say what that means.

    The fact is C(moves), the hosts one after the other.
    """
    infos = play.latest("swarm_managers_group")
    named = host_names.expand(play.options["hosts"], infos, play.groups)
    if play.options["hosts"] and not named:
        raise Refused("move managers", "move_manager_hosts matches no host", "Name managers of the inventory in it")
    if not named and delegation.delegates_of(play):
        named = [play.hosts[0]]
    unknown = [host for host in named if host not in infos]
    if unknown:
        cause = f"no such host is in the group {play.options['swarm_managers_group']}"
        raise Refused(f"move {', '.join(unknown)}", cause, "Name managers of the inventory in move_manager_hosts")
    answer, intents = Plan(facts={"moves": []}), []
    for host in named or [host for host in _participants(play) if _is_stray(infos, host)]:
        step = next_step(play, host)
        if not step.is_needed:
            answer.lines.append(f"{host} is known by an address of its own, so there is nothing to do")
            continue
        answer.facts["moves"].append(host)
        answer.lines += _own_join(play, host, step).lines
        intents.append(
            f"{host} was moved by a run that was interrupted. Its leftovers will be removed."
            if step.is_there
            else f"The move will make {host} leave its swarm and join it again at {step.own} instead of {step.old}."
        )
    if intents:
        tasks = "Its tasks will stop meanwhile." if len(intents) == 1 else "Their tasks will stop meanwhile."
        answer.intent = " ".join([*intents, tasks])
    elif not named:
        answer.lines.append("every manager is known by an address of its own host, so there is nothing to do")
    return answer


def _participants(play: Play, target: str = "") -> Answers:
    """The managers of the inventory without move_manager_lost_managers. A restored target may have the name of a lost one."""
    infos = play.latest("swarm_managers_group")
    lost = host_names.hosts_named(play.options["lost_managers"], infos)
    return {host: info for host, info in infos.items() if host == target or host not in lost}


def _is_stray(infos: Answers, host: str) -> bool:
    """Whether a host has, or had, a manager at an address that it does not have of its own."""
    me = infos[host]
    if me.state == "inactive" and any(fleet.former_nodes(me, info.nodes, has_moved=True) for info in infos.values()):
        return True  # it has left, and not joined again
    return bool(lent_address(me) or me.disk.get("rejoin")) or _is_elsewhere(me)


def _own_join(play: Play, host: str, step: Step) -> joining.Join:
    """How the manager that moves joins again. Without a quorum its workloads are unknown until the phase C(move)."""
    view = play.latest("swarm_managers_group")[step.through or host]
    former = [node for node in view.nodes if node.id == view.node_id] if step.second else step.former
    return joining.plan_join(
        play, host, view, former, rejoin=not step.is_there, address=step.own, attempted=f"move {host}"
    )


def _target(play: Play) -> str:
    """The manager that moves now. It is not passed in move_manager_hosts, because -e overrides the variables of a task."""
    return str(play.result("moving")["host"])


def prepare(play: Play) -> Plan:
    """Bring about that another manager is there: by the quorum, or by a second manager that joins.

    The facts are C(lend) (hosts that are lent the address by which their swarm knows them), C(interface) and C(prefix)
    (where), C(holds), C(joining) and C(through) (as roles/swarm/tasks/join.yml takes them), C(old) (the address to get rid of),
    C(awaited) (workers that have to know the second manager, by their node IDs) and C(seconds) (to wait for all that).
    """
    infos, host = play.latest("swarm_managers_group"), _target(play)
    step = next_step(play, host)
    through = {"host": host, "cluster_id": step.cluster_id, "address": step.address}
    answer = Plan(facts={"lend": step.lend, "joining": {}, "through": through, "old": step.old, "awaited": []})
    answer.facts.update(place_of(play.options), holds=[], seconds=_PATIENCE if step.lend or step.second else 30)
    if step.lend:
        names = ", ".join(step.lend)
        answer.lines.append(f"Will add the old raft address to {names} temporarily")
    if step.second:
        second = infos[step.second]
        join = joining.plan_join(
            play,
            step.second,
            infos[host],
            fleet.former_nodes(second, infos[host].nodes),
            rejoin=second.state != "inactive",
            address=play.address_of(step.second),
            attempted=f"let {step.second} join",
            removed=play.options["former"],
        )
        answer.lines += join.lines
        answer.facts.update(joining={step.second: join.step}, holds=join.holds)
        hopeless = {info.node_id for info in play.everybody().values() if not joining.can_reconnect(info, infos[host])}
        workers = [node.id for node in infos[host].nodes if node.role == "worker"]
        answer.facts["awaited"] = [node_id for node_id in workers if node_id not in hopeless]
        if answer.facts["awaited"]:
            answer.facts["seconds"] = play.options["worker_timeout"]
        answer.lines.append(
            f"{step.second} will join as the second manager, because {host} cannot leave as the only one"
        )
    return answer


def place_of(options: Info) -> dict[str, t.Any]:
    """The interface that is lent an address, and the length of the prefix there: C(eth0), or C(eth0/32)."""
    interface, dummy, prefix = options["swarm_interface"].partition("/")
    if prefix and not prefix.isdecimal():
        cause = f"{prefix} is not the length of a prefix"
        raise Refused("lend an address", cause, "Name the interface as eth0 or eth0/32")
    return {"interface": interface, "prefix": int(prefix or 0)}


def move(play: Play) -> Plan:
    """Let it leave, under the eyes of another manager, and join at its own address.

    The facts are C(demote) (its node, or empty), C(holds), C(joining) and C(through) (as above), C(expected) (the nodes that
    should be ready again afterwards) and C(give_back) (the hosts that have a lent address and need it no more).
    """
    host = _target(play)
    step = next_step(play, host)
    if step.second:
        cause = play.said["joined"].get(step.second, Answer()).cause or "nobody knows why"
        raise Refused(f"move {host}", f"{step.second} has not joined as the second manager: {cause}", "Run again")
    through = {"host": step.through or host, "cluster_id": step.cluster_id, "address": step.address}
    answer = Plan(facts={"through": through, "demote": "", "joining": {}})
    answer.facts["give_back"] = {host: step.old} if step.old else {}
    view = play.latest("swarm_managers_group")[step.through or host]
    answer.facts.update(holds=[], expected=[node.id for node in view.nodes if node.is_back])
    if step.through or step.former or step.is_unfinished:
        join = _own_join(play, host, step)
        answer.lines += join.lines
        answer.facts.update(joining={host: join.step}, holds=join.holds)
        answer.facts["demote"] = next((node.id for node in step.former if node.manager), "")
    if step.through:
        answer.lines.append(f"{host} will leave, and join {step.through} at {step.own}")
    return answer


def verify(play: Play) -> Plan:
    """See that the host is a manager at an address of its own, and that the old one is nowhere in use."""
    host = _target(play)
    infos = play.everybody()
    old, me = play.result("prepare")["old"], infos[host]
    traces, known = address_traces(infos, old) if old else [], known_address(me)
    if play.check:
        return Plan()
    if traces or not _is_settled(me):
        cause = play.said["joined"].get(host, Answer()).cause
        found = ". ".join([cause] * bool(cause) + [f"it is {me.state} at {known or 'no address'}", *traces])
        failure = (
            f"{host} was moved, but not all is as it should be: {found}. Run again; let a worker that looks for a "
        )
        return Plan(failures=[f"{failure}manager at the old address leave and join again."])
    lines, failures = joining.outcome(play)
    moved = f"{host} is a manager at {known}" + (f", and {old} is nowhere in use" if old else "")
    return Plan(lines=[moved, *lines], failures=failures)


# -- the decision --------------------------------------------------------------------------------------------------


@dataclasses.dataclass
class Step:
    """What is next for a manager whose raft address may be none of its host's."""

    cluster_id: str
    old: str  #: the address to get rid of; empty when there is none
    own: str = ""  #: the one to get
    #: Its entries in the node list; of one that is where it should be, those that an interrupted move has left.
    former: t.Sequence[Node] = ()
    is_there: bool = False  #: whether it is a manager at an address of its host
    through: str = ""  #: the manager from which it is demoted, and which it joins; empty where there is no other
    second: str = ""  #: the host that joins before, where there is no other
    address: str = ""  #: where that manager, or for the second one this one, is found by those who join
    lend: t.Sequence[str] = ()  #: hosts that are lent the address by which their swarm knows them, before all that
    is_unfinished: bool = False  #: whether it has joined, and its tasks and containers still wait for the last steps

    @property
    def is_needed(self) -> bool:
        return not self.is_there or self.is_unfinished or bool(self.old or self.former)


def next_step(play: Play, target: str) -> Step:
    """Decide what is next. Raises Refused for what cannot be done."""
    infos = _participants(play, target)
    me, known = infos[target], known_address(infos[target])
    attempted = f"move {target} to an address of its own"

    def refused(cause: str, remedy: str = "") -> Refused:
        return Refused(attempted, cause, remedy or "Nothing was changed")

    if me.is_silent or me.state in ("daemon_down", "locked", "error"):
        raise refused(me.why, "Repair that first")
    if _is_settled(me):
        taken = {info.node_id for info in infos.values()}
        left = [node for node in fleet.former_nodes(me, me.nodes, has_moved=True) if node.id not in taken]
        is_unfinished = bool(joining.unfinished_rejoin(me, me.cluster_id))
        return Step(me.cluster_id, lent_address(me), former=left, is_there=True, is_unfinished=is_unfinished)
    cluster = "" if me.state == "inactive" else me.cluster_id
    working = [
        host
        for host, info in sorted(infos.items())
        if host != target and info.state == "manager" and cluster in ("", info.cluster_id)
    ]
    if me.state == "inactive" and not working:
        raise refused("it is in no swarm, and no other manager of the inventory has a quorum")
    old = (known if kind_of(me, known) in ("none", "temporary") else "") or lent_address(me)
    if me.state == "worker" and not old:
        raise refused("it is a worker, and known by an address of its own", "Promote it if it is meant to be a manager")
    own = own_address(me, wanted=play.address_of(target), near=old)
    if not own:
        remedy = "Set its swarm_advertise_address to one of its fixed addresses"
        raise refused("it has no address that could be its own", remedy)
    cluster = infos[working[0]].cluster_id if working else cluster
    # Without the address by which the others know them, managers find no quorum.
    lend = [
        host
        for host, info in sorted(infos.items())
        if host != target and info.cluster_id == cluster and info.state in fleet.LEADERLESS and _is_elsewhere(info)
    ]
    if working:
        source = infos[working[0]]
        fleet.require_joinable(attempted, source, me)
        mine = [node for node in source.nodes if node.id == me.node_id]
        former = mine or fleet.former_nodes(me, source.nodes, has_moved=True)
        address = _reached_at(source, wanted=play.address_of(working[0]), near=own)
        return Step(cluster, old, own, former, through=working[0], address=address, lend=lend)
    lend = sorted([*lend, target]) if _is_elsewhere(me) else lend
    if me.state != "manager":
        if lend:
            return Step(cluster, old, own, lend=lend)
        cause = "its swarm has no quorum, though every manager that is up has the address by which the others know it"
        raise refused(cause, "Bring the missing managers back, or recover the quorum")
    others = [
        f"{node.hostname} ({node.manager.address}, {node.manager.reachability})"
        for node in me.nodes
        if node.manager and node.id != me.node_id
    ]
    if others:
        remedy = "Add them to the inventory, see that they can be reached, or remove them from the swarm"
        raise refused(f"the other managers of this swarm cannot be asked: {', '.join(others)}", remedy)
    spare = [host for host, info in sorted(infos.items()) if info.state == "inactive"]
    spare += [host for host, info in infos.items() if info.state == "daemon_down" and info.cluster_id in ("", cluster)]
    if not spare:
        cause = f"{target} is the only manager, and a manager cannot change its address alone"
        remedy = "Add a second host to the managers of the inventory, which has an engine and is in no swarm"
        raise refused(cause, remedy)
    fleet.require_joinable(attempted, me, infos[spare[0]])
    address = _reached_at(me, wanted=own, near=own)
    return Step(cluster, old, own, second=spare[0], address=address, lend=lend)


# -- addresses -----------------------------------------------------------------------------------------------------


def kind_of(info: Answer, address: str) -> str:
    """How a host has an address: C(permanent), C(leased), C(temporary), or C(none); empty for no address."""
    kinds = {known["address"]: str(known["kind"]) for known in info.get("addresses") or ()}
    return kinds.get(address, "none") if address else ""


def known_address(info: Answer) -> str:
    """The address by which the swarm on a host's disk knows it; empty when there is none."""
    return host_of(info.disk.get("address") or "")


def lent_address(info: Answer) -> str:
    """The address that a host was lent; empty when it has none."""
    return next((known["address"] for known in info.get("addresses") or () if known["kind"] == "temporary"), "")


def _is_elsewhere(info: Answer) -> bool:
    """Whether the address by which its swarm knows a host is none that it has."""
    return kind_of(info, known_address(info)) == "none"


def _is_settled(info: Answer) -> bool:
    """Whether a host is a manager at an address of its own."""
    return info.state == "manager" and kind_of(info, known_address(info)) in ("permanent", "leased")


def own_address(info: Answer, *, wanted: str, near: str) -> str:
    """Choose the address under which a host joins: the one that the inventory wants, its only one, or the only one in the subnet
    of another address. Empty when there is none, or no reason to choose one of several."""
    fixed = {
        known["address"]: ipaddress.ip_interface(f"{known['address']}/{known['prefix']}").network
        for known in info.get("addresses") or ()
        if known["kind"] == "permanent" and known["interface"] not in ENGINE_INTERFACES and ":" not in known["address"]
    }
    if wanted:
        return wanted if host_of(wanted) in fixed else ""
    beside = [address for address, network in fixed.items() if near and ipaddress.ip_address(host_of(near)) in network]
    return next((found[0] for found in ([*fixed], beside) if len(found) == 1), "")


def _reached_at(info: Answer, *, wanted: str, near: str) -> str:
    """Address and port at which a manager lets others join: one that stays, with the port of its raft address."""
    port = info.disk["address"].rpartition(":")[2]
    listens_on = host_of((info.disk.get("network") or {}).get("listen_address") or "0.0.0.0")
    if listens_on not in ("0.0.0.0", "::"):
        return str(info.disk["address"])
    return f"{host_of(own_address(info, wanted=wanted, near=near)) or known_address(info)}:{port}"


def address_traces(infos: Answers, address: str) -> list[str]:
    """Where an address that must be nowhere can still be found, in words."""
    found = []
    for host, info in sorted(infos.items()):
        if kind_of(info, address) != "none":
            found.append(f"{host} has it on an interface ({kind_of(info, address)})")
        if known_address(info) == address:
            found.append(f"{host} is known by it")
        if address in info.known_managers.values():
            found.append(f"{host} looks for a manager at it")
        listed = [node for node in info.nodes if address in node.places]
        found += [f"{host} lists node {node.name} in state {node.state} with it" for node in listed]
    return found
