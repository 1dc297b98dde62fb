# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The managers list a worker as ready until its heartbeat expires, so their list cannot prove that it is back."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_nodes_back import (
    planner as bring_nodes_back,
)
from ansible_collections.quorate.swarm.tests.unit.hosts import NODES, defaults, fleet, info, node, play

THROUGH = {"host": "m1", "cluster_id": "blue", "address": "10.0.0.11:2377"}


def failures(restart, nodes=tuple(NODES)):
    infos = fleet(w1=info("w1", "worker"))
    task_results = {"managers": {"m1": {"through": THROUGH}}, "after": {"m1": info("m1", nodes=list(nodes))}}
    task_results["reconnected"] = {"m1": {"results": [{"item": "w1", **restart}]}}
    played = play(infos, task_results=task_results, **defaults("bring_nodes_back"))
    played.register("workers", {"m1": bring_nodes_back.workers(played).result_fields()})
    return bring_nodes_back.report(played).failures


@pytest.mark.parametrize("restart", [{"failed": True, "msg": "it hangs"}, {"unreachable": True}])
def test_a_worker_whose_restart_fails_is_not_back(restart):
    (failure,) = failures(restart)
    assert "w1" in failure


def test_a_worker_is_back_only_if_it_stays_connected():
    assert failures({"changed": True}) == []
    (failure,) = failures({"changed": True}, [*NODES[:3], node("w1", role="worker", state="down")])
    assert "w1" in failure
