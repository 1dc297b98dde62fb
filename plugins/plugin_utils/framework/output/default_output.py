# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints plans and reports among the lines of Ansible's own callbacks.

A playbook of the collection ends with the task swarm_verdict. Until then, the verdict waits in a temporary file,
because each task runs in a process of its own, and a task that fails can set no fact.
"""

import dataclasses
import json
import typing as t
from pathlib import Path

from ....module_utils import say
from ....module_utils.listing import abridged
from ....module_utils.message import Severity
from ..messages.render import RenderContext
from ..runtime.temporary_directories import create_temporary_directory
from .console import print_line
from .digest import Digest, Part
from .printed_messages import PrintedMessages
from .screen import COLORS, Screen, Tone

#: The variable by which a playbook says that it ends with swarm_verdict.
VERDICT_FOLLOWS = "__swarm_verdict_follows"
#: Lines are left to the terminal, and break only after a command.
_WIDTH = 10**6
_FAILED = "The run has FAILED on {hosts}. The cause is above, in the last task that is marked fatal there."


class DefaultOutput:
    """The output of one task, on Ansible's Display."""

    def __init__(self, display: t.Any) -> None:
        self._display = display
        self._screen = Screen(self._write, _WIDTH, is_verbose=display.verbosity > 0)

    def show(self, digest: Digest, *, verdict_follows: bool) -> None:
        """Print a plan or a report. Its ending is kept for print_verdict(), or else printed at once."""
        for known in (*_kept_digests(), digest):  # an earlier phase may have seen more hosts
            self._screen.learn(known)
        if digest.full_lines:
            for line in digest.full_lines:
                self._screen.say(line, verbatim=True)
        else:
            self._screen.show(digest.parts)
        if verdict_follows:
            with _kept_file().open("a", encoding="utf-8") as file:
                ending = dataclasses.replace(digest, parts=[], full_lines=[])
                print(json.dumps(ending.packed(RenderContext())), file=file)
        else:
            problems = [] if digest.full_lines else digest.problems
            self._print_ending([dataclasses.replace(digest, problems=problems)], repeats_errors=False)

    def print_verdict(self, *, check_mode: bool, failed_hosts: t.Sequence[str]) -> None:
        """Print what show() has kept, and forget it. `failed_hosts` have left this play or an earlier one."""
        digests = _kept_digests()
        _kept_file().unlink(missing_ok=True)
        if failed_hosts and not any(digest.errors or digest.awaits_confirmation for digest in digests):
            failed = _FAILED.format(hosts=abridged(failed_hosts))
            digests.append(Digest(errors=[failed, *(error for digest in digests for error in digest.step_errors)]))
        for digest in digests:
            self._screen.learn(digest)
            if check_mode:
                digest.next_step = None
        self._print_ending(digests, repeats_errors=True)
        if check_mode:
            self._screen.say("Nothing was changed, because this run is in check mode.")

    def _print_ending(self, digests: t.Sequence[Digest], *, repeats_errors: bool) -> None:
        """Print the verdict, the warnings, the errors and the next command, in that order.

        Args:
            repeats_errors: Whether to print the errors of failed tasks. Ansible shows them as JSON, from which a
                command cannot be pasted.
        """
        problems: list[Part] = []
        errors: list[str] = []
        next_step = None
        for digest in digests:
            for line in digest.verdict:
                self._screen.say(line)
            problems += digest.problems
            errors += digest.errors
            if digest.verdict or digest.next_step:
                next_step = digest.next_step
        problems += [part for digest in digests for part in digest.closing_warnings]
        said = PrintedMessages(part.text for part in problems)
        unsaid = [line for line in dict.fromkeys(errors) if line not in said]
        if unsaid and repeats_errors:
            problems.append(Part("ERROR: " + say.join("\n", unsaid), severity=Severity.ERROR))
        self._screen.show_problems(problems)
        if any(digest.awaits_confirmation for digest in digests):
            self._screen.say("Nothing was changed. Ansible shows this stop as a failed task, but it is no error.")
        if next_step and not errors:
            self._screen.suggest(next_step)

    def _write(self, line: str, tone: Tone) -> None:
        print_line(self._display, line, COLORS.get(tone))


def _kept_digests() -> list[Digest]:
    file = _kept_file()
    lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else []
    return [Digest.unpacked(json.loads(line)) for line in lines]


def _kept_file() -> Path:
    return Path(create_temporary_directory("verdict"), "digests")
