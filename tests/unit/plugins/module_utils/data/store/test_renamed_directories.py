# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A tree can be measured and searched while its application renames directories."""

from __future__ import annotations

import os
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.files.private import stray_secret
from ansible_collections.quorate.swarm.plugins.module_utils.data.staged import partial_trees
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.excludes import NOTHING
from ansible_collections.quorate.swarm.tests.unit.busy_tree import swap

STILL_BYTES = 1 << 20


@pytest.fixture
def tree(tmp_path):
    """A tree with one large file that stays, and deep directories that keep changing places, also with a file."""
    (tmp_path / "still").write_bytes(os.urandom(STILL_BYTES))
    busy = tmp_path / "busy"
    for name in ("left", "right"):
        (busy / name / "1/2/3/4/5/6/7").mkdir(parents=True)
    (busy / "file").touch()
    ended = threading.Event()

    def rename():
        while not ended.is_set():
            swap(busy / "left", busy / "right")
            swap(busy / "left/1/2", busy / "right/1/2")
            swap(busy / "left", busy / "file")
            swap(busy / "left", busy / "file")

    with ThreadPoolExecutor(1) as pool:
        renaming = pool.submit(rename)
        yield tmp_path
        ended.set()
    renaming.result()


def test_the_disk_space_includes_what_stays(tree):
    for dummy in range(200):
        assert STILL_BYTES <= partial_trees.measure(tree, NOTHING).allocated < 2 * STILL_BYTES


def test_the_sizes_include_what_stays(tree):
    for dummy in range(200):
        assert STILL_BYTES in list(trees.entry_sizes(tree))


def test_a_key_that_stays_is_found(tree):
    for number in range(20):
        (tree / f"still-{number}").mkdir()
    key = tree / [name for name in os.listdir(tree) if name.startswith("still-")][-1] / "swarm-node.key"
    key.touch()
    for dummy in range(200):
        assert str(key) in stray_secret(tree, timeout=60)


@pytest.mark.parametrize("ending", ["exit 1", "kill -ABRT $$"])
@pytest.mark.parametrize(
    ("files", "is_secret"),
    [
        (["old/certificates/swarm-node.key"], True),
        (["copies/swarm_abc_m1_20260101T000000Z.tar.gz"], True),
        (["repository/points/config", "repository/password"], True),
        (["application/settings/config", "application/password"], False),
    ],
)
def test_the_search_goes_on_when_find_gives_up(tmp_path, monkeypatch, ending, files, is_secret):
    (tmp_path / "find").write_text(f"#!/bin/sh\nulimit -c 0\n{ending}\n")
    (tmp_path / "find").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    for name in files:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    reason = stray_secret(tmp_path, timeout=60)
    assert str(tmp_path / files[-1]) in reason if is_secret else not reason


def test_a_missing_tree_is_not_taken_for_a_renamed_one(tmp_path):
    with pytest.raises(CopyFailed, match="No such file"):
        partial_trees.measure(tmp_path / "missing", NOTHING)


def test_a_tree_that_exceeds_the_time_limit_is_not_read_again(tmp_path, monkeypatch):
    (tmp_path / "du").write_text("#!/bin/sh\nexec sleep 60\n")
    (tmp_path / "du").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setattr(trees, "_PATIENCE", 0.1)
    with pytest.raises(CopyFailed, match="did not finish"):
        partial_trees.measure(tmp_path, NOTHING)
