# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the owner of a raft store its only member, so that its engine leads at once.

Docker removes the other managers by entries at the end of the log. A starting manager campaigns once, after the first
64 kB, and raft ignores that while a change of members is still to be applied. It then waits 10 to 20 seconds for an
election (moby/swarmkit manager/state/raft/raft.go, Run()). Here the members are settled in the snapshot instead, and each
later change of members becomes an empty entry. No object is rewritten, so the engine replays what it would have replayed.
"""

from __future__ import annotations

import typing as t
from pathlib import Path

from .. import wal
from ..protobuf import Region, message
from ..seal import RaftKeys
from ..snapshot import reseal, with_members
from ..store import CHANGES, MEMBERS, Log, RaftMember
from .segments import Content, LogRewrite, metadata_of

#: Types of a raftpb.ConfChange that SwarmKit writes: add, remove, update.
_ADD = 0
_KNOWN_CHANGES = (_ADD, 1, 2)
#: Fields of a raftpb.ConfState that SwarmKit fills: voters, and auto_leave, which is always written.
_KNOWN_CONF_STATE = {1, 5}


def remove_other_members(state_dir: Path, keys: RaftKeys, address: str, *, is_joined: bool = True) -> bool:
    """Remove all other managers from the raft store of a copy. Its engine will reject them, as after a forced new cluster.

    Files are replaced and never changed in place. After an error the copy is unusable.

    Args:
        state_dir: The copy. No engine runs on it.
        keys: The keys of its raft store.
        address: The raft address of its manager, `IP:port`.
        is_joined: Whether other managers may meet it. If so, a store without a snapshot stays as it is: only a snapshot
            can list the removed ones, and writing one could stall a later join (docs/development/raft_store.md).

    Returns: whether it was done. A store with anything that SwarmKit is not known to write stays as it is.

    Raises:
        BadArchive: The store is damaged.
    """
    log = Log(state_dir)
    if is_joined and not log.snapshot.index:
        return False
    mentioned = _mentioned_members(log, keys)
    if mentioned is None:
        return False
    segments = wal.segments_from(state_dir, log.snapshot.index)
    own = Region.of(metadata_of(segments[0])).replaced({3: [address.encode()]})
    raft_id = RaftMember.of(Region.of(own)).raft_id
    removed = sorted(mentioned - {raft_id})

    def only_own(members: Region) -> bytes:
        return members.replaced({1: [own], 2: removed})

    if log.snapshot.index:
        with wal.locate_errors(log.snapshot.path, what="the store in it"):
            reseal(log.snapshot, keys, lambda plain: with_members(plain, only_own), only_voter=raft_id)

    def change(record: wal.Record) -> t.Iterator[Content]:
        entry = Region.of(record.data)
        if record.type != wal.ENTRY or entry.integer(1) != MEMBERS or entry.integer(3) <= log.snapshot.index:
            yield record.type, record.data
        elif entry.integer(3) > 1:
            yield wal.ENTRY, entry.replaced({1: [CHANGES], 4: [keys.seal(b"")]})
        else:  # without a snapshot, the first entry adds the owner
            yield wal.ENTRY, entry.replaced({4: [keys.seal(message((2, _ADD), (3, raft_id), (4, own)))]})

    LogRewrite(change).rewrite(segments, ends_log=True)
    return True


def _mentioned_members(log: Log, keys: RaftKeys) -> set[int] | None:
    """Return the raft IDs of all present and former members; None if the store has something unknown."""
    found: set[int] = set()
    if log.snapshot.index:
        with open(log.snapshot.path, "rb") as file, wal.locate_errors(log.snapshot.path, what="the store in it"):
            # api.Snapshot{version=1, membership=2{members=1, removed=2}}
            plain = keys.open(Region.in_file(file, *log.snapshot.sealed))
            removed = [value for number, value in plain.part(2).fields() if number == 2]
            conf_state = Region.of(log.snapshot.metadata).part(1)
            if plain.integer(1) or not _KNOWN_CONF_STATE.issuperset(conf_state.last):
                return None
            if any(isinstance(value, Region) for value in removed):
                return None
            found.update(t.cast("list[int]", removed), (member.integer(1) for member in plain.part(2).parts(1)))
    for entry in log.entries():
        if entry.type == MEMBERS:
            with wal.locate_errors(entry.record.segment, entry.record.offset, f"entry {entry.index}"):
                change = keys.open(entry.sealed)  # raftpb.ConfChange{type=2, node_id=3}
                if change.integer(2) not in _KNOWN_CHANGES:
                    return None
                found.add(change.integer(3))
        elif entry.type != CHANGES or entry.index == 1:
            return None
    return found if log.position().commit_index else None
