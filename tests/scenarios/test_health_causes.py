# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""health names the cause of each fault on real hosts, and what it advises works."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator

import pytest
from conftest import LabFactory
from helpers import damage
from helpers.health import Scene
from helpers.runner import RunModule, RunPlaybook

from quorate_lab import Host
from quorate_lab.process import wait_until

STATE = "/var/lib/docker/swarm"


@pytest.fixture(scope="class")
def running(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Scene]:
    with lab_factory(managers=1, workers=2) as lab:
        yield Scene(lab, playbook)


class TestRunningSwarm:
    def test_open_ports_are_tested_without_a_finding(self, running: Scene, module: RunModule) -> None:
        running.wait_for_peers()
        assert running.findings() == {}
        probes = module(running.lab, "w1", "swarm_info", gather=["ports"])["ports"]["probes"]
        m1, w2 = running["m1"].address, running["w2"].address
        tested = [("cluster", m1), ("gossip", m1), ("gossip", w2), ("overlay", m1), ("overlay", w2)]
        assert sorted((probe["purpose"], probe["address"], probe["error"]) for probe in probes) == [
            (*test, "") for test in tested
        ]

    def test_the_overlay_port_alone_and_its_remedy(self, running: Scene) -> None:
        with running.firewall("w2", "INPUT -p udp --dport 4789 -j DROP"):
            found = running.findings()
            assert set(found) == {("overlay_port_blocked", "w2")}
            remedy = found["overlay_port_blocked", "w2"]["remedy"]
            sources = ",".join(re.findall(r"\d+(?:\.\d+){3}", remedy))
            (port,) = re.findall(r"(\d+)/udp", remedy)
            running["w2"].run(f"iptables -I INPUT -p udp --dport {port} -s {sources} -j ACCEPT")
            assert running.findings() == {}

    @pytest.mark.parametrize("protocol", ["tcp", "udp"])
    def test_one_protocol_of_the_gossip_port(self, running: Scene, protocol: str) -> None:
        with running.firewall("w1", f"INPUT -p {protocol} --dport 7946 -j DROP"):
            if protocol == "udp":
                count = "journalctl -u docker --since=-10s | grep -c 'probes failed' || true"
                wait_until(lambda: int(running["w1"].run(count).stdout) > 3, timeout=30, what="UDP probes to fail")
            found = running.findings()
        assert set(found) == {("gossip_port_blocked", "w1")}
        assert f"7946/{protocol} is blocked" in found["gossip_port_blocked", "w1"]["what"]

    def test_a_worker_that_starts_behind_a_closed_gossip_port(self, running: Scene) -> None:
        rules = [f"{chain} -p {kind} --dport 7946 -j DROP" for chain in ("INPUT", "OUTPUT") for kind in ("tcp", "udp")]
        with running.firewall("w2", *rules):
            running["w2"].run("systemctl reset-failed; systemctl restart docker")
            assert ("gossip_port_blocked", "w2") in running.findings()
        running["w2"].run("systemctl restart docker")
        running.wait_for_peers()

    def test_a_worker_that_cannot_reach_the_cluster_port(self, running: Scene) -> None:
        with running.firewall("m1", f"INPUT -p tcp --dport 2377 -s {running['w1'].address} -j REJECT"):
            running["w1"].run("systemctl reset-failed; systemctl restart docker")
            found = running.findings(health_ask_timeout=20, health_settle_timeout=20)
        assert "2377/tcp is blocked from w1 to m1" in found["cluster_port_blocked", "w1"]["what"]
        (down,) = (finding for finding in found.values() if finding["id"] == "node_down")
        assert ("connection refused" in down["what"], down["remedy"]) == (True, "Fix cluster_port_blocked")
        wait_until(lambda: "Down" not in running["m1"].docker("node", "ls"), timeout=60, what="w1 to reconnect")
        running.wait_for_peers()

    def test_engines_that_have_just_restarted_raise_no_alarm(self, running: Scene) -> None:
        for name in ("w1", "m1"):
            running[name].run("systemctl reset-failed; systemctl restart docker")
        assert not [key for key in running.findings() if "port" in key[0]]
        running.wait_for_peers()

    def test_a_clock_that_is_behind(self, running: Scene) -> None:
        """The hosts share the kernel's clock, so only the Python of one host is set back."""
        path = "/usr/lib/python3/dist-packages/slow_clock.pth"
        running["w1"].run(f"echo 'import time; time.time = lambda real=time.time: real() - 7200' > {path}")
        try:
            found = running.findings()
        finally:
            running["w1"].run(f"rm {path}")
        assert re.search(r"at least 7(19\d|200) s behind", found["clock_skew", "w1"]["what"])
        assert "Synchronize the clock of w1" in found["certificate_not_yet_valid", "w1"]["remedy"]
        assert {subject for dummy, subject in found} == {"w1"}

    def test_tasks_that_do_not_run(self, running: Scene) -> None:
        manager = running["m1"]
        for name in ("tiny", "twin"):
            manager.run(f"docker network create --driver overlay --subnet 10.9.0.0/29 {name}")
        running.service("full", "--network tiny --replicas 8")
        running.service("overlap", "--network twin")
        running.service("picky", "--constraint node.labels.disk==ssd")
        running.service("greedy", "--reserve-memory 900G")
        running.service("ports", "--replicas 4 --publish mode=host,published=8080,target=80")
        running.service("ssh", "--restart-condition none --publish mode=host,published=22,target=80")
        running.service("image", "--restart-delay 30s", "nosuch:1")
        running.service("leaky", "--restart-condition none --env TOKEN=hunter2hunter2", "busybox:latest hunter2hunter2")
        wait_until(lambda: "3/4" in manager.docker("service", "ls"), timeout=60, what="three tasks of ports")
        wait_until(lambda: "Failed" in manager.docker("service", "ps", "ssh"), timeout=60, what="ssh to fail")
        manager.run("sleep 5")
        found = {subject: each for (dummy, subject), each in running.findings().items()}
        for name, message in {
            "full": "could not find an available IP",
            "overlap": "Pool overlaps with other one on this address space",
            "picky": "scheduling constraints not satisfied on 3 nodes",
            "greedy": "insufficient resources on 3 nodes",
            "ports": "host-mode port already in use on 3 nodes",
            "ssh": "address already in use",
            "image": "No such image: nosuch:1",
            "leaky": "executable file not found",
        }.items():
            assert message in found[name]["what"]
        assert "tiny (10.9.0.0/29)" in found["full"]["what"]
        assert "hunter2" not in running.lines
        for name in ("picky", "greedy", "ports"):
            command = found[name]["remedy"][found[name]["remedy"].index("docker service") :]
            manager.run(f"timeout 90 {command} --detach")
        manager.run("docker service rm full overlap ssh image leaky")
        wait_until(
            lambda: manager.docker("service", "ls", "--format", "{{.Replicas}}").split() == ["1/1", "1/1", "3/3"],
            timeout=90,
            what="the remedies to work",
        )
        manager.run("docker service rm picky greedy ports")

    def test_a_missing_ingress_network_and_its_remedy(self, running: Scene) -> None:
        running["m1"].run("yes | docker network rm ingress")
        (key, finding), *others = running.findings().items()
        assert (key[0], others) == ("ingress_missing", [])
        running["m1"].run(finding["remedy"].partition(": ")[2])
        assert running.findings() == {}


def test_addresses_behind_nat_raise_no_alarm(lab_factory: LabFactory, playbook: RunPlaybook, module: RunModule) -> None:
    """The manager advertises an address that only NAT leads to, and sees the worker at one that leads nowhere."""
    with lab_factory(managers=1, workers=1, form_swarm=False) as lab:
        scene = Scene(lab, playbook)
        manager, worker = scene["m1"], scene["w1"]
        public, outer = (f"{manager.address.rpartition('.')[0]}.{last}" for last in (201, 202))
        for host in (manager, worker):
            host.run(f"iptables -t nat -A OUTPUT -d {public} -j DNAT --to {manager.address}")
        manager.run(f"iptables -t nat -A INPUT -p tcp --dport 2377 -s {worker.address} -j SNAT --to {outer}")
        # VXLAN drops a packet from another address than the advertised one, so the NAT must work in both directions.
        manager.run(f"iptables -t nat -A POSTROUTING -p udp --dport 4789 -j SNAT --to {public}")
        manager.run(f"docker swarm init --advertise-addr {public}")
        token = manager.docker("swarm", "join-token", "--quiet", "worker")
        worker.run(f"docker swarm join --advertise-addr {worker.address} --token {token} {public}:2377")
        scene.wait_for_peers()
        assert manager.docker("node", "inspect", "--format", "{{.Status.Addr}}", "w1") == outer
        assert not [key for key in scene.findings() if "port" in key[0]]
        probes = module(lab, "w1", "swarm_info", gather=["ports"])["ports"]["probes"]
        assert [(probe["address"], probe["error"]) for probe in probes] == [(public, "")] * 3


def files_of(host: Host) -> str:
    return host.run(f"find {STATE} -type f ! -name tasks.db -exec md5sum {{}} + | sort").stdout


@pytest.fixture(scope="class")
def lone_lab(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Scene]:
    with lab_factory(managers=1, workers=0) as lab:
        scene = Scene(lab, playbook)
        scene.service("app", "")
        for number in range(8):
            damage.create_config(scene["m1"], f"config-{number}")
        scene.stop("m1")
        scene["m1"].run(f"cp -a --sparse=always {STATE} /var/tmp/intact")
        yield scene


@pytest.fixture
def lone(lone_lab: Scene) -> Scene:
    """The only manager, stopped and intact."""
    lone_lab.stop("m1")
    lone_lab["m1"].run(f"systemctl reset-failed; rm -rf {STATE} && cp -a --sparse=always /var/tmp/intact {STATE}")
    return lone_lab


def remove_certificate(host: Host) -> None:
    (damage.state(host) / damage.CERTIFICATE).unlink()


def remove_log(host: Host) -> None:
    damage.segments(damage.state(host))[0].unlink()


def zero_a_sector(host: Host) -> None:
    segment = damage.segments(damage.state(host))[-1]
    damage.overwrite(segment, damage.entry_frames(segment)[-6][0], bytes(512))


class TestLoneManager:
    @pytest.mark.parametrize(
        ("harm", "docker_says", "on_disk"),
        [
            (lambda host: damage.garble_entry(host, -1), "walpb: crc mismatch", ".wal"),
            (damage.zero_task_database, "panic: ", "tasks.db"),
            (damage.empty_state_files, "EOF|unexpected end of JSON input", "state.json"),
            (damage.expire_certificate, "certificate has expired|not valid after", "swarm-node.crt"),
            (damage.remove_state_files, "it is in no swarm", "docker-state.json"),
        ],
        ids=["raft log", "task database", "state files", "certificate", "no state files"],
    )
    def test_a_failed_start_and_its_remedy(
        self, lone: Scene, harm: Callable[[Host], None], docker_says: str, on_disk: str
    ) -> None:
        harm(lone["m1"])
        damage.try_to_start(lone["m1"])
        finding = lone.findings(health_ask_timeout=30)["engine_cannot_start", "m1"]
        assert re.search(docker_says, finding["what"])
        assert on_disk in finding["what"]
        assert "recover_quorum" not in lone.lines
        assert "state=started" not in lone.lines
        lone.run_advised_playbook(finding["remedy"], repair_confirmed=True)
        assert "config-0" in damage.config_names(lone["m1"])

    @pytest.mark.parametrize(
        ("harm", "hazard", "playbook_name"),
        [
            (remove_certificate, "delete everything", "repair"),
            (zero_a_sector, "silently drop", "repair"),
            (remove_log, "empty swarm", "restore"),
        ],
    )
    def test_the_socket_does_not_start_an_engine_that_would_lose_data(
        self, lone: Scene, harm: Callable[[Host], None], hazard: str, playbook_name: str
    ) -> None:
        manager = lone["m1"]
        harm(manager)
        manager.run("systemctl start docker.socket")
        before = files_of(manager)
        found = lone.findings()
        assert hazard in found["start_would_lose_data", "m1"]["what"]
        assert re.findall(r"quorate\.swarm\.(\w+)", found["engine_cannot_start", "m1"]["remedy"]) == [playbook_name]
        assert manager.run("systemctl is-active docker.service", check=False).stdout.strip() == "inactive"
        lone.follow(found["start_would_lose_data", "m1"]["remedy"])
        assert manager.run("docker info", check=False).returncode != 0
        assert files_of(manager) == before

    def test_an_engine_that_was_only_stopped(self, lone: Scene) -> None:
        (finding,) = lone.findings().values()
        assert re.fullmatch(
            "Start the engines: ansible -i .* m1 --become -m quorate.swarm.swarm_engine -a state=started",
            finding["remedy"],
        )

    def test_a_bad_daemon_configuration_is_not_reported_as_swarm_damage(self, lone: Scene) -> None:
        lone["m1"].run("""cd /etc/docker; cp -a . /var/tmp/etc; echo '{"storage-driver": "none"}' > daemon.json""")
        try:
            damage.try_to_start(lone["m1"])
            finding = lone.findings(health_ask_timeout=30)["engine_failed", "m1"]
        finally:
            lone["m1"].run("rm -r /etc/docker; mv /var/tmp/etc /etc/docker")
        assert "failed to start daemon" in finding["what"]
        assert "repair" not in finding["remedy"]

    @pytest.mark.parametrize("is_raft_address", [pytest.param(True, marks=pytest.mark.matrix), False])
    def test_a_listen_address_that_is_gone(self, lone: Scene, is_raft_address: bool) -> None:
        manager = lone["m1"]
        gone = f"{manager.address.rpartition('.')[0]}.201"
        advertised = gone if is_raft_address else manager.address
        manager.run(f"rm -r {STATE}; ip address add {gone}/32 dev eth0; systemctl start docker")
        manager.docker("swarm", "init", "--advertise-addr", advertised, "--listen-addr", gone)
        damage.create_config(manager, "kept")
        lone.stop("m1")
        manager.run(f"ip address del {gone}/32 dev eth0")
        damage.try_to_start(manager)
        finding = lone.findings()["engine_cannot_start", "m1"]
        assert "bind: cannot assign requested address" in finding["what"]
        assert finding["remedy"].startswith(f"Bring the address {gone} back")
        lone.run_advised_playbook(finding["remedy"])
        assert damage.config_names(manager) == {"kept"}


def test_a_worker_whose_certificate_has_expired(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(managers=1, workers=1) as lab:
        scene = Scene(lab, playbook)
        scene.stop("w1")
        damage.expire_certificate(scene["w1"], scene["m1"])
        damage.try_to_start(scene["w1"])
        remedy = scene.findings()["certificate_expired", "w1"]["remedy"]
        assert "rejoin_manager" not in scene.lines
        scene.run_advised_playbook(remedy)
        assert scene["m1"].docker("node", "inspect", "--format", "{{.Status.State}}", "w1") == "ready"


@pytest.mark.parametrize(
    ("kind", "store", "value"), [("28.5", "classic", "false"), ("28.5+containerd", "containerd", "true")]
)
def test_an_image_that_is_hidden_in_the_other_store(
    lab_factory: LabFactory, playbook: RunPlaybook, kind: str, store: str, value: str
) -> None:
    with lab_factory(managers=1, workers=0, engine=kind) as lab:
        host = lab.host("m1")
        configuration = json.loads(host.run("cat /etc/docker/daemon.json || echo {}").stdout)
        configuration["features"] = {"containerd-snapshotter": store == "classic"}
        image = host.docker("image", "inspect", "--format={{.Id}}", "busybox")  # an ID is never pulled
        host.run("cat >/etc/docker/daemon.json && systemctl restart docker", input=json.dumps(configuration))
        wait_until(lambda: "Ready" in host.docker("node", "ls", check=False), timeout=120, what="the node")
        host.docker("service", "create", "--detach", "--no-resolve-image", "--name=web", image, "sleep", "1d")
        wait_until(lambda: "No such image" in host.docker("service", "ps", "web"), timeout=120, what="a rejected task")
        remedy = Scene(lab, playbook).findings()["service_below_replicas", "web"]["remedy"]
        assert f"m1 also has images in the {store} image store" in remedy
        assert f"containerd-snapshotter to {value}" in remedy
