# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_data_backup on real directories, with real restic."""

from __future__ import annotations

import json
import threading
from pathlib import Path
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.containers.docker_command import DockerCommand
from ansible_collections.quorate.swarm.plugins.module_utils.data.files import network
from ansible_collections.quorate.swarm.plugins.module_utils.data.staged import partial_trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import read_lineages
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backup_data import backup, pause, upload
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_backup
from ansible_collections.quorate.swarm.tests.unit import data_node
from ansible_collections.quorate.swarm.tests.unit.backup_node import Node, Repository
from ansible_collections.quorate.swarm.tests.unit.fake_docker import Image

ROWS = "".join(f"{number}\n" for number in range(1, 400_001)).encode()


@pytest.fixture(name="repository", scope="module")
def _repository(tmp_path_factory):
    return Repository(tmp_path_factory.mktemp("restic"))


@pytest.fixture(name="node")
def _node(tmp_path, monkeypatch):
    return Node(tmp_path, monkeypatch)


@pytest.fixture(name="back_up")
def _back_up(run_module, node, repository):
    def back_up(*groups, **options):
        return run_module(swarm_data_backup.main, groups=groups, **node.options, **{**repository.options, **options})

    return back_up


@pytest.fixture(name="clock")
def _clock(monkeypatch):
    clock = mock.Mock(**{"monotonic.return_value": 0})
    monkeypatch.setattr(upload, "time", clock)
    return clock


def group(name, **more):
    return {"data": [{"source": name, "lineage": f"of-{name}"}], **more}


def dump_group(node, name, script):
    node.volume(name)
    node.container(name, name)
    return group(name, method="dump", task=name, dump=script, targets=["/data"])


def stored(result):
    return {each["source"]: each for each in result["stored"]}


def test_every_kind_of_data_is_stored(back_up, node, repository):
    content = node.volume("files", labels={"owner": "shop"}, a="before")
    content.chmod(0o750)
    node.container("writer", "files")
    node.container("reader", "files", writes=False)
    node.on_pause = lambda state: (content / "a").write_text("at the pause")
    node.volume("logs", b="live")
    image = Image()
    dump = dump_group(node, "db", 'test "$QUORATE_SWARM_TARGETS" = /data; seq 400000')

    result = back_up(dump, group("files"), group("logs", method="live"), images=[node.docker.add(image)])

    assert not result.get("failed"), result["msg"]
    files, logs, db = (stored(result)[name] for name in ("files", "logs", "db"))
    assert repository.restic("dump", files["snapshot"], f"/{files['entry']}/a") == b"at the pause"
    assert repository.restic("dump", logs["snapshot"], f"/{logs['entry']}/b") == b"live"
    assert repository.restic("dump", db["snapshot"], "/stream") == ROWS
    assert repository.restic("dump", result["images"][0]["snapshot"], "/stream") == image.archive
    assert (db["size"], result["images"][0]["size"]) == (len(ROWS), len(image.archive))
    assert (files["files"], logs["files"], db["files"]) == (1, 1, None)
    assert (files["mode"], files["labels"]) == (0o750, {"owner": "shop"})
    assert node.events[0].endswith("unpause writer")
    assert node.events[1:] == ["pause writer", "unpause writer", "release"]
    assert set(node.volumes) == {"files", "logs", "db"}
    assert {each.source: each.id for each in read_lineages(node.root)} == {name: f"of-{name}" for name in node.volumes}


def test_small_data_and_dumps_go_before_large_data(back_up, node, monkeypatch):
    monkeypatch.setattr(backup, "SMALL_BYTES", 50_000)
    for name, size in (("largest", 200_000), ("large", 100_000), ("small", 1)):
        node.volume(name, file="x" * size)
    result = back_up(group("largest"), group("large"), dump_group(node, "db", "echo rows"), group("small"))
    assert list(stored(result)) == ["small", "db", "large", "largest"]


@pytest.mark.parametrize(("limit", "at_once"), [(0, 2), (100_000, 1)])
def test_small_uploads_overlap_each_other_but_no_pause(back_up, node, repository, monkeypatch, limit, at_once):
    together, running, seen = threading.Barrier(at_once, timeout=60), [], []

    def store(target, path, real=upload.DataRepository.store_tree):
        running.append(path)
        seen.append(len(running))
        if (path / "name").read_text() != "a":  # the first goes alone
            together.wait()
        try:
            if (path / "name").read_text() == "b":
                raise OSError("unreadable")
            return real(target, path)
        finally:
            running.remove(path)

    monkeypatch.setattr(upload, "programs_at_once", lambda most: 2)
    monkeypatch.setattr(upload.DataRepository, "store_tree", store)
    node.on_pause = lambda state: running and pytest.fail("an upload runs during a pause")
    for name in "abcde":
        (node.volume(name) / "name").write_text(name)
        node.container(name, name)
    result = back_up(*map(group, "abcde"), limit_upload=limit)
    assert max(seen) == at_once and set(node.volumes) == set("abcde")
    assert "back up volume b: unreadable" in result["msg"] and list(stored(result)) == list("acde")
    for name, each in stored(result).items():
        assert repository.restic("dump", each["snapshot"], "/data/name").decode() == name


@pytest.mark.parametrize(("seconds", "warnings"), [(20, 0), (21, 1)])
def test_a_dump_that_blocked_writes_beyond_the_pause_limit_is_kept_with_a_warning(back_up, node, seconds, warnings):
    script = f"echo rows; echo other >&2; echo 'quorate.swarm blocked writes: {seconds} s. Convert the tables.' >&2"
    result = back_up(dump_group(node, "db", script), pause_limit=20)
    assert set(stored(result)) == {"db"} and len(result["notes"]) == warnings
    assert all("volume db" in note and "21 s" in note and "Convert the tables" in note for note in result["notes"])


def test_a_dump_of_which_restic_stores_less_fails(back_up, node, repository):
    real = f'{repository.program} "$@"'
    node.docker.install("restic", f"case $* in *--stdin*) sed 1d | {real};; *) {real};; esac")
    result = back_up(dump_group(node, "db", "seq 3"))
    assert "restic backup for volume db: it stored 4 of 6 bytes" in result["msg"] and not result["stored"]


@pytest.mark.parametrize("is_optional", [True, False])
def test_an_image_without_a_layer_fails_only_if_it_was_requested(back_up, node, is_optional):
    image = node.docker.add(Image(with_layer=False))
    result = back_up(images=[image], optional_images=[image] * is_optional)
    assert bool(result.get("failed")) is not is_optional and not result["images"]
    assert result["unsavable_images"] == [image] * is_optional
    assert "29.9.0" in (result["notes"][0] if is_optional else result["msg"])


def test_an_optional_image_that_breaks_off_is_a_failure(back_up, node):
    node.docker.set(output_limit=2000)
    image = node.docker.add(Image())
    assert "archive breaks off" in back_up(images=[image], optional_images=[image])["msg"]


class TestFailures:
    def test_each_is_named_and_the_rest_is_stored(self, back_up, node):
        node.docker.set(output_limit=2000)
        node.volume("files", a="1")
        result = back_up(
            dump_group(node, "cut", "seq 1000"),
            dump_group(node, "empty", "true"),
            dump_group(node, "piped", "false | gzip"),
            {**dump_group(node, "moved", "echo rows"), "task": "other"},
            group("missing"),
            dump_group(node, "good", "echo rows"),
            group("files"),
            images=[node.docker.add(Image())],
        )
        assert result["failed"] and not result["images"]
        assert set(stored(result)) == {each.source for each in read_lineages(node.root)} == {"good", "files"}
        for words in (
            "cut: its output broke off",
            "empty: the dump command printed nothing",
            "piped: it exited with status 1",
            "task other is not running",
            "missing/_data does not exist",
            "archive breaks off",
        ):
            assert words in result["msg"]

    def test_restic_that_fails_during_a_dump_is_the_cause(self, back_up, node):
        node.docker.install(
            "restic", "case $* in *--stdin*) echo no space >&2; exit 1;; version) echo restic 0.18.0 compiled;; esac"
        )
        assert (
            "restic backup for volume db: it exited with status 1: no space"
            in back_up(dump_group(node, "db", "yes"))["msg"]
        )

    def test_dumps_that_hang_leave_time_for_the_others(self, back_up, node, clock, monkeypatch):
        def dump(command, task, *words, real=DockerCommand.dump, **options):
            if task.startswith("hangs"):  # all the time that it is given passes at once
                clock.monotonic.return_value += command._timeout
                command._timeout = 0.1
            return real(command, task, *words, **options)

        monkeypatch.setattr(DockerCommand, "dump", dump)
        node.volume("files", a="1")
        hanging = [dump_group(node, name, "echo begun; sleep 600") for name in ("hangs1", "hangs2")]
        others = [dump_group(node, "db", "echo rows"), group("files")]
        result = back_up(*hanging, *others, images=[node.docker.add(Image())], time_limit=3600)
        assert result["msg"].count("did not finish within") == 2 and clock.monotonic() < 3600
        assert "raise the time limit" in result["msg"]
        assert set(stored(result)) == {"db", "files"} and result["images"]

    def test_what_the_time_limit_leaves_out_is_named(self, back_up, node, clock):
        node.volume("slow", a="1")
        node.container("writer", "slow")
        node.on_pause = lambda state: setattr(clock.monotonic, "return_value", 3600)
        result = back_up(group("slow"), dump_group(node, "db", "echo rows"), time_limit=3600)
        for name in ("slow", "db"):
            assert f"volume {name}: the time limit of 3600 s was reached" in result["msg"]

    @pytest.mark.parametrize("check", [False, True])
    def test_private_data_is_refused(self, back_up, node, tmp_path, check):
        (tmp_path / "backups/swarm").mkdir(parents=True)
        (node.root / "swarm.quarantine-1").mkdir()
        node.volume("bound", options={"type": "none", "o": "bind", "device": str(tmp_path / "backups")})
        node.volume("copied", **{"swarm_abc_m1_20260101T000000Z.tar.gz": ""})
        quarantine = {"data": [{"kind": "bind mount", "source": str(node.root / "swarm.quarantine-1")}]}
        result = back_up(
            group("bound"), group("copied"), quarantine, private_paths=[f"{tmp_path}/backups/swarm"], check=check
        )
        assert result["msg"].count("must not get into a host's store") == 3 and not result["stored"]

    def test_check_mode_does_nothing(self, back_up, node):
        node.volume("files", a="1")
        node.container("writer", "files")
        result = back_up(group("files"), dump_group(node, "db", "echo rows"), images=["sha256:1"], check=True)
        assert not result.get("failed") and not result["stored"]
        assert (node.events, node.docker.calls, read_lineages(node.root)) == ([], [], [])


class TestPause:
    @pytest.fixture(autouse=True)
    def _writer(self, node, monkeypatch):
        node.volume("files", a="1")
        node.container("writer", "files")
        monkeypatch.setattr(pause.time, "sleep", lambda seconds, sleep=pause.time.sleep: sleep(min(seconds, 0.01)))

    def test_a_copy_is_repeated_if_a_writer_starts(self, back_up, node):
        node.on_pause = lambda state: "second" in node.containers or node.container("second", "files")
        assert set(stored(back_up(group("files")))) == {"files"}
        assert [each for each in node.events if each.startswith("pause")] == [
            "pause writer",
            "pause writer",
            "pause second",
        ]

    def test_writers_that_start_before_the_copy_do_not_use_up_its_attempts(self, back_up, node):
        late = ["a", "b", "c", "d"]
        writer = node.containers["writer"]["State"]
        node.on_pause = lambda state: state is writer and late and node.container(late.pop(), "files")
        assert set(stored(back_up(group("files")))) == {"files"}
        assert node.events.count("pause writer") == 5

    def test_a_writer_that_is_resumed_during_every_copy_fails_it(self, back_up, node, monkeypatch):
        def copy_tree(*paths, copy=partial_trees.copy, **options):
            copy(*paths, **options)
            node.containers["writer"]["State"].update(Status="running", Paused=False)

        monkeypatch.setattr(partial_trees, "copy", copy_tree)
        result = back_up(group("files"))
        assert "during each of 3 attempts" in result["msg"] and not result["stored"]

    def test_the_pause_limit_abandons_the_copy(self, back_up, node):
        node.docker.install("cp", '[ "$1" = --archive ] && exec sleep 600')
        assert "pause limit of 1 s" in back_up(group("files"), pause_limit=1)["msg"]
        assert node.events[-2:] == ["unpause writer", "release"] and set(node.volumes) == {"files"}

    def test_a_container_that_stays_unhealthy_is_named(self, back_up, node):
        node.on_pause = lambda state: state.update(Health={"Status": "unhealthy"})
        assert "writer is still unhealthy" in json.dumps(back_up(group("files"), wait_timeout=0)["notes"])


class TestExcludes:
    FILES = (
        "keep",
        "cache/a",
        "x/cache/.b",
        "x/y/cache",
        "x/a.log",
        "a.log.1",
        "a.log.x",
        "[a]",
        "é",
        "$HOME",
        "A.LOG",
    )

    @pytest.mark.parametrize(
        ("patterns", "excluded"),
        [
            (["cache/"], {"cache/a", "x/cache/.b", "x/y/cache"}),
            (["/cache", "*.log"], {"cache/a", "x/a.log"}),
            (["cache/**"], {"cache/a", "x/cache/.b"}),
            (["x/**/cache"], {"x/cache/.b", "x/y/cache"}),
            (["x/**/a.log", "/*/cache"], {"x/a.log", "x/cache/.b"}),
            (["*.log.[0-9]", r"\[a]", "$HOME"], {"a.log.1", "[a]", "$HOME"}),
            (["a.log.[^0-9]", "/[^x]", "ke?"], {"a.log.x", "é"}),
            (["data", "_data", "volumes", "files"], set()),
        ],
    )
    def test_paused_and_live_copies_lack_the_same(self, back_up, node, repository, tmp_path, patterns, excluded):
        data_node.write(node.volume("files"), dict.fromkeys(self.FILES, "text"))
        data = [{"source": "files", "excludes": patterns}]
        paused, live = back_up({"data": data}, {"data": data, "method": "live"})["stored"]
        trees = []
        for copy in (paused, live):
            repository.restic("restore", copy["snapshot"], f"--target={tmp_path / copy['method']}")
            root = tmp_path / copy["method"] / copy["entry"]
            assert set(data_node.files(root)) == set(self.FILES) - excluded
            trees.append({path.relative_to(root) for path in root.rglob("*")})
        assert trees[0] == trees[1]

    def test_a_copy_without_any_file_is_reported(self, back_up, node):
        node.volume("files", **{"shop.db": "rows"})
        (note,) = back_up({"data": [{"source": "files", "excludes": ["*.db"]}]})["notes"]
        assert "volume files has NO FILES, because it excludes *.db" in note

    @pytest.mark.parametrize(("pattern", "is_refused"), [("old", False), ("password", False), ("points", True)])
    def test_only_a_secret_that_is_excluded_is_tolerated(self, back_up, node, pattern, is_refused):
        data_node.write(node.volume("files", a="1"), {"old/points/config": "", "old/password": "secret"})
        result = back_up({"data": [{"source": "files", "excludes": [pattern]}]})
        assert bool(result.get("failed")) is is_refused

    def test_a_dump_takes_no_patterns(self, back_up, node):
        dump = {**dump_group(node, "db", "echo rows"), "data": [{"source": "db", "excludes": ["a"]}]}
        assert "a dump cannot exclude paths" in back_up(dump)["msg"]


def test_a_network_volume_is_stored_without_its_password_and_snapshots(
    back_up, node, repository, tmp_path, monkeypatch
):
    data_node.write(tmp_path / "share", {"a": "on the server", ".snapshot/a": "older"})
    monkeypatch.setattr(network, "mount_volume", lambda volume: tmp_path / "share")
    node.volume("media", options={"type": "cifs", "device": "//nas/media", "o": "password=hidden"})
    node.container("writer", "media")
    result = back_up({"data": [{"source": "media", "network": True}]})
    listed = repository.restic("ls", "--quiet", stored(result)["media"]["snapshot"])
    assert listed.split() == [b"/data", b"/data/a"]
    assert "pause writer" in node.events and "hidden" not in str(result)


@pytest.mark.parametrize(("size", "cause"), [(0, "archive breaks off"), (1 << 60, "are needed")])
def test_an_extra_image_never_fails_the_run(back_up, node, size, cause):
    node.docker.set(output_limit=2000)
    image = node.docker.add(Image())
    result = back_up(extra_images=[{"id": image, "size": size}], image_snapshots={image: "0" * 64})
    assert not result.get("failed") and not result["images"] and cause in result["skipped_images"][image]


def test_an_image_is_exported_again_only_if_the_repository_has_lost_it(back_up, node, tmp_path):
    (tmp_path / "own").mkdir()
    repository = Repository(tmp_path / "own")
    image = node.docker.add(Image())
    packs = Path(repository.options["repository"], "data")

    def store(earlier):
        (stored,) = back_up(images=[image], image_snapshots={image: earlier}, **repository.options)["images"]
        assert stored["snapshot"] != earlier and stored["size"] == len(Image().archive)
        assert repository.restic("dump", stored["snapshot"], "/stream") == Image().archive
        return stored["snapshot"], sum("save" in call for call in node.docker.calls)

    first, exports = store("0" * 64)
    assert exports == 1
    with_content = list(packs.glob("*/*"))
    second, exports = store(first)
    assert exports == 1
    for pack in with_content:
        pack.unlink()
    repository.restic("rebuild-index")
    third, exports = store(second)
    assert exports == 2
    (removed,) = packs.parent.glob(f"snapshots/{third}*")
    removed.unlink()
    assert store(removed.name)[1] == 3


@pytest.mark.parametrize(
    ("new_name", "remedy"), [("gone", "restore_data=volume/db"), ("quorate-swarm-awaiting-data", "awaits its data")]
)
def test_a_volume_without_its_directory_needs_a_restore(back_up, node, new_name, remedy):
    content = node.volume("db")
    content.rename(content.with_name(new_name))
    assert remedy in back_up(group("db"))["msg"]


@pytest.mark.parametrize(
    ("room", "expected"),
    [
        (0, []),
        (50_000, ["small"]),
        (150_000, ["small", "first"]),
        (10**15, ["small", "first", "second"]),
        (None, ["small", "first", "second"]),
    ],
)
def test_new_data_that_cannot_fit_is_refused_without_a_pause(back_up, node, room, expected):
    sizes = {"small": 1, "first": 100_000, "second": 110_000}
    for name, size in sizes.items():
        node.volume(name, file="x" * size)
        node.container(name, name)
    result = back_up(*({"data": [{"source": name, "room": room}]} for name in sizes))
    assert list(stored(result)) == expected
    assert [event for event in node.events if event.startswith("pause")] == [f"pause {name}" for name in expected]
    assert [name for name in sizes if f"add {name} to swarm_disposable" not in result.get("msg", "")] == expected


def test_measuring_stores_and_pauses_nothing(back_up, node):
    for name in ("new", "known"):
        node.volume(name, file="x" * 100_000)
        node.container(name, name)
    result = back_up({"data": [{"source": "new", "room": 1}]}, group("known"), only_measure=True)
    assert sorted(size >= 100_000 for size in result["new_sizes"]) == [False, True]
    assert (result["stored"], result["changed"], node.events) == ([], False, [])
