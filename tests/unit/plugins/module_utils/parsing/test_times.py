# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times as people, Docker, systemd and this collection write them."""

from __future__ import annotations

import contextlib
import random

import pytest
import yaml

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.times import parse_time

NOW = 1798207387  # date -u -d '2026-12-25 14:03:07' +%s
FORMS = {
    "2026-12-25T14:03:00Z": [
        "2026-12-25 14:03Z",
        "2026-12-25 14:03 UTC",
        "2026-12-25 14:03 utc",
        "2026-12-25 14:03 GMT",
        "'2026-12-25  14:03Z'\n",
    ],
    "2026-12-25T14:03:07Z": [
        "2026-12-25T14:03:07Z",
        "2026-12-25t14:03:07z",
        "2026-12-25T14:03:07.123456789Z",
        "2026-12-25 14:03:07.123456789 +0000 UTC",
        "Fri 2026-12-25 14:03:07 UTC",
        "Fri Dec 25 14:03:07 UTC 2026",
        "Fri Dec 25 02:03:07 PM UTC 2026",
        "Fri, 25 Dec 2026 14:03:07 +0000",
        "20261225T140307Z",
        "2026-12-25 08:33:07-0530",
        "2026-12-25 22:03:07 +0800 CST",
        "1798207387",
        "@1798207387",
        "now",
        yaml.safe_load("2026-12-25T15:03:07+01:00"),
    ],
    "2026-12-25T13:03:00Z": ["2026-12-25 14:03 CET", "2026-12-25 14:03 +0100", "2026-12-25 14:03 +01"],
    "2026-12-25T13:03:07Z": ["2026-12-25T14:03:07+0100", "2026-12-25T14:03:07.123456789+01:00"],
    "2026-12-25T03:03:00Z": ["2026-12-25 4:03 +01:00"],
    "2026-12-25T12:03:07Z": ["2h", " 2 h ", "2H", "2h ago", "2 hours ago", "-2h"],
    "2026-12-25T12:33:07Z": ["1h30m", "90m", "1.5h", "1h 30min ago"],
    "2026-12-25T14:02:37Z": ["30s"],
    "2026-12-18T14:03:07Z": ["1w", "7 d"],
}


@pytest.mark.parametrize(("given", "meant"), [(given, meant) for meant, forms in FORMS.items() for given in forms])
def test_unambiguous_forms(given, meant):
    assert parse_time(given, NOW) == meant


@pytest.mark.parametrize(
    ("given", "cause"),
    [
        ("2026-12-25 14:03", "has no time zone"),
        ("2026-12-25 14:03:07", "has no time zone"),
        ("2026-12-25", "no time of day.*inner quotes"),
        ("Fri", "inner quotes"),
        ("2", "no unit"),
        ("Dec 25 14:03:07", "no year and no time zone"),
        ("14:03 UTC", "no date"),
        ("yesterday", "names a day"),
        ("2026-25-12 14:03Z", "month must be in 1..12"),
        ("2026-02-30 02:03 UTC", "day .*range"),
        ("2026-12-25 14:03 +25:00", "no time zone has the offset"),
        ("2026-12-25 14:03 IST", "IST is ambiguous"),
        ("2M", "minutes or months"),
        ("2 months ago", "unit 'months'"),
        ("999999w", "before 1970"),
        ("", "format is unknown"),
    ],
)
def test_other_forms_are_refused_with_the_cause(given, cause):
    with pytest.raises(Refused, match=cause):
        parse_time(given, NOW)


def test_a_typing_error_gives_a_time_or_our_own_error():
    dice, forms = random.Random(1), [str(form) for forms in FORMS.values() for form in forms]
    for dummy in range(3000):
        letters = list(dice.choice(forms))
        letters[dice.randrange(len(letters))] = dice.choice(["", *"0129:+-. TZa"])
        with contextlib.suppress(Refused):
            parsed = parse_time("".join(letters), NOW)
            assert parse_time(parsed) == parsed
