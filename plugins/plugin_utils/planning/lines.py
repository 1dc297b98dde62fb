# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lines of a plan that have a severity, or a second, brief form for the summary callback.

Results, statistics and other callbacks get the full line, which can be understood and searched on its own.
"""

from __future__ import annotations

import enum
import typing as t

#: A row of a table, by the heading of each column. Adjacent rows with the same headings form one table.
Row = dict[str, str]


class Severity(enum.Enum):
    """The summary callback colours and counts warnings and errors, and keeps those of a report for the end."""

    INFO = "info"
    WARNING = "warning"
    ERROR = "error"


class Line(str):
    """A line with its severity and its brief form. Formatting it into another string loses both: use prefixed()."""

    severity = Severity.INFO
    brief: t.Sequence[str | Row] | None = None  #: None if the line is always printed in full
    #: Pairs of a host name and an inventory name, for nodes that only a recovery point may know.
    node_names: t.Sequence[tuple[str, str]] = ()

    def to_json(self) -> str:
        return str(self)


def warning(text: str) -> str:
    """Return `WARNING: text` as a warning."""
    return with_severity(f"WARNING: {text}", Severity.WARNING)


def failed(text: str) -> str:
    """Return `FAILED: text` as an error. Only Plan.failures makes a run fail."""
    return with_severity(f"FAILED: {text}", Severity.ERROR)


def with_severity(text: str, severity: Severity) -> str:
    """Return a line that states its severity in its own words."""
    line = Line(text)
    line.severity = severity
    return line


def prefixed(prefix: str, line: str) -> str:
    """Put a subject or an indentation before a line, and keep its severity."""
    return with_severity(prefix + line, severity_of(line))


def severity_of(line: str) -> Severity:
    return line.severity if isinstance(line, Line) else Severity.INFO


def with_brief(text: str, *brief: str | Row, node_names: t.Iterable[tuple[str, str]] = ()) -> str:
    """Return a line in whose place the summary callback prints these lines or rows."""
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


def brief_of(line: str) -> t.Sequence[str | Row]:
    return line.brief if isinstance(line, Line) and line.brief is not None else [line]
