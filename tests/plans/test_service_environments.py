# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery point that has not recorded the variables of its services gets them from its raft archive."""

from __future__ import annotations

import importlib

import pytest
from cases import RED, replay_with_data, restore_with_data
from interpreter import Run
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.action.swarm_plan import OPERATIONS
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.lost_swarm import DataPlan

ENVIRONMENTS = {"db": {"PGDATA": "/data/pg"}, "queue": {}}


class SiteWithVariables(Site):
    def add_recovery_point(self, options):
        self.world.swarms[RED]["applications"]["db"]["environment"] = ENVIRONMENTS["db"]
        super().add_recovery_point(options)


@pytest.mark.parametrize("is_needed", [True, False])
@pytest.mark.parametrize(("playbook", "begin"), [("restore", restore_with_data), ("replay", replay_with_data)])
def test_the_plan_of_the_data_gets_them_if_it_needs_them(tmp_path, monkeypatch, playbook, begin, is_needed):
    site, given, plan_data = SiteWithVariables(tmp_path, None), [], DataPlan.of
    case = begin(site)

    def record(*args, environments, **options):
        given.append(environments)
        return plan_data(*args, environments=environments, **options)

    planner = importlib.import_module(f"{OPERATIONS}.{playbook}.planner")
    monkeypatch.setattr(planner, "needs_service_environment", lambda point: is_needed)
    monkeypatch.setattr(DataPlan, "of", record)
    assert not Run(site.world, playbook, case.options).failures
    assert case.done()
    assert given == [ENVIRONMENTS if is_needed else None]
