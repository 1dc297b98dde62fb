# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands in the README of the released commit 1396835, and its variables, on an autolocked swarm."""

from __future__ import annotations

import subprocess

import pytest
from helpers.backup import archives
from helpers.restore import engine_off, engine_on, identity, managers, read_manifest

from quorate_lab.process import wait_until


@pytest.fixture(scope="module")
def lab(lab_factory):
    made = lab_factory(managers=1, workers=0, autolock=True)
    made.hosts["m1"].run(["docker", "secret", "create", "password", "-"], input="not for everybody")
    return made


@pytest.fixture(scope="module")
def collected(lab, playbook, tmp_path_factory):
    """The manager that was backed up, and the copy on the controller."""
    folder = tmp_path_factory.mktemp("swarm-backups")
    lab.hosts["m1"].run("echo value | docker config create changed -")  # an unchanged swarm gets no new archive
    playbook(lab, "backup", args=["-e", f"backup_collect_to={folder}"])
    (copy,) = folder.glob("*.tar.gz")
    (host,) = [host for host in lab.hosts.values() if f"/var/backups/quorate-swarm/{copy.name}" in archives(host)]
    assert read_manifest(copy)["cluster"]["id"] == host.docker("info", "-f", "{{.Swarm.Cluster.ID}}").strip()
    return host, copy


def output_of(*command):
    return subprocess.run(command, check=True, capture_output=True).stdout


def test_old_variables_make_copies_and_metrics_and_use_the_escrow(lab, playbook, tmp_path):
    password, age_key = tmp_path / "password", tmp_path / "identity"
    password.write_text("for this test")
    output_of("age-keygen", "-o", age_key)
    recipient = output_of("age-keygen", "-y", age_key).decode().strip()
    restic = {"repository": str(tmp_path / "restic"), "password_file": str(password), "initialize": True}
    old = {
        "backup_collect_to": str(tmp_path / "plain"),
        "backup_copies": [
            {"to": "controller", "directory": str(tmp_path / "age"), "recipients": [recipient]},
            {"to": "restic", "host": "localhost", **restic},
        ],
        "backup_metrics_directory": str(tmp_path),
        "unlock_key_escrow_file": str(tmp_path / "keys.vault"),
    }
    vault = [f"--vault-password-file={password}"]
    playbook(lab, "rotate_unlock_key", {**old, "rotate_unlock_key_policy": "never"}, vault)
    assert (tmp_path / "keys.vault").read_text().startswith("$ANSIBLE_VAULT")
    playbook(lab, "backup", old, vault)
    (plain,) = tmp_path.glob("plain/*.tar.gz")
    assert output_of("age", "-d", "-i", age_key, tmp_path / f"age/{plain.name}.age") == plain.read_bytes()
    assert plain.name.encode() in output_of(
        "restic", "--no-cache", "-r", tmp_path / "restic", "-p", password, "ls", "latest"
    )
    assert list(tmp_path.glob("*backup*.prom"))


def test_a_truncated_copy_is_not_good(lab, collected, playbook, tmp_path):
    host, copy = collected
    cut = tmp_path / "cut.tar.gz"
    cut.write_bytes(copy.read_bytes()[:2000])
    typed = f"verify_backup_host={host.name} verify_backup_archives_on=controller verify_backup_archive={cut}"
    run = playbook(lab, "verify_backup", {"verify_backup_unlock_keys": [lab.unlock_key]}, ["-e", typed], False)
    assert run.rc == 2
    assert f"cut.tar.gz on {host.name}: NOT GOOD" in run.stdout


def test_the_restore_checks_first_and_restores_when_confirmed(lab, collected, playbook):
    host, copy = collected
    before = identity(host)
    for each in lab.hosts.values():
        engine_off(each)
        each.run("rm -r /var/lib/docker/swarm")
        engine_on(each)
    key = {"restore_unlock_key": lab.unlock_key}
    typed = ["-e", f"restore_host={host.name}", "-e", f"restore_archive={copy}"]
    run = playbook(lab, "restore", key, typed, check_rc=False)
    assert run.needs_confirmation
    assert host.docker("info", "-f", "{{.Swarm.LocalNodeState}}").strip() == "inactive"
    playbook(lab, "restore", key, [*typed, "-e", "restore_confirmed=true"])
    assert identity(host) == before
    wait_until(lambda: managers(host) == set(lab.hosts), timeout=60, what="all managers")
