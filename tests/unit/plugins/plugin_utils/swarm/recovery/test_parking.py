# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan says about the tasks of parked services."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import Digest, digest_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery.parking import impact_lines

STAYING = {f"app.{slot}": f"w1: app.{slot} will stay with its data (volume data-{slot})" for slot in (1, 2)}
LOSES = "w2: db.1 will start WITHOUT its data (volume db) unless that node returns with it"
IMPACT = [STAYING["app.1"], LOSES, STAYING["app.2"]]


def printed(lines, is_verbose=False):
    return [part.text.strip() for part in digest_of(Plan(lines=lines), Digest(), "", is_verbose=is_verbose).parts]


def test_tasks_that_keep_their_data_do_not_bury_one_that_loses_it():
    lines = impact_lines(IMPACT, STAYING)
    assert printed(lines) == ["2 tasks will stay with their data: app.1, app.2", LOSES]
    assert printed(lines, is_verbose=True) == lines == IMPACT


def test_a_single_task_keeps_its_line():
    assert printed(impact_lines(IMPACT[:2], {"app.1": STAYING["app.1"]})) == IMPACT[:2]
