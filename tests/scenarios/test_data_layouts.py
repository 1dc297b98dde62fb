# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data on real mounts and links: a volume on another disk, a mount inside a tree, and copies inside each other."""

from __future__ import annotations

import json
from typing import Any

import pytest
from conftest import LabFactory
from helpers.data import PASSWORD, local_repository, volumes
from helpers.runner import RunModule

from quorate_lab import Host, Lab

VOLUMES = "/var/lib/docker/volumes"


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    return lab_factory(managers=1, workers=0)


@pytest.fixture(scope="module")
def repository(lab: Lab) -> dict[str, str]:
    return local_repository(lab.host("m1"), "/srv/copies")


def mount_disk(host: Host, path: str) -> None:
    host.run(f"mkdir -p {path} && mount -t tmpfs -o size=512m disk {path}")


def text(host: Host, command: str) -> list[str]:
    return host.run(command).stdout.split()


def succeeded(result: dict[str, Any]) -> dict[str, Any]:
    assert not result["failed"], result
    return result


def restic(host: Host, *words: str) -> Any:
    """The last line that restic prints as JSON."""
    argv = ["restic", "--json", "--repo=/srv/copies", "--password-file=/dev/stdin", *words]
    return json.loads(host.run(argv, input=PASSWORD).stdout.splitlines()[-1])


def full_id(host: Host, snapshot: str) -> str:
    return str(restic(host, "snapshots", snapshot)[0]["id"])


def back_up(lab: Lab, module: RunModule, repository: dict[str, str], *data: dict[str, Any]) -> list[dict[str, Any]]:
    """Store each of these, and return the snapshots for a restore."""
    groups = [{"method": "live", "data": [each]} for each in data]
    stored = succeeded(module(lab, "m1", "swarm_data_backup", groups=groups, **repository))["stored"]
    names = ("kind", "source", "size", "allocated", "options")
    return [
        {
            "snapshot": full_id(lab.host("m1"), each["snapshot"]),
            "entry": each["entry"],
            "data": [{name: each[name] for name in names}],
        }
        for each in stored
    ]


def test_a_linked_volume_is_restored_and_renamed(lab: Lab, module: RunModule, repository: dict[str, str]) -> None:
    m1, former = lab.host("m1"), "f" * 25
    name, new_name = f"db.{former}", f"db.{m1.docker('info', '--format={{.Swarm.NodeID}}')}"
    mount_disk(m1, "/mnt/big")
    m1.docker("volume", "create", name)
    m1.run(f"mkdir /mnt/big/db && rmdir {VOLUMES}/{name}/_data && ln -s /mnt/big/db {VOLUMES}/{name}/_data")
    m1.run("echo stored > /mnt/big/db/table")
    snapshots = back_up(lab, module, repository, {"source": name})
    m1.run("echo later > /mnt/big/db/table")

    options = {"snapshots": snapshots, "existing": "set_aside", **repository}
    (restored,) = succeeded(module(lab, "m1", "swarm_data_restore", **options))["data"]
    assert text(m1, f"cat /mnt/big/db/table {restored['set_aside']}/table") == ["stored", "later"]
    adopted = succeeded(module(lab, "m1", "swarm_data_adopt", former_nodes=[former]))
    assert adopted["renamed"] == {name: new_name} and volumes(m1) == [new_name]
    assert m1.docker("run", "--rm", f"--volume={new_name}:/data", "busybox", "cat", "/data/table") == "stored"
    assert text(m1, "cat /mnt/big/db/table") == ["stored"]


def test_a_mount_inside_a_tree_stays_and_is_restored(lab: Lab, module: RunModule, repository: dict[str, str]) -> None:
    m1, media = lab.host("m1"), "/srv/app/var/media"
    mount_disk(m1, media)
    m1.run(f"chown 33:44 /srv/app/var {media} && echo stored | tee /srv/app/config {media}/film")
    snapshots = back_up(lab, module, repository, {"kind": "bind mount", "source": "/srv/app"})
    m1.run(f"chown 0:0 /srv/app/var {media} && echo later | tee /srv/app/config {media}/film")

    result = succeeded(module(lab, "m1", "swarm_data_restore", snapshots=snapshots, existing="set_aside", **repository))
    assert text(m1, "findmnt --list --noheadings --output=TARGET | grep ^/srv/app") == [media]
    assert text(m1, f"cat /srv/app/config {media}/film") == ["stored", "stored"]
    assert text(m1, f"stat --format=%u:%g /srv/app/var {media}") == ["33:44", "33:44"]
    in_mount = result["notes"][0].rpartition(" ")[2].rstrip(".")
    assert text(m1, f"cat {result['data'][0]['set_aside']}/config {in_mount}/film") == ["later", "later"]


def test_nested_copies_are_finished_while_the_other_one_is_in_use(
    lab: Lab, module: RunModule, repository: dict[str, str]
) -> None:
    m1 = lab.host("m1")
    m1.run("mkdir -p /srv/site/db && echo page > /srv/site/index && echo raw > /srv/site/db/table")
    (outer,) = back_up(lab, module, repository, {"kind": "bind mount", "source": "/srv/site"})
    m1.run("printf dumped > /stream")
    snapshot = full_id(m1, restic(m1, "backup", "/stream")["snapshot_id"])
    bound = {"type": "none", "o": "bind", "device": "/srv/site/db"}
    data = [{"source": "site_db", "options": bound, "target": "/data", "size": 6}]
    inner = {"snapshot": snapshot, "restore": "cat > /data/table", "image": "127.0.0.1:5000/db:1", "data": data}
    m1.run("rm -r /srv/site && mkdir -p /srv/site/db /srv/site/uploads")
    options = {"snapshots": [outer, inner], "keep_going": True, **repository}

    for check_mode in (True, False):
        result = succeeded(module(lab, "m1", "swarm_data_restore", check_mode=check_mode, **options))
        assert [each["action"] for each in result["data"]] == ["restored", "failed"]
        assert "docker login" in result["data"][1]["problem"]
    assert text(m1, "find /srv/site -type f") == ["/srv/site/index"] and "site_db" not in volumes(m1)

    web = m1.docker("run", "--detach", "--init", "--volume=/srv/site:/site", "busybox", "sleep", "600")
    m1.docker("tag", "busybox", inner["image"])
    result = succeeded(module(lab, "m1", "swarm_data_restore", **options))
    assert [each["action"] for each in result["data"]] == ["kept", "restored"]
    assert m1.docker("exec", web, "cat", "/site/index", "/site/db/table").split() == ["page", "dumped"]
    assert m1.docker("run", "--rm", "--volume=site_db:/data", "busybox", "cat", "/data/table") == "dumped"
