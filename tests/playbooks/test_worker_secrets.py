# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a worker is sent: its own data, and no archive, unlock key or manager token."""

from __future__ import annotations

import json
import shutil

import pytest
from cases import BLUE, KEY, RED, swarm_with_data

pytestmark = pytest.mark.slow


@pytest.fixture
def backed_up(site):
    site.variables.update(swarm_with_data(site), swarm_unlock_keys=[KEY])
    site.world.swarms[RED]["key"] = KEY
    site.world.add_swarm(BLUE, ["spare"])
    site.world.hosts["spare"]["group"] = "elsewhere"
    site.add_recovery_point({})
    forget_calls(site)
    return site


def forget_calls(site):
    (site.world.folder / "all_calls").write_text("")


def sent_to(site, host):
    """The name and the options of each module that a host has run."""
    calls = map(json.loads, (site.world.folder / "all_calls").read_text().splitlines())
    return [(name, options) for receiver, name, options in calls if receiver == host]


def verified_on(site, host):
    options = [options for name, options in sent_to(site, host) if name == "swarm_data_verify"]
    return sorted(data["source"] for call in options for snapshot in call["snapshots"] for data in snapshot["data"])


def modules_of(site, host):
    return {name for name, dummy in sent_to(site, host)}


def own_play(site, hosts, **keywords):
    path = site.controller / "own.yml"
    role = {"role": "quorate.swarm.verify_backup", **keywords}
    path.write_text(json.dumps([{"hosts": hosts, "gather_facts": False, "roles": [role]}]))
    return site.play(path)


def test_each_node_verifies_its_own_data_and_one_manager_the_archive(backed_up):
    site = backed_up
    run = site.play("verify_backup")
    assert run.status == 0, run.output
    assert (verified_on(site, "m1"), verified_on(site, "w1")) == (["queue-1"], ["db", "queue-2"])
    assert modules_of(site, "w1") == {"swarm_info", "swarm_data_verify"}
    assert [host for host in site.world.hosts if "swarm_backup_info" in modules_of(site, host)] == ["m1"]
    assert KEY not in json.dumps(sent_to(site, "w1"))
    assert "3 of 3 copies of data good" in run.output


@pytest.mark.parametrize("reason", ["unreachable", "limit", "successor"])
def test_a_manager_verifies_the_data_of_a_node_that_cannot(backed_up, reason):
    site = backed_up
    worker = site.world.hosts["w1"]
    if reason == "unreachable":
        worker["unreachable"] = "no route"
    elif reason == "successor":
        nodes = site.world.swarms[RED]["nodes"]
        nodes["successor"] = nodes.pop(worker["node"])
        worker["node"] = "successor"
    run = site.play("verify_backup", *(["--limit=m2,m3"] if reason == "limit" else []))
    assert run.status == 0, run.output
    assert verified_on(site, "m2" if reason == "limit" else "m1") == ["db", "queue-1", "queue-2"]
    assert not verified_on(site, "w1")
    assert ("w1 verifies no data" in run.output) == (reason == "unreachable")


@pytest.mark.parametrize("group", ["swarm_workers", "swarm_managers", "elsewhere"])
def test_a_named_worker_is_refused_in_any_group(backed_up, group):
    site = backed_up
    site.world.hosts["w1"]["group"] = group
    run = site.play("verify_backup", "verify_backup_host=w1")
    assert run.status == 2
    assert "a worker must not get the archive" in run.output
    assert modules_of(site, "w1") == {"swarm_info"}


@pytest.mark.parametrize("host", ["m2", "spare"])
def test_a_named_manager_or_spare_host_verifies_everything(backed_up, host):
    run = backed_up.play("verify_backup", f"verify_backup_host={host}")
    assert run.status == 0, run.output
    assert verified_on(backed_up, host) == ["db", "queue-1", "queue-2"]
    assert not sent_to(backed_up, "w1")


@pytest.mark.parametrize(("hosts", "keywords"), [("w1", {}), ("m1", {"delegate_to": "w1", "run_once": True})])
def test_the_role_sends_a_worker_nothing_in_a_play_without_a_manager(backed_up, hosts, keywords):
    assert own_play(backed_up, hosts, **keywords).status == 2
    assert modules_of(backed_up, "w1") <= {"swarm_info"}


def test_without_a_data_repository_the_managers_verify_the_archives_that_they_have(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    assert "no archive was found" in site.play("verify_backup").output
    site.add_archive("m2")
    run = site.play("verify_backup")
    assert run.status == 0, run.output
    assert "1 of 1 archives good" in run.output
    assert modules_of(site, "w1") == {"swarm_info"}


@pytest.mark.parametrize("playbook", ["health", "repair", "report"])
def test_a_host_of_the_workers_group_gets_no_key_by_saying_that_it_is_locked(backed_up, playbook):
    site = backed_up
    site.world.hosts["m3"].update(group="swarm_workers", locked=True)
    site.play(playbook)
    assert KEY not in json.dumps(sent_to(site, "m3"))


def test_a_module_in_an_own_play_gives_the_shared_key_only_to_managers(backed_up):
    site = backed_up
    site.world.hosts["m2"]["locked"] = True
    site.world.hosts["m3"].update(group="swarm_workers", locked=True)
    path = site.controller / "own.yml"
    path.write_text(
        json.dumps([{"hosts": "m2,m3", "gather_facts": False, "tasks": [{"quorate.swarm.swarm_unlock": {}}]}])
    )
    run = site.play(path)
    assert (site.world.hosts["m2"]["locked"], site.world.hosts["m3"]["locked"]) == (False, True)
    assert "m3 was given no key, because it is in the workers' group" in run.output


def test_maintain_does_not_restart_a_manager_that_would_get_no_key(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"], key=KEY)
    site.variables["swarm_escrow_file"] = str(site.controller / "escrow")
    assert site.play("rotate_unlock_key", rotate_unlock_key_policy="never").status == 0
    site.world.hosts["m3"]["group"] = "swarm_workers"
    run = site.play("maintain", maintain_confirmed=True, maintain_reboot="always")
    assert run.status == 2
    assert "the manager m3 is in the workers' group" in run.output
    assert "swarm_maintenance" not in modules_of(site, "m3")


def test_no_role_sends_an_archive_to_a_host_of_the_workers_group(site):
    site.world.add_swarm(RED, ["m1", "m2"])
    archive = shutil.copy(site.add_archive("m1"), site.controller)
    site.world.hosts["m2"]["group"] = "swarm_workers"
    path = site.controller / "own.yml"
    path.write_text(json.dumps([{"hosts": "m2", "gather_facts": False, "roles": ["quorate.swarm.history"]}]))
    run = site.play(path, swarm_archive=archive)
    assert "Could not send the archive to m2" in run.output
    assert "swarm_history" not in modules_of(site, "m2")


@pytest.mark.parametrize(("named", "is_sent"), [("", False), ("m2", True)])
def test_a_host_of_the_workers_group_opens_the_repository_of_archives_only_if_it_is_named(site, named, is_sent):
    site.world.add_swarm(RED, ["m1", "m2"])
    site.world.hosts["m2"]["group"] = "swarm_workers"
    place = {"repository": "/srv/archives", "password": "opens every archive"}
    path = site.controller / "own.yml"
    path.write_text(json.dumps([{"hosts": "m2", "gather_facts": False, "roles": ["quorate.swarm.history"]}]))
    site.play(path, swarm_archive="latest", swarm_archive_restic=place, swarm_archive_on=named)
    assert (place["password"] in json.dumps(sent_to(site, "m2"))) == is_sent
