# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nights with real restic: what they walk, and which damage they and a verification find behind the controller's cache."""

from __future__ import annotations

import dataclasses
import os
import shutil
import subprocess
import tempfile
import time
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.action import swarm_recovery_point
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import (
    POINTS,
    VOLUMES,
    Repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.server import (
    address_of,
    serve_repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import DATA_TAG
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import nightly_check
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.lost_copies import (
    with_proven_losses,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.reading import read_next_part
from ansible_collections.quorate.swarm.tests.unit import recovery_points
from ansible_collections.quorate.swarm.tests.unit.backup_node import weaken_key
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("restic", "rclone")
both_backends = pytest.mark.parametrize("site", ["directory", "rest"], indirect=True)


class Site:
    """C(walked) has the data snapshots that each restic check of the last night has seen."""

    def __init__(self, directory, place, monkeypatch):
        self.directory = directory
        self.repository = Repository.parse({**place, "password": "secret"})
        self.night = 0
        self.walked = []
        run = ResticProgram.run

        def observed(restic, command, **options):
            if command[0] == "check":
                self.walked.append(len(restic.snapshots("--no-lock", "--tag", DATA_TAG)))
            return run(restic, command, **options)

        monkeypatch.setattr(ResticProgram, "run", observed)

    def files(self, pattern):
        return {path for path in (self.directory / "repository").glob(pattern) if path.is_file()}

    def upload(self):
        """Store new content as a node does. Returns its pack, index file and snapshot file."""
        self.night += 1
        before = self.files("volumes/**/*")
        (self.directory / "file").write_bytes(os.urandom(100_000))
        tags = f"--tag={DATA_TAG},swarm=blue,point=2025010{self.night}T000000Z"
        self.repository.restic(VOLUMES).run(["backup", "--force", "--no-cache", tags, "file"], directory=self.directory)
        (index,) = self.files("volumes/index/*") - before
        (self.snapshot,) = self.files("volumes/snapshots/*") - before
        pack = max(self.files("volumes/data/*/*") - before, key=os.path.getsize)
        return SimpleNamespace(pack=pack, index=index, snapshot=self.snapshot)

    def store(self, **keep):
        self.walked = []
        copy = recovery_points.copy("data", recovery_points.use(), snapshot=self.snapshot.name)
        point = dataclasses.replace(
            recovery_points.point(copy, identifier=f"2025010{self.night}T000000Z"), archive=None
        )
        catalog = Catalog(dataclasses.replace(self.repository, keep=keep) if keep else self.repository)
        return storing.store(catalog, point, None, self.directory, takes_all=True)

    def back_up(self, **keep):
        files = self.upload()
        stored = self.store(**keep)
        assert (stored.point.failures, stored.damage, stored.retention_problem) == ([], "", "")
        return files


def corrupt(path):
    path.chmod(0o600)
    path.write_bytes(path.read_bytes()[:-4] + b"oops")


def paste(message):
    command = message.partition("Run on the controller: ")[2]
    assert command, message
    subprocess.run(["sh", "-c", command], env={**os.environ, "PASSWORD": "secret"}, check=True)


@pytest.fixture(name="empty", scope="module")
def _empty(tmp_path_factory):
    directory = tmp_path_factory.mktemp("empty")
    repository = Repository.parse({"directory": str(directory), "password": "secret"})
    for part, password in ((POINTS, repository.password), (VOLUMES, repository.password_of(VOLUMES))):
        restic = repository.restic(part)
        restic.run(["init"])
        weaken_key(directory / part / "keys", restic.read(["cat", "masterkey", "--quiet", "--no-cache"]), password)
    return directory


@pytest.fixture(name="site")
def _site(request, empty, tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    path = shutil.copytree(empty, tmp_path / "repository")
    if getattr(request, "param", "") == "rest":
        with serve_repository(path, "served") as server:
            yield Site(tmp_path, {"repository": address_of(server.port, "served")}, monkeypatch)
    else:
        yield Site(tmp_path, {"directory": str(path)}, monkeypatch)


@both_backends
def test_a_night_walks_its_own_snapshots_and_each_week_all(site, monkeypatch):
    for day, expected in ((0, 1), (6, 1), (8, 3), (9, 1)):
        monkeypatch.setattr(nightly_check, "time", SimpleNamespace(time=lambda day=day: time.time() + day * 86400))
        site.back_up()
        assert site.walked == [expected]


def test_an_unreadable_record_costs_one_walk_and_retention_none(site):
    site.back_up()
    (record,) = site.directory.glob("cache/*/checked-1.json")
    record.write_text("[")
    site.back_up()
    assert site.walked == [2]
    site.upload()
    assert len(site.store(keep_last=1).removed) == 2 and site.walked == [1]


@both_backends
@pytest.mark.parametrize("lost", ["pack", "pack index"])
@pytest.mark.parametrize("age", ["old", "new"])
def test_a_loss_is_found_the_same_night_and_stops_retention(site, age, lost):
    """Without the index file too, packs and index agree, and only the trees show the loss."""
    files = {"old": site.back_up(), "new": site.upload()}[age]
    for name in lost.split():
        getattr(files, name).unlink()
    stored = site.store(keep_last=1)
    assert "DAMAGED" in stored.damage and not stored.removed
    if lost == "pack" or age == "new":
        assert not stored.point.is_complete


@pytest.mark.parametrize("part", [POINTS, VOLUMES])
def test_a_corrupt_snapshot_file_is_named_although_it_is_cached(site, part):
    site.back_up()
    file = min(site.files(f"{part}/snapshots/*"))
    corrupt(file)
    site.upload()
    assert file.name in " ".join(site.store().retention_lines)
    site.upload()
    stored = site.store(keep_last=1)
    assert file.name in stored.retention_problem and not (stored.removed or stored.is_retention_postponed)


def test_a_corrupt_index_of_the_points_in_a_directory_is_rebuilt(site):
    site.back_up()
    corrupt(*site.files("points/index/*"))
    assert "Rebuilt the index" in Catalog(site.repository).tidy()[0]
    shutil.rmtree(site.directory / "cache")
    catalog = Catalog(site.repository)
    assert catalog.read(*catalog.listed()).copies and catalog.tidy() == []


def test_a_verification_meets_a_corrupt_index_of_the_points_and_prints_its_cure(site, monkeypatch):
    def read(step):
        catalog = Catalog(swarm_recovery_point._repository_for(step, None))
        return catalog.read(*catalog.listed())

    monkeypatch.setattr(swarm_recovery_point, "repository_in_use", lambda settings: site.repository)
    monkeypatch.setattr(
        swarm_recovery_point, "create_temporary_directory", lambda: tempfile.mkdtemp(dir=site.directory)
    )
    monkeypatch.setattr(f"{ResticProgram.__module__}._INDEX_PAUSES", ())
    site.back_up()
    corrupt(*site.files("points/index/*"))
    assert read("read").copies
    with pytest.raises(SwarmError) as raised:
        read("read_each")
    paste(str(raised.value))
    assert read("read_each").copies


def test_a_verification_prints_the_cure_for_a_corrupt_index_of_the_volumes(site, monkeypatch):
    monkeypatch.setattr(f"{ResticProgram.__module__}._INDEX_PAUSES", ())
    files = site.back_up()
    corrupt(files.index)
    variables = {
        "RESTIC_REPOSITORY": site.repository.address(VOLUMES),
        "RESTIC_PASSWORD": site.repository.password_of(VOLUMES),
    }
    node = ResticProgram({**os.environ, **variables}, timeout=60, options=["--no-cache"])
    with pytest.raises(SwarmError, match="rebuild-index") as raised:
        node.run(["dump", "--no-lock", files.snapshot.name, "/file"])
    options = {"snapshots": [{"snapshot": files.snapshot.name}], "trials": [{"snapshots": [0]}]}
    result = {"trials": [{"result": "untested", "problem": str(raised.value)}]}
    (trial,) = with_proven_losses(site.repository, options, result, [VOLUMES])["trials"]
    assert trial["result"] == "untested"
    assert "rebuild-index" in read_next_part(site.repository, 1, site.directory, check_mode=False).problem
    paste(trial["problem"])
    node.run(["dump", "--no-lock", files.snapshot.name, "/file"])
