# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup, test restore and restore on a guest whose kernel enforces AppArmor."""

from __future__ import annotations

import pytest
from helpers import guests, services
from helpers.backup import ask
from helpers.data import Repository
from helpers.restore import identity, with_new_tokens

VOLUME = {"Type": "volume", "Source": "files", "Target": "/data"}
#: The check command runs in a container of its own, which has to be confined too.
LABELS = {
    "quorate.swarm.backup": "files",
    "quorate.swarm.backup.check": "test -s /data/blob && grep -qxF 'docker-default (enforce)' /proc/self/attr/current",
}
LISTING = "stat -c '%n %a %u:%g' /data/blob; md5sum /data/blob"
#: Engines since 29.4.3 load docker-default at each start. This one tries to load a version that forbids nothing.
RELOADING_ENGINE = """#!/bin/sh
echo 'profile docker-default flags=(complain) {}' | apparmor_parser --replace --skip-cache
exec /usr/sbin/dockerd.real "$@"
"""


def in_shop(host, script):
    """Return what a script prints in the container of the service shop."""
    return host.docker("exec", services.container(host, "shop"), "sh", "-ec", script)


def loaded_profile(host):
    """Return the mode and the digest of docker-default, as the kernel has it."""
    return host.run("cd /sys/kernel/security/apparmor/policy/profiles/docker-default.* && cat mode sha1").stdout.split()


def try_to_mount(host, *options):
    """Mount a file system in a container with the capability for that, so that only AppArmor can forbid it."""
    container = ["docker", "run", "--rm", "--network=none", "--cap-add=SYS_ADMIN", *options, "busybox:latest"]
    return host.run([*container, "mount", "-t", "tmpfs", "none", "/tmp"], check=False)


def assert_confined(host):
    container = ask(host, "GET", f"/containers/{services.container(host, 'shop')}/json")
    assert container["AppArmorProfile"] == "docker-default"
    assert host.run(f"cat /proc/{container['State']['Pid']}/attr/current").stdout == "docker-default (enforce)\n"
    assert "mounting none on /tmp failed: Permission denied" in try_to_mount(host).stderr


@pytest.mark.timeout(3600)
def test_backup_test_restore_and_restore(lab_factory, engine, runner, tmp_path):
    site = Repository(str(tmp_path / "repository")).variables()
    with lab_factory(managers=1, workers=0, engine=f"{engine.partition('+')[0]}+kernel+apparmor") as lab:
        host = lab.host("m1")
        services.create(host, "shop", "exec sleep 1d", role="manager", mounts=[VOLUME], labels=LABELS)
        in_shop(host, "umask 027; head -c 100000 /dev/urandom >/data/blob; chown 70:71 /data/blob")
        files = in_shop(host, LISTING)
        swarm = identity(host)
        profile = loaded_profile(host)
        assert try_to_mount(host, "--security-opt=apparmor=unconfined").returncode == 0
        assert_confined(host)

        guests.play(runner, lab, "backup_data", site)

        host.run("cd /usr/sbin && mv dockerd dockerd.real && cat >dockerd && chmod +x dockerd", input=RELOADING_ENGINE)
        request = {"verify_backup_host": "m1", "verify_backup_level": "boot"}
        verified = guests.play(runner, lab, "verify_backup", {**site, **request}).stats["quorate_verify_backup"]
        assert [(archive["level"], archive["good"]) for archive in verified["archives"]] == [("boot", True)]
        assert [(copy["source"], copy["result"]) for copy in verified["data"]] == [("files", "checked")]
        assert loaded_profile(host) == profile
        assert_confined(host)
        assert in_shop(host, LISTING) == files
        host.run("dockerd --version")  # outside the test restore, the same program does replace the profile
        assert loaded_profile(host)[0] == "complain"

        lab.rm("m1")
        host = lab.add("m1", address=host.address)
        guests.play(runner, lab, "restore", {**site, "swarm_recovery_point": "latest", "restore_confirmed": True})
        assert identity(host) == with_new_tokens(swarm)
        assert in_shop(host, LISTING) == files
        assert_confined(host)
