# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_archive_info on a released archive, in a directory and in a real restic repository."""

from __future__ import annotations

import hashlib
import shutil

from ansible_collections.quorate.swarm.plugins.modules import swarm_archive_info
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from ansible_collections.quorate.swarm.tests.unit.released_archives import released_archive

ARCHIVE = released_archive().path
OLDER = "swarm_red_m1_20200102T030405Z.tar.gz"
ENCRYPTED = "swarm_red_m1_20200101T030405Z.tar.gz.age"


def test_only_an_archive_that_was_read_to_its_end_is_complete(run_module, tmp_path):
    shutil.copy(ARCHIVE, tmp_path / "renamed.tar.gz")
    (tmp_path / OLDER).write_bytes(ARCHIVE.read_bytes()[:-100])
    (tmp_path / ENCRYPTED).write_text("sealed")
    size, found = ARCHIVE.stat().st_size, run_module(swarm_archive_info.main, directory=str(tmp_path))["archives"]
    assert [(each["name"], each["state"], each["size"]) for each in found] == [
        ("renamed.tar.gz", "complete", size),
        (OLDER, "damaged", size - 100),
        (ENCRYPTED, "unchecked", 6),
    ]
    assert "service" in " ".join(found[0]["content"])
    assert (found[1]["cluster_id"], found[1]["created"]) == ("red", "2020-01-02T03:04:05Z")
    limited = run_module(swarm_archive_info.main, directory=str(tmp_path), inspect=1)["archives"]
    assert [each["state"] for each in limited] == ["complete", "unchecked", "unchecked"]


def test_a_missing_directory_differs_from_an_empty_one(run_module, tmp_path):
    assert run_module(swarm_archive_info.main, directory=str(tmp_path))["exists"]
    assert not run_module(swarm_archive_info.main, directory=str(tmp_path / "none"))["exists"]


def test_a_repository_lists_sizes_and_names_the_snapshots_that_it_cannot_read(run_module, tmp_path):
    repository = Repository(tmp_path)
    assert run_module(swarm_archive_info.main, **repository.options)["archives"] == []
    (tmp_path / OLDER).write_text("12345")
    repository.restic("backup", "--tag=quorate-swarm", OLDER, cwd=tmp_path)
    garbage = bytes(200)
    name = hashlib.sha256(garbage).hexdigest()
    (tmp_path / "repository/snapshots" / name).write_bytes(garbage)
    found = run_module(swarm_archive_info.main, **repository.options)
    assert [(each["name"], each["size"], each["state"]) for each in found["archives"]] == [(OLDER, 5, "unchecked")]
    assert name in found["problem"]
