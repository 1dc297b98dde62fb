# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed


def test_what_a_fresh_host_has_is_no_content(tmp_path):
    for name in ("lost+found", ".quorate-swarm-restore-1"):
        (tmp_path / name).mkdir()
    assert not trees.has_content(tmp_path) and not trees.has_content(tmp_path / "missing")
    (tmp_path / ".hidden").touch()
    assert trees.has_content(tmp_path) and trees.entries_of(tmp_path) == [".hidden"]
    assert not trees.has_content(tmp_path / ".hidden")
    (tmp_path / ".hidden").write_text("x")
    assert trees.has_content(tmp_path / ".hidden")


def test_only_a_regular_file_outside_the_holes_is_content(tmp_path):
    for name in ("a/b", "a/.quorate-swarm-restore-1", "db.before-restore-20260101T000000Z.2", "hole"):
        (tmp_path / name).mkdir(parents=True)
        (tmp_path / name / "file").write_text("x")
    (tmp_path / "link").symlink_to("hole/file")
    os.mkfifo(tmp_path / "pipe")
    assert trees.has_content(tmp_path, {tmp_path / "hole"})
    (tmp_path / "a/b/file").unlink()
    assert not trees.has_content(tmp_path, {tmp_path / "hole"}) and trees.has_content(tmp_path)


def test_removing_directories_stops_at_a_link(tmp_path):
    (tmp_path / "a/b").mkdir(parents=True)
    (tmp_path / "a/b/link").symlink_to(tmp_path)
    assert not trees.has_only_directories(tmp_path / "a")
    with pytest.raises(OSError, match="not empty"):
        trees.remove_directories(tmp_path / "a")
    assert (tmp_path / "a/b/link").is_symlink()


@pytest.mark.parametrize(("path", "expected"), [("/srv/my data", True), ("/srv", False), ("/source", False)])
def test_mount_points_are_read_as_proc_escapes_them(monkeypatch, path, expected):
    line = b"36 35 98:0 /source /srv/my\\040data rw,noatime master:1 - ext3 /dev/root rw\n"
    monkeypatch.setattr(Path, "read_bytes", lambda self: line)
    assert trees.is_mount_point(Path(path)) is expected


def test_a_copy_keeps_links_modes_times_and_holes(tmp_path):
    source, target = tmp_path / "$HOME *", tmp_path / "copy"
    source.mkdir(mode=0o710)
    with open(source / "sparse", "wb") as file:
        file.write(os.urandom(1 << 16))
        file.truncate(1 << 26)
    os.utime(source / "sparse", (1000, 1000))
    os.link(source / "sparse", source / "hard")
    (source / "soft").symlink_to("/nowhere")
    trees.copy_tree(source, target, attempted="copy", timeout=60)
    copied = (target / "sparse").stat()
    assert (copied.st_size, copied.st_mtime, copied.st_nlink) == (1 << 26, 1000, 2)
    assert os.readlink(target / "soft") == "/nowhere" and target.stat().st_mode == source.stat().st_mode
    assert 1 << 16 <= trees.allocated_bytes(target) < 1 << 20


def test_a_missing_tree_is_an_error(tmp_path):
    with pytest.raises(CopyFailed, match="No such file"):
        trees.allocated_bytes(tmp_path / "missing")
    with pytest.raises(CopyFailed, match="No such file"):
        trees.copy_tree(tmp_path / "missing", tmp_path / "copy", attempted="copy", timeout=60)


def test_removal_follows_no_link(tmp_path):
    for name in ("data", "tree"):
        (tmp_path / name).mkdir()
    (tmp_path / "data/file").touch()
    for name in ("link", "tree/link"):
        (tmp_path / name).symlink_to(tmp_path / "data")
    for name in ("link", "tree", "missing"):
        trees.remove_tree(tmp_path / name)
    assert sorted(path.name for path in tmp_path.rglob("*")) == ["data", "file"]
