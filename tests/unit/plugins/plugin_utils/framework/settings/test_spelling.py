# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Misspelt variables are reported, and those of other roles are not."""

from __future__ import annotations

import json
import shlex

import pytest
from ansible.errors import AnsibleTemplatePluginError
from ansible.parsing.splitter import parse_kv

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import ROLES
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.spelling import (
    accepted_names,
    check_extra_vars,
    suggestion,
    warn_of_misspellings,
)

ALL_NAMES = accepted_names(Settings({}, str, tuple(sorted(path.name for path in ROLES.iterdir()))))


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("swarm_copys", "swarm_copies"),
        ("swarm_copy", "swarm_copies"),
        ("swram_copies", "swarm_copies"),
        ("SWARM_COPIES", "swarm_copies"),
        ("swarm_escrow_fille", "swarm_escrow_file"),
        ("swarm_escrowfile", "swarm_escrow_file"),
        ("swarm_manager_group", "swarm_managers_group"),
        ("swarm_group_managers", "swarm_managers_group"),
        ("swarm_backup_dir", "swarm_backup_directory"),
        ("swarm_backup_keep", "backup_keep"),
        ("swarm_advertise_adress", "swarm_advertise_address"),
        ("restore_time", "restore_at"),
        ("restore_confirm", "restore_confirmed"),
        ("bring_back_confirm", "bring_back_confirmed"),
        ("verify_backup_hosts", "verify_backup_host"),
    ],
)
def test_a_near_miss_gets_a_suggestion(typed, meant):
    assert suggestion(typed, ALL_NAMES) == meant


@pytest.mark.parametrize(
    "name",
    """backup_user backup_path backup_dir backup_hour backup_key backup_directories backup_result restore_db restore_port
    restore_as health_check_url health_info swarm_port swarm_managers __swarm_copied swarm_archive_here docker_swarm_interface
    awx_job_id tower_user_name quorate_backup backup_collect_to swarm_copies""".split(),
)
def test_other_variables_get_none(name):
    assert suggestion(name, ALL_NAMES) == ""


@pytest.mark.parametrize(
    "inventory",
    [{"swarm_unrelated_variables": "a, swarm_unlock_key"}, {"swarm_unlock_keys": "{{ swarm_unlock_key }}"}],
)
def test_an_extra_variable_is_an_error_unless_it_is_intended(inventory):
    extra = {"swarm_unlock_key": "secret"}
    with pytest.raises(AnsibleTemplatePluginError, match="Did you mean swarm_unlock_keys"):
        check_extra_vars(Settings(extra, str, ("restore",), extra))
    check_extra_vars(Settings({**inventory, **extra}, str, ("restore",), extra))


@pytest.mark.parametrize(
    ("later", "is_refused"),
    [
        ("swarm_data_points=web=2", True),
        ('{"swarm_data_points": {"web": "2"}}', True),
        ("swarm_data_points=db=3,web=2", False),
        ("restore_confirmed=true", False),
    ],
)
def test_a_choice_of_points_that_would_cancel_an_earlier_one_is_refused(monkeypatch, later, is_refused):
    monkeypatch.setattr("ansible.context.CLIARGS", {"extra_vars": ("swarm_data_points=db=1", "@vars.yml", later)})
    extra = {"swarm_data_points": "web=2"}
    settings = Settings(extra, str, ("restore",), extra)
    if is_refused:
        with pytest.raises(AnsibleTemplatePluginError, match="-e swarm_data_points=db=1,web=2"):
            check_extra_vars(settings)
    else:
        check_extra_vars(settings)


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"swarm_data_require_readiness": True}, "Did you mean swarm_require_readiness?"),
        ({"swarm_data_give_up": "db"}, "Did you mean backup_data_give_up?"),
        ({"swarm_data_colour": "red"}, "swarm_data_colour is not a variable of quorate.swarm. If"),
        ({"swarm_data_root": "/srv", "swarm_data_repository": "{{ swarm_data_root }}"}, ""),
        ({"swarm_data_root": "/srv", "swarm_unrelated_variables": "swarm_data_root"}, ""),
        ({"swarm_data_path_address": "eth1", "swarm_data_select": "all"}, ""),
    ],
)
def test_an_unknown_data_variable_is_only_a_warning_even_with_e(variables, expected):
    warnings = []
    settings = Settings(variables, str, ("backup_data",), variables, warnings.append)
    check_extra_vars(settings)
    warn_of_misspellings(settings, variables)
    assert [expected in warning for warning in warnings] == ([True] if expected else [])


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["swarm_data_points=db=1", "swarm_data_points=web=2"], {"swarm_data_points": "db=1,web=2"}),
        (["swarm_data_select=first, second"], {"swarm_data_select": "first, second"}),
    ],
)
def test_the_printed_option_is_accepted(monkeypatch, arguments, expected):
    def check(given):
        monkeypatch.setattr("ansible.context.CLIARGS", {"extra_vars": given})
        extra = json.loads(given[-1]) if given[-1].startswith("{") else parse_kv(given[-1])
        check_extra_vars(Settings(extra, str, ("restore",), extra))
        return extra

    with pytest.raises(AnsibleTemplatePluginError) as refused:
        check(arguments)
    printed = str(refused.value).rpartition(": -e ")[2].rstrip(".").replace("NAME", "swarm_data_select")
    assert check(shlex.split(printed)) == expected
