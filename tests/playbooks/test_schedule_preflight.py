# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook that the trial of a schedule runs, and the verdict on its output."""

from __future__ import annotations

import pytest
from cases import RED
from simulated_site import Site

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.schedule_trial import ScheduleTrialResult, TrialRun
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.trial import ScheduleTrial
from ansible_collections.quorate.swarm.tests.unit.programs import needs


@pytest.mark.slow
@needs("restic", "rclone")
@pytest.mark.parametrize("callback", ["default", "quorate.swarm.summary"])
def test_the_hosts_and_the_repository_of_a_data_backup_are_named(site: Site, callback: str) -> None:
    site.callback = callback
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.hosts["w1"]["unreachable"] = "No route to host"
    trial = ScheduleTrial("cron", "ops", "/", "ansible-playbook", "/inventory", "quorate.swarm.backup_data")
    *options, playbook = trial.preflight_arguments([])
    options += ["--check", "--tags=own", "swarm_data_repository=~/data"]
    run = site.play(playbook.removeprefix("quorate.swarm."), *options)
    passed, lost, place = trial.judge(ScheduleTrialResult(TrialRun(0, ""), TrialRun(run.status, run.output)), {})
    assert passed.endswith("and log in to m1")
    assert lost.startswith("WARNING: ops cannot log in to w1") and "No route to host" in lost
    assert place == f"for ops, swarm_data_repository is {site.controller}/data"


@pytest.mark.slow
def test_group_vars_that_only_the_own_playbook_reads_are_named(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    project = site.controller / "playbooks"
    (project / "group_vars").mkdir(parents=True)
    (project / "group_vars/swarm_managers.yml").write_text("backup_keep: 90")
    (project / "group_vars/databases.yml").write_text("backup_method: dump")
    (project / "import.yml").write_text("- import_playbook: quorate.swarm.backup")
    (project / "role.yml").write_text("- {hosts: all, gather_facts: false, roles: [quorate.swarm.backup]}")
    run = site.play(project / "import.yml")
    assert run.status == 0 and "does not get backup_keep from" in run.output, run.output
    assert "does not get" not in site.play(project / "role.yml").output
    trial = ScheduleTrial("cron", "ops", "/", "ansible-playbook", "/inventory", "quorate.swarm.backup")
    *options, playbook = trial.preflight_arguments([], [str(project)])
    run = site.play(playbook.removeprefix("quorate.swarm."), *options)
    with pytest.raises(Refused, match="does not get backup_keep from"):
        trial.judge(ScheduleTrialResult(TrialRun(0, ""), TrialRun(run.status, run.output)), {})
