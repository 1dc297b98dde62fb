# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each item of a delegated loop reaches its own host, whatever the connection of the item before it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.thorough

#: Runs the command on this machine, as a host whose name is in the environment.
SSH = """#!/bin/sh
for argument; do case $argument in far) export REACHED=far;; esac; done
exec sh -c "$argument"
"""
#: Records the host on which each module runs.
PYTHON = f"""#!/bin/sh
echo "${{REACHED:-controller}}" >>"$(dirname "$0")/reached"
exec {sys.executable} "$@"
"""


@pytest.mark.parametrize(
    ("of_play", "of_task", "of_far"),
    [
        ({}, {}, "far"),
        ({"connection": "local"}, {}, "controller"),
        ({}, {"connection": "local"}, "controller"),
        ({"connection": "local"}, {"connection": "{{ 'ssh' }}"}, "far"),
        ({"roles": ["local_default"]}, {}, "controller"),
    ],
    ids=str,
)
def test_a_host_after_the_controller_is_reached_as_it_was_before(tmp_path, collections_path, of_play, of_task, of_far):
    for name, script in {"ssh": SSH, "python": PYTHON}.items():
        (tmp_path / name).write_text(script)
        (tmp_path / name).chmod(0o755)
    (tmp_path / "roles/local_default/defaults").mkdir(parents=True)
    (tmp_path / "roles/local_default/defaults/main.yml").write_text("ansible_connection: local\n")
    (tmp_path / "inventory").write_text("near ansible_connection=local\nfar\n")
    task = {
        "quorate.swarm.swarm_backup_info": {"directory": str(tmp_path / "roles")},
        "loop": ["far", "near", "far"],
        "delegate_to": "{{ item }}",
        **of_task,
    }
    variables = {
        "ansible_python_interpreter": str(tmp_path / "python"),
        "ansible_ssh_executable": str(tmp_path / "ssh"),
        "ansible_pipelining": True,
    }
    play = {"hosts": "near", "gather_facts": False, "vars": variables, "tasks": [task], **of_play}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    run = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", "play.yml"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": collections_path, "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0, run.stdout + run.stderr
    assert (tmp_path / "reached").read_text().split() == [of_far, "controller", of_far]
