# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that is postponed counts as missing until it has arrived."""

from __future__ import annotations

import json
import os
import subprocess
import time
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.restore_records import RestoreRecords
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_arrival, swarm_storage_info
from ansible_collections.quorate.swarm.tests.unit.data_node import Copies, DataNode, actions, bind, files, volume, write


@pytest.fixture(name="node")
def _node(tmp_path, api, monkeypatch, run_module):
    return DataNode(tmp_path, api, monkeypatch, run_module)


@pytest.fixture(name="copies")
def _copies(monkeypatch):
    return Copies(monkeypatch)


def postpone(node, snapshot):
    result = node.restore(snapshot, postponed=[snapshot["snapshot"]], keep_going=True)
    assert actions(result) == ["postponed"]
    return result


def arrive(node, snapshot):
    return node.run_module(swarm_data_arrival.main, state="restored", snapshots=[snapshot], **node.options)


def guarded(node):
    return node.run_module(swarm_storage_info.main)["storage"]["guarded"]


@pytest.mark.parametrize("is_provisioned", [False, True])
def test_a_volume_cannot_be_mounted_until_its_data_is_there(node, copies, is_provisioned):
    large = copies.tree(volume("media", labels={"team": "a"}), {"photo": "large"})
    if is_provisioned:
        node.add_volume("media", {"folder": {}}, labels={"team": "a"})
    postpone(node, large)
    assert node.volumes["media"]["Labels"] == {"team": "a"} and not node.data("media").exists()
    assert guarded(node) == ["media"] and not node.storage()
    node.start("deployed", "media", service="id")
    node.containers[0].update(State="created", Created=time.time())  # the engine could not start it
    result = arrive(node, large)
    assert actions(result) == ["restored"] and result["data"][0]["was_postponed"]
    assert result["storage"][0]["volumes"] == ["media"] and files(node.data("media")) == {"photo": "large"}
    assert os.listdir(node.data("media").parent) == ["_data"]


@pytest.mark.parametrize("is_volume", [False, True])
def test_what_a_deployment_has_written_is_set_aside_and_the_download_is_kept(node, copies, is_volume):
    path = node.data("media") if is_volume else node.srv
    large = copies.tree(volume("media") if is_volume else bind(path), {"photo": "large"})
    postpone(node, large)
    write(path, {"photo": "stray"})
    node.start("deployed", "media" if is_volume else path)
    assert actions(node.restore(large, check=True, keep_going=True)) == ["replaced"]
    for dummy in range(2):
        postpone(node, large)
        assert arrive(node, large)["data"][0]["used_by"] == ["deployed"] and files(path) == {"photo": "stray"}
    node.containers.clear()
    (data,) = node.restore(large, state="moved", existing="set_aside")["data"]
    aside = node.data(data["set_aside"]) if is_volume else Path(data["set_aside"])
    assert (files(path), files(aside)) == ({"photo": "large"}, {"photo": "stray"})
    assert len(copies.downloaded) == 1 and not node.leftovers()
    write(path, {"photo": "newer"})
    assert actions(node.restore(large)) == ["kept"]


def test_stray_data_without_a_container_is_set_aside_at_once(node, copies):
    large = copies.tree(bind(node.srv), {"photo": "large"})
    postpone(node, large)
    write(node.srv, {"photo": "stray"})
    (data,) = arrive(node, large)["data"]
    assert data["action"] == "replaced" and files(Path(data["set_aside"])) == {"photo": "stray"}


def test_the_restore_of_another_snapshot_keeps_what_was_written_since(node, copies):
    postpone(node, copies.tree(bind(node.srv), {"photo": "first disaster"}))
    write(node.srv, {"photo": "newest"})
    later = copies.tree(bind(node.srv), {"photo": "second disaster"})
    result = node.restore(later)
    assert actions(result) == ["kept"] and result["data"][0]["was_postponed"] and files(node.srv) == {"photo": "newest"}
    node.restore(state="discarded", data=[bind(node.srv)])
    assert not node.restore(later)["data"][0]["was_postponed"]


@pytest.mark.parametrize("way_out", ["rerun", "restore_data", "cancel", "printed command"])
def test_the_guard_of_a_failed_download_is_named_and_can_be_lifted(node, copies, way_out):
    large = copies.tree(volume("media"), {"photo": "large"})
    postpone(node, large)
    copies.damaged.add(large["snapshot"])
    result = arrive(node, large)
    assert actions(result) == ["failed"] and guarded(node) == ["media"]
    copies.damaged.clear()
    if way_out == "rerun":
        assert arrive(node, large)["data"][0]["was_postponed"]
    elif way_out == "restore_data":
        node.restore(copies.tree(volume("media"), {"photo": "older"}), existing="set_aside")
    elif way_out == "cancel":
        assert node.restore(state="discarded")["staged"][0]["is_awaited"] and not node.storage()
    else:
        subprocess.run(result["notes"][0].rpartition(": ")[2], shell=True, check=True)
    assert not guarded(node) and os.listdir(node.data("media").parent) == ["_data"]


@pytest.mark.parametrize(
    ("options", "left"),
    [({}, ["cache", "media"]), ({"disposable_volumes": ["web:cache"]}, ["media"]), ({"allow_empty_volumes": True}, [])],
)
def test_a_volume_that_may_be_empty_no_longer_awaits_its_data(node, copies, options, left):
    for name in ("cache", "media"):
        postpone(node, copies.tree(volume(name), {"file": "large"}))
    node.run_module(swarm_data_arrival.main, state="waived", **options)
    assert guarded(node) == left


def test_a_path_that_release_1_2_has_postponed_keeps_its_download(node, copies):
    large = copies.tree(bind(node.srv), {"photo": "large"})
    node.restore(large, state="downloaded")
    path = str(node.srv)
    record = {"version": 1, "empty": {}, "failed": {path: []}, "postponed": [path]}
    (node.root / "quorate-swarm-restored.json").write_text(json.dumps(record))
    write(node.srv, {"photo": "stray"})
    assert actions(arrive(node, large)) == ["replaced"] and len(copies.downloaded) == 1


def test_nested_copies_are_not_postponed(node, copies):
    both = copies.tree(bind(node.srv), {"a": "outer"}), copies.tree(bind(node.srv / "in"), {"b": "inner"})
    assert actions(node.restore(*both, postponed=list(copies.stored))) == ["restored", "restored"]


def test_a_postponed_copy_does_not_replace_content_that_awaits_a_choice(node, copies, monkeypatch):
    large = copies.tree(bind(node.srv), {"photo": "large"})
    postpone(node, large)
    write(node.srv, {"photo": "from another disk"})
    monkeypatch.setattr(RestoreRecords, "is_undecided", lambda records, path: True)
    assert actions(node.restore(large)) == ["kept"]
    assert files(node.srv) == {"photo": "from another disk"}
