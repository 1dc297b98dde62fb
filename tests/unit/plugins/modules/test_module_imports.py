# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host compiles every imported file for every call, so a module loads only what it uses."""

from __future__ import annotations

import subprocess
import sys

PLUGINS = "ansible_collections.quorate.swarm.plugins"


def test_modules_that_read_no_state_directory_do_not_load_its_readers():
    names = ("archive_copy", "archive_fetch", "data_backup", "data_restore", "hold", "node", "storage_info")
    program = f"import sys, {', '.join(f'{PLUGINS}.modules.swarm_{name}' for name in names)}; print(*sys.modules)"
    loaded = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True).stdout.split()
    assert f"{PLUGINS}.module_utils.engine.client" in loaded
    assert not {f"{PLUGINS}.module_utils.{name}" for name in ("raft.store", "state.certificates")} & set(loaded)
