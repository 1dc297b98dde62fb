# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""backup_data and restore_data beside another run, and beside a deployment."""

from __future__ import annotations

import subprocess
import sys

import pytest
from cases import RED, restore_data, snapshots
from interpreter import Run
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.runs import this_run

RESTORING = "quorate.swarm.restoring"


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path, None)


def queue_of(site):
    return site.world.swarms[RED]["applications"]["queue"]


def lock(site, operation, run_id="elsewhere-1"):
    since = "2026-01-01T00:00:00Z"
    site.world.hosts["w1"]["data_lock"] = {"id": run_id, "operation": operation, "controller": "awx", "since": since}


@pytest.mark.parametrize(
    ("running", "second"),
    [("restore_data", "backup_data"), ("backup_data", "restore_data"), ("restore_data", "restore_data")],
)
def test_the_second_run_is_refused_before_its_first_step(site, running, second):
    case, steps = restore_data(site), []
    lock(site, running)
    run = Run(site.world, second, case.options, on_step=lambda host, module: steps.append(module))
    assert all(word in run.failures["m1"] for word in (running, "awx", "w1")) and not steps


def test_the_lock_of_a_killed_run_on_this_controller_does_not_block_the_backup(site):
    case = restore_data(site)
    with subprocess.Popen([sys.executable, "-c", "input()"], stdin=subprocess.PIPE) as other:
        lock(site, "restore_data", f"{this_run('', {}).id.partition('-')[0]}-{other.pid}")
        assert Run(site.world, "backup_data", case.options).failures
        other.kill()
    before = len(snapshots(site, "points"))
    assert not Run(site.world, "backup_data", case.options).failures
    assert len(snapshots(site, "points")) > before


def test_a_deployment_after_the_stop_does_not_keep_the_service_from_its_restored_data(site):
    case, deployments = restore_data(site), []
    slots = list(queue_of(site)["slots"])

    def deploy(host, module):
        queue = queue_of(site)
        if RESTORING in queue and not deployments:
            deployments.append(queue.pop(RESTORING))
            queue["slots"] = [slots[0], site.world.hosts["m2"]["node"]]

    run = Run(site.world, "restore_data", case.options, on_step=deploy)
    assert not run.failures
    assert deployments and case.done() and queue_of(site)["slots"] == slots
    assert any("WARNING" in line and "queue" in line for line in run.lines)


def test_a_service_that_keeps_crashing_on_the_restored_data_fails_the_restore(site):
    case = restore_data(site)

    def crash(host, module):
        site.world.swarms[RED]["running"] = {"queue": {"state": "crashing"}}

    run = Run(site.world, "restore_data", case.options, on_step=crash)
    assert "queue" in run.failures["m1"] and run.answers["quorate_restore_data"]["good"] is False
