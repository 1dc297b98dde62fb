# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import Any, Callable

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_archive_copy, swarm_archive_fetch
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.fake_restic import FakeRestic

NAMES = [
    f"swarm_{cluster}_m1_202601{day:02}T000000Z.tar.gz" for cluster, day in (("blue", 1), ("blue", 2), ("green", 3))
]
Fetch = Callable[..., dict]


@pytest.fixture(params=["directory", "repository"])
def fetch(request: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, run_module: RunModule) -> Fetch:
    """Run the module on a place with archives of two swarms."""
    restic = FakeRestic(tmp_path, monkeypatch)
    where = {"repository": str(restic.repository), "password": "right"}
    if request.param == "directory":
        where = {"directory": str(tmp_path / "kept")}
    for name in NAMES:
        (tmp_path / name).write_text(name)
        stored = run_module(swarm_archive_copy.main, archive=str(tmp_path / name), initialize=True, **where)
        assert stored["changed"], stored
    (tmp_path / "folder").mkdir()

    def run(**more: Any) -> dict[str, Any]:
        return run_module(swarm_archive_fetch.main, **{**where, "folder": str(tmp_path / "folder"), **more})

    return run


def test_archives_are_listed_newest_first(fetch: Fetch) -> None:
    listed = fetch()
    assert [Path(name).name for name in listed["archives"]] == NAMES[::-1]
    assert Path(fetch(archive=listed["archives"][1])["path"]).read_text() == NAMES[1]


@pytest.mark.parametrize(("wanted", "name"), [("latest", NAMES[1]), (NAMES[2], NAMES[2])])
def test_an_archive_is_handed_out(fetch: Fetch, wanted: str, name: str) -> None:
    result = fetch(archive=wanted, cluster_ids=["blue"])
    path = Path(result["path"])
    assert (path.name, path.read_text(), path.stat().st_mode & 0o777) == (name, name, 0o600)
    assert result["checksum"] == hashlib.sha256(name.encode()).hexdigest()


@pytest.mark.parametrize(
    ("cluster_ids", "cause"),
    [([], "is ambiguous"), (["blue", "green"], "is ambiguous"), (["red"], "no archive of swarm red")],
)
def test_latest_never_guesses_the_swarm(fetch: Fetch, cluster_ids: list[str], cause: str) -> None:
    result = fetch(archive="latest", cluster_ids=cluster_ids)
    assert result["failed"] and cause in result["msg"]
    assert f"swarm green: {NAMES[2]}; swarm blue: {NAMES[1]}" in result["msg"]
    assert "-e swarm_archive_cluster_id=" in result["msg"]


@pytest.mark.parametrize(
    ("cluster_ids", "earlier"), [(["green", "*"], {"blue": NAMES[1]}), (["blue", "*"], {}), (["green"], {})]
)
def test_latest_names_the_swarms_that_ended_before(fetch: Fetch, cluster_ids: list[str], earlier: dict) -> None:
    assert fetch(archive="latest", cluster_ids=cluster_ids)["earlier_swarms"] == earlier


def test_the_result_names_the_archive_and_its_swarm(fetch: Fetch) -> None:
    result = fetch(archive="latest", cluster_ids=["red", "blue"])
    assert (result["name"], result["cluster_id"]) == (NAMES[1], "blue")


def test_one_that_is_not_there_is_named_with_those_that_are(fetch: Fetch, tmp_path: Path) -> None:
    unknown = fetch(archive="swarm_red_m1_20260101T000000Z.tar.gz")
    assert unknown["failed"] and NAMES[2] in unknown["msg"] and "Specify one of these archives" in unknown["msg"]
    assert "No such file or directory" in fetch(archive=str(tmp_path / "gone"))["msg"]
    assert list((tmp_path / "folder").iterdir()) == []


@pytest.mark.parametrize("wanted", ["store:/srv/latest", "https://me:hush@store/a.tar.gz"])
def test_an_address_is_not_looked_up_as_a_path(fetch: Fetch, tmp_path: Path, wanted: str) -> None:
    message = fetch(archive=wanted, relative_to=str(tmp_path))["msg"]
    assert "swarm_archive_restic" in message and "hush" not in message


def test_a_short_value_of_the_environment_masks_no_path(fetch: Fetch) -> None:
    assert Path(fetch(archive="latest", cluster_ids=["green"], environment=["GOGC=20"])["path"]).name == NAMES[2]


def test_an_archive_is_encrypted_before_it_leaves(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, run_module: RunModule
) -> None:
    program = tmp_path / "bin/age"
    program.parent.mkdir()
    program.write_text('#!/bin/sh\necho "$@" > "$5"\n')
    program.chmod(0o700)
    monkeypatch.setenv("PATH", f"{program.parent}:/usr/bin:/bin")
    archive, folder = tmp_path / NAMES[0], tmp_path / "folder"
    archive.touch()
    folder.mkdir()
    options = {"archive": str(archive), "folder": str(folder), "recipients": ["age1x"]}
    result = run_module(swarm_archive_fetch.main, **options)
    assert Path(result["path"]).read_text().split() == [
        *("--encrypt", "--recipient", "age1x", "--output"),
        *(f"{folder / NAMES[0]}.age", str(archive)),
    ]
    program.write_text("#!/bin/sh\necho 'no recipient' >&2\nexit 1\n")
    assert "no recipient. Correct the recipients" in run_module(swarm_archive_fetch.main, **options)["msg"]
    program.unlink()
    monkeypatch.setenv("PATH", str(program.parent))
    assert "Install age on this host" in run_module(swarm_archive_fetch.main, **options)["msg"]
