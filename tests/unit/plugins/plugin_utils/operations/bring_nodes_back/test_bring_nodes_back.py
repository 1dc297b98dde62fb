# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Json, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_nodes_back import planner as module
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery.engine_starts import running_managers
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery.phases import rejoin_phases
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery.rejoin_report import report_rejoins
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery.swarm_status import Baseline, status_lines
from ansible_collections.quorate.swarm.tests.unit import hosts, workloads
from ansible_collections.quorate.swarm.tests.unit.hosts import LOST, UNREACHABLE, address_of, fragile, info, node
from ansible_collections.quorate.swarm.tests.unit.partial_results import PartialHostInfo

#: A manager that a forced new cluster has left out.
LEFT_OUT: Json = {"manager": None, "state": "unknown"}
ALONE = [node("m1"), node("m2", **LEFT_OUT), node("m3", **LEFT_OUT), node("w1", role="worker")]


def leader(nodes: list[Json], **changes: Any) -> Json:
    members = [{"id": entry["id"]} for entry in nodes if entry["manager"]]
    return info("m1", nodes=nodes, managers=members, **changes)


def play(infos: Json, task_results: Json | None = None, **options: Any) -> Play:
    return hosts.play(infos, task_results=task_results, **{**hosts.defaults("bring_nodes_back"), **options})


def joining(infos: Json, **options: Any) -> Json:
    """Which managers join, each with whether it leaves first, and with its former nodes."""
    found = module.managers(play(infos, **options)).joining
    return {host: (step.rejoin, step.replaces) for host, step in found.items()}


# -- who joins -----------------------------------------------------------------------------------------------------


def test_managers_that_are_missing_join_in_the_order_of_the_inventory() -> None:
    fresh = info("m2", "inactive", node={"hostname": "m2", "id": "", "address": ""})
    infos = {"m3": info("m3", "pending"), "m1": leader(ALONE), "m2": fresh, "m4": info("m4", "inactive")}
    assert joining(infos) == {"m3": (True, ["id-m3"]), "m2": (False, ["id-m2"]), "m4": (False, [])}
    found = module.managers(play(infos)).result_fields()
    assert found["through"] == {"host": "m1", "cluster_id": "blue", "address": f"{address_of('m1')}:2377"}
    assert found["gone"] == []
    assert module.wait(play(infos, swarm_wait_timeout=7)).seconds == 7


@pytest.mark.parametrize(
    "other",
    [
        UNREACHABLE,
        {"failed": True, "msg": "no python"},
        info("m2"),
        info("m2", "quorum_lost"),
        info("m2", "daemon_down"),
        info("m2", of="red", nodes=[node("m2")]),
        info("m2", "daemon_down", of="red"),
    ],
    ids=["unreachable", "failed", "member", "cut off", "stopped", "elsewhere", "stopped elsewhere"],
)
def test_hosts_that_are_left_alone(other: Json) -> None:
    """To take a member out costs the others a vote, whether they reach it or not."""
    nodes = [node("m1"), node("m2", manager=LOST if other.get("state") != "manager" else node("m2")["manager"])]
    assert joining({"m1": leader(nodes), "m2": other}, host="m1") == {}


@pytest.mark.parametrize(
    ("settings", "is_listed", "is_removed"),
    [
        ({"labels": {"db": "true"}}, True, False),
        ({"availability": "drain"}, True, False),
        ({"labels": {"db": "true"}}, False, True),
        ({}, True, True),
    ],
)
def test_the_settings_of_a_lost_manager_wait_for_its_host(settings, is_listed, is_removed):
    infos = {"m1": leader([node("m1"), node("m2", **LEFT_OUT, **settings)])}
    if is_listed:
        infos["manager2"] = UNREACHABLE
    assert bool(module.managers(play(infos)).gone) is is_removed


def test_a_stopped_manager_that_was_left_out_joins_anew() -> None:
    assert joining({"m1": leader(ALONE), "m2": info("m2", "daemon_down")}) == {"m2": (True, ["id-m2"])}


def test_a_worker_that_is_ready_is_no_manager_but_stays() -> None:
    assert joining({"m1": leader([node("m1"), node("m2", role="worker")]), "m2": info("m2", "worker")}) == {}


def test_what_an_interrupted_run_has_not_given_back_is_given() -> None:
    """It had joined, and its former node was still there."""
    nodes = [node("m1"), node("m2"), node("old", host="m2", **LEFT_OUT)]
    assert joining({"m1": leader(nodes), "m2": info("m2")}) == {"m2": (False, ["id-old"])}


def test_entries_of_managers_that_no_host_fills_are_removed() -> None:
    found = module.managers(play({"m1": leader(ALONE), "m2": UNREACHABLE, "m3": info("m3", "pending")})).result_fields()
    assert found["gone"] == [{"id": "id-m2", "name": "m2 (id-m2)"}]


def test_a_host_joins_at_the_address_that_the_inventory_gives_it() -> None:
    variables = {"m2": {"swarm_advertise_address": "10.9.9.9"}}
    infos = {"m1": leader([node("m1")]), "m2": info("m2", "inactive")}
    found = module.managers(dataclasses.replace(play(infos), variables={"m1": {}, **variables})).result_fields()
    assert found["joining"]["m2"]["address"] == "10.9.9.9"


def test_workers_that_come_back_are_waited_for_and_the_others_join() -> None:
    away = [node("m1"), *(node(name, role="worker", state="down") for name in ("w1", "w2")), node("w3", role="worker")]
    workers = {name: info(name, "worker") for name in ("w1", "w2", "w3", "w4")}
    infos = {"m1": leader(away), **workers, "w5": info("w5", "inactive"), "w6": UNREACHABLE}
    managers = module.managers(play(infos))
    assert module.wait(play(infos)).awaited == ["id-w1", "id-w2"]
    back = [{**entry, "state": "ready"} if entry["id"] == "id-w1" else entry for entry in away]
    task_results = {"managers": {"m1": {"steps": {}, **managers.result_fields()}}, "back": {"m1": {"nodes": back}}}
    found = module.workers(play(infos, task_results)).joining
    assert {host: step.rejoin for host, step in found.items()} == {"w2": True, "w4": True}
    assert {host: step.rejoin for host, step in managers.first_workers.items()} == {"w5": False}


@pytest.mark.parametrize(
    ("infos", "host", "words"),
    [
        ({"m1": info("m1", "quorum_lost")}, "", "no manager has a quorum (m1: the quorum is lost)"),
        (
            {"m1": leader([node("m1")]), "m2": info("m2", of="red", nodes=[node("m2")])},
            "",
            "-e bring_nodes_back_host=m2",
        ),
        ({"m1": leader([node("m1")])}, "m7", "m7, but it is not a host of this run"),
        ({"m1": leader([node("m1")]), "m2": info("m2", nodes=[node("m2")])}, "", "there are two swarms"),
    ],
)
def test_it_is_refused_where_the_swarm_is_not_certain(infos: Json, host: str, words: str) -> None:
    with pytest.raises(Refused) as refused:
        module.managers(play(infos, host=host))
    assert words in str(refused.value)


def test_a_leader_that_takes_a_reachable_manager_for_down_steps_down() -> None:
    nodes = [node("m1"), node("m2", state="down"), node("m3")]
    infos = {"m1": leader(nodes), "m2": info("m2", nodes=nodes), "m3": info("m3", nodes=nodes)}
    managers = module.managers(play(infos))
    waiting = module.wait(play(infos)).result_fields()
    assert (waiting["awaited"], waiting["seconds"]) == (["id-m2"], 20)
    task_results = {"managers": {"m1": {"steps": {}, **managers.result_fields()}}, "back": {"m1": {"nodes": nodes}}}
    found = module.workers(play(infos, task_results)).result_fields()
    assert (found["leader"], found["steps_down_on"]) == ("id-m1", "m2")
    task_results["back"] = {"m1": {"nodes": [{**entry, "state": "ready"} for entry in nodes]}}
    assert module.workers(play(infos, task_results)).steps_down_on == ""


# -- what only sleeps ----------------------------------------------------------------------------------------------


def disk(host: str, role: str = "manager", **more: Any) -> Json:
    return {"state_directory": {"cluster_id": "blue", "node_id": f"id-{host}", "role": role, **more}}


def test_workers_and_members_start_and_a_manager_that_was_left_out_does_not() -> None:
    """After a restore, it may know more than the restored one, and disturb it."""
    infos = {
        "m1": leader([node("m1"), node("m2", manager=LOST), node("m3", **LEFT_OUT), node("w1", role="worker")]),
        "m2": info("m2", "daemon_down", **disk("m2", key="sealed")),
        "m3": info("m3", "daemon_down", **disk("m3")),
        "w1": info("w1", "daemon_down", **disk("w1", "worker")),
        "w2": info("w2", "daemon_down", **disk("w2", "worker", cluster_id="red")),
    }
    found = module.wake(play(infos)).result_fields()
    assert (found["start"], found["unlock"]) == ({"w1": "started", "m2": "started"}, ["m2"])
    assert (found["ask"], found["awaited"]) == (["m1"], ["id-m2"])


def test_survivors_that_were_left_out_get_time_to_come_back() -> None:
    infos = {"m1": leader(ALONE), "m2": info("m2", "locked", **disk("m2")), "m3": info("m3", "pending", **disk("m3"))}
    found = module.wake(play(infos)).result_fields()
    assert (found["start"], found["unlock"], found["awaited"]) == ({}, ["m2"], ["id-m2", "id-m3"])


@pytest.mark.parametrize("state", ["pending", "error", "unsettled"])
def test_a_worker_that_finds_no_manager_is_not_taken_for_one(state: str) -> None:
    infos = {
        "w1": info("w1", state, **disk("w1", "worker")),
        "w2": info("w2", state, **disk("w2")),
        "w3": info("w3", state),
    }
    assert running_managers(play(infos).infos, "blue") == ["w2", "w3"]


def test_nobody_waits_for_dead_managers_or_for_nodes_that_trust_another_root_ca() -> None:
    nodes = [*ALONE[:3], *(node(name, role="worker", state="unknown") for name in ("w1", "w2"))]
    infos = {
        "m1": leader(nodes, cluster={"id": "blue", "root_ca_sha256": "archived"}),
        "m2": info("m2", "pending", **disk("m2", root_ca_sha256="newer")),
        "m3": UNREACHABLE,
        "w1": info("w1", "worker", **disk("w1", "worker", root_ca_sha256="newer")),
        "w2": info("w2", "worker", **disk("w2", "worker", root_ca_sha256="archived")),
    }
    assert module.wake(play(infos)).awaited == []
    waiting = module.wait(play(infos))
    assert waiting.awaited == ["id-w2"]
    assert waiting.lines == [
        "Will not wait for w1: it trusts another root CA, and has to join again",
        "Will wait up to 90 s for w2 (id-w2) to reconnect",
    ]


def test_the_timeline_has_the_wait_as_a_phase_of_its_own() -> None:
    infos, task_results = {"m1": leader([node("m1")])}, {"back": {}}
    for now, phase in ((100, "wake"), (102, "managers"), (110, "wait"), (135, "workers")):
        task_results[phase] = {
            "m1": {**getattr(module, phase)(play(infos, task_results)).result_fields(), "decided_at": now}
        }
    assert [(phase.title, phase.began) for phase in rejoin_phases(play(infos, task_results))] == [
        ("start and unlock nodes", 100),
        ("join managers", 102),
        ("wait for nodes to reconnect", 110),
        ("join workers", 135),
    ]


def test_a_second_manager_on_its_way_in_is_waited_for() -> None:
    """There is no quorum without it; and the old manager beside it stays stopped."""
    known = [{"id": "id-m1", "address": ""}, {"id": "id-new", "address": ""}]
    first = info("m1", "quorum_lost", **disk("m1"))
    first["node"]["remote_managers"] = known
    infos = {
        "m1": first,
        "m2": info("m2", "daemon_down", **disk("m2", node_id="id-new")),
        "m3": info("m3", "daemon_down", **disk("m3")),
    }
    found = module.wake(play(infos)).result_fields()
    assert (found["start"], found["ask"], found["seconds"]) == ({"m2": "started"}, ["m1", "m2"], 60)
    first["node"]["remote_managers"] = None  # the engine hangs
    assert module.wake(play(infos)).start == {}


def test_managers_are_kept_out_of_a_swarm_that_would_break_and_workers_are_not() -> None:
    infos = fragile({"m1": leader(ALONE), "m2": info("m2", "inactive"), "w1": info("w1", "inactive")})
    found = module.managers(play(infos)).result_fields()
    assert (found["joining"], found["gone"]) == ({}, [])  # with its entry, the labels that it gets later would be gone
    assert "Could not let m2 join: when another manager joins" in found["kept_out"]["m2"]
    assert list(found["first_workers"]) == ["w1"]


# -- what is said in the end ---------------------------------------------------------------------------------------

WEB, AGENT, KEY = ({"id": f"id-{name}", "name": name} for name in ("web", "agent", "key"))


def test_what_is_there_stands_beside_what_was_archived() -> None:
    kinds = {"services": [WEB, AGENT], "networks": [], "secrets": [], "configs": [KEY]}
    reasons = [{"code": "x", "message": "m2 does not answer", "remedy": "Start it"}]
    quorum = {"reachable": 1, "managers": 2, "can_lose": 0, "reasons": reasons}
    nodes = [node("w1", role="worker"), node("m2", manager=LOST), node("m1")]
    swarm = PartialHostInfo(info("m1", nodes=nodes, cluster={"id": "blue", "autolock": True}, quorum=quorum, **kinds))
    before = {"services": [AGENT, WEB], "networks": [], "secrets": [KEY], "configs": []}
    assert status_lines(swarm, Baseline.from_variable(before)) == [
        "swarm blue, autolock on",
        "services: before 2, now 2: IDs equal",
        "networks: before 0, now 0: IDs equal",
        "secrets: before 1, now 0: missing: key",
        "configs: before 0, now 1: added since: key",
        "manager m1 (id-m1): ready, active, leader at 10.0.0.11:2377",
        "manager m2 (id-m2): ready, active, unreachable at 10.0.0.13:2377",
        "worker w1 (id-w1): ready, active",
        "quorum: 1 of 2 managers reachable, 0 may fail. m2 does not answer: Start it",
    ]
    assert status_lines(swarm, Baseline())[1:3] == ["services: 2 (agent, web)", "networks: 0 (none)"]


def outcome(infos: Json, nodes: list[Json], joined: Json | None = None, before=None, lost=()) -> list[str]:
    """What is wrong in the end."""
    swarm = {**leader(nodes), "cluster": {"id": "blue", "autolock": False}}
    swarm.update({kind: [] for kind in ("services", "networks", "secrets", "configs")})
    swarm["quorum"] = {"reachable": 1, "managers": 1, "majority": 1, "can_lose": 0, "reasons": []}
    decided = {
        "through": {"host": "m1", "cluster_id": "blue"},
        "joining": {host: {} for host in joined or ()},
        "kept_out": {"m8": "it is kept out"},
    }
    task_results = {"managers": {"m1": decided}, "joined": {"m1": UNREACHABLE, **(joined or {})}}
    return report_rejoins(
        play(infos, {**task_results, "after": {"m1": swarm}}), Baseline.from_variable(before or {}), lost
    ).failures


def test_managers_that_are_not_back_are_named_with_the_reason() -> None:
    infos = {
        "m1": leader([node("m1")]),
        "m2": info("m2", "inactive"),
        "m3": UNREACHABLE,
        "m4": info("m4", "inactive"),
        "m5": info("m5", "worker"),
        "m6": info("m6", of="red"),
        "m7": info("m7", of="red"),
        "m8": info("m8", "inactive"),
    }
    joined = {"m2": {"node_id": "id-new"}, "m4": {"failed": True, "msg": "Could not join: no answer."}}
    nodes = [
        node("m1"),
        node("new", host="m2"),
        node("m5", role="worker"),
        node("old", host="m6", role="worker", state="down"),
    ]
    (task_results,) = outcome(infos, nodes, joined)
    assert task_results.startswith(
        "The swarm works, but not all of its managers are back: m3: the host cannot be reached; "
        "m4: Could not join: no answer; m5: its node is not in the quorum (worker, ready); m6: it is in another "
        "swarm; m8: it is kept out. "
    )


def test_one_that_only_ansible_does_not_reach_is_no_failure() -> None:
    assert outcome({"m1": leader([node("m1")]), "m2": UNREACHABLE}, [node("m1"), node("m2")]) == []


@pytest.mark.parametrize("lost", ["m2", "10.0.0.12", "id-old", "old-name"])
def test_one_that_the_operator_has_given_up_is_not_missed(lost: str) -> None:
    before: Json = {kind: [] for kind in ("services", "networks", "secrets", "configs")}
    before["nodes"] = [{"id": "id-old", "hostname": "old-name", "address": address_of("m2")}]
    infos = {"m1": leader([node("m1")]), "m2": UNREACHABLE}
    assert outcome(infos, [node("m1")], before=before, lost=["m7"])
    assert outcome(infos, [node("m1")], before=before, lost=[lost]) == []
    # One that answers was to join, whatever was lost before under its name.
    assert outcome({**infos, "m2": info("m2", "inactive")}, [node("m1")], before=before, lost=[lost])


# -- options -------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("options", "expected"), [({"join": False}, []), ({"lost_managers": ["M2"]}, ["m3"])])
def test_hosts_that_the_operator_leaves_out(options, expected):
    infos = {"m1": leader(ALONE), "m2": info("m2", "inactive"), "m3": info("m3", "inactive")}
    assert list(joining(infos, **options)) == expected


@pytest.mark.parametrize("options", [{"join": False}, {"lost_managers": ["m3"]}, {"skip_start": ["m3"]}])
def test_a_manager_that_is_left_out_stays_stopped(options):
    infos = {"m1": leader([node("m1"), node("m2"), node("m3", manager=LOST)]), "m3": info("m3", "daemon_down")}
    usual = module.wake(play(infos, return_timeout=33)).result_fields()
    assert (usual["start"], usual["seconds"], usual["goal"]) == ({"m3": "started"}, 33, "m3 to reconnect")
    assert module.wake(play(infos, **options)).start == {}


def test_worker_timeout_takes_precedence():
    infos = {"m1": leader([node("m1"), node("w1", role="worker", state="down")]), "w1": info("w1", "worker")}
    facts = module.wait(play(infos, worker_timeout=5, swarm_wait_timeout=200)).result_fields()
    assert (facts["seconds"], facts["goal"]) == (5, "w1 to reconnect")


def test_a_host_inherits_from_a_removed_node_of_its_name():
    former = [node("m3", labels={"zone": "c"}), node("m2", labels={"zone": "b"}, availability="drain")]
    facts = module.managers(
        play({"m1": leader([node("m1")]), "m2": info("m2", "inactive")}, former=former)
    ).result_fields()
    assert facts["joining"]["m2"]["inherits"] == {"labels": {"zone": "b"}, "availability": "drain"}


def test_a_host_that_is_known_to_be_in_no_swarm_joins():
    infos = {"m1": leader([node("m1")]), "m2": UNREACHABLE}
    assert joining(infos, known={"m2": info("m2", "inactive")}) == {"m2": (False, [])}


# -- managers that have moved --------------------------------------------------------------------------------------


def knowing(host: Json, address: str, **stored: Any) -> Json:
    managers = [{"id": "id-m1", "address": f"{address}:2377"}]
    return {**host, "state_directory": {**host["state_directory"], "managers": managers, **stored}}


@pytest.mark.parametrize(("address", "expected"), [("10.9.0.1", ["w1"]), (address_of("m1"), [])])
def test_only_a_worker_that_knows_no_current_manager_is_restarted(address: str, expected: list[str]) -> None:
    nodes = [node("m1"), node("w1", role="worker", state="unknown")]
    found = module.wait(play({"m1": leader(nodes), "w1": knowing(info("w1", "worker"), address, role="worker")}))
    assert (found.reconnect, found.awaited) == (expected, ["id-w1"])


@pytest.mark.parametrize(
    ("state", "address", "expected"),
    [("pending", "10.9.0.1", ["w1"]), ("pending", address_of("m1"), []), ("worker", "10.9.0.1", [])],
)
def test_a_worker_that_is_listed_as_ready_is_restarted_only_if_it_searches_in_vain(state, address, expected):
    nodes = [node("m1"), node("w1", role="worker")]
    found = module.wait(play({"m1": leader(nodes), "w1": knowing(info("w1", state), address, role="worker")}))
    assert found.reconnect == expected


@pytest.mark.parametrize(("address", "expected"), [("10.9.0.1", []), (address_of("m1"), ["m2", "m3"])])
def test_old_managers_that_would_not_find_the_moved_one_stay_stopped(address: str, expected: list[str]) -> None:
    """Two of them would elect a leader of their own."""
    raft = {"term": 1, "commit_index": 9, "last_index": 9, "snapshot_index": 0, "node_id": "x"}
    infos = {name: knowing(info(name, "daemon_down"), address, raft=raft) for name in ("m2", "m3")}
    found = module.wake(play({"m1": knowing(leader(ALONE), address_of("m1"), raft=raft), **infos}))
    assert list(found.start) == expected


@pytest.mark.parametrize(("state", "stops"), [("inactive", False), ("pending", True)])
def test_a_join_announces_stopping_tasks_only_on_a_host_that_is_in_a_swarm(state: str, stops: bool) -> None:
    infos = {"m1": leader(ALONE), "m2": info("m2", state)}
    infos = workloads.with_workloads(infos, [workloads.api_service("web")], workloads.running("web", "m1", "m2"))
    plan = module.managers(play(infos))
    assert plan.joining["m2"].replaces == ["id-m2"]
    assert any("web" in line for line in plan.lines) == stops


def test_only_phases_with_work_are_named_in_the_timeline() -> None:
    infos, task_results = {"m1": leader(ALONE[:2]), "m2": info("m2", "inactive")}, {"back": {}}
    for phase in ("wake", "managers", "wait", "workers"):
        task_results[phase] = {
            "m1": {**getattr(module, phase)(play(infos, task_results)).result_fields(), "decided_at": 100}
        }
    assert [phase.title for phase in rejoin_phases(play(infos, task_results)) if not phase.is_idle] == ["join managers"]
