# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible forks each task from its main process, so a planner that this process has loaded is compiled only once."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

CALLBACK = """
import sys
from ansible.plugins.callback import CallbackBase

class CallbackModule(CallbackBase):
    def v2_playbook_on_stats(self, stats):
        print("loaded:", *(name.split(".")[-2] for name in sys.modules if ".operations." in name and name.endswith(".planner")))
"""
ROLE = "quorate.swarm.remove_points"


@pytest.mark.parametrize("use", [{"roles": [ROLE]}, {"tasks": [{"include_role": {"name": ROLE}}]}], ids=str)
def test_a_role_in_a_foreign_play_loads_its_planner_in_the_main_process(tmp_path, collections_path, use):
    """The role has no repository, so it ends at its first plan."""
    (tmp_path / "callback_plugins").mkdir()
    (tmp_path / "callback_plugins/loaded.py").write_text(CALLBACK)
    (tmp_path / "inventory").write_text("[swarm_managers]\nm1 ansible_connection=local\n")
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, **use}]))
    run = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", "play.yml"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": collections_path, "LC_ALL": "C.UTF-8"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert "swarm_data_repository" in run.stdout
    assert "loaded: remove_points\n" in run.stdout
