# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.redaction import redacted


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        (
            "mount //nas/a, data: username=u,password=s3cr3t,vers=3",
            "mount //nas/a, data: username=u,password=********,vers=3",
        ),
        ("Get https://user:p@ss@registry/v2/: EOF", "Get https://********@registry/v2/: EOF"),
        ("bad token SWMTKN-1-abc-def here", "bad token SWMTKN-******** here"),
        ("invalid environment variable: =a b", "invalid environment variable: ********"),
        ('exec: "long-secret": not found on 1 node', 'exec: "********": not found on 1 node'),
        ("two\n\tlines", "two lines"),
    ],
)
def test_credentials_are_masked(message: str, expected: str) -> None:
    assert redacted(message, ["long-secret", "node", ""]) == expected


def test_an_error_keeps_its_length_and_its_blanks() -> None:
    message = "failed to create task: " * 40 + 'stat "/srv/two  blanks": no such file or directory'
    assert redacted(message) == message
