# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No API call starts a stopped engine on a damaged state directory."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.survey import survey
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon
from ansible_collections.quorate.swarm.plugins.module_utils.module import Host
from ansible_collections.quorate.swarm.plugins.module_utils.state import facts
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi, api_info

CERTIFICATE = "certificates/swarm-node.crt"


class Machine:
    """A host with systemd and a recorded state directory. The output of systemctl is that of systemd 257."""

    def __init__(self, folder: Path) -> None:
        self.state = real_states.lay_out("28.5-leader", folder / "swarm")
        self.socket = self.listens_at = folder / "docker.sock"
        self.socket.touch()
        self.units = {"socket": "active", "service": "inactive"}
        self.commands: list[list[str]] = []
        params = {"docker_host": f"unix://{self.socket}", "api_version": "auto", "state_directory": self.state.path}
        self.host = Host(params, self.run, check=True, hide=print, warn=print)

    def run(self, argv: list[str]) -> tuple[int, str, str]:
        self.commands.append(argv)
        listen = f"Listen={self.listens_at} (Stream)"
        return 0, f"{listen}\nActiveState={self.units['socket']}\n\nActiveState={self.units['service']}\n", ""


@pytest.fixture
def machine(tmp_path: Path, api: FakeApi, monkeypatch: pytest.MonkeyPatch) -> Machine:
    real_states.use_small_segments(monkeypatch)
    made = Machine(tmp_path)
    monkeypatch.setattr(daemon, "has_systemd", lambda: True)
    monkeypatch.setattr(daemon, "PID_FILE", tmp_path / "docker.pid")
    monkeypatch.setattr(facts.time, "time", lambda: made.state.recorded)
    api.answers["/info"] = [200, api_info(state="inactive")]
    return made


@pytest.mark.parametrize("service", ["inactive", "failed", "deactivating"])
@pytest.mark.parametrize("missing", [CERTIFICATE, real_states.FIRST_SEGMENT])
def test_a_damaged_state_is_not_started(machine: Machine, api: FakeApi, service: str, missing: str) -> None:
    machine.units["service"] = service
    (machine.state.path / missing).unlink()
    found = survey(machine.host.engine)
    assert (found.state, api.options) == ("daemon_down", {})
    assert "systemctl stop docker.socket" in str(found.error)


def test_a_hole_in_the_log_is_not_started(machine: Machine, api: FakeApi) -> None:
    with open(machine.state.segment, "r+b") as segment:
        segment.seek(machine.state.used // 2)
        segment.write(bytes(512))
    assert (survey(machine.host.engine).state, api.options) == ("daemon_down", {})


def test_the_engine_is_reached_after_a_deliberate_start(machine: Machine) -> None:
    (machine.state.path / CERTIFICATE).unlink()
    assert not machine.host.engine.answers()
    machine.units["service"] = "active"
    assert survey(machine.host.engine).state == "inactive"


def test_an_intact_state_may_be_started(machine: Machine) -> None:
    assert survey(machine.host.engine).state == "inactive"


def test_a_host_without_a_swarm_may_be_started(machine: Machine) -> None:
    machine.state.path.rename(machine.state.path.with_name("away"))
    assert survey(machine.host.engine).state == "inactive"


def test_the_socket_of_another_engine_is_used(machine: Machine) -> None:
    (machine.state.path / CERTIFICATE).unlink()
    machine.listens_at = machine.socket.with_name("other.sock")
    assert survey(machine.host.engine).state == "inactive"


@pytest.mark.parametrize(("name", "commands"), [("dockerd", 0), ("reused-pid", 1)])
def test_a_running_engine_costs_no_command(machine: Machine, name: str, commands: int) -> None:
    comm = Path("/proc/self/comm")
    before = comm.read_text().strip()
    daemon.PID_FILE.write_text(str(os.getpid()))
    comm.write_text(name)
    try:
        survey(machine.host.engine)
    finally:
        comm.write_text(before)
    assert len(machine.commands) == commands
