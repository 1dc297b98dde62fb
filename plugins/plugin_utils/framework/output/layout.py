# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Aligns tables, and breaks lines between clauses. A command, a literal value or a quoted error is never broken."""

import re
import typing as t

from ....module_utils.message import Kind, Message, kind_of

_GAP = "  "
_CONTINUATION = "    "
#: The spaces after a punctuation mark, or before a parenthesis.
_BETWEEN_CLAUSES = re.compile(r"(?<=\S[.,:;]) +(?=\S)|(?<=\w) (?=\()")
_UNBROKEN = (Kind.COMMAND, Kind.LITERAL, Kind.QUOTED)


def table(rows: t.Sequence[t.Sequence[str]], width: int = 0) -> list[str]:
    """Align the columns. With a width, the last column is wrapped to stay within it."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=False)]
    lines = []
    for *cells, last in rows:
        start = "".join(cell.ljust(size) + _GAP for cell, size in zip(cells, widths, strict=False))
        if not width or not last or len(start + last) <= width:
            lines.append(start + last)
            continue
        first, *others = (line.lstrip() for line in wrap(last, max(1, width - len(start))))
        aligned = [start + first, *(" " * len(start) + line for line in others)]
        lines += aligned if max(map(len, aligned)) <= width else [start, *wrap(_CONTINUATION + last, width)]
    return [line.rstrip() for line in lines]


def wrap(line: str, width: int) -> list[str]:
    """Break a line between clauses. A longer clause is left to the terminal. The width 0 means no limit.

    No sentence follows a command on its line. A line that ends with something to copy loses its full stop.
    """
    text = str(line)
    values = list(_unbroken_values(line))
    gaps = [gap for gap in _BETWEEN_CLAUSES.finditer(text) if not any(gap.start() in span for span, dummy in values)]
    stops = {
        span.stop + 1: kind for span, kind in values if kind is not Kind.QUOTED and text.startswith(".", span.stop)
    }
    ends = [*(gap.start() for gap in gaps), len(text)]
    lines = []
    margin = ""
    start = 0
    for gap, next_end in zip(gaps, ends[1:], strict=True):
        end = gap.start()
        if width and (len(margin) + next_end - start > width or stops.get(end) is Kind.COMMAND):
            lines.append(margin + text[start : end - (end in stops)])
            margin = text.removesuffix(text.lstrip()) + _CONTINUATION
            start = gap.end()
    return [*lines, margin + text[start : len(text) - (len(text) in stops)]]


def _unbroken_values(text: str, start: int = 0) -> t.Iterator[tuple[range, Kind]]:
    """Yield the position and the kind of each value that must stay on one line."""
    if kind_of(text) in _UNBROKEN:
        yield range(start, start + len(text)), kind_of(text)
    elif isinstance(text, Message):
        for part in text.parts:
            yield from _unbroken_values(part, start)
            start += len(part)
