# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Aligned tables, and line breaks. Lines break only between clauses, so a command stays whole without being known."""

from __future__ import annotations

import re
import typing as t

_GAP = "  "
_CONTINUATION = "    "
#: Text up to punctuation or a parenthesis. Quotations, lists in brackets, and the hosts in `-i m1,m2,` are skipped.
#: An apostrophe inside a word opens no quotation, and the dot of `/srv/.` ends no sentence.
_CLAUSE = re.compile(
    r"""(?=\S)(?:(?<!\w)'[^']*'|"[^"]*"|\ \[[^]]*\]|\ -i\ \S+\ |.)+?(?:(?<=[^\s./][.,:])(?=\ +[^\s[-])|(?<=\w)(?=\ \()|$)""",
    re.DOTALL,
)
#: The stop after what may be copied: the clause after a colon, or a word such as a path or a setting.
_FINAL_STOP = re.compile(r"""(?<=[\w'"\]])\.$""")
#: A command that ends a sentence. No text may follow it on its line, which is pasted whole.
_COMMAND = re.compile(r"ansible(-playbook)? -i .*\.$")
_VALUE = re.compile(r"[=/.]\S+$")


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
    """Break a line between clauses. A longer clause is left to the terminal. The width 0 means no limit."""
    indent = line[: len(line) - len(line.lstrip())]
    lines = []
    margin = ""
    start = 0
    clauses = list(_CLAUSE.finditer(line))
    for clause, following in zip(clauses, [*clauses[1:], None], strict=False):
        fits = following and len(margin) + following.end() - start <= width and not _COMMAND.match(clause[0])
        if following and (not width or fits):
            continue
        text = margin + line[start : clause.end()]
        may_be_copied = line.endswith(": ", 0, clause.start()) or _VALUE.search(clause[0])
        lines.append(_FINAL_STOP.sub("", text) if may_be_copied else text)
        if following:
            margin = indent + _CONTINUATION
            start = following.start()
    return lines or [line]
