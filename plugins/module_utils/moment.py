# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times as facts, manifests and escrows have them, C(2026-01-31T02:03:04Z), and durations for people."""

from __future__ import annotations

import calendar
import re
import time

_FORM = "%Y-%m-%dT%H:%M:%SZ"
#: As people write them: with a zone, or how long ago.
_GIVEN = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?\s*(?:Z|UTC|([+-])(\d\d):?(\d\d))")
_AGO = re.compile(r"(\d{1,6})\s*([mhd])")
_SECONDS = {"m": 60, "h": 3600, "d": 86400}
#: Seconds by which the clocks of two hosts may differ without a word.
_CLOCKS_DIFFER = 600


def moment(text: str) -> float:
    """Seconds since 1970 of a time in this form. Raises ValueError when it has another one."""
    return calendar.timegm(time.strptime(text, _FORM))


def days_since(text: str, now: float | None = None) -> float:
    """Days since a time in this form. Raises ValueError when it has another one.

    Args:
        text: The time.
        now: Seconds since 1970; the current time by default.
    """
    return ((time.time() if now is None else now) - moment(text)) / 86400


def moment_text(seconds: float | None = None) -> str:
    """A time in this form, by its seconds since 1970; by default the current one."""
    return time.strftime(_FORM, time.gmtime(seconds))


def moment_given(text: str, now: float | None = None) -> str:
    """A time in this form, by what somebody has written: C(2026-01-31 03:03 +01:00), or C(90m), C(12h), C(7d) ago.

    Raises ValueError when it is neither, or has no zone.
    """
    ago = _AGO.fullmatch(text.strip())
    if ago:
        return moment_text((time.time() if now is None else now) - int(ago[1]) * _SECONDS[ago[2]])
    given = _GIVEN.fullmatch(text.strip())
    if given is None:
        raise ValueError(f"{text!r} is no time with a zone")
    day, minute, second, sign, hours, minutes = given.groups()
    ahead = int(hours or 0) * 3600 + int(minutes or 0) * 60
    return moment_text(moment(f"{day}T{minute}{second or ':00'}Z") + (ahead if sign == "-" else -ahead))


def has_come(text: str, now: float | None = None) -> bool:
    """Whether a time in this form has come, by default until now. One that has not is of a clock which was ahead."""
    return text <= moment_text((time.time() if now is None else now) + _CLOCKS_DIFFER)
