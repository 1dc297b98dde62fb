# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which copy each path of a host is restored from: nested copies, links, mounts, and interruptions."""

from __future__ import annotations

import functools
import itertools
import json
import os
import random
import stat
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.tests.unit.data_node import (
    Copies,
    DataNode,
    Link,
    actions,
    bind,
    files,
    volume,
    write,
)


@pytest.fixture
def new_node(tmp_path, api, monkeypatch, run_module):
    numbers = itertools.count()
    return lambda: DataNode(tmp_path / str(next(numbers)), api, monkeypatch, run_module)


@pytest.fixture
def node(new_node):
    return new_node()


@pytest.fixture
def copies(monkeypatch):
    return Copies(monkeypatch)


@pytest.fixture
def site(node, copies):
    """A live copy of a site, and a dump of the database in it."""
    outer = copies.tree(bind(node.srv / "site"), {"index": "page", "var/log": "log", "var/db/table": "raw"})
    return outer, copies.dump((bind(node.srv / "site/var/db"), {"table": "dumped"}))


SITE = {"index": "page", "var/log": "log", "var/db/table": "dumped"}


def test_provisioned_directories_are_not_kept_instead_of_the_copy(node, copies):
    write(node.srv, {"shop/db": {}, "shop/uploads/2026": {}})
    assert node.storage(node.srv / "shop") == []
    result = node.restore(copies.tree(bind(node.srv / "shop"), {"db/table": "rows"}))
    assert actions(result) == ["restored"] and result["data"][0]["set_aside"] == ""
    assert os.listdir(node.srv) == ["shop"] and files(node.srv) == {"shop/db/table": "rows"}


def test_provisioned_links_are_no_data_but_are_set_aside(node, copies):
    write(node.srv, {"shop/certs": Link("../certs"), "certs/key": "key"})
    result = node.restore(copies.tree(bind(node.srv / "shop"), {"table": "rows"}))
    assert actions(result) == ["restored"] and files(node.srv / "shop") == {"table": "rows"}
    assert files(Path(result["data"][0]["set_aside"])) == {"certs": "../certs"}


@pytest.mark.parametrize("content", [{}, {"spool": {}}, {"latest": Link("nowhere")}, ""])
def test_a_restored_copy_without_files_lets_its_service_start(node, copies, content):
    path = node.srv / "queue"
    node.restore(copies.tree(bind(path), content))
    assert node.storage(path) == [path]
    path.rename(node.srv / "lost")
    write(path, content)
    assert node.storage(path) == []


def test_an_empty_directory_of_a_restored_copy_lets_its_service_start(node, copies):
    uploads, absent = node.srv / "shop/uploads", node.srv / "shop/absent"
    node.restore(
        copies.tree(bind(node.srv / "shop"), {"a": "a", "uploads": {}}), required_paths=[str(uploads), str(absent)]
    )
    assert node.storage(uploads, absent) == [uploads]


@pytest.mark.parametrize("order", [1, -1])
def test_an_inner_copy_replaces_its_part_of_the_outer_one(node, site, order):
    assert actions(node.restore(*site[::order], check=True)) == ["restored"] * 2 and not node.srv.exists()
    assert actions(node.restore(*site[::order])) == ["restored"] * 2
    assert files(node.srv / "site", everything=True) == SITE and not node.leftovers()
    again = node.restore(*site)
    assert actions(again) == ["kept"] * 2 and not again["changed"]


def test_an_inner_copy_is_restored_inside_a_surviving_one_that_is_in_use(node, site):
    write(node.srv / "site", {"index": "newer"})
    node.start("web", node.srv / "site")
    assert actions(node.restore(*site)) == ["kept", "restored"]
    assert files(node.srv / "site") == {"index": "newer", "var/db/table": "dumped"}


def test_a_surviving_inner_copy_stays_in_use_while_the_rest_is_restored(node, site):
    write(node.srv / "site/var/db", {"table": "newer"})
    node.start("db", node.srv / "site/var/db")
    inode = (node.srv / "site/var/db").stat().st_ino
    assert actions(node.restore(*site)) == ["restored", "kept"]
    assert files(node.srv, everything=True) == {
        f"site/{name}": text for name, text in {**SITE, "var/db/table": "newer"}.items()
    }
    assert (node.srv / "site/var/db").stat().st_ino == inode


def test_the_container_of_a_killed_restore_command_does_not_keep_the_outer_copy_back(node, site):
    node.start("quorate-swarm-one-off", workspace_of(node, site[1]) / "content")
    assert actions(node.restore(*site)) == ["restored"] * 2 and files(node.srv / "site") == SITE


def test_each_of_two_nested_copies_names_its_own_previous_data(node, site):
    write(node.srv / "site", {"index": "old page", "var/log": "old log", "var/db/table": "old rows"})
    (node.srv / "site/var").chmod(0o710)
    result = node.restore(*site, existing="set_aside")
    outer, inner = (Path(each["set_aside"]) for each in result["data"])
    assert actions(result) == ["replaced"] * 2 and files(node.srv / "site") == SITE
    assert files(outer) == {"index": "old page", "var/log": "old log"} and files(inner) == {"table": "old rows"}
    assert stat.S_IMODE((outer / "var").stat().st_mode) == 0o710
    assert (
        (node.srv / "site/var").stat().st_mode == (node.srv / "site").stat().st_mode != (outer / "var").stat().st_mode
    )


def test_a_failed_inner_copy_gets_no_raw_files_and_a_rerun_finishes_it(node, copies, site):
    paths = node.srv / "site", node.srv / "site/var/db"
    copies.damaged.add(site[1]["snapshot"])
    assert actions(node.restore(*site, keep_going=True)) == ["restored", "failed"]
    assert not paths[1].exists() and node.storage(*paths) == [paths[0]] and not node.leftovers()
    node.start("web", paths[0])
    copies.damaged.clear()
    assert actions(node.restore(*site, keep_going=True)) == ["kept", "restored"] and files(paths[0]) == SITE


def test_a_failed_outer_copy_does_not_pass_for_surviving_data(node, copies, site):
    paths = node.srv / "site", node.srv / "site/var/db"
    copies.damaged.add(site[0]["snapshot"])
    assert actions(node.restore(*site, keep_going=True)) == ["failed", "restored"]
    assert actions(node.restore(site[1], existing="set_aside")) == ["replaced"]
    assert node.storage(*paths) == [paths[1]]
    copies.damaged.clear()
    assert actions(node.restore(*site, keep_going=True)) == ["restored", "kept"]
    assert files(paths[0]) == SITE and node.storage(*paths) == list(paths)


@pytest.mark.parametrize(("dump", "expected"), [(None, "first"), (0, "first"), (1, "second")])
def test_of_two_copies_of_one_path_a_dump_wins_or_else_the_first(node, copies, dump, expected):
    write(node.srv, {"alias": Link("db")})
    pairs = (bind(node.srv / "alias"), {"table": "first"}), (volume("db", node.srv / "db"), {"table": "second"})
    snapshots = [copies.dump(pair) if number == dump else copies.tree(*pair) for number, pair in enumerate(pairs)]
    assert actions(node.restore(*snapshots)) == ["restored"] * 2 and len(copies.downloaded) == 1
    assert files(node.srv / "db") == {"table": expected} and node.volumes["db"]["Options"]["device"] == f"{node.srv}/db"


def test_a_dump_builds_all_its_volumes_even_if_another_dump_has_one(node, copies):
    first = copies.dump((volume("shared"), {"file": "first"}))
    second = copies.dump((volume("shared"), {"file": "second"}), (volume("own"), {"file": "own"}))
    assert actions(node.restore(first, second)) == ["restored"] * 3 and not node.leftovers()
    assert [files(node.data(name)) for name in ("shared", "own")] == [{"file": "first"}, {"file": "own"}]


def test_a_volume_that_is_bound_to_surviving_data_is_created(node, copies):
    write(node.srv / "db", {"table": "newer"})
    snapshot = copies.tree(volume("db", node.srv / "db", labels={"stack": "shop"}), {"table": "older"})
    assert node.restore(snapshot, check=True)["changed"] and not node.volumes
    assert actions(node.restore(snapshot)) == ["kept"] and node.volumes["db"]["Labels"] == {"stack": "shop"}
    assert files(node.srv / "db") == {"table": "newer"} and not node.restore(snapshot)["changed"]


def test_a_link_to_an_inner_copy_on_another_disk_stays(node, site):
    node.mount(node.folder / "disk", {"db": {}})
    write(node.srv / "site", {"var/db": Link(node.folder / "disk/db")})
    assert actions(node.restore(*site)) == ["restored"] * 2
    assert (
        files(node.folder / "disk") == {"db/table": "dumped"}
        and (node.srv / "site/var/db/table").read_text() == "dumped"
    )


@pytest.mark.parametrize("provisioned", [{}, {"current/db": {}}, {"current": Link("v0")}])
def test_an_inner_copy_behind_a_link_of_the_outer_one_has_a_remedy_that_works(node, copies, provisioned):
    write(node.srv / "app", provisioned)
    outer = copies.tree(bind(node.srv / "app"), {"current": Link("v1"), "v1/code": "code", "v1/db/table": "raw"})
    inner = copies.dump((bind(node.srv / "app/current/db"), {"table": "dumped"}))
    result = node.restore(outer, inner, keep_going=True)
    assert actions(result) == ["failed"] * 2 and not node.leftovers()
    subprocess.run(result["data"][0]["problem"].partition("Run again after: ")[2][:-1], shell=True, check=True)
    assert actions(node.restore(outer, inner)) == ["restored"] * 2
    assert files(node.srv / "app") == {"current": "v1", "v1/code": "code", "v1/db/table": "dumped"}


@pytest.mark.parametrize(
    ("outer", "provisioned", "cause"),
    [
        ("a file", {}, "its copy is a file"),
        ({"var": "a file"}, {}, "a file in this copy"),
        ({"var/log": "log"}, {"var": Link("../elsewhere")}, "a link on this host, but a directory in this copy"),
    ],
)
def test_copies_that_do_not_fit_into_each_other_are_refused_before_any_move(node, copies, outer, provisioned, cause):
    write(node.srv / "app", provisioned)
    snapshots = copies.tree(bind(node.srv / "app"), outer), copies.tree(bind(node.srv / "app/var/db"), {"a": "a"})
    assert cause in node.restore(*snapshots, state="downloaded")["msg"]
    assert files(node.srv / "app") == provisioned and not node.leftovers()


def test_a_volume_that_is_linked_to_another_disk_is_replaced_there(node, copies):
    node.mount(node.folder / "disk")
    node.add_linked_volume("db", node.folder / "disk/db", {"table": "old"})
    result = node.restore(copies.tree(volume("db"), {"table": "new"}), existing="set_aside")
    assert actions(result) == ["replaced"] and node.data("db").is_symlink()
    assert files(node.folder / "disk") == {"db/table": "new"} and list(node.volumes) == ["db"]
    assert files(Path(result["data"][0]["set_aside"])) == {"table": "old"}


def test_a_volume_whose_directory_is_a_mount_is_replaced_there(node, copies):
    node.add_volume("db", {"table": "old"})
    node.mount(node.data("db").parent)
    result = node.restore(copies.tree(volume("db"), {"table": "new"}), existing="set_aside")
    assert files(node.data("db")) == {"table": "new"} and files(Path(result["data"][0]["set_aside"])) == {
        "table": "old"
    }


def test_a_mount_inside_a_volume_stays_and_gets_its_part(node, copies):
    node.add_volume("db", {"table": "old"})
    wal = node.data("db") / "log/wal"
    node.mount(wal, {"1": "old", "lost+found/1": "found"})
    snapshot = copies.tree(volume("db"), {"table": "new", "log/text": "new", "log/wal/2": "new"})
    (planned,) = node.restore(snapshot, existing="set_aside", check=True)["notes"]
    assert planned == f"The mount {wal} inside volume db gets its part of the copy, and its content is set aside."
    result = node.restore(snapshot, existing="set_aside")
    assert files(node.data("db")) == {
        "table": "new",
        "log/text": "new",
        "log/wal/2": "new",
        "log/wal/lost+found/1": "found",
    }
    assert files(node.data(result["data"][0]["set_aside"])) == {"table": "old"}
    assert files(Path(result["notes"][0].partition("previous content in ")[2][:-1])) == {"1": "old"}


@pytest.mark.parametrize(
    ("kind", "mounted", "copied", "existing", "note"),
    [
        ("ext4", {"1": "here"}, {"media/2": "copy"}, "keep", "keeps its content."),
        ("ext4", {"1": "here"}, {}, "set_aside", "the copy does not have that directory."),
        ("ext4", {"1": "here"}, {"media": Link("/etc")}, "set_aside", "the copy does not have that directory."),
        ("nfs4", {"1": "here"}, {"media/2": "copy"}, "set_aside", "it is shared storage."),
        ("ext4", "here", {"media": "copy"}, "set_aside", "it is not a writable directory."),
    ],
)
def test_a_mount_that_is_not_restored_is_named(node, copies, kind, mounted, copied, existing, note):
    node.mount(node.srv / "app/media", mounted, kind)
    before = files(node.srv / "app")
    result = node.restore(copies.tree(bind(node.srv / "app"), {"config": "copy", **copied}), existing=existing)
    assert actions(result) == ["restored"] and result["notes"][0].endswith(note)
    assert files(node.srv / "app", everything=True) == {**before, "config": "copy"}


@pytest.mark.parametrize(("path", "cause"), [("file", "a file is mounted on"), ("file/db", "is not a directory")])
def test_a_place_that_no_rename_reaches_is_refused_in_check_mode(node, copies, path, cause):
    node.mount(node.srv / "file", "text")
    assert cause in node.restore(copies.tree(bind(node.srv / path), "new"), existing="set_aside", check=True)["msg"]


def workspace_of(node, snapshot, **options):
    node.restore(snapshot, state="downloaded", **options)
    (workspace,) = node.leftovers()
    return workspace


@pytest.mark.parametrize("has_moved", [False, True])
def test_a_swap_that_release_1_0_0_began_is_finished_with_the_inner_copy(node, copies, site, has_moved):
    """That release downloaded only the outer copy, and renamed the whole tree."""
    old, aside = {"index": "old", "var/db/table": "old rows"}, node.srv / "site.before-restore-20260101T000000Z"
    write(aside if has_moved else node.srv / "site", old)
    workspace = workspace_of(node, site[0], existing="set_aside")
    write(workspace / "aside", str(aside))
    result = node.restore(*site, existing="set_aside", resume=True)
    assert files(node.srv / "site") == SITE and copies.downloaded == [each["snapshot"] for each in site]
    assert result["data"][0]["action"] == "replaced" and result["data"][0]["set_aside"] == str(aside)
    assert set(old.values()) <= set(files(node.srv, everything=True).values())


def test_a_mount_point_that_release_1_0_0_half_filled_is_finished(node, copies):
    node.mount(node.srv)
    snapshot = copies.tree(bind(node.srv), {"a": "new", "b": "new"})
    workspace = workspace_of(node, snapshot)
    write(workspace, {"aside": "", "emptied": ""})
    (workspace / "content/a").rename(node.srv / "a")
    assert "Finish that restore first" in node.restore(copies.tree(bind(node.srv), {}), keep_going=True)["msg"]
    assert actions(node.restore(snapshot)) == ["restored"]
    assert files(node.srv, everything=True) == {"a": "new", "b": "new"}


def test_the_download_that_release_1_0_0_made_on_the_wrong_disk_is_removed(node, copies):
    snapshot = copies.tree(volume("db"), {"table": "new"})
    workspace_of(node, snapshot)
    node.mount(node.folder / "disk")
    node.add_linked_volume("db", node.folder / "disk/db", {})
    assert actions(node.restore(snapshot)) == ["restored"] and list(node.volumes) == ["db"]


@pytest.mark.parametrize("version", [1, 2])
def test_a_move_around_an_inner_copy_is_finished_by_a_run_without_that_copy(node, site, version):
    workspace = workspace_of(node, site[0])
    write(node.srv / "site", {"var/db/table": "dumped"})
    write(workspace, {"aside": "", "holes": json.dumps({"version": version, "holes": ["var/db"]}), "emptied": ""})
    (workspace / "content/index").rename(node.srv / "site/index")
    result = node.restore(site[0])
    if version == 1:
        assert actions(result) == ["restored"] and files(node.srv / "site", everything=True) == SITE
    else:
        assert "a newer release" in result["msg"]


def test_a_partly_removed_download_is_never_moved_into_place(new_node, copies, monkeypatch):
    def remove_files_first(top):
        """The order of a real removal depends on the file system."""
        for path in sorted([top, *top.rglob("*")], key=lambda path: -len(path.parts)):
            (path.rmdir if path.is_dir() else path.unlink)()

    monkeypatch.setattr("shutil.rmtree", remove_files_first)
    content = {"a": "a", "b": "b"}
    for changes in itertools.count():
        node = new_node()
        snapshot = copies.tree(bind(node.srv / "db"), content)
        node.restore(snapshot, state="downloaded")
        was_killed = node.killed_after(changes, functools.partial(node.restore, snapshot, state="cleaned"))
        node.restore(snapshot, resume=True)
        assert files(node.srv / "db") == content
        if not was_killed:
            break


class RandomLayout:
    """Nested copies and mounts below one directory. Every file has a text of its own."""

    def __init__(self, chance, node, copies):
        self.top = node.srv / "top"
        if chance.random() < 0.2:
            node.add_volume("top")
            self.top = node.data("top")
        directories = [
            self.top.joinpath(*names) for depth in range(4) for names in itertools.product("ab", repeat=depth)
        ]
        self.paths = [self.top, *chance.sample(directories[1:], chance.randint(1, 3))]
        self.paths += [each / "file" for each in chance.sample(directories, chance.randint(0, 1))]
        for path in chance.sample(directories, chance.choice([0, 0, 1, 2])):
            node.mount(path)
        self.mounts = [path for path in node.mounts if path not in self.paths]
        every_file = [directory / "file" for directory in directories]
        self.copied, self.snapshots = {}, []
        for number, path in enumerate(self.paths):
            inside = [file for file in every_file if path in (file, *file.parents)]
            own = self.copied[path] = {file: f"copy {number} of {file}" for file in inside}
            content = own.get(path) or {str(file.relative_to(path)): text for file, text in own.items()}
            data = volume("top") if path == node.data("top") else bind(path)
            if path not in own and path != self.top and chance.random() < 0.3:
                data = volume(f"bound{number}", path)
            self.snapshots.append(copies.dump((data, content)) if chance.random() < 0.3 else copies.tree(data, content))
        chance.shuffle(self.snapshots)
        for directory in chance.sample(directories, 3):
            write(directory, {})
        self.previous = {file: f"previous {file}" for file in chance.sample(every_file, chance.choice([0, 1, 2, 6]))}
        for file, text in self.previous.items():
            write(file, text)

    def expected(self, keeps):
        """The innermost copy has each file, unless data has survived in that copy or in the mount with the file."""

        def innermost(file, paths):
            return next(path for path in (file, *file.parents) if path in paths)

        places = [*self.paths, *self.mounts]
        survived = {innermost(file, places) for file in self.previous} if keeps else set()
        found = dict(self.previous) if keeps else {}
        for path, copied in self.copied.items():
            for file, text in copied.items():
                if innermost(file, self.paths) == path and survived.isdisjoint({path, innermost(file, places)}):
                    found[file] = text
        return {str(file.relative_to(self.top)): text for file, text in found.items()}


def finish(node, snapshots, keeps):
    """The calls of the playbook restore, or those of restore_data up to the start of the services."""
    if keeps:
        return actions(node.restore(*snapshots, keep_going=True))
    actions(node.restore(*snapshots, state="downloaded", existing="set_aside", resume=True))
    return actions(node.restore(*snapshots, state="moved", existing="set_aside", resume=True))


@pytest.mark.parametrize("keeps", [True, False])
def test_random_layouts_end_right_after_kills_at_random_steps(new_node, copies, keeps):
    kills = 0
    for seed in range(int(os.environ.get("QUORATE_LAYOUTS", "16"))):
        chance, node = random.Random(seed), new_node()
        layout = RandomLayout(chance, node, copies)
        for limit in (150, 60, 30):
            work = functools.partial(finish, node, layout.snapshots, keeps)
            kills += node.killed_after(chance.randrange(limit), work)
        assert len(finish(node, layout.snapshots, keeps)) == len(layout.snapshots)
        node.restore(*layout.snapshots, state="cleaned")
        assert files(layout.top) == layout.expected(keeps), seed
        assert set(layout.previous.values()) <= set(files(node.folder, everything=True).values()), seed
        assert not node.leftovers(), seed
    assert kills > 10


def test_only_root_can_enter_a_download_in_a_scratch_volume(node, copies):
    node.restore(copies.tree(volume("db"), {"table": "rows"}), state="downloaded")
    (workspace,) = node.leftovers()
    assert stat.S_IMODE((workspace / "_data").stat().st_mode) == 0o700


def test_an_old_file_beside_an_inner_copy_does_not_stay_in_the_restored_tree(node, site):
    write(node.srv / "site", {"var/stale": "old"})
    result = node.restore(*site, existing="set_aside")
    assert result["changed"] and files(node.srv / "site") == SITE
    assert files(Path(result["data"][0]["set_aside"])) == {"var/stale": "old"}


def test_the_plan_of_a_resumed_restore_says_that_data_will_be_replaced(node, copies):
    node.add_volume("db", {"table": "old"})
    snapshot = copies.tree(volume("db"), {"table": "rows"})
    assert actions(node.restore(snapshot, existing="set_aside", resume=True, check=True)) == ["replaced"]
