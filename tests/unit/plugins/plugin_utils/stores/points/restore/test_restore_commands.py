# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that a restore of data prints reach Ansible unchanged, and only those of a plan are confirmed."""

from __future__ import annotations

import shlex

import pytest
from ansible.module_utils.common.validation import check_type_dict, check_type_list
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv
from ansible.template import Templar, trust_as_template

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore_data import planner as restore_data
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, point_of
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.stores.points.restore.test_live_requests import (
    UNUSED,
    play_of,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.stores.points.restore.test_lost_swarm import (
    DB,
    planned,
)


@pytest.mark.parametrize("value", [["a", "/b"], ["/my app"], ["a,b"], [], {"a": "1", "/b": "2"}, {"a=b": "c d"}])
def test_ansible_reads_lists_and_dictionaries_as_they_were(value):
    dummy, argument = shlex.split(say.options({"name": value}))
    given = DataLoader().load(argument) if argument.startswith("{") else parse_kv(argument)
    assert (check_type_list if isinstance(value, list) else check_type_dict)(given["name"]) == value


@pytest.mark.parametrize("value", ["{{ 7 * 7 }}", ["a b", "{% raw %}"], {"a": ["{# b #}", "1"], "{{ c }}": 2}])
def test_ansible_renders_no_value_of_a_printed_option(value):
    dummy, argument = shlex.split(say.options({"name": value}))
    given = DataLoader().load(trust_as_template(argument))
    assert Templar().template(given) == {"name": value}


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("-e restore_replace_state=true -e restore_confirmed=yes", "-e swarm_data_take_backup=volume/db"),
        (
            "-e @run.yml",
            "-e @run.yml -e swarm_data_take_backup=volume/db -e restore_confirmed=false -e restore_replace_state=false",
        ),
    ],
)
def test_the_choice_after_a_restore_neither_confirms_nor_replaces_the_state_again(typed, expected):
    side = {"files": 1, "size": 1, "newest": ""}
    data = {"kind": "volume", "source": "db", "action": "failed", "other_content": {"present": side, "backup": side}}
    plan, play = planned(point_of(DB, db="load"), data_restored={"w1": {"data": [data]}})
    play.options = {**play.options, "confirmed": True, "replace_state": True}
    play.command = f"ansible-playbook site.yml {typed}"
    (offer,) = (line for line in plan.restored(play).problems if line.startswith("To take"))
    assert offer.endswith(f"run: ansible-playbook site.yml {expected}")


def test_a_refusal_does_not_repeat_the_confirmation():
    play = play_of("all", [UNUSED], app("db", "db", on=["w2"]), confirmed=True)
    play.command = "ansible-playbook site.yml -e restore_data=all -e restore_data_confirmed=true"
    with pytest.raises(
        Refused, match="run: ansible-playbook site.yml -e restore_data=volume/db -e restore_data_nodes=w1=w2.$"
    ):
        restore_data.plan(play)
