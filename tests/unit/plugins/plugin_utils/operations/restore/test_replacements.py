# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore import replacements
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore.report import unstarted
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.lost_swarm import DataPlan
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.restoring import HostSteps
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import fresh, point_of

POINT = point_of()
MANIFEST = SimpleNamespace(
    node=POINT.nodes[0], cluster=SimpleNamespace(id="blue"), inventory=SimpleNamespace(nodes=POINT.nodes)
)


def play(infos, **options):
    return hosts.play(infos, **{**hosts.defaults("restore"), **options})


ARCHIVED = (POINT.nodes, POINT.cluster_id, POINT.archive.node_id)


def test_the_first_manager_replaces_the_archived_one():
    infos = {"m7": fresh("other"), "m8": fresh("m1")}
    assert replacements.first_manager(play(infos), *ARCHIVED) == "m8"
    assert replacements.first_manager(play(infos, nodes={"m1": "other"}), *ARCHIVED) == "m7"


@pytest.mark.parametrize(
    ("namesake", "message"),
    [
        (hosts.UNREACHABLE, "restore_nodes=m1=HOST,w1=HOST,w2=HOST"),
        (hosts.info("m1", of="red"), "m1 is in another swarm, red.*name another host in restore_nodes"),
    ],
    ids=["silent", "in use"],
)
def test_no_other_host_is_chosen_for_it(namesake, message):
    with pytest.raises(Refused, match=message):
        replacements.first_manager(play({"m1": namesake, "m2": fresh("m2")}), *ARCHIVED)


@pytest.mark.parametrize("point", [POINT, None])
def test_the_restore_host_gets_the_data_of_the_archived_manager(point):
    found = replacements.succession_of(play({"m7": fresh("new"), "w1": fresh("w1")}), "m7", MANIFEST, point)
    assert found.hosts == {"id-m1": "m7", "id-w1": "w1"}


def test_identity_and_name_of_the_archived_manager_are_not_split():
    infos = {"m1": fresh("m1"), "m2": fresh("m2")}
    with pytest.raises(Refused, match="Add -e restore_host=m1. If m2 really replaces m1, add m1=m2 to restore_nodes"):
        replacements.succession_of(play(infos), "m2", MANIFEST, POINT)
    assert replacements.succession_of(play(infos, nodes={"m1": "m2"}), "m2", MANIFEST, POINT).hosts == {"id-m1": "m2"}


def test_a_task_that_stays_parked_on_restored_data_is_a_failure():
    waiting = [{"service": name, "slot": 1, "node": "w1", "data": [f"volume {name}"]} for name in ("db", "cache")]
    data = DataPlan({"w7": HostSteps(origins={"volume db": ""}, hostname="w1")})
    found = unstarted(play({}, task_results={"unparked": {"m1": {"waiting": waiting}}}), data)
    assert found == ["db.1 has not started on its restored data, see above."]
