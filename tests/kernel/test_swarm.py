# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The routing mesh, virtual IPs and NFS volumes during operations.

The tests share two guests, m1 and w1, and each leaves the application working. When a playbook has exited with 0, the
application must answer the first request.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import shop
from helpers import guests, services
from helpers.backup import ask, engine_started, node_id, nodes, wait_until_healthy
from helpers.data import Repository
from helpers.runner import AnsibleRun, Runner

from quorate_lab import Host, Lab, engine_under_test
from quorate_lab.process import wait_until
from quorate_lab.slots import borrowed_lab

#: What health says about any swarm of this size and engine.
USUAL = re.compile(r"single_manager|cve_.*")


@dataclass(frozen=True)
class Swarm:
    lab: Lab
    runner: Runner

    @property
    def manager(self) -> Host:
        return self.lab.host("m1")

    @property
    def worker(self) -> Host:
        return self.lab.host("w1")

    @property
    def guests(self) -> list[Host]:
        return [self.manager, self.worker]

    def run(self, playbook: str, **variables: Any) -> AnsibleRun:
        """Run a playbook that must succeed."""
        return guests.play(self.runner, self.lab, playbook, {"health_fault_tolerance": 0, **variables})

    def assert_recovered(self, run: AnsibleRun) -> None:
        """The application answers the first request, and the final check of *run* has found nothing either."""
        assert shop.failures(self.guests) == {}
        assert run.stats["quorate_applications"]["problems"] == []

    def unusual_findings(self) -> list[dict[str, Any]]:
        (health,) = self.run("health", health_fail_on="never").stats["quorate_health"]["swarms"]
        return [finding for finding in health["findings"] if not USUAL.fullmatch(finding["id"])]

    def add_manager(self, name: str) -> Host:
        """Join an ordinary host that only votes. It gets no task and no request, so it needs no IPVS."""
        host = self.lab.add(name, engine=self.manager.kind.engine)
        token = ask(self.manager, "GET", "/swarm")["JoinTokens"]["Manager"]
        addresses = {"ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": host.address, "RemoteAddrs": [self.manager.address]}
        ask(host, "POST", "/swarm/join", {**addresses, "JoinToken": token, "Availability": "drain"})
        wait_until(lambda: nodes(self.manager).get(name) == "reachable", timeout=120, what=name, interval=1)
        return host

    def remove_manager(self, name: str) -> None:
        host = self.lab.host(name)
        node = node_id(host)
        self.manager.docker("node", "demote", node)

        def is_worker() -> bool:
            status, found = self.manager.api("GET", f"/nodes/{node}")
            return status == 200 and "ManagerStatus" not in found

        wait_until(is_worker, timeout=120, what=f"the demotion of {name}", interval=1)
        host.docker("swarm", "leave", "--force")
        self.lab.rm(name)
        self.manager.docker("node", "rm", "--force", node)

    @contextmanager
    def three_managers(self) -> Iterator[None]:
        added = [self.add_manager(name) for name in ("m2", "m3")]
        try:
            yield
        finally:
            for host in added:
                self.remove_manager(host.name)


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    with borrowed_lab(f"{engine_under_test()}+kernel") as lab:
        lab.up(managers=1, workers=1)
        shop.deploy(lab.host("m1"), lab.host("w1"))
        yield lab
        lab.down()
        assert lab.leftovers() == []


@pytest.fixture
def swarm(lab: Lab, runner: Runner) -> Swarm:
    made = Swarm(lab, runner)
    wait_until_healthy(made.manager)
    shop.wait_for_answers(made.guests)
    return made


def test_guests_have_ipvs_and_cgroup_v2_and_no_route_out(swarm: Swarm) -> None:
    (vip,) = ask(swarm.manager, "GET", "/services/api")["Endpoint"]["VirtualIPs"]
    web = services.container(swarm.worker, "web")
    assert vip["Addr"].partition("/")[0] in swarm.worker.docker("exec", web, "nslookup", "-type=a", "api").split()
    for host in swarm.guests:
        assert "FWM" in host.run("nsenter --net=/run/docker/netns/ingress_sbox ipvsadm --list --numeric").stdout
        assert ask(host, "GET", "/info")["CgroupVersion"] == "2"
        assert host.run("ip route show default").stdout == ""


def test_health_accepts_a_working_mesh(swarm: Swarm) -> None:
    with shop.traffic(swarm.guests) as results:
        assert swarm.unusual_findings() == []
    assert results == {url: {shop.OK} for url in results}


def test_default_backup_closes_no_published_port(swarm: Swarm) -> None:
    with swarm.three_managers():
        started = {host.name: engine_started(host) for host in swarm.lab.hosts.values()}
        with shop.traffic(swarm.guests) as results:
            (backup,) = swarm.run("backup").stats["quorate_backup"]["swarms"]
        assert backup["good"]
        assert {host.name: engine_started(host) for host in swarm.lab.hosts.values()} == started
    assert results == {url: {shop.OK} for url in results}


def test_cold_backup_names_the_port_and_reopens_it(swarm: Swarm) -> None:
    with shop.traffic(swarm.guests) as results:
        run = swarm.run("backup", backup_method="cold", backup_allow_control_plane_outage=True)
        swarm.assert_recovered(run)
    assert "ConnectionRefusedError" in results["m1/web"]
    assert results["w1/web"] == {shop.OK}
    assert re.search(rf"^  m1: .*\b{shop.PORTS['web']}/tcp", run.readable(), re.MULTILINE), (
        "no line of the plan has the port"
    )


def test_mesh_answers_after_quorum_recovery(swarm: Swarm) -> None:
    address = swarm.add_manager("m2").address
    swarm.lab.rm("m2")
    wait_until(
        lambda: swarm.manager.api("GET", "/nodes", timeout=60)[0] != 200,
        timeout=120,
        what="the loss of the quorum",
        interval=2,
    )
    with shop.traffic([swarm.worker]) as results:
        run = swarm.run("recover_quorum", recover_quorum_lost_managers=[address], recover_quorum_confirmed=True)
        swarm.assert_recovered(run)
    assert results["w1/web"] == {shop.OK}


def test_mesh_answers_after_a_restore_on_a_fresh_manager(swarm: Swarm, tmp_path: Path) -> None:
    swarm.run("backup", backup_method="hot", swarm_copies=str(tmp_path))
    (archive,) = tmp_path.glob("*.tar.gz.age")
    address = swarm.manager.address
    swarm.lab.rm("m1")
    swarm.lab.add("m1", address=address)
    run = swarm.run("restore", restore_host="m1", swarm_archive=str(archive), restore_confirmed=True)
    swarm.assert_recovered(run)


def test_mesh_answers_after_rolling_reboots(swarm: Swarm) -> None:
    def boots() -> set[str]:
        return {host.run("cat /proc/sys/kernel/random/boot_id").stdout for host in swarm.guests}

    before = boots()
    run = swarm.run("maintain", maintain_reboot="always", maintain_allow_outage=True, maintain_confirmed=True)
    swarm.assert_recovered(run)
    assert boots().isdisjoint(before)


@contextmanager
def nfs_services(swarm: Swarm) -> Iterator[list[str]]:
    """Run two services on the worker that append a line to an NFS export at each start, and yield their names.

    One has the NFS options in its spec. The volume of the other was created on each node, so its spec looks local.
    """
    server = swarm.manager
    services.export(server, str(swarm.lab.subnet))
    options = {"type": "nfs4", "o": f"addr={server.address}", "device": ":/"}
    for host in swarm.guests:
        ask(host, "POST", "/volumes/create", {"Name": "prepared", "DriverOpts": options})
    volumes = {"declared": {"DriverConfig": {"Name": "local", "Options": options}}, "prepared": None}
    try:
        for name, volume in volumes.items():
            mount = {"Type": "volume", "Source": name, "Target": "/data", "VolumeOptions": volume}
            script = f"echo started >> /data/{name}; exec sleep 1000000"
            services.create(server, name, script, role="worker", mounts=[mount])
        yield list(volumes)
    finally:
        for name in volumes:
            server.api("DELETE", f"/services/{name}")
        for host in swarm.guests:
            host.run("while grep -q ' nfs4 ' /proc/mounts; do sleep 3; done", timeout=services.TIMEOUT)
        server.run("systemctl stop nfs-server")


def wait_for_starts(server: Host, names: list[str], count: int) -> None:
    """Wait until each service has written *count* lines to the export."""

    def written() -> bool:
        return all(
            server.run(["cat", f"/srv/export/{name}"], check=False).stdout == "started\n" * count for name in names
        )

    wait_until(written, timeout=services.TIMEOUT, what=f"start {count} of each service", interval=5)


def test_tasks_on_nfs_volumes_move_without_leaving_data(swarm: Swarm, tmp_path: Path) -> None:
    manager, repository = swarm.manager, Repository(str(tmp_path / "repository"))
    with nfs_services(swarm) as names:
        wait_for_starts(manager, names, 1)
        for name in names:
            services.move(manager, name, role="manager")
        wait_for_starts(manager, names, 2)
        assert swarm.unusual_findings() == []

        ask(manager, "POST", "/volumes/create", {"Name": "plain"})
        manager.run("echo kept > /var/lib/docker/volumes/plain/_data/file")
        swarm.run("backup_data", **repository.variables())
    (point,) = repository.points()
    assert point.is_complete
    assert [copy["source"] for copy in repository.manifest(point)["copies"]] == ["plain"]
