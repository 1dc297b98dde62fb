# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery points in a directory, with real restic."""

from __future__ import annotations

import dataclasses
import json
import os
import shutil

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, CopyFailed
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import (
    DATA_TAG,
    SEALING_TAG,
    DataSnapshots,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.judgement import Judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Ledger,
    SavedImage,
    created_of,
    tags_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.points import ListedPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal.pruning import SoundPoints
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import (
    Catalog,
    RepositoryListing,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.damage_check import DamageCheck
from ansible_collections.quorate.swarm.tests.unit.data_history import History
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("restic")


def store(repository, day, directory):
    identifier, restic = f"2026010{day}T000000Z", repository.restic(VOLUMES)
    (directory / "rows").write_text(f"day {day}")
    tags = ",".join([DATA_TAG, SEALING_TAG, *tags_of("blue", identifier)])
    summary = restic.read(["backup", "--json", "--quiet", f"--tag={tags}", str(directory / "rows")]).splitlines()[-1]
    copy = dataclasses.replace(copy_of("db", "w1"), snapshot=json.loads(summary)["snapshot_id"], lineage="db")
    point = dataclasses.replace(
        point_of(copy), id=identifier, created=created_of(identifier), archive=None, ledger=Ledger()
    )
    return storing.store(Catalog(repository), point, None, directory)


def test_retention_waits_until_a_skipped_point_can_be_read_again(tmp_path, monkeypatch):
    """restic skips a damaged snapshot file, and exits with 0."""
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    repository = Repository.parse({"directory": str(tmp_path / "data"), "password": "secret", "keep_last": 1})
    storing.open_repository(Catalog(repository), [], check_mode=False)
    first = store(repository, 1, tmp_path).point
    (file,) = (tmp_path / "data/points/snapshots").iterdir()
    whole = file.read_bytes()
    file.chmod(0o600)
    file.write_bytes(whole[:100])
    shutil.rmtree(tmp_path / "cache")

    second = store(repository, 3, tmp_path)
    assert f"restic cannot read points/snapshots/{file.name}" in second.retention_problem
    assert repository.restic(VOLUMES).read(["dump", first.copies[0].snapshot, str(tmp_path / "rows")]) == b"day 1"

    file.write_bytes(whole)
    shutil.rmtree(tmp_path / "cache")
    third = store(repository, 5, tmp_path)
    assert (third.removed, third.retention_problem) == ([second.point.id, first.id], "")
    assert [
        len(repository.restic(part).snapshots("--no-lock", "--tag=swarm=blue")) for part in ("points", "volumes")
    ] == [1, 2]


@pytest.mark.parametrize("newest_lacks", ["data", "completeness"])
def test_a_point_with_a_damaged_manifest_never_counts_as_the_last_copy(tmp_path, monkeypatch, newest_lacks):
    ids = [f"2026010{day}T000000Z" for day in (4, 3, 2, 1)]
    listed = [ListedPoint(each, "blue", True, f"manifest-{each}", "last1", "same", 1) for each in ids]
    newest, damaged, whole, oldest = listed
    if newest_lacks == "completeness":
        listed[0] = dataclasses.replace(newest, is_complete=False)
    stored = ids[1:] if newest_lacks == "data" else ids
    snapshots = DataSnapshots({"id": f"data-{each}", "tags": [DATA_TAG, *tags_of("blue", each)]} for each in stored)
    reads = []

    def read(catalog, point):
        reads.append(point)
        if point == damaged:
            raise BadArchive("read the manifest", "its pack is damaged", "Choose another recovery point")
        return point_of(dataclasses.replace(copy_of("db", "w1"), lineage="db"))

    monkeypatch.setattr(Catalog, "read", read)
    catalog = Catalog(Repository.parse({"directory": str(tmp_path / "data"), "password": "secret"}))
    sound = SoundPoints(catalog, RepositoryListing(listed, snapshots, []), listed, Judgement())
    assert [each for each in sound.contents if each.is_complete] == [whole, oldest]
    assert oldest not in reads


def test_a_night_on_which_no_point_can_be_listed_costs_no_kept_copy(tmp_path):
    swarm = History(tmp_path)
    swarm.run("wiki", "m1")
    full = swarm.back_up(keep={"keep_last": 1}).point.id
    swarm.data["m1"]["wiki"].size = 10
    swarm.back_up(keep={"keep_last": 1})
    swarm.points.unreadable.update(swarm.points.stored)
    with pytest.raises(CopyFailed):
        swarm.back_up(keep={"keep_last": 1})
    swarm.points.unreadable.clear()
    newest = swarm.back_up(keep={"keep_last": 1}).point.id
    assert swarm.ids() == [full, newest]


def test_a_manifest_in_a_damaged_pack_does_not_prevent_a_backup(tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    repository = Repository.parse({"directory": str(tmp_path / "data"), "password": "secret"})
    storing.open_repository(Catalog(repository), [], check_mode=False)
    first = store(repository, 1, tmp_path).point
    for pack in list(tmp_path.glob("data/points/data/*/*")):
        content = pack.read_bytes()
        pack.unlink()
        pack.write_bytes(content[::-1])
    shutil.rmtree(tmp_path / "cache")

    (note,) = storing.open_repository(Catalog(repository), ["blue"], check_mode=False).notes

    assert f"not compared with the data of recovery point {first.id}" in note


def test_an_image_with_lost_content_is_not_offered_for_reuse(tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    repository = Repository.parse({"directory": str(tmp_path / "data"), "password": "secret"})
    storing.open_repository(Catalog(repository), [], check_mode=False)
    point = dataclasses.replace(point_of(), archive=None, ledger=Ledger(), images=[])
    restic = repository.restic(VOLUMES)
    for name, size in (("damaged", 100_000), ("intact", 100)):
        (tmp_path / name).write_bytes(os.urandom(size))
        restic.run(["backup", str(tmp_path / name)])
        point.images.append(SavedImage(name, restic.snapshots("--no-lock")[-1]["id"], size, [], [], ["w1"]))
    Catalog(repository).write(point, None, tmp_path)
    max(tmp_path.glob("data/volumes/data/*/*"), key=lambda pack: pack.stat().st_size).unlink()
    restic.run(["rebuild-index"])
    DamageCheck(repository).check()
    opened = storing.open_repository(Catalog(repository), ["blue"], check_mode=False)
    assert [image.id for image in opened.images["blue"]] == ["intact"]
