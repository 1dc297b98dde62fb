# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of recovery points on real servers, and what a node can do with everything that it is given."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
from helpers.data import PASSWORD, Repository, failure_of, programs_of, typed, wrapped
from helpers.rest_server import rest_server
from helpers.runner import Runner
from helpers.s3 import s3_server

from quorate_lab.inventory import SSH_OPTIONS
from quorate_lab.process import wait_until

NOTE = "/var/lib/docker/volumes/notes/_data/note"
OF_NODES, OF_CONTROLLER = "kept-from-everybody-nodes", "kept-from-everybody-controller"
#: Runs before restic on the node, with its environment. It records that, and once tries to delete and overwrite each snapshot.
INTRUDER = """{ env; echo "$@"; } >>/root/given
if [ "$1" != version ] && [ ! -s /root/tried ]; then python3 /root/remove.py "$real" >/root/tried 2>&1 </dev/null; fi"""
REMOVE = """
import os, subprocess, sys, requests
url = os.environ["RESTIC_REPOSITORY"].removeprefix("rest:").rstrip("/")
for name in subprocess.check_output([sys.argv[1], "list", "snapshots", "--no-lock", "-q"], text=True).split():
    print(*(requests.request(verb, f"{url}/snapshots/{name}").status_code for verb in ("GET", "DELETE", "POST")))
"""


def swarm_with_note(lab_factory, workers=0):
    lab = lab_factory(managers=1, workers=workers)
    lab.host("m1").docker(
        "service", "create", "--detach", "--no-resolve-image", "--name=notes", "--label=quorate.swarm.backup=true",
        "--constraint=node.hostname==m1", "--stop-grace-period=1s", "--mount=source=notes,target=/data",
        "--label=quorate.swarm.backup.check=test -s /data/note", "busybox:latest", "sleep", "1d",
    )  # fmt: skip
    wait_until(lambda: bool(lab.host("m1").docker("ps", "--quiet").strip()), timeout=60, what="the task")
    return lab


def entry(repository, **keys):
    return repository.variables(**keys)["swarm_data_repository"]


def files_in(directory):
    return {path: path.read_bytes() for path in directory.glob("swarm/*/snapshots/*")}


@pytest.fixture(scope="module")
def playbook(tmp_path_factory):
    return Runner(tmp_path_factory.mktemp("ansible"), reuse_modules=True).playbook


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory):
    """One node. It appends to a REST server, which the controller prunes through a second one and copies to S3."""
    lab, storage = swarm_with_note(lab_factory), tmp_path_factory.mktemp("rest")
    node = lab.host("m1")
    with ExitStack() as stack:
        main = Repository(stack.enter_context(rest_server(lab, storage, OF_CONTROLLER)))
        appending = stack.enter_context(rest_server(lab, storage, OF_NODES, append_only=True))
        bucket = stack.enter_context(s3_server(lab))
        copy = Repository.in_bucket(bucket)
        variables = main.variables(node_repository=appending, keep_last=2, limit_upload=50000)
        variables["swarm_data_copies"] = [entry(copy, name="offsite", keep_last=3)]
        node.run("cat >/root/remove.py", input=REMOVE)
        stack.enter_context(wrapped(programs_of(node), "restic", INTRUDER))

        def run(name, *args, check_rc=True, **more):
            node.run("rm -f /root/tried")
            return playbook(lab, name, {**variables, **more}, args, check_rc)

        yield SimpleNamespace(node=node, run=run, main=main, copy=copy, storage=storage, bucket=bucket)


def answers(site):
    """The statuses of reading, deleting and overwriting, for the snapshots that the node has seen in the last run."""
    return set(site.node.run("cat /root/tried").stdout.splitlines())


@pytest.mark.sequence
def test_a_failed_copy_is_named_and_the_next_run_catches_up(site, tmp_path):
    site.node.run(f"echo first >{NOTE}")
    refused = Repository(site.copy.location, {**site.bucket.environment, "AWS_SECRET_ACCESS_KEY": "revoked"})
    run = site.run("backup_data", check_rc=False, swarm_data_copies=[entry(refused, name="offsite", timeout=20)])
    assert "the copy offsite FAILED" in failure_of(run)

    site.node.run(f"echo second >{NOTE}")
    before = files_in(site.storage)
    site.run("backup_data")
    notes = [(site.copy.extract(each, "notes", tmp_path / each.id) / "note").read_text() for each in site.copy.points()]
    assert notes == ["first\n", "second\n"]
    assert answers(site) == {"200 403 403"}
    assert before and before.items() <= files_in(site.storage).items()


@pytest.mark.sequence
def test_the_controller_prunes_each_repository_by_its_own_rules(site):
    site.node.run(f"echo third >{NOTE}")
    site.run("backup_data")
    copied = [each.id for each in site.copy.points()]
    assert (len(copied), [each.id for each in site.main.points()]) == (3, copied[1:])


@pytest.mark.sequence
def test_data_is_restored_from_the_copy_which_the_node_cannot_change(site):
    shutil.rmtree(site.storage / "swarm")
    before = files_in(site.bucket.directory)
    point = typed(swarm_data_use_copy="offsite", swarm_recovery_point=site.copy.points()[0].id)
    site.run("restore_data", *point, *typed(restore_data="service/notes", restore_data_confirmed="true"))
    assert site.node.run(f"cat {NOTE}").stdout == "first\n"
    assert answers(site) == {"200 403 403"}
    assert before and files_in(site.bucket.directory) == before

    given = site.node.run("cat /root/given").stdout
    assert OF_NODES in given and re.search(r"(?m)^backup --limit-upload=50000 ", given)
    assert not [secret for secret in (PASSWORD, OF_CONTROLLER, *site.bucket.environment.values()) if secret in given]


@pytest.mark.sequence
def test_reading_the_whole_copy_finds_damage_that_the_latest_point_does_not_show(site):
    oldest = site.copy.manifest(site.copy.points()[0])["copies"][0]["snapshot"]
    blob = hashlib.sha256(b"first\n").hexdigest()
    store = site.copy.store_of("m1")
    found = site.copy.restic(store, "find", f"--snapshot={oldest}", "--blob", "--show-pack-id", blob).stdout
    (pack,) = site.bucket.directory.glob(f"swarm/{store}/data/*/{re.search('pack ([0-9a-f]{64})', found)[1]}")
    content = bytearray(pack.read_bytes())
    content[20] ^= 1
    pack.write_bytes(content)
    options = typed(verify_backup_host="m1", swarm_data_use_copy="1", verify_backup_read_parts="1")
    run = site.run("verify_backup", *options, check_rc=False)
    assert "verified by its check command" in run.stdout
    assert "Part 1 of 1 of offsite: NOT GOOD" in failure_of(run)


def test_every_kind_of_copy_is_written_from_s3_and_verified(lab_factory, playbook, tmp_path):
    """restic itself has only one set of credentials for both buckets."""
    with (
        swarm_with_note(lab_factory, workers=1) as lab,
        s3_server(lab) as first,
        s3_server(lab) as second,
        rest_server(lab, tmp_path / "rest", OF_CONTROLLER, append_only=True) as rest,
        wrapped(tmp_path, "ssh", f'set -- -i {lab.files.key} {" ".join(SSH_OPTIONS)} "$@"'),
    ):
        lab.host("m1").run(f"echo first >{NOTE}")
        copies = {
            "s3": Repository.in_bucket(second),
            "rest": Repository(rest),
            "sftp": Repository(f"sftp:root@{lab.host('w1').address}:/srv/copy"),
            "rclone": Repository(f"rclone:disk:{tmp_path}/remote", {"RCLONE_CONFIG_DISK_TYPE": "local"}),
            "directory": Repository(str(tmp_path / "directory")),
        }
        variables = Repository.in_bucket(first).variables()
        variables["swarm_data_copies"] = [entry(copy, name=name) for name, copy in copies.items()]
        env = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "SSH_AUTH_SOCK": ""}
        env["AWS_CA_BUNDLE"] = "/etc/ssl/certs/ca-certificates.crt"  # as a user of the AWS CLI may have it
        playbook(lab, "backup_data", variables, env=env)
        tops = (
            second.directory / "swarm",
            lab.host("w1").disk / "srv/copy",
            tmp_path / "remote",
            tmp_path / "directory",
        )
        sheets = [file.read_text() for top in tops for file in top.glob("RECOVERY-*.txt")]
        assert (
            sheets
            == [copies["rest"].restic("points", "dump", "--tag=quorate-swarm-point", "latest", "/RECOVERY.txt").stdout]
            * 4
        )

        del variables["swarm_data_repository"]
        for name in copies:
            options = typed(verify_backup_host="m1", swarm_data_use_copy=name)
            assert "verified by its check command" in playbook(lab, "verify_backup", variables, options, env=env).stdout
