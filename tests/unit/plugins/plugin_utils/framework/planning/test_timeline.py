# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.results.steps import Step
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.timeline import Phase, timeline


def test_the_rounded_phases_add_up_to_the_total():
    steps = [Step("stop", 1.2), Step("swap", 0.1)]
    phases = [Phase("fetch", 100.0), Phase("restore", 101.4, steps), Phase("wait", 102.8)]
    assert timeline(phases, 193.2) == ["93 s in all:", "    1 s  fetch", "    2 s  restore (stop 1 s)", "   90 s  wait"]


def test_phases_without_work_are_not_named_but_their_time_counts():
    phases = [Phase("restore", 0), Phase("unlock", 5, is_idle=True), Phase("join", 6), Phase("wait", 9, is_idle=True)]
    assert timeline(phases, 11) == ["11 s in all:", "    5 s  restore", "    3 s  join", "    3 s  other steps"]
    assert timeline(phases[:2], 5.1) == ["5 s in all:", "    5 s  restore"]
