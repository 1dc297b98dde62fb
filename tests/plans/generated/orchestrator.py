# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives generated services the task histories that Swarm would, in the form of the Engine API.

The rules are those of moby/swarmkit: manager/orchestrator/restart for successors and delays, taskreaper for the length
of a history, and ListServiceStatuses in manager/controlapi for the counts. The scheduler takes any eligible node.
"""

from __future__ import annotations

import collections
import itertools
import time

from soak.services import CONFIG, GLOBAL_JOB, MISSING_IMAGE, NETWORK, REPLICATED_JOB, SECRET, Intent, Restart

START = 1_798_000_000
HISTORY_LIMIT = 5
DEFAULT_RESTART = Restart("any", 5)
#: Seconds for which a task runs that exits by itself.
SHORT_RUN = 2


def timestamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%S.000000001Z", time.gmtime(seconds))


class Task:
    def __init__(self, number, service, slot, host, now):
        self.id, self.service, self.slot, self.host = f"task{number}", service, slot, host
        self.created = self.since = now
        self.state, self.desired, self.error = "new", "ready", ""
        self.is_job = service.mode in (REPLICATED_JOB, GLOBAL_JOB)
        self.position = slot if service.replicas else host

    @property
    def has_container(self):
        return self.state in ("ready", "running", "complete", "failed", "shutdown")


class Orchestrator:
    """
    Attributes:
        exit_status: With which the tasks of a service exit at once, by its name. Those of the others keep running.
        starts: How many tasks of each service have started.
    """

    def __init__(self, rng, node_ids, disks):
        self._rng, self.node_ids, self._disks = rng, node_ids, disks
        self.now, self._numbers = START, itertools.count()
        self.services, self.tasks, self.exit_status = {}, {}, {}
        self.starts, self._restarts = collections.Counter(), collections.defaultdict(list)

    def deploy(self, service):
        self.services[service.name], self.tasks[service.name] = service, []
        if service.is_job or service.intent == Intent.FAILING:
            self.exit_status[service.name] = int(not service.is_job)
        homes = itertools.islice(itertools.cycle(service.homes or [""]), service.replicas)
        self.scale_up(service, list(homes) or service.eligible(self.node_ids))
        if service.intent == Intent.STOPPED:
            self.scale_down(service, ())

    def scale_up(self, service, hosts):
        """Start a task on each host. An empty name leaves the choice to the scheduler."""
        for slot, host in enumerate(hosts, int(service.mode != REPLICATED_JOB)):
            self._start(self._create(service, slot if service.replicas else 0, host, self.now), self.now)

    def scale_down(self, service, hosts):
        """Scaling to 0 deletes the history. A global service is only taken off these hosts."""
        if service.replicas:
            self.tasks[service.name] = []
        for task in self.tasks[service.name]:
            if task.host in hosts and task.state in ("ready", "running"):
                task.state, task.desired, task.since = "shutdown", "shutdown", self.now

    def trigger(self, service):
        """What swarm-cronjob does: a forced update, which replaces the ended task of each slot."""
        self.scale_up(service, [""] * service.replicas or service.eligible(self.node_ids))

    def end(self, service, status):
        """From now on, the program of a service exits."""
        self.exit_status[service.name] = status
        for task in self.running(service):
            self._exit(task, self.now)

    def running(self, service):
        return [task for task in self.tasks[service.name] if task.state == "running"]

    def pass_time(self, seconds):
        """Of a long crash loop, only the rounds that the history keeps are played."""
        self.now += seconds
        for name, service in self.services.items():
            delay = (service.restart or DEFAULT_RESTART).delay
            last_start = self.now - SHORT_RUN
            first_start = last_start - HISTORY_LIMIT * (delay + SHORT_RUN)
            while due := [
                each for each in self.tasks[name] if each.desired == "ready" and each.created + delay <= last_start
            ]:
                self._start(due[0], max(due[0].created + delay, first_start))
            for task in self.running(service):
                self._disks[task.host].work(task, self.now)

    def _create(self, service, slot, host, now):
        """The agent prepares a task at once, with its container and volumes, even if it has to wait for its start."""
        host = host or self._rng.choice(service.eligible(self.node_ids) or [""])
        task = Task(next(self._numbers), service, slot, host, now)
        if not host:
            task.state, task.error = "pending", "no suitable node (scheduling constraints not satisfied on 3 nodes)"
        elif service.image == MISSING_IMAGE:
            task.state, task.error = "rejected", f"No such image: {service.image}"
        else:
            task.state = "ready"
            self._disks[host].mount(task, now)
        history = self.tasks[service.name]
        history.append(task)
        for old in [each for each in history if each.position == task.position][:-HISTORY_LIMIT]:
            history.remove(old)
        return task

    def _start(self, task, now):
        task.desired = "complete" if task.is_job else "running"
        if task.state == "rejected":
            self._restart(task, now + 1)
        elif task.state == "ready":
            task.state, task.since = "running", now
            self.starts[task.service.name] += 1
            if not self.exit_status.get(task.service.name):
                self._disks[task.host].work(task, now)
            if task.service.name in self.exit_status:
                self._exit(task, now + SHORT_RUN)

    def _exit(self, task, now):
        status = self.exit_status[task.service.name]
        task.state, task.since = "failed" if status else "complete", now
        task.error = f"task: non-zero exit ({status})" if status else ""
        if status or not task.is_job:
            self._restart(task, now)

    def _restart(self, task, now):
        service, task.desired = task.service, "shutdown"
        policy, restarts = service.restart or DEFAULT_RESTART, self._restarts[service.name, task.position]
        if policy.condition == "none" or (policy.condition == "on-failure" and task.state == "complete"):
            return
        counted = [each for each in restarts if not policy.window or each > now - policy.window]
        if not policy.max_attempts or len(counted) < policy.max_attempts:
            restarts.append(now)
            self._create(service, task.slot, "" if service.replicas else task.host, now)

    def api_tasks(self):
        return [
            {
                "ID": task.id,
                "ServiceID": f"id-{name}",
                "NodeID": self.node_ids.get(task.host, ""),
                "Slot": task.slot,
                "CreatedAt": timestamp(task.created),
                "DesiredState": task.desired,
                "Status": {"State": task.state, "Timestamp": timestamp(task.since), "Err": task.error},
                **({"JobIteration": {"Index": 1}} if task.is_job else {}),
            }
            for name, history in self.tasks.items()
            for task in history
        ]

    def api_services(self):
        listed = []
        for name, service in self.services.items():
            spec = service.spec("ledger", {**self.node_ids, NETWORK: NETWORK, SECRET: SECRET, CONFIG: CONFIG})
            replicas = 0 if service.intent == Intent.STOPPED else service.replicas
            status = {
                "RunningTasks": len(self.running(service)),
                "DesiredTasks": replicas or sum(task.desired == "running" for task in self.tasks[name]),
                "CompletedTasks": sum(task.is_job and task.state == "complete" for task in self.tasks[name]),
            }
            listed.append(
                {"ID": f"id-{name}", "Spec": spec, "ServiceStatus": status, "Endpoint": spec.get("EndpointSpec", {})}
            )
        return listed
