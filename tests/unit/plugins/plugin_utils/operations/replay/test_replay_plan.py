# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ansible_collections.quorate.swarm.plugins.module_utils.results.bring_back import ObjectOutcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.replay import planner as replay
from ansible_collections.quorate.swarm.tests.unit.hosts import fleet, play


def entry(name: str, **changes: Any) -> dict[str, Any]:
    return {**asdict(ObjectOutcome("services", name, asked_for=True, created=False)), **changes}


def task_results(name: str, answer: dict[str, Any], **options: Any) -> Any:
    return play(
        fleet(),
        task_results={"plan": {"m1": {"host": "m2"}}, name: {"m2": {"resumed_nodes": [], **answer}}},
        **{"start": False, "only": [], "swarm_archive": "", **options},
    )


NODES = [
    {"name": "w1", "exists": True, "changes": ["Labels.zone"]},
    {"name": "w2", "exists": False, "changes": []},
    {"name": "w3", "exists": True, "changes": []},
]


def test_what_would_be_created_and_changed_is_said_before() -> None:
    answer = {
        "objects": [entry("web"), entry("db", exists=True), entry("api", exists=True, released=True)],
        "nodes": NODES,
        "settings": ["Raft"],
    }
    asked = replay.ask(task_results("found", answer))
    assert asked.lines == [
        "Will create services: web",
        "Will start services: api",
        "node w1 will get the archived Labels.zone",
        "node w2 is not in this swarm; name its replacement in replay_nodes",
        "the swarm will get the archived Raft",
    ]
    assert "Will create 1 object of the archive in this swarm. No service will start" in asked.intent
    assert "Services will start" in replay.ask(task_results("found", answer, start=True)).intent


def test_a_swarm_that_has_it_all() -> None:
    asked = replay.ask(task_results("found", {"objects": [entry("web", exists=True)], "nodes": [], "settings": []}))
    assert (asked.intent, asked.result_fields()) == ("", {"missing": False, "restore_data": False})
    assert asked.lines == ["All objects in the archive exist in this swarm."]
    failed = replay.ask(task_results("found", {"failed": True, "msg": "The port is taken."}))
    assert failed.failures == ["The port is taken."]


def test_every_object_is_in_the_report() -> None:
    objects = [entry("web", created=True), entry("db", exists=True, created=None, differences=["Labels"]), entry("api")]
    made = replay.report(task_results("made", {"objects": objects, "failed": True, "msg": "It broke."}))
    assert made.lines == [
        "service web: created as it was",
        "service db: exists but differs in Labels",
        "service api: NOT CREATED",
    ]
    assert made.failures == ["It broke. Run again to finish."]


def test_a_swarm_that_lacks_something_is_not_called_complete():
    stuck = entry("db", exists=True, created=None, held=True, cannot_run="the cluster volume pg does not exist")
    left_out = [{"kind": "volumes", "name": "pg", "reason": "cluster_volume"}]
    answer = {"objects": [stuck], "left_out": left_out, "nodes": [], "settings": []}
    asked = replay.ask(task_results("found", answer))
    assert asked.lines[1].startswith("volume pg: LEFT OUT")
    assert (asked.lines[2:], asked.failures) == (["Nothing to do. The differences above remain."], [])
    (failure,) = replay.ask(task_results("found", answer, start=True)).failures
    assert failure.startswith("Could not start service db: the cluster volume pg does not exist.")
