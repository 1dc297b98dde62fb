# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check everything about an archive that can be checked without extracting it (docs/reference/archive_format.md)."""

from __future__ import annotations

import dataclasses
import posixpath
import typing as t
from pathlib import Path

from ..file_names import DOCKER_STATE, NO_WAL, REQUIRED, SNAPSHOTS, WAL
from ..host.files import sha256_of
from ..listing import abridged
from .formats import open_reader
from .manifest import MEMBER, STATE
from .manifest_search import ManifestSearch
from .readers.reader import (
    DIRECTORY,
    FILE,
    ONLY_THE_STATE,
    ArchiveMember,
    ArchiveReader,
    escaped,
    is_macos_metadata,
    is_safe_path,
)

_INCOMPLETE = "Do not start an engine on it; use another archive"
_NO_SPECIAL_FILES = "A swarm state directory holds plain files and directories only; do not trust this archive"


@dataclasses.dataclass(frozen=True)
class ArchiveFacts:
    """An archive that was read to its end and found sound.

    Attributes:
        manifest: None for a backup made by hand.
        prefix: Where the state directory lies inside the archive, such as `swarm/`; empty for the top.
        files: Bytes of each file, by its path below the state directory.
        ignored: The files outside the state directory, which are never extracted.
    """

    path: Path
    size: int
    sha256: str
    manifest: dict[str, t.Any] | None
    prefix: str
    files: t.Mapping[str, int]
    ignored: tuple[str, ...] = ()

    @property
    def warnings(self) -> list[str]:
        if not self.ignored:
            return []
        names = abridged(map(escaped, self.ignored))
        return [f"files outside the state directory of {self.path} are ignored: {names}"]


def verify(path: Path, *, allow_missing_manifest: bool = False, room: int | None = None) -> ArchiveFacts:
    """Verify the members and checksums of an archive without extracting it, and return its facts.

    Args:
        path: A tar file, a zip file or a directory.
        allow_missing_manifest: Accept a backup made by hand. The state directory is found by its docker-state.json.
        room: Bytes that the extracted state may take, the free space of the target's file system.

    Raises:
        BadArchive: It is damaged, unsafe, incomplete or too large, has no manifest, or differs from it.
        MissingLibrary: It cannot be decompressed on this host.
    """
    with open_reader(path) as reader:
        search = ManifestSearch(reader)
        members, checksums = _scan(reader, search, room)
        if search.manifest:
            prefix = search.folder + STATE
            del members[search.folder + MEMBER]
        elif allow_missing_manifest:
            prefix = _prefix_of(reader, members)
        else:
            raise search.not_found()
        state = {name: member for name, member in members.items() if name and name.startswith(prefix)}
        _check_members(reader, state)
        files = {name[len(prefix) :]: member.size for name, member in state.items() if member.kind == FILE}
        _check_complete(reader, files)
        if search.manifest:
            listed = {search.folder + name: facts for name, facts in search.manifest["files"].items()}
            _compare(reader, state, checksums, listed)
        _require_room(reader, sum(files.values()), room)
        ignored = tuple(name for name, member in members.items() if name not in state and member.kind != DIRECTORY)
        return ArchiveFacts(path, reader.size, reader.sha256, search.manifest, prefix, files, ignored)


def _scan(
    reader: ArchiveReader, search: ManifestSearch, room: int | None
) -> tuple[dict[str, ArchiveMember], dict[str, str]]:
    """Return the members and the SHA-256 of each file, by name. A lack of room is reported as early as it is known."""
    members: dict[str, ArchiveMember] = {}
    checksums: dict[str, str] = {}
    raft_size = 0
    for member in reader.members():
        name = member.name
        if is_macos_metadata(name):
            continue
        if name in members and not member.kind == members[name].kind == DIRECTORY:
            raise reader.bad_member(name, "occurs twice")
        members[name] = member
        if posixpath.dirname(name).endswith((WAL, SNAPSHOTS)):
            raft_size += member.size
            _require_room(reader, raft_size, room)
        if search.offer(member):
            if search.manifest:
                _require_room(reader, sum(facts["size"] for facts in search.manifest["files"].values()), room)
        elif member.kind == FILE:
            checksums[name] = sha256_of(reader.chunks())
    return members, checksums


def _require_room(reader: ArchiveReader, needed: int, room: int | None) -> None:
    if room is not None and needed > room:
        cause = f"its state needs {needed} bytes, but there is only room for {room}"
        raise reader.bad(cause, "Free space on the file system of the state directory", needed=needed, room=room)


def _prefix_of(reader: ArchiveReader, names: t.Iterable[str]) -> str:
    """Return the path of the state directory in a hand-made backup, which must contain exactly one docker-state.json."""
    found = [name for name in names if posixpath.basename(name) == DOCKER_STATE]
    if not found:
        raise reader.bad(f"it contains no {DOCKER_STATE}, so no swarm state", ONLY_THE_STATE)
    if len(found) > 1:
        cause = f"it holds {len(found)} files {DOCKER_STATE}, so it is not clear which one is the state directory"
        raise reader.bad(cause, ONLY_THE_STATE)
    return found[0][: -len(DOCKER_STATE)]


def _check_members(reader: ArchiveReader, state: t.Mapping[str, ArchiveMember]) -> None:
    """Refuse an archive whose state cannot be extracted as a tree of plain files and directories."""
    for name, member in state.items():
        if member.kind not in (FILE, DIRECTORY):
            raise reader.bad_member(name, f"is {member.kind}", _NO_SPECIAL_FILES)
        if not is_safe_path(name):
            raise reader.unsafe_path(name)
        parent = name
        while parent := posixpath.dirname(parent):
            if parent in state and state[parent].kind == FILE:
                raise reader.bad_member(parent, "is both a file and a directory")


def _check_complete(reader: ArchiveReader, files: t.Collection[str]) -> None:
    for name, consequence in REQUIRED.items():
        if name not in files:
            raise reader.bad(f"{name} is missing: {consequence}", _INCOMPLETE, member=name)
    if not any(name.startswith(f"{WAL}/") and name.endswith(".wal") for name in files):
        raise reader.bad(f"{WAL} has no .wal file: {NO_WAL}", _INCOMPLETE, member=WAL)


def _compare(
    reader: ArchiveReader,
    state: t.Mapping[str, ArchiveMember],
    checksums: t.Mapping[str, str],
    listed: t.Mapping[str, t.Mapping[str, t.Any]],
) -> None:
    """Raise BadArchive unless the files of the state directory match the manifest in name, size and checksum."""
    for name, member in state.items():
        if member.kind == FILE and name not in listed:
            raise reader.bad_member(name, "is not in its manifest")
    for name, expected in listed.items():
        if is_macos_metadata(name):  # it was in the state directory of the manager
            continue
        if name not in checksums:
            raise reader.bad(f"{name} is in its manifest, but missing", _INCOMPLETE, member=name)
        if expected["size"] != state[name].size:
            cause = f"{name} has {state[name].size} bytes, but its manifest records {expected['size']}"
            raise reader.bad(cause, member=name)
        if expected["sha256"] != checksums[name]:
            raise reader.bad(f"{name} does not match the SHA-256 in its manifest", member=name)
