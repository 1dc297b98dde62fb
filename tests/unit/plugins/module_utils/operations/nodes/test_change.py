# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
import requests.exceptions

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, TimedOut, Unsettled
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes import change as module
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.change import hand_over
from ansible_collections.quorate.swarm.tests.unit.fake_engine import (
    NO_LEADER,
    FakeApi,
    FakeSwarm,
    Request,
    api_node,
    in_turn,
    managers,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

HANG = requests.exceptions.ReadTimeout("Read timed out.")


@pytest.fixture(autouse=True)
def time_of_the_test(clock: Clock, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module.time, "monotonic", clock.time)


def node_of(swarm: FakeSwarm, name: str) -> Node:
    return Node.from_api(swarm.nodes[f"id-{name}"])


def change(swarm: FakeSwarm, name: str, **changes: Any) -> None:
    module.change_node(Engine(), node_of(swarm, name), **changes, timeout=10)


# -- a node ------------------------------------------------------------------------------------------------------


def test_a_promotion_is_waited_for(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm([*managers(3), api_node("w1")], lag=3).install(api)
    change(swarm, "w1", role="manager")
    assert swarm.nodes["id-w1"]["ManagerStatus"]["Reachability"] == "reachable"
    assert len(clock.pauses) == 3


def test_everything_is_written_at_once(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm(managers(3), lag=0).install(api)
    change(swarm, "m3", role="worker", availability="drain", labels={"zone": "a"})
    (request,) = api.asked("POST")
    assert request.body == {"Role": "worker", "Availability": "drain", "Labels": {"zone": "a"}}


def test_without_a_role_nothing_is_waited_for(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm(managers(3)).install(api)
    change(swarm, "m3", availability="drain")
    assert not any(request.path == "/nodes" for request in api.requests)


def test_an_election_during_a_demotion_is_waited_out(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm(managers(3), lag=0).install(api)
    listing = api.answers["/nodes"]
    api.answers["/nodes"] = in_turn(HANG, [500, {"message": NO_LEADER}], listing)
    change(swarm, "m1", role="worker")
    assert "ManagerStatus" not in swarm.nodes["id-m1"]


def test_a_promotion_that_does_not_come_true_says_what_is_instead(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm([*managers(3), api_node("w1")]).install(api)
    swarm.obedient = False
    with pytest.raises(
        TimedOut, match=r"confirm the change of w1 \(id-w1\) .*'outside'.*Check the engine's journal on w1"
    ):
        change(swarm, "w1", role="manager")


def test_a_manager_is_demoted_before_it_is_removed(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm(managers(3, state="down", reachability="unreachable")).install(api)
    module.remove_node(Engine(), node_of(swarm, "m3"), demote=True, force=False, timeout=10)
    assert sorted(swarm.nodes) == ["id-m1", "id-m2"]
    assert [request.params["force"] for request in api.asked("DELETE")] == ["false"]


def test_a_worker_is_removed_as_it_is(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm([*managers(3), api_node("w1")]).install(api)
    module.remove_node(Engine(), node_of(swarm, "w1"), demote=False, force=True, timeout=10)
    assert "id-w1" not in swarm.nodes
    assert api.asked("POST") == []


# -- handing the leadership over ---------------------------------------------------------------------------------


def roles_written(api: FakeApi) -> list[tuple[str, str]]:
    """Every role that was written, with the node."""
    return [(request.path.split("/")[2], request.body["Role"]) for request in api.asked("POST")]


def test_the_leader_becomes_a_follower(api: FakeApi) -> None:
    swarm = FakeSwarm([*managers(3), api_node("w1")], this="m2").install(api)
    hand_over(Engine(), node_of(swarm, "m1"), timeout=60)
    assert roles_written(api) == [("id-m1", "worker"), ("id-m1", "manager")]
    assert swarm.nodes["id-m2"]["ManagerStatus"]["Leader"] is True
    assert swarm.nodes["id-m1"]["ManagerStatus"]["Reachability"] == "reachable"


def test_it_is_not_promoted_before_it_has_been_a_ready_worker_for_a_while(api: FakeApi, clock: Clock) -> None:
    swarm = FakeSwarm(managers(3), this="m2", lag=0).install(api)
    written: list[float] = []

    def update(request: Request) -> list[Any]:
        written.append(clock.now)
        return swarm.update(request)

    api.answers["POST /nodes/id-m1/update"] = update
    hand_over(Engine(), node_of(swarm, "m1"), timeout=60)
    assert written[1] - written[0] >= 3


def test_nothing_happens_when_it_does_not_lead(api: FakeApi) -> None:
    swarm = FakeSwarm(managers(3), this="m1").install(api)
    hand_over(Engine(), node_of(swarm, "m2"), timeout=60)
    assert roles_written(api) == []


@pytest.mark.parametrize(
    ("nodes", "this", "node", "words"),
    [
        (managers(3), "m1", "m1", "Run this on another manager"),
        (managers(3, reachability="unreachable"), "m2", "m1", "1 of 2 managers are reachable, 2 are needed"),
        ([*managers(3), api_node("w1")], "m2", "w1", "it is not a manager of this swarm"),
    ],
)
def test_refused(api: FakeApi, nodes: list[dict[str, Any]], this: str, node: str, words: str) -> None:
    swarm = FakeSwarm(nodes, this=this).install(api)
    with pytest.raises(Refused, match=words):
        hand_over(Engine(), node_of(swarm, node), timeout=60)
    assert roles_written(api) == []


def test_an_unsettled_swarm_is_left_alone(api: FakeApi) -> None:
    swarm = FakeSwarm([*managers(3), api_node("w1", state="unknown")], this="m2").install(api)
    with pytest.raises(Unsettled, match="w1"):
        hand_over(Engine(), node_of(swarm, "m1"), timeout=10)
    assert roles_written(api) == []


def test_it_is_promoted_again_when_no_other_leader_comes(api: FakeApi) -> None:
    swarm = FakeSwarm(managers(3), this="m2").install(api)
    swarm.obedient = False
    with pytest.raises(Unsettled, match="leader, ready, no other leader'; and it was promoted again"):
        hand_over(Engine(), node_of(swarm, "m1"), timeout=10)
    assert roles_written(api) == [("id-m1", "worker"), ("id-m1", "manager")]


def test_what_to_do_is_said_when_it_cannot_be_promoted_again(api: FakeApi) -> None:
    swarm = FakeSwarm(managers(3), this="m2").install(api)
    hang = requests.exceptions.ReadTimeout("Read timed out.")

    def update(request: Request) -> list[Any]:
        if request.body["Role"] == "manager":
            raise hang
        return swarm.update(request)

    api.answers["POST /nodes/id-m1/update"] = update
    with pytest.raises(Unsettled, match="could not be promoted again: .*docker node promote id-m1") as caught:
        hand_over(Engine(), node_of(swarm, "m1"), timeout=10)
    assert caught.value.details["node_id"] == "id-m1"


def test_a_removal_fails_if_the_node_stays_in_the_list(api):
    swarm = FakeSwarm([*managers(3), api_node("w1")]).install(api)
    api.answers["DELETE /nodes/id-w1"] = [200, {}]
    with pytest.raises(TimedOut, match="confirm the change of w1"):
        module.remove_node(Engine(), node_of(swarm, "w1"), demote=False, force=True, timeout=10)
