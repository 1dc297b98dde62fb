# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Results of swarm_info with the subset applications, for a healthy swarm of any size."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node, Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.results import info
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service, api_task

_CLUSTER = info.ClusterInfo(
    "red", False, False, True, 0, "", 4789, [], 24, info.ClusterSpec({}, 5, {}, {}, None, []), None, None, None
)


def healthy_swarm(nodes: int, services: int) -> dict[str, dict[str, Any]]:
    """The result on each host. n0 is the manager; service sN has one task with a volume, and every tenth a port."""
    names = [f"n{number}" for number in range(nodes)]
    entries = [api_node(name, role="manager" if name == "n0" else "worker", leader=name == "n0") for name in names]
    homes = {f"s{number}": names[number % nodes] for number in range(services)}
    specs = [
        api_service(name, container={"Mounts": [{"Type": "volume", "Source": name, "Target": "/data"}]})
        for name in homes
    ]
    tasks = [Task.from_api(api_task(name, node)) for name, node in homes.items()]
    published = [
        info.PublishedPort(f"id-s{number}", 8000 + number, "tcp", "ingress") for number in range(0, services, 10)
    ]
    results = {}
    for name in names:
        own = {
            "storage": HostStorage(name, f"id-{name}", volumes=[each for each, home in homes.items() if home == name]),
            "local_tasks": [task.id for task in tasks if task.node_id == f"id-{name}"],
            "listening": [f"{each.port}/tcp" for each in published],
        }
        facts: dict[str, Any] = {
            "state": "worker",
            "applications": info.ApplicationsInfo(**own),
            "workloads": info.WorkloadInfo.of(Workloads()),
        }
        if name == "n0":
            running = [task.id for task in tasks]
            facts = {
                "state": "manager",
                "cluster": _CLUSTER,
                "nodes": [Node.from_api(entry) for entry in entries],
                "services": [info.ServiceInfo(f"id-{each}", each, "replicated", 1, 1, False) for each in homes],
                "workloads": info.WorkloadInfo.of(
                    Workloads(specs, tasks, [SchedulerNode.from_api(each) for each in entries])
                ),
                "applications": info.ApplicationsInfo(**own, history=tasks, running=running, published=published),
            }
        directory = info.StateDirectoryInfo(cluster_id="red", node_id=f"id-{name}")
        node = info.OwnNode(id=f"id-{name}", hostname=name)
        results[name] = encode(info.SwarmInfo(node=node, engine=info.EngineInfo(), state_directory=directory, **facts))
    return results


def play_of(before: dict[str, dict[str, Any]], after: dict[str, dict[str, Any]], **options: Any) -> Play:
    """The input of the check of the applications."""
    return Play(list(after), {}, options, {"info": before, "now_running": after}, {})
