# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The course of one seed: a stack runs and is backed up, accidents happen, the driver pastes, and the oracle judges."""

from __future__ import annotations

import random
import time
from dataclasses import dataclass

from accidents import observer, oracle
from accidents.driver import Driver
from accidents.kinds import Case, set_release
from accidents.premises import Terminal
from accidents.stack import Stack

from quorate_lab import Lab, LabError

#: Seconds for which the stack runs unchanged before the accident.
QUIET_TIME = 20
#: Seconds from an accident to the next one, or until its owner looks.
NOTICE_TIME = 10
#: Seconds that the application gets after a command has succeeded.
RECOVERY_TIME = 20


@dataclass(frozen=True)
class Verdict:
    outcome: oracle.Outcome
    reason: str = ""
    pastes: int = 0


def require_working(stack: Stack, records: frozenset[str]) -> None:
    if wrong := observer.complaints(stack, records, patience=120):
        raise LabError(f"{stack.name} does not work without an accident: {'; '.join(wrong)}")


def install(stack: Stack, terminal: Terminal) -> frozenset[str]:
    """Deploy a stack, write to it, and back it up. Returns the records that the backup must have."""
    terminal.note(str(stack.shape))
    stack.install()
    require_working(stack, frozenset())
    records = observer.write(stack, 5)
    note_commands(stack, terminal)
    if terminal.shell(terminal.playbook("backup_data")).status:
        raise LabError("the nightly backup has failed")
    return records


def note_commands(stack: Stack, terminal: Terminal) -> None:
    terminal.note("the owner has run that", "".join(f"{command}\n" for command in stack.commands))
    stack.commands.clear()


def run_case(case: Case, lab: Lab, terminal: Terminal) -> Verdict:
    stack = Stack(lab, case.shape, random.Random(f"{case.seed} owner"))
    backed_up = install(stack, terminal)
    if case.has_later_release:
        set_release(stack, "1.1")
        stack.settings["release"] = "1.1"
        note_commands(stack, terminal)
    require_working(stack, backed_up)
    acknowledged = backed_up | observer.write(stack, 3)
    # The owner knows that the later release was good, although the lab has put it only seconds before the accident.
    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 5)) if case.has_later_release else "30m"
    time.sleep(QUIET_TIME)
    for accident in case.accidents:
        terminal.note(f"accident: {accident.name}")
        accident.happen(stack)
        note_commands(stack, terminal)
        time.sleep(NOTICE_TIME)
    wrong = _wait_for_trouble(stack, acknowledged)
    late = frozenset() if oracle.SILENT in wrong else observer.write(stack, 2)
    before = observer.belongings(stack)
    owed = oracle.owed(acknowledged, backed_up, before)
    terminal.note(f"oracle: {'; '.join(wrong)}. {len(owed)} records are owed, and {len(late)} were written since")

    def works(has_succeeded: bool) -> bool:
        wrong = observer.complaints(stack, owed, RECOVERY_TIME * has_succeeded)
        terminal.note(f"oracle: {'; '.join(wrong) or 'the application works'}")
        return not wrong

    history = terminal.playbook("history", history_objects=f"stack/{stack.name}", history_since=since)
    driver = Driver(terminal.playbook("health"), history, terminal.shell, works)
    with observer.watching_writers(lab) as second_writers:
        driver.drive()
        time.sleep(4)  # longer than the restart delay, so a task that only runs for a moment does not pass
        wrong = observer.complaints(stack, owed)
    harm = [*sorted(second_writers), *oracle.losses(before, observer.belongings(stack))]
    return Verdict(*oracle.judge(wrong, harm, driver.reassurance), len(driver.pastes))


def _wait_for_trouble(stack: Stack, records: frozenset[str]) -> list[str]:
    end = time.monotonic() + 60
    while not (wrong := observer.complaints(stack, records)):
        if time.monotonic() > end:
            raise LabError("the application has not noticed the accident")
        time.sleep(2)
    return wrong
