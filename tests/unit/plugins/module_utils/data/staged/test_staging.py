# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import itertools
import os
import shutil
import stat
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.staged.staging import CONTENT, Staging
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import workspace
from ansible_collections.quorate.swarm.tests.unit.fake_volumes import VolumeEngine

OLD = {"both": "old", "only old": "old", "sub/file": "old"}
NEW = {"both": "new", "only new": "new", "sub/other": "new"}
KINDS = ("volume", "bound volume", "directory", "mount point")
OPERATIONS = ((os, "replace"), (Path, "rename"), (Path, "mkdir"), (os, "chown"), (shutil, "copystat"))


class Killed(BaseException):
    pass


def write(path, content):
    """A string is a file, and a dictionary a tree."""
    if isinstance(content, str):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
        return
    path.mkdir(parents=True, exist_ok=True)
    for name, text in content.items():
        write(path / name, text)


def read(path):
    if path.is_file():
        return path.read_text()
    files = {str(file.relative_to(path)): file.read_text() for file in path.rglob("*") if file.is_file()}
    return {name: text for name, text in files.items() if not name.startswith(".quorate-swarm-")}


class Place:
    """A location with old data, or None, and a finished download."""

    def __init__(self, folder, monkeypatch, kind, old, new):
        self.engine, self.folder, self.monkeypatch = VolumeEngine(folder / "docker"), folder, monkeypatch
        self.path = folder / ("docker/volumes/db/_data" if kind == "volume" else "srv/db")
        options = {"type": "none", "o": "bind", "device": str(self.path)} if kind == "bound volume" else {}
        self.given = {"kind": "bind mount", "source": str(self.path)}
        if kind.endswith("volume"):
            self.given = {"kind": "volume", "source": "db", "options": options, "labels": {"stack": "shop"}}
        if old is not None:
            write(self.path, old)
            if kind.endswith("volume"):
                self.engine.client().create("db", labels={"stack": "shop"}, options=options)
        monkeypatch.setattr(workspace, "is_mount_point", lambda path: kind == "mount point" and path == self.path)
        content = self.staging().workspace.create() / CONTENT
        write(content, new)
        content.chmod(0o750)
        self.staging().mark_ready()

    def staging(self, snapshot="snapshot"):
        volumes = self.engine.client()
        return Staging(volumes, volumes.locate(self.given), snapshot)

    def put_in_place(self, operations):
        """Kill it after so many file operations. Returns whether it has finished before."""
        count = itertools.count(1)

        def counted(function):
            def call(*arguments, **options):
                function(*arguments, **options)
                if next(count) == operations:
                    raise Killed

            return call

        with self.monkeypatch.context() as patch, contextlib.suppress(Killed):
            for owner, name in OPERATIONS:
                patch.setattr(owner, name, counted(getattr(owner, name)))
            self.staging().put_in_place()
            return True
        return False

    def aside(self):
        name = self.staging().set_aside
        return read(Path(self.engine.volumes[name]["Mountpoint"] if name in self.engine.volumes else name))


@pytest.fixture
def interrupted(tmp_path, monkeypatch):
    """Yields a new place for each point at which put_in_place() can be killed, and one where it was not."""
    monkeypatch.setattr(trees, "flush", lambda path: None)
    monkeypatch.setattr(os, "fsync", lambda descriptor: None)

    def places(kind, old, new):
        for operations in itertools.count(1):
            place = Place(tmp_path.resolve() / str(operations), monkeypatch, kind, old, new)
            is_finished = place.put_in_place(operations)
            yield place
            if is_finished:
                assert operations > 2
                return

    return places


@pytest.mark.parametrize(
    ("kind", "old", "new"),
    [
        *((kind, old, NEW) for kind in KINDS for old in (OLD, {}, None) if (kind, old) != ("mount point", None)),
        *((kind, OLD, {}) for kind in KINDS),
        *(("file", old, "new") for old in ("old", "", None, {})),
        ("directory", "old", NEW),
    ],
)
def test_a_rerun_after_a_kill_ends_right_and_loses_nothing(interrupted, kind, old, new):
    for place in interrupted(kind, old, new):
        place.staging().put_in_place()
        place.staging().put_in_place()
        assert place.staging().is_in_place and not place.staging().is_half_moved
        assert read(place.path) == new and stat.S_IMODE(place.path.stat().st_mode) == 0o750
        assert not old or place.aside() == old
        assert old or kind == "file" or place.staging().set_aside == ""
        assert not kind.endswith("volume") or place.engine.volumes["db"]["Labels"] == {"stack": "shop"}


@pytest.mark.parametrize("kind", KINDS)
def test_a_mixture_never_passes_for_data(interrupted, kind):
    for place in interrupted(kind, OLD, NEW):
        assert place.staging().is_half_moved or not place.path.exists() or read(place.path) in (OLD, NEW)
        assert not place.staging("another snapshot").is_in_place


@pytest.mark.parametrize(
    ("kind", "old"), [*((kind, old) for kind in KINDS for old in (OLD, {})), ("file", "old"), ("file", None)]
)
def test_what_is_written_between_a_kill_and_the_rerun_is_set_aside_too(interrupted, kind, old):
    """After a reboot, a container or the provisioning may have used the location."""
    is_file = kind == "file"
    for place in interrupted(kind, old, "new" if is_file else NEW):
        if place.staging().is_in_place:
            continue
        file = place.path if is_file else place.path / "both"
        if not file.exists():
            write(file, "meanwhile")
        kept = [each.read_text() for each in place.folder.rglob("*") if each.is_file()]
        place.staging().put_in_place()
        after = [each.read_text() for each in place.folder.rglob("*") if each.is_file()]
        assert all(after.count(text) == kept.count(text) for text in ("old", "meanwhile"))
        assert read(place.path) == ("new" if is_file else NEW)


def test_lost_and_found_stays_in_a_mount_point(interrupted):
    *dummy, place = interrupted("mount point", {**OLD, "lost+found/1": "here"}, {**NEW, "lost+found/2": "there"})
    assert read(place.path) == {**NEW, "lost+found/1": "here"}


@pytest.mark.parametrize("is_mount_point", [False, True])
def test_the_scratch_copy_of_a_backup_stays_on_the_disk_of_its_data_if_it_can(tmp_path, monkeypatch, is_mount_point):
    def stat_on_second_disk(path, real=Path.stat, **options):
        return SimpleNamespace(st_dev=-1) if path == location.path else real(path, **options)

    volumes = VolumeEngine(tmp_path / "docker").client()
    write(tmp_path, {"disk/db": OLD, "docker/volumes": {}})
    location = volumes.locate({"kind": "bind mount", "source": str(tmp_path / "disk/db")})
    monkeypatch.setattr(Path, "stat", stat_on_second_disk)
    monkeypatch.setattr(workspace, "is_mount_point", lambda path: is_mount_point)
    scratch = workspace.Workspace.for_backup(volumes, location)
    assert tmp_path / ("docker" if is_mount_point else "disk") in scratch.path.parents
