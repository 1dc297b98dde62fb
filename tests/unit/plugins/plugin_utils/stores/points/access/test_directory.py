# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A directory repository whose disk fills up or loses power, with real restic and rclone."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import directory, tunnel
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.directory import RepositoryFull
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.tunnel import Grant
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import as_a_node, unpacked

pytestmark = needs("restic", "rclone")
LOCAL = SimpleNamespace(transport="local")
NAME = hashlib.sha256(b"what was being written").hexdigest()
MIB = 1 << 20


class Site:
    """The repository of release 1.0.0 in a directory of its own."""

    def __init__(self, parent):
        self.repository = unpacked(parent)
        self.path = Path(self.repository.location)
        self.volumes, self.restic = self.path / VOLUMES, self.repository.restic(VOLUMES)

    def tidy(self):
        return directory.tidy(self.path, lambda store: self.restic)

    def files(self, kind=""):
        return {path for path in (self.volumes / kind).rglob("*") if path.is_file()}

    def leave(self, kind, content):
        path = self.volumes / kind / (NAME[:2] if kind == "data" else "") / NAME
        path.write_bytes(content)
        return path

    def store(self, tree):
        return as_a_node(self.repository).store_tree(tree).id

    def restored(self, snapshot, target):
        as_a_node(self.repository).restore_tree(snapshot, target)
        return (target / "tree/file").read_bytes()

    def lose_power_while_uploading(self):
        """Leave the record of an upload that has never ended."""
        script = f"import os, pathlib, sys, {directory.__name__} as d\nwith d.register_upload(pathlib.Path(sys.argv[1]), 'volumes'): os._exit(0)"
        environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
        subprocess.run([sys.executable, "-c", script, self.path], env=environment, check=True)


def tree_with(directory, content):
    (directory / "tree").mkdir(exist_ok=True)
    (directory / "tree/file").write_bytes(content)
    return directory / "tree"


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


@pytest.fixture
def small(tmp_path):
    """On a disk of 16 MiB."""
    disk = tmp_path / "disk"
    disk.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", disk], check=False).returncode:
        pytest.skip("a small disk needs the right to mount")
    try:
        yield Site(disk)
    finally:
        subprocess.run(["umount", "--lazy", disk], check=True)


def fill(site, *, leaving=0):
    (site.path.parent / "filler").write_bytes(bytes(shutil.disk_usage(site.path).free - leaving))


def test_a_sound_repository_is_left_alone_without_starting_restic(site):
    before = site.files()
    with directory.register_upload(site.path, VOLUMES):
        pass
    assert directory.tidy(site.path, lambda store: pytest.fail("restic is not needed")) == []
    assert site.files() == before
    assert not list(site.path.glob(".upload-*"))


def test_what_a_full_disk_has_left_is_removed(site):
    snapshots = site.files("snapshots")
    left = [site.leave("index", b"what was"), *(site.leave(kind, b"") for kind in ("data", "snapshots", "locks"))]
    with pytest.raises(CopyFailed):
        site.restic.run(["list", "blobs", "--no-lock"])

    assert site.tidy() == [f"Removed 4 damaged files from {site.volumes}, which an interrupted upload had left"]

    assert not any(path.exists() for path in left)
    assert site.files("snapshots") == snapshots
    site.restic.run(["check", "--read-data"])


def test_what_a_running_upload_writes_is_not_removed(site):
    with directory.register_upload(site.path, VOLUMES):
        growing = [site.leave("data", b""), site.leave("index", b"what was")]
        assert site.tidy() == []
        assert all(path.exists() for path in growing)


def test_an_older_pack_or_snapshot_with_damage_stays_for_restic_to_salvage(site):
    damaged = [site.leave(kind, b"what was being wr1tten") for kind in ("data", "snapshots")]
    for path in damaged:
        os.utime(path, (0, 0))
    site.lose_power_while_uploading()
    assert site.tidy() == []
    assert all(path.exists() for path in damaged)


def test_after_a_power_failure_the_next_backup_does_not_rely_on_a_cut_pack(site, tmp_path):
    content, before = os.urandom(100_000), site.files("data")
    site.lose_power_while_uploading()
    site.store(tree_with(tmp_path, content))
    pack = max(site.files("data") - before, key=lambda path: path.stat().st_size)
    pack.chmod(0o600)
    os.truncate(pack, 4096)

    assert "Removed 1 damaged" in site.tidy()[0]

    assert before <= site.files("data")
    assert site.restored(site.store(tmp_path / "tree"), tmp_path / "restored") == content


def test_no_upload_begins_until_the_index_is_rebuilt(site):
    site.leave("data", b"")

    def unavailable(store):
        raise Refused("read the password", "it is missing")

    assert "is not finished: Could not read the password" in directory.tidy(site.path, unavailable)[-1]
    with pytest.raises(Refused, match="its index could not be rebuilt"), directory.register_upload(site.path, VOLUMES):
        pass


@pytest.mark.parametrize(
    ("hostname", "exclusive", "stays"),
    [("node", False, False), ("node", True, True), (os.uname().nodename, False, True)],
)
def test_only_the_lock_of_a_node_is_removed_after_its_upload(site, hostname, exclusive, stays):
    with directory.register_upload(site.path, VOLUMES):
        lock = site.leave("locks", b"what was being written")
    restic = SimpleNamespace(read=lambda command: json.dumps({"hostname": hostname, "exclusive": exclusive}))
    assert directory.tidy(site.path, lambda store: restic) == []
    assert lock.exists() is stays


def test_a_read_only_directory_with_an_empty_index_file_restores(small, tmp_path):
    snapshot = small.store(tree_with(tmp_path, b"first"))
    empty = small.leave("index", b"")
    subprocess.run(["mount", "-o", "remount,ro", small.path.parent], check=True)

    def restore(options):
        DataRepository({"repository": None, **options}).restore_tree(snapshot, tmp_path / "restored")
        return {}

    assert small.tidy() == []
    tunnel.run_with_grant(small.repository, Grant(VOLUMES), LOCAL, restore)
    assert (tmp_path / "restored/tree/file").read_bytes() == b"first"
    assert empty.exists()


def test_the_reserve_is_a_sixteenth_of_a_small_disk_and_check_mode_makes_none(small):
    directory.require_room(small.path, check_mode=True)
    assert not (small.path / "reserve").exists()
    directory.require_room(small.path)
    assert (small.path / "reserve").stat().st_blocks * 512 == MIB


def test_a_backup_is_refused_at_once_on_a_full_disk(small):
    directory.require_room(small.path)
    fill(small)
    expected = rf"write to {small.path} on the controller: its disk is full \(0 B free.*quorate.swarm.remove_points"
    with pytest.raises(RepositoryFull, match=expected):
        directory.require_room(small.path)
    with pytest.raises(RepositoryFull, match=expected):
        tunnel.run_with_grant(
            small.repository, Grant(VOLUMES, writes=True), LOCAL, lambda options: pytest.fail("the module has started")
        )


def test_an_upload_that_fills_the_disk_is_ended_and_quotes_rclone(small, tmp_path):
    tree = tree_with(tmp_path, os.urandom(4 * MIB))
    fill(small, leaving=2 * MIB)

    def store(options):
        DataRepository({"repository": None, **options}).store_tree(tree)
        pytest.fail("restic has stored it")

    with pytest.raises(RepositoryFull, match=r"its disk is full .* rclone logged: data/.*(space left|disk space)"):
        tunnel.run_with_grant(small.repository, Grant(VOLUMES, writes=True), LOCAL, store)


def test_data_is_removed_with_no_byte_free(small, tmp_path):
    directory.require_room(small.path)
    shared, tree = os.urandom(3 * MIB), tree_with(tmp_path, b"")
    (tree / "old").write_bytes(os.urandom(2 * MIB))
    mixed = small.store(tree_with(tmp_path, shared))
    (tree / "old").write_bytes(os.urandom(3 * MIB))
    alone = small.store(tree)
    (tree / "old").unlink()
    kept = small.store(tree)
    fill(small)
    with pytest.raises(CopyFailed, match="unable to create lock"):
        small.restic.forget([alone])

    with directory.make_room_for_removal(small.path):
        small.restic.forget([mixed, alone], prune=False)
        directory.prune(small.path, small.restic)

    assert shutil.disk_usage(small.path).free > 2.9 * MIB
    assert (small.path / "reserve").stat().st_size == MIB
    assert small.restored(kept, tmp_path / "restored") == shared


def test_a_full_disk_without_a_reserve_is_named(small):
    fill(small)
    with pytest.raises(RepositoryFull, match="no space left on device"), directory.make_room_for_removal(small.path):
        directory.prune(small.path, small.restic)


def test_another_full_disk_is_not_blamed_on_the_repository_and_the_reserve_comes_back(small):
    directory.require_room(small.path)
    fill(small)
    with pytest.raises(CopyFailed, match="restic-temp-pack"), directory.make_room_for_removal(small.path):
        raise failure("backup", 1, "write /tmp/restic-temp-pack-1: no space left on device")
    assert (small.path / "reserve").stat().st_size == MIB


def test_the_packs_of_an_upload_are_synced_with_their_directories(site, monkeypatch):
    synced = set()
    with directory.register_upload(site.path, VOLUMES):
        pack = site.leave("data", b"what was being written")
        monkeypatch.setattr(os, "fsync", lambda descriptor: synced.add(os.fstat(descriptor).st_ino))
    assert {pack.stat().st_ino, pack.parent.stat().st_ino} <= synced


def test_a_lock_that_cannot_be_read_stays(site):
    def read(command):
        raise failure("cat", 1, "input/output error")

    with directory.register_upload(site.path, VOLUMES):
        lock = site.leave("locks", b"what was being written")
    assert directory.tidy(site.path, lambda store: SimpleNamespace(read=read)) == [] and lock.exists()


def test_the_reserve_on_a_large_disk_has_room_for_two_packs(tmp_path, monkeypatch):
    monkeypatch.setattr(shutil, "disk_usage", lambda path: SimpleNamespace(total=1 << 40, free=1 << 39))
    directory.require_room(tmp_path)
    assert (tmp_path / "reserve").stat().st_size == 2 * 16 * MIB


def test_the_reserve_is_given_up_before_the_disk_is_entirely_full(small):
    directory.require_room(small.path)
    fill(small, leaving=MIB // 2)
    with directory.make_room_for_removal(small.path):
        assert not (small.path / "reserve").exists()


def test_a_lock_from_before_the_failed_upload_stays(site):
    restic = SimpleNamespace(read=lambda command: b'{"exclusive": false, "hostname": "another-host"}')
    with directory.register_upload(site.path, VOLUMES):
        lock = site.leave("locks", b"what was being written")
    os.utime(lock, (0, 0))
    directory.tidy(site.path, lambda store: restic)
    assert lock.exists()
