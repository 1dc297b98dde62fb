# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import datetime

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point import points
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.points import ListedPoint

START = datetime.datetime(2026, 1, 1, tzinfo=datetime.timezone.utc)
NOW = (START + datetime.timedelta(days=4)).timestamp()


def point(hours, cluster="blue", *, complete=True):
    return ListedPoint(
        f"{START + datetime.timedelta(hours=hours):%Y%m%dT%H%M%SZ}", cluster, complete, f"{cluster}{hours}"
    )


def choose(wanted, *more, clusters=()):
    listed = [point(0), point(24), point(48), point(72, complete=False), point(9999), *more]
    return points.choose(points.newest_first(listed, NOW), wanted, clusters, NOW)


@pytest.mark.parametrize(
    ("wanted", "hours"),
    [
        ("latest", 72),
        (" 'Latest' ", 72),
        ("20260102T000000Z", 24),
        ("20260104t000000z", 72),
        ("2026-01-02T00:00Z", 24),
        ("2026-01-02 00:59 +01:00", 0),
        ("1h ago", 72),
        ("60h ago", 24),
        (START + datetime.timedelta(hours=30), 24),
    ],
)
def test_only_its_id_chooses_a_point_from_the_future(wanted, hours):
    assert choose(wanted).snapshot == f"blue{hours}"


@pytest.mark.parametrize(
    ("wanted", "cause"),
    [
        ("20260102T000001Z", r"none with that ID.*20260104T000000Z \(incomplete\), 20260103T000000Z"),
        ("2025-12-31T23:59Z", "none was made by then"),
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
    assert choose("latest", red, clusters=["blue"]) == point(72, complete=False)
    assert choose(red.id, red) == red
