# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands in for the orchestrator and the scheduler of a swarm, as far as the placement of tasks goes.

The rules are those of moby/swarmkit: scaling up fills the lowest free slot (manager/orchestrator/replicated), a task stays while
its node satisfies the constraints (IsTaskDirty), and a new one goes to the eligible node with the fewest (manager/scheduler).
"""

from __future__ import annotations

import copy
import itertools
import json

from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_task


class FakeScheduler:
    """The services and tasks of a FakeSwarm. C(failing) has the error of the tasks of a service, by its name."""

    def __init__(self, swarm, api):
        self.swarm, self.api, self.failing = swarm, api, {}
        self._serials = itertools.count()
        api.answers["/services"] = self._list_services
        api.answers["/tasks"] = self._list_tasks
        api.answers["POST /services/create"] = self._create

    def add(self, service, *nodes):
        """Add a service with its tasks on these nodes, in the order of their slots."""
        self.swarm.services.append(service)
        self.api.answers[f"GET /services/{service['ID']}"] = lambda dummy: [200, service]
        self.api.answers[f"POST /services/{service['ID']}/update"] = lambda request: self._update(service, request)
        for slot, node in enumerate(nodes, 1):
            self._start(service, f"id-{node}", slot if "Replicated" in service["Spec"]["Mode"] else 0)
        self._reconcile(service)
        return service

    def nodes_of(self, service):
        """The names of the nodes with its tasks, in the order of their slots."""
        tasks = sorted(self._tasks(service), key=lambda task: (task.get("Slot", 0), task["NodeID"]))
        return [task["NodeID"][3:] for task in tasks]

    def _tasks(self, service):
        return [task for task in self.swarm.tasks if task["ServiceID"] == service["ID"]]

    def _list_services(self, dummy):
        listed = []
        for service in self.swarm.services:
            states = [task["Status"]["State"] for task in self._tasks(service)]
            status = {"RunningTasks": states.count("running"), "DesiredTasks": len(states)}
            listed.append({**service, "ServiceStatus": status})
        return [200, listed]

    def _list_tasks(self, request):
        chosen = json.loads(request.params.get("filters", "{}")).get("service")
        return [200, [task for task in self.swarm.tasks if chosen is None or task["ServiceID"] in chosen]]

    def _create(self, request):
        service = self.add({"ID": f"new-{request.body['Name']}", "Version": {"Index": 1}, "Spec": request.body})
        return [201, {"ID": service["ID"]}]

    def _update(self, service, request):
        assert int(request.params["version"]) == service["Version"]["Index"]
        service.update(PreviousSpec=service["Spec"], Spec=copy.deepcopy(request.body))
        service["Version"]["Index"] += 1
        self._reconcile(service)
        return [200, {"Warnings": None}]

    def _reconcile(self, service):
        placement = service["Spec"]["TaskTemplate"].get("Placement") or {}
        constraints = placement.get("Constraints") or ()
        allowed = [key for key, node in self.swarm.nodes.items() if all(_meets(node, each) for each in constraints)]
        replicas = service["Spec"]["Mode"].get("Replicated", {}).get("Replicas", 0)
        for task in self._tasks(service):
            if task["NodeID"] not in allowed or task.get("Slot", 0) > replicas:
                self.swarm.tasks.remove(task)
        active = [node for node in allowed if self.swarm.nodes[node]["Spec"]["Availability"] == "active"]

        def count(node):
            return sum(task["NodeID"] == node for task in self._tasks(service))

        if "Global" in service["Spec"]["Mode"]:
            for node in (node for node in active if not count(node)):
                self._start(service, node, 0)
        for slot in sorted(set(range(1, replicas + 1)) - {task.get("Slot") for task in self._tasks(service)}):
            eligible = [node for node in active if count(node) < (placement.get("MaxReplicas") or replicas)]
            self._start(service, min(eligible, key=count, default=""), slot)

    def _start(self, service, node, slot):
        error = self.failing.get(service["Spec"]["Name"], "")
        state = "pending" if not node else "preparing" if error else "running"
        task = api_task("", node[3:], slot=slot, state=state, error=error)
        self.swarm.tasks.append({**task, "ID": f"task-{next(self._serials)}", "ServiceID": service["ID"]})


def _meets(node, constraint):
    name, operator, value = constraint.partition("!=" if "!=" in constraint else "==")
    facts = {"node.id": node["ID"], "node.hostname": node["ID"][3:], "node.role": node["Spec"]["Role"]}
    label = name.partition("node.labels.")[2]
    return ((node["Spec"]["Labels"].get(label, "") if label else facts[name]) == value) is (operator == "==")
