# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the content of a raft store, and compare it with a manifest or the Engine API. Pure."""

from __future__ import annotations

import typing as t

from .. import say
from ..address import host_of
from ..errors import BadArchive

if t.TYPE_CHECKING:  # every module imports this file, and few need the raft readers
    from ..raft.store import RaftContents, RaftPosition

#: The kinds of objects in an inventory.
KINDS = ("nodes", "services", "networks", "secrets", "configs")

ObjectsByKind = t.Mapping[str, t.Sequence[t.Mapping[str, t.Any]]]

_POSITION = {
    "term": "the raft term",
    "commit_index": "the commit index",
    "last_index": "the last entry",
    "snapshot_index": "the snapshot",
}


def position_facts(position: RaftPosition) -> dict[str, int]:
    """Return a raft position in manifest format."""
    return {name: getattr(position, name) for name in _POSITION}


def inventory_of_store(contents: RaftContents, *, sizes: bool = False) -> dict[str, list[dict[str, t.Any]]]:
    """List the objects in a raft store in manifest format, each kind sorted by ID.

    `sizes` adds the size of each secret and config. `volumes` is present only if the swarm has cluster (CSI) volumes.
    """
    addresses = {member.node_id: host_of(member.address) for member in contents.members}
    inventory: dict[str, list[dict[str, t.Any]]] = {kind: [] for kind in KINDS}
    if any(contents.of_kind("volumes")):
        inventory["volumes"] = []
    for kind, entries in inventory.items():
        for found in contents.of_kind(kind):
            entry: dict[str, t.Any] = {"id": found.id, "version": found.version}
            if kind == "nodes":
                address = addresses.get(found.id, found.facts["address"])
                entry.update(hostname=found.name, role=found.facts["role"], address=address)
            else:
                entry["name"] = found.name
            if sizes and "size" in found.facts:
                entry["size"] = found.facts["size"]
            entries.append(entry)
    return inventory


def uncommitted_facts(contents: RaftContents) -> list[dict[str, t.Any]]:
    """Return the changes that a forced new cluster would lose."""
    return [
        {
            "action": change.action,
            "kind": change.object.kind,
            "id": change.object.id,
            "name": change.object.name,
            "version": change.object.version,
        }
        for change in contents.uncommitted
    ]


def problems_of(contents: RaftContents, before: ObjectsByKind, after: ObjectsByKind | None) -> list[str]:
    """List how a copied raft store disagrees with the swarm's inventories from before and after the copy.

    What was there before and after has to be in the copy, in a version between the two. What came or went meanwhile may
    be in it or not. `after` is None when the API could not be asked.
    """
    problems = []
    inventory = inventory_of_store(contents)
    for kind in KINDS:
        copied = {entry["id"]: entry["version"] for entry in inventory[kind]}
        later = {entry["id"]: entry.get("version") for entry in (before if after is None else after)[kind]}
        for entry in before[kind]:
            name = " ".join(filter(None, (kind[:-1], entry.get("name"), f"({entry['id']})")))
            name = "node " + say.node(entry["hostname"], entry["id"]) if entry.get("hostname") else name
            version = copied.get(entry["id"])
            least = entry.get("version", 0)
            most = later.get(entry["id"])
            if entry["id"] in later and version is None:
                problems.append(say.text("the {} is missing", name))
            elif entry["id"] in later and (
                version < least or (after is not None and most is not None and version > most)
            ):
                problems.append(say.text("the {} has version {} instead of {}", name, version, most or least))
    return problems


def manifest_problems(manifest: t.Mapping[str, t.Any], contents: RaftContents) -> list[str]:
    """List how a raft store differs from its manifest.

    Only this check detects a log whose tail was zeroed from a frame boundary, because it parses as a shorter log.
    """
    position = position_facts(contents.position)
    recorded = manifest["raft"]
    inventory = manifest["inventory"]
    problems = [
        f"{text} is {position[name]}, but the manifest records {recorded[name]}"
        for name, text in _POSITION.items()
        if position[name] != recorded[name]
    ]
    stored_volumes = {volume.id for volume in contents.of_kind("volumes")}
    problems += [
        f"the cluster volume {entry.get('name')} ({entry['id']}) is missing"
        for entry in inventory.get("volumes", ())
        if entry["id"] not in stored_volumes
    ]
    return problems + problems_of(contents, inventory, inventory)


def require_manifest(manifest: t.Mapping[str, t.Any], contents: RaftContents, *, attempted: str) -> None:
    """Raise BadArchive, listing every difference, unless a raft store matches its manifest."""
    problems = manifest_problems(manifest, contents)
    if problems:
        cause = "its raft store does not match its manifest: " + say.join("; ", problems)
        raise BadArchive(attempted, cause, "A part of it was lost or replaced; use another archive", problems=problems)
