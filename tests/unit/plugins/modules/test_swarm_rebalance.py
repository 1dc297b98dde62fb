# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import collections
import random
from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.scaled_label import SCALED
from ansible_collections.quorate.swarm.plugins.modules import swarm_rebalance
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.fake_engine import (
    FakeApi,
    FakeSwarm,
    api_node,
    api_service,
    api_task,
    managers,
    recorded,
)
from ansible_collections.quorate.swarm.tests.unit.fake_services import FakeServices
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

UNEVEN = {"m1": 3, "w1": 0, "w2": 3}
EVEN = {"m1": 2, "w1": 2, "w2": 2}
METHODS = ("force_update", "scale")


@pytest.fixture(autouse=True)
def no_wait(clock: Clock) -> None:
    """Let time not pass."""


@pytest.fixture
def warnings(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """What a run has warned of."""
    texts: list[str] = []
    monkeypatch.setattr(AnsibleModule, "warn", lambda dummy, text: texts.append(text))
    return texts


@pytest.fixture
def swarm(api: FakeApi) -> FakeSwarm:
    return FakeSwarm([*managers(1), api_node("w1"), api_node("w2")]).install(api)


def tasks_of(service: str, counts: dict[str, int]) -> list[dict[str, Any]]:
    return [api_task(service, node, slot=index) for node, count in counts.items() for index in range(count)]


@pytest.fixture
def services(api: FakeApi, swarm: FakeSwarm) -> FakeServices:
    """An uneven service, one that is even, and a global one."""
    listed = [
        api_service("web", replicas=6, labels={"tier": "front"}, update="completed"),
        api_service("api", replicas=3, labels={"tier": "front"}),
        api_service("agent", mode={"Global": {}}),
    ]
    each = {"m1": 1, "w1": 1, "w2": 1}
    tasks = [*tasks_of("web", UNEVEN), *tasks_of("api", each), *tasks_of("agent", each)]
    return FakeServices(swarm, listed, tasks).install(api)


def writes(api: FakeApi) -> list[str]:
    return [request.path for request in api.asked("POST")]


def outcomes(result: dict[str, Any]) -> dict[str, str]:
    return {entry["name"]: entry["outcome"] for entry in result["services"]}


@pytest.mark.parametrize("method", METHODS)
def test_cycle(api: FakeApi, run_module: RunModule, services: FakeServices, method: str) -> None:
    options: dict[str, Any] = {"services": ["*"], "method": method}
    planned = run_module(swarm_rebalance.main, check=True, diff=True, **options)
    assert planned["changed"]
    assert outcomes(planned) == {"agent": "global", "api": "even", "web": "rebalanced"}
    assert (planned["diff"]["before"]["web"], planned["diff"]["after"]["web"]) == (UNEVEN, EVEN)
    assert writes(api) == []

    done = run_module(swarm_rebalance.main, diff=True, **options)
    assert (done["changed"], done["services"], done["diff"]) == (True, planned["services"], planned["diff"])
    (web,) = (entry for entry in done["services"] if entry["name"] == "web")
    assert (web["moves"], web["before"], web["after"]) == (2, UNEVEN, EVEN)
    assert services.held("web") == EVEN
    written = writes(api)
    assert set(written) == {"/services/id-web/update"}

    again = run_module(swarm_rebalance.main, diff=True, **options)
    assert again["changed"] is False
    assert again["diff"]["before"] == again["diff"]["after"]
    assert outcomes(again) == {"agent": "global", "api": "even", "web": "even"}
    assert writes(api) == written


def test_a_forced_update_writes_the_whole_service_once(
    api: FakeApi, run_module: RunModule, services: FakeServices
) -> None:
    before = services.services["id-web"]["Spec"]
    run_module(swarm_rebalance.main, services=["web"])
    (request,) = api.asked("POST")
    assert request.body == {**before, "TaskTemplate": {**before["TaskTemplate"], "ForceUpdate": 1}}
    assert all(task["Spec"]["ForceUpdate"] == 1 for task in services.tasks if task["ServiceID"] == "id-web")


@pytest.mark.parametrize(("method", "told"), [("force_update", 1), ("scale", 0)])
def test_an_image_without_a_digest_is_told(
    api: FakeApi, run_module: RunModule, services: FakeServices, warnings: list[str], method: str, told: int
) -> None:
    services.services["id-web"]["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] = "web:1"
    services.install_image(api, "web:1")
    run_module(swarm_rebalance.main, services=["web"], method=method, check=True)
    assert [text.partition(",")[0] for text in warnings] == ["service web: its image web:1 has no digest"] * told


def test_scaling_restarts_only_what_moves(api: FakeApi, run_module: RunModule, services: FakeServices) -> None:
    before = {task["ID"] for task in services.tasks if task["ServiceID"] == "id-web"}
    spec = services.services["id-web"]["Spec"]
    run_module(swarm_rebalance.main, services=["web"], method="scale")
    up, down = api.asked("POST")
    assert (up.body["Mode"]["Replicated"]["Replicas"], up.body["Labels"][SCALED]) == (8, "6/8")
    assert down.body == services.services["id-web"]["Spec"] == spec
    assert len(before & {task["ID"] for task in services.tasks}) == 4


def test_by_label(run_module: RunModule, services: FakeServices) -> None:
    result = run_module(swarm_rebalance.main, labels=["tier=front"], check=True)
    assert outcomes(result) == {"api": "even", "web": "rebalanced"}


def test_services_must_be_named(run_module: RunModule, services: FakeServices) -> None:
    assert "or labels" in run_module(swarm_rebalance.main)["msg"]


@pytest.mark.parametrize("check", [True, False])
def test_a_name_of_no_service(api: FakeApi, run_module: RunModule, services: FakeServices, check: bool) -> None:
    result = run_module(swarm_rebalance.main, services=["web", "shop"], check=check)
    assert (result["error"], result["changed"], writes(api)) == ("refused", False, [])


def test_few_moves_are_not_worth_it(api: FakeApi, run_module: RunModule, services: FakeServices) -> None:
    result = run_module(swarm_rebalance.main, services=["web"], minimum_moves=3)
    assert (result["changed"], outcomes(result), writes(api)) == (False, {"web": "uneven"}, [])
    assert run_module(swarm_rebalance.main, services=["web"], minimum_moves=2)["changed"]


def test_somebody_else_is_faster(api: FakeApi, run_module: RunModule, services: FakeServices) -> None:
    services.conflicts = 2
    assert outcomes(run_module(swarm_rebalance.main, services=["web"])) == {"web": "rebalanced"}
    assert len(writes(api)) == 3


@pytest.mark.parametrize(("action", "state"), [("pause", "paused"), ("rollback", "rollback completed")])
def test_it_stops_at_a_failed_update(
    api: FakeApi, run_module: RunModule, services: FakeServices, action: str, state: str
) -> None:
    services.services["id-web"]["Spec"]["UpdateConfig"]["FailureAction"] = action
    services.services["id-zoo"] = api_service("zoo", replicas=6)
    services.tasks.extend(tasks_of("zoo", UNEVEN))
    services.install(api)
    services.failing = "No such image: web@sha256:0"
    result = run_module(swarm_rebalance.main, services=["*"], diff=True)
    assert (result["failed"], result["error"], result["changed"]) == (True, "update_failed", True)
    assert f"rebalance service web: its update is {state}: update paused due to failure" in result["msg"]
    assert "No such image: web@sha256:0" in result["msg"]
    assert result["error_details"]["service"] == "web"
    assert outcomes(result) == {"agent": "global", "api": "even", "web": "failed"}
    assert result["services"][-1]["after"] is None
    assert set(writes(api)) == {"/services/id-web/update"}


def test_one_whose_last_update_failed_is_left_alone(
    api: FakeApi, run_module: RunModule, services: FakeServices, warnings: list[str]
) -> None:
    services.services["id-web"]["UpdateStatus"]["State"] = "paused"
    result = run_module(swarm_rebalance.main, services=["web"])
    assert (outcomes(result), result["changed"], writes(api)) == ({"web": "paused"}, False, [])
    assert warnings == ["service web is skipped: its last update is paused"]


def test_one_without_progress(api: FakeApi, run_module: RunModule, services: FakeServices, clock: Clock) -> None:
    services.stuck = True
    result = run_module(swarm_rebalance.main, services=["web"], wait_timeout=30)
    assert (result["error"], outcomes(result)) == ("timed_out", {"web": "failed"})
    assert "0 of 6 tasks ready, 6 others, update updating" in result["msg"]
    assert sum(clock.pauses) < 60


def test_an_image_that_cannot_be_pulled_is_named(run_module: RunModule, services: FakeServices) -> None:
    services.stuck, services.failing = True, "dial tcp: lookup registry.example: no such host"
    result = run_module(swarm_rebalance.main, services=["web"], wait_timeout=30)
    assert (result["error"], outcomes(result)) == ("timed_out", {"web": "failed"})
    assert f"tasks with the image web@sha256:0 do not start: {services.failing}" in result["msg"]


def test_one_that_cannot_be_scaled_up_is_scaled_back(
    api: FakeApi, run_module: RunModule, services: FakeServices
) -> None:
    services.stuck = True
    spec = services.services["id-web"]["Spec"]
    result = run_module(swarm_rebalance.main, services=["web"], method="scale", wait_timeout=5)
    assert (result["error"], outcomes(result)) == ("timed_out", {"web": "failed"})
    assert services.services["id-web"]["Spec"] == spec


@pytest.mark.parametrize("method", METHODS)
def test_a_run_that_was_killed_while_it_had_scaled_up(
    api: FakeApi, run_module: RunModule, services: FakeServices, method: str, warnings: list[str]
) -> None:
    web = services.services["id-web"]
    web["Spec"]["Mode"] = {"Replicated": {"Replicas": 8}}
    web["Spec"]["Labels"][SCALED] = "6/8"
    services.tasks.extend(api_task("web", "w1", slot=50 + index) for index in range(2))
    planned = run_module(swarm_rebalance.main, services=["web"], method=method, check=True)
    assert (planned["changed"], writes(api)) == (True, [])
    result = run_module(swarm_rebalance.main, services=["web"], method=method)
    assert (result["changed"], outcomes(result)) == (True, {"web": "even"})
    assert "an interrupted run left it scaled up" in warnings[0]
    assert (services.held("web"), web["Spec"]["Labels"]) == (EVEN, {"tier": "front"})


def test_one_that_the_scheduler_leaves_uneven(
    run_module: RunModule, services: FakeServices, warnings: list[str]
) -> None:
    services.favourite = "m1"
    result = run_module(swarm_rebalance.main, services=["web"])
    assert (result["changed"], outcomes(result)) == (True, {"web": "still_uneven"})
    assert "the scheduler has put 4 of its tasks in the wrong place again" in warnings[-1]


@pytest.mark.parametrize("check", [True, False])
@pytest.mark.parametrize("state", ["unknown", "disconnected"])
def test_refused_while_a_node_is_in_doubt(
    api: FakeApi, run_module: RunModule, services: FakeServices, state: str, check: bool, clock: Clock
) -> None:
    services.swarm.nodes["id-w2"]["Status"]["State"] = state
    result = run_module(swarm_rebalance.main, services=["web"], check=check)
    assert (result["failed"], result["error"], writes(api)) == (True, "unsettled", [])
    assert f"w2 (id-w2): {state}" in result["msg"]


def test_a_node_that_is_unknown_for_a_moment_is_waited_for(run_module: RunModule, services: FakeServices) -> None:
    services.swarm.nodes["id-w2"]["Status"]["State"] = "unknown"
    services.swarm.later(lambda: services.swarm.nodes["id-w2"]["Status"].update(State="ready"))
    assert outcomes(run_module(swarm_rebalance.main, services=["web"])) == {"web": "rebalanced"}


def test_refused_without_a_quorum(api: FakeApi, run_module: RunModule, services: FakeServices) -> None:
    FakeSwarm(managers(2, reachability="unreachable")).install(api)
    result = run_module(swarm_rebalance.main, services=["web"])
    assert (result["error"], writes(api)) == ("quorum_lost", [])


@pytest.mark.parametrize(
    ("recording", "kind"), [("worker", "not_a_manager"), ("locked", "locked"), ("quorum_lost", "quorum_lost")]
)
def test_only_a_manager_with_a_leader_can_do_it(api: FakeApi, run_module: RunModule, recording: str, kind: str) -> None:
    api.answers = recorded("20.10", recording)
    result = run_module(swarm_rebalance.main, services=["*"])
    assert (result["failed"], result["error"], result["services"]) == (True, kind, [])


def test_hosts_of_one_name_are_told_by_node_id(api: FakeApi, run_module: RunModule) -> None:
    swarm = FakeSwarm([*managers(1), api_node("w1"), api_node("w1b", hostname="w1"), api_node("old", state="down")])
    tasks = tasks_of("web", {"m1": 2, "w1": 1})
    FakeServices(swarm.install(api), [api_service("web", replicas=3)], tasks).install(api)
    (web,) = run_module(swarm_rebalance.main, services=["*"], check=True)["services"]
    assert web["before"] == {"m1": 2, "w1 (id-w1)": 1, "w1 (id-w1b)": 0}
    assert web["after"] == {"m1": 1, "w1 (id-w1)": 1, "w1 (id-w1b)": 1}


@pytest.mark.parametrize(
    "options",
    [
        {"services": "web, api, web"},
        {"services": "web api", "method": "Scale "},
        {"services": "[Web, service/api]"},
        {"labels": "other, tier"},
        {"labels": "tier = front"},
    ],
)
def test_services_as_people_type_them(run_module, services, options):
    assert outcomes(run_module(swarm_rebalance.main, check=True, **options)) == {"api": "even", "web": "rebalanced"}


def test_a_label_that_matches_nothing_is_named(run_module, services, warnings):
    result = run_module(swarm_rebalance.main, check=True, labels="tier, teir=front")
    assert result["unmatched_labels"] == ["teir=front"]
    assert "No service has the label teir=front." in warnings


def test_an_asterisk_selects_every_service(run_module, services):
    result = run_module(swarm_rebalance.main, check=True, services="*", timeout=5)
    assert outcomes(result) == {"agent": "global", "api": "even", "web": "rebalanced"}


@pytest.mark.parametrize("check", [False, True])
def test_an_unreadable_scale_label_is_refused_before_any_change(
    api: FakeApi, run_module: RunModule, services: FakeServices, check: bool
) -> None:
    services.services["id-web"]["Spec"]["Labels"][SCALED] = "nonsense"
    result = run_module(swarm_rebalance.main, services=["*"], check=check)
    assert (result["error"], result["error_details"], writes(api)) == ("refused", {"label": SCALED}, [])


def test_a_service_whose_tasks_another_run_places_is_skipped(
    api: FakeApi, run_module: RunModule, services: FakeServices
) -> None:
    placing = '{"version":1,"replicas":8,"placement":{},"nodes":{}}'
    services.services["id-web"]["Spec"]["Labels"].update({SCALED: "6/8", "quorate.swarm.placing": placing})
    result = run_module(swarm_rebalance.main, services=["web"], method="scale")
    assert (outcomes(result), writes(api)) == ({"web": "updating"}, [])


@pytest.mark.parametrize(("method", "is_refused"), [("scale", True), ("force_update", False)])
def test_a_service_with_a_volume_for_each_slot_is_not_scaled(api, run_module, swarm, method, is_refused):
    mount = {"Type": "volume", "Source": "zk-{{.Task.Slot}}", "Target": "/data"}
    service = api_service("zk", replicas=6, container={"Mounts": [mount]})
    FakeServices(swarm, [service], tasks_of("zk", UNEVEN)).install(api)
    result = run_module(swarm_rebalance.main, services=["zk"], method=method, shared_volumes=["zk-*"])
    assert (result.get("error") == "refused", not writes(api)) == (is_refused, is_refused)


# -- the total load of the nodes ---------------------------------------------------------------------------------

SIX = ["admin", "api", "auth", "mail", "search", "shop"]
ALL_ON_W2 = {name: {"w2": 1} for name in SIX}


def deploy(api, swarm, layout, **options):
    """Run services with these tasks on each node."""
    listed = [api_service(name, replicas=sum(counts.values()), **options) for name, counts in layout.items()]
    tasks = [task for name, counts in layout.items() for task in tasks_of(name, counts)]
    return FakeServices(swarm, listed, tasks).install(api)


def load_of(services):
    counts = collections.Counter(task["NodeID"] for task in services.tasks)
    return [counts[f"id-{node}"] for node in ("m1", "w1", "w2")]


def with_outcome(result, outcome):
    return [entry["name"] for entry in result["services"] if entry["outcome"] == outcome]


def test_a_crowded_service_says_if_its_image_may_be_local(api, run_module, swarm):
    services = deploy(api, swarm, ALL_ON_W2)
    first = with_outcome(run_module(swarm_rebalance.main, services=["*"]), "crowded")[0]
    services.services[f"id-{first}"]["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] = "built:here"
    services.install_image(api, "built:here")
    result = run_module(swarm_rebalance.main, services=["*"])
    assert [entry["name"] for entry in result["services"] if "built:here" in entry["reason"]] == [first]


@pytest.mark.parametrize("choice", [{"services": ["*"]}, {"services": ["a*", "[ms]*"]}, {"labels": ["tier"]}])
def test_only_its_name_stops_the_only_task_of_a_service(api, run_module, swarm, choice):
    services = deploy(api, swarm, ALL_ON_W2, labels={"tier": "front"})
    result = run_module(swarm_rebalance.main, **choice)
    assert (result["changed"], writes(api), result["underused_nodes"]) == (False, [], {"m1": 0, "w1": 0})
    names = with_outcome(result, "crowded")
    assert len(names) == 4

    planned = run_module(swarm_rebalance.main, services=names, check=True)
    done = run_module(swarm_rebalance.main, services=names)
    assert (load_of(services), len(writes(api))) == ([2, 2, 2], 4)
    assert done["services"] == planned["services"]
    assert set(outcomes(run_module(swarm_rebalance.main, **choice)).values()) == {"even"}


def test_no_more_named_services_move_than_needed(api, run_module, swarm):
    services = deploy(api, swarm, ALL_ON_W2)
    run_module(swarm_rebalance.main, services=SIX)
    assert (load_of(services), len(writes(api))) == ([2, 2, 2], 4)


def test_a_pattern_moves_services_that_keep_a_task_running(api, run_module, swarm):
    services = deploy(api, swarm, {name: {"m1": 1, "w2": 1} for name in SIX})
    result = run_module(swarm_rebalance.main, services=["*"])
    assert (load_of(services), with_outcome(result, "crowded")) == ([4, 4, 4], [])


@pytest.mark.parametrize(
    "container",
    [{"Image": "built:here"}, {"Mounts": [{"Type": "bind", "Source": "/srv/here", "Target": "/c", "ReadOnly": True}]}],
)
def test_only_its_name_moves_an_even_service_to_a_node_that_may_lack_its_files(api, run_module, swarm, container):
    services = deploy(api, swarm, {name: {"m1": 1, "w2": 1} for name in SIX}, container=container)
    result = run_module(swarm_rebalance.main, services=["*"])
    crowded = [entry for entry in result["services"] if entry["outcome"] == "crowded"]
    assert (writes(api), ["here" in entry["reason"] for entry in crowded]) == ([], [True] * 4)
    run_module(swarm_rebalance.main, services=[entry["name"] for entry in crowded])
    assert load_of(services) == [4, 4, 4]


def test_services_that_start_first_are_named_instead_of_the_database(api, run_module, swarm):
    listed = [api_service(name, replicas=2, update_config={"Order": "start-first"}) for name in ("api", "web")]
    listed.append(api_service("db", container={"Mounts": [{"Type": "volume", "Source": "data", "Target": "/data"}]}))
    tasks = [*tasks_of("api", {"m1": 1, "w2": 1}), *tasks_of("web", {"m1": 1, "w2": 1}), *tasks_of("db", {"w2": 1})]
    FakeServices(swarm, listed, tasks).install(api)
    result = run_module(swarm_rebalance.main, services=["*"])
    assert (writes(api), set(outcomes(result).values())) == ([], {"even"})
    assert [entry["name"] for entry in result["services"] if "start-first" in entry["reason"]] == ["api", "web"]


def test_a_service_with_replicas_moves_instead_of_an_only_task(api, run_module, swarm):
    services = deploy(api, swarm, {"api": {"w2": 1}, "web": {"m1": 1, "w2": 1}})
    assert outcomes(run_module(swarm_rebalance.main, services=["api", "web"])) == {"api": "even", "web": "rebalanced"}
    assert load_of(services) == [1, 1, 1]


@pytest.mark.parametrize(
    ("update", "method", "outcome"),
    [
        ({"Parallelism": 0}, "force_update", "crowded"),
        ({"Parallelism": 2}, "force_update", "crowded"),
        ({"Parallelism": 1}, "scale", "crowded"),
        ({"Parallelism": 1, "Order": "start-first"}, "force_update", "even"),
    ],
)
def test_the_load_justifies_no_outage_and_no_move_by_chance(api, run_module, swarm, update, method, outcome):
    deploy(api, swarm, {name: {"m1": 1, "w2": 1} for name in SIX}, update_config=update)
    result = run_module(swarm_rebalance.main, services=["*"], method=method)
    assert (outcomes(result)["admin"], writes(api)) == (outcome, [])


@pytest.mark.parametrize("allow_empty", [False, True])
@pytest.mark.parametrize("chosen", [["*"], SIX])
def test_the_load_never_takes_a_task_from_its_data(api, run_module, swarm, chosen, allow_empty):
    mount = {"Type": "volume", "Source": "data", "Target": "/data"}
    deploy(api, swarm, ALL_ON_W2, container={"Mounts": [mount]})
    result = run_module(swarm_rebalance.main, services=chosen, allow_empty_volumes=allow_empty)
    assert (result.get("failed", False), writes(api), with_outcome(result, "crowded")) == (False, [], [])
    assert len(with_outcome(result, "local_data")) == 4


def test_a_task_that_returns_to_its_node_is_restarted_once(api, run_module, swarm):
    services = deploy(api, swarm, ALL_ON_W2)
    services.favourite = "w2"
    assert outcomes(run_module(swarm_rebalance.main, services=["api"])) == {"api": "still_uneven"}
    assert len(writes(api)) == 1


def test_nodes_that_differ_by_one_task_are_balanced(api, run_module, swarm):
    deploy(api, swarm, {"admin": {"w2": 1}, "api": {"w2": 1}, "web": {"m1": 1, "w1": 1}})
    result = run_module(swarm_rebalance.main, services=["admin", "api", "web"])
    assert (set(outcomes(result).values()), writes(api)) == ({"even"}, [])


@pytest.mark.parametrize("seed", range(40))
def test_one_run_balances_the_nodes_and_a_second_changes_nothing(api, run_module, swarm, seed):
    dice = random.Random(seed)
    nodes = dice.choice([["w2"], ["m1", "w2"], ["m1", "w1", "w2"]])
    layout = {name: collections.Counter(dice.choices(nodes, k=dice.choice([1, 1, 2, 4, 5]))) for name in SIX}
    services = deploy(api, swarm, layout)
    run_module(swarm_rebalance.main, services=SIX)
    assert max(load_of(services)) - min(load_of(services)) <= 1
    assert not run_module(swarm_rebalance.main, services=SIX)["changed"]


def test_standalone_containers_on_overlay_networks_count_as_load(api, run_module, swarm):
    services = deploy(api, swarm, ALL_ON_W2)
    services.attachments = [{**task, "ServiceID": ""} for task in tasks_of("attached", {"m1": 6, "w1": 6})]
    result = run_module(swarm_rebalance.main, services=SIX)
    assert (set(outcomes(result).values()), result["underused_nodes"], writes(api)) == ({"even"}, {}, [])


def test_no_further_service_restarts_after_a_move_that_has_missed(api, run_module, swarm):
    deploy(api, swarm, ALL_ON_W2).favourite = "w2"
    result = run_module(swarm_rebalance.main, services=SIX)
    assert (len(writes(api)), with_outcome(result, "still_uneven"), result["underused_nodes"]) == (1, ["admin"], {})


def publish(services, name, mode, protocol="tcp"):
    port = {"PublishMode": mode, "PublishedPort": 80, "TargetPort": 80, "Protocol": protocol}
    services.services[f"id-{name}"]["Spec"]["EndpointSpec"] = {"Ports": [port]}


@pytest.mark.parametrize(("mode", "outcome"), [("host", "even"), ("ingress", "rebalanced")])
def test_the_load_does_not_move_a_port_to_another_address(api, run_module, swarm, mode, outcome):
    publish(deploy(api, swarm, ALL_ON_W2), "api", mode)
    assert outcomes(run_module(swarm_rebalance.main, services=["api"])) == {"api": outcome}


@pytest.mark.parametrize(("protocol", "outcome"), [("tcp", "even"), ("udp", "rebalanced")])
def test_a_zone_in_which_the_port_is_taken_gets_no_task(api, run_module, swarm, protocol, outcome):
    services = deploy(api, swarm, {"web": {"m1": 1, "w2": 1}, "proxy": {"w1": 1}})
    for node, zone in (("m1", "a"), ("w2", "a"), ("w1", "b")):
        swarm.nodes[f"id-{node}"]["Spec"]["Labels"] = {"zone": zone}
    by_zone = {"Preferences": [{"Spread": {"SpreadDescriptor": "node.labels.zone"}}]}
    services.services["id-web"]["Spec"]["TaskTemplate"]["Placement"] = by_zone
    publish(services, "web", "host")
    publish(services, "proxy", "host", protocol)
    assert outcomes(run_module(swarm_rebalance.main, services=["web"], check=True)) == {"web": outcome}


# -- anonymous volumes -------------------------------------------------------------------------------------------


def written_by(services, *names, is_cache=False):
    """The option anonymous_volumes after an inspection of all nodes, if these services have written to /data."""
    found = {node_id: [] for node_id in services.swarm.nodes}
    for task in services.tasks:
        if task["ServiceID"][3:] in names:
            found[task["NodeID"]].append({"task_id": task["ID"], "target": "/data", "is_cache": is_cache})
    return found


@pytest.mark.parametrize("is_cache", [False, True])
@pytest.mark.parametrize("chosen", [["*"], SIX])
def test_the_load_never_empties_an_anonymous_volume(api, run_module, swarm, chosen, is_cache):
    volumes = written_by(deploy(api, swarm, ALL_ON_W2), *SIX, is_cache=is_cache)
    result = run_module(swarm_rebalance.main, services=chosen, anonymous_volumes=volumes, allow_empty_volumes=True)
    assert (writes(api), with_outcome(result, "crowded"), len(with_outcome(result, "local_data"))) == ([], [], 4)


def test_services_with_empty_anonymous_volumes_move_instead(api, run_module, swarm):
    services = deploy(api, swarm, ALL_ON_W2)
    services.image_volumes = ["/data"]
    result = run_module(swarm_rebalance.main, services=SIX, anonymous_volumes=written_by(services, "admin", "api"))
    assert with_outcome(result, "rebalanced") == ["auth", "mail", "search", "shop"]


@pytest.mark.parametrize("method", METHODS)
def test_an_uneven_service_keeps_its_anonymous_volume_until_that_is_disposable(api, run_module, services, method):
    options = {"method": method, "anonymous_volumes": written_by(services, "web")}
    skipped = run_module(swarm_rebalance.main, services=["*"], **options)
    refused = run_module(swarm_rebalance.main, services=["web"], **options)
    assert (outcomes(skipped)["web"], refused["error"], writes(api)) == ("local_data", "refused", [])
    for text in (skipped["services"][-1]["reason"], refused["msg"]):
        assert "add web:/data to disposable_volumes" in text
    done = run_module(swarm_rebalance.main, services=["web"], disposable_volumes=["web:/data"], **options)
    assert outcomes(done) == {"web": "rebalanced"}


@pytest.mark.parametrize(
    ("image_volumes", "mount", "disposable", "outcome"),
    [
        (["/data"], None, [], "local_data"),
        (["/data/"], {"Type": "tmpfs", "Target": "/data"}, [], "rebalanced"),
        (["/data"], None, ["web:/data"], "rebalanced"),
        ([], {"Type": "volume", "Target": "/data"}, [], "local_data"),
        (None, None, [], "local_data"),
        (None, None, ["web:*"], "rebalanced"),
    ],
)
def test_the_image_decides_for_a_node_that_was_not_inspected(
    run_module, services, image_volumes, mount, disposable, outcome
):
    services.image_volumes = image_volumes
    services.services["id-web"]["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = [mount] if mount else []
    result = run_module(
        swarm_rebalance.main, services=["web"], disposable_volumes=disposable, anonymous_volumes={"id-m1": []}
    )
    assert outcomes(result) == {"web": outcome}
    assert ("on w2, which this run has not inspected" in result["services"][0]["reason"]) is (outcome == "local_data")


@pytest.mark.parametrize("volumes", [None, ["/data"], [{"path": "/data"}]])
def test_malformed_anonymous_volumes_are_refused(api, run_module, services, volumes):
    result = run_module(swarm_rebalance.main, services=["*"], anonymous_volumes={"id-w2": volumes})
    assert (result["error"], writes(api)) == ("refused", [])
