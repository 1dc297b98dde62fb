# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import datetime
import random

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import points
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import Listed

START = datetime.datetime(2026, 1, 1, tzinfo=datetime.timezone.utc)
NOW = (START + datetime.timedelta(days=4)).timestamp()
RULES = ("keep_last", "keep_hourly", "keep_daily", "keep_weekly", "keep_monthly")


def point(hours, cluster="blue", *, complete=True):
    return Listed(f"{START + datetime.timedelta(hours=hours):%Y%m%dT%H%M%SZ}", cluster, complete, f"{cluster}{hours}")


def choose(wanted, *more, clusters=()):
    listed = [point(0), point(24), point(48), point(72, complete=False), point(9999), *more]
    return points.choose(points.newest_first(listed, NOW), wanted, clusters, NOW)


@pytest.mark.parametrize(
    ("wanted", "hours"),
    [
        ("latest", 48),
        (" 'Latest' ", 48),
        ("20260102T000000Z", 24),
        ("20260104t000000z", 72),
        ("2026-01-02T00:00Z", 24),
        ("2026-01-02 00:59 +01:00", 0),
        ("1h ago", 48),
        ("60h ago", 24),
        (START + datetime.timedelta(hours=30), 24),
    ],
)
def test_only_its_id_chooses_an_incomplete_point_or_one_from_the_future(wanted, hours):
    assert choose(wanted).snapshot == f"blue{hours}"


@pytest.mark.parametrize(
    ("wanted", "cause"),
    [
        ("20260102T000001Z", r"none with that ID.*20260104T000000Z \(incomplete\), 20260103T000000Z"),
        ("2025-12-31T23:59Z", "no complete one was made by then"),
        ("newest", "newest"),
    ],
)
def test_no_other_point_is_taken_instead(wanted, cause):
    with pytest.raises(Refused, match=cause):
        choose(wanted)


def test_the_swarm_is_never_guessed():
    red = point(50, "red")
    with pytest.raises(Refused, match=r"it can mean 2 swarms.*swarm_archive_cluster_id"):
        choose("latest", red)
    with pytest.raises(Refused, match="none is of swarm blue"):
        choose(red.id, red, clusters=["blue"])
    with pytest.raises(Refused, match="has no recovery points"):
        points.choose([], "latest", [])
    assert choose("latest", red, clusters=["blue"]) == point(48)
    assert choose(red.id, red) == red


def test_rules_add_up():
    listed = [point(hours) for hours in (0, 12, 24, 36, 48, 50, 52)]
    removed = points.superseded(listed, listed[-1], {"keep_last": 2, "keep_daily": 2})
    assert removed == [point(48), point(24), point(12), point(0)]


@pytest.mark.parametrize("seed", range(20))
def test_retention_after_each_backup(seed):
    """Compared with a repository to which only the complete points were written."""
    chance = random.Random(seed)
    rules = {name: chance.randint(1, 4) for name in chance.sample(RULES, chance.randint(1, 3))}
    untouchable = [point(1, "red"), point(2, "red", complete=False), point(10**5)]
    listed, flawless, hours, failure_rate = list(untouchable), [], 0, chance.choice([0.2, 0.8])
    for dummy in range(40):
        hours += chance.choice([0.25, 1, 7, 30, 400])
        new = point(hours, complete=chance.random() > failure_rate)
        listed.append(new)
        chance.shuffle(listed)
        assert points.superseded(listed, new, {}) == []
        removed = points.superseded(listed, new, rules)
        listed = [each for each in listed if each not in removed]
        if new.is_complete:
            gone = points.superseded([*flawless, new], new, rules)
            flawless = [each for each in (*flawless, new) if each not in gone]
        own = set(listed) - set(untouchable)
        assert {new, *untouchable} <= set(listed)
        assert {each for each in own if each.is_complete} == set(flawless)
        assert len(own) <= 2 * sum(rules.values())
        assert not new.is_complete or all(each.is_complete for each in own)


@pytest.mark.parametrize(
    ("identifier", "is_unused"),
    [(point(0).id, False), (point(99).id, True), (point(98).id, False), (point(75).id, True), ("", False)],
    ids=["kept", "removed", "still running", "abandoned", "foreign"],
)
def test_snapshots_go_with_their_point(identifier, is_unused):
    assert points.is_unused(identifier, {point(0).id}, {point(99).id}, point(100)) is is_unused
