# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What remove_points tells the operator."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.remove_points import planner as remove_points

NEW, OLD, OTHER, GONE = "20260131T020304Z", "20260130T020304Z", "20260129T020304Z", "20260128T020304Z"
POINTS = [
    {"id": NEW, "cluster_id": "red", "is_complete": False, "snapshot": "a"},
    {"id": OLD, "cluster_id": "red", "is_complete": True, "snapshot": "b"},
    {"id": OTHER, "cluster_id": "blue", "is_complete": True, "snapshot": "c"},
]


def play(ids, removed=(), last_copies=()):
    result = {"m1": {"removed": list(removed), "last_copies": list(last_copies), "points": POINTS}}
    points = [
        {
            **each,
            "created": "TIME",
            "state": "complete" if each["is_complete"] else "incomplete",
            "size": 2000,
            "content": ["db"],
        }
        for each in POINTS
    ]
    listed = {"m1": {"repositories": [{"name": "/srv/data", "points": points, "problems": []}]}}
    return Play(
        ["m1"], {}, {"ids": ids, "confirmed": False}, {"preview": result, "removed": result, "listed": listed}, {}
    )


def test_without_ids_it_lists_each_swarm_and_asks_for_nothing():
    plan = remove_points.plan(play([]))
    assert plan.lines[:6] == [
        "Swarm red has 2 recovery points in /srv/data, newest first:",
        f"  {NEW}  TIME      2 kB  INCOMPLETE  no verification recorded",
        "    Content: db",
        f"  {OLD}  TIME      2 kB  complete    no verification recorded",
        "Swarm blue has 1 recovery point in /srv/data, newest first:",
        f"  {OTHER}  TIME      2 kB  complete    no verification recorded",
    ]
    assert (plan.intent, [point["complete"] for point in plan.stats["points"]]) == ("", [False, True, True])


def test_ids_may_be_typed_in_any_case_and_with_blanks():
    assert remove_points.begin(play([f"{OLD.lower()} {NEW}", OLD])).ids == [OLD, NEW]


@pytest.mark.parametrize("given", ["latest", "all", "2026-01-31"])
def test_anything_but_an_id_is_refused(given):
    with pytest.raises(Refused, match=f"{given} is not an ID"):
        remove_points.begin(play([OLD, given]))


def test_the_plan_warns_of_last_copies_and_of_the_last_complete_point():
    plan = remove_points.plan(play([OLD], [OLD], [f"{OLD} has the last copy of volume db of w1"]))
    assert plan.lines == [
        f"Will remove recovery point {OLD} of swarm red",
        f"WARNING: {OLD} has the last copy of volume db of w1",
        "WARNING: swarm red will have no complete recovery point",
    ]
    assert "cannot be undone" in plan.intent


def test_the_plan_names_data_without_a_manifest():
    plan = remove_points.plan(play([GONE], [GONE]))
    assert plan.lines == [f"Will remove the data of {GONE}, which has no manifest"]
    assert plan.intent


def test_an_unknown_id_is_named_in_the_plan_and_in_the_report():
    run = play([NEW, GONE], [NEW])
    report = remove_points.summary(run)
    for lines in (remove_points.plan(run).lines, report.lines):
        assert f"The repository has no recovery point {GONE}" in lines
    assert (report.stats["removed"], [point["id"] for point in report.stats["points"]]) == ([NEW], [OLD, OTHER])
