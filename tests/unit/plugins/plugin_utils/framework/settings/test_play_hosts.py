# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of the playbooks, from inventories that Ansible parses."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible.errors import AnsibleTemplatePluginError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.play_hosts import HostChoice
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import ROLES

USUAL = "[swarm_managers]\nm1\nm2\n[swarm_workers]\nw1\n[staging]\n[web]\nx1\n"
TWO_SWARMS = "[a]\na1 swarm_managers_group=a\n[b]\nb1 swarm_managers_group=b swarm_workers_group=c\n[c]\nc1\n"


@pytest.fixture
def choice(tmp_path):
    def make(inventory, variables):
        (tmp_path / "hosts").write_text(inventory, encoding="utf-8")
        sources = [inventory if "," in inventory else str(tmp_path / "hosts")]
        groups = InventoryManager(DataLoader(), sources).get_groups_dict()
        known = {"groups": groups, "ansible_inventory_sources": sources, **variables}
        return HostChoice(Settings(known, lambda value: value, ("restore",)), DataLoader())

    return make


@pytest.mark.parametrize(
    ("inventory", "variables", "pattern"),
    [
        (USUAL, {}, "swarm_managers:swarm_workers"),
        (USUAL, {"ansible_limit": "m*:!m1"}, "swarm_managers:swarm_workers"),
        (USUAL, {"swarm_managers_group": "web"}, "web:swarm_workers"),
        ("[swarm_managers]\nm1\n", {}, "swarm_managers"),
        ("[prod]\nm1\n[all:vars]\nswarm_managers_group=prod\n", {}, "prod"),
        (USUAL + TWO_SWARMS, {"restore_host": "b1"}, "b:c"),
        ("node,", {}, "all"),
        # The role refuses the removed variable on these hosts.
        ("[prod]\nm1 restore_managers_group=prod\n[web]\nx1\n", {}, "m1"),
        (USUAL + "[b]\nb1 restore_managers_group=b\n", {"restore_host": "b1"}, "b1"),
        (USUAL + "[b]\nb1 restore_managers_group=b\n", {}, "swarm_managers:swarm_workers"),
        (USUAL + "[b]\nm1 restore_wait_timeout=5\n", {"restore_host": "m1"}, "swarm_managers:swarm_workers"),
        (
            USUAL + "[b]\nm1 restore_managers_group=b\n",
            {"restore_host": "m1", "swarm_unrelated_variables": ["restore_managers_group"]},
            "swarm_managers:swarm_workers",
        ),
    ],
)
def test_the_hosts_are_found(choice, inventory, variables, pattern):
    assert choice(inventory, variables).members(workers=True) == pattern


@pytest.mark.parametrize(
    ("inventory", "variables", "message"),
    [
        ("[managers]\nm1\n", {}, "Groups found: managers. .* -e swarm_managers_group=GROUP"),
        ("[swarm-managers]\nm1\n", {}, "Groups found: swarm-managers"),
        ("[swarm_managers]\n[swarm_workers]\nw1\n", {}, r"swarm_managers \(empty\), swarm_workers"),
        ("", {}, "The inventory has no hosts"),
        ("\ufeff[swarm_managers]\nm1\n", {}, "No hosts matched"),
        ("m1,m2", {}, "Groups found: ungrouped"),
        (USUAL, {"swarm_managers_group": "staging"}, "'staging' is missing or empty"),
        (USUAL, {"ansible_limit": "web"}, r"--limit 'web' excludes all hosts of this playbook \(m1, m2, w1\)"),
        (TWO_SWARMS, {}, "several groups: a, b"),
    ],
)
def test_no_host_is_an_error(choice, inventory, variables, message):
    with pytest.raises(AnsibleTemplatePluginError, match=message):
        choice(inventory, variables).members(workers=True)


@pytest.mark.parametrize(
    ("inventory", "value", "choose"),
    [
        ("[managers]\nm1\n", "managers", lambda hosts: hosts.members(workers=False)),
        (TWO_SWARMS, "a", lambda hosts: hosts.members(workers=False)),
        (USUAL, "m2", lambda hosts: hosts.named_by("verify_backup_host", "")),
    ],
)
def test_the_printed_option_finds_the_hosts(choice, inventory, value, choose):
    with pytest.raises(AnsibleTemplatePluginError) as refused:
        choose(choice(inventory, {}))
    (variable,) = re.findall(r"-e (\w+)=(?:GROUP|HOST)", str(refused.value))
    assert choose(choice(inventory, {variable: value})) == value


@pytest.mark.parametrize("host", ["m1", "m1,w1", "web", "localhost"])
def test_a_variable_names_the_hosts(choice, host):
    assert choice(USUAL, {"verify_backup_host": host}).named_by("verify_backup_host", "") == host


@pytest.mark.parametrize(("host", "cause"), [("m11", "is 'm11', which matches no host"), ("", "is not set")])
def test_a_variable_that_names_no_host_is_an_error(choice, host, cause):
    with pytest.raises(AnsibleTemplatePluginError, match=f"verify_backup_host {cause}.*Hosts found: m1, m2, w1, x1"):
        choice(USUAL, {"verify_backup_host": host}).named_by("verify_backup_host", "")


@pytest.mark.parametrize("path", sorted(ROLES.parent.glob("playbooks/*.yml")), ids=lambda path: path.stem)
def test_every_playbook_checks_its_hosts(path):
    for play in yaml.safe_load(path.read_text()):
        assert f"lookup('quorate.swarm.play_hosts', '{path.stem}'" in play["hosts"]
