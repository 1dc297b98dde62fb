# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixed cost of the main playbooks. Raise a number here only if the feature is worth the time of every run.

A module call costs about a second of CPU time, the first call of each module a third more, and any other task a twentieth.
"""

from __future__ import annotations

from collections import Counter

import pytest
from cases import CASES, RED, Case, restore_with_data
from interpreter import Run
from test_plans import Site


def one_swarm(**options):
    def prepare(site):
        site.world.add_swarm(RED, ["m1", "m2", "m3"])
        return Case(lambda: True, options)

    return prepare


def before_the_first_backup(site):
    return Case(lambda: True, {**CASES["backup_data"](site).options, "health_fail_on": "never"})


#: By name: the role, its world, the number of tasks, and the calls of each module on all hosts together.
EXPECTED = {
    "prepare": ("prepare", CASES["prepare"], 5, {"requirements": 3}),
    "default backup": ("backup", one_swarm(), 16, {"backup": 1, "info": 6}),
    "hot backup": ("backup", one_swarm(backup_method="hot"), 12, {"backup": 1, "info": 3}),
    "cold backup": ("backup", one_swarm(backup_method="cold"), 16, {"backup": 1, "info": 6}),
    "backup_data": (
        "backup_data",
        CASES["backup_data"],
        23,
        {"archive_fetch": 1, "backup": 1, "data_backup": 2, "info": 8, "repository_labels": 1},  # the last only once
    ),
    "health": ("health", one_swarm(), 14, {"backup_info": 3, "info": 3}),
    "health with a repository": ("health", before_the_first_backup, 16, {"backup_info": 3, "info": 4}),
    "restore": (
        "restore",
        CASES["restore"],
        102,
        {
            "archive_copy": 1,
            "archive_fetch": 1,
            "backup_info": 1,
            "gossip": 1,
            "info": 14,
            "join_token_info": 2,
            "member": 4,
            "node": 3,
            "restore": 2,
        },
    ),
    "restore with data": (
        "restore",
        restore_with_data,
        112,
        {
            "archive_copy": 1,
            "archive_fetch": 5,
            "backup_info": 1,
            "data_restore": 4,
            "gossip": 1,
            "hold": 2,
            "info": 13,
            "join_token_info": 2,
            "member": 3,
            "node": 3,
            "restore": 2,
            "unpark": 1,
        },
    ),
    "recover_quorum": (
        "recover_quorum",
        CASES["recover_quorum"],
        77,
        {"gossip": 1, "info": 13, "join_token_info": 1, "member": 2, "node": 2, "recover": 1},
    ),
    "restore_data": ("restore_data", CASES["restore_data"], 30, {"data_restore": 10, "data_services": 3, "info": 8}),
}


class CountingRun(Run):
    """Counts the calls of modules, and the tasks, whether they are skipped or not."""

    def __init__(self, *args):
        self.calls = Counter()
        self.task_count = 0
        super().__init__(*args)

    def _task(self, task, *args):
        self.task_count += task.keys().isdisjoint({"block", "ansible.builtin.import_tasks"})
        super()._task(task, *args)

    def _execute(self, task, name, *args):
        self.calls[name.removeprefix("swarm_")] += 1
        return super()._execute(task, name, *args)


@pytest.mark.parametrize("name", EXPECTED)
def test_a_playbook_makes_the_recorded_calls(tmp_path, name):
    role, prepare, task_count, calls = EXPECTED[name]
    site = Site(tmp_path, None)
    run = CountingRun(site.world, role, prepare(site).options)
    assert not run.failures
    assert (run.task_count, dict(run.calls)) == (task_count, calls)
