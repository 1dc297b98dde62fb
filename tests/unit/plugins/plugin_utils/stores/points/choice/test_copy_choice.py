# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.copy_choice import CopyChoice
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.target import RestoreTarget
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import Selector
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of, use

LIVE, STALE = copy_of("db", "w1", use("db", "db", 1)), copy_of("db", "w2", use("db", "db"))
BOTH = point_of(LIVE, STALE)


def selected(point, text, omitted=()):
    choice = CopyChoice(point, {})
    return [each.snapshot for each in choice.selected(Selector.parse([text], "x"), omitted, "restore")], choice.lines


def resolved(point, hosts, **preferred):
    choice = CopyChoice(point, preferred)
    targets = choice.resolved(
        [RestoreTarget(copy, host, copy.source) for copy, host in zip(point.copies, hosts)], "restore"
    )
    return [(each.copy.snapshot, each.host) for each in targets], choice.lines


@pytest.mark.parametrize("text", ["all", "service/db", "volume/db"])
def test_a_stale_copy_is_named_and_left_out(text):
    found, (line,) = selected(BOTH, text)
    assert found == ["db@w1"] and line.endswith("volume db of w2. To restore it instead, add -e swarm_data_from=db=w2")


def test_a_stale_copy_is_selected_when_the_other_node_is_left_out():
    assert selected(BOTH, "service/db", ["id-w1"]) == (["db@w1", "db@w2"], [])


def test_a_copy_brings_the_copies_inside_it():
    outer, inner, elsewhere, beside = (
        dataclasses.replace(copy_of(path, node, use(name, path, 1)), path=path)
        for name, path, node in [("web", "/s", "w1"), ("db", "/s/db", "w1"), ("x", "/s/db", "w2"), ("y", "/sx", "w1")]
    )
    point = point_of(outer, inner, elsewhere, beside)
    assert selected(point, "service/web")[0] == ["/s@w1", "/s/db@w1"]
    assert selected(point, "service/db")[0] == ["/s/db@w1"]


def test_data_that_the_swarm_no_longer_has_is_restored_only_by_name():
    def retired(source, node, point):
        return dataclasses.replace(copy_of(source, node, use(source, source, 1)), is_retired=True, point=point)

    point = point_of(LIVE, retired("db", "w2", "2"), retired("old", "w1", "2"), retired("old", "w2", "1"))
    assert [selected(point, text)[0] for text in ("all", "db", "old")] == [["db@w1"], ["db@w1"], ["old@w1"]]


def test_a_stale_copy_gives_way_on_a_host_that_replaces_both_nodes():
    found, lines = resolved(BOTH, ["w3", "w3"])
    assert found == [("db@w1", "w3")] and "volume db of w2" in lines[0]
    assert resolved(BOTH, ["w1", "w2"]) == ([("db@w1", "w1"), ("db@w2", "w2")], [])


@pytest.mark.parametrize("hosts", [["w3", "w3"], ["w3", "w2"], ["w3"]])
def test_the_user_can_choose_the_stale_copy(hosts):
    found, lines = resolved(BOTH, hosts, db="W2")
    assert found[0] == ("db@w2", "w3") and lines == ["Left out by swarm_data_from: volume db of w1"]


@pytest.mark.parametrize("uses", [[use("db", "db", 0)], []], ids=["global", "standalone"])
def test_two_current_copies_need_a_choice(uses):
    point = point_of(copy_of("db", "w1", *uses), copy_of("db", "w2", *uses))
    with pytest.raises(
        Refused, match="would both be restored on w3.*swarm_data_from=db=w1 or -e swarm_data_from=db=w2"
    ):
        resolved(point, ["w3", "w3"])
    assert resolved(point, ["w3", "w3"], db="w2")[0] == [("db@w2", "w3")]


@pytest.mark.parametrize("preferred", [{"db": "m1"}, {"other": "w1"}])
def test_a_copy_that_does_not_exist_is_refused(preferred):
    with pytest.raises(Refused, match="has no copy of"):
        CopyChoice(BOTH, preferred)


def test_the_volumes_of_earlier_runs_of_a_job_are_restored_too():
    copies = [copy_of("dumps", "w1", use("cron", "dumps")), copy_of("dumps", "w2", use("cron", "dumps", 1))]
    made = point_of(*copies)
    made.services["cron"] = dataclasses.replace(made.services["cron"], is_job=True)
    choice, named = CopyChoice(made, {}), Selector.parse(["service/cron"], "restore_data")
    assert (choice.selected(named, (), "restore"), choice.lines) == (copies, [])
    assert choice.single(named[0], "restore") == copies[1]
