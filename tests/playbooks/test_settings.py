# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables and inventories as users give them to ansible-playbook: old names, misspellings and missing groups."""

from __future__ import annotations

import json

import pytest
from cases import CASES, KEY, RED, archives, out_of_service

thorough = pytest.mark.thorough


@pytest.fixture
def swarm(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    return site


def said(run):
    return " ".join(run.output.split())


def write(site, name, content):
    path = site.controller / name
    path.write_text(json.dumps(content))
    return path


def inventory(site, variables):
    """The argument for a second inventory, with these variables and an empty group."""
    content = {"all": {"vars": variables, "children": {"staging": {}}}}
    return f"--inventory={write(site, 'more.json', content)}"


@pytest.mark.parametrize(
    "source", ["role", *(pytest.param(name, marks=thorough) for name in ("extra", "inventory", "play"))]
)
def test_settings_apply_from_every_source(swarm, source):
    settings = {"swarm_backup_directory": "/srv/old", "swarm_copies": "copies", "swarm_metrics_directory": "~/metrics"}
    given = {"role": {}, "extra": {}, "inventory": {}, "play": {}, source: settings}
    (swarm.controller / "metrics").mkdir()
    roles = [{"role": "quorate.swarm.backup", "vars": given["role"]}]
    play = {"hosts": "swarm_managers", "gather_facts": False, "vars": given["play"], "roles": roles}
    run = swarm.play(write(swarm, "play.yml", [play]), inventory(swarm, given["inventory"]), **given["extra"])
    assert run.status == 0, run.output
    (archive,) = swarm.world.root("m2").glob("srv/old/*")
    assert (swarm.controller / "copies" / f"{archive.name}.age").exists()
    assert [("backup" in path.name) for path in swarm.controller.glob("metrics/*.prom")] == [True]
    assert "[WARNING]" not in run.output, run.output


@thorough
def test_the_archive_that_is_named_is_the_one_verified(swarm):
    swarm.add_archive("m2")
    named = ("swarm_archive_on=localhost", "swarm_archive=~/gone.tar.gz")
    run = swarm.play("verify_backup", "verify_backup_host=m2", *named)
    assert run.status == 2
    assert "gone.tar.gz on m2: NOT GOOD" in said(run)


@thorough
def test_an_unmet_expectation_of_health_fails_the_run(swarm):
    run = swarm.play("health", swarm_expect=[{"query": "length(nodes)", "is": 99, "message": "too few nodes"}])
    assert run.status == 2
    assert "too few nodes" in said(run)
    assert "swarm_workers" not in run.output


@thorough
def test_an_unmet_expectation_of_restore_fails_the_run(site):
    expect = [{"query": "length(nodes)", "is": 99, "message": "too few nodes"}]
    options = CASES["restore"](site).options
    run = site.play("restore", "restore_join=false", "swarm_wait_timeout=1", swarm_expect=expect, **options)
    assert run.status == 2
    assert "too few nodes" in said(run)


@thorough
def test_an_empty_group_does_not_fall_back_to_all_managers(swarm):
    run = swarm.play("drain_managers", inventory(swarm, {}), "swarm_managers_group=staging")
    assert run.status != 0
    assert "Groups found: staging (empty), swarm_managers." in said(run)
    assert out_of_service(swarm) == []


def test_a_wrongly_named_group_fails_but_passes_the_syntax_check(site):
    site.world.add_host("m1", group="managers")
    run = site.play("backup")
    assert run.status != 0
    assert "Groups found: managers." in said(run)
    assert site.play("backup", "--syntax-check").status == 0


@thorough
@pytest.mark.parametrize(
    ("argument", "message"),
    [
        ("swarm_copys=/srv/copies", "Did you mean swarm_copies?"),
        ("backup_hosts=m2, m3", "Quote the value"),
        (f"swarm_unlock_keys={KEY}, {KEY}", "Quote the value"),
        ("--limit=store", "excludes all hosts"),
    ],
    ids=["misspelt", "cut off", "key cut off", "limit"],
)
def test_a_mistake_on_the_command_line_stops_the_run(swarm, argument, message):
    swarm.world.add_host("store", group="stores")
    run = swarm.play("backup", argument)
    assert run.status != 0
    assert message in said(run)
    assert archives(swarm, "m2") == []


@thorough
def test_a_misspelling_in_the_inventory_is_one_warning(swarm):
    run = swarm.play("backup", inventory(swarm, {"swarm_copys": "/srv/copies", "backup_user": "{{ undefined }}"}))
    assert run.status == 0, run.output
    assert "Did you mean swarm_copies?" in said(run)
    assert run.output.count("[WARNING]") == 1
