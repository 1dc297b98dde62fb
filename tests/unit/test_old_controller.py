# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On an older controller, ansible-playbook ends before any task, with one message that says what to install."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

#: ansible-playbook, which claims other versions once its own checks have passed.
PLAYBOOK = """
import sys
import ansible.release
from ansible.cli import playbook
{pretence}
playbook.main(["ansible-playbook", *sys.argv[1:]])
"""
OLD_CORE = "ansible.release.__version__ = '2.21.5'"
OLD_PYTHON = "sys.version_info = (3, 14, 8, 'final', 0)"
NEEDS = "needs ansible-core 2.22 or newer on Python 3.15 or newer"


@pytest.fixture
def play(tmp_path):
    def run(pretence, *arguments, **variables):
        environment = {"ANSIBLE_COLLECTIONS_PATH": os.environ["PYTHONPATH"], "ANSIBLE_HOME": str(tmp_path), **variables}
        command = [sys.executable, "-c", PLAYBOOK.format(pretence=pretence), "-i", "localhost,", *arguments]
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.run(command, env={**os.environ, **environment}, text=True, check=False, **streams)

    return run


@pytest.mark.parametrize(
    ("pretence", "callback"), [(OLD_CORE, "default"), (OLD_PYTHON, "default"), (OLD_CORE, "quorate.swarm.summary")]
)
def test_a_playbook_ends_before_its_play(play, pretence, callback):
    run = play(pretence, "quorate.swarm.health", "--check", ANSIBLE_STDOUT_CALLBACK=callback)
    assert (run.returncode, run.stdout.count(NEEDS)) == (1, 1), run.stdout
    manual = (Path(__file__).parents[2] / "docs/start/requirements.md").read_text()
    (installation,) = (line for line in manual.splitlines() if line.startswith("~/ansible/bin/pip install"))
    assert installation in run.stdout and "PLAY" not in run.stdout


@pytest.mark.parametrize(
    ("pretence", "status"), [(OLD_CORE, 2), ("", 0), ("ansible.release.__version__ = '2.23.0rc1'", 0)]
)
def test_a_filter_fails_its_task_only_on_an_older_one(play, tmp_path, pretence, status):
    tasks = [{"debug": {"msg": "{{ 3 | quorate.swarm.majority }}"}}]
    (tmp_path / "own.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    run = play(pretence, str(tmp_path / "own.yml"))
    assert (run.returncode, NEEDS in run.stdout) == (status, bool(status)), run.stdout
