# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import posixpath
import random

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import StandaloneWriter, VolumeInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup.ledger import LedgerComparison
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play, mount, swarm_of

COMMANDS = {"dump": "out", "restore": "in"}
LABELLED_VOLUMES = {"swarm_data_select": [], "swarm_data_bind_mounts": False}


def select(*apps, **more):
    play = data_play(*apps, **more)
    return DataSelection(swarm_of(play), play.shared)


def groups(selection, node="w1"):
    return [(each.method, [data.source for data in each.data]) for each in selection.groups.get(f"id-{node}", ())]


@pytest.mark.parametrize(
    ("label", "options", "expected"),
    [
        (None, {}, []),
        ("true", {}, ["shop_db", "shop_logs"]),
        ("db", {}, ["shop_db"]),
        ("shop_l*,/srv/files", {}, ["shop_logs", "/srv/files"]),
        ("true", {"swarm_data_bind_mounts": True}, ["shop_db", "shop_logs", "/srv/files"]),
        ("true", {"swarm_disposable_volumes": ["*_logs"]}, ["shop_db"]),
        ("logs", {"swarm_disposable_volumes": ["*_logs"]}, ["shop_logs"]),
        (None, {"swarm_data_select": ["all"]}, ["shop_db", "shop_logs", "wiki", "unused"]),
        ("false", {"swarm_data_select": ["all"]}, ["wiki", "unused"]),
        (None, {"swarm_data_select": ["stack/shop"]}, ["shop_db", "shop_logs"]),
        (None, {"swarm_data_select": ["service/w*", "volume/unused", "/srv"]}, ["wiki", "unused", "/srv/files"]),
        (None, {"swarm_data_services": {"wiki": None}}, ["wiki"]),
    ],
)
def test_what_is_selected(label, options, expected):
    shop = app("shop_db", "shop_db", "shop_logs", "/srv/files", stack="shop", backup=label)
    found = select(
        shop,
        app("wiki", "wiki"),
        volumes={"w1": ["shop_db", "shop_logs", "wiki", "unused"]},
        **{**LABELLED_VOLUMES, **options},
    )
    assert [each.data.source for each in found.wanted] == expected
    assert found.failures == []


@pytest.mark.parametrize(
    ("label", "options", "expected"),
    [
        (None, {}, ["shop_db", "shop_logs", "wiki", "unused", "/srv/files"]),
        ("true", {}, ["shop_db", "shop_logs", "wiki", "unused", "/srv/files"]),
        ("db", {}, ["shop_db", "shop_logs", "wiki", "unused", "/srv/files"]),
        ("false", {}, ["wiki", "unused"]),
        (None, {"swarm_data_select": ["stack/shop"]}, ["shop_db", "shop_logs", "/srv/files"]),
    ],
)
def test_everything_is_selected_unless_the_user_says_otherwise(label, options, expected):
    shop = app("shop_db", "shop_db", "shop_logs", "/srv/files", stack="shop", backup=label)
    found = select(shop, app("wiki", "wiki"), volumes={"w1": ["shop_db", "shop_logs", "wiki", "unused"]}, **options)
    assert [item.data.source for item in found.wanted] == expected


def test_what_is_left_out_is_listed():
    volumes = [
        VolumeInfo("nas", "network volume"),
        VolumeInfo("a" * 64, "anonymous volume", ["db.1.task"]),
        VolumeInfo("b" * 64, "anonymous volume"),
        "wiki",
    ]
    found = select(
        app("db", "nas", "/srv/files", backup="true"), app("wiki", "wiki"), volumes={"w1": volumes}, **LABELLED_VOLUMES
    )
    assert found.skipped == [
        "volume nas on w1 (db): network volume",
        f"volume {'a' * 64} on w1 (db.1.task): anonymous volume",
        "volume wiki on w1 (wiki): not selected",
        "bind mount /srv/files on w1 (db): swarm_data_bind_mounts is false",
    ]


def test_a_label_that_names_no_mount_fails():
    found = select(app("db", "db", backup="db,dbb"), volumes={"w1": ["db"]})
    assert found.failures == ["The label quorate.swarm.backup of service db names dbb, which it does not mount."]


def test_wrong_settings_fail_only_for_selected_services():
    apps = app("db", "db", backup="true", method="stop"), app("wiki", "wiki", method="stop")
    found = select(*apps, volumes={"w1": ["db", "wiki"]}, **LABELLED_VOLUMES)
    assert len(found.failures) == 1 and "service db" in found.failures[0]
    assert groups(found) == [("pause", ["db"])]


def test_half_restored_data_makes_no_complete_point():
    db = app("db", "db", on=[], backup="true")
    db.service["Spec"]["Labels"]["quorate.swarm.restoring"] = '{"version":1,"point":"x","nodes":[]}'
    assert "may be half restored" in select(db, volumes={"w1": ["db"]}).failures[0]


@pytest.mark.parametrize(
    ("db", "options", "missed"),
    [
        (app("db", "db", on=["w2"], backup="true"), {}, "volume db"),
        (app("db", "db"), {"swarm_data_select": ["all"]}, "the volumes"),
        (app("db", "db"), {"swarm_data_select": ["volume/db"]}, "the volumes"),
        (app("db", "db"), {"swarm_data_select": ["unused"]}, "the volumes"),
        (app("db", "db", on=[], backup="true"), {}, "the volumes"),
        (app("db", "db", on=[], backup="db"), {}, "the volumes"),
        (app("db", "db", on=[""], backup="true"), {}, "the volumes"),
    ],
    ids=["its task", "all", "a volume", "a bare name", "scaled to 0", "named and scaled to 0", "pending"],
)
def test_a_silent_node_that_may_have_selected_data_fails(db, options, missed):
    found = select(db, down=["w2"], volumes={"w1": ["db"]}, **options)
    failures = [*found.failures, *LedgerComparison(found, Ledger(), [], "").failures]
    assert failures == [f"Could not back up {missed} of node w2: the host cannot be reached."]


@pytest.mark.parametrize("selector", ["service/db", "db"])
def test_any_other_silent_node_is_a_warning(selector):
    found = select(app("db", "db"), volumes={"w1": ["db"]}, down=["w2"], swarm_data_select=[selector])
    assert found.failures == [] and found.notes[0].startswith("w2 runs no selected service")


def test_volumes_that_share_a_writer_are_copied_at_one_moment():
    apps = [
        app("db", "tables", "wal"),
        app("archiver", "wal", "archive"),
        app("reader", mount("tables", ReadOnly=True), "reports"),
        app("queue", "q{{.Task.Slot}}", on=["w1", "w1"]),
    ]
    volumes = {"w1": ["archive", "tables", "wal", "reports", "q1", "q2"]}
    found = groups(select(*apps, volumes=volumes, swarm_data_select=["all"]))
    assert [names for dummy, names in found] == [["archive", "tables", "wal"], ["reports"], ["q1"], ["q2"]]


def test_a_live_copy_with_commands_does_not_wait_for_other_services():
    apps = app("a", "a", method="live"), app("b", "b", method="live", after="off"), app("c", "c", method="live")
    found = select(*apps, volumes={"w1": ["a", "b", "c"]}, swarm_data_select=["all"])
    assert groups(found) == [("live", ["a", "c"]), ("live", ["b"])]


def test_commands_that_cannot_run_are_named():
    found = select(app("a", "a", after="off"), app("b", after="off"), volumes={"w1": ["a"]}, swarm_data_select=["all"])
    assert [note.partition(",")[0] for note in found.notes] == ["Service b has no volume or bind mount"]


def test_a_copy_is_live_only_if_all_writers_allow_it():
    apps = app("a", "own", "common", method="live"), app("b", "common")
    found = select(*apps, volumes={"w1": ["own", "common"]}, swarm_data_select=["all"])
    assert groups(found) == [("live", ["own"]), ("pause", ["common"])]


@pytest.mark.parametrize(("template", "volumes"), [("db", ["db"]), ("db{{.Task.Slot}}", ["db1", "db2"])])
def test_each_volume_is_dumped_once_by_its_task(template, volumes):
    found = select(app("db", template, on=["w1", "w1"], backup="true", **COMMANDS), volumes={"w1": volumes})
    assert groups(found) == [("dump", [name]) for name in volumes]
    assert [each.task for each in found.groups["id-w1"]] == ["id-db.1@w1", "id-db.2@w1"][: len(volumes)]


def test_files_are_copied_where_no_task_can_dump_them():
    db = app("db", "db", backup="true", **COMMANDS)
    db.tasks[0]["Status"]["State"] = "failed"
    found = select(db, volumes={"w1": ["db"], "w2": ["db"]})
    assert groups(found) == groups(found, "w2") == [("pause", ["db"])]
    assert found.notes == ["db is not running, so its files are copied instead of a dump"]


@pytest.mark.parametrize(
    ("dumped", "expected", "fails"),
    [
        ("", [("pause", ["db", "uploads"])], True),
        ("/dta", [("pause", ["db", "uploads"])], True),
        ("/data/", [("dump", ["db"]), ("pause", ["uploads"])], False),
        ("/data,/uploads", [("dump", ["db", "uploads"])], False),
    ],
)
def test_a_dump_stands_only_for_the_volumes_that_it_is_said_to_contain(dumped, expected, fails):
    db = app("db", "db", mount("uploads", "/uploads"), backup="true", dumped=dumped, **COMMANDS)
    found = select(db, volumes={"w1": ["db", "uploads"]})
    assert (groups(found), bool(found.failures)) == (expected, fails)


def test_the_inventory_overrides_labels():
    db = app("db", "db", backup="true", **COMMANDS)
    found = select(db, volumes={"w1": ["db"]}, swarm_data_services={"db": {"dump": "other"}})
    assert found.groups["id-w1"][0].dump == "other"


@pytest.mark.parametrize(
    "path", ["/var/backups", "/var/backups/quorate-swarm", "/var/backups/quorate-swarm.recovery-point"]
)
def test_the_archives_of_a_manager_never_go_where_workers_can_read_them(path):
    found = select(app("agent", path, on=["m1", "w1"], backup=path))
    assert [str(each) for each in found.wanted] == [f"bind mount {path} on w1"]
    assert "on m1 (agent): it has the swarm's state or archives" in found.skipped[0]


def test_a_named_path_with_archives_makes_the_point_incomplete():
    found = select(app("agent", "/var/backups", on=["m1"], backup="/var/backups"))
    assert found.failures[0].startswith("Could not back up bind mount /var/backups on m1: it has the swarm's state")


def test_archives_are_found_behind_a_bound_volume_and_a_link():
    agent = app("agent", "archives", "/srv/link", "state", on=["m1"])
    found = select(
        agent,
        volumes={"m1": [VolumeInfo("archives", path="/var/backups"), VolumeInfo("state", path="/srv/state")]},
        facts={"m1": {"links": {"/srv/link": "/var/backups/quorate-swarm/old"}}},
        swarm_data_select=["all"],
        swarm_data_bind_mounts=True,
    )
    assert [str(each) for each in found.wanted] == ["volume state on m1"]


DB = app("db", "site", backup="true", **COMMANDS)


@pytest.mark.parametrize(
    ("apps", "facts", "reason"),
    [
        ([app("db", mount("site", VolumeOptions={"Subpath": "db/"}), backup="true", **COMMANDS)], {}, "subpath db"),
        ([DB, app("web", "site")], {}, "service web can write"),
        ([DB, app("cron", "site", on=[])], {}, "service cron can write"),
        ([DB, app("web", "/srv/site")], {}, "service web can write"),
        ([DB, app("web", "/srv/site/uploads")], {}, "service web can write"),
        ([DB, app("web", "/opt/link")], {"links": {"/opt/link": "/srv/site/uploads"}}, "service web can write"),
        ([DB], {"writers": [StandaloneWriter("tool", "site", "")]}, "container tool can write"),
        ([DB], {"writers": [StandaloneWriter("tool", "", "/srv/site/files")]}, "container tool can write"),
    ],
)
def test_a_dump_does_not_stand_for_files_that_it_may_lack(apps, facts, reason):
    found = select(
        *apps, volumes={"w1": [VolumeInfo("site", path="/srv/site")]}, facts={"w1": facts}, **LABELLED_VOLUMES
    )
    assert (groups(found), found.failures) == ([("pause", ["site"])], [])
    assert reason in found.notes[0]


@pytest.mark.parametrize(
    ("other", "rest"),
    [
        (app("web", mount("site", ReadOnly=True)), []),
        (app("web", "/srv/site2"), [("pause", ["/srv/site2"])]),
        (app("web", "/srv", backup="/srv", method="live"), [("live", ["/srv"])]),
        (app("web", "/srv/site/uploads", backup="/srv/site/uploads"), [("pause", ["/srv/site/uploads"])]),
    ],
    ids=["reader", "beside", "around", "inside, with a copy"],
)
def test_a_dump_is_made_if_all_other_files_have_copies_of_their_own(other, rest):
    found = select(DB, other, volumes={"w1": [VolumeInfo("site", path="/srv/site")]})
    assert groups(found) == [("dump", ["site"]), *rest]


@pytest.mark.parametrize("seed", range(40))
def test_every_selected_file_has_one_authoritative_copy(seed):
    """Each service writes one file. The innermost copy around it counts, and a dump has only its own service's file."""
    chance = random.Random(seed)
    paths = ["/srv/a", "/srv/a/b", "/srv/a/b/c", "/srv/a/d", "/srv/ab"]
    bound = {"v1": "/var/lib/docker/volumes/v1/_data", "v2": chance.choice(paths), "v3": chance.choice(paths)}
    apps, files, roots = [], {}, []
    for number in range(chance.randint(2, 6)):
        name, source = f"s{number}", chance.choice([*paths, *bound])
        subpath = chance.choice(["", "", "b"]) if source in bound else ""
        settings = chance.choice([{}, {"method": "live"}, COMMANDS, COMMANDS])
        is_selected = chance.random() < 0.7
        mounted = mount(source, VolumeOptions={"Subpath": subpath})
        apps.append(app(name, mounted, backup=str(is_selected), **settings))
        files[name] = posixpath.join(bound.get(source, source), subpath, name)
        roots += [bound.get(source, source)] if is_selected else []
    volumes = [VolumeInfo(name, path=path) for name, path in bound.items()]
    found = select(*apps, volumes={"w1": volumes}, swarm_data_bind_mounts=True)
    copies = [
        (bound.get(data.source, data.source), group) for group in found.groups.get("id-w1", ()) for data in group.data
    ]
    listed = [data for group in found.groups.get("id-w1", ()) for data in group.data]
    assert found.failures == [] and len(listed) == len(set(listed))
    for name, file in files.items():
        if any(file.startswith(f"{root}/") for root in roots):
            around = [each for each in copies if file.startswith(f"{each[0]}/")]
            dummy, group = max(around, key=lambda each: (len(each[0]), each[1].method == "dump"))
            assert group.method != "dump" or group.task == f"id-{name}.1@w1", (file, group)


@pytest.mark.parametrize("settings", [{"recipe": "postgresql"}, {"backup": "true", **COMMANDS}])
@pytest.mark.parametrize("mounts", [[], ["/srv/db"]])
def test_a_database_that_would_not_be_backed_up_fails(settings, mounts):
    (failure,) = select(app("db", *mounts, **settings), swarm_data_bind_mounts=False).failures
    assert failure.startswith("Service db has a dump or a recipe, but none of its mounts is backed up.")
    assert select(app("db", "/srv/db", **settings)).failures == []
