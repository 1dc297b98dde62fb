# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format lists and quantities for messages."""

from __future__ import annotations

import typing as t

from . import say


def abridged(items: t.Iterable[str], most: int = 5, separator: str = ", ") -> str:
    """List the first `most` items, and count the others."""
    texts = list(items)
    more = f" and {len(texts) - most} more" if len(texts) > most else ""
    return say.join(separator, texts[:most]) + more


def counted(number: int, noun: str) -> str:
    """Format a number with a noun whose plural is regular."""
    return f"{number} {noun}{'' if number == 1 else 's'}"


def size_text(size: int) -> str:
    """Format bytes with a decimal unit, such as `1.2 MB`."""
    for unit, factor in (("TB", 10**12), ("GB", 10**9), ("MB", 10**6)):
        if size >= factor:
            return f"{size / factor:.1f} {unit}"
    return f"{size / 1000:.0f} kB" if size >= 1000 else f"{size} B"


def mebibytes_text(size: float) -> str:
    """Format bytes as whole MiB, rounded down, for comparison with a limit that is defined in that unit."""
    return f"{int(size) >> 20} MiB"


def duration_text(seconds: float) -> str:
    """Format an estimated duration."""
    if seconds < 100:
        return f"{seconds:.0f} s"
    return f"{seconds / 60:.0f} min" if seconds < 6000 else f"{seconds / 3600:.1f} h"
