# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which anonymous volumes count as written, on real directories."""

from __future__ import annotations

import os
import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import AnonymousVolume
from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.anonymous_volumes import anonymous_volumes

RANDOM_NAME = "5e" * 32
IMAGE_BUILT = 1_600_000_000


def run_task(api, root, target="/data", *, name=RANDOM_NAME, age=0, env=(), below=""):
    """Let the engine have a task that was started `age` seconds ago, with one volume at `root`."""
    started = int(time.time()) - age
    mounts = [{"Type": "volume", "Name": name, "Destination": target, "RW": True}]
    if below:
        mounts.append({"Type": "bind", "Source": "/srv/site", "Destination": f"{target}/{below}", "RW": True})
    labels = {"com.docker.swarm.task.id": "task1"}
    container = {"Id": "c1", "State": "running", "Created": started - 2, "Labels": labels, "Mounts": mounts}
    state = {"StartedAt": time.strftime("%Y-%m-%dT%H:%M:%S.999999999Z", time.gmtime(started + (0 if age else 60)))}
    api.answers["/containers/json"] = [200, [container]]
    api.answers["/containers/c1/json"] = [200, {"State": state, "Config": {"Env": list(env)}}]
    api.answers["/volumes"] = [200, {"Volumes": [{"Name": name, "Driver": "local", "Mountpoint": str(root)}]}]


def write(path, modified=None):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("rows")
    if modified:
        os.utime(path, (modified, modified))


@pytest.mark.parametrize(("name", "is_listed"), [(RANDOM_NAME, True), ("scratch-task1", True), ("shop_data", False)])
def test_a_file_in_a_volume_that_the_next_task_does_not_get(api, tmp_path, name, is_listed):
    run_task(api, tmp_path, name=name)
    write(tmp_path / "deep/down/rows")
    assert anonymous_volumes(Engine()) == [AnonymousVolume("task1", "/data")] * is_listed


def test_empty_files_links_and_the_files_of_the_image_are_no_content(api, tmp_path):
    run_task(api, tmp_path)
    write(tmp_path / "conf/default.ini", IMAGE_BUILT)
    (tmp_path / "lock").touch()
    (tmp_path / "link").symlink_to("/etc/hostname")
    assert anonymous_volumes(Engine()) == []


def test_old_files_that_were_copied_in_later_are_content(api, tmp_path):
    run_task(api, tmp_path, age=3600)
    write(tmp_path / "imported", IMAGE_BUILT)
    assert anonymous_volumes(Engine()) == [AnonymousVolume("task1", "/data")]


@pytest.mark.parametrize(
    ("target", "files", "more", "is_cache"),
    [
        ("/var/cache/nginx", ["a"], {}, True),
        ("/tmp", ["a"], {}, True),
        ("/root/.cache", ["a"], {}, True),
        ("/tmp/kafka-logs", ["a"], {}, False),
        ("/srv/geocache", ["a"], {}, False),
        ("/data", ["dump.rdb"], {}, True),
        ("/data", ["dump.rdb", "appendonlydir/appendonly.aof.manifest"], {}, False),
        ("/var/www/html", ["index.php"], {"below": "wp-content"}, True),
        ("/var/www/html", ["index.php"], {}, False),
        ("/var/lib/registry", ["blob"], {"env": ["REGISTRY_PROXY_REMOTEURL=https://registry.example"]}, True),
        ("/var/lib/registry", ["blob"], {}, False),
    ],
)
def test_caches_are_told_from_data(api, tmp_path, target, files, more, is_cache):
    run_task(api, tmp_path, target, **more)
    for name in files:
        write(tmp_path / name)
    assert anonymous_volumes(Engine()) == [AnonymousVolume("task1", target, is_cache)]


def test_a_volume_that_cannot_be_read_counts_as_written(api, tmp_path):
    run_task(api, tmp_path / "out of reach")
    assert anonymous_volumes(Engine()) == [AnonymousVolume("task1", "/data")]


def test_a_failed_inspection_is_excused_only_if_the_container_is_gone(api, tmp_path):
    run_task(api, tmp_path)
    write(tmp_path / "rows")
    api.answers["/containers/c1/json"] = [500, {"message": "input/output error"}]
    with pytest.raises(EngineError):
        anonymous_volumes(Engine())
    api.answers["/containers/c1/json"] = [404, {"message": "No such container: c1"}]
    assert anonymous_volumes(Engine()) == []
