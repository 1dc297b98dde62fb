# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Managers on hosts with another address than the one by which their swarm knows them: restored elsewhere, or renumbered."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers import markers
from helpers.backup import ask, changes, fill, meanwhile, node_id, wait_until_healthy, write_inventory
from helpers.restore import (
    engine_off,
    engine_on,
    identity,
    knows_of_loss,
    leftovers,
    local,
    managers,
    snapshot,
    switch,
    unlock,
    with_new_tokens,
)
from helpers.runner import AnsibleRun, RunPlaybook, kill_ansible

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

STATE = "/var/lib/docker/swarm"
NEW = ("n1", "n2", "n3")


@dataclass
class Site:
    """A swarm whose hosts are all gone but for a worker, and new hosts with other addresses.

    Attributes:
        old: The address of the archived manager.
        archive: Its archive.
        before: What must be the same afterwards.
        free: Addresses that no host has.
    """

    lab: Lab
    interrupted: bool
    directory: Path
    archive: Path
    old: str
    lost: list[str]
    before: dict[str, Any]
    free: Iterator[str]
    key: str | None = field(repr=False)
    worker_id: str = ""

    @property
    def hosts(self) -> list[Host]:
        return [self.lab.host(name) for name in NEW]

    @property
    def worker(self) -> Host:
        return self.lab.host("w1")

    def inventory(self, *names: str) -> Path:
        groups = {"swarm_managers": names, "swarm_workers": ["w1"]}
        described = {name: (self.lab, name) for name in (*names, "w1")}
        return write_inventory(self.directory / f"{'-'.join(names)}.yml", described, groups)

    def variables(self, **more: Any) -> dict[str, Any]:
        given = {
            "restore_host": "n1",
            "swarm_archive": str(self.archive),
            "restore_move_address": True,
            "restore_lost_managers": self.lost,
        }
        return {**given, **({"swarm_unlock_keys": [self.key]} if self.key else {}), **more}


@pytest.fixture(
    scope="module",
    params=[("20.10", False, True), pytest.param(("28.5", True, False), marks=pytest.mark.matrix)],
    ids=["20.10-plain-interrupted", "28.5-autolock"],
)
def site(
    request: pytest.FixtureRequest,
    lab_factory: LabFactory,
    playbook: RunPlaybook,
    tmp_path_factory: pytest.TempPathFactory,
) -> Iterator[Site]:
    engine, autolock, interrupted = request.param
    directory = tmp_path_factory.mktemp("site")
    with lab_factory(3, 1, autolock, engine=engine) as lab:
        m1 = lab.host("m1")
        fill(m1)
        playbook(lab, "backup", {"swarm_copies": str(directory / "archives"), "backup_hosts": ["m2"]})
        (archive,) = (directory / "archives").glob("*.tar.gz*")
        before, worker_id = identity(m1), node_id(lab.host("w1"))
        addresses = {name: lab.host(name).address for name in ("m1", "m2", "m3")}
        free = iter(lab.network.addresses()[20:])
        for name in addresses:
            lab.rm(name)
        for name, address in zip(NEW, free, strict=False):
            lab.add(name, address=address)
        yield Site(
            lab=lab,
            interrupted=interrupted,
            directory=directory,
            archive=archive,
            old=addresses["m2"],
            lost=list(addresses.values()),
            before=before,
            free=free,
            key=lab.unlock_key,
            worker_id=worker_id,
        )


def refused(site: Site, run: AnsibleRun, before: dict[str, Any], words: str) -> None:
    assert run.rc != 0
    assert words in " ".join(run.readable().split()), run.readable()[-3000:]
    assert snapshot(site.lab.host("n1")) == before
    assert site.old not in site.lab.host("n1").run("ip address").stdout


def test_refused_while_the_archived_manager_may_live(site: Site, playbook: RunPlaybook) -> None:
    """Its host is not this one, so that it is a manager like all others."""
    before = snapshot(site.lab.host("n1"))
    variables = site.variables(restore_confirmed=True, restore_lost_managers=[*set(site.lost) - {site.old}])
    run = playbook(site.lab, "restore", variables, inventory=site.inventory(*NEW), check_rc=False)
    refused(site, run, before, f"manager m2 ({site.old}) of the swarm does not answer")


def test_check_mode_changes_nothing(site: Site, playbook: RunPlaybook) -> None:
    before = snapshot(site.lab.host("n1"))
    run = playbook(site.lab, "restore", site.variables(), ["--check"], inventory=site.inventory(*NEW))
    assert changes(run) == ["Check that no other manager is alive"]
    assert snapshot(site.lab.host("n1")) == before


@pytest.fixture(scope="module")
def restored(site: Site, playbook: RunPlaybook) -> Site:
    """After the restore, in one run, or in two of which the first one is killed when the second manager has joined."""
    first, inventory = site.lab.host("n1"), site.inventory(*NEW)
    variables = site.variables(restore_confirmed=True)
    if site.interrupted:
        with meanwhile(lambda: playbook(site.lab, "restore", variables, inventory=inventory, check_rc=False)) as run:
            wait_until(lambda: reachable(first) == 2, timeout=500, interval=0.1, what="the second manager")
            kill_ansible(inventory)
            assert run().rc != 0
    playbook(site.lab, "restore", variables, inventory=inventory)
    return site


def reachable(manager: Host) -> int:
    """How many managers are reachable; a node that has just joined has no name yet. None while there is no swarm."""
    try:
        listed = ask(manager, "GET", "/nodes")
    except AssertionError, OSError:
        return 0
    return sum(node.get("ManagerStatus", {}).get("Reachability") == "reachable" for node in listed)


def joined_again(manager: Host, name: str, old_id: str) -> bool:
    """Whether a host is a reachable manager with another node ID than this one."""
    return any(
        node["Description"].get("Hostname") == name
        and node["ID"] != old_id
        and node.get("ManagerStatus", {}).get("Reachability") == "reachable"
        for node in ask(manager, "GET", "/nodes")
    )


def assert_no_trace(site: Site, address: str, hosts: list[Host], *, may_have_joined_there: bool = False) -> None:
    """The address is in no node list, no list of managers, no state on disk, and on no interface.

    A node may keep RemoteAddr, the address at which it joined. Its engine looks for a route to it at each start.
    """
    for host in hosts:
        if local(host)["ControlAvailable"]:
            for node in ask(host, "GET", "/nodes"):
                assert address not in json.dumps([node["Status"], node.get("ManagerStatus")]), (host.name, node)
        assert address not in json.dumps(local(host)), host.name
        files = host.run(f"cat {STATE}/state.json {STATE}/docker-state.json").stdout
        if may_have_joined_there:
            files = files.replace(f'"RemoteAddr":"{address}:2377"', "")
        assert f'"{address}:' not in files, (host.name, files)
        assert f" {address}/" not in host.run("ip address").stdout
        assert switch(host) == ""


def test_no_trace_of_the_old_address(restored: Site) -> None:
    first = restored.lab.host("n1")
    wait_until_healthy(first)
    assert_no_trace(restored, restored.old, [*restored.hosts, restored.worker])
    assert managers(first) == set(NEW)
    addresses = {node["ManagerStatus"]["Addr"] for node in ask(first, "GET", "/nodes") if "ManagerStatus" in node}
    assert addresses == {f"{host.address}:2377" for host in restored.hosts}
    assert len(ask(first, "GET", "/nodes")) == 4


def test_swarm_is_the_archived_one(restored: Site) -> None:
    assert identity(restored.lab.host("n1")) == with_new_tokens(restored.before)
    assert leftovers(restored.lab.host("n1")) == []


def assert_worker_survives_a_restart(restored: Site) -> None:
    worker, first = restored.worker, restored.lab.host("n1")
    assert node_id(worker) == restored.worker_id
    engine_off(worker)
    engine_on(worker)

    def ready() -> bool:
        (node,) = (node for node in ask(first, "GET", "/nodes") if node["ID"] == restored.worker_id)
        return local(worker)["LocalNodeState"] == "active" and bool(node["Status"]["State"] == "ready")

    wait_until(ready, timeout=60, what="the worker after its restart")


def test_worker_came_back_and_survives_a_restart(restored: Site) -> None:
    assert_worker_survives_a_restart(restored)


def test_second_run_changes_nothing(restored: Site, playbook: RunPlaybook) -> None:
    variables = restored.variables(restore_confirmed=True)
    run = playbook(restored.lab, "restore", variables, inventory=restored.inventory(*NEW))
    assert changes(run) == []
    moved = playbook(restored.lab, "move_manager", {"move_manager_hosts": ["n1"]}, inventory=restored.inventory(*NEW))
    assert changes(moved) == []


def test_any_manager_may_restart(restored: Site) -> None:
    """The moved one is the one that would not come back if it had no address of its own."""
    first, second = restored.lab.host("n1"), restored.lab.host("n2")
    engine_off(first)
    engine_on(first)
    if restored.key:
        unlock(first, restored.key)
    wait_until(lambda: managers(second) == set(NEW), timeout=60, what="the moved manager after its restart")


# -- a host is renumbered --------------------------------------------------------------------------------------------


def renumber(host: Host, address: str) -> str:
    """Give a host another address instead of the one it has, and return the old one."""
    old, host.address = host.address, address
    host.forget_connections()
    host.run(f"ip address del {old}/24 dev eth0 && ip address add {address}/24 dev eth0")
    return old


def test_renumbered_manager_of_a_healthy_swarm(restored: Site, playbook: RunPlaybook) -> None:
    first, host = restored.lab.host("n1"), restored.lab.host("n3")
    first.docker("node", "update", "--label-add", "zone=c", "n3")
    old = renumber(host, next(restored.free))
    inventory = restored.inventory(*NEW)
    variables: dict[str, Any] = {"move_manager_hosts": ["n3"]}
    run = playbook(restored.lab, "move_manager", variables, inventory=inventory, check_rc=False)
    assert run.rc != 0 and f"at {host.address} instead of {old}" in " ".join(run.readable().split())
    variables["move_manager_confirmed"] = True
    if restored.interrupted:
        old_id = json.loads(first.docker("node", "inspect", "n3"))[0]["ID"]
        with meanwhile(
            lambda: playbook(restored.lab, "move_manager", variables, inventory=inventory, check_rc=False)
        ) as result:
            wait_until(lambda: joined_again(first, "n3", old_id), timeout=200, interval=0.1, what="n3 to be back")
            kill_ansible(inventory)
            assert result().rc != 0
        assert old_id in first.docker("node", "ls", "--quiet")
    playbook(restored.lab, "move_manager", variables, inventory=inventory)
    wait_until_healthy(first)
    assert managers(first) == set(NEW)
    assert_no_trace(restored, old, restored.hosts)
    assert_no_trace(restored, old, [restored.worker], may_have_joined_there=True)  # the restore chose any manager
    assert_worker_survives_a_restart(restored)
    assert json.loads(first.docker("node", "inspect", "n3"))[0]["Spec"]["Labels"] == {"zone": "c"}
    assert changes(playbook(restored.lab, "move_manager", variables, inventory=inventory)) == []


def test_two_renumbered_managers_get_their_old_addresses_meanwhile(restored: Site, playbook: RunPlaybook) -> None:
    """Without them there is no quorum to rejoin through."""
    first = restored.lab.host("n1")
    old = [renumber(restored.lab.host(name), next(restored.free)) for name in NEW[1:]]
    wait_until(lambda: knows_of_loss(first), timeout=90, what="the loss of the quorum")
    playbook(restored.lab, "move_manager", {"move_manager_confirmed": True}, inventory=restored.inventory(*NEW))
    wait_until_healthy(first)
    assert managers(first) == set(NEW)
    for address in old:
        assert_no_trace(restored, address, restored.hosts)


def test_tasks_stay_with_their_data_when_the_old_address_brings_the_quorum_back(lab_factory, playbook, tmp_path):
    with lab_factory(managers=2, workers=0) as lab:
        first, host = lab.hosts.values()
        first.docker("node", "update", "--availability=pause", "m1")
        for name in ("db1", "db2"):
            markers.create(first, name, name, "--restart-delay=5s")
        before = markers.identities(markers.tasks(lab, 2))
        first.docker("node", "update", "--availability=active", "m1")
        renumber(host, host.address.rpartition(".")[0] + ".77")
        host.run("systemctl restart docker")
        wait_until(lambda: knows_of_loss(first), timeout=90, what="the loss of the quorum")

        hosts = {name: (lab, name) for name in lab.hosts}
        inventory = write_inventory(tmp_path / "hosts.yml", hosts, {"swarm_managers": list(hosts)})
        playbook(lab, "move_manager", {"move_manager_confirmed": True}, inventory=inventory)

        assert markers.identities(markers.tasks(lab, 2)) == before
        assert not first.docker("service", "ls", "--quiet", "--filter=label=quorate.swarm.hold")
