# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a swarm in the raft store, and what a log entry changes in them. Pure.

Two messages carry them, with different field numbers: a snapshot has all objects, and a log entry the whole new object
of each change (moby/swarmkit api/snapshot.proto, api/raft.proto, api/objects.proto). Of an object, its ID, name,
version and a few facts are read. The payload of a secret or config is skipped, and only its length is reported.
"""

from __future__ import annotations

import dataclasses
import hmac
import typing as t

from ..moment import moment_text
from .protobuf import ProtobufError, Region, message

#: Field numbers in StoreSnapshot and StoreAction.
_IN_SNAPSHOT = dict(
    enumerate("nodes services networks tasks clusters secrets resources extensions configs volumes".split(), 1)
)
_IN_ACTION = dict(
    enumerate("nodes services tasks networks clusters secrets resources extensions configs volumes".split(), 2)
)
_ACTIONS = {1: "create", 2: "update", 3: "remove"}
_ROLES = {0: "worker", 1: "manager"}
_PREDEFINED = "com.docker.swarm.predefined"
_END_OF_YEAR_9999 = 253_402_300_799
_UNLOCK_KEYS = b"swarm-manager"


@dataclasses.dataclass(frozen=True)
class ClusterObject:
    """The cluster object. Its repr() omits the secrets.

    Attributes:
        autolock: Whether managers seal their keys.
        root_ca_certificate: PEM, the root CA certificate.
        root_ca_key: PEM, its private key; empty when an external CA signs.
        unlock_keys: The unlock key, 32 bytes; none without autolock.
        fips: Whether it was made by a FIPS build of the engine.
        force_rotate: `Spec.CAConfig.ForceRotate`, a counter. Swarm rotates the root CA whenever it changes.
        join_tokens: The join token of each role.
        certificate_lifetime: Seconds for which a node certificate is valid; 0 for Swarm's default.
    """

    autolock: bool
    root_ca_certificate: bytes
    root_ca_key: bytes = dataclasses.field(repr=False)
    unlock_keys: tuple[bytes, ...] = dataclasses.field(repr=False)
    fips: bool
    force_rotate: int = 0
    join_tokens: t.Mapping[str, str] = dataclasses.field(default_factory=dict, repr=False)
    certificate_lifetime: int = 0

    def is_unlocked_by(self, key: bytes) -> bool:
        """Whether `key` is the swarm's unlock key as of the end of the log."""
        return any(hmac.compare_digest(key, own) for own in self.unlock_keys)


@dataclasses.dataclass(frozen=True)
class StoreObject:
    """One object of the swarm.

    Attributes:
        kind: `nodes`, `services`, `networks`, `tasks`, `clusters`, `secrets`, `configs` and so on.
        id: Its ID.
        name: Its name; the host name of a node.
        version: Its version index, as `Version.Index` of the Engine API.
        facts: Further attributes: `role`, `address` and `engine` (its version) of a node, `size` of the payload of a
            secret or config,
            `predefined` of a network that every swarm has and no API shows.
        cluster: What only the cluster object has.
        certificate: PEM, the certificate that was last issued to a node. The first manager has none until it renews.
    """

    kind: str
    id: str
    name: str
    version: int
    facts: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)
    cluster: ClusterObject | None = None
    certificate: bytes = dataclasses.field(default=b"", repr=False)


@dataclasses.dataclass(frozen=True)
class StoreChange:
    """What a log entry does to one object: `create`, `update` or `remove` it. It holds the new version of the object."""

    action: str
    object: StoreObject


def objects_of(store: Region) -> t.Iterator[StoreObject]:
    """Yield the objects of a StoreSnapshot. Raises ProtobufError for an invalid message."""
    return (_object(kind, message) for kind, message in messages_of(store))


def messages_of(store: Region) -> t.Iterator[tuple[str, Region]]:
    """Yield the kind and message of each object of a StoreSnapshot."""
    return ((_IN_SNAPSHOT[number], _message(value)) for number, value in store.fields() if number in _IN_SNAPSHOT)


def changes_of(request: Region) -> t.Iterator[StoreChange]:
    """Yield the changes of an InternalRaftRequest, the content of a log entry. Raises ProtobufError for an invalid message."""
    return (StoreChange(action, _object(kind, message)) for action, kind, message in actions_of(request))


def actions_of(request: Region) -> t.Iterator[tuple[str, str, Region]]:
    """Yield the action, object kind and object message of each change in an InternalRaftRequest."""
    for action in request.parts(2):
        verb = _ACTIONS.get(action.integer(1))
        for number, value in action.fields():
            if number in _IN_ACTION and verb is not None:
                yield verb, _IN_ACTION[number], _message(value)


def creation(kind: str, written: bytes) -> bytes:
    """Return the InternalRaftRequest that creates an object, given as its message."""
    return _request(1, kind, written)


def removal(kind: str, object_id: str) -> bytes:
    """Return the InternalRaftRequest that removes an object."""
    return _request(3, kind, message((1, object_id.encode())))


def _request(action: int, kind: str, written: bytes) -> bytes:
    number = next(number for number, name in _IN_ACTION.items() if name == kind)
    return message((1, 1), (2, message((1, action), (number, written))))


def _message(value: int | Region) -> Region:
    if isinstance(value, int):
        raise ProtobufError("an object is encoded as a number")
    return value


def _object(kind: str, message: Region) -> StoreObject:
    spec = message.part(3)
    named = {"tasks": 8, "resources": 3, "extensions": 3}.get(kind)
    name = (message.part(named) if named else spec.part(1)).part(1)
    facts: dict[str, t.Any] = {}
    if kind == "nodes":
        name = message.part(4).part(1)
        facts["engine"] = message.part(4).part(4).part(1).text()
        facts["role"] = _ROLES.get(spec.integer(2), "unknown")
        facts["address"] = message.part(5).part(3).text()
    elif kind in ("secrets", "configs"):
        facts["size"] = len(spec.part(2))
    elif kind == "networks":
        facts["predefined"] = any(label.part(1).text() == _PREDEFINED for label in spec.part(1).parts(2))
    return StoreObject(
        kind=kind,
        id=message.part(1).text(),
        name=name.text(),
        version=message.part(2).part(1).integer(1),
        facts=facts,
        cluster=cluster_of(message) if kind == "clusters" else None,
        certificate=message.part(8).part(4).octets() if kind == "nodes" else b"",
    )


def cluster_of(message: Region) -> ClusterObject:
    """Parse the message of the cluster object: autolock, root CA, unlock keys and join tokens."""
    root_ca = message.part(4)
    return ClusterObject(
        autolock=bool(message.part(3).part(8).integer(1)),
        root_ca_key=root_ca.part(1).octets(),
        root_ca_certificate=root_ca.part(2).octets(),
        unlock_keys=tuple(key.part(3).octets() for key in message.parts(9) if key.part(1).octets() == _UNLOCK_KEYS),
        fips=bool(message.integer(10)),
        join_tokens={"worker": root_ca.part(4).part(1).text(), "manager": root_ca.part(4).part(2).text()},
        force_rotate=message.part(3).part(6).integer(5),
        certificate_lifetime=message.part(3).part(6).part(1).integer(1),
    )


def time_of(message: Region) -> str:
    """Return when an object was written: Meta{updated_at=3} in its field 2, a google.protobuf.Timestamp{seconds=1}."""
    seconds = message.part(2).part(3).integer(1)
    if seconds > _END_OF_YEAR_9999:
        raise ProtobufError("a timestamp is out of range")
    return moment_text(seconds) if seconds else ""


def written_at(request: Region) -> str:
    """Return when an entry of the log was written; empty if it only removes objects.

    A removal carries the object unchanged, with the time of its last update (moby/swarmkit manager/state/store/memory.go,
    tx.delete).
    """
    return max((time_of(written) for action, dummy, written in actions_of(request) if action != "remove"), default="")
