# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manager gets another address without a second host, and its workers follow."""

from __future__ import annotations

import pytest
from cases import RED, all_up
from simulated_site import Site

pytestmark = pytest.mark.slow


def nodes(site: Site) -> list[str]:
    return list(site.world.swarms[RED]["nodes"])


def test_a_restore_lists_all_obstacles_and_then_moves(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    options = {"restore_host": "m1", "swarm_archive": str(site.add_archive("m1")), "restore_confirmed": True}
    before = nodes(site)
    site.world.lose("m1")
    site.world.hosts["m1"]["address"] = "192.168.1.21"
    first = site.play("restore", **options)
    assert first.status != 0
    assert "Add -e restore_move_address=true" in first.output and "restore_lost_managers" in first.output, first.output
    run = site.play("restore", **options, restore_move_address=True, restore_lost_managers=["10.0.0.11"])
    assert run.status == 0 and all_up(site, 1, 2), run.output
    assert (nodes(site), site.world.hosts["w1"]["restarts"]) == (before, 1)


def test_the_only_manager_moves_although_its_engine_is_down(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.swarms[RED]["databases"] = {"db": site.world.hosts["w1"]["node"]}
    before = nodes(site)
    site.world.hosts["m1"].update(address="192.168.1.21", engine=False)
    asked = site.play("move_manager")
    assert "from 10.0.0.11 to 192.168.1.21" in asked.output and "db.1 will stay" in asked.output, asked.output
    run = site.play("move_manager", move_manager_confirmed=True)
    assert run.status == 0 and all_up(site, 1, 2), run.output
    assert (nodes(site), site.world.swarms[RED]["parked"]) == (before, [])


def test_the_survivor_of_a_lost_quorum_moves(site: Site) -> None:
    """The worker finds the managers that join at their old addresses, so its engine keeps running."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    for name in ("m2", "m3"):
        site.world.lose(name)
    site.world.hosts["m1"]["address"] = "10.0.0.21"
    run = site.play("recover_quorum", recover_quorum_confirmed=True, recover_quorum_move_address=True)
    assert run.status == 0 and all_up(site, 3, 4), run.output
    assert "from 10.0.0.11 to 10.0.0.21" in run.output and "restarts" not in site.world.hosts["w1"]
