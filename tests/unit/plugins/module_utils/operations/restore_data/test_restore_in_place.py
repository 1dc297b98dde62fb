# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores over existing files, with real restic: in place, and after an interrupted download."""

from __future__ import annotations

import dataclasses
import itertools
import json
import os
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.incremental.live_tree import LiveTree
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import disk
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data.undo_record import UndoRecord
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram
from ansible_collections.quorate.swarm.tests.unit import busy_tree
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from ansible_collections.quorate.swarm.tests.unit.busy_tree import record
from ansible_collections.quorate.swarm.tests.unit.data_node import DataNode, Link, actions, bind, files, volume, write

FIRST, SECOND, THIRD = "20260101T000000Z", "20260102T000000Z", "20260103T000000Z"
GOOD = {"page": "good", "folder/same": "same", "shape": "file"}
BAD = {"page": "bad and longer", "folder/same": "same", "shape/inner": "directory", "ransom": "note"}


class Scene:
    def __init__(self, node, repository, name):
        self.node, self.repository, self.options = node, repository, {"cluster_id": name, "existing": "set_aside"}
        self.tree, self.data, self.snapshot = node.data("media"), volume("media"), {}
        node.options = repository.options
        node.add_volume("media", GOOD)

    def use_mount_point(self):
        self.tree, self.data = self.node.srv, bind(self.node.srv)
        self.node.mount(self.tree, GOOD)

    def back_up(self, **more):
        self.repository.restic("backup", self.tree.name, cwd=self.tree.parent)
        newest = json.loads(self.repository.restic("snapshots", "--no-lock", "--json"))[-1]
        self.snapshot = {
            "snapshot": newest["id"],
            "entry": self.tree.name,
            "data": [{**self.data, "allocated": 8192, **more}],
        }

    def damage(self):
        (self.tree / "shape").unlink()
        write(self.tree, BAD)

    def restore(self, **options):
        return self.node.restore(self.snapshot, **{"in_place": True, "undo_id": FIRST, **self.options, **options})


@pytest.fixture(name="repository", scope="module")
def _repository(tmp_path_factory):
    return Repository(tmp_path_factory.mktemp("restic"))


@pytest.fixture(name="scene")
def _scene(tmp_path, api, monkeypatch, run_module, repository):
    return Scene(DataNode(tmp_path, api, monkeypatch, run_module), repository, tmp_path.name)


def break_off(monkeypatch, verb, *, after):
    """The next such command of restic loses its connection, before or after its work."""
    real = ResticProgram.run_once

    def run(restic, command, **options):
        if command[0] != verb:
            return real(restic, command, **options)
        monkeypatch.setattr(ResticProgram, "run_once", real)
        if after:
            real(restic, command, **options)
        raise CopyFailed(f"run restic {verb}", "dial tcp: connection refused", status=1)

    monkeypatch.setattr(ResticProgram, "run_once", run)


def test_a_full_disk_names_the_restore_in_place_which_can_be_undone(scene, monkeypatch):
    (scene.tree / "large").write_bytes(os.urandom(9 << 20))  # restic cuts it into several blobs
    os.link(scene.tree / "large", scene.tree / "second name")
    write(scene.tree, {"link": Link("page"), "\udcff": "not UTF-8"})
    good = record(scene.tree)
    scene.back_up()
    scene.damage()
    with (scene.tree / "large").open("r+b") as file:
        file.write(b"damage")
    os.link(scene.tree / "page", scene.node.folder / "outside")
    bad = record(scene.tree)
    with monkeypatch.context() as patch:
        patch.setattr(disk, "MARGIN", 1 << 60)
        assert "add -e restore_data_in_place=true" in scene.restore(in_place=False)["msg"]
        assert actions(scene.restore(check=True)) == ["overwritten"] and record(scene.tree) == bad
        assert scene.restore()["data"][0]["undo"] == FIRST
    assert record(scene.tree) == good and (scene.node.folder / "outside").read_text() == BAD["page"]
    assert actions(scene.restore(undo=FIRST, undo_id=SECOND)) == ["overwritten"]
    assert record(scene.tree) == bad and set(scene.node.volumes) == {"media"}


def test_excluded_paths_are_neither_stored_nor_deleted(scene):
    scene.back_up(excludes=["*.tmp"])
    write(scene.tree, {"new/a.tmp": "excluded", "new/b": "deleted"})
    scene.restore()
    assert files(scene.tree) == {**GOOD, "new/a.tmp": "excluded"}
    stored = scene.repository.restic("ls", "--no-lock", "latest")
    assert b"new/b" in stored and b"a.tmp" not in stored


def test_nothing_is_overwritten_unless_it_is_stored(scene, monkeypatch):
    scene.back_up()
    scene.damage()
    for state in ("downloaded", "saved", "moved"):
        break_off(monkeypatch, "backup", after=False)
        assert "connection refused" in scene.restore(state=state)["msg"] and files(scene.tree) == BAD


def test_what_is_written_after_the_save_is_saved_too(scene):
    scene.back_up()
    scene.restore(state="saved")
    scene.damage()
    scene.restore(state="moved")
    assert files(scene.tree) == GOOD
    scene.restore(undo=FIRST, undo_id=SECOND)
    assert files(scene.tree) == BAD


def test_keys_and_unknown_ids_are_refused(scene):
    scene.back_up()
    assert "the repository has no such data" in scene.restore(undo=SECOND)["msg"]
    write(scene.tree, {"swarm-node.key": "secret"})
    assert "must not get into a host's store" in scene.restore()["msg"]


@pytest.mark.parametrize("is_mount_point", [False, True])
@pytest.mark.parametrize("undo", ["", FIRST])
def test_an_interruption_shows_no_partial_data_and_cannot_be_cancelled(scene, monkeypatch, is_mount_point, undo):
    if is_mount_point:
        scene.use_mount_point()
    scene.back_up()
    scene.damage()
    break_off(monkeypatch, "restore", after=False)
    assert scene.restore()["failed"] and not files(scene.tree)
    assert "Finish the restore, or undo it" in scene.restore(state="reverted", data=[scene.data])["msg"]
    assert "half replaced" in scene.restore(state="discarded", data=[scene.data])["msg"]
    assert "restore in place is unfinished" in scene.restore(in_place=False)["msg"]
    assert scene.restore(undo=undo, undo_id=SECOND)["data"][0]["undo"] == FIRST
    assert files(scene.tree) == (BAD if undo else GOOD) and not scene.node.leftovers()


@pytest.mark.parametrize("is_mount_point", [False, True])
def test_a_rerun_finishes_after_a_kill_at_any_change(scene, is_mount_point):
    if is_mount_point:
        scene.use_mount_point()
    scene.back_up()
    for changes in itertools.count(0, int(os.environ.get("QUORATE_KILL_STEP", "5"))):
        scene.damage()
        scene.restore(state="saved", resume=True)
        was_killed = scene.node.killed_after(changes, lambda: scene.restore(state="moved", resume=True))
        if changes % 2:
            assert actions(scene.restore(undo=FIRST, undo_id=SECOND, resume=True)) and files(scene.tree) == BAD
        assert actions(scene.restore(undo_id=SECOND, resume=True)) == ["overwritten"]
        scene.restore(state="cleaned")
        assert files(scene.tree, everything=True) == GOOD and set(scene.node.volumes) == {"media"}
        if not was_killed:
            break


@pytest.mark.parametrize("keep_going", [False, True])
def test_an_interrupted_download_is_continued(scene, monkeypatch, keep_going):
    monkeypatch.setattr(DataRepository, "repairs_files", True)  # an older restic writes the same files again
    scene.back_up()
    scene.damage()
    break_off(monkeypatch, "restore", after=True)
    assert "connection refused" in str(scene.restore(in_place=False, keep_going=keep_going))
    (partial,) = scene.node.root.glob("volumes/quorate-swarm-restore-*/_data/download/_data")
    (partial / "page").write_text("torn")
    with (partial / "folder/same").open() as finished:
        assert actions(scene.restore(in_place=False)) == ["replaced"] and files(scene.tree) == GOOD
        assert os.fstat(finished.fileno()).st_nlink == 1


def test_a_partial_download_outlasts_an_obstacle_that_says_nothing_about_it(scene, monkeypatch):
    monkeypatch.setattr(DataRepository, "repairs_files", True)
    scene.back_up()
    break_off(monkeypatch, "restore", after=True)
    scene.restore(in_place=False)
    monkeypatch.setattr(os, "access", lambda path, mode: False)
    assert "is read-only" in scene.restore(in_place=False, keep_going=True)["data"][0]["problem"]
    assert list(scene.node.root.glob("volumes/quorate-swarm-restore-*/_data/download/_data/page"))


@pytest.mark.parametrize("version", [1, 2])
def test_a_record_of_each_version_is_read(tmp_path, version):
    shutil.copy(Path(busy_tree.__file__).with_name("fixtures") / f"undo-{version}.json", tmp_path / "undo")
    assert UndoRecord.read(tmp_path).id == FIRST


def test_what_is_written_after_a_kill_just_before_the_overwrite_is_saved_too(scene):
    scene.back_up()
    scene.restore(state="saved")
    (workspace,) = scene.node.leftovers()
    (workspace / "_data/taken").touch()
    scene.damage()
    scene.restore(state="moved")
    scene.restore(undo=FIRST, undo_id=SECOND)
    assert files(scene.tree) == BAD


def test_what_is_written_to_a_half_emptied_mount_point_is_saved_too(scene):
    scene.use_mount_point()
    scene.back_up()
    scene.restore(state="saved")
    (workspace,) = scene.node.leftovers()
    write(workspace, {"taken": "", "entries": {}})
    for name in ("page", "folder"):
        (scene.tree / name).rename(workspace / "entries" / name)
    later = {"page": "written again", "folder/order": "new"}
    write(scene.tree, later)
    assert scene.restore(state="moved", undo_id=SECOND)["data"][0]["undo"] == SECOND
    assert files(scene.tree) == GOOD
    scene.restore(undo=SECOND, undo_id=THIRD)
    assert files(scene.tree) == {**GOOD, **later}


def test_an_undo_never_takes_the_data_of_another_node_with_the_same_host_name(scene):
    swarm = scene.node.api.answers["/info"][1]["Swarm"]
    scene.back_up()
    for node_id in ("first", "second"):
        swarm["NodeID"] = node_id
        write(scene.tree, {"page": node_id})
        scene.restore()
    swarm["NodeID"] = "first"
    scene.restore(undo=FIRST, undo_id=SECOND)
    assert files(scene.tree)["page"] == "first"
    swarm["NodeID"] = "third"
    assert "it has not overwritten volume media on this node" in scene.restore(undo=FIRST, undo_id=SECOND)["msg"]


def test_data_that_changes_while_it_is_saved_is_not_overwritten(scene, monkeypatch):
    def store(*words, real=DataRepository.store_changes, **options):
        snapshot = real(*words, **options)
        write(scene.tree, {"order": "new"})
        return snapshot

    scene.back_up()
    monkeypatch.setattr(DataRepository, "store_changes", store)
    assert "it has changed meanwhile" in scene.restore()["msg"]
    assert files(scene.tree) == {**GOOD, "order": "new"}


@pytest.mark.parametrize("in_place", [False, True])
def test_data_of_another_id_range_is_refused_in_the_plan(scene, in_place):
    scene.back_up(id_range="231072:231072")
    assert "dockremap:231072:65536" in scene.restore(in_place=in_place, check=True, keep_going=True)["msg"]


def test_an_agent_that_mounts_all_volumes_blocks_no_restore(scene):
    scene.back_up(id_range="0:0")
    scene.damage()
    scene.node.start("agent", scene.node.root / "volumes")
    assert actions(scene.restore(in_place=False)) == ["replaced"] and files(scene.tree) == GOOD


@pytest.mark.parametrize(("resume", "undo"), [(False, SECOND), (True, FIRST)])
def test_only_a_resumed_restore_relies_on_the_data_that_an_earlier_run_has_stored(scene, resume, undo):
    scene.back_up()
    scene.restore(state="saved")
    scene.restore(state="downloaded", undo_id=SECOND, resume=resume)
    assert scene.restore(state="saved", undo_id=SECOND, resume=True)["data"][0]["undo"] == undo


def test_an_undo_id_that_no_restore_has_printed_is_refused(scene):
    scene.back_up()
    scene.restore(state="saved", undo_id=SECOND)
    for unknown in (FIRST, THIRD):
        assert "the repository has no such data" in scene.restore(undo=unknown, check=True).get("msg", "")


def test_a_single_file_is_set_aside_instead_of_being_overwritten(scene):
    scene.tree = scene.node.srv / "settings"
    scene.data = bind(scene.tree)
    write(scene.tree, "good")
    scene.back_up()
    write(scene.tree, "bad")
    result = scene.restore()
    assert actions(result) == ["replaced"] and "it is not a directory" in str(result["notes"])
    assert (scene.tree.read_text(), Path(result["data"][0]["set_aside"]).read_text()) == ("good", "bad")


def test_stored_data_that_was_removed_from_the_repository_is_stored_again_before_the_overwrite(scene):
    scene.back_up()
    scene.damage()
    scene.restore(state="saved")
    tags = f"swarm={scene.options['cluster_id']},point={FIRST}"
    stored = json.loads(scene.repository.restic("snapshots", "--json", "--tag", tags))
    scene.repository.restic("forget", *(each["id"] for each in stored))
    for state in ("downloaded", "saved", "moved"):
        result = scene.restore(state=state, undo_id=SECOND, resume=True)
    assert actions(result) == ["overwritten"] and files(scene.tree) == GOOD
    scene.restore(state="cleaned")
    assert actions(scene.restore(undo=result["data"][0]["undo"], undo_id=THIRD)) and files(scene.tree) == BAD


@pytest.fixture(name="rot")
def _rot(scene):
    """Adds a file that has a pack of its own. Returns a function that changes one byte of that pack."""
    packs = Path(scene.repository.options["repository"], "data")

    def add(name):
        before = set(packs.glob("*/*"))
        (scene.tree / name).write_text(os.urandom(100_000).hex())
        scene.repository.restic("backup", name, cwd=scene.tree)
        pack = max(set(packs.glob("*/*")) - before, key=lambda path: path.stat().st_size)

        def flip():
            content = bytearray(pack.read_bytes())
            content[50_000] ^= 1
            pack.chmod(0o600)
            pack.write_bytes(content)

        return flip

    return add


def test_a_damaged_copy_is_found_while_the_services_run(scene, rot):
    flip = rot("photo")
    scene.back_up()
    flip()
    before = record(scene.tree)
    result = scene.restore(state="downloaded")
    assert result["failed"] and "read the copy of volume media" in result["msg"]
    assert record(scene.tree) == before and not scene.node.leftovers()


@pytest.mark.parametrize("state", ["saved", "moved", "restored"])
def test_nothing_is_overwritten_unless_the_stored_data_can_be_read(scene, rot, state):
    scene.back_up()
    rot("only on the disk")()
    before = record(scene.tree)
    result = scene.restore(state=state)
    assert result["failed"] and "read back the stored data of volume media" in result["msg"]
    assert record(scene.tree) == before
    assert not scene.restore(state="discarded", data=[scene.data]).get("failed")


def test_data_that_release_1_2_stored_without_reading_it_is_read_before_the_overwrite(scene, rot):
    scene.back_up()
    flip = rot("only on the disk")
    scene.restore(state="saved")
    (file,) = scene.node.root.glob("volumes/*/_data/undo")
    file.write_text(json.dumps({"version": 1, "id": FIRST, "digest": json.loads(file.read_text())["digest"]}))
    flip()
    assert scene.restore(state="moved", resume=True).get("failed") and "only on the disk" in files(scene.tree)


@pytest.mark.parametrize("is_mount_point", [False, True])
def test_a_restore_that_can_be_neither_finished_nor_undone_can_be_given_up(scene, rot, is_mount_point):
    if is_mount_point:
        scene.use_mount_point()
    flip = rot("photo")
    scene.back_up(excludes=["*.tmp"])
    write(scene.tree, {"photo": "short", "a.tmp": "excluded"})
    scene.restore(state="saved")
    flip()
    message = scene.restore(state="moved", resume=True)["msg"]
    (staged,) = scene.restore(state="listed", data=[scene.data])["staged"]
    assert staged["files"] in message and Path(staged["files"], "page").read_text() == "good"
    assert "give_up" in scene.restore(state="reverted", data=[scene.data])["msg"]
    for state in ("reverted", "reverted", "discarded"):
        assert not scene.restore(state=state, data=[scene.data], give_up=True).get("failed")
    assert {name: (scene.tree / name).read_text() for name in (*GOOD, "a.tmp")} == {**GOOD, "a.tmp": "excluded"}
    assert not scene.node.leftovers()


@pytest.mark.parametrize("is_mount_point", [False, True])
def test_giving_up_after_a_kill_at_any_change_keeps_every_file_that_is_left(scene, is_mount_point):
    if is_mount_point:
        scene.use_mount_point()
    scene.back_up(excludes=["*.tmp"])
    write(scene.tree, {"folder/a.tmp": "excluded"})
    for changes in itertools.count(0, int(os.environ.get("QUORATE_KILL_STEP", "5"))):
        scene.restore(state="saved", resume=True)
        was_killed = scene.node.killed_after(changes, lambda: scene.restore(state="moved", resume=True))
        options = {"data": [scene.data], "give_up": True}
        scene.node.killed_after(changes % 7, lambda options=options: scene.restore(state="reverted", **options))
        for state in ("reverted", "discarded"):
            assert not scene.restore(state=state, **options).get("failed")
        assert files(scene.tree)["folder/a.tmp"] == "excluded" and not scene.node.leftovers()
        if not was_killed:
            break


@pytest.mark.parametrize(
    ("pattern", "kept"), [("videos", "videos/a"), ("/videos/**/[a-c]", "videos/x/b"), ("*.m\\[4", "x/a.m[4")]
)
def test_an_undo_keeps_what_its_snapshot_excludes(scene, pattern, kept):
    write(scene.tree, {kept: "in no snapshot"})
    scene.back_up(excludes=[pattern])
    scene.damage()
    scene.restore()
    scene.snapshot["data"][0]["excludes"] = ["page"]  # of a later recovery point
    result = scene.restore(undo=FIRST, undo_id=SECOND)
    assert files(scene.tree) == {**BAD, kept: "in no snapshot"} and "stay as they are" in str(result["notes"])
    scene.restore(undo=SECOND, undo_id=THIRD)
    assert files(scene.tree) == {**GOOD, kept: "in no snapshot"}


def test_an_interrupted_overwrite_is_not_continued_over_paths_that_it_has_not_stored(scene, monkeypatch):
    scene.back_up(excludes=["videos"])
    write(scene.tree, {"videos/a": "in no snapshot"})
    break_off(monkeypatch, "restore", after=False)
    assert scene.restore()["failed"]
    scene.snapshot["data"][0]["excludes"] = []
    assert "has not stored videos" in scene.restore(undo_id=SECOND, resume=True)["msg"]
    scene.restore(undo=FIRST, undo_id=SECOND, resume=True)
    assert files(scene.tree) == {**GOOD, "videos/a": "in no snapshot"}


def test_an_undo_does_not_take_later_data_for_a_snapshot_that_cannot_be_read(scene):
    scene.back_up()
    for undo_id, state in ((FIRST, "downloaded"), (FIRST, "restored"), (SECOND, "restored")):
        write(scene.tree, {"page": undo_id})
        scene.restore(undo_id=undo_id, state=state)
    tags = f"swarm={scene.options['cluster_id']},point={FIRST}"
    stored = json.loads(scene.repository.restic("snapshots", "--json", "--tag", tags))[-1]
    file = Path(scene.repository.options["repository"], "snapshots", stored["id"])
    content = file.read_bytes()
    file.chmod(0o600)
    file.write_bytes(content[:-1])
    try:
        result = scene.restore(undo=FIRST, undo_id=THIRD, environment=[f"RESTIC_CACHE_DIR={scene.node.folder}/cache"])
    finally:
        file.write_bytes(content)
    assert stored["id"][:8] in result["msg"] and files(scene.tree) == GOOD


def test_nothing_is_overwritten_after_an_incomplete_undo_snapshot(scene, monkeypatch):
    store = LiveTree.store_everything
    gap = CopyFailed("run restic backup", "open ransom: input/output error", status=3)
    monkeypatch.setattr(
        LiveTree, "store_everything", lambda *arguments: dataclasses.replace(store(*arguments), gap=gap)
    )
    scene.back_up()
    scene.damage()
    result = scene.restore(wait_timeout=0)
    assert files(scene.tree) == BAD
    assert "open ransom" in result["msg"]


def test_nothing_is_overwritten_under_a_container_that_starts_during_the_undo_snapshot(scene, monkeypatch):
    store = LiveTree.store_everything

    def deploy_and_store(*arguments):
        scene.node.start("deployed", "media", service="id")
        return store(*arguments)

    monkeypatch.setattr(LiveTree, "store_everything", deploy_and_store)
    scene.back_up()
    scene.damage()
    result = scene.restore(wait_timeout=0)
    assert files(scene.tree) == BAD
    assert "deployed still uses the data" in result["msg"]


def test_no_undo_snapshot_is_taken_under_a_task_that_starts_after_the_first_check(scene, monkeypatch):
    scene.back_up()
    monkeypatch.setattr(DataRepository, "read_all", lambda *arguments: scene.node.start("writer", "media"))
    monkeypatch.setattr(LiveTree, "store_everything", lambda *arguments: pytest.fail("a snapshot was taken"))
    assert "writer still uses the data" in scene.restore(wait_timeout=0)["msg"]


def test_an_undo_snapshot_with_unknown_exclusions_is_refused(scene, monkeypatch):
    list_snapshots = DataRepository.snapshots_with
    excludes = []

    def with_other_excludes(*arguments):
        listing = list_snapshots(*arguments)
        for snapshot in listing.snapshots:
            snapshot["excludes"] = excludes
        return listing

    scene.back_up()
    scene.damage()
    scene.restore()
    monkeypatch.setattr(DataRepository, "snapshots_with", with_other_excludes)
    assert "which paths it excludes" in scene.restore(undo=FIRST, undo_id=SECOND)["msg"]
    excludes += ["/data/**/.quorate-swarm-*", "*.tmp"]
    assert "which paths it excludes" in scene.restore(undo=FIRST, undo_id=SECOND)["msg"]
    assert files(scene.tree) == GOOD


def test_the_undo_record_of_a_newer_release_is_refused(tmp_path):
    UndoRecord(FIRST, "digest").write(tmp_path)
    (file,) = tmp_path.iterdir()
    file.write_text(json.dumps({**json.loads(file.read_text()), "version": 99}))
    with pytest.raises(Refused, match="a newer release"):
        UndoRecord.read(tmp_path)


def test_an_unreadable_undo_snapshot_does_not_count_as_missing(scene, monkeypatch):
    list_snapshots = DataRepository.snapshots_with

    def unreadable(*arguments):
        return dataclasses.replace(list_snapshots(*arguments), snapshots=[], unreadable=["f" * 64], is_whole=False)

    scene.back_up()
    scene.damage()
    scene.restore(state="saved")
    break_off(monkeypatch, "restore", after=False)
    assert scene.restore(state="moved")["failed"]
    monkeypatch.setattr(DataRepository, "snapshots_with", unreadable)
    assert "cannot read the snapshots" in scene.restore(undo_id=SECOND)["msg"]
    assert "cannot read the snapshots" in scene.restore(undo=FIRST, undo_id=SECOND)["msg"]


@pytest.mark.parametrize("in_place", [False, True])
@pytest.mark.parametrize("resume", [False, True])
def test_a_rerun_reports_data_that_it_does_not_restore_again(scene, in_place, resume):
    scene.back_up()
    scene.restore(in_place=in_place, resume=True)
    scene.damage()
    (data,) = scene.restore(state="downloaded", in_place=in_place, resume=resume, undo_id=SECOND)["data"]
    scene.restore(state="moved", in_place=in_place, resume=True, undo_id=SECOND)
    assert (data["was_in_place"], files(scene.tree)) == (resume, BAD if resume else GOOD)
