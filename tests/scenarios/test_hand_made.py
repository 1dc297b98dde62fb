# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of an autolocked swarm that were made with cp and zip, or renamed, work in the playbooks."""

from __future__ import annotations

import subprocess
from types import SimpleNamespace

import pytest
from helpers.restore import fetch
from helpers.runner import collections_path

PREPARE = """
mkdir copy && tar xf swarm_*.tar.gz -C copy swarm && (cd copy && echo {} > daemon.json && zip -qr ../backup.zip .)
age-keygen -o identity && age -r $(age-keygen -y identity) -o encrypted.tar.gz swarm_*.tar.gz
head -c 5000 backup.zip > cut.zip
echo password > password
"""


@pytest.fixture(scope="module")
def site(lab_factory, module, playbook, tmp_path_factory):
    lab, folder = lab_factory(1, 0, autolock=True), tmp_path_factory.mktemp("backups")
    host = lab.host("m1")
    host.run("echo value | docker secret create kept -")
    backup = module(lab, "m1", "swarm_backup", method="hot", allow_control_plane_outage=True)
    archive = fetch(host, backup["archive"], folder)
    host.run("cp -r /var/lib/docker/swarm /root/copy")
    subprocess.run(["sh", "-ec", PREPARE], cwd=folder, check=True)
    lab.write_inventory(folder / "inventory")
    (folder / "ansible.cfg").write_text(f"[defaults]\ncollections_path = {collections_path()}\n")

    def run(name, check_rc=True, **variables):
        variables["swarm_escrow_file"] = str(folder / "escrow")
        vault = ["--vault-password-file", str(folder / "password")]
        return playbook(lab, name, variables, vault, check_rc, project=folder)

    def tasks(*steps):
        return run([{"hosts": "m1", "gather_facts": False, "tasks": list(steps)}])

    tasks({"quorate.swarm.swarm_unlock_key": {"escrow_cluster_id": backup["manifest"]["cluster"]["id"]}})
    return SimpleNamespace(host=host, folder=folder, archive=archive, run=run, tasks=tasks)


def verify(site, **variables):
    return site.run("verify_backup", verify_backup_host="m1", **variables)


def test_directory_on_the_host_boots_with_the_key_from_the_escrow(site):
    result = verify(site, swarm_archive="~/copy", verify_backup_level="boot")
    assert "1 secret, 0 configs, no container, unlock key verified" in result.stdout


@pytest.mark.parametrize(
    "variables",
    [
        {"swarm_archive": "copy/swarm"},
        {"swarm_archive": "encrypted.tar.gz", "swarm_archive_age_identity": "identity"},
        {"swarm_archive": "Latest", "swarm_backup_directory": "."},
    ],
    ids=["directory", "renamed age", "latest"],
)
def test_relative_path_on_the_controller(site, variables):
    assert "1 of 1 archives good at level raft" in verify(site, swarm_archive_on="localhost", **variables).stdout


def test_damaged_archive_fails_with_its_own_path(site):
    result = verify(site, check_rc=False, swarm_archive="./cut.zip", swarm_archive_on="localhost")
    assert f"NOT GOOD: Could not read the archive {site.folder}/cut.zip:" in result.stdout
    assert result.recap["m1"]["failed"] == 1


def test_history_of_a_directory_on_the_host(site):
    result = site.run("history", swarm_archive="/root/copy", swarm_archive_on="m1")
    assert "created secret kept" in " ".join(result.stdout.split())


def test_zip_on_the_controller_is_restored(site):
    before = site.host.docker("secret", "ls", "-q")
    site.host.docker("swarm", "leave", "--force")
    allowed = {"restore_allow_missing_manifest": True, "restore_confirmed": True}
    result = site.run("restore", restore_host="m1", swarm_archive="backup.zip", **allowed)
    assert site.host.docker("secret", "ls", "-q") == before
    assert "backup.zip are ignored: daemon.json" in " ".join(result.stderr.split())
