# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which services may start on another volume than the one that the last backup saw."""

from __future__ import annotations

import pytest
from generated.inspection import Engine
from generated.swarm import Swarm
from soak.services import Kind, Mount, Restart, Service

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import Policy
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Event, Fate, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import read_workloads

pytestmark = pytest.mark.slow

LABELLED = {"quorate.swarm.job": "true"}


class App:
    """An unpinned service with a volume and a command of its own. It has twice exited with 0 on w1, and runs there."""

    def __init__(self, folder, restart, labels=None, mount=None):
        self.swarm = Swarm(folder, "job data")
        self.orchestrator = self.swarm.orchestrator
        mounts = (mount or Mount(Kind.VOLUME, "rows"),)
        self.service = Service("app", mounts, homes=("w1",), restart=restart, labels=labels or {})
        self.swarm.deploy([self.service])
        self.start_on("w1")
        self.start_on("w1")

    def exit(self):
        """Its task exits with 0. A successor that waits for the restart delay is on the same node."""
        (task,) = self.orchestrator.running(self.service)
        self.orchestrator.end(self.service, 0)
        del self.orchestrator.exit_status["app"]
        self.orchestrator.tasks["app"][-1].host = task.host

    def start_on(self, host):
        (task,) = self.orchestrator.running(self.service)
        task.state, task.desired, task.since = "complete", "shutdown", self.orchestrator.now
        self.orchestrator.pass_time(60)
        self.orchestrator.scale_up(self.service, [host])
        self.orchestrator.pass_time(600)

    def back_up(self):
        self.orchestrator.now += 1
        return self.swarm.run("backup_data")

    def findings(self):
        (judged,) = self.swarm.run("health").answers["quorate_health"]["swarms"]
        return {finding["id"] for finding in judged["findings"]}


def warnings(run):
    return [line for text in run.lines for line in text.splitlines() if "WARNING" in line and "app" in line]


@pytest.mark.parametrize("restart", [Restart("any", 30), Restart("any", 599), Restart("on-failure")], ids=str)
def test_clean_exits_do_not_let_a_server_leave_its_volume(tmp_path, restart):
    app = App(tmp_path, restart)
    assert not app.back_up().failures
    assert "service_unpinned" in app.findings()

    app.start_on("m1")

    assert "task_left_data" in app.findings()
    run = app.back_up()
    assert "has left its volume rows on w1" in run.failures["m1"]
    assert not [line for line in run.lines if "earlier run" in line]


@pytest.mark.parametrize(
    ("restart", "labels"),
    [(Restart("any", 30), LABELLED), (Restart("any", 600), {}), (Restart("none"), {"swarm.cronjob.enable": "true"})],
    ids=["label", "long delay", "swarm-cronjob"],
)
def test_a_declared_job_may_run_on_any_node(tmp_path, restart, labels):
    app = App(tmp_path, restart, labels)
    assert not app.back_up().failures

    app.start_on("m1")

    assert app.findings().isdisjoint(("task_left_data", "task_may_have_left_data", "service_unpinned"))
    run = app.back_up()
    assert (run.failures, warnings(run)) == ({}, [])


@pytest.mark.parametrize(("condition", "has_ended"), [("none", True), ("none", False), ("on-failure", True)])
def test_an_undeclared_one_shot_on_another_volume_is_a_warning_until_it_is_labelled(tmp_path, condition, has_ended):
    app = App(tmp_path, Restart(condition))
    first = app.back_up()
    assert (first.failures, warnings(first)) == ({}, [])
    app.start_on("m1")
    if has_ended:
        app.exit()

    for dummy in range(2):
        run = app.back_up()
        (warning,) = warnings(run)
        assert not run.failures
        assert "volume rows on w1" in warning and "--label-add quorate.swarm.job=true app" in warning
    assert "task_left_data" not in app.findings()

    app.service.labels.update(LABELLED)
    run = app.back_up()
    assert (run.failures, warnings(run)) == ({}, [])


def test_a_server_that_passed_for_a_finished_job_still_has_its_claim_when_it_runs_again(tmp_path):
    app = App(tmp_path, Restart("on-failure"))
    app.back_up()
    app.start_on("m1")
    app.exit()
    assert not app.back_up().failures

    app.orchestrator.scale_up(app.service, ["m1"])

    assert "has left its volume rows on w1" in app.back_up().failures["m1"]


@pytest.mark.parametrize(("labels", "held"), [({}, ["app"]), (LABELLED, [])], ids=["undeclared", "declared"])
def test_an_engine_stop_holds_a_service_that_waits_for_its_restart_on_its_data(tmp_path, labels, held):
    app = App(tmp_path, Restart("any", 60), labels)
    app.exit()

    with app.swarm.simulated():
        workloads = read_workloads(Engine(app.swarm, "m1"), Policy())
        impact = impact_of(workloads, [app.orchestrator.node_ids["w1"]], Event.RESTART)

    assert [effect.service for effect in impact.with_fate(Fate.KEPT)] == held


@pytest.mark.parametrize("pruned", ["w1", "m1"], ids=["earlier run", "last run"])
@pytest.mark.parametrize("status", [0, 1])
def test_the_volume_of_a_declared_job_may_be_pruned(tmp_path, pruned, status):
    app = App(tmp_path, Restart("none"), LABELLED)
    assert not app.back_up().failures
    app.start_on("m1")
    app.orchestrator.end(app.service, status)
    del app.swarm.disks[pruned]["rows"]

    run = app.back_up()

    assert not run.failures
    assert any("rows of w1 no longer exists" in line for line in run.lines) == (pruned == "w1")


@pytest.mark.parametrize("is_pruned", [False, True])
def test_the_label_that_a_failed_backup_offers_to_a_periodic_job_ends_the_failure(tmp_path, is_pruned):
    app = App(tmp_path, Restart("any", 300))
    app.back_up()
    app.start_on("m1")
    if is_pruned:
        del app.swarm.disks["w1"]["rows"]
    assert "--label-add quorate.swarm.job=true app" in app.back_up().failures["m1"]

    app.service.labels.update(LABELLED)

    assert not app.back_up().failures


def test_giving_up_and_restoring_record_the_task_for_which_a_volume_is_chosen(tmp_path):
    app = App(tmp_path, Restart("any"))
    app.back_up()
    app.start_on("m1")
    volume = app.swarm.disks["m1"]["rows"]

    assert not app.swarm.run("backup_data", backup_data_give_up="service/app").failures
    assert volume.lineage.chosen_for == ["app.1"]

    volume.lineage.chosen_for.clear()
    assert not app.swarm.run("restore_data", restore_data="service/app", restore_data_confirmed=True).failures
    assert volume.lineage.chosen_for == ["app.1"]


def test_a_declared_job_must_not_lose_its_bind_mount(tmp_path):
    app = App(tmp_path, Restart("none"), LABELLED, Mount(Kind.BIND, "/srv/rows"))
    assert not app.back_up().failures
    app.exit()
    del app.swarm.disks["w1"]["/srv/rows"]

    assert "has lost its bind mount /srv/rows" in app.back_up().failures["m1"]
