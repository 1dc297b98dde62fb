# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before a volume's directory is deleted or renamed."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import Volumes
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.volume_guard import VolumeGuard
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.workspace import Workspace, remove_leftovers
from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError
from ansible_collections.quorate.swarm.tests.unit.data_node import DataNode, files

CONTENT = {"table": "rows"}


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module):
    return DataNode(tmp_path, api, monkeypatch, run_module)


@pytest.mark.parametrize("obstacle", ["container", "mount"])
def test_busy_content_below_a_linked_volumes_directory_is_kept(node, obstacle):
    (node.root / "volumes").rename(node.srv)
    (node.root / "volumes").symlink_to(node.srv)
    node.add_volume("db", CONTENT)
    if obstacle == "container":
        node.start("reader", "db")
    else:
        node.mount(node.data("db").resolve())
    with pytest.raises(EngineError):
        Volumes(Engine(), node.root).remove("db")
    assert files(node.data("db")) == CONTENT


def test_a_volume_with_files_stays_mountable(node):
    node.add_volume("db", CONTENT)
    VolumeGuard(node.root, "db").set()
    assert files(node.data("db")) == CONTENT


def test_an_empty_volume_on_its_own_disk_stays_mountable(node):
    node.mount(node.data("db"))
    VolumeGuard(node.root, "db").set()
    assert node.data("db").is_dir()


def test_the_cleanup_of_a_backup_keeps_the_workspace_of_a_restore(node):
    volumes = Volumes(Engine(), node.root)
    with Workspace.in_data_root(volumes, "restore", "db").create_temporarily() as download:
        remove_leftovers(volumes, "backup")
        assert download.exists()
        remove_leftovers(volumes, "restore")
        assert not download.exists()
