# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse and format the UTC timestamps of facts, manifests and escrows, such as `2026-01-31T02:03:04Z`."""

from __future__ import annotations

import calendar
import datetime
import functools
import re
import time

_FORM = "%Y-%m-%dT%H:%M:%SZ"
#: fromisoformat() drops nanoseconds, and on Python 3.9 takes neither them nor `Z`.
_RFC_3339 = re.compile(r"([^.]{19})(?:\.(\d{1,9})\d*)?(Z|[+-]\d\d:\d\d)")
#: Seconds by which the clocks of two hosts may differ without a word.
_CLOCKS_DIFFER = 600


def moment(text: str) -> float:
    """Convert a timestamp to Unix time. Raises ValueError for any other format."""
    return calendar.timegm(time.strptime(text, _FORM))


def days_since(text: str, now: float | None = None) -> float:
    """Return the days since a timestamp. Raises ValueError for any other format.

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


def nanoseconds_of(timestamp: str) -> int:
    """Convert a timestamp of the engine or of restic (RFC 3339, in any zone) to Unix time. Raises ValueError."""
    match = _RFC_3339.fullmatch(timestamp)
    if match is None:
        raise ValueError(f"{timestamp!r} is not a timestamp")
    whole, fraction, zone = match.groups("")
    return _whole_seconds(whole, zone) * 10**9 + int(fraction.ljust(9, "0"))


@functools.lru_cache(maxsize=1024)
def _whole_seconds(whole: str, zone: str) -> int:
    if whole.startswith("0000"):  # restic replaces a year before 0 by 0, which Python lacks
        whole = "0001-01-01T00:00:00"
    return int(datetime.datetime.fromisoformat(whole + zone.replace("Z", "+00:00")).timestamp())


def seconds_of(timestamp: str) -> float:
    """Convert an RFC 3339 timestamp to Unix time in seconds; 0 if it is invalid."""
    try:
        return nanoseconds_of(timestamp) / 10**9
    except ValueError:
        return 0.0


def age_text(seconds: float) -> str:
    """Format an age in its largest unit that gives at least 2."""
    for unit, length in (("days", 86400), ("hours", 3600), ("minutes", 60)):
        if seconds >= 2 * length:
            return f"{int(seconds // length)} {unit}"
    return "less than 2 minutes"
