# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a log tells of the past, on state directories of real engines and on messages made here."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.raft import history as module
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.specs import fields_of
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states


def told(name: str, target: Path) -> module.RaftHistory:
    state = real_states.lay_out(name, target)
    node_key = node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes())
    return module.history(state.path, node_keys.raft_keys(node_key, state.unlock_key))


@pytest.mark.parametrize("engine", real_states.ENGINES)
def test_it_begins_before_the_snapshot(engine: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    real_states.use_small_segments(monkeypatch)
    found = told(f"{engine}-snapshot", tmp_path)
    secrets = [event.name for event in found.events if event.kind == "secrets"]
    assert secrets == [f"secret-{number}" for number in range(11)]
    assert {event.action for event in found.events if event.kind == "secrets"} == {"create"}
    changes = [event.changes for event in found.events if event.kind == "clusters" and event.action == "update"]
    assert changes == [
        {"raft.snapshot_interval": (10000, 10)},
        {"raft.snapshot_interval": (10, 10000)},
    ]


def test_nodes_are_told_by_the_names_that_they_got_later(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    real_states.use_small_segments(monkeypatch)
    names = [event.name for event in told("28.5-leader", tmp_path).events if event.kind == "nodes"]
    assert len(names) >= 4
    assert all(names)


@pytest.mark.parametrize("engine", real_states.ENGINES)
def test_entries_of_another_key_are_counted(engine: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    real_states.use_small_segments(monkeypatch)
    found = told(f"{engine}-rotated", tmp_path)
    assert found.sealed > 0
    assert found.first > found.sealed


def test_a_service_is_told_as_an_operator_knows_it() -> None:
    mount = message((1, 1), (2, b"data"), (3, b"/data"), (4, 1))
    secret = message((1, b"id-of-it"), (2, b"password"), (3, message((1, b"db"), (4, 0o400))))
    container = message((1, b"nginx:1.25"), (4, b"-c"), (4, b"x"), (5, b"PASSWORD=hunter2"), (8, mount), (12, secret))
    update = message((1, 2), (2, message((1, 10), (2, 500000000))), (6, 1))
    spec = message(
        (1, message((1, b"web"), (2, message((1, b"stage"), (2, b"test"))))),
        (2, message((1, container), (5, message((1, b"node.role==worker"))))),
        (3, message((1, 3))),
        (6, update),
        (8, message((2, message((3, 80), (4, 8080))))),
    )
    found = fields_of("services", Region.of(spec))
    assert {path: value if isinstance(value, (int, tuple)) else str(value) for path, value in found.items()} == {
        "name": "web",
        "labels.stage": "test",
        "image": "nginx:1.25",
        "args": "(hidden)",
        "env.PASSWORD": "(hidden)",
        "mounts./data.type": "volume",
        "mounts./data.source": "data",
        "mounts./data.read_only": "yes",
        "secrets.password.id": "id-of-it",
        "secrets.password.file": "db",
        "secrets.password.mode": 0o400,
        "isolation": "default",
        "constraints": ("node.role==worker",),
        "replicas": 3,
        "update.parallelism": 2,
        "update.delay": "10.5s",
        "update.order": "start-first",
        "update.failure_action": "pause",
        "endpoint_mode": "vip",
        "ports.80.published": 8080,
        "ports.80.protocol": "tcp",
        "ports.80.mode": "ingress",
    }
    assert "hunter2" not in repr(found)
    assert fields_of("services", Region.of(spec), show_env=["PASSWORD"])["env.PASSWORD"] == "hunter2"


def test_a_payload_is_never_told() -> None:
    spec = message((1, message((1, b"password"))), (2, b"hunter2"))
    found = fields_of("secrets", Region.of(spec))
    assert found["size"] == 7
    assert "hunter2" not in f"{found} {found['content']}"
    assert found != fields_of("secrets", Region.of(spec.replace(b"hunter2", b"hunter3")))


def test_two_swarms_are_compared_by_the_names_of_their_objects() -> None:
    then, now = module.RaftHistory(), module.RaftHistory()
    then.objects = {
        ("services", "a"): {"name": "web", "replicas": 2},
        ("secrets", "b"): {"name": "password"},
        ("configs", "c"): {"name": "settings"},
    }
    now.objects = {
        ("services", "x"): {"name": "web", "replicas": 3},
        ("configs", "c"): {"name": "settings"},
        ("networks", "d"): {"name": "front"},
    }
    found = [(event.action, event.kind, event.name, event.changes) for event in module.differences(then, now)]
    assert found == [
        ("create", "networks", "front", {}),
        ("remove", "secrets", "password", {}),
        ("update", "services", "web", {"replicas": (2, 3)}),
    ]


def test_entries_that_the_manager_missed_are_counted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The objects then come from the snapshot from which it caught up."""
    real_states.use_small_segments(monkeypatch)
    whole = told("28.5-snapshot", tmp_path / "whole")
    first = next(event.index for event in whole.events if event.kind == "secrets")
    missed = range(first, module.newest_snapshot(tmp_path / "whole").index + 1)
    read = module.committed_log
    monkeypatch.setattr(module, "committed_log", lambda *args: (e for e in read(*args) if e.index not in missed))
    found = told("28.5-snapshot", tmp_path / "gap")
    assert (whole.missing, found.missing) == (0, len(missed)) and missed
    assert found.objects == whole.objects


def test_the_engine_may_delete_its_snapshot_meanwhile(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    real_states.use_small_segments(monkeypatch)
    committed_log = module.committed_log

    def after_the_deletion(state_dir: Path, is_led: bool):
        entries = list(committed_log(state_dir, is_led))
        for path in state_dir.rglob("*.snap"):
            path.unlink()
        return entries

    whole = told("28.5-snapshot", tmp_path / "whole")
    monkeypatch.setattr(module, "committed_log", after_the_deletion)
    assert told("28.5-snapshot", tmp_path / "deleted").objects == whole.objects
