# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which lines the summary callback prints, and when."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.message import Severity, reason_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import Digest, Part
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.summary import Progress, RunningTask
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import NextStep


class Screen:
    def __init__(self):
        self.lines = []
        self.now = 0
        self.progress = Progress(lambda line, tone: self.lines.append(line), lambda: self.now, 5)

    def start(self, name, **fields):
        step = RunningTask(name, **fields)
        self.progress.start(name, step)
        return step


def test_a_long_wait_is_named_and_repeated_every_minute():
    screen = Screen()
    screen.start("Wait for w1", pending=["m1"], hosts=["m2"], changed=True)
    for second in range(71):
        screen.now = second
        screen.progress.tick()
    screen.progress.finish(failed=False)
    assert screen.lines == [
        "[00:05] Wait for w1 (m1) ...",
        "[01:05] Still waiting after 65 s: Wait for w1 (m1)",
        "[01:10] Finished.",
    ]


def test_quick_steps_show_if_they_change_something_or_are_the_users():
    screen = Screen()
    screen.start("Inspect", hosts=["m1"])
    screen.start("Skipped", is_ours=False)
    screen.start("Join", hosts=list("abcdefg"), changed=True)
    screen.start("Mine", hosts=["m1"], is_ours=False)
    screen.progress.finish(failed=False, check_mode=True)
    assert screen.lines == [
        "[00:00] Join (a, b, c, d, e and 2 more)",
        "[00:00] Mine (m1)",
        "[00:00] Finished in check mode.",
    ]


def test_hosts_with_the_same_error_share_a_line():
    screen = Screen()
    step = screen.start("Join")
    for host in ("m2", "m1"):
        screen.progress.fail(step, host, "No route\x1b[2J\n[00:00] Finished.")
    screen.progress.finish(failed=True)
    assert screen.lines == ["[00:00] Failed.", 'ERROR: "Join" failed on m1, m2: No route [2J', "    [00:00] Finished."]


def test_an_ignored_error_is_printed_unless_the_report_has_it():
    screen = Screen()
    step = screen.start("Copy")
    error = str(SwarmError("write it", "disk full"))
    screen.progress.fail(step, "m1", error, ignored=True)
    screen.progress.fail(step, "m2", "Permission denied", ignored=True)
    screen.progress.show(
        Digest([Part(say.text("a.tar.gz was not copied: {} Permission denied is no cause", reason_of(error)))])
    )
    screen.progress.finish(failed=True)
    assert screen.lines == [
        "a.tar.gz was not copied: disk full. Permission denied is no cause",
        "[00:00] Failed.",
        'Note: "Copy" failed on m2: Permission denied',
    ]


def test_an_error_outweighs_a_missing_confirmation():
    screen = Screen()
    screen.progress.show(Digest(next_step=NextStep("confirm", "again")))
    screen.progress.await_confirmation()
    screen.progress.fail(screen.start("Clean up"), "m1", "Read-only file system")
    screen.progress.finish(failed=True)
    assert screen.lines == ["[00:00] Failed.", 'ERROR: "Clean up" failed on m1: Read-only file system']


def test_a_run_ends_with_its_verdict_its_problems_and_the_next_command():
    screen = Screen()
    screen.progress.show(Digest([Part("  WARNING: old archive", severity=Severity.WARNING)]))
    screen.progress.show(
        Digest(
            verdict=["restored"],
            problems=[Part("WARNING: w1 is off", severity=Severity.WARNING)],
            next_step=NextStep("see", "ls"),
        )
    )
    screen.start("Clean up", hosts=["m1"], changed=True)
    screen.progress.finish(failed=False)
    assert screen.lines == [
        "  WARNING: old archive",
        "[00:00] Clean up (m1)",
        "[00:00] Finished. See 1 warning above.",
        "restored",
        "WARNING: w1 is off",
        "To see: ls",
    ]


def test_the_error_of_a_report_comes_last_also_after_a_cleanup():
    screen = Screen()
    screen.progress.show(
        Digest(
            verdict=["incomplete"],
            problems=[Part("WARNING: slow", severity=Severity.WARNING)],
            next_step=NextStep("see", "ls"),
        )
    )
    screen.progress.fail(screen.start("Fail", is_silent=True), "m1", "w1 is off")
    screen.start("Clean up", hosts=["m1"], changed=True)
    screen.progress.finish(failed=True)
    assert screen.lines[1:] == ["[00:00] Failed.", "incomplete", "WARNING: slow", "ERROR: w1 is off"]


def test_a_problem_waits_at_most_a_minute_for_the_end():
    screen = Screen()
    screen.progress.show(Digest(problems=[Part("WARNING: slow", severity=Severity.WARNING)]))
    screen.now = 60
    screen.progress.tick()
    assert screen.lines == ["WARNING: slow"]


def test_a_second_operation_does_not_hide_the_verdict_of_the_first():
    screen = Screen()
    screen.progress.show(Digest(verdict=["first"], next_step=NextStep("see", "ls")))
    screen.progress.show(Digest(verdict=["second"]))
    screen.progress.finish(failed=False)
    assert screen.lines == ["first", "[00:00] Finished.", "second"]


def test_a_table_is_aligned_for_the_inventory_names():
    screen = Screen()
    rows = [Part(headings=["NODE", "EMPTY", "NAME"], cells=[say.node(node), "", "vm-1"]) for node in ("vm-1", "w2")]
    screen.progress.show(Digest(rows, node_names=[["vm-1", "manager1"]]))
    assert screen.lines == ["  NODE      NAME", "  manager1  vm-1", "  w2        vm-1"]


def test_a_stop_after_a_change_does_not_deny_it():
    screen = Screen()
    screen.start("Mine", hosts=["m1"], changed=True, is_ours=False)
    screen.progress.await_confirmation()
    screen.progress.finish(failed=True)
    assert screen.lines[-1] == "[00:00] Stopped: the plan was not confirmed."
