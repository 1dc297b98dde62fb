# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Field numbers and states are those of moby/swarmkit api/objects.proto and api/types.proto."""

from __future__ import annotations

import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.force_new_cluster import (
    incomplete_services,
)
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.workloads import StoredWorkloads

PENDING, READY, RUNNING, SHUTDOWN, FAILED = 64, 384, 512, 640, 704


@pytest.mark.parametrize(
    ("tasks", "is_incomplete"),
    [
        ([(RUNNING, RUNNING), (SHUTDOWN, FAILED)], False),
        ([(RUNNING, RUNNING), (RUNNING, PENDING)], True),
        ([(RUNNING, RUNNING), (READY, READY)], True),
        ([(SHUTDOWN, FAILED)], True),
    ],
)
def test_by_desired_and_actual_state(tasks: list[tuple[int, int]], is_incomplete: bool) -> None:
    service = message((1, b"id"), (3, message((1, message((1, b"web"))), (3, b""))))
    stored = {
        str(number): Region.of(message((4, b"id"), (9, message((2, state))), (10, desired)))
        for number, (desired, state) in enumerate(tasks)
    }
    assert incomplete_services(StoredWorkloads({"id": Region.of(service)}, stored, {}, {})) == ["web"] * is_incomplete


@pytest.mark.parametrize(("availability", "expected"), [(0, ["agent"]), (2, [])], ids=["active", "drained"])
def test_an_ended_global_task_counts_only_where_it_may_run(availability, expected):
    never_restarted = message((1, message((1, b"image"))), (4, message((1, 0), (3, 1))))
    annotations = message((1, b"agent"), (2, message((1, b"quorate.swarm.job"), (2, b"false"))))
    service = message((1, b"id"), (3, message((1, annotations), (2, never_restarted), (4, b""))))
    tasks = {
        "1": Region.of(message((4, b"id"), (6, b"a"), (9, message((2, RUNNING))), (10, RUNNING))),
        "2": Region.of(message((4, b"id"), (6, b"b"), (9, message((2, FAILED))), (10, SHUTDOWN))),
    }
    nodes = {"b": Region.of(message((1, b"b"), (3, message((4, availability))), (5, message((1, 2)))))}
    assert incomplete_services(StoredWorkloads({"id": Region.of(service)}, tasks, nodes, {})) == expected


@pytest.mark.parametrize(("crashes", "uptime", "expected"), [(2, 1, ["web"]), (2, 300, []), (1, 1, [])])
def test_a_crash_loop_that_the_archive_has_caught_running(crashes, uptime, expected):
    day = 86400
    started = int(time.time()) - day - uptime

    def task(created, desired, state):
        status = message((1, message((1, created + 6))), (2, state))
        meta = message((2, message((1, created))))
        return Region.of(message((2, meta), (4, b"id"), (5, 1), (6, b"a"), (9, status), (10, desired)))

    service = message((1, b"id"), (3, message((1, message((1, b"web"))), (3, b""))))
    tasks = {str(number): task(started - 12 - 6 * number, SHUTDOWN, FAILED) for number in range(crashes)}
    tasks["current"] = task(started - 6, RUNNING, RUNNING)
    assert incomplete_services(StoredWorkloads({"id": Region.of(service)}, tasks, {}, {}), day) == expected
