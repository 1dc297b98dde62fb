# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a recreated service counts as running."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.running_tasks import has_all_tasks


@pytest.mark.parametrize(
    ("mode", "running", "desired", "does"),
    [
        ({"Replicated": {"Replicas": 2}}, 2, 2, True),
        ({"Replicated": {"Replicas": 2}}, 0, 0, False),
        ({"Replicated": {"Replicas": 0}}, 0, 0, True),
        ({"Global": {}}, 0, 0, False),
        ({"Global": {}}, 3, 3, True),
        ({"ReplicatedJob": {}}, 0, 1, True),
    ],
)
def test_a_service_runs_with_all_its_tasks(mode: dict[str, Any], running: int, desired: int, does: bool) -> None:
    status = {"RunningTasks": running, "DesiredTasks": desired}
    assert has_all_tasks({"Spec": {"Mode": mode, "TaskTemplate": {}}, "ServiceStatus": status}) is does


@pytest.mark.parametrize(
    ("condition", "state", "does"),
    [
        ("none", "complete", True),
        ("on-failure", "complete", True),
        ("any", "complete", False),
        ("none", "failed", False),
    ],
)
def test_a_task_that_has_completed_for_good_counts(condition, state, does):
    spec = {"Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": {"RestartPolicy": {"Condition": condition}}}
    task = Task.from_api({"ID": "t", "Slot": 1, "Status": {"State": state}})
    assert has_all_tasks({"Spec": spec, "ServiceStatus": {"RunningTasks": 0, "DesiredTasks": 1}}, [task]) is does
