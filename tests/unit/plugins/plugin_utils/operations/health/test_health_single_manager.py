# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    judge,
    named,
    only,
)

WARNING, ERROR = ("single_manager", "warning", "blue"), ("fault_tolerance_too_low", "error", "blue")


def test_the_only_manager_of_the_inventory_is_one_warning():
    verdict = judge(only("m1"), swarm_metrics_directory="/metrics")
    assert (named(verdict), verdict["worst"], verdict["failures"]) == ([WARNING], "warning", [])
    assert 'findings{cluster_id="blue",severity="error"} 0' in verdict["metrics"][0]["text"]


def test_a_tolerance_that_the_user_has_set_is_required():
    assert named(judge(only("m1"), fault_tolerance=1)) == [ERROR, WARNING]


@pytest.mark.parametrize("other", [{"unreachable": True}, {"state": "inactive"}])
def test_a_swarm_that_has_shrunk_to_one_manager_fails(other):
    assert ERROR in named(judge({**only("m1"), "m2": other}))


def test_two_managers_fail_although_the_inventory_lists_one():
    assert ERROR in named(judge({"m1": only("m1", "m2")["m1"]}))


def test_the_manager_of_another_swarm_does_not_count():
    infos = {**only("m1"), **only("m2")}
    infos["m2"]["cluster"] = {**infos["m2"]["cluster"], "id": "red"}
    assert named(judge(infos)) == [WARNING, ("single_manager", "warning", "red")]
