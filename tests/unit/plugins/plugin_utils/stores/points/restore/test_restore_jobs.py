# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.live_restore import LiveRestore
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import Selector
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, copy_of, data_play, point_of, swarm_of, use
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_task

COPY = copy_of("db", "w1", use("db", "db", 1), use("other", "db", 1))
DONE, CRASHED, WAITING, RUNNING = (
    ("complete", "shutdown"),
    ("failed", "shutdown"),
    ("ready", "ready"),
    ("running", "running"),
)
ONCE, DAILY = {"Condition": "none"}, {"Condition": "any", "Delay": 86400 * 10**9}
CRON = {"swarm.cronjob.enable": "true"}


def restore(policy, history, labels=None, named="service/db", rerun=(), container=None):
    """Restore the volume of db, which the service `other` mounts too. Returns the step of that one, and the plan."""
    other = app("other", "db")
    spec = other.service["Spec"]
    spec["Labels"].update(labels or {})
    spec["TaskTemplate"]["RestartPolicy"] = policy
    spec["TaskTemplate"]["ContainerSpec"].update({"Args": ["sh"]} if container is None else container)
    other.tasks[:] = [api_task("other", "w1", state=state, desired=desired) for state, desired in history]
    play, point = data_play(app("db", "db"), other), point_of(COPY)
    succession = Succession.of(point.nodes, play.infos, {}, "restore_data_nodes")
    live = LiveRestore(swarm_of(play), point, [COPY], succession, named=Selector.parse([named], ""), rerun=rerun)
    return {step.id: step for step in live.services}.get("id-other"), " ".join(live.lines)


@pytest.mark.parametrize("policy", [ONCE, {"Condition": "on-failure"}])
def test_a_finished_job_runs_again_only_on_request(policy):
    step, plan = restore(policy, [DONE])
    assert step is None and "swarm_rerun_jobs=other" in plan
    assert restore(policy, [DONE], rerun=["other"])[0].is_awaited


def test_a_server_that_has_exited_with_0_is_started():
    assert restore(ONCE, [DONE], {"quorate.swarm.job": "false"}, named="service/other")[0].is_awaited


def test_a_periodic_job_is_stopped_and_not_waited_for():
    assert restore(DAILY, [DONE, WAITING])[0].activity == "resting"


def test_a_scheduled_job_is_left_alone_unless_it_is_running():
    assert restore(ONCE, [DONE], CRON)[0] is None
    with pytest.raises(Refused, match="job other is running.*swarm_rerun_jobs=other,seed"):
        restore(ONCE, [RUNNING], CRON, rerun=["seed"])


@pytest.mark.parametrize(("named", "is_awaited"), [("service/db", False), ("volume/db", False), ("other", True)])
def test_a_failing_service_has_to_work_only_if_the_restore_is_for_it(named, is_awaited):
    assert restore({}, [CRASHED, WAITING], named=named)[0].is_awaited is is_awaited


def test_a_one_shot_that_has_failed_is_not_tried_on_the_restored_data():
    assert restore(ONCE, [CRASHED])[0] is None


@pytest.mark.parametrize("named", ["service/db", "service/other", "all"])
def test_an_exited_service_that_only_resembles_a_server_starts_only_on_request(named):
    policy = {"Condition": "on-failure"}
    step, plan = restore(policy, [DONE], named=named, container={})
    assert step is None and "swarm_rerun_jobs=other" in plan
    assert restore(policy, [DONE], named=named, container={}, rerun=["other"])[0].is_awaited


@pytest.mark.parametrize(
    ("history", "labels", "container"),
    [
        ([DONE], {"quorate.swarm.job": "false"}, {}),
        ([DONE], {"quorate.swarm.backup.recipe": "postgresql"}, {}),
        ([DONE], {}, {"Healthcheck": {"Test": ["CMD", "true"]}}),
        ([DONE], {}, {"Mounts": [{"Type": "volume", "Source": "db", "Target": "/var/lib/mysql"}]}),
        ([DONE, RUNNING], {}, {}),
        ([CRASHED], {}, {}),
    ],
    ids=["label", "recipe", "health check", "database directory", "running", "crashed"],
)
def test_any_other_service_with_the_default_command_is_started(history, labels, container):
    assert restore({"Condition": "on-failure"}, history, labels, "service/other", container=container)[0].is_awaited


def test_a_volume_is_chosen_for_the_replica_that_will_start_on_it():
    copies = [copy_of("db", "w1", use("db", "db", 1)), copy_of("db", "m1", use("db", "db", 2))]
    play = data_play(app("db", "db", on=("m1", "w1")))
    point = point_of(*copies)
    live = LiveRestore(swarm_of(play), point, copies, Succession.of(point.nodes, play.infos, {}, "restore_data_nodes"))
    assert {target.host: target.tasks for target in live.targets} == {"m1": ("db.1",), "w1": ("db.2",)}
