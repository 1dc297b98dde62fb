# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_data_verify, and the downloads that it shares with restores, on real directories with real restic."""

from __future__ import annotations

import json
import os
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.restore_steps import ImageStep
from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError, Unsettled
from ansible_collections.quorate.swarm.plugins.module_utils.host import disk
from ansible_collections.quorate.swarm.plugins.module_utils.operations.downloads.download import Downloader
from ansible_collections.quorate.swarm.plugins.module_utils.restic import restic_program
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_verify
from ansible_collections.quorate.swarm.tests.unit.backup_node import Node, Repository
from ansible_collections.quorate.swarm.tests.unit.fake_docker import Image

IMAGE = Image()
ROWS = b"row\n" * 1000
CROSSINGS = [("classic", "containerd"), ("containerd", "classic")]


@pytest.fixture(name="repository", scope="module")
def _repository(tmp_path_factory):
    """Its attribute ids has the snapshots."""
    directory = tmp_path_factory.mktemp("restic")
    repository = Repository(directory)
    (directory / "data/part").mkdir(parents=True)
    (directory / "data/part/file").write_text("content")
    (directory / "data/outside").symlink_to(directory)
    repository.restic("backup", "--tag=tree", "data", cwd=directory)
    for tag, content in (("dump", ROWS), ("image", IMAGE.archive)):
        repository.restic("backup", f"--tag={tag}", "--stdin", "--stdin-filename=stream", input=content)
    repository.ids = {each["tags"][0]: each["id"] for each in json.loads(repository.restic("snapshots", "--json"))}
    return repository


@pytest.fixture(name="node")
def _node(tmp_path, monkeypatch):
    node = Node(tmp_path, monkeypatch)
    node.docker.add(Image(b"own"), "app:1")
    return node


@pytest.fixture(name="verify")
def _verify(run_module, node, repository):
    def verify(snapshots, trials, detail="problem", **options):
        before = node.docker.state
        options.update(snapshots=snapshots, trials=trials, **node.options, **repository.options)
        result = run_module(swarm_data_verify.main, **options)
        assert not node.volumes
        assert [sorted(node.docker.state["images"]), node.docker.state["tags"]] == [
            sorted(before["images"]),
            before["tags"],
        ]
        return result.get("msg") or [(each["result"], each[detail]) for each in result["trials"]]

    return verify


def tree(repository):
    return {"snapshot": repository.ids["tree"], "data": [{"source": "files"}]}


def dump(repository, script="cat > /volume/rows", size=4000, **more):
    data = {"source": "db", "target": "/volume", "size": size, "owner": f"{os.getuid()}:{os.getgid()}", "mode": 0o710}
    return {"snapshot": repository.ids["dump"], "restore": script, "image": "app:1", "data": [data], **more}


def saved(repository, store, tags=()):
    return {
        "id": IMAGE.ids[store],
        "snapshot": repository.ids["image"],
        "size": len(IMAGE.archive),
        "tags": list(tags),
        "digests": [],
        "architecture": "",
        "variants": [],
    }


def trial(position, check, source, subpath="", **more):
    mounts = [{"source": source, "target": "/volume", "subpath": subpath}]
    return {"snapshots": [position], "check": check, "image": "app:1", "mounts": mounts, **more}


@pytest.mark.parametrize("optional", [False, True])
@pytest.mark.parametrize(("variant", "result"), [("amd64", "restored"), ("s390x", "untested")])
def test_only_an_image_of_this_architecture_tests_a_dump(verify, repository, monkeypatch, optional, variant, result):
    monkeypatch.setattr(Engine, "version", lambda engine: {"Version": "28.5.2", "Arch": "amd64"})
    image = saved(repository, "classic")
    variants = [{"architecture": variant, "snapshot": image["snapshot"], "size": image["size"]}]
    image.update(architecture="arm64", snapshot="0" * 64, variants=variants, optional=optional)
    ((found, problem),) = verify([dump(repository, image=image["id"])], [{"snapshots": [0]}], images=[image])
    assert found == result
    assert ("saved for arm64" in problem) is (result == "untested")


def test_commands_get_their_data_and_variables(verify, repository):
    restore = 'cat > "/volume/$NAME"; echo "$QUORATE_SWARM_TARGETS" > /volume/targets'
    check = 'test "$(wc -l < /volume/rows) $(stat -c %a /volume)" = "1000 710"; grep -qx "/[v]olume" /volume/targets'
    results = verify(
        [dump(repository, restore, environment={"NAME": "rows"}), tree(repository)],
        [
            trial(0, check, "db"),
            trial(1, 'grep -q "$WORD" /volume/file; exit 4', "files", "part", environment={"WORD": "content"}),
        ],
    )
    assert results[0] == ("checked", "")
    assert results[1][0] == "failed" and "status 4" in results[1][1]


def test_only_a_failed_command_rejects_a_copy(verify, repository):
    snapshots = [tree(repository), dump(repository, size=4001)]
    results = verify(snapshots, [trial(0, "false", "files"), {"snapshots": [1]}], detail="is_rejected")
    assert results == [("failed", True), ("failed", False)]


def test_bad_copies_fail(verify, repository):
    snapshots = [
        dump(repository, size=4001),
        dump(repository, "cat > /dev/null"),
        {**tree(repository), "entry": "other"},
        tree(repository),
    ]
    results = verify(
        snapshots, [{"snapshots": [0]}, {"snapshots": [1]}, {"snapshots": [2]}, trial(3, "true", "files", "outside")]
    )
    causes = ["delivered 4000 bytes, but 4001", "wrote nothing", "does not contain only", "subpath outside"]
    assert [(result, cause in problem) for cause, (result, problem) in zip(causes, results)] == [("failed", True)] * 4


def test_a_restic_that_breaks_off_proves_nothing_about_the_dump(verify, node, repository):
    node.docker.install(
        "restic",
        "case $1 in dump) echo row; echo pack missing >&2; exit 1;; version) echo restic 0.18.0 compiled;; esac",
    )
    ((result, problem),) = verify([dump(repository, size=0)], [{"snapshots": [0]}])
    assert result == "untested" and "pack missing" in problem and "swarm_data_services" not in problem


@pytest.mark.parametrize(
    ("old", "new", "has_it"), [(*CROSSINGS[0], False), (*CROSSINGS[1], False), (*CROSSINGS[0], True)]
)
def test_an_image_of_the_other_store_is_used_and_removed_only_if_borrowed(verify, node, repository, old, new, has_it):
    node.docker.set(store=new)
    if has_it:
        node.docker.add(IMAGE, "app:2")
    image = saved(repository, old, ["app:1"])
    results = verify([dump(repository, image=image["id"])], [trial(0, "true", "db", image=image["id"])], images=[image])
    assert results == [("checked", "")]
    assert [call[call.index("--") + 1] for call in node.docker.calls if "run" in call] == [IMAGE.ids[new]] * 2


def test_other_images_are_pulled_or_leave_the_trial_untested(verify, node, repository):
    node.docker.set(registry={"public:1": "sha256:1"})
    results = verify(
        [dump(repository, image="public:1"), dump(repository, image="private:1")],
        [{"snapshots": [0]}, {"snapshots": [1]}],
    )
    assert results[0] == ("restored", "")
    assert results[1][0] == "untested" and "access denied" in results[1][1]


def test_check_mode_looks_for_room_and_snapshots(verify, node, repository):
    huge = {**tree(repository), "data": [{"source": "files", "allocated": 1 << 60}]}
    results = verify([tree(repository), huge], [{"snapshots": [0]}, {"snapshots": [1]}], "limitation", check=True)
    assert results[0] == ("untested", "") and "MiB are needed" in results[1][1] and not node.docker.calls


def test_a_copy_that_does_not_fit_is_read_and_the_rest_is_named(verify, repository, monkeypatch):
    monkeypatch.setattr(disk, "room", lambda place: -1)
    checked = {"snapshots": [0], "check": "false", "image": "app:1", "mounts": [{"source": "files", "target": "/data"}]}
    files, rows = verify([tree(repository), dump(repository, "false")], [checked, {"snapshots": [1]}], "limitation")
    assert files[0] == rows[0] == "read"
    assert "NOT test writing the files or the check command" in files[1] and "NOT test the restore command" in rows[1]


def test_reading_without_room_finds_a_damaged_pack(node, run_module, tmp_path, monkeypatch):
    monkeypatch.setattr(disk, "room", lambda place: -1)
    own = Repository(tmp_path)
    (tmp_path / "data").mkdir()
    (tmp_path / "data/file").write_bytes(os.urandom(100_000))
    own.restic("backup", "data", cwd=tmp_path)
    pack = max(tmp_path.glob("repository/data/*/*"), key=lambda each: each.stat().st_size)
    pack.chmod(0o600)
    pack.write_bytes(bytes(100) + pack.read_bytes()[100:])
    snapshots = [
        {"snapshot": each.name, "data": [{"source": "files"}]} for each in tmp_path.glob("repository/snapshots/*")
    ]
    result = run_module(
        swarm_data_verify.main, snapshots=snapshots, trials=[{"snapshots": [0]}], **node.options, **own.options
    )
    assert result["trials"][0]["result"] == "failed"


def test_a_trial_must_name_given_data(verify, repository):
    assert "none of its snapshots" in verify([tree(repository)], [trial(0, "true", "db")])


def downloader(node, repository, *images):
    return Downloader(
        {
            **node.options,
            **repository.options,
            "images": map(vars, images),
            "transfer_timeout": 120,
            "api_version": "auto",
        }
    )


@pytest.mark.parametrize(("old", "new"), CROSSINGS)
def test_a_restored_image_gets_only_its_free_tags(node, repository, old, new):
    node.docker.set(store=new)
    image = ImageStep(**saved(repository, old, ["app:1", "app:2"]))
    before = node.docker.state["tags"]
    loader = downloader(node, repository, image)
    assert loader.lacks(image)
    assert loader.load(image) == IMAGE.ids[new]
    alias = image.id.replace("sha256", "quorate-swarm-restored")
    assert node.docker.state["tags"] == {**before, "app:2": IMAGE.ids[new], alias: IMAGE.ids[new]}
    assert not loader.lacks(image) and not loader.renamed_problem(image)


def test_later_runs_find_an_image_without_tags_and_name_its_new_id_as_a_problem(node, repository):
    image = ImageStep(**saved(repository, "containerd"))
    downloader(node, repository, image).load(image)
    later = downloader(node, repository, image)
    assert not later.lacks(image) and later.local_name(image.id) == IMAGE.ids["classic"]
    *dummy, tag, dummy = later.renamed_problem(image).split()
    assert node.docker.state["tags"][tag] == IMAGE.ids["classic"]


@pytest.mark.parametrize(
    ("name", "answer", "words"),
    [
        ("app:1", AssertionError(), ""),
        ("public:1", [{}], ""),
        ("private:1", EngineError("find it", "unauthorized"), "cannot pull it (unauthorized)"),
        ("silent:1", Unsettled("find it"), "did not answer"),
        (IMAGE.ids["classic"], AssertionError(), "by its ID"),
    ],
)
def test_the_problem_of_an_image(node, repository, monkeypatch, name, answer, words):
    monkeypatch.setattr(Engine, "distribution", mock.Mock(side_effect=answer))
    problem = downloader(node, repository).image_problem(name)
    assert words in problem and bool(problem) == bool(words)


@pytest.mark.parametrize("tag", ["app:1", "public:1"])
def test_an_optional_image_that_does_not_fit_gives_way_to_a_local_or_pulled_one(verify, node, repository, tag):
    node.docker.set(registry={"public:1": "sha256:1"})
    image = {**saved(repository, "classic", [tag]), "optional": True, "allocated": 1 << 60}
    results = verify([dump(repository, image=image["id"])], [{"snapshots": [0]}], images=[image])
    assert results == [("restored", "")]


def test_the_cache_of_the_host_hides_no_damage(run_module, node, tmp_path, monkeypatch):
    monkeypatch.setattr(restic_program, "_INDEX_PAUSES", ())
    (tmp_path / "own/data").mkdir(parents=True)
    own = Repository(tmp_path / "own")
    own.restic("backup", "data", cwd=tmp_path / "own")
    own.ids = {"tree": json.loads(own.restic("snapshots", "--json"))[0]["id"]}
    options = {**node.options, **own.options, "environment": [f"RESTIC_CACHE_DIR={tmp_path}/kept"]}
    options.update(snapshots=[tree(own)], trials=[{"snapshots": [0]}])
    assert run_module(swarm_data_verify.main, **options)["trials"][0]["result"] == "restored"
    (index,) = tmp_path.glob("own/*/index/*")
    index.chmod(0o600)
    index.write_bytes(index.read_bytes()[:-4] + b"oops")
    (result,) = run_module(swarm_data_verify.main, **options)["trials"]
    assert result["result"] == "untested" and "rebuild-index" in result["problem"]
    assert not os.listdir(tmp_path / "kept")
