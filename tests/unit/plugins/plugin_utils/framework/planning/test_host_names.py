# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning import host_names

MANAGERS = ["m1", "m2", "m3", "a1"]
GROUPS = {"all": [*MANAGERS, "w1"], "east": ["m1", "m2"], "machines": ["w1"], "empty": []}


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("M1", "m1"),
        ("10.0.0.1:2377", "10.0.0.1"),
        ("[fd00::1]:2377", "fd00::1"),
        ("DB", "DB"),
        ("Db", "Db"),
        ("m9", "m9"),
    ],
)
def test_spelling(typed, expected):
    assert host_names.matching([typed], {"m1", "10.0.0.1", "fd00::1", "db", "DB"}) == [expected]


@pytest.mark.parametrize(
    ("pattern", "expected"),
    [
        ("m3:M1", "m3 m1"),
        ("m*", "m1 m2 m3"),
        ("east", "m1 m2"),
        ("m*:!east", "m3"),
        ("m*:!M2", "m1 m3"),
        ("m2:m3:&east", "m2"),
        ("east[1]", "m2"),
        ("~m[13]", "m1 m3"),
        ("m1:22", "m1"),
        ("all:!m1", "m2 m3 a1 w1"),
    ],
)
def test_patterns_are_those_of_a_play(pattern, expected):
    assert host_names.expand([pattern], MANAGERS, GROUPS) == expected.split()


@pytest.mark.parametrize("unknown", ["x", "x*", "w1", "empty"])
@pytest.mark.usefixtures("default_host_matching")
def test_what_matches_no_host_stays_as_typed(unknown):
    assert host_names.expand(["m1", unknown], MANAGERS, GROUPS) == ["m1", unknown]


@pytest.mark.parametrize(("patterns", "expected"), [(["a*"], ["a1"]), (["!m1"], []), ([], [])])
def test_a_group_is_selected_only_by_its_full_name(patterns, expected):
    assert host_names.expand(patterns, MANAGERS, GROUPS) == expected
