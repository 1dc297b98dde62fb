# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lays out the text of the summary callback: one name for each node, tables, and lines of limited width."""

from __future__ import annotations

import enum
import itertools
import typing as t

from ansible import constants as C

from ..planning.lines import Severity
from ..planning.plan import NextStep
from .digest import Digest, Part
from .identifiers import Identifiers
from .layout import table, wrap
from .node_names import NodeNames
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
        self._is_verbose = is_verbose
        self._identifiers = Identifiers()
        self.names = NodeNames()
        self.warnings = 0  #: how many were printed
        self.errors = 0

    def learn(self, digest: Digest) -> None:
        """Note the nodes, services and swarms of a plan, before any of its lines is printed."""
        self.names.learn(digest.node_names, digest.services)
        self._identifiers.learn(digest.swarms, digest.texts())
        self._identifiers.learn_nodes(digest.named_nodes)

    def say(self, text: str, tone: Tone = Tone.PLAIN, *, verbatim: bool = False) -> None:
        """Print text that may come from a host. Further lines are indented, so that they cannot pass for ours."""
        for number, raw in enumerate(text.splitlines()):
            line = ("    " if number else "") + printable(raw)
            for screen_line in [line] if verbatim else wrap(self._for_reading(line), self._width):
                self._write(screen_line, tone)

    def show_problems(self, problems: t.Iterable[Part]) -> None:
        """Print warnings, and then errors, which are thus nearest to the prompt."""
        self.show(sorted(problems, key=lambda problem: problem.severity is Severity.ERROR))

    def show(self, parts: t.Iterable[Part]) -> None:
        for headings, group in itertools.groupby(parts, lambda part: part.headings):
            if headings:
                self._show_table(headings, [self._cells(part) for part in group])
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

    def _for_reading(self, text: str) -> str:
        return self.names.in_text(text if self._is_verbose else self._identifiers.shorten(text))

    def _cells(self, row: Part) -> list[str]:
        """A cell of one word is the name of an object, and that of a node only in the columns HOST and NODE."""
        cells = []
        for heading, cell in zip(row.headings, row.cells, strict=False):
            if heading in ("HOST", "NODE"):
                cells.append(self.names.of(cell))
            else:
                cells.append(self._for_reading(cell) if " " in cell else cell)
        return cells

    def _show_table(self, headings: t.Sequence[str], rows: t.Sequence[t.Sequence[str]]) -> None:
        """Empty columns are left out."""
        columns = [column for column in zip(headings, *rows, strict=False) if any(column[1:])]
        for line in table(list(zip(*columns, strict=False)), max(0, self._width - len(_INDENT))):
            self._write(_INDENT + printable(line), Tone.PLAIN)
