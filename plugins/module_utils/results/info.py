# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_info. The module's RETURN documents every field.

No field is named like a dictionary method (`items`, `keys`, `get`), because a template would find the method.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..encoding import OMIT_NONE
from ..engine.model import Node, Task
from ..engine.quorum import QuorumHealth
from ..engine.services.activity import Activity
from ..engine.services.host_storage import HostStorage
from ..engine.services.placement import SchedulerNode
from ..engine.services.storage import AnonymousVolume
from ..engine.services.task_problems import TaskProblem
from ..state.network_settings import NetworkSettings
from ..state.origin_record import StateOrigin
from ..workloads.workload import Workloads, without_secrets
from .data_info import DataInfo
from .engine_setup import EngineSetup, EngineUse
from .overlay import OverlayInfo

#: What the swarm uses a port for.
CLUSTER = "cluster"
GOSSIP = "gossip"
OVERLAY = "overlay"
#: The only one of the three that cannot be configured.
GOSSIP_PORT = 7946
#: The processes of an engine that can hang.
CONTAINERD = "containerd"
DOCKERD = "dockerd"


@dataclasses.dataclass(frozen=True)
class RemoteManager:
    id: str
    address: str  #: IP:port


@dataclasses.dataclass(frozen=True)
class OwnNode:
    """What an engine reports about its own node. Values are None while the engine is down."""

    id: str | None = None
    address: str | None = None
    hostname: str | None = None
    is_manager: bool | None = None
    local_node_state: str | None = None
    is_leader: bool | None = None
    error: str = ""
    remote_managers: list[RemoteManager] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class EngineInfo:
    """Facts about the engine. Values are None while the engine is down."""

    version: str | None = None
    api_version: str | None = None
    root_dir: str | None = None
    hostname: str | None = None
    active_units: list[str] = dataclasses.field(default_factory=list)  #: only while it is down
    unused_image_store: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: one that has images
    hung_process: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: CONTAINERD or DOCKERD


@dataclasses.dataclass(frozen=True)
class ExternalCA:
    protocol: str | None
    url: str | None


@dataclasses.dataclass(frozen=True)
class ClusterSpec:
    labels: dict[str, str]
    task_history_limit: int | None
    raft: dict[str, t.Any]  #: as in the Engine API
    dispatcher: dict[str, t.Any]  #: as in the Engine API
    node_certificate_expiry: int | None
    external_cas: list[ExternalCA]


@dataclasses.dataclass(frozen=True)
class ClusterInfo:
    id: str
    autolock: bool
    root_rotation_in_progress: bool
    join_tokens_name_root_ca: bool
    node_certificate_expiry: int  #: nanoseconds
    created: str
    data_path_port: int
    default_address_pool: list[str]
    subnet_size: int
    spec: ClusterSpec
    root_ca_sha256: str | None
    root_ca_issued: str | None
    root_ca_expires: str | None


@dataclasses.dataclass(frozen=True)
class ManagerInfo:
    id: str
    hostname: str
    state: str
    address: str  #: IP:port
    reachability: str
    leader: bool

    @classmethod
    def among(cls, nodes: t.Iterable[Node]) -> list[ManagerInfo]:
        """Describe the nodes that are members of the quorum."""
        managers = []
        for node in nodes:
            if status := node.manager:
                managers.append(
                    cls(node.id, node.hostname, node.state, status.address, status.reachability, status.leader)
                )
        return managers


@dataclasses.dataclass(frozen=True)
class ServiceInfo:
    id: str
    name: str
    mode: str
    desired: int | None
    running: int | None
    start_first: bool

    @property
    def is_job(self) -> bool:
        return self.mode.endswith("_job")


@dataclasses.dataclass(frozen=True)
class ObjectInfo:
    """A secret or a config, without its content."""

    id: str
    name: str
    version: int | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class NetworkInfo:
    id: str
    name: str
    encrypted: bool
    version: int | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    ingress: bool | None = None  #: None in a result of an older release
    subnets: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class TaskCount:
    node_id: str
    running: int


@dataclasses.dataclass(frozen=True)
class WorkloadInfo:
    services: list[dict[str, t.Any]]  #: as in the Engine API, without anything that may be secret
    tasks: list[Task]
    nodes: list[SchedulerNode]
    containers: list[str]
    shared: list[str]
    activities: dict[str, Activity] = dataclasses.field(default_factory=dict)  #: by service ID
    jobs: list[str] = dataclasses.field(default_factory=list)  #: IDs of the services whose tasks are meant to end
    anchors: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: see Workloads.anchors_of()
    abandoned: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: see Workloads.abandoned_on()
    possibly_finished: list[str] = dataclasses.field(default_factory=list)  #: see Workloads.may_have_finished()
    anonymous_volumes: list[AnonymousVolume] = dataclasses.field(default_factory=list)

    @classmethod
    def of(cls, workloads: Workloads, containers: t.Iterable[str] = (), shared: t.Iterable[str] = ()) -> WorkloadInfo:
        """Describe workloads without ended tasks, and without anything that may be secret."""
        anchors = {}
        abandoned = {}
        for service in workloads.services:
            if anchor_nodes := workloads.anchors_of(service):
                anchors[service["ID"]] = list(anchor_nodes)
            if abandoned_nodes := workloads.abandoned_on(service):
                abandoned[service["ID"]] = list(abandoned_nodes)
        return cls(
            services=[without_secrets(service) for service in workloads.services],
            tasks=[dataclasses.replace(task, error="") for tasks in workloads.active_tasks.values() for task in tasks],
            nodes=list(workloads.places),
            containers=list(containers),
            shared=list(shared),
            activities={service["ID"]: workloads.activity(service) for service in workloads.services},
            jobs=[service["ID"] for service in workloads.services if workloads.runs_to_completion(service)],
            anchors=anchors,
            abandoned=abandoned,
            possibly_finished=[service["ID"] for service in workloads.services if workloads.may_have_finished(service)],
        )


@dataclasses.dataclass(frozen=True)
class PublishedPort:
    service_id: str
    port: int
    protocol: str
    mode: str  #: ingress or host


@dataclasses.dataclass(frozen=True)
class LocalNetwork:
    """A network of one engine, such as a bridge."""

    name: str
    subnets: list[str]


@dataclasses.dataclass(frozen=True)
class ApplicationsInfo:
    """What runs on a host. The fields from history on describe the swarm, and only a manager fills them."""

    storage: HostStorage
    local_tasks: list[str]  #: IDs of the tasks whose containers run here
    listening: list[str] | None  #: such as 8080/tcp; None if unknown
    local_networks: list[LocalNetwork] = dataclasses.field(default_factory=list)
    engine_started: str = ""  #: a time that changes with each start of the engine; empty if unknown
    #: By the ID of a local task, the ports that its container was created to publish, such as 80/tcp.
    container_ports: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    history: list[Task] = dataclasses.field(default_factory=list)
    running: list[str] = dataclasses.field(default_factory=list)  #: task IDs
    on_probation: list[str] = dataclasses.field(default_factory=list)  #: IDs of running tasks that have just started
    plugins: list[str] = dataclasses.field(default_factory=list)  #: IDs of the services that have no containers
    published: list[PublishedPort] = dataclasses.field(default_factory=list)
    #: By service ID, the container ports that all its tasks should publish in host mode.
    host_mode_ports: dict[str, list[str]] = dataclasses.field(default_factory=dict)


#: The kinds of StartProblem.
CONFIGURATION = "configuration"
ADDRESS = "address"
STATE = "state"
CERTIFICATE = "certificate"
RAFT_STORE = "raft"


@dataclasses.dataclass(frozen=True)
class StartProblem:
    """One reason why the engine would not start, or would start without its swarm."""

    kind: str
    message: str
    remedy: str


@dataclasses.dataclass(frozen=True)
class RaftInfo:
    term: int
    commit_index: int
    last_index: int
    snapshot_index: int
    node_id: str


@dataclasses.dataclass(frozen=True)
class UnfinishedRejoin:
    """The node that a host was before it left its swarm."""

    cluster_id: str
    node_id: str
    network: NetworkSettings


@dataclasses.dataclass(frozen=True)
class StateDirectoryInfo:
    path: str = ""
    exists: bool = False
    size: int | None = None
    free: int | None = None
    snapshot_size: int | None = None
    certificate_valid_from: str | None = None
    certificate_expires: str | None = None
    root_ca_sha256: str | None = None
    key: str = ""
    kek_version: int | None = None
    raft: RaftInfo | None = None
    node_id: str | None = None
    cluster_id: str | None = None
    role: str | None = None
    address: str | None = None
    network: NetworkSettings = dataclasses.field(default_factory=NetworkSettings)
    managers: list[RemoteManager] = dataclasses.field(default_factory=list)
    rejoin: UnfinishedRejoin | None = None
    problems: list[str] = dataclasses.field(default_factory=list)
    free_inodes: int | None = None  #: None if the file system has no such limit
    #: The directory of the images, if that is on another file system.
    image_store: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    image_store_free: int | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    root_ca_expires: str | None = None
    join_address: str = ""
    origin: StateOrigin | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class AddressInfo:
    address: str
    prefix: int
    interface: str
    kind: str


@dataclasses.dataclass(frozen=True)
class EngineRelease:
    version: str
    packages: list[str]


@dataclasses.dataclass(frozen=True)
class PackageInfo:
    manager: str
    names: list[str]
    installed: EngineRelease | None
    available: list[EngineRelease]
    held: list[str]
    upgrades: list[str]


@dataclasses.dataclass(frozen=True)
class PortProbe:
    """An attempt to reach another node."""

    purpose: str  #: CLUSTER, GOSSIP or OVERLAY
    protocol: str
    address: str
    port: int | None  #: None for OVERLAY, whose port only the managers know
    error: str  #: empty if the node answered


@dataclasses.dataclass(frozen=True)
class PortsInfo:
    probes: list[PortProbe]
    gossip_peers: list[str] | None = None  #: only on a manager, because the list grows with the swarm
    gossip_seconds: int | None = None  #: since this node joined the ingress network
    replaced_sessions: int = 0  #: sessions that another registration of this node ended in the last minute


@dataclasses.dataclass(frozen=True)
class ClockInfo:
    """Seconds since 1970 on the host while the module ran, and on the controller before and after that."""

    started: float
    finished: float
    controller_before: float | None = None
    controller_after: float | None = None


@dataclasses.dataclass(frozen=True)
class Crash:
    """A task's container that has exited with an error, or after a failed health check, within the last hour."""

    task: str  #: ID
    started: str
    status: int
    out_of_memory: bool


@dataclasses.dataclass(frozen=True)
class SymptomsInfo:
    """What only a node sees of its tasks."""

    crashes: list[Crash] = dataclasses.field(default_factory=list)
    #: By task ID, its bind mounts over which another file system has been mounted since its start.
    covered_mounts: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    ip_forward: bool | None = None
    engine_disabled: bool = False  #: whether systemd would not start it at boot
    volume_origins: dict[str, str] = dataclasses.field(default_factory=dict)  #: see engine/services/volume_origins.py
    wanted_origins: dict[str, dict[str, str]] = dataclasses.field(default_factory=dict)  #: only on a manager
    #: By service ID, the removed objects that its spec refers to, such as `secret db`. Only on a manager.
    missing_references: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    #: By service name, since when this host owes one of its tasks the command `after`.
    owed_hooks: dict[str, str] = dataclasses.field(default_factory=dict)
    #: By task ID, the volumes and bound directories that were deleted since its start.
    deleted_mounts: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    #: By task ID, the container that the engine lists as running, although its process has ended.
    dead_containers: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class HeldArchive:
    path: str
    changed_at: float  #: the file's ctime, in seconds since 1970
    is_of_point: bool = False  #: whether it is the archive of the last recovery point


@dataclasses.dataclass(frozen=True)
class HeldState:
    """The copies of a swarm's state on a host that can be read without a password."""

    archives: list[HeldArchive] = dataclasses.field(default_factory=list)
    set_aside: list[str] = dataclasses.field(default_factory=list)  #: former state directories of a manager


@dataclasses.dataclass(frozen=True)
class SwarmInfo:
    """The facts of one host. A field is None if it was not gathered or could not be read."""

    state: str
    node: OwnNode
    engine: EngineInfo
    cluster: ClusterInfo | None = None
    nodes: list[Node] | None = None
    managers: list[ManagerInfo] | None = None
    quorum: QuorumHealth | None = None
    services: list[ServiceInfo] | None = None
    networks: list[NetworkInfo] | None = None
    secrets: list[ObjectInfo] | None = None
    configs: list[ObjectInfo] | None = None
    tasks: list[TaskCount] | None = None
    containers: list[str] | None = None
    workloads: WorkloadInfo | None = None
    volumes: list[str] | None = None
    storage: HostStorage | None = None
    data: DataInfo | None = None
    start_problems: list[StartProblem] | None = None
    stopped_containers: list[str] | None = None
    state_directory: StateDirectoryInfo | None = None
    addresses: list[AddressInfo] | None = None
    forwarded_addresses: list[str] | None = None
    packages: PackageInfo | None = None
    reboot_required: bool | None = None
    engine_error: str | None = None
    unused_states: list[str] | None = None
    unattached_containers: dict[str, str] | None = None
    task_problems: list[TaskProblem] | None = None
    ports: PortsInfo | None = None
    clock: ClockInfo | None = None
    applications: ApplicationsInfo | None = None
    overlay: OverlayInfo | None = None
    symptoms: SymptomsInfo | None = None
    engine_setup: EngineSetup | None = None
    engine_uses: dict[str, EngineUse] | None = None
    held_state: HeldState | None = None
    unanswered: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: an error for each failed read
    changed: bool = False
