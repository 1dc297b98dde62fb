# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the real code of swarm_info gather the facts of a generated swarm. Only the engine and the disk are stand-ins."""

from __future__ import annotations

import contextlib
import functools
from types import SimpleNamespace
from unittest import mock

from simulated import info as simulated
from soak.services import BUSYBOX

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.optional_paths import MISSING
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node, Task
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts import info, mount_survey, survey
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import read_storage

#: The facts that depend on the services.
SUBSETS = ("services", "tasks", "workloads", "volumes", "storage", "data", "applications", "task_problems")


class Engine:
    """The engine of one host, at one moment."""

    base_url = "simulated:"

    def __init__(self, swarm, name):
        self._swarm, self._name, self._orchestrator = swarm, name, swarm.orchestrator
        self.services = functools.cache(self._orchestrator.api_services)
        self.containers = functools.cache(self._containers)

    def tasks(self, service_id=None):
        return [
            Task.from_api(each) for each in self._orchestrator.api_tasks() if service_id in (None, each["ServiceID"])
        ]

    def node_objects(self):
        return [
            {
                "ID": node_id,
                "Spec": {"Role": self._swarm.world.role(name), "Availability": "active", "Labels": {"home": name}},
                "Description": {
                    "Hostname": name,
                    "Engine": {
                        "Plugins": [
                            {"Type": "Log", "Name": "json-file"},
                            {"Type": "Volume", "Name": "rexray/ebs:latest"},
                        ]
                    },
                    "Platform": {"OS": "linux", "Architecture": "x86_64"},
                    "Resources": {"NanoCPUs": 4 * 10**9, "MemoryBytes": 8 << 30},
                },
                "Status": {"State": "ready", "Addr": self._swarm.world.hosts[name]["address"]},
            }
            for name, node_id in self._orchestrator.node_ids.items()
        ]

    def local_state(self, timeout):
        return SimpleNamespace(hostname=self._name, node_id=self._orchestrator.node_ids[self._name])

    def info(self):
        return {}

    def plain_containers(self):
        return []

    def call(self, method, path, **dummy):
        if path.startswith("/containers/"):
            return self._details(path.split("/")[2])
        return {"/volumes": self._volumes, "/images/json": self._images, "/networks": list}[path]()

    def _details(self, container_id):
        tasks = (task for history in self._orchestrator.tasks.values() for task in history)
        port = next(task.service.port for task in tasks if f"container-{task.id}" == container_id)
        return {"HostConfig": {"PortBindings": {"80/tcp": [{"HostPort": str(port)}]} if port else {}}}

    def _volumes(self):
        volumes = [
            {"Name": name, "Driver": each.driver, "Mountpoint": each.path, "Options": each.mount.driver_options()}
            for name, each in self._swarm.disks[self._name].items()
            if each.kind == "volume"
        ]
        return {"Volumes": volumes}

    def _images(self):
        built = [each.image for each in self._swarm.services if each.is_built and self._name in each.homes]
        return [{"Id": f"sha256:{name}", "RepoTags": [name]} for name in (BUSYBOX, *built)]

    def _containers(self):
        tasks = (task for history in self._orchestrator.tasks.values() for task in history)
        return [self._container(task) for task in tasks if task.host == self._name and task.has_container]

    def _container(self, task):
        service, node_id = task.service, self._orchestrator.node_ids[task.host]
        name = f"{service.name}.{task.slot or node_id}.{task.id}"
        labels = {"task.name": name, "task.id": task.id, "service.id": f"id-{service.name}", "node.id": node_id}
        mounts = []
        for mount in service.mounts:
            kind, source = mount.spec()["Type"], mount.name(str(task.slot))
            mounts.append({"Type": kind, "Name" if kind == "volume" else "Source": source, "RW": not mount.read_only})
        return {
            "Id": f"container-{task.id}",
            "Names": [f"/{name}"],
            "State": {"ready": "created", "running": "running"}.get(task.state, "exited"),
            "Created": task.created,
            "ImageID": f"sha256:{service.image}",
            "Labels": {f"com.docker.swarm.{key}": value for key, value in labels.items()},
            "Mounts": mounts,
        }


@contextlib.contextmanager
def _reading(disk):
    def read_copies(root, volumes, paths, shared):
        return [each.facts() for source, each in disk.items() if each.lineage or source in volumes or source in paths]

    lineages = [each.lineage for each in disk.values() if each.lineage]
    paths = SimpleNamespace(exists=disk.__contains__, lexists=lambda content: content.parent.name in disk, normpath=str)
    files = SimpleNamespace(path=paths)
    records = mock.patch.multiple(survey, read_lineages=lambda root: lineages, holder=lambda: None, os=files)
    small_paths = mock.patch.object(mount_survey, "why_unfit", lambda source: "" if source in disk else MISSING)
    with records, small_paths, mock.patch.object(read_storage, "read_copies", read_copies):
        yield


def gather(swarm, name, subsets):
    """The facts of SUBSETS, by name; None for those that were not asked for."""
    engine = Engine(swarm, name)
    state = SimpleNamespace(path=swarm.world.root(name) / "swarm")
    host = SimpleNamespace(
        engine=engine, state=state, daemon=SimpleNamespace(systemd=False), params={"archive_directory": None}
    )
    nodes = [Node.from_api(each) for each in engine.node_objects()]
    found = SimpleNamespace(state=swarm.world.state(name), nodes=nodes, local=True, health=None)
    others = dict.fromkeys(("node_facts", "engine_facts", "cluster_facts"), lambda *dummy: None)
    with _reading(swarm.disks[name]), mock.patch.multiple(info, **others):
        facts = info.read_subsets(host, found, set(subsets).intersection(SUBSETS), info.SharedReading())
    return {subset: getattr(facts, subset) for subset in SUBSETS}


def swarm_info(swarm, call):
    subsets = set(call.options["gather"])
    if "applications" in subsets:
        subsets |= {"services", "networks", "workloads"}
    if call.options["await_services"]:
        swarm.orchestrator.pass_time(30)
    call.options["gather"] = list(subsets.difference(SUBSETS))
    return {**simulated.swarm_info(call), **encode(gather(swarm, call.name, subsets))}


def swarm_storage_info(swarm, call):
    disk, storage = swarm.disks[call.name], gather(swarm, call.name, ["storage"])["storage"]
    filled = [path for path in call.options["paths"] if path in disk and disk[path].content]
    return {"changed": False, "storage": {**encode(storage), "paths": filled}}
