# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Network storage on a node. Only the system calls that mount it are replaced."""

from __future__ import annotations

import errno
import itertools
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import network
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts, private_mounts
from ansible_collections.quorate.swarm.tests.unit.data_node import Copies, DataNode, actions, bind, files, volume, write

OLD, NEW = {"a": "old", "sub/b": "old"}, {"a": "new", "c": "new"}
CIFS = {"type": "cifs", "device": "//127.0.0.1/media", "o": "ro,rw,noatime,nodev,password=hidden"}
MEDIA = volume("media", network=True)


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module, clock):
    made = DataNode(tmp_path, api, monkeypatch, run_module)
    made.copies, made.calls, made.share = Copies(monkeypatch), [], made.folder / "network/media"
    made.add_volume("media", options=CIFS)

    def call(name, origin, point, file_system, flags, options):
        made.calls.append((origin, file_system, flags, options))
        made.mount(Path(point), OLD, file_system)

    monkeypatch.setattr(network, "MOUNT_POINTS", made.share.parent)
    monkeypatch.setattr(private_mounts, "_enter_own_namespace", lambda: None)
    monkeypatch.setattr(private_mounts, "system_call", call)
    return made


def test_one_export_has_one_remote_however_it_is_mounted(tmp_path, monkeypatch):
    table = tmp_path / "mountinfo"
    table.write_text(
        "1 1 8:1 / / rw - ext4 /dev/sda1 rw\n"
        "2 1 0:50 / /mnt/nas rw shared:1 - nfs4 NAS:/export rw\n"
        "3 1 0:51 /media /mnt/smb rw - cifs //nas/export rw\n"
        "4 1 0:52 / /mnt/g1 rw - fuse.glusterfs one:/gv rw\n"
        "5 1 0:53 / /mnt/g2 rw - fuse.glusterfs two:gv rw\n"
        "6 1 0:54 / /mnt/s1 rw - fuse.s3fs s3fs rw\n"
        "7 1 0:55 / /mnt/s2 rw - fuse.s3fs s3fs rw\n"
    )
    monkeypatch.setattr(mounts, "MOUNT_TABLE", table)
    options = {
        "nfs": {"type": "nfs", "o": "rw,addr=nas", "device": ":/export/media/"},
        "other": {"type": "nfs", "o": "addr=other", "device": ":/export/media"},
        "bound": {"type": "none", "o": "bind", "device": "/mnt/nas/media"},
        "local": {"type": "none", "o": "bind", "device": "/mnt/nas2"},
        "plain": None,
    }
    found = network.remotes({"Name": name, "Driver": "local", "Options": own} for name, own in options.items())
    assert found["nfs"] == found["bound"] == found["/mnt/smb"] == f"{found['/mnt/nas']}/media" != found["other"]
    assert found["/mnt/g1"] == found["/mnt/g2"] and found["/mnt/s1"] != found["/mnt/s2"]
    assert found.keys().isdisjoint({"/", "local", "plain"})


@pytest.mark.parametrize("is_dump", [False, True])
def test_a_volume_is_mounted_and_its_content_set_aside_there(node, is_dump):
    write(node.share, {".snapshot/hourly": "of the server"})
    snapshot = node.copies.dump((MEDIA, NEW)) if is_dump else node.copies.tree(MEDIA, NEW)
    result = node.restore(snapshot, existing="set_aside")
    assert actions(result) == ["replaced"] and files(node.share) == {**NEW, ".snapshot/hourly": "of the server"}
    name, aside = result["data"][0]["set_aside"].split(":/")
    assert name == "media" and files(node.share / aside) == OLD
    assert node.calls == [("//127.0.0.1/media", "cifs", 1024 | 4, "addr=127.0.0.1,password=hidden")]
    assert not node.leftovers() and not node.restore(state="listed")["staged"]


def test_a_failed_mount_names_no_option(node, monkeypatch):
    def refuse(*arguments):
        raise OSError(errno.EACCES, "Permission denied")

    monkeypatch.setattr(private_mounts, "system_call", refuse)
    result = node.restore(node.copies.tree(MEDIA, NEW))
    assert "network volume media: Permission denied" in result["msg"] and "hidden" not in str(result)


def test_it_is_replaced_only_on_request_and_while_unused(node):
    assert "not a local volume" in node.restore(node.copies.tree(volume("media"), NEW))["msg"]
    node.start("web.1", "media", service="web")
    assert "in use by web.1" in node.restore(node.copies.tree(MEDIA, NEW), existing="set_aside")["msg"]
    released = {"state": "released", "data": [volume("media"), bind(node.srv)], "services": ["web"]}
    assert not node.restore(**released, check=True).get("failed")
    assert "in use by web.1" in node.restore(**released)["msg"]
    node.containers.clear()
    assert not node.restore(**released).get("failed")


def test_a_missing_directory_is_restored_in_steps(node):
    node.mount(node.srv, kind="nfs4")
    snapshot = node.copies.tree(bind(node.srv / "x", network=True), NEW)
    for state in ("downloaded", "moved", "moved", "cleaned"):
        assert not node.restore(snapshot, state=state, existing="set_aside", resume=True).get("failed")
    assert files(node.srv / "x") == NEW and not node.leftovers()


def test_storage_that_is_unmounted_is_not_taken_for_empty(node):
    node.mount(node.srv, OLD, "nfs4")
    snapshot = node.copies.tree(bind(node.srv, network=True), NEW)
    node.restore(snapshot, state="downloaded", existing="set_aside")
    node.mounts.clear()
    assert "not on a network file system" in node.restore(snapshot)["msg"]
    assert "has an unfinished restore" in node.restore(state="listed")["msg"]


def test_a_move_that_is_killed_at_any_change_is_taken_back(node):
    node.mount(node.srv, {"x": OLD}, "nfs4")
    path, options = node.srv / "x", {"existing": "set_aside", "resume": True}
    snapshot, inode = node.copies.tree(bind(path, network=True), NEW), path.stat().st_ino
    for changes in itertools.count():
        node.restore(snapshot, state="downloaded", **options)
        was_killed = node.killed_after(changes, lambda: node.restore(snapshot, state="moved", **options))
        (staged,) = node.restore(state="listed")["staged"]
        assert staged["network"] and path.stat().st_ino == inode
        for state in ("reverted", "discarded"):
            node.restore(state=state, data=[bind(path)])
        assert files(path, everything=True) == OLD
        if not was_killed:
            break


def test_other_clients_see_no_empty_directory_during_the_download(node):
    node.mount(node.srv, kind="nfs4")
    snapshot = node.copies.tree(bind(node.srv / "x", network=True), NEW)
    assert actions(node.restore(snapshot, state="downloaded", existing="set_aside")) == ["restored"]
    assert not (node.srv / "x").exists()


def test_a_dump_for_a_share_needs_room_in_the_data_root_too(node, monkeypatch):
    usage = shutil.disk_usage(node.root)
    monkeypatch.setattr(
        shutil,
        "disk_usage",
        lambda place: usage._replace(free=1 << (30 if Path(place).is_relative_to(node.root) else 40)),
    )
    snapshot = node.copies.dump((MEDIA, NEW))
    snapshot["data"][0]["allocated"] = 2 << 30
    result = node.restore(snapshot, existing="set_aside")
    assert files(node.share) == OLD
    assert "MiB are needed" in result["msg"]
