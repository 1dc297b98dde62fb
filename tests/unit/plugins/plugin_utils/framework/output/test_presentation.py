# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a plan reads with any callback."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import present
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan, Play

PLAN = Plan(lines=["m1\nis down"], intent="Will restore m2.")


def play(check=False, **options):
    return Play(hosts=[], groups={}, options=options, task_results={}, variables={}, check=check)


@pytest.mark.parametrize(
    ("run", "heading"),
    [
        (play(confirmed=True), "Plan: Will restore m2."),
        (play(confirmed=False), "All checks passed. The plan needs your confirmation:"),
        (play(confirmed=False, check=True), "Plan (check mode):"),
        (play(), "Plan:"),
    ],
)
def test_a_plan_is_labelled(run, heading):
    assert present("restore", PLAN, run).heading == heading


def test_an_unconfirmed_run_still_fails():
    result = present("restore", PLAN, play(confirmed=False)).result
    assert result["failed"] and result["confirmation_required"]
    assert result["msg"].startswith("All checks passed.")


@pytest.mark.parametrize("stats", [None, {}])
def test_a_failed_check_never_reads_as_passed(stats):
    shown = present("restore", Plan(intent="Will restore.", failures=["No key."], stats=stats), play(confirmed=False))
    assert "passed" not in str(shown)
    assert shown.result["failed"] and not shown.result.get("confirmation_required")


def test_a_plan_that_skips_a_swarm_does_not_read_as_passed():
    shown = present("maintain", Plan(intent="Will patch.", lines=[say.failed("no quorum")]), play(confirmed=False))
    assert "passed" not in str(shown) and shown.result["confirmation_required"]
