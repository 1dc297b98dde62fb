# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is deleted from a tree before restic restores a snapshot over it."""

from __future__ import annotations

import os
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.entries import StoredEntry
from ansible_collections.quorate.swarm.plugins.module_utils.operations.downloads import trimming
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.excludes import Excludes
from ansible_collections.quorate.swarm.tests.unit.data_node import files, write


@pytest.fixture
def tree(tmp_path):
    return tmp_path / "tree"


@pytest.fixture
def trim(tree, monkeypatch):
    """Trim the tree for restic 0.17. The snapshot is given as the size of each file, with None for a directory."""

    def run(sizes, *, has_holes=False):
        def read_snapshot(repository, snapshot, take):
            for name, size in sorted({"": None, **sizes}.items()):
                take(StoredEntry(name.encode(), "dir" if size is None else "file", size or 0, 0, 0, 0))

        monkeypatch.setattr(trimming, "read_snapshot", read_snapshot)
        trimming.trim(tree, SimpleNamespace(repairs_files=True), "snapshot", kept=Excludes([]), has_holes=has_holes)

    return run


def test_only_what_the_snapshot_lacks_is_deleted(tree, trim):
    write(tree, {"empty": {}, "grown": "12345", "new/file": "1", "shrunk": "1"})
    trim({"empty": None, "grown": 3, "shrunk": 3})
    assert sorted(os.listdir(tree)) == ["empty", "grown", "shrunk"]
    assert files(tree) == {"grown": "123", "shrunk": "1"}


def test_a_file_with_a_name_outside_the_tree_is_unlinked_instead_of_truncated(tree, trim, tmp_path):
    write(tree, {"page": "12345"})
    os.link(tree / "page", tmp_path / "outside")
    trim({"page": 3})
    assert files(tmp_path) == {"outside": "12345"}


def test_a_file_with_two_names_in_the_tree_keeps_one(tree, trim):
    write(tree, {"first": "12345"})
    os.link(tree / "first", tree / "second")
    trim({"first": 3, "second": 3})
    assert files(tree) == {"first": "123"}


def test_only_a_file_whose_holes_would_be_filled_is_downloaded_again(tree, trim):
    write(tree, {"sparse": ""})
    os.truncate(tree / "sparse", 1 << 20)
    (tree / "dense").write_bytes(os.urandom(8192))
    trim({"dense": 512, "sparse": 1 << 20}, has_holes=True)
    assert os.listdir(tree) == ["dense"]
