# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's own parser reads the options of the run."""

from __future__ import annotations

import shlex
from types import SimpleNamespace

import pytest
from ansible import context
from ansible.cli.playbook import PlaybookCLI
from ansible.parsing.dataloader import DataLoader

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.commands import PrintedCommands
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.render import RenderContext, render
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import ansible_internals

UNLOCK = say.playbook("unlock")


def complete(commands, text):
    return render(text, RenderContext(commands=commands))


def parsed(command):
    cli = PlaybookCLI(["ansible-playbook"])
    cli.init_parser()
    return vars(cli.parser.parse_args(shlex.split(command)[1:]))


@pytest.fixture(name="commands")
def _commands(monkeypatch):
    def commands(options, **extra):
        given = parsed(f"{UNLOCK} {options}")
        monkeypatch.setattr(context, "CLIARGS", given)
        monkeypatch.setattr(ansible_internals, "extra_vars", lambda plugin: extra)
        return PrintedCommands(SimpleNamespace(_loader=DataLoader()), {"ansible_inventory_sources": given["inventory"]})

    return commands


@pytest.mark.parametrize(
    "options",
    [
        "-i '/my site' -i /more -l blue",
        "-i a, -u admin -K --private-key /key --vault-id a@/v --ssh-common-args='-J jump'",
    ],
)
def test_a_pasted_command_has_the_options_of_the_run(commands, options):
    printed = complete(commands(options), UNLOCK)
    assert parsed(printed) == parsed(f"{UNLOCK} {options}")
    assert complete(commands(options), printed) == printed


def test_neither_secrets_nor_consent_are_repeated(commands, tmp_path):
    (tmp_path / "site").write_text("ansible_password: hunter2")
    (tmp_path / "once").write_text("restore_confirmed: true")
    options = f"-i /hosts -e @{tmp_path}/site -e @{tmp_path}/once --ssh-common-args='-o ProxyCommand=x hunter2'"
    extra = {"ansible_user": "admin", "ansible_password": "hunter2", "swarm_data_repository": "rest://a:hunter2@b"}
    printed = complete(commands(options, **extra), UNLOCK)
    assert parsed(printed)["extra_vars"] == [f"@{tmp_path}/site", "ansible_user=admin"] and "hunter2" not in printed


def test_the_files_of_an_awx_job_are_not_named(commands, tmp_path, monkeypatch):
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", str(tmp_path))
    (tmp_path / "extravars").write_text("swarm_managers_group: blue")
    options = f"-i {tmp_path}/inventory -e @{tmp_path}/extravars --private-key {tmp_path}/key -l m1"
    printed = complete(commands(options, swarm_managers_group="blue"), UNLOCK)
    assert parsed(printed) == parsed(f"{UNLOCK} -i YOUR_INVENTORY -e swarm_managers_group=blue -l m1")


def test_only_a_playbook_that_restores_gets_the_secondary_repository(commands):
    commands("")
    run = PrintedCommands(SimpleNamespace(), {}, lambda: "offsite")
    printed = complete(run, say.playbook("restore_data", {"restore_data": "db"}))
    assert parsed(printed)["extra_vars"] == ["swarm_data_use_copy=offsite", "restore_data=db"]
    assert complete(run, say.playbook("backup_data")) == "ansible-playbook quorate.swarm.backup_data"


def test_the_same_words_in_a_quotation_or_in_the_users_own_command_stay(commands):
    run = commands("-i /hosts")
    for text in (str(UNLOCK), say.quoted(UNLOCK), say.text("the dump command is {}", str(UNLOCK))):
        assert complete(run, text) == text


def test_an_ad_hoc_command_gets_the_inventory_but_no_limit(commands):
    assert (
        complete(commands("-i /hosts -l blue"), say.ad_hoc("m1", "id -u")) == "ansible -i /hosts m1 --become -a 'id -u'"
    )


def test_a_file_with_the_choices_for_one_run_does_not_reach_the_next(commands, tmp_path):
    (tmp_path / "once").write_text("restore_lost_managers: [m2]")
    run = commands(f"-i /hosts -e @{tmp_path}/once")
    assert parsed(complete(run, say.playbook("restore")))["extra_vars"] == []
    assert parsed(complete(run, UNLOCK))["extra_vars"] == [f"@{tmp_path}/once"]


def test_the_groups_of_a_wrapper_role_are_repeated(commands):
    commands("-i /hosts")
    variables = {"swarm_managers_group": "masters", "swarm_workers_group": "swarm_workers"}
    printed = complete(PrintedCommands(SimpleNamespace(_loader=DataLoader()), variables), UNLOCK)
    assert parsed(printed)["extra_vars"] == ["swarm_managers_group=masters"]
