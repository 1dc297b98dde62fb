# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedy for each message. The messages are those of engine 28.5, and of the sources of 29.7 for a failed pull."""

from __future__ import annotations

import re

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.task_problems import TaskProblem
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications import task_causes
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.observation import Observation
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of

START = "starting container failed: "
RUNC = f"{START}failed to create shim task: OCI runtime create failed: unable to start container process: "
GATEWAY = f"{START}error creating external connectivity network: "
PORT = "no suitable node (scheduling constraints not satisfied on 1 node; host-mode port already in use on 1 node)"


@pytest.fixture(name="facts")
def _facts():
    return healthy_swarm(1, 1)["n0"]


def remedy(facts, error, state="failed"):
    play = play_of({"n0": facts}, {"n0": facts})
    (swarm,) = swarms_of(play.infos)
    problem = None if error is None else TaskProblem("id-s0", state, error, 1, ["id-n0"], 90)
    return task_causes.remedy(Observation(play, swarm), swarm.view.facts.services[0], problem)


@pytest.mark.parametrize(
    ("error", "advice"),
    [
        ("task: non-zero exit (137): dockerexec: unhealthy container", "health check"),
        (f"{START}failed to initialize logging driver: dial tcp 127.0.0.1:24224: connection refused", "--log-driver"),
        (f'{START}failed to initialize logging driver: Get "https://logs/v2/": unauthorized: no', "--log-driver"),
        (f"{START}error while mounting volume '/v/_data': failed to mount local volume: mount /srv", "storage"),
        (f'{RUNC}exec: "nosuch": executable file not found in $PATH', "entrypoint"),
        (f"{RUNC}can't get final child's PID from pipe: EOF", "containerd"),
        (f"{GATEWAY}all predefined address pools have been fully subnetted", "docker_gwbridge"),
        (f"{GATEWAY}could not find an available, non-overlapping IPv4 address pool", "docker_gwbridge"),
        ("invalid output path: stat /var/lib/docker/overlay2/792ac56c: no such file or directory", "docker image rm"),
        (f"{RUNC}mkdir /var/lib/docker/overlay2/792ac56c/merged/a: no space left on device", "Do not prune"),
    ],
)
def test_a_container_that_does_not_start(facts, error, advice):
    assert advice in remedy(facts, error)
    assert not re.search(task_causes.MISSING_IMAGE, f'on n0: "{error}"')


@pytest.mark.parametrize(
    ("error", "advice"),
    [
        ("No such image: app:1", "journal on"),
        ("unauthorized: authentication required", "--with-registry-auth"),
        ("error from registry: access forbidden", "--with-registry-auth"),
        ('Head "https://r.example/v2/app/manifests/1": no basic auth credentials', "--with-registry-auth"),
        ('failed to resolve reference "r.example/app:1": r.example/app:1: not found', "image name"),
        ("toomanyrequests: You have reached your pull rate limit", "limit"),
        ('Get "http://127.0.0.1:5000/v2/": dial tcp 127.0.0.1:5000: connect: connection refused', "cannot reach"),
        ('Get "https://127.0.0.1:5000/v2/": http: server gave HTTP response to HTTPS client', "insecure-registries"),
        ('Get "https://r.example/v2/": x509: certificate signed by unknown authority', "certs.d"),
        ("no matching manifest for linux/arm64/v8 in the manifest list entries", "platform"),
    ],
)
def test_a_failed_pull(facts, error, advice):
    assert advice in remedy(facts, error, "rejected")
    assert re.search(task_causes.MISSING_IMAGE, f'on n0: "{error}"')


def test_a_task_that_stays_in_state_starting_waits_for_its_health_check(facts):
    assert "health check" in remedy(facts, "", "starting")


@pytest.mark.parametrize("error", [None, "No such container: s0.1.patq"])
@pytest.mark.parametrize(
    ("state", "desired", "is_starting"),
    [("starting", "running", True), ("starting", "shutdown", False), ("ready", "ready", False)],
)
def test_a_task_that_is_starting_after_an_engine_restart_may_only_need_time(facts, error, state, desired, is_starting):
    facts["applications"]["history"][0].update(state=state, desired=desired)
    advice = remedy(facts, error)
    assert advice.startswith("A new task is starting") is is_starting
    assert advice.endswith("docker service ps --no-trunc s0")


@pytest.mark.parametrize("error", [PORT, "no suitable node (max replicas per node limit exceed)"])
@pytest.mark.parametrize(("start_first", "running", "is_own"), [(True, 1, True), (True, 0, False), (False, 1, False)])
def test_an_update_that_waits_for_its_own_old_task(facts, error, start_first, running, is_own):
    facts["services"][0].update(start_first=start_first, running=running)
    assert remedy(facts, error, "pending").endswith("node.id==id-n0 --update-order stop-first --force s0") is is_own


@pytest.mark.parametrize("error", ["task: non-zero exit (1)", None])
@pytest.mark.parametrize("but", ["", "job", "unlimited", "restarting"])
def test_a_server_without_restart_attempts_is_started_again(facts, error, but):
    workloads = facts["workloads"]
    workloads["services"][0]["Spec"]["TaskTemplate"]["RestartPolicy"] = {"MaxAttempts": 0 if but == "unlimited" else 3}
    workloads["jobs"] = ["id-s0"] if but == "job" else []
    if but != "restarting":
        workloads["tasks"] = []
        facts["applications"]["history"][0].update(state="failed", desired="shutdown")
    assert remedy(facts, error).endswith("node.id==id-n0 --force s0") is (not but)
