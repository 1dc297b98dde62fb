# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_data_restore with real restic: what it restores, keeps, refuses, and goes on without."""

from __future__ import annotations

import json
import os
import re
import shutil
import stat
from pathlib import Path
from unittest.mock import Mock

import pytest
import requests

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import read_lineages
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.restore_records import RestoreRecords
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from ansible_collections.quorate.swarm.tests.unit.data_node import DataNode, Link, actions, bind, files, volume, write
from ansible_collections.quorate.swarm.tests.unit.fake_docker import FakeDocker, Image

TREE = {"index": "page", "db/table": "raw", "latest": Link("index")}
IMAGE, LOST = Image(), "0" * 64


class Stored(Repository):
    """A tree, a dump and an image."""

    def __init__(self, directory):
        super().__init__(directory)
        write(directory / "data", TREE)
        (directory / "data").chmod(0o750)
        self._tree = self._store("data", cwd=directory)
        self._dump, self._image = (
            self._store("--stdin", "--stdin-filename=stream", input=content) for content in (b"rows", IMAGE.archive)
        )

    def _store(self, *words, **options):
        summary = json.loads(self.restic("backup", "--json", *words, **options).splitlines()[-1])
        return json.loads(self.restic("snapshots", "--json", summary["snapshot_id"]))[0]["id"]

    def tree(self, data, **more):
        return {"snapshot": self._tree, "data": [data], **more}

    def dump(self, *data, **more):
        """Without root, a restore can give its files only to this user."""
        owner = Path(self.options["repository"]).stat()
        shared = {"size": 4, "owner": f"{owner.st_uid}:{owner.st_gid}"}
        targets = [{**each, **shared, "target": f"/target{number}"} for number, each in enumerate(data)]
        script = f"tee {' '.join(each['target'] + '/table' for each in targets)}"
        return {"snapshot": self._dump, "data": targets, "restore": script, "image": "db:1", **more}

    def image(self, **more):
        return {
            "id": IMAGE.ids["classic"],
            "snapshot": self._image,
            "size": len(IMAGE.archive),
            "tags": ["db:1"],
            **more,
        }


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    return Stored(tmp_path_factory.mktemp("stored"))


@pytest.fixture
def docker(tmp_path, monkeypatch):
    return FakeDocker(tmp_path / "command", monkeypatch)


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module, stored, docker, clock):
    made = DataNode(tmp_path, api, monkeypatch, run_module)
    made.options = stored.options
    refused = [500, {"message": "dial tcp 127.0.0.1:5000: connect: connection refused"}]
    api.answers["/distribution/db:1/json"] = refused
    monkeypatch.setattr("docker.auth.get_config_header", lambda client, registry: None)
    return made


def test_a_fresh_host_gets_trees_dumps_and_the_image_of_their_command(node, stored):
    snapshots = [
        stored.tree(volume("files", labels={"stack": "shop"}, lineage="first")),
        stored.tree(bind(node.srv / "site")),
        stored.dump(bind(node.srv / "site/db", lineage="second")),
    ]
    planned = node.restore(*snapshots, images=[stored.image()], check=True)
    assert not node.volumes and not node.srv.exists() and not read_lineages(node.root)
    result = node.restore(*snapshots, images=[stored.image()])
    for each in (planned, result):
        assert actions(each) == ["restored"] * 3 and each["images"] == ["db:1"] and each["changed"]
    assert files(node.data("files")) == TREE and stat.S_IMODE(node.data("files").stat().st_mode) == 0o750
    assert files(node.srv / "site") == {**TREE, "db/table": "rows"}
    assert list(node.volumes) == ["files"] and node.volumes["files"]["Labels"] == {"stack": "shop"}
    assert sorted(each.id for each in read_lineages(node.root)) == ["first", "second"] and not node.leftovers()
    assert not node.restore(*snapshots, images=[stored.image()])["changed"]


def test_surviving_data_is_kept_with_the_other_volumes_of_its_dump(node, stored):
    node.add_volume("db", {"table": "newer"})
    result = node.restore(stored.dump(volume("db", lineage="older"), volume("wal")), password="not even needed")
    assert actions(result) == ["kept"] * 2 and not result["changed"]
    assert (
        list(node.volumes) == ["db"] and files(node.data("db")) == {"table": "newer"} and not read_lineages(node.root)
    )


def test_an_empty_volume_that_is_in_use_is_kept(node, stored):
    node.add_volume("db")
    node.start("db", "db")
    assert actions(node.restore(stored.tree(volume("db")))) == ["kept"] and not files(node.data("db"))


def test_data_is_downloaded_while_it_is_in_use_and_swapped_without_the_repository(node, stored):
    node.add_volume("db", {"table": "old"})
    node.start("db.1", "db", service="id-db")
    snapshot, options = stored.tree(volume("db")), {"existing": "set_aside", "services": ["id-db"]}
    assert "a download is missing" in node.restore(snapshot, state="moved", **options)["msg"]
    assert actions(node.restore(snapshot, state="downloaded", **options)) == ["replaced"]
    options.update(state="moved", resume=True, password="not needed")
    assert "db.1 still uses the data" in node.restore(snapshot, **options)["msg"]
    assert files(node.data("db")) == {"table": "old"}
    node.containers.clear()
    first, again = (node.restore(snapshot, **options)["data"][0] for dummy in range(2))
    assert first == again and first["action"] == "replaced" and files(node.data("db")) == TREE
    assert files(node.data(first["set_aside"])) == {"table": "old"}
    assert node.restore(snapshot, state="cleaned", check=True)["changed"] and node.leftovers()
    assert node.restore(snapshot, state="cleaned")["changed"] and not node.leftovers()


@pytest.mark.parametrize("mounted", ["", "db", "db/wal", "bound"])
def test_data_that_another_container_can_reach_is_not_replaced(node, stored, mounted):
    write(node.srv, {"db/wal/1": "old"})
    node.add_volume("bound", options=volume("bound", node.srv / "db")["options"])
    node.start("stranger", mounted if mounted == "bound" else node.srv / mounted)
    result = node.restore(stored.tree(bind(node.srv / "db")), existing="set_aside", check=True)
    assert "it is in use by stranger" in result["msg"]


def test_a_tool_that_mounts_the_whole_host_is_no_obstacle(node, stored):
    node.add_volume("host", options=volume("host", "/")["options"])
    node.start("exporter", "host")
    node.start("agent", Path("/"))
    assert actions(node.restore(stored.tree(volume("db")), existing="set_aside", check=True)) == ["restored"]


def test_check_mode_names_every_obstacle_with_its_own_remedy(node, stored):
    snapshots = stored.dump(volume("db")), stored.tree(volume("files"), snapshot=LOST)
    image, lost = node.restore(*snapshots, check=True)["error_details"]["obstacles"][::-1]
    assert "connection refused" in image and "docker login" in image and "swarm_data_services" not in image
    assert "lacks volume files (snapshot 00000000)" in lost


@pytest.mark.parametrize(("is_in_registry", "verbs"), [(True, ["pull"]), (False, ["pull", "load"])])
def test_an_image_of_unknown_architecture_is_loaded_only_if_a_pull_fails(node, stored, docker, is_in_registry, verbs):
    name = f"db@sha256:{'c' * 64}"
    docker.set(registry={name: "sha256:native"} if is_in_registry else {})
    image = stored.image(digests=[name])
    assert actions(node.restore(stored.dump(volume("db"), image=image["id"]), images=[image])) == ["restored"]
    assert [word for call in docker.calls for word in call if word in ("pull", "load")] == verbs


def test_an_image_that_exists_only_for_another_architecture_needs_a_replacement(node, stored, docker):
    name = f"db@sha256:{'c' * 64}"
    node.api.answers["/version"][1]["Arch"] = "arm64"
    node.api.answers[f"/distribution/{name}/json"] = [200, {"Platforms": [{"architecture": "amd64", "os": "linux"}]}]
    docker.set(registry={name: IMAGE.ids["classic"]})
    image = stored.image(digests=[name], architecture="amd64")
    snapshots = [stored.dump(volume("db"), image=image["id"]), stored.tree(volume("files"))]
    assert f"does not have {name} for arm64" in node.restore(images=[image], check=True)["msg"]
    for check in (True, False):
        result = node.restore(*snapshots, images=[image], keep_going=True, check=check)
        assert actions(result) == ["failed", "restored"]
    assert docker.state["images"] == []

    replacement = result["skipped_images"]["db:1"].partition("docker tag IMAGE ")[2].rstrip(".")
    native = docker.add(Image(b"arm64"), replacement)
    assert actions(node.restore(snapshots[0], images=[image])) == ["restored"]
    assert docker.state["tags"]["db:1"] == native


def cut_power_during_load(node, image):
    with node.monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(trees, "flush", Mock(side_effect=KeyboardInterrupt))
        node.restore(images=[image])


def test_an_image_that_was_not_flushed_is_loaded_again(node, stored, docker):
    image = stored.image()
    cut_power_during_load(node, image)
    (docker.directory / image["id"]).write_bytes(b"")
    task = {"Id": "failed-task", "Names": ["/db.1"], "ImageID": image["id"], "State": "exited", "Mounts": []}
    node.containers.append({**task, "Labels": {"com.docker.swarm.service.id": "id-db"}})

    assert node.restore(images=[image], check=True)["images"] == ["db:1"]
    assert node.restore(images=[image])["images"] == ["db:1"]

    assert (docker.directory / image["id"]).stat().st_size and docker.state["tags"] == {"db:1": image["id"]}
    assert any("rm" in call and "failed-task" in call for call in docker.calls)
    assert not node.restore(images=[image])["changed"]


def test_an_image_in_doubt_is_not_taken_from_a_container(node, stored, docker):
    image = stored.image()
    cut_power_during_load(node, image)
    node.containers.append({"Id": "own", "Names": ["/editor"], "ImageID": image["id"], "State": "exited", "Mounts": []})
    problem = node.restore(images=[image], keep_going=True)["failed_images"]["db:1"]
    assert "in use by editor" in problem and docker.state["images"] == [image["id"]]
    Path(re.search(r"delete (\S+) instead", problem)[1]).unlink()
    assert not node.restore(images=[image])["changed"]


def test_an_image_that_can_be_pulled_is_no_obstacle(node, stored):
    node.api.answers["/distribution/db:1/json"] = [200, {"Descriptor": {}}]
    assert actions(node.restore(stored.dump(volume("db")), check=True)) == ["restored"]


def test_keep_going_predicts_and_skips_what_is_lost_and_a_rerun_finishes(node, stored, docker):
    node.add_volume("provisioned")
    snapshots = [
        stored.dump(volume("db", lineage="never")),
        stored.tree(volume("provisioned"), snapshot=LOST),
        stored.tree(volume("files")),
    ]
    for check in (True, False):
        result = node.restore(*snapshots, images=[stored.image(snapshot=LOST)], keep_going=True, check=check)
        assert actions(result) == ["failed", "failed", "restored"] and result["images"] == []
        assert "lacks image db:1" in result["failed_images"]["db:1"] and "docker login" in result["data"][0]["problem"]
    assert sorted(node.volumes) == ["files", "provisioned"] and node.storage() == ["files"]
    assert not node.leftovers() and not read_lineages(node.root)
    docker.add(IMAGE, "db:1")
    snapshots[1] = stored.tree(volume("provisioned"))
    assert actions(node.restore(*snapshots, keep_going=True)) == ["restored", "restored", "kept"]
    assert node.storage() == ["db", "files", "provisioned"] and files(node.data("db")) == {"table": "rows"}


def test_a_rerun_fails_for_data_that_was_written_after_its_copy_had_failed(node, stored):
    node.add_volume("survivor", {"table": "old"})
    node.restore(stored.tree(volume("files"), snapshot=LOST), keep_going=True)
    node.add_volume("files", {"table": "written by a deployment"})
    snapshots = [stored.tree(volume(name, unrecorded=True), other_content="fail") for name in ("files", "survivor")]
    assert actions(node.restore(*snapshots, keep_going=True)) == ["failed", "kept"]
    assert files(node.data("files")) == {"table": "written by a deployment"}


@pytest.mark.parametrize("keep_going", [True, False])
def test_a_failed_restore_command_leaves_nothing(node, stored, docker, keep_going):
    docker.add(IMAGE, "db:1")
    failing = stored.dump(volume("db"), restore="cat > /target0/table; echo corrupt >&2; exit 3")
    result = node.restore(failing, stored.tree(volume("files")), keep_going=keep_going)
    problem = result["data"][0]["problem"] if keep_going else result["msg"]
    assert "corrupt" in problem and "Correct it in swarm_data_services" in problem
    assert list(node.volumes) == (["files"] if keep_going else [])


def test_a_dump_fails_with_its_saved_image_and_the_rest_is_restored(node, stored):
    image = stored.image(size=len(IMAGE.archive) + 1)
    result = node.restore(stored.dump(volume("db")), stored.tree(volume("files")), images=[image], keep_going=True)
    assert actions(result) == ["failed", "restored"] and list(result["failed_images"]) == ["db:1"]
    assert "swarm_data_services" not in result["data"][0]["problem"]


def test_an_image_that_has_another_id_here_is_named_and_still_restores_its_dump(node, stored, docker):
    docker.set(store="containerd")
    image = stored.image(tags=[])
    result = node.restore(stored.dump(volume("db"), image=image["id"]), images=[image], keep_going=True)
    assert actions(result) == ["restored"] and "another ID" in result["failed_images"][image["id"][:19]]


def test_a_problem_of_the_whole_host_is_refused_in_spite_of_keep_going(node, stored):
    snapshot = stored.tree(volume("db"))
    assert "wrong password" in node.restore(snapshot, keep_going=True, password="another one")["msg"]
    assert "MiB are needed" in node.restore(stored.tree(volume("db", allocated=1 << 60)), keep_going=True)["msg"]
    assert "MiB are needed" in node.restore(images=[stored.image(size=1 << 60)], keep_going=True)["msg"]
    node.api.answers.update(dict.fromkeys(("/info", "/version", "/_ping"), requests.ConnectionError("refused")))
    result = node.restore(snapshot, keep_going=True, state_directory=str(node.root / "swarm"))
    assert "the engine of this host is down" in result["msg"] and not node.volumes


def test_a_repository_that_goes_away_ends_the_run_in_spite_of_keep_going(node, stored, docker, tmp_path):
    docker.add(IMAGE, "db:1")
    copy = shutil.copytree(stored.options["repository"], tmp_path / "repository")
    failing = stored.dump(volume("db"), restore=f"cat > /dev/null; rm {copy}/config; exit 1")
    result = node.restore(failing, stored.tree(volume("files")), keep_going=True, repository=str(copy))
    assert result["failed"] and "config" in result["msg"] and not node.volumes


@pytest.mark.parametrize("options", [{"check": True}, {"state": "downloaded"}, {}])
def test_the_paths_that_will_be_missing_are_named(node, stored, options):
    write(node.srv, {"here": "file"})
    snapshots = stored.tree(bind(node.srv / "new/site")), stored.tree(bind(node.srv / "new/site/lost"), snapshot=LOST)
    present = ["here", "new", "new/site", "new/site/index"]
    missing = ["proxy.yml", "new/site/lost", "new/site/lost/file", *([] if "check" in options else ["new/site/other"])]
    paths = [str(node.srv / name) for name in (*present, *missing)]
    result = node.restore(*snapshots, required_paths=paths, keep_going=True, **options)
    assert result["missing_paths"] == paths[len(present) :]


@pytest.mark.parametrize(("version", "is_read"), [(1, True), (2, False)])
def test_version_1_of_the_records(tmp_path, version, is_read):
    write(tmp_path, {"queue": {}, "site/db/table": "rows"})
    empty, failed = (
        {f"{tmp_path}/queue": (tmp_path / "queue").stat().st_ino},
        {f"{tmp_path}/site": [f"{tmp_path}/site/db"]},
    )
    write(tmp_path / "quorate-swarm-restored.json", json.dumps({"version": version, "empty": empty, "failed": failed}))
    records = RestoreRecords(tmp_path)
    assert records.has_data(tmp_path / "queue") is is_read and records.awaits_data(tmp_path / "site") is is_read


@pytest.mark.parametrize(("modes", "expected"), [(["2751", "750", "700"], [0o2751, 0o750]), ([], [0o755, 0o755])])
def test_only_missing_parents_get_the_recorded_modes_whatever_the_umask(node, stored, modes, expected):
    node.srv.mkdir()
    node.srv.chmod(0o711)
    path, parents = node.srv / "shop/private/site", [f"{os.getuid()}:{os.getgid()}:{mode}" for mode in modes]
    umask = os.umask(0o077)
    try:
        assert actions(node.restore(stored.tree(bind(path, parents=parents)))) == ["restored"]
    finally:
        os.umask(umask)
    assert [stat.S_IMODE(each.stat().st_mode) for each in list(path.parents)[:3]] == [*expected, 0o711]


def test_a_dump_is_restored_in_its_saved_image_although_the_tag_has_moved(node, stored, docker):
    newer = docker.add(Image(b"newer"), "db:1")
    image = stored.image()
    assert actions(node.restore(stored.dump(volume("db"), image=image["id"]), images=[image])) == ["restored"]
    assert [call[call.index("--") + 1] for call in docker.calls if "run" in call] == [image["id"]]
    assert docker.state["tags"] == {"db:1": newer}


@pytest.mark.parametrize("flaw", [{"allocated": 1 << 60}, {"snapshot": "0" * 64}])
def test_an_image_that_cannot_be_loaded_fails_a_restore_unless_it_is_optional(node, stored, flaw):
    tree = stored.tree(volume("files"))
    assert node.restore(tree, images=[stored.image(**flaw)])["failed"]
    images = [stored.image(optional=True, **flaw)]
    result = node.restore(tree, images=images, state="downloaded")
    assert (list(result["skipped_images"]), result["failed_images"], result["images"]) == (["db:1"], {}, [])
    assert actions(node.restore(tree, images=images, state="moved")) == ["restored"]


@pytest.mark.parametrize(("store", "verbs"), [("containerd", ["pull", "load"]), ("classic", ["load"])])
def test_the_containerd_store_tries_to_pull_a_lost_digest_before_the_load(node, stored, docker, store, verbs):
    docker.set(store=store)
    node.api.answers["/info"][1]["DriverStatus"] = [["driver-type", f"io.{store}.snapshotter.v1"]]
    node.api.answers["/version"][1]["Arch"] = "amd64"
    image = stored.image(digests=[f"db@sha256:{'c' * 64}"], architecture="amd64")
    assert node.restore(images=[image])["images"] == ["db:1"]
    assert [word for call in docker.calls for word in call if word in ("pull", "load")] == verbs


def test_a_restore_command_that_writes_nothing_replaces_nothing(node, stored, docker):
    docker.add(IMAGE, "db:1")
    node.add_volume("db", {"table": "current"})
    result = node.restore(stored.dump(volume("db"), restore="wc -c"), existing="set_aside")
    assert files(node.data("db")) == {"table": "current"}
    assert "wrote nothing" in result["msg"]


@pytest.mark.parametrize("content", [{"data": TREE, "more": "file"}, {"data": Link("elsewhere")}], ids=["two", "link"])
def test_a_snapshot_of_another_shape_replaces_nothing(node, stored, content):
    write(node.srv, content)
    snapshot = stored._store(*content, cwd=node.srv)
    node.add_volume("files", {"index": "current"})
    result = node.restore(stored.tree(volume("files"), snapshot=snapshot), existing="set_aside")
    assert files(node.data("files")) == {"index": "current"}
    assert "does not contain only" in result["msg"]


def test_an_inner_mount_without_room_for_its_part_keeps_its_data(node, stored, monkeypatch):
    node.mount(node.srv / "db", {"table": "current"})
    monkeypatch.setattr(trees, "allocated_bytes", lambda *arguments: 1 << 60)
    result = node.restore(stored.tree(bind(node.srv)), existing="set_aside")
    assert files(node.srv) == {"db/table": "current"}
    assert "Free space" in result["msg"]


def test_a_file_does_not_replace_the_directory_between_two_inner_mounts(node, stored):
    node.mount(node.srv / "db")
    node.mount(node.srv / "db/table/disk", {"rows": "current"})
    result = node.restore(stored.tree(bind(node.srv)), existing="set_aside")
    assert files(node.srv) == {"db/table/disk/rows": "current"}
    assert result["error_details"]["path"] == str(node.srv / "db/table")


def test_no_restore_command_is_started_after_its_image_failed_to_load(node, stored, docker):
    image = stored.image(size=len(IMAGE.archive) + 1)
    result = node.restore(stored.dump(volume("db")), images=[image], keep_going=True)
    assert not any("run" in call for call in docker.calls)
    assert "connection refused" in result["data"][0]["problem"]


@pytest.mark.parametrize("is_taken", [False, True])
def test_another_image_under_a_saved_tag_is_named(node, stored, docker, is_taken):
    if is_taken:
        docker.add(Image(b"older"), "db:1")
    result = node.restore(images=[stored.image()], existing="keep")
    assert ("docker rmi db:1" in str(result["skipped_images"])) == is_taken


def test_a_resumed_restore_brings_back_what_was_deleted_meanwhile(node, stored):
    node.add_volume("db", {"table": "old"})
    snapshot = stored.tree({**volume("db"), "size": 7})
    for dummy in range(2):
        for state in ("downloaded", "moved"):
            node.restore(snapshot, state=state, existing="set_aside", resume=True)
        assert files(node.data("db")) == TREE
        shutil.rmtree(node.data("db"))
        node.data("db").mkdir()
