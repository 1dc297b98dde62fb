# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run with a variable that release 2.0 has removed is refused before any change, and names the replacement."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from cases import BLUE, KEY, RED

from ansible_collections.quorate.swarm.tests.unit.fake_monitor import running_monitor

ROOT = Path(__file__).parents[2]
#: Each as its role, its name and its replacement, by the manual of release 1.5.0.
REMOVED = [
    line.split()
    for line in (ROOT / "tests/unit/fixtures/released/1.5.0/deprecated_variables.txt").read_text().splitlines()
]
VALUE = "value-that-may-be-secret"
REFUSAL = "variables that quorate.swarm 2.0 has removed"
HOT = "backup_method=hot"
slow = pytest.mark.slow


@pytest.fixture
def swarm(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    return site


@pytest.fixture
def monitor():
    with running_monitor() as running:
        yield running


def set_for_host(site, host, **variables):
    (site.world.folder / "host_vars").mkdir(exist_ok=True)
    (site.world.folder / f"host_vars/{host}.yml").write_text(json.dumps(variables))


def own_play(site, hosts="all", **keywords):
    path = site.world.folder / "own.yml"
    path.write_text(json.dumps([{"hosts": hosts, "gather_facts": False, **keywords}]))
    return path


def refusal(site, *arguments, **options):
    """Run a playbook that must fail before it sends any module to a host, and return its output."""
    run = site.play(*arguments, **options)
    assert run.status == 2 and REFUSAL in run.output, run.output
    assert not (site.world.folder / "all_calls").exists()
    assert VALUE not in run.output
    return run.output


@pytest.mark.thorough
@pytest.mark.parametrize(("role", "name", "replacement"), REMOVED, ids=[name for role, name, replacement in REMOVED])
def test_each_is_refused_with_its_replacement(swarm, role, name, replacement):
    playbook = "unlock" if role == "unlock_key_escrow" else role
    host = {f"{role}_host": "m1"} if role in ("copy_archive", "verify_backup") else {}
    swarm.variables[name] = VALUE
    assert f"Replace {name} by {replacement}" in refusal(swarm, playbook, **host)


def test_one_error_lists_those_of_all_hosts_and_reaches_the_monitor(swarm, monitor):
    swarm.callback = "quorate.swarm.summary"
    set_for_host(swarm, "m3", backup_collect_to=VALUE)
    output = refusal(swarm, "backup", f"backup_directory={VALUE}", swarm_heartbeat_url=monitor.healthchecks)
    listed = "Replace backup_collect_to by swarm_copies; backup_directory by swarm_backup_directory."
    assert " ".join(output.split()).count(listed) == 1, output
    ((state, message),) = monitor.events
    assert state == "down" and listed in message


@slow
@pytest.mark.parametrize("playbook", ["backup_data", "verify_backup"])
def test_the_other_roles_with_a_heartbeat_report_it_too(swarm, monitor, playbook):
    refusal(swarm, playbook, unlock_key_escrow_file=VALUE, verify_backup_host="m1", swarm_heartbeat_url=monitor.kuma)
    ((state, message),) = monitor.events
    assert state == "down" and "unlock_key_escrow_file by swarm_escrow_file" in message


@slow
def test_an_invalid_option_reaches_the_monitor_too(swarm, monitor):
    assert swarm.play("backup", "backup_method=tepid", swarm_heartbeat_url=monitor.kuma).status == 2
    ((state, message),) = monitor.events
    assert state == "down" and "backup_method" in message


@slow
def test_one_that_names_the_only_group_of_managers_is_refused_and_reported(site, monitor):
    site.world.add_host("m1", group="production")
    set_for_host(site, "m1", backup_managers_group="production", swarm_heartbeat_url=monitor.kuma)
    assert "backup_managers_group by swarm_managers_group" in refusal(site, "backup")
    assert monitor.states == ["down"]


@slow
@pytest.mark.parametrize("source", ["play", "role"])
def test_it_is_found_in_a_play_of_the_user(swarm, source):
    given = {"play": {}, "role": {}, source: {"backup_collect_to": VALUE}}
    refusal(swarm, own_play(swarm, vars=given["play"], roles=[{"role": "quorate.swarm.backup", "vars": given["role"]}]))


@slow
def test_ansible_itself_refuses_it_as_a_parameter_of_the_role(swarm):
    run = swarm.play(own_play(swarm, roles=[{"role": "quorate.swarm.backup", "backup_collect_to": VALUE}]))
    assert run.status == 2 and "backup_collect_to. Supported parameters" in run.output, run.output
    assert VALUE not in run.output and not (swarm.world.folder / "all_calls").exists()


@slow
@pytest.mark.parametrize(
    ("playbook", "name"),
    [("maintain", "backup_collect_to"), ("report", "health_expect"), ("repair", "rejoin_manager_wait_timeout")],
)
def test_one_of_an_included_role_is_refused_at_the_start(swarm, playbook, name):
    assert name in refusal(swarm, playbook, **{name: VALUE})


@slow
def test_a_value_that_cannot_be_rendered_counts_as_set(swarm):
    set_for_host(swarm, "m2", backup_collect_to=f"{VALUE}{{{{ nowhere }}}}")
    refusal(swarm, "backup")


@slow
@pytest.mark.parametrize(
    "variables",
    [
        {"backup_directory": "/srv/dumps", "swarm_unrelated_variables": ["backup_directory"]},
        {"backup_collect_to": "", "backup_copies": [], "backup_directory": "{{ nowhere | default('') }}"},
        {"restore_archive": "dump.sql", "health_expect": "200"},
    ],
    ids=["exempted", "empty", "of other roles"],
)
def test_these_neither_stop_nor_change_a_backup(swarm, variables):
    swarm.variables.update(variables)
    run = swarm.play("backup", HOT)
    assert run.status == 0 and "WARNING" not in run.output, run.output
    assert len(list(swarm.world.folder.glob("hosts/*/var/backups/quorate-swarm/*.tar.gz"))) == 1


@slow
def test_a_host_that_does_not_run_the_role_is_not_asked(swarm):
    swarm.world.add_host("web", group="web")
    set_for_host(swarm, "web", backup_directory="/srv/dumps")
    task = {"include_role": {"name": "quorate.swarm.backup"}, "when": "inventory_hostname != 'web'"}
    run = swarm.play(own_play(swarm, tasks=[task]), HOT)
    assert run.status == 0, run.output


@slow
@pytest.mark.parametrize("name", ["unlock_key_escrow_file", "unlock_key_escrow_tasks"])
def test_a_module_makes_no_key_that_the_old_escrow_would_not_get(site, name):
    site.world.add_swarm(RED, ["m1"], key=KEY)
    run = site.play(own_play(site, tasks=[{"quorate.swarm.swarm_unlock_key": {"rotate": True}}]), **{name: VALUE})
    assert run.status == 2 and f"Replace {name} by" in run.output, run.output
    assert site.world.swarms[RED]["key"] == KEY


@slow
@pytest.mark.parametrize(
    ("task", "replacement"),
    [
        ({"quorate.swarm.swarm_restic_fetch": {}}, "the module quorate.swarm.swarm_archive_fetch"),
        ({"debug": {"msg": "{{ 'a' | quorate.swarm.name_list }}"}}, "the filter ansible.builtin.split"),
    ],
)
def test_a_removed_plugin_names_its_replacement(swarm, task, replacement):
    run = swarm.play(own_play(swarm, tasks=[task]))
    assert run.status != 0 and f"Use {replacement} instead" in run.output, run.output


MIGRATION = ROOT / "docs/examples/migrate_escrow_tasks.yml"
TASK_FILE = str(Path(__file__).parent / "tasks/escrow.yml")


def hold_keys(site, cluster, key):
    """Give the store of the task file a current and a retired key of a swarm, and return the entries."""
    rotated = "2026-02-01T00:00:00Z"
    entries = [
        {"cluster_id": cluster, "key": key, "created": rotated, "retired": None},
        {"cluster_id": cluster, "key": f"SWMKEY-1-{'Q' * 43}", "created": "2026-01-01T00:00:00Z", "retired": rotated},
    ]
    (site.controller / cluster).write_text(json.dumps(entries))
    site.variables.update(unlock_key_escrow_tasks=TASK_FILE, store_directory=str(site.controller))
    return entries


def escrowed(site, name):
    secret = VaultSecret((site.world.folder / "vault-password").read_bytes())
    stored = json.loads(VaultLib([("default", secret)]).decrypt((site.controller / name).read_bytes()))
    return [{name: entry[name] for name in entry.keys() - {"fingerprint"}} for entry in stored["unlock_keys"]]


@slow
def test_the_example_copies_the_keys_out_of_a_task_file(site):
    site.world.add_swarm(RED, ["m1", "m2"], key=KEY)
    site.world.add_swarm(BLUE, ["b1"], key=KEY)
    entries = {"red": hold_keys(site, RED, KEY), "blue": hold_keys(site, BLUE, KEY)}
    for host, escrow in {"m1": "red", "m2": "red", "b1": "blue"}.items():
        site.world.hosts[host]["group"] = "production"
        set_for_host(site, host, swarm_escrow_file=f"~/{escrow}", swarm_managers_group="production")
    run = site.play(MIGRATION, "-v", task_file=TASK_FILE)
    assert run.status == 0, run.output
    assert {name: escrowed(site, name) for name in entries} == entries


@slow
def test_the_example_needs_the_id_of_a_lost_swarm(site):
    site.world.add_swarm(RED, ["m1"], key=KEY)
    entries = hold_keys(site, RED, KEY)
    site.world.lose("m1")
    site.variables["swarm_escrow_file"] = "~/keys"
    run = site.play(MIGRATION, task_file=TASK_FILE)
    assert run.status == 2 and "-e cluster_id=ID" in run.output, run.output
    assert site.play(MIGRATION, task_file=TASK_FILE, cluster_id=RED).status == 0
    assert escrowed(site, "keys") == entries
