# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a swarm after one entry of its log, also where the log or the snapshots begin later."""

from __future__ import annotations

import types
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.raft import history, lookup
from ansible_collections.quorate.swarm.plugins.module_utils.raft.past import past_objects, put_back, state_at
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region
from ansible_collections.quorate.swarm.plugins.module_utils.raft.seal import DecryptionFailed
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.written_log import WrittenLog


class StoredLog(WrittenLog):
    def __init__(self):
        super().__init__()
        self.snapshot = types.SimpleNamespace(index=0, objects=[])
        self.sealed_until = 0

    def take_snapshot(self):
        objects = [("services", Region.of(self.stored[self.ids[name]])) for name in self.services]
        self.snapshot = types.SimpleNamespace(index=len(self.entries), objects=objects)

    def committed(self, *args):
        for index, entry in list(enumerate(self.entries, 1))[self.first - 1 :]:
            yield types.SimpleNamespace(index=index, type=history.CHANGES, sealed=(index, Region.of(entry)))

    def open(self, sealed):
        if sealed[0] <= self.sealed_until:
            raise DecryptionFailed("another key")
        return sealed[1]

    def images_at(self, index):
        state = state_at(Path(), self, index, lambda kind, object_id: True)
        services = [found for found in state.objects.values() if found.kind == "services" and not found.removed]
        return {
            found.name: "?" if found.id in state.unknown else found.spec.part(2).part(1).part(1).text()
            for found in services
        }


@pytest.fixture
def log(monkeypatch):
    made = StoredLog()
    for module in (history, lookup):
        monkeypatch.setattr(module, "committed_log", made.committed)
    for name in ("oldest_snapshot", "newest_snapshot", "checked_snapshot"):
        monkeypatch.setattr(lookup, name, lambda path: made.snapshot)
    monkeypatch.setattr(lookup, "snapshots", lambda path: {made.snapshot.index: path} if made.snapshot.index else {})
    monkeypatch.setattr(lookup, "messages_in", lambda snapshot, keys: snapshot.objects)
    return made


def accident(log):
    """Change, remove and create a service. Returns the last index before that."""
    point = len(log.entries)
    log.label(tier="web")
    log.deploy("changed", image="app:2")
    log.remove("services", "removed")
    log.deploy("later")
    return point


def deploy(log):
    for name in ("changed", "removed", "kept", "gone"):
        log.deploy(name)
    log.remove("services", "gone")


THEN = {"changed": "app:1", "removed": "app:1", "kept": "app:1"}


@pytest.mark.parametrize("snapshot", ["none", "before", "after", "before and no older log"])
def test_later_changes_do_not_count(log, snapshot):
    deploy(log)
    if snapshot.startswith("before"):
        log.take_snapshot()
    if snapshot.endswith("log"):
        log.forget()
    point = accident(log)
    if snapshot == "after":
        log.take_snapshot()
    assert log.images_at(point) == THEN
    assert log.images_at(len(log.entries)) == {"changed": "app:2", "kept": "app:1", "later": "app:1"}


def test_nodes_have_their_former_labels(log):
    deploy(log)
    (node,) = state_at(Path(), log, accident(log), lambda kind, object_id: False).nodes.values()
    assert node["Spec"]["Labels"] == {"tier": "db"}


def test_before_the_only_snapshot_an_update_hides_the_former_version(log):
    deploy(log)
    log.forget()
    point = accident(log)
    log.take_snapshot()
    assert log.images_at(point) == {**THEN, "changed": "?"}


@pytest.mark.parametrize("loss", ["deleted", "sealed"])
def test_a_point_before_the_readable_log_is_refused(log, loss):
    deploy(log)
    point = accident(log)
    log.take_snapshot()
    if loss == "deleted":
        log.forget()
    else:
        log.sealed_until = len(log.entries)
    with pytest.raises(Refused, match=f"no longer has entry {point + 1}"):
        log.images_at(point)


def test_a_mount_in_the_snapshot_is_old_only_if_the_log_has_no_earlier_version(log):
    log.deploy("old", volume="data")
    log.forget()
    created = len(log.entries) + 1
    log.deploy("twin", volume="data")
    log.take_snapshot()
    removed = len(log.entries) + 1
    log.remove("services", "old")
    versions = lookup.look_up(Path(), log, []).versions
    assert [(version.index, len(version.mounts)) for version in versions["old"]] == [(0, 1), (removed, 0)]
    assert [version.index for version in versions["twin"]] == [created]


@pytest.mark.parametrize("engine", real_states.ENGINES)
@pytest.mark.parametrize("name", ["locked", "snapshot"])
def test_an_object_of_a_real_store_is_replaced_by_its_former_version(engine, name, tmp_path, monkeypatch):
    real_states.use_small_segments(monkeypatch)
    state = real_states.lay_out(f"{engine}-{name}", tmp_path)
    node_key = node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes())
    keys = node_keys.raft_keys(node_key, state.unlock_key)
    last = state.contents().position.commit_index
    then = state_at(state.path, keys, last, lambda kind, object_id: True)
    assert set(then.nodes) == {node["id"] for node in state.live["nodes"]}
    web = then.objects[state.live["services"][0]["id"]]
    put_back(state.path, keys, [web], [web])
    assert web.id in {found.id for found in state.contents().of_kind("services")}
    assert state_at(state.path, keys, last + 1, lambda kind, object_id: False).objects[web.id].removed == last + 1
    assert past_objects(state.path, keys, lambda kind, object_id: True)[web.id].message == web.message
