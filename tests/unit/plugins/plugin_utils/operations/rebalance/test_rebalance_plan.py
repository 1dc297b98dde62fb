# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.rebalance import planner as rebalance
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, fleet, info, node, play

CHOICE: dict[str, Any] = {"services": ["*"], "labels": []}
RED = info("r1", of="red", nodes=[node("r1")])


def test_one_manager_of_each_swarm_rebalances() -> None:
    infos = fleet(m1=UNREACHABLE, r1=RED, x1=info("x1", "locked", of="green"), w1=info("w1", "worker"))
    assert rebalance.plan(play(infos, **CHOICE)).steps == {"m2": "blue", "r1": "red"}


def test_services_have_to_be_chosen() -> None:
    with pytest.raises(Refused, match="For all services"):
        rebalance.plan(play(fleet(), **{**CHOICE, "services": []}))
    for choice in ("services", "labels"):
        assert rebalance.plan(play(fleet(), **{**CHOICE, "services": [], choice: ["web"]})).steps


def moved(**changes: Any) -> dict[str, Any]:
    """What swarm_rebalance returns of a service."""
    entry = {"name": "web", "outcome": "rebalanced", "before": {"m1": 3, "w1": 0}, "after": {"m1": 2, "w1": 1}}
    return {**entry, **changes}


@pytest.mark.parametrize(
    ("services", "words"),
    [
        ([moved()], "web rebalanced (m1 3 to 2, w1 0 to 1)"),
        (
            [moved(name="api", outcome="even"), moved(outcome="still_uneven", after={"m1": 3})],
            "web still uneven (m1 3 to 3, w1 0 to 0); not touched: api even",
        ),
        (
            [moved(outcome="not_judged"), moved(name="x", outcome="global")],
            "not touched: web not judged, x global",
        ),
        ([], "none of its services was chosen"),
    ],
)
def test_what_was_done_is_told(services: list[dict[str, Any]], words: str) -> None:
    answer = rebalance.report(play(fleet(), **CHOICE, task_results={"outcome": {"m1": {"services": services}}}))
    assert (answer.lines, answer.failures) == ([f"swarm blue on m1: {words}"], [])


def test_the_verdict_names_what_was_moved_or_left_uneven() -> None:
    services = [moved(), moved(name="api", outcome="even"), moved(name="db", outcome="updating")]
    answer = rebalance.report(play(fleet(), **CHOICE, task_results={"outcome": {"m1": {"services": services}}}))
    assert answer.verdict == [
        "1 service was rebalanced in swarm blue. 1 service was already spread evenly.",
        "  web rebalanced (m1 3 to 2, w1 0 to 1)",
        "  db was skipped: it is being updated",
    ]


@pytest.mark.parametrize(
    ("outcome", "words"),
    [
        ({"failed": True, "msg": "No permission.", "services": []}, "No permission"),
        (
            {"failed": True, "msg": "It broke.", "services": [moved(), moved(outcome="failed", after=None)]},
            "It broke. Before that: web rebalanced (m1 3 to 2, w1 0 to 1)",
        ),
        (UNREACHABLE, "Failed to connect to the host via ssh"),
        (None, "the host did not answer"),
    ],
)
def test_what_went_wrong_is_told(outcome: dict[str, Any] | None, words: str) -> None:
    outcomes = {"r1": {"services": []}, **({"m1": outcome} if outcome else {})}
    answer = rebalance.report(play(fleet(r1=RED), **CHOICE, task_results={"outcome": outcomes}))
    assert answer.failures == [f"swarm blue on m1: FAILED: {words}"]
    assert answer.lines == [*answer.failures, "swarm red on r1: none of its services was chosen"]


@pytest.mark.parametrize(
    ("others", "method", "ending"),
    [
        ({}, "force_update", ""),
        ({}, "scale", " -e rebalance_method=force_update"),
        ({"r1": RED}, "force_update", " --limit m1,m2,m3"),
    ],
)
def test_an_empty_node_gets_a_command_for_its_swarm(others: dict[str, Any], method: str, ending: str) -> None:
    services = [moved(name="api", outcome="crowded"), moved(name="db", outcome="even"), moved(outcome="crowded")]
    outcomes = {"m1": {"services": services, "underused_nodes": {"w1": 0, "w2": 1}}, "r1": {"services": []}}
    answer = rebalance.report(play(fleet(**others), **CHOICE, method=method, task_results={"outcome": outcomes}))
    (text,) = answer.closing_warnings
    assert "w1 stays empty, w2 keeps fewer tasks" in text
    assert text.endswith(f"outage: ansible-playbook quorate.swarm.rebalance -e rebalance_services=api,web{ending}")
    assert answer.failures == []


def test_the_warning_names_the_services_whose_image_may_be_local() -> None:
    services = [moved(name="api", outcome="crowded", reason="no digest"), moved(outcome="crowded")]
    outcomes = {"m1": {"services": services, "underused_nodes": {"w1": 0}}}
    (text,) = rebalance.report(play(fleet(), **CHOICE, task_results={"outcome": outcomes})).closing_warnings
    assert "check that every node has the images and bind mounts of api," in text


def test_an_even_service_that_could_fill_a_node_is_named_with_its_reason() -> None:
    services = [moved(name="api", outcome="even", reason="start-first"), moved(name="db", outcome="even")]
    outcomes = {"m1": {"services": services}}
    verdict = rebalance.report(play(fleet(), **CHOICE, task_results={"outcome": outcomes})).verdict
    assert "1 service was already spread evenly" in verdict[0]
    assert verdict[1] == "  api was not moved: start-first"
