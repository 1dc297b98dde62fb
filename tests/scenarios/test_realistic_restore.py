# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup, loss of every manager, and restore, on the realistic swarm."""

from __future__ import annotations

import json
import re

from helpers.backup import ask, wait_until_healthy
from helpers.interruption import interruption
from helpers.realistic import NEW_TOKENS, realistic_swarm
from helpers.realistic_workloads import DATA_FILE

from quorate_lab.process import wait_until

VOLUMES = "/var/lib/docker/volumes"


def back_up(playbook, lab, tmp_path, host, **variables):
    """Back up one manager, and return the variables that restore its archive on a host of the same name."""
    playbook(lab, "backup", {"backup_hosts": [host], "swarm_copies": str(tmp_path), **variables})
    (archive,) = tmp_path.rglob("*.tar.gz.age")
    return {
        "restore_host": host,
        "swarm_archive": str(archive),
        "restore_confirmed": True,
    }


def replace(swarm, *names):
    for name in names:
        address = swarm.lab.host(name).address
        swarm.lab.rm(name)
        swarm.add_host(name, address)


def containers(host):
    return {each["Id"] for each in ask(host, "GET", "/containers/json")}


def test_all_managers_are_lost_and_restored(lab_factory, playbook, tmp_path):
    """w1 runs on undisturbed. The tasks of w2 end while there is no manager, and must return to their data."""
    place = {"db": "w2", "once": "w2", "web": ["w1", "m1"]}
    swarm = realistic_swarm(lab_factory, managers=2, workers=2, on="w1", place=place)
    with swarm.lab as lab:
        restore = back_up(playbook, lab, tmp_path, "m1")
        undisturbed = containers(lab.host("w1"))
        replace(swarm, "m1", "m2")
        lab.host("w2").run("docker kill $(docker ps -q)")

        run = playbook(lab, "restore", restore, inventory=swarm.write_inventory(tmp_path / "inventory"))

        swarm.check(changed=NEW_TOKENS)
        assert "w2: db.1 will stay with its data (volume dbdata)" in run.stdout
        assert undisturbed <= containers(lab.host("w1"))


def test_a_restore_that_is_killed_while_services_are_parked_continues(lab_factory, playbook, tmp_path):
    swarm = realistic_swarm(lab_factory, managers=1, workers=1, on="w1", place={"shard": ["w1", "w1"]})
    with swarm.lab as lab:
        restore = back_up(playbook, lab, tmp_path, "m1")
        replace(swarm, "m1")
        lab.host("w1").run("docker kill $(docker ps -q --filter label=com.docker.swarm.task.id)")
        inventory = swarm.write_inventory(tmp_path / "inventory")
        typed = ["-e", " ".join(f"{name}={value}" for name, value in restore.items())]

        killed = interruption("kill_before", QUORATE_KILL_BEFORE="Look for parked services")
        playbook(lab, "restore", args=typed, inventory=inventory, env=killed, check_rc=False)
        assert "quorate.swarm.parked" in ask(lab.host("m1"), "GET", "/services/db")["Spec"]["Labels"]
        playbook(lab, "restore", args=typed, inventory=inventory)

        swarm.check(changed=NEW_TOKENS)


def test_tasks_whose_data_is_lost_stay_pending(lab_factory, playbook, tmp_path):
    """The archive is a cold backup of the manager with the data, so it also contains holds."""
    place = {"db": "m2", "ledger": "m2", "once": "m2", "files": "m3", "shard": ["m3", "w1"]}
    swarm = realistic_swarm(lab_factory, managers=3, workers=1, place=place)
    with swarm.lab as lab:
        restore = back_up(playbook, lab, tmp_path, "m2", backup_method="cold")
        saved = lab.host("m2").run(f"cat {VOLUMES}/dbdata/_data/{DATA_FILE}").stdout
        replace(swarm, "m1", "m2", "m3")
        inventory = swarm.write_inventory(tmp_path / "inventory")

        run = playbook(lab, "restore", restore, inventory=inventory)

        assert "m2: db.1 will stay pending unless that node returns with its data (volume dbdata)" in run.stdout
        assert "files.1 (bind mount /srv/files on m3) stays parked" in run.stdout
        assert "Still parked: db, files, ledger, shard." in run.stdout
        parked = [f"service/{name}" for name in ("db", "files", "ledger", "shard")]
        swarm.check(
            changed=NEW_TOKENS,
            stopped=["db", "files", "ledger"],
            gone=["data/shard.1"],
            ignore=[*parked, "running/shard"],
        )
        assert swarm.host_of("shard.2") == "w1"

        worker = lab.host("w1")
        worker.run(f"docker volume create dbdata && printf '{saved}' >{VOLUMES}/dbdata/_data/{DATA_FILE}")
        command = re.search(r"docker node update --label-add \S+\.db\.1=\w+ NODE", run.stdout)[0]
        swarm.manager.run(command.replace("NODE", "w1"))
        wait_until(lambda: "db.1." in worker.run("docker ps").stdout, timeout=60, what="db on w1")

        run = playbook(lab, "bring_nodes_back", args=["-e", "swarm_allow_empty_volumes=true"], inventory=inventory)

        assert "ledger.1 was released WITHOUT its data (volume ledgerdata on m2)" in run.stdout
        swarm.check(changed=NEW_TOKENS, lost_data=["files", "ledger", "shard.1"])


def test_tasks_that_changed_after_the_backup_keep_their_current_data(lab_factory, playbook, tmp_path):
    """Since the backup, db has moved to w2 and both shards have new task IDs. w1 then has to join with a new node ID."""
    swarm = realistic_swarm(lab_factory, managers=1, workers=2, autolock=True, on="w1", place={"console": "w2"})
    with swarm.lab as lab:
        manager, first, second = lab.hosts.values()
        keys = {"swarm_unlock_keys": [lab.unlock_key]}
        restore = back_up(playbook, lab, tmp_path, "m1", **keys)
        second.run(f"docker volume create dbdata && printf newer >{VOLUMES}/dbdata/_data/{DATA_FILE}")
        for task, source, target, other in (
            ("db.1", first, second, "w1"),
            ("shard.1", first, first, "w2"),
            ("shard.2", second, second, "w1"),
        ):
            manager.run(f"for node in m1 {other}; do docker node update --availability pause $node; done")
            source.run(f"docker rm --force $(docker ps -q --filter name={task})")
            wait_until(lambda host=target, name=task: name in host.run("docker ps").stdout, timeout=60, what=task)
            manager.run(f"for node in m1 {other}; do docker node update --availability active $node; done")
        replace(swarm, "m1")
        swarm.erase_state("w1")
        inventory = swarm.write_inventory(tmp_path / "inventory")

        run = playbook(lab, "restore", restore | keys, inventory=inventory)

        assert "w2: db.1 will stay with its data (volume dbdata)" in run.stdout
        swarm.check(changed={**NEW_TOKENS, "data/db": "newer"})


def test_a_release_by_a_newer_engine_restarts_no_task(lab_factory, playbook, tmp_path):
    """A newer engine changes this spec when it is written back through the API, which would move the task."""
    with lab_factory(1, 1, engine="20.10") as lab:
        manager, worker = lab.hosts.values()
        manager.run(
            "docker node update --availability pause m1 && docker network create -d overlay back && "
            "echo x | docker secret create key - && docker service create --quiet --no-resolve-image --name db "
            "--mount src=dbdata,dst=/data --network back --secret key --limit-memory 64m --health-cmd true "
            "--health-interval 1s --publish 5432:5432 busybox:latest sleep 1000000 && "
            "docker node update --availability active m1"
        )
        before, address = containers(worker), manager.address
        restore = back_up(playbook, lab, tmp_path, "m1")
        lab.rm("m1")
        manager = lab.add("m1", address=address, engine="28.5")

        run = playbook(lab, "restore", restore)

        assert "Released parked services: db" in run.stdout
        tasks = [task for task in ask(manager, "GET", "/tasks") if task["DesiredState"] != "shutdown"]
        assert {task["Status"].get("ContainerStatus", {}).get("ContainerID") for task in tasks} == before

        manager.run("docker service rollback --detach db")
        assert "Released parked services: db" in playbook(lab, "bring_nodes_back").stdout
        assert containers(worker) == before


def test_a_plugin_service_is_restored(lab_factory, playbook, module, tmp_path):
    with lab_factory(1, 0) as lab:
        manager = lab.host("m1")
        config = json.loads(manager.run("cat /etc/docker/daemon.json || echo {}").stdout) | {"experimental": True}
        manager.run("cat >/etc/docker/daemon.json && systemctl restart docker", input=json.dumps(config))
        wait_until_healthy(manager)
        template = {
            "Runtime": "plugin",
            "PluginSpec": {"Name": "plug", "Remote": "127.0.0.1:1/plug:latest"},
            "Placement": {"Constraints": ["node.role==worker"]},
        }
        ask(manager, "POST", "/services/create", {"Name": "plug", "TaskTemplate": template, "Mode": {"Global": {}}})
        back_up(playbook, lab, tmp_path, "m1")
        archive = manager.run("find /var/backups -name '*.tar.gz'").stdout.strip()

        result = module(lab, "m1", "swarm_restore", archive=archive, replace_state=True)

        assert not result.get("failed"), result
        assert [service["name"] for service in result["inventory"]["services"]] == ["plug"]
