# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A year with a backup before each of up to 30 deployments a day, under the default retention.

The oracle knows only the promise of the manual: the last 14 backups, and the newest of each of the last 14 days, 8 weeks
and 12 months that have one. The year begins with backups that release 1.5.0 has stored under its default.
"""

from __future__ import annotations

import datetime
import random
from pathlib import Path
from unittest import mock

import pytest
import yaml
from years.repositories import MAIN, SECONDARY, TwoRepositories
from years.shortcuts import quick_backups
from years.site import Site

from ansible_collections.quorate.swarm.plugins.module_utils.archive import retention
from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import archive_name
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.copies import place_options
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import catalog

pytestmark = pytest.mark.slow

ROLE_DEFAULTS = yaml.safe_load((Path(__file__).parents[2] / "roles/backup/defaults/main.yml").read_text())
UPGRADE = datetime.datetime(2019, 12, 20, 2, tzinfo=datetime.UTC)
BEFORE_UPGRADE = [UPGRADE - datetime.timedelta(days=age) for age in range(14, 0, -1)]
#: The seed, and the share of the days with deployments.
YEARS = [(0, 0.1), *(pytest.param(seed, 1, marks=pytest.mark.thorough) for seed in (1, 2))]


def days_of_backups(seed, busy_share):
    """The times of each day's backups: one at night, and one before each deployment."""
    chance = random.Random(seed)
    for day in range(380):
        night = UPGRADE + datetime.timedelta(days=day)
        deployments = chance.choice([30, chance.randint(1, 30)]) if chance.random() < busy_share else 0
        minutes = sorted(chance.sample(range(1, 22 * 60), deployments))
        yield [night + datetime.timedelta(minutes=minute) for minute in (0, *minutes)]


def promised(times):
    """The backups that must be there, of all that were made, oldest first."""
    days = {time.date(): time for time in times}
    weeks = {day - datetime.timedelta(days=day.weekday()): time for day, time in days.items()}
    months = {day.replace(day=1): time for day, time in days.items()}
    return {*times[-14:], *list(days.values())[-14:], *list(weeks.values())[-8:], *list(months.values())[-12:]}


def name_of(time):
    return archive_name(cluster="blue", node="m1", created=f"{time:%Y-%m-%dT%H:%M:%SZ}")


@pytest.mark.parametrize(("seed", "busy_share"), YEARS)
@pytest.mark.parametrize("place", ["manager", "destination"])
def test_archives_keep_the_promised_history_and_no_more(place, seed, busy_share):
    if place == "manager":
        rules = retention.rules_of(ROLE_DEFAULTS["backup_keep"])
    else:
        rules = retention.keep_rules(place_options("/srv/swarm-backups"))
    made = list(BEFORE_UPGRADE)
    stored = {name_of(time): "last14" for time in made}
    for times in days_of_backups(seed, busy_share):
        for name in map(name_of, times):
            stored[name] = retention.series_of(rules)
            for removed in retention.plan_pruning(stored, name, rules, all_series=False).removed:
                del stored[removed]
        made += times
        assert stored.keys() == set(map(name_of, promised(made)))


@pytest.mark.parametrize(("seed", "busy_share"), YEARS)
def test_both_repositories_keep_the_promised_history_and_no_more(tmp_path, seed, busy_share):
    site = Site(seed, pace=0)
    site.live_a_day()

    def back_up(time):
        site.now = time
        point = backups.run_backup()[0]
        assert point.is_complete and not backups.run_copy(point).problems

    with quick_backups(site, tmp_path, TwoRepositories) as backups:
        backups.rules = {MAIN: {"keep_last": 14}, SECONDARY: {"keep_last": 14}}
        with mock.patch.object(catalog, "series_of", lambda rules: "last14"):
            for time in BEFORE_UPGRADE:
                back_up(time)
        backups.rules = dict.fromkeys((MAIN, SECONDARY), Repository.parse(str(tmp_path)).keep)
        made = list(BEFORE_UPGRADE)
        for times in days_of_backups(seed, busy_share):
            for time in times:
                back_up(time)
            made += times
            expected = {f"{time:%Y%m%dT%H%M%SZ}" for time in promised(made)}
            for repository in (MAIN, SECONDARY):
                assert {copy.point for copy in backups.held(repository)} == expected
