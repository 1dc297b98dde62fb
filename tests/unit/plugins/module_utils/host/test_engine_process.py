# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process of an engine, in the layouts of /proc that the lab does not have."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import engine_process
from ansible_collections.quorate.swarm.plugins.module_utils.host.daemon import Daemon

DOCKER = "0::/system.slice/docker.service\n"


@pytest.fixture
def start(tmp_path, monkeypatch):
    """A function that adds a process, and returns the data root whose database it has open."""
    monkeypatch.setattr(engine_process, "PROC", tmp_path)

    def start(pid, cgroup, program="dockerd"):
        process = tmp_path / str(pid)
        database = tmp_path / f"root{pid}/volumes/metadata.db"
        database.parent.mkdir(parents=True)
        database.touch()
        (process / "fd").mkdir(parents=True)
        (process / "fd/7").symlink_to(database)
        (process / "comm").write_text(f"{program}\n")
        (process / "cgroup").write_text(cgroup)
        return database.parents[1]

    return start


def daemon(service, shown=""):
    return Daemon(lambda argv: (0, shown, ""), service=service, systemd=True)


@pytest.mark.parametrize(
    "cgroup, service",
    [
        (DOCKER, "docker"),
        ("4:cpu,cpuacct:/\n1:name=systemd:/system.slice/docker.service\n0::/\n", "docker"),
        ("0::/system.slice/snap.docker.dockerd.service\n", "snap.docker.dockerd"),
        ("0::/system.slice/system-docker.slice/docker@b.service/main\n", "docker@b"),
        ("0::/user.slice/user-1000.slice/user@1000.service/app.slice/docker.service\n", "user@1000"),
    ],
)
def test_only_the_service_of_the_engine_may_be_stopped(start, cgroup, service):
    root = start(40, cgroup)
    assert daemon(service).identify_engine(root)
    with pytest.raises(Refused, match="dumps.service.*would keep running"):
        daemon("dumps").identify_engine(root)


@pytest.mark.parametrize(
    "cgroup, shown",
    [
        ("0::/system.slice/run-r1.scope\n", ""),
        (DOCKER, "ConsistsOf=docker.service\n"),
        (DOCKER, "SubState=exited\nExecStop={ path=/usr/local/bin/stop-docker }\n"),
    ],
)
def test_a_service_that_may_control_the_engine_is_not_refused(start, cgroup, shown):
    assert daemon("site", shown).identify_engine(start(40, cgroup))


def test_other_engines_and_readers_of_the_data_root_are_told_apart(start):
    start(40, DOCKER)
    with pytest.raises(Refused, match="runs in second.service"):
        daemon("docker").identify_engine(start(41, "0::/system.slice/second.service\n"))
    assert not daemon("docker").identify_engine(start(42, "0::/system.slice/cron.service\n", "tar"))


def test_an_engine_that_survives_an_init_script_fails_the_stop(start, clock):
    script = Daemon(lambda argv: (3 if "status" in argv else 0, "", ""), service="dumps", systemd=False)
    script.identify_engine(start(40, "0::/\n"))
    with pytest.raises(DaemonFailed, match=r"process 40\) is still running"):
        script.stop()
