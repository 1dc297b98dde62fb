# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.optional_paths import why_unfit
from ansible_collections.quorate.swarm.tests.unit.data_node import (
    Copies,
    DataNode,
    Link,
    actions,
    bind,
    files,
    volume,
    write,
)


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module):
    return DataNode(tmp_path, api, monkeypatch, run_module)


@pytest.fixture
def copies(monkeypatch):
    return Copies(monkeypatch)


def optional(copies, path, content):
    return {**copies.tree(bind(path, size=3), content), "optional": True}


def test_which_paths_need_a_name(node):
    write(
        node.srv,
        {
            "limit": "",
            "large/a/b": "",
            "links/large": Link("../large"),
            "many": dict.fromkeys(map(str, range(1001)), ""),
        },
    )
    os.truncate(node.srv / "limit", 10_000_000)
    os.truncate(node.srv / "large/a/b", 10_000_001)
    os.mkfifo(node.srv / "pipe")
    node.mount(node.srv / "mnt/nas", kind="nfs")
    names = ("limit", "large", "links", "links/large", "many", "pipe", "mnt", "mnt/nas", "gone", "limit/below")
    assert [name for name in names if not why_unfit(str(node.srv / name))] == ["limit", "links"]


@pytest.mark.parametrize(
    ("existing", "content", "expected"),
    [("keep", "new", "new"), ("keep", "", "old"), ("set_aside", "new", "new"), ("set_aside", "", "")],
)
def test_only_the_placeholder_of_a_new_host_is_replaced(node, copies, existing, content, expected):
    write(node.srv / "conf", content)
    actions(node.restore(optional(copies, node.srv / "conf", "old"), existing=existing))
    assert files(node.srv) == {"conf": expected}


def test_missing_paths_return_under_a_running_container_and_a_damaged_one_fails_nothing_else(node, copies):
    snapshots = [
        optional(copies, node.srv / "etc", {"a": "1", "b": "2"}),
        optional(copies, node.srv / "etc/b", "2"),
        optional(copies, node.srv / "damaged", "old"),
        copies.tree(volume("db"), {"table": "rows"}),
    ]
    copies.damaged.add(snapshots[2]["snapshot"])
    node.start("web", node.srv / "etc")
    for state in ("downloaded", "moved", "moved"):
        result = node.restore(*snapshots, state=state, existing="set_aside", resume=state == "moved")
        assert actions(result) == ["restored", "restored", "failed", "restored"]
    assert files(node.srv) == {"etc/a": "1", "etc/b": "2"}
