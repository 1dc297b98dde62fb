# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans give way to the run that has left its label, unless that was long ago."""

from __future__ import annotations

import dataclasses
import json

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup import planner as backup
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.drain_managers import planner as drain_managers
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.rejoin_manager import planner as rejoin_manager
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.remove_node import planner as remove_node
from ansible_collections.quorate.swarm.tests.unit.hosts import NODES, fleet, play
from ansible_collections.quorate.swarm.tests.unit.workloads import database, with_workloads

MIDNIGHT = 1767225600  # date -u -d 2026-01-01 +%s


def during_maintenance(minutes, **options):
    labels = {"quorate.swarm.maintenance": "manager active 2026-01-01T00:00:00Z run"}
    nodes = [
        {**each, "labels": labels, "availability": "drain"} if each["hostname"] == "m2" else each for each in NODES
    ]
    return dataclasses.replace(play(with_workloads(fleet(nodes)), **options), now=MIDNIGHT + 60 * minutes)


@pytest.mark.parametrize(("minutes", "method"), [(5, "hot"), (61, "cold")])
def test_auto_stops_no_manager_while_maintain_works_on_one(minutes, method):
    assert list(backup.plan(during_maintenance(minutes, method="auto")).methods.values()) == [method]


def test_a_healthy_manager_does_not_leave_while_maintain_works_on_another():
    with pytest.raises(Refused) as caught:
        rejoin_manager.plan(during_maintenance(5, host="m3", even_if_healthy=True))
    assert caught.value.details == {"nodes": ["m2 (id-m2)"]}


def during_restore(**options):
    """The service db is stopped, and will start again on m3."""
    labels = {
        "quorate.swarm.restoring": json.dumps({"version": 1, "point": "P", "nodes": []}),
        "quorate.swarm.placing": json.dumps({"version": 1, "replicas": 1, "placement": {}, "nodes": {"1": "id-m3"}}),
    }
    return play(with_workloads(fleet(), [database(replicas=0, labels=labels)]), **options)


def test_auto_stops_no_manager_while_a_restore_has_stopped_a_service():
    assert backup.plan(during_restore(method="auto")).methods == {"m2": "hot"}


@pytest.mark.parametrize(
    ("planner", "options"), [(drain_managers, {"nodes": ["m3"]}), (remove_node, {"node": "m3", "force": True})]
)
def test_the_node_with_the_data_of_a_stopped_service_is_not_taken_away(planner, options):
    with pytest.raises(Refused) as caught:
        planner.plan(during_restore(**options))
    assert caught.value.details == {"services": ["db"]}


def test_another_node_may_be_drained_during_a_restore():
    assert drain_managers.plan(during_restore(nodes=["m2"])).steps
