# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The other managers are removed from state directories of real engines, and no object or entry is lost."""

from __future__ import annotations

import errno
from unittest.mock import Mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive import opened
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.file_names import SNAPSHOTS
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery import no_election
from ansible_collections.quorate.swarm.plugins.module_utils.raft import wal
from ansible_collections.quorate.swarm.plugins.module_utils.raft.crc32c import crc32c
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.cut import append, reach
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.members import remove_other_members
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.segments import LogRewrite
from ansible_collections.quorate.swarm.plugins.module_utils.raft.history import history
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.snapshot import newest_snapshot, reseal, snapshots
from ansible_collections.quorate.swarm.plugins.module_utils.raft.store import MEMBERS, Log
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.plugins.module_utils.raft.test_address import own_address
from ansible_collections.quorate.swarm.tests.unit.plugins.module_utils.raft.test_cut import keys_of


@pytest.fixture(autouse=True)
def small_segments(monkeypatch):
    real_states.use_small_segments(monkeypatch)


def files(state):
    return {path: path.read_bytes() for path in state.path.rglob("*") if path.is_file()}


def in_snapshot(state):
    snapshot = newest_snapshot(state.path)
    return keys_of(state).open(Region.of(snapshot.path.read_bytes()[slice(*snapshot.sealed)]))


def leave_alone(state):
    no_election.leave_alone(state.path, state.path.with_name("scratch"), keys_of(state), own_address(state))
    assert not state.path.with_name("scratch").exists()


def lay_out_with_snapshot(name, path):
    """The states with several managers have no snapshot. They get one of their first entry, which adds the first manager."""
    state = real_states.lay_out(name, path)
    if snapshots(state.path):
        return state
    first = next(Log(state.path).entries())
    member = keys_of(state).open(first.sealed).part(4).octets()
    # raftpb.Snapshot{data=1, metadata=2{conf_state=1, index=2, term=3}} in snappb.Snapshot{crc=1, data=2}
    sealed = keys_of(state).seal(message((2, message((1, member))), (3, b"")))
    voters = message((1, Region.of(member).integer(1)))
    content = message((1, sealed), (2, message((1, voters), (2, 1), (3, first.term))))
    file = state.path / SNAPSHOTS / f"{first.term:016x}-{1:016x}.snap"
    file.parent.mkdir(exist_ok=True)
    file.write_bytes(message((1, crc32c(content, 0)), (2, content)))

    def with_record(record):
        yield record.type, record.data
        if record.type == wal.ENTRY and Region.of(record.data).integer(3) == 1:
            yield wal.SNAPSHOT, message((1, 1), (2, first.term))

    LogRewrite(with_record).rewrite(wal.segments_from(state.path, None), ends_log=True)
    return state


@pytest.mark.parametrize("name", real_states.names())
def test_only_the_members_and_the_uncommitted_entries_go(name, tmp_path):
    state = lay_out_with_snapshot(name, tmp_path / "swarm")
    before, events = state.contents(), history(state.path, keys_of(state)).events
    (own,) = (member for member in before.members if member.node_id == before.position.node_id)
    leave_alone(state)
    after = state.contents()
    assert (after.members, after.objects, after.position.uncommitted) == ((own,), before.objects, 0)
    assert history(state.path, keys_of(state)).events == events
    assert MEMBERS not in {entry.type for entry in Log(state.path).entries()}
    rejected = {value for number, value in in_snapshot(state).part(2).fields() if number == 2}
    assert rejected >= {member.raft_id for member in before.members} - {own.raft_id} and own.raft_id not in rejected
    assert Region.of(newest_snapshot(state.path).metadata).part(1).last == {1: own.raft_id}


def test_segments_before_the_snapshot_still_lead_to_the_rewritten_ones(tmp_path):
    state = real_states.lay_out("28.5-follower", tmp_path / "swarm")
    keys = keys_of(state)
    append(state.path, [keys.seal(b"")])
    first = wal.segments_from(state.path, None)[0].path.read_bytes()
    later = wal.segments_from(state.path, None)[1:]
    LogRewrite(lambda record: [(record.type, record.data)] * (1 + (record.type == wal.HARD_STATE))).rewrite(
        later, ends_log=True
    )
    assert wal.segments_from(state.path, None)[0].path.read_bytes() == first
    assert [entry.index for entry in Log(state.path, whole=True).entries()][-1] == state.contents().position.last_index


@pytest.mark.parametrize("name", ["20.10-follower", "28.5-follower", "28.5-leader", "28.5-forced"])
def test_a_log_without_a_snapshot_is_edited_only_for_a_test_restore(name, tmp_path):
    state = real_states.lay_out(name, tmp_path / "swarm")
    before, contents = files(state), state.contents()
    leave_alone(state)
    assert files(state) == before
    assert remove_other_members(state.path, keys_of(state), own_address(state), is_joined=False)
    (own,) = (member for member in contents.members if member.node_id == contents.position.node_id)
    assert (state.contents().members, state.contents().objects) == ((own,), contents.objects)
    assert [entry.index for entry in Log(state.path).entries() if entry.type == MEMBERS] == [1]
    assert not snapshots(state.path)


def test_unknown_fields_of_a_snapshot_are_kept(tmp_path):
    state = real_states.lay_out("28.5-snapshot", tmp_path / "swarm")

    def with_more(plain):
        return [Region.of(plain.replaced({2: [plain.part(2).replaced({9: [b"inner"]})], 15: [b"outer"]}))]

    reseal(newest_snapshot(state.path), keys_of(state), with_more)
    store = in_snapshot(state).part(3).octets()
    assert remove_other_members(state.path, keys_of(state), own_address(state))
    found = in_snapshot(state)
    assert [part.octets() for part in (found.part(2).part(9), found.part(15), found.part(3))] == [
        b"inner",
        b"outer",
        store,
    ]


def newer_snapshot(state):
    reseal(newest_snapshot(state.path), keys_of(state), lambda plain: [Region.of(plain.replaced({1: [1]}))])


def with_last_entry(state, kind, plain):
    last = state.contents().position.last_index

    def change(record):
        entry = Region.of(record.data)
        if record.type == wal.ENTRY and entry.integer(3) == last:
            return [(record.type, entry.replaced({1: [kind], 4: [keys_of(state).seal(plain)]}))]
        return [(record.type, record.data)]

    LogRewrite(change).rewrite(wal.segments_from(state.path, None), ends_log=True)


@pytest.mark.parametrize(
    "unknown",
    [
        newer_snapshot,
        lambda state: with_last_entry(state, MEMBERS, message((2, 3), (3, 7))),
        lambda state: with_last_entry(state, 2, b""),
    ],
    ids=["snapshot version", "learner", "joint consensus"],
)
def test_an_unknown_store_is_left_to_the_engine(unknown, tmp_path):
    state = real_states.lay_out("28.5-snapshot", tmp_path / "swarm")
    address = own_address(state)
    unknown(state)
    before = files(state)
    no_election.leave_alone(state.path, tmp_path / "scratch", keys_of(state), address)
    assert files(state) == before


def test_a_manager_that_has_joined_from_the_first_snapshot_reaches_back_only_to_the_one_that_it_keeps(tmp_path):
    state = real_states.lay_out("28.5-snapshot", tmp_path)

    def as_joined(record):
        is_first = record.type == wal.ENTRY and Region.of(record.data).integer(3) == 1
        return [(wal.SNAPSHOT, message((1, 1), (2, 1))) if is_first else (record.type, record.data)]

    LogRewrite(as_joined).rewrite(wal.segments_from(state.path, None), ends_log=True)
    assert reach(state.path)[0] == newest_snapshot(state.path).index


@pytest.mark.parametrize("name", ["28.5-snapshot", "28.5-leader"])
@pytest.mark.parametrize("failing", ["append", "position", "sync_tree", "exchange"])
def test_the_store_is_untouched_until_the_exchange(name, failing, tmp_path, monkeypatch):
    state = lay_out_with_snapshot(name, tmp_path / "swarm")
    before = files(state)
    monkeypatch.setattr(no_election, failing, Mock(side_effect=OSError(errno.ENOSPC, "full")))
    leave_alone(state)
    assert files(state) == before


def test_no_point_in_time_is_before_the_node_was_a_manager(tmp_path):
    state = lay_out_with_snapshot("28.5-follower", tmp_path / "swarm")
    own = state.contents().position.node_id
    joined = min(event.index for event in history(state.path, keys_of(state)).events if event.id == own)
    leave_alone(state)
    with pytest.raises((Refused, BadArchive), match="was not a manager at that point"):
        opened._go_back(state.path, state.unlock_key, str(joined - 1), created=None)
