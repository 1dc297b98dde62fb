# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifest of an archive in a module's result (docs/reference/archive_format.md).

archive/manifest.py validates a manifest when it is read from an archive. These types reject nothing that it accepts.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..encoding import OMIT_NONE

T = t.TypeVar("T")
Document = t.Mapping[str, t.Any]


def _optional(document: Document, key: str, kind: type[T]) -> T | None:
    """Read a field that the schema does not constrain. A value of another type counts as absent."""
    value = document.get(key)
    return value if isinstance(value, kind) else None


@dataclasses.dataclass(frozen=True)
class InventoryItem:
    """A node, service, network, secret, config or cluster volume. The schema guarantees only its ID."""

    id: str
    version: int | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    name: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: not for nodes
    hostname: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: nodes only
    role: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: nodes only
    address: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: nodes only
    size: int | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: bytes of a secret or config

    @classmethod
    def from_json(cls, item: Document) -> InventoryItem:
        return cls(
            id=item.get("id", ""),
            version=_optional(item, "version", int),
            name=_optional(item, "name", str),
            hostname=_optional(item, "hostname", str),
            role=_optional(item, "role", str),
            address=_optional(item, "address", str),
            size=_optional(item, "size", int),
        )


@dataclasses.dataclass(frozen=True)
class SwarmObjects:
    """The objects of a swarm."""

    nodes: list[InventoryItem]
    services: list[InventoryItem]
    networks: list[InventoryItem]
    secrets: list[InventoryItem]
    configs: list[InventoryItem]
    #: Present only if the swarm has cluster (CSI) volumes.
    volumes: list[InventoryItem] | None = dataclasses.field(default=None, metadata=OMIT_NONE)

    @classmethod
    def from_json(cls, inventory: Document) -> SwarmObjects:
        def items(kind: str) -> list[InventoryItem]:
            return [InventoryItem.from_json(item) for item in inventory.get(kind, ())]

        volumes = items("volumes") if "volumes" in inventory else None
        return cls(items("nodes"), items("services"), items("networks"), items("secrets"), items("configs"), volumes)


@dataclasses.dataclass(frozen=True)
class ArchivedCluster:
    id: str = ""
    root_ca_sha256: str | None = None
    root_ca_expires: str | None = None


@dataclasses.dataclass(frozen=True)
class ArchivedNode:
    """The manager that was backed up."""

    id: str = ""
    hostname: str = ""
    address: str | None = None
    advertise_address: str | None = None
    certificate_expires: str | None = None


@dataclasses.dataclass(frozen=True)
class ArchivedEngine:
    version: str = ""


@dataclasses.dataclass(frozen=True)
class ArchivedRaft:
    term: int = 0
    commit_index: int = 0
    last_index: int = 0
    snapshot_index: int = 0
    since: str | None = None  #: the earliest point in time that can be restored


def _section(kind: type[T], document: Document | None) -> T:
    """Build a flat section of the manifest, such as ArchivedNode, from the keys that its class knows."""
    names = {field.name for field in dataclasses.fields(t.cast(t.Any, kind))}
    return kind(**{key: value for key, value in (document or {}).items() if key in names})


@dataclasses.dataclass(frozen=True)
class Manifest:
    """A read-only view of a manifest. Build it with from_json().

    It is encoded as the original document, so keys that this version does not know are kept.
    """

    created: str  #: ISO 8601 in UTC; empty if the manifest was derived from a hand-made backup
    method: str | None
    cluster: ArchivedCluster
    node: ArchivedNode
    engine: ArchivedEngine
    autolock: bool
    unlock_key_fingerprint: str | None
    raft: ArchivedRaft
    inventory: SwarmObjects
    document: Document = dataclasses.field(repr=False)

    @classmethod
    def from_json(cls, document: Document) -> Manifest:
        return cls(
            created=document.get("created") or "",
            method=document.get("method"),
            cluster=_section(ArchivedCluster, document.get("cluster")),
            node=_section(ArchivedNode, document.get("node")),
            engine=_section(ArchivedEngine, document.get("engine")),
            autolock=bool(document.get("autolock")),
            unlock_key_fingerprint=document.get("unlock_key_fingerprint"),
            raft=_section(ArchivedRaft, document.get("raft")),
            inventory=SwarmObjects.from_json(document.get("inventory") or {}),
            document=document,
        )

    @classmethod
    def without_files(cls, document: Document) -> Manifest:
        """Return a manifest without its list of files."""
        return cls.from_json({key: value for key, value in document.items() if key != "files"})

    def to_json(self) -> dict[str, t.Any]:
        return dict(self.document)
