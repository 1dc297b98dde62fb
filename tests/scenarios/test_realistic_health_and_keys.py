# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""health and unlock on the realistic swarm."""

from __future__ import annotations

import pytest
from helpers.backup import ask, wait_until_healthy
from helpers.escrow import Escrow
from helpers.realistic import realistic_swarm
from helpers.runner import STATS

from quorate_lab.process import wait_until


@pytest.fixture(scope="module")
def deployed(lab_factory):
    return realistic_swarm(lab_factory, managers=3, workers=0, autolock=True, on="m3")


@pytest.fixture
def swarm(deployed):
    wait_until_healthy(deployed.manager)
    deployed.record()
    return deployed


@pytest.fixture
def operate(swarm, playbook, tmp_path):
    """Run a playbook with an escrow that holds the current unlock key."""
    escrow, manager = Escrow(tmp_path), swarm.manager
    escrow.put(ask(manager, "GET", "/swarm")["ID"], [ask(manager, "GET", "/swarm/unlockkey")["UnlockKey"]])

    def run(name, *, check_rc=True, **variables):
        return playbook(swarm.lab, name, {**escrow.configuration, **variables}, escrow.args, check_rc, env=STATS)

    return run


def objects(run, finding):
    (verdict,) = run.stats["quorate_health"]["swarms"]
    return [each["object"] for each in verdict["findings"] if each["id"] == finding]


def test_health_names_the_unpinned_services_and_changes_nothing(swarm, operate):
    assert objects(operate("health"), "service_unpinned") == ["db", "shard"]
    swarm.check(timeout=0)


def test_health_finds_a_reloaded_live_restore(swarm, operate):
    configure = "mkdir -p /etc/docker; cat >/etc/docker/daemon.json; systemctl reload docker"
    swarm.lab.hosts["m2"].run(configure, input='{"live-restore": true}')
    try:
        run = operate("health", check_rc=False)
    finally:
        swarm.lab.hosts["m2"].run(configure, input='{"live-restore": false}')
    assert (run.rc, objects(run, "engine_cannot_start")) == (2, ["m2"])


def test_unlock_completes_an_interrupted_restart(swarm, operate, module):
    assert module(swarm.lab, "m1", "swarm_hold", node="m3")["services"] == ["db", "shard"]
    assert list(module(swarm.lab, "m3", "swarm_engine", state="restarted")["containers"]["waiting"]) == ["console"]
    run = operate("health", check_rc=False)
    assert [objects(run, each) for each in ("manager_locked", "hold_left", "containers_left_stopped")] == [["m3"]] * 3

    assert "host m3: container console was started again" in operate("unlock").stdout

    assert not module(swarm.lab, "m1", "swarm_hold", node="m3", state="absent")["failed"]
    swarm.check()


def test_the_restart_remedy_keeps_tasks_on_their_data(swarm, operate):
    """With a long heartbeat, a manager is unreachable while its tasks are still assigned to it."""
    manager, lost = swarm.lab.hosts["m1"], swarm.lab.hosts["m3"]
    manager.docker("swarm", "update", "--autolock=false", "--dispatcher-heartbeat=2m")
    key = lost.docker_directory / "swarm/certificates/swarm-node.key"
    wait_until(lambda: "ENCRYPTED" not in key.read_text(), timeout=30, what="the end of autolock")
    operate("health")  # meanwhile every node gets the new period
    swarm.record()
    lost.run("systemctl stop docker.socket docker.service")

    run = operate("health", health_remedy="restart", health_confirmed=True)

    assert "held on its data (volume dbdata)" in run.stdout
    swarm.check(stopped=["console"])  # the test has stopped it, not the remedy
