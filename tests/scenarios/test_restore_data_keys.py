# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A repository with the quick key: earlier releases and plain restic read it, and no restore depends on that key."""

from __future__ import annotations

import hashlib
import json
import os

import pytest
from helpers.data import typed
from helpers.releases import unpack_release

from quorate_lab import newest_tools
from quorate_lab.process import execute

CONTENT = "the order of 3 a.m."
FILE = "/var/lib/docker/volumes/orders/_data/file"


@pytest.fixture(scope="module")
def lab(lab_factory):
    lab = lab_factory(managers=1, workers=0)
    host = lab.host("m1")
    host.docker("volume", "create", "orders")
    host.run(f"echo '{CONTENT}' >{FILE}")
    return lab


@pytest.fixture(scope="module")
def directory(lab, playbook, tmp_path_factory):
    path = tmp_path_factory.mktemp("repository") / "swarm-data"
    playbook(lab, "backup_data", {"swarm_data_repository": str(path)})
    assert len(quick_keys(path)) == 2 and len(list(path.glob("*/keys/*"))) == 4
    return path


def quick_keys(directory):
    return [file for file in directory.glob("*/keys/*") if json.loads(file.read_bytes())["N"] < 1024]


def assert_restores(lab, playbook, directory, **options):
    host = lab.host("m1")
    host.docker("volume", "rm", "orders")
    request = typed(restore_data="volume/orders", restore_data_confirmed="true")
    playbook(lab, "restore_data", {"swarm_data_repository": str(directory)}, request, **options)
    assert host.run(f"cat {FILE}").stdout.strip() == CONTENT


def test_release_1_4_0_restores_from_it(lab, playbook, directory, tmp_path):
    unpack_release("1.4.0", tmp_path)
    assert_restores(lab, playbook, directory, env={"ANSIBLE_COLLECTIONS_PATH": str(tmp_path)})


@pytest.mark.parametrize("version", ["0.14", "0.19"])
def test_plain_restic_reads_it_with_each_key(lab, directory, version):
    program = "/usr/bin/restic" if version == "0.14" else str(newest_tools.restic(lab.files.home))
    if not execute([program, "version"]).stdout.startswith(f"restic {version}."):
        pytest.skip(f"restic {version} is not installed")
    password = (directory / "password").read_text().strip()
    derived = hashlib.scrypt(
        password.encode(), salt=b"quorate.swarm volumes", n=32768, r=8, p=1, maxmem=2**26, dklen=32
    )

    def restic(*words):
        environment = {"PATH": os.environ["PATH"], "RESTIC_PASSWORD": derived.hex()}
        return execute([program, "--no-cache", "-r", str(directory / "volumes"), *words], env=environment).stdout

    (snapshot,) = json.loads(restic("snapshots", "--json", "--tag=quorate-swarm-data"))
    assert restic("dump", snapshot["id"], "/data/file").strip() == CONTENT
    for key in (directory / "volumes/keys").iterdir():
        listed = json.loads(restic("key", "list", "--json", f"--key-hint={key.name}"))
        assert [key.name.startswith(entry["id"]) for entry in listed] == [entry["current"] for entry in listed]
    assert "no errors were found" in restic("check", "--read-data")


@pytest.mark.parametrize("fate", ["deleted", "corrupted"])
def test_a_restore_works_without_the_key(lab, playbook, directory, tmp_path, fate):
    copy = tmp_path / "swarm-data"
    execute(["cp", "--archive", str(directory), str(copy)])
    for key in quick_keys(copy):
        key.unlink()
        if fate == "corrupted":  # rclone lists by name, so the second file is the first that restic tries
            key.write_bytes(b"\0" * 100)
            key.with_name("0" * 64).write_bytes(b"\0" * 100)
    assert_restores(lab, playbook, copy)
