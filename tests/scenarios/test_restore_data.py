# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore_data replaces the data of a running swarm, deletes nothing, and leaves the services as they were."""

from __future__ import annotations

import json
import re
import shlex
import shutil

import pytest
from helpers import markers
from helpers.interruption import interruption
from helpers.markers import Site

from quorate_lab.process import wait_until

TASKS = 9
CONFIRMED = "restore_data_confirmed=true"
STEPS = (
    "Stop the services that use the data",
    "Put the restored data in place",
    "Start the services on the nodes with their data",
)


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory):
    lab = lab_factory(1, 2)
    manager, worker = lab.hosts["m1"], lab.hosts["w1"]
    worker.run("mkdir -p /srv/disk && mount -t tmpfs -o size=300m disk /srv/disk")
    markers.create(
        manager, "shop_db", "shop_db", "--label=com.docker.stack.namespace=shop", "--constraint=node.hostname==w2"
    )
    markers.create(
        manager, "shop_slots", "slot-{{.Task.Slot}}", "--label=com.docker.stack.namespace=shop", "--replicas=3"
    )
    markers.create(manager, "agent", "agent", "--mode=global")
    markers.create(manager, "disk", "/srv/disk", "--constraint=node.hostname==w1", label="/srv/disk")
    manager.docker("node", "update", "--availability=pause", "m1")
    manager.docker("node", "update", "--availability=pause", "w1")
    markers.create(manager, "unpinned", "unpinned")
    markers.tasks(lab, TASKS)
    manager.docker("node", "update", "--availability=active", "m1")
    manager.docker("node", "update", "--availability=active", "w1")
    return Site(lab, playbook, tmp_path_factory.mktemp("data") / "points")


@pytest.fixture(scope="module")
def first(site):
    """The tasks at the first recovery point, and its ID."""
    return markers.tasks(site.lab, TASKS), site.back_up()


def spoil(site, text="spoiled"):
    for task in markers.tasks(site.lab, TASKS).values():
        markers.overwrite(site.lab, task, text)
    return markers.tasks(site.lab, TASKS)


def volumes(host, word):
    return [name for name in host.docker("volume", "ls", "--quiet").split() if word in name]


def content(host, volume):
    return (host.docker_directory / "volumes" / volume / "_data/id").read_text().strip()


def test_nothing_changes_without_confirmation_or_when_a_check_fails(site, first, tmp_path):
    before, worker = spoil(site), site.lab.hosts["w2"]

    def refused(*typed):
        run = site.run("restore_data", *typed, check_rc=False)
        assert run.rc != 0
        return " ".join(run.stdout.split())

    assert site.run("restore_data", "restore_data=stack/shop", check_rc=False).needs_confirmation
    assert site.run("restore_data", "restore_data=stack/shop", CONFIRMED, "--check").rc == 0
    wrong = json.dumps({"swarm_data_repository": {"directory": str(site.repository), "password": "mistaken"}})
    assert "wrong password" in refused("restore_data=stack/shop", CONFIRMED, wrong)

    damaged = shutil.copytree(site.repository, tmp_path / "damaged")
    for snapshot in list(damaged.glob("volumes*/snapshots/*")):
        snapshot.unlink()
    assert "the repository lacks volume shop_db" in refused(
        "restore_data=shop_db", CONFIRMED, f"swarm_data_repository={damaged}"
    )

    site.lab.hosts["w1"].run("head -c 100m /dev/zero > /srv/disk/filler")
    assert "MiB are needed" in refused("restore_data=service/disk,stack/shop", CONFIRMED)
    site.lab.hosts["w1"].run("rm /srv/disk/filler")

    worker.docker("run", "--detach", "--init", "--name=visitor", "--volume=shop_db:/data", "busybox", "sleep", "600")
    assert "in use by visitor" in refused("restore_data=volume/shop_db", CONFIRMED)
    worker.docker("rm", "--force", "visitor")

    assert markers.tasks(site.lab, TASKS) == before
    assert [volumes(host, "restore") for host in site.lab.hosts.values()] == [[], [], []]


def test_a_stack_returns_to_an_earlier_point_and_other_services_are_left_alone(site, first):
    (original, point), manager = first, site.lab.hosts["m1"]
    spoiled, specs = spoil(site), markers.specs(manager)
    site.back_up()

    site.run("restore_data", "restore_data=stack/shop", f"swarm_recovery_point={point}", CONFIRMED)

    after = markers.tasks(site.lab, TASKS)
    for name, task in after.items():
        if name.startswith("shop_"):
            assert (task.host, task.identity) == (original[name].host, original[name].identity)
        else:
            assert task == spoiled[name]
    worker = site.lab.hosts["w2"]
    assert [content(worker, name) for name in volumes(worker, "shop_db.before-restore")] == ["spoiled"]
    assert volumes(worker, "quorate-swarm") == []
    assert markers.specs(manager) == specs


def test_a_run_that_is_killed_before_each_step_continues(site, first):
    (original, point), manager, worker = first, site.lab.hosts["m1"], site.lab.hosts["w1"]
    text = "interrupted"
    spoil(site, text)
    specs, typed = markers.specs(manager), ("restore_data=all", f"swarm_recovery_point={point}", CONFIRMED)
    earlier = set(volumes(worker, "agent.before-restore"))

    for step in STEPS:
        killed = interruption("kill_before", QUORATE_KILL_BEFORE=step)
        assert site.run("restore_data", *typed, check_rc=False, env=killed).rc < 0, step
    site.run("restore_data", *typed)

    after = markers.tasks(site.lab, TASKS)
    assert {name: (task.host, task.identity) for name, task in after.items()} == {
        name: (task.host, task.identity) for name, task in original.items()
    }
    assert [content(worker, name) for name in set(volumes(worker, "agent.before-restore")) - earlier] == [text]
    assert text in worker.run("cat /srv/disk/.quorate-swarm-before-restore-*/id").stdout.split()
    assert markers.specs(manager) == specs


def test_a_rerun_after_a_failed_start_restores_the_data_for_the_former_version(site, first):
    (original, point), manager = first, site.lab.hosts["m1"]
    typed = ("restore_data=service/shop_db", f"swarm_recovery_point={point}", CONFIRMED)
    update = ("service", "update", "--detach", "--no-resolve-image", "shop_db")
    manager.docker(*update, "--health-cmd=false", "--args=sh -c 'echo migrated > /data/id; exit 1'")
    for is_rerun in (False, True):
        failed = site.run("restore_data", *typed, "swarm_wait_timeout=10", check_rc=False)
        assert failed.rc and ("NOT again" in " ".join(failed.stdout.split())) is is_rerun
    assert content(site.lab.hosts["w2"], "shop_db") == "migrated"
    manager.docker(*update, "--no-healthcheck", f"--args=sh -c {shlex.quote(markers.SCRIPT)}")

    site.run("restore_data", *typed)

    assert markers.tasks(site.lab, TASKS)["shop_db.1"].identity == original["shop_db.1"].identity


def test_the_data_of_a_lost_worker_comes_back_on_other_nodes(site, first):
    (original, point), manager = first, site.lab.hosts["m1"]
    site.lab.rm("w2")

    def has_moved():
        return manager.docker("service", "ps", "--format={{.Node}}", "unpinned").split()[0] in ("m1", "w1")

    wait_until(has_moved, timeout=120, what="a task in place of the lost one", interval=1)
    empty = markers.tasks(site.lab, TASKS - 2)["unpinned.1"]
    assert empty.identity != original["unpinned.1"].identity

    site.run(
        "restore_data", "restore_data=service/unpinned,service/shop_slots", f"swarm_recovery_point={point}", CONFIRMED
    )
    homeless = site.run(
        "restore_data", "restore_data=service/shop_db", f"swarm_recovery_point={point}", CONFIRMED, check_rc=False
    )
    assert "restore_data_nodes=w2=HOST" in homeless.stdout
    site.run(
        "restore_data",
        "restore_data=service/shop_db",
        "restore_data_nodes=w2=w1",
        f"swarm_recovery_point={point}",
        CONFIRMED,
    )

    after = markers.tasks(site.lab, TASKS - 1)
    restored = [name for name in after if name.startswith(("shop_", "unpinned"))]
    assert [after[name].identity for name in restored] == [original[name].identity for name in restored]
    assert (len(restored), after["shop_db.1"].host, after["unpinned.1"].host) == (5, "w1", empty.host)


def test_the_printed_option_brings_the_data_to_a_renamed_service_on_another_node(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site, manager = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        markers.create(manager, "old", "wiki", "--constraint=node.hostname==w1")
        before = markers.tasks(lab, 1)["old.1"]
        site.back_up()
        manager.docker("service", "rm", "old")
        markers.tasks(lab, 0)
        markers.create(manager, "new", "wiki", "--constraint=node.hostname==m1")
        markers.tasks(lab, 1)

        refused = site.run("restore_data", "restore_data=volume/wiki", CONFIRMED, check_rc=False)
        assert refused.rc
        option = re.search(r"To REPLACE .* -e (restore_data_nodes=[\w=]+)", refused.stdout)[1]
        site.run("restore_data", "restore_data=volume/wiki", CONFIRMED, option)

        assert markers.tasks(lab, 1)["new.1"].identity == before.identity


def test_a_service_that_a_restore_has_left_parked_gets_its_data(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site, address = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"].address
        markers.create(lab.hosts["m1"], "db", "db")
        before = markers.tasks(lab, 1)
        site.back_up()
        lab.rm("m1")
        fresh = lab.add("m1", address=address)
        site.run("restore", "swarm_recovery_point=latest", "restore_nodes=m1=none", "restore_confirmed=true")
        assert fresh.docker("ps", "--all", "--quiet") == ""

        site.run("restore_data", "restore_data=service/db", CONFIRMED)

        assert markers.identities(markers.tasks(lab, 1)) == markers.identities(before)
        assert markers.empty_starts([fresh]) == []
        assert "parked" not in markers.specs(fresh)["db"]


def test_bring_back_does_not_start_a_service_whose_data_is_half_restored(lab_factory, module):
    with lab_factory(1, 0) as lab:
        manager = lab.hosts["m1"]
        markers.create(manager, "db", "db")
        markers.tasks(lab, 1)
        own = markers.specs(manager)
        before = module(lab, "m1", "swarm_backup", method="hot")["archive"]
        service = {
            "id": manager.docker("service", "inspect", "--format={{.ID}}", "db"),
            "nodes": [manager.docker("node", "ls", "--quiet")],
        }
        module(lab, "m1", "swarm_data_services", state="stopped", recovery_point="20260131T020304Z", services=[service])
        stopped = markers.specs(manager)
        assert stopped != own
        meanwhile = module(lab, "m1", "swarm_backup", method="hot")["archive"]
        manager.run("echo blue | docker config create colour - && docker config rm colour")

        assert module(lab, "m1", "swarm_bring_back", objects=["config/colour"])["changed"]
        assert markers.specs(manager) == stopped
        for options in ({"objects": ["service/db"]}, {"objects": [], "everything": True}):
            result = module(lab, "m1", "swarm_bring_back", archive=before, **options)
            assert result["left_out"] == [{"kind": "services", "name": "db", "reason": "restoring"}]
            assert markers.specs(manager) == stopped
        manager.docker("service", "update", "--detach", "--label-add=team=a", "db")
        refused = module(lab, "m1", "swarm_bring_back", objects=["service/db"], archive=before)
        assert refused["failed"] and "restore_data" in refused["msg"]

        manager.docker("service", "rm", "db")
        assert not module(lab, "m1", "swarm_bring_back", objects=["service/db"], archive=meanwhile)["failed"]
        assert markers.specs(manager) == own
