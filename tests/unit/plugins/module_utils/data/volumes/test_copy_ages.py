# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host reports about its copies of data."""

from __future__ import annotations

import os

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import copy_ages
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.copy_ages import read_copies
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import write_lineage
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import Location, Volumes
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import LocalData

CREATED = 1_700_000_000


@pytest.fixture
def content(tmp_path):
    path = tmp_path / "volumes/db/_data"
    path.mkdir(parents=True)
    os.utime(path.parent, (CREATED, CREATED))
    return path


def read(root, content):
    (copy,) = read_copies(root, {"db": content}, (), ())
    return copy


def record(root, content, **options):
    write_lineage(Volumes(None, root), Location(LocalData("volume", "db"), content), "one", **options)


def test_a_copied_file_does_not_make_a_volume_older(tmp_path, content):
    assert read(tmp_path, content).is_empty
    (content / "table").write_text("rows")
    os.utime(content / "table", (1, 1))
    copy = read(tmp_path, content)
    assert (copy.is_empty, copy.created) == (False, CREATED)
    assert CREATED < copy.filled <= copy.written


def test_a_record_keeps_the_creation_time(tmp_path, content):
    record(tmp_path, content)
    copy = read(tmp_path, content)
    assert (copy.created, copy.lineage, copy.chosen) == (CREATED, "one", 0)


def test_a_decision_lasts_until_other_data_is_restored_there(tmp_path, content):
    record(tmp_path, content, is_chosen=True, chosen_for=["db.2"])
    record(tmp_path, content)
    assert read(tmp_path, content).chosen > CREATED
    assert read(tmp_path, content).chosen_for == ["db.2"]
    record(tmp_path, content, is_restore=True)
    assert not read(tmp_path, content).chosen


def test_shared_and_system_paths_are_not_read(tmp_path):
    paths = [f"{tmp_path}/nfs/uploads", "/var/run/docker.sock", f"{tmp_path}/missing/"]
    (copy,) = read_copies(tmp_path, {}, paths, [f"{tmp_path}/nfs"])
    assert (copy.source, copy.is_empty) == (f"{tmp_path}/missing", True)


def test_only_a_directory_that_has_replaced_the_recorded_one_is_measured(tmp_path, monkeypatch):
    monkeypatch.setattr(copy_ages, "is_system_path", lambda path, root: False)
    root, path = tmp_path / "docker", tmp_path / "uploads"
    root.mkdir()
    path.mkdir()
    write_lineage(Volumes(None, root), Location(LocalData("bind mount", str(path)), path), "one")
    assert [copy.replacement_size for copy in read_copies(root, {}, (), ())] == [None]
    path.rename(tmp_path / "deleted")
    path.mkdir()
    (path / "new").write_text("four")
    (copy,) = read_copies(root, {}, (), ())
    assert (copy.replacement_size, copy.has_replaced(9), copy.has_replaced(8)) == (4, True, False)
