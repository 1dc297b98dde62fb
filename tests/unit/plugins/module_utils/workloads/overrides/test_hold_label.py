# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import (
    HOLD,
    Hold,
    with_hold,
    without_hold,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FIXTURES
from ansible_collections.quorate.swarm.tests.unit.workloads import database


def test_a_hold_of_format_1_is_undone():
    label = (FIXTURES / "hold-label-1.json").read_text()
    rules = ("node.role==worker", "node.id!=id-m1", "node.id!=id-w1")
    held = database(*rules, placement={"MaxReplicas": 1}, labels={HOLD: label}, update_config={"Parallelism": 0})
    free = database(rules[0], placement={"MaxReplicas": 3}, update_config={"Parallelism": 2})
    assert without_hold(held["Spec"]) == free["Spec"]


@pytest.mark.parametrize("reviving", [False, True])
def test_the_users_own_constraints_stay_also_when_a_hold_repeats_them(reviving):
    spec = database("node.id!=id-m1", "node.role==worker", labels={"team": "a"})["Spec"]
    before = copy.deepcopy(spec)
    hold = Hold("id-w1", "2026-12-25T07:00:00Z", ("a",), (1,), ("node.id!=id-m1",), 1, reviving)
    held = with_hold(with_hold(spec, hold), hold)
    assert Hold.of(held["Labels"]) == hold
    assert without_hold(held) == before == spec
