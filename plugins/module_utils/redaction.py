# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove secrets and line breaks from the error of another program, before it is quoted."""

from __future__ import annotations

import re
import typing as t

_MASK = "********"
#: Shorter values, such as `true` or `node`, occur in messages by chance.
_SHORTEST_VALUE = 8
_CREDENTIALS = re.compile(
    r"""
      (?P<token>SWM(?:TKN|KEY)-)[\w+/=-]+
    | (?P<url>://)[^/\s]+(?=@)
    | (?P<option>(?:pass|pwd|secret|token|key|credential)\w*=)[^\s,]+
    | (?P<variable>invalid\ environment\ variable:\ ).*
    """,
    re.IGNORECASE | re.VERBOSE,
)


def redacted(message: str, values: t.Iterable[str] = ()) -> str:
    """Return a message as one line, without credentials and without the given secret values.

    The engine quotes mount options, URLs and environment variables in its errors.
    """
    for value in sorted(values, key=len, reverse=True):
        if len(value) >= _SHORTEST_VALUE:
            message = message.replace(value, _MASK)
    return _CREDENTIALS.sub(lambda found: found[found.lastgroup or 0] + _MASK, one_line(message))


def end_of(message: str, length: int) -> str:
    """Return the last characters of a long message, after three dots."""
    return message if len(message) <= length else "..." + message[-length:]


def one_line(message: str) -> str:
    """Replace each line break or tab, with the blanks around it, by one blank. Other blanks stay."""
    return " ".join(filter(None, (piece.strip() for piece in re.split(r"[^\S ]", message))))
