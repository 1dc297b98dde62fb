# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_data_extract and swarm_data_files_info, with real restic and a stand-in for the engine."""

from __future__ import annotations

import errno
import fcntl
import json
import os
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import write_lineage
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import Volumes
from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.survey import data_facts
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_extract, swarm_data_files_info
from ansible_collections.quorate.swarm.tests.unit.backup_node import Node, Repository
from ansible_collections.quorate.swarm.tests.unit.data_node import DataNode, Link, files, write
from ansible_collections.quorate.swarm.tests.unit.fake_docker import Image
from ansible_collections.quorate.swarm.tests.unit.tree_listing import tree_of

ODD = ["*", "**", "a[1]", "a?", "b\\c", "$HOME", "x, y", "-r", "!n", " é ", "{{ 1 }}"]
TREE = {
    **{name: f"is {name}" for name in (*ODD, "a1", "bc", "line\nbreak")},
    "part": {"one": "1", "deep": {"two": "22"}, "empty": {}, "a1": "inner"},
    "link": Link("part"),
}


@pytest.fixture(name="repository", scope="module")
def _repository(tmp_path_factory):
    """Its attribute ids has the snapshots, and original the tree."""
    directory = tmp_path_factory.mktemp("restic")
    repository = Repository(directory)
    repository.original = directory / "data"
    write(repository.original, TREE)
    os.link(directory / "data/bc", directory / "data/part/hard")
    for name, mode in ((".", 0o751), ("part", 0o2750), ("part/one", 0o640)):
        if os.geteuid() == 0:
            os.chown(repository.original / name, 70, 71)
        (repository.original / name).chmod(mode)
    repository.restic("backup", "--tag=tree", "data", cwd=directory)
    repository.restic("backup", "--tag=file", "one", cwd=directory / "data/part")
    repository.restic("backup", "--tag=dump", "--stdin", "--stdin-filename=stream", input=b"rows")
    repository.ids = {each["tags"][0]: each["id"] for each in json.loads(repository.restic("snapshots", "--json"))}
    return repository


@pytest.fixture(name="node")
def _node(tmp_path, monkeypatch):
    monkeypatch.setattr(trees, "flush", lambda path: None)
    node = Node(tmp_path, monkeypatch)
    node.docker.add(Image(b"own"), "app:1")
    return node


@pytest.fixture(name="out")
def _out(tmp_path):
    return tmp_path / "out"


@pytest.fixture(name="extract")
def _extract(run_module, node, repository, out):
    def extract(tag="tree", fields=None, **options):
        snapshot = {"snapshot": repository.ids[tag], "data": [{"source": "files"}], **(fields or {})}
        options = {"name": "copy", "directory": str(out), "snapshots": [snapshot], **options}
        return run_module(swarm_data_extract.main, **options, **node.options, **repository.options)

    return extract


def dump(script):
    data = {"source": "db", "target": "/volume", "size": 4, "owner": f"{os.getuid()}:{os.getgid()}"}
    return {"restore": script, "image": "app:1", "data": [data]}


def test_it_lists_what_is_below_a_path(run_module, repository):
    options = {"snapshot": repository.ids["tree"], **repository.options}
    found = run_module(swarm_data_files_info.main, paths=["/part/"], max_entries=2, **options)
    assert [(each["path"], each["type"], each["size"]) for each in found["files"]] == [
        ("part", "dir", 0),
        ("part/a1", "file", 5),
    ]
    assert (found["files"][0]["mode"], found["total"], found["size"]) == ("2750", 7, 13)


def test_a_whole_volume_keeps_owners_and_modes_and_replaces_nothing(extract, repository, out):
    assert extract(check=True)["destination"] == str(out / "copy") and not out.exists()
    extract()
    assert tree_of(out / "copy") == tree_of(repository.original)
    assert out.stat().st_mode & 0o777 == 0o700
    (out / "copy/a1").write_text("edited")
    assert extract()["destination"] == str(out / "copy.2")
    assert ((out / "copy/a1").read_text(), sorted(os.listdir(out))) == ("edited", ["copy", "copy.2"])


def test_names_are_literal(extract, out):
    assert extract(paths=ODD).get("msg") is None
    assert files(out / "copy") == {name: f"is {name}" for name in ODD}


@pytest.mark.parametrize(
    ("paths", "expected"),
    [
        (["a1"], ["a1"]),
        (["part/empty"], ["part", "part/empty"]),
        (["part/hard", "link"], ["part", "part/hard", "link"]),
        (["part/deep", "./part/deep/two"], ["part", "part/deep", "part/deep/two"]),
    ],
)
def test_single_paths_come_with_the_directories_above_them(extract, repository, out, paths, expected):
    extract(paths=paths)
    original = tree_of(repository.original)
    assert tree_of(out / "copy") == {name: original[name] for name in (".", *(f"./{each}" for each in expected))}


def test_missing_paths_fail_by_name_before_anything_is_written(extract, out):
    result = extract(paths=["a1", "part/*", "link/one", "par"])
    assert "does not contain part/*, link/one, par." in result["msg"] and not out.exists()
    assert result["error_details"]["missing"] == ["part/*", "link/one", "par"]


def test_a_new_volume_has_only_our_label(extract, repository, node):
    live = node.volume("copy", kept="live")
    result = extract(directory=None)
    assert (result["volume"], files(live)) == ("copy.2", {"kept": "live"})
    assert tree_of(Path(result["destination"])) == tree_of(repository.original)
    labels = {name: each["Labels"] for name, each in node.volumes.items()}
    assert labels == {"copy": None, "copy.2": {"quorate.swarm.volume": "restored"}}


def test_a_volume_that_cannot_be_filled_is_removed(extract, node, monkeypatch):
    def rename(source, target):
        if target.name == "_data":
            raise OSError(errno.EIO, "Input/output error")
        os.rename(source, target)

    monkeypatch.setattr(Path, "rename", rename)
    assert "Input/output error" in extract(directory=None)["msg"] and not node.volumes


def test_the_bind_mount_of_a_file(extract, out):
    fields = {"entry": "one", "data": [{"kind": "bind mount", "source": "/srv/app.conf"}]}
    extract("file", fields)
    assert files(out) == {"copy": "1"}
    assert files(Path(extract("file", fields, directory=None)["destination"])) == {"app.conf": "1"}


def test_a_raw_dump_is_private(extract, out):
    extract("dump", {"entry": "stream"})
    assert (files(out), (out / "copy").stat().st_mode & 0o777) == ({"copy": "rows"}, 0o600)


def test_of_a_dump_only_the_wanted_files_stay(extract, out):
    fields = dump("mkdir /volume/a; cat > /volume/a/rows; touch /volume/a/b /volume/c; ln -s a /volume/link")
    assert extract("dump", fields, check=True)["changed"] and not out.exists()
    assert extract("dump", fields, paths=["a", "link/rows"])["error_details"]["missing"] == ["link/rows"]
    extract("dump", fields, paths=["a/rows"])
    assert files(out, everything=True) == {"copy/a/rows": "rows"}


def test_a_failed_restore_command_leaves_nothing(extract, out):
    assert extract("dump", dump("cat > /volume/rows; exit 3"))["failed"] and not os.listdir(out)


def test_a_download_that_lacks_bytes_is_not_published(extract, out, monkeypatch):
    monkeypatch.setattr(
        DataRepository, "restore_tree", lambda self, snapshot, to, paths, verify: write(to / "data/a1", "is")
    )
    assert "restored 2 bytes, but lists 5" in extract(paths=["a1"])["msg"] and not os.listdir(out)


def test_a_workspace_is_removed_only_when_its_run_has_ended(extract, out):
    write(out, {".quorate-swarm-unfinished-x": {"half": "a"}, "mine": "b"})
    descriptor = os.open(out, os.O_RDONLY)
    fcntl.flock(descriptor, fcntl.LOCK_EX)
    assert "another restore" in extract()["msg"] and len(os.listdir(out)) == 2
    os.close(descriptor)
    extract()
    assert sorted(os.listdir(out)) == ["copy", "mine"]


def test_it_does_not_write_into_live_data(extract, node, out, tmp_path):
    (node.root / "volumes/metadata.db").touch()
    out.symlink_to(node.volume("live"))
    assert "inside the live data" in extract()["msg"] and not os.listdir(out)
    assert "inside the live data" in extract(directory=f"{tmp_path}/app/new", live_paths=[f"{tmp_path}/app"])["msg"]


def test_only_the_wanted_files_need_room(extract):
    fields = {"data": [{"source": "files", "allocated": 1 << 60}]}
    assert "MiB are needed" in extract(fields=fields)["msg"]
    assert extract(fields=fields, paths=["a1"])["size"] == 5


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"name": "../up"}, "name is not valid"),
        ({"snapshots": []}, "one entry"),
        ({"directory": __file__}, "not a directory"),
        ({"fields": {"snapshot": "0" * 64}}, "the repository lacks"),
    ],
)
def test_bad_input_is_refused(extract, options, message):
    assert message in extract(**options)["msg"]


def test_a_restored_volume_counts_as_data_once_it_is_mounted_or_was_backed_up(tmp_path, api, monkeypatch, run_module):
    node = DataNode(tmp_path, api, monkeypatch, run_module)
    for name in ("idle", "mounted", "saved"):
        node.add_volume(name, labels={"quorate.swarm.volume": "restored"})
    node.start("app", "mounted")
    node.containers[0].update(State="exited")
    api.answers["/images/json"] = [200, []]
    engine = Engine(f"unix://{tmp_path}/none.sock")
    volumes = Volumes(engine, node.root)
    write_lineage(volumes, volumes.locate({"kind": "volume", "source": "saved"}), "1" * 24)
    assert [each.name for each in data_facts(engine, False, node.root).volumes] == ["mounted", "saved"]


def test_a_new_volume_that_another_program_has_filled_is_kept(extract, node, monkeypatch):
    def fill_and_rename(source, target):
        if target.name == "_data":
            write(target, {"theirs": "new"})
        os.rename(source, target)

    monkeypatch.setattr(Path, "rename", fill_and_rename)
    assert extract(directory=None)["failed"]
    assert files(node.root / "volumes/copy/_data") == {"theirs": "new"}


def test_the_workspace_of_another_user_is_kept(extract, out, monkeypatch):
    write(out, {".quorate-swarm-unfinished-x": {"half": "a"}})
    monkeypatch.setattr(os, "geteuid", lambda: os.getuid() + 1)
    extract()
    assert sorted(os.listdir(out)) == [".quorate-swarm-unfinished-x", "copy"]
