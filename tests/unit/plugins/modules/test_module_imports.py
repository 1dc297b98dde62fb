# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every imported file is compiled anew: on a host for each call, on the controller for each run."""

from __future__ import annotations

import subprocess
import sys

PLUGINS = "ansible_collections.quorate.swarm.plugins"


def loaded_by(*names):
    program = f"import sys, {', '.join(f'{PLUGINS}.{name}' for name in names)}; print(*sys.modules)"
    loaded = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True).stdout.split()
    return {name.replace(f"{PLUGINS}.", "") for name in loaded}


def test_modules_that_read_no_state_directory_do_not_load_its_readers():
    names = ("archive_copy", "archive_fetch", "data_backup", "data_restore", "data_services", "hold", "node")
    loaded = loaded_by(*(f"modules.swarm_{name}" for name in names))
    assert "module_utils.engine.client" in loaded
    assert not {"module_utils.raft.store", "module_utils.state.certificates"} & loaded


def test_the_result_types_that_planners_read_load_neither_the_client_nor_the_raft_readers():
    loaded = loaded_by(*(f"module_utils.results.{name}" for name in ("info", "backup_info", "restore", "recover")))
    assert "module_utils.engine.model" in loaded
    assert not {"module_utils.engine.client", "module_utils.raft.store"} & loaded
