# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The local copy of a backup leaves the disk its reserve, and notices writers that no pause stops. restic is real."""

from __future__ import annotations

import os
import shutil
import subprocess
import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.host import disk, time_limit
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backup_data import file_backup
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backup_data.metadata import Metadata
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from ansible_collections.quorate.swarm.tests.unit.data_node import write
from ansible_collections.quorate.swarm.tests.unit.incremental_node import IncrementalNode

CP = shutil.which("cp")
#: The options with which each kind of local copy is made.
KINDS = {
    "changes": {},
    "changes with excludes": {"excludes": ["*.tmp"]},
    "full": {"full_copy": True},
    "full with excludes": {"full_copy": True, "excludes": ["*.tmp"]},
}
each_kind = pytest.mark.parametrize("options", KINDS.values(), ids=KINDS)


@pytest.fixture(name="repository", scope="module")
def _repository(tmp_path_factory):
    return Repository(tmp_path_factory.mktemp("restic"))


@pytest.fixture(name="node")
def _node(tmp_path, monkeypatch, run_module, repository):
    """Its application changes a file and a directory during each live pass, and just before and after the pause."""
    node = IncrementalNode(tmp_path, monkeypatch, run_module, repository)
    write(node.tree, {"old/photo": "unchanged", "busy/log": "first", "busy/a.tmp": ""})

    def work(*dummy):
        (node.tree / "busy/next").write_bytes(os.urandom(8))
        (node.tree / "busy/next").rename(node.tree / "busy/log")

    node.after_pass = node.on_pause = node.on_unpause = work
    return node


def after_copying(node, script):
    """Run a shell script in the volume each time that cp has copied some of it."""
    node.docker.install(
        "cp", f'{CP} "$@" || exit; [ "$1" = --archive ] || exit 0; cd {node.tree}; sleep 0.02; {script}'
    )


def assert_gave_way(node, result):
    assert result["failed"] and "fell to the reserve" in result["msg"] and not result["stored"]
    assert set(node.volumes) == {"files"} and not node.containers["writer"]["State"].get("Paused")


class TestForecast:
    @pytest.mark.parametrize("check", [False, True])
    @pytest.mark.parametrize(("full_copy", "is_clone"), [(False, False), (False, True), (True, True)])
    def test_directories_take_their_blocks(self, node, monkeypatch, check, full_copy, is_clone):
        write(node.tree / "objects", {str(number): {} for number in range(300)})
        needed = int(subprocess.check_output(["du", "-sB1", node.tree / "objects"]).split()[0])
        if needed < 300 * 1024:
            pytest.skip("directories take no blocks on this file system")
        if check:  # it watches the volume while it sleeps
            monkeypatch.setattr(time, "sleep", lambda seconds, sleep=time.sleep: (sleep(seconds), node.after_pass()))
        for name in ("can_clone", "is_likely_to_clone"):
            monkeypatch.setattr(trees, name, lambda *paths: is_clone)

        monkeypatch.setattr(disk, "room", lambda place: needed - 1)
        assert "are needed" in node.attempt(check=check, full_copy=full_copy)["msg"] and not node.was_paused

        monkeypatch.setattr(disk, "room", lambda place: 2 * needed)
        assert not node.attempt(check=check, full_copy=full_copy).get("failed")


class TestReserve:
    @pytest.fixture(name="full")
    def _full(self, tmp_path, monkeypatch):
        """While this file exists, only the reserve is free."""
        marker = tmp_path / "full"
        monkeypatch.setattr(disk, "room", lambda place: 0 if marker.exists() else 1 << 40)
        return marker

    @each_kind
    def test_a_copy_is_stopped(self, node, full, options):
        after_copying(node, f"touch {full}; exec sleep 600")
        assert_gave_way(node, node.attempt(pause_limit=30, **options))

    def test_a_trial_that_is_stopped_is_not_followed_by_a_pause(self, node, full, monkeypatch):
        monkeypatch.setattr(file_backup.Forecast, "_seconds", lambda forecast: 1000)
        after_copying(node, f"touch {full}; exec sleep 600")
        assert_gave_way(node, node.attempt(pause_limit=30))
        assert not node.was_paused

    def test_no_directory_is_added_after_the_pause(self, node, full, monkeypatch):
        created = []
        node.on_unpause = lambda: (
            full.touch(),
            monkeypatch.setattr(os, "makedirs", lambda path, **more: created.append(path)),
        )
        assert_gave_way(node, node.attempt())
        assert not created

    def test_no_further_stand_in_is_added(self, node, full, monkeypatch):
        created = []
        write(node.tree / "old", dict.fromkeys("abc", "unchanged"))
        monkeypatch.setattr(Metadata, "create", lambda entry, top: (created.append(entry), full.touch()))
        assert_gave_way(node, node.attempt())
        assert len(created) == 1

    @pytest.mark.parametrize("full_copy", [False, True])
    def test_an_upload_is_stopped(self, node, full, monkeypatch, full_copy):
        monkeypatch.setattr(time_limit, "_TICK", 0.05)
        # Like restic, it ends on SIGINT even in a background job, which inherits that signal as ignored.
        staged = f"case $PWD in *quorate-swarm-backup*) touch {full}; exec env --default-signal=INT sleep 30;; esac"
        node.docker.install("restic", f'{staged}; exec {node.repository.program} "$@"')
        assert_gave_way(node, node.attempt(full_copy=full_copy))


class TestOtherWriters:
    @each_kind
    @pytest.mark.parametrize("script", ["printf x | dd of=busy/log conv=notrunc", "rm -f busy/log"])
    def test_a_change_is_named_and_the_copy_is_kept(self, node, options, script):
        node.on_unpause = lambda: None
        after_copying(node, script)
        result = node.attempt(**options)
        (note,) = result["notes"]
        assert "volume files" in note and f"{node.tree}/busy/log changed" in note
        assert result["stored"] and not result.get("failed")

    @pytest.mark.parametrize(("full_copy", "named"), [(False, "busy"), (True, "busy/new")])
    def test_a_new_file_is_noticed(self, node, full_copy, named):
        after_copying(node, "touch busy/new")
        (note,) = node.attempt(full_copy=full_copy)["notes"]
        assert f"{node.tree}/{named} changed" in note

    def test_small_volumes_are_watched_too(self, node, monkeypatch):
        monkeypatch.setattr(file_backup, "SMALL_ENTRIES", 1000)
        node.volume("quiet", page="1")
        after_copying(node, "echo more >>old/photo")
        (note,) = node.attempt(names=("quiet", "files"))["notes"]
        assert "volume files" in note and not node.passes

    @each_kind
    def test_the_application_and_readers_cause_no_warning(self, node, options):
        os.link(node.tree / "old/photo", node.tree / "busy/second-name")
        os.mkfifo(node.tree / "busy/pipe")
        after_copying(node, "cat old/photo busy/log; echo command 1<>busy/pipe")
        result = node.attempt(**options)
        assert node.was_paused and result["stored"] and not result["notes"]

    @pytest.mark.parametrize("full_copy", [False, True])
    def test_excluded_files_cause_no_warning(self, node, full_copy):
        after_copying(node, "echo more >>busy/a.tmp; touch busy/b.tmp")
        result = node.attempt(excludes=["*.tmp"], full_copy=full_copy)
        assert node.was_paused and result["stored"] and not result["notes"]
