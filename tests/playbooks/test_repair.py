# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which way a repair chooses, and what it refuses."""

from __future__ import annotations

import pytest
from cases import KEY, RED, all_up, archives
from simulated_site import Site

pytestmark = pytest.mark.slow

MANAGERS = ["m1", "m2", "m3"]
TEMPORARY = "quorate.swarm.temporary-manager"


def damage(site: Site, name: str, *kinds: str, **facts) -> None:
    site.world.hosts[name].update({"damage": list(kinds), "engine": False, **facts})


def node_ids(site: Site) -> dict[str, str]:
    return {name: host["node"] for name, host in site.world.hosts.items()}


def repair(site: Site, *arguments: str, **options) -> set[str]:
    """Run a repair that has to succeed, and return the hosts that have a new node ID."""
    before = node_ids(site)
    run = site.play("repair", "repair_confirmed=true", *arguments, **options)
    assert run.status == 0, run.output
    assert not [name for name, host in site.world.hosts.items() if host.get("damage")]
    assert any(archives(site, name) for name in site.world.hosts)
    return {name for name, node in node_ids(site).items() if node != before[name]}


def refusal(site: Site, *arguments: str, **options) -> str:
    before = site.everything()
    run = site.play("repair", "repair_confirmed=true", *arguments, **options)
    assert run.status != 0 and site.everything() == before, run.output
    return " ".join(run.output.split())


def test_with_a_quorum_a_damaged_log_is_replaced_and_files_are_repaired(site: Site) -> None:
    site.world.add_swarm(RED, [*MANAGERS, "m4", "m5"], key=KEY)
    damage(site, "m4", "raft_log", lost=1)
    damage(site, "m5", "certificate")
    assert repair(site, swarm_unlock_keys=[KEY]) == {"m4"}
    assert all_up(site, 5, 5) and "continued_from" not in site.world.swarms[RED]


@pytest.mark.thorough
def test_an_intact_majority_needs_no_forced_cluster(site: Site) -> None:
    site.world.add_swarm(RED, MANAGERS)
    site.world.stop("m1")
    damage(site, "m2", "state_file")
    damage(site, "m3", "snapshot")
    assert "on another node, with an empty volume" in refusal(site, "repair_confirmed=false")
    assert repair(site) == {"m3"}
    assert all_up(site, 3, 3) and "continued_from" not in site.world.swarms[RED]


@pytest.mark.thorough
def test_a_manager_that_runs_on_a_damaged_disk_still_votes(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2"])
    damage(site, "m1", "raft_log", engine=True, lost=1)
    site.world.stop("m2")
    assert repair(site) == {"m1"}
    assert all_up(site, 2, 2) and "continued_from" not in site.world.swarms[RED]


def test_without_one_the_longest_log_wins_once_all_managers_are_accounted_for(site: Site) -> None:
    site.world.add_swarm(RED, MANAGERS)
    damage(site, "m1", "raft_log", lost=2)
    damage(site, "m2", "raft_log", lost=1)
    damage(site, "m3", unreachable="it is off")
    assert "-e repair_lost_managers=" in refusal(site)
    assert repair(site, "repair_lost_managers=m3") == {"m1"}
    assert site.world.swarms[RED]["continued_from"] == "m2"


def test_dropping_committed_entries_needs_its_own_confirmation(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.add_archive("m1")
    damage(site, "m1", "raft_log", lost=2, readable=["settings"])
    said = refusal(site, "repair_allow_dropping_committed=no")
    assert "Lost: create config settings" in said and "has more" in said and "quorate.swarm.restore" in said
    assert repair(site, "repair_allow_dropping_committed=yes") == set()


def test_a_node_whose_state_has_vanished_is_not_passed_over(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.leave("w1")
    assert "are down: w1. First check that the disk" in refusal(site)


def test_a_running_single_manager_is_rescued_through_a_worker(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    damage(site, "m1", "raft_log", engine=True)
    assert repair(site) == set()
    assert all_up(site, 1, 2) and site.world.entry("w1")["labels"] == {}


@pytest.mark.thorough
def test_the_next_run_demotes_the_worker_of_an_interrupted_rescue(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.entry("w1").update(role="manager", member=True, labels={TEMPORARY: "1"})
    assert repair(site) == set()
    assert all_up(site, 1, 2) and site.world.entry("w1")["labels"] == {}


@pytest.mark.thorough
def test_a_worker_is_cleaned_up_without_unlock_keys(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"], key=KEY)
    site.world.hosts["w1"]["unfinished"] = True
    assert repair(site, swarm_unlock_keys=[KEY]) == set()
    assert not site.world.hosts["w1"]["unfinished"]


@pytest.mark.thorough
def test_a_host_that_misses_the_final_check_fails_the_run_unless_it_is_declared_lost(site: Site) -> None:
    site.world.add_swarm(RED, MANAGERS, ["w1"])
    site.world.hosts["m1"].update(unfinished=True, disconnects=True)
    site.world.hosts["w1"]["unreachable"] = "it is off"
    run = site.play("repair", "repair_confirmed=true")
    assert run.status == 2 and "Could not check m1 for remaining damage" in run.output, run.output
    assert "Could not check w1" not in run.output
    assert repair(site, "repair_lost_managers=m1") == set()


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("facts", "expected"),
    [
        ({"damage": ["raft_log"], "engine": True, "lost": 1}, "Do not restart m1"),
        ({"damage": ["key"], "obstacle": "state"}, "the managers have no archive"),
        ({"damage": ["raft_log"], "obstacle": "host"}, "the obstacle is its host"),
        ({"damage": ["certificate"], "clock_offset": 400 * 86400}, "Correct the clocks"),
        ({"damage": []}, "no state is damaged"),
    ],
)
def test_what_it_cannot_repair_is_refused(site: Site, facts: dict, expected: str) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.world.hosts["m1"].update({"engine": False, **facts})
    assert expected in refusal(site)


@pytest.mark.thorough
def test_a_swarm_is_not_given_up_while_a_manager_is_unheard(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2"])
    damage(site, "m1", "key", obstacle="state")
    damage(site, "m2", unreachable="it is off")
    assert "leave --force" not in refusal(site)
    assert "leave --force" in refusal(site, "repair_lost_managers=m2")


@pytest.mark.thorough
def test_files_are_repaired_but_a_missing_majority_fails_the_run(site: Site) -> None:
    site.world.add_swarm(RED, MANAGERS)
    damage(site, "m1", "certificate")
    for name in ("m2", "m3"):
        damage(site, name, unreachable="it is off")
    run = site.play("repair", "repair_confirmed=true")
    assert run.status != 0 and "quorate.swarm.recover_quorum" in run.output
    assert site.world.state("m1") == "quorum_lost" and not site.world.hosts["m1"]["damage"]
