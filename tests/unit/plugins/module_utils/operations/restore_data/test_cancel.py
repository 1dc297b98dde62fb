# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An unfinished restore is found on the host without its plan, and can be taken back from any point."""

from __future__ import annotations

import hashlib
import itertools
import os
import time
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.containers.docker_command import DockerCommand
from ansible_collections.quorate.swarm.tests.unit.data_node import Copies, DataNode, actions, bind, files, volume, write

OLD = {"both": "old", "only old": "old", "sub/file": "old"}
NEW = {"both": "new", "only new": "new", "sub/other": "new"}


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module, clock):
    made = DataNode(tmp_path, api, monkeypatch, run_module)
    made.copies = Copies(monkeypatch)
    return made


def download(node, kind, name="db"):
    """Returns the data as the module takes it, its snapshots, and its path."""
    path = node.data(name) if kind == "volume" else node.srv / name
    if kind == "volume":
        node.add_volume(name, OLD)
    elif kind == "mount point":
        node.mount(path, OLD)
    else:
        write(path, OLD)
    data = [volume(name) if kind == "volume" else bind(path)]
    snapshots = [node.copies.tree({**data[0], "lineage": "restored"}, NEW)]
    if kind == "nested":
        data.append(bind(path / "sub"))
        snapshots.append(node.copies.tree(data[1], {"other": "new"}))
    assert node.restore(*snapshots, state="downloaded", existing="set_aside")["changed"]
    return data, snapshots, path


def move(node, snapshots):
    return node.restore(*snapshots, state="moved", existing="set_aside", resume=True)


def progress(node, data=()):
    return {each["source"]: each["progress"] for each in node.restore(state="listed", data=list(data))["staged"]}


def cancel(node, data):
    for state in ("reverted", "discarded"):
        result = node.restore(state=state, data=data)
        assert not result.get("failed"), result["msg"]
    return result


def test_the_progress_of_each_volume_is_listed(node):
    download(node, "volume", "waiting")
    move(node, download(node, "volume", "done")[1])
    node.add_volume("untouched", OLD)
    assert progress(node) == {"waiting": "downloaded", "done": "moved"}


@pytest.mark.parametrize("kind", ["volume", "directory", "mount point", "nested"])
def test_a_move_that_is_killed_at_any_change_is_taken_back(node, kind):
    for changes in itertools.count():
        data, snapshots, path = download(node, kind, f"db{changes}")
        was_killed = node.killed_after(changes, lambda own=snapshots: move(node, own))
        if files(path) not in (OLD, NEW):
            states = set(progress(node, data).values())
            assert "moving" in states or states == {"moved", "downloaded"}
        cancel(node, data)
        assert files(path, everything=True) == OLD and not node.leftovers(), changes
        assert not [*node.folder.rglob("*before-restore*"), *node.folder.rglob("quorate-swarm-lineage*.json")]
        assert not list(node.root.glob("quorate-swarm-lineage/*.json"))
        if not was_killed:
            break


@pytest.mark.parametrize("kind", ["volume", "nested"])
@pytest.mark.parametrize("then", ["cancel", "finish"])
def test_a_killed_cancellation_can_be_repeated_and_the_restore_can_still_be_finished(node, kind, then):
    for changes in itertools.count():
        data, snapshots, path = download(node, kind, f"db{changes}")
        move(node, snapshots)
        was_killed = node.killed_after(changes, lambda own=data: node.restore(state="reverted", data=own))
        if then == "finish":
            move(node, snapshots)
            assert files(path) == NEW, changes
        cancel(node, data)
        assert files(path) == OLD, changes
        if not was_killed:
            break


def test_restored_data_that_was_written_to_is_set_aside(node):
    data, snapshots, path = download(node, "directory")
    move(node, snapshots)
    write(path / "order", "acknowledged")
    os.utime(path / "order", (time.time() + 5, time.time() + 5))
    (note,) = cancel(node, data)["notes"]
    (aside,) = node.srv.glob("db.before-restore-*")
    assert files(path) == OLD and (aside / "order").read_text() == "acknowledged" and str(aside) in note


def test_nothing_is_taken_back_under_a_container_or_without_the_previous_data(node):
    data, snapshots, path = download(node, "directory")
    move(node, snapshots)
    node.start("app", path)
    assert "app" in node.restore(state="reverted", data=data, wait_timeout=3)["msg"]
    node.containers.clear()
    next(node.srv.glob("db.before-restore-*")).rename(node.srv / "elsewhere")
    assert node.restore(state="reverted", data=data)["error"] == "refused" and files(path) == NEW


def test_check_mode_changes_nothing(node):
    data, snapshots, path = download(node, "volume")
    move(node, snapshots)
    assert all(node.restore(state=state, data=data, check=True)["changed"] for state in ("reverted", "discarded"))
    assert files(path) == NEW and progress(node) == {"db": "moved"}


def test_half_moved_data_is_not_discarded(node):
    data, snapshots, dummy = download(node, "mount point")
    node.killed_after(5, lambda: move(node, snapshots))
    assert list(progress(node, data).values()) == ["moving"]
    assert node.restore(state="discarded", data=data)["error"] == "refused" and node.leftovers()


def test_the_files_of_the_first_release_are_understood(node):
    """Release 1.0.0 was killed in a mount point, after it had moved one of the restored files into place."""
    path = node.srv / "disk"
    aside = path / ".quorate-swarm-before-restore-20260131T091500Z"
    workspace = path / f".quorate-swarm-restore-{hashlib.sha256(f'bind mount {path}'.encode()).hexdigest()[:12]}"
    node.mount(path, {"both": "new"})
    write(aside, OLD)
    write(workspace, {"content": {"only new": "new"}, "ready": "ab" * 32, "aside": str(aside), "emptied": ""})
    assert progress(node, [bind(path)]) == {str(path): "moving"}
    cancel(node, [bind(path)])
    assert files(path, everything=True) == OLD


def test_a_cleanup_keeps_the_records_of_half_moved_data(node):
    data, snapshots, path = download(node, "mount point")
    changes = itertools.count()
    while files(path) == OLD:
        assert node.killed_after(next(changes), lambda: move(node, snapshots))
    assert not node.restore(*snapshots, state="cleaned")["changed"]
    cancel(node, data)
    assert files(path, everything=True) == OLD


def test_a_cancellation_keeps_empty_directories_and_what_an_earlier_restore_has_set_aside(node):
    data, snapshots, path = download(node, "mount point")
    earlier = {"sub.before-restore-20260131T091500Z/table": "earlier"}
    write(path, {**earlier, "pg_tblspc": {}})
    move(node, snapshots)
    cancel(node, data)
    assert files(path, everything=True) == {**OLD, **earlier} and (path / "pg_tblspc").is_dir()


def test_data_that_was_taken_back_is_not_replaced_again_without_permission(node):
    data, snapshots, path = download(node, "nested")
    move(node, snapshots)
    node.restore(state="reverted", data=data)
    assert actions(node.restore(*snapshots)) == ["kept", "kept"] and files(path) == OLD


def test_the_restore_command_of_a_killed_run_is_ended_before_its_directory_is_removed(node, monkeypatch):
    data, dummy, dummy = download(node, "directory")
    (workspace,) = node.leftovers()
    (workspace / "ready").unlink()
    existed = []
    monkeypatch.setattr(DockerCommand, "remove_one_off", lambda docker: existed.append(workspace.exists()))
    cancel(node, data)
    assert existed == [True] and not node.leftovers()


def two_downloads(node):
    """Download the volumes a and b. Returns their data and their snapshots."""
    data, snapshots, dummy = download(node, "volume", "a")
    more_data, more_snapshots, dummy = download(node, "volume", "b")
    return data + more_data, snapshots + more_snapshots


def deploy_at_first_rename(node):
    """Start a task on both volumes as soon as the directory of one is renamed."""
    rename = Path.rename

    def deploy_and_rename(source, target):
        if source.name == "_data" and not node.containers:
            node.start("deployed", "a", service="id")
            node.start("deployed", "b", service="id")
        rename(source, target)

    node.monkeypatch.setattr(Path, "rename", deploy_and_rename)


def test_a_volume_is_not_replaced_under_a_task_that_starts_after_the_first_check(node):
    dummy, snapshots = two_downloads(node)
    deploy_at_first_rename(node)
    result = move(node, snapshots)
    assert [files(node.data(name)) for name in "ab"] == [NEW, OLD]
    assert "deployed still uses the data" in result["msg"]


def test_a_volume_is_not_reverted_under_a_task_that_starts_after_the_first_check(node):
    data, snapshots = two_downloads(node)
    move(node, snapshots)
    deploy_at_first_rename(node)
    result = node.restore(state="reverted", data=data)
    assert [files(node.data(name)) for name in "ab"] in ([OLD, NEW], [NEW, OLD])
    assert "deployed still uses the data" in result["msg"]


def test_no_volume_is_replaced_if_a_task_starts_on_one_during_the_download(node, monkeypatch):
    fetch = node.copies._download

    def deploy_and_fetch(*arguments):
        node.start("writer", "b", service="id")
        fetch(*arguments)

    monkeypatch.setattr(node.copies, "_download", deploy_and_fetch)
    node.add_volume("a", OLD)
    node.add_volume("b", OLD)
    snapshots = [node.copies.tree(volume(name), NEW) for name in "ab"]
    assert "writer still uses the data" in node.restore(*snapshots, existing="set_aside")["msg"]
    assert [files(node.data(name)) for name in "ab"] == [OLD, OLD]


@pytest.mark.parametrize("used", ["a", "b"])
def test_no_volume_is_reverted_while_one_is_in_use(node, used):
    data, snapshots = two_downloads(node)
    move(node, snapshots)
    node.start("writer", used, service="id")
    assert "writer still uses the data" in node.restore(state="reverted", data=data)["msg"]
    assert [files(node.data(name)) for name in "ab"] == [NEW, NEW]


def test_a_revert_keeps_the_aside_volume_while_it_has_files(node):
    node.add_volume("db", OLD)
    node.mount(node.data("db") / "disk")
    snapshot = node.copies.tree(volume("db"), NEW)
    node.restore(snapshot, state="downloaded", existing="set_aside")
    aside = node.data(move(node, [snapshot])["data"][0]["set_aside"])
    write(aside, {"disk/file": "cannot return past the mount"})
    cancel(node, [volume("db")])
    assert files(node.data("db")) == OLD
    assert files(aside) == {"disk/file": "cannot return past the mount"}
