# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json

import pytest
from ansible.errors import AnsibleError, AnsibleUndefinedVariable

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.host_settings import SettingsReader
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import options_of, spec_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.swarm_settings import (
    PER_HOST,
    PlaySettings,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.copies import copy_plan

GROUPS = {"swarm_managers": ["m1", "m2"], "all": ["w1", "m1", "m2"]}
RECIPIENT = "age1" + "q" * 58
PLAIN = {"host": "localhost", "directory": "/mnt/nas"}


def play_of(warnings=None, template=lambda value: value, **by_host):
    """A play with a worker and two managers, which have these variables."""
    hosts = {
        host: Settings({"inventory_hostname": host, "groups": GROUPS, **by_host.get(host, {})}, template)
        for host in GROUPS["all"]
    }
    reader = SettingsReader(
        hosts["w1"], {**options_of("swarm", "main", "copy", "data", "repository"), **options_of("backup", "main")}
    )
    read = {host: reader.read(own, by_host.get(host, {})) for host, own in hosts.items()}
    settings = PlaySettings("backup", read, pytest.fail if warnings is None else warnings.append)
    return Play(list(hosts), GROUPS, {}, {}, {}, settings=settings)


def test_a_worker_follows_the_managers():
    managers = {"swarm_zone_label": "rack"}
    play = play_of(m1=managers, m2=managers)
    assert play.adopt_settings(play.hosts, must_agree=True).shared.swarm_zone_label == "rack"
    assert play.settings.borrowed == {"w1": {"swarm_zone_label": {"value": "rack"}}}


def test_a_worker_that_states_the_default_disagrees():
    managers = {"swarm_allow_empty_volumes": True}
    play = play_of(m1=managers, m2=managers, w1={"swarm_allow_empty_volumes": False})
    with pytest.raises(Refused, match="swarm_allow_empty_volumes differs between m1 and w1"):
        play.adopt_settings(play.hosts, must_agree=True)


def test_other_spellings_of_a_value_agree():
    play = play_of(
        m1={"swarm_require_readiness": "yes", "swarm_data_select": "a,b"},
        m2={"swarm_require_readiness": True, "swarm_data_select": ["a", "b"]},
    )
    assert play.adopt_settings(play.hosts, must_agree=True).shared.swarm_data_select == ["a", "b"]


def test_hosts_keep_their_own_directories():
    play = play_of(m1={"swarm_backup_directory": "/one"}, m2={"swarm_backup_directory": "/two"})
    play.adopt_settings(play.hosts, must_agree=True)
    assert play.for_host("m2").shared.swarm_backup_directory == "/two"
    assert not play.settings.borrowed


def test_a_backup_takes_what_any_host_selects():
    warnings = []
    play = play_of(
        warnings,
        m1={"swarm_data_select": ["db"], "swarm_data_exclude": ["a", "b"]},
        w1={"swarm_data_select": ["wiki"], "swarm_data_exclude": ["b"]},
    )
    site = play.adopt_settings(play.hosts, must_agree=False).shared
    assert (site.swarm_data_select, site.swarm_data_exclude) == (["db", "wiki"], ["b"])
    assert warnings[1].startswith("swarm_data_select differs between m1 and m2, w1")


@pytest.mark.parametrize(
    ("other", "recipients"),
    [
        ([{**PLAIN, "recipients": [RECIPIENT]}], [RECIPIENT]),
        ([{**PLAIN, "directory": "/mnt/other", "recipients": [RECIPIENT]}], [RECIPIENT]),
        ([PLAIN, {**PLAIN, "directory": "/mnt/other", "recipients": [RECIPIENT]}], []),
        ([], []),
    ],
)
def test_a_copy_is_encrypted_if_another_manager_wants_that(other, recipients):
    play = play_of(m1={"swarm_copies": [PLAIN]}, m2={"swarm_copies": other})
    (copy,) = copy_plan(play.for_hosts(play.hosts, actor="m1"))
    assert copy.recipients == recipients


def test_a_password_is_neither_lent_nor_named():
    warnings = []
    play = play_of(warnings, m2={"swarm_copies": [{"repository": "/srv/r", "password": "hunter2"}]})
    play.adopt_settings(play.hosts, must_agree=False)
    assert play.settings.borrowed["m1"] == {"swarm_copies": {"host": "m2"}}
    assert warnings and "hunter2" not in json.dumps([warnings, play.settings.borrowed])


def test_an_invalid_value_is_refused_also_if_the_first_manager_has_none():
    play = play_of(m2={"swarm_require_readiness": "perhaps"})
    with pytest.raises(Refused, match="swarm_require_readiness.*on m2"):
        play.adopt_settings(play.hosts, must_agree=False)


def test_a_template_is_rendered_once_for_the_hosts_that_give_it_the_same_input():
    rendered = []
    label = {"swarm_zone_label": "{{ label }}", "label": "{{ lookup('pipe', source) }}", "source": "one"}
    play_of(template=lambda value: rendered.append(value) or value, m1=label, m2=label, w1={**label, "source": "two"})
    assert rendered == ["{{ label }}"] * 2


def test_the_settings_of_single_hosts_exist():
    assert [name for name in PER_HOST if not spec_of(name)] == []


def test_a_backup_takes_bind_mounts_if_any_host_selects_them():
    play = play_of([], m1={"swarm_data_bind_mounts": False}, w1={"swarm_data_bind_mounts": True})
    assert play.adopt_settings(play.hosts, must_agree=False).shared.swarm_data_bind_mounts is True


@pytest.mark.parametrize("kind", [AnsibleError, AnsibleUndefinedVariable])
@pytest.mark.parametrize(("host", "name"), [("m2", "swarm_copies"), ("w1", "swarm_data_services")])
def test_an_unreadable_wish_is_neither_replaced_nor_quoted(host, name, kind):
    def template(value):
        if "{{" in str(value):
            raise kind(f"{value}: 'nope' is undefined")  # an error that quotes the value
        return value

    others = {"swarm_copies": [PLAIN], "swarm_data_services": {"db": {}}}
    play = play_of(template=template, m1=others, **{host: {name: "hunter2 {{ nope }}"}})
    with pytest.raises(Refused, match=f"{name}: 'nope' is undefined.*on {host}") as refusal:
        play.adopt_settings(play.hosts, must_agree=False)
    assert "hunter2" not in str(refusal.value)


def test_a_setting_that_an_operation_does_not_use_only_warns():
    warnings = []
    play = play_of(warnings, m2={"swarm_disposable_volumes": ["cache"]})
    play.settings.operation = "rotate_unlock_key"
    play.adopt_settings(play.hosts, must_agree=True)
    assert len(warnings) == 1


def test_a_restore_needs_one_repository_but_not_the_same_credentials():
    def restore(address, key):
        own = {"swarm_data_repository": {"environment": {"RESTIC_REPOSITORY": address, "AWS_ACCESS_KEY_ID": key}}}
        usual = {"swarm_data_repository": {"environment": {"RESTIC_REPOSITORY": "s3:host/a", "AWS_ACCESS_KEY_ID": "1"}}}
        play = play_of(m1=usual, m2=usual, w1=own)
        play.settings.operation = "restore"
        play.adopt_settings(play.hosts, must_agree=True)

    restore("s3:host/a", "2")
    with pytest.raises(Refused, match="swarm_data_repository differs between m1 and w1"):
        restore("s3:host/b", "1")
