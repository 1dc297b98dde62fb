# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Json, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.recover_quorum import planner as module
from ansible_collections.quorate.swarm.tests.unit import hosts

UNREACHABLE = {"unreachable": True, "msg": "no route"}


def manager(
    number: int, state: str = "quorum_lost", *, cluster: str = "blue", raft: tuple[int, int, int] = (40, 41, 3)
) -> Any:
    """What swarm_info returns on manager m<number> of a swarm of three."""
    commit, last, term = raft
    return {
        "state": state,
        "cluster": {"id": cluster} if state == "manager" else None,
        "node": {
            "id": f"id-m{number}",
            "remote_managers": [{"id": f"id-m{n}", "address": f"192.0.2.{n}:2377"} for n in (1, 2, 3)],
        },
        "state_directory": {
            "cluster_id": cluster,
            "node_id": f"id-m{number}",
            "raft": {"commit_index": commit, "last_index": last, "term": term},
        },
    }


FRESH = {
    "state": "inactive",
    "cluster": None,
    "node": {"id": ""},
    "state_directory": {"cluster_id": None, "node_id": None},
}


def play(infos: Any, *lost: str, started: Json | None = None, **options: Any) -> Play:
    """A play on these hosts, where an earlier phase has started some."""
    variables = {host: {"ansible_host": f"192.0.2.{host[1:]}"} for host in infos}
    options = {
        **hosts.defaults("recover_quorum"),
        "lost_managers": list(lost),
        "swarm_dead_man_timeout": None,
        **options,
    }
    found = hosts.play(infos, variables=variables, **options)
    wake: Json = {"wake": {"m1": {"steps": {}, "decided_at": 1, "start": started or {}, "unlock": []}}}
    return dataclasses.replace(found, task_results={**found.task_results, **wake}, now=1)


def plan(infos: Any, *lost: str) -> Plan:
    return module.plan(play(infos, *lost))


def refused(infos: Any, *lost: str) -> str:
    with pytest.raises(Refused) as caught:
        plan(infos, *lost)
    return str(caught.value)


def test_the_only_survivor_is_taken() -> None:
    found = plan({"m1": manager(1), "m2": UNREACHABLE, "m3": UNREACHABLE}, "m2", "192.0.2.3")
    assert found.result_fields() == {
        "began": 1,
        "was_woken": False,
        "cluster_id": "blue",
        "through": "m1",
        "with_quorum": [],
        "skip_start": [],
        "force_on": "m1",
        "survivor": "m1",
        "network": {"advertise_address": "", "listen_address": "", "data_path_address": ""},
        "finish": [],
        "stop": [],
        "restart_after": 1200,
        "fenced": ["id-m1", "id-m2", "id-m3"],
        "lost": ["192.0.2.3", "m2"],
    }
    assert "will make m1 its only manager" in found.intent
    assert "Declared lost: 192.0.2.3, m2. Make sure" in found.intent


def test_a_majority_that_is_only_partitioned_is_not_forced() -> None:
    assert "Repair the network between them" in refused({f"m{number}": manager(number) for number in (1, 2, 3)})


def test_check_mode_announces_no_new_cluster_while_managers_can_be_started() -> None:
    infos = {"m1": manager(1), "m2": manager(2, "daemon_down"), "m3": manager(3, "daemon_down")}
    found = module.plan(dataclasses.replace(play(infos, started={"m2": "started"}, force=False), check=True))
    assert (found.survivor, found.failures) == ("", [])


def test_in_check_mode_nothing_follows() -> None:
    found = module.plan(dataclasses.replace(play({"m1": manager(1)}, "id-m2", "id-m3"), check=True))
    assert (found.through, found.force_on, bool(found.intent)) == ("", "", True)


def test_a_run_that_may_not_force_says_what_it_has_done() -> None:
    found = module.plan(play({"m1": manager(1)}, "id-m2", "id-m3", started={"m1": "started"}, force=False))
    assert "No new cluster was forced" in found.failures[0]


@pytest.mark.parametrize("lost", [[], ["m2"], ["m2", "m33"]])
def test_a_manager_that_cannot_be_reached_has_to_be_named(lost: list[str]) -> None:
    refusal = refused({"m1": manager(1), "m2": UNREACHABLE, "m3": UNREACHABLE}, *lost)
    if "m33" in lost:
        assert "m3: the host cannot be reached; if it is permanently powered off or wiped, name it in" in refusal
    else:
        assert "with: -e recover_quorum_lost_managers=m2,m3" in refusal


def test_a_manager_that_the_run_leaves_out_has_to_be_named() -> None:
    found = play({"m1": manager(1), "m2": FRESH})
    found = dataclasses.replace(found, groups={"swarm_managers": ["m1", "m2", "m3"]})
    with pytest.raises(Refused, match="m3: its state could not be read .it is excluded from this run"):
        module.plan(found)


def test_a_manager_that_is_no_host_of_the_inventory_has_to_be_named() -> None:
    infos = {"m1": manager(1), "m2": UNREACHABLE}
    assert "manager id-m3 (192.0.2.3) of the swarm does not answer and has the address of no host" in refused(
        infos, "m2"
    )
    assert plan(infos, "m2", "192.0.2.3").force_on == "m1"


def test_a_fresh_host_with_the_address_of_a_lost_manager_proves_that_it_is_gone() -> None:
    assert plan({"m1": manager(1), "m2": FRESH, "m3": FRESH}).force_on == "m1"


@pytest.mark.parametrize("state", ["daemon_down", "worker"])
def test_a_host_that_runs_no_manager_needs_no_name(state: str) -> None:
    assert plan({"m1": manager(1), "m2": manager(2, state), "m3": UNREACHABLE}, "m3").stop == []


@pytest.mark.parametrize("state", ["quorum_lost", "locked", "pending", "unsettled", "error"])
def test_a_host_that_runs_as_a_member_is_stopped_before(state: str) -> None:
    found = plan({"m1": manager(1, raft=(41, 41, 3)), "m2": manager(2, state), "m3": UNREACHABLE}, "m3")
    assert (found.force_on, found.stop) == ("m1", ["m2"])


@pytest.mark.parametrize(("limit", "seconds"), [(None, 1200), (300, 1200), (0, 0)])
def test_survivors_start_by_themselves_once_a_frozen_recovery_is_undone(limit: int | None, seconds: int) -> None:
    """But for hosts without systemd, which cannot."""
    infos = {"m1": manager(1), "m2": manager(2), "m3": FRESH}
    assert module.plan(play(infos, swarm_dead_man_timeout=limit)).restart_after == seconds


@pytest.mark.parametrize("answer", [{"failed": True, "msg": "it hangs"}, UNREACHABLE])
def test_no_cluster_is_forced_while_another_survivor_runs(answer: Json) -> None:
    found = play({"m1": manager(1), "m2": manager(2), "m3": FRESH})
    decided = {"plan": {"m1": {"steps": {}, "stop": ["m2"]}}}
    task_results: Json = {**found.task_results, **decided, "stopped": {"m2": {"changed": True}}}
    assert module.stopped(dataclasses.replace(found, task_results=task_results)).lines == ["stopped: m2"]
    with pytest.raises(Refused, match=f"m2 did not stop: {answer['msg']}"):
        task_results["stopped"] = {"m2": answer}
        module.stopped(dataclasses.replace(found, task_results=task_results))


@pytest.mark.parametrize(
    ("first", "second", "chosen"),
    [
        ((40, 41, 3), (41, 41, 3), "m2"),
        ((41, 41, 3), (40, 99, 9), "m1"),
        ((40, 41, 3), (40, 42, 3), "m2"),
        ((40, 41, 3), (40, 41, 4), "m2"),
        ((40, 41, 3), (40, 41, 3), "m1"),
    ],
)
def test_the_most_advanced_survivor_is_taken(
    first: tuple[int, int, int], second: tuple[int, int, int], chosen: str
) -> None:
    """A forced new cluster drops what is behind the commit index, so that goes first."""
    found = plan({"m1": manager(1, raft=first), "m2": manager(2, raft=second), "m3": UNREACHABLE}, "m3")
    assert (found.force_on, found.stop) == (chosen, [{"m1": "m2", "m2": "m1"}[chosen]])


def whole(number: int) -> Any:
    """A manager of three that has a quorum."""
    members = [{"id": f"id-m{n}"} for n in (1, 2, 3)]
    return {**manager(number, "manager"), "managers": members}


def test_a_swarm_with_a_quorum_is_left_alone() -> None:
    found = plan({"m1": whole(1), "m2": whole(2), "m3": UNREACHABLE})
    assert (found.through, found.with_quorum, found.force_on) == ("m1", ["m1", "m2"], "")
    assert found.intent == ""


@pytest.mark.parametrize("state", ["quorum_lost", "unsettled", "pending"])
def test_the_minority_of_a_partition_is_refused(state: str) -> None:
    infos = {"m1": whole(1), "m2": whole(2), "m3": manager(3, state)}
    assert "the swarm has its quorum, which m1, m2 can see and m3 cannot" in refused(infos, "m1", "m2")
    left_out = {**whole(1), "managers": [{"id": "id-m1"}]}
    assert plan({"m1": left_out, "m3": manager(3, state)}).through == "m1", "it comes back, or joins anew"


def test_an_election_that_is_not_over_is_refused() -> None:
    task_results = refused({"m1": manager(1, "unsettled"), "m2": UNREACHABLE, "m3": UNREACHABLE}, "m2", "m3")
    assert "no surviving manager can be used" in task_results
    assert "m1: its swarm gave no decisive answer" in task_results


def test_hosts_of_two_swarms_are_refused() -> None:
    assert "the hosts belong to the swarms blue, green" in refused(
        {"m1": manager(1), "m2": manager(2, cluster="green")}
    )


def test_hosts_of_no_swarm_are_refused() -> None:
    task_results = refused({"m1": FRESH, "m2": UNREACHABLE})
    assert "no host has usable swarm state: m1: it is in no swarm; m2: the host cannot be reached" in task_results


# -- what comes before ---------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("second", "lost", "holds"), [(manager(2, "locked"), [], True), (UNREACHABLE, ["m2", "m3"], False)]
)
def test_tasks_are_held_if_the_unlock_may_bring_the_quorum_back(second, lost, holds):
    assert module.wake(play({"m1": manager(1, "locked"), "m2": second, "m3": UNREACHABLE}, *lost)).holds_tasks is holds


@pytest.mark.parametrize("state", ["daemon_down", "error", "locked"])
@pytest.mark.parametrize(("index", "is_newer"), [(9000, True), (40, False)])
def test_the_confirmation_names_a_newer_log_that_cannot_be_used(state, index, is_newer):
    found = plan({"m1": manager(1), "m2": UNREACHABLE, "m3": manager(3, state, raft=(index, index, 7))}, "m2")
    assert ("m3 has a NEWER raft log" in found.intent) is is_newer


def test_check_mode_does_not_give_up_managers_that_would_be_started():
    stopped = {f"m{number}": manager(number, "daemon_down") for number in (1, 2, 3)}
    found = module.plan(dataclasses.replace(play(stopped, started=dict.fromkeys(stopped, "started")), check=True))
    assert not found.failures and not found.survivor and not found.through


def test_managers_that_are_only_stopped_or_locked_are_started_and_unlocked() -> None:
    stopped, locked = manager(2, "daemon_down"), manager(3, "locked")
    stopped["state_directory"]["key"] = "sealed"
    found = module.wake(play({"m1": manager(1), "m2": stopped, "m3": locked}))
    assert (found.start, found.unlock) == ({"m2": "started"}, ["m2", "m3"])
    assert (found.ask, found.seconds, found.transient_states) == (["m1", "m2", "m3"], 60, [])


@pytest.mark.parametrize(("members", "started"), [((1, 2, 3), ["m2", "m3"]), ((1, 2), ["m2"])])
def test_stopped_members_are_started_while_the_survivor_hangs(members: tuple[int, ...], started: list[str]) -> None:
    """Soon after the loss, an engine does not even say which managers it knows."""
    infos = {"m1": manager(1, "unsettled"), "m2": manager(2, "daemon_down"), "m3": manager(3, "daemon_down")}
    for host, info in infos.items():
        info["node"] = {"id": ""}
        known = members if host == "m1" else (1, 2, 3)
        info["state_directory"]["managers"] = [
            {"id": f"id-m{number}", "address": f"192.0.2.{number}:2377"} for number in known
        ]
    assert list(module.wake(play(infos)).start) == started


def test_what_a_killed_recovery_has_left_outside_its_swarm_is_restarted() -> None:
    outside = {**manager(1, "inactive"), "node": {"id": ""}}
    found = module.wake(play({"m1": outside, "m2": manager(2, "daemon_down"), "m3": FRESH}))
    assert found.start == {"m1": "restarted", "m2": "started"}


@pytest.mark.parametrize(
    ("infos", "asked"),
    [
        ({"m1": manager(1), "m2": FRESH, "m3": FRESH}, []),
        ({"m1": whole(1), "m2": whole(2), "m3": whole(3)}, []),
        ({"m1": manager(1, "manager"), "m2": FRESH, "m3": FRESH}, ["m1"]),
        ({"m1": manager(1, "unsettled"), "m2": FRESH, "m3": FRESH}, ["m1"]),
        ({"m1": whole(1), "m2": whole(2), "m3": manager(3)}, ["m1", "m2", "m3"]),
        ({"m1": manager(1), "m2": manager(2, cluster="red")}, []),
    ],
)
def test_hosts_are_asked_again_where_the_first_answer_may_pass(infos: Any, asked: list[str]) -> None:
    """Right after the loss, the leader takes itself for one still."""
    for info in infos.values():
        info.setdefault("managers", [])
    assert module.wake(play(infos)).ask == asked


ELSEWHERE = {"state": "worker", "node": {"id": "id-w7"}, "state_directory": {"cluster_id": "blue", "node_id": "id-w7"}}
EMPTY = {"state": "daemon_down", "node": {"id": ""}, "state_directory": {"cluster_id": None, "node_id": None}}


LEFT_OUTSIDE = {"state": "inactive", "node": {"id": ""}, "state_directory": {"cluster_id": "blue", "node_id": "id-m3"}}
UNKNOWN = {**manager(4), "node": {"id": "id-m4", "remote_managers": []}}


@pytest.mark.parametrize(
    ("infos", "lost", "beyond", "seconds"),
    [
        ({"m1": manager(1), "m2": FRESH, "m3": FRESH}, [], True, 0),
        ({"m1": manager(1), "m2": FRESH, "m3": ELSEWHERE}, [], True, 0),
        ({"m1": manager(1), "m2": UNREACHABLE, "m3": UNREACHABLE}, ["m2", "192.0.2.3"], True, 0),
        ({"m1": manager(1)}, ["id-m2", "id-m3"], True, 0),
        ({"m1": manager(1, "manager"), "m2": FRESH, "m3": FRESH}, [], True, 0),
        ({"m1": manager(1), "m2": FRESH, "m3": FRESH, "m4": UNKNOWN}, [], True, 10),
        ({"m1": manager(1), "m2": FRESH, "m3": UNREACHABLE}, [], False, 60),
        ({"m1": manager(1), "m2": FRESH, "m3": LEFT_OUTSIDE}, [], False, 60),
        ({"m1": manager(1), "m2": FRESH, "m3": {"state": None, "msg": "no python"}}, [], False, 60),
        ({"m1": manager(1), "m2": FRESH, "m3": EMPTY}, [], False, 60),
        ({"m1": manager(1), "m2": FRESH, "m3": manager(3, "daemon_down")}, [], False, 60),
        ({"m1": manager(1), "m2": FRESH, "m3": manager(3, "locked")}, [], False, 60),
        ({"m1": manager(1), "m2": FRESH}, [], False, 60),
        ({"m1": {**manager(1), "node": None}, "m2": FRESH, "m3": FRESH}, [], False, 60),
        ({"m1": manager(1), "m2": manager(2, cluster="red"), "m3": FRESH}, ["m3"], False, 60),
        ({"m2": FRESH, "m3": FRESH}, [], False, 60),
    ],
)
def test_waiting_is_vain_where_too_few_managers_can_still_exist(
    infos: Any, lost: list[str], beyond: bool, seconds: int
) -> None:
    assert module.quorum_outlook(play(infos).infos, lost) == (beyond, seconds)


def test_two_that_could_vote_are_given_the_time_of_an_election() -> None:
    """Two of five are left; and of three, if the others were removed long ago."""
    five: dict[str, Any] = {f"m{number}": FRESH for number in (3, 4, 5)}
    known = [{"id": f"id-m{number}", "address": f"192.0.2.{number}:2377"} for number in range(1, 6)]
    for number in (1, 2):
        five[f"m{number}"] = {**manager(number), "node": {"id": f"id-m{number}", "remote_managers": known}}
    assert module.quorum_outlook(play(five).infos, []) == (True, 10)


def with_problem(kind):
    problem = {"kind": kind, "message": "it is broken", "remedy": "Fix it"}
    return {"m1": manager(1), "m2": {**manager(2), "start_problems": [problem]}}


def test_a_survivor_that_would_not_start_again_is_not_fenced():
    assert "the engine of m2 would not start again: it is broken. Fix it" in refused(
        with_problem("configuration"), "id-m3"
    )


def test_a_survivor_with_a_damaged_store_is_fenced():
    assert plan(with_problem("raft"), "id-m3").stop == ["m2"]


def test_containers_that_a_killed_run_left_stopped_are_started():
    infos = {"m1": manager(1), "m2": {**manager(2, "daemon_down"), "stopped_containers": ["console"]}}
    assert plan(infos, "id-m3").finish == ["m2"]


def test_bring_back_false_starts_and_unlocks_nothing():
    infos = {"m1": manager(1), "m2": manager(2, "daemon_down"), "m3": manager(3, "locked")}
    facts = module.wake(play(infos, bring_back=False, settle_timeout=7)).result_fields()
    assert (facts["start"], facts["unlock"], facts["skip_start"], facts["seconds"]) == ({}, [], ["m2", "m3"], 7)


@pytest.mark.parametrize("lost", [("M2", "m3"), ("192.0.2.2:2377", "ID-M3")])
def test_lost_managers_as_people_type_them(lost):
    assert plan({"m1": manager(1), "m2": UNREACHABLE, "m3": UNREACHABLE}, *lost).force_on == "m1"


@pytest.mark.parametrize("state", ["daemon_down", "locked"])
def test_a_manager_with_a_damaged_log_is_not_started_and_the_repair_is_named(state):
    damaged = manager(1, state)
    problem = "Could not read /var/lib/docker/swarm/raft/wal-v3-encrypted/0.wal at offset 8: the checksum is wrong."
    damaged["state_directory"].update(path="/var/lib/docker/swarm", role="manager", raft=None, problems=[problem])
    starts = module.wake(play({"m1": damaged}))
    assert (starts.start, starts.unlock) == ({}, [])
    assert "quorate.swarm.repair" in refused({"m1": damaged})
