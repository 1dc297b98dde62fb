# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failures that Ansible itself passes over, through a rescue section or the keywords of a user's play."""

from __future__ import annotations

import pytest
from cases import RED
from own_plays import role_task, write_play
from simulated_swarm import NEW, OLD

pytestmark = pytest.mark.slow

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


def test_ignore_errors_that_is_false_or_not_inherited_is_accepted(site):
    site.world.add_swarm(RED, ["m1"])
    tasks = [role_task("include_role", "maintain", ignore_errors=True)]
    run = site.play(write_play(site, "all", tasks=tasks, ignore_errors="{{ ansible_check_mode }}"), **UPGRADE)
    assert run.status == 0 and site.world.hosts["m1"]["version"] == NEW, run.output


def test_maintain_stops_all_hosts_if_the_tasks_of_one_are_refused(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    for name in site.world.hosts:
        notify = ", notify: nobody" if name == "w1" else ""
        (site.controller / f"{name}.yml").write_text(f"- {{file: {{path: /var/patched, state: directory}}{notify}}}")
    site.variables = {"maintain_tasks": f"{site.controller}/{{{{ inventory_hostname }}}}.yml"}
    before = site.everything()
    run = site.play("maintain", maintain_confirmed=True)
    assert run.status == 2 and site.everything() == before, run.output
    assert "ERROR: The run has FAILED" in run.output.rpartition("fatal: ")[2]


def test_a_restore_stops_at_an_archive_that_cannot_be_read(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    run = site.play("restore", swarm_archive=str(site.controller / "mistyped.tar.gz"))
    assert run.status == 2 and "no host is named" not in run.output, run.output


def test_a_failure_after_the_report_is_in_the_verdict(site):
    site.world.add_swarm(RED, ["m1"])
    (site.controller / "file").touch()
    run = site.play("history", history_file=str(site.controller / "file/history.jsonl"))
    assert run.status == 2
    assert "ERROR: The run has FAILED on m1." in run.output.rpartition("fatal: ")[2], run.output


@pytest.mark.parametrize("role", ["backup", "health"])
def test_a_refused_condition_stops_the_first_host_too_although_an_always_section_follows(site, role):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    skipping_the_first = role_task("import_role", role, when="inventory_hostname != ansible_play_hosts_all[0]")
    steps = {"block": [skipping_the_first, {"debug": {"msg": "@deployed"}}], "always": [{"debug": {"msg": "@always"}}]}
    run = site.play(write_play(site, "all", tasks=[steps]))
    assert run.status == 2 and "skips the first host" in run.output, run.output
    assert "@always" in run.output and "@deployed" not in run.output, run.output


def test_maintain_stops_all_hosts_if_an_option_of_one_cannot_be_read(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    (site.controller / "patch.yml").write_text("- {file: {path: /var/patched, state: directory}}")
    site.variables = {"maintain_tasks": f"{site.controller}/patch.yml"}
    site.groups = {"mistaken": {"hosts": {"w1": {"maintain_reboot": "sometimes"}}}}
    before = site.everything()
    run = site.play("maintain", maintain_confirmed=True)
    assert run.status == 2 and site.everything() == before, run.output
