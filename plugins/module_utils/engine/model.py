# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse Engine API responses into plain values. Pure."""

from __future__ import annotations

import dataclasses
import hashlib
import re
import time
import typing as t

from .. import say
from ..address import host_of
from ..encoding import Json
from ..moment import seconds_of
from ..state.inventory import KINDS

#: What `swarm_info` reports as `state`. See LocalState.state for how each is recognised.
STATES = ("daemon_down", "inactive", "pending", "locked", "error", "worker", "quorum_lost", "unsettled", "manager")
#: The label of a task's container that has the ID of the task.
TASK_ID_LABEL = "com.docker.swarm.task.id"


@dataclasses.dataclass(frozen=True)
class LocalState:
    """The engine and its swarm membership, from GET /info (moby api/types/swarm Info)."""

    node_id: str
    node_address: str
    local_node_state: str
    control_available: bool
    error: str
    cluster_id: str
    autolock: bool | None
    remote_managers: tuple[tuple[str, str], ...]
    hostname: str
    engine_version: str
    root_dir: str
    uses_containerd_store: bool = False

    @classmethod
    def from_info(cls, info: Json) -> LocalState:
        swarm: Json = info.get("Swarm") or {}
        cluster: Json = swarm.get("Cluster") or {}
        encryption: Json = (cluster.get("Spec") or {}).get("EncryptionConfig") or {}
        return cls(
            node_id=swarm.get("NodeID") or "",
            node_address=swarm.get("NodeAddr") or "",
            local_node_state=swarm.get("LocalNodeState") or "inactive",
            control_available=bool(swarm.get("ControlAvailable")),
            error=swarm.get("Error") or "",
            cluster_id=cluster.get("ID") or "",
            autolock=bool(encryption.get("AutoLockManagers")) if cluster.get("ID") else None,
            remote_managers=tuple(
                (peer.get("NodeID") or "", peer.get("Addr") or "") for peer in swarm.get("RemoteManagers") or ()
            ),
            hostname=info.get("Name") or "",
            engine_version=info.get("ServerVersion") or "",
            uses_containerd_store="containerd" in dict(info.get("DriverStatus") or ()).get("driver-type", ""),
            root_dir=info.get("DockerRootDir") or "",
        )

    @property
    def state(self) -> str:
        """The engine's swarm state, which is one of STATES.

        ControlAvailable proves nothing (docs/development/swarm_behaviour.md, Loss of the quorum): a manager without a leader
        keeps it, and after a restart without quorum it is also `pending`. The error text tells a lost quorum from an
        election that may still run.
        """
        if self.local_node_state in ("inactive", "locked", "error"):
            return self.local_node_state
        if self.control_available and self.error:
            return "quorum_lost" if "does not have a leader" in self.error else "unsettled"
        if self.local_node_state == "pending":
            return "pending"
        return "manager" if self.control_available else "worker"


@dataclasses.dataclass(frozen=True)
class Manager:
    """The manager part of a node (moby api/types/swarm ManagerStatus)."""

    address: str
    reachability: str
    leader: bool

    @property
    def reachable(self) -> bool:
        return self.reachability == "reachable"


@dataclasses.dataclass(frozen=True)
class Node:
    """A node as the managers see it (moby api/types/swarm Node)."""

    id: str
    hostname: str
    role: str
    availability: str
    state: str
    address: str
    labels: dict[str, str]
    engine_version: str
    manager: Manager | None
    version: int

    @classmethod
    def from_api(cls, node: Json) -> Node:
        spec: Json = node.get("Spec") or {}
        description: Json = node.get("Description") or {}
        status: Json = node.get("Status") or {}
        manager: Json | None = node.get("ManagerStatus")
        return cls(
            id=node["ID"],
            hostname=description.get("Hostname") or "",
            role=spec.get("Role") or "worker",
            availability=spec.get("Availability") or "active",
            state=status.get("State") or "unknown",
            address=status.get("Addr") or "",
            labels=dict(spec.get("Labels") or {}),
            engine_version=(description.get("Engine") or {}).get("EngineVersion") or "",
            manager=Manager(
                address=manager.get("Addr") or "",
                reachability=manager.get("Reachability") or "unknown",
                leader=bool(manager.get("Leader")),
            )
            if manager
            else None,
            version=version_of(node),
        )

    @property
    def name(self) -> str:
        """Host name and ID, for messages: host names need not be unique."""
        return say.node(self.hostname, self.id) if self.hostname else self.id

    @property
    def is_reachable(self) -> bool:
        """Whether the node is a manager that the other managers reach."""
        return self.manager is not None and self.manager.reachable

    @property
    def is_leader(self) -> bool:
        return self.manager is not None and self.manager.leader

    @property
    def is_back(self) -> bool:
        """Whether the node is ready and, if it has the manager role, reachable."""
        return self.state == "ready" and (self.role != "manager" or self.is_reachable)

    @property
    def places(self) -> set[str]:
        """The addresses under which the managers know this node."""
        return {self.address, host_of(self.manager.address) if self.manager else ""} - {"", "0.0.0.0"}

    @property
    def seat(self) -> str:
        """The key by which votes are counted: the raft address, or the node ID if that is missing or a placeholder."""
        address = self.manager.address if self.manager else ""
        return self.id if host_of(address) in ("", "0.0.0.0", "::") else address


def parse_nodes(entries: t.Sequence[Json]) -> list[Node]:
    """Parse the node list. Of the members that share a raft address, at most one stays reachable.

    Docker calls a member reachable if any manager answers at its address (docs/development/swarm_behaviour.md, Members). The vote goes
    to the member with the best sign of life, or else to the newest. That is a guess until the others are down.
    """
    nodes = [Node.from_api(entry) for entry in entries]
    created = {entry["ID"]: entry.get("CreatedAt") or "" for entry in entries}

    def liveness(node: Node) -> tuple[bool, bool, bool, str]:
        return node.is_leader, node.state == "ready", node.state != "down", created[node.id]

    voters = {node.seat: node.id for node in sorted(nodes, key=liveness) if node.is_reachable}
    for position, node in enumerate(nodes):
        if node.manager and node.is_reachable and voters[node.seat] != node.id:
            manager = dataclasses.replace(node.manager, reachability="unreachable")
            nodes[position] = dataclasses.replace(node, manager=manager)
    return nodes


def version_of(api_object: Json) -> int:
    """Return the version index of an API object; 0 for a network, which has none in the API."""
    return int((api_object.get("Version") or {}).get("Index") or 0)


def seconds_since(timestamp: str) -> int:
    """Return the age of a timestamp of the API (RFC 3339, with nanoseconds and the engine's zone); 0 if it is invalid."""
    seconds = seconds_of(timestamp)
    return int(time.time() - int(seconds)) if seconds else 0


def is_job(spec: Json) -> bool:
    """Whether a service spec describes a replicated or a global job."""
    return any(mode.endswith("Job") for mode in spec.get("Mode") or ())


def reservations_of(template: Json) -> tuple[int, int]:
    """Return the nano-CPUs and bytes of memory that each task reserves."""
    reserved: Json = (template.get("Resources") or {}).get("Reservations") or {}
    return int(reserved.get("NanoCPUs") or 0), int(reserved.get("MemoryBytes") or 0)


@dataclasses.dataclass(frozen=True)
class Task:
    """A task of a service (moby api/types/swarm Task).

    Attributes:
        force_update: The service's ForceUpdate counter when the task was created.
        cpus: Reserved nano-CPUs.
        memory: Reserved bytes.
        since: When it entered its state, by the clock of its node.
        constraints: The service's placement constraints when the task was created.
        has_health_check: Whether its spec has one. Such a task is running only once the check has passed.
    """

    id: str
    service_id: str
    node_id: str
    slot: int
    state: str
    desired: str
    error: str
    created: str
    force_update: int
    cpus: int
    memory: int
    since: str = ""
    is_job: bool = False
    constraints: tuple[str, ...] = ()
    has_health_check: bool = False

    @property
    def position(self) -> tuple[str, int | str]:
        """The key that a task shares with its replacements: its service, and its slot or, in a global service, its node."""
        return self.service_id, self.slot if self.slot or self.is_job else self.node_id  # a job has a slot 0

    def position_in(self, spec: Json) -> tuple[str, int | str]:
        """Return the service and the slot or node of this task, like `position`, but correctly for a global job too.

        Only the service spec distinguishes its tasks from the first task of a replicated job.
        """
        return (self.service_id, self.node_id) if "GlobalJob" in (spec.get("Mode") or ()) else self.position

    @classmethod
    def from_api(cls, task: Json) -> Task:
        status: Json = task.get("Status") or {}
        spec: Json = task.get("Spec") or {}
        cpus, memory = reservations_of(spec)
        return cls(
            id=task["ID"],
            service_id=task.get("ServiceID") or "",
            node_id=task.get("NodeID") or "",
            slot=int(task.get("Slot") or 0),
            state=status.get("State") or "new",
            desired=task.get("DesiredState") or "",
            error=status.get("Err") or "",
            created=task.get("CreatedAt") or "",
            force_update=int(spec.get("ForceUpdate") or 0),
            cpus=cpus,
            memory=memory,
            is_job="JobIteration" in task,
            since=status.get("Timestamp") or "",
            constraints=tuple((spec.get("Placement") or {}).get("Constraints") or ()),
            has_health_check=has_health_check(spec),
        )


def has_health_check(template: Json) -> bool:
    """Whether a task template names a health check. One that only the image has is unknown to the managers."""
    test = ((template.get("ContainerSpec") or {}).get("Healthcheck") or {}).get("Test") or ["NONE"]
    return bool(test[0] != "NONE")


def subnets_of(network: Json) -> list[str]:
    return [pool["Subnet"] for pool in (network.get("IPAM") or {}).get("Config") or () if pool.get("Subnet")]


def is_token_of(root_ca: str, token: str) -> bool:
    """Whether a join token names this root CA, by the SHA-256 of its PEM form (moby/swarmkit ca/certificates.go)."""
    try:
        return int(token.split("-")[-2], 36) == int(hashlib.sha256(root_ca.encode()).hexdigest(), 16)
    except (IndexError, ValueError):
        return False


@dataclasses.dataclass(frozen=True)
class Cluster:
    """The cluster object without join tokens, signing keys and settings (GET /swarm). The root CA is in PEM, the
    validity of node certificates in nanoseconds."""

    id: str
    autolock: bool
    root_ca: str
    root_rotation_in_progress: bool
    join_tokens_name_root_ca: bool
    node_certificate_expiry: int
    usual_autolock: bool | None = None  #: set while the replacement of the raft keys has switched autolock

    @classmethod
    def from_api(cls, swarm: Json) -> Cluster:
        spec: Json = swarm.get("Spec") or {}
        root_ca = (swarm.get("TLSInfo") or {}).get("TrustRoot") or ""
        tokens: Json = swarm.get("JoinTokens") or {}
        return cls(
            id=swarm.get("ID") or "",
            autolock=bool((spec.get("EncryptionConfig") or {}).get("AutoLockManagers")),
            root_ca=root_ca,
            root_rotation_in_progress=bool(swarm.get("RootRotationInProgress")),
            join_tokens_name_root_ca={is_token_of(root_ca, token) for token in tokens.values()} == {True},
            node_certificate_expiry=int((spec.get("CAConfig") or {}).get("NodeCertExpiry") or 90 * 86400 * 10**9),
            usual_autolock=noted_autolock(spec.get("Labels") or {}),
        )


def item_of(api_object: Json) -> dict[str, t.Any]:
    """Return the manifest entry of a service, network, secret or config: ID, name and version, never content."""
    version = version_of(api_object)
    name = (api_object.get("Spec") or api_object).get("Name") or ""
    return {
        "id": api_object.get("ID") or api_object.get("Id") or "",
        "name": name,
        **({"version": version} if version else {}),
    }


def inventory_of(nodes: t.Iterable[Node], **api_objects: t.Iterable[Json]) -> dict[str, list[dict[str, t.Any]]]:
    """List the objects of a swarm in manifest format, each kind sorted by ID.

    Args:
        nodes: Its nodes.
        api_objects: The API's list of each other kind. Networks of other scopes than swarm are left out.
    """
    inventory = {}
    for kind, found in api_objects.items():
        if kind == "networks":
            found = [network for network in found if network.get("Scope") == "swarm"]
        inventory[kind] = [item_of(api_object) for api_object in found]
    inventory["nodes"] = [
        {
            "id": node.id,
            "hostname": node.hostname,
            "role": node.role,
            "address": host_of(node.manager.address) if node.manager else node.address,
            "version": node.version,
        }
        for node in nodes
    ]
    return {kind: sorted(inventory[kind], key=lambda entry: entry["id"]) for kind in KINDS}


def inventory_difference(
    before: t.Mapping[str, t.Sequence[t.Mapping[str, t.Any]]], after: t.Mapping[str, t.Sequence[t.Mapping[str, t.Any]]]
) -> dict[str, dict[str, list[dict[str, t.Any]]]]:
    """Compare two inventories by ID and version.

    Returns: for each kind that differs, `missing` (in before only), `added` (in after only) and `older`, what has a
    lower version in after than in before: changes to it were lost. Empty when equal.
    """
    difference = {}
    for kind in KINDS:
        old = {entry["id"]: dict(entry) for entry in before.get(kind) or ()}
        new = {entry["id"]: dict(entry) for entry in after.get(kind) or ()}
        found = {
            "missing": [old[key] for key in sorted(old.keys() - new.keys())],
            "added": [new[key] for key in sorted(new.keys() - old.keys())],
            "older": [
                new[key]
                for key in sorted(old.keys() & new.keys())
                if "version" in new[key] and new[key]["version"] < old[key].get("version", 0)
            ],
        }
        if any(found.values()):
            difference[kind] = found
    return difference


def version_tuple(version: str) -> tuple[int, ...]:
    """Turn an engine version such as `20.10.24+dfsg1` into numbers that compare (20, 10, 24)."""
    return tuple(int(number) for number in re.split(r"[^0-9.]", version)[0].split(".") if number)


def is_version(version: str, wanted: str) -> bool:
    """Whether a version matches the wanted one, which may be a prefix such as 28.5."""
    numbers = version_tuple(wanted)
    return version_tuple(version)[: len(numbers)] == numbers


def find_nodes(nodes: t.Collection[Node], wanted: str) -> list[Node]:
    """Return the node with this ID, or else all nodes with this host name."""
    by_id = [node for node in nodes if node.id == wanted]
    return by_id or [node for node in nodes if node.hostname == wanted]


def replicas_of(spec: Json) -> int:
    return int((spec["Mode"].get("Replicated") or {}).get("Replicas") or 0)


#: The label of the swarm that records the settings which a run has changed temporarily.
SETTINGS_NOTE = "quorate.swarm.usual_settings"
#: The label of the swarm that records autolock as `true` or `false` while the raft keys are replaced. It is no part of
#: SETTINGS_NOTE, because only a run with the escrow may switch autolock on again.
AUTOLOCK_NOTE = "quorate.swarm.usual_autolock"


def noted_autolock(labels: t.Mapping[str, str]) -> bool | None:
    """Return the usual autolock setting that a swarm's labels note during a temporary change; None without such a note."""
    return labels[AUTOLOCK_NOTE] != "false" if AUTOLOCK_NOTE in labels else None
