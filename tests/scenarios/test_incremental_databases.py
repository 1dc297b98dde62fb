# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real databases under writes, with the default method."""

from __future__ import annotations

from helpers import databases
from helpers.data import Repository
from helpers.databases import Writer


def test_each_of_five_points_has_every_commit_before_it(lab_factory, playbook, tmp_path):
    repository, commits = Repository(str(tmp_path / "repository")), []
    with lab_factory(managers=1, workers=0) as lab:
        m1 = lab.host("m1")
        postgresql, mysql = (databases.deploy(m1, kind, kind).container() for kind in ("postgresql", "mysql"))
        with Writer(postgresql) as first, Writer(mysql) as second:
            for dummy in range(5):
                commits.append({"postgresql": first.wait_for_commits(20), "mysql": second.wait_for_commits(20)})
                run = playbook(lab, "backup_data", repository.variables())
                assert "All files of" not in run.stdout
        parents = {each["id"]: each.get("parent") for each in repository.data_snapshots()}
        for point, acknowledged in zip(repository.points(), commits, strict=True):
            assert all(parents[copy["snapshot"]] for copy in repository.manifest(point)["copies"])
            for kind, number in acknowledged.items():
                files = repository.extract(point, f"{kind}-data", tmp_path / point.id / kind)
                databases.assert_sound_copy(m1, kind, files, number)
