# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import re
import time
from pathlib import Path
from typing import Any

import pytest
from ansible import constants as C

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import copies as module
from ansible_collections.quorate.swarm.plugins.plugin_utils.staging import stage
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
    }


@pytest.mark.parametrize(
    ("copy", "target", "host"),
    [
        ("~/a", "~/a on the controller", "localhost"),
        ("./a/", f"{Path.cwd()}/a on the controller", "localhost"),
        ({"host": "localhost", "directory": "/a"}, "/a on the controller", "localhost"),
        (RESTIC, "restic repository /srv/restic", ""),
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
    assert module.place_options("/b") == {"directory": "/b", "keep_last": 14}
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
        ([{**RESTIC, "password": ""}], "its password is not set"),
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
    assert Path(stage()).parent == new
    assert sorted(old.iterdir()) == [left[2], left[0]]


@pytest.mark.parametrize(
    ("host", "given", "become"), [("store", "no", False), ("store", True, True), ("localhost", True, False)]
)
def test_become_is_for_the_task_and_timeout_for_the_module(host, given, become):
    copy = {**RESTIC, "host": host, "become": given, "timeout": 5}
    assert plan(copy)[0]["become"] is become
    assert module.place_options(copy) == {**RESTIC, "timeout": 5}
