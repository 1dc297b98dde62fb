# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stolen copy of a destination opens nothing, and the password alone opens everything."""

from __future__ import annotations

import gzip
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from helpers.backup import archives
from helpers.encryption import decrypt
from helpers.restore import identity, with_new_tokens
from helpers.runner import STATS, AnsibleRun, RunPlaybook
from helpers.watch import BACKUP_PASSWORD

from quorate_lab import Lab

pytestmark = pytest.mark.sequence

NEW_PASSWORD = f"{BACKUP_PASSWORD}-from-now-on"
CHANGED = {"swarm_backup_password": NEW_PASSWORD, "swarm_backup_former_passwords": [BACKUP_PASSWORD]}
#: Every plain archive has it, in the key of its node.
TELLTALE = b"PRIVATE KEY"


@dataclass(frozen=True)
class Site:
    """A manager whose archives go to the controller, to a worker and into a restic repository."""

    lab: Lab
    playbook: RunPlaybook
    here: Path

    @property
    def directories(self) -> list[Path]:
        return [self.here / "copies", self.lab.host("w1").disk / "srv/copies"]

    def run(self, name: str, **variables: Any) -> AnsibleRun:
        copies = [  # a host follows the controller, and must not inherit its connection
            str(self.here / "copies"),
            {"host": "w1", "directory": "/srv/copies"},
            {"repository": str(self.here / "restic"), "initialize": True},
        ]
        # Without pipelining, a module's options pass through the disk of its host.
        site = {"swarm_copies": copies, "backup_method": "hot", "backup_keep": 9, "ansible_pipelining": False}
        return self.playbook(self.lab, name, site | variables, env=STATS)

    def restic(self, password: str, *command: str) -> subprocess.CompletedProcess[bytes]:
        environment = {**os.environ, "RESTIC_PASSWORD": password, "RESTIC_REPOSITORY": str(self.here / "restic")}
        return subprocess.run(["restic", "--no-cache", *command], capture_output=True, env=environment, check=False)


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory) -> Site:
    return Site(lab_factory(managers=1, workers=1), playbook, tmp_path_factory.mktemp("controller"))


def test_no_destination_reveals_anything_and_stock_tools_open_each_with_the_password(
    site: Site, tmp_path: Path
) -> None:
    site.run("backup")
    manager = site.lab.host("m1")
    (archive,) = (manager.disk / path.lstrip("/") for path in archives(manager))
    content = archive.read_bytes()
    assert TELLTALE in gzip.decompress(content)
    for place in (*site.directories, site.here / "restic"):
        for file in filter(Path.is_file, place.rglob("*")):
            stored = file.read_bytes()
            assert not any(part in stored for part in (content[100:164], TELLTALE, BACKUP_PASSWORD.encode())), file
    for directory in site.directories:
        assert decrypt(directory / f"{archive.name}.age", tmp_path).read_bytes() == content
    assert site.restic(BACKUP_PASSWORD, "dump", "latest", f"/{archive.name}").stdout == content
    assert site.run("copy_archive", copy_archive_host="m1").recap["m1"]["changed"] == 0


def test_health_and_the_list_open_the_newest_archive_on_the_controller(site: Site) -> None:
    where = {"health_archives_on": "w1", "swarm_backup_directory": "/srv/copies", "health_fail_on": "never"}
    assert "backup_missing" not in site.run("health", **where, health_backup_level="files").stdout
    wrong = site.run("health", **where, swarm_backup_password=NEW_PASSWORD).stdout
    assert "backup_missing" in wrong and "it has another password" in wrong
    listed = site.run("list_backups").stats["quorate_list_backups"]["archives"]
    assert [archive["state"] for archive in listed if archive["name"].endswith(".age")] == ["complete"] * 2


def test_after_a_change_the_old_password_opens_nothing(site: Site, tmp_path: Path) -> None:
    (earlier,) = site.directories[0].glob("swarm_*")
    content = decrypt(earlier, tmp_path).read_bytes()
    site.run("backup", **CHANGED)
    for directory in site.directories:
        assert decrypt(directory / earlier.name, tmp_path, NEW_PASSWORD).read_bytes() == content
        with pytest.raises(subprocess.CalledProcessError):
            decrypt(directory / earlier.name, tmp_path)
    assert not list(site.lab.host("w1").disk.glob("root/.ansible/tmp/*"))
    assert site.restic(BACKUP_PASSWORD, "snapshots").returncode
    assert site.restic(NEW_PASSWORD, "dump", "latest", "/").returncode == 0


def test_the_swarm_comes_back_with_the_new_password_alone(site: Site) -> None:
    manager = site.lab.host("m1")
    before = identity(manager)
    earlier = min(site.directories[1].glob("swarm_*"))
    site.lab.rm("m1")
    fresh = site.lab.add("m1", address=manager.address)
    source = {"swarm_archive": f"/srv/copies/{earlier.stem}", "swarm_archive_on": "w1"}
    site.run("restore", **source, restore_host="m1", restore_confirmed=True, swarm_backup_password=NEW_PASSWORD)
    assert identity(fresh) == with_new_tokens(before)
