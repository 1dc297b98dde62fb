# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines are those of engines 20.10 and 28.5."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host import journal

STARTING = 'time="2026-12-25T21:40:24.2Z" level=info msg="Starting up"\n'
NOISE = 'time="2026-12-25T21:40:24.2Z" level=error msg="error reading the kernel parameter" error="no such file"\n'
FATAL = (
    'time="2026-12-25T21:40:24.3Z" level=fatal msg="Error starting cluster component" '
    'error="unexpected end of JSON input"\n'
)


@pytest.mark.parametrize(
    ("last_run", "expected"),
    [
        (STARTING + NOISE + FATAL, "Error starting cluster component: unexpected end of JSON input"),
        (STARTING + "panic: invalid freelist page\n" + "\tdb.go:1\n" * 50, "panic: invalid freelist page"),
        (STARTING + "failed to start cluster component: EOF\n", "failed to start cluster component: EOF"),
        ('{"error":"a \\"b\\"","level":"fatal","msg":"Error starting"}\n', 'Error starting: a "b"'),
        (STARTING + NOISE, ""),
        ("", ""),
    ],
)
def test_only_the_last_run_says_why_the_engine_is_down(last_run: str, expected: str) -> None:
    def run(argv: list[str]) -> tuple[int, str, str]:
        if "--output=export" in argv:
            return 0, "PRIORITY=6\n_SYSTEMD_INVOCATION_ID=0a1b\nMESSAGE=x\n", ""
        return 0, ("" if "_SYSTEMD_INVOCATION_ID=0a1b" in argv else "panic: of an earlier run\n") + last_run, ""

    assert journal.last_failure(run, "docker.service") == expected


def test_a_journal_that_cannot_be_read_says_nothing() -> None:
    assert journal.last_failure(lambda argv: (1, "", "No journal files were opened"), "docker.service") == ""
