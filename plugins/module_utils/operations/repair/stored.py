# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read each part of a state directory on its own, so that one damaged file hides nothing else."""

from __future__ import annotations

import dataclasses
import functools
import typing as t
from pathlib import Path

from ... import say
from ...errors import BadArchive, MissingLibrary, SwarmError
from ...file_names import DOCKER_STATE, KNOWN_MANAGERS, NODE_CERTIFICATE, NODE_KEY, ROOT_CA, SNAPSHOTS, WAL
from ...raft import wal
from ...raft.objects import ClusterObject, StoreObject
from ...raft.salvage import Salvage, salvage
from ...raft.store import RaftMember
from ...state import certificates, node_keys
from ...state.facts import parse_docker_state, parse_known_managers
from ...state.suspension import SUSPENDED

T = t.TypeVar("T")
ATTEMPTED = "repair this node"

_LARGEST = 1 << 20


@dataclasses.dataclass(frozen=True)
class File(t.Generic[T]):
    """A small file of the state directory: its parsed `value`, or else its `problem`."""

    path: Path
    content: bytes = dataclasses.field(default=b"", repr=False)
    value: T | None = dataclasses.field(default=None, repr=False)
    problem: str = ""
    exists: bool = True

    def __str__(self) -> str:
        return say.text("{} {}", self.path, self.problem)


def read_file(path: Path, parse: t.Callable[[bytes], T]) -> File[T]:
    try:
        with open(path, "rb") as file:
            content = file.read(_LARGEST)
    except FileNotFoundError:
        return File(path, problem="is missing", exists=False)
    except PermissionError:
        raise
    except OSError as error:
        return File(path, problem=say.text("cannot be read ({})", say.quoted(error.strerror)))
    try:
        return File(path, content, parse(content))
    except BadArchive as error:
        cause = error.details.get("flaw", error.cause)
        return File(path, content, problem=f"is damaged ({cause})" if content.strip(b"\0\n") else "is empty")


class StoredState:
    """A state directory in any condition. The raft store is read only when it is asked for.

    Raises:
        MissingLibrary: cryptography is not installed.
    """

    def __init__(self, directory: Path, unlock_keys: t.Collection[bytes]) -> None:
        certificates.require_cryptography("diagnose the swarm state")
        self.directory = directory
        self._unlock_keys = unlock_keys
        self.was_decrypted = False  #: whether `saved` has read the raft store
        self.is_suspended = (directory / SUSPENDED).exists() and not (directory / DOCKER_STATE).exists()
        self.docker_state = read_file(
            directory / (SUSPENDED if self.is_suspended else DOCKER_STATE), parse_docker_state
        )
        self.known_managers = read_file(directory / KNOWN_MANAGERS, parse_known_managers)
        self.certificate = read_file(directory / NODE_CERTIFICATE, certificates.describe)
        self.root_ca = read_file(directory / ROOT_CA, certificates.expires)
        self.key = read_file(directory / NODE_KEY, node_keys.parse_node_key)

    @property
    def small_files(self) -> dict[str, File[t.Any]]:
        """The files that a repair can replace, by name."""
        return {
            ROOT_CA: self.root_ca,
            NODE_CERTIFICATE: self.certificate,
            KNOWN_MANAGERS: self.known_managers,
            DOCKER_STATE: self.docker_state,
        }

    @functools.cached_property
    def role(self) -> str:
        """`manager` or `worker`; empty if there is no state, or only that of a join that never succeeded."""
        if self.certificate.value is not None:
            return self.certificate.value.role
        has_store = wal.names(self.directory / WAL) or wal.names(self.directory / SNAPSHOTS)
        if has_store or (self.key.value is not None and self.key.value.has_raft_dek):
            return "manager"
        is_joining = (self.docker_state.value or {}).get("JoinInProgress")
        return "worker" if self.key.exists and not is_joining else ""

    @functools.cached_property
    def unlock_key(self) -> bytes | None:
        """The key that opens the node key; None if that is not sealed. Raises WrongKey."""
        if self.key.value is None:
            return None
        return node_keys.fitting_key(self.key.value, self._unlock_keys, attempted=f"open {self.key.path}")

    @functools.cached_property
    def public_key(self) -> bytes | None:
        """The public half of the node key; None if the file is unusable. Raises WrongKey."""
        if self.key.value is None or (self.role == "manager" and not self.key.value.has_raft_dek):
            return None
        try:
            return node_keys.public_key(self.key.value, self.unlock_key)
        except BadArchive:
            return None

    @property
    def can_decrypt(self) -> bool:
        """Whether there is an intact node key, and its unlock key if it needs one."""
        try:
            return self.public_key is not None
        except MissingLibrary:
            raise
        except SwarmError:
            return False

    @functools.cached_property
    def saved(self) -> Salvage:
        """The salvageable part of the raft store. Requires `can_decrypt`."""
        keys = node_keys.raft_keys(t.cast(node_keys.NodeKey, self.key.value), self.unlock_key)
        salvaged = salvage(self.directory, keys)
        self.was_decrypted = True
        return salvaged

    @property
    def cluster_object(self) -> StoreObject | None:
        return next(iter(self.saved.swarm.of_kind("clusters")), None)

    @property
    def cluster(self) -> ClusterObject:
        """The settings in the cluster object. Requires `cluster_object`."""
        return t.cast(ClusterObject, t.cast(StoreObject, self.cluster_object).cluster)

    @functools.cached_property
    def member(self) -> RaftMember | None:
        """This manager's raft member in the salvaged store; None if it is not a member there."""
        saved = self.saved
        certificate = self.certificate.value
        if saved.owner is not None:
            return saved.swarm.members.get(saved.owner.raft_id)
        members = list(saved.swarm.members.values())
        if certificate is not None:
            members = [member for member in members if member.node_id == certificate.node_id]
        return members[0] if len(members) == 1 else None

    @functools.cached_property
    def managers(self) -> dict[str, str]:
        """The raft address of each manager by node ID, including those that the lost entries may have added."""
        saved = self.saved
        added = {member.node_id: member.address for member in saved.later_members}
        lost = {} if saved.is_lossless else {**dict(self.known_managers.value or ()), **added}
        return {**lost, **{member.node_id: member.address for member in saved.swarm.members.values()}}
