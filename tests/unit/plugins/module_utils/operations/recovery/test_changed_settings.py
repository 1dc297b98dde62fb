# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What becomes of them in a recovery, test_recover.py tests."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import SETTINGS_NOTE
from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.changed_settings import (
    change_settings_temporarily,
    put_back,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi, Request

USUAL = {"SnapshotInterval": 10_000, "LogEntriesForSlowFollowers": 500}
SPEC = {"Raft": USUAL, "Name": "default", "Labels": {"mine": "1"}}


@pytest.fixture
def specs(api: FakeApi) -> list[dict[str, Any]]:
    """The specs that a swarm has had, the current one last."""
    specs: list[dict[str, Any]] = [SPEC]

    def update(request: Request) -> list[Any]:
        specs.append(request.body)
        return [200, ""]

    api.answers["GET /swarm"] = lambda dummy: [200, {"ID": "blue", "Version": {"Index": 7}, "Spec": specs[-1]}]
    api.answers["POST /swarm/update"] = update
    return specs


def test_they_are_changed_for_the_time_of_the_block(specs: list[dict[str, Any]]) -> None:
    with change_settings_temporarily(Engine(), "Raft", {"SnapshotInterval": 1}) as index:
        assert index == 7
        assert specs[-1]["Raft"] == {**USUAL, "SnapshotInterval": 1}
        assert set(specs[-1]["Labels"]) == {"mine", SETTINGS_NOTE}
    assert (specs[-1], len(specs)) == (SPEC, 3)


def test_a_section_that_the_swarm_does_not_tell_is_put_back_as_it_was(specs: list[dict[str, Any]]) -> None:
    specs.append({"Name": "default"})
    with change_settings_temporarily(Engine(), "Raft", {"SnapshotInterval": 1}):
        pass
    assert [spec["Raft"] for spec in specs[2:]] == [{"SnapshotInterval": 1}, {}]


def test_where_the_block_fails_they_can_still_be_put_back(specs: list[dict[str, Any]]) -> None:
    with pytest.raises(KeyError), change_settings_temporarily(Engine(), "Raft", {"SnapshotInterval": 1}):
        raise KeyError
    assert specs[-1]["Raft"]["SnapshotInterval"] == 1
    assert put_back(Engine()) is True
    assert specs[-1] == SPEC
    assert put_back(Engine()) is False
    assert len(specs) == 3


def test_nothing_is_noted_that_could_not_be_changed(specs: list[dict[str, Any]], api: FakeApi) -> None:
    api.answers["POST /swarm/update"] = [500, {"message": "no"}]
    with (
        pytest.raises(EngineError, match="change Raft of the swarm's settings"),
        change_settings_temporarily(Engine(), "Raft", {"SnapshotInterval": 1}),
    ):
        pytest.fail("they are changed")
    assert specs == [SPEC]
