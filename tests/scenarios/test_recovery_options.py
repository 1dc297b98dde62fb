# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore without joins, from plays of one host, with a service that has local data."""

from __future__ import annotations

from helpers.backup import ask

from quorate_lab.process import wait_until


def start_database(manager, host, options=""):
    manager.run("docker node update --availability pause m1")
    manager.run(
        f"docker service create --quiet --no-resolve-image --name db --stop-grace-period 1s {options} "
        "--mount src=data,dst=/data busybox:latest sleep 1000000"
    )
    manager.run("docker node update --availability active m1")
    host.run("echo kept >/var/lib/docker/volumes/data/_data/row")


def assert_database_is_back(manager, host):
    wait_until(lambda: "db.1" in host.run("docker ps").stdout, timeout=60, what="the database")
    assert host.run("docker exec $(docker ps -qf name=db.1) cat /data/row").stdout.strip() == "kept"
    assert "data" not in manager.run("docker volume ls -q").stdout
    assert not ask(manager, "GET", "/services/db")["Spec"]["Labels"]


def on_m1(role):
    return [{"hosts": "m1", "gather_facts": False, "tasks": [{"include_role": {"name": f"quorate.swarm.{role}"}}]}]


def test_a_service_stays_parked_until_its_host_may_join(lab_factory, playbook, module):
    with lab_factory(managers=2, workers=0) as lab:
        first, second = lab.host("m1"), lab.host("m2")
        first.run("docker node update --label-add disk=ssd m2")
        start_database(first, second, "--constraint node.labels.disk==ssd")
        archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
        second.run("docker swarm leave --force")
        first.run("docker swarm leave --force")
        variables = {"swarm_archive": archive, "swarm_archive_on": "m1", "restore_confirmed": True}

        run = playbook(lab, on_m1("restore"), variables, ["-e", "restore_join=false"])

        assert "Still parked: db." in run.stdout and "Left out as requested: m2." in run.stdout
        assert ask(second, "GET", "/info")["Swarm"]["LocalNodeState"] == "inactive"
        playbook(lab, on_m1("bring_nodes_back"))
        assert_database_is_back(first, second)
