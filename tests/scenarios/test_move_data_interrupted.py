# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a killed controller or a power cut before any step, a rerun finishes the move with every acknowledged commit."""

from __future__ import annotations

import pytest
from helpers import databases
from helpers.backup import ask, is_healthy
from helpers.interruption import halted_before, interruption
from helpers.moving import FollowingWriter, assert_nothing_left, never_twice

from quorate_lab.process import wait_until
from quorate_lab.slots import borrowed_lab

#: Each finds another state on the disks or in the swarm. The tasks that are left out only test a connection or decide.
STEPS = [
    "Prepare the target, and pull the images",
    "Let the target read the source",
    "Copy the data while the services run",
    "Stop the services",
    "Set the source aside once its containers have stopped",
    "Copy the last changes, and verify the copy",
    "Record that the copy is complete",
    "Put the copy in place",
    "Start the services, and wait until they are healthy",
    "Clean up the source",
    "Clean up the target",
    "Remove the record of the move",
]


@pytest.fixture
def lab(engine):
    with borrowed_lab(engine, disks=True) as made:
        made.up(1, 2)
        yield made


def wait_until_replaced(manager, victim):
    """Wait until Swarm has given up the node, and has tried to place its tasks elsewhere."""

    def has_tried():
        node = ask(manager, "GET", f"/nodes/{victim}")
        tasks = (task for task in ask(manager, "GET", "/tasks") if task["DesiredState"] in ("ready", "running"))
        return node["Status"]["State"] == "down" and all(
            task.get("NodeID") != node["ID"] and (task["Status"]["State"] == "running" or task["Status"].get("Err"))
            for task in tasks
        )

    wait_until(has_tried, timeout=90, what=f"the tasks of {victim}", interval=0.5)


@pytest.mark.parametrize("step", STEPS)
@pytest.mark.parametrize("victim", ["controller", "w1", "w2"])
def test_a_rerun_finishes_the_move(lab, playbook, tmp_path, victim, step):
    """No constraint keeps the service with its data."""
    manager, workers = lab.host("m1"), [lab.host("w1"), lab.host("w2")]
    kind = "postgresql" if step.startswith(("Copy the last", "Start")) else "sqlite"
    options = ["--restart-delay=1s", "--stop-grace-period=2s"]
    service = databases.deploy(manager, kind, constraints=["node.hostname==w1"], options=options, hosts=workers)
    manager.docker("node", "update", "--availability=pause", "m1")
    manager.docker("service", "update", "--detach", "--no-resolve-image", "--constraint-rm=node.hostname==w1", "db")
    for host in workers:
        host.run("sync --file-system /var/lib/docker /")

    def run(env=None):
        variables = {"move_data": "db", "move_data_target": "w2", "move_data_confirmed": True}
        return playbook(
            lab, "move_data", {**variables, "swarm_wait_timeout": 20 if env else 120}, check_rc=False, env=env
        )

    with FollowingWriter(service) as writer, never_twice(workers, "db-data"):
        if victim == "controller":
            assert run(interruption("kill_before", QUORATE_KILL_BEFORE=step)).rc < 0
        else:
            with halted_before(step, run, tmp_path) as (dummy, go_on):
                lab.host(victim).kill(lose_unsynced=True)
                first = go_on()
            assert "Traceback" not in first.stdout
            wait_until_replaced(manager, victim)
            lab.host(victim).start()
            wait_until(lambda: is_healthy(manager), timeout=60, what="the nodes")
        again = run()
        assert again.rc == 0, again.readable()[-5000:]
        writer.wait_for_commit()
    writer.assert_all_on("w2")
    assert_nothing_left(lab)
