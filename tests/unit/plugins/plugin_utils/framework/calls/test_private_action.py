# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import subprocess
import time
from types import SimpleNamespace
from unittest import mock

import pytest
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls import private_action
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.private_action import (
    PrivateAction,
    expiry_command,
    forbids_pipelining,
)


def listing(defaults="", of_commands="", tags="NOPASSWD:"):
    """What sudo -l prints on a terminal."""
    paragraphs = [
        f"Matching Defaults entries for ops on w1:\n    env_reset, mail_badpass,\n    use_pty{defaults}",
        f"Runas and Command-specific defaults for ops:\n    Defaults!/usr/bin/sudoreplay {of_commands}",
        f"User ops may run the following commands on w1:\n    (ALL) {tags} ALL\n",
    ]
    return "\n\n".join(paragraphs).replace("\n", "\r\n")


@pytest.mark.parametrize(
    ("printed", "is_forbidden"),
    [
        ("", False),
        (listing(), False),
        (listing(", requiretty"), True),
        (listing(", requiretty, !requiretty"), False),
        (listing(", log_input", of_commands="!log_input"), True),
        (listing(", log_input, !log_input, log_output"), False),
        (listing(tags="LOG_INPUT: NOPASSWD:"), True),
        (listing(tags="NOLOG_INPUT: NOPASSWD:"), False),
    ],
)
def test_the_rules_of_sudo(printed, is_forbidden):
    assert forbids_pipelining(printed) == is_forbidden


class Action(PrivateAction):
    """Runs on a host that answers with some rules of sudo, and with a status for a piped line."""

    def __init__(self, method, rules, pipe_status, is_configured):
        self.options = {"pipelining": is_configured}
        self.commands = []
        self._answers = (rules, pipe_status)
        self._task = SimpleNamespace(delegate_to=None)
        self._connection = SimpleNamespace(
            transport="ssh",
            has_pipelining=True,
            has_option=self.options.__contains__,
            get_option=self.options.get,
            set_option=self.options.__setitem__,
            become=method and SimpleNamespace(name=method, get_option=lambda name: "root"),
        )

    def run(self, tmp=None, task_vars=None):
        with mock.patch.object(ActionBase, "_execute_module", lambda action, **more: dict(action.options)):
            return self._execute_module(task_vars={"inventory_hostname": "w1"})["pipelining"]

    def _get_remote_user(self):
        return "ops"

    def _low_level_execute_command(self, cmd, in_data=None, **more):
        self.commands.append(cmd)
        rules, pipe_status = self._answers
        return {"rc": pipe_status if in_data else int(rules is None), "stdout": rules}


@pytest.mark.parametrize(
    ("method", "rules", "pipe_status", "is_configured", "is_pipelined"),
    [
        (None, "", 0, False, True),
        (None, "", 1, False, False),
        (None, "", 1, True, True),
        ("sudo", listing(), 0, False, True),
        ("sudo", listing(", requiretty"), 0, False, False),
        ("sudo", listing(", log_input"), 0, True, False),
        ("sudo", None, 0, False, False),
        ("sudo", None, 0, True, True),
        ("doas", "", 0, False, False),
    ],
)
def test_a_host_is_asked_once(tmp_path, monkeypatch, method, rules, pipe_status, is_configured, is_pipelined):
    monkeypatch.setattr(private_action, "create_temporary_directory", lambda name: str(tmp_path))
    first, second = (Action(method, rules, pipe_status, is_configured) for dummy in range(2))
    assert first.run() == second.run() == is_pipelined
    assert not second.commands
    assert first.options["pipelining"] == is_configured


def test_the_host_deletes_a_module_that_never_started_and_later_the_directory(tmp_path):
    directory = tmp_path / "ansible tmp"
    directory.mkdir()
    stale, fresh = (directory / f"AnsiballZ_swarm_{name}.py" for name in ("unlock", "info"))
    stale.touch()
    fresh.touch()
    os.utime(stale, (0, time.time() - 180))
    subprocess.run(["sh", "-c", expiry_command(str(directory), lifetime=2)], check=True, timeout=30)
    seen = set()
    deadline = time.monotonic() + 30
    while directory.exists() and time.monotonic() < deadline:
        seen.add((stale.exists(), fresh.exists()))
        time.sleep(0.02)
    assert (False, True) in seen
    assert not directory.exists()
