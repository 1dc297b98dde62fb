# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that is no longer under its service: a changed mount, a deleted directory, a recreated volume."""

from __future__ import annotations

import re
import time

import pytest
from helpers import markers
from helpers.data import failure_of
from helpers.health import Scene

from quorate_lab.process import wait_until

VOLUMES = "/var/lib/docker/volumes"
LEFT = "service_left_data"


class Applications(Scene):
    """Services that give an empty volume a new identity, on one manager."""

    def __init__(self, lab, playbook, repository):
        super().__init__(lab, playbook)
        self.host = lab.hosts["m1"]
        self.site = markers.Site(lab, playbook, repository)

    def identity(self, name):
        def read():
            script = f"docker exec $(docker ps --quiet --filter name=^{name}.1) cat /data/id"
            return self.host.run(script, check=False).stdout.strip()

        wait_until(read, timeout=90, what=f"the task of {name}")
        return read()

    def create(self, **sources):
        for name, source in sources.items():
            self.host.run(f"mkdir -p {source}" if source.startswith("/") else "true")
            markers.create(self.host, name, source)
        return {name: self.identity(name) for name in sources}

    def update(self, *changes):
        """Update services at the same time, and wait for all."""
        command = "docker service update --quiet --no-resolve-image --update-monitor 1s"
        self.host.run(" ".join(f"{command} {change} &" for change in changes) + " wait")

    def found(self, *codes, with_points=True):
        variables = {"swarm_data_repository": str(self.site.repository)} if with_points else {}
        return {name: finding for (code, name), finding in self.findings(**variables).items() if code in codes}

    def paste(self, text):
        """Run the first command of a text, confirmed."""
        name, options = re.search(r"quorate\.swarm\.(\w+)((?: -e \S+[^\s.])*)", text).groups()
        self.site.run(name, *options.split()[1::2], f"{name}_confirmed=true")


@pytest.fixture
def apps(lab_factory, playbook, tmp_path):
    with lab_factory(managers=1, workers=0) as lab:
        yield Applications(lab, playbook, tmp_path / "points")


def test_changed_mounts_are_told_from_migrations(apps):
    names = ("renamed", "dropped", "before", "after", "shared", "cache")
    before = apps.create(path="/srv/path", **{name: name for name in names})
    apps.create(heir="shared")
    apps.site.back_up()
    apps.host.run(f"mkdir /srv/other; docker volume create before2; cp -r {VOLUMES}/before/_data {VOLUMES}/before2")
    time.sleep(4)
    apps.update(
        *(f"--mount-add src={name}2,dst=/data {name}" for name in ("renamed", "before", "after", "shared")),
        "--mount-add src=cache2,dst=/data --label-add quorate.swarm.disposable=true cache",
        "--mount-add type=bind,src=/srv/other,dst=/data path",
        "--mount-rm /data dropped",
    )
    apps.identity("after")
    apps.host.run(f"cp -r {VOLUMES}/after/_data {VOLUMES}/after2")
    apps.update("--env-add RELEASE=2 renamed")
    found = apps.found(LEFT, with_points=False)
    assert found.keys() == {"renamed", "path", "dropped"}
    assert "volume renamed2" in found["renamed"]["what"] and "volume renamed on m1" in found["renamed"]["what"]

    refused = apps.site.run(
        "restore_data", "restore_data=service/renamed", "restore_data_confirmed=true", check_rc=False
    )
    assert "no longer mounts volume renamed" in failure_of(refused) and "bring_back_at=" in failure_of(refused)
    assert "before-restore" not in apps.host.docker("volume", "ls")

    apps.host.docker("container", "prune", "--force")  # now only the recovery points know of the first mount
    assert "Service renamed has left its data" in failure_of(apps.site.run("backup_data", check_rc=False))
    found = apps.found(LEFT)
    assert found.keys() == {"renamed", "path", "dropped"}

    for name in ("renamed", "path"):
        apps.paste(found[name]["remedy"])
        assert apps.identity(name) == before[name]
    apps.host.docker("volume", "rm", "dropped")
    apps.site.back_up()
    assert not apps.found(LEFT)


def test_deleted_data_is_restored(apps):
    before = apps.create(again="/srv/again", gone="/srv/gone", emptied="emptied", fresh="fresh")
    apps.site.back_up()
    apps.host.run(f"rm -r /srv/again /srv/gone {VOLUMES}/emptied/_data; mkdir /srv/again; docker service rm fresh")
    wait_until(lambda: not apps.host.run("docker volume rm fresh", check=False).returncode, timeout=60, what="removal")
    assert apps.create(fresh="fresh")["fresh"] != before["fresh"]
    assert apps.found("mount_deleted", with_points=False).keys() == {"again", "gone", "emptied"}
    assert "it was deleted after again.1" in failure_of(apps.site.run("backup_data", check_rc=False))
    found = apps.found("mount_deleted", "data_lost")
    assert found.keys() == before.keys()
    for name, finding in found.items():
        apps.paste(finding["remedy"])
        assert apps.identity(name) == before[name]
    apps.site.back_up()
    by_hand = before["again"][::-1]  # a much smaller file would count as lost content
    apps.host.run(f"rm -r /srv/again; mkdir /srv/again; echo {by_hand} > /srv/again/id")
    apps.host.run(apps.found("mount_deleted", with_points=False)["again"]["remedy"].rpartition(": ")[2])
    assert apps.identity("again") == by_hand and not apps.found("mount_deleted", "data_lost")


def test_a_directory_that_was_created_anew_is_seen_after_the_task_has_restarted(apps):
    before = apps.create(reborn="/srv/reborn", spool="/srv/spool", code="/srv/code")
    apps.host.run("seq 1000 > /srv/reborn/upload")
    apps.site.back_up()
    apps.host.run("docker service scale reborn=0 code=0; sleep 3; rm -r /srv/reborn /srv/spool/*; mkdir /srv/reborn")
    apps.host.run("cp -r /srv/code /srv/next; rm -r /srv/code; mv /srv/next /srv/code")
    apps.host.run("docker service scale reborn=1 code=1")
    assert apps.identity("reborn") != before["reborn"]  # it has written to the new directory
    found = apps.found("mount_deleted", "data_lost")
    assert found.keys() == {"reborn"}
    apps.paste(found["reborn"]["remedy"])
    assert apps.identity("reborn") == before["reborn"] and not apps.found("mount_deleted")


def test_a_renamed_service_gets_its_data(apps):
    before = apps.create(blog="posts")
    apps.site.back_up()
    apps.host.run(f"docker service rm blog; echo spoilt > {VOLUMES}/posts/_data/id")
    apps.create(news="posts")
    run = apps.site.run("restore_data", "restore_data=service/news", "restore_data_confirmed=true")
    assert apps.identity("news") == before["blog"] and "bring_back" not in run.stdout
