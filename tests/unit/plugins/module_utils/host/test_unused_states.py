# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Swarm state that lies in another data root than the engine's."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host import data_root


@pytest.fixture
def default(tmp_path, monkeypatch):
    """The state directory in the default data root."""
    monkeypatch.setattr(data_root, "DEFAULT_DATA_ROOT", str(tmp_path / "docker"))
    monkeypatch.setattr(data_root, "DAEMON_JSON", tmp_path / "daemon.json")
    (tmp_path / "docker/swarm").mkdir(parents=True)
    (tmp_path / "docker/swarm/docker-state.json").write_text("{}")
    return tmp_path / "docker/swarm"


def test_state_in_the_default_data_root_is_found(default, tmp_path):
    assert data_root.unused_states(tmp_path / "snap/swarm") == [str(default)]


def test_the_state_in_use_is_not_listed_under_another_name(default, tmp_path):
    (tmp_path / "link").symlink_to(default.parent)
    assert data_root.unused_states(tmp_path / "link/swarm") == []


def test_the_empty_directory_of_an_engine_in_no_swarm_is_no_state(default, tmp_path):
    (default / "docker-state.json").unlink()
    assert data_root.unused_states(tmp_path / "snap/swarm") == []


def test_a_configured_data_root_that_the_engine_ignores_is_found(default, tmp_path):
    default.parent.rename(tmp_path / "data")
    data_root.DAEMON_JSON.write_text(json.dumps({"data-root": str(tmp_path / "data")}))
    assert data_root.unused_states(default) == [str(tmp_path / "data/swarm")]
