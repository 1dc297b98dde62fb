# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbooks through a faulty S3 proxy. test_offsite_faults.py tries each fault on each kind of request."""

from __future__ import annotations

import os
import shutil

import pytest
from helpers.data import Repository, failure_of, programs_of, typed
from helpers.faulty_s3 import FAULTS, faulty_proxy
from helpers.s3 import newest_rclone, s3_server

from quorate_lab import conda
from quorate_lab.process import wait_until

NOTE = "/var/lib/docker/volumes/notes/_data/note"
PACKS = r"^GET [^?]*/volumes-[^/]*/data/"


@pytest.mark.timeout(2400)
@pytest.mark.parametrize("controller", ["oldest", "newest"])
def test_an_outage_costs_no_point_and_marks_none(controller, lab_factory, playbook, tmp_path):
    """The node has the newest restic, which does not retry the 404 with which the oldest rclone answers any error."""
    with lab_factory(managers=1, workers=0) as lab, s3_server(lab) as bucket, faulty_proxy(bucket) as proxy:
        node = lab.host("m1")
        restic = conda.install(lab.files.home / "programs/restic", "restic") / "bin/restic"
        shutil.copy(restic, programs_of(node))
        newest = f"{restic.parent}:{newest_rclone(lab.files.home).parent}:" if controller == "newest" else ""
        environment = {"PATH": newest + os.environ["PATH"], "RESTIC_CACHE_DIR": str(tmp_path / "cache")}
        node.docker(
            "service", "create", "--detach", "--no-resolve-image", "--name=notes", "--label=quorate.swarm.backup=true",
            "--stop-grace-period=1s", "--mount=source=notes,target=/data", "busybox:latest", "sleep", "1d",
        )  # fmt: skip
        wait_until(lambda: bool(node.docker("ps", "--quiet").strip()), timeout=60, what="the task")
        secondary = Repository.in_bucket(proxy.bucket)

        def run(name, *arguments, is_failing=False):
            keys = {"name": "offsite", "keep_last": 2, "timeout": 60 if is_failing else 600}
            copy = secondary.variables(**keys)["swarm_data_repository"]
            variables = {"swarm_data_repository": str(tmp_path / "main"), "swarm_data_copies": [copy]}
            return playbook(lab, name, variables, arguments, not is_failing, env=environment)

        def back_up(note, **options):
            node.run(f"echo {note} >{NOTE}")
            return run("backup_data", **options)

        back_up("first")
        configs = {file: file.read_bytes() for file in bucket.directory.glob("swarm/*/config")}
        with proxy.failing(r"^(GET|HEAD) [^?]*/swarm/", "403"):
            assert "the copy offsite FAILED" in failure_of(back_up("second", is_failing=True))
        assert len(configs) == 3 and all(file.read_bytes() == content for file, content in configs.items())
        back_up("third")

        offsite = typed(swarm_data_use_copy="offsite")
        with proxy.failing(PACKS, *FAULTS):
            verified = run("verify_backup", *offsite, *typed(verify_backup_host="m1"), is_failing=True)
        assert "NOT VERIFIED" in failure_of(verified) and "NOT GOOD" not in verified.stdout

        node.run(f"echo lost >{NOTE}")
        run("restore_data", *offsite, *typed(restore_data="service/notes", restore_data_confirmed="true"))
        assert node.run(f"cat {NOTE}").stdout == "third\n"
        notes = [secondary.extract(point, "notes", tmp_path / point.id) / "note" for point in secondary.points()]
        assert [note.read_text() for note in notes] == ["second\n", "third\n"]
