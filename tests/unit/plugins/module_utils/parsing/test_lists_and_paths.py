# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists and paths as people type them."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path


@pytest.mark.parametrize("names", [False, True])
@pytest.mark.parametrize(
    "given",
    [
        "m1,m3",
        "m1, m3",
        " m1 ,m3, ",
        "'m1, m3'",
        "'m1', 'm3'",
        "[m1, m3]",
        '["m1", "m3"]',
        "['m1', 'm3']",
        "\ufeffm1\r\nm3\r\n",
        ["m1", " m3", ""],
    ],
)
def test_forms_of_a_list(given, names):
    assert parse_list(given, names=names) == ["m1", "m3"]


@pytest.mark.parametrize(
    ("given", "items"),
    [
        (None, []),
        ("", []),
        ("[]", []),
        ("/srv/my backups, ~/Bob's copies", ["/srv/my backups", "~/Bob's copies"]),
        (["/srv/a, b"], ["/srv/a, b"]),
        ("[ab]-[12]", ["[ab]-[12]"]),
        ("[fd00::1]:2377", ["[fd00::1]:2377"]),
        ({"directory": "/a"}, [{"directory": "/a"}]),
        ('[{"directory": "/a", "become": true}]', [{"directory": "/a", "become": True}]),
    ],
)
def test_items_survive(given, items):
    assert parse_list(given) == items


def test_blanks_separate_names():
    assert parse_list(["m1 m2", "m3, m4"], names=True) == ["m1", "m2", "m3", "m4"]


@pytest.mark.parametrize("given", ["~/my backups/a", "my backups/a", "./my backups//a/", " '~/my backups/a'\n"])
def test_forms_of_a_path(given, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    assert parse_path(given) == f"{tmp_path}/my backups/a"


def test_a_path_of_a_managed_host_is_not_resolved_here():
    assert parse_path("~/backups/ ", remote=True) == "~/backups"
    with pytest.raises(Refused, match="it is relative"):
        parse_path("backups", remote=True)


def test_the_home_of_an_unknown_user_is_refused():
    with pytest.raises(Refused, match="no home directory ~no-such-user"):
        parse_path("~no-such-user/a")


@pytest.mark.parametrize("given", ["s3:host/keys.yml", "https://me:hush@store/a", "store:/srv/a", "me@store:a"])
@pytest.mark.parametrize("remote", [False, True])
def test_an_address_is_no_path(given, remote):
    with pytest.raises(Refused, match="looks like an address") as caught:
        parse_path(given, remote=remote)
    assert "hush" not in str(caught.value)


def test_a_relative_path_may_contain_a_time(monkeypatch):
    monkeypatch.chdir("/")
    assert parse_path("2026-01-31T02:00/history.json") == "/2026-01-31T02:00/history.json"
