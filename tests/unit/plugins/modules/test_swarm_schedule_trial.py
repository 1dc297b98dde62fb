# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial for cron, as the current user. Scenarios have systemd and other users."""

from __future__ import annotations

import os
import pwd

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host import scheduled_command
from ansible_collections.quorate.swarm.plugins.modules import swarm_schedule_trial


@pytest.fixture
def trial(run_module, tmp_path, monkeypatch):
    scripts = {
        "crontab": "echo 'TAB = \"a b\"'; echo '0 2 * * * X=1 job'",
        "program": 'echo "$PWD,$PATH,$PAM,$TAB,$OWN,$SSH_AUTH_SOCK,$*"',
    }
    for name, text in scripts.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "pam").write_text("PAM=yes\n# PAM=no\n")
    monkeypatch.setattr(scheduled_command, "PAM_FILES", [str(tmp_path / "pam")])
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    monkeypatch.setenv("SSH_AUTH_SOCK", str(tmp_path / "agent"))
    options = {"method": "cron", "user": pwd.getpwuid(os.getuid()).pw_name, "directory": str(tmp_path)}
    options.update(program="./program", inventory="/hosts", playbook="/own.yml", preflight=["probe"])
    return lambda **more: run_module(swarm_schedule_trial.main, **{**options, **more})


def test_the_program_gets_only_the_environment_of_cron_and_runs_no_scheduled_playbook(trial, tmp_path):
    result = trial(environment=["OWN=$HOME"], arguments=["/second.yml", "-e", "~"])
    start = f"{tmp_path},/usr/bin:/bin,yes,a b,$HOME,,-i /hosts --check"
    assert result["loading"] == {"rc": 0, "output": f"{start} --list-hosts /own.yml /second.yml -e ~\n"}
    assert result["preflight"] == {"rc": 0, "output": f"{start} probe -e ~\n"}


def test_a_program_on_the_path_of_the_caller_is_not_found(trial):
    result = trial(program="program")
    assert "failed to execute program" in result["loading"]["output"]
    assert result["preflight"] is None


def test_a_missing_user_or_path_is_named(trial, tmp_path):
    assert "there is no user no-such-user" in trial(user="no-such-user")["msg"]
    assert "schedule_directory" in trial(directory=f"{tmp_path}/gone")["msg"]
    assert "schedule_environment_file" in trial(method="systemd", environment_file=f"{tmp_path}/gone")["msg"]
