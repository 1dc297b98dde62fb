# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible.errors import AnsibleError

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.preflight import (
    PreflightFindings,
    foresee_data_repository,
    given_settings,
    inspect,
)

INVENTORY = {"groups": {"all": ["m1", "nas", "w1"], "swarm_workers": ["w1"]}, "swarm_backup_password": "s3cret"}


def render(value):
    if "{{" in str(value):
        raise AnsibleError(value)
    return value


def settings(role, extra_vars=None, **variables):
    known = {"inventory_hostname": "m1", **INVENTORY, **variables, **(extra_vars or {})}
    return Settings(known, render, (role,) if role else (), extra_vars or {})


def findings(role, **variables):
    return inspect(None, settings(role, **variables), [], {})


@pytest.fixture(autouse=True)
def programs(tmp_path, monkeypatch):
    for name in ("restic", "rclone"):
        (tmp_path / name).touch(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("HOME", str(tmp_path))


@pytest.mark.parametrize("role", ["", "backup", "verify_backup", "health", "report", "rotate_unlock_key"])
def test_the_defaults_pass_and_unused_secrets_are_not_read(role):
    unused = {} if role == "backup" else {"swarm_copies": "{{ vaulted }}"}
    assert findings(role, **unused) == PreflightFindings("m1")


@pytest.mark.parametrize(
    ("role", "variables", "words"),
    [
        ("backup", {"backup_method": "s3cret"}, "backup_method: its value is invalid"),
        ("backup", {"swarm_heartbeat_url": "s3cret"}, "not an http or https URL"),
        ("backup", {"swarm_copies": "s3cret{{ x }}"}, "Could not read swarm_copies"),
        ("backup", {"swarm_copies": ["/srv"], "swarm_escrow_program": "~/gone"}, "gone"),
        ("backup", {"swarm_copies": ["/srv"], "swarm_backup_password": ""}, "swarm_backup_password is not set"),
        ("backup", {"swarm_copies": ["/srv"], "swarm_backup_password": "s3cret{{ x }}"}, "read swarm_backup_password"),
        ("backup", {"swarm_copies": [{"host": "w1", "directory": "/srv", "encrypt": False}]}, "w1 is a worker"),
        ("backup_data", {}, "swarm_data_repository: it is not set"),
        ("backup_data", {"swarm_data_repository": "~/restic/data"}, "cannot write in"),
        ("backup_data", {"swarm_data_repository": "~/data", "swarm_data_copies": ["~/data"]}, "entry 1"),
        ("verify_backup", {"verify_backup_data": "true"}, "swarm_data_repository: it is not set"),
    ],
)
def test_a_problem_names_the_variable_and_not_its_value(role, variables, words):
    problem = findings(role, **variables).problem
    assert words in problem
    assert "s3cret" not in problem


def test_a_directory_is_named_and_not_created(tmp_path):
    found = findings("backup_data", swarm_data_repository="~/data")
    assert (found.problem, found.notes) == ("", [f"swarm_data_repository is {tmp_path}/data"])
    assert not (tmp_path / "data").exists()


def test_every_backend_but_rest_needs_rclone(tmp_path):
    (tmp_path / "rclone").unlink()
    assert "rclone is not on the PATH" in findings("backup_data", swarm_data_repository="~/data").problem
    assert "rclone is not" in findings("backup_data", swarm_data_repository={"repository": "s3:host/b"}).problem
    assert not findings("backup_data", swarm_data_repository={"repository": "rest:https://host/b"}).problem


def test_a_string_from_the_command_line_equals_the_typed_value():
    typed = {"swarm_copies": "/srv", "swarm_wait_timeout": "7", "schedule_user": "ops", "swarm_data_select": "all"}
    given = given_settings(settings("backup", typed), "backup")
    assert set(given) == {"swarm_copies", "swarm_wait_timeout"}
    assert (
        inspect(None, settings("backup", swarm_copies=["/srv"], swarm_wait_timeout=7), given, {}).fingerprints == given
    )
    assert not inspect(None, settings("backup"), given, {}).fingerprints.items() & given.items()


def test_a_failed_login_quotes_sudo():
    login = {"failed": True, "msg": "MODULE FAILURE", "module_stderr": "sudo: a password is required\n"}
    assert inspect(None, settings("backup"), [], login).login_error == "sudo: a password is required"


def test_a_given_setting_may_use_variables_that_the_control_host_lacks():
    assert given_settings(settings("backup", {"swarm_copies": "/srv/{{ site }}"}), "backup") == {"swarm_copies": ""}


@pytest.mark.parametrize("repository", ["~/data", "{{ vaulted }}"])
def test_a_data_repository_that_the_playbook_does_not_use_is_noticed(repository):
    assert findings("backup", swarm_data_repository=repository) == PreflightFindings("m1", has_data_repository=True)


def test_a_repository_that_depends_on_the_user_is_noticed(tmp_path):
    assert findings("backup_data", swarm_data_repository="~/data").in_home == ["swarm_data_repository"]
    found = findings("backup_data", swarm_data_repository=f"{tmp_path}/data", swarm_data_copies=["~/copy"])
    assert found.in_home == ["swarm_data_copies"]
    assert findings("backup", swarm_copies=["~/archives"]).in_home == ["swarm_copies"]
    assert findings("backup", swarm_copies=["/srv", {"host": "nas", "directory": "~/archives"}]).in_home == []


def test_only_a_manager_needs_a_data_repository_of_its_own():
    assert findings("backup_data", group_names=["swarm_workers"]).problem == ""
    assert "it is not set" in findings("backup_data", group_names=["swarm_managers", "swarm_workers"]).problem


@pytest.mark.parametrize(
    ("managers", "arguments"), [([], []), (["m1"], ["-e", "@own.yml"]), (["m1"], ["-e", "swarm_data_repository=/a"])]
)
def test_without_a_trial_only_a_visible_inventory_shows_that_there_is_no_repository(managers, arguments):
    groups = {"swarm_managers": managers}
    assert foresee_data_repository(settings("", groups=groups, swarm_data_repository="/data"), arguments)
    assert not foresee_data_repository(settings("", groups={"swarm_managers": ["m1"]}), ["-f", "9"])
    with pytest.raises(Refused, match="schedule_playbook=quorate.swarm.backup_data"):
        foresee_data_repository(settings("", groups=groups), arguments)


@pytest.mark.parametrize(
    ("destination", "is_remote"),
    [
        ("/srv/archives", False),
        ({"host": "nas", "directory": "/srv/archives"}, True),
        ({"host": "localhost", "repository": "s3:s3.example.org/archives", "password": "x"}, True),
    ],
)
def test_a_destination_away_from_the_controller_is_noticed(destination, is_remote):
    assert findings("backup", swarm_copies=[destination]).has_remote_copies is is_remote
