# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine import model
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.task_problems import (
    is_suspect,
    task_problems,
)
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.reported_errors import (
    with_allocation_error,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_task

SERVICE = {"ID": "id-web", "Spec": {"TaskTemplate": {"Networks": [{"Target": "n1"}]}}}
EXIT = "task: non-zero exit (1)"


@pytest.fixture(autouse=True)
def now(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(model.time, "time", lambda: moment("2026-01-01T01:00:00Z"))


def task(created: str, state: str, desired: str = "running", **more: Any) -> model.Task:
    made = model.Task.from_api(api_task("web", "w1", state=state, desired=desired, **more))
    return dataclasses.replace(made, created=f"2026-01-01T00:{created}.123456789Z")


FAILED = task("10:00", "failed", "shutdown", error=EXIT)


@pytest.mark.parametrize(
    ("tasks", "expected"),
    [
        ([FAILED, task("59:59", "ready", "ready")], [("failed", EXIT, 1)]),
        ([FAILED], [("failed", EXIT, 1)]),
        ([FAILED, task("20:00", "running")], []),
        ([FAILED, task("20:00", "shutdown", "shutdown"), task("59:50", "preparing")], []),
        ([task("50:00", "preparing")], [("preparing", "", 1)]),
        ([task("59:59", "new")], []),
        ([FAILED, task("59:00", "new"), task("59:00", "new", slot=2)], [("new", "", 2)]),
        ([task("10:00", "running"), task("20:00", "pending", error="no suitable")], [("pending", "no suitable", 1)]),
        ([task("10:00", "complete", "complete")], []),
    ],
)
def test_each_slot_is_explained_by_one_task(tasks: list[model.Task], expected: list[Any]) -> None:
    assert [(problem.state, problem.error, problem.tasks) for problem in task_problems(SERVICE, tasks)] == expected


@pytest.mark.parametrize(
    ("running", "update", "expected"), [(2, "completed", False), (1, "", True), (2, "paused", True)]
)
def test_only_incomplete_services_are_inspected(running: int, update: str, expected: bool) -> None:
    service = {"ServiceStatus": {"RunningTasks": running, "DesiredTasks": 2}, "UpdateStatus": {"State": update}}
    assert is_suspect(service) is expected


def test_the_most_basic_allocation_error_of_this_service_is_quoted() -> None:
    errors = [
        'level=error msg="Failed allocation for network n1" error="Pool overlaps" module=node',
        'level=error msg="Failed allocation for service id-web" error="could not find local network state"',
        'level=error msg="Failed allocation for network n2" error="another"',
    ]
    tasks = [task("10:00", "new")]
    (problem,) = task_problems(SERVICE, tasks)
    assert with_allocation_error(problem, tasks, errors).error == "Failed allocation for network n1: Pool overlaps"
    assert with_allocation_error(problem, tasks, errors[2:]).error == ""


@pytest.mark.parametrize(
    "timestamp", ["2026-01-01T00:59:00Z", "2026-01-01T06:29:00.5+05:30", "2025-12-31T19:59:00-05:00"]
)
def test_the_age_of_a_timestamp_respects_its_zone(timestamp: str) -> None:
    assert model.seconds_since(timestamp) == 60
