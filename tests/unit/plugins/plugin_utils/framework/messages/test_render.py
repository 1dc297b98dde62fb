# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only typed values change when a message is rendered."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import quorum_health
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import pack
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import EngineInfo, OwnNode, SwarmInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.names import Names
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.render import RenderContext, render
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.host_info import HostInfo

RED = "pfx28r8ohi0acf59oq8h68ee4"
BLUE = "b81xyuaw2w8ts4xbua245jx3n"
KEY = "uk1:813692f3" + "0" * 24


def on_screen(text, *, swarms=(), is_brief=True):
    names = Names()
    names.learn_hosts([("db", "w1"), ("w1", "w2"), ("twin", "w3"), ("twin", "w4"), ("vm", "w5"), ("vm", "")])
    names.named_nodes.add("id-db")
    names.swarms.update(swarms)
    names.learn_swarms([text])
    return render(text, RenderContext(names=names, is_brief=is_brief))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (say.text("volume {} of {} on {}", "db", "db", say.node("db")), "volume db of db on w1"),
        (say.nodes(["db", "w1", "twin", "vm", "unknown"]), "w1, w2, twin, vm, unknown"),
        (say.node("db", "id-db") + " and " + say.node("twin", "id-old"), "w1 and twin (id-old)"),
        (say.capitalized(say.swarm(RED) + " was backed up."), "The swarm was backed up."),
        (say.swarm_label(RED, " on ") + "m1: no space", "m1: no space"),
        (say.warning(say.swarm_label(RED) + "m3 is down"), "WARNING: m3 is down"),
        (say.text("rotated from {}", say.key(KEY)), "rotated from 813692f3"),
    ],
)
def test_the_screen_names_nodes_as_the_inventory_does_and_leaves_out_needless_ids(text, expected):
    assert on_screen(text) == expected


@pytest.mark.parametrize(
    "text",
    [
        say.quoted(f"lookup of db failed in swarm {RED}: unknown key replace_state {KEY}"),
        say.command("docker node update --role manager {}", "db"),
        say.text("the archive is of {}, but m1 is in {}", say.swarm(RED), say.swarm(BLUE)),
        f"volume db on db (id-db) of swarm {RED}. Set replace_state",
    ],
)
def test_quotations_commands_comparisons_and_untyped_text_stay(text):
    assert render(on_screen(text), RenderContext(role="restore")) == text


def test_a_swarm_keeps_its_id_if_the_hosts_are_in_another():
    assert on_screen(say.swarm(RED), swarms=[BLUE]) == f"swarm {RED}"


def test_verbose_output_keeps_the_ids():
    text = say.join(" ", [say.swarm(RED), say.key(KEY), say.node("db", "id-db")])
    assert on_screen(text, is_brief=False) == f"swarm {RED} {KEY} w1 (id-db)"


@pytest.mark.parametrize(
    ("role", "expected"),
    [
        ("", "Set replace_state to true, or set state_directory for the volume shared_volumes in shared_volumes"),
        (
            "restore",
            "Add -e restore_replace_state=true, or set swarm_state_directory for the volume shared_volumes in swarm_shared_volumes",
        ),
        (
            "swarm",
            "Set replace_state to true, or set swarm_state_directory for the volume shared_volumes in swarm_shared_volumes",
        ),
    ],
)
def test_an_option_becomes_the_variable_of_the_role(role, expected):
    replace = say.capitalized(say.switch("replace_state", " to true"))
    volume = "shared_volumes"
    text = say.text(
        "{}, or {} for the volume {} in {}",
        replace,
        say.switch("state_directory"),
        volume,
        say.option("shared_volumes"),
    )
    assert render(text, RenderContext(role=role)) == expected


def test_the_reasons_of_a_quorum_keep_their_nodes_in_the_result_of_swarm_info():
    lost = Node.from_api(
        {"ID": "id-db", "Description": {"Hostname": "db"}, "ManagerStatus": {"Addr": "192.0.2.1:2377"}}
    )
    result = SwarmInfo("manager", OwnNode(), EngineInfo(), quorum=quorum_health([lost]))
    reasons = HostInfo(json.loads(json.dumps(pack(encode(result))))).quorum.reasons
    (reason,) = (reason for reason in reasons if reason.code == "managers_unreachable")
    assert reason.message == "1 of 1 managers are not reachable: db (id-db)"
    assert on_screen(reason.message) == "1 of 1 managers are not reachable: w1"


def test_a_node_becomes_a_plain_string_as_a_key_of_a_result():
    assert [type(key) for key in pack({"tasks": {say.node("db"): 1}})["tasks"]] == [str]
