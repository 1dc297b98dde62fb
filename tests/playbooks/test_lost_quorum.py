# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The quorum is lost: what an operator sees, and what is left when the run is cut off."""

from __future__ import annotations

import pytest
from cases import KEY, RED, all_up
from simulated_site import Site

pytestmark = pytest.mark.slow

WRONG_KEY = "SWMKEY-1-" + "A" * 43
FIVE = ["m1", "m2", "m3", "m4", "m5"]


def test_fresh_hosts_with_the_names_of_lost_managers_join(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    for name in ("m2", "m3"):
        site.world.lose(name)
    run = site.play("recover_quorum", "recover_quorum_lost_managers=m2,m3", recover_quorum_confirmed=True)
    assert run.status == 0, run.output
    assert all_up(site, managers=3, nodes=4)


def test_managers_that_are_named_as_lost_are_not_missed(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    for name in ("m2", "m3"):
        site.world.hosts[name].update(unreachable="No route to host", engine=False)
    options = {"recover_quorum_lost_managers": ["m2", "m3"], "recover_quorum_confirmed": True}
    run = site.play("recover_quorum", **options)
    assert run.status == 0, run.output
    assert "To do: keep m2, m3 off, which you have declared lost" in run.output
    assert "1 of 1 managers reachable, 0 may fail" in run.output
    assert all_up(site, managers=1, nodes=2)

    for name in ("m2", "m3"):
        site.world.hosts[name].update(unreachable=False)
        site.world.lose(name)
    run = site.play("recover_quorum", **options)
    assert run.status == 0, run.output
    assert all_up(site, managers=3, nodes=4)


def test_hosts_without_systemd_are_recovered(site: Site) -> None:
    site.world.add_swarm(RED, FIVE)
    for name in FIVE:
        site.world.hosts[name]["without_systemd"] = True
    for name in FIVE[2:]:
        site.world.lose(name)
    run = site.play("recover_quorum", recover_quorum_confirmed=True, swarm_dead_man_timeout=0)
    assert run.status == 0, run.output
    assert all_up(site, managers=5, nodes=5)


def test_the_other_survivors_start_again_after_a_failure(site: Site) -> None:
    site.world.add_swarm(RED, FIVE, key=KEY)
    for name in FIVE[2:]:
        site.world.lose(name)
    run = site.play("recover_quorum", recover_quorum_confirmed=True, swarm_unlock_keys=[WRONG_KEY])
    assert "none of the unlock keys fits" in run.output
    assert [site.world.hosts[name]["engine"] for name in FIVE[:2]] == [True, True], run.output


@pytest.mark.parametrize("step", [1, 2])
def test_a_survivor_that_was_stopped_starts_without_the_controller(site: Site, step: int) -> None:
    """The run is killed when the other survivor is stopped, or when the new cluster was forced."""
    site.world.add_swarm(RED, FIVE)
    for name in FIVE[2:]:
        site.world.lose(name)
    site.world.kill_at = step
    run = site.play("recover_quorum", recover_quorum_confirmed=True)
    assert run.status != 0, run.output
    (stopped,) = [host for host in site.world.hosts.values() if not host["engine"]]
    assert stopped["starts_by_itself"]

    site.world.kill_at = 0
    run = site.play("recover_quorum", recover_quorum_confirmed=True)
    assert run.status == 0, run.output
    assert all_up(site, managers=5, nodes=5)


def test_a_database_on_a_lost_manager_stays_parked_until_its_data_is_given_up(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.swarm("m1")["databases"] = {"db": site.world.hosts["m3"]["node"]}
    for name in ("m2", "m3"):
        site.world.lose(name)
    run = site.play("recover_quorum", "recover_quorum_lost_managers=m2,m3", recover_quorum_confirmed=True)
    assert "Still parked: db." in run.output
    run = site.play("bring_nodes_back", "swarm_allow_empty_volumes=true")
    assert run.status == 0, run.output
    assert "Released parked services: db" in run.output
