# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the result of swarm_info.

Every operation calls it on every host, where each imported file is compiled anew. So the rarer subsets import their code
when they are gathered.
"""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import os
import re
import shutil
import time
import typing as t
from pathlib import Path

from ... import say
from ...data.containers.image_store import image_store, unused_store
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Cluster, LocalState, Task, item_of, subnets_of
from ...engine.services.host_storage import HostStorage
from ...engine.services.storage import Policy
from ...engine.survey import Survey, survey
from ...errors import MissingLibrary, SwarmError, Unsettled
from ...host.activation import active_units
from ...host.data_root import unused_states
from ...module import Host
from ...raft.store import RaftPosition
from ...results.data_info import DataInfo
from ...results.engine_setup import EngineSetup, EngineUse
from ...results.info import (
    AddressInfo,
    ClockInfo,
    ClusterInfo,
    ClusterSpec,
    EngineInfo,
    EngineRelease,
    ExternalCA,
    HeldState,
    ManagerInfo,
    NetworkInfo,
    ObjectInfo,
    OwnNode,
    PackageInfo,
    PortsInfo,
    RaftInfo,
    RemoteManager,
    ServiceInfo,
    StartProblem,
    StateDirectoryInfo,
    SwarmInfo,
    SymptomsInfo,
    TaskCount,
    UnfinishedRejoin,
    WorkloadInfo,
)
from ...results.overlay import OverlayInfo
from ...state import certificates, origin_record, rejoin_record
from ...state.facts import SharedReading, StateFacts
from ...workloads.workload import Workloads, read_workloads, shared_storage, volumes_of
from ..hosts.anonymous_volumes import anonymous_volumes
from ..hosts.read_storage import read_storage
from .applications import Services, application_facts, await_probation, await_services
from .reported_errors import engine_error, service_problems
from .responsiveness import find_hung_process

T = t.TypeVar("T")

_RESTART_IT = say.text("To see how to restart it, run: {}", say.playbook("health"))


def report(host: Host) -> SwarmInfo:
    """Gather the requested facts about this host and its swarm. Raises SwarmError only for failures that say nothing about the swarm."""
    started = time.time()
    engine = host.engine
    gather = set(host.params["gather"])
    awaited = host.params["await_nodes"]
    if "applications" in gather:
        gather.update(("services", "networks", "workloads"))
    deadline = started + host.params["settle_timeout"]
    settled = awaited is not None and host.params["await_settled"]
    hung = find_hung_process(host, timeout=host.params["settle_timeout"])
    if hung:
        found = Survey("unsettled", error=Unsettled("determine the state of this engine", f"{hung} hangs", _RESTART_IT))
    else:
        patience = round(max(0, deadline - time.time()))
        found = survey(engine, timeout=patience, settled=settled, awaited=awaited or ())
    if found.state == "manager" and host.params["await_services"]:
        await_services(
            engine,
            set(host.params["await_services"]),
            set(host.params["ended_tasks"]),
            unstartable=host.params["unstartable_services"],
            timeout=deadline - time.time(),
        )
        found = survey(engine, timeout=0)
    if found.state in ("manager", "worker") and host.params["await_probation"]:
        with contextlib.suppress(SwarmError):  # the result then shows the tasks as on probation
            await_probation(engine, set(host.params["await_probation"]), is_manager=found.state == "manager")
        found = survey(engine, timeout=max(0, deadline - time.time()))
    overlay = None
    if "overlay" in gather:  # first, because it may wait
        patience = deadline - time.time() if host.params["await_overlay"] else 0
        overlay = attempt(host, lambda: overlay_subset(host, found, timeout=patience))
    reading = SharedReading()
    start_problems = attempt(host, lambda: start_subset(host, reading)) if "start" in gather else None  # it may wait
    with engine.reading_once():
        info = read_subsets(host, found, gather, reading)
    clock = ClockInfo(started, time.time()) if "clock" in gather else None
    return dataclasses.replace(
        info,
        engine=dataclasses.replace(info.engine, hung_process=hung),
        overlay=overlay,
        start_problems=start_problems,
        clock=clock,
        unanswered=host.known.get("unanswered"),
    )


def read_subsets(host: Host, found: Survey, gather: t.Container[str], reading: SharedReading) -> SwarmInfo:
    """Gather the requested subsets of swarm_info that can be read at once, without waiting for the swarm."""
    engine = host.engine
    is_manager = found.state == "manager"
    services = Services(engine, found.nodes)

    def from_host(subset: str, read: t.Callable[[], T]) -> T | None:
        return attempt(host, read) if subset in gather else None

    def from_engine(subset: str, read: t.Callable[[], T]) -> T | None:
        return from_host(subset, read) if found.local else None

    def from_swarm(subset: str, read: t.Callable[[], T]) -> T | None:
        return from_host(subset, read) if is_manager else None

    return SwarmInfo(
        state=found.state,
        node=node_facts(found),
        engine=engine_facts(host, found.local),
        cluster=attempt(host, lambda: cluster_facts(host)) if is_manager else None,
        nodes=list(found.nodes) if found.health and "nodes" in gather else None,
        managers=ManagerInfo.among(found.nodes) if found.health else None,
        quorum=found.health,
        services=from_swarm("services", lambda: [service_facts(service) for service in services.listed]),
        networks=from_swarm("networks", lambda: swarm_networks(engine)),
        secrets=from_swarm("secrets", lambda: [ObjectInfo(**item_of(secret)) for secret in engine.secrets()]),
        configs=from_swarm("configs", lambda: [ObjectInfo(**item_of(config)) for config in engine.configs()]),
        tasks=from_swarm("tasks", lambda: task_counts(services.running)),
        containers=from_engine("containers", engine.plain_containers),
        workloads=from_engine("workloads", lambda: workload_facts(engine, is_manager)),
        volumes=from_engine("volumes", lambda: sorted(volume["Name"] for volume in volumes_of(engine))),
        storage=from_host("storage", lambda: storage_subset(host, found)),
        data=from_engine("data", lambda: data_subset(host, is_manager)),
        stopped_containers=from_engine("start", lambda: stopped_container_names(host)),
        state_directory=state_directory_facts(host, reading, is_engine_up=found.local is not None)
        if "disk" in gather or "identity" in gather
        else None,
        addresses=from_host("addresses", lambda: address_facts(host)),
        forwarded_addresses=from_engine("addresses", lambda: forwarded_addresses(host, found)),
        packages=from_host("packages", lambda: package_facts(host)),
        reboot_required=from_host("reboot", lambda: wants_reboot(host)),
        engine_error=from_host("errors", lambda: engine_error(host, found)),
        unused_states=from_engine("errors", lambda: unused_states(host.state.path)),
        unattached_containers=from_engine("errors", lambda: unattached_container_facts(engine)),
        symptoms=from_engine("errors", lambda: symptoms_subset(host, services.listed if is_manager else [])),
        task_problems=from_swarm(
            "applications" if "applications" in gather else "errors", lambda: service_problems(host, services.listed)
        ),
        applications=from_engine(
            "applications",
            lambda: application_facts(host, services if is_manager else None, is_worker=found.state == "worker"),
        ),
        engine_setup=from_engine("engine_setup", lambda: setup_subset(host)),
        engine_uses=from_swarm("engine_setup", lambda: uses_subset(engine)),
        ports=from_host("ports", lambda: ports_subset(host, found)),
        held_state=attempt(host, lambda: held_subset(host)) if host.params["archive_directory"] else None,
    )


def attempt(host: Host, read: t.Callable[[], T]) -> T | None:
    """Read a value, or note the error and return None. The swarm may change between two reads, and that is not a failure."""
    try:
        return read()
    except SwarmError as error:
        note_unanswered(host, error)
        return None


def note_unanswered(host: Host, error: SwarmError) -> None:
    """Warn of a failed read, and list it in the result, where a null could also mean that a subset does not apply."""
    host.warn(str(error))
    host.known.setdefault("unanswered", []).append(say.text("could not {}: {}", error.attempted, error.cause))


def engine_facts(host: Host, local: LocalState | None) -> EngineInfo:
    if local is None:
        return EngineInfo(active_units=active_units(host.run, host.params["service_name"]))
    return EngineInfo(
        version=local.engine_version,
        api_version=attempt(host, lambda: host.engine.version().get("ApiVersion")),
        root_dir=local.root_dir,
        hostname=local.hostname,
        unused_image_store=unused_store(Path(local.root_dir), uses_containerd=local.uses_containerd_store),
    )


def task_counts(running: t.Iterable[Task]) -> list[TaskCount]:
    counts = collections.Counter(task.node_id for task in running)
    return [TaskCount(node_id, count) for node_id, count in sorted(counts.items())]


def workload_facts(engine: Engine, is_manager: bool) -> WorkloadInfo:
    workloads = read_workloads(engine, Policy()) if is_manager else Workloads()
    facts = WorkloadInfo.of(workloads, engine.plain_containers(), shared_storage(engine))
    return dataclasses.replace(facts, anonymous_volumes=anonymous_volumes(engine))


def address_facts(host: Host) -> list[AddressInfo]:
    external = (entry for entry in host.addresses if not entry.loopback)
    return [AddressInfo(entry.address, entry.prefix, entry.interface, entry.kind) for entry in external]


def forwarded_addresses(host: Host, found: Survey) -> list[str]:
    from ..hosts.forwarding import own_addresses

    local = found.local
    own = [address for node_id, address in local.remote_managers if node_id == local.node_id] if local else []
    try:
        return sorted(own_addresses(host, own).forwarded)
    except SwarmError:  # address_facts() has warned
        return []


def storage_subset(host: Host, found: Survey) -> HostStorage | None:
    """Gather the storage facts, unless the engine hangs: waiting would delay the report of the host's state."""
    if found.state == "unsettled":
        return None
    try:
        return read_storage(host)
    except OSError as error:
        raise SwarmError("read the volumes", say.quoted(error), "Run the task with become") from error


def data_subset(host: Host, is_manager: bool) -> DataInfo:
    from .survey import data_facts

    try:
        return data_facts(host.engine, is_manager, host.state.path.parent)
    except PermissionError as error:
        raise SwarmError("read the volumes", say.quoted(error), "Run the task with become") from error


def setup_subset(host: Host) -> EngineSetup:
    from .engine_setup import engine_setup

    return engine_setup(host)


def held_subset(host: Host) -> HeldState:
    from .held_state import held_state

    return held_state(host.params["archive_directory"], host.state.path)


def uses_subset(engine: Engine) -> dict[str, EngineUse]:
    from .engine_setup import engine_uses

    return engine_uses(engine)


def overlay_subset(host: Host, found: Survey, *, timeout: float) -> OverlayInfo | None:
    from ..hosts.overlay import overlay_facts

    return overlay_facts(host, found, timeout=timeout)


def ports_subset(host: Host, found: Survey) -> PortsInfo | None:
    from .ports import port_facts

    return port_facts(host, found)


def start_subset(host: Host, reading: SharedReading) -> list[StartProblem]:
    from ..hosts.startable import start_problems

    return start_problems(host, reading=reading)


def stopped_container_names(host: Host) -> list[str]:
    from ..hosts.standalone import stopped_containers

    return [container.name for container in stopped_containers(host)]


def unattached_container_facts(engine: Engine) -> dict[str, str]:
    from ..hosts.standalone import unattached_containers

    return unattached_containers(engine)


def symptoms_subset(host: Host, services: t.Iterable[Json]) -> SymptomsInfo:
    from .symptoms import host_symptoms

    return host_symptoms(host, services)


def wants_reboot(host: Host) -> bool:
    from ...host.software.packages import package_manager

    return package_manager(host.run).wants_reboot()


def package_facts(host: Host) -> PackageInfo:
    from ...host.software.packages import package_manager

    manager = package_manager(host.run)
    facts = manager.facts()
    if manager.unreached:
        host.warn(
            f"The package lists of {', '.join(manager.unreached)} could not be downloaded, so upgrades may be missing."
        )
    return PackageInfo(
        manager=facts["manager"],
        names=facts["names"],
        installed=EngineRelease(**facts["installed"]) if facts["installed"] else None,
        available=[EngineRelease(**release) for release in facts["available"]],
        held=facts["held"],
        upgrades=facts["upgrades"],
    )


def node_facts(found: Survey) -> OwnNode:
    local = found.local
    listed = found.this_node
    error = str(found.error) if found.error else ""
    if local is None:
        return OwnNode(error=error)
    # A locked engine reports no control API, but only managers are ever locked (docs/development/swarm_behaviour.md, Unlock).
    is_manager = local.control_available or local.state == "locked"
    is_leader = None if is_manager else False
    if listed and listed.manager:
        is_leader = listed.manager.leader
    return OwnNode(
        id=local.node_id,
        address=local.node_address,
        hostname=local.hostname,
        is_manager=is_manager,
        local_node_state=local.local_node_state,
        is_leader=is_leader,
        error=say.quoted(local.error) if local.error else error,
        remote_managers=[RemoteManager(node_id, address) for node_id, address in local.remote_managers],
    )


def swarm_networks(engine: Engine) -> list[NetworkInfo]:
    """List the networks of scope swarm. The option `encrypted` takes effect without a value."""
    return [
        NetworkInfo(
            **item_of(network),
            encrypted="encrypted" in (network.get("Options") or {}),
            ingress=bool(network.get("Ingress")),
            subnets=subnets_of(network),
        )
        for network in engine.networks()
        if network.get("Scope") == "swarm"
    ]


def service_facts(service: Json) -> ServiceInfo:
    """Describe an entry of GET /services?status=true (API 1.41)."""
    spec = service["Spec"]
    status = service.get("ServiceStatus") or {}
    mode = next(iter(spec.get("Mode") or ()), "Replicated")
    return ServiceInfo(
        id=service["ID"],
        name=spec.get("Name") or "",
        mode=re.sub(r"\B(?=[A-Z])", "_", mode).lower(),  # ReplicatedJob: replicated_job
        desired=status.get("DesiredTasks"),
        running=status.get("RunningTasks"),
        start_first=(spec.get("UpdateConfig") or {}).get("Order") == "start-first",
    )


def cluster_facts(host: Host) -> ClusterInfo:
    swarm = host.engine.swarm()
    cluster = Cluster.from_api(swarm)
    pem = cluster.root_ca.encode()
    return ClusterInfo(
        id=cluster.id,
        autolock=cluster.autolock,
        root_rotation_in_progress=cluster.root_rotation_in_progress,
        join_tokens_name_root_ca=cluster.join_tokens_name_root_ca,
        node_certificate_expiry=cluster.node_certificate_expiry,
        created=swarm.get("CreatedAt") or "",
        data_path_port=swarm.get("DataPathPort") or 0,
        default_address_pool=swarm.get("DefaultAddrPool") or [],
        subnet_size=swarm.get("SubnetSize") or 0,
        spec=spec_facts(swarm.get("Spec") or {}),
        root_ca_sha256=attempt(host, lambda: certificates.digest(pem)),
        root_ca_issued=attempt(host, lambda: certificates.issued(pem)),
        root_ca_expires=attempt(host, lambda: certificates.expires(pem)),
    )


def spec_facts(spec: Json) -> ClusterSpec:
    """Pick the settings of a swarm by name, because CAConfig may hold a signing key and credentials."""
    ca_config = spec.get("CAConfig") or {}
    return ClusterSpec(
        labels=spec.get("Labels") or {},
        task_history_limit=(spec.get("Orchestration") or {}).get("TaskHistoryRetentionLimit"),
        raft=spec.get("Raft") or {},
        dispatcher=spec.get("Dispatcher") or {},
        node_certificate_expiry=ca_config.get("NodeCertExpiry"),
        external_cas=[ExternalCA(ca.get("Protocol"), ca.get("URL")) for ca in ca_config.get("ExternalCAs") or ()],
    )


def _with_image_store(host: Host, usage: StateDirectoryInfo) -> StateDirectoryInfo:
    """Add the image store's path and free space if it is on another file system. The containerd store ignores the engine's data root."""
    with contextlib.suppress(SwarmError, OSError):
        store = image_store(host.engine, host.state.path.parent)
        if store.stat().st_dev != host.state.path.stat().st_dev:
            return dataclasses.replace(usage, image_store=str(store), image_store_free=shutil.disk_usage(store).free)
    return usage


def state_directory_facts(host: Host, reading: SharedReading, *, is_engine_up: bool) -> StateDirectoryInfo | None:
    """Describe the state directory, or warn and return None if it cannot be read."""
    directory = host.state
    path = host.state.path
    usage = StateDirectoryInfo()
    try:
        if path.exists():
            disk = os.statvfs(path)
            usage = StateDirectoryInfo(
                free_inodes=disk.f_favail if disk.f_files else None,
                exists=any(path.iterdir()),
                size=directory.size(),
                free=directory.free(),
                snapshot_size=directory.snapshot_size(),
            )
            if is_engine_up and "disk" in host.params["gather"]:
                usage = _with_image_store(host, usage)
    except OSError as error:
        cause = say.quoted(error.strerror)
        note_unanswered(host, SwarmError(f"read the state directory {path}", cause, "Run the task with become"))
        return None
    with_raft = "disk" in host.params["gather"]
    state = reading.read(path, live=True, with_raft=with_raft) if usage.exists else StateFacts()
    for warning in (*state.skipped_checks, *state.warnings):
        host.warn(warning)
    rejoin = attempt(host, lambda: rejoin_record.read(path))
    return dataclasses.replace(
        usage,
        path=str(path),
        certificate_valid_from=state.certificate.not_before if state.certificate else None,
        certificate_expires=state.certificate_expires,
        root_ca_sha256=state.root_ca_sha256,
        root_ca_expires=state.root_ca_expires,
        key={None: "absent", True: "sealed", False: "open"}[state.sealed],
        kek_version=state.kek_version,
        raft=raft_facts(state.raft) if state.raft and with_raft else None,
        node_id=state.node_id or (state.raft.node_id if state.raft else None),
        cluster_id=state.cluster_id,
        role=state.role or ("manager" if state.raft else None),
        address=state.address,
        network=state.network,
        join_address=str(state.docker_state.get("RemoteAddr") or ""),
        managers=[RemoteManager(node_id, address) for node_id, address in state.known_managers],
        rejoin=UnfinishedRejoin(rejoin.cluster_id, rejoin.node_id, rejoin.network) if rejoin else None,
        origin=origin_record.read(path, state.node_id),
        problems=[str(problem) for problem in state.problems if not isinstance(problem, MissingLibrary)],
    )


def raft_facts(raft: RaftPosition) -> RaftInfo:
    return RaftInfo(raft.term, raft.commit_index, raft.last_index, raft.snapshot_index, raft.node_id)
