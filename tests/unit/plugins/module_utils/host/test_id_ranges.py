# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Engines with another data root, or with userns-remap."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import is_system_mount
from ansible_collections.quorate.swarm.plugins.module_utils.host import data_root, id_ranges


@pytest.mark.parametrize(("setting", "flag"), [({"userns-remap": "default"}, ""), ({}, "--userns-remap=dockremap:x")])
def test_the_state_of_a_stopped_engine_is_below_the_range_in_use(tmp_path, monkeypatch, setting, flag):
    files = [tmp_path / "subuid", tmp_path / "subgid"]
    files[0].write_text("admin:100000:65536\ndockremap:165536:65536\ndockremap:300000:65536\n")
    files[1].write_text("dockremap:231072:65536\n")
    (tmp_path / "daemon.json").write_text(json.dumps({"data-root": str(tmp_path), **setting}))
    monkeypatch.setattr(id_ranges, "SUBORDINATE_IDS", files)
    definition = f"dockerd --config-file {tmp_path}/daemon.json {flag}"
    assert data_root.state_directory({}, None, lambda: definition) == tmp_path / "165536.231072/swarm"
    (tmp_path / "300000.231072").mkdir()
    assert data_root.state_directory({}, None, lambda: definition) == tmp_path / "300000.231072/swarm"


@pytest.mark.parametrize(
    ("source", "root", "expected"),
    [
        ("//", "/data", True),
        ("//var/lib/docker/volumes", "/var/lib/docker", True),
        ("/data/volumes/", "/data", True),
        ("/data", "/data/100000.100000", True),
        ("/data", "/data/docker", False),
        ("/data/volumes/app/_data", "/data", False),
        ("/data/volumes", "/var/lib/docker", False),
    ],
)
def test_the_mounts_of_agents(source, root, expected):
    assert is_system_mount({"Source": source}, Path(root)) is expected
