# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan hands to the summary callback."""

from __future__ import annotations

import json

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import pack
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import Digest, digest_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import present
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan, Play


def printed(plan, is_verbose=False):
    digest = digest_of(plan, Digest(), "", is_verbose=is_verbose)
    return [part.text.strip() for part in digest.parts], [problem.text for problem in digest.problems]


def test_a_warning_stays_in_a_plan_and_ends_a_report():
    lines = [say.warning("old"), "done"]
    assert printed(Plan(lines=lines, intent="Will restore.")) == (lines, [])
    assert printed(Plan(lines=lines, stats={})) == (["done"], ["WARNING: old"])


def test_the_wording_of_a_line_does_not_decide_its_severity():
    lines = ["WARNING is a service", say.prefixed("the key was rotated; ", say.warning("m3 needs the old one"))]
    assert printed(Plan(lines=lines, stats={})) == (lines[:1], lines[1:])


def test_a_warning_survives_a_registered_result():
    first = Plan(lines=["done", say.warning("old")])
    registered = json.loads(json.dumps(pack(present("restore", first, Play([], {}, {}, {}, {})).result)))
    assert registered["lines"] == ["done", "WARNING: old"]
    assert printed(Plan(lines=Outcome(Plan, registered).read_as(Plan).lines, stats={})) == (["done"], ["WARNING: old"])
