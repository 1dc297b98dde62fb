# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore_data beside a backup and a deployment, and its cancellation."""

from __future__ import annotations

import functools

import pytest
from helpers import markers
from helpers.interruption import halted_before
from helpers.markers import Site

CONFIRMED = "restore_data_confirmed=true"
STOP = "Stop the services that use the data"
MOVE = "Put the restored data in place"


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory):
    """The service db has a task and a volume on each of two nodes."""
    lab = lab_factory(1, 1)
    markers.create(lab.hosts["m1"], "db", "slot-{{.Task.Slot}}", "--replicas=2", "--replicas-max-per-node=1")
    return Site(lab, playbook, tmp_path_factory.mktemp("data") / "points")


@pytest.fixture(scope="module")
def original(site):
    tasks = markers.tasks(site.lab, 2)
    site.back_up()
    return places(tasks)


def places(tasks):
    return {name: (task.host, task.identity) for name, task in tasks.items()}


def spoil(site):
    for task in markers.tasks(site.lab, 2).values():
        markers.overwrite(site.lab, task, "spoiled")
    return markers.tasks(site.lab, 2)


def restore(site):
    return functools.partial(site.run, "restore_data", "restore_data=service/db", CONFIRMED, check_rc=False)


def own_volumes(site):
    listed = ("volume", "ls", "--quiet", "--filter=label=quorate.swarm.volume")
    return {(name, volume) for name, host in site.lab.hosts.items() for volume in host.docker(*listed).split()}


def test_a_half_swapped_restore_is_cancelled(site, original, tmp_path):
    before, manager, worker = spoil(site), site.lab.hosts["m1"], site.lab.hosts["w1"]
    specs, volumes = markers.specs(manager), own_volumes(site)
    (slot,) = (name[-1] for name, task in before.items() if task.host == "w1")
    with halted_before(MOVE, restore(site), tmp_path) as (dummy, go_on):
        worker.docker("run", "--detach", "--name=reader", f"--volume=slot-{slot}:/data", "busybox", "sleep", "1d")
        assert go_on().rc != 0
    worker.docker("rm", "--force", "reader")
    assert any(host == "m1" and "before-restore" in name for host, name in own_volumes(site) - volumes)

    site.playbook(site.lab, "restore_data", args=["-e", "restore_data_cancel=true", "-e", CONFIRMED])

    assert places(markers.tasks(site.lab, 2)) == places(before)
    assert (markers.specs(manager), own_volumes(site)) == (specs, volumes)


def test_a_backup_is_refused_between_the_download_and_the_stop(site, original, tmp_path):
    before = spoil(site)
    with halted_before(STOP, restore(site), tmp_path) as (controller, go_on):
        refused = site.run("backup_data", check_rc=False)
        assert refused.rc != 0 and f"process {controller} " in " ".join(refused.stdout.split())
        assert markers.tasks(site.lab, 2) == before
        assert go_on().rc == 0
    assert places(markers.tasks(site.lab, 2)) == original


def test_a_service_that_is_deployed_while_it_is_stopped_ends_on_its_restored_data(site, original, tmp_path):
    spoil(site)
    manager = site.lab.hosts["m1"]
    spec = manager.api("GET", "/services/db")[1]["Spec"]
    spec["Labels"]["release"] = "2"
    run = functools.partial(restore(site), "swarm_wait_timeout=20")
    with halted_before(MOVE, run, tmp_path) as (dummy, go_on):
        version = manager.api("GET", "/services/db")[1]["Version"]["Index"]
        assert manager.api("POST", f"/services/db/update?version={version}", spec)[0] == 200
        markers.tasks(site.lab, 2)
        assert go_on().rc == 0
    assert places(markers.tasks(site.lab, 2)) == original
    assert manager.api("GET", "/services/db")[1]["Spec"]["Labels"] == spec["Labels"]
