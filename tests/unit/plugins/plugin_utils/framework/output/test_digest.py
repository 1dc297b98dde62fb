# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan hands to the summary callback."""

from __future__ import annotations

import json

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import Digest, digest_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import present
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.lines import prefixed, warning
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan, Play

STAYS = [f"w1: app.{slot} will stay with its data (volume data-{slot})" for slot in (1, 2)]
LOSES = "w2: db.1 will start WITHOUT its data (volume db) unless that node returns with it"


def printed(plan, is_verbose=False):
    digest = digest_of(plan, Digest(), "", str, is_verbose=is_verbose)
    return [part.text.strip() for part in digest.parts], [problem.text for problem in digest.problems]


def test_tasks_that_keep_their_data_do_not_bury_one_that_loses_it():
    plan = Plan(lines=[STAYS[0], LOSES, STAYS[1]])
    assert printed(plan)[0] == ["2 tasks will stay with their data: app.1, app.2", LOSES]
    assert printed(plan, is_verbose=True)[0] == plan.lines


def test_a_warning_stays_in_a_plan_and_ends_a_report():
    lines = [warning("old"), "done"]
    assert printed(Plan(lines=lines, intent="Will restore.")) == (lines, [])
    assert printed(Plan(lines=lines, stats={})) == (["done"], ["WARNING: old"])


def test_the_wording_of_a_line_does_not_decide_its_severity():
    lines = ["WARNING is a service", prefixed("the key was rotated; ", warning("m3 needs the old one"))]
    assert printed(Plan(lines=lines, stats={})) == (lines[:1], lines[1:])


def test_a_warning_survives_a_registered_result():
    first = Plan(lines=["done", warning("old")])
    registered = json.loads(json.dumps(present("restore", first, Play([], {}, {}, {}, {})).result))
    assert registered["lines"] == ["done", "WARNING: old"]
    assert printed(Plan(lines=Outcome(Plan, registered).read_as(Plan).lines, stats={})) == (["done"], ["WARNING: old"])
