# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lines of a plan that have a second, brief form for the screen.

Results and statistics get the full line, which can be understood and searched on its own.
"""

import typing as t

from ....module_utils import say
from ....module_utils.message import Message, Severity, severity_of

#: A row of a table, by the heading of each column. Adjacent rows with the same headings form one table.
Row = dict[str, str]


class Line(Message):
    """A line with its brief form. As a part of another message, it is printed in full."""

    brief: t.Sequence[str | Row] = ()
    #: Pairs of a host name and an inventory name, for nodes that only a recovery point may know.
    node_names: t.Sequence[tuple[str, str]] = ()


def with_brief(wording: say.Wording, *brief: say.Wording | Row, node_names: t.Iterable[tuple[str, str]] = ()) -> str:
    """Return a line that results have in full, while the screen shows the `brief` lines or rows with the same severity."""
    text = say.worded(wording)
    line = Line(text)
    line.parts = (text,)
    line.severity = severity_of(text)
    line.brief = tuple(item if isinstance(item, dict) else say.worded(item) for item in brief)
    line.node_names = list(node_names)
    return line


def detail(wording: say.Wording) -> str:
    """Return a line that is printed only with -v."""
    return with_brief(wording)


def condensed(lines: t.Sequence[str], *brief: say.Wording | Row) -> list[str]:
    """Return lines that the screen shows as one brief form, and results in full. Without lines, nothing is printed."""
    return [with_brief(lines[0], *brief), *map(detail, lines[1:])] if lines else []


def to_do(wording: say.Wording) -> str:
    """Return a line for Plan.closing_warnings, which says in the imperative what the operator must still do."""
    return say.with_severity(t"To do: {say.worded(wording)}", Severity.WARNING)


def brief_of(line: str) -> t.Sequence[str | Row]:
    return line.brief if isinstance(line, Line) else [line]
