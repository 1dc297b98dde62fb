# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse a point in time: a timestamp with a zone, or a duration before now."""

from __future__ import annotations

import datetime
import re
import time

from ..errors import Refused
from ..moment import moment_text
from .text import unquoted

_EXAMPLES = "Use a form such as 2026-01-31T14:03Z, '2026-01-31 15:03 +01:00' or '2h ago'"
_QUOTES = (
    "-e truncates a value at the first space unless it has inner quotes, as in -e \"NAME='2026-01-31 15:03 +01:00'\""
)

_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_UNITS = {
    **dict.fromkeys(("s", "sec", "secs", "second", "seconds"), 1),
    **dict.fromkeys(("m", "min", "mins", "minute", "minutes"), 60),
    **dict.fromkeys(("h", "hr", "hrs", "hour", "hours"), 3600),
    **dict.fromkeys(("d", "day", "days"), 86400),
    **dict.fromkeys(("w", "week", "weeks"), 7 * 86400),
}
#: Hours ahead of UTC, for abbreviations that have one meaning in the tz database. CST, CDT, IST and PST have several.
_ZONES = {
    **{"z": 0, "utc": 0, "gmt": 0},
    **{"wet": 0, "west": 1, "bst": 1, "cet": 1, "cest": 2, "eet": 2, "eest": 3, "msk": 3},
    **{"wat": 1, "cat": 2, "sast": 2, "eat": 3, "pkt": 5, "wib": 7, "hkt": 8, "jst": 9, "kst": 9},
    **{"awst": 8, "aest": 10, "aedt": 11, "nzst": 12, "nzdt": 13},
    **{"est": -5, "edt": -4, "mst": -7, "mdt": -6, "pdt": -7, "akst": -9, "akdt": -8, "hst": -10},
}

# All patterns are for lower case and single blanks.
_WEEKDAY = r"(?:(?:mon|tue|wed|thu|fri|sat|sun),? ?)?"
_MONTH = f"(?P<month>{'|'.join(_MONTHS)})"
_DATE = r"(?P<year>\d{4})[-/](?P<month>\d\d?)[-/](?P<day>\d\d?)"
_CLOCK = r"(?P<hour>\d\d?):(?P<minute>\d\d)(?::(?P<second>\d\d)(?:[.,]\d+)?)?(?: ?(?P<half>[ap]m)\b)?"
_ZONE = r" ?(?P<zone>[a-z+-].*?)?"
_TIMESTAMPS = (
    # RFC 3339, Go and systemd
    rf"{_WEEKDAY}{_DATE}[t ]{_CLOCK}{_ZONE}",
    # the names of archives
    rf"(?P<year>\d{{4}})(?P<month>\d\d)(?P<day>\d\d)t(?P<hour>\d\d)(?P<minute>\d\d)(?P<second>\d\d)?{_ZONE}",
    # date, and journalctl, which omits the year
    rf"{_WEEKDAY}{_MONTH} (?P<day>\d\d?) {_CLOCK}{_ZONE}(?: (?P<year>\d{{4}}))?",
    # date -R
    rf"{_WEEKDAY}(?P<day>\d\d?) {_MONTH} (?P<year>\d{{4}}) {_CLOCK}{_ZONE}",
)
#: Go prints the name of the zone after its offset.
_OFFSET = re.compile(r"(?:utc|gmt)?([+-])(\d\d?)(?::?(\d\d))?(?: (?:[a-z]+|[+-]\d+))?")
_AMOUNT = r"(\d{1,9}(?:\.\d+)?) ?([a-z]+)"
_DURATION = re.compile(rf"-?(?:{_AMOUNT} ?)+(?: ago)?")
#: Without the @, only ten digits are taken for seconds since 1970: that covers the years 2001 to 2286.
_UNIX_TIME = re.compile(r"(?:@(\d{1,10})|(\d{10}))(?:\.\d+)?")


def parse_time(value: object, now: float | None = None) -> str:
    """Return a time as `2026-01-31T02:03:04Z`. Fractions of a second are dropped. roles/swarm/README.md lists the forms.

    Args:
        value: A string, or the datetime that YAML makes of a timestamp.
        now: Seconds since 1970; the current time by default.

    Raises:
        Refused: It is ambiguous, impossible or no time.
    """
    given = " ".join(unquoted(value).split())
    try:
        seconds = _seconds(given, time.time() if now is None else now)
        if seconds < 0:
            raise ValueError("it is before 1970")
    except ValueError as error:
        raise Refused(f"parse the time {given!r}", str(error), _EXAMPLES) from None
    return moment_text(seconds)


def is_relative(value: object) -> bool:
    """Whether a time counts back from now, such as `2h`."""
    return bool(_DURATION.fullmatch(" ".join(unquoted(value).lower().split())))


def _seconds(given: str, now: float) -> float:
    """Convert a time to seconds since 1970. Raises ValueError with the cause."""
    text = given.lower()
    if text == "now":
        return now
    unix_time = _UNIX_TIME.fullmatch(text)
    if unix_time:
        return int(unix_time[1] or unix_time[2])
    for pattern in _TIMESTAMPS:
        timestamp = re.fullmatch(pattern, text)
        if timestamp:
            return _timestamp(timestamp.groupdict(""))
    if _DURATION.fullmatch(text):
        if re.fullmatch(r"-?[\d.]+ ?M(?i: ago)?", given):
            raise ValueError("M can mean minutes or months")
        return now - _duration(text)
    if text in ("today", "yesterday") or re.fullmatch(r"\d{8}", text):
        raise ValueError("it names a day, but no time of day and no time zone")
    if text and re.fullmatch(rf"{_WEEKDAY}(?:{_DATE})?", text):
        raise ValueError(f"it has no time of day and no time zone; {_QUOTES}")
    if text.isdecimal():
        raise ValueError(f"the number has no unit; {_QUOTES}")
    if re.fullmatch(_CLOCK + _ZONE, text):
        raise ValueError("it has no date")
    raise ValueError("the format is unknown")


def _duration(text: str) -> float:
    seconds = 0.0
    for amount, unit in re.findall(_AMOUNT, text):
        if unit not in _UNITS:
            raise ValueError(f"the unit {unit!r} is not one of s, m, h, d and w")
        seconds += float(amount) * _UNITS[unit]
    return seconds


def _timestamp(parts: dict[str, str]) -> float:
    missing = [name for part, name in (("year", "year"), ("zone", "time zone")) if not parts[part]]
    if missing:
        raise ValueError(f"it has no {' and no '.join(missing)}")
    month = _MONTHS.index(parts["month"]) + 1 if parts["month"] in _MONTHS else int(parts["month"])
    hour = int(parts["hour"])
    if parts.get("half"):
        if not 1 <= hour <= 12:
            raise ValueError("with AM or PM, hour must be in 1..12")
        hour = hour % 12 + (12 if parts["half"] == "pm" else 0)
    year, day, minute, second = (int(parts[name] or 0) for name in ("year", "day", "minute", "second"))
    zone = datetime.timezone(_offset(parts["zone"]))
    return datetime.datetime(year, month, day, hour, minute, second, tzinfo=zone).timestamp()


def _offset(zone: str) -> datetime.timedelta:
    if zone in _ZONES:
        return datetime.timedelta(hours=_ZONES[zone])
    match = _OFFSET.fullmatch(zone)
    if match is None:
        raise ValueError(f"the time zone {zone.upper()} is ambiguous or unknown")
    hours = int(match[2])
    minutes = int(match[3] or 0)
    if hours > 14 or minutes > 59:
        raise ValueError(f"no time zone has the offset {zone}")
    offset = datetime.timedelta(hours=hours, minutes=minutes)
    return -offset if match[1] == "-" else offset
