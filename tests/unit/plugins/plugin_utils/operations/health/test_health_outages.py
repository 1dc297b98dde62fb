# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Outages that the node list and the replica counts do not show."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import WorkloadInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service, api_task
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    HOSTS,
    away,
    disk,
    everywhere,
    healthy,
    judge,
    named,
    remedy_for,
    service,
    unreachable,
)

SILENT = {"unreachable": True}
FULL = {**SILENT, "msg": "mkdir: No space left on device"}
GLOBAL = {"Global": {}}
REPLICATED = {"Replicated": {"Replicas": 1}}


@pytest.mark.parametrize("host", ["w1", "m3"])
def test_a_disk_too_full_for_a_module_is_an_error(host):
    assert ("disk_space", "error", host) in named(judge({**healthy(), host: FULL}))


@pytest.mark.parametrize(("state", "expected"), [("ready", "worker_not_asked"), ("down", "node_down")])
def test_a_silent_worker_gets_one_warning(state, expected):
    infos = everywhere(lambda nodes: nodes["w1"].update(state=state))
    assert [found[:2] for found in named(judge({**infos, "w1": SILENT}))] == [(expected, "warning")]


def test_a_host_whose_node_was_removed():
    workers = {host: {"state": "worker", "state_directory": disk(host, role="worker")} for host in ("w1", "w9")}
    verdict = judge({**healthy(), **workers, "m4": away("m4", "pending")})
    assert named(verdict) == [("node_removed", "warning", "m4"), ("node_removed", "warning", "w9")]


@pytest.mark.parametrize("subset", ["services", "applications", "workloads"])
def test_a_swarm_whose_services_could_not_be_read_is_not_healthy(subset):
    infos = healthy()
    infos["m1"][subset] = None
    assert named(judge(infos)) == [("services_unchecked", "warning", "blue")]


def after_loss_of_m3(mode, constraints, *visits):
    """A swarm with the service db. Each visit is the host, state and desired state of a task, oldest first."""
    infos = unreachable("m3", m3=SILENT)
    database = api_service("db", container={"Mounts": [{"Type": "volume", "Source": "rows", "Target": "/data"}]})
    database["Spec"]["Mode"] = mode
    database["Spec"]["TaskTemplate"]["Placement"] = {"Constraints": constraints}
    tasks = []
    for day, (host, state, desired) in enumerate(map(str.split, visits), 1):
        task = api_task("db", host)
        task.update(ID=f"t{day}", CreatedAt=f"2026-01-0{day}T00:00:00Z", DesiredState=desired, Slot=int(mode != GLOBAL))
        task["Status"]["State"] = state
        tasks.append(Task.from_api(task))
    places = [SchedulerNode.from_api(api_node(host, state="down" if host == "m3" else "ready")) for host in HOSTS]
    count = sum(task.desired == "running" for task in tasks)
    infos["m1"].update(
        services=[service(count, id="id-db", name="db", mode=next(iter(mode)).lower(), desired=count)],
        workloads=encode(WorkloadInfo.of(Workloads([database], tasks, places))),
        applications={"history": encode(tasks)},
    )
    return infos


@pytest.mark.parametrize(
    ("constraint", "visits", "expected"),
    [
        ("node.hostname==m3", ["m3 running shutdown"], [("service_below_replicas", "error")]),
        ("node.labels.edge==true", ["m2 shutdown shutdown"], [("service_without_node", "warning")]),
        ("node.labels.edge==true", ["m2 rejected shutdown"], [("service_without_node", "warning")]),
        ("node.labels.edge==true", ["m3 shutdown shutdown"], [("service_without_node", "warning")]),
        ("node.hostname!=m1", ["m3 running shutdown", "m2 running running"], []),
        ("node.platform.os==windows", [], []),
    ],
)
def test_a_global_service_without_a_node(constraint, visits, expected):
    verdict = judge(after_loss_of_m3(GLOBAL, [constraint], *visits))
    assert [found[:2] for found in named(verdict) if found[2] == "db"] == expected


@pytest.mark.parametrize(
    ("mode", "constraints", "visits", "has_data"),
    [
        (REPLICATED, [], ["m3 running shutdown", "m2 running running"], True),
        (REPLICATED, [], ["m2 running running"], False),
        (GLOBAL, ["node.hostname==m3"], ["m3 running shutdown"], True),
        (GLOBAL, [], ["m3 running shutdown", "m2 running running"], False),
    ],
)
def test_a_lost_manager_with_the_only_data_is_not_replaced(mode, constraints, visits, has_data):
    infos = after_loss_of_m3(mode, constraints, *visits)
    assert ("so do not remove it" in str(judge(infos)["lines"])) is has_data
    answer = remedy_for(infos, "replace")
    assert bool(answer.steps) is not has_data
    assert ("current data of db" in str(answer.lines)) is has_data
    assert remedy_for(infos, "replace", swarm_disposable_volumes=["rows"]).steps
    allowed = remedy_for(infos, "replace", swarm_allow_empty_volumes=True)
    assert allowed.steps
    assert ("given up" in str(allowed.lines)) is has_data
