# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and restores on a host whose directory of volumes was changed by hand."""

from __future__ import annotations

import pytest
from helpers import markers
from helpers.data import volumes
from helpers.markers import Site

from quorate_lab.process import wait_until

VOLUMES = "/var/lib/docker/volumes"
CONFIRMED = "restore_data_confirmed=true"
MOVE_TO_LARGER_DISK = f"""set -e
systemctl stop docker.socket docker.service
mkdir /mnt/large; mount -t tmpfs -o size=2g disk /mnt/large
mv {VOLUMES} /mnt/large/; ln -s /mnt/large/volumes {VOLUMES}
systemctl start docker.service
"""


@pytest.fixture
def site(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        yield Site(lab, playbook, tmp_path / "points")


def assert_only_volumes(host, names):
    """Assert that the engine and the disk have these volumes, and only the replaced data besides."""
    directories = host.run(f"find {VOLUMES}/ -mindepth 1 -maxdepth 1 -type d -printf '%f\\n'").stdout.split()
    assert sorted(directories) == volumes(host)
    assert [name for name in volumes(host) if ".before-restore-" not in name] == names


def test_the_directory_is_a_link_to_another_disk(site):
    host = site.lab.host("m1")
    host.run(MOVE_TO_LARGER_DISK)
    markers.create(host, "db", "db")
    before = markers.tasks(site.lab, 1)
    # Release 1.3.0 left its copies like this: the failed removal takes the label away.
    leftover = "quorate-swarm-backup-0123456789ab"
    host.docker("volume", "create", "--label=quorate.swarm.volume=scratch", leftover)
    host.run(f"echo copy >{VOLUMES}/{leftover}/_data/id")
    host.docker("volume", "rm", "--force", leftover, check=False)
    assert leftover in volumes(host)

    assert f"volume {leftover}" not in site.run("backup_data").stdout
    assert_only_volumes(host, ["db"])

    markers.overwrite(site.lab, before["db.1"], "spoiled")
    site.run("restore_data", "restore_data=service/db", CONFIRMED)
    assert markers.identities(markers.tasks(site.lab, 1)) == markers.identities(before)
    assert host.run(f"cat {VOLUMES}/db.before-restore-*/_data/id").stdout == "spoiled\n"
    assert_only_volumes(host, ["db"])


def test_the_directory_of_a_volume_was_deleted(site):
    host = site.lab.host("m1")
    for name in ("db", "web"):
        markers.create(host, name, name)
    before = markers.tasks(site.lab, 2)
    permissions = f"stat --format=%u:%g:%a {VOLUMES}/db {VOLUMES}/db/_data"
    original_permissions = host.run(permissions).stdout
    site.back_up()

    host.run(f"rm -r {VOLUMES}/db")
    markers.overwrite(site.lab, before["web.1"], "second-night")
    incomplete = site.run("backup_data", check_rc=False)
    assert incomplete.rc == 2 and "restore_data=service/db" in incomplete.stdout
    markers.overwrite(site.lab, before["web.1"], "spoiled")

    site.run("restore_data", "restore_data=service/db,service/web", CONFIRMED)
    assert markers.identities(markers.tasks(site.lab, 2)) == {"db.1": before["db.1"].identity, "web.1": "second-night"}
    assert host.run(permissions).stdout == original_permissions
    site.back_up()
    assert_only_volumes(host, ["db", "web"])


def test_the_directories_of_an_unused_and_of_a_bound_volume_were_deleted(site):
    host = site.lab.host("m1")
    host.run("mkdir /srv/db && docker volume create --opt=type=none --opt=o=bind --opt=device=/srv/db db")
    host.run(f"docker volume create old && rm -r {VOLUMES}/old")
    markers.create(host, "db", "db")
    before = markers.tasks(site.lab, 1)
    assert "docker volume rm old" in site.run("backup_data").stdout
    host.run("docker volume rm old")

    markers.overwrite(site.lab, before["db.1"], "spoiled")
    host.run("docker service scale --detach db=0")
    wait_until(lambda: f"{VOLUMES}/db/" not in host.run("cat /proc/mounts").stdout, timeout=60, what="the unmount")
    host.run(f"rm -r {VOLUMES}/db && docker service update --detach --no-resolve-image --force --replicas=1 db")
    assert "has changed since" not in site.run("restore_data", "restore_data=service/db", CONFIRMED).stdout
    assert markers.identities(markers.tasks(site.lab, 1)) == markers.identities(before)
