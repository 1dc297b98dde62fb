# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Host names become inventory names only where they mean a node."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.node_names import NodeNames

NAMES = NodeNames()
NAMES.learn([("vm-1", "m1"), ("vm-10", "w1"), ("swarm", "w2"), ("db1", "w3")], services=["db1"])
NAMES.learn([("twin-1", "w4"), ("twin-1", "w5"), ("w1", "w6")])


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("vm-1: it runs on vm-10, vm-1 and vm-100.", "m1: it runs on w1, m1 and vm-100."),
        ("WARNING node_down (vm-10): off", "WARNING node_down (w1): off"),
        ("volume swarm of swarm is part of swarm x", "volume swarm of w2 is part of swarm x"),
        ("swarm: db will start again on swarm", "w2: db will start again on w2"),
        ("volume db1 on db1 and the image of db1", "volume db1 on w3 and the image of db1"),
    ],
)
def test_a_node_gets_its_inventory_name(text, expected):
    assert NAMES.in_text(text) == expected


@pytest.mark.parametrize(
    "text",
    [
        "docker node update --availability active vm-1",
        "docker node update --role manager vm-1",
        "docker node rm vm-1 vm-10",
        "docker service update --constraint-add 'node.hostname == vm-1' --constraint-rm node.hostname==vm-10 db",
        "add vm-1=HOST to restore_nodes",
        "volume vm-1 in /srv/vm-1, from vm-1:5000/app and from vm-1.example.com",
        "because its host name is vm-1",
        "volume a on twin-1",
        "volume a on w1",
    ],
)
def test_commands_paths_and_ambiguous_names_stay(text):
    assert NAMES.in_text(text) == text
