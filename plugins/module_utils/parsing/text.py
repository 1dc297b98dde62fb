# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove what editors, terminals and the clipboard add around a value."""

from __future__ import annotations

import json

#: The byte order mark and the zero-width space, which str.strip() keeps.
_INVISIBLE = dict.fromkeys((0xFEFF, 0x200B))


def trimmed(value: object) -> str:
    """Convert a value to a string without surrounding white space and invisible characters. None becomes empty."""
    return "" if value is None else str(value).translate(_INVISIBLE).strip()


def unquoted(value: object) -> str:
    """Trim a value, and remove one pair of surrounding quotes."""
    text = trimmed(value)
    if len(text) > 1 and text[0] in "'\"" and text.find(text[0], 1) == len(text) - 1:
        return text[1:-1].strip()
    return text


def saved_text(content: bytes) -> str:
    """Decode a file with a key or a password, in the Unicode encoding of any editor, and strip white space.

    Raises UnicodeDecodeError.
    """
    return content.decode(json.detect_encoding(content)).replace("\r\n", "\n").strip()


def saved_lines(content: bytes) -> str:
    """Decode a key of several lines. Each loses the blanks that pasting has added, and ends with a line break."""
    return "".join(f"{trimmed(line)}\n" for line in saved_text(content).splitlines())
