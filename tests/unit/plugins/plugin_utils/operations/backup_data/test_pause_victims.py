# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks that fail during a pause."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_backup import PauseSpan
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.pause_victims import pause_victims


def task(name, state, time="00:00"):
    return Task.from_api(
        {"ID": name, "ServiceID": name, "Slot": 1, "Status": {"State": state, "Timestamp": f"1970-01-01T00:{time}Z"}}
    )


def test_only_a_running_task_that_failed_around_the_pause_is_named():
    times = {"earlier": "00:30", "client": "01:40", "stopping": "02:10", "later": "05:00", "broken": "01:40"}
    before = [task(name, "ready" if name == "broken" else "running") for name in times]
    after = [task(name, "failed", time) for name, time in times.items()]
    lines = pause_victims([PauseSpan(["db.1.abc"], ended=120, seconds=60)], before, after, {})
    assert [line.split()[1] for line in lines] == ["client.1", "stopping.1"]
