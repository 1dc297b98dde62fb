# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.drain_managers.planner import plan, report
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, fleet, info, node, play, without
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.swarm.applications.test_left_data import Scene
from ansible_collections.quorate.swarm.tests.unit.workloads import running, with_workloads


def ids(nodes):
    return [node.id for node in nodes]


def test_all_managers_of_all_swarms_are_drained() -> None:
    infos = fleet(m3=info("m3", containers=["registry"]), r1=info("r1", of="red", nodes=[node("r1")]))
    answer = plan(play(infos, nodes=[]))
    assert {host: ids(targets) for host, targets in answer.steps.items()} == {
        "m1": ["id-m1", "id-m2", "id-m3"],
        "r1": ["id-r1"],
    }
    assert ["registry" in line for line in answer.lines] == [False, False, True, False]


def test_only_those_are_drained_that_are_named() -> None:
    infos = {**fleet(m3=UNREACHABLE), "first": info("m2")}
    del infos["m2"]
    assert ids(plan(play(infos, nodes=["first", "m3"])).steps["m1"]) == ["id-m2", "id-m3"]


@pytest.mark.parametrize(
    ("infos", "named", "words"),
    [
        (fleet(), ["m3", "nobody"], "no swarm of this play has a manager nobody"),
        (fleet(), ["w1"], "w1 (id-w1) is not a manager"),
        ({"m1": info("m1", "locked")}, [], "no manager has a quorum (m1: it is locked (autolock))"),
        (fleet(m2=info("m2", nodes=without("m1"))), [], "there are two swarms"),
    ],
)
def test_it_refuses(infos: dict[str, Any], named: list[str], words: str) -> None:
    with pytest.raises(Refused) as refused:
        plan(play(infos, nodes=named))
    assert words in str(refused.value)


def test_the_only_manager_that_can_run_a_service_is_not_drained():
    infos = with_workloads(fleet(), [api_service("proxy", "node.id==id-m3")], running("proxy", "m3"))
    with pytest.raises(Refused, match="drain_managers_allow_stranded"):
        plan(play(infos, nodes=["m3"]))


@pytest.mark.parametrize(("visits", "is_refused"), [(["m1"], True), (["w1"], False), (["m1", "w1"], True)])
def test_the_data_of_a_stopped_service_on_a_manager_stops_the_drain(visits, is_refused):
    infos = Scene(*visits).scale_to_zero().infos()
    infos["m1"]["nodes"][0] = node("m1")
    with pytest.raises(Refused, match="service db has volume") if is_refused else contextlib.nullcontext():
        assert not [line for line in plan(play(infos, nodes=[])).lines if "WARNING" in line]


def test_the_verdict_tells_drained_from_unchanged_and_failed_managers():
    planned = plan(play(fleet(), nodes=[]))
    answers = {"m1": {"changed": True}, "m2": {"changed": False}, "m3": {"failed": True, "msg": "no room"}}
    items = [{**answer, "item": {"id": f"id-{name}", "name": name}} for name, answer in answers.items()]
    results = {"plan": {"m1": encode(planned)}, "drained": {"m1": {"failed": True, "results": items}}}
    assert report(play(fleet(), nodes=[], task_results=results)).verdict == [
        "m1 was drained. m2 was already drained. m3 could not be drained: see the error above."
    ]
