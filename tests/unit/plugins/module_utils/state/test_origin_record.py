# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The origin counts only for the directory and the node that a restore has made."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.state import origin_record

ORIGIN = origin_record.StateOrigin("node", "2026-01-31T02:00:00Z", 120, "", "2026-02-01T09:00:00Z")


@pytest.fixture
def state(tmp_path):
    directory = tmp_path / "swarm"
    directory.mkdir()
    origin_record.write(directory, ORIGIN)
    return directory


def test_version_1_is_read(state):
    origin = '{"node_id": "node", "created": "2026-01-31T02:00:00Z", "last_index": 120, "at": "", "restored": "then"}'
    record = f'{{"version": 1, "inode": {state.stat().st_ino}, "origin": {origin}}}'
    state.with_name("quorate-swarm-origin.json").write_text(record)
    found = origin_record.read(state, "node")
    assert (found, found.restored) == (ORIGIN, "then")


def test_a_rejoined_host_has_no_origin(state):
    assert origin_record.read(state, "node") == ORIGIN
    assert origin_record.read(state, "new-node") is None


def test_a_replaced_directory_has_no_origin(state):
    state.rename(state.with_name("aside"))
    state.mkdir()
    assert origin_record.read(state, "node") is None


@pytest.mark.parametrize("content", ["", "[]", "{}", '{"version": 2}'])
def test_an_unreadable_record_proves_nothing(state, content):
    state.with_name(origin_record.FILE_NAME).write_text(content)
    assert origin_record.read(state, "node") is None
