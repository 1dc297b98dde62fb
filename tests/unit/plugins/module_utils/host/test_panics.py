# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The journal of a manager whose disk was rolled back. The lines are those of engine 28.5."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.host import journal

MESSAGE = "tocommit(62) is out of range [lastIndex(32)]. Was the raft log corrupted, truncated, or lost?"
CRASH = f"""\
time="2026-12-26T18:29:50.002628948Z" level=panic msg="{MESSAGE}" module=raft node.id=v8z3pr7c4aijt7kkmc2i2wmpw
panic: (*logrus.Entry) 0x1f55bb0d4f50
goroutine 385 [running]:
"""


def test_the_logged_panic_is_quoted_and_not_its_pointer() -> None:
    def run(argv: list[str]) -> tuple[int, str, str]:
        return 0, "_SYSTEMD_INVOCATION_ID=0a1b\n" if "--output=export" in argv else CRASH, ""

    assert journal.last_failure(run, "docker.service") == MESSAGE
