# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What latest takes after ordinary changes to a swarm, and what the plan says of older and kept copies."""

from __future__ import annotations

import dataclasses
import json
import shlex

import pytest
from ansible.module_utils.common.validation import check_type_dict

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.copy_choice import CopyChoice
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.judgement import Judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.choice_lines import point_lines
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import Selector
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, mount

DUMP = {"db": {"dump": "pg_dumpall", "restore": "psql", "image": False}}
RELEASES = pytest.mark.parametrize("is_old", [False, True], ids=["current", "1.2.0"])


@pytest.fixture
def swarm(tmp_path):
    made = History(tmp_path)
    made.run("wiki", "m1")
    return made


def night(swarm, number, sizes=None, **options):
    """Back up after every volume and path has got the content `number`."""
    for own in swarm.data.values():
        for source, stored in own.items():
            stored.content = (source, number)
            stored.size = (sizes or {}).get(source, stored.size)
    return swarm.back_up(**options).point.id


def forget_coverage(swarm):
    """Remove from the ledgers what release 1.2.0 did not record."""
    for snapshot in swarm.points.stored.values():
        manifest = json.loads(snapshot["files"]["manifest.json"])
        for known in manifest["ledger"]["data"]:
            del known["coverage"]
        snapshot["files"]["manifest.json"] = json.dumps(manifest).encode()


def after_disaster(swarm, *, is_old=False, **options):
    if is_old:
        forget_coverage(swarm)
    return {copy.source: swarm.content_of(copy)[1] for copy in swarm.read(**options).copies if copy.source != "wiki"}


def by_name(swarm, *names, wanted="latest"):
    selectors = Selector.parse(names, "")
    point = swarm.read(wanted, with_retired=True, requested=selectors)
    return {copy.source: swarm.content_of(copy)[1] for copy in CopyChoice(point, {}).selected(selectors, (), "")}


def plan_of(swarm, command="", *, is_verbose=False, **options):
    chosen = history.read_chosen(swarm.catalog(), history.Wanted(), [])
    play = dataclasses.replace(
        hosts.play({}, **options), now=swarm.now.timestamp(), command=command, is_verbose=is_verbose
    )
    return point_lines(play, chosen, chosen.point.copies)


def with_inbox(swarm):
    swarm.run("paper", "w1", source="media")
    swarm.apps["paper"] = app("paper", "media", mount("inbox", "/inbox"))
    swarm.data["w1"]["inbox"] = Stored(0)


def test_an_emptied_inbox_holds_nothing_back(swarm):
    with_inbox(swarm)
    night(swarm, 1)
    night(swarm, 2, {"inbox": 0})
    assert after_disaster(swarm) == by_name(swarm, "service/paper") == {"media": 2, "inbox": 2}


def test_named_data_that_is_all_empty_comes_from_its_last_copy_with_content(swarm):
    with_inbox(swarm)
    night(swarm, 1)
    night(swarm, 2, {"inbox": 0})
    night(swarm, 3, {"media": 0})
    newest = night(swarm, 4)
    assert by_name(swarm, "volume/inbox") == {"inbox": 1}
    assert by_name(swarm, "service/paper") == {"media": 2, "inbox": 2}
    assert by_name(swarm, "service/paper", "wiki") == {"media": 4, "inbox": 4, "wiki": 4}
    assert after_disaster(swarm) == by_name(swarm, "service/paper", wanted=newest) == {"media": 4, "inbox": 4}


def test_named_data_that_never_had_content_comes_from_the_newest_point(swarm):
    night(swarm, 1, {"wiki": 0})
    night(swarm, 2)
    assert by_name(swarm, "wiki") == {"wiki": 2}


@RELEASES
def test_former_mounts_do_not_come_back(swarm, is_old):
    swarm.run("site", "w1", source="/srv/site/uploads")
    swarm.run("old", "w1", source="/srv/old")
    night(swarm, 1)
    del swarm.services["old"]
    swarm.run("site", "w1", source="/srv/site")
    night(swarm, 2)
    assert after_disaster(swarm, is_old=is_old) == {"/srv/site": 2}
    assert by_name(swarm, "service/site") == by_name(swarm, "/srv/site") == {"/srv/site": 2}
    assert by_name(swarm, "service/old") == {"/srv/old": 1}
    assert by_name(swarm, "/srv/site/uploads") == {"/srv/site/uploads": 1}


def test_a_former_mount_that_a_restore_has_left_out_is_not_missed(swarm):
    swarm.run("old", "w1", source="/srv/old")
    night(swarm, 1)
    del swarm.services["old"]
    night(swarm, 2)
    del swarm.data["w1"]["/srv/old"]
    night(swarm, 3)
    assert swarm.notes == []


@pytest.mark.parametrize(
    ("options", "inner"),
    [({}, {}), ({"swarm_data_exclude": ["db"]}, {"/srv/db": 1}), ({"swarm_data_services": DUMP}, {"/srv/db": 1})],
    ids=["files", "excluded", "dump"],
)
def test_older_files_are_not_written_into_a_newer_copy_that_has_them(swarm, options, inner):
    swarm.run("db", "w1", source="/srv/db")
    swarm.run("browser", "w1", source="/srv")
    night(swarm, 1, **options)
    night(swarm, 2, fails=["/srv/db"], **options)
    assert after_disaster(swarm) == {"/srv": 2, **inner}


@RELEASES
def test_the_dump_of_a_replaced_volume_does_not_come_back(swarm, is_old):
    swarm.run("db", "w1", source="pg17")
    night(swarm, 1, select="wiki", swarm_data_services=DUMP)
    swarm.run("db", "w1", source="pg18")
    night(swarm, 2, select="wiki", swarm_data_services=DUMP)
    assert after_disaster(swarm, is_old=is_old) == by_name(swarm, "service/db") == {"pg18": 2}
    assert by_name(swarm, "volume/pg17") == {"pg17": 1}


def test_files_are_not_combined_with_a_part_of_an_older_dump(swarm):
    swarm.run("db", "w1", source="rows")
    swarm.data["w1"]["wal"] = Stored(0)
    services = {"db": {**DUMP["db"], "dumped": "/data,/wal"}}
    for number, nodes in ((1, ["w1"]), (2, [])):
        swarm.apps["db"] = app("db", "rows", mount("wal", "/wal"), on=nodes)
        for stored in swarm.data["w1"].values():
            stored.content = ("db", number)  # equal content shares a snapshot, as the volumes of a dump do
        swarm.back_up(swarm_data_services=services, fails=["wal"] * (number == 2))
    assert after_disaster(swarm) == {"rows": 1, "wal": 1}


def test_a_stopped_database_whose_image_was_pruned_needs_its_last_saved_one(swarm):
    swarm.run("db", "w1")
    services = {"db": {"dump": "pg_dumpall", "restore": "psql"}}
    swarm.run("db")
    assert swarm.back_up(swarm_data_services=services).point.ledger.images == ["db"]


def test_each_named_point_counts_and_no_former_mount_comes_along(swarm):
    with_inbox(swarm)
    first = night(swarm, 1)
    second = night(swarm, 2)
    assert after_disaster(swarm, named={"volume/media": second, "volume/inbox": first}) == {"media": 2, "inbox": 1}
    del swarm.apps["paper"], swarm.data["w1"]["inbox"]
    night(swarm, 3)
    assert after_disaster(swarm, named={"volume/media": first}) == {"media": 1}


def test_the_volumes_of_a_stopped_service_come_from_one_point(swarm):
    with_inbox(swarm)
    night(swarm, 1)
    swarm.apps["paper"] = app("paper", "media", mount("inbox", "/inbox"), on=())
    night(swarm, 2, fails=["inbox"])
    assert after_disaster(swarm) == {"media": 1, "inbox": 1}


def test_the_failed_upload_of_a_former_volume_holds_nothing_back(swarm):
    swarm.run("db", "w1", source="old")
    night(swarm, 1)
    swarm.run("db", "w1", source="new")
    night(swarm, 2)
    night(swarm, 3, fails=["old"])
    assert after_disaster(swarm) == {"new": 3, "old": 2}


def test_a_damaged_inner_copy_yields_to_the_newer_directory_around_it(swarm, monkeypatch):
    swarm.run("forms", "w1", source="/srv/forms")
    swarm.run("site", "w1", source="/srv")
    night(swarm, 1)
    newest = swarm.read(night(swarm, 2))
    damaged = {newest.id: [copy.snapshot for copy in newest.copies if copy.source == "/srv/forms"]}
    monkeypatch.setattr(history, "read_judgement", lambda catalog, listed: Judgement(newest.review, damaged))
    assert after_disaster(swarm) == {"/srv": 2}


def test_a_disposable_volume_of_a_silent_node_does_not_come_back(swarm):
    swarm.run("cache", "w1")
    night(swarm, 1)
    swarm.run("cache")
    for number, down in ((2, set()), (3, {"w1"})):
        swarm.down = down
        night(swarm, number, swarm_disposable_volumes=["cache"])
    assert after_disaster(swarm) == {}


@RELEASES
def test_data_that_is_now_disposable_does_not_come_back(swarm, is_old):
    swarm.run("cache", "w1")
    night(swarm, 1)
    night(swarm, 2, swarm_disposable_volumes=["cache"])
    assert after_disaster(swarm, is_old=is_old) == {}


@RELEASES
@pytest.mark.parametrize("event", ["narrow backup", "narrow backup, scaled to 0", "failed upload", "silent node"])
def test_what_the_newest_point_lacks_comes_from_an_older_one(swarm, event, is_old):
    swarm.run("db", "w1")
    night(swarm, 1)
    if "scaled" in event:
        swarm.run("db")
    swarm.down = {"w1"} if event == "silent node" else set()
    night(swarm, 2, select="wiki" if "narrow" in event else "all", fails=["db"])
    assert after_disaster(swarm, is_old=is_old) == {"db": 1}


@pytest.mark.parametrize("event", ["narrow backup", "failed upload", "silent node"])
def test_so_does_the_volume_of_a_standalone_container(swarm, event):
    swarm.data["w1"]["proxy"] = Stored(0)
    night(swarm, 1)
    swarm.down = {"w1"} if event == "silent node" else set()
    night(swarm, 2, select="wiki" if "narrow" in event else "all", fails=["proxy"])
    assert after_disaster(swarm) == {"proxy": 1}


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({}, "Its spec and secrets are the same as then"),
        ({"Secrets": [{"SecretID": "new"}]}, "Its secrets changed since"),
        ({"Env": ["PASSWORD=new"]}, "Its spec changed since"),
        ({"Image": "db:18", "Secrets": [{"SecretID": "new"}]}, "Its spec and secrets changed since"),
    ],
)
def test_the_plan_says_what_has_changed_since_older_data(swarm, change, words):
    swarm.run("db", "w1")
    first = night(swarm, 1)
    swarm.apps["db"] = app("db", "db")
    swarm.apps["db"].service["Spec"]["TaskTemplate"]["ContainerSpec"].update(change)
    night(swarm, 2, fails=["db"])
    (line,) = (line for line in plan_of(swarm) if "gets older data" in line)
    assert line == f"WARNING: service db gets older data, of {first}. {words}"


@pytest.mark.parametrize("is_confirmed", [False, True])
def test_each_kept_copy_has_an_option_that_takes_it(swarm, is_confirmed):
    with_inbox(swarm)
    swarm.run("photos", "w1")
    night(swarm, 1, {"media": 9000})
    night(swarm, 2, {"photos": 0})
    night(swarm, 3, {"inbox": 0, "photos": 5000})
    night(swarm, 4, {"media": 0, "photos": 0})
    plan = plan_of(swarm, "ansible-playbook site.yml", confirmed=is_confirmed)
    assert not any("WARNING" in line for line in plan)
    restored = []
    for line in (line for line in plan if "has a kept copy" in line):
        words = shlex.split(line)
        found = after_disaster(swarm, named=check_type_dict(words[-1].removeprefix("swarm_data_points=")))
        restored.append((words[1], found["photos"], found["media"], found["inbox"]))
        assert ("quorate.swarm.restore_data" in words) is is_confirmed
        if is_confirmed:
            older = {f"volume/{name}" for name, number in found.items() if number < 4}
            assert set(words[-3].removeprefix("restore_data=").split(",")) == older
    assert sorted(restored) == [("inbox", 4, 2, 2), ("media", 4, 3, 3), ("photos", 1, 4, 4), ("photos", 3, 4, 4)]


def add_failed_task(swarm, service):
    tasks = swarm.apps[service].tasks
    tasks.append({**tasks[0], "ID": "ended", "DesiredState": "shutdown", "Status": {"State": "failed"}})


def offers(plan):
    return sorted(line.rpartition("swarm_data_points=volume/")[2] for line in plan if "To take it" in line)


@pytest.mark.parametrize("photos", [5000, 0], ids=["no loss", "a loss"])
def test_precautions_are_offered_only_with_verbosity(swarm, photos):
    with_inbox(swarm)
    swarm.run("photos", "w1")
    first = night(swarm, 1, {"photos": 5000})
    add_failed_task(swarm, "paper")
    night(swarm, 2, {"photos": photos})
    plain = plan_of(swarm)
    verbose = plan_of(swarm, is_verbose=True)
    losses = [] if photos else [f"photos={first}"]
    assert offers(plain) == losses
    assert offers(verbose) == [f"inbox={first}", f"media={first}", *losses]
    assert [sum(line.endswith("add -v") for line in plan) for plan in (plain, verbose)] == [1, 0]
    assert not any("copied together" in line or "several volumes" in line for line in plain)


def test_the_copy_from_before_a_crash_is_offered_with_that_from_before_a_fresh_setup(swarm):
    with_inbox(swarm)
    sound = night(swarm, 1, {"media": 5000})
    add_failed_task(swarm, "paper")
    corrupt = night(swarm, 2)
    night(swarm, 3, {"media": 100})
    assert offers(plan_of(swarm)) == [f"media={sound}", f"media={corrupt}"]
