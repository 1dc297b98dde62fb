# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node finds out about its own tasks and paths."""

from __future__ import annotations

import contextlib
import socket
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts
from ansible_collections.quorate.swarm.plugins.module_utils.host.network import overlay_tcp
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts import symptoms
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import task_mounts

HOST = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:50 / /srv rw - nfs4 store:/export rw\n"
CONTAINER = (
    "7 6 0:60 / / rw - overlay overlay rw\n"
    "8 7 8:1 /srv/late /late rw - ext4 /dev/sda1 rw\n"
    "9 7 0:50 /early /early rw - nfs4 store:/export rw\n"
)


def container(name, status, *targets):
    return {
        "Id": name,
        "Labels": {"com.docker.swarm.task.id": name},
        "State": "running" if status.startswith("Up") else "exited",
        "Status": status,
        "Mounts": [{"Type": "bind", "Source": f"/srv{each}", "Destination": each} for each in targets],
    }


def test_recent_crashes_and_covered_mounts(tmp_path, monkeypatch):
    (tmp_path / "host").write_text(HOST)
    (tmp_path / "own").write_text(CONTAINER)
    monkeypatch.setattr(
        task_mounts, "Mounts", lambda table=None: mounts.Mounts(tmp_path / ("own" if table else "host"))
    )
    engine = mock.Mock(base_url="unix:///socket")
    engine.call.return_value = {"State": {"Pid": 7, "StartedAt": "", "ExitCode": 137, "OOMKilled": True}}
    engine.containers.return_value = [
        container("runs", "Up 2 minutes", "/late", "/early"),
        container("recent", "Exited (137) About a minute ago", "/late"),
        container("old", "Exited (137) About an hour ago"),
        container("done", "Exited (0) 5 seconds ago"),
    ]
    found = symptoms.symptom_facts(engine)
    assert [(each.task, each.out_of_memory) for each in found.crashes] == [("recent", True)]
    assert found.covered_mounts == {"runs": ["/srv/late"]}


def test_a_reset_from_any_endpoint_proves_the_path(monkeypatch):
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=0))
        stack.enter_context(socket.create_connection(server.getsockname()))  # with a full queue, Linux drops each SYN
        monkeypatch.setattr(overlay_tcp, "_PORT", server.getsockname()[1])
        monkeypatch.setattr(overlay_tcp, "socket_in", lambda namespace, *kind: socket.socket(*kind))
        endpoints = {"silent": ["127.0.0.1"], "refusing": ["127.0.0.1", "127.0.0.2"]}
        assert overlay_tcp.nodes_answering_tcp(None, endpoints, timeout=0.2) == {"refusing"}


@pytest.mark.parametrize(("failures", "retries", "crashes"), [(3, 0, 1), (1, 1, 1), (0, 0, 0), (3, 5, 0)])
def test_a_clean_exit_is_a_crash_only_after_a_failed_health_check(failures, retries, crashes):
    engine = mock.Mock(base_url="https://engine")
    engine.containers.return_value = [container("done", "Exited (0) 5 seconds ago")]
    engine.call.return_value = {
        "State": {"StartedAt": "", "ExitCode": 0, "OOMKilled": False, "Health": {"FailingStreak": failures}},
        "Config": {"Healthcheck": {"Retries": retries}},
    }
    assert len(symptoms.symptom_facts(engine).crashes) == crashes


@pytest.mark.parametrize(
    ("cgroup", "has_top", "state", "is_dead"),
    [
        ("", False, {"Running": True, "Pid": 9}, True),
        (f"0::/system.slice/docker-{'a' * 64}.scope", False, {"Running": True, "Pid": 9}, False),
        ("", True, {"Running": True, "Pid": 9}, False),
        ("", False, {"Running": True, "Pid": 7}, False),
        ("", False, {"Running": False, "Pid": 0}, False),
    ],
    ids=["missed exit", "in its group", "in another namespace", "host without ps", "ordinary exit"],
)
def test_a_container_is_dead_only_if_neither_the_host_nor_the_engine_finds_its_process(
    tmp_path, monkeypatch, cgroup, has_top, state, is_dead
):
    def call(method, path, **dummy):
        if path.endswith("/top") and not has_top:
            raise EngineError("list its processes", "not found")
        return {"State": state}

    (tmp_path / "7").mkdir()
    (tmp_path / "7/cgroup").write_text(cgroup)
    monkeypatch.setattr(symptoms, "PROC", tmp_path)
    monkeypatch.setattr(task_mounts, "PROC", tmp_path)
    monkeypatch.setattr(symptoms, "_EXIT_SECONDS", 0)
    engine = mock.Mock(base_url="unix:///run/docker.sock", call=call)
    engine.containers.return_value = [container("a" * 64, "Up 1 minute")]
    assert symptoms.symptom_facts(engine).dead_containers == ({"a" * 64: "a" * 64} if is_dead else {})
