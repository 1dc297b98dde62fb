# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change of the password, and the move away from a password file. Stock restic is the judge."""

from __future__ import annotations

import itertools
import shutil

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives import setup_review
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.setup_review import review_setup
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import files
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.password_change import (
    change_plain_password,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup.storing import open_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import EXPECTED, unpacked, with_password
from ansible_collections.quorate.swarm.tests.unit.stored_hosts import (
    PASSWORD,
    StoredHosts,
    derived,
    place_on,
    stock_restic,
)

pytestmark = needs("restic", "rclone")

NEW = "second password"
NOTES = {"note": b"from before the change"}


@pytest.fixture(autouse=True)
def _own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))


@pytest.fixture(name="recorded", scope="module")
def _recorded(tmp_path_factory):
    site = StoredHosts(tmp_path_factory.mktemp("hosts"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("RESTIC_CACHE_DIR", str(site.directory / "cache"))
        return site.path, site.back_up({("w1", "notes"): NOTES}).point.copies[0]


def opened_by(path, password):
    """The parts that stock restic opens with a password, or with what can be derived from it."""
    parts = [config.parent for config in path.glob("*/config")]
    tried = [(part, derived(password, part.name)) for part in parts] + [(path / "points", password)]
    return {part.name for part, secret in tried if not stock_restic(part, secret, "cat", "config").returncode}


def keys_in(path):
    return set(path.glob("*/keys/*"))


@pytest.mark.parametrize("backend", ["directory", "rest", "rclone"])
def test_one_run_of_prepare_moves_all_repositories(backend, recorded, tmp_path):
    main, second = (shutil.copytree(recorded[0], tmp_path / name) for name in ("repository", "second"))
    with place_on(backend, main) as place:
        site = StoredHosts(tmp_path, place)
        site.password = NEW
        site.variables.update(swarm_backup_former_passwords=["older", PASSWORD], swarm_data_copies=[str(second)])
        before = keys_in(main)
        assert review_setup(site.settings, check_mode=True).changed and keys_in(main) == before

        review = review_setup(site.settings, check_mode=False)
        assert (review.changed, len(review.lines), review.failures, review.to_do) == (True, 2, [], [])
        assert not review_setup(site.settings, check_mode=False).changed
        del site.variables["swarm_backup_former_passwords"]
        assert site.restore("w2", recorded[1]) == NOTES
    for path in (main, second):
        assert opened_by(path, PASSWORD) == set()
        assert opened_by(path, NEW) == {"points", "volumes", recorded[1].store}
    assert stock_restic(main / "points", NEW, "cat", "config").returncode == 0


class Killed(BaseException):
    pass


def test_a_kill_at_any_step_of_the_move_from_a_password_file_loses_nothing(recorded, tmp_path, monkeypatch):
    for fatal_step in itertools.count():
        site = StoredHosts(tmp_path / str(fatal_step))
        shutil.copytree(recorded[0], site.path)
        (site.path / "password").write_text(f"{PASSWORD}\n")
        site.password = NEW
        steps = itertools.count()

        def killed_after(real, steps=steps, fatal_step=fatal_step):
            def step(*arguments):
                real(*arguments)
                if next(steps) == fatal_step:
                    raise Killed

            return step

        with monkeypatch.context() as patch:
            for name in ("write", "remove"):
                patch.setattr(files.LocalFiles, name, killed_after(getattr(files.LocalFiles, name)))
            try:
                site.open()
                break
            except Killed:
                assert (site.path / "password").exists()
        assert site.catalog.listed() and site.restore("w1", recorded[1]) == NOTES
        site.open()
        assert not (site.path / "password").exists() and len(keys_in(site.path)) == 6
    assert fatal_step == 11  # five keys are added, and six removed
    assert opened_by(site.path, PASSWORD) == set() and not (site.path / "password").exists()


@pytest.fixture(name="old")
def _old(tmp_path):
    """A directory of release 1.0.0 with its password file."""
    path = tmp_path / "repository"
    unpacked(tmp_path)
    (path / "password").write_text(f"{EXPECTED['password']}\n")
    return path


def test_without_a_password_an_old_directory_restores_but_takes_no_backup(old):
    catalog = Catalog(Repository.parse(str(old)))
    before = sorted(old.rglob("*"))
    assert len(catalog.listed()) == 2
    with pytest.raises(Refused, match="swarm_backup_password is not set"):
        open_repository(catalog, [], check_mode=False)
    assert sorted(old.rglob("*")) == before


def test_prepare_says_what_an_old_directory_needs_and_leaves_it_to_the_backup(old):
    before = sorted(old.rglob("*"))
    room, mirrors, timers, password = review_setup(
        with_password("", swarm_data_repository=str(old)), check_mode=False
    ).to_do
    assert "store all data once more" in room and "swarm_backup_password is not set" in password
    assert "run schedule again" in timers and "from every mirror" in mirrors

    review = review_setup(with_password(NEW, swarm_data_repository=str(old)), check_mode=False)
    assert review.lines[0].startswith("At the next backup") and not review.changed
    assert sorted(old.rglob("*")) == before


def test_prepare_asks_for_new_credentials_if_nodes_have_had_them(old):
    with place_on("rest", old) as place:
        review = review_setup(with_password(EXPECTED["password"], swarm_data_repository=place), check_mode=False)
    assert "replace the credentials" in review.to_do[1] and "storage-credential" not in repr(review)


@pytest.mark.parametrize("password", [NEW, EXPECTED["password"]], ids=["new", "that of the file"])
def test_the_first_backup_deletes_the_file(old, password):
    catalog = Catalog(Repository.parse(str(old), settings=with_password(password)))
    assert (
        "would be moved" in open_repository(catalog, [], check_mode=True).password_change
        and (old / "password").exists()
    )
    line = open_repository(catalog, [], check_mode=False).password_change
    assert f"{old}/password is deleted" in line and ("only with its new password" in line) == (password == NEW)
    assert not (old / "password").exists() and opened_by(old, password) == {"points", "volumes"}


def test_the_file_stays_if_the_repository_does_not_open(old):
    (old / "password").write_text("of another repository")
    with pytest.raises(CopyFailed, match="wrong password"):
        open_repository(Catalog(Repository.parse(str(old), settings=with_password(NEW))), [], check_mode=False)
    assert (old / "password").exists()


def test_the_file_stays_while_another_repository_takes_its_password_from_it(old):
    other = Repository.parse({"repository": "s3:host/bucket", "password_file": str(old / "password")}, "the copy")
    catalog = Catalog(Repository.parse(str(old), settings=with_password(NEW)))
    with pytest.raises(Refused, match="the copy has that password too"):
        open_repository(catalog, [], check_mode=False, secondaries=[other])
    assert opened_by(old, EXPECTED["password"]) == {"points", "volumes"} and (old / "password").exists()


def test_a_storage_that_keeps_the_old_key_fails_the_change(recorded, tmp_path, monkeypatch):
    site = StoredHosts(tmp_path)
    shutil.copytree(recorded[0], site.path)
    site.password = NEW
    site.variables["swarm_backup_former_passwords"] = PASSWORD
    monkeypatch.setattr(files.LocalFiles, "remove", lambda *arguments: None)
    (failure,) = review_setup(site.settings, check_mode=False).failures
    assert "still has its old key" in failure


def test_a_change_names_a_place_without_a_repository_and_spares_a_read_only_one(recorded, tmp_path, monkeypatch):
    site = StoredHosts(tmp_path)
    shutil.copytree(recorded[0], site.path)
    site.password = NEW
    site.variables.update(swarm_backup_former_passwords=[PASSWORD], swarm_data_copies=[str(tmp_path / "unmounted")])
    before = keys_in(site.path)
    monkeypatch.setattr(setup_review.os, "access", lambda path, mode: path != str(site.path))

    review = review_setup(site.settings, check_mode=False)
    assert (review.failures, review.changed, keys_in(site.path)) == ([], False, before)
    assert [f"{tmp_path}/unmounted should have backups" in step for step in review.to_do] == [True]


def test_the_command_that_makes_a_password_is_printed_once(tmp_path):
    places = {"swarm_data_repository": str(tmp_path / "a"), "swarm_data_copies": [str(tmp_path / "b")]}
    (step,) = review_setup(with_password("", swarm_copies=[str(tmp_path / "c")], **places), check_mode=False).to_do
    assert "ansible-vault" in step


def test_a_repository_of_archives_with_its_own_password_is_moved_or_named(tmp_path):
    assert not stock_restic(tmp_path / "plain", PASSWORD, "init").returncode
    entry = {"repository": str(tmp_path / "plain"), "password": NEW}
    settings = with_password(
        "",
        swarm_backup_former_passwords=[PASSWORD],
        swarm_copies=[{**entry, "host": "localhost"}, {**entry, "repository": "/on/the/manager"}],
    )

    review = review_setup(settings, check_mode=False)
    assert (len(review.lines), review.failures) == (1, []) and "/on/the/manager" in review.to_do[0]
    assert [bool(stock_restic(tmp_path / "plain", word, "cat", "config").returncode) for word in (PASSWORD, NEW)] == [
        True,
        False,
    ]


def test_a_plain_repository_keeps_the_keys_of_others(tmp_path):
    (tmp_path / "theirs").write_text("of a colleague")
    assert not stock_restic(tmp_path / "plain", PASSWORD, "init").returncode
    assert not stock_restic(
        tmp_path / "plain", PASSWORD, "key", "add", f"--new-password-file={tmp_path}/theirs"
    ).returncode
    settings = with_password(NEW, swarm_backup_former_passwords=[PASSWORD])
    repository = Repository.parse({"repository": f"local:{tmp_path}/plain"}, settings=settings)

    assert [change_plain_password(repository, check_mode=False) for dummy in range(2)] == [True, False]
    opens = [
        not stock_restic(tmp_path / "plain", word, "cat", "config").returncode
        for word in (PASSWORD, NEW, "of a colleague")
    ]
    assert opens == [False, True, True]
