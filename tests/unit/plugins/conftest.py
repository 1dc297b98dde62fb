# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of plugins need: an engine that is not there, and time that does not pass."""

from __future__ import annotations

import os
import uuid
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import wait
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import workspace
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import forwarding
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi


@pytest.fixture(autouse=True)
def lock(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The lock of the host of this test."""
    path = tmp_path_factory.getbasetemp() / "locks" / uuid.uuid4().hex
    path.parent.mkdir(exist_ok=True)
    monkeypatch.setattr(daemon, "LOCK", path)
    monkeypatch.setattr(workspace, "LOCK", path.with_suffix(".data"))
    monkeypatch.setattr(daemon.Daemon, "_lock", None)
    return path


@pytest.fixture(autouse=True)
def forwarded(monkeypatch: pytest.MonkeyPatch) -> set[str]:
    """The raft addresses that NAT forwards to the host of this test. No connection is made to find that out."""
    addresses: set[str] = set()
    monkeypatch.setattr(forwarding, "arrives_here", lambda host, address, listen: address in addresses)
    return addresses


@pytest.fixture
def debian(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> None:
    """Let the host have apt, so that remedies name Debian's packages on any machine."""
    programs = tmp_path_factory.mktemp("debian")
    (programs / "apt-get").touch(mode=0o755)
    monkeypatch.setenv("PATH", str(programs), prepend=os.pathsep)


@pytest.fixture
def api(monkeypatch: pytest.MonkeyPatch) -> FakeApi:
    """Return the API that every Engine talks to in this test."""
    fake = FakeApi()
    monkeypatch.setattr("docker.APIClient", fake.connect)
    return fake


class Clock:
    """Time that passes only in pauses."""

    def __init__(self) -> None:
        self.now = 1000.0
        self.pauses: list[float] = []

    def time(self) -> float:
        return self.now

    def pause(self, seconds: float) -> None:
        self.pauses.append(seconds)
        self.now += max(seconds, 0.001)


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    """Let waiting take no time in this test."""
    clock = Clock()
    defaults = wait.wait_for.__kwdefaults__ or {}
    monkeypatch.setitem(defaults, "clock", clock.time)
    monkeypatch.setitem(defaults, "pause", clock.pause)
    return clock
