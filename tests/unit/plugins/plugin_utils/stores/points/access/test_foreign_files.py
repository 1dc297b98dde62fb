# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A repository in which another user has left a file, with the real restic."""

from __future__ import annotations

import os
import re
import subprocess

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import POINTS, Repository
from ansible_collections.quorate.swarm.tests.unit.programs import needs

STRANGER = 54321


@needs("restic", "setpriv")
@pytest.mark.skipif(os.geteuid() != 0, reason="it changes the owner of files")
def test_the_printed_command_gives_a_repository_back_to_its_user(tmp_path, monkeypatch):
    repository = Repository.parse({"directory": str(tmp_path), "password": "secret"}).with_cache(tmp_path / "cache")
    repository.restic(POINTS).run(["init"])
    repository.restic(POINTS).run(["backup", "--no-cache", __file__])
    (tmp_path / "volumes").mkdir()
    (snapshot,) = tmp_path.glob("points/snapshots/*")
    os.chown(snapshot, STRANGER, STRANGER)
    start = subprocess.Popen
    without_privileges = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"]
    monkeypatch.setattr(subprocess, "Popen", lambda argv, **options: start([*without_privileges, *argv], **options))

    with pytest.raises(CopyFailed, match=f"{snapshot} belongs to {STRANGER}") as error:
        repository.restic(POINTS).snapshots("--no-lock", "--no-cache")
    command = re.search("sudo (chown .*)", str(error.value))[1]
    assert f"{tmp_path}/volumes" in command
    assert start(["sh", "-c", command]).wait() == 0
    assert len(repository.restic(POINTS).snapshots("--no-lock", "--no-cache")) == 1
