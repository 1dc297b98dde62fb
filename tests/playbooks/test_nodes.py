# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left of a swarm when a step fails while a node leaves, joins or is removed."""

from __future__ import annotations

from typing import Any

import pytest
from cases import RED, members
from simulated_site import Run, Site

pytestmark = pytest.mark.slow


def play(site: Site, playbook: str, **options: Any) -> tuple[Run, str]:
    """Run a playbook, and return what it said without line breaks as well."""
    run = site.play(playbook, **{f"{playbook}_{name}": value for name, value in options.items()})
    return run, " ".join(run.output.split())


def test_a_manager_that_cannot_leave_is_a_manager_again(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.hosts["m3"].update(fails="the disk is full", fails_in="swarm_member")
    run, said = play(site, "rejoin_manager", host="m3", even_if_healthy=True, confirmed=True)
    assert run.status != 0
    assert "Could not rejoin m3: the disk is full. It is a manager again, as before." in said
    assert members(site) == {"m1": True, "m2": True, "m3": True}


def test_a_manager_that_has_left_and_cannot_join_is_out_until_the_next_run(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.lose("m3")
    site.world.hosts["m3"].update(fails="port 2377 is closed", fails_in="swarm_member")
    dummy, said = play(site, "rejoin_manager", host="m3", confirmed=True)
    assert "port 2377 is closed. It is out of the quorum. Fix the cause, and run again" in said
    assert members(site) == {"m1": True, "m2": True}
    site.world.hosts["m3"]["fails"] = ""
    play(site, "rejoin_manager", host="m3", confirmed=True)
    assert members(site) == {"m1": True, "m2": True, "m3": True}


def test_a_node_whose_host_cannot_leave_gets_back_what_it_had(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.hosts["m3"].update(fails="the disk is full", fails_in="swarm_member")
    before = site.everything()
    run, said = play(site, "remove_node", node="m3", confirmed=True)
    assert run.status != 0
    assert "Could not remove m3" in said and "the disk is full. It has its previous role and availability." in said
    # The removal is recorded first, so that no kill can lose it. The host then only begins a new store.
    [label] = site.world.swarms[RED].pop("labels")
    assert label.startswith("quorate.swarm.repository.removed.")
    assert site.everything() == before


def test_what_cannot_be_done_is_said_before_it_is_confirmed(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.hosts["m1"].update(fails="no other node can run: web", fails_in="swarm_node")
    run, said = play(site, "remove_node", node="w1")
    assert run.status != 0
    assert "no other node can run: web" in said and "Checked, and nothing changed" not in said
    site.world.hosts["m1"]["fails"] = ""
    assert "Checked, and nothing changed" in play(site, "remove_node", node="w1")[1]


def test_hosts_that_cannot_join_keep_nobody_else_from_it(site: Site) -> None:
    for name in ("m1", "m2", "m3"):
        site.world.add_host(name)
    for name in ("w1", "w2"):
        site.world.add_host(name, group="swarm_workers")
    for name in ("m2", "w1"):
        site.world.hosts[name].update(fails=f"the cable of {name} is cut", fails_in="swarm_member")
    run, said = play(site, "bootstrap")
    assert run.status != 0
    for name in ("m2", "w1"):
        assert f"{name} is not in the swarm: the cable of {name} is cut" in said
        site.world.hosts[name]["fails"] = ""
    assert [name for name, host in site.world.hosts.items() if host["cluster"]] == ["m1", "m3", "w2"]
    run, said = play(site, "bootstrap")
    assert run.status == 0
    assert "3 of 3 managers reachable, 1 may fail" in said
