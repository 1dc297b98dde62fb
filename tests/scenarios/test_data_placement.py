# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore and replay with a recovery point: every task starts on its own data, whatever the new hosts are called."""

from __future__ import annotations

import ipaddress

from helpers import markers
from helpers.markers import Site

TASKS = 11
RENAMED = {"m1": "m7", "w1": "w8", "w2": "w9"}


def deploy(site):
    manager = site.lab.hosts["m1"]
    manager.docker("node", "update", "--label-add=db=yes", "w1")
    site.lab.hosts["w1"].run("mkdir -p /srv/shop/uploads")
    w2 = manager.docker("node", "inspect", "--format={{.ID}}", "w2")
    markers.create(manager, "labelled", "labelled", "--constraint=node.labels.db==yes")
    markers.create(manager, "unpinned", "unpinned")
    markers.create(manager, "slots", "slot-{{.Task.Slot}}", "--replicas=3")
    markers.create(manager, "global", "global-{{.Node.ID}}", "--mode=global")
    markers.create(manager, "by-name", "of-{{.Node.Hostname}}", "--constraint=node.hostname==w2")
    markers.create(manager, "by-id", "own-{{.Node.ID}}", f"--constraint=node.id=={w2}")
    markers.create(manager, "bound", "/srv/shop/uploads", "--constraint=node.hostname==w1", label="/srv/shop/uploads")
    found = markers.tasks(site.lab, TASKS)
    site.back_up()
    return found


def replace(lab, names):
    """Destroy hosts, and boot fresh ones at other addresses."""
    addresses = {old: str(ipaddress.ip_address(lab.hosts[old].address) + 40) for old in names}
    for old in names:
        lab.rm(old)
    return [lab.add(new, address=addresses[old]) for old, new in names.items()]


def expected(before, names):
    """The host and the identity that each task must have on the new hosts."""
    moved = {name: (names.get(task.host, task.host), task.identity) for name, task in before.items()}
    return {f"global@{value[0]}" if "@" in name else name: value for name, value in moved.items()}


def seen(lab):
    return {name: (task.host, task.identity) for name, task in markers.tasks(lab, TASKS).items()}


def test_a_restore_on_hosts_of_other_names_starts_every_task_on_its_data(lab_factory, playbook, tmp_path):
    with lab_factory(1, 2) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        before = deploy(site)
        fresh = replace(lab, RENAMED)
        common = ("swarm_recovery_point=latest", "restore_move_address=true", "restore_lost_managers=m1")

        unmapped = site.run("restore", *common, "restore_host=m7", "restore_confirmed=true", check_rc=False)
        assert unmapped.rc != 0
        assert "restore_nodes=w1=HOST,w2=HOST" in unmapped.stdout
        assert [host.docker("volume", "ls", "--quiet") for host in fresh] == ["", "", ""]

        site.run("restore", *common, "restore_nodes=m1=m7,w1=w8,w2=w9", "restore_confirmed=true")

        assert seen(lab) == expected(before, RENAMED)
        assert markers.empty_starts(fresh) == []
        assert sorted(fresh[0].docker("node", "ls", "--format={{.Hostname}}").split()) == ["m7", "w8", "w9"]
        assert not [spec for spec in markers.specs(fresh[0]).values() if "parked" in spec]


def test_data_that_has_survived_is_newer_and_stays(lab_factory, playbook, tmp_path):
    with lab_factory(1, 2) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        before = deploy(site)
        survivors = {name: task for name, task in before.items() if task.host == "w2"}
        for name, task in survivors.items():
            markers.overwrite(lab, task, f"newer-{name}")
        address = lab.hosts["m1"].address
        lab.rm("m1")
        fresh = [lab.add("m1", address=address), *replace(lab, {"w1": "w1"})]

        run = site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true")

        assert seen(lab) == {**expected(before, {}), **{name: ("w2", f"newer-{name}") for name in survivors}}
        assert markers.empty_starts(fresh) == []
        assert "volume of-w2 has survived" in run.stdout


def test_a_replay_in_a_new_swarm_takes_the_data_along(lab_factory, playbook, tmp_path):
    with lab_factory(1, 2) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        before = deploy(site)
        fresh = replace(lab, RENAMED)
        lab.form_swarm(autolock=False, addresses={})
        typed = ("swarm_recovery_point=latest", "replay_nodes=m1=m7,w1=w8,w2=w9", "replay_start=true")

        assert site.run("replay", *typed, check_rc=False).rc != 0
        assert [host.docker("volume", "ls", "--quiet") for host in fresh] == ["", "", ""]

        site.run("replay", *typed, "replay_confirmed=true")

        assert seen(lab) == expected(before, RENAMED)
        assert markers.empty_starts(fresh) == []
