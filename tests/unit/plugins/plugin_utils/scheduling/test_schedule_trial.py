# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import json
import shlex

import pytest
import yaml
from ansible import context

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.schedule_trial import ScheduleTrialResult, TrialRun
from ansible_collections.quorate.swarm.plugins.plugin_utils.scheduling.invocation import Invocation
from ansible_collections.quorate.swarm.plugins.plugin_utils.scheduling.preflight import PreflightFindings
from ansible_collections.quorate.swarm.plugins.plugin_utils.scheduling.trial import ScheduleTrial
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import ROLES

TRIAL = ScheduleTrial("systemd", "root", "/etc", "ansible-playbook", "/etc/inventory", "quorate.swarm.backup")
LOADED = TrialRun(0, "")


def result(*hosts):
    return ScheduleTrialResult(LOADED, TrialRun(0, "\nok: [m1]\n".join(each.as_line() for each in hosts)))


def request(playbook):
    return json.loads(dataclasses.replace(TRIAL, playbook=playbook).preflight_arguments([])[1])["__preflight"]


def test_the_preflight_has_the_hosts_of_each_playbook():
    names = {path.stem for path in ROLES.parent.glob("playbooks/*.yml")}
    assert {name for name in names if request(f"quorate.swarm.{name}")["role"] != name} == set()
    assert [request(f"quorate.swarm.{name}")["workers"] for name in ("backup", "backup_data")] == [False, True]
    assert request("quorate.swarm.verify_backup")["named_by"] == "verify_backup_host"
    assert request("acme.site.backup")["role"] == ""


@pytest.mark.parametrize(
    ("output", "words"),
    [
        ("flock: failed to execute ansible-playbook: No such file or directory", "Set schedule_program"),
        ("\x1b[0;31m[ERROR]: the playbook: a.b.c could not be found\x1b[0m", "found. Correct schedule_playbook"),
        ("[ERROR]: Attempting to decrypt but no vault secrets found.", "Add --vault-password-file"),
        ("[ERROR]: YAML parsing failed.\nOrigin: /a.yml:1:1\n\n1 password: s3cret", "parsing failed. Correct"),
        ("ansible-playbook: error: unrecognized arguments: -x\n\nusage: ...", "unrecognized arguments: -x"),
        ("", "exit status 1"),
    ],
)
def test_a_failed_command_is_quoted_with_a_remedy(output, words):
    with pytest.raises(Refused, match=words) as refused:
        TRIAL.judge(ScheduleTrialResult(TrialRun(1, output), None), {})
    assert "s3cret" not in str(refused.value)


@pytest.mark.parametrize(
    ("hosts", "words"),
    [
        ([], "printed no result"),
        ([PreflightFindings("m1", login_error="denied")], "cannot log in to m1: denied"),
        ([PreflightFindings("m1"), PreflightFindings("m2", problem="No restic.")], "m2: No restic"),
        ([PreflightFindings("m1", fingerprints={"swarm_copies": "b"})], "does not get the value of swarm_copies"),
    ],
)
def test_exit_status_0_is_not_enough(hosts, words):
    with pytest.raises(Refused, match=words):
        TRIAL.judge(result(*hosts), {"swarm_copies": "a"})


def test_one_lost_host_and_a_setting_that_the_schedule_overrides_pass():
    m1 = PreflightFindings("m1", fingerprints={"swarm_copies": "a", "backup_method": "b"}, overridden=["backup_method"])
    assert TRIAL.judge(
        result(m1, PreflightFindings("m2", "no route")), {"swarm_copies": "a", "backup_method": "a"}
    ) == [
        "root can load quorate.swarm.backup and its settings, and log in to m1",
        "WARNING: root cannot log in to m2: no route",
    ]


def test_what_cannot_be_checked_is_named():
    assert (
        "were not checked"
        in dataclasses.replace(TRIAL, playbook="/own.yml").judge(result(PreflightFindings("m1")), {})[0]
    )


def test_the_remedy_keeps_the_options_of_the_schedule(monkeypatch):
    monkeypatch.setattr("sys.argv", ["/my venv/bin/ansible-playbook"])
    monkeypatch.setattr(context, "CLIARGS", {"vault_password_files": ["/pass"]})
    current = dataclasses.replace(Invocation.current(), user="ops", environment={"ANSIBLE_CONFIG": "/a.cfg"})
    remedy = current.remedy_for(dataclasses.replace(TRIAL, arguments=["-f", "9"], environment=["A=b=c"]))
    words = shlex.split(remedy)
    assert [yaml.safe_load(word) for word in words[1::2]] == [
        "schedule_user=ops",
        {"schedule_program": "/my venv/bin/ansible-playbook"},
        {"schedule_environment": {"A": "b=c", "ANSIBLE_CONFIG": "/a.cfg"}},
        {"schedule_arguments": ["-f", "9", "--vault-password-file", "/pass"]},
    ]
    assert Invocation("root", "/usr/bin/ansible-playbook", {}, []).remedy_for(TRIAL) == ""


@pytest.mark.parametrize(("caller", "warns"), [("ops", True), ("root", False), ("", False)])
def test_a_repository_in_the_home_of_another_user_is_a_warning(caller, warns):
    lines = TRIAL.judge(result(PreflightFindings("m1", in_home=["swarm_data_repository"])), {}, caller=caller)
    assert any(line.startswith("WARNING: the ~ in swarm_data_repository") for line in lines) is warns


def test_an_escrow_that_the_schedule_cannot_find_is_a_warning():
    lines = TRIAL.judge(result(PreflightFindings("m1", missing_escrow="/srv/inventory/keys")), {}, caller="root")
    assert lines[-1].startswith("WARNING") and "/srv/inventory/keys, which does not exist" in lines[-1]
