# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which managers take part in a rotation, when it is due, and when an old key is retired."""

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.rotate_unlock_key import planner as rotation
from ansible_collections.quorate.swarm.tests.unit.hosts import LOST, UNREACHABLE, address_of, fleet, info, node, play

OLDER, OLD, NEW = "uk1:older", "uk1:old", "uk1:new"
MANAGERS = ["m1", "m2", "m3"]
WITHOUT_M3 = [node("m1"), node("m2"), node("m3", manager=LOST)]
OPTIONS: dict[str, Any] = {
    "policy": "auto",
    "older_than": 90,
    "only": {},
    "autolock": "unchanged",
    "missing_managers": [],
    "swarm_escrow_file": "/srv/keys",
    "swarm_escrow_program": "",
}


def key(fingerprint: str, *, retired: str | None = None) -> dict[str, Any]:
    """An entry of the escrow, as swarm_unlock_key returns it."""
    return {"fingerprint": fingerprint, "created": "2026-01-31T02:03:04Z", "retired": retired}


def shows(current: str | None, *escrow: dict[str, Any], **more: Any) -> dict[str, Any]:
    """What swarm_unlock_key returns on a manager that has the current key."""
    key_file = {"sealed": current is not None, "opened_by": [current] if current else [], "proven": True}
    return {"unlock_key_fingerprint": current, "key_file": key_file, "escrow": list(escrow), **more}


def seen(
    infos: dict[str, Any], check: bool = False, task_results: dict[str, Any] | None = None, **options: Any
) -> Play:
    now = moment("2026-12-31T00:00:00Z")
    return dataclasses.replace(play(infos, task_results=task_results, **{**OPTIONS, **options}), check=check, now=now)


def all_say(answer: dict[str, Any], **changed: Any) -> dict[str, Any]:
    return {**dict.fromkeys(MANAGERS, answer), **changed}


def rotated(task_results: dict[str, Any] | None = None, **options: Any) -> Play:
    """A play in which the key was rotated, and all managers have proven the new one."""
    good = {
        "before": all_say(shows(OLD, key(OLD))),
        "made": {"m1": {"change": "rotate", "unlock_key_fingerprint": NEW}},
        "proof": all_say(shows(NEW)),
    }
    return seen(options.pop("infos", fleet()), task_results={**good, **(task_results or {})}, **options)


def test_the_leader_puts_the_key_into_the_escrow() -> None:
    infos = {**fleet(), "r1": info("r1", of="red", nodes=[node("r1")]), "w1": info("w1", "worker")}
    assert rotation.plan(seen(infos)).steps == {"m1": "blue", "r1": "red"}
    assert rotation.plan(seen(infos, only={"red": OLD})).steps == {"r1": "red"}


def test_it_refuses_without_an_escrow() -> None:
    with pytest.raises(Refused, match="set swarm_escrow_file"):
        rotation.plan(seen(fleet(), swarm_escrow_file=""))


@pytest.mark.parametrize("name", ["m3", "id-m3", address_of("m3")])
@pytest.mark.parametrize(
    ("lost", "reason"),
    [
        (UNREACHABLE, "the host cannot be reached"),
        (info("m3", "locked"), "it is locked (autolock)"),
        (info("m3", "daemon_down"), "its engine is down"),
        (info("m3"), "the swarm reports it as unreachable"),
        (None, "it is not a host of this play"),
    ],
)
def test_a_manager_that_is_away_has_to_be_named(lost: dict[str, Any] | None, reason: str, name: str) -> None:
    infos = fleet(WITHOUT_M3, **({"m3": lost} if lost else {}))
    if lost is None:
        del infos["m3"]
    assert rotation.plan(seen(infos)).steps == {}
    (failure,) = rotation.report(seen(infos)).failures
    remedy = "Bring it back" if lost else "Include it in the play"
    if "locked" in reason:
        remedy = "Unlock it first: ansible-playbook quorate.swarm.unlock"
    assert f"manager m3 (id-m3): {reason}. {remedy}" in failure
    assert f"add -e rotate_unlock_key_missing_managers={'m3' if lost else 'id-m3'}" in failure
    assert rotation.plan(seen(infos, missing_managers=[name])).steps == {"m1": "blue"}
    assert rotation.report(seen(infos, missing_managers=[name])).failures == []


@pytest.mark.parametrize(
    "escrow",
    [
        [],
        [key(NEW)],
        [key(NEW), key(OLD, retired="then")],
        [key(OLD)],  # rotated by hand, or killed between rotation and escrow
        [key(NEW), key(OLD)],  # killed between escrow and proof, or the old key waits for m3
        [key(OLD, retired="then")],
    ],
)
@pytest.mark.parametrize("missing", [False, True])
@pytest.mark.parametrize("policy", ["auto", "always", "older_than", "never"])
def test_the_policy_applies_whatever_the_escrow_holds(escrow: list[dict[str, Any]], missing: bool, policy: str) -> None:
    infos = fleet(WITHOUT_M3, m3=UNREACHABLE) if missing else fleet()
    before = {host: shows(NEW, *escrow) for host in MANAGERS if host != "m3" or not missing}
    answer = rotation.change(seen(infos, task_results={"before": before}, policy=policy, missing_managers=["m3"]))
    assert {host: step.rotate for host, step in answer.steps.items()} == ({} if policy == "never" else {"m1": True})
    assert answer.proofs == dict.fromkeys(before, "blue")
    assert answer.copies == ([] if policy == "never" else list(before)[1:])


@pytest.mark.parametrize(("days", "rotates"), [(89, False), (90, True)])
def test_a_key_is_rotated_by_its_age(days: int, rotates: bool) -> None:
    scene = seen(fleet(), task_results={"before": all_say(shows(NEW, key(NEW)))}, policy="older_than")
    scene = dataclasses.replace(scene, now=moment("2026-01-31T02:03:04Z") + days * 86400)
    assert [step.rotate for step in rotation.change(scene).steps.values()] == [True] * rotates


@pytest.mark.parametrize(
    ("current", "autolock", "steps"),
    [
        (None, "enabled", {"m1": True}),
        (None, "unchanged", {}),
        (NEW, "disabled", {"m1": False}),
        (NEW, "enabled", {}),
    ],
)
def test_autolock_is_switched_and_nothing_is_rotated(
    current: str | None, autolock: str, steps: dict[str, bool]
) -> None:
    before = all_say(shows(current, key(OLD, retired="then")))
    answer = rotation.change(seen(fleet(), task_results={"before": before}, autolock=autolock))
    assert {host: step.autolock for host, step in answer.steps.items()} == steps
    assert {step.rotate for step in answer.steps.values()} <= {False}


def test_a_key_that_became_known_is_rotated_once() -> None:
    """As after a restore: keys that came later are marked as needed, and nothing was interrupted."""
    before = {"before": all_say(shows(OLD, key(NEW), key(OLD)))}
    assert rotation.change(seen(fleet(), task_results=before, only={"blue": OLD})).steps["m1"].rotate is True
    answer = rotation.change(seen(fleet(), task_results=before, only={"blue": NEW}))
    assert (answer.steps, len(answer.proofs)) == ({}, 3)


LATE = {"sealed": True, "opened_by": [OLD], "proven": False}


@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        (shows(NEW, key_file=LATE), f"its key file opens with {OLD}, although only {NEW} should open it"),
        (
            shows(NEW, key_file={**LATE, "opened_by": []}),
            f"opens with no key that was tried, although only {NEW} should open it",
        ),
        (shows(NEW, key_file={**LATE, "sealed": False}), f"is not encrypted, although only {NEW} should open it"),
        (shows(OLDER), f"its engine reports a different key, {OLDER}"),
        (UNREACHABLE, "Failed to connect"),
        ({"failed": True, "msg": "no quorum"}, "no quorum"),
    ],
)
def test_every_manager_has_to_prove_its_key(answer: dict[str, Any], reason: str) -> None:
    """Before anything is changed, and before an old key is retired."""
    assert encode(rotation.retire(rotated()).steps) == {"m1": {"cluster_id": "blue", "fingerprints": [OLD]}}
    late = {"proof": all_say(shows(NEW), m2=answer)}
    assert rotation.retire(rotated(late)).steps == {}
    (failure,) = rotation.report(rotated(late)).failures
    assert f"the key was rotated from {OLD} to {NEW}, but not verified: m2: " in failure
    assert reason in failure

    assert rotation.retire(rotated({"proof": {}})).steps == {}, "nobody has proven anything"

    results = {"before": {"m1": shows(NEW, key(NEW))}, "copied": {"m2": answer, "m3": shows(NEW)}}
    before = seen(fleet(), task_results=results)
    assert rotation.ready(before).ready == []
    (failure,) = rotation.report(before).failures
    assert "FAILED: nothing was changed: m2: " in failure


def test_an_old_key_is_kept_for_a_manager_that_is_away() -> None:
    begun = rotated(infos=fleet(WITHOUT_M3, m3=UNREACHABLE), missing_managers=["m3"])
    assert rotation.retire(begun).steps == {}
    (line,) = rotation.report(begun).lines
    assert f"WARNING: m3 (id-m3) did not take part, and may need {OLD} from the escrow to come back" in line


def test_all_older_keys_are_retired_together() -> None:
    begun = rotated({"before": all_say(shows(OLD, key(OLD), key(OLDER), key("uk1:first", retired="then")))})
    assert rotation.retire(begun).steps["m1"].fingerprints == [OLDER, OLD]
    kept = rotated({"before": all_say(shows(NEW, key(NEW), key(OLD))), "made": {}})
    assert rotation.retire(kept).steps["m1"].fingerprints == [OLD]
    assert f"the key is {NEW}, as before" in rotation.report(kept).lines[0]


def test_a_new_key_that_is_not_in_the_escrow_is_a_failure() -> None:
    lost = {"change": "rotate", "unlock_key_fingerprint": NEW, "failed": True, "msg": "Could not write the escrow"}
    begun = rotated({"made": {"m1": lost}, "proof": all_say(shows(NEW, failed=True, msg=lost["msg"]))})
    assert rotation.retire(begun).steps == {}
    assert (
        f"FAILED: the key was rotated from {OLD} to {NEW}, but not verified: Could not write the escrow"
        in rotation.report(begun).lines[0]
    )


@pytest.mark.parametrize(
    ("task_results", "check", "words"),
    [
        (
            {},
            False,
            f"the key was rotated from {OLD} to {NEW}; the key file of m1, m2, m3 opens only with {NEW}; {OLD} retired",
        ),
        ({"proof": {}}, True, f"the key would be rotated from {OLD}; nothing was changed"),
        (
            {"made": {"m1": {"change": "disable", "unlock_key_fingerprint": None}}, "proof": all_say(shows(None))},
            False,
            f"autolock was switched off; the last key was {OLD}; the key file of m1, m2, m3 is not encrypted; {OLD} retired",
        ),
        (
            {
                "before": all_say(shows(None)),
                "made": {"m1": {"change": "enable", "unlock_key_fingerprint": NEW}},
            },
            False,
            f"autolock was switched on, with the key {NEW}; the key file of m1, m2, m3 opens only with {NEW}",
        ),
    ],
)
def test_a_line_tells_what_became_of_the_key(task_results: dict[str, Any], check: bool, words: str) -> None:
    assert rotation.report(rotated(task_results, check=check)).lines == [f"swarm blue on m1: {words}"]


def test_what_became_of_the_keys_as_values() -> None:
    infos = {**fleet(), "r1": info("r1", "quorum_lost", of="red"), "x": UNREACHABLE}
    stats = rotation.report(rotated(infos=infos)).stats
    assert encode(stats) == {
        "good": False,
        "swarms": [
            {
                "cluster_id": "blue",
                "host": "m1",
                "good": True,
                "problem": "",
                "change": "rotate",
                "previous": OLD,
                "current": NEW,
            },
            {
                "cluster_id": "red",
                "host": None,
                "good": False,
                "problem": "r1: the quorum is lost",
                "change": None,
                "previous": None,
                "current": None,
            },
        ],
    }
    assert "host x: FAILED: the host cannot be reached" in rotation.report(rotated(infos=infos)).failures[-1]
    assert "no swarm was found" in rotation.report(seen({"w1": info("w1", "inactive")})).failures[0]


def test_nothing_is_rotated_if_the_manager_has_no_escrow() -> None:
    scene = seen(fleet(), task_results={"before": all_say({**shows(OLD), "escrow": None})})
    assert rotation.change(scene).steps == {}
    assert "m1: no escrow is configured" in rotation.report(scene).failures[0]


@pytest.mark.parametrize("before", [shows(OLD, key(OLD)), shows(None)], ids=["autolock on", "autolock off"])
@pytest.mark.parametrize(
    "made",
    [
        UNREACHABLE,
        {"failed": True, "msg": "MODULE FAILURE"},
        {"failed": True, "msg": "Could not read the new unlock key"},
    ],
)
def test_a_change_without_a_result_may_have_happened(before: dict[str, Any], made: dict[str, Any]) -> None:
    """The engine completes a request even if the module or its connection ends."""
    made = {**made, "unlock_key_fingerprint": before["unlock_key_fingerprint"]}
    begun = rotated({"before": all_say(before), "made": {"m1": made}, "proof": all_say(UNREACHABLE)})
    assert rotation.retire(begun).steps == {}
    (failure,) = rotation.report(begun).failures
    assert "FAILED: the key may have changed. Run this again before a manager restarts" in failure
    assert made["msg"].rstrip(". ") in failure


@pytest.mark.parametrize(("error", "check"), [("refused", False), ("", True)])
def test_a_refusal_and_check_mode_leave_the_key_as_before(error: str, check: bool) -> None:
    made = {"failed": True, "error": error, "msg": "Could not rotate"}
    (failure,) = rotation.report(rotated({"made": {"m1": made}, "proof": all_say(shows(OLD))}, check=check)).failures
    assert f"FAILED: the key is {OLD}, as before: Could not rotate" in failure


def test_a_new_key_that_only_the_failed_change_reported_is_not_verified() -> None:
    made = {"failed": True, "msg": "Could not read the key file", "unlock_key_fingerprint": NEW}
    begun = rotated({"made": {"m1": made}, "proof": all_say(UNREACHABLE)})
    assert rotation.retire(begun).steps == {}
    (failure,) = rotation.report(begun).failures
    assert f"rotated from {OLD} to {NEW}, but not verified: Could not read the key file" in failure
    assert failure.endswith("run again before a manager restarts")


def test_the_statistic_has_a_key_that_somebody_else_made_after_the_change() -> None:
    (stats,) = encode(rotation.report(rotated({"proof": all_say(shows("uk1:theirs"))})).stats)["swarms"]
    assert (stats["good"], stats["current"]) == (False, "uk1:theirs")


@pytest.mark.parametrize(("autolock", "found"), [("unchanged", None), ("disabled", NEW)])
def test_another_change_than_the_requested_one_is_a_failure(autolock: str, found: str | None) -> None:
    begun = rotated({"made": {"m1": UNREACHABLE}, "proof": all_say(shows(found))}, autolock=autolock)
    (stats,) = encode(rotation.report(begun).stats)["swarms"]
    assert (stats["good"], stats["current"]) == (False, found)


def test_it_refuses_an_escrow_that_would_lose_the_key():
    refusal = Refused("write the escrow", "it is deleted with the job")
    with pytest.raises(Refused, match="deleted with the job"):
        rotation.plan(dataclasses.replace(seen(fleet()), escrow_refusal=refusal))
