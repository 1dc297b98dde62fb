# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.rejoin_manager import planner as rejoin_manager
from ansible_collections.quorate.swarm.tests.unit.hosts import (
    LOST,
    NODES,
    UNREACHABLE,
    fleet,
    fragile,
    ids,
    info,
    node,
    play,
    without,
)

Infos = dict[str, dict[str, Any]]
QUORUM = {"reachable": 3, "managers": 3, "can_lose": 1, "reasons": []}


def plan(infos: Infos, target: str = "m3", **options: Any) -> Plan:
    return rejoin_manager.plan(play(infos, **{"host": target, "even_if_healthy": False, **options}))


def joining(infos: Infos, target: str = "m3", **options: Any) -> dict[str, Any]:
    found: dict[str, Any] = plan(infos, target, **options).result_fields()["joining"][target]
    return found


# -- what is done ------------------------------------------------------------------------------------------------


def test_a_healthy_manager_is_left_alone() -> None:
    answer = plan(fleet())
    assert (answer.result_fields()["joining"], answer.pending_intent) == ({}, "")
    assert answer.lines == [
        "m3 is a reachable manager. To rejoin it anyway, add -e rejoin_manager_even_if_healthy=true"
    ]


def test_a_healthy_manager_is_rejoined_when_that_is_said() -> None:
    answer = plan(fleet(), even_if_healthy=True)
    assert ids(answer.result_fields()["demote"]) == ["id-m3"]
    assert answer.result_fields()["joining"] == {"m3": {"rejoin": True, "replaces": ["id-m3"], "address": "10.0.0.13"}}
    assert answer.result_fields()["through"] == {"host": "m1", "cluster_id": "blue", "address": "10.0.0.11:2377"}
    assert answer.result_fields()["reach"] == {"host": "10.0.0.11", "port": 2377}
    assert "m3 (it is a manager) will leave swarm blue" in answer.pending_intent


def test_it_does_not_leave_a_swarm_that_would_break_when_it_comes_back() -> None:
    with pytest.raises(Refused, match=r"Could not rejoin m3: when another manager joins .* Upgrade all managers"):
        plan(fragile(fleet()), even_if_healthy=True)
    assert plan(fragile(fleet())).result_fields()["joining"] == {}


def test_the_leader_is_rejoined_by_another_manager() -> None:
    assert plan(fleet(), "m1", even_if_healthy=True).result_fields()["through"]["host"] == "m2"


@pytest.mark.parametrize("state", ["daemon_down", "locked", "pending", "quorum_lost", "unsettled", "error"])
def test_a_manager_that_is_ill_leaves_and_joins(state: str) -> None:
    answer = plan(fleet([*without("m3"), node("m3", manager=LOST, state="down")], m3=info("m3", state)))
    assert ids(answer.result_fields()["demote"]) == answer.result_fields()["joining"]["m3"]["replaces"] == ["id-m3"]


def test_a_manager_that_the_others_do_not_reach_is_rejoined() -> None:
    assert joining(fleet([*without("m3"), node("m3", manager=LOST, state="down")]))["rejoin"]


def test_a_manager_that_was_removed_while_it_was_down() -> None:
    answer = plan(fleet(without("m3"), m3=info("m3", "quorum_lost")))
    assert answer.result_fields()["demote"] == []
    assert answer.result_fields()["joining"]["m3"] == {"rejoin": True, "replaces": [], "address": ""}


def test_a_host_that_was_installed_again_replaces_its_old_entry() -> None:
    old = node("old", host="m3", manager=LOST, state="down", labels={"zone": "c"})
    answer = plan(fleet([*without("m3"), old], m3=info("m3", "inactive")))
    assert ids(answer.result_fields()["demote"]) == answer.result_fields()["joining"]["m3"]["replaces"] == ["id-old"]
    assert "m3 (it is in no swarm) will join swarm blue as a manager" in answer.pending_intent


@pytest.mark.parametrize(
    "other",
    [
        node("old", host="m3", address="10.0.0.99", manager=None, role="worker"),
        node("old", host="m3", hostname="another"),
    ],
)
def test_an_entry_of_the_same_name_or_the_same_address_alone_is_not_the_host(other: dict[str, Any]) -> None:
    answer = plan(fleet([*without("m3"), other], m3=info("m3", "inactive")))
    assert (answer.result_fields()["demote"], answer.result_fields()["joining"]["m3"]["replaces"]) == ([], [])


def test_a_run_that_was_interrupted_goes_on() -> None:
    demoted = node("m3", role="worker", labels={"zone": "c"})
    worker = plan(fleet([*without("m3"), demoted], m3=info("m3", "worker"))).result_fields()
    assert (worker["demote"], worker["joining"]["m3"]["replaces"]) == ([], ["id-m3"])
    left = plan(fleet([*without("m3"), {**demoted, "state": "down"}], m3=info("m3", "inactive"))).result_fields()
    assert (left["demote"], left["joining"]["m3"]["replaces"]) == ([], ["id-m3"])


def test_a_run_that_was_interrupted_after_the_join_gives_the_labels_and_removes_the_former_node() -> None:
    old = node("old", host="m3", role="worker", state="down", labels={"zone": "c"})
    nodes = [*without("m3"), node("m3"), old]
    answer = plan(fleet(nodes))
    assert (answer.result_fields()["demote"], answer.result_fields()["joining"]["m3"]) == (
        [],
        {"rejoin": False, "replaces": ["id-old"], "address": "10.0.0.13"},
    )
    assert "its former nodes are still listed: m3 (id-old)" in answer.lines[0]
    # the same, where it is said to be done all over
    again = plan(fleet(nodes), even_if_healthy=True).result_fields()
    assert (ids(again["demote"]), again["joining"]["m3"]["replaces"]) == (["id-m3"], ["id-m3", "id-old"])


def test_former_nodes_are_demoted_first_and_the_newest_manager_has_the_say_after_the_present_one() -> None:
    old = node("old", host="m3", manager=LOST, labels={"zone": "x"}, state="down")
    older = node("older", host="m3", role="worker", version=99, state="down")
    answer = plan(fleet([*NODES, older, old]), even_if_healthy=True).result_fields()
    assert ids(answer["demote"]) == ["id-old", "id-m3"]
    assert answer["joining"]["m3"]["replaces"] == ["id-m3", "id-old", "id-older"]


def test_a_moved_manager_is_rejoined_at_its_new_address() -> None:
    moved = info("m3", "quorum_lost", addresses=[{"address": "10.0.9.9", "kind": "permanent"}])
    infos = fleet([*without("m3"), node("m3", manager=LOST, state="down")], m3=moved)
    new = {"m3": {"ansible_host": "10.0.9.9"}}
    answer = rejoin_manager.plan(play(infos, variables=new, host="m3", even_if_healthy=False)).result_fields()
    assert (ids(answer["demote"]), answer["joining"]["m3"]["address"]) == (["id-m3"], "")
    new["m3"]["swarm_advertise_address"] = "10.0.9.9"
    answer = rejoin_manager.plan(play(infos, variables=new, host="m3", even_if_healthy=False)).result_fields()
    assert answer["joining"]["m3"]["address"] == "10.0.9.9"


def test_of_two_swarms_the_one_that_knows_the_host_is_meant() -> None:
    old = node("old", host="m3", manager=LOST, state="down")
    infos = fleet(
        m1=info("m1", nodes=[node("m1"), old]),
        m2=info("m2", of="red", nodes=[node("m2")]),
        m3=info("m3", "inactive"),
    )
    assert plan(infos).result_fields()["through"]["host"] == "m1"


# -- what is refused ---------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("infos", "words"),
    [
        (fleet(m3={}), "it is not a host of this play"),
        (fleet(m3=UNREACHABLE), "the host cannot be reached, and only"),
        (fleet(m3={"failed": True, "msg": "no docker"}), "could not be read (no docker)"),
        (fleet(m3=info("m3", node={"id": "id-m2"})), "node ID id-m2 is used by more than one host (m2, m3)"),
        (
            fleet(m3=info("m3", "daemon_down", state_directory={"node_id": "id-m2", "cluster_id": "blue"})),
            "node ID id-m2 is used by more than one host (m2, m3)",
        ),
        (fleet(m2=info("m2", nodes=without("m1"))), "there are two swarms of this cluster ID"),
        (
            fleet(m3=info("m3", "quorum_lost", of="red")),
            "no other manager of swarm red, to which it belongs, has a quorum",
        ),
        (
            fleet(m1=info("m1", "quorum_lost"), m2=UNREACHABLE),
            "(m1: the quorum is lost; m2: the host cannot be reached). If the quorum is lost",
        ),
        (
            fleet(
                m1=info("m1", nodes=[node("m1")]),
                m2=info("m2", of="red", nodes=[node("m2")]),
                m3=info("m3", "inactive"),
            ),
            "in 2 swarms (blue, red), and none of them knows it",
        ),
    ],
)
def test_it_refuses(infos: Infos, words: str) -> None:
    with pytest.raises(Refused) as refused:
        plan({host: found for host, found in infos.items() if found}, even_if_healthy=True)
    assert words in str(refused.value)


def test_a_quorum_that_would_not_hold_is_refused_with_the_numbers() -> None:
    nodes = [node("m1"), node("m2"), node("m3", manager=LOST, state="down"), node("w1", role="worker")]
    with pytest.raises(Refused, match=r"without m2 \(id-m2\), 1 of 2 managers are reachable, 2 are needed"):
        plan(fleet(nodes, m3=UNREACHABLE), "m2", even_if_healthy=True)


@pytest.mark.parametrize("reachability", ["reachable", "unreachable"])
def test_a_copied_state_directory_is_recognised_by_the_address(reachability: str) -> None:
    """m4 has the identity of m3, which is another host: one that answers, or one that the inventory knows."""
    copied = info("m4", "quorum_lost", state_directory={"node_id": "id-m3", "cluster_id": "blue"})
    manager = {**LOST, "reachability": reachability}
    infos = fleet([*without("m3"), node("m3", manager=manager)], m3=UNREACHABLE, m4=copied)
    with pytest.raises(Refused, match="node ID id-m3 on m4 is that of m3: its state directory was copied"):
        plan(infos, "m4")
    del infos["m3"]
    if reachability == "reachable":
        with pytest.raises(Refused, match="is that of 10.0.0.13"):
            plan(infos, "m4")
    else:
        assert joining(infos, "m4")["rejoin"]


# -- what comes after --------------------------------------------------------------------------------------------


def after(nodes: list[dict[str, Any]], now: dict[str, Any], **task_results: dict[str, Any]) -> Any:
    """The play when m3 has tried to join, and the managers have these nodes."""
    decided = {"through": {"host": "m1"}}
    end = info("m1", nodes=nodes, quorum=QUORUM)
    results = {"plan": {"m1": decided}, "now": {"m1": end, "m3": now}, "end": {"m1": end}, "joined": {}, **task_results}
    return play(fleet(), task_results=results, host="m3")


def test_a_host_that_has_joined_is_reported() -> None:
    done = after([*without("m3"), node("new", host="m3")], info("m3", node={"id": "id-new"}))
    assert rejoin_manager.finish(done).result_fields() == {"host": "m1", "nodes": [], "release": ""}
    answer = rejoin_manager.report(done)
    assert answer.lines == ["m3 is a reachable manager", "3 of 3 managers reachable, 1 may fail"]


def test_a_host_that_was_demoted_and_has_not_left_is_made_a_manager_again() -> None:
    failed = {"m3": {"failed": True, "msg": "Could not leave: the disk is full."}}
    tried = after([*without("m3"), node("m3", role="worker")], info("m3", "worker"), joined=failed)
    assert rejoin_manager.finish(tried).result_fields()["nodes"] == [
        {"id": "id-m3", "name": "m3 (id-m3)", "role": "manager"}
    ]
    (problem,) = rejoin_manager.report(after(NODES, info("m3"), joined=failed)).failures
    assert problem == "Could not rejoin m3: Could not leave: the disk is full. It is a manager again, as before."


@pytest.mark.parametrize("now", [info("m3", "inactive"), UNREACHABLE])
def test_a_host_that_has_left_and_not_joined_is_out_of_the_quorum(now: dict[str, Any]) -> None:
    tried = after([*without("m3"), node("m3", role="worker")], now, joined={"m3": UNREACHABLE})
    assert rejoin_manager.finish(tried).result_fields()["nodes"] == []
    (problem,) = rejoin_manager.report(tried).failures
    assert "Failed to connect to the host via ssh. It is out of the quorum. Fix the cause" in problem
