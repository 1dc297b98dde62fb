# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A swarm in which tasks move, and which knows the true content of every volume.

Its rules are those of moby/swarmkit (taskreaper: the oldest ended tasks of a slot are deleted; replicated orchestrator:
scaling to 0 deletes all of them) and of the engine (a missing volume is created empty, together with the container).
"""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import (
    DataCopy,
    HostStorage,
    TaskContainer,
)
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import Policy
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.data_location import data_label, locate_data
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.first_run import first_run_labels
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads


class History:
    """One service named db. Hosts are named by their host names, and each step takes a minute."""

    def __init__(self, source="data", hosts="abcd", limit=5, kind="volume", rewrites=False):
        self.now, self.limit, self.rewrites = 1_700_000_000, limit, rewrites
        self.source, self.kind = source, kind
        self.ids = {host: f"id-{host}" for host in hosts}
        self.former_entries, self.down, self.uninspected = {}, set(), set()
        self.labels = {host: {} for host in hosts}
        self.copies = {host: {} for host in hosts}
        self.tasks, self.containers, self.mode = [], {}, {"Replicated": {"Replicas": 1}}
        self.service_labels, self.shared, self.policy = {}, [], Policy()

    def name(self, slot, host):
        return self.source.replace("{{.Task.Slot}}", str(slot)).replace("{{.Node.Hostname}}", host)

    def _tick(self):
        self.now += 60
        return self.now

    def _copy(self, host, slot):
        name = self.name(slot, host)
        created = self.now if self.kind == "volume" else 0
        return self.copies[host].setdefault(name, DataCopy(self.kind, name, is_empty=True, created=created))

    def _change(self, host, slot, **fields):
        self.copies[host][self.name(slot, host)] = dataclasses.replace(self._copy(host, slot), **fields)
        return self

    def start(self, host, slot=1, writes=True):
        """Replace the task of a slot. Without a host, the new one is pending."""
        self._tick()
        own = [task for task in self.tasks if task.slot == slot]
        ended = [dataclasses.replace(task, state="failed", desired="shutdown") for task in own]
        task = Task.from_api(
            {
                "ID": f"task-{self.now}",
                "ServiceID": "id-db",
                "NodeID": self.ids.get(host),
                "Slot": slot,
                "Status": {"State": "running" if host else "pending"},
                "DesiredState": "running",
                "CreatedAt": moment_text(self.now).replace("Z", ".123456789Z"),
            }
        )
        self.tasks = [*(each for each in self.tasks if each.slot != slot), *[*ended, task][-self.limit :]]
        if host:
            self.containers[task.id] = host, TaskContainer("id-db", slot, task.id, task.node_id, self.now, True)
            self._copy(host, slot)
        return self.write(host, slot) if host and writes else self

    def visit(self, hosts, slot=1):
        for host in hosts:
            self.start(host, slot)
        return self

    def write(self, host, slot=1):
        now, copy = self._tick(), self._copy(host, slot)
        filled = now if self.rewrites else copy.filled or now
        return self._change(host, slot, is_empty=False, filled=filled, written=now)

    def provision(self, host, slot=1):
        self._tick()
        return self._change(host, slot)

    def scale_to_zero(self):
        self.tasks = []
        return self

    def back_up(self):
        for host, copies in self.copies.items():
            for name, copy in copies.items():
                if host not in self.down:
                    copies[name] = dataclasses.replace(copy, lineage=copy.lineage or f"{host}-{self.now}")
        return self

    def restore(self, origin, host, slot=1):
        lineage = self._copy(origin, slot).lineage
        self.scale_to_zero().write(host, slot)._change(host, slot, lineage=lineage, chosen=self.now)
        return self.start(host, slot)

    def give_up_for(self, host, slot=1):
        return self.back_up()._change(host, slot, chosen=self._tick())

    def choose(self, host, *slots):
        """Choose the volume on a host as releases from 1.4.0 on do, whose record names the tasks."""
        return self.give_up_for(host)._change(host, 1, chosen_for=[f"db.{slot}" for slot in slots])

    def label(self, host, slot=1):
        self.labels[host][data_label("db", slot)] = moment_text(self._tick())
        return self

    def remove_volume(self, host, slot=1):
        del self.copies[host][self.name(slot, host)]
        return self

    def stop(self, host):
        self.down.add(host)
        return self

    def rejoin(self, host, *, by_hand=False):
        """Leaving a swarm removes the containers of its tasks. After a join by hand, the former entry keeps the labels."""
        if by_hand:
            self.labels[self.ids[host], "former"] = self.labels[host]
            self.labels[host] = {}
        self.former_entries[self.ids[host]] = host
        self.ids[host] += "+"
        self.containers = {key: each for key, each in self.containers.items() if each[0] != host}
        return self

    def remove_former_entries(self):
        """Swarm deletes the tasks of a node with it."""
        for node_id, host in self.former_entries.items():
            self.labels[host].update(first_run_labels(self.workloads(), node_id, self.ids[host]))
        self.tasks = [task for task in self.tasks if task.node_id not in self.former_entries]
        self.former_entries = {}
        return self

    def _place(self, node_id, host, is_up):
        status = {"State": "ready" if is_up else "down", "Addr": f"192.0.2.{ord(host)}"}
        labels = self.labels[host] if node_id == self.ids[host] else self.labels.get((node_id, "former"), {})
        entry = {"ID": node_id, "Description": {"Hostname": host}, "Status": status, "Spec": {"Labels": labels}}
        return SchedulerNode.from_api(entry)

    def workloads(self):
        mount = {"Type": self.kind.split()[0], "Source": self.source, "Target": "/data"}
        template = {"ContainerSpec": {"Mounts": [mount]}}
        spec = {"Name": "db", "Labels": self.service_labels, "Mode": self.mode, "TaskTemplate": template}
        places = [self._place(node_id, host, host not in self.down) for host, node_id in self.ids.items()]
        places += [self._place(node_id, host, False) for node_id, host in self.former_entries.items()]
        return Workloads([{"ID": "id-db", "Spec": spec}], self.tasks, places, self.policy)

    def hosts(self):
        known, found = {task.id for task in self.tasks}, {}
        for host, node_id in self.ids.items():
            if host not in self.down | self.uninspected:
                containers = [each for key, (where, each) in self.containers.items() if where == host and key in known]
                copies = list(self.copies[host].values())
                volumes = [copy.source for copy in copies if copy.kind == "volume"]
                found[node_id] = HostStorage(host, node_id, volumes, (), self.shared, containers, (), copies)
        return found

    def located(self):
        return locate_data(self.workloads(), self.hosts())

    def summary(self):
        """For each slot its status and the host with its data, with a question mark if that is not certain."""
        hosts = {node_id: host for host, node_id in self.ids.items()}
        return [
            f"{each.status.value} {hosts[each.home] if each.home else '-'}{'' if each.is_certain else '?'}"
            for each in self.located()
        ]
