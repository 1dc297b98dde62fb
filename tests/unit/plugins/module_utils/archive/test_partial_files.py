# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which partial files retention removes from a manager's backup directory."""

from __future__ import annotations

import fcntl
import os
from types import SimpleNamespace

from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups.pruning import prune

PREFIX = f"swarm_{'c' * 12}_m1"


def test_the_lock_of_a_partial_file_decides_and_not_its_age(tmp_path):
    slow, killed = (tmp_path / f".{PREFIX}_2026010{day}T000000Z.tar.gz.partial" for day in (1, 2))
    killed.touch()
    with slow.open("wb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        os.utime(slow, (0, 0))
        prune(SimpleNamespace(path=tmp_path / f"{PREFIX}_20260103T000000Z.tar.gz", manifest={}), {"keep_last": 1})
    assert list(tmp_path.iterdir()) == [slow]
