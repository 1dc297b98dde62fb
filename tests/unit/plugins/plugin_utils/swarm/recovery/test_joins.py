# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that bring_nodes_back_successors puts in the place of nodes with other names."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_nodes_back import (
    planner as bring_nodes_back,
)
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import fresh
from ansible_collections.quorate.swarm.tests.unit.hosts import LOST, info, node

LEFT_OUT = node("m2", manager=None, state="unknown", labels={"disk": "ssd"})


def join(former, successors, volumes=()):
    manager = info("m1", nodes=[node("m1"), former], managers=[{"id": "id-m1"}])
    options = {**hosts.defaults("bring_nodes_back"), "host": "m1", "successors": {"m7": successors}}
    play = hosts.play({"m1": manager, "m7": {**fresh("new"), "volumes": list(volumes)}}, **options)
    return bring_nodes_back.managers(play).joining["m7"]


@pytest.mark.parametrize("successors", [["id-m2"], "id-m2", "id-m2,id-gone"])
def test_a_successor_replaces_its_node(successors):
    step = join(LEFT_OUT, successors, ["db"])
    assert step.replaces == ["id-m2"] and not step.adopts


@pytest.mark.parametrize("former", [node("m2", role="worker"), node("m2", state="down", manager=LOST)])
def test_a_ready_node_or_a_member_of_the_quorum_is_not_replaced(former):
    assert join(former, ["id-m2"]).replaces == []


def test_it_gets_no_task_until_its_volumes_are_renamed():
    step = join(LEFT_OUT, ["id-m2"], ["logs-id-m2"])
    assert (step.adopts, step.availability) == (["id-m2"], "pause")
