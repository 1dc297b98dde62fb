# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which disks must be back before a maintained node takes tasks."""

from __future__ import annotations

from pathlib import Path
from unittest import mock

from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import task_mounts

RECORD_VERSION_1 = '{"version": 1, "mount_points": ["/mnt/bound", "/mnt/data"]}'


def test_the_disks_of_writers_are_remembered_until_the_node_is_back(tmp_path, monkeypatch):
    points = ["/", "/mnt/data", "/mnt/bound", "/mnt/read", "/mnt/fuse", "/docker/nfs/_data"]
    monkeypatch.setattr(mounts, "mount_points", lambda: dict.fromkeys(map(Path, points), "ext4"))
    volumes = [{"Name": "bound", "Options": {"type": "none", "o": "bind", "device": "/mnt/bound/db"}}, {"Name": "nfs"}]
    monkeypatch.setattr(task_mounts, "volumes_of", lambda engine: volumes)
    used = [
        {"Type": "bind", "Source": "/mnt/data/db", "RW": True},
        {"Type": "bind", "Source": "/mnt/read", "RW": False},
        {"Type": "bind", "Source": "/mnt/fuse", "RW": True, "Propagation": "rshared"},
        {"Type": "volume", "Driver": "local", "Name": "bound", "Source": "/docker/bound/_data", "RW": True},
        {"Type": "volume", "Driver": "local", "Name": "nfs", "Source": "/docker/nfs/_data", "RW": True},
    ]
    host = mock.Mock(check=False)
    host.state.path = tmp_path / "swarm"
    host.engine.containers.return_value = [{"State": "running", "Mounts": used}]
    task_mounts.remember_mount_points(host, drained=False)
    assert (tmp_path / "quorate-swarm-mounts.json").read_text() == RECORD_VERSION_1

    host.engine.containers.return_value = []
    assert task_mounts.remember_mount_points(host, drained=True) == ["/mnt/bound", "/mnt/data"]
    assert task_mounts.remember_mount_points(host, drained=False) == []


def test_a_deleted_directory_is_reported_but_not_a_replaced_file(tmp_path, monkeypatch):
    monkeypatch.setattr(task_mounts, "PROC", tmp_path)
    for name in ("data", "deleted"):
        (tmp_path / "7/root" / name).mkdir(parents=True)
    (tmp_path / "7/root/config").touch()
    (tmp_path / "7/mountinfo").write_text(
        "8 7 8:1 /srv/data//deleted /data rw - ext4 /dev/sda1 rw\n"
        "9 7 8:1 /srv/config//deleted /config rw - ext4 /dev/sda1 rw\n"
        "10 7 8:1 /srv/deleted /deleted rw - ext4 /dev/sda1 rw\n"
    )
    engine = mock.Mock(**{"call.return_value": {"State": {"Pid": 7}}})
    mounts = [
        {"Type": "bind", "Source": f"/srv{path}", "Destination": path} for path in ("/data", "/config", "/deleted")
    ]
    containers = [{"Id": state, "State": state, "Mounts": mounts} for state in ("running", "exited")]
    assert list(task_mounts.deleted_mounts(engine, containers)) == [(containers[0], mounts[0])]
    assert list(task_mounts.deleted_mounts(None, containers, {"running": 7})) == [(containers[0], mounts[0])]
