# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery keeps the entry of a lost manager for a later join. It has the manager role, but no vote."""

from __future__ import annotations

import pytest
from cases import KEY, RED
from interpreter import Run
from simulated_swarm import NEW
from test_plans import Site


def swarm_with_kept_entry(tmp_path, *, is_in_inventory):
    """Three managers run. A forced new cluster has left out a fourth, which is off."""
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1", "m2", "m3", "m4"], ["w1"], key=KEY)
    site.world.entry("m4").update(member=False, labels={"zone": "b"})
    site.world.stop("m4")
    site.world.hosts["m4"]["unreachable"] = "No route to host"
    if not is_in_inventory:
        del site.world.hosts["m4"]
    return site


def run(site, operation, **variables):
    escrow = str(site.controller / "escrow.yml")
    return Run(site.world, operation, {"swarm_escrow_file": escrow, **variables})


@pytest.mark.parametrize("is_in_inventory", [True, False])
def test_the_key_is_rotated_and_the_old_one_retired(tmp_path, is_in_inventory):
    site = swarm_with_kept_entry(tmp_path, is_in_inventory=is_in_inventory)
    rotation = run(site, "rotate_unlock_key")
    assert not rotation.failures
    in_use = [entry.key for entry in rotation.escrow.entries() if not entry.retired]
    assert in_use == [site.world.swarms[RED]["key"]] != [KEY]


@pytest.mark.parametrize("is_in_inventory", [True, False])
@pytest.mark.parametrize(
    ("operation", "variables"),
    [
        ("backup", {"backup_method": "cold"}),
        ("drain_managers", {"drain_managers_confirmed": True}),
        ("health", {}),
        ("rebalance", {"rebalance_services": ["*"]}),
        ("unlock", {}),
    ],
)
def test_routine_work_goes_on(tmp_path, operation, variables, is_in_inventory):
    site = swarm_with_kept_entry(tmp_path, is_in_inventory=is_in_inventory)
    assert not run(site, "rotate_unlock_key", rotate_unlock_key_policy="never").failures
    assert not run(site, operation, **variables).failures


def test_the_other_nodes_are_maintained(tmp_path):
    site = swarm_with_kept_entry(tmp_path, is_in_inventory=False)
    assert not run(site, "rotate_unlock_key", rotate_unlock_key_policy="never").failures
    assert not run(site, "maintain", maintain_confirmed=True, maintain_engine_version="newest").failures
    assert {host["version"] for host in site.world.hosts.values()} == {NEW}
