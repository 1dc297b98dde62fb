# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery points: what backup_data stores, and that restore, replay and restore_data start no task without it."""

from __future__ import annotations

import re

import pytest
from cases import (
    CASES,
    DATA,
    DUMP,
    RED,
    RESTORE,
    all_up,
    data_of,
    replay_with_data,
    restore_with_data,
    snapshots,
    swarm_with_data,
)
from simulated_site import Site

pytestmark = pytest.mark.slow

each_recovery = pytest.mark.parametrize(
    ("playbook", "begin"), [("restore", restore_with_data), ("replay", replay_with_data)]
)


def data_snapshots(site: Site) -> list[dict]:
    return [each for each in snapshots(site, "volumes") if "quorate-swarm-data" in each["tags"]]


def has_started(site: Site) -> bool:
    return any("data_at_start" in swarm or swarm.get("brought_back") for swarm in site.world.swarms.values())


@each_recovery
def test_no_task_starts_before_every_host_has_its_data(site: Site, playbook, begin) -> None:
    """The name of a volume and the commands have braces, which Ansible must not take for templates."""
    case = begin(site)
    clusters = [host["cluster"] for host in site.world.hosts.values()]
    site.world.hosts["w1"]["download_fails"] = "connection reset"
    run = site.play(playbook, **case.options)
    assert run.status != 0 and "w1: Could not download volume" in run.output, run.output
    assert data_of(site) == {"m1": DATA["m1"]}
    assert not has_started(site) and [host["cluster"] for host in site.world.hosts.values()] == clusters

    site.world.hosts["w1"]["download_fails"] = ""
    run = site.play(playbook, **case.options)
    assert run.status == 0 and case.done(), run.output
    assert site.world.hosts["w1"]["commands"] == [RESTORE]
    assert {each["files"]["dump"] for each in data_snapshots(site)} == {"", DUMP}


@each_recovery
def test_the_plan_names_the_data_and_changes_nothing(site: Site, playbook, begin) -> None:
    case = begin(site)
    before = site.everything()
    checked = site.play(playbook, "--check", **case.options)
    assert checked.status == 0 and re.search("w1 +volume queue-2 +will restore from w1", checked.output), checked.output
    asked = site.play(playbook, f"{playbook}_confirmed=no", **case.options)
    assert asked.status != 0 and f"Set {playbook}_confirmed to true" in " ".join(asked.output.split()), asked.output
    assert site.everything() == before


@pytest.mark.thorough
@each_recovery
def test_the_plan_finds_a_missing_snapshot_before_any_change(site: Site, playbook, begin) -> None:
    case = begin(site)
    (lost,) = (each["id"] for each in data_snapshots(site) if each["files"]["content"] == "orders")
    (file,) = site.controller.glob(f"repository/volumes*/{lost}.json")
    file.unlink()
    before = site.everything()
    run = site.play(playbook, f"{playbook}_confirmed=no", **case.options)
    assert run.status != 0 and "WARNING: w1: volume db of db cannot be restored" in run.output, run.output
    assert site.everything() == before


@each_recovery
def test_a_failed_dump_holds_back_only_its_service(site: Site, playbook, begin) -> None:
    case = begin(site)
    site.world.hosts["w1"]["command_fails"] = "no {{ such }} image"
    run = site.play(playbook, **case.options)
    assert run.status != 0 and "volume db of db was not restored" in " ".join(run.output.split()), run.output
    assert has_started(site) and data_of(site) == {**DATA, "w1": {"queue-2": DATA["w1"]["queue-2"]}}

    site.world.hosts["w1"]["command_fails"] = ""
    run = site.play(playbook, **case.options)
    assert run.status == 0 and data_of(site) == DATA, run.output


@pytest.mark.thorough
def test_hosts_with_other_names_get_the_data_of_the_nodes_that_they_replace(site: Site) -> None:
    case = restore_with_data(site)
    site.world.hosts["new"] = {**site.world.hosts.pop("w1"), "hostname": "new", "address": "10.0.0.99"}
    refused = site.play("restore", **case.options)
    assert refused.status != 0 and "-e restore_nodes=w1=HOST" in refused.output, refused.output
    run = site.play("restore", "restore_nodes=w1=new", **case.options)
    assert run.status == 0 and all_up(site, 3, 4), run.output
    assert site.world.swarms[RED]["data_at_start"] == {"m1": DATA["m1"], "new": DATA["w1"]}


def test_a_node_that_fails_makes_the_point_incomplete(site: Site) -> None:
    case = CASES["backup_data"](site)
    site.world.hosts["w1"].update(fails="the disk is full", fails_in="swarm_data_backup")
    run = site.play("backup_data", **case.options)
    said = " ".join(run.output.split())
    assert run.status != 0 and "volume db, volume queue-2 of w1 is missing: the disk is full" in said, run.output
    assert ["complete" in each["tags"] for each in snapshots(site, "points")] == [False]


@pytest.mark.thorough
def test_no_service_stops_until_every_host_has_downloaded_its_data(site: Site) -> None:
    case = CASES["restore_data"](site)
    site.world.hosts["w1"]["download_fails"] = "connection reset"
    swarm = repr(site.world.swarms)
    run = site.play("restore_data", **case.options)
    assert run.status != 0 and "No service was stopped" in run.output, run.output
    assert repr(site.world.swarms) == swarm and data_of(site)["m1"] == {"queue-1": "spoilt"}


@pytest.mark.parametrize("names", [["swarm_backup_password"], ["swarm_backup_password", "swarm_data_repository"]])
def test_workers_follow_the_password_of_the_managers(site: Site, names: list[str]) -> None:
    repository = swarm_with_data(site)["swarm_data_repository"]
    settings = {"swarm_backup_password": repository.pop("password"), "swarm_data_repository": repository}
    site.variables |= {"swarm_backup_password": "", **{name: settings[name] for name in settings.keys() - names}}
    of_managers = site.inventory()["all"]["children"]["swarm_managers"]
    site.groups["swarm_managers"] = {**of_managers, "vars": {name: settings[name] for name in names}}

    run = site.play("backup_data")
    assert run.status == 0, run.output
    assert "orders" in {each["files"]["content"] for each in data_snapshots(site)}
