# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse and format the UTC timestamps of facts, manifests and escrows, such as `2026-01-31T02:03:04Z`."""

from __future__ import annotations

import calendar
import re
import time

_FORM = "%Y-%m-%dT%H:%M:%SZ"
#: Seconds by which the clocks of two hosts may differ without a word.
_CLOCKS_DIFFER = 600


def moment(text: str) -> float:
    """Convert a timestamp to Unix time. Raises ValueError for any other format."""
    return calendar.timegm(time.strptime(text, _FORM))


def days_since(text: str, now: float | None = None) -> float:
    """The days since a timestamp. Raises ValueError for any other format.

    Args:
        text: The time.
        now: Seconds since 1970; the current time by default.
    """
    return ((time.time() if now is None else now) - moment(text)) / 86400


def moment_text(seconds: float | None = None) -> str:
    """Format a Unix time, by default the current time, as a timestamp."""
    return time.strftime(_FORM, time.gmtime(seconds))


def is_past(text: str, now: float | None = None) -> bool:
    """Whether a timestamp is not after `now`, allowing for clock skew.

    A later timestamp comes from a clock that was ahead.
    """
    return text <= moment_text((time.time() if now is None else now) + _CLOCKS_DIFFER)


def has_expired(not_after: str | None, now: float) -> bool:
    """Whether a certificate with this expiry time has expired at the Unix time `now`. False if the expiry is unknown."""
    if not not_after:
        return False
    return moment(not_after) <= now


def seconds_of(timestamp: str) -> float:
    """Convert an Engine API timestamp to Unix time; 0 if it is invalid.

    Timestamps of local networks use the engine's time zone.
    """
    match = re.fullmatch(r"([^.]{19})(\.\d+)?(?:Z|([+-])(\d\d):(\d\d))", timestamp)
    if match is None:
        return 0.0
    offset = int(f"{match[3]}1") * (int(match[4]) * 3600 + int(match[5]) * 60) if match[3] else 0
    return moment(f"{match[1]}Z") + float(match[2] or 0) - offset


def age_text(seconds: float) -> str:
    """An age in its largest unit that gives at least 2."""
    for unit, length in (("days", 86400), ("hours", 3600), ("minutes", 60)):
        if seconds >= 2 * length:
            return f"{int(seconds // length)} {unit}"
    return "less than 2 minutes"
