# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the recovery points that a busy queue costs. docs/backups/retention.md has the figures."""

from __future__ import annotations

import datetime

from years.shortcuts import quick_backups
from years.site import MB, Data, Service, Site

KEEP_LAST = 14


def extra_points(seed, staging, *, hours, days=365):
    """Return the number of points beyond the rules after each backup.

    Between two backups, the queue either halves or grows by 1 to 100 MB, with equal chances.
    """
    site = Site(seed)
    queue = Data("queue", "w1", 100 * MB, 1)
    site.rules = {"keep_last": KEEP_LAST}
    site.data = [queue]
    site.services = [Service("broker", "pause", [queue])]
    counts = []
    with quick_backups(site, staging) as backups:
        for dummy in range(days * 24 // hours):
            site.now += datetime.timedelta(hours=hours)
            queue.fill(site.chance.choice([queue.size // 2, queue.size + site.chance.randint(MB, 100 * MB)]), 1)
            backups.back_up_site()
            counts.append(max(len(backups.point_ids()) - KEEP_LAST, 0))
    return counts
