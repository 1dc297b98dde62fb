# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that is postponed counts as missing until it has arrived."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_data_arrival
from ansible_collections.quorate.swarm.tests.unit.data_node import Copies, DataNode, actions, bind, files, volume, write


@pytest.fixture(name="node")
def _node(tmp_path, api, monkeypatch, run_module):
    return DataNode(tmp_path, api, monkeypatch, run_module)


@pytest.mark.parametrize("is_used", [False, True])
def test_an_empty_volume_does_not_pass_for_its_data(node, monkeypatch, is_used):
    large = Copies(monkeypatch).tree(volume("media"), {"photo": "large"})
    node.add_volume("media")
    assert actions(node.restore(large, postponed=[large["snapshot"]])) == ["postponed"] and not node.storage()
    if is_used:
        write(node.data("media"), {"photo": "new"})
    result = node.run_module(swarm_data_arrival.main, state="restored", snapshots=[large], **node.options)
    assert actions(result) == ["kept" if is_used else "restored"] and result["data"][0]["was_postponed"]
    assert result["storage"][0]["volumes"] == ["media"]
    assert files(node.data("media")) == {"photo": "new" if is_used else "large"}


def test_nested_copies_are_not_postponed(node, monkeypatch):
    copies = Copies(monkeypatch)
    both = copies.tree(bind(node.srv), {"a": "outer"}), copies.tree(bind(node.srv / "in"), {"b": "inner"})
    assert actions(node.restore(*both, postponed=list(copies.stored))) == ["restored", "restored"]
