# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check of the realistic swarm fails for each kind of damage. The tests share one swarm and add to its damage."""

from __future__ import annotations

from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import ask, node_id
from helpers.realistic import DIFFERENT, NEW_TRUST, Damaged, RealisticSwarm, realistic_swarm

from quorate_lab.process import wait_until

UPDATE = "docker service update --detach --no-resolve-image"


@pytest.fixture(scope="module")
def shared(lab_factory: LabFactory) -> RealisticSwarm:
    return realistic_swarm(lab_factory, managers=1, workers=1, autolock=True, on="m1", place={"ledger": "w1"})


@pytest.fixture
def swarm(shared: RealisticSwarm) -> RealisticSwarm:
    shared.record()
    return shared


def problems(swarm: RealisticSwarm, **declared: Any) -> set[str]:
    with pytest.raises(Damaged) as raised:
        swarm.check(timeout=0, **declared)
    return set(raised.value.problems)


def test_an_untouched_swarm_passes_with_unpinned_tasks_on_the_chosen_hosts(swarm: RealisticSwarm) -> None:
    swarm.check(timeout=0)
    assert [swarm.host_of(name) for name in ("db", "shard.1", "shard.2", "ledger")] == ["m1", "m1", "w1", "w1"]
    assert "Constraints" not in swarm.manager.docker("service", "inspect", "db", "shard", "batch")


def test_a_declared_change_must_have_happened(swarm: RealisticSwarm) -> None:
    found = problems(swarm, changed={"swarm/RootCA": DIFFERENT}, stopped=["web"], added=["secret/new"])
    assert found == {"swarm/RootCA", "running/web", "secret/new"}


@pytest.mark.parametrize(
    ("command", "path"),
    [
        (f"{UPDATE} --label-add left=behind db", "service/db/Labels/left"),
        ("docker node update --label-rm rack w1", "node/w1/Labels/rack"),
        ("docker swarm join-token --rotate worker", "swarm/JoinTokens/Worker"),
        ("docker swarm unlock-key --rotate", "swarm/UnlockKey"),
        ("docker swarm update --task-history-limit 9", "swarm/Spec/Orchestration/TaskHistoryRetentionLimit"),
        ("docker stop console", "running/console"),
        ("docker stop $(docker ps -qf name=once)", "running/once"),
        ("docker pause $(docker ps -qf name=batch)", "running/batch"),
        (f"{UPDATE} --force migrate", "runs/migrate"),
        ("cp /srv/files/records /var/lib/docker/volumes/shard1/_data", "data/shard.1"),
        ("rm /srv/files/records", "data/files"),
    ],
)
def test_damage_fails_unless_declared(swarm: RealisticSwarm, command: str, path: str) -> None:
    swarm.manager.run(command)
    swarm.check(changed={path: DIFFERENT})
    assert path in problems(swarm)


def test_a_rotated_ca(swarm: RealisticSwarm) -> None:
    swarm.manager.docker("swarm", "ca", "--rotate", "--quiet")
    swarm.check(changed=NEW_TRUST)
    assert {"swarm/RootCA", "swarm/JoinTokens/Manager"} <= problems(swarm)


def test_a_task_that_ran_on_an_empty_volume_and_went_back(swarm: RealisticSwarm) -> None:
    swarm.manager.run(f"{UPDATE} --constraint-add node.hostname==w1 db")
    swarm.check(changed={"data/db": "empty"}, ignore=["service/db", "empty"])
    swarm.manager.run(f"{UPDATE} --constraint-rm node.hostname==w1 --constraint-add node.hostname==m1 db")
    swarm.check(ignore=["service/db", "empty"])
    swarm.manager.run(f"{UPDATE} --constraint-rm node.hostname==m1 db")
    swarm.check(lost_data=["db"])
    assert problems(swarm) == {"empty/db/w1"}


def test_a_recreated_service_passes_only_with_the_same_secret(swarm: RealisticSwarm) -> None:
    manager = swarm.manager
    spec = ask(manager, "GET", "/services/web")["Spec"]

    def recreate(value: str) -> None:
        manager.run("docker service rm web && docker secret rm password")
        swarm.check(gone=["service/web", "secret/password"])
        assert {"service/web/Name", "running/web", "secret/password/Name"} <= problems(swarm)
        created = manager.run("docker secret create --label com.docker.stack.namespace=shop password -", input=value)
        spec["TaskTemplate"]["ContainerSpec"]["Secrets"][0]["SecretID"] = created.stdout.strip()
        ask(manager, "POST", "/services/create", spec)

    recreate("another")
    swarm.check(ignore=["secret"])
    assert problems(swarm) == {"secret/password/Data"}
    recreate("kept-from-everybody")
    swarm.check()


def test_a_careless_rejoin(swarm: RealisticSwarm) -> None:
    manager, worker = swarm.lab.hosts.values()
    old_id = node_id(worker)
    worker.docker("swarm", "leave")
    manager.docker("node", "rm", "--force", old_id)
    mark = manager.docker_directory / "volumes/shard2/_data/started-empty"
    wait_until(mark.exists, timeout=60, what="the move of shard.2")
    token = ask(manager, "GET", "/swarm")["JoinTokens"]["Worker"]
    ask(worker, "POST", "/swarm/join", {"ListenAddr": "0.0.0.0", "RemoteAddrs": [manager.address], "JoinToken": token})
    assert {"service/ledger/TaskTemplate/Placement/Constraints", "running/ledger", "empty/shard.2/m1"} <= problems(
        swarm
    )

    manager.run(f"{UPDATE} --constraint-rm node.id=={old_id} --constraint-add node.id=={node_id(worker)} ledger")
    swarm.check(lost_data=["shard.2"], ignore=["address/w1", "node/w1/Labels"])
    assert problems(swarm, lost_data=["shard.2"], ignore=["node/w1/Labels"]) == {
        "address/w1/listen",
        "address/w1/data-path",
    }
