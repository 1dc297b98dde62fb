# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import random
import re
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive import retention as module
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment, moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.destinations import without_credentials


def name(created: str, cluster: str = "blue", suffix: str = "") -> str:
    return f"swarm_{cluster}_m1_{re.sub('[-:]', '', created)}.tar.gz{suffix}"


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("rest:https://me:hush@store:8000/a", "rest:https://me:***@store:8000/a"),
        ("open https://:hush@a/ and b", "open https://:***@a/ and b"),
        ("sftp:me@store:/a", "sftp:me@store:/a"),
        ("s3:https://store:9000/bucket", "s3:https://store:9000/bucket"),
    ],
)
def test_passwords_in_addresses_are_not_shown(text: str, shown: str) -> None:
    assert without_credentials(text) == shown


# Which copies stay


def test_names_of_archives_newest_first() -> None:
    old, new, other = name("2026-01-01T00:00:00Z"), name("2026-03-01T00:00:00Z", "a"), name("2026-02-01T00:00:00Z", "z")
    listed = [f"/srv/{old}", "/srv/notes.txt", f"/srv/{new}.age", f"/srv/{other}", f"/srv/{old}.partial"]
    assert module.archive_copies(listed, now=moment("2026-04-01T00:00:00Z")) == [
        f"/srv/{new}.age",
        f"/srv/{other}",
        f"/srv/{old}",
    ]


def test_a_name_of_a_clock_that_was_ahead_is_not_the_newest() -> None:
    names = [name(f"2026-0{month}-01T00:00:00Z") for month in (1, 2, 3)]
    assert module.archive_copies(names, now=moment("2026-02-01T00:00:00Z")) == [names[1], names[0], names[2]]


DAYS = [f"2026-{month:02}-{day:02}T02:00:00Z" for month in (1, 2) for day in range(1, 29)]


@pytest.mark.parametrize(
    ("keep", "kept"),
    [
        ({}, DAYS),
        ({"keep_last": 0}, DAYS),
        ({"keep_last": 1}, DAYS[-1:]),
        ({"keep_last": "3"}, DAYS[-3:]),
        ({"keep_hourly": 2}, DAYS[-2:]),
        ({"keep_daily": 2, "keep_last": 1}, DAYS[-2:]),
        # 2026-02-28 is a Saturday; the weeks before end on the Sundays
        ({"keep_weekly": 3}, ["2026-02-15T02:00:00Z", "2026-02-22T02:00:00Z", "2026-02-28T02:00:00Z"]),
        ({"keep_monthly": 12}, ["2026-01-28T02:00:00Z", "2026-02-28T02:00:00Z"]),
        ({"keep_monthly": 2, "keep_daily": 2}, ["2026-01-28T02:00:00Z", *DAYS[-2:]]),
        ({"keep_daily": 1000}, DAYS),
    ],
)
def test_what_is_kept(keep: dict[str, Any], kept: list[str]) -> None:
    names = [name(day) for day in DAYS]
    superseded = module.superseded_copies(random.sample(names, len(names)), names[-1], keep)
    assert superseded == [name(day) for day in reversed(DAYS) if day not in kept]


def test_the_newest_of_an_hour_and_of_a_week_at_the_turn_of_the_year() -> None:
    moments = [moment("2026-12-31T23:10:00Z") + 1200 * number for number in range(4)]  # 23:10 23:30 23:50 00:10
    names = [name(moment_text(seconds)) for seconds in moments]
    assert module.superseded_copies(names, names[-1], {"keep_hourly": 5}) == [names[1], names[0]]
    assert module.superseded_copies(names, names[-1], {"keep_weekly": 5}) == [names[2], names[1], names[0]]
    assert module.superseded_copies(names, names[-1], {"keep_monthly": 5}) == [names[1], names[0]]


def test_other_swarms_other_files_and_the_other_form_are_left_alone() -> None:
    mine = [name("2026-01-01T00:00:00Z"), name("2026-01-02T00:00:00Z")]
    others = ["notes.txt", name("2026-01-01T00:00:00Z", "green"), name("2026-01-01T00:00:00Z", suffix=".age")]
    assert module.superseded_copies(mine + others, mine[1], {"keep_last": 1}) == [mine[0]]


def test_a_backup_takes_a_number_or_rules() -> None:
    assert module.rules_of(None) == {}
    assert module.rules_of(14) == module.rules_of("14") == {"keep_last": 14}
    assert module.rules_of({"keep_hourly": "24", "keep_daily": 0}) == {"keep_hourly": 24}


@pytest.mark.parametrize(
    ("keep", "cause"),
    [
        ({"hourly": 1}, "there is no rule hourly. Use keep_last, keep_hourly"),
        ({}, "keep is {}, but the new archive must be kept"),
        (-1, "keep_last is -1"),
    ],
)
def test_a_backup_refuses_other_rules(keep: Any, cause: str) -> None:
    with pytest.raises(Refused) as caught:
        module.rules_of(keep)
    assert cause in str(caught.value)


def test_copies_of_a_clock_that_was_ahead_stay_and_do_not_count() -> None:
    names = [name(f"2026-01-0{day}T00:00:00Z") for day in (1, 2, 3, 4)]
    assert module.superseded_copies(names, f"/tmp/{names[1]}", {"keep_last": 2}) == []
    assert module.superseded_copies(names, f"/tmp/{names[1]}", {"keep_daily": 1}) == [names[0]]


# Series


@pytest.mark.parametrize(
    ("rules", "series"),
    [
        ({}, "all"),
        ({"keep_last": 14, "keep_daily": 0}, "last14"),
        ({"keep_daily": 7, "keep_last": 8, "keep_hourly": 24}, "last8-hourly24-daily7"),
        ({"keep_monthly": 12, "keep_weekly": 4}, "weekly4-monthly12"),
    ],
)
def test_equal_rules_have_one_name(rules: dict[str, int], series: str) -> None:
    assert module.series_of(rules) == series


@pytest.mark.parametrize(
    ("rules", "has_other_series", "adopts"),
    [
        ({"keep_last": 3}, False, True),
        ({"keep_last": 3}, True, False),
        ({"keep_last": 2}, False, False),
        ({"keep_last": 1, "keep_monthly": 2}, False, False),
        ({"keep_last": 2, "keep_monthly": 2}, False, True),
    ],
)
def test_a_run_adopts_only_what_its_rules_would_have_kept(rules, has_other_series, adopts) -> None:
    oldest_first = {day: day for day in (DAYS[0], DAYS[-2], DAYS[-1])}
    assert module.adopts_unrecorded(rules, oldest_first, has_other_series) is adopts
