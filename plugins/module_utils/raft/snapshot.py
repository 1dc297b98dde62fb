# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The snapshot files of a manager's raft store: their names, their checksum, and what is sealed in them.

The format is etcd's (etcd server/etcdserver/api/snap). A file is snappb.Snapshot{crc=1, data=2}, and its data is
raftpb.Snapshot{data=1, metadata=2{conf_state=1{voters=1}, index=2, term=3}}. The inner data, the sealed store, is as
large as the swarm, and is never in memory as a whole.
"""

from __future__ import annotations

import dataclasses
import functools
import itertools
import re
import typing as t
from pathlib import Path

from ..file_names import SNAPSHOTS
from .crc32c import crc32c
from .objects import messages_of
from .protobuf import ProtobufError, Region, head, message
from .seal import RaftKeys
from .wal import damage_error, locate_errors, names

_NAME = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.snap")


@dataclasses.dataclass(frozen=True)
class RaftSnapshot:
    """A snapshot with a verified checksum, and the byte range of the encrypted store in its file.

    Term and index are those of the last entry that is in it. The default values stand for no snapshot, as in a young
    swarm.
    """

    path: Path = Path()
    term: int = 0
    index: int = 0
    sealed: tuple[int, int] = (0, 0)
    metadata: bytes = b""


def newest_snapshot(state_dir: Path, *, checksums: bool = True) -> RaftSnapshot:
    """Return the snapshot that an engine starts from.

    Raises:
        BadArchive: It is damaged. An engine would take an older one, if there is one.
    """
    name = _newest_name(state_dir)
    return checked_snapshot(state_dir / SNAPSHOTS / name, checksums=checksums) if name else RaftSnapshot()


def messages_in(snapshot: RaftSnapshot, keys: RaftKeys) -> t.Iterator[tuple[str, Region]]:
    """Yield the kind and message of each object in a snapshot; nothing if the store has no snapshot."""
    if snapshot.index:
        with open(snapshot.path, "rb") as file:
            yield from messages_of(keys.open(Region.in_file(file, *snapshot.sealed)).part(3))


def oldest_snapshot(state_dir: Path) -> RaftSnapshot:
    """Return the oldest snapshot that an engine has kept. Raises BadArchive when it is damaged."""
    name = min(filter(_NAME.fullmatch, names(state_dir / SNAPSHOTS)), default="")
    return checked_snapshot(state_dir / SNAPSHOTS / name) if name else RaftSnapshot()


def snapshots(state_dir: Path) -> dict[int, Path]:
    """Return the snapshots of a state directory by index, according to their file names. Checksums are not verified."""
    found = filter(None, map(_NAME.fullmatch, names(state_dir / SNAPSHOTS)))
    return {int(name[2], 16): state_dir / SNAPSHOTS / name[0] for name in found}


def newest_snapshot_index(state_dir: Path) -> int:
    """Return the index of the newest snapshot according to its file name; 0 if there is none."""
    return max(snapshots(state_dir), default=0)


def snapshot_name(term: int, index: int) -> str:
    return f"{term:016x}-{index:016x}.snap"


def reseal(
    snapshot: RaftSnapshot, keys: RaftKeys, change: t.Callable[[Region], t.Iterable[Region]], *, only_voter: int = 0
) -> None:
    """Replace the content of a snapshot by the parts that `change` makes of it, under the same key.

    With `only_voter`, its raft group has just the member with that raft ID.
    """
    with open(snapshot.path, "rb") as file:
        plain, key = keys.open_with_key(Region.in_file(file, *snapshot.sealed))
        size, sealed = key.seal_parts(list(change(plain)))
        _replace(snapshot.path, size, sealed, _metadata(snapshot, only_voter) if only_voter else snapshot.metadata)


def with_members(plain: Region, change: t.Callable[[Region], bytes]) -> t.Iterator[Region]:
    """Yield the parts of an api.Snapshot{membership=2, store=3} with a changed membership. The rest passes through unparsed."""
    if 2 not in plain.last:
        raise ProtobufError("it lists no managers")
    for number, value in plain.fields():
        if isinstance(value, int):
            yield Region.of(message((number, value)))
        elif number == 2:
            yield Region.of(message((number, change(value))))
        else:
            yield Region.of(head(number, len(value)))
            yield value


def _metadata(snapshot: RaftSnapshot, voter: int) -> bytes:
    changes: dict[int, list[int | bytes]] = {1: [message((1, voter))], 2: [snapshot.index], 3: [snapshot.term]}
    return Region.of(snapshot.metadata).replaced(changes)


def _replace(path: Path, size: int, sealed: t.Iterable[bytes], metadata: bytes) -> None:
    """Write a snapshot file from the pieces of its sealed store. The checksum comes last, which protobuf allows."""
    before = head(1, size)
    after = message((2, metadata))
    written = path.with_suffix(".new")
    crc = 0
    written.touch(mode=0o600)
    with open(written, "wb") as target:
        target.write(head(2, len(before) + size + len(after)))
        for piece in itertools.chain([before], sealed, [after]):
            crc = crc32c(piece, crc)
            target.write(piece)
        target.write(message((1, crc)))
    written.replace(path)


def _newest_name(state_dir: Path) -> str:
    return max(filter(_NAME.fullmatch, names(state_dir / SNAPSHOTS)), default="")


def checked_snapshot(path: Path, *, checksums: bool = True) -> RaftSnapshot:
    """Read a snapshot file's term and index, and verify its checksum. Raises BadArchive when it is damaged."""
    with locate_errors(path, what="it is malformed or truncated"), open(path, "rb") as file:
        whole = Region.in_file(file, 0, path.stat().st_size)
        expected = whole.integer(1)
        data = whole.part(2)
        crc = functools.reduce(lambda value, piece: crc32c(piece, value), data.pieces(), 0) if checksums else expected
        if crc != expected:
            raise damage_error(path, f"the checksum is {crc:08x}, and {expected:08x} in its header", data.begin)
        sealed = data.part(1)
        metadata = data.part(2)
        index = metadata.integer(2)
        term = metadata.integer(3)
        found = RaftSnapshot(path, term, index, (sealed.begin, sealed.end), metadata.octets())
    if path.name != snapshot_name(term, index):
        raise damage_error(
            path, f"it is a snapshot of term {term} and index {index}, which does not match its file name"
        )
    return found
