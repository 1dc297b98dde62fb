# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the services of a simulated swarm run, for swarm_info.

Each of the C(services) of a swarm has one task, which runs. C(running) of the swarm may describe it differently:

- C(replicas): 0 if it is stopped;
- C(state): C(failing); C(new), which has just started; C(slow), which runs after a wait; or C(crashing), which is new
  at every inspection;
- C(port): its published port, which is closed on the hosts that list it in C(closed_ports).

C(ended_tasks) of a swarm is the task history, as the Engine API lists it.
"""

from __future__ import annotations

import dataclasses

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.results import info
from simulated.call import Call
from simulated.facts import items_of
from simulated.workloads import workload_facts


def _services(call: Call) -> list[tuple[Json, Json]]:
    """The ID and name of each service, and how it runs."""
    swarm, items = call.world.swarm(call.name), items_of(call.world, call.host["cluster"], "services")
    recreated = {word.removeprefix("service/") for word in swarm.get("brought_back", ()) if word.startswith("service/")}
    others = {*recreated, *swarm.get("applications", ())}.difference(swarm["services"])
    items += [{"id": f"id-of-{name}", "name": name} for name in sorted(others)]
    return [(item, swarm.get("running", {}).get(item["name"], {})) for item in items]


def _runs(service: Json) -> bool:
    return service.get("state") not in ("failing", "slow") and service.get("replicas") != 0


def service_facts(call: Call) -> list[info.ServiceInfo]:
    return [
        info.ServiceInfo(item["id"], item["name"], "replicated", how.get("replicas", 1), int(_runs(how)), False)
        for item, how in _services(call)
    ]


def await_services(call: Call) -> None:
    for item, how in _services(call):
        if item["id"] in call.options["await_services"] and how.get("state") in ("new", "slow"):
            del how["state"]


def application_facts(call: Call) -> info.ApplicationsInfo:
    host = call.host
    services = _services(call) if host["cluster"] else []
    managers = [name for name in call.world.hosts if call.world.hosts[name]["cluster"] == host["cluster"]]
    managers = [name for name in managers if call.world.state(name) == "manager"]
    with_data = list(workload_facts(dataclasses.replace(call, name=managers[0])).tasks) if managers else []
    published = [
        info.PublishedPort(item["id"], how["port"], "tcp", "ingress") for item, how in services if "port" in how
    ]
    own = info.ApplicationsInfo(
        storage=HostStorage(host["hostname"], host["node"], volumes=[*host.get("volumes", ()), *host.get("data", ())]),
        local_tasks=[task.id for task in with_data if task.node_id == host["node"]],
        listening=[f"{each.port}/tcp" for each in published if each.port not in host.get("closed_ports", ())],
    )
    if call.name not in managers:
        return own
    new = [
        Task.from_api(
            {"ID": f"{item['name']}.1.new", "ServiceID": item["id"], "Slot": 1, "Status": {"State": "running"}}
        )
        for item, how in services
        if how.get("state") in ("new", "crashing")
    ]
    ended = [Task.from_api(task) for task in call.world.swarm(call.name).get("ended_tasks", ())]
    return dataclasses.replace(
        own,
        history=[*with_data, *new, *ended],
        running=[task.id for task in (*with_data, *new) if task.state == "running"],
        on_probation=[task.id for task in new],
        published=published,
    )
