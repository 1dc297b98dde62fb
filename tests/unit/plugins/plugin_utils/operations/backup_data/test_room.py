# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data import planner as backup_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import OpenedRepository
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play


def transfers(free, measured=None, **options):
    """Plan the first backup of the volume a on w1, and of b on w2."""
    play = data_play(app("a", "a"), app("b", "b", on=["w2"]), volumes={"w1": ["a"], "w2": ["b"]}, **options)
    play.register("opened", {"m1": encode(OpenedRepository(False, {"blue": Ledger()}, free=free))})
    play.register("plan", {"m1": {"managers": {"m1": "blue"}, "decided_at": 1}})
    if measured:
        play.register("measured", measured)
    planned = backup_data.transfers(play)
    return planned.measuring, [planned.steps[host].groups[0].data[0].room for host in ("w1", "w2")]


def test_only_nodes_that_share_a_directory_measure_their_new_data():
    assert transfers(280) == (["w1", "w2"], [280, 280])
    assert transfers(None) == ([], [None, None])
    assert transfers(280, swarm_data_select=["all", "volume/a"]) == ([], [None, 280])


@pytest.mark.parametrize(
    ("sizes", "fitting"),
    [((170, 160), [False, True]), ((250, 10), [True, True]), ((300, 290), [False, False])],
)
def test_together_the_nodes_never_get_more_than_is_free(sizes, fitting):
    dummy, rooms = transfers(280, {"w1": {"new_sizes": [sizes[0]]}, "w2": {"new_sizes": [sizes[1]]}})
    assert sum(rooms) <= 280
    assert [size <= room for size, room in zip(sizes, rooms, strict=True)] == fitting
