# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds swarms with data, and their recovery points. A swarm has the manager m1 and the workers w1 and w2."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.survey import service_data
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import DataInfo, VolumeInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import WorkloadInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Copy,
    Point,
    PointArchive,
    PointNode,
    PointService,
    Use,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.swarm_data import SwarmData
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service, api_task
from ansible_collections.quorate.swarm.tests.unit.workloads import workloads

NODES = ("m1", "w1", "w2")
CREATED = "2026-01-31T02:03:04Z"


def mount(source, target="/data", **more):
    return {"Type": "bind" if source.startswith("/") else "volume", "Source": source, "Target": target, **more}


@dataclasses.dataclass
class App:
    """A service of the API with its tasks."""

    service: dict
    tasks: list


def app(name, *mounts, on=("w1",), backup=None, is_global=False, constraints=(), stack="", image="", **settings):
    """A service with a running task on each node of C(on); "" is a pending task. The settings become backup labels."""
    labels = {f"quorate.swarm.backup.{key}": value for key, value in settings.items()}
    labels.update({} if backup is None else {"quorate.swarm.backup": backup})
    labels.update({"com.docker.stack.namespace": stack} if stack else {})
    container = {"Mounts": [mount(each) if isinstance(each, str) else each for each in mounts], "Image": image or name}
    mode = {"Global": {}} if is_global else None
    service = api_service(name, *constraints, replicas=len(on), mode=mode, labels=labels, container=container)
    tasks = [
        api_task(name, node, slot=0 if is_global else slot, state="running" if node else "pending")
        for slot, node in enumerate(on, 1)
    ]
    return App(service, tasks)


def data_play(
    *apps,
    volumes=None,
    images=None,
    down=(),
    drained=(),
    keeps_digests=False,
    task_results=None,
    facts=None,
    removed=(),
    histories=None,
    node_labels=None,
    data_root=None,
    anonymous=None,
    **options,
):
    """A play on a swarm. C(volumes), C(images) and further C(facts) are by host. The hosts of C(down) do not answer."""
    states = {name: "down" if name in down else "ready" for name in NODES}
    nodes = [
        api_node(name, state=states[name], availability="drain" if name in drained else "active")
        for name in NODES
        if name not in removed
    ]
    nodes[0]["Spec"]["Role"] = "manager"
    for node in nodes:
        node["Spec"]["Labels"] = (node_labels or {}).get(node["Description"]["Hostname"], {})
    found = workloads([each.service for each in apps], [task for each in apps for task in each.tasks], nodes)
    tasks = {each.service["Spec"]["Name"]: map(Task.from_api, each.tasks) for each in apps} | (histories or {})
    services = [service_data(each.service, tasks[each.service["Spec"]["Name"]]) for each in apps]
    workers = [name for name in NODES[1:] if name not in removed]
    listed = [hosts.node("m1"), *(hosts.node(name, role="worker", state=states[name]) for name in workers)]
    infos = {"m1": hosts.info("m1", nodes=listed), **{name: hosts.info(name, "worker") for name in workers}}
    for name, info in infos.items():
        own = [VolumeInfo(each) if isinstance(each, str) else each for each in (volumes or {}).get(name, ())]
        more = {"storage": HostStorage(name, f"id-{name}", [each.name for each in own]), **(facts or {}).get(name, {})}
        info["data"] = encode(DataInfo(own, (images or {}).get(name, []), keeps_digests, services, **more))
        info["engine"] = {"root_dir": data_root}
        info["workloads"] = encode(
            dataclasses.replace(WorkloadInfo.of(found), anonymous_volumes=(anonymous or {}).get(name, []))
        )
    return hosts.play({**infos, **dict.fromkeys(down, hosts.UNREACHABLE)}, task_results=task_results, **options)


def swarm_of(play):
    (swarm,) = swarms_of(play.infos)
    return SwarmData(play, swarm)


def use(service, template, *slots, **more):
    return Use(service, template, "/data", list(slots), **more)


def stored(source, node="w1", method="pause"):
    """What swarm_data_backup returns for a volume or a path."""
    return {
        "kind": "bind mount" if source.startswith("/") else "volume",
        "source": source,
        "method": method,
        "created": CREATED,
        "snapshot": f"{source}@{node}",
        "entry": "data",
        "size": 1000,
        "allocated": 4096,
        "owner": "70:70",
        "mode": 0o700,
        "options": {},
        "labels": {},
    }


def copy_of(source, node, *uses, method="pause"):
    return Copy(**stored(source, node, method), node_id=f"id-{node}", uses=list(uses))


def point_of(*copies, images=(), **restore_commands):
    names = {each.service for copy in copies for each in copy.uses}
    return Point(
        id="20260131T020304Z",
        created=CREATED,
        cluster_id="blue",
        archive=PointArchive("swarm.tar.gz", "0" * 64, "id-m1"),
        nodes=[PointNode(f"id-{name}", name, name) for name in NODES],
        services={name: PointService(f"id-{name}", "", name, "", restore_commands.get(name, "")) for name in names},
        copies=list(copies),
        images=list(images),
        skipped=[],
        failures=[],
    )


def fresh(hostname):
    """What swarm_info returns on a host that is in no swarm."""
    return hosts.info("w9", "inactive", node={"hostname": hostname, "id": "", "address": ""})
