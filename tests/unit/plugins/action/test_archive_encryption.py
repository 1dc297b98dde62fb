# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The actions that encrypt and decrypt archives, with the real modules on a host whose files the test can see."""

from __future__ import annotations

import base64
import importlib
import os
import shutil
import subprocess
import tempfile
import textwrap
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pyrage
import pytest
from ansible import constants
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.archive import places
from ansible_collections.quorate.swarm.plugins.module_utils.archive.password_record import PasswordRecord, salt_of
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives import (
    encryption,
    reencryption,
    shared_repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.copy_upkeep import review_archive_copies
from ansible_collections.quorate.swarm.tests.unit import quick_age
from ansible_collections.quorate.swarm.tests.unit.programs import needs

PLUGINS = "ansible_collections.quorate.swarm.plugins"
FIXTURES = Path(__file__).parents[2] / "fixtures"
(ARCHIVE,) = (FIXTURES / "archives").iterdir()
CLUSTER = ARCHIVE.name.split("_")[1]
OLD, NEW = "earlier-password", "current-password"
CHANGED = {"swarm_backup_password": NEW, "swarm_backup_former_passwords": [OLD]}


class Site:
    """A controller, and the host `store` with a directory for archives."""

    def __init__(self, folder, run_module):
        self.folder = folder
        self.directory = folder / "kept"
        self.directory.mkdir()
        self.variables = {"inventory_hostname": "store", "swarm_backup_password": NEW, "groups": {"all": ["store"]}}
        self.sent = []
        self._run_module = run_module

    def put(self, day, password, cluster=CLUSTER):
        path = self.directory / f"swarm_{cluster}_m1_202601{day:02}T000000Z.tar.gz.age"
        path.write_bytes(quick_age.encrypt(ARCHIVE.read_bytes(), password))
        return path

    def run(self, name, check=False, host="store", **args):
        kind = importlib.import_module(f"{PLUGINS}.action.{name}").ActionModule
        plugin = kind.__new__(kind)
        task = SimpleNamespace(
            action=name, args=args, check_mode=check, delegate_to=host, timeout=0, async_val=0, loop=None
        )
        shell = SimpleNamespace(tmpdir=None)

        def execute(module_name=name, module_args=None, **more):
            self.sent += [module_args] if host == "store" else []
            module = importlib.import_module(f"{PLUGINS}.modules.{module_name.rpartition('.')[2]}")
            return self._run_module(module.main, check=task.check_mode, **module_args)

        vars(plugin).update(
            _task=task,
            _templar=SimpleNamespace(template=lambda value: value),
            _loader=None,
            _connection=SimpleNamespace(
                transport="ssh", _shell=shell, set_become_plugin=lambda plugin: None, fetch_file=shutil.copy
            ),
            _execute_module=execute,
            _make_tmp_path=lambda: tempfile.mkdtemp(prefix="ansible-tmp-", dir=self.folder),
            _remove_tmp_path=lambda path: None,
            _transfer_file=shutil.copy,
            _require_answer=lambda task_vars: None,
        )
        result = plugin.run(task_vars=self.variables)
        assert NEW not in str(self.sent) and OLD not in str(self.sent)
        return result

    def store(self, **args):
        return self.run("swarm_archive_copy", archive=str(ARCHIVE), directory=str(self.directory), **args)

    def update(self, *copies, check_mode=False):
        settings = Settings({**self.variables, "swarm_copies": list(copies)}, lambda value: value)
        return review_archive_copies(settings, check_mode=check_mode)


@pytest.fixture
def site(tmp_path, monkeypatch, run_module):
    monkeypatch.setattr(ActionBase, "run", lambda *dummy: {})
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(pyrage.passphrase, "encrypt", quick_age.encrypt)
    return Site(tmp_path, run_module)


def opens(path, password):
    return pyrage.passphrase.decrypt(path.read_bytes(), password) == ARCHIVE.read_bytes()


def test_an_archive_is_stored_encrypted_and_only_once(site):
    assert site.store(check=True)["changed"] and not list(site.directory.iterdir())
    assert site.store()["changed"]
    (stored,) = site.directory.glob("swarm_*")
    assert stored.name == f"{ARCHIVE.name}.age" and opens(stored, NEW)
    assert not list(site.folder.glob("ansible-tmp-*/*.tar.gz"))
    stored.write_bytes(quick_age.encrypt(ARCHIVE.read_bytes(), NEW))  # as an earlier run has left it
    assert not site.store()["changed"] and not site.store(check=True)["changed"]


@pytest.mark.parametrize(
    "content", [b"damaged", quick_age.encrypt(b"another", NEW), quick_age.encrypt(b"", OLD)], ids=len
)
def test_any_other_file_of_its_name_is_replaced(site, content):
    stored = site.directory / f"{ARCHIVE.name}.age"
    stored.write_bytes(content)
    assert site.store()["changed"] and opens(stored, NEW)


@pytest.mark.parametrize("options", [{"encrypt": False}, {"remote_src": True}])
def test_an_archive_stays_plain_on_request_and_on_its_own_host(site, options):
    site.variables["swarm_backup_password"] = ""
    assert site.store(**options)["changed"]
    assert (site.directory / ARCHIVE.name).read_bytes() == ARCHIVE.read_bytes()


def test_nothing_is_stored_without_a_password_the_library_or_the_right_checksum(site, monkeypatch):
    assert "Make a new backup" in site.store(checksum="0" * 64)["msg"]
    monkeypatch.setattr(encryption, "HAS_PYRAGE", False)
    assert "pip install pyrage" in site.store()["msg"]
    site.variables["swarm_backup_password"] = ""
    assert "swarm_backup_password is not set" in site.store()["msg"]
    assert not site.sent


def test_version_1_of_an_encrypted_archive_and_of_its_record_is_read(site):
    fixture = FIXTURES / "encrypted-archive-1"
    name = f"{ARCHIVE.name}.age"
    site.variables["swarm_backup_password"] = "of the fixture"
    delivered = site.run("swarm_archive_copy", archive=str(fixture / name))
    assert Path(delivered["path"]).read_bytes() == ARCHIVE.read_bytes()
    shutil.copytree(fixture, site.directory, dirs_exist_ok=True)
    shutil.copy(fixture / name, site.directory / "twin")
    assert PasswordRecord(site.directory, CLUSTER).groups([name, "twin", "gone"]) == [[name, "twin"]]


def test_an_armored_file_has_a_password_too(tmp_path):
    (tmp_path / "armored").write_text(
        "-----BEGIN AGE ENCRYPTED FILE-----\n"
        + "\n".join(textwrap.wrap(base64.b64encode(content := quick_age.encrypt(b"", NEW)).decode(), 64))
    )
    assert salt_of(tmp_path / "armored") == content.split()[3].decode()


@pytest.mark.parametrize(
    ("password", "change", "error", "words"),
    [
        ("", bytes, "wrong_password", "swarm_backup_password is not set"),
        (NEW, bytes, "wrong_password", "to swarm_backup_former_passwords"),
        (OLD, lambda content: content[:-1], "bad_archive", "damaged or cut short"),
        (OLD, lambda content: content.replace(b" 1\n", b" 60\n", 1), "copy_failed", "too slow or too busy"),
    ],
)
def test_only_damage_is_called_damage(site, password, change, error, words):
    stored = site.put(1, OLD)
    stored.write_bytes(change(stored.read_bytes()))
    site.variables["swarm_backup_password"] = password
    result = site.run("swarm_archive_copy", archive=str(stored))
    assert result["error"] == error and words in result["msg"]


def test_a_decrypted_archive_is_not_reused_for_another_password(site):
    stored = site.put(1, NEW)
    assert not any(site.run("swarm_archive_copy", archive=str(stored)).get("failed") for dummy in range(2))
    site.variables["swarm_backup_password"] = OLD
    assert site.run("swarm_archive_copy", archive=str(stored))["error"] == "wrong_password"


def test_earlier_archives_move_to_the_new_password_and_later_nights_try_only_one(site, monkeypatch):
    earlier = [site.put(day, OLD) for day in (1, 2, 3)]
    current, unknown, foreign = site.put(4, NEW), site.put(5, "forgotten"), site.put(6, OLD, "other")
    before = current.read_bytes()
    site.variables |= CHANGED
    result = site.store()
    assert sorted(result["reencrypted"]) == [path.name for path in earlier]
    assert list(result["not_reencrypted"]) == [unknown.name]
    assert all(opens(path, NEW) for path in earlier) and opens(foreign, OLD) and current.read_bytes() == before

    for path in (unknown, site.directory / f"{ARCHIVE.name}.age"):
        path.unlink()
    shutil.rmtree(*site.folder.glob("quorate-swarm-encrypted-*"))  # the next night has another archive
    tried = []
    monkeypatch.setattr(reencryption, "decrypt", lambda *given: tried.append(given) or encryption.decrypt(*given))
    assert (site.store()["reencrypted"], len(tried)) == ([], 1)

    site.put(2, OLD)  # it has come back from a mirror
    assert site.store()["reencrypted"] == [earlier[1].name]
    site.variables |= {"swarm_backup_password": OLD, "swarm_backup_former_passwords": [NEW]}
    assert len(site.store()["reencrypted"]) == 4 and all(opens(path, OLD) for path in site.directory.glob("swarm_*"))


@pytest.mark.parametrize("fault", ["encryption", "storage"])
def test_an_archive_is_kept_if_its_replacement_is_bad(site, monkeypatch, fault):
    earlier = site.put(1, OLD)
    site.store()
    site.variables |= CHANGED
    if fault == "encryption":
        monkeypatch.setattr(pyrage.passphrase, "encrypt", lambda content, key: quick_age.encrypt(content[1:], key))
    else:
        real = places.sha256_of
        monkeypatch.setattr(
            places, "sha256_of", lambda chunks, file=None: (file and file.write(b"x"), real(chunks, file))[1]
        )
    assert list(site.store()["not_reencrypted"]) == [earlier.name]
    assert opens(earlier, OLD) and not list(site.directory.glob("*.partial"))


def test_the_newest_good_archive_of_each_swarm_is_opened_for_a_health_check(site):
    dummy, good, damaged = (site.put(day, NEW) for day in (1, 2, 3))
    damaged.write_bytes(damaged.read_bytes()[:-1])
    unknown = site.put(1, OLD, "other")
    found = site.run("swarm_backup_info", directory=str(site.directory))["archives"]
    assert [(archive["path"], archive["error"]) for archive in found] == [
        (str(damaged), "bad_archive"),
        (str(good), None),
        (str(unknown), "wrong_password"),
    ]
    assert found[1]["manifest"]["cluster"]["id"] == CLUSTER
    assert (
        len(site.run("swarm_backup_info", directory=str(site.directory), newest=1, level="manifest")["archives"]) == 1
    )


def test_a_list_has_the_state_of_each_newest_archive(site):
    site.put(1, NEW)
    site.put(2, NEW)
    site.put(3, OLD, "unknown")
    damaged = site.put(4, NEW, "damaged")
    damaged.write_bytes(damaged.read_bytes()[:-1])
    site.put(5, NEW, "recipients").write_bytes(pyrage.encrypt(b"", [pyrage.x25519.Identity.generate().to_public()]))
    found = site.run("swarm_archive_info", directory=str(site.directory))["archives"]
    assert [archive["state"] for archive in found] == ["unchecked", "damaged", "unchecked", "complete", "unchecked"]
    assert "another password" in found[2]["problem"] and found[3]["content"]


def test_the_controller_alone_moves_its_directories_and_says_what_is_left(site):
    earlier, unknown = [site.put(1, OLD), site.put(1, OLD, "other")], site.put(2, "forgotten", "lost")
    shutil.copy(ARCHIVE, site.directory)
    site.variables |= CHANGED
    copies = (str(site.directory), {"host": "store", "directory": "/srv"}, {"repository": "/srv/r", "password": "own"})
    assert len(site.update(*copies, check_mode=True).changes) == 2 and opens(earlier[0], OLD)
    done = site.update(*copies)
    assert all(opens(path, NEW) for path in earlier) and not done.problems
    plain, left, remote, own = done.to_do
    assert ARCHIVE.name in plain and unknown.name in left and "/srv on store" in remote
    assert "/srv/r" in own and "restic key passwd" in own
    assert not site.update(*copies).changes


def test_what_would_fail_the_next_backup_is_a_problem(site):
    assert "no host gone" in site.update({"host": "gone", "directory": "/srv"}).problems[0]
    assert "Not a directory" in site.update(str(ARCHIVE)).problems[0]
    shutil.copy(ARCHIVE, site.directory)
    site.variables["swarm_backup_password"] = ""
    found = site.update(str(site.directory), {"host": "store", "directory": "/srv"})
    assert "swarm_backup_password is not set" in found.problems[0] and len(found.to_do) == 1
    found = site.update({"host": "localhost", "directory": str(site.directory), "encrypt": False})
    assert not found.problems and not found.to_do


@needs("restic")
def test_a_repository_without_a_password_stays_with_the_controller_and_follows_a_change(site, monkeypatch):
    repository = site.folder / "restic"
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(site.folder / "cache"))
    copies = [{"repository": str(repository), "initialize": True}]
    site.variables |= {"swarm_copies": copies, "swarm_backup_password": ""}

    def store(host="localhost"):
        return site.run("swarm_archive_copy", host=host, archive=str(ARCHIVE), place=0)

    def restic_opens(password):
        command = ["restic", "--repo", repository, "cat", "config"]
        return not subprocess.run(command, env={**os.environ, "RESTIC_PASSWORD": password}, check=False).returncode

    assert "swarm_backup_password is not set" in store()["msg"]
    site.variables |= {"swarm_backup_password": OLD, "swarm_backup_former_passwords": ["of another repository"]}
    assert "stays on the controller" in store("store")["msg"]
    created = store()
    assert created["changed"] and "password_problem" not in created
    site.variables |= CHANGED
    assert site.run("swarm_archive_fetch", host="localhost", place=0)["archives"] == [ARCHIVE.name]
    assert site.update(*copies, check_mode=True).changes
    with monkeypatch.context() as read_only:
        read_only.setattr(
            shared_repository, "change_plain_password", Mock(side_effect=CopyFailed("add a key", "denied"))
        )
        kept = store()
    assert "denied" in kept["password_problem"] and not kept.get("failed")
    assert store()["changed"]
    assert (restic_opens(OLD), restic_opens(NEW)) == (False, True)
