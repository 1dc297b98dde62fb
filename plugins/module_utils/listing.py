# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the items of a list in a message, without letting a long one flood it."""

from __future__ import annotations

import typing as t


def abridged(items: t.Iterable[str], most: int = 5, separator: str = ", ") -> str:
    """The first `most` items, and the number of the others."""
    texts = list(items)
    more = f" and {len(texts) - most} more" if len(texts) > most else ""
    return separator.join(texts[:most]) + more


def counted(number: int, noun: str) -> str:
    """A number with a noun whose plural is regular."""
    return f"{number} {noun}{'' if number == 1 else 's'}"
