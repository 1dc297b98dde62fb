# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds workloads from objects as the Engine API lists them."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import WorkloadInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service, api_task


def volume(source="data", driver="", **options):
    config = {"VolumeOptions": {"DriverConfig": {"Name": driver, "Options": options}}} if driver or options else {}
    return {"Type": "volume", "Source": source, "Target": "/data", **config}


def database(*constraints, mount=None, **more):
    """The service db, with a local volume unless another mount is given."""
    return api_service("db", *constraints, container={"Mounts": [mount or volume()]}, **more)


def running(name, *nodes):
    """The tasks of a service, one slot on each of these nodes."""
    return [api_task(name, node, slot=slot) for slot, node in enumerate(nodes, 1)]


def workloads(services, tasks, nodes=("m1", "m2", "m3", "w1", "w2"), **more):
    places = [SchedulerNode.from_api(api_node(node) if isinstance(node, str) else node) for node in nodes]
    return Workloads(services, [Task.from_api(task) for task in tasks], places, **more)


def with_workloads(infos, services=(), tasks=(), **containers):
    """Add the workloads to what hosts have returned for swarm_info."""
    facts = encode(WorkloadInfo.of(workloads(services, tasks)))
    return {
        host: {**info, "workloads": {**facts, "containers": containers.get(host, []), "shared": []}}
        for host, info in infos.items()
    }
