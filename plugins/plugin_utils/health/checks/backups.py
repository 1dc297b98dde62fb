# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the backup archives."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.archives import (
    created_at,
    future_archives,
    newest_archive,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.context import Context
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.finding import Finding, Findings


def check_archives(context: Context) -> Findings:
    limit, now = context.options.backup_hours, context.play.now
    if not limit:
        return
    newest, future = newest_archive(context.archives, now), future_archives(context.archives, now)
    if future:
        what = f"{len(future)} archive(s), such as {future[0].path}, are dated in the future: a clock was ahead"
        remedy = "Correct the clocks, run quorate.swarm.backup, and delete these archives: retention will not"
        yield Finding("backup_from_future", "warning", what, remedy=remedy)
    if newest:
        age = (now - moment(created_at(newest))) / 3600
        if age > limit:
            what = f"the newest valid archive is {age:.1f} hours old ({newest.path}); the limit is {limit:g} hours"
            remedy = "Run quorate.swarm.backup, and find out why it has not run since"
            yield Finding("backup_old", "warning", what, remedy=remedy)
    elif not future:
        invalid = sum(not archive.good for archive in context.archives)
        what = "the swarm has no valid archive" + (f" ({invalid} invalid)" if invalid else "")
        yield Finding("backup_missing", "error", what, remedy="Run quorate.swarm.backup")
