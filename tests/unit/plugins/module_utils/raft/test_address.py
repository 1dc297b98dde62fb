# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The raft address is changed in state directories of real engines, and nothing else is."""

from __future__ import annotations

import os
import tracemalloc
from pathlib import Path

import pytest
from nacl.secret import SecretBox

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive
from ansible_collections.quorate.swarm.plugins.module_utils.raft import wal
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.address import change_address
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.cut import append, cut, reach
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.segments import (
    metadata_of,
    segment_name,
    write_segment,
)
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region
from ansible_collections.quorate.swarm.plugins.module_utils.raft.seal import DecryptionFailed, RaftKeys
from ansible_collections.quorate.swarm.plugins.module_utils.raft.snapshot import newest_snapshot, reseal
from ansible_collections.quorate.swarm.plugins.module_utils.raft.store import Log
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.plugins.module_utils.raft.test_cut import keys_of
from ansible_collections.quorate.swarm.tests.unit.plugins.module_utils.raft.test_raft_store import bytes_field
from ansible_collections.quorate.swarm.tests.unit.real_states import RealState

NEW = "[2001:db8:1234:5678::1234]:12377"


@pytest.fixture(autouse=True)
def small_segments(monkeypatch: pytest.MonkeyPatch) -> None:
    real_states.use_small_segments(monkeypatch)


def addresses(state: RealState) -> dict[str, str]:
    return {member.node_id: member.address for member in state.contents().members}


def own_address(state: RealState) -> str:
    return addresses(state)[state.contents().position.node_id]


def add_segments(state: RealState, count: int) -> None:
    for dummy in range(count):
        append(state.path, [keys_of(state).seal(b"")])


@pytest.mark.parametrize("name", real_states.names())
def test_only_the_address_of_this_manager_changes(name: str, tmp_path: Path) -> None:
    """Among the states are autolocked ones, some with a pending raft key, and some with entries of a key that is gone."""
    state = real_states.lay_out(name, tmp_path)
    before, expected = state.contents(), addresses(state)
    expected[before.position.node_id] = NEW
    change_address(state.path, keys_of(state), NEW)
    after = state.contents()
    assert addresses(state) == expected
    assert (after.objects, after.uncommitted, after.position) == (before.objects, before.uncommitted, before.position)


@pytest.mark.parametrize("engine", real_states.ENGINES)
def test_every_earlier_point_has_the_new_address(engine: str, tmp_path: Path) -> None:
    """A manager that joins may be sent the log from its beginning, and a later restore may go back there."""
    state = real_states.lay_out(f"{engine}-snapshot", tmp_path)
    snapshot = state.contents().position.snapshot_index
    add_segments(state, 2)
    change_address(state.path, keys_of(state), NEW)
    assert len(wal.segments_from(state.path, None)) == 3
    for index in (reach(state.path)[1], snapshot, snapshot - 1):
        cut(state.path, index)
        assert own_address(state) == NEW


def test_a_log_that_was_cut_is_moved(tmp_path: Path) -> None:
    state = real_states.lay_out("28.5-snapshot", tmp_path)
    index = state.contents().position.snapshot_index - 1
    cut(state.path, index)
    change_address(state.path, keys_of(state), NEW)
    assert (own_address(state), state.contents().position.commit_index) == (NEW, index)


@pytest.mark.parametrize("engine", real_states.ENGINES)
def test_each_record_keeps_its_raft_key(engine: str, tmp_path: Path) -> None:
    """An engine finishes an exchange of the key if the pending one opens everything."""
    state = real_states.lay_out(f"{engine}-exchange", tmp_path)
    pending = RaftKeys(keys_of(state)._keys[:1])

    def opened_by_pending() -> list[bool]:
        snapshot = newest_snapshot(state.path)
        records = [entry.sealed for entry in Log(state.path, whole=True).entries()]
        records += [Region.of(snapshot.path.read_bytes()[slice(*snapshot.sealed)])] if snapshot.index else []
        return [opens(pending, record) for record in records]

    before = opened_by_pending()
    change_address(state.path, keys_of(state), NEW)
    assert opened_by_pending() == before


def opens(keys: RaftKeys, record: Region) -> bool:
    try:
        keys.open(record)
    except DecryptionFailed:
        return False
    return True


def test_a_last_segment_that_becomes_full_gets_a_successor(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    state = real_states.lay_out("28.5-young", tmp_path)
    size = state.used + 8
    monkeypatch.setattr(wal, "SEGMENT_SIZE", size)
    os.truncate(state.segment, size)
    before = state.contents()
    change_address(state.path, keys_of(state), NEW)
    assert len(wal.segments_from(state.path, None)) == 2
    assert (own_address(state), state.contents().position) == (NEW, before.position)


def test_damage_in_segments_that_no_engine_reads_is_dropped(tmp_path: Path) -> None:
    state = real_states.lay_out("28.5-snapshot", tmp_path)
    index = state.contents().position.snapshot_index
    (entry,) = (entry for entry in Log(state.path, whole=True).entries() if entry.index == index)
    segment = wal.segments_from(state.path, None)[0]
    records = list(wal.records(segment, crc=0, is_last=True))
    split = records.index(entry.record)
    content = [(wal.METADATA, metadata_of(segment)), *((record.type, record.data) for record in records[split:])]
    write_segment(segment.path.with_name(segment_name(1, index)), content, records[split - 1].crc)
    os.truncate(segment.path, entry.record.offset)
    before = state.contents()
    with open(state.segment, "r+b") as file:
        file.seek(300)
        file.write(b"damaged!")
    change_address(state.path, keys_of(state), NEW)
    assert not state.segment.exists()
    assert (own_address(state), state.contents().objects) == (NEW, before.objects)


def test_damage_that_an_engine_would_meet_is_refused(tmp_path: Path) -> None:
    state = real_states.lay_out("28.5-young", tmp_path)
    with open(state.segment, "r+b") as file:
        file.seek(300)
        file.write(b"damaged!")
    with pytest.raises(BadArchive, match="wal at offset"):
        change_address(state.path, keys_of(state), NEW)


def test_a_large_snapshot_is_never_in_memory(tmp_path: Path) -> None:
    state = real_states.lay_out("28.5-snapshot", tmp_path)
    keys, padding = keys_of(state), bytes_field(15, os.urandom(1 << 20) * 24 + b"odd")
    reseal(newest_snapshot(state.path), keys, lambda plain: [plain, Region.of(padding)])
    tracemalloc.start()
    change_address(state.path, keys, NEW)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 12 << 20
    snapshot = newest_snapshot(state.path)
    box = Region.of(snapshot.path.read_bytes()[slice(*snapshot.sealed)])
    plain = SecretBox(keys._keys[-1]).decrypt(box.part(2).octets(), box.part(3).octets())
    assert plain.endswith(padding) and NEW.encode() in plain[: -len(padding)]


def test_a_snapshot_without_managers_is_refused(tmp_path):
    state = real_states.lay_out("28.5-snapshot", tmp_path)
    keys = keys_of(state)
    reseal(newest_snapshot(state.path), keys, lambda plain: [Region.of(bytes_field(3, plain.part(3).octets()))])
    with pytest.raises(BadArchive, match="it lists no managers"):
        change_address(state.path, keys, NEW)
