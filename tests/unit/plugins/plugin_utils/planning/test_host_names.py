# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.planning import host_names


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
    [("m3:M1", "m3 m1"), ("m*", "m1 m2 m3"), ("east", "m1 m2"), ("m*:!east", "m3"), ("m2:m3:&east", "m2"), ("x", "x")],
)
def test_patterns(pattern, expected):
    assert host_names.expand([pattern], ["m1", "m2", "m3"], {"east": ["m1", "m2"]}) == expected.split()
