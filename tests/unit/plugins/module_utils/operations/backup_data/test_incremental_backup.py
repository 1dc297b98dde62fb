# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each safeguard of docs/development/mechanisms.md, against the change that only it notices. restic is real."""

from __future__ import annotations

import json
import os
import shutil
import struct
import time
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.incremental import live_tree, timestamps
from ansible_collections.quorate.swarm.plugins.module_utils.data.incremental.parents import Parents
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.host import disk
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts as mount_table
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backup_data import (
    changes_copy,
    file_backup,
    local_copy,
    metadata,
    upload,
)
from ansible_collections.quorate.swarm.plugins.module_utils.restic import restic_cache
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram, failure
from ansible_collections.quorate.swarm.tests.unit import busy_tree
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from ansible_collections.quorate.swarm.tests.unit.busy_tree import mapped, swap
from ansible_collections.quorate.swarm.tests.unit.data_node import write
from ansible_collections.quorate.swarm.tests.unit.incremental_node import IncrementalNode

MIB = 1 << 20


@pytest.fixture(name="repository", scope="module")
def _repository(tmp_path_factory):
    return Repository(tmp_path_factory.mktemp("restic"))


@pytest.fixture(name="node")
def _node(tmp_path, monkeypatch, run_module, repository):
    node = IncrementalNode(tmp_path, monkeypatch, run_module, repository)
    write(node.tree, {"old/photo": "unchanged" * 1000, "log": "first"})
    return node


def scribbler(path):
    """Writes to a mapped page. That changes a timestamp only if the page has been flushed since the last write."""
    page = mapped(path)

    def scribble():
        page[:8] = os.urandom(8)

    return scribble


def keep_busy(node, name="log"):
    def append():
        with (node.tree / name).open("a") as file:
            file.write("more")

    node.after_pass = append


def make_twins(*files):
    """Files that differ only in content and inode. open() would ask for their times, after which Linux refines them."""
    for dummy in range(1000):
        for file in files:
            file.parent.mkdir(exist_ok=True)
            file.unlink(missing_ok=True)
        handles = [os.open(file, os.O_CREAT | os.O_WRONLY) for file in files]
        for handle in handles:
            os.write(handle, os.urandom(8))
            os.close(handle)
        if len({(file.stat().st_mtime_ns, file.stat().st_ctime_ns) for file in files}) == 1:
            return
    pytest.fail("no two files got the same timestamps")


def stamps(tree):
    return {path: (path.lstat().st_mtime_ns, path.lstat().st_ctime_ns) for path in (tree, *tree.rglob("*"))}


@pytest.mark.parametrize(
    ("is_busy", "options"),
    [(False, {}), (True, {}), (True, {"method": "live"}), (True, {"full_copy": True})],
    ids=["idle", "stand-ins", "live", "full copy"],
)
def test_the_number_of_files_is_that_of_the_whole_tree(node, is_busy, options):
    write(node.tree, {"empty": "", "cache/left-out": "x", "directory": {}})
    (node.tree / "link").symlink_to("log")
    os.link(node.tree / "old/photo", node.tree / "second-name")
    for dummy in ("first", "incremental"):
        if is_busy:
            keep_busy(node)
        (stored,) = node.attempt(excludes=["/cache"], **options)["stored"]
        assert stored["files"] == len(["old/photo", "second-name", "log", "empty"])


class TestCost:
    @pytest.mark.parametrize("method", ["pause", "live"])
    def test_an_idle_volume_is_neither_paused_nor_read_and_needs_no_space(self, node, monkeypatch, method):
        node.back_up(method=method)
        monkeypatch.setattr(disk, "MARGIN", 1 << 60)
        (node.tree / "log").write_text("during the day")
        node.back_up(method=method)
        (only,) = node.passes
        assert not node.was_paused and "--force" not in only

    def test_a_pause_copies_only_what_has_changed(self, node):
        blocks = {}
        keep_busy(node)
        node.before_merge = lambda copy: blocks.update(
            {name: (copy / name).stat().st_blocks for name in ("log", "old/photo")}
        )
        node.back_up()
        assert node.was_paused and blocks["log"] and not blocks["old/photo"]

    def test_further_passes_catch_up_with_a_large_change(self, node, monkeypatch):
        monkeypatch.setattr(file_backup, "_BEHIND_ENTRIES", 5)
        node.after_pass = lambda: (write(node.tree, dict.fromkeys("abcdefgh", "new")), node.stay_quiet())
        node.back_up()
        assert not node.was_paused

    def test_the_full_copy_can_be_forced(self, node):
        node.back_up(full_copy=True)
        assert node.was_paused and not node.passes

    def test_excluded_paths_cause_no_pause(self, node):
        keep_busy(node)
        (stored,) = node.attempt(excludes=["log"])["stored"]
        assert not node.was_paused and set(node.restored(stored)) == {".", "old", "old/photo"}

    def test_a_large_upload_is_announced_before_it_begins(self, node, monkeypatch):
        monkeypatch.setattr(upload, "_LARGE", 5000)
        for point in ("1", "2"):
            node.back_up(tags=["swarm=announced", f"point={point}"])
        listed = json.loads(node.repository.restic("snapshots", "--no-lock", "--json", "--tag=swarm=announced"))
        note, first, dummy = (set(each["tags"]) for each in listed)
        assert note == {*first, "quorate-swarm-upload-1"}


class TestHiddenChanges:
    def test_a_page_that_was_dirty_before_the_backup(self, node):
        node.after_pass = scribbler(node.tree / "map")
        node.after_pass()
        node.back_up()

    def test_a_page_that_is_written_before_and_after_restic_reads_it(self, node):
        node.before_pass = node.after_pass = scribbler(node.tree / "map")
        assert not node.back_up()["notes"]

    @pytest.mark.parametrize(("method", "most_patterns"), [("pause", 100), ("pause", 0), ("live", 100)])
    def test_such_a_file_is_read_again_the_next_night_without_being_touched(
        self, node, monkeypatch, method, most_patterns
    ):
        monkeypatch.setattr(live_tree, "_MOST_LEFT_OUT", most_patterns)
        node.before_pass = node.after_pass = scribbler(node.tree / "$map [1]\n ")
        node.attempt(method=method)
        node.stay_quiet()
        before = stamps(node.tree)
        node.back_up(method=method)
        assert not node.was_paused and stamps(node.tree) == before

    def test_such_a_file_that_a_rename_hides_from_the_next_survey(self, node):
        node.before_pass = node.after_pass = scribbler(node.tree / "old/map")
        node.attempt()
        node.stay_quiet()
        (node.tree / "old").rename(node.tree / "away")
        node.before_pass = lambda: ((node.tree / "away").rename(node.tree / "old"), node.stay_quiet())
        node.back_up()
        node.back_up()

    def test_a_write_that_began_before_the_backup(self, node, monkeypatch):
        """Without the flush, the page changes as a write in flight would."""
        monkeypatch.setattr(trees, "flush", lambda path: None)
        monkeypatch.setattr(timestamps, "WRITE_TIME", 3600)
        monkeypatch.setattr(live_tree.LiveTree, "await_rest", lambda tree: None)
        node.after_pass = scribbler(node.tree / "map")
        node.after_pass()
        node.back_up()

    def test_a_write_that_began_before_the_backup_among_too_many_to_leave_out(self, node, monkeypatch):
        monkeypatch.setattr(live_tree, "_MOST_LEFT_OUT", 0)
        self.test_a_write_that_began_before_the_backup(node, monkeypatch)

    def test_such_a_write_that_ends_before_the_next_pass(self, node, monkeypatch):
        def flush(path, real=trees.flush):
            real(path)
            if not node.passes:
                scribble()

        scribble = scribbler(node.tree / "map")
        monkeypatch.setattr(trees, "flush", flush)
        monkeypatch.setattr(live_tree, "_MOST_LEFT_OUT", 0)
        node.after_pass = lambda: (scribble(), node.stay_quiet())
        node.back_up()

    def test_a_directory_that_changes_twice_in_the_same_tick_of_the_clock(self, node, monkeypatch):
        for module in (changes_copy, metadata):
            monkeypatch.setattr(module, "stamp", lambda status: (status.st_dev, status.st_ino, 0, status.st_size))
        keep_busy(node, "old/new")
        node.on_pause = lambda state: ((node.tree / "old").chmod(0o711), node.record())
        node.back_up()

    def test_a_change_between_the_preparation_and_the_pause(self, node):
        keep_busy(node)
        node.on_pause = lambda state: ((node.tree / "old/photo").write_text("different" * 1000), node.record())
        node.back_up()

    @pytest.mark.parametrize("has_same_ctime", [False, True])
    def test_directories_that_are_swapped_only_while_restic_reads(self, node, has_same_ctime):
        left, right = node.tree / "left", node.tree / "right"
        make_twins(left / "twin", right / "twin")
        if not has_same_ctime:
            time.sleep(0.02)
            (left / "twin").chmod(0o600)
        node.before_pass = node.after_pass = lambda: swap(left, right)
        assert not node.back_up()["notes"]

    def test_a_changed_file_that_vanishes_during_the_check(self, node, monkeypatch):
        def walk(*words, real=live_tree.walk, **options):
            for entry in real(*words, **options):
                if node.passes and entry[0] == b"old":
                    (node.tree / "old/photo").unlink(missing_ok=True)
                yield entry

        monkeypatch.setattr(live_tree, "walk", walk)
        keep_busy(node, "old/photo")
        node.back_up()

    def test_a_hard_link_in_a_renamed_directory(self, node):
        os.link(node.tree / "old/photo", node.tree / "same")
        node.after_pass = lambda: (node.tree / "old").rename(node.tree / "renamed")
        assert not node.back_up()["notes"]

    def test_a_stand_in_does_not_inherit_permissions(self, node):
        entries = [(1, 7, -1), (2, 7, 1234), (4, 5, -1), (16, 7, -1), (32, 5, -1)]  # linux/posix_acl_xattr.h
        acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *each) for each in entries)
        for directory in (node.tree / "old", node.root / "volumes"):
            os.setxattr(directory, "system.posix_acl_default", acl)
        keep_busy(node, "old/new")
        node.back_up()

    def test_a_volume_that_changes_while_the_next_one_is_read(self, node):
        node.volume("second", page="1")
        node.before_pass = lambda: len(node.passes) == 2 and (node.tree / "log").write_text("later")
        node.back_up(names=("files", "second"))


class TestProof:
    @pytest.mark.parametrize("names", [["old/photo"], ["map"], ["old/photo", "map"]])
    def test_a_stand_in_that_is_read_or_a_copy_that_is_skipped(self, node, names):
        """Both together leave the number of unchanged files right."""

        def spoil(copy):
            for name in names:
                mtime = (copy / name).stat().st_mtime_ns - 1
                os.utime(copy / name, ns=(mtime, mtime))

        def rewrite():
            (node.tree / "map").write_bytes(os.urandom(8))
            os.utime(node.tree / "map", (1, 1))

        rewrite()
        node.after_pass, node.before_merge = rewrite, spoil
        assert "All files of volume files were copied" in node.back_up()["notes"][0]

    def test_a_clock_that_is_set_during_the_backup(self, node, monkeypatch):
        node.after_pass = lambda: set_clock(monkeypatch)
        assert "the clock of this host was set" in node.back_up()["notes"][0]

    def test_a_clock_that_is_set_between_two_passes(self, node, monkeypatch):
        monkeypatch.setattr(file_backup, "_BEHIND_ENTRIES", 0)
        node.after_pass = lambda: (write(node.tree / "new", "text"), set_clock(monkeypatch), node.stay_quiet())
        node.back_up()
        assert "--force" in node.passes[1]

    @pytest.mark.parametrize("step", ["store_changes", "store_stand_ins"])
    def test_a_snapshot_that_lacks_an_unreadable_file(self, node, monkeypatch, step):
        real = getattr(DataRepository, step)

        def store(repository, root, *words, **options):
            with monkeypatch.context() as patch:
                run = ResticProgram.run_once
                patch.setattr(ResticProgram, "run_once", lambda *words, **more: run_without_log(run, *words, **more))
                return real(repository, root, *words, **options)

        monkeypatch.setattr(DataRepository, step, store)
        if step == "store_stand_ins":
            keep_busy(node)
        node.back_up()


def run_without_log(run, restic, command, **options):
    """restic stores a snapshot without a file that it cannot read, and exits with 3."""
    run(restic, [command[0], "--exclude=log", *command[1:]], **options)
    raise failure("backup", 3, "read log: input/output error")


def set_clock(monkeypatch):
    monkeypatch.setattr(time, "clock_gettime_ns", lambda clock, real=time.clock_gettime_ns: real(clock) + 10**10)


class TestDoubt:
    @pytest.mark.parametrize("event", ["lost", "damaged", "reboot", "clock", "interval", "forgotten", "replaced"])
    def test_everything_is_read_again(self, node, monkeypatch, event):
        (stored,) = node.back_up()["stored"]
        (file,) = node.root.glob("quorate-swarm-parents/*")
        boot = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
        {
            "lost": file.unlink,
            "damaged": lambda: file.write_text('{"version": 1, "root": '),
            "reboot": lambda: file.write_text(file.read_text().replace(boot, "earlier")),
            "clock": lambda: set_clock(monkeypatch),
            "interval": lambda: monkeypatch.setattr(time, "time", lambda real=time.time: real() + 31 * 86400),
            "forgotten": lambda: node.repository.restic("forget", stored["snapshot"]),
            "replaced": lambda: shutil.copytree(node.tree.rename(node.tree.with_name("aside")), node.tree),
        }[event]()
        node.back_up()
        assert "--force" in node.passes[0] and not node.was_paused

    @pytest.mark.parametrize("inner", ["", "old"])
    def test_other_file_systems_are_copied_in_full(self, node, monkeypatch, inner):
        points = {**mount_table.mount_points(), node.tree / inner: "fuse.sshfs"}
        monkeypatch.setattr(mount_table, "mount_points", lambda: points)
        node.back_up()
        assert node.was_paused and not node.passes

    def test_timestamps_of_whole_seconds_prove_nothing(self, node, monkeypatch):
        """As on an ext4 with inodes of 128 bytes."""
        real = Path.stat
        coarse = os.stat_result(node.tree.stat(), {"st_ctime_ns": 1767225600 * 10**9})
        monkeypatch.setattr(Path, "stat", lambda path, **more: coarse if path == node.tree else real(path, **more))
        assert "whole seconds" in timestamps.why_untrusted(node.tree)

    @pytest.mark.parametrize("method", ["pause", "live"])
    def test_content_that_the_repository_has_lost_is_stored_again(self, node, tmp_path, method):
        node.repository = Repository(tmp_path)
        node.back_up(method=method)
        for pack in tmp_path.glob("repository/data/*/*"):
            pack.unlink()
        node.repository.restic("rebuild-index")
        node.back_up(method=method)

    def test_two_repositories_each_keep_their_parent(self, node, tmp_path):
        for repository in [node.repository, Repository(tmp_path), node.repository]:
            node.repository = repository
            node.back_up()
        assert "--force" not in node.passes[0]

    def test_a_record_of_version_1_is_read(self, node, monkeypatch):
        node.back_up()
        (file,) = node.root.glob("quorate-swarm-parents/*")
        stored = json.loads((Path(busy_tree.__file__).with_name("fixtures") / "parents-1.json").read_text())
        file.write_text(json.dumps({**stored, "root": json.loads(file.read_text())["root"]}))
        monkeypatch.setattr(timestamps.ClockIdentity, "is_current", True)
        parent = Parents(node.root, node.tree).usable(["0a1b2c3d" + "0" * 56], 100_000)
        assert parent.doubts == [(1767225595000000000, 1767225610000000000)]


class TestHopelessPause:
    @pytest.fixture(autouse=True)
    def _large_busy_file(self, node, monkeypatch):
        (node.tree / "log").write_bytes(bytes(8 * MIB))
        keep_busy(node)
        sleep = time.sleep  # check mode watches the volume while it sleeps
        monkeypatch.setattr(time, "sleep", lambda seconds: (sleep(seconds), node.after_pass()))
        monkeypatch.setattr(trees, "can_clone", lambda *paths: False)
        monkeypatch.setattr(trees, "is_likely_to_clone", lambda *paths: False)

    @staticmethod
    def assert_refused(node, result, cause):
        assert not node.was_paused and not result["stored"] and set(node.volumes) == {"files"}
        for words in (cause, "the largest file is log", "dump command", "method=live", "XFS"):
            assert words in result["msg"]

    @pytest.mark.parametrize("check", [False, True])
    def test_without_room(self, node, monkeypatch, check):
        monkeypatch.setattr(disk, "room", lambda place: 4 * MIB)
        self.assert_refused(node, node.attempt(check=check), "4 MiB are available, 8 MiB are needed")

    @pytest.mark.parametrize("check", [False, True])
    def test_without_time(self, node, monkeypatch, check):
        monkeypatch.setattr(local_copy, "_FASTEST", MIB)
        node.docker.install("cp", "exec sleep 600")
        self.assert_refused(node, node.attempt(check=check, pause_limit=1), "pause limit of 1 s would be reached")

    def test_a_trial_that_is_quick_enough_overrules_the_estimate(self, node, monkeypatch):
        monkeypatch.setattr(local_copy, "_FASTEST", 1000)
        node.on_pause = lambda state: (node.stay_quiet(), node.record())
        node.back_up()
        assert node.was_paused

    def test_check_mode_accepts_a_new_file_that_is_no_longer_busy(self, node, monkeypatch):
        monkeypatch.setattr(disk, "room", lambda place: 0)
        node.stay_quiet()
        assert not node.attempt(check=True).get("failed")


def test_the_cache_keeps_the_last_night_and_other_repositories(node, tmp_path, monkeypatch):
    def night():
        node.back_up(environment=[f"RESTIC_CACHE_DIR={tmp_path}/kept"])
        return set(tmp_path.glob("kept/*/data/*/*"))

    foreign = tmp_path / "kept/other/data/00/pack"
    foreign.parent.mkdir(parents=True)
    foreign.write_text("trees")
    node.after_pass = lambda: (node.tree / "log").write_bytes(os.urandom(10))
    first = night()
    second = night()
    monkeypatch.setattr(restic_cache, "TREES_LIMIT", 0)
    third = night()
    assert first < second and second & third == {foreign} and len(third) > 1


@pytest.mark.parametrize(
    ("patterns", "entries", "size", "expected"),
    [
        (5000, 30_000, 6 * 10**6, False),
        (15_000, 10**6, 10**10, False),
        (15_000, 10**6, 10**12, True),
        (500, 10**6, 0, True),
    ],
)
def test_busy_files_are_left_out_only_if_that_is_cheaper_than_reading_everything(patterns, entries, size, expected):
    assert live_tree._TreeSurvey(entries=entries, size=size).is_worth_leaving_out(patterns) == expected
