# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nodes of the realistic swarm leave, join and move. The tests share one lab, and each leaves it whole."""

from __future__ import annotations

import hashlib
import json
from contextlib import contextmanager

import pytest
from helpers.backup import ask, node_id, nodes
from helpers.realistic import add_data_path_address, data_path_address, realistic_swarm

from quorate_lab.process import wait_until

REJOIN_M2 = {"rejoin_manager_host": "m2", "rejoin_manager_even_if_healthy": True, "rejoin_manager_confirmed": True}


@pytest.fixture(scope="module")
def shared_swarm(lab_factory):
    return realistic_swarm(lab_factory, managers=2, workers=1, on="m2")


@pytest.fixture
def swarm(shared_swarm):
    shared_swarm.record()
    return shared_swarm


def text_of(run):
    return " ".join(run.readable().split())


def killed_before(task):
    return {"ANSIBLE_CALLBACKS_ENABLED": "kill_before", "QUORATE_KILL_BEFORE": task}


@contextmanager
def service(manager, name, *options, command="sleep 1d"):
    common = ["--detach", "--no-resolve-image", "--stop-grace-period=0s", "--name", name]
    manager.docker("service", "create", *common, *options, "busybox:latest", *command.split())
    try:
        yield
    finally:
        manager.docker("service", "rm", name)


def tasks(manager, name):
    return ask(manager, "GET", f'/tasks?filters={{"service":["{name}"]}}')


def test_rejoin_manager(swarm, playbook):
    m1, m2 = swarm.lab.hosts["m1"], swarm.lab.hosts["m2"]
    old = node_id(m2)
    with (
        service(m1, "elsewhere", "--mode=global", f"--constraint=Node.ID != {old.upper()}"),
        service(m1, "setup", "--mode=replicated-job", f"--constraint=node.id=={old}", command="true"),
    ):
        wait_until(
            lambda: [task["Status"]["State"] for task in tasks(m1, "setup")] == ["complete"], timeout=60, what="the job"
        )
        on_overlay = ["--network=front", "--ip=10.0.1.200", "--network-alias=fixed", "--restart=unless-stopped"]
        m2.docker("run", "--detach", "--name=tool", *on_overlay, "busybox:latest", "sleep", "1d")
        before = {task["ID"] for name in ("elsewhere", "setup") for task in tasks(m1, name)}
        said = text_of(playbook(swarm.lab, "rejoin_manager", REJOIN_M2))
        assert {task["ID"] for name in ("elsewhere", "setup") for task in tasks(m1, name)} <= before
        placement = ask(m1, "GET", "/services/elsewhere")["Spec"]["TaskTemplate"]["Placement"]
        assert placement["Constraints"] == [f"Node.ID != {node_id(m2)}"]
    assert "10.0.1.200" in m2.docker("exec", "console", "nslookup", "-type=a", "fixed.")
    m2.docker("rm", "--force", "tool")
    assert node_id(m2) != old
    assert "held on its data (volume dbdata)" in said
    assert f"will change the constraint node.id=={old} of service ledger" in said
    assert f"service setup still has node.id=={old}" in said
    swarm.check()
    m2.docker("exec", "console", "nslookup", "-type=a", "tasks.web.")


def test_a_rejoin_that_is_interrupted_at_each_step(swarm, playbook):
    lab, m2 = swarm.lab, swarm.lab.hosts["m2"]
    failed = playbook(lab, "rejoin_manager", {**REJOIN_M2, "swarm_data_path_address": "missing0"}, check_rc=False)
    assert failed.rc != 0
    assert ask(m2, "GET", "/info")["Swarm"]["LocalNodeState"] == "inactive"
    resume = {**REJOIN_M2, "rejoin_manager_even_if_healthy": False}
    for task in (
        "Take over the labels and availability of the former node",
        "Wait for the held tasks, and release them",
    ):
        assert playbook(lab, "rejoin_manager", resume, env=killed_before(task), check_rc=False).rc < 0
    playbook(lab, "rejoin_manager", resume)
    swarm.check()
    m2.docker("exec", "console", "nslookup", "-type=a", "tasks.web.")


def test_a_manager_that_could_not_join_is_not_demoted(swarm, playbook):
    m2 = swarm.lab.hosts["m2"]
    old = node_id(m2)
    configuration = m2.run("cat /etc/docker/daemon.json", check=False).stdout or "{}"
    m2.run("cat >/etc/docker/daemon.json", input=json.dumps({**json.loads(configuration), "live-restore": True}))
    try:
        refused = playbook(swarm.lab, "rejoin_manager", REJOIN_M2, check_rc=False)
    finally:
        m2.run("cat >/etc/docker/daemon.json", input=configuration)
    assert refused.rc != 0 and "Could not rejoin m2: live-restore is enabled" in text_of(refused)
    assert not any(host["changed"] for host in refused.recap.values())
    assert node_id(m2) == old
    swarm.check()


def test_a_node_with_data_is_neither_removed_nor_drained(swarm, playbook, tmp_path):
    inventory = tmp_path / "inventory"
    inventory.write_text(f"m2 swarm_availability=drain\n{swarm.lab.inventory()}")
    for name, variables in (
        ("remove_node", {"remove_node_node": "m2", "remove_node_confirmed": True}),
        ("bootstrap", {}),
    ):
        refused = playbook(swarm.lab, name, variables, inventory=inventory, check_rc=False)
        assert refused.rc != 0
        assert "service db has volume dbdata on m2" in text_of(refused)
        assert "swarm_allow_empty_volumes" in text_of(refused)
    swarm.check()


def test_a_worker_is_added_brought_back_and_removed(swarm, playbook, tmp_path):
    lab, m1 = swarm.lab, swarm.lab.hosts["m1"]
    w2 = swarm.add_host("w2")
    groups = {"swarm_managers": ["m1", "m2"], "swarm_workers": ["w1", "w2"]}
    inventory = swarm.write_inventory(tmp_path / "inventory", groups)
    playbook(lab, "bootstrap", inventory=inventory)
    swarm.check(added=["node/w2"])

    old = node_id(w2)
    with service(m1, "queue", f"--constraint=node.id=={old}", "--mount=source=queue,target=/queue"):

        def container():
            return w2.docker("ps", "--quiet", "--filter=name=queue")

        wait_until(container, timeout=60, what="the queue")
        w2.docker("exec", container(), "touch", "/queue/message")
        w2.docker("swarm", "leave")
        wait_until(lambda: nodes(m1)["w2"] == "down", timeout=60, what="w2 to be down")
        playbook(lab, "bring_nodes_back", {"swarm_wait_timeout": 20}, inventory=inventory)
        assert node_id(w2) != old
        wait_until(container, timeout=60, what="the queue on the new node")
        assert w2.docker("exec", container(), "ls", "/queue") == "message"
    swarm.check(added=["node/w2"])

    removed = playbook(lab, "remove_node", {"remove_node_node": "w2", "remove_node_confirmed": True}, groups=groups)
    assert "w2: exporter (global) will stop here" in text_of(removed)
    lab.rm("w2")
    digest = hashlib.sha256(b"w2").hexdigest()[:8]
    swarm.check(ignore=[f"swarm/Spec/Labels/quorate.swarm.repository.removed.{digest}.*"])


def test_move_manager(swarm, playbook, tmp_path):
    """The old address stays on the host as a deprecated one, as when it is lent, so Swarm has not moved any task yet."""
    m2 = swarm.lab.hosts["m2"]
    old, m2.address = m2.address, swarm.lab.network.addresses()[20]
    m2.forget_connections()
    m2.run(
        f"ip address del {old}/24 dev eth0 && ip address add {m2.address}/24 dev eth0"
        f" && ip address add {old}/24 dev eth0 preferred_lft 0"
    )
    add_data_path_address(m2)
    variables = {"move_manager_confirmed": True, "swarm_data_path_address": data_path_address(m2)}
    inventory = tmp_path / "inventory"
    inventory.write_text(swarm.lab.inventory().replace(f"={old} ", f"={m2.address} "))
    moved = playbook(swarm.lab, "move_manager", variables, inventory=inventory)
    assert "held on its data (volume dbdata)" in text_of(moved)
    assert ask(m2, "GET", f"/nodes/{node_id(m2)}")["ManagerStatus"]["Addr"] == f"{m2.address}:2377"
    swarm.check()


def test_bootstrap_with_custom_addresses_and_port(lab_factory, playbook):
    with lab_factory(managers=2, workers=0, form_swarm=False) as lab:
        playbook(
            lab, "bootstrap", {"swarm_listen_address": "{{ ansible_host }}:2400", "swarm_data_path_address": "eth0"}
        )
        playbook(lab, "rejoin_manager", REJOIN_M2)
        for host in lab.hosts.values():
            state = json.loads(host.run("cat /var/lib/docker/swarm/docker-state.json").stdout)
            assert state["ListenAddr"] == state["AdvertiseAddr"] == f"{host.address}:2400"
            assert state["DataPathAddr"] == host.address
