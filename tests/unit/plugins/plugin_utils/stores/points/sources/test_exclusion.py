# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import StandaloneWriter
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.copy_lines import copy_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.target import RestoreTarget
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.restoring import describe, host_steps
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_history import History
from ansible_collections.quorate.swarm.tests.unit.data_swarms import (
    app,
    copy_of,
    data_play,
    mount,
    point_of,
    swarm_of,
    use,
)

DUMP = {"dump": "dump", "restore": "load"}


def selection_of(*apps, **options):
    options = {"swarm_data_select": ["all"], "swarm_data_bind_mounts": True, **options}
    play = data_play(*apps, volumes={"w1": ["a", "b"]}, **options)
    return DataSelection(swarm_of(play), play.shared)


def excludes(selection):
    return {data.source: patterns for (dummy, data), patterns in selection.excludes.items() if patterns}


def part(subpath, **more):
    return mount("a", VolumeOptions={"Subpath": subpath}, **more)


def test_an_absolute_pattern_is_a_path_in_the_container():
    found = selection_of(app("web", "a", mount("b", "/var/www"), exclude="data, /var/www/tmp/, /v*/**/x"))
    assert excludes(found) == {"a": ["data"], "b": ["/tmp", "data", "x"]}
    assert found.notes == found.failures == []


def test_the_inventory_overrides_the_label_and_adds_to_it():
    found = selection_of(
        app("web", "a", mount("/srv/web", "/web"), exclude="label"),
        swarm_data_services={"web": {"exclude": ["/data/own"]}},
        swarm_data_exclude=["*.tmp", "volume/b:/cache", "/srv/web/logs", "typo:x", "/srv/web"],
    )
    assert excludes(found) == {"a": ["*.tmp", "/own"], "b": ["*.tmp", "/cache"], "/srv/web": ["*.tmp", "/logs"]}
    assert "typo:x in swarm_data_exclude names no volume" in found.notes[0]
    assert "copied despite /srv/web" in found.notes[1]


@pytest.mark.parametrize(
    ("pattern", "cause"),
    [
        *((each, "excludes everything") for each in ("*", "**", "/", "**/*", "?*", ".", "/data", "/data/**", "/d*")),
        ("/cache", "is in none of its mounts (/data)"),
        ("!keep", "negated"),
        ("../x", ". or .."),
        ("./x", ". or .."),
        ("a[", "a class"),
        ("a[!b]", "a class"),
        ("a[z-a]", "runs backwards"),
        ("a/**/" * 5 + "b", "more than 4"),
    ],
)
def test_a_bad_pattern_fails_the_run_and_excludes_nothing(pattern, cause):
    found = selection_of(app("web", "a", exclude=pattern))
    (failure,) = found.failures
    assert cause in failure and "service web" in failure and excludes(found) == {}


def test_a_bad_entry_of_the_inventory_fails_the_run():
    found = selection_of(swarm_data_exclude=["a:*"])
    assert "a:* in swarm_data_exclude" in found.failures[0] and excludes(found) == {}


@pytest.mark.parametrize(
    ("other", "applied"),
    [
        (app("other", "a"), []),
        (app("other", "a", exclude="*.log"), ["*.log"]),
        (app("other", mount("a", "/mnt"), exclude="/mnt/tmp"), ["/tmp"]),
        (app("other", "a", exclude="tmp"), ["/tmp"]),
        (app("other", mount("a", ReadOnly=True)), ["*.log", "/tmp"]),
        (app("other", part("tmp", ReadOnly=True)), ["*.log"]),
        (app("other", part("db")), ["/tmp"]),
    ],
)
def test_a_service_cannot_exclude_the_files_of_another(other, applied):
    found = selection_of(app("web", "a", exclude="*.log,/data/tmp"), other)
    assert excludes(found).get("a", []) == applied
    assert sum("service other may need it" in note for note in found.notes) == 2 - len(applied)


def test_only_the_inventory_excludes_the_files_of_a_standalone_container():
    facts = {"w1": {"writers": [StandaloneWriter("cron", "a", "")]}}
    found = selection_of(app("web", "a", exclude="x,y"), facts=facts, swarm_data_exclude=["a:y"])
    (note,) = found.notes
    assert excludes(found) == {"a": ["y"]} and "container cron may need it" in note


def test_patterns_stay_in_the_subpath_of_their_service():
    found = selection_of(app("web", part("w[1]"), exclude="*.log"), app("db", part("db")))
    assert excludes(found) == {"a": [r"/w\[1]/**/*.log"]}


@pytest.mark.parametrize(("label", "applied"), [("true", ["*.log", "/tmp"]), ("false", ["/tmp"])])
def test_a_nested_path_loses_nothing_by_the_patterns_around_it(label, applied):
    found = selection_of(app("web", "/srv/a", exclude="*.log,/data/tmp"), app("db", "/srv/a/db", backup=label))
    assert excludes(found) == {"/srv/a": applied}


def test_a_dump_excludes_nothing():
    found = selection_of(app("db", "a", exclude="tmp", **DUMP))
    assert excludes(found) == {} and found.notes == ["volume a on w1 is dumped, so tmp is not excluded from it"]


def test_a_pattern_for_all_data_spares_a_database_that_is_copied():
    assert excludes(selection_of(app("db", "a", on=(), **DUMP), swarm_data_exclude=["*.log"])) == {"b": ["*.log"]}


def test_the_newest_copy_of_excluded_paths_stays_until_another_has_them(tmp_path):
    swarm = History(tmp_path)
    swarm.run("db", "w1")

    def back_up(*patterns):
        return swarm.back_up(keep={"keep_last": 1}, swarm_data_exclude=list(patterns)).point.id

    ids = [back_up(*patterns) for patterns in ("", "", "a", "a", "ab", "ab")]
    assert swarm.ids() == [ids[1], ids[3], ids[5]]
    assert swarm.read().copies[0].excludes == ["a", "b"]
    assert [ids[1], back_up("a")] == swarm.ids()
    assert [back_up()] == swarm.ids()


def test_reports_and_plans_name_the_patterns():
    copy = dataclasses.replace(copy_of("a", "w1", use("web", "a", 1)), excludes=["*.log", "/tmp"])
    point, result = point_of(copy), {"data": [{"kind": "volume", "source": "a", "action": "replaced"}]}
    assert copy_line(point, copy) == "volume a of w1: 1 kB, paused copy, excluding *.log, /tmp"
    play = data_play(task_results={"checked": {"w1": result}})
    steps = host_steps(play, point, [RestoreTarget(copy, "w1", "a")], [], "restore")
    (line,) = describe(play, "checked", steps, is_done=False).lines
    assert "excluding *.log, /tmp)" in line and "will be ONLY in the data that is set aside" in line


def test_the_report_marks_a_stale_copy():
    used, left = copy_of("a", "w1", use("web", "a", 1)), copy_of("a", "w2", use("web", "a"))
    point = point_of(used, left, copy_of("b", "w2", use("stopped", "b")), copy_of("c", "w2"))
    assert [copy for copy in point.copies if "STALE" in copy_line(point, copy)] == [left]
