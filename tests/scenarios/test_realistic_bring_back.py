# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Services of the realistic swarm are removed or changed by mistake, and come back on their own data."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest
from helpers.backup import ask
from helpers.realistic import realistic_swarm
from helpers.stack import PLAN, REPORT, create_service, running

from quorate_lab.process import wait_until

CONFIRMED = {"bring_back_confirmed": True}


@pytest.fixture(scope="module")
def swarm(lab_factory):
    """Left to itself, the scheduler would put db on the idle m1, and one shard on each node."""
    return realistic_swarm(lab_factory, managers=1, workers=2, on="w2", place={"shard": ["w2", "w1", "w2"]})


def remove(swarm, *services):
    swarm.manager.docker("service", "rm", *services)

    def are_gone():
        names = " ".join(host.docker("ps", "--format={{.Names}}") for host in swarm.lab.hosts.values())
        return not any(f"{service}." in names for service in services)

    wait_until(are_gone, timeout=60, what="the end of the tasks")


def test_a_removed_stack_comes_back_on_its_data(swarm, playbook):
    manager, lab = swarm.manager, swarm.lab
    remove(swarm, "db", "shard", "web", "files", "ledger", "exporter")
    manager.run("docker secret rm password && docker config rm settings && docker network rm back")
    given = {"bring_back": "stack/shop,service/files,service/ledger,service/exporter", **CONFIRMED}
    lab.hosts["m1"].docker("volume", "create", "dbdata")  # a stale copy

    manager.docker("node", "update", "--availability=pause", "w1")
    refused = playbook(lab, "bring_back", given, check_rc=False)
    message = " ".join(refused.stdout.split())
    assert refused.rc != 0
    assert "service shard: volume shard2 of task 2 is on w1, which has the availability pause" in message
    assert "allow_empty_volumes to true" in message
    assert (set(running(manager)), ask(manager, "GET", "/secrets")) == ({"once", "batch", "migrate"}, [])
    manager.docker("node", "update", "--availability=active", "w1")

    done = playbook(lab, "bring_back", given)
    assert "service db will start: task 1 on w2 with volume dbdata" in done.told(PLAN)
    assert "service shard: created as it was" in done.told(REPORT)
    swarm.check(timeout=0, ignore=["network/back/IPAM", "network/back/Options"])
    shard = ask(manager, "GET", "/services/shard")
    assert shard["PreviousSpec"] == shard["Spec"]


def test_a_service_is_set_back_on_its_data(swarm, playbook, module):
    manager, lab = swarm.manager, swarm.lab
    swarm.record()
    archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    given = {"bring_back": "service/db,service/shard", "swarm_archive": archive, "swarm_archive_on": "m1", **CONFIRMED}
    manager.docker("service", "update", "--quiet", "--env-add=A=1", "--constraint-add=node.hostname==w2", "db")
    manager.docker("service", "scale", "shard=2")
    kept = set(manager.docker("service", "ps", "--quiet", "--filter=desired-state=running", "shard").split())

    done = playbook(lab, "bring_back", given)
    assert "service db has local data, so all its tasks will stop before the new ones start" in done.told(PLAN)
    swarm.check(timeout=0)
    assert kept < set(manager.docker("service", "ps", "--quiet", "--filter=desired-state=running", "shard").split())


def test_the_next_run_finishes_one_that_was_killed_while_a_node_was_paused(swarm, playbook):
    """The third task waits, because another service has reserved the processors of its node."""
    manager, lab = swarm.manager, swarm.lab
    manager.docker("service", "update", "--detach", "--replicas=0", "--reserve-cpu=0.2", "shard")
    wait_until(lambda: running(manager)["shard"] == 0, timeout=60, what="the end of the shards")
    manager.run("for node in m1 w1 w2; do docker node update --availability=pause $node; done")
    manager.docker("service", "scale", "--detach", "shard=3")
    remove(swarm, "shard")
    manager.run("for node in m1 w1 w2; do docker node update --availability=active $node; done")
    cpus = ask(manager, "GET", "/nodes/w2")["Description"]["Resources"]["NanoCPUs"] / 1e9
    create_service(manager, "hog", "--constraint=node.hostname==w2", f"--reserve-cpu={cpus - 0.3:.1f}")
    given = {"bring_back": "service/shard", **CONFIRMED}

    def third_task_waits():
        return any(
            task.get("Slot") == 3 and "insufficient" in task["Status"].get("Err", "")
            for task in ask(manager, "GET", "/tasks")
        )

    with ThreadPoolExecutor() as pool:
        killed = pool.submit(playbook, lab, "bring_back", given, check_rc=False)
        wait_until(third_task_waits, timeout=240, what="the third task", interval=0.5)
        (module_pid,) = manager.run("pgrep ^python3").stdout.split()
        manager.run(f"kill -9 {module_pid}")
        assert killed.result().rc != 0
    assert ask(manager, "GET", "/nodes/w1")["Spec"]["Availability"] == "pause"

    # While the task cannot start, a run fails, but resumes the node without letting the task go there.
    assert playbook(lab, "bring_back", {**given, "swarm_wait_timeout": 5}, check_rc=False).rc != 0
    assert ask(manager, "GET", "/nodes/w1")["Spec"]["Availability"] == "active"
    remove(swarm, "hog")
    assert "service shard: started as it was" in playbook(lab, "bring_back", given).told(REPORT)
    swarm.check(timeout=0, ignore=["service/shard/TaskTemplate/Resources"])
