# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import dataclasses
from unittest import mock

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import volumes
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import PointNode
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import Verified
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import SwarmBackups
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_swarms import (
    CREATED,
    app,
    copy_of,
    data_play,
    point_of,
    swarm_of,
)


def health_of(names, point, verified):
    """The state of these volumes of w1, each of which has its own service."""
    play = data_play(*(app(name, name) for name in names), volumes={"w1": names})
    return volumes.volumes_of(DataSelection(swarm_of(play), play.shared), SwarmBackups([point], verified), 0)


def verified(source, node="w1", kind="volume"):
    return Verified(f"id-{node}", node, kind, source, CREATED, "20260131T020304Z", "checked")


def test_a_namesake_on_another_node_or_of_another_kind_does_not_count():
    (found,) = health_of(["db"], point_of(copy_of("db", "w2")), [verified("db", "w2"), verified("db", kind="archive")])
    assert (found.backup, found.verification) == (None, None)


def test_a_name_with_the_former_id_of_its_node_counts():
    point = dataclasses.replace(point_of(copy_of("db-id-old", "old")), nodes=[PointNode("id-old", "w1", "w1")])
    (found,) = health_of(["db-id-w1"], point, [dataclasses.replace(verified("db-id-old", "old"), hostname="w1")])
    assert found.backup and found.verification


def test_the_comparisons_grow_linearly():
    names = [f"db{number}" for number in range(50)]
    with mock.patch.object(volumes, "_is_origin", wraps=volumes._is_origin) as compare:
        found = health_of(names, point_of(*(copy_of(name, "w1") for name in names)), list(map(verified, names)))
    assert len(found) == 50 and all(volume.backup and volume.verification for volume in found)
    assert compare.call_count <= 2 * 50
