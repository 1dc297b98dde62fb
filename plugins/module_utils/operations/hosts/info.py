# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What swarm_info returns, in the words of its documentation.

No key of a returned dictionary is the name of a method of dictionaries (C(items), C(keys), C(values), C(get) ...),
because a template would reach the method instead.
"""

from __future__ import annotations

import collections
import dataclasses
import re
import typing as t

from ...engine.model import Cluster, LocalState, Task, item_of
from ...engine.storage import Policy
from ...engine.survey import Survey, survey
from ...engine.workload import Workloads, read_workloads, shared_storage, volumes_of
from ...errors import MissingLibrary, SwarmError
from ...host.packages import package_manager
from ...module import Host
from ...state import certificates, rejoin_record
from ...state.facts import StateFacts, read_state
from .standalone import stopped_containers
from .startable import start_problems

Json = t.Dict[str, t.Any]


def report(host: Host) -> Json:
    """Gather everything. Raises SwarmError only for what says nothing about the swarm."""
    engine, gather, awaited = host.engine, host.params["gather"], host.params["await_nodes"]
    settled = awaited is not None and host.params["await_settled"]
    found = survey(engine, timeout=host.params["settle_timeout"], settled=settled, awaited=awaited or ())
    local, health, is_usable = found.local, found.health, found.state == "manager"
    readers: dict[str, t.Callable[[], t.Any]] = {
        "services": lambda: [service_facts(entry) for entry in engine.services()],
        "networks": lambda: [network_facts(entry) for entry in engine.networks() if entry.get("Scope") == "swarm"],
        "secrets": lambda: [item_of(entry) for entry in engine.secrets()],
        "configs": lambda: [item_of(entry) for entry in engine.configs()],
        "tasks": lambda: running_tasks(engine.tasks()),
    }
    return {
        "state": found.state,
        "node": node_facts(found),
        "engine": engine_facts(host, local),
        "cluster": attempt(host, lambda: cluster_facts(host)) if is_usable else None,
        "nodes": [node.as_dict() for node in found.nodes] if health and "nodes" in gather else None,
        "managers": [
            {"id": node.id, "hostname": node.hostname, "state": node.state, **dataclasses.asdict(node.manager)}
            for node in found.nodes
            if node.manager
        ]
        if health
        else None,
        "quorum": health.as_dict() if health else None,
        **{kind: attempt(host, read) if is_usable and kind in gather else None for kind, read in readers.items()},
        "containers": attempt(host, engine.plain_containers) if local and "containers" in gather else None,
        "workloads": attempt(host, lambda: workload_facts(host, is_usable))
        if local and "workloads" in gather
        else None,
        "volumes": attempt(host, lambda: sorted(volume["Name"] for volume in volumes_of(engine)))
        if local and "volumes" in gather
        else None,
        "start_problems": attempt(host, lambda: [each.as_dict() for each in start_problems(host)])
        if "start" in gather
        else None,
        "stopped_containers": attempt(host, lambda: [each.name for each in stopped_containers(host)])
        if local and "start" in gather
        else None,
        "state_directory": on_disk(host) if {"disk", "identity"}.intersection(gather) else None,
        "addresses": attempt(host, lambda: addresses(host)) if "addresses" in gather else None,
        "packages": attempt(host, lambda: package_manager(host.run).facts()) if "packages" in gather else None,
        "reboot_required": attempt(host, lambda: package_manager(host.run).wants_reboot())
        if "reboot" in gather
        else None,
    }


def attempt(host: Host, read: t.Callable[[], t.Any]) -> t.Any:
    """Read, or warn and return None: the swarm may change between two reads, which is no failure."""
    try:
        return read()
    except SwarmError as error:
        host.warn(str(error))
        return None


def engine_facts(host: Host, local: LocalState | None) -> Json:
    """What is known of the engine; all None while it is down."""
    if local is None:
        return dict.fromkeys(("version", "api_version", "root_dir", "hostname"))
    return {
        "version": local.engine_version,
        "api_version": attempt(host, lambda: host.engine.version().get("ApiVersion")),
        "root_dir": local.root_dir,
        "hostname": local.hostname,
    }


def running_tasks(tasks: t.Iterable[Task]) -> list[Json]:
    """How many tasks run on each node that has any."""
    counts = collections.Counter(task.node_id for task in tasks if task.state == "running" and task.node_id)
    return [{"node_id": node_id, "running": count} for node_id, count in sorted(counts.items())]


def workload_facts(host: Host, is_manager: bool) -> Json:
    """What runs in the swarm, as far as this host knows."""
    swarm = read_workloads(host.engine, Policy()) if is_manager else Workloads()
    return {**swarm.as_facts(), "containers": host.engine.plain_containers(), "shared": shared_storage(host.engine)}


def addresses(host: Host) -> list[Json]:
    """The addresses by which other hosts may know this one."""
    names = ("address", "prefix", "interface", "kind")
    return [{name: getattr(known, name) for name in names} for known in host.addresses if not known.loopback]


def node_facts(found: Survey) -> Json:
    """What is known of this host's own node. A value is None when nobody can tell."""
    local, error, this_node = found.local, str(found.error) if found.error else "", found.this_node
    if local is None:
        unknown = dict.fromkeys(("id", "address", "hostname", "is_manager", "is_leader", "local_node_state"))
        return {**unknown, "error": error, "remote_managers": []}
    # A locked manager says that it has no control, but nothing else is ever locked (docs/how_swarm_behaves.md, Unlock).
    is_manager = local.control_available or local.state == "locked"
    return {
        "id": local.node_id,
        "address": local.node_address,
        "hostname": local.hostname,
        "is_manager": is_manager,
        "local_node_state": local.local_node_state,
        "is_leader": this_node.manager.leader if this_node and this_node.manager else None if is_manager else False,
        "error": local.error or error,
        "remote_managers": [{"id": node_id, "address": address} for node_id, address in local.remote_managers],
    }


def network_facts(network: t.Mapping[str, t.Any]) -> Json:
    """A network, and whether it is an overlay network whose traffic is encrypted. That option needs no value."""
    return {**item_of(network), "encrypted": "encrypted" in (network.get("Options") or {})}


def service_facts(service: t.Mapping[str, t.Any]) -> Json:
    """A service with the tasks it should have and has (GET /services?status=true, API 1.41)."""
    spec, status = service["Spec"], service.get("ServiceStatus") or {}
    mode = next(iter(spec.get("Mode") or ()), "Replicated")
    return {
        "id": service["ID"],
        "name": spec.get("Name") or "",
        "mode": re.sub(r"\B(?=[A-Z])", "_", mode).lower(),  # ReplicatedJob: replicated_job
        "desired": status.get("DesiredTasks"),
        "running": status.get("RunningTasks"),
        "start_first": (spec.get("UpdateConfig") or {}).get("Order") == "start-first",
    }


def cluster_facts(host: Host) -> Json:
    """The cluster object, with its root CA by digest and date."""
    swarm = host.engine.swarm()
    facts = dataclasses.asdict(Cluster.from_api(swarm))
    pem = facts.pop("root_ca").encode()
    return {
        **facts,
        "created": swarm.get("CreatedAt") or "",
        "data_path_port": swarm.get("DataPathPort") or 0,
        "default_address_pool": swarm.get("DefaultAddrPool") or [],
        "subnet_size": swarm.get("SubnetSize") or 0,
        "spec": spec_facts(swarm.get("Spec") or {}),
        "root_ca_sha256": attempt(host, lambda: certificates.digest(pem)),
        "root_ca_issued": attempt(host, lambda: certificates.issued(pem)),
        "root_ca_expires": attempt(host, lambda: certificates.expires(pem)),
    }


def spec_facts(spec: Json) -> Json:
    """The settings of a swarm. Fields are picked by name, because CAConfig may hold a signing key and credentials."""
    ca_config = spec.get("CAConfig") or {}
    return {
        "labels": spec.get("Labels") or {},
        "task_history_limit": (spec.get("Orchestration") or {}).get("TaskHistoryRetentionLimit"),
        "raft": spec.get("Raft") or {},
        "dispatcher": spec.get("Dispatcher") or {},
        "node_certificate_expiry": ca_config.get("NodeCertExpiry"),
        "external_cas": [
            {"protocol": ca.get("Protocol"), "url": ca.get("URL")} for ca in ca_config.get("ExternalCAs") or ()
        ],
    }


def on_disk(host: Host) -> Json | None:
    """What is known of the state directory; None, and a warning, when it may not be read."""
    place, path = host.state, host.state.path
    sizes: dict[str, int | None] = dict.fromkeys(("size", "free", "snapshot_size"))
    try:
        has_files = path.exists() and any(path.iterdir())
        if path.exists():
            sizes = {"size": place.size(), "free": place.free(), "snapshot_size": place.snapshot_size()}
    except OSError as error:
        host.warn(f"Could not read the state directory {path}: {error.strerror}. Run the task with become.")
        return None
    known = read_state(path, live=True, with_raft="disk" in host.params["gather"]) if has_files else StateFacts()
    missing = {problem.cause: problem for problem in known.problems if isinstance(problem, MissingLibrary)}
    for warning in (*map(str, missing.values()), *known.warnings):
        host.warn(warning)
    raft = dataclasses.asdict(known.raft) if known.raft else None
    if raft is not None:
        del raft["warnings"]
    return {
        "path": str(path),
        "exists": has_files,
        **sizes,
        "certificate_expires": known.certificate_expires,
        "root_ca_sha256": known.root_ca_sha256,
        "key": "absent" if known.sealed is None else "sealed" if known.sealed else "open",
        "kek_version": known.kek_version,
        "raft": raft,
        "node_id": known.node_id,
        "cluster_id": known.cluster_id,
        "role": known.role,
        "address": known.address,
        "network": dataclasses.asdict(known.network),
        "rejoin": attempt(host, lambda: rejoin_record.summary(path)),
        "problems": [str(problem) for problem in known.problems if not isinstance(problem, MissingLibrary)],
    }
