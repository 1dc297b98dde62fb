# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last good state of a service, and the state before a series of changes. Every log begins at 00:00:00."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.tests.unit.written_log import TEMPORARY, WrittenLog

HOUR = 3600
IMAGE = ("web", "image", "app:1", "app:2")


@pytest.fixture
def log() -> WrittenLog:
    return WrittenLog()


def running(log: WrittenLog, *names: str, **options: Any) -> None:
    for name in names:
        log.deploy(name, **options)
    log.wait(HOUR)


def crash(log: WrittenLog, name: str, *lives: int) -> None:
    for seconds in lives:
        log.wait(seconds)
        log.end(name)
        log.start(name)


def changes(state: Any) -> list[tuple[str, ...]]:
    return [tuple(filter(None, (found.name, found.field, found.before, found.after))) for found in state.differences]


def undo(log: WrittenLog, *words: str, has_start: bool = False) -> Any:
    finder = log.read()
    listed = [event for event in finder.log.events if not words or any(map(event.matches, words))]
    return finder.before_changes(listed, words=words, has_start=has_start)


@pytest.mark.parametrize("lives", [(0,), (3,), (45, 50), (200, 200, 200)])
def test_two_bad_deployments_lead_to_the_one_before_both(log: WrittenLog, lives: tuple[int, ...]) -> None:
    running(log, "web", env=["TOKEN=one"])
    log.deploy("web", image="app:2")
    crash(log, "web", *lives)
    log.wait(2)
    log.deploy("web", "rejected", image="app:3", env=["TOKEN=two"])
    state = log.read().last_good("web")
    assert (state.time, state.at, state.objects) == ("2026-01-01T01:00:00Z", "2026-01-01T00:59:59Z", ["service/web"])
    assert changes(state) == [("web", "image", "app:1", "app:3"), ("web", "other", "env.TOKEN")]


def test_a_version_that_was_replaced_at_once_counts_only_without_a_better_one(log: WrittenLog) -> None:
    log.deploy("web")
    log.wait(4)
    log.deploy("web", image="app:3")
    log.wait(2)
    log.deploy("web", "failed", image="app:2")
    assert changes(log.read().last_good("web")) == [IMAGE]


def test_a_service_that_never_ran_has_no_good_state(log: WrittenLog) -> None:
    log.deploy("web", "failed")
    log.wait(HOUR)
    log.deploy("web", "failed", image="app:2")
    assert log.read().last_good("web") is None
    assert log.read().last_good("unknown") is None
    assert undo(log) is None


def test_an_old_task_that_still_runs_does_not_prove_the_new_spec(log: WrittenLog) -> None:
    running(log, "web")
    log.deploy("web", "kept", image="app:2")
    log.start("web", "pending", stop_first=False)
    log.wait(HOUR)
    assert changes(log.read().last_good("web")) == [IMAGE]


def test_a_change_that_keeps_the_task_is_good(log: WrittenLog) -> None:
    running(log, "web")
    log.deploy("web", "kept", labels={"team": "a"})
    log.wait(HOUR)
    log.deploy("web", "failed", labels={"team": "a"}, image="app:2")
    assert changes(log.read().last_good("web")) == [IMAGE]


def test_all_replicas_must_have_run(log: WrittenLog) -> None:
    running(log, "web")
    log.deploy("web", "kept", replicas=2)
    log.start("web", "pending", slot=2)
    log.wait(HOUR)
    assert changes(log.read().last_good("web")) == [("web", "replicas", "1", "2")]


def test_a_finished_job_has_run(log: WrittenLog) -> None:
    log.deploy("web", job=True)
    log.end("web", "complete")
    log.wait(HOUR)
    log.deploy("web", "failed", job=True, image="app:2")
    assert changes(log.read().last_good("web")) == [IMAGE]


def test_restarts_and_temporary_changes_are_no_deployments(log: WrittenLog) -> None:
    running(log, "web")
    running(log, "web", force=1)
    running(log, "web", labels={TEMPORARY: "1"}, constraint="node.id==x")
    log.deploy("web", "kept")
    crash(log, "web", 0, 1)
    assert log.read().last_good("web").differences == []
    assert undo(log) is None


@pytest.mark.parametrize("fate", ["removed", "replaced"])
def test_a_rollback_to_a_removed_secret_is_not_good_although_the_task_runs(log: WrittenLog, fate: str) -> None:
    log.create("secrets", "pw1", b"old")
    log.create("secrets", "pw2", b"new")
    running(log, "web", secret="pw1")
    good = log.spec("web", secret="pw1")
    log.deploy("web", "kept", secret="pw2")
    log.remove("secrets", "pw1")
    assert changes(log.read().last_good("web")) == [("web", "secrets", "pw1", "pw2"), ("pw1", "removed")]
    if fate == "replaced":
        log.create("secrets", "pw1", b"old")
    log.deploy("web", "kept", spec=good)
    log.wait(HOUR)
    state = log.read().last_good("web")
    assert (changes(state), state.objects, state.at) == ([("pw1", fate)], ["service/web"], "2026-01-01T00:59:59Z")


def test_networks_are_named(log: WrittenLog) -> None:
    log.create("networks", "front")
    log.create("networks", "back")
    running(log, "web", network="front")
    log.deploy("web", "failed", network="back")
    assert changes(log.read().last_good("web")) == [("web", "networks", "front", "back")]


def test_only_the_labels_of_its_constraints_count(log: WrittenLog) -> None:
    running(log, "web", constraint="node.labels.tier == db")
    log.label(rack="7")
    log.wait(1)
    log.start("web", "pending")
    state = log.read().last_good("web")
    assert (changes(state), state.objects) == ([("m1", "label tier", "db")], [])


def test_a_deployment_of_several_services_is_undone_as_a_stack(log: WrittenLog) -> None:
    running(log, "shop_db", "shop_web", "shop_cron")
    log.deploy("shop_db", image="app:2")
    log.deploy("shop_web", "failed", image="app:2")
    log.wait(HOUR)
    assert log.read().last_good("shop_web").objects == ["stack/shop"]
    running(log, "shop_cron", image="app:9")
    assert log.read().last_good("shop_web").objects == ["service/shop_db", "service/shop_web"]


@pytest.mark.parametrize(
    ("env", "delay", "is_cause"), [("A=b", 5, True), ("A=b", HOUR, False), ("URL=pg://db:5432", HOUR, True)]
)
def test_a_crash_after_the_removal_of_another_service(log: WrittenLog, env: str, delay: int, is_cause: bool) -> None:
    running(log, "shop_db", "shop_web", env=[env])
    before = len(log.entries)
    log.remove("services", "shop_db")
    crash(log, "shop_web", delay, 1)
    state = log.read().last_good("shop_web")
    assert changes(state) == [("shop_db", "removed")] * is_cause
    assert not is_cause or (state.at, state.objects) == (str(before), ["stack/shop"])


def test_the_state_with_the_former_volume(log: WrittenLog) -> None:
    running(log, "web", volume="old")
    running(log, "web", volume="new")
    running(log, "web", volume="new", image="app:2")
    assert log.read().last_good("web").differences == []
    state = log.read().last_good("web", "/data")
    assert (state.at, changes(state)) == (
        "2026-01-01T00:59:59Z",
        [IMAGE, ("web", "mount /data", "volume old", "volume new")],
    )


@pytest.mark.parametrize("is_paused", [True, False])
def test_a_change_before_the_log_is_known_from_the_previous_spec(log: WrittenLog, is_paused: bool) -> None:
    running(log, "web")
    log.deploy("web", "failed", image="app:2")
    log.forget()
    if is_paused:
        log.pause("web")
    else:
        log._write_service("web", (5, b"\x08\x03"))
    log.start("web", "failed")
    state = log.read().last_good("web")
    assert (changes(state), state.at, state.has_run) == ([IMAGE], "", False)
    assert state.objects == ["service/web"] * is_paused


def test_a_service_that_is_older_than_the_log(log: WrittenLog) -> None:
    running(log, "web")
    log.forget()
    log.deploy("web", "failed", image="app:2")
    state = log.read().last_good("web")
    assert (changes(state), state.has_run) == ([IMAGE], True)


def test_a_prune_is_undone_by_its_index(log: WrittenLog) -> None:
    log.deploy("shop_db")
    log.deploy("shop_web")
    log.wait(2)
    before = len(log.entries)
    log.remove("services", "shop_db")
    log.remove("services", "shop_web")
    log.deploy("shop_other")
    state = undo(log)
    assert (state.at, state.objects) == (str(before), ["stack/shop"])


def test_a_new_service_of_the_bad_deployment_is_not_in_the_state(log: WrittenLog) -> None:
    running(log, "shop_web")
    log.deploy("shop_new", "failed")
    log.wait(2)
    log.deploy("shop_web", image="app:2")
    assert undo(log).at == "2026-01-01T00:59:59Z"


@pytest.mark.parametrize("pause", [30, HOUR])
def test_two_accidents_and_their_undoing(log: WrittenLog, pause: int) -> None:
    running(log, "shop_db", "shop_web", volume="old")
    running(log, "shop_web", volume="old", image="app:2")
    log.deploy("shop_db", volume="new")
    log.wait(60)
    log.deploy("shop_web", "failed", volume="old", image="app:3")
    assert undo(log).objects == ["service/shop_web"]
    state = undo(log, "stack/shop")
    assert (state.at, state.objects) == ("2026-01-01T01:59:59Z", ["stack/shop"])
    log.wait(pause)
    log.deploy("shop_web", volume="old", image="app:2")
    log.wait(30)
    assert [change[0] for change in changes(undo(log, "stack/shop"))] == ["shop_db"]
    log.deploy("shop_db", volume="old")
    log.wait(30)
    assert undo(log, "stack/shop").differences == []
    assert changes(undo(log, "stack/shop", has_start=True)) == [("shop_web", "image", "app:1", "app:2")]


def test_the_first_attempts_of_a_new_stack_are_not_offered(log: WrittenLog) -> None:
    log.deploy("shop_web", "failed", image="app:0")
    log.wait(30)
    log.deploy("shop_web")
    log.wait(30)
    log.deploy("shop_web", image="app:2")
    log.wait(30)
    assert changes(undo(log, "stack/shop", has_start=True)) == [("shop_web", *IMAGE[1:])]


def test_an_old_file_that_no_longer_works_is_no_undoing(log: WrittenLog) -> None:
    running(log, "web")
    running(log, "web", image="app:2")
    log.deploy("web", "failed")
    assert changes(undo(log)) == [("web", "image", "app:2", "app:1")]


def test_a_removed_secret_and_its_return(log: WrittenLog) -> None:
    log.create("secrets", "pw1", b"old")
    running(log, "web")
    log.remove("secrets", "pw1")
    assert undo(log).objects == ["secret/pw1"]
    log.create("secrets", "pw1", b"old")
    assert undo(log).differences == []


@pytest.mark.parametrize("life", [3, 100])
def test_a_removed_stack_returns_with_a_service_that_had_crashed(log: WrittenLog, life: int) -> None:
    log.deploy("shop_db")
    log.deploy("shop_web")
    log.wait(life)
    log.end("shop_web")
    log.wait(20)
    log.remove("services", "shop_db")
    log.remove("services", "shop_web")
    assert changes(undo(log, "stack/shop")) == [("shop_db", "removed"), ("shop_web", "removed")]


def test_one_late_crash_does_not_spoil_a_version(log: WrittenLog) -> None:
    running(log, "web", image="app:0")
    log.deploy("web")
    crash(log, "web", 100)
    log.deploy("web", "pending", image="app:2")
    assert changes(log.read().last_good("web")) == [IMAGE]


def test_a_service_that_crashed_with_its_database_is_no_reason_to_stay(log: WrittenLog) -> None:
    running(log, "shop_db", "shop_web")
    log.deploy("shop_db", "pending", image="app:2")
    crash(log, "shop_web", 2, 1)
    log.wait(30)
    log.remove("services", "shop_db")
    log.remove("services", "shop_web")
    for state in (undo(log), undo(log, "stack/shop")):
        assert (state.at, state.objects) == ("2026-01-01T00:59:59Z", ["stack/shop"])


def test_a_service_that_was_broken_for_days_does_not_take_its_stack_back(log: WrittenLog) -> None:
    running(log, "shop_db", "shop_web")
    log.deploy("shop_web", "failed", image="app:2")
    log.wait(47 * HOUR)
    running(log, "shop_db", image="app:2")
    before = len(log.entries)
    log.remove("services", "shop_db")
    log.remove("services", "shop_web")
    assert undo(log, "stack/shop").at == str(before)


def test_a_good_release_just_before_the_listing_stays(log: WrittenLog) -> None:
    running(log, "shop_db", "shop_web")
    log.deploy("shop_web", image="app:2")
    log.wait(5)
    log.deploy("shop_db", "failed", image="app:2")
    finder = log.read()
    assert finder.before_changes(finder.log.events[-1:], has_start=True).objects == ["service/shop_db"]


def test_a_needed_service_that_was_removed_after_the_crash_returns_with_its_label(log: WrittenLog) -> None:
    running(log, "shop_db", constraint="node.labels.tier == db", volume="rows")
    running(log, "shop_web", env=["HOST=db"])
    log.label()
    log.start("shop_db", "pending")
    crash(log, "shop_web", 20, 1)
    log.wait(5)
    log.remove("services", "shop_db")
    log.deploy("shop_store", "failed", volume="rows")
    for name, objects in (("shop_web", ["stack/shop"]), ("shop_store", ["service/shop_db"])):
        state = log.read().last_good(name)
        assert (changes(state), state.objects) == ([("shop_db", "removed"), ("m1", "label tier", "db")], objects)


def test_another_change_of_the_stack_after_the_crash_is_named_and_not_undone(log: WrittenLog) -> None:
    running(log, "shop_cron", "shop_web", "other")
    crash(log, "shop_web", 0, 1)
    log.end("shop_web")
    running(log, "shop_cron", "other", image="app:2")
    state = log.read().last_good("shop_web")
    assert (changes(state), state.objects) == ([("shop_cron", *IMAGE[1:])], [])


@pytest.mark.parametrize(("volume", "pause", "is_removed"), [("new", 0, True), ("rows", 48, True), ("rows", 0, False)])
def test_a_new_service_that_replaces_none_has_no_good_state(
    log: WrittenLog, volume: str, pause: int, is_removed: bool
) -> None:
    running(log, "shop_db", volume="rows")
    if is_removed:
        log.remove("services", "shop_db")
    log.wait(pause * HOUR)
    log.deploy("shop_store", "failed", volume=volume)
    assert log.read().last_good("shop_store") is None
