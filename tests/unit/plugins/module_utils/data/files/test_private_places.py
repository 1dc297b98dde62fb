# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.private import PrivatePlaces, stray_secret
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts

FILES = (
    "docker/swarm/raft/wal",
    "docker/swarm.quarantine-20260101T000000Z/raft/wal",
    "docker/swarm.displaced-20260101T000000Z/raft/wal",
    "docker/.quorate-swarm-restore-x1/swarm/raft/wal",
    "docker/quorate-swarm-node.key",
    "docker/containers/1/mounts/secrets/password",
    "docker/volumes/app/_data/file",
    "backups/quorate-swarm/swarm_1.tar.gz",
    "backups/quorate-swarm-other/file",
    "srv/app/my disk/file",
)


@pytest.fixture(name="root")
def _root(tmp_path):
    for name in FILES:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    return tmp_path


def reason(root, path):
    return PrivatePlaces(root / "docker/swarm", [root / "backups/quorate-swarm", root / "new/a"]).reason(root / path)


@pytest.fixture(name="mount")
def _mount(root, monkeypatch):
    """Adds a line to a mount table in the format of proc_pid_mountinfo(5), and returns its ID."""
    lines = ["1 1 8:1 / / rw - ext4 /dev/sda1 rw"]
    monkeypatch.setattr(mounts, "MOUNT_TABLE", root / "mountinfo")

    def add(source, point, *, device="8:1", parent=1):
        fields = [str(root / each).replace(" ", "\\040") for each in (source, point)]
        lines.insert(0, f"{len(lines) + 1} {parent} {device} {' '.join(fields)} rw - ext4 /dev/sda rw")
        mounts.MOUNT_TABLE.write_text("\n".join(lines))
        return len(lines)

    return add


@pytest.mark.parametrize(
    "path", [*FILES[:6], FILES[7], "docker", "docker/swarm/raft", "backups", "new", "new/a/b", "."]
)
def test_what_contains_a_private_place_or_lies_in_one_is_refused(root, path):
    assert reason(root, path)


@pytest.mark.parametrize("path", ["docker/volumes", "docker/volumes/app/_data", "backups/quorate-swarm-other", "srv"])
def test_neighbours_are_allowed(root, path):
    assert reason(root, path) == ""


def test_the_reason_names_the_place(root):
    assert reason(root, "backups") == f"it contains {root}/backups/quorate-swarm, which has raft archives or keys"
    assert reason(root, "docker/swarm/raft") == f"it is in {root}/docker/swarm, which has the swarm's state and keys"


def test_links_are_resolved_on_both_sides_but_not_inside_the_data(root):
    (root / "srv/link").symlink_to(root / "backups")
    (root / "new").symlink_to(root / "docker/volumes/app")
    assert reason(root, "srv/link") and reason(root, "docker/volumes/app")
    assert not reason(root, "srv")


def test_a_hard_link_to_an_archive_is_found(root):
    os.link(root / FILES[7], root / "srv/app/outbox")
    assert "outbox is a hard link" in reason(root, "srv") and reason(root, "srv/app/outbox")
    assert not reason(root, "docker/volumes")


@pytest.mark.parametrize("source", ["backups", "backups/quorate-swarm", "docker/swarm/raft"])
def test_a_bind_mount_at_or_below_the_data_is_found(root, mount, source):
    mount(source, "srv/app/my disk")
    assert reason(root, "srv/app/my disk") and reason(root, "srv")
    assert not reason(root, "srv/other")


def test_the_source_of_a_mount_in_a_private_place_is_found(root, mount):
    mount("srv/app/raft", "docker/swarm/raft")
    assert reason(root, "srv")


def test_the_same_path_on_another_disk_is_allowed(root, mount):
    mount("backups", "srv/app/my disk", device="8:2")
    assert not reason(root, "srv")


def test_only_the_visible_mount_counts(root, mount):
    mount("backups", "srv/app/my disk")
    above = mount("other", "srv/app", device="8:2")
    assert not reason(root, "srv")
    mount("docker", "srv/app", parent=above)
    assert reason(root, "srv")


@pytest.mark.parametrize(
    ("files", "is_secret"),
    [
        (["copies/swarm_abc_m1_20260101T000000Z.tar.gz"], True),
        (["copies/swarm_abc_m1_20260101T000000Z.tar.gz.age", "swarm_logoZ.tar.gz"], False),
        (["old/certificates/swarm-node.key"], True),
        (["repository/points/config", "repository/password"], True),
        (["repository/points/config", "other/password"], False),
    ],
)
def test_copies_of_secrets_are_found_by_name(tmp_path, files, is_secret):
    for name in files:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    reason = stray_secret(tmp_path, timeout=60)
    assert str(tmp_path / files[-1]) in reason if is_secret else not reason
