# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role membership and a restore without joins, from plays of one host, with a service that has local data."""

from __future__ import annotations

from helpers.backup import ask, node_id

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


def on_m1(role, *entry_points):
    tasks = [{"include_role": {"name": f"quorate.swarm.{role}", "tasks_from": name}} for name in entry_points]
    return [{"hosts": "m1", "gather_facts": False, "tasks": tasks}]


def test_membership_keeps_labels_and_data(lab_factory, playbook):
    with lab_factory(managers=1, workers=1) as lab:
        manager, worker = lab.host("m1"), lab.host("w1")
        start_database(manager, worker)
        manager.run("docker node update --label-add zone=b w1")
        before, cluster = node_id(worker), ask(manager, "GET", "/swarm")["ID"]
        variables = {"membership_host": "w1", "membership_role": "worker", "membership_cluster_id": cluster}

        run = playbook(lab, on_m1("membership", "undisturbed.yml", "leave.yml", "join.yml"), variables)

        assert "membership is deprecated" in " ".join(run.stderr.split())
        node = ask(manager, "GET", "/nodes/w1")
        assert node["ID"] != before and node["Spec"]["Labels"] == {"zone": "b"}
        assert_database_is_back(manager, worker)

        manager.run("docker node update --label-rm zone w1")
        former = [{"id": before, "hostname": "w1", "labels": {"zone": "c"}, "availability": "active"}]
        playbook(lab, on_m1("membership", "join"), {**variables, "membership_former": former})
        assert ask(manager, "GET", f"/nodes/{node['ID']}")["Spec"]["Labels"] == {"zone": "c"}

        worker.run("systemd-run --unit quorate-swarm-dead-man sleep 600")
        variables["membership_wait_timeout"] = 1
        refused = playbook(lab, on_m1("membership", "undisturbed"), variables, check_rc=False)
        assert refused.rc != 0 and "Do not start the engine of w1" in refused.stdout


def test_a_service_stays_parked_until_its_host_may_join(lab_factory, playbook, module):
    with lab_factory(managers=2, workers=0) as lab:
        first, second = lab.host("m1"), lab.host("m2")
        first.run("docker node update --label-add disk=ssd m2")
        start_database(first, second, "--constraint node.labels.disk==ssd")
        archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
        second.run("docker swarm leave --force")
        first.run("docker swarm leave --force")
        variables = {"restore_archive": archive, "restore_archive_on": "host", "restore_confirmed": True}

        run = playbook(lab, on_m1("restore", "main"), variables, ["-e", "restore_join=false"])

        assert "Still parked: db." in run.stdout and "Left out as requested: m2." in run.stdout
        assert ask(second, "GET", "/info")["Swarm"]["LocalNodeState"] == "inactive"
        playbook(lab, on_m1("bring_nodes_back", "main"))
        assert_database_is_back(first, second)
