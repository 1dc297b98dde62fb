# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key without stretching. Real restic is the judge."""

from __future__ import annotations

import json
import os
import subprocess
import tarfile
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import restic_format
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.files import LocalFiles
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.key_files import master_key
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import (
    POINTS,
    VOLUMES,
    Repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import RELEASED, with_password

pytestmark = needs("restic")
#: Both parts of an empty repository, each with restic's key and version 1 of the quick key.
FIXTURE = RELEASED.with_name("quick-key-1.tar.gz")
PARTS = (POINTS, VOLUMES)
with tarfile.open(FIXTURE) as archive:
    PASSWORD = (
        archive.extractfile(next(name for name in archive.getnames() if name.endswith("password")))
        .read()
        .decode()
        .strip()
    )


def keys_of(path, *, quick):
    """The key files of both parts with or without restic's usual stretching, as restic would read them."""
    files = sorted(Path(path).glob("*/keys/*"))
    return {file: file.read_bytes() for file in files if (json.loads(file.read_bytes())["N"] < 1024) is quick}


def current_key(restic):
    (key,) = (key for key in json.loads(restic.read(["key", "list", "--json", "--no-lock"])) if key["current"])
    return key["id"]


def back_up(value, password=None, check_mode=False):
    """Do what each backup does first. By default, the password is that of the fixture."""
    repository = Repository.parse(value, settings=with_password(password or PASSWORD))
    Catalog(repository).prepare(check_mode=check_mode)
    return repository


@pytest.fixture(autouse=True)
def _own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))


def unpack_fixture(path):
    path.mkdir()
    subprocess.run(["tar", "-xzf", FIXTURE, "--no-same-owner", "-C", path], check=True)
    return path


@pytest.fixture
def stored(tmp_path):
    path = unpack_fixture(tmp_path / "stored")
    for part in PARTS:
        for name in ("data", "index", "locks", "snapshots"):
            (path / part / name).mkdir()
    return path


@pytest.fixture
def earlier(stored):
    """As a release before 1.5.0 has left it."""
    for file in keys_of(stored, quick=True):
        file.unlink()
    return stored


def test_a_new_directory_opens_without_stretching_and_points_also_with_the_password(tmp_path):
    repository = back_up(str(tmp_path / "new"), "chosen by the user")

    (stretched,) = keys_of(repository.location, quick=False)
    of_points, *of_volumes = keys_of(repository.location, quick=True)
    assert of_points.name.startswith(current_key(repository.restic(POINTS)))
    assert any(key.name.startswith(current_key(repository.restic(VOLUMES))) for key in of_volumes)
    assert stretched.name.startswith(current_key(plain_restic(tmp_path / "new/points", "chosen by the user")))


def plain_restic(path, password):
    return ResticProgram({**os.environ, "RESTIC_REPOSITORY": str(path), "RESTIC_PASSWORD": password}, timeout=60)


def test_the_password_itself_opens_no_quick_key(tmp_path):
    """It may be guessed, so an attack must have to stretch it. restic key passwd then ends its use too."""
    repository = back_up(str(tmp_path), "chosen by the user")
    for file in keys_of(tmp_path, quick=False):
        file.unlink()

    for part in PARTS:
        with pytest.raises(CopyFailed, match="wrong password"):
            current_key(plain_restic(repository.address(part), "chosen by the user"))


def test_a_backup_adds_it_to_an_existing_directory_once_and_keeps_the_key_of_restic(earlier):
    own = keys_of(earlier, quick=False)
    back_up(str(earlier), check_mode=True)
    assert not keys_of(earlier, quick=True)
    dummy, recorded = keys_of(unpack_fixture(earlier.with_name("recorded")), quick=True).values()

    for dummy in range(2):
        back_up(str(earlier))
        of_points, of_volumes = keys_of(earlier, quick=True).values()
        assert of_volumes == recorded != of_points
        assert keys_of(earlier, quick=False) == own


def test_the_quick_keys_of_release_1_5_0_are_used(stored):
    repository = Repository.parse(str(stored))
    for part, key in zip(PARTS, keys_of(stored, quick=True), strict=True):
        assert key.name.startswith(current_key(repository.restic(part)))


def test_plain_restic_gets_the_same_master_key_from_both(stored):
    variables = {**os.environ, "RESTIC_PASSWORD_FILE": str(stored / "password")}
    command = ["restic", "-r", stored / POINTS, "cat", "masterkey", "--quiet"]
    masters = set()
    for key in (stored / POINTS / "keys").iterdir():
        others = {file: file.read_bytes() for file in key.parent.iterdir() if file != key}
        for file in others:
            file.unlink()
        masters.add(subprocess.run(command, env=variables, capture_output=True, check=True).stdout)
        for file, content in others.items():
            file.write_bytes(content)
    assert len(masters) == 1


def test_a_secondary_repository_with_the_same_password_has_its_own_keys(stored, tmp_path):
    main = Repository.parse(str(stored))
    secondary = back_up(str(tmp_path / "secondary"))

    secondary.restic_with_source(VOLUMES, main, main.address(VOLUMES), {}).run(["copy", "--no-lock"])

    masters = {repository.restic(VOLUMES).read(["cat", "masterkey", "--quiet"]) for repository in (main, secondary)}
    assert len(masters) == 2


def test_a_key_that_restic_rejects_is_not_added(earlier, monkeypatch):
    monkeypatch.setattr(restic_format.Key, "encrypt", lambda key, plaintext, nonce: nonce + bytes(len(plaintext) + 16))
    repository = back_up(str(earlier))
    assert not keys_of(earlier, quick=True)
    assert Catalog(repository).listed() == []


@pytest.mark.parametrize("content", [None, b"", b'{"kdf": "scrypt", "N": 2'], ids=["deleted", "empty", "cut off"])
def test_without_it_the_repository_opens_and_the_next_backup_brings_it_back(stored, content):
    for file in keys_of(stored, quick=True):
        file.unlink()
    back_up(str(stored))
    quick = keys_of(stored, quick=True)
    own = keys_of(stored, quick=False)
    for file in quick:
        file.unlink()
        if (
            content is not None
        ):  # restic tries the keys in the order of the directory, so several make sure of a first one
            for name in (file.name, *(digit * 64 for digit in "0123456789")):
                file.with_name(name).write_bytes(content)
    repository = Repository.parse(str(stored))
    assert Catalog(repository).listed() == []
    lent_with = master_key(repository, LocalFiles(stored / VOLUMES), VOLUMES)
    assert json.loads(lent_with.to_bytes()) == json.loads(
        repository.restic(VOLUMES).read(["cat", "masterkey", "--quiet"])
    )
    back_up(str(stored))
    assert {file: file.read_bytes() for file in (*quick, *own)} == {**quick, **own}
