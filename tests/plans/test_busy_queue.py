# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the recovery points that a busy queue costs. -s prints the figures of docs/reference/rules.md."""

from __future__ import annotations

import dataclasses
import datetime
import random

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.kept_dates import with_expiry
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Review
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.review import reviewed
from ansible_collections.quorate.swarm.tests.unit.data_history import START, History

MB = 10**6
KEEP_LAST = 14


def queue_sizes(seed, count):
    """Between two backups, the queue either halves or grows by 1 to 100 MB, with equal chances."""
    chance = random.Random(seed)
    size = 100 * MB
    for dummy in range(count):
        size = chance.choice([size // 2, size + chance.randint(MB, 100 * MB)])
        yield size


def swarm_with_queue(staging):
    swarm = History(staging)
    swarm.run("queue", "w1")
    return swarm


def extra_points(staging, sizes, hours):
    """Yield the number of kept points beyond the rules after each backup. Only the review of each backup runs."""
    template = swarm_with_queue(staging).back_up().point
    review = Review()
    ids = []
    for number, size in enumerate(sizes, 1):
        ids.append(f"{START + datetime.timedelta(hours=number * hours):%Y%m%dT%H%M%SZ}")
        point = dataclasses.replace(template, id=ids[-1], copies=[dataclasses.replace(template.copies[0], size=size)])
        review = with_expiry(reviewed(review, point), point.id, template.review.days)
        yield len(review.kept_points.difference(ids[-KEEP_LAST:]))


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("hours", [24, pytest.param(1, marks=pytest.mark.thorough)])
def test_a_year_costs_fewer_than_60_points(tmp_path, hours, seed):
    counts = list(extra_points(tmp_path, queue_sizes(seed, 365 * 24 // hours), hours))
    print(f"every {hours} h: {counts[-1]} points after a year, at most {max(counts)}")
    assert 0 < counts[-1] < 60


def test_whole_backups_leave_the_same_number(tmp_path):
    swarm = swarm_with_queue(tmp_path)
    counts = []
    for size in queue_sizes(0, 40):
        swarm.data["w1"]["queue"].size = size
        swarm.back_up(hours=72, keep={"keep_last": KEEP_LAST})
        counts.append(len(swarm.ids()[:-KEEP_LAST]))
    assert counts[-1] and counts == list(extra_points(tmp_path, queue_sizes(0, 40), 72))
