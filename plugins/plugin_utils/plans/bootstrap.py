# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the hosts of an inventory one swarm, or complete the one that they are in."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.address import host_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine import quorum
from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.placement import Place, qualifies
from ansible_collections.quorate.swarm.plugins.module_utils.engine.workload import Workloads
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.rules import changed_spec, spec_of
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.joining import (
    inventory_network,
    outcome,
    plan_join,
    require_configuration,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Json, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, shared_volumes, workloads_of


def plan(play: Play) -> Plan:
    """Decide who creates the swarm, who joins it, and what each node should be.

    Facts: C(first), the C(host) and the C(address) of the manager that takes the others in, which creates the swarm
    where there is none; C(joining), for each role what roles/swarm/tasks/join.yml takes; C(wanted), what the node of
    each host should be; C(network), the addresses with which the swarm is created; C(shared), the shared storage of nodes.
    """
    infos, meant = play.infos, play.members("swarm_managers_group")
    hosts = list(dict.fromkeys([*meant, *play.members("swarm_workers_group")]))
    addresses = {host: _manager_address(play, host) for host in hosts}
    managers, short = _managers(play, meant, [host for host in hosts if addresses[host][0]])
    clusters = {infos[host].cluster_id for host in hosts if infos[host].state == "manager"}
    through = fleet.speaker(infos, clusters.pop()) if len(clusters) == 1 else None
    problems = [*_problems(play, hosts), *([short] if short else [])]
    problems += [f"{host}: {addresses[host][1]}" for host in managers if addresses[host][1]]
    missing = [host for host in play.groups.get(play.options["swarm_managers_group"], ()) if host not in play.hosts]
    if missing and not through:
        problems.append(
            f"none of the hosts of this run is in a swarm, and the run leaves out {', '.join(missing)}, which may be "
            "in one. Run without --limit. For a swarm of its own, put the managers into another group and set "
            "swarm_managers_group to it"
        )
    if problems:
        raise Refused("bootstrap the swarm", "; ".join(problems), "Nothing was changed")
    first = through or managers[0]
    joining: dict[str, Json] = {"manager": {}, "worker": {}}
    details = []
    if not through:
        require_configuration(f"create a swarm on {first}", infos[first])
    for host in sorted(hosts, key=lambda host: host not in managers):
        if host != first and infos[host].state == "inactive":
            role, address = ("manager", addresses[host][0]) if host in managers else ("worker", play.address_of(host))
            join = plan_join(play, host, infos[first], [], rejoin=False, address=address, attempted=f"let {host} join")
            joining[role][host] = join.step
            details += join.lines
    for host in joining["manager"]:
        fleet.require_joinable(f"let {host} join", infos[first], infos[host])
    wanted = {host: _wanted(play, host, is_manager=host in managers) for host in hosts}
    steps = [] if through else [f"{first} will create a swarm at {addresses[first][0]}"]
    steps += [f"{host} will join as a {role}" for role in joining for host in joining[role]]
    steps += [_change_line(node) for node in _changes(infos[first], infos, wanted)]
    workloads = workloads_of(play, infos[first], infos.values())
    steps += [*details, *_impact_lines(play, workloads, wanted)]
    network = inventory_network(play, first, addresses[first][0])
    door = {"host": first, "address": infos[first].raft_address or network.manager_address}
    shared = {node_id: shared_volumes(workloads, node_id) for node_id, found in workloads.shared.items() if found}
    return Plan(
        lines=steps or ["All hosts are as the inventory wants them"],
        intent="A run without --check does this." if steps and play.check else "",
        facts={
            "first": door,
            "joining": joining,
            "wanted": wanted,
            "network": dataclasses.asdict(network),
            "shared": shared,
        },
    )


def _impact_lines(play: Play, workloads: Workloads, wanted: t.Mapping[str, Json]) -> list[str]:
    """What drains, promotions and new labels will do to tasks. Raises Refused if one would leave its data behind."""
    if not workloads.services:
        return []
    before = {place.node.id: place for place in workloads.places}
    after = dict(before)
    for host, parts in wanted.items():
        node_id = play.infos[host].node_id or host
        place = before.get(node_id) or _new_place(host, play.infos[host], like=workloads.places[0])
        after[node_id] = _changed_place(place, parts)
    future = dataclasses.replace(workloads, places=list(after.values()))
    lines = []
    for node_id, place in before.items():
        is_drained = after[node_id].node.availability == "drain" and place.node.availability != "drain"
        templates = {service["ID"]: service["Spec"]["TaskTemplate"] for service in workloads.services}
        evicted = {
            service_id
            for service_id, template in templates.items()
            if is_drained or (qualifies(place, template) and not qualifies(after[node_id], template))
        }
        impact = impact_of(future, [node_id], Event.DRAIN, service_ids=evicted)
        impact.require_data_stays("bootstrap the swarm", prefix=SITE_PREFIX)
        lines += impact.lines()
    return lines


def _new_place(host: str, info: Answer, *, like: Place) -> Place:
    """The node that a host will be once it has joined, assuming the platform and the plugins of an existing one."""
    place = Place.from_api(
        {"ID": host, "Description": {"Hostname": info.node.get("hostname")}, "Status": {"State": "ready"}}
    )
    platform = {name: value for name, value in like.facts.items() if name.startswith("node.platform.")}
    return dataclasses.replace(like, node=place.node, facts={**place.facts, **platform})


def _changed_place(place: Place, parts: Json) -> Place:
    """A node as the scheduler will see it when it is what the inventory wants."""
    spec = changed_spec(spec_of(place.node), **parts)
    node = dataclasses.replace(place.node, role=spec["Role"], availability=spec["Availability"], labels=spec["Labels"])
    facts = {name: value for name, value in place.facts.items() if not name.startswith("node.labels.")}
    labels = {f"node.labels.{name}": value for name, value in node.labels.items()}
    return dataclasses.replace(place, node=node, facts={**facts, **labels, "node.role": node.role})


def finish(play: Play) -> Plan:
    """Promote nodes, and set their labels and availability, where they are not what they should be."""
    decided, now = play.result("plan"), play.said["now"]
    first = decided["first"]["host"]
    changes = _changes(now[first], now, decided["wanted"])
    for change in changes:
        if change["id"] in decided.get("shared", ()):
            change["shared_volumes"] = decided["shared"][change["id"]]
    return Plan(facts={"host": first, "nodes": changes})


def report(play: Play) -> Plan:
    """Say which hosts are not in the swarm, and how its managers are laid out."""
    now, end, label = play.said["now"], play.result("end"), play.options["swarm_zone_label"]
    ids = {node.id for node in end.nodes}
    answer = Plan()
    for host in play.result("plan")["wanted"]:
        joined = play.said["joined"].get(host, Answer())
        if (joined.get("node_id") or now[host].node_id) not in ids:
            answer.failures.append(f"{host} is not in the swarm: {joined.cause or now[host].why}")
    answer.failures += list(filter(None, [play.result("changed").cause or end.cause]))
    if end.nodes and end["quorum"]:
        reasons = list(quorum.odd_reasons(len(quorum.managers_of(end.nodes))))
        if label and any(node.labels.get(label) for node in end.nodes):
            reasons += quorum.zone_reasons(end.nodes, label)
        answer.lines = [fleet.quorum_line(end), *(f"{reason.message}. {reason.remedy}" for reason in reasons)]
    lines, failures = outcome(play)
    answer.lines += lines
    answer.failures += failures
    return answer


def _problems(play: Play, hosts: t.Sequence[str]) -> t.Iterator[str]:
    """Why the hosts cannot be one swarm as they are."""
    infos = play.infos
    yield from filter(None, [fleet.split_reason(infos)])
    members = [host for host in hosts if infos[host].state != "inactive" and not infos[host].is_silent]
    clusters = {infos[host].cluster_id for host in members} - {""}
    if len(clusters) > 1:
        yield f"the hosts are in {len(clusters)} swarms: {', '.join(sorted(clusters))}"
    known = {node.id for host in hosts for node in infos[host].nodes}
    strangers = [host for host in members if infos[host].state == "worker" and infos[host].node_id not in known]
    if strangers:
        yield f"{', '.join(strangers)} belong to a swarm that none of the managers is in"
    for host in hosts:
        info, address = infos[host], host_of(play.address_of(host))
        if info.state not in ("manager", "worker", "inactive"):
            yield f"{host}: {info.why}"
        elif info.state == "inactive" and info.disk.get("exists"):
            yield f"{host}: its engine is in no swarm, but its disk holds the state of one; restore it, or move it away"
        elif address and address not in info.own_addresses:
            yield f"{host}: its address {address} is not an address of this host"
    if play.options["autolock"] and not play.has_escrow:
        yield "bootstrap_autolock is set, and no escrow keeps its unlock key; set swarm_escrow_file or swarm_escrow_program"


def _manager_address(play: Play, host: str) -> tuple[str, str]:
    """The address that a host has as a manager, empty when it must not be one there; and why it must not."""
    info = play.infos[host]
    kinds = {entry["address"]: entry["kind"] for entry in info.get("addresses") or ()}
    given = play.address_of(host) or next((word for word in sorted(info.words) if word in kinds), "")
    address, raft = host_of(given), host_of(info.raft_address)
    if info.is_silent or (given and address not in kinds):
        return "", ""  # _problems() has it
    if not given:
        return "", "nobody knows its address as a manager; set swarm_advertise_address"
    if kinds[address] != "permanent" and "address_dynamic" not in play.options["swarm_accepted_findings"]:
        return "", (
            f"its address {address} is {kinds[address]}, and that of a manager must never change; make it a static one, or "
            "add address_dynamic to swarm_accepted_findings where the lease is reserved for good"
        )
    if raft in ("", address):
        return given, ""
    return given, (
        f"the managers know it by {raft}, the inventory says {address}; correct the inventory, or let it leave and join "
        "(quorate.swarm.rejoin_manager)"
    )


def _managers(play: Play, meant: list[str], able: t.Sequence[str]) -> tuple[list[str], str]:
    """The hosts that should be managers, and why they are not as many as are wanted; empty when they are.

    They are those that are meant, then able workers that are managers already, then some from the zones with the fewest.
    """
    wanted = play.options["manager_count"] or len(meant)
    if not meant:
        return [], "no host is meant to be a manager"
    if wanted < len(meant):
        return meant, f"{wanted} managers are wanted, but {len(meant)} hosts are named as managers"
    others = [host for host in able if host not in meant]
    chosen = [*meant, *[host for host in others if play.infos[host].state == "manager"][: wanted - len(meant)]]
    zones = {host: str(play.variables[host].get("swarm_zone") or "") for host in [*meant, *others]}
    free: dict[str, list[str]] = collections.defaultdict(list)
    for host in others:
        if host not in chosen:
            free[zones[host]].append(host)
    chosen += quorum.next_managers(wanted - len(chosen), collections.Counter(zones[host] for host in chosen), free)
    if len(chosen) < wanted:
        return chosen, f"{wanted} managers are wanted, and only {len(chosen)} hosts with a fixed address are there"
    return chosen, ""


def _wanted(play: Play, host: str, *, is_manager: bool) -> Json:
    """What the node of a host should be; None for what does not matter."""
    variables, label = play.variables[host], play.options["swarm_zone_label"]
    zone = {label: variables["swarm_zone"]} if label and variables.get("swarm_zone") else {}
    return {
        "role": "manager" if is_manager else None,
        "availability": variables.get("swarm_availability"),
        "labels": {**(variables.get("swarm_labels") or {}), **zone},
    }


def _changes(view: Answer, infos: Answers, wanted: t.Mapping[str, Json]) -> list[Json]:
    """What the nodes that a manager sees lack of what they should be, as roles/swarm/tasks/finish.yml takes it."""
    nodes = {node.id: node for node in view.nodes}
    changes = []
    for host, parts in wanted.items():
        node = nodes.get(infos[host].node_id)
        if node is None:
            continue
        spec = spec_of(node)
        lacks = {name: part for name, part in parts.items() if changed_spec(spec, **{name: part}) != spec}
        if lacks:
            changes.append({"id": node.id, "name": host, **lacks})
    return changes


def _change_line(change: Json) -> str:
    """A change of a node in words."""
    parts = ["will be promoted"] if "role" in change else []
    if "availability" in change:
        parts.append(f"will get availability {change['availability']}")
    if "labels" in change:
        parts.append(f"will get labels {', '.join(f'{name}={value}' for name, value in change['labels'].items())}")
    return f"{change['name']}: {', '.join(parts)}"
