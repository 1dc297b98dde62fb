# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Paths on network shares. A directory stands for the share, and a `stat` that never ends for its dead server."""

from __future__ import annotations

import os

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import shares, trees
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts

LINKS = {"media": "nas/current", "nas/current": "releases/5", "nas/out": "../disk", "loop": "loop", "gone": "no/where"}


@pytest.fixture(name="root")
def root_with_share(tmp_path, monkeypatch):
    root = tmp_path.resolve() / "root"
    (root / "nas/releases/5").mkdir(parents=True)
    (root / "disk").mkdir()
    for name, target in {**LINKS, "absolute": root / "disk"}.items():
        (root / name).symlink_to(target)
    monkeypatch.setattr(mounts, "mount_points", lambda: {root / "nas": "nfs4"})
    shares._shares.cache_clear()
    yield root
    shares._shares.cache_clear()


@pytest.fixture(name="dead_server")
def stat_that_never_ends(tmp_path, monkeypatch):
    program = tmp_path / "stat"
    program.write_text("#!/bin/sh\nexec sleep 60\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setattr(shares, "PATIENCE", 0.1)


@pytest.mark.parametrize("name", [*LINKS, "absolute/new", "media/../4", "nas/out/a/", "disk/./a"])
def test_links_are_resolved_on_a_share_that_answers(root, name):
    assert str(shares.real_path(f"{root}/{name}")) == os.path.realpath(f"{root}/{name}")
    assert not shares.is_stalled(f"{root}/{name}")


def test_links_are_resolved_only_up_to_a_stalled_share(root, dead_server):
    assert shares.real_path(root / "media/films") == root / "nas/current/films"
    assert shares.is_stalled(root / "media")
    assert shares.real_path(root / "absolute") == root / "disk"
    assert not shares.is_stalled(root / "absolute")


def test_a_stalled_share_is_not_taken_for_empty(root, dead_server):
    assert trees.has_content(root / "media")
    assert trees.has_content(root)
    assert not trees.has_content(root, {root / "nas"})


def test_a_slow_share_is_read_once_its_content_is_needed(root, dead_server):
    assert shares.is_stalled(root / "media")
    assert shares.real_path(root / "media", wait=True) == root / "nas/releases/5"
    assert shares.real_path(root / "nas/current") == root / "nas/releases/5"
