# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedy of list_backups."""

from __future__ import annotations

from cases import RED

from remedies.listing import remedy
from remedies.node_states import succeeds
from remedies.user import User


@remedy("plugin_utils/plans/list_backups.py", "If those places are lost")
def a_manager_is_lost(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1", "m2", "m3"])
    succeeds(user.run("backup", backup_method="hot"))
    succeeds(user.run("list_backups"))
    user.world.add_host("m4")
    user.world.hosts["m4"]["unreachable"] = "it is off"
    attempt = user.run("list_backups")
    assert attempt.failed and "1 archive" in attempt.output
    assert "1 archive" in succeeds(user.add_options(attempt, attempt.after(words))).output
