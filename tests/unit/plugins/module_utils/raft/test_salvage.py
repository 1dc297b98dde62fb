# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real raft stores are damaged, and what is rebuilt from them is a prefix of their history."""

from __future__ import annotations

import errno
import io
import os
import random
import shutil
import struct

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.raft import scan, store, wal
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.rebuild import rebuild
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.segments import segment_name, write_segment
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.salvage import salvage
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states

WAL = "raft/wal-v3-encrypted"


@pytest.fixture(autouse=True)
def small_segments(monkeypatch):
    monkeypatch.setattr(wal, "SEGMENT_SIZE", 1 << 17)


def keys_of(state):
    node_key = node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes())
    return node_keys.raft_keys(node_key, state.unlock_key)


def records_of(directory):
    segments = wal.all_segments(directory)
    return [record for each in segments for record in wal.records(each, crc=0, is_last=each is segments[-1])]


def entries_of(directory):
    """The bytes of each entry by its index; a later one replaces an earlier one."""
    return {Region.of(each.data).integer(3): each.data for each in records_of(directory) if each.type == wal.ENTRY}


def split(state, parts):
    """Spread the one segment of a recorded state over several, as an engine does with a long log."""
    content = [(each.type, each.data) for each in records_of(state.path) if each.type != wal.CRC]
    starts = [place for place, (kind, dummy) in enumerate(content) if kind == wal.ENTRY]
    borders = [0, *(starts[len(starts) * part // parts] for part in range(1, parts)), len(content)]
    crc = 0
    for sequence, (begin, end) in enumerate(zip(borders, borders[1:])):
        index = Region.of(content[begin][1]).integer(3) if sequence else 0
        head = content[:1] if sequence else []
        path = state.path / WAL / segment_name(sequence, index)
        crc = write_segment(path, head + content[begin:end], crc, is_last=end == len(content))


def overwrite(path, offset, data):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(data)


def rebuilt(state, target):
    saved = salvage(state.path, keys_of(state))
    target.mkdir()
    rebuild(saved, saved.owner, target)
    return saved, store.contents(target, keys_of(state))


@pytest.mark.parametrize("name", real_states.names())
def test_an_intact_store_is_kept_whole(name, tmp_path):
    state = real_states.lay_out(name, tmp_path / "state")
    position = store.position(state.path)
    saved, contents = rebuilt(state, tmp_path / "new")
    assert (saved.gaps, saved.damaged_snapshots, saved.is_lossless) == ([], [], True)
    assert contents.position.commit_index == position.last_index
    assert {each["id"] for each in state.live["secrets"]} <= {each.id for each in contents.of_kind("secrets")}


def strike(path, records, rng):
    """Damage a segment. Returns the first offset that may have changed."""
    record = rng.choice([each for each in records if each.segment.name == path.name])
    offset = record.offset + rng.choice([rng.randrange(24), rng.randrange(record.end - record.offset)])
    kind = rng.choice(["flip", "garbage", "zero", "truncate", "boundary", "remove"])
    if kind == "flip":
        overwrite(path, offset, bytes([path.read_bytes().ljust(offset + 1, b"\0")[offset] ^ 1 << rng.randrange(8)]))
    elif kind == "garbage":
        overwrite(path, offset, bytes(rng.randrange(256) for dummy in range(rng.choice([8, 64, 4096]))))
    elif kind == "zero":  # never from the start of a frame to the end of the log, which leaves a valid shorter one
        offset = max(offset, record.offset + 1)
        overwrite(path, offset, bytes(512))
    elif kind == "remove":
        path.unlink()
        return 0
    else:
        offset = record.offset if kind == "boundary" else offset
        os.truncate(path, offset)
    return offset


@pytest.mark.parametrize("name", ["20.10-snapshot", "28.5-leader"])
def test_seeded_damage_leaves_a_prefix_and_no_silent_loss(name, tmp_path):
    whole = real_states.lay_out(name, tmp_path / "whole")
    shutil.rmtree(whole.path / "raft/snap-v3-encrypted", ignore_errors=True)
    split(whole, 4)
    records, original, keys = records_of(whole.path), entries_of(whole.path), keys_of(whole)
    outcomes = set()
    for seed in range(100):
        rng, copy, target = random.Random(seed), tmp_path / f"damaged-{seed}", tmp_path / f"new-{seed}"
        shutil.copytree(whole.path, copy)
        hit = sorted(rng.sample(sorted((copy / WAL).iterdir()), rng.choice([1, 1, 2])))
        first = min((path.name, strike(path, records, rng)) for path in hit)
        untouched = sum(each.type == wal.ENTRY and (each.segment.name, each.end) <= first for each in records)

        saved = salvage(copy, keys)
        target.mkdir()
        rebuild(saved, saved.owner, target)

        kept = entries_of(target)
        assert kept == {index: original[index] for index in range(1, len(kept) + 1)}, seed
        assert len(kept) >= untouched - 1, (
            seed
        )  # a manager with peers gives up an entry that a leader may have replaced
        assert len(kept) == len(original) or not saved.is_lossless, seed
        assert saved.highest_index <= len(original) and all(index > len(kept) for index, dummy in saved.behind), seed
        outcomes.add((len(kept) == len(original), saved.drops_committed))
    assert outcomes == {(True, False), (False, False), (False, True)}


def test_damage_before_the_snapshot_loses_nothing(tmp_path):
    state = real_states.lay_out("28.5-snapshot", tmp_path / "state")
    before = state.contents()
    overwrite(state.segment, 2000, b"garbled!")
    saved, contents = rebuilt(state, tmp_path / "new")
    assert saved.gaps and saved.is_lossless and contents.objects == before.objects


def test_a_damaged_snapshot_is_replaced_by_the_log(tmp_path):
    state = real_states.lay_out("28.5-snapshot", tmp_path / "state")
    before = state.contents()
    for path in state.path.glob("raft/snap*/*.snap"):
        overwrite(path, 500, b"garbled!")
    saved, contents = rebuilt(state, tmp_path / "new")
    assert saved.damaged_snapshots and saved.is_lossless and contents.objects == before.objects


def test_without_a_log_the_snapshot_remains_and_the_loss_is_reported(tmp_path):
    state = real_states.lay_out("28.5-snapshot", tmp_path / "state")
    index = store.position(state.path).snapshot_index
    state.segment.write_bytes(b"")
    saved = salvage(state.path, keys_of(state))
    assert (saved.last_index, saved.has_open_end, saved.owner) == (index, True, None)


def test_an_entry_that_a_lost_record_replaced_is_not_kept(tmp_path):
    """A new leader replaced an uncommitted entry. Its replacement is destroyed, and the entry after that is readable."""
    state = real_states.lay_out("28.5-follower", tmp_path / "state")
    keys, content = keys_of(state), [(each.type, each.data) for each in records_of(state.path)[1:]]
    position = store.position(state.path)
    term, last = position.term, position.last_index

    def entry(term, index):
        return wal.ENTRY, message((1, 0), (2, term), (3, index), (4, keys.seal(b"")))

    def hard_state(term, commit):
        return wal.HARD_STATE, message((1, term), (2, 0), (3, commit))

    stale = [entry(term, last + 1), hard_state(term, last)]
    later = [entry(term + 1, last + 1), entry(term + 1, last + 2), hard_state(term + 1, last + 2)]
    write_segment(state.segment, content + stale + later)
    overwrite(state.segment, records_of(state.path)[-3].end - 20, b"garbled!")
    saved = salvage(state.path, keys)
    assert (saved.last_index, saved.drops_committed) == (last, True)


def test_a_long_log_is_rebuilt_in_several_segments(tmp_path, monkeypatch):
    state = real_states.lay_out("28.5-leader", tmp_path / "state")
    saved = salvage(state.path, keys_of(state))
    monkeypatch.setattr(wal, "SEGMENT_SIZE", 10_000)
    (tmp_path / "new").mkdir()
    rebuild(saved, saved.owner, tmp_path / "new")
    assert len(wal.all_segments(tmp_path / "new")) > 2
    assert store.position(tmp_path / "new").last_index == saved.last_index


def test_an_unreadable_block_is_damage_like_any_other(tmp_path, monkeypatch):
    state = real_states.lay_out("28.5-leader", tmp_path / "state")
    bad, pread = range(8192, 12288), os.pread

    def check(offset, length):
        if offset < bad.stop and offset + length > bad.start:
            raise OSError(errno.EIO, "Input/output error")

    class Disk(io.FileIO):
        def readinto(self, buffer):
            check(self.tell(), len(buffer))
            return super().readinto(buffer)

    monkeypatch.setattr(scan, "_DamagedFile", type("Damaged", (scan._DamagedFile, Disk), {}))
    monkeypatch.setattr(os, "pread", lambda file, length, offset: check(offset, length) or pread(file, length, offset))
    data, offset, before = state.segment.read_bytes(), 0, 0
    while (end := offset + 8 + (struct.unpack_from("<I", data, offset)[0] + 7 & -8)) <= bad.start:
        offset, before = end, before + (data[offset + 9] == wal.ENTRY)
    saved = salvage(state.path, keys_of(state))
    assert saved.last_index == before and saved.drops_committed
