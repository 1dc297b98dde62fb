# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manager gets another address by a restore, a move or a recovery, and a manager behind NAT keeps its address."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import ask, changes, create_service, meanwhile, node_id, wait_until_healthy, write_inventory
from helpers.restore import engine_off, engine_on, identity, knows_of_loss, local, managers, unlock, with_new_tokens
from helpers.runner import AnsibleRun, RunModule, RunPlaybook, kill_ansible

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

#: The first manager's address in a subnet of its own, which exists only on the lab's switch; and the worker's way there.
OLD, BESIDE_OLD = "172.29.0.11", "172.29.0.14"
SECRET = "not for everybody"
DRILL = {"verify_backup_host": "m1", "verify_backup_level": "boot"}


@dataclass
class Site:
    """A manager m1 and a worker w1, which has a database and a standalone container."""

    lab: Lab
    directory: Path
    keys: dict[str, Any]
    before: dict[str, Any]
    node_ids: dict[str, str]

    @property
    def manager(self) -> Host:
        return self.lab.host("m1")

    @property
    def worker(self) -> Host:
        return self.lab.host("w1")

    def inventory(self) -> Path:
        """Without swarm_advertise_address."""
        hosts = {name: (self.lab, name) for name in ("m1", "w1")}
        return write_inventory(self.directory / "hosts.yml", hosts, {"swarm_managers": ["m1"], "swarm_workers": ["w1"]})

    def restart_manager(self) -> None:
        engine_off(self.manager)
        engine_on(self.manager)
        for key in self.keys.get("swarm_unlock_keys", ()):
            unlock(self.manager, key)


@pytest.fixture
def site(request: pytest.FixtureRequest, lab_factory: LabFactory, tmp_path: Path) -> Iterator[Site]:
    """Its parameter says whether the swarm is autolocked."""
    with lab_factory(1, 1, form_swarm=False) as lab:
        m1, w1 = lab.host("m1"), lab.host("w1")
        m1.run(f"ip address add {OLD}/24 dev eth0")
        w1.run(f"ip address add {BESIDE_OLD}/24 dev eth0")
        options = [word for name in ("advertise", "listen", "data-path") for word in (f"--{name}-addr", OLD)]
        m1.docker("swarm", "init", *options, *(["--autolock"] if request.param else []))
        join(w1, m1, "worker", OLD)
        m1.docker("network", "create", "--driver", "overlay", "--attachable", "backend")
        m1.run(["docker", "secret", "create", "password", "-"], input=SECRET)
        m1.docker("node", "update", "--availability", "pause", "m1")
        create_service(m1, "db", "--mount", "source=dbdata,target=/data")
        m1.docker("node", "update", "--availability", "active", "m1")
        w1.run(["docker", "exec", container(w1, "db"), "sh", "-c", "echo rows >/data/table"])
        create_service(m1, "web", "--mode", "global", "--network", "backend", "--secret", "password")
        w1.docker("run", "--detach", "--init", "--name", "tool", "--network", "backend", "busybox", "sleep", "1d")
        if request.param:  # and a snapshot
            m1.docker("swarm", "update", "--snapshot-interval", "5")
            m1.docker("swarm", "update", "--snapshot-interval", "10000")
        keys = {"swarm_unlock_keys": [m1.docker("swarm", "unlock-key", "--quiet").strip()]} if request.param else {}
        yield Site(lab, tmp_path, keys, identity(m1), {"m1": node_id(m1), "w1": node_id(w1)})


def join(host: Host, manager: Host, role: str, address: str) -> None:
    token = manager.docker("swarm", "join-token", "--quiet", role).strip()
    body = {"ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": host.address, "RemoteAddrs": [address], "JoinToken": token}
    ask(host, "POST", "/swarm/join", body)


def container(host: Host, service: str) -> str:
    def running() -> str:
        return host.docker("ps", "--quiet", "--filter", f"label=com.docker.swarm.service.name={service}").strip()

    wait_until(running, timeout=60, what=f"a task of {service} on {host.name}")
    return running()


def text_of(run: AnsibleRun) -> str:
    return " ".join(run.readable().split())


def assert_moved(site: Site, playbook: RunPlaybook, *, is_restored: bool = False) -> None:
    m1, w1 = site.manager, site.worker
    wait_until_healthy(m1)
    assert identity(m1) == (with_new_tokens(site.before) if is_restored else site.before)
    assert {name: node_id(site.lab.host(name)) for name in site.node_ids} == site.node_ids
    assert OLD not in json.dumps([ask(m1, "GET", "/nodes"), local(m1), local(w1)])
    assert w1.docker("exec", container(w1, "db"), "cat", "/data/table").strip() == "rows"
    assert m1.docker("exec", container(m1, "web"), "cat", "/run/secrets/password").strip() == SECRET
    ping = ["docker", "exec", container(m1, "web"), "ping", "-c", "1", "-W", "2", "tool"]
    wait_until(lambda: m1.run(ping, check=False).returncode == 0, timeout=60, what="the overlay network")
    # The rewritten store is backed up and test-restored, and serves a manager that joins.
    playbook(site.lab, "backup", {"backup_method": "hot", **site.keys}, inventory=site.inventory())
    playbook(site.lab, "verify_backup", {**DRILL, **site.keys}, inventory=site.inventory())
    m2 = site.lab.add("m2", address=site.lab.network.addresses()[30])
    join(m2, m1, "manager", m1.address)
    wait_until(lambda: managers(m2) == {"m1", "m2"}, timeout=60, what="the second manager")
    site.restart_manager()
    write = "echo later | timeout 20 docker config create later -"
    wait_until(lambda: m2.run(write, check=False).returncode == 0, timeout=90, what="a write on the second manager")
    assert ask(m2, "GET", f"/nodes/{site.node_ids['m1']}")["ManagerStatus"]["Addr"] == f"{m1.address}:2377"


@pytest.mark.parametrize("site", [False, True], ids=["plain", "autolock"], indirect=True)
def test_restore_in_another_subnet(site: Site, playbook: RunPlaybook) -> None:
    """Without autolock the run is killed once the manager leads, before the worker has been told. With it, it goes back in time."""
    point = {}
    if site.keys:
        late = site.manager.run(["docker", "config", "create", "late", "-"], input="not wanted").stdout.strip()
        point = {"restore_at": str(ask(site.manager, "GET", f"/configs/{late}")["Version"]["Index"] - 1)}
    options = {"backup_method": "hot", "swarm_copies": str(site.directory / "archives"), **site.keys}
    playbook(site.lab, "backup", options, inventory=site.inventory())
    (archive,) = (site.directory / "archives").glob("*.tar.gz.age")
    site.lab.rm("m1")
    m1 = site.lab.add("m1", address=site.lab.network.addresses()[20])
    inventory, variables = site.inventory(), {"restore_host": "m1", "swarm_archive": str(archive), **site.keys, **point}
    m1.run("mkdir -p /var/lib/docker/disk && mount --bind /var/lib/docker/disk /var/lib/docker/swarm")
    first = text_of(playbook(site.lab, "restore", variables, inventory=inventory, check_rc=False))
    for remedy in ("mount its parent", "Add -e restore_move_address=true", "restore_lost_managers="):
        assert remedy in first, first[-3000:]
    m1.run("umount /var/lib/docker/swarm")

    variables.update(restore_move_address=True, restore_lost_managers=[OLD], restore_confirmed=True)
    if not site.keys:
        with meanwhile(lambda: playbook(site.lab, "restore", variables, inventory=inventory, check_rc=False)) as run:
            wait_until(lambda: managers(m1) == {"m1"}, timeout=200, interval=0.2, what="the restored manager")
            kill_ansible(inventory)
            assert run().rc != 0
        wait_until(
            lambda: m1.run("flock -n /run/quorate-swarm.lock true", check=False).returncode == 0,
            timeout=120,
            what="the module",
        )
    playbook(site.lab, "restore", variables, inventory=inventory)
    assert_moved(site, playbook, is_restored=True)


@pytest.mark.parametrize(
    "site", [pytest.param(False, marks=pytest.mark.matrix), True], ids=["plain", "autolock"], indirect=True
)
def test_move_after_the_listen_address_is_gone(site: Site, playbook: RunPlaybook) -> None:
    m1, inventory = site.manager, site.inventory()
    engine_off(m1)
    m1.run(f"ip address del {OLD}/24 dev eth0")
    engine_on(m1)
    wait_until(lambda: local(m1)["LocalNodeState"] in ("error", "locked"), timeout=60, what="the manager to fail")
    asked = playbook(site.lab, "move_manager", site.keys, inventory=inventory, check_rc=False)
    assert f"from {OLD} to {m1.address}" in text_of(asked) and "db.1 will stay with its data" in text_of(asked)
    variables = {"move_manager_confirmed": True, **site.keys}
    playbook(site.lab, "move_manager", variables, inventory=inventory)
    assert OLD in m1.run("cat /var/lib/docker/swarm.quarantine-*/docker-state.json").stdout
    assert changes(playbook(site.lab, "move_manager", variables, inventory=inventory)) == []
    assert_moved(site, playbook)


def test_a_manager_behind_nat(
    lab_factory: LabFactory, playbook: RunPlaybook, module: RunModule, tmp_path: Path
) -> None:
    """Its public address is forwarded to a replacement host, which has another private one."""
    with lab_factory(2, 0, form_swarm=False) as lab:
        public, m1, m2 = lab.network.addresses()[40], lab.host("m1"), lab.host("m2")

        def forward(*hosts: Host) -> Path:
            for host in hosts:
                host.run(f"iptables -t nat -I OUTPUT -d {public} -j DNAT --to {lab.host('m1').address}")
                if host.name == "m1":  # VXLAN drops a packet from another address than the advertised one
                    host.run(f"iptables -t nat -I POSTROUTING -p udp --dport 4789 -j SNAT --to {public}")
            inventory = tmp_path / "inventory"
            declared = "swarm_advertise_address="
            inventory.write_text(
                lab.inventory().replace(f"{declared}{lab.host('m1').address} ", f"{declared}{public} ")
            )
            return inventory

        inventory = forward(m1, m2)
        m1.docker("swarm", "init", "--advertise-addr", public)
        join(m2, m1, "manager", public)
        wait_until_healthy(m1)
        assert module(lab, "m1", "swarm_quorum", expected_address=public)["verdict"]["ok"]
        health = playbook(lab, "health", {"health_fault_tolerance": 0}, inventory=inventory, check_rc=False)
        assert "address_not" not in text_of(health)
        assert changes(playbook(lab, "move_manager", {"move_manager_confirmed": True}, inventory=inventory)) == []

        lab.rm("m2")
        wait_until(lambda: knows_of_loss(m1), timeout=90, what="the loss of the quorum")
        lost = {"recover_quorum_lost_managers": [m2.address], "recover_quorum_confirmed": True}
        playbook(lab, "recover_quorum", lost, inventory=forward())
        options = {"backup_method": "hot", "swarm_copies": str(tmp_path / "archives")}
        playbook(lab, "backup", options, inventory=forward())
        playbook(lab, "verify_backup", DRILL, inventory=forward())

        (archive,), before = (tmp_path / "archives").glob("*.tar.gz.age"), identity(m1)
        lab.rm("m1")
        m1, m2 = lab.add("m1", address=lab.network.addresses()[20]), lab.add("m2")
        inventory = forward(m1, m2)
        playbook(
            lab,
            "restore",
            {"restore_host": "m1", "swarm_archive": str(archive), "restore_confirmed": True},
            inventory=inventory,
        )
        assert (identity(m2), managers(m2)) == (with_new_tokens(before), {"m1", "m2"})
        rejoin = {"rejoin_manager_host": "m1", "rejoin_manager_even_if_healthy": True, "rejoin_manager_confirmed": True}
        playbook(lab, "rejoin_manager", rejoin, inventory=inventory)
        assert ask(m2, "GET", f"/nodes/{node_id(m1)}")["ManagerStatus"]["Addr"] == f"{public}:2377"


@pytest.mark.parametrize(
    "site", [False, pytest.param(True, marks=pytest.mark.matrix)], ids=["plain", "autolock"], indirect=True
)
def test_the_survivor_of_a_lost_quorum_moves(site: Site, playbook: RunPlaybook) -> None:
    m1, lost = site.manager, site.lab.add("lost")
    lost.run("ip address add 172.29.0.12/24 dev eth0")
    join(lost, m1, "manager", OLD)
    wait_until(lambda: managers(m1) == {"m1", "lost"}, timeout=60, what="the second manager")
    site.lab.rm("lost")
    m1.run(f"ip address del {OLD}/24 dev eth0")
    wait_until(lambda: knows_of_loss(m1), timeout=90, what="the loss of the quorum")
    variables = {"recover_quorum_lost_managers": [lost.address], "recover_quorum_move_address": True, **site.keys}
    playbook(site.lab, "recover_quorum", {**variables, "recover_quorum_confirmed": True}, inventory=site.inventory())
    assert_moved(site, playbook)
