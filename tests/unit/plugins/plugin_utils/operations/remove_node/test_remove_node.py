# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.remove_node import planner as remove_node
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service
from ansible_collections.quorate.swarm.tests.unit.hosts import (
    LOST,
    NODES,
    UNREACHABLE,
    fleet,
    ids,
    info,
    node,
    play,
    without,
)
from ansible_collections.quorate.swarm.tests.unit.workloads import running, with_workloads

Infos = dict[str, dict[str, Any]]
QUORUM = {"reachable": 2, "managers": 2, "can_lose": 0, "reasons": []}
M3 = {"id": "id-m3", "name": "m3 (id-m3)", "role": "manager", "availability": "active"}


def plan(infos: Infos, name: str, *, force: bool = False) -> dict[str, Any]:
    return remove_node.plan(play(infos, node=name, drain=True, force=force)).result_fields()


@pytest.mark.parametrize("name", ["m3", "id-m3"])
def test_a_manager_that_can_be_reached_has_to_leave(name: str) -> None:
    decided = plan(fleet(), name)
    assert decided.pop("pending_intent").startswith(
        "m3 will be removed from swarm blue. It will be drained and demoted first. Its host will leave"
    )
    assert decided.pop("handover")["host"] == "m3"
    assert len(decided.pop("labels")) == 1
    assert decided == {
        "shared_volumes": [],
        "engine_is_down": False,
        **{"through": "m1", "name": "m3", "host": "m3", "cluster_id": "blue"},
        **{"nodes": [M3], "drain": [M3], "demote": [M3]},
    }


def test_it_is_said_what_would_be_done() -> None:
    answer = remove_node.plan(play(fleet(w1=info("w1", "worker")), node="w1", drain=True, force=False))
    assert answer.pending_intent == (
        "w1 will be removed from swarm blue. It will be drained first. Its host will leave the swarm (it is a worker)."
    )


def test_a_node_is_removed_by_another_manager() -> None:
    assert plan(fleet(), "m1")["through"] == "m2"


@pytest.mark.parametrize("name", ["w1", "id-w1"])
def test_a_worker_that_is_no_host_of_the_inventory_is_removed_by_force(name: str) -> None:
    with pytest.raises(Refused, match="it is ready, but matches no reachable host"):
        plan(fleet(), name)
    decided = plan(fleet(), name, force=True)
    assert (ids(decided["nodes"]), decided["demote"], decided["host"]) == (["id-w1"], [], "")


def test_a_host_that_cannot_be_reached_is_found_by_its_addresses() -> None:
    gone = node("m3", hostname="named-otherwise", state="down", manager=LOST)
    decided = plan(fleet([*without("m3"), gone], m3=UNREACHABLE), "m3")
    assert (ids(decided["demote"]), decided["drain"], decided["host"]) == (["id-m3"], [], "")


def test_a_host_is_meant_by_its_node_and_not_by_the_name_of_an_old_one() -> None:
    infos = fleet([*NODES, node("old", host="m3", role="worker", state="down")])
    assert ids(plan(infos, "m3")["nodes"]) == ["id-m3"]


def test_what_is_gone_is_gone() -> None:
    assert plan(fleet(without("m3"), m3=info("m3", "inactive")), "m3")["cluster_id"] == ""
    assert plan(fleet(), "nobody")["cluster_id"] == ""


LOST_M3 = node("m3", state="down", manager=LOST)


@pytest.mark.parametrize("answer", [UNREACHABLE, info("m3", "inactive")], ids=["lost", "reinstalled"])
def test_a_lost_manager_with_another_name_and_address_does_not_count_as_removed(answer: dict[str, Any]) -> None:
    infos = fleet([*without("m3"), LOST_M3], m9=answer)
    del infos["m3"]
    with pytest.raises(Refused, match=r"m3 \(id-m3\).*remove_node_node"):
        plan(infos, "m9")


@pytest.mark.parametrize("name", ["m9", "id-m9", "retired"])
@pytest.mark.parametrize("answer", [UNREACHABLE, info("m9", "inactive")])
def test_a_rerun_passes_beside_other_lost_nodes_and_names_them(name: str, answer: dict[str, Any]) -> None:
    nodes = [*without("m3"), LOST_M3, node("w7", role="worker", state="down")]
    decided = remove_node.plan(play(fleet(nodes, m3=UNREACHABLE, m9=answer), node=name))
    assert not decided.nodes
    assert "WARNING" in decided.lines[-1] and "m3 (id-m3), w7 (id-w7)" in decided.lines[-1]


def test_a_rerun_in_a_healthy_swarm_does_not_warn() -> None:
    decided = remove_node.plan(play(fleet(m9=UNREACHABLE), node="m9"))
    assert decided.lines == ["No swarm of this play has a node m9"]


@pytest.mark.parametrize("name", ["node/m3", "m2,m3"])
def test_what_cannot_be_the_name_of_a_node_is_refused(name: str) -> None:
    with pytest.raises(Refused, match="not the name of one node"):
        plan(fleet(), name)


def test_a_node_that_was_removed_without_its_knowledge_still_leaves() -> None:
    decided = plan(fleet(NODES[:3], w1=info("w1", "worker")), "w1")
    assert (decided["nodes"], decided["host"], decided["through"]) == ([], "w1", "m1")


@pytest.mark.parametrize(
    ("infos", "words"),
    [
        ({"m3": info("m3")}, "no other manager of its swarm blue has a quorum (there is no other host)"),
        ({"m3": info("m3", "quorum_lost")}, "no manager has a quorum (m3: the quorum is lost)"),
        (fleet(m2=info("m2", node={"id": "id-m1"})), "is used by more than one host"),
        (
            fleet([node("m1"), node("m2", manager=LOST, state="down"), node("m3")], m2=UNREACHABLE),
            "without m3 (id-m3), 1 of 2 managers are reachable, 2 are needed",
        ),
        (
            fleet(
                [*without("m3"), *(node(name, host="m3", role="worker") for name in ("old", "older"))], m3=UNREACHABLE
            ),
            "it is the name of 2 nodes: m3 (id-old), worker, ready, m3 (id-older), worker, ready. Name one by its ID",
        ),
    ],
)
def test_it_refuses(infos: Infos, words: str) -> None:
    with pytest.raises(Refused) as refused:
        plan(infos, "m3")
    assert words in str(refused.value)


# -- what comes after --------------------------------------------------------------------------------------------


def after(nodes: list[dict[str, Any]], now: dict[str, Any], **task_results: dict[str, Any]) -> Play:
    """The play when m3 was told to leave, and the managers have these nodes."""
    decided = {"through": "m1", "cluster_id": "blue", "name": "m3", "host": "m3", "nodes": [M3]}
    end = info("m1", nodes=nodes, quorum=QUORUM)
    results = {"plan": {"m1": decided}, "now": {"m3": now}, "end": {"m1": end}, "left": {}, **task_results}
    return play(fleet(), task_results=results, node="m3", drain=True, force=False)


@pytest.mark.parametrize("now", [info("m3", "inactive"), UNREACHABLE])
def test_a_node_that_has_left_is_removed(now: dict[str, Any]) -> None:
    done = after(without("m3"), now)
    assert remove_node.finish(done).result_fields() == {
        "host": "m1",
        "nodes": [{"id": "id-m3", "name": "m3 (id-m3)", "state": "absent", "force": False}],
    }
    answer = remove_node.report(done)
    assert answer.lines == ["m3 (id-m3) was removed", "2 of 2 managers reachable, 0 may fail"]
    assert answer.verdict == ["m3 was removed from swarm blue. 2 of 2 managers reachable, 0 may fail."]


def test_a_node_that_could_not_leave_gets_back_what_it_had() -> None:
    failed = {"m3": {"failed": True, "msg": "Could not leave: the disk is full."}}
    tried = after(NODES, info("m3", "worker"), left=failed)
    assert remove_node.finish(tried).result_fields()["nodes"] == [M3]
    assert remove_node.report(tried).failures == [
        "Could not remove m3: Could not leave: the disk is full. It has its previous role and availability."
    ]


def test_a_node_that_stays_in_the_list_is_removed_by_the_next_run() -> None:
    item = {"failed": True, "msg": "Could not remove m3: it is ready, not down."}
    failed = {"failed": True, "msg": "One or more items failed", "results": [{}, item]}
    (problem,) = remove_node.report(
        after([*without("m3"), node("m3", role="worker")], {}, changed={"m1": failed})
    ).failures
    assert "it is ready, not down. Fix the cause, and run again" in problem


def test_without_a_drain_a_running_node_still_has_to_be_reachable():
    decided = remove_node.plan(play(fleet(), node="m3", drain=False, force=False)).result_fields()
    assert (decided["drain"], decided["demote"]) == ([], [M3])
    with pytest.raises(Refused, match="remove_node_force"):
        remove_node.plan(play(fleet(m3=UNREACHABLE), node="m3", drain=False, force=False))


def test_the_only_node_that_can_run_a_service_is_not_drained():
    infos = with_workloads(fleet(), [api_service("proxy", "node.id==id-w1")], running("proxy", "w1"))
    with pytest.raises(Refused, match="remove_node_allow_stranded"):
        plan(infos, "w1", force=True)


def test_a_host_outside_the_limit_does_not_count_as_removed() -> None:
    limited = play(fleet(), node="worker1", drain=True, force=False)
    limited.groups["all"] = [*limited.hosts, "worker1"]
    with pytest.raises(Refused, match=r"not in this run.*w1"):
        remove_node.plan(limited)
