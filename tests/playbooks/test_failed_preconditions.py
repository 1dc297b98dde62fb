# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failures that Ansible itself passes over, through a rescue section or the keywords of a user's play."""

from __future__ import annotations

import pytest
from cases import RED
from own_plays import role_task, write_play
from simulated_swarm import NEW, OLD

UPGRADE = {"maintain_engine_version": "newest", "maintain_allow_outage": True, "maintain_confirmed": True}


def test_maintain_stops_at_a_refused_backup_although_an_earlier_role_has_made_one(site):
    site.world.add_swarm(RED, ["m1"])
    unknown_host = {"swarm_copies": [{"host": "nowhere", "directory": "/srv"}]}
    tasks = [role_task("include_role", "backup"), role_task("include_role", "maintain", vars=unknown_host)]
    run = site.play(write_play(site, "all", tasks=tasks), **UPGRADE)
    assert run.status != 0 and site.world.hosts["m1"]["installed"] == OLD, run.output
    assert "nowhere" in run.output.partition(f"swarm {RED} was not backed up: ")[2], run.output


@pytest.mark.parametrize("keyword_of", ["play", "import"])
def test_a_confirmed_run_refuses_to_ignore_errors(site, keyword_of):
    site.world.add_swarm(RED, ["m1"])
    keywords = {"play": {}, "import": {}, keyword_of: {"ignore_errors": "{{ 1 < 2 }}"}}
    tasks = [role_task("import_role", "maintain", **keywords["import"])]
    run = site.play(write_play(site, "all", tasks=tasks, **keywords["play"]), **UPGRADE)
    assert run.status != 0 and site.world.changes == 0, run.output
    assert "Remove 'ignore_errors'" in run.output


@pytest.mark.slow
def test_ignore_errors_that_is_false_or_not_inherited_is_accepted(site):
    site.world.add_swarm(RED, ["m1"])
    tasks = [role_task("include_role", "maintain", ignore_errors=True)]
    run = site.play(write_play(site, "all", tasks=tasks, ignore_errors="{{ ansible_check_mode }}"), **UPGRADE)
    assert run.status == 0 and site.world.hosts["m1"]["version"] == NEW, run.output
