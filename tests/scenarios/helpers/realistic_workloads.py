# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The workloads of the realistic swarm, and how each is started on a chosen host.

| name     | what it is                                                                              |
| -------- | --------------------------------------------------------------------------------------- |
| db       | unpinned, volume `dbdata`, network `back`; ignores SIGTERM for the default grace period |
| shard    | unpinned, one volume per slot (`shard1`, `shard2`)                                      |
| web      | stateless, networks `front` and `back`, a secret, a config, labels that contain "job"   |
| files    | writable bind mount `/srv/files`, constraint `node.labels.storage==files`               |
| ledger   | volume `ledgerdata`, constraint `node.id==...`                                          |
| once     | `restart-condition none`                                                                |
| batch    | a running job                                                                           |
| migrate  | a finished job                                                                          |
| exporter | global, host network, the Docker socket as a bind mount                                 |
| console  | a standalone container on `front`, without a restart policy                             |

`front` is attachable and has a fixed subnet; `back` has an automatic one. These two, db, shard, web, the secret
`password` and the config `settings` are labelled as the stack `shop`.
"""

from __future__ import annotations

import base64
from collections.abc import Collection, Mapping, Sequence

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

from .backup import Json, ask, node_id

IMAGE = "busybox:latest"
STACK = {"com.docker.stack.namespace": "shop"}
BIND_SOURCE = "/srv/files"
SECRET_VALUE = "kept-from-everybody"
#: The first subnet that Swarm would give to an automatic network.
FIXED_SUBNET = "10.0.1.0/24"
#: The file in /data that stands for a task's data.
DATA_FILE = "records"
#: A task leaves this file in /data when it starts without its data.
EMPTY_MARK = "started-empty"
STATEFUL = ("db", "shard", "files", "ledger")

_RUN = "trap 'exit 143' TERM; sleep 1000000 & wait"
_OPEN_DATA = f"[ -e /data/{DATA_FILE} ] || : >/data/{EMPTY_MARK}"


def deploy(lab: Lab, placement: Mapping[str, Sequence[str]], without: Collection[str]) -> None:
    """Create the workloads. *placement* gives the host of each slot of each workload."""
    manager = lab.hosts["m1"]
    nodes = {name: node_id(host) for name, host in lab.hosts.items()}
    for name, node in nodes.items():
        storage = {"storage": "files"} if name in placement["files"] else {}
        _update_node(manager, node, Labels={"rack": f"rack-{name}", **storage})
    specs = _service_specs(_create_dependencies(manager), ledger_node=nodes[placement["ledger"][0]])

    # Pausing all other nodes steers the scheduler, and leaves no constraint in a service or its previous spec.
    for name, spec in specs.items():
        if name in placement and name not in without:
            for slot, host in enumerate(placement[name], 1):
                _activate_only(manager, [nodes[host]])
                _add_slot(manager, spec, slot)
    _activate_only(manager, nodes.values())

    if "exporter" not in without:
        ask(manager, "POST", "/services/create", specs["exporter"])
    if "console" not in without:
        console_host = lab.hosts[placement["console"][0]]
        console_host.docker("run", "--detach", "--name", "console", "--network", "front", IMAGE, "sh", "-c", _RUN)


def _create_dependencies(manager: Host) -> dict[str, str]:
    """Create the networks, the secret and the config, and return their IDs by name."""
    overlay = {"Driver": "overlay", "Labels": STACK}
    front = {"Name": "front", "Attachable": True, "IPAM": {"Driver": "default", "Config": [{"Subnet": FIXED_SUBNET}]}}
    ids = {
        "front": ask(manager, "POST", "/networks/create", overlay | front)["Id"],
        "back": ask(manager, "POST", "/networks/create", overlay | {"Name": "back"})["Id"],
    }
    for kind, name, value in (("secrets", "password", SECRET_VALUE), ("configs", "settings", "colour = blue")):
        body = {"Name": name, "Labels": STACK, "Data": base64.b64encode(value.encode()).decode()}
        ids[name] = ask(manager, "POST", f"/{kind}/create", body)["ID"]
    return ids


def _service_specs(ids: Mapping[str, str], ledger_node: str) -> dict[str, Json]:
    def mount(kind: str, source: str, target: str = "/data") -> Json:
        return {"Mounts": [{"Type": kind, "Source": source, "Target": target}]}

    def reference(kind: str, name: str) -> Json:
        file = {"Name": name, "UID": "0", "GID": "0", "Mode": 0o444}
        return {f"{kind}s": [{f"{kind}ID": ids[name], f"{kind}Name": name, "File": file}]}

    stateful = f"{_OPEN_DATA}; {_RUN}"
    job = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 1}}
    specs = [
        _spec("db", f"{_OPEN_DATA}; exec sleep 1000000", mount("volume", "dbdata"), labels=STACK, networks=["back"]),
        _spec("shard", stateful, mount("volume", "shard{{.Task.Slot}}"), labels=STACK),
        _spec(
            "web",
            _RUN,
            reference("Secret", "password") | reference("Config", "settings"),
            labels=STACK | {"prometheus-job": "web", "swarm.cronjob.enable": "false"},
            networks=["front", "back"],
        ),
        _spec("files", stateful, mount("bind", BIND_SOURCE), constraints=["node.labels.storage==files"]),
        _spec("ledger", stateful, mount("volume", "ledgerdata"), constraints=[f"node.id=={ledger_node}"]),
        _spec("once", _RUN, restart="none"),
        _spec("batch", _RUN, mode=job, restart="on-failure"),
        _spec("migrate", "true", mode=job, restart="on-failure"),
        _spec(
            "exporter",
            _RUN,
            mount("bind", "/var/run/docker.sock", "/docker.sock"),
            mode={"Global": {}},
            networks=["host"],
        ),
    ]
    return {spec["Name"]: spec for spec in specs}


def _spec(
    name: str,
    script: str,
    container: Json | None = None,
    *,
    labels: Mapping[str, str] | None = None,
    networks: Sequence[str] = (),
    constraints: Sequence[str] = (),
    mode: Json | None = None,
    restart: str = "",
) -> Json:
    task: Json = {
        "ContainerSpec": {"Image": IMAGE, "Args": ["sh", "-c", script], **(container or {})},
        "Networks": [{"Target": network} for network in networks],
        "Placement": {"Constraints": list(constraints)},
    }
    if restart:
        task["RestartPolicy"] = {"Condition": restart}
    return {
        "Name": name,
        "Labels": labels or {},
        "TaskTemplate": task,
        "Mode": mode or {"Replicated": {"Replicas": 1}},
        "EndpointSpec": {"Mode": "vip"},
    }


def _add_slot(manager: Host, spec: Json, slot: int) -> None:
    """Create the service or scale it up by one, and wait until the new task has a node."""
    name = spec["Name"]
    if slot == 1:
        ask(manager, "POST", "/services/create", spec)
    else:
        _update(manager, f"/services/{name}", {"Mode": {"Replicated": {"Replicas": slot}}})

    def is_assigned() -> bool:
        tasks = ask(manager, "GET", f'/tasks?filters={{"service":["{name}"]}}')
        return len({task.get("Slot") for task in tasks if task.get("NodeID")}) == slot

    wait_until(is_assigned, timeout=60, what=f"a node for {name}.{slot}", interval=0.1)


def _activate_only(manager: Host, active: Collection[str]) -> None:
    for node in ask(manager, "GET", "/nodes"):
        availability = "active" if node["ID"] in active else "pause"
        if node["Spec"]["Availability"] != availability:
            _update_node(manager, node["ID"], Availability=availability)


def _update_node(manager: Host, node: str, **fields: object) -> None:
    _update(manager, f"/nodes/{node}", fields)


def _update(manager: Host, path: str, fields: Mapping[str, object]) -> None:
    """Set fields of an object's spec, and retry when Swarm wrote to the object at the same time."""

    def is_accepted() -> bool:
        found = ask(manager, "GET", path)
        url = f"{path}/update?version={found['Version']['Index']}"
        status, answer = manager.api("POST", url, {**found["Spec"], **fields})
        assert status == 200 or "out of sequence" in str(answer), f"{url}: {status} {answer}"
        return status == 200

    wait_until(is_accepted, timeout=30, what=f"the update of {path}")
