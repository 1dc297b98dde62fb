# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse a list, given as a YAML list or as the string that `-e` and INI inventories make of it."""

from __future__ import annotations

import ast
import collections.abc
import contextlib
import json
import re
import typing as t

from .text import trimmed, unquoted

#: With further brackets inside, it is a pattern such as `[ab]-[12]` and no list.
_BRACKETED = re.compile(r"\[([^\[\]]*)\]")


def parse_list(value: object, *, names: bool = False) -> list[t.Any]:
    """Return the items of a list, of `a, b`, `[a, b]`, JSON, one item per line, or of a single value.

    Strings are trimmed, and empty ones dropped. Other items, such as dictionaries, are kept as they are. Blanks inside an item
    survive, and so do commas inside an item of a real list.

    Args:
        value: What the user gave. None is the empty list.
        names: The items cannot contain blanks or commas (hosts, services), so these always separate items.
    """
    parsed: list[t.Any] = []
    for item in _items(value):
        if not isinstance(item, str):
            parsed.append(item)
        elif names:
            parsed.extend(unquoted(name) for name in re.split(r"[ \t\xa0,]+", item))
        else:
            parsed.append(trimmed(item))
    return [item for item in parsed if item is not None and item != ""]


def _items(value: object) -> list[t.Any]:
    if isinstance(value, str):
        return _split(trimmed(value))
    if isinstance(value, (collections.abc.Sequence, collections.abc.Set)):
        return list(value)
    return [value]


def _split(text: str) -> list[t.Any]:
    if text.startswith(("[", "{")):
        for load in (json.loads, ast.literal_eval):
            with contextlib.suppress(ValueError, SyntaxError, TypeError, RecursionError, MemoryError):
                return _items(load(text))
    bracketed = _BRACKETED.fullmatch(text)
    return [unquoted(item) for item in re.split(r"[,\n]", bracketed[1] if bracketed else unquoted(text))]
