# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Volumes that the engine lists, although their directories are gone."""

from __future__ import annotations

import os
import shutil
import types

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import Volumes
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.volume_guard import VolumeGuard
from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.info import data_subset
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.survey import data_facts
from ansible_collections.quorate.swarm.tests.unit.data_node import DataNode, volume

NOBODY = 65534


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module):
    node = DataNode(tmp_path, api, monkeypatch, run_module)
    api.answers["/images/json"] = [200, []]
    for name in ("awaited", "bound", "deleted", "intact", "linked"):
        node.add_volume(name)
    node.volumes["bound"]["Options"] = volume("bound", node.srv)["options"]
    for name in ("bound", "deleted", "linked"):
        shutil.rmtree(node.root / "volumes" / name)
    (node.root / "volumes/linked").symlink_to(tmp_path / "unmounted")
    VolumeGuard(node.root, "awaited").set()
    return node


def test_only_a_volume_whose_content_is_gone_counts_as_deleted(node):
    facts = data_facts(Engine(f"unix://{node.folder}/none.sock"), False, node.root)
    assert [listed.name for listed in facts.volumes if listed.is_deleted] == ["deleted"]


def test_a_bound_volume_gets_its_mount_point_back(node):
    volumes = Volumes(Engine(f"unix://{node.folder}/none.sock"), node.root)
    volumes.provide(volumes.locate(volume("bound")))
    assert (node.root / "volumes/bound/_data").is_dir()


def test_a_user_who_cannot_read_the_data_root_is_told_so_instead_of_finding_nothing(node):
    engine = Engine(f"unix://{node.folder}/none.sock")
    host = types.SimpleNamespace(engine=engine, state=types.SimpleNamespace(path=node.root / "swarm"))
    own_user = os.geteuid()
    node.root.chmod(0)
    os.seteuid(own_user or NOBODY)
    try:
        with pytest.raises(SwarmError, match=r"read the volumes.*Permission denied.*with become"):
            data_subset(host, False)
    finally:
        os.seteuid(own_user)
        node.root.chmod(0o700)
