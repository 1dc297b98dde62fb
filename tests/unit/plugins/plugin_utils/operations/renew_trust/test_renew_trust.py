# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a swarm is renewed, which node keeps it from that, and what proves that it was."""

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.renew_trust import planner as renew_trust
from ansible_collections.quorate.swarm.tests.unit.hosts import LOST, UNREACHABLE, defaults, fleet, info, node, play

HOSTS = ["m1", "m2", "m3", "w1"]
CLUSTER = {
    "id": "blue",
    "autolock": True,
    "root_ca_sha256": "old",
    "root_ca_issued": "1970-01-01T00:00:00Z",
    "root_rotation_in_progress": False,
    "join_tokens_name_root_ca": True,
}


def looked(root_ca: str = "old", *, cluster: dict[str, Any] | None = None, **hosts: dict[str, Any]) -> dict[str, Any]:
    """Three managers and a worker with a certificate of this root CA."""
    infos = fleet(w1=info("w1", "worker"))
    for found in infos.values():
        found["state_directory"].update(root_ca_sha256=root_ca, problems=[])
        if found["cluster"]:
            found["cluster"] = {**CLUSTER, "root_ca_sha256": root_ca, **(cluster or {})}
    return {**infos, **hosts}


def asked(infos: dict[str, Any], *, days: float = 30, **options: Any) -> Play:
    given = {**defaults("renew_trust"), "swarm_escrow_file": "/e", **options}
    return dataclasses.replace(play(infos, **given), now=days * 86400)


def test_an_old_swarm_is_renewed_after_a_yes() -> None:
    answer = renew_trust.plan(asked(looked()))
    assert answer.steps == {"m1": "blue"}
    assert (answer.unlock_keys, answer.former) == ({"blue": ""}, dict.fromkeys(HOSTS, "old"))
    assert "Swarm blue (m1, m2, m3, w1) will get a new root CA" in answer.intent
    assert "old join tokens will be rejected" in answer.intent


@pytest.mark.parametrize(
    ("days", "options", "cluster", "renewed"),
    [
        (0.9, {}, {}, False),
        (0.9, {"older_than": 0}, {}, True),
        (0.9, {}, {"root_rotation_in_progress": True}, True),
        (30, {"older_than": 365}, {}, False),
    ],
)
def test_what_is_young_stays(days: float, options: dict[str, Any], cluster: dict[str, Any], renewed: bool) -> None:
    answer = renew_trust.plan(asked(looked(cluster=cluster), days=days, **options))
    assert (bool(answer.steps), bool(answer.intent), bool(answer.unlock_keys)) == (renewed, renewed, renewed)
    assert renewed or "add -e renew_trust_older_than=0" in answer.lines[0]


def test_the_escrow_is_needed_for_an_unlock_key_only() -> None:
    with pytest.raises(Refused, match="set swarm_escrow_file"):
        renew_trust.plan(asked(looked(), swarm_escrow_file=""))
    answer = renew_trust.plan(asked(looked(cluster={"autolock": False}), swarm_escrow_file=""))
    assert (answer.steps, answer.unlock_keys) == ({"m1": "blue"}, {})


def listed(*entries: dict[str, Any]) -> dict[str, Any]:
    """The four hosts, whose managers list these nodes."""
    infos = looked()
    for host in ("m1", "m2", "m3"):
        infos[host]["nodes"] = list(entries)
    return infos


MANAGERS = [node("m1"), node("m2"), node("m3")]
WORKER = node("w1", role="worker")


@pytest.mark.parametrize(
    ("infos", "reason"),
    [
        (looked(w1=UNREACHABLE), "w1: the host cannot be reached"),
        (
            looked(x9=UNREACHABLE),
            "x9: the host cannot be reached. If it belongs to another swarm, this run has missed that swarm",
        ),
        (looked(m3=info("m3", "locked")), "m3: it is locked"),
        (listed(*MANAGERS, {**WORKER, "state": "down"}), "node w1 (id-w1) is down"),
        (listed(*MANAGERS[:2], node("m3", manager=LOST), WORKER), "node m3 (id-m3) is unreachable"),
        (listed(*MANAGERS, WORKER, node("w2", role="worker")), "node w2 (id-w2) is not a host of this play"),
        (looked(w1=info("w1", "worker", state_directory=None)), "w1: its certificate cannot be read"),
        ({"m1": info("m1", "quorum_lost")}, "m1: the quorum is lost"),
        ({}, "no host of this play is a manager"),
    ],
)
def test_every_node_has_to_be_there(infos: dict[str, Any], reason: str) -> None:
    with pytest.raises(Refused) as refusal:
        renew_trust.plan(asked(infos))
    assert reason in str(refusal.value)
    assert "Nothing was changed" in str(refusal.value)


def proven(now: dict[str, Any], **made: Any) -> Play:
    return dataclasses.replace(asked(now), task_results={"now": now, "made": made})


def test_every_node_shows_a_certificate_of_the_new_root_ca() -> None:
    answer = renew_trust.prove(proven(looked("new"), m1={"changed": True}))
    assert answer.failures == []
    assert answer.lines[0].startswith("swarm blue: m1, m2, m3, w1 have certificates of the root CA new")


@pytest.mark.parametrize(
    ("now", "made", "reason"),
    [
        (looked("new", w1=looked("old")["w1"]), {}, "w1 still trusts another root CA"),
        (
            looked("new", cluster={"join_tokens_name_root_ca": False}),
            {},
            "its join tokens do not match its root CA",
        ),
        (looked("new", w1=UNREACHABLE), {}, "w1: the host cannot be reached"),
        (looked(), {"m1": {"failed": True, "msg": "w1 is down."}}, "w1 is down."),
        (looked(m1=UNREACHABLE, m2=UNREACHABLE, m3=UNREACHABLE), {}, "swarm blue: "),
    ],
)
def test_what_is_not_proven_fails(now: dict[str, Any], made: dict[str, Any], reason: str) -> None:
    (failure,) = renew_trust.prove(proven(now, **made)).failures
    assert reason in failure
    assert failure.endswith("Fix this, then run again.")


def test_a_certificate_of_another_root_ca() -> None:
    now = looked("new")
    now["w1"]["state_directory"]["problems"] = ["it was not issued by certificates/swarm-root-ca.crt"]
    (failure,) = renew_trust.prove(proven(now)).failures
    assert "w1: it was not issued by" in failure


def archive(name: str, root_ca: str, *, good: bool = True, of: str = "blue") -> dict[str, Any]:
    manifest = {"cluster": {"id": of, "root_ca_sha256": root_ca}, "unlock_key_fingerprint": f"uk1:{root_ca}"}
    return {"path": name, "good": good, "manifest": manifest}


@pytest.mark.parametrize(
    ("found", "confirmed", "older", "backup"),
    [
        ([archive("a", "old"), archive("b", "old")], True, "opened by uk1:old: a, b", True),
        ([archive("a", "old"), archive("c", "new")], True, "opened by uk1:old: a", False),
        ([archive("c", "new", good=False)], True, "", True),
        ([archive("d", "new", of="red"), {"path": "e", "good": False, "manifest": None}], True, "", True),
        ([], False, "", False),
    ],
)
def test_archives_with_the_keys_from_before(found: list[Any], confirmed: bool, older: str, backup: bool) -> None:
    now = looked("new")
    task_results = {"now": now, "listed": {"m1": {"archives": []}, "m2": {"archives": found}, "m3": {"failed": True}}}
    answer = renew_trust.archives(dataclasses.replace(asked(now, confirmed=confirmed), task_results=task_results))
    assert answer.backup == (list(HOSTS) if backup else [])
    assert "".join(answer.lines).endswith(older)
    assert len(answer.lines) == bool(older)


def test_it_refuses_an_escrow_that_would_lose_the_key():
    refusal = Refused("write the escrow", "it is deleted with the job")
    with pytest.raises(Refused, match="deleted with the job"):
        renew_trust.plan(dataclasses.replace(asked(looked()), escrow_refusal=refusal))


@pytest.mark.parametrize("changed", [True, False])
def test_recovery_points_keep_the_old_keys(changed):
    now = looked("new")
    scene = asked(now)
    answer = renew_trust.archives(
        dataclasses.replace(scene, task_results={"now": now, "made": {"m1": {"changed": changed}}})
    )
    assert ("quorate.swarm.backup_data" in "".join(answer.closing_warnings)) == changed
