# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One file of extra variables serves all operations: those of one do not redirect the steps of another."""

from __future__ import annotations

import pytest
from cases import BLUE, CASES, RED, Case, all_up
from interpreter import Run
from test_plans import Site

OF_OTHER_OPERATIONS = {
    "backup_cluster_id": BLUE,
    "bring_nodes_back_host": "m3",
    "rejoin_manager_confirmed": False,
    "rejoin_manager_host": "m1",
}


def one_damaged_manager(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.hosts["m3"].update(damage=["raft_log"], engine=False)
    intact = site.world.hosts["m1"]["node"]
    return Case(lambda: all_up(site, 3, 3) and site.world.hosts["m1"]["node"] == intact, {"repair_confirmed": True})


@pytest.mark.parametrize(
    ("role", "prepare", "variables"),
    [
        ("restore", CASES["restore"], {**OF_OTHER_OPERATIONS, "bring_nodes_back_join": False}),
        ("recover_quorum", CASES["recover_quorum"], {**OF_OTHER_OPERATIONS, "bring_nodes_back_join": False}),
        ("repair", one_damaged_manager, OF_OTHER_OPERATIONS),
        ("renew_trust", CASES["renew_trust"], {"rotate_unlock_key_only": {BLUE: ""}}),
        ("renew_trust", CASES["renew_trust"], {"rotate_unlock_key_policy": "never"}),
    ],
)
def test_variables_of_other_operations_are_ignored(tmp_path, role, prepare, variables):
    site = Site(tmp_path, None)
    case = prepare(site)
    assert Run(site.world, role, {**case.options, **variables}).failures == {}
    assert case.done()


def test_a_named_host_outside_the_swarm_is_not_reported_as_a_lost_quorum(tmp_path):
    site = Site(tmp_path, None)
    CASES["bring_nodes_back"](site)
    (message,) = set(Run(site.world, "bring_nodes_back", {"bring_nodes_back_host": "m3"}).failures.values())
    assert (
        "bring_nodes_back_host is m3, but it is in no swarm. To name the swarm by one of its managers, add -e bring_nodes_back_host=m1"
        in message
    )
