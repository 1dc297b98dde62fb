# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An engine that does not answer is fenced only if nothing on its host can start it."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.swarm.recovery.test_swarms_and_fencing import (
    HERE,
    fence,
)

STATE = "/var/lib/docker/swarm"
MANAGER = {"path": STATE, "exists": True, "cluster_id": "blue", "node_id": "id-m2", "role": "manager"}
DAMAGED = {**MANAGER, "problems": [f"Could not read {STATE}/raft/wal-v3-encrypted/0.wal: crc mismatch."]}


def fenced(units: list[str], stored: dict[str, Any] | None, **more: Any) -> dict[str, Any]:
    down = {"state": "daemon_down", "engine": {"active_units": units}, "state_directory": stored}
    return fence({**HERE, "m2": down}, lost=["m2", "m3"], **more)


@pytest.mark.parametrize(
    "units", [["docker.socket"], ["docker.service"], ["docker.socket", "quorate-swarm-start.timer"]]
)
@pytest.mark.parametrize("stored", [MANAGER, DAMAGED, {"path": STATE, "exists": True}, None])
def test_an_active_unit_is_named_in_the_command_that_stops_it(units: list[str], stored: dict[str, Any] | None) -> None:
    plan = fenced(units, stored)
    (reason,) = plan["reasons"]
    assert plan["stopped"] == []
    assert f"ansible m2 --become -a 'systemctl stop {' '.join(units)}'" in reason


def test_the_rollback_of_an_interrupted_operation_is_not_to_be_stopped() -> None:
    (reason,) = fenced(["docker.socket", "quorate-swarm-dead-man.service"], MANAGER)["reasons"]
    assert "systemctl stop" not in reason


@pytest.mark.parametrize(
    ("units", "stored"),
    [
        ([], DAMAGED),
        (["docker.socket"], {**MANAGER, "role": "worker"}),
        (["docker.socket"], {**MANAGER, "cluster_id": "green"}),
        (["docker.socket"], {"path": STATE, "exists": False}),
    ],
)
def test_a_host_on_which_no_manager_of_the_swarm_can_start_is_fenced(units: list[str], stored: dict[str, Any]) -> None:
    plan = fenced(units, stored)
    assert (plan["stopped"], plan["reasons"]) == (["m2"], [])


def test_a_recovery_stops_it_unless_the_start_afterwards_would_cut_its_log() -> None:
    assert fenced(["docker.socket"], MANAGER, may_stop=True)["running"] == ["m2"]
    plan = fenced(["docker.socket"], DAMAGED, may_stop=True)
    assert (plan["running"], plan["stopped"], len(plan["reasons"])) == ([], [], 1)


@pytest.mark.parametrize(
    ("state", "remedy"), [("locked", "member of swarm unknown"), ("daemon_down", "systemctl stop")]
)
def test_a_recovery_does_not_stop_the_engine_of_an_unidentified_swarm(state, remedy):
    unidentified = {"state": state, "engine": {"active_units": ["docker.socket"]}}
    plan = fence({**HERE, "m2": unidentified}, lost=["m2", "m3"], may_stop=True)
    assert (plan["running"], plan["stopped"]) == ([], [])
    assert remedy in plan["reasons"][0]
