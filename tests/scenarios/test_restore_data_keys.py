# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A repository with quick keys: plain restic reads it, and no restore depends on a single key file."""

from __future__ import annotations

import json
import os

import pytest
from helpers.data import HOST_STORES, failure_of, password_of, typed
from helpers.releases import unpack_release
from helpers.watch import BACKUP_PASSWORD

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
    assert sorted(key.parts[-3].partition("-")[0] for key in quick_keys(path)) == ["points", *["volumes"] * 4]
    assert len(list(path.glob("*/keys/*"))) == 6
    return path


def quick_keys(directory):
    return [file for file in directory.glob("*/keys/*") if json.loads(file.read_bytes())["N"] < 1024]


def assert_restores(lab, playbook, directory):
    host = lab.host("m1")
    host.docker("volume", "rm", "orders")
    request = typed(restore_data="volume/orders", restore_data_confirmed="true")
    playbook(lab, "restore_data", {"swarm_data_repository": str(directory)}, request)
    assert host.run(f"cat {FILE}").stdout.strip() == CONTENT


def test_release_1_4_0_refuses_it_and_changes_nothing(lab, playbook, directory, tmp_path):
    unpack_release("1.4.0", tmp_path)
    lab.host("m1").run(f"echo newer >{FILE}")
    variables = {"swarm_data_repository": {"directory": str(directory), "password": BACKUP_PASSWORD}}
    request = typed(restore_data="volume/orders", restore_data_confirmed="true")
    run = playbook(lab, "restore_data", variables, request, False, env={"ANSIBLE_COLLECTIONS_PATH": str(tmp_path)})
    assert "Use the release of quorate.swarm that wrote it" in failure_of(run)
    assert lab.host("m1").run(f"cat {FILE}").stdout == "newer\n"


@pytest.mark.parametrize("version", ["0.14", "0.19"])
def test_plain_restic_reads_it_with_each_key(lab, directory, version):
    program = "/usr/bin/restic" if version == "0.14" else str(newest_tools.restic(lab.files.home))
    if not execute([program, "version"]).stdout.startswith(f"restic {version}."):
        pytest.skip(f"restic {version} is not installed")
    (store,) = directory.glob(HOST_STORES)

    def restic(*words):
        environment = {"PATH": os.environ["PATH"], "RESTIC_PASSWORD": password_of(store.name, BACKUP_PASSWORD)}
        return execute([program, "--no-cache", "-r", str(store), *words], env=environment).stdout

    (snapshot,) = json.loads(restic("snapshots", "--json", "--tag=quorate-swarm-data"))
    assert restic("dump", snapshot["id"], "/data/file").strip() == CONTENT
    for key in (store / "keys").iterdir():
        listed = json.loads(restic("key", "list", "--json", f"--key-hint={key.name}"))
        assert [key.name.startswith(entry["id"]) for entry in listed] == [entry["current"] for entry in listed]
    assert "no errors were found" in restic("check", "--read-data")


@pytest.mark.parametrize("fate", ["deleted", "corrupted"])
def test_a_restore_works_without_one_key_of_each_part(lab, playbook, directory, tmp_path, fate):
    copy = tmp_path / "swarm-data"
    execute(["cp", "--archive", str(directory), str(copy)])
    for key in {key.parent: key for key in quick_keys(copy)}.values():
        key.unlink()
        if fate == "corrupted":  # rclone lists by name, so the second file is the first that restic tries
            key.write_bytes(b"\0" * 100)
            key.with_name("0" * 64).write_bytes(b"\0" * 100)
    assert_restores(lab, playbook, copy)
