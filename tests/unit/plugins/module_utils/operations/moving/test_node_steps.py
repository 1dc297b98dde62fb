# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One node plays both ends, with real rsync: the data named old moves to the name new."""

from __future__ import annotations

import itertools
import os
import shutil
from unittest.mock import Mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.staged import login_files
from ansible_collections.quorate.swarm.plugins.module_utils.operations.moving import passes
from ansible_collections.quorate.swarm.plugins.module_utils.operations.moving.move_staging import (
    MoveStaging,
    SourceStaging,
)
from ansible_collections.quorate.swarm.plugins.module_utils.transfer import rsync, session
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_move
from ansible_collections.quorate.swarm.tests.unit.data_node import DataNode, Killed, bind, files, volume, write
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("rsync")
CONTENT = {"a": "one", "b/c": "two"}
KINDS = ["volume", "directory", "mount point"]


class Ends(DataNode):
    def plan(self, kind):
        self.old, self.new = (self.data(name) if kind == "volume" else self.srv / name for name in ("old", "new"))
        write(self.old, CONTENT)
        data = {
            "kind": "bind mount",
            "source": str(self.old),
            "target": str(self.new),
            "mount": "/",
            "target_mount": "/",
        }
        if kind == "volume":
            self.add_volume("old")
            data.update(kind="volume", source="old", target="new")
        elif kind == "mount point":
            self.mount(self.old)
            self.mount(self.new)
            data.update(mount=str(self.old), target_mount=str(self.new))
        self.move = {"id": "move-1", "source": "source", "target": "target", "phase": "copying", "returns": False}
        self.move.update(data=[{**data, "options": {}, "is_inner": False}], services=[], sources=[], queued=[])
        self.route = {}

    def attempt(self, end, state, **options):
        self.api.answers["/info"][1]["Swarm"].update(NodeID=end, NodeAddr="127.0.0.2")
        self.monkeypatch.setattr(session, "DIRECTORY", self.folder / f"run-{end}")
        return self.run_module(
            swarm_data_move.main, state=state, move=self.move, wait_timeout=0, **self.route, **options
        )

    def step(self, end, state, **options):
        result = self.attempt(end, state, **options)
        assert not result.get("failed"), result["msg"]
        return result

    def connect(self, **options):
        offered = self.step("source", "offered", peer=self.step("target", "prepared", **options)["certificate"])
        self.route = {"address": offered["address"], "port": offered["port"]}
        assert not self.step("target", "connected", peer=offered["certificate"], origins=offered["origins"])[
            "route_problem"
        ]

    def transfer(self, **options):
        self.connect(**options)
        self.step("target", "copied")
        self.step("source", "vacated")
        self.step("target", "verified")

    def aside(self, result):
        (name,) = result["set_aside"]
        return self.folder / name if name.startswith("/") else self.data(name)


@pytest.fixture
def ends(tmp_path, api, monkeypatch, run_module):
    """The server is a real worker. The passes run in this process."""
    detach = session.Session.start_worker
    monkeypatch.setattr(
        session.Session, "start_worker", lambda own, work, **more: detach(own, work, **more) if more else work()
    )
    made = Ends(tmp_path, api, monkeypatch, run_module)
    yield made
    monkeypatch.setattr(session, "DIRECTORY", made.folder / "run-source")
    session.Session().close()


@pytest.mark.parametrize("kind", KINDS)
def test_the_data_arrives_and_the_source_is_set_aside(ends, kind):
    ends.plan(kind)
    ends.transfer()
    ends.step("target", "placed")
    ends.step("target", "cleaned")
    assert files(ends.aside(ends.step("source", "cleaned"))) == files(ends.new) == CONTENT
    assert files(ends.old) == {} and "old" not in ends.volumes
    assert not [
        path for name in ("*swarm-arrival-*", "*swarm-departure-*", "run-*") for path in ends.folder.rglob(name)
    ]


@pytest.mark.parametrize("kind", KINDS)
def test_a_return_gives_both_ends_their_data_back_and_keeps_the_copy(ends, kind):
    ends.plan(kind)
    write(ends.new, {"z": "earlier"})
    assert "move_data_existing" in ends.attempt("target", "prepared")["msg"]
    ends.transfer(existing="set_aside")
    ends.step("target", "placed", existing="set_aside")
    write(ends.new / "late", "accepted")
    kept = ends.aside(ends.step("target", "withdrawn"))
    assert ends.aside(ends.step("target", "withdrawn")) == kept
    for end, state in (("source", "reinstated"), ("source", "cleaned"), ("target", "cleaned")):
        ends.step(end, state)
    assert [files(each) for each in (ends.old, ends.new, kept)] == [
        CONTENT,
        {"z": "earlier"},
        {**CONTENT, "late": "accepted"},
    ]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("killed", ["vacated", "reinstated"])
@pytest.mark.parametrize("goes_on", [False, True])
def test_a_kill_at_any_change_of_the_source_loses_nothing(ends, kind, killed, goes_on):
    ends.plan(kind)

    def vacate():
        write(ends.folder / "run-source/identity.pem", "")
        return ends.step("source", "vacated")

    for changes in itertools.count():
        if killed == "reinstated":
            vacate()
        was_killed = ends.killed_after(changes, vacate if killed == "vacated" else lambda: ends.step("source", killed))
        if goes_on:
            assert files(ends.aside(vacate())) == CONTENT
        ends.step("source", "reinstated")
        ends.step("source", "cleaned")
        assert files(ends.old, everything=True) == CONTENT
        if not was_killed:
            break
    assert changes > 3


def test_the_last_pass_reads_only_data_that_is_set_aside_and_unused(ends):
    ends.plan("volume")
    ends.connect()
    ends.start("db.1", "old")
    assert "db.1 still uses" in ends.attempt("source", "vacated")["msg"]
    assert "rejected" in ends.attempt("target", "verified")["msg"]
    assert "records are missing" in ends.attempt("target", "placed")["msg"]
    assert "not the node" in ends.attempt("target", "vacated")["msg"]
    ends.step("source", "closed")
    assert "has restarted" in ends.attempt("source", "reserved")["msg"]
    assert "reach the source" in ends.attempt("target", "copied")["msg"]


def test_a_running_copy_reports_its_progress_until_the_source_is_gone(ends, monkeypatch):
    ends.plan("volume")
    ends.connect()
    monkeypatch.setattr(passes, "REPORT_EVERY", 0)
    with monkeypatch.context() as patch:
        patch.setattr(session.Session, "worker", lambda own: True)
        patch.setattr(session.Session, "stop_worker", lambda own: None)
        result = ends.step("target", "copied")
        assert not result["done"] and result["progress"]["activity"] == "volume old, pass 1"
        ends.route["address"] = "127.0.0.3"
        assert "no longer answers" in ends.attempt("target", "copied", follow=True)["msg"]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("state", ["offered", "reinstated"])
def test_an_empty_directory_does_not_pass_for_a_source_that_has_vanished(ends, kind, state):
    ends.plan(kind)
    ends.connect()
    shutil.rmtree(ends.aside(ends.step("source", "vacated")))
    ends.mounts.clear()
    write(ends.old, {})
    assert ("file system" if kind == "mount point" else "data is not in") in ends.attempt("source", state)["msg"]


@pytest.mark.parametrize("state", ["prepared", "copied", "verified", "placed", "withdrawn"])
def test_a_target_whose_disk_is_not_mounted_takes_no_step(ends, state):
    ends.plan("mount point")
    ends.transfer()
    ends.step("target", "placed")
    ends.mounts.clear()
    ends.new.rename(ends.srv / "unmounted")
    ends.new.mkdir()
    assert f"no longer on the file system at {ends.new}" in ends.attempt("target", state).get("msg", "")


@pytest.mark.parametrize("kind", KINDS)
def test_a_partial_copy_can_be_kept(ends, kind):
    ends.plan(kind)
    ends.connect()
    ends.step("target", "copied")
    assert files(ends.aside(ends.step("target", "cleaned", keep_copy=True))) == CONTENT and files(ends.new) == {}
    assert ends.step("target", "cleaned", keep_copy=True)["set_aside"] == []


@pytest.mark.parametrize("kind", KINDS)
def test_the_cleanup_of_a_source_tells_whether_it_has_lost_its_data(ends, kind):
    ends.plan(kind)
    assert ends.step("source", "cleaned")["lacking"] == {}
    shutil.rmtree(ends.old)
    assert list(ends.step("source", "cleaned")["lacking"]) == [str(ends.old)]
    ends.old.mkdir(exist_ok=True)
    assert list(ends.step("source", "cleaned")["lacking"]) == [str(ends.old)]


def test_an_inspection_names_each_obstacle(ends):
    ends.plan("volume")
    ends.start("db.1", "old", "id-db")
    ends.mount(ends.srv / "outer/disk")
    ends.mount(ends.srv / "nfs", kind="nfs4")
    os.mkfifo(ends.srv / "pipe")
    data = [volume("old"), *(bind(ends.srv / name) for name in ("outer", "nfs", "pipe")), bind(ends.root / "swarm")]
    result = ends.step("source", "inspected", data=data, required_paths=[str(ends.srv), "/no/such/path"], check=True)
    first, *others = result["data"]
    assert first["size"] > 0 and first["users"] == {"db.1": "id-db"} and list(result["lacking"]) == ["/no/such/path"]
    for found, cause in zip(others, ["mounted inside", "network file system", "neither a file", "state and keys"]):
        assert cause in found["problem"]


def test_moved_data_is_no_content_of_a_path_around_it(ends):
    ends.plan("directory")
    options = {"data": [bind(ends.old)], "required_paths": [str(ends.srv)]}
    assert ends.step("source", "inspected", **options)["empty_paths"] == [str(ends.srv)]
    write(ends.srv / "index.html", "page")
    assert ends.step("source", "inspected", **options)["empty_paths"] == []


@pytest.mark.parametrize("kind", KINDS)
def test_a_source_that_has_lost_its_data_can_be_given_up(ends, kind):
    ends.plan(kind)
    ends.connect()
    aside = ends.aside(ends.step("source", "vacated"))
    assert ends.step("source", "inspected")["lost"] == []
    shutil.rmtree(aside)
    ends.step("source", "reinstated", skip_lost=True)
    assert len(ends.step("source", "inspected")["lost"]) == 1
    cleaned = ends.step("source", "cleaned")
    assert cleaned["lacking"] and not cleaned["set_aside"]


@pytest.mark.parametrize("is_written", [False, True])
def test_the_cleanup_names_files_that_were_written_to_the_vacated_source(ends, is_written):
    ends.plan("mount point")
    ends.transfer()
    write(ends.old, {"late": "accepted"} if is_written else {})
    assert ends.step("source", "cleaned")["rewritten"] == [f"bind mount {ends.old}"] * is_written


def test_a_copy_that_differs_after_the_last_pass_is_not_put_in_place(ends, monkeypatch):
    ends.plan("volume")
    ends.connect()
    ends.step("target", "copied")
    ends.step("source", "vacated")
    monkeypatch.setattr(passes.RsyncMirror, "complete", lambda mirror, progress: write(mirror.path / "a", "bad"))
    assert "differs from the source" in ends.attempt("target", "verified")["msg"]
    assert ends.attempt("target", "placed")["failed"]


def test_a_volume_that_was_created_after_a_prune_does_not_pass_for_the_source(ends):
    ends.plan("volume")
    ends.connect()
    ends.step("source", "vacated")
    for directory in [*ends.root.glob("volumes/old*"), *ends.root.glob("volumes/*-departure-*")]:
        shutil.rmtree(directory)
    write(ends.old, {"a": "a new database"})
    assert ends.step("source", "inspected")["lost"] == ["volume old"]
    assert "data is not in" in ends.attempt("source", "vacated")["msg"]


def test_a_container_that_starts_just_before_the_source_is_set_aside_prevents_the_last_pass(ends, monkeypatch):
    def vacate(staging, real=SourceStaging.vacate):
        ends.start("db.1", "old")
        real(staging)

    ends.plan("volume")
    ends.connect()
    monkeypatch.setattr(SourceStaging, "vacate", vacate)
    assert "db.1 still uses" in ends.attempt("source", "vacated").get("msg", "")
    assert "rejected" in ends.attempt("target", "verified")["msg"]


def test_a_source_that_is_in_use_is_not_set_aside(ends):
    ends.plan("volume")
    ends.connect()
    ends.start("db.1", "old")
    assert ends.attempt("source", "vacated")["failed"] and files(ends.old) == CONTENT


def test_a_source_that_is_taken_back_is_no_longer_offered(ends):
    ends.plan("volume")
    ends.connect()
    ends.step("source", "reinstated")
    assert "reach the source" in ends.attempt("target", "copied").get("msg", "")


def test_a_resumed_copy_repairs_a_file_that_has_the_right_size_and_time(ends):
    """A power cut can leave such a file."""
    ends.plan("directory")
    ends.connect()
    ends.step("target", "copied")
    (copy,) = ends.srv.glob("*swarm-arrival-*/content/a")
    copy.write_text("\0\0\0")
    shutil.copystat(ends.old / "a", copy)
    ends.step("target", "copied")
    assert copy.read_text() == "one"


def test_a_new_parent_directory_gets_the_mode_of_the_source(ends):
    ends.plan("directory")
    ends.srv.chmod(0o710)
    ends.move["data"][0]["target"] = str(ends.folder / "private/new")
    ends.connect()
    assert (ends.folder / "private").stat().st_mode & 0o777 == 0o710


def test_the_new_volume_is_flushed_after_the_engine_has_created_it(ends, monkeypatch):
    ends.plan("volume")
    ends.transfer()
    flushed = {}
    monkeypatch.setattr(trees, "flush", lambda path: flushed.update({path: set(ends.volumes)}))
    ends.step("target", "placed")
    assert "new" in flushed.get(ends.root / "volumes", ())


def test_only_the_volume_that_was_set_aside_counts_as_lost_after_a_prune(ends):
    ends.plan("volume")
    ends.connect()
    ends.step("source", "vacated")
    for directory in [*ends.root.glob("volumes/old*"), *ends.root.glob("volumes/*-departure-*")]:
        shutil.rmtree(directory)
    ends.add_volume("intact", CONTENT)
    ends.move["data"].append({**ends.move["data"][0], "source": "intact", "target": "intact"})
    assert ends.step("source", "inspected")["lost"] == ["volume old"]


def test_a_source_that_is_given_up_leaves_no_volume_that_could_pass_for_its_data(ends):
    ends.plan("volume")
    ends.connect()
    shutil.rmtree(ends.aside(ends.step("source", "vacated")))
    ends.step("source", "reinstated", skip_lost=True)
    assert "old" not in ends.volumes


def test_content_that_appears_on_the_target_during_the_copy_is_not_displaced(ends):
    ends.plan("directory")
    ends.transfer()
    write(ends.new, {"z": "appeared"})
    result = ends.attempt("target", "placed")
    assert files(ends.new) == {"z": "appeared"}
    assert "already has content" in result["msg"]


def test_a_target_that_a_container_uses_is_refused(ends):
    ends.plan("volume")
    ends.add_volume("new")
    ends.start("writer", "new")
    assert "writer still uses the data" in ends.attempt("target", "prepared")["msg"]


def test_a_target_that_is_a_mounted_file_is_refused(ends):
    ends.plan("directory")
    ends.mount(ends.new, "mounted")
    ends.move["data"][0]["target_mount"] = str(ends.new)
    assert "a file is mounted" in ends.attempt("target", "prepared", existing="set_aside")["msg"]


def test_the_files_for_the_login_are_not_moved_away(ends, monkeypatch):
    ends.plan("directory")
    ends.connect()
    (ends.old / ".ansible").mkdir()
    monkeypatch.setattr(login_files, "login_homes", lambda: {ends.old})
    assert "could not log in" in ends.attempt("source", "vacated")["msg"]


def test_a_source_that_gains_a_mount_during_the_copy_is_not_vacated(ends):
    ends.plan("directory")
    ends.connect()
    ends.mount(ends.old / "b")
    assert "mounted inside it" in ends.attempt("source", "vacated")["msg"]
    assert files(ends.old) == CONTENT


@pytest.mark.parametrize(("end", "state"), [("source", "vacated"), ("target", "connected"), ("target", "copied")])
def test_a_node_without_a_session_takes_no_step(ends, end, state):
    ends.plan("directory")
    ends.route = {"address": "127.0.0.2", "port": 0}
    assert "Could not continue the" in ends.attempt(end, state, peer="certificate", origins=[])["msg"]
    assert files(ends.old) == CONTENT


@pytest.mark.parametrize(("end", "state"), [("source", "inspected"), ("target", "withdrawn")])
def test_an_unmounted_disk_counts_as_neither_lost_nor_withdrawn(ends, end, state):
    ends.plan("mount point")
    ends.mounts.clear()
    result = ends.attempt(end, state)
    assert result["error"] == "refused" and "mount" in result["msg"]


def test_data_is_not_withdrawn_under_a_container(ends):
    ends.plan("volume")
    ends.transfer()
    ends.step("target", "placed")
    ends.start("writer", "new")
    assert "writer still uses the data" in ends.attempt("target", "withdrawn")["msg"]
    assert files(ends.new) == CONTENT


def test_content_without_records_is_not_reported_as_withdrawn(ends):
    ends.plan("directory")
    write(ends.new, {"late": "accepted"})
    assert "may have the newest data" in ends.attempt("target", "withdrawn")["msg"]


def test_a_withdrawal_keeps_an_empty_volume_that_the_move_did_not_create(ends):
    ends.plan("volume")
    ends.add_volume("new")
    ends.step("target", "prepared")
    ends.step("target", "withdrawn")
    assert "new" in ends.volumes


def test_the_cleanup_keeps_the_writes_that_an_interrupted_withdrawal_took_out(ends, monkeypatch):
    ends.plan("directory")
    ends.transfer()
    ends.step("target", "placed")
    write(ends.new / "late", "accepted")
    with monkeypatch.context() as patch, pytest.raises(Killed):
        patch.setattr(MoveStaging, "_keep_content", Mock(side_effect=Killed))
        ends.attempt("target", "withdrawn")
    ends.step("target", "cleaned")
    assert [file.read_text() for file in ends.srv.rglob("late")] == ["accepted"]


def test_the_inspection_finds_that_rsync_is_missing(ends, monkeypatch):
    ends.plan("directory")
    monkeypatch.setattr(rsync, "find_program", lambda name: None)
    assert "rsync" in ends.attempt("source", "inspected")["msg"]
