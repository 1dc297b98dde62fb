# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build log entries that change the objects of a swarm in ways that the Engine API does not offer. Pure.

Field numbers are those of moby/swarmkit api/raft.proto, api/objects.proto, api/specs.proto and api/types.proto.
"""

from __future__ import annotations

import hashlib
import secrets
import string
import typing as t

from ..encoding import Json
from .protobuf import Region, message

#: Kinds of a StoreAction.
_CREATE = 1
_UPDATE = 2
_REMOVE = 3
#: The field of a StoreAction for each kind of object.
_NODE = 2
_SERVICE = 3
_TASK = 4
_CLUSTER = 6
#: A state of a service's update.
_UPDATE_PAUSED = 2
#: States of a task.
_READY = 384
_RUNNING = 512
_COMPLETE = 576
#: A publish mode of a port.
_HOST_MODE = 1
#: The ID of our requests. Those of an engine contain its member ID and the time (manager/state/raft/raft.go, reqIDGen).
_REQUEST_ID = 1
_BASE36 = string.digits + string.ascii_lowercase


def changed_spec(service: Region, *, labels: t.Mapping[str, str], placement: Json) -> bytes:
    """Return the spec of a service with other labels and another placement."""
    spec = service.part(3)
    return spec.replaced({1: [_labelled(spec.part(1), labels)], 2: [_placed(spec.part(2), placement)]})


def _labelled(annotations: Region, labels: t.Mapping[str, str]) -> bytes:
    pairs = [message((1, name.encode()), (2, value.encode())) for name, value in labels.items()]
    return annotations.replaced({2: pairs})


def with_spec(service: Region, spec: bytes) -> bytes:
    """Return a service with another spec. The spec has no version, so Swarm compares it with the spec of each task."""
    return service.replaced({3: [spec], 10: []})


def renamed_node(node: Region, hostname: str) -> bytes:
    return node.replaced({4: [node.part(4).replaced({1: [hostname.encode()]})]})


def update_service(service: bytes) -> bytes:
    return _entry(_UPDATE, _SERVICE, service)


def update_node(node: bytes) -> bytes:
    return _entry(_UPDATE, _NODE, node)


def label_node(node: Region, labels: t.Mapping[str, str]) -> bytes:
    """Build the log entry that gives a node other labels."""
    spec = node.part(3)
    return update_node(node.replaced({3: [spec.replaced({1: [_labelled(spec.part(1), labels)]})]}))


def revoke(cluster: Region, *, join_tokens: bool, node_ids: t.Iterable[str]) -> bytes:
    """Build the log entry that blacklists the certificates of nodes, without expiry, and optionally replaces both join tokens."""
    barred = [message((1, node_id.encode()), (2, b"")) for node_id in node_ids]
    changes = {8: [*(entry.octets() for entry in cluster.parts(8)), *barred]}
    if join_tokens:
        root_ca = cluster.part(4)
        tokens = message(*((role, _with_new_secret(root_ca.part(4).part(role).text()).encode()) for role in (1, 2)))
        changes[4] = [root_ca.replaced({4: [tokens]})]
    return _entry(_UPDATE, _CLUSTER, cluster.replaced(changes))


def _with_new_secret(token: str) -> str:
    """Replace the secret at the end of a join token: 128 random bits, as 25 digits in base 36 (ca/config.go, GenerateJoinToken())."""
    return f"{token.rpartition('-')[0]}-{_in_base36(secrets.randbits(128), 25)}"


def _in_base36(number: int, digits: int) -> str:
    return "".join(_BASE36[number // 36**place % 36] for place in reversed(range(digits)))


def change_heartbeat(cluster: Region, *, seconds: int, labels: t.Mapping[str, str]) -> bytes:
    """Build the log entry that sets the swarm's heartbeat period and labels."""
    spec = cluster.part(3)
    dispatcher = spec.part(5).replaced({1: [message((1, seconds))]})
    changed = spec.replaced({1: [_labelled(spec.part(1), labels)], 5: [dispatcher]})
    return _entry(_UPDATE, _CLUSTER, cluster.replaced({3: [changed]}))


def replace_root_certificate(cluster: Region, pem: bytes) -> bytes:
    """Build the log entry that gives the root CA another certificate for the same key. The join tokens have its digest, and change too."""
    root_ca = cluster.part(4)
    digest = hashlib.sha256(pem).hexdigest()
    tokens = message(*((role, _token_for(root_ca.part(4).part(role).text(), digest).encode()) for role in (1, 2)))
    changed = root_ca.replaced({2: [pem], 3: [f"sha256:{digest}".encode()], 4: [tokens]})
    return _entry(_UPDATE, _CLUSTER, cluster.replaced({4: [changed]}))


def _token_for(token: str, digest: str) -> str:
    """Replace the digest in a join token PREFIX-DIGEST-SECRET. It has a fixed length in base 36 (ca/config.go, GenerateJoinToken())."""
    prefix, former, secret = token.rsplit("-", 2)
    return f"{prefix}-{_in_base36(int(digest, 16), len(former))}-{secret}"


def pause_service(service: Region, spec: bytes, *, previous: bytes | None, reason: str, now: int) -> bytes:
    """Build the log entry that gives a service a spec without a version, and marks its update as paused.

    Until the next update, Swarm then leaves its tasks alone even if they differ from the spec or share a slot
    (manager/orchestrator/update/updater.go). `previous` is what a rollback returns to; None leaves that as it is.
    """
    status = message((1, _UPDATE_PAUSED), (2, message((1, now))), (4, reason.encode()))
    changes = {3: [spec], 5: [status], 10: []}
    if previous is not None:
        changes.update({6: [previous], 11: [version.octets() for version in service.parts(10)]})
    return _entry(_UPDATE, _SERVICE, service.replaced(changes))


def create_task(
    service: Region,
    cluster: Region,
    *,
    task_id: str,
    slot: int,
    labels: t.Mapping[str, str],
    placement: Json,
    now: int,
    is_delayed: bool = False,
) -> bytes:
    """Build the log entry that creates a task as manager/orchestrator/task.go does, but with a placement of its own.

    `labels` are those of the service without an earlier parking or hold; templates can read them.
    The task has no spec version, because the scheduler places all tasks of one version by the rules of one of them.
    A delayed task gets a node, and starts after the restart delay (manager/orchestrator/taskinit).
    """
    spec = service.part(3)
    timestamp = message((1, now))
    log_drivers = [*spec.part(2).parts(6), *cluster.part(3).part(7).parts(1)]  # its own counts even if it is empty
    is_job = 12 in service.last
    desired = _READY if is_delayed else _RUNNING
    task = message(
        (1, task_id.encode()),
        (2, service.part(2).replaced({2: [timestamp], 3: [timestamp]})),
        (3, _placed(spec.part(2), placement)),
        (4, service.part(1).octets()),
        (5, slot),
        (8, _labelled(spec.part(1), labels)),
        (9, message((1, timestamp), (3, b"created"))),
        (10, _COMPLETE if is_job else desired),
        (12, _endpoint(spec)),
    )
    if is_job:
        task += message((16, service.part(12).part(1).octets()))  # the current iteration
    if log_drivers:
        task += message((13, log_drivers[0].octets()))
    return _entry(_CREATE, _TASK, task)


def _endpoint(spec: Region) -> bytes:
    """Build the endpoint of a new task from the spec of its service.

    A starting allocator fills in the endpoint only for tasks with a network (manager/allocator/network.go, allocateTasks).
    The others can have only ports in host mode, which need no allocation. The service's own endpoint may lag behind its spec.
    """
    fields = [(1, endpoint_spec.octets()) for endpoint_spec in spec.parts(8)]
    fields += [(2, port.octets()) for port in spec.part(8).parts(2) if port.integer(5) == _HOST_MODE]
    return message(*fields)


def align_task(task: Region, service: Region) -> bytes:
    """Build the log entry that gives a task its service's placement. Swarm replaces an ended task that differs once its node is gone."""
    placement = [part.octets() for part in service.part(3).part(2).parts(5)]
    return _entry(_UPDATE, _TASK, task.replaced({3: [task.part(3).replaced({5: placement})]}))


def remove_task(task: Region) -> bytes:
    return _entry(_REMOVE, _TASK, task.octets())


def is_offline_edit(request: Region) -> bool:
    """Whether the content of a log entry was built here, and not by an engine."""
    return request.integer(1) == _REQUEST_ID


def _placed(task_spec: Region, placement: Json) -> bytes:
    """Return a TaskSpec with the constraints, platforms and replica limit of a placement in the form of the Engine API."""
    platforms = [
        message((1, platform.get("Architecture", "").encode()), (2, platform.get("OS", "").encode()))
        for platform in placement.get("Platforms", ())
    ]
    constraints = [constraint.encode() for constraint in placement.get("Constraints", ())]
    changed = task_spec.part(5).replaced({1: constraints, 3: platforms, 4: [placement.get("MaxReplicas", 0)]})
    return task_spec.replaced({5: [changed]})


def _entry(action: int, kind: int, written: bytes) -> bytes:
    """Build a log entry: InternalRaftRequest{id=1, action=2: StoreAction{action=1}}."""
    return message((1, _REQUEST_ID), (2, message((1, action), (kind, written))))
