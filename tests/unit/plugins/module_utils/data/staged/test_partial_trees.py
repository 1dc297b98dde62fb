# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies without excluded paths, compared with what cp and du give for the same files."""

from __future__ import annotations

import os
import struct
import subprocess

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.staged import partial_trees
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.excludes import Excludes
from ansible_collections.quorate.swarm.tests.unit.data_node import Link, write

EXCLUDES = Excludes(["cache", "*.log"])


def acl(user):
    """In the format of linux/posix_acl_xattr.h."""
    entries = [(1, 7, -1), (2, 5, user), (4, 5, -1), (16, 5, -1), (32, 0, -1)]
    return struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)


def described(root):
    found, first_names = {}, {}
    for path in sorted([root, *root.rglob("*")]):
        name, status = str(path.relative_to(root)), path.lstat()
        attributes = {key: os.getxattr(path, key) for key in os.listxattr(path, follow_symlinks=False)}
        content = (path.read_bytes(), status.st_blocks * 512 < status.st_size) if path.is_file() else None
        metadata = status.st_mode, status.st_uid, status.st_gid, status.st_mtime_ns
        found[name] = metadata, attributes, content, first_names.setdefault(status.st_ino, name)
    return found


@pytest.fixture(name="source")
def _source(tmp_path):
    root = tmp_path / "source"
    inner = {"cache": {"big": "x" * 100_000}, "-kept": "1", "z.log": "2", "new\nline": "3", "up": Link("../whole")}
    write(root, {"a": {"b": inner}, "whole": {"file": "4", "empty": {}}, "only": {"x.log": ""}, "\udcff": "5"})
    for name in ("a/linked", "a/b/linked", "z.log"):
        os.link(root / "whole/file", root / name)
    os.mkfifo(root / "a/pipe")
    os.truncate(root / "a/b/-kept", 1 << 20)
    for path in (root, root / "a/b", root / "a/b/-kept"):
        os.setxattr(path, "user.note", b"kept")
        os.setxattr(path, "system.posix_acl_access", acl(70))
        if os.geteuid() == 0:
            os.chown(path, 70, 71)
    os.setxattr(root / "a/b", "system.posix_acl_default", acl(72))
    (root / "a").chmod(0o3750)
    return root


@pytest.mark.parametrize("batch", [1, 100_000])
def test_everything_else_is_as_cp_copies_it(source, tmp_path, monkeypatch, batch):
    monkeypatch.setattr(partial_trees, "_BATCH", batch)
    subprocess.run(["cp", "-a", source, tmp_path / "plain"], check=True)
    os.setxattr(tmp_path, "system.posix_acl_default", acl(99))
    partial_trees.copy(source, tmp_path / "copy", EXCLUDES, attempted="copy", timeout=60)
    expected = described(tmp_path / "plain")
    for name in ("a/b/cache", "a/b/cache/big", "a/b/z.log", "only/x.log", "z.log"):
        del expected[name]
    assert described(tmp_path / "copy") == expected


def test_excluded_paths_need_no_space(source):
    printed = subprocess.check_output(["du", "-sB1", "--exclude=cache", "--exclude=*.log", "."], cwd=source)
    assert partial_trees.measure(source, EXCLUDES) == partial_trees.TreeSize(int(printed.split()[0]))
    assert partial_trees.measure(source / "only", EXCLUDES).has_lost_all
    assert not partial_trees.measure(source / "whole/empty", EXCLUDES).has_lost_all


def test_a_mounted_file_is_never_excluded(source, tmp_path):
    partial_trees.copy(source / "z.log", tmp_path / "copy", EXCLUDES, attempted="copy", timeout=60)
    assert (tmp_path / "copy").read_text() == "4"


def test_the_search_counts_for_the_time_limit(source, tmp_path):
    with pytest.raises(CopyFailed) as raised:
        partial_trees.copy(source, tmp_path / "copy", EXCLUDES, attempted="copy", timeout=0)
    assert raised.value.details["expired"] and not (tmp_path / "copy").exists()


def test_an_error_of_the_disk_fails_the_copy(source, tmp_path):
    with pytest.raises(CopyFailed, match="No such file"):
        partial_trees.copy(source, tmp_path / "missing/copy", EXCLUDES, attempted="copy", timeout=60)
