# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import (
    read_lineage,
    read_lineages,
    write_lineage,
)
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts as mount_table
from ansible_collections.quorate.swarm.tests.unit import fake_volumes
from ansible_collections.quorate.swarm.tests.unit.fake_volumes import VolumeEngine


@pytest.fixture
def volumes(tmp_path):
    found = VolumeEngine(tmp_path).client()
    found.create("db", labels={})
    return found


def recorded(volumes):
    return [(each.source, each.id, each.replaced) for each in read_lineages(volumes.root)]


def test_the_record_of_a_volume_goes_with_it(volumes):
    location = volumes.locate({"kind": "volume", "source": "db"})
    write_lineage(volumes, location, "one")
    assert recorded(volumes) == [("db", "one", [])] and list(location.path.iterdir()) == []
    shutil.rmtree(location.path.parent)
    assert recorded(volumes) == [] and read_lineage(volumes, location) == ""


@pytest.mark.parametrize("given", [{"kind": "volume", "source": "db"}, {"kind": "bind mount", "source": "/srv/db"}])
def test_only_a_restore_notes_what_it_has_replaced(volumes, given):
    location = volumes.locate(given)
    for identifier, is_restore in (("one", False), ("two", False), ("three", True), ("three", False), ("four", True)):
        write_lineage(volumes, location, identifier, is_restore=is_restore)
    assert recorded(volumes) == [(given["source"], "four", ["three", "two"])]


def test_a_path_whose_disk_is_not_mounted_has_other_data(volumes, monkeypatch):
    mounts = {Path("/"): "ext4", Path("/srv"): "xfs"}
    monkeypatch.setattr(mount_table, "mount_points", lambda: mounts)
    location = volumes.locate({"kind": "bind mount", "source": "/srv/db"})
    write_lineage(volumes, location, "real")
    del mounts[Path("/srv")]
    assert recorded(volumes) == []
    write_lineage(volumes, location, "empty")
    assert recorded(volumes) == [("/srv/db", "empty", [])]
    mounts.update({Path("/srv"): "xfs", Path("/srv/db"): "moved to a disk of its own"})
    assert recorded(volumes) == [("/srv/db", "real", [])]


def test_a_record_of_version_1_is_read_and_a_damaged_one_is_none(volumes):
    stored = (Path(fake_volumes.__file__).with_name("fixtures") / "lineage-1.json").read_bytes()
    file = volumes.root / "volumes/db/quorate-swarm-lineage.json"
    file.write_bytes(stored)
    assert recorded(volumes) == [("db", "5f0c1e7a9b3d24680ace1357", ["0123456789abcdef01234567"])]
    file.write_bytes(stored[:40])
    assert recorded(volumes) == []


@pytest.mark.parametrize(("name", "tasks"), [("lineage-1.json", []), ("lineage-1-chosen-for.json", ["db.2", "web.1"])])
def test_a_record_names_the_tasks_of_its_choice_unless_it_is_old(volumes, name, tasks):
    stored = Path(fake_volumes.__file__).with_name("fixtures") / name
    shutil.copy(stored, volumes.root / "volumes/db/quorate-swarm-lineage.json")
    assert [record.chosen_for for record in read_lineages(volumes.root)] == [tasks]
