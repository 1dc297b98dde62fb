# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The task histories are those that `docker service ps` shows for such services."""

from __future__ import annotations

import dataclasses
import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.activity import (
    activity_of,
    runs_to_completion,
    unreplaced_tasks,
)
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import without_secrets
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service

CRON, GLOBAL = {"swarm.cronjob.enable": "true"}, {"Global": {}}
VOLUME = [{"Type": "volume", "Source": "data", "Target": "/data"}]
POSTGRES = [{"Type": "volume", "Source": "data", "Target": "/var/lib/postgresql/data"}]
DESIRED = {"running": "running", "pending": "running", "preparing": "running", "ready": "ready"}


def service(condition="any", delay=5, *, replicas=1, mode=None, labels=None, port=0, **container):
    made = api_service("app", replicas=replicas, mode=mode, labels=labels, container=container)
    made["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": condition, "Delay": delay * 10**9}
    made["Spec"]["EndpointSpec"] = {"Ports": [{"TargetPort": port}] if port else []}
    return made


def history(states):
    """The tasks of one slot, newest first, six seconds apart."""
    tasks = []
    for age, state in enumerate(states.split()):
        created, is_pending = moment_text(time.time() - 6 * age), state == "pending"
        status = {"State": state, "Timestamp": created, "Err": "no suitable node" if is_pending else ""}
        task = {"ID": f"task{age}", "ServiceID": "id-app", "Slot": 1, "NodeID": "" if is_pending else "id-w1"}
        task.update(Status=status, DesiredState=DESIRED.get(state, "shutdown"), CreatedAt=created)
        tasks.append(Task.from_api(task))
    return tasks


CASES = {
    "server": (service(), "running shutdown", "running", False),
    "server in an update": (service(), "preparing shutdown", "running", False),
    "crash loop": (service(), "ready failed failed", "failing", False),
    "between two crashes": (service(), "running failed failed", "failing", False),
    "server that keeps exiting with 0": (service(), "ready complete complete", "failing", False),
    "lost its node": (service(), "pending shutdown", "failing", False),
    "no node fits": (service(), "pending", "never started", False),
    "no such image": (service(), "ready rejected rejected", "never started", False),
    "scaled to 0": (service(replicas=0), "", "stopped", False),
    "seed": (service("none", Mounts=VOLUME), "complete", "finished", True),
    "migration": (service("on-failure", Args=["migrate"], Mounts=VOLUME), "complete failed", "finished", True),
    "first run": (service("none"), "running", "running", False),
    "third run": (service("none"), "running complete complete", "running", True),
    "failed run": (service("none", labels=CRON), "failed complete", "failing", True),
    "cron job": (service("none", labels=CRON), "complete failed", "resting", True),
    "cron job before its first run": (service("none", labels=CRON, replicas=0), "", "resting", True),
    "timer": (service(delay=86400, Mounts=VOLUME), "ready complete", "resting", True),
    "timer without history": (service(delay=86400), "ready", "resting", True),
    "timer after a failure": (service(delay=86400), "ready failed complete", "failing", True),
    "short timer": (service(delay=60, Args=["sync"]), "ready complete", "resting", True),
    "database": (service("on-failure", Mounts=VOLUME), "complete", "failing", False),
    "redis": (service("on-failure", Args=["redis-server", "--save"], Mounts=VOLUME), "complete", "failing", False),
    "database without restarts": (service("none", Mounts=POSTGRES), "complete", "failing", False),
    "chown of a database": (service("none", Args=["chown"], Mounts=POSTGRES), "complete", "finished", True),
    "port": (service("on-failure", port=80), "complete", "failing", False),
    "health check": (service("none", Healthcheck={"Test": ["CMD", "true"]}), "complete", "failing", False),
    "disabled health check": (service("none", Healthcheck={"Test": ["NONE"]}), "complete", "finished", True),
    "recipe": (service("none", labels={"quorate.swarm.backup.recipe": "sqlite"}), "complete", "failing", False),
    "declared server": (service("none", labels={"quorate.swarm.job": "False"}), "complete", "failing", False),
    "declared job": (service(port=80, labels={"quorate.swarm.job": "yes"}), "ready complete", "resting", True),
    "Swarm job": (service("none", mode={"ReplicatedJob": {}}, port=80), "complete", "finished", True),
    "global one-shot": (service("none", mode=GLOBAL), "complete", "finished", True),
    "global, drained": (service(mode=GLOBAL), "shutdown", "stopped", False),
    "global server": (service("on-failure", mode=GLOBAL, port=80), "complete", "failing", False),
}


@pytest.mark.parametrize("view", [dict, without_secrets], ids=["on a manager", "on the controller"])
@pytest.mark.parametrize(("made", "states", "activity", "is_job"), CASES.values(), ids=list(CASES))
def test_a_service_is_judged_by_its_spec_and_its_history(view, made, states, activity, is_job):
    spec, tasks = view(made)["Spec"], history(states)
    assert (activity_of(spec, tasks).value, runs_to_completion(spec, tasks)) == (activity, is_job)


@pytest.mark.parametrize(
    ("delay", "states", "activity"),
    [
        (86400, "orphaned complete", "resting"),
        (86400, "orphaned failed", "failing"),
        (86400, "rejected complete", "failing"),
        (5, "orphaned complete", "failing"),
    ],
)
def test_a_timer_rests_although_the_node_of_its_next_run_was_removed(delay, states, activity):
    """Swarm replaces such a task only when its delay is over (moby/swarmkit manager/orchestrator/restart)."""
    waiting, last = history(states)
    tasks = [dataclasses.replace(waiting, desired="ready"), last]
    assert activity_of(service(delay=delay)["Spec"], tasks).value == activity


def test_a_task_that_was_withdrawn_before_it_had_a_node_does_not_hide_an_exit():
    """The release of a parked service leaves such a task, which is newer than the standby task that has run."""
    spec = service("on-failure")["Spec"]
    waiting, exited = history("pending complete")
    tasks = [dataclasses.replace(waiting, desired="shutdown"), exited]
    assert (activity_of(spec, tasks).value, unreplaced_tasks(spec, tasks)) == ("finished", [exited])
