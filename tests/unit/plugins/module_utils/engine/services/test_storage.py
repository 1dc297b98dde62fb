# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import Policy, local_data
from ansible_collections.quorate.swarm.tests.unit.workloads import database, volume


def bind(source, **more):
    return {"Type": "bind", "Source": source, "Target": "/data", **more}


def is_local(mount, labels=None, **policy):
    return bool(local_data(database(mount=mount, labels=labels)["Spec"], Policy(**policy), values={"Task.Slot": "2"}))


@pytest.mark.parametrize(
    "mount",
    [
        volume(),
        volume(driver="local"),
        volume("db{{.Task.Slot}}"),
        {**volume(), "ReadOnly": True},
        volume(driver="local-persist"),
        volume(type="none", o="bind", device="/srv/db"),
        volume(type="ext4", device="/dev/sdb1"),
        bind("/srv/db"),
        bind("/etc/letsencrypt"),
        bind("/development"),
        bind("/run/media/disk"),
        bind("/run/../srv"),
        bind("/var/lib/docker/volumes/db/_data"),
    ],
)
def test_data_that_one_node_has(mount):
    assert is_local(mount)


@pytest.mark.parametrize(
    "mount",
    [
        volume(type="nfs", device=":/export"),
        volume(driver="local", type="cifs"),
        volume(driver="rexray/ebs"),
        volume(type="tmpfs"),
        volume(""),
        volume("scratch-{{.Task.ID}}"),
        {"Type": "tmpfs"},
        {"Type": "cluster", "Source": "db"},
        bind("/srv/db", ReadOnly=True),
        bind("/var/run/docker.sock"),
        bind("/"),
        bind("/proc"),
        bind("/etc/localtime"),
        bind("/var/lib/docker/volumes/"),
    ],
)
def test_mounts_that_bind_no_task_to_a_node(mount):
    assert not is_local(mount)


@pytest.mark.parametrize(
    ("mount", "pattern", "matches"),
    [
        (volume("cache"), "cache", True),
        (volume("cache2"), "cache", False),
        (volume("shop_cache"), "*_cache", True),
        (volume("cache"), "db:cache", True),
        (volume("cache"), "web:*", False),
        (volume("cache"), "", False),
        (volume("cache{{.Task.Slot}}"), "cache2", True),
        (volume("cache{{.Task.Slot}}"), "cache1", False),
        (bind("/mnt/nfs/db"), "/mnt/nfs/", True),
        (bind("/mnt/nfs2"), "/mnt/nfs", False),
        (volume(o="rw,bind", device="/mnt/nfs/db"), "/mnt/nfs", True),
    ],
)
def test_what_the_user_declares(mount, pattern, matches):
    assert is_local(mount, disposable=(pattern,)) is not matches
    assert is_local(mount, shared=(pattern,)) is not matches
    assert is_local(mount, {"quorate.swarm.disposable": f"other, {pattern}"}) is not matches
