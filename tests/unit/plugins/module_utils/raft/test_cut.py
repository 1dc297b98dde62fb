# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""State directories of real engines are cut, and then hold the swarm of that time."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.raft import wal
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.cut import cut, reach
from ansible_collections.quorate.swarm.plugins.module_utils.raft.history import history
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.real_states import RealState


@pytest.fixture(autouse=True)
def small_segments(monkeypatch: pytest.MonkeyPatch) -> None:
    real_states.use_small_segments(monkeypatch)


def keys_of(state: RealState) -> node_keys.RaftKeys:
    node_key = node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes())
    return node_keys.raft_keys(node_key, state.unlock_key)


@pytest.mark.parametrize("engine", real_states.ENGINES)
def test_a_swarm_is_what_it_was_after_each_entry(engine: str, tmp_path: Path) -> None:
    """Before its snapshot, at that, and behind it."""
    whole = real_states.lay_out(f"{engine}-snapshot", tmp_path / "whole")
    created = {
        event.index: event.name for event in history(whole.path, keys_of(whole)).events if event.kind == "secrets"
    }
    snapshot = whole.contents().position.snapshot_index
    first, last = reach(whole.path)
    assert first < min(created) <= snapshot < max(created) <= last
    for index in {min(created) - 1, *created, snapshot, snapshot + 1, last}:
        state = real_states.lay_out(f"{engine}-snapshot", tmp_path / str(index))
        cut(state.path, index)
        found = state.contents()
        assert (found.position.commit_index, found.position.last_index) == (index, index)
        assert {secret.name for secret in found.of_kind("secrets")} == {
            name for place, name in created.items() if place <= index
        }
        assert reach(state.path) == (first, index)


def test_entries_are_added_as_if_they_had_been_agreed_on(tmp_path: Path) -> None:
    whole = real_states.lay_out("28.5-snapshot", tmp_path / "whole")
    (entry,) = [entry for entry in wal_entries(whole) if entry[0] == whole.contents().position.last_index]
    state = real_states.lay_out("28.5-snapshot", tmp_path / "cut")
    cut(state.path, entry[0] - 1, added=[entry[1]])
    assert state.contents().objects == whole.contents().objects


def wal_entries(state: RealState) -> list[tuple[int, bytes]]:
    """Index and sealed content of each entry."""
    (segment,) = wal.segments_from(state.path, 0)
    found = [Region.of(each.data) for each in wal.records(segment, crc=0, is_last=True) if each.type == wal.ENTRY]
    return [(entry.integer(3), entry.part(4).octets()) for entry in found]


def test_an_entry_out_of_reach_is_refused(tmp_path: Path) -> None:
    state = real_states.lay_out("28.5-snapshot", tmp_path)
    position = state.contents().position
    with pytest.raises(Refused, match=f"after the entries 0 to {position.commit_index}"):
        cut(state.path, position.last_index + 1)
    state.segment.rename(state.segment.with_name(f"{1:016x}-{position.snapshot_index - 2:016x}.wal"))
    with pytest.raises(Refused, match=f"after the entries {position.snapshot_index} to .*Use an older archive"):
        cut(state.path, position.snapshot_index - 1)
    assert state.contents().position == position
