# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.message import Severity
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.notices import Notice, merged_lines


def test_the_same_problem_of_several_hosts_is_one_line_with_a_command_that_can_be_pasted() -> None:
    notices = [
        Notice(Severity.WARNING, "a", host, "no module", "Run " + say.ad_hoc(host, "modprobe", become=False))
        for host in ("m1", "m10")
    ]
    assert merged_lines(notices) == [
        "WARNING a (m1, m10): no module. For m1, and likewise for the others: Run ansible m1 -a modprobe"
    ]


def test_a_remedy_that_names_no_subject_is_printed_as_it_is() -> None:
    notices = [Notice(Severity.WARNING, "a", name, "old", "Upgrade a web server") for name in ("w1", "w2")]
    assert merged_lines(notices) == ["WARNING a (w1, w2): old. Upgrade a web server"]


def test_notices_that_differ_in_more_than_their_subject_keep_their_lines() -> None:
    notices = [
        Notice(Severity.WARNING, "a", "m1", "down", say.text("Start {}", "m1")),
        Notice(Severity.ERROR, "a", "m2", "down", "Start m2"),
        Notice(Severity.WARNING, "a", "m3", "locked", "Start m3"),
        Notice(Severity.WARNING, "a", "m4", "down", say.text("Start {}", "m44")),
    ]
    assert merged_lines(notices) == [
        "WARNING a (m1): down. Start m1",
        "ERROR a (m2): down. Start m2",
        "WARNING a (m3): locked. Start m3",
        "WARNING a (m4): down. Start m44",
    ]
