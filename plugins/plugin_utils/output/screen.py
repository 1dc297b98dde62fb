# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lays out the text of the summary callback: one name for each node, tables, and lines of limited width."""

from __future__ import annotations

import enum
import itertools
import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.output.digest import Part
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.layout import table, wrap
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.node_names import NodeNames
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.plan_display import printable
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.lines import Severity
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import NextStep

_INDENT = "  "


class Tone(enum.Enum):
    """What kind of line it is, for its colour."""

    PLAIN = enum.auto()
    GOOD = enum.auto()
    NOTICE = enum.auto()
    ERROR = enum.auto()


_TONES = {Severity.INFO: Tone.PLAIN, Severity.WARNING: Tone.NOTICE, Severity.ERROR: Tone.ERROR}


class Screen:
    """A width of 0 leaves every message on one line."""

    def __init__(self, write: t.Callable[[str, Tone], None], width: int) -> None:
        self._write = write
        self._width = width
        self.names = NodeNames()
        self.problems = 0  #: how many warnings and errors were printed

    def say(self, text: str, tone: Tone = Tone.PLAIN, *, verbatim: bool = False) -> None:
        """Print text that may come from a host. Further lines are indented, so that they cannot pass for ours."""
        for number, raw in enumerate(text.splitlines()):
            line = ("    " if number else "") + printable(raw)
            for screen_line in [line] if verbatim else wrap(self.names.in_text(line), self._width):
                self._write(screen_line, tone)

    def show(self, parts: t.Iterable[Part]) -> None:
        for headings, group in itertools.groupby(parts, lambda part: part.headings):
            if headings:
                self._show_table(headings, [self._cells(part) for part in group])
            else:
                for part in group:
                    self.problems += part.severity is not Severity.INFO
                    self.say(part.text, _TONES[part.severity])

    def suggest(self, step: NextStep) -> None:
        text = str(step)
        if "\n" in step.command or (self._width and len(text) > self._width):
            text = f"To {step.purpose}:\n{step.command}"
        self.say(text, verbatim=True)

    def _cells(self, row: Part) -> list[str]:
        """A cell of one word is the name of an object, and that of a node only in the column NODE."""
        cells = []
        for heading, cell in zip(row.headings, row.cells):
            if heading == "NODE":
                cells.append(self.names.of(cell))
            else:
                cells.append(self.names.in_text(cell) if " " in cell else cell)
        return cells

    def _show_table(self, headings: t.Sequence[str], rows: t.Sequence[t.Sequence[str]]) -> None:
        """Empty columns are left out."""
        columns = [column for column in zip(headings, *rows) if any(column[1:])]
        for line in table(list(zip(*columns)), max(0, self._width - len(_INDENT))):
            self._write(_INDENT + printable(line), Tone.PLAIN)
