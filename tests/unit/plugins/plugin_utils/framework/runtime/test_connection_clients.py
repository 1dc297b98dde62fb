# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An interrupted command ends the process of Ansible's real connection plugins, and no other child process."""

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

import pytest
from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import connection_loader

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import ansible_internals


@pytest.fixture
def hanging_program(tmp_path):
    """A program that records its process ID beside itself, and never answers."""
    program = tmp_path / "program"
    program.write_text('#!/bin/sh\necho $$ > "$0.new" && mv "$0.new" "$0.pid"\nexec sleep 60\n')
    program.chmod(0o700)
    return program


def is_running(pid):
    try:
        state = Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0]
    except (FileNotFoundError, ProcessLookupError):
        return False
    return state != "Z"


@pytest.mark.parametrize("transport", ["ssh", "local"])
def test_an_interruption_ends_only_the_client(transport, hanging_program):
    context = PlayContext()
    context.remote_addr = "127.0.0.1"
    connection = connection_loader.get(transport, context, os.devnull)
    connection.set_options(var_options={"ansible_ssh_executable": str(hanging_program), "ansible_ssh_args": ""})
    pid_file = hanging_program.with_suffix(".pid")

    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other_child:
        with (
            pytest.raises(ansible_internals.ConnectionInterrupted),
            ansible_internals.interrupted_when(pid_file.exists),
        ):
            connection.exec_command(f"exec {hanging_program}", sudoable=False)
        assert other_child.communicate(b"alive")[0] == b"alive"

    pid = int(pid_file.read_text())
    deadline = time.monotonic() + 30
    while is_running(pid) and time.monotonic() < deadline:
        time.sleep(0.01)
    assert not is_running(pid)
