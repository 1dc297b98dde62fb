# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lays out the text of the summary callback: one name for each node, tables, and lines of limited width."""

import enum
import itertools
import typing as t

from ansible import constants as C

from ....module_utils.message import Severity
from ..messages.names import Names
from ..messages.render import RenderContext, render
from ..planning.plan import NextStep
from .digest import Digest, Part
from .layout import table, wrap
from .plan_display import printable

_INDENT = "  "


class Tone(enum.Enum):
    """What kind of line it is, for its colour."""

    PLAIN = enum.auto()
    GOOD = enum.auto()
    NOTICE = enum.auto()
    ERROR = enum.auto()


COLORS = {Tone.GOOD: C.COLOR_OK, Tone.NOTICE: C.COLOR_WARN, Tone.ERROR: C.COLOR_ERROR}
_TONES = {Severity.INFO: Tone.PLAIN, Severity.WARNING: Tone.NOTICE, Severity.ERROR: Tone.ERROR}


class Screen:
    """A width of 0 leaves every message on one line."""

    def __init__(self, write: t.Callable[[str, Tone], None], width: int, *, is_verbose: bool = False) -> None:
        self._write = write
        self._width = width
        self._names = Names()
        self._context = RenderContext(names=self._names, is_brief=not is_verbose)
        self.warnings = 0  #: how many were printed
        self.errors = 0

    def learn(self, digest: Digest) -> None:
        """Note the nodes and swarms of a plan, before any of its lines is printed."""
        self._names.learn_hosts(digest.node_names)
        self._names.swarms.update(digest.swarms)
        self._names.learn_swarms(digest.texts())
        self._names.named_nodes.update(digest.named_nodes)

    def say(self, text: str, tone: Tone = Tone.PLAIN, *, verbatim: bool = False) -> None:
        """Print text that may come from a host. Further lines are indented, so that they cannot pass for ours."""
        for number, raw in enumerate(text.splitlines()):
            line = ("    " if number else "") + printable(raw)
            for screen_line in [str(line)] if verbatim else wrap(self._rendered(line), self._width):
                self._write(screen_line, tone)

    def show_problems(self, problems: t.Iterable[Part]) -> None:
        """Print warnings, and then errors, which are thus nearest to the prompt."""
        self.show(sorted(problems, key=lambda problem: problem.severity is Severity.ERROR))

    def show(self, parts: t.Iterable[Part]) -> None:
        for headings, group in itertools.groupby(parts, lambda part: part.headings):
            if headings:
                self._show_table(headings, [[self._rendered(cell) for cell in part.cells] for part in group])
            else:
                for part in group:
                    self.warnings += part.severity is Severity.WARNING
                    self.errors += part.severity is Severity.ERROR
                    self.say(part.text, _TONES[part.severity])

    def suggest(self, step: NextStep) -> None:
        """Print the next command. Variables for a job stay at the margin, because they are pasted as YAML."""
        text = str(step)
        if "\n" in step.command:
            for line in text.splitlines():
                self.say(line, verbatim=True)
        elif self._width and len(text) > self._width:
            self.say(f"To {step.purpose}:\n{step.command}", verbatim=True)
        else:
            self.say(text, verbatim=True)

    def _rendered(self, text: str) -> str:
        self._names.learn_swarms([text])
        return render(text, self._context)

    def _show_table(self, headings: t.Sequence[str], rows: t.Sequence[t.Sequence[str]]) -> None:
        """Print a table without its empty columns."""
        columns = [column for column in zip(headings, *rows, strict=False) if any(column[1:])]
        for line in table(list(zip(*columns, strict=False)), max(0, self._width - len(_INDENT))):
            self._write(f"{_INDENT}{printable(line)}", Tone.PLAIN)
