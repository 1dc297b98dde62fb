# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which lines the summary callback prints. Knows neither Ansible's objects nor the terminal."""

import dataclasses
import enum
import re
import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged, counted
from ....module_utils.message import Severity, walk
from ..planning.plan import NextStep
from .digest import Digest, Part
from .plan_display import printable
from .printed_messages import PrintedMessages
from .screen import Screen, Tone

#: Seconds between two lines about the same wait, and for which a report's problems may wait for the end of the run.
REMINDER_INTERVAL = 60
#: What Ansible puts before the error of ssh.
_SSH_LEAD_IN = re.compile(r"^(Task failed: )?(.*? (over|via) ssh: (?=\S))?")


class Handling(enum.Enum):
    """How a failure is handled. The value is the label of its line."""

    FATAL = "ERROR"
    IGNORED = "Ignored error"  #: by a task of the user
    DEFERRED = "Note"  #: a role of the collection goes on, and usually reports it later


@dataclasses.dataclass(frozen=True)
class Failure:
    """Why a task failed on one or more hosts."""

    task: str
    message: str
    handling: Handling
    is_ours: bool
    is_unreachable: bool


@dataclasses.dataclass
class RunningTask:
    """A task that is running."""

    name: str
    is_ours: bool = True  #: whether it is written in this collection, and not by the user
    is_silent: bool = False  #: whether it does no work on a host, like an include or a plan
    has_rescue: bool = False
    names_pending: bool = True  #: false if the pending host only stands in for a delegate, which is not known yet
    began: float = 0.0
    announced: float | None = None  #: when its last line was printed
    changed: bool = False
    pending: list[str] = dataclasses.field(default_factory=list)  #: hosts that have not answered yet
    hosts: list[str] = dataclasses.field(default_factory=list)  #: hosts on which it ran
    failures: dict[Failure, list[str]] = dataclasses.field(default_factory=dict)  #: with their hosts; not printed yet


class Progress:
    """The output of one playbook. Not thread-safe."""

    def __init__(
        self,
        write: t.Callable[[str, Tone], None],
        clock: t.Callable[[], float],
        wait_notice: float,
        width: int = 0,
        *,
        is_verbose: bool = False,
    ) -> None:
        self._screen = Screen(write, width, is_verbose=is_verbose)
        self._clock = clock
        self._wait_notice = wait_notice
        self._began = clock()
        self._reported = PrintedMessages()
        self._causes: set[str] = set()  # the first line of each error that was printed with its task
        self._report_errors: dict[str, str] = {}  # with their values, which the task that fails with them has lost
        self._deferred: dict[Failure, list[str]] = {}
        self._unreachable: set[str] = set()
        self._needs_confirmation = False
        self._has_errors = False
        self._has_changed = False
        self._verdict: list[str] = []
        self._problems: list[Part] = []  # not printed yet
        self._closing_warnings: list[Part] = []
        self._problems_since = 0.0
        self._next_step: NextStep | None = None
        self.steps: dict[str, RunningTask] = {}

    def start(self, key: str, step: RunningTask) -> None:
        """Begin a step, and end those that all hosts have answered. With the free strategy, others still run."""
        for other in [other for other, known in self.steps.items() if not known.pending]:
            self._end(self.steps.pop(other))
        if not step.is_ours:  # the operation has ended, or is interrupted by the user's own work
            self.print_result()
        step.began = self._clock()
        self.steps.setdefault(key, step)

    def tick(self) -> None:
        """Print what the run is waiting for, if a progress line is due."""
        now = self._clock()
        if now - self._problems_since >= REMINDER_INTERVAL:
            self._print_problems()
        for step in self.steps.values():
            if step.is_silent or not step.pending:
                continue
            subject = f"{step.name} ({_listed(step.pending)})" if step.names_pending else step.name
            if step.announced is None and now - step.began >= self._wait_notice:
                self._print_with_time(f"{subject} ...")
            elif step.announced is not None and now - step.announced >= REMINDER_INTERVAL:
                self._print_with_time(f"Still waiting after {now - step.began:.0f} s: {subject}")
            else:
                continue
            step.announced = now
            self._print_failures(step)

    def show(self, digest: Digest) -> None:
        """Print a plan or a report, and keep its result for the end of the run."""
        self._screen.learn(digest)
        if digest.verdict and self._verdict:
            self.print_result()
        self._screen.show(digest.parts)
        self._verdict += digest.verdict
        self._closing_warnings += digest.closing_warnings
        self._keep(digest.problems)
        self._report_errors |= {error: error for error in (*digest.errors, *digest.step_errors)}
        if digest.verdict or digest.next_step:
            self._next_step = digest.next_step
        self._reported.add([*(part.text for part in (*digest.parts, *digest.problems)), *digest.verdict])

    def print_result(self) -> None:
        """Print the verdict and the problems that were kept for the end."""
        self._print_verdict()
        self._keep(self._closing_warnings)
        self._closing_warnings = []
        self._print_problems()

    def _print_verdict(self) -> None:
        for line in self._verdict:
            self._screen.say(line)
        self._verdict = []

    def _print_notes(self) -> None:
        """Print the errors after which a role went on, unless a report or the last error has them."""
        last_errors = PrintedMessages(failure.message for step in self.steps.values() for failure in step.failures)
        for failure, hosts in self._deferred.items():
            if failure.message not in self._reported and failure.message not in last_errors:
                self._print_failure(failure, hosts)

    def _keep(self, problems: t.Iterable[Part]) -> None:
        if not self._problems:
            self._problems_since = self._clock()
        self._problems += problems

    def _print_problems(self) -> None:
        self._screen.show_problems(self._problems)
        self._problems = []

    def fail(
        self, step: RunningTask, host: str, message: str, *, ignored: bool = False, unreachable: bool = False
    ) -> None:
        """Note that a step failed on a host."""
        handling = Handling.IGNORED if ignored else Handling.FATAL
        if step.is_ours and (ignored or step.has_rescue):
            handling = Handling.DEFERRED
            if unreachable and host in self._unreachable:
                return
        if unreachable:
            self._unreachable.add(host)
        failures = self._deferred if handling is Handling.DEFERRED else step.failures
        failures.setdefault(Failure(step.name, message, handling, step.is_ours, unreachable), []).append(host)

    def await_confirmation(self) -> None:
        """Note that the run stops only because it is not confirmed."""
        self._needs_confirmation = True

    def say(self, text: str, tone: Tone = Tone.PLAIN) -> None:
        """Print the output of a task as it is, apart from control characters."""
        self._screen.say(text, tone, verbatim=True)

    def finish(self, *, failed: bool, check_mode: bool = False) -> None:
        """End the run with its verdict, its problems and the next command."""
        for step in self.steps.values():
            self._print_step(step)
        has_errors = self._has_errors or any(
            failure.handling is Handling.FATAL for step in self.steps.values() for failure in step.failures
        )
        is_waiting = failed and self._needs_confirmation and not has_errors
        warnings = f" See {counted(self._screen.warnings, 'warning')} above." if self._screen.warnings else ""
        errors = f" See {counted(self._screen.errors, 'error')} above." if self._screen.errors else ""
        if is_waiting:
            unchanged = "" if self._has_changed else " Nothing was changed."
            self._print_with_time(f"Stopped: the plan was not confirmed.{unchanged}{warnings}", Tone.NOTICE)
        elif failed:
            self._print_with_time(f"Failed.{errors}", Tone.ERROR)
        else:
            self._print_with_time(f"Finished{' in check mode' if check_mode else ''}.{errors or warnings}", Tone.GOOD)
        self._print_verdict()
        self._print_notes()
        self.print_result()
        for step in self.steps.values():
            self._print_failures(step)
        self.steps.clear()
        self._print_problems()
        if self._next_step and (is_waiting or not (failed or check_mode)):
            self._screen.suggest(self._next_step)

    def _end(self, step: RunningTask) -> None:
        self._print_step(step)
        self._print_failures(step)

    def _print_step(self, step: RunningTask) -> None:
        self._has_changed |= step.changed
        matters = step.changed or not step.is_ours
        if step.hosts and matters and not step.is_silent and step.announced is None:
            self._print_with_time(f"{step.name} ({_listed(step.hosts)})")

    def _print_failures(self, step: RunningTask) -> None:
        for failure, hosts in step.failures.items():
            if failure.handling is Handling.FATAL:
                self._has_errors = True
            if step.is_ours and step.is_silent:  # a verdict on the whole run: its task and host mean nothing
                errors = [self._report_errors.get(line, line) for line in failure.message.splitlines()]
                if new := [self._shortened(error) for error in errors if error not in self._reported]:
                    self._keep([Part("ERROR: " + say.join("\n", new), severity=Severity.ERROR)])
                self._reported.add(errors)
            else:
                self._print_failure(failure, hosts)
                self._reported.add([failure.message])
        step.failures.clear()

    def _print_failure(self, failure: Failure, hosts: t.Collection[str]) -> None:
        tone = Tone.ERROR if failure.handling is Handling.FATAL else Tone.NOTICE
        self._screen.errors += failure.handling is Handling.FATAL
        self._causes.add(failure.message.partition("\n")[0].rstrip(". "))
        names = ", ".join(sorted(set(hosts)))
        if failure.is_unreachable and failure.handling is Handling.DEFERRED:  # usual in a recovery
            verb = "was" if len(set(hosts)) == 1 else "were"
            error = say.quoted(_SSH_LEAD_IN.sub("", failure.message))
            text = say.text(t"{failure.handling.value}: {names} {verb} unreachable: {error}")
        else:
            text = say.text(t'{failure.handling.value}: "{failure.task}" failed on {names}: {failure.message}')
        self._screen.say(text, tone, verbatim=not failure.is_ours)

    def _shortened(self, line: str) -> str:
        """Leave out the error at the end of a report's line, if that was printed when it happened."""
        for value in walk(line):
            cause = value.rstrip(". ")
            if cause in self._causes and line.rstrip(". ").endswith(f": {cause}"):
                return line[: line.rindex(f": {cause}")] + " (see above)."
        return line

    def _print_with_time(self, text: str, tone: Tone = Tone.PLAIN) -> None:
        minutes, seconds = divmod(int(self._clock() - self._began), 60)
        self._screen.say(f"[{minutes:02}:{seconds:02}] {printable(text)}", tone, verbatim=tone is not Tone.PLAIN)


def _listed(hosts: t.Iterable[str]) -> str:
    return abridged(sorted(set(hosts)))
