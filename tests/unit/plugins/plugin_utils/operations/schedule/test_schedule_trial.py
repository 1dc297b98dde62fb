# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import json
import shlex
from pathlib import Path

import pytest
import yaml
from ansible import constants as C
from ansible import context

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.schedule_trial import ScheduleTrialResult, TrialRun
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import ROLES
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule import invocation
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.invocation import Invocation
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.preflight import PreflightFindings
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.trial import ScheduleTrial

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


@pytest.fixture
def project(tmp_path, monkeypatch):
    """The working directory of a run that reads the ansible.cfg there, and finds the collection in a default place."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(C, "CONFIG_FILE", f"{tmp_path}/ansible.cfg")
    monkeypatch.setattr(context, "CLIARGS", {})
    monkeypatch.setattr(invocation, "ROLES", Path("/usr/share/ansible/collections/ansible_collections/a/b/roles"))
    monkeypatch.setattr(invocation, "_user_name", lambda: "ops")
    monkeypatch.delenv("ANSIBLE_VAULT_PASSWORD_FILE", raising=False)
    return tmp_path


def remedy_for(**changes):
    words = shlex.split(Invocation.current().remedy_for(dataclasses.replace(TRIAL, **changes)))
    return [yaml.safe_load(word) for word in words[1::2]]


def test_the_remedy_leaves_each_schedule_its_arguments(project, monkeypatch):
    monkeypatch.setattr("sys.argv", ["/my venv/bin/ansible-playbook"])
    monkeypatch.setattr(context, "CLIARGS", {"vault_password_files": ["/pass", "/other"], "remote_user": "admin"})
    monkeypatch.setattr(C, "CONFIG_FILE", "/a.cfg")
    access = {"ANSIBLE_VAULT_IDENTITY_LIST": "default@/pass,default@/other", "ANSIBLE_REMOTE_USER": "admin"}
    assert remedy_for(arguments=["-f", "9"], environment=["A=b=c"]) == [
        "schedule_user=ops",
        {"schedule_program": "/my venv/bin/ansible-playbook"},
        {"schedule_environment": {"A": "b=c", "ANSIBLE_CONFIG": "/a.cfg", **access}},
    ]
    assert Invocation("root", "/usr/bin/ansible-playbook", "/", False, {}).remedy_for(TRIAL) == ""


def test_the_remedy_offers_the_directory_in_place_of_what_its_configuration_says(project, monkeypatch):
    monkeypatch.setattr(C, "DEFAULT_VAULT_PASSWORD_FILE", "/pass")
    monkeypatch.setattr(C, "DEFAULT_REMOTE_USER", "admin")
    monkeypatch.setattr(context, "CLIARGS", {"remote_user": "admin"})
    assert remedy_for(user="backup") == [f"schedule_directory={project}"]
    assert remedy_for(user="backup", directory=str(project)) == []
    monkeypatch.setenv("ANSIBLE_VAULT_PASSWORD_FILE", "../pass")
    assert remedy_for(user="backup")[1] == {"schedule_environment": {"ANSIBLE_VAULT_PASSWORD_FILE": "/pass"}}


def test_the_remedy_offers_the_directory_that_has_the_file_of_an_argument(project, monkeypatch):
    monkeypatch.setattr(C, "CONFIG_FILE", None)
    assert remedy_for(user="ops", arguments=["-e", "@verify.yml"]) == []
    (project / "verify.yml").touch()
    assert remedy_for(user="ops", arguments=["-e", "@verify.yml"]) == [f"schedule_directory={project}"]


def test_a_job_starts_in_the_working_directory_only_if_that_is_its_project(project, monkeypatch):
    own = dataclasses.replace(TRIAL, user="ops", inventory=f"{project}/inventory/hosts.ini")
    assert Invocation.current().project_for(own) == str(project)
    assert Invocation.current().project_for(dataclasses.replace(own, user="root")) == ""
    assert Invocation.current().project_for(dataclasses.replace(own, inventory="/etc/inventory")) == ""
    monkeypatch.setattr(C, "CONFIG_FILE", None)
    assert Invocation.current().project_for(own) == ""


@pytest.mark.parametrize(("caller", "warns"), [("ops", True), ("backup", False), ("", False)])
def test_a_repository_in_the_home_of_another_user_is_a_warning(caller, warns):
    found = result(PreflightFindings("m1", in_home=["swarm_data_repository"]))
    lines = dataclasses.replace(TRIAL, user="backup").judge(found, {}, caller=caller)
    assert any(line.startswith("WARNING: the ~ in swarm_data_repository") for line in lines) is warns


def test_backups_do_not_go_to_the_home_of_root_by_default():
    found = result(PreflightFindings("m1", in_home=["swarm_copies"]))
    with pytest.raises(Refused, match="the ~ in swarm_copies.*add -e schedule_user=ops"):
        TRIAL.judge(found, {}, caller="ops")
    assert "WARNING" not in str(TRIAL.judge(found, {}, caller="root"))


def test_an_escrow_that_the_schedule_cannot_find_is_a_warning():
    lines = TRIAL.judge(result(PreflightFindings("m1", missing_escrow="/srv/inventory/keys")), {}, caller="root")
    assert lines[-1].startswith("WARNING") and "/srv/inventory/keys, which does not exist" in lines[-1]
