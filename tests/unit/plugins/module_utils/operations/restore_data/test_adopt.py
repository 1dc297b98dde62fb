# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import functools
import itertools
import os

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import read_lineages
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_adopt
from ansible_collections.quorate.swarm.tests.unit.data_node import NODE_ID, Copies, DataNode, Link, files, volume, write

FORMER = "f" * 25
OLD, NEW = f"db.{FORMER}", f"db.{NODE_ID}"
ROWS = {"table": "rows"}


@pytest.fixture
def new_node(tmp_path, api, monkeypatch, run_module):
    numbers = itertools.count()
    return lambda: DataNode(tmp_path / str(next(numbers)), api, monkeypatch, run_module)


@pytest.fixture
def node(new_node):
    return new_node()


@pytest.fixture
def adopt(run_module):
    return functools.partial(run_module, swarm_data_adopt.main, former_nodes=[FORMER])


@pytest.mark.parametrize("existing", [None, {}, {"provisioned": {}}])
def test_a_volume_gets_the_new_node_id_with_its_labels_and_its_lineage(node, adopt, monkeypatch, existing):
    node.restore(Copies(monkeypatch).tree(volume(OLD, labels={"stack": "shop"}, lineage="first"), ROWS))
    node.add_volume("other", ROWS)
    if existing is not None:
        node.add_volume(NEW, existing, labels={"stack": "shop"})
    assert adopt(check=True)["renamed"] == {OLD: NEW} and files(node.data(OLD)) == ROWS
    assert adopt()["renamed"] == {OLD: NEW} and sorted(node.volumes) == [NEW, "other"]
    assert files(node.data(NEW)) == ROWS and node.volumes[NEW]["Labels"] == {"stack": "shop"}
    assert [(each.source, each.id) for each in read_lineages(node.root)] == [(NEW, "first")]
    assert not adopt()["changed"]


def test_a_volume_with_content_under_the_new_name_stays(node, adopt):
    node.add_volume(OLD, ROWS)
    node.add_volume(NEW, {"table": "newer"})
    assert not adopt()["changed"]
    assert (files(node.data(OLD)), files(node.data(NEW))) == (ROWS, {"table": "newer"})


def test_of_two_former_nodes_one_gets_the_name_and_the_other_keeps_its_data(node, adopt):
    node.add_volume(OLD, ROWS)
    node.add_volume(f"db.{'g' * 25}", {"table": "other"})
    assert adopt(former_nodes=[FORMER, "g" * 25])["renamed"] == {OLD: NEW}
    assert [files(node.data(name)) for name in sorted(node.volumes)] == [{"table": "other"}, ROWS]


def test_a_bound_volume_keeps_its_directory(node, adopt):
    write(node.srv, ROWS)
    options = volume(OLD, node.srv)["options"]
    node.add_volume(OLD, options=options)
    assert adopt()["renamed"] == {OLD: NEW} and node.volumes[NEW]["Options"] == options and files(node.srv) == ROWS


@pytest.mark.parametrize("content", [ROWS, {"spool": {}}])
@pytest.mark.parametrize("is_linked", [False, True])
def test_a_rerun_after_a_kill_ends_with_the_content_under_the_new_name(new_node, adopt, is_linked, content):
    for changes in itertools.count():
        node = new_node()
        if is_linked:
            node.mount(node.folder / "disk")
            node.add_linked_volume(OLD, node.folder / "disk/db", content)
        else:
            node.add_volume(OLD, content)
        was_killed = node.killed_after(changes, adopt)
        assert not adopt().get("failed")
        assert os.listdir(node.data(NEW)) == list(content) and node.data(NEW).is_symlink() is is_linked
        if not was_killed:
            assert changes > 2 and list(node.volumes) == [NEW]
            break


@pytest.mark.parametrize(
    ("obstacle", "cause"),
    [
        (lambda node: node.start("db", OLD), "a container uses it already"),
        (lambda node: node.mount(node.data(OLD)), "a file system is mounted on"),
        (lambda node: node.mount(node.data(OLD) / "wal"), "a file system is mounted on"),
        (lambda node: node.add_volume(NEW, {"certs": Link("/etc")}), "is a link or has links"),
    ],
)
@pytest.mark.parametrize("check", [True, False])
def test_an_obstacle_is_refused_before_any_volume_is_renamed(node, adopt, obstacle, cause, check):
    node.add_volume(f"cache.{FORMER}", ROWS)
    node.add_volume(OLD, ROWS)
    obstacle(node)
    before = files(node.root)
    assert cause in adopt(check=check)["msg"] and files(node.root) == before


def test_host_names_and_a_host_outside_a_swarm_are_refused(node, adopt):
    assert "not a node ID" in adopt(former_nodes=["w1"])["msg"]
    node.api.answers["/info"][1]["Swarm"].update(NodeID="", LocalNodeState="inactive")
    assert "in no swarm" in adopt()["msg"]
