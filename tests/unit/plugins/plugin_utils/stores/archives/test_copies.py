# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import re
import time
from pathlib import Path
from typing import Any

import pytest
from ansible import constants as C

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.temporary_directories import (
    create_temporary_directory,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives import copies as module
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.tests.unit.hosts import play

RECIPIENT = "age1" + "q" * 58
RESTIC = {"repository": "/srv/restic", "password": "not for everybody"}
STORE = {"host": "store", "directory": "/srv/a"}


def plan(*copies: Any) -> list[dict[str, Any]]:
    return encode(module.copy_plan(play({"m1": {}, "store": {}}, swarm_copies=list(copies))))


def test_a_copy_to_a_host() -> None:
    assert plan("/b", {**STORE, "keep_daily": "7", "recipients": RECIPIENT})[1] == {
        "place": 1,
        "host": "store",
        "recipients": [RECIPIENT],
        "target": "/srv/a on store",
        "is_encrypted_by_controller": False,
    }


@pytest.mark.parametrize(
    ("copy", "target", "host"),
    [
        ("~/a", "~/a on the controller", "localhost"),
        ("./a/", f"{Path.cwd()}/a on the controller", "localhost"),
        ({"host": "localhost", "directory": "/a"}, "/a on the controller", "localhost"),
        (RESTIC, "restic repository /srv/restic", ""),
        ({"repository": "/srv/restic"}, "restic repository /srv/restic on the controller", "localhost"),
        ({**RESTIC, "host": "localhost"}, "restic repository /srv/restic on the controller", "localhost"),
        ({**RESTIC, "repository": "sftp:me@store:/a"}, "restic repository sftp:me@store:/a", ""),
        ({**RESTIC, "repository": "", "repository_file": "/etc/r"}, "restic repository of /etc/r", ""),
        (
            {"host": "store", "environment": {"RESTIC_REPOSITORY": "s3:x", "RESTIC_PASSWORD_FILE": "/p"}},
            "restic repository of the environment on store",
            "store",
        ),
    ],
)
def test_places_in_words(copy: Any, target: str, host: str) -> None:
    (entry,) = plan(copy)
    assert (entry["target"], entry["host"]) == (target, host)


def test_no_secret_is_in_the_plan() -> None:
    secret = {**RESTIC, "environment": {"AWS_SECRET_ACCESS_KEY": "hush"}}
    assert "not for everybody" not in repr(plan(secret)) and "hush" not in repr(plan(secret))


def test_options_of_a_place() -> None:
    assert module.place_options("/b") == {
        "directory": "/b",
        "keep_last": 14,
        "keep_daily": 14,
        "keep_weekly": 8,
        "keep_monthly": 12,
    }
    given = {**RESTIC, "host": "store", "keep_last": None, "environment": {"GOGC": 20}}
    assert module.place_options(given) == {**RESTIC, "environment": ["GOGC=20"]}


@pytest.mark.parametrize(
    ("copies", "words"),
    [
        ([3], "destination 1: it is neither a path nor a dictionary"),
        ([{**STORE, "become": "root"}], "become is 'root'"),
        (["/a", {**STORE, "directory": "b"}], "destination 2: its directory is 'b'"),
        ([{"directory": "/a"}], "no host is named"),
        ([{**STORE, "host": "gone"}], "no host gone in the inventory"),
        ([{**STORE, "keep": 3}], "a directory has no keep"),
        ([{**STORE, "keep_last": "all"}], "keep_last is 'all'"),
        ([{**STORE, "keep_last": -1}], "keep_last is -1"),
        ([STORE] * 2, "/srv/a on store is named twice"),
        ([{**RESTIC, "recipients": [RECIPIENT]}], "a restic repository has no recipients"),
        ([{**RESTIC, "password": "", "host": "store"}], "swarm_backup_password stays on the controller"),
        ([{"password": "hush"}], "its repository is not set"),
        ([{**RESTIC, "encrypt": False}], "a restic repository has no encrypt"),
        ([{**STORE, "encrypt": "never"}], "encrypt is 'never'"),
        ([{**STORE, "encrypt": "no", "recipients": [RECIPIENT]}], "it has recipients, but encrypt is false"),
        ([{**RESTIC, "password_file": "/p"}], "in more than one way: password, password_file"),
        ([{**RESTIC, "environment": {"RESTIC_REPOSITORY": "/b"}}], "more than one way: repository, RESTIC_REPOSITORY"),
        ([{**RESTIC, "repository": "rest:https://me:hush@store/a"}], "contains a password.*repository_file"),
        ([{**STORE, "recipients": ["AGE-SECRET-KEY-1HUSH"]}], "recipient 1 is not a public"),
    ],
)
def test_what_makes_no_sense_is_refused(copies: Any, words: str) -> None:
    with pytest.raises(Refused) as caught:
        plan(*copies)
    assert re.search(words, str(caught.value))
    assert "hush" not in str(caught.value).lower()


ADDRESSES = [
    "s3:http://127.0.0.1:9/bucket",
    "S3:host/bucket",
    " 's3:host/bucket'\r\n",
    '"s3:host/bucket',
    "\u201cs3:host/bucket\u201d",
    "\ufeffb2:bucket",
    "s3://bucket/swarm",
    "sftp:me@store:/srv",
    "rest:https://me:hush@store/",
    "https://me:hush@store/",
    "store:/srv",
    "store:backups",
    "store: /srv",
    "me@store:",
    "[fd00::1]:/srv",
    "\\\\store\\backups",
    "C:\\backups",
    "{host: store",
    "directory=/srv/a",
    "\u201c/srv/a\u201d",
    "false",
    "None",
]


@pytest.mark.parametrize("typed", ADDRESSES)
def test_no_variable_takes_an_address_for_a_directory(typed: str) -> None:
    for entry in (typed, {"host": "localhost", "directory": typed}, {**STORE, "directory": typed}):
        for read in (plan, module.place_options, module.source_options):
            with pytest.raises(Refused) as caught:
                read(entry)
            assert "hush" not in str(caught.value)
    for entry in (typed, {"directory": typed}):
        with pytest.raises(Refused):
            Repository.parse(entry)


@pytest.mark.parametrize("typed", ["s3:host/bucket", "store:/srv", "store:backups"])
def test_an_address_is_not_taken_for_a_directory(typed: str) -> None:
    settings = Settings({"swarm_copies": typed}, lambda value: value, ("backup",), warn=print)
    with pytest.raises(Refused, match="address"):
        plan(*settings.get("swarm_copies"))


@pytest.mark.parametrize(
    ("typed", "directory"),
    [("./s3:old", f"{Path.cwd()}/s3:old"), ("/srv/02:00", "/srv/02:00"), (' "/srv/a b"\r\n', "/srv/a b")],
)
def test_a_path_may_contain_colons_and_blanks(typed: str, directory: str) -> None:
    assert module.place_options(typed)["directory"] == Repository.parse(typed).location == directory


@pytest.mark.parametrize("typed", ["s3:Host/Bucket", "S3:Host/Bucket", " 's3:Host/Bucket'\r\n"])
def test_every_variable_reads_a_repository_alike(typed: str) -> None:
    entry = {**RESTIC, "repository": typed}
    assert module.place_options(entry)["repository"] == "s3:Host/Bucket"
    assert module.source_options(json.dumps(entry))["repository"] == "s3:Host/Bucket"
    assert Repository.parse(entry).location == "s3:Host/Bucket"


@pytest.mark.parametrize(
    "wrong",
    [
        {"repository": "s3.example.org/bucket"},
        {"repository": "store:/srv"},
        {"repository": "local:backups"},
        {"repository": "~/restic"},
        {"repository": None, "environment": {"RESTIC_REPOSITORY": "https://me:hush@store/"}},
        {"environment": ["AWS_SECRET_ACCESS_KEY=hush"]},
        {"timeout": "1h"},
        {"timeout": 0},
        {"initialize": "perhaps"},
    ],
)
def test_every_variable_refuses_the_same_repositories(wrong: dict[str, Any]) -> None:
    for read in (plan, module.source_options, Repository.parse):
        with pytest.raises(Refused) as caught:
            read({"repository": "s3:host/bucket", "password": "hush", **wrong})
        assert "hush" not in str(caught.value)


def test_a_source_may_inherit_its_password_and_ignores_the_other_keys_of_a_copy() -> None:
    assert module.source_options({"repository": "/srv/r", "to": "restic", "keep_last": 3}) == {"repository": "/srv/r"}


def test_what_a_killed_run_has_left_on_the_controller_is_removed_a_day_later(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    old, new = (tmp_path / f"ansible-local-{number}" for number in (1, 2))
    new.mkdir()
    left = [old / "quorate-swarm-x", old / "quorate-swarm-y", old / "of-somebody-else"]
    for folder in left:
        folder.mkdir(parents=True)
    for folder in left[1:]:
        os.utime(folder, (time.time() - 90_000,) * 2)
    monkeypatch.setattr(C, "DEFAULT_LOCAL_TMP", str(new))
    assert Path(create_temporary_directory()).parent == new
    assert sorted(old.iterdir()) == [left[2], left[0]]


@pytest.mark.parametrize(
    ("host", "given", "become"), [("store", "no", False), ("store", True, True), ("localhost", True, False)]
)
def test_become_is_for_the_task_and_timeout_for_the_module(host, given, become):
    copy = {**RESTIC, "host": host, "become": given, "timeout": 5}
    assert plan(copy)[0]["become"] is become
    assert module.place_options(copy) == {**RESTIC, "timeout": 5}
