# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How ssh itself reads the arguments of a task with a forward. The scenarios connect."""

from __future__ import annotations

import multiprocessing
import os
import shlex
import signal
import subprocess
import time
from pathlib import Path

import pytest
from ansible.errors import AnsibleConnectionFailure

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import forward
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("ssh")
#: What OpenSSH 9.2 prints when sshd refuses the port.
REFUSED = "mux_client_forward: forwarding request failed: remote port forwarding failed for listen port 20000"


class Connection:
    """Ansible's connection plugin ssh, without a host."""

    def __init__(self, **options):
        self.options = {"ssh_executable": "ssh", "ssh_common_args": "", "ssh_extra_args": "", **options}
        self.options.setdefault("ssh_args", "-C -o ControlMaster=auto -o ControlPersist=60s")
        self.get_option, self.set_option = self.options.get, self.options.__setitem__
        self.opened_with = {}

    def effective(self):
        words = shlex.split(" ".join(self.options[name] for name in ("ssh_args", "ssh_common_args", "ssh_extra_args")))
        printed = subprocess.run(["ssh", "-G", *words, "node"], capture_output=True, text=True, check=True).stdout
        return dict(line.split(" ", 1) for line in printed.splitlines())

    def exec_command(self, command, sudoable):
        self.opened_with = self.effective()
        Path(self.opened_with["controlpath"]).touch()
        return 0, b"", b""


@pytest.fixture
def configuration(tmp_path):
    path = tmp_path / "my config"
    path.write_text("LocalForward 8080 localhost:80\nDynamicForward 1080\nControlPath /shared\nForwardAgent yes\n")
    return f"-F {shlex.quote(str(path))}"


@pytest.mark.parametrize("jump", ["-J bastion", "-Jbastion", "-o ProxyJump=bastion"])
def test_the_task_uses_the_connection_with_the_forward_or_none(configuration, monkeypatch, jump):
    monkeypatch.setattr(forward, "_request", lambda *args: "")
    connection = Connection(ssh_common_args=jump, ssh_extra_args=f"{configuration} -S /other")
    before = dict(connection.options)

    with forward.forward_port(connection, 8000):
        first, later = connection.opened_with, connection.effective()

    assert (first["proxyjump"], first["compression"], first["forwardagent"]) == ("bastion", "no", "yes")
    assert (later["controlmaster"], later["proxycommand"], later["forwardagent"]) == ("false", "false", "yes")
    assert first["controlpath"] == later["controlpath"]
    assert first["controlpath"] not in ("/shared", "/other")
    assert not {"localforward", "dynamicforward"} & {*first, *later}
    assert connection.options == before


def test_a_port_that_is_taken_is_not_used(configuration, monkeypatch):
    asked, answers = [], iter([REFUSED, ""])
    monkeypatch.setattr(forward, "_request", lambda *args: asked.append(args[2:]) or next(answers))
    with forward.forward_port(Connection(ssh_extra_args=configuration), 8000) as port:
        assert asked[1] == ("forward", "-R", f"127.0.0.1:{port}:127.0.0.1:8000")
    assert asked[2:] == []


@pytest.mark.parametrize("is_killed", [False, True])
def test_the_connection_ends_with_the_task(configuration, monkeypatch, tmp_path, is_killed):
    requests = tmp_path / "ssh.requests"
    ssh = tmp_path / "ssh"
    ssh.write_text('#!/bin/sh\necho "$6" >>"$0.requests"\n')
    ssh.chmod(0o755)
    monkeypatch.setattr(forward, "_socket_parent", lambda: str(tmp_path))

    def task():
        os.setsid()
        with forward.forward_port(Connection(ssh_executable=str(ssh), ssh_extra_args=configuration), 8000):
            assert requests.read_text().split() == ["forward"]
            if is_killed:
                os.killpg(os.getpid(), signal.SIGKILL)

    worker = multiprocessing.get_context("fork").Process(target=task)
    worker.start()
    worker.join()
    deadline = time.monotonic() + 20
    while is_killed and "exit" not in requests.read_text() and time.monotonic() < deadline:
        time.sleep(0.05)
    assert worker.exitcode == (-signal.SIGKILL if is_killed else 0)
    assert requests.read_text().split() == ["forward", "exit"]


def test_nothing_runs_if_sshd_refuses_every_port(configuration, monkeypatch):
    monkeypatch.setattr(forward, "_request", lambda *args: REFUSED)
    with (
        pytest.raises(Refused, match="AllowTcpForwarding"),
        forward.forward_port(Connection(ssh_args=configuration), 8000),
    ):
        pytest.fail("the task has run")


def test_nothing_runs_if_the_connection_has_ended(configuration):
    with (
        pytest.raises(AnsibleConnectionFailure, match="could not forward a port: Control socket"),
        forward.forward_port(Connection(ssh_args=configuration), 8000),
    ):
        pytest.fail("the task has run")


def test_closing_a_relay_removes_no_other_directory(tmp_path, monkeypatch):
    monkeypatch.setattr(forward, "_socket_parent", lambda: str(tmp_path))
    monkeypatch.setattr(forward, "_request", lambda *arguments: None)
    for name in ("quorate-ssh-a1", "other"):
        (tmp_path / name).mkdir()
        forward.close_relay(None, name)
    assert [path.name for path in tmp_path.iterdir()] == ["other"]
