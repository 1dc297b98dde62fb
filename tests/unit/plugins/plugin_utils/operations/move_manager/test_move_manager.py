# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.move_manager import planner as phases
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.move_manager.planner import ManagerMoveStep
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.nodes.manager_addresses import (
    address_traces,
    own_address,
    parse_interface,
)
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.partial_results import PartialHostInfo

OLD = {"n1": "10.0.0.11", "n2": "10.0.0.12", "n3": "10.0.0.13"}
NEW = {"n1": "10.0.0.21", "n2": "10.0.0.22", "n3": "10.0.0.23"}


def address(text: str, kind: str = "permanent", interface: str = "eth0") -> dict[str, Any]:
    return {"address": text, "prefix": 24, "interface": interface, "kind": kind}


def node(host: str, raft_address: str = "", **more: Any) -> dict[str, Any]:
    manager = (
        {"address": f"{raft_address}:2377", "reachability": "reachable", "leader": False} if raft_address else None
    )
    role = "manager" if raft_address else "worker"
    return {
        "id": f"id-{host}",
        "hostname": host,
        "role": role,
        "state": "ready",
        "availability": "active",
        "labels": {},
        "engine_version": "28.5.2",
        "version": 1,
        "address": raft_address or NEW[host],
        "manager": manager,
        **more,
    }


def member(host: str, state: str = "manager", *, raft: str = "", kind: str = "", nodes: Any = (), **more: Any) -> Any:
    """What swarm_info returns on a host at its new address, which has *raft* as well in the way of *kind*."""
    raft = raft or NEW[host]
    addresses = [address(NEW[host]), address("172.17.0.1", interface="docker0")]
    return {
        "state": state,
        "cluster": {"id": "blue"} if state == "manager" else None,
        "node": {"id": f"id-{host}", "hostname": host, "remote_managers": []},
        "nodes": list(nodes) if state == "manager" else None,
        "managers": [
            {"id": each["id"], "hostname": each["hostname"], **each["manager"]} for each in nodes if each["manager"]
        ],
        "state_directory": {"cluster_id": "blue", "node_id": f"id-{host}", "address": f"{raft}:2377"},
        "addresses": [*addresses, *([address(raft, kind)] if kind else [])],
        **more,
    }


def nowhere(host: str, state: str = "inactive", *, lent: str = "") -> Any:
    """A host that is in no swarm."""
    return {
        "state": state,
        "cluster": None,
        "node": {"id": "", "hostname": host, "remote_managers": []},
        "state_directory": {"cluster_id": None, "node_id": None, "address": None},
        "addresses": [address(NEW[host]), *([address(lent, "temporary")] if lent else [])],
    }


def plan(infos: Any, own: str = "") -> ManagerMoveStep:
    """What is next for n1, to which the inventory may give an address of its own."""
    return phases.next_step(
        hosts.play(infos, variables={"n1": {"swarm_advertise_address": own}}, lost_managers=[]), "n1"
    )


def refused(infos: Any, own: str = "") -> str:
    with pytest.raises(Refused) as error:
        plan(infos, own)
    return str(error.value)


def ids(step: ManagerMoveStep) -> list[str]:
    return [node.id for node in step.former]


NODES = [node("n1", OLD["n1"]), node("n2", NEW["n2"]), node("n3", NEW["n3"])]
HEALTHY = {host: member(host, nodes=NODES) for host in ("n2", "n3")}


# -- another manager is there ----------------------------------------------------------------------------------------


@pytest.mark.parametrize("state", ["quorum_lost", "unsettled", "manager", "worker"])
def test_renumbered_manager_of_a_healthy_swarm(state: str) -> None:
    """It finds no quorum itself; or it still does, in the moment; or it was demoted by a run that died."""
    found = plan({**HEALTHY, "n1": member("n1", state, raft=OLD["n1"], nodes=NODES)})
    assert (found.cluster_id, found.old, found.own, ids(found)) == ("blue", OLD["n1"], NEW["n1"], ["id-n1"])
    assert (found.through, found.address, found.lend) == ("n2", f"{NEW['n2']}:2377", [])


@pytest.mark.parametrize(
    ("state", "raft", "unawaited"),
    [("quorum_lost", OLD["n1"], ["n1"]), ("quorum_lost", NEW["n1"], []), ("unsettled", OLD["n1"], [])],
    ids=["renumbered", "briefly cut off at its own address", "hanging engine"],
)
def test_only_a_manager_that_cannot_regain_the_quorum_is_not_waited_for(state, raft, unawaited) -> None:
    infos = {**HEALTHY, "n1": member("n1", state, raft=raft, nodes=NODES)}
    play = hosts.play(infos, task_results={"moving": {host: {"host": "n1"} for host in infos}}, lost_managers=[])
    assert phases.prepare(play).unawaited == unawaited


def test_manager_at_an_address_of_its_host_stays() -> None:
    for kind in ("permanent", "leased"):
        infos = {**HEALTHY, "n1": member("n1", raft="10.0.0.99", kind=kind, nodes=NODES)}
        assert not plan(infos).is_needed


def test_loan_that_was_left_behind_is_given_back() -> None:
    me = member("n1", nodes=NODES)
    me["addresses"].append(address(OLD["n1"], "temporary"))
    found = plan({**HEALTHY, "n1": me})
    assert (found.is_needed, found.old, found.through, found.is_there) == (True, OLD["n1"], "", True)


def test_former_node_that_was_left_behind_is_removed() -> None:
    """By a run that died after the join: the one that is down, and neither that of another host nor one that lives."""
    left = node("n1", OLD["n1"], id="id-before", state="down", role="worker", manager=None)
    others = [
        node("n2", OLD["n2"], id="id-namesake", state="down", role="worker", manager=None),
        node("n1", "10.0.0.50", id="id-twin", state="ready", role="worker", manager=None),
        node("n1", NEW["n3"], id="id-n3", state="down", role="worker", manager=None),
    ]
    me = member("n1", nodes=[*NODES[:2], left, *others])
    found = plan({**HEALTHY, "n3": member("n3", "daemon_down"), "n1": me})
    assert (found.is_needed, found.through, found.is_there, ids(found)) == (True, "", True, ["id-before"])


def test_host_that_has_left_joins() -> None:
    """Its former node advertises its host name, as long as it is not ready."""
    gone = {**NODES[0], "manager": None, "role": "worker", "state": "down", "id": "id-old"}
    nodes = [gone, *NODES[1:]]
    infos = {host: member(host, nodes=nodes) for host in ("n2", "n3")}
    found = plan({**infos, "n1": nowhere("n1", lent=OLD["n1"])})
    assert (found.is_there, found.old, ids(found)) == (False, OLD["n1"], ["id-old"])
    assert (found.cluster_id, found.own) == ("blue", NEW["n1"])
    ready = [{**gone, "state": "ready"}, *NODES[1:]]
    infos = {host: member(host, nodes=ready) for host in ("n2", "n3")}
    assert ids(plan({**infos, "n1": nowhere("n1")})) == []


def test_manager_of_another_swarm_is_no_help() -> None:
    stranger = {**HEALTHY["n2"], "cluster": {"id": "green"}}
    found = plan({"n2": stranger, "n1": member("n1", "quorum_lost", raft=OLD["n1"])})
    assert (found.through, found.lend) == ("", ["n1"])


# -- no other manager ------------------------------------------------------------------------------------------------


def alone(state: str = "manager", *, raft: str = OLD["n1"], **more: Any) -> Any:
    """The only manager of its swarm, which has a worker n2 that is down."""
    me = member("n1", state, raft=raft, nodes=[node("n1", raft), node("n2", state="down")], **more)
    me["state_directory"].update(role="manager", managers=[{"id": "id-n1", "address": f"{raft}:2377"}])
    return me


@pytest.mark.parametrize("state", ["manager", "error", "daemon_down", "locked"])
def test_the_only_manager_moves_alone(state: str) -> None:
    found = phases.plan(play({"n1": alone(state), "n3": nowhere("n3")}))
    assert (list(found.alone), found.moves) == (["n1"], [])


def test_a_manager_whose_swarm_was_restored_elsewhere_does_not_move_alone() -> None:
    found = phases.choose(play({**HEALTHY, "n1": alone()}))
    assert (found.alone, found.moves) == ({}, ["n1"])


def test_the_only_manager_stays_at_an_address_behind_nat() -> None:
    assert phases.plan(play({"n1": alone(forwarded_addresses=[OLD["n1"]])})).intent == ""


def test_a_manager_that_cannot_listen_rejoins_a_healthy_swarm() -> None:
    problems = [{"kind": "address", "message": "the listen address is gone", "remedy": ""}]
    assert plan({**HEALTHY, "n1": member("n1", "error", raft=OLD["n1"], start_problems=problems)}).through == "n2"


def test_managers_that_are_not_in_the_inventory() -> None:
    me = member("n1", raft=OLD["n1"], kind="temporary", nodes=NODES)
    task_results = refused({"n1": me, "n2": {"unreachable": True}})
    assert "n2 (10.0.0.22:2377, reachable), n3 (10.0.0.23:2377, reachable)" in task_results


def test_all_managers_were_renumbered() -> None:
    """Each is lent its old address, and the quorum comes back. A manager that is up at its own address needs none."""
    infos = {host: member(host, "quorum_lost", raft=OLD[host]) for host in ("n1", "n2")}
    infos["n3"] = member("n3", "quorum_lost")
    assert plan(infos).lend == ["n1", "n2"]


def test_quorum_that_is_lost_for_another_reason() -> None:
    infos = {"n1": member("n1", "quorum_lost", raft=OLD["n1"], kind="temporary"), "n2": {"unreachable": True}}
    assert "has no quorum" in refused(infos)


# -- what cannot be done ---------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("me", "words"),
    [
        ({"unreachable": True}, "the host cannot be reached"),
        ({"failed": True, "msg": "x"}, "its state could not be read"),
        (nowhere("n1", "daemon_down"), "its engine is down"),
        (member("n1", "locked"), "it is locked"),
        (member("n1", "error"), "state error"),
        (nowhere("n1"), "it is in no swarm, and no other manager"),
        ({**member("n1", "worker"), "addresses": [address(NEW["n1"])]}, "it is a worker"),
    ],
)
def test_obstacles(me: Any, words: str) -> None:
    assert words in refused({"n1": me, "n2": nowhere("n2")})


def test_no_address_to_join_with() -> None:
    infos = {**HEALTHY, "n1": member("n1", "quorum_lost", raft=OLD["n1"])}
    assert "Set its swarm_advertise_address to one of its fixed addresses" in refused(infos, "10.0.0.77")


@pytest.mark.parametrize(
    ("addresses", "wanted", "expected"),
    [
        ([address(NEW["n1"])], "", NEW["n1"]),
        ([address(NEW["n1"])], NEW["n1"], NEW["n1"]),
        ([address(NEW["n1"])], "10.0.0.99", ""),
        ([address(NEW["n1"]), address("192.168.1.1")], "", NEW["n1"]),
        ([address(NEW["n1"]), address("192.168.1.1")], "192.168.1.1", "192.168.1.1"),
        ([address("192.168.0.1"), address("192.168.1.1")], "", ""),
        ([address(NEW["n1"]), address("10.0.0.30")], "", ""),
        ([address(NEW["n1"], "leased")], "", ""),
        ([address(NEW["n1"], "leased")], NEW["n1"], ""),
        ([address(OLD["n1"], "temporary"), address(NEW["n1"])], "", NEW["n1"]),
        ([address("fe80::1"), address(NEW["n1"])], "", NEW["n1"]),
        ([], "", ""),
    ],
)
def test_own_address(addresses: Any, wanted: str, expected: str) -> None:
    assert (
        own_address(PartialHostInfo({"state": "manager", "addresses": addresses}), wanted=wanted, near=OLD["n1"])
        == expected
    )


# -- what is left ----------------------------------------------------------------------------------------------------


def test_traces() -> None:
    clean = {**HEALTHY, "n1": member("n1", nodes=[node("n1", NEW["n1"]), *NODES[1:]])}
    for info in clean.values():
        info["nodes"] = [node("n1", NEW["n1"]), *NODES[1:]]
    assert address_traces(play(clean).infos, OLD["n1"]) == []
    worker = {**nowhere("n2", "worker", lent=OLD["n1"])}
    worker["node"] = {**worker["node"], "remote_managers": [{"id": "x", "address": f"{OLD['n1']}:2377"}]}
    worker["state_directory"] = {"address": f"{OLD['n1']}:2377"}
    down = node("n1", address=OLD["n1"], state="down")
    infos = {"n1": member("n1", nodes=[NODES[0], down]), "n2": worker, "n3": {"unreachable": True}}
    assert address_traces(play(infos).infos, OLD["n1"]) == [
        "n1 lists node n1 (id-n1) in state ready with it",
        "n1 lists node n1 (id-n1) in state down with it",
        "n2 has it on an interface (temporary)",
        "n2 is known by it",
        "n2 looks for a manager at it",
    ]


# -- the phases ------------------------------------------------------------------------------------------------------


def play(infos: Any, **options: Any) -> Play:
    moving = {host: {"host": host} for host in options.get("hosts", ())}
    return hosts.play(infos, task_results={"moving": moving}, **{**hosts.defaults("move_manager"), **options})


def test_managers_at_foreign_addresses_are_found() -> None:
    lent = {**HEALTHY["n3"], "addresses": [address(NEW["n3"]), address(OLD["n3"], "temporary")]}
    infos = {
        "n1": member("n1", "quorum_lost", raft=OLD["n1"]),
        "n2": HEALTHY["n2"],
        "n3": lent,
        "n4": {"state": "inactive"},
    }
    found = phases.plan(play(infos))
    assert found.result_fields()["moves"] == ["n1", "n3"]
    assert f"will make n1 leave its swarm and join it again at {NEW['n1']} instead of {OLD['n1']}" in found.intent
    assert phases.plan(play(HEALTHY)).intent == ""
    assert phases.plan(play(HEALTHY, hosts=["n2"])).lines == [
        "n2 already has its Raft address, so there is nothing to do"
    ]


@pytest.mark.usefixtures("default_host_matching")
def test_hosts_that_cannot_move_are_refused() -> None:
    with pytest.raises(Refused, match="no such host is in the group swarm_managers"):
        phases.plan(play(HEALTHY, hosts=["n7"]))
    with pytest.raises(Refused, match="Could not move n1 to a new address: when another manager joins"):
        phases.plan(play(hosts.fragile(copy.deepcopy({**HEALTHY, "n1": member("n1", "quorum_lost", raft=OLD["n1"])}))))


def test_it_leaves_and_joins_through_another_manager() -> None:
    me = member("n1", "quorum_lost", raft=OLD["n1"], kind="temporary")
    found = phases.move(play({**HEALTHY, "n1": me}, hosts=["n1"])).result_fields()
    assert found["demote"] == "id-n1"
    assert found["joining"] == {"n1": {"rejoin": True, "replaces": ["id-n1"], "address": NEW["n1"]}}
    assert found["through"] == {"host": "n2", "cluster_id": "blue", "address": f"{NEW['n2']}:2377"}
    assert found["remove_addresses"] == {"n1": OLD["n1"]}
    moved = phases.move(play(HEALTHY, hosts=["n2"])).result_fields()
    assert (moved["demote"], moved["joining"], moved["remove_addresses"]) == ("", {}, {})


def test_what_an_interrupted_move_has_left_is_removed() -> None:
    left = node("n1", OLD["n1"], id="id-before", state="down", role="worker", manager=None)
    me = member("n1", nodes=[*NODES[1:], node("n1", NEW["n1"]), left])
    found = phases.move(play({**HEALTHY, "n1": me}, hosts=["n1"])).result_fields()
    assert found["joining"] == {"n1": {"rejoin": False, "replaces": ["id-before"], "address": ""}}
    assert (found["through"]["host"], found["demote"]) == ("n1", "")


def test_a_prefix_is_a_number() -> None:
    with pytest.raises(Refused, match="Name the interface as eth0 or eth0/32"):
        parse_interface("eth0/long")


@pytest.mark.usefixtures("default_host_matching")
def test_a_pattern_without_a_match_does_not_move_every_manager():
    with pytest.raises(Refused, match="matches no host"):
        phases.plan(play(HEALTHY, hosts=["n2:!n2"]))


def test_a_manager_does_not_leave_while_no_other_has_a_quorum():
    infos = {host: member(host, "quorum_lost", raft=old) for host, old in OLD.items()}
    with pytest.raises(Refused, match="no other manager has a quorum"):
        phases.move(play(infos, hosts=["n1"]))


def beside_another_swarm(monkeypatch, nodes):
    """n1 has left the swarm with these nodes, and a1 manages another."""
    monkeypatch.setitem(NEW, "a1", "10.0.0.91")
    infos = {host: member(host, nodes=nodes) for host in ("n2", "n3")}
    infos["n1"] = nowhere("n1")
    infos["a1"] = member("a1", nodes=[node("a1", NEW["a1"])], cluster={"id": "green"})
    infos["a1"]["state_directory"]["cluster_id"] = "green"
    return play(infos, hosts=["n1"])


def test_a_manager_that_has_left_joins_the_swarm_that_lists_it(monkeypatch):
    former = {**NODES[0], "manager": None, "role": "worker", "state": "down", "id": "id-old"}
    decided = str(phases.move(beside_another_swarm(monkeypatch, [former, *NODES[1:]])).result_fields())
    assert "id-old" in decided and "green" not in decided


def test_a_manager_that_none_of_several_swarms_lists_is_refused(monkeypatch):
    with pytest.raises(Refused, match="Limit the play"):
        phases.plan(beside_another_swarm(monkeypatch, NODES[1:]))
