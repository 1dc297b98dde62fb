# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import random
import re
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive import retention as module
from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import archive_name
from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import superseded_copies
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
        ({"keep_yearly": 3}, ["2026-02-28T02:00:00Z"]),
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


def test_other_swarms_and_other_files_are_left_alone() -> None:
    mine = [name("2026-01-01T00:00:00Z"), name("2026-01-02T00:00:00Z")]
    others = ["notes.txt", name("2026-01-01T00:00:00Z", "green")]
    assert module.superseded_copies(mine + others, mine[1], {"keep_last": 1}) == [mine[0]]


def test_plain_and_encrypted_archives_share_their_retention_and_two_forms_count_once() -> None:
    plain = [name(f"2026-01-0{day}T00:00:00Z") for day in (1, 2, 3)]
    encrypted = [name(f"2026-01-0{day}T00:00:00Z", suffix=".age") for day in (3, 4)]
    assert module.superseded_copies(plain + encrypted, encrypted[1], {"keep_last": 3}) == [plain[0]]
    assert set(module.superseded_copies(plain + encrypted, encrypted[1], {"keep_last": 1})) == {*plain, encrypted[0]}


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
        ({"keep_last": 7, "keep_daily": 0}, "last7"),
        ({"keep_last": 14}, "last14-only"),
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


def run(stored: dict[str, str], seconds: float, rules: dict[str, int], *, all_series: bool = False) -> list[str]:
    """Store an archive, and apply retention. Returns what was removed."""
    new = name(moment_text(seconds))
    stored[new] = module.series_of(rules)
    removed = module.plan_pruning(stored, new, rules, all_series=all_series).removed
    for path in removed:
        del stored[path]
    return removed


START = moment("2026-03-01T00:00:00Z")


def test_ten_days_of_the_manuals_two_schedules_keep_the_history_of_both() -> None:
    """docs/runbooks/schedule.md: every 15 minutes, beside a nightly backup that is hot as well."""
    stored: dict[str, str] = {}
    for quarter in range(10 * 96):
        run(stored, START + 900 * quarter, {"keep_last": 8, "keep_hourly": 24, "keep_daily": 7})
        if quarter % 96 == 8:
            run(stored, START + 900 * quarter + 300, {"keep_last": 14})
    expected = {f"2026-03-10T{hour}:{minute:02}:00Z" for hour in (22, 23) for minute in (0, 15, 30, 45)}
    expected |= {f"2026-03-10T{hour:02}:45:00Z" for hour in range(24)}
    expected |= {f"2026-03-{day:02}T23:45:00Z" for day in range(4, 11)}
    expected |= {f"2026-03-{day:02}T02:05:00Z" for day in range(1, 11)}
    assert set(stored) == set(map(name, expected))


def test_the_default_takes_nothing_from_an_explicit_rule_that_equals_the_former_default() -> None:
    stored = {name(moment_text(START - 86400 * age)): "last14" for age in range(1, 15)}
    weekly = [START + 7 * 86400 * week + 60 for week in range(30)]
    for day in range(30 * 7):
        run(stored, START + 86400 * day, module.rules_of("auto"))
        if day % 7 == 0:
            run(stored, weekly[day // 7], {"keep_last": 14})
    assert {name(moment_text(seconds)) for seconds in weekly[-14:]} <= stored.keys()
    assert "last14" not in stored.values()


@pytest.mark.parametrize(
    ("keep", "series", "left"),
    [(14, "last14", 14), (13, "last14", 21), ("auto", "last14", 14), ("auto", "last15", 21), ("auto", "all", 21)],
)
def test_only_the_former_default_is_inherited(keep: Any, series: str, left: int) -> None:
    stored = {name(moment_text(START + minute * 60)): series for minute in range(20)}
    run(stored, START + 3600, module.rules_of(keep))
    assert len(stored) == left


def kept_alone(times: list[float], rules: dict[str, int]) -> set[str]:
    """What restic forget documents for these rules: the newest of each of the last periods that have one."""
    kept = set() if rules else set(times)
    for rule, number in rules.items():
        length = {"keep_last": 1, "keep_hourly": 3600, "keep_daily": 86400}[rule]
        kept.update(sorted({seconds // length: seconds for seconds in times}.values())[-number:])
    return {name(moment_text(seconds)) for seconds in kept}


@pytest.mark.parametrize("seed", range(40))
def test_in_any_history_each_series_keeps_what_it_would_keep_alone(seed: int) -> None:
    chance = random.Random(seed)
    drawn = [
        {rule: chance.randint(1, 6) for rule in ("keep_last", "keep_hourly", "keep_daily") if chance.random() < 0.6}
        for dummy in range(chance.randint(1, 4))
    ]
    schedules = [rules for index, rules in enumerate(drawn) if rules not in drawn[:index]]
    released = [START - 40_000 * age for age in range(chance.randint(0, 8), 0, -1)]
    stored = {name(moment_text(seconds)): module.UNRECORDED for seconds in released}
    unrecorded, history, now = set(stored), [[] for dummy in schedules], START
    for dummy in range(60):
        now += chance.choice((1, 900, 3600, 30_000, 200_000))
        (index,) = chance.choices(range(len(schedules)), (20, 5, 2, 1)[: len(schedules)])
        history[index].append(now)
        if unrecorded.intersection(run(stored, now, schedules[index])):
            # Only the one series that there has ever been removes them, and only if it would have kept them all.
            assert sum(map(bool, history)) == 1
            assert kept_alone(released, schedules[index]) == unrecorded
            assert set(stored) == kept_alone(released + history[index], schedules[index])
        assert set(stored) - unrecorded == set().union(*map(kept_alone, history, schedules))
    run(stored, now + 1, {"keep_last": 1}, all_series=True)
    assert list(stored) == [name(moment_text(now + 1))]


def test_other_swarms_and_clocks_that_were_ahead_do_not_prevent_adoption() -> None:
    stored = {name(day): module.UNRECORDED for day in (*DAYS[:2], DAYS[-1])}
    stored[name(DAYS[0], "green")] = "daily7"
    assert run(stored, moment(DAYS[2]), {"keep_last": 2}) == [name(DAYS[0])]


def test_the_new_copy_is_not_superseded_by_another_of_the_same_second():
    new, other = (archive_name(cluster="a" * 25, node=letter * 25, created="2026-01-01T00:00:00Z") for letter in "bc")
    assert superseded_copies([new, other], other, {"keep_last": 1}) == [new]
    assert superseded_copies([new, other], new, {"keep_last": 1}) == []
