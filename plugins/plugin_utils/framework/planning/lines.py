# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lines of a plan that have a severity, or a second, brief form for the summary callback.

Results, statistics and other callbacks get the full line, which can be understood and searched on its own.
"""

from __future__ import annotations

import typing as t

from ....module_utils.severity import RatedLine, Severity, failed, prefixed, severity_of, warning, with_severity

__all__ = [
    "Line",
    "Row",
    "Severity",
    "brief_of",
    "condensed",
    "detail",
    "failed",
    "prefixed",
    "severity_of",
    "to_do",
    "warning",
    "with_brief",
    "with_severity",
]

#: A row of a table, by the heading of each column. Adjacent rows with the same headings form one table.
Row = dict[str, str]


class Line(RatedLine):
    """A line with its brief form. Formatting it into another string gives an ordinary line, which is printed in full."""

    brief: t.Sequence[str | Row] = ()
    #: Pairs of a host name and an inventory name, for nodes that only a recovery point may know.
    node_names: t.Sequence[tuple[str, str]] = ()


def with_brief(text: str, *brief: str | Row, node_names: t.Iterable[tuple[str, str]] = ()) -> str:
    """Return a line in whose place the summary callback prints these lines or rows. They share its severity."""
    line = Line(text)
    line.severity = severity_of(text)
    line.brief = brief
    line.node_names = list(node_names)
    return line


def detail(text: str) -> str:
    """Return a line that the summary callback prints only with -v."""
    return with_brief(text)


def condensed(lines: t.Sequence[str], *brief: str | Row) -> list[str]:
    """Give several lines one brief form. Without lines, nothing is printed."""
    return [with_brief(lines[0], *brief), *map(detail, lines[1:])] if lines else []


def to_do(text: str) -> str:
    """Return a line for Plan.closing_warnings, which says in the imperative what the operator must still do."""
    return with_severity(f"To do: {text}", Severity.WARNING)


def brief_of(line: str) -> t.Sequence[str | Row]:
    return line.brief if isinstance(line, Line) else [line]
