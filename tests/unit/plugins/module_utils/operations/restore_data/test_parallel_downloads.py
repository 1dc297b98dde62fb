# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which downloads of swarm_data_restore overlap, and what the failure of one does to the others."""

from __future__ import annotations

import os
import threading
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.operations.downloads.download import Downloader
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data import restore
from ansible_collections.quorate.swarm.tests.unit.data_node import Copies, DataNode, actions, bind, files, volume

#: The snapshot `bad` fails once the endless download of `slow` has begun.
RESTIC = """#!/bin/sh
for word; do case $word in --target=*) mkdir -p "${{word#*=}}/data";; esac; done
case $1/$word in
version/*) echo restic {version} compiled with go1.24.4 on linux/amd64;;
list/*) echo first bad slow;;
restore/bad) until [ -s {pid} ]; do sleep 0.1; done; echo ciphertext verification failed >&2; exit 1;;
restore/slow) echo $$ >{pid}; exec env --default-signal=INT sleep 600;;
esac
"""


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module):
    monkeypatch.setattr(restore, "programs_at_once", lambda most: 3)
    return DataNode(tmp_path, api, monkeypatch, run_module)


@pytest.fixture
def copies(monkeypatch):
    return Copies(monkeypatch)


def watch_overlaps(monkeypatch, patience, parties=3):
    """Let the downloads after the first wait for each other. Returns a list of how many ran at the start of each."""
    download = Downloader.download
    together = threading.Barrier(parties, timeout=patience)
    running = []
    counts = []

    def watched(downloader, snapshot, workspaces):
        running.append(snapshot)
        counts.append(len(running))
        if len(counts) > 1:
            try:
                together.wait()
            except threading.BrokenBarrierError:
                together.reset()
        download(downloader, snapshot, workspaces)
        running.remove(snapshot)

    monkeypatch.setattr(Downloader, "download", watched)
    return counts


def test_small_volumes_overlap_after_the_first(node, copies, monkeypatch):
    counts = watch_overlaps(monkeypatch, patience=30)
    result = node.restore(*(copies.tree(volume(name), {"owner": name}) for name in "abcdefg"))
    assert actions(result) == ["restored"] * 7
    assert (counts[1], max(counts)) == (1, 3)
    assert [files(node.data(name)) for name in "abcdefg"] == [{"owner": name} for name in "abcdefg"]
    assert not node.leftovers()


@pytest.mark.parametrize(
    ("address", "most"), [("s3:host/bucket", 12), ("sftp:host:/backups", 4), ("rest:http://127.0.0.1:8000/", 4)]
)
def test_more_downloads_overlap_from_an_object_store(node, copies, monkeypatch, address, most):
    monkeypatch.setattr(restore, "programs_at_once", lambda most: most)
    counts = watch_overlaps(monkeypatch, patience=30, parties=most)
    snapshots = [copies.tree(volume(f"v{number}"), {"x": "y"}) for number in range(1 + 2 * most)]
    assert set(actions(node.restore(*snapshots, repository=address))) == {"restored"}
    assert max(counts) == most


@pytest.mark.parametrize("kind", ["large", "dump", "nested", "limited"])
def test_other_downloads_run_alone(node, copies, monkeypatch, kind):
    counts = watch_overlaps(monkeypatch, patience=0.1)
    snapshots = []
    for name in ("a", "ab", "abc"):
        data = volume(name, size=10**9 if kind == "large" else 1)
        if kind == "nested":
            data = bind(node.srv.joinpath(*name))
        snapshots.append(copies.dump((data, {"x": name})) if kind == "dump" else copies.tree(data, {"x": name}))
    assert actions(node.restore(*snapshots, limit_download=100 if kind == "limited" else 0)) == ["restored"] * 3
    assert counts == [1, 1, 1]


def test_a_damaged_copy_fails_only_itself(node, copies):
    snapshots = [copies.tree(volume(name), {"owner": name}) for name in "abcde"]
    copies.damaged.update(snapshots[number]["snapshot"] for number in (1, 4))
    assert actions(node.restore(*snapshots, keep_going=True)) == [
        "restored",
        "failed",
        "restored",
        "restored",
        "failed",
    ]
    assert set(node.volumes) == set("acd")


@pytest.mark.parametrize(("version", "kept_workspaces"), [("0.14.0", 1), ("0.18.0", 2)])
def test_a_failed_run_ends_its_downloads_and_keeps_what_it_can_continue(node, tmp_path, version, kept_workspaces):
    pid = tmp_path / "pid"
    (tmp_path / "restic").write_text(RESTIC.format(version=version, pid=pid))
    (tmp_path / "restic").chmod(0o700)
    snapshots = [{"snapshot": name, "data": [volume(name)]} for name in ("first", "bad", "slow")]
    result = node.restore(*snapshots, environment=[f"PATH={tmp_path}:{os.environ['PATH']}"], transfer_timeout=120)
    assert result["failed"] and "for volume bad" in result["msg"]
    assert not Path("/proc", pid.read_text().strip()).exists()
    assert len(node.leftovers()) == len(node.volumes) == kept_workspaces
