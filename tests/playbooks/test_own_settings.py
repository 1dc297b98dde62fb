# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which value a setting has when the user's own roles and plays define it."""

from __future__ import annotations

import json
import re

import pytest
from cases import CASES, RED
from own_plays import effect_of, role_task, write_play, write_role

pytestmark = pytest.mark.thorough

thorough = pytest.mark.thorough


def back_up(site, options=None, **keywords):
    """Run a play on a single manager. Return the option keep of each backup, and the output on one line."""
    site.world.add_swarm(RED, ["m1"])
    effect = effect_of(site, write_play(site, "m1", **keywords), options)
    assert not effect.has_failed, effect.output
    kept = [str(arguments["keep"]) for arguments in site.calls_of("swarm_backup")]
    return kept, " ".join(effect.output.split())


def kept_archives(site, options=None, **keywords):
    return back_up(site, options, **keywords)[0]


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({}, "30"),
        ({"backup_keep": "auto"}, "auto"),
        pytest.param({"swarm_unrelated_variables": ["backup_keep"]}, "auto", marks=thorough),
    ],
)
def test_a_wrappers_default_ranks_between_ours_and_every_other_source(site, variables, expected):
    defaults = {"days": 30, "backup_keep": "{{ days }}"}
    write_role(site, "wrapper", defaults=defaults, tasks=[role_task("import_role", "backup")])
    kept, output = back_up(site, roles=["wrapper"], vars=variables)
    assert kept == [expected]
    assert ("takes backup_keep from the defaults of the role wrapper" in output) == (expected == "30"), output


@pytest.mark.parametrize(
    "source",
    [
        "vars_files",
        *(
            pytest.param(source, marks=thorough)
            for source in "group_vars extra_vars fact role_vars other_role role_parameter include_vars block".split()
        ),
    ],
)
def test_a_value_that_equals_our_default_still_overrides_a_wrappers_default(site, source):
    def given_in(place):
        return {"backup_keep": "auto"} if place == source else {"unused": 0}

    (site.world.folder / "group_vars").mkdir()
    (site.world.folder / "group_vars/all.yml").write_text(json.dumps(given_in("group_vars")))
    (site.world.folder / "m1.yml").write_text(json.dumps(given_in("vars_files")))
    tasks = [
        {"ansible.builtin.set_fact": given_in("fact")},
        {"block": [role_task("include_role", "backup", vars=given_in("include_vars"))], "vars": given_in("block")},
    ]
    write_role(site, "wrapper", defaults={"backup_keep": 1}, vars=given_in("role_vars"), tasks=tasks)
    write_role(site, "other", vars=given_in("other_role"))
    roles = ["other", {"role": "wrapper", **given_in("role_parameter")}]
    files = [["absent.yml", "{{ inventory_hostname }}.yml"]]
    kept, output = back_up(site, given_in("extra_vars"), roles=roles, vars_files=files)
    assert kept == ["auto"]
    assert "defaults of the role" not in output


def test_a_wrappers_invalid_defaults_are_ignored_with_a_warning(site):
    defaults = {"backup_method": "rsync", "backup_keep": "7 days", "backup_hosts": "{{ defined_later }}"}
    write_role(site, "nightly", defaults=defaults, tasks=[role_task("include_role", "backup")])
    kept, output = back_up(site, roles=["nightly"])
    assert kept == ["auto"]
    for name in defaults:
        assert f"ignores {name} in the defaults of the role nightly" in output
    assert "add its name to swarm_unrelated_variables" in output


@thorough
def test_a_wrappers_invalid_default_for_an_included_role_is_ignored(site):
    site.world.add_swarm(RED, ["m1"])
    defaults = {"report_directory": str(site.controller), "health_ask_timeout": "soon", "health_fail_on": "sunday"}
    write_role(site, "wrapper", defaults=defaults, tasks=[role_task("include_role", "report")])
    run = site.play(write_play(site, "m1", roles=["wrapper"]))
    assert run.status == 0, run.output
    assert "ignores health_ask_timeout" in " ".join(run.output.split())


def test_another_role_of_the_play_does_not_set_our_options(site):
    write_role(site, "wrapper", defaults={"backup_keep": 1}, tasks=[role_task("include_role", "backup")])
    assert kept_archives(site, roles=["wrapper"], tasks=[role_task("include_role", "backup")]) == ["1", "auto"]


def test_a_setting_can_refer_to_the_users_loop_item_and_variables(site):
    site.world.add_swarm(RED, ["m1"])
    copies = [str(site.controller / "{{ item.name }}-{{ swarm_copy_plan }}")]
    task = role_task("include_role", "backup", loop=[{"name": "nas"}], vars={"swarm_copies": copies})
    run = site.play(write_play(site, "m1", tasks=[task], vars={"swarm_copy_plan": "daily"}))
    assert run.status == 0, run.output
    assert [archive.parent.name for archive in site.controller.glob("*/swarm_*.tar.gz.age")] == ["nas-daily"]


def test_an_empty_backup_keep_deletes_nothing(site):
    assert kept_archives(site, {"backup_keep": None}, roles=["quorate.swarm.backup"]) == ["None"]


@thorough
def test_a_wrapper_sets_the_options_of_an_included_role(site):
    site.world.add_swarm(RED, ["m1"])
    defaults = {"report_directory": str(site.controller), "health_ask_timeout": 14}
    write_role(site, "wrapper", defaults=defaults, tasks=[role_task("include_role", "report")])
    effect = effect_of(site, write_play(site, "m1", roles=["wrapper"]))
    assert any("('settle_timeout', '7')" in call for call in effect.calls), effect.output


@thorough
def test_a_wrapper_describes_each_host(site):
    CASES["bootstrap"](site)
    defaults = {"swarm_labels": {"rack": "of-{{ inventory_hostname }}"}}
    write_role(site, "wrapper", defaults=defaults, tasks=[role_task("include_role", "bootstrap")])
    run = site.play(write_play(site, "all", roles=["wrapper"]))
    (swarm,) = site.world.swarms.values()
    racks = {node["host"]: node["labels"].get("rack") for node in swarm["nodes"].values()}
    assert racks == {"m1": "of-m1", "m2": "of-m2", "m3": "of-m3", "w1": "of-w1"}, run.output


@thorough
def test_a_second_backup_does_not_report_the_copies_of_the_first(site):
    site.world.add_swarm(RED, ["m1"])
    first = role_task("include_role", "backup", vars={"swarm_copies": [str(site.controller / "offsite")]})
    run = site.play(write_play(site, "m1", tasks=[first, role_task("include_role", "backup")]))
    reports = re.findall(r"was backed up on .*(?:\n  .*)*", run.output)
    assert ["offsite" in report for report in reports] == [True, False], run.output


@thorough
@pytest.mark.parametrize("hosts", ["w1:m1", "m1:w1"])
def test_the_settings_of_the_managers_apply_whichever_host_is_first(site, hosts):
    site.world.add_swarm(RED, ["m1"], ["w1"])
    nas = site.controller / "nas"
    (site.world.folder / "group_vars").mkdir()
    (site.world.folder / "group_vars/swarm_managers.yml").write_text(json.dumps({"swarm_copies": [str(nas)]}))
    run = site.play(write_play(site, hosts, roles=["quorate.swarm.backup"]))
    assert run.status == 0 and len(list(nas.glob("*.tar.gz.age"))) == 1, run.output


def test_a_playbook_refuses_an_invalid_option_before_any_module(site):
    site.world.add_swarm(RED, ["m1"])
    effect = effect_of(site, "backup", {"backup_method": "lukewarm"})
    assert (effect.has_failed, effect.calls) == (True, [])
    assert "backup_method must be one of" in effect.output
