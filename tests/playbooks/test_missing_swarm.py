# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inventories with a vanished swarm, an unreadable address, or a host pattern in place of a group."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest
from cases import BLUE, RED, swarm_with_data
from simulated_site import Site

from ansible_collections.quorate.swarm.tests.unit.fake_monitor import FakeMonitor, running_monitor

Monitors = dict[str, FakeMonitor]
HOT = "backup_method=hot"


def set_variables(site: Site, host: str, **variables: Any) -> None:
    folder = site.world.folder / "host_vars"
    folder.mkdir(exist_ok=True)
    (folder / f"{host}.json").write_text(json.dumps(variables))


@pytest.fixture
def monitors(site: Site) -> Iterator[Monitors]:
    """The monitors of m1 and of b1, which is a swarm of one node."""
    site.environment["DOCKER_HOST"] = f"unix://{site.world.folder}/absent.sock"
    site.world.add_swarm(BLUE, ["b1"])
    with running_monitor() as red, running_monitor() as blue:
        set_variables(site, "m1", swarm_heartbeat_url=red.kuma)
        set_variables(site, "b1", swarm_heartbeat_url=blue.kuma)
        yield {RED: red, BLUE: blue}


@pytest.mark.parametrize("playbook", ["backup", pytest.param("backup_data", marks=pytest.mark.thorough)])
def test_a_vanished_swarm_fails_the_run_and_only_its_monitor(site: Site, monitors: Monitors, playbook: str) -> None:
    options = swarm_with_data(site)
    site.world.lose("b1")
    run = site.play(playbook, HOT, **(options if playbook == "backup_data" else {}))
    assert (run.status, monitors[RED].states, monitors[BLUE].states) == (2, ["up"], ["down"]), run.output
    assert "b1" in monitors[BLUE].events[0][1]


@pytest.mark.thorough
@pytest.mark.parametrize("playbook", ["health", "rebalance", "rotate_unlock_key", "drain_managers", "renew_trust"])
def test_other_playbooks_miss_a_swarm_with_its_own_repository(site: Site, playbook: str) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.add_host("b1")
    set_variables(site, "b1", swarm_data_repository=f"{site.controller}/blue")
    escrow = f"swarm_escrow_file={site.controller}/keys.yml"
    run = site.play(playbook, escrow, health_fault_tolerance=0, rebalance_services=["web"])
    assert run.status == 2 and "b1: its swarm is missing" in run.output, run.output


@pytest.mark.slow
def test_spare_and_reinstalled_hosts_are_only_named(site: Site, monitors: Monitors) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.lose("m1")
    site.world.add_host("spare")
    set_variables(site, "spare", swarm_heartbeat_url=monitors[BLUE].kuma)
    run = site.play("backup", HOT)
    assert (run.status, monitors[BLUE].states) == (0, ["up"]), run.output
    for host in ("m1", "spare"):
        assert f"host {host}: the inventory lists it as a manager, but it is in no swarm" in run.output


@pytest.mark.thorough
@pytest.mark.parametrize("is_lost", [False, True])
def test_a_swarm_that_is_not_asked_for_gets_no_heartbeat(site: Site, monitors: Monitors, is_lost: bool) -> None:
    site.world.add_swarm(RED, ["m1"])
    if is_lost:
        site.world.lose("b1")
    run = site.play("backup", HOT, backup_cluster_id=RED)
    assert (run.status, monitors[RED].states, monitors[BLUE].states) == (0, ["up"], []), run.output


@pytest.mark.slow
def test_an_unreadable_address_stops_only_a_playbook_that_joins_hosts(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.world.add_swarm(BLUE, ["b1"])
    set_variables(site, "m1", ip=site.world.hosts["m1"]["address"], ansible_host="{{ hostvars.m1.ip }}")
    set_variables(site, "b1", swarm_advertise_address="{{ ansible_default_ipv4.address }}")
    run = site.play("backup", HOT)
    assert run.status == 0 and "swarm_advertise_address of b1" in run.output, run.output
    assert "ansible_host of m1" not in run.output
    run = site.play("bootstrap", "--limit=b1", "-vvvv")
    assert run.status == 2 and "b1: Could not read swarm_advertise_address" in run.output, run.output


@pytest.mark.thorough
def test_a_limited_restore_names_a_way_out_that_works(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.world.add_swarm(BLUE, ["b1"])
    options = (f"swarm_archive={site.add_archive('m1')}", "restore_host=m1", "restore_confirmed=true")
    site.world.lose("m1")
    refusal = site.play("restore", *options, "--limit=m1")
    assert (
        "put m1 into a new inventory group own_managers, and add -e swarm_managers_group=own_managers" in refusal.output
    )
    site.groups["own_managers"] = {"hosts": {"m1": None}}
    run = site.play("restore", *options, "--limit=m1", "swarm_managers_group=own_managers")
    assert run.status == 0, run.output


@pytest.mark.thorough
def test_health_confirms_no_join_of_a_host_that_no_swarm_lists(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.world.add_host("b1")
    output = site.play("health").output
    assert "quorate.swarm.restore" in output and "rejoin_manager_host=b1" in output
    assert "rejoin_manager_confirmed" not in output


@pytest.mark.slow
@pytest.mark.parametrize(("playbook", "status"), [("bootstrap", 2), ("backup", 0)])
def test_a_pattern_is_no_group(site: Site, playbook: str, status: int) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.world.add_host("w1", group="small")
    site.world.add_host("w2", group="large")
    run = site.play(playbook, HOT, "swarm_workers_group=small:large")
    assert run.status == status and "[swarm_workers:children]" in run.output, run.output
