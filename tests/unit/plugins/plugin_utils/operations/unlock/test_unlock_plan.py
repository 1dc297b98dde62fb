# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.unlock import planner as unlock
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, info, node, play, strict

KEY = "uk1:5f"
NO_KEY = "Could not unlock this manager: none of these keys matches"


def numbers(reachable: int | None = None) -> dict[str, int | None]:
    return {"managers": 3, "majority": 2, "reachable": reachable}


def locked(*hosts: str) -> dict[str, Any]:
    return {host: info(host, "locked") for host in hosts}


def led(host: str, reachable: int = 2) -> dict[str, Any]:
    return info(host, quorum=numbers(reachable))


def tried(
    state: str = "manager", outcome: str = "unlocked", reachable: int | None = None, **more: Any
) -> dict[str, Any]:
    """What swarm_unlock returned on a manager."""
    numbers_seen = numbers(3 if state == "manager" and reachable is None else reachable)
    return {"state": state, "outcome": outcome, "quorum": numbers_seen, "unlock_key_fingerprint": KEY, **more}


def failed(message: str = NO_KEY) -> dict[str, Any]:
    return {"failed": True, "msg": message, "state": "locked", "quorum": numbers()}


def seen(infos: dict[str, Any], check: bool = False, **task_results: dict[str, Any]) -> Play:
    return dataclasses.replace(
        play(infos, task_results=task_results, swarm_wait_timeout=None, restart_if_stuck=False), check=check
    )


def told(answer: Plan) -> dict[str, str]:
    """What was said of each swarm and host."""
    lines = dict(line.split(": ", 1) for line in answer.lines)
    return {about.replace("host ", ""): words for about, words in lines.items()}


def test_managers_without_a_quorum_get_the_keys_of_their_swarm() -> None:
    infos = {**locked("m1", "m2"), "m3": led("m3"), "r1": info("r1", "unsettled", of="red"), "x": UNREACHABLE}
    answer = unlock.plan(seen(infos))
    assert answer.steps == {"m1": "blue", "m2": "blue", "r1": "red"}
    assert answer.lines == ["Will unlock m1, m2"]


def test_a_quorum_is_waited_for_where_there_can_be_one() -> None:
    alone, infos = tried("pending", "unlocked_without_quorum"), locked("m1", "m2", "m3")
    assert unlock.wait(seen(infos, tried={"m1": alone, "m2": alone, "m3": failed()})).steps == {"m1": 60, "m2": 60}
    lonely = seen(infos, tried={"m1": alone, "m2": failed(), "m3": failed()})
    assert unlock.wait(lonely).steps == {}
    restarted = dataclasses.replace(lonely, options={**lonely.options, "restart_if_stuck": True})
    assert unlock.wait(restarted).steps == {"m1": 0}


def test_a_quorum_that_is_back_is_not_waited_for() -> None:
    assert unlock.wait(seen({"m1": led("m1"), **locked("m3")}, tried={"m3": tried()})).steps == {}


def test_all_is_well() -> None:
    infos = {**locked("m1", "m2"), "m3": led("m3"), "w1": info("w1", "worker")}
    answer = unlock.report(seen(infos, tried={"m1": tried(), "m2": tried("pending")}, waited={"m2": tried()}))
    assert answer.failures == []
    assert told(answer) == {
        "swarm blue": "has a quorum, 3 of 3 managers reachable",
        "m1": f"unlocked with key {KEY}",
        "m2": f"unlocked with key {KEY}",
        "m3": "was not locked",
        "w1": "nothing to unlock, it is a worker",
    }


def test_a_host_that_is_away_is_no_failure_but_a_reason_for_one() -> None:
    infos = {**locked("m1", "m2"), "m3": UNREACHABLE}
    away = "host m3: skipped, it cannot be reached"
    good = unlock.report(seen(infos, tried={"m1": tried(reachable=2), "m2": tried(reachable=2)}))
    assert (good.failures, away in good.lines) == ([], True)
    alone = tried("pending", "unlocked_without_quorum", stuck=True)
    bad = unlock.report(seen(infos, tried={"m1": alone, "m2": failed()}, waited={"m1": alone}))
    assert bad.failures == [
        "swarm blue: FAILED: no quorum: 1 of 3 managers known to be unlocked, 2 needed",
        f"host m2: FAILED: {NO_KEY}",
        away,
    ]
    assert told(bad)["m1"].startswith(f"unlocked with key {KEY} and waits for the others; until they are unlocked")


@pytest.mark.parametrize(
    ("answer", "words"),
    [
        (tried("pending", "unlocked_without_quorum"), "FAILED: it is unlocked, but has not found the leader"),
        (
            tried(recovered=True),
            "which is not stored anywhere because a rotation was interrupted",
        ),
        ({"failed": True, "msg": "the escrow is gone"}, "FAILED: the escrow is gone"),
        (UNREACHABLE, "skipped, it cannot be reached"),
    ],
)
def test_what_is_said_of_a_manager(answer: dict[str, Any], words: str) -> None:
    infos = {"m1": led("m1"), "m2": led("m2"), **locked("m3")}
    assert words in told(unlock.report(seen(infos, tried={"m3": answer})))["m3"]


def test_an_engine_that_was_restarted_is_locked_again() -> None:
    alone = {"m1": tried("pending", "unlocked_without_quorum", stuck=True)}
    for restarted, words in (
        ({"changed": True, "failed": False}, "locked again"),
        ({"failed": True, "msg": "it hangs"}, "it hangs"),
    ):
        answer = unlock.report(seen(locked("m1"), tried=alone, restarted={"m1": restarted}))
        assert told(answer)["m1"].startswith(f"FAILED: {words}")
        assert "0 of 3 managers known to be unlocked" in answer.failures[0]


def test_engines_that_are_down_and_hosts_that_fail_are_failures() -> None:
    infos = {"m1": info("m1", "daemon_down"), "m2": {"failed": True, "msg": "no Python"}}
    assert told(unlock.report(seen(infos))) == {
        "swarm blue": "FAILED: no quorum: 0 of its managers known to be unlocked, a majority needed",
        "m1": "FAILED: its engine is down",
        "m2": "FAILED: no Python",
    }
    assert "FAILED: no swarm was found" in unlock.report(seen({"w1": info("w1", "worker")})).failures[0]


def test_an_unlocked_majority_without_a_leader_gets_a_remedy() -> None:
    waiting = dict.fromkeys(("m1", "m2"), tried("pending", "unlocked_without_quorum", stuck=True))
    (failure,) = unlock.report(seen(locked("m1", "m2"), tried=waiting, waited=waiting)).failures
    assert "2 of 3 managers known to be unlocked, 2 needed. They have elected no leader yet: run again" in failure


def test_check_mode_tells_whether_there_would_be_a_quorum() -> None:
    answers = {host: tried("locked", quorum=numbers()) for host in ("m1", "m2")}
    answer = unlock.report(seen(locked("m1", "m2", "m3"), check=True, tried={**answers, "m3": failed()}))
    assert told(answer)["swarm blue"] == "2 of 3 managers would be unlocked"
    assert told(answer)["m1"] == f"would be unlocked with key {KEY}"
    answer = unlock.report(seen(locked("m1", "m2", "m3"), check=True, tried={"m1": answers["m1"], "m3": failed()}))
    assert answer.failures[0] == "swarm blue: FAILED: no quorum: 1 of 3 managers known to be unlocked, 2 needed"


def test_the_plan_names_the_containers_that_a_restart_would_stop() -> None:
    answer = unlock.plan(play({"m1": info("m1", "locked", containers=["proxy"])}, restart_if_stuck=True))
    assert "If its engine has to be restarted, m1: container proxy will stop" in answer.lines[-1]


def test_a_container_that_does_not_start_after_the_unlock_fails_the_run() -> None:
    completed = {"failed": True, "msg": "proxy: port is taken", "containers": {"started": ["tool"]}}
    answer = unlock.report(seen(locked("m1"), tried={"m1": tried()}, completed={"m1": completed}))
    assert "host m1: container tool was started again" in answer.lines
    assert answer.failures == ["host m1: FAILED: proxy: port is taken"]


@pytest.mark.parametrize(("allowed", "restarted"), [(True, ["m1"]), (False, [])])
def test_blocked_engines_are_restarted_only_on_request(allowed, restarted) -> None:
    blocked = tried("pending", "unlocked_without_quorum", stuck=True)
    task_results = {
        "tried": {"m1": blocked, "m2": blocked, "m3": tried(), "m4": failed()},
        "waited": {"m1": blocked, "m2": tried()},
    }
    answer = unlock.follow_up(play(locked("m1", "m2", "m3", "m4"), task_results=task_results, restart_if_stuck=allowed))
    assert (answer.restart, answer.inspect) == (restarted, ["m2", "m3"])


def test_only_unfinished_restarts_are_completed() -> None:
    checked = {
        "m1": {"healed": True},
        "m2": {"containers": {"started": ["proxy"]}},
        "m3": {"healed": False, "containers": {"started": []}},
        "m4": UNREACHABLE,
    }
    assert unlock.complete(seen(locked(*checked), checked=checked)).hosts == ["m1", "m2"]


def test_strict_parsing_accepts_failures_without_facts() -> None:
    scene = seen({}, tried={"m1": {"failed": True, "msg": "the escrow is gone"}, "m2": UNREACHABLE})
    lines = told(unlock.report(strict(scene)))
    assert (lines["m1"], lines["m2"]) == ("FAILED: the escrow is gone", "skipped, it cannot be reached")


def limited_to_m3(**task_results: dict[str, Any]) -> Play:
    return dataclasses.replace(seen(locked("m3"), **task_results), groups={"swarm_managers": ["m1", "m2", "m3"]})


def test_a_missing_key_is_asked_of_a_manager_that_has_the_quorum() -> None:
    answer = unlock.report(seen({"m1": led("m1"), **locked("m3")}, tried={"m3": failed()}))
    assert "Print it on m1: docker swarm unlock-key" in answer.failures[-1]
    without_quorum = unlock.report(seen(locked("m1", "m3"), tried={"m1": failed(), "m3": failed()}))
    assert "unlock-key" not in " ".join(without_quorum.lines)


def test_managers_outside_the_run_may_have_a_quorum_and_the_key() -> None:
    failures = " ".join(unlock.report(limited_to_m3(tried={"m3": failed()})).failures)
    assert "no quorum" not in failures and "print the key on m1 or m2: docker swarm unlock-key" in failures
    alone = {"m3": tried("pending", "unlocked_without_quorum")}
    assert unlock.wait(limited_to_m3(tried=alone)).steps == {"m3": 60}
    assert unlock.report(limited_to_m3(tried=alone, waited=alone)).failures


def test_tasks_are_held_only_where_the_run_brings_the_quorum_back() -> None:
    infos = {**locked("m1"), "m2": led("m2"), "r1": info("r1", "locked", of="red")}
    assert unlock.plan(seen(infos)).hold_tasks == ["r1"]
    assert unlock.follow_up(seen(infos, tried={"m1": tried(), "r1": tried()})).hold_tasks == ["r1"]


@pytest.mark.parametrize(("state", "expected"), [("unknown", ["m1"]), ("ready", []), ("down", [])])
def test_tasks_are_held_if_the_quorum_has_only_just_returned(state: str, expected: list[str]) -> None:
    infos = {"m1": info("m1", quorum=numbers(1), nodes=[node("m1"), node("w1", role="worker", state=state)])}
    plan = unlock.follow_up(seen(infos))
    assert (plan.hold_tasks, plan.release_tasks) == (expected, expected)


def test_services_that_wait_for_their_node_are_named_and_a_failed_release_fails() -> None:
    task_results = {
        "tried": {"m1": tried()},
        "outage_released": {"m1": {"services": ["a"], "waiting": ["db: held on w1"]}},
    }
    answer = unlock.report(seen(locked("m1"), **task_results))
    assert not answer.failures and any("db: held on w1" in line for line in answer.lines)
    task_results["outage_released"] = {"m1": {"failed": True, "msg": "no leader"}}
    assert "no leader" in unlock.report(seen(locked("m1"), **task_results)).failures[0]


@pytest.mark.parametrize(
    ("answering", "silent", "fails"),
    [("m1 m2 m3", "r1", True), ("m1 m2", "m3 r1", True), ("m1 m2", "m3", False), ("m1 m2 m3", "w1", False)],
)
def test_silent_managers_that_no_swarm_misses_fail_the_run(answering: str, silent: str, fails: bool) -> None:
    infos = {**locked(*answering.split()), **dict.fromkeys(silent.split(), UNREACHABLE)}
    scene = seen(infos, tried=dict.fromkeys(answering.split(), tried()))
    managers = [host for host in infos if host != "w1"]
    failures = unlock.report(dataclasses.replace(scene, groups={"swarm_managers": managers})).failures
    assert bool(failures) == fails
    assert ("another swarm may still be locked" in "".join(failures)) == fails
