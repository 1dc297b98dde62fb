# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.moment import (
    days_since,
    moment,
    moment_text,
    nanoseconds_of,
    seconds_of,
)


@pytest.mark.parametrize(
    ("seconds", "text"),
    [(0, "1970-01-01T00:00:00Z"), (1769824984, "2026-01-31T02:03:04Z"), (1709164800, "2024-02-29T00:00:00Z")],
)
def test_a_time_and_its_text(seconds: int, text: str) -> None:
    assert moment(text) == seconds
    assert moment_text(seconds) == text
    assert days_since(text, seconds + 43200) == 0.5


def test_the_current_time() -> None:
    assert abs(moment(moment_text()) - time.time()) < 5


@pytest.mark.parametrize("text", ["", "2026-01-31", "2026-01-31T02:03:04+00:00", "2026-02-30T00:00:00Z"])
def test_another_form_is_an_error(text: str) -> None:
    with pytest.raises(ValueError):
        moment(text)


#: The expected values are those of GNU date: date -d TEXT +%s%N.
@pytest.mark.parametrize(
    ("text", "nanoseconds"),
    [
        ("2026-01-31T02:03:04Z", 1769824984_000000000),
        ("2026-01-31T02:03:04.123456789Z", 1769824984_123456789),
        ("2026-01-31T07:33:04.5+05:30", 1769824984_500000000),
        ("2026-01-30T22:33:04.01-03:30", 1769824984_010000000),
        ("0001-01-01T00:00:00Z", -62135596800_000000000),
    ],
)
def test_timestamps_of_the_engine_and_of_restic(text: str, nanoseconds: int) -> None:
    assert nanoseconds_of(text) == nanoseconds
    assert seconds_of(text) == pytest.approx(nanoseconds / 1e9, abs=1e-6, rel=0)


def test_the_year_zero_of_restic_is_long_ago() -> None:
    assert nanoseconds_of("0000-06-01T00:00:00+00:53") < nanoseconds_of("0002-01-01T00:00:00Z")


@pytest.mark.parametrize("text", ["", "2026-01-31T02:03:04", "2026-02-30T00:00:00Z", "the day before todayZ"])
def test_an_invalid_timestamp(text: str) -> None:
    assert seconds_of(text) == 0
    with pytest.raises(ValueError):
        nanoseconds_of(text)
