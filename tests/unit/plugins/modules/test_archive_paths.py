# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every way to name an archive finds the same file, or says why it is ambiguous."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_archive_fetch
from ansible_collections.quorate.swarm.tests.unit.released_archives import released_archive

OWN = released_archive()
OLDER = f"swarm_{OWN.cluster_id}_m1_20200101T000000Z.tar.gz"


@pytest.fixture
def fetch(tmp_path, monkeypatch, run_module):
    for name in ("my backups", "work", "work/old", "two", "multi", "renamed", "empty", "hand", "transfer"):
        (tmp_path / name).mkdir()
    for name in ("my backups", "work", "work/old", "two", "multi", "renamed/prod.tar.gz", "work/x.tgz"):
        shutil.copy(OWN.path, tmp_path / name)
    for name in (f"two/{OLDER}", f"renamed/{OLDER}", "multi/swarm_b_m1_20200101T000000Z.tar.gz", "hand/x.tgz"):
        (tmp_path / name).write_text("another")
    monkeypatch.setenv("HOME", str(tmp_path))

    def run(archive, directory, relative_to="~/work"):
        archive = archive.replace("ARCHIVE", OWN.file).replace("/HOME", str(tmp_path))
        options = {"archive": archive, "directory": directory, "relative_to": relative_to, "folder": "~/transfer"}
        return run_module(swarm_archive_fetch.main, **options)

    return run


@pytest.mark.parametrize(
    ("archive", "directory", "found"),
    [
        ("~/my backups/ARCHIVE", None, "my backups/ARCHIVE"),
        ("/HOME/my backups/ARCHIVE", None, "my backups/ARCHIVE"),
        (" /HOME/my backups/ARCHIVE ", None, "my backups/ARCHIVE"),
        ("./ARCHIVE", None, "work/ARCHIVE"),
        ("old/ARCHIVE", None, "work/old/ARCHIVE"),
        ("ARCHIVE", "~/missing", "work/ARCHIVE"),
        ("ARCHIVE", "~/two", "two/ARCHIVE"),
        ("/HOME/my backups/", None, "my backups/ARCHIVE"),
        ("old", "~/empty", "work/old/ARCHIVE"),
        ("latest", "~/my backups/", "my backups/ARCHIVE"),
        ("Latest", "~/two", "two/ARCHIVE"),
        ("latest", "~/renamed", "renamed/prod.tar.gz"),
        ("prod.tar.gz", "~/renamed", "renamed/prod.tar.gz"),
        ("/HOME/two/latest", None, "two/ARCHIVE"),
    ],
)
def test_archive_is_found(archive, directory, found, fetch, tmp_path):
    result = fetch(archive, directory)
    assert result.get("source") == str(tmp_path / found.replace("ARCHIVE", OWN.file)), result
    assert Path(result["path"]).read_bytes() == OWN.path.read_bytes()
    assert result["cluster_id"] == OWN.cluster_id


@pytest.mark.parametrize(
    ("archive", "directory", "cause"),
    [
        ("latest", "~/multi", "archives of 2 swarms"),
        ("~/two", None, "two/latest"),
        ("latest", "~/empty", "empty, which contains no archives"),
        ("latest", "~/hand", "x.tgz"),
        ("typo.tar.gz", "~/renamed", "prod.tar.gz"),
        ("./typo.tar.gz", None, "work/typo.tar.gz"),
        ("x.tgz", "~/hand", "is ambiguous"),
        ("~/hand", None, "docker-state.json"),
    ],
)
def test_cause_is_named(archive, directory, cause, fetch):
    assert cause in fetch(archive, directory)["msg"]


def test_relative_path_on_a_managed_host_is_ambiguous(fetch):
    assert "no fixed working directory" in fetch("old/ARCHIVE", None, relative_to=None)["msg"]


def test_renamed_archives_are_listed_with_their_original_names(fetch, tmp_path):
    assert fetch("", "~/renamed")["renamed"] == {str(tmp_path / "renamed/prod.tar.gz"): OWN.file}
