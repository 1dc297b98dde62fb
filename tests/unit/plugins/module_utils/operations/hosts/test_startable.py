# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before a stop, on state directories that real engines wrote."""

from __future__ import annotations

import base64
import dataclasses
import json
import re
import shutil
import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import data_root
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import startable
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.startable import (
    require_startable,
    start_problems,
)
from ansible_collections.quorate.swarm.plugins.module_utils.raft import crc32c, store, wal
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import CONFIGURATION
from ansible_collections.quorate.swarm.plugins.module_utils.state import certificates
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_info
from ansible_collections.quorate.swarm.tests.unit.fake_host import FakeHost


class Machine(FakeHost):
    """A host with a unit file and a dockerd, by default one without --validate."""

    command = "/usr/sbin/dockerd -H fd:// $DOCKER_OPTS"
    environment = ""
    validation = (125, "", "Status: unknown flag: --validate\nSee 'dockerd --help'.")

    def run(self, argv):
        if "--validate" in argv:
            self.validated = argv
            return self.validation
        if "ExecStart" in " ".join(argv):
            start = f"ExecStart={{ path=/usr/sbin/dockerd ; argv[]={self.command} ; ignore_errors=no ; pid=0 }}"
            return 0, f"{start}\n{self.environment}\n", ""
        return super().run(argv)

    def problems(self, **options):
        return [f"{each.kind}: {each.message}" for each in start_problems(self.as_seen(), **options)]


@pytest.fixture
def machine(request, tmp_path, api, clock, monkeypatch):
    real_states.use_small_segments(monkeypatch)
    monkeypatch.setattr(data_root, "DAEMON_JSON", tmp_path / "daemon.json")
    machine = Machine(tmp_path / "docker", api)
    state = real_states.lay_out(getattr(request, "param", "28.5-snapshot"), machine.state.path)
    monkeypatch.setattr(time, "time", lambda: state.recorded)
    api.answers["/info"] = [200, api_info(state="active", control=True)]
    return machine


@pytest.mark.parametrize("machine", real_states.names(), indirect=True)
def test_no_recorded_state_raises_an_alarm(machine):
    assert machine.problems() == []


def garble(path):
    content = path.read_bytes()
    path.write_bytes(content[:300] + b"garbled!" + content[308:])


@pytest.mark.parametrize(
    "pattern, damage, kind",
    [
        ("raft/wal*/*.wal", garble, "raft"),
        ("raft/snap*/*.snap", garble, "raft"),
        ("raft", shutil.rmtree, "raft"),
        ("state.json", lambda path: path.write_text(""), "state"),
        ("docker-state.json", lambda path: path.unlink(), "state"),
        ("certificates/swarm-node.crt", lambda path: path.unlink(), "certificate"),
        ("certificates/swarm-node.key", garble, "certificate"),
    ],
)
def test_damage_is_named_with_its_kind(machine, pattern, damage, kind):
    path = max(machine.state.path.glob(pattern))
    damage(path)
    (problem,) = machine.problems()
    assert problem.startswith(kind)
    assert str(path) in problem
    assert machine.problems(kinds=[CONFIGURATION]) == []
    with pytest.raises(Refused, match="would not start again.*quorate.swarm.repair"):
        require_startable(machine.as_seen())


@pytest.mark.parametrize("is_renewed", [True, False])
def test_a_demoted_manager_gets_time_for_its_new_certificate(machine, api, clock, monkeypatch, is_renewed):
    """It deletes its raft store at once, but has the certificate of a manager for some more seconds."""
    shutil.rmtree(machine.state.path / "raft")
    api.answers["/info"] = [200, api_info(state="active", control=False)]
    began, read = clock.now, startable.read_state

    def with_a_late_certificate(*arguments, **options):
        facts = read(*arguments, **options)
        renewed = dataclasses.replace(facts, certificate=dataclasses.replace(facts.certificate, role="worker"))
        return renewed if is_renewed and clock.now > began + 16 else facts

    monkeypatch.setattr(startable, "read_state", with_a_late_certificate)
    assert bool(machine.problems()) is not is_renewed


def test_an_expired_certificate(machine, monkeypatch):
    later = time.time() + 91 * 86400
    monkeypatch.setattr(time, "time", lambda: later)
    (problem,) = machine.problems()
    assert "swarm-node.crt: it expired" in problem


def test_a_certificate_from_the_future_is_blamed_on_the_clock(machine, monkeypatch):
    earlier = time.time() - 30 * 86400
    monkeypatch.setattr(time, "time", lambda: earlier)
    assert [problem.remedy for problem in start_problems(machine.as_seen())] == ["Synchronize the clock of this host"]


def test_the_key_of_a_fips_engine_gets_a_warning_and_no_alarm(machine):
    path = machine.state.path / real_states.NODE_KEY
    fernet = base64.b64encode(b"\x08\x02\x12\x05gAAAA").decode()
    path.write_text(re.sub("raft-dek: .*", f"raft-dek: {fernet}", path.read_text()))
    warnings = []
    assert start_problems(machine.as_seen(warnings=warnings)) == []
    assert "not checked: it was written by a FIPS build" in warnings[0]


def test_a_log_that_every_read_catches_in_the_middle_of_a_write_is_not_damaged(machine, monkeypatch):
    offsets = iter(range(8, 8000, 8))

    def torn(directory):
        raise wal.damage_error(directory / real_states.FIRST_SEGMENT, "the checksum is wrong", next(offsets))

    monkeypatch.setattr(store, "position", torn)
    assert machine.problems() == []


def test_a_worker_without_cryptography_gets_a_warning_and_no_alarm(machine, monkeypatch):
    shutil.rmtree(machine.state.path / "raft")
    monkeypatch.setattr(certificates, "HAS_CRYPTOGRAPHY", False)
    warnings = []
    assert start_problems(machine.as_seen(warnings=warnings)) == []
    assert "not checked: cryptography is not installed" in warnings[0]


def test_a_host_in_no_swarm_needs_no_state(machine):
    shutil.rmtree(machine.state.path)
    machine.api.answers["/info"] = [200, api_info(state="inactive")]
    assert machine.problems() == []


@pytest.mark.parametrize(
    "address, is_gone",
    [("192.0.2.2:2377", False), ("[::]:2377", False), ("192.0.2.9:2377", True), ("[2001:db8::1]:2377", True)],
)
def test_listen_address(machine, address, is_gone):
    machine.write("docker-state.json", json.dumps({"ListenAddr": address}).encode())
    assert [problem.startswith("address") and address in problem for problem in machine.problems()] == [True] * is_gone


@pytest.mark.parametrize(
    "content, flags, expected",
    [
        ("", "", ""),
        ('{"live-restore": false, "labels": ["a=b"]}', "--debug", ""),
        ("{}", "--live-restore=false -H tcp://192.0.2.2:2376 -H tcp://:2375", ""),
        ('{"runtimes": {}}', "--add-runtime other=/bin/other", ""),
        ('{"live-restore": true}', "", "live-restore is enabled in /"),
        ("{}", "--live-restore --debug", "live-restore is enabled in the command line"),
        ('{"debug": true,}', "", "is not valid JSON"),
        ("[]", "", "is not a JSON object"),
        ('{"hosts": []}', "", "both set hosts"),
        ('{"debug": true, "labels": []}', "-D --label a=b", "both set debug, labels"),
        ("{}", "-H tcp://192.0.2.9:2376", "192.0.2.9:2376 is not on this host"),
        ("{}", "--config-file /nonexistent/daemon.json", "/nonexistent/daemon.json does not exist"),
    ],
)
@pytest.mark.parametrize("in_file", [False, True])
def test_configuration(machine, tmp_path, content, flags, expected, in_file):
    data_root.DAEMON_JSON.write_text(content)
    machine.environment = f'Environment=A=b "DOCKER_OPTS={flags}"'
    if in_file:
        (tmp_path / "default").write_text(f'DOCKER_OPTS=" \\\n {flags}"\n#DOCKER_OPTS="--live-restore"\n')
        machine.environment = f"EnvironmentFiles={tmp_path}/default (ignore_errors=yes)"
    assert [expected in problem for problem in machine.problems()] == [True] * bool(expected)


def test_dockerd_is_quoted_where_it_can_validate(machine):
    message = "the following directives don't match any configuration option: log-drivr"
    machine.validation = (1, "", f"{message}\n")
    assert machine.problems() == [f"configuration: dockerd --validate fails: {message}"]


def test_dockerd_validates_with_the_certificates_of_its_service_and_without_its_secrets(machine):
    machine.environment = "Environment=DOCKER_CERT_PATH=/etc/docker/tls HTTP_PROXY=http://user:hunter2@proxy"
    assert machine.problems() == []
    assert "DOCKER_CERT_PATH=/etc/docker/tls" in machine.validated
    assert "hunter2" not in str(machine.validated)


def test_a_reloaded_live_restore_counts_unless_it_is_known_to_be_removed(machine):
    machine.api.answers["/info"][1]["LiveRestoreEnabled"] = True
    assert machine.problems() == []
    machine.command = "/usr/local/bin/start-docker"
    assert "live-restore is enabled" in machine.problems()[0]


def test_a_rootless_engine_is_not_restarted(machine):
    host = machine.as_seen()
    host.params["docker_host"] = "unix:///run/user/1000/docker.sock"
    with pytest.raises(Refused, match="rootless mode, which is not supported"):
        require_startable(host, kinds=[CONFIGURATION])


NFTABLES = {"firewall-backend": "nftables"}


@pytest.mark.parametrize(
    "version, settings, flags, is_refused",
    [
        ("29.7.2", NFTABLES, "", True),
        ("29.7.2", {}, "--firewall-backend nftables", True),
        ("29.7.2", {"firewall-backend": "iptables"}, "", False),
        ("29.7.2", {**NFTABLES, "iptables": False}, "", False),
        ("29.7.2", {**NFTABLES, "ip6tables": False}, "", True),
        ("29.7.2", NFTABLES, "--iptables=false", False),
        ("29.7.2", {**NFTABLES, "features": {"swarm-nftables": True}}, "", False),
        ("29.7.2", {**NFTABLES, "features": {"swarm-nftables": False}}, "", True),
        ("29.7.2", NFTABLES, "--feature swarm-nftables --feature cdi=false", False),
        ("29.7.2", NFTABLES, "--feature=swarm-nftables=true", False),
        ("29.7.2", NFTABLES, "--feature swarm-nftables=false", True),
        ("29.0.0", {**NFTABLES, "features": {"swarm-nftables": True}}, "", True),
    ],
)
def test_nftables(machine, version, settings, flags, is_refused):
    """The verdicts are those of IsSwarmCompatible() in moby's daemon/config."""
    data_root.DAEMON_JSON.write_text(json.dumps(settings))
    machine.engine_version = version
    machine.command += f" {flags}"
    assert ["firewall-backend is nftables" in problem for problem in machine.problems()] == [True] * is_refused


@pytest.mark.parametrize("driver, warns", [("iptables", True), ("nftables", False), ("nftables+firewalld", False)])
def test_an_engine_that_may_accept_nftables_gets_a_warning_until_it_runs_with_them(machine, driver, warns):
    data_root.DAEMON_JSON.write_text(json.dumps(NFTABLES))
    machine.engine_version = "29.10.1"
    machine.api.answers["/info"][1]["FirewallBackend"] = {"Driver": driver}
    warnings = []
    assert start_problems(machine.as_seen(warnings=warnings)) == []
    assert bool(warnings) == warns


def test_a_manager_without_crc32c_gets_a_warning_and_no_alarm(machine, monkeypatch):
    monkeypatch.setattr(crc32c, "HAS_CRC32C", False)
    warnings = []
    assert start_problems(machine.as_seen(warnings=warnings)) == []
    assert "not checked: crc32c is not installed" in warnings[0]
