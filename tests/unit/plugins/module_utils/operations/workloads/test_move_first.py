# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy
from typing import Any, Callable

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.errors import TimedOut
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads.move_first import move_first
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Event, Fate, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.draining_label import (
    DRAINING,
    with_draining,
    without_draining,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service, api_task
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock
from ansible_collections.quorate.swarm.tests.unit.workloads import running, workloads

START_FIRST = {"Order": "start-first", "Parallelism": 1}
PLACING = '{"version":1,"replicas":2,"placement":{"Constraints":["node.id!=id-gone"]},"nodes":{}}'


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"update_config": START_FIRST}, True),
        ({"update_config": START_FIRST, "update": "completed"}, True),
        ({"update_config": START_FIRST, "update": "paused"}, False),
        ({"update_config": START_FIRST, "update": "updating"}, False),
        ({"update_config": START_FIRST, "mode": {"Global": {}}}, False),
        ({"update_config": START_FIRST, "placement": {"MaxReplicas": 1}}, False),
        ({"update_config": START_FIRST, "placement": {"MaxReplicas": 2}}, True),
        ({"update_config": {"Order": "stop-first"}}, False),
        ({"update_config": START_FIRST, "labels": {"quorate.swarm.leaves": "{}"}}, False),
        ({"update_config": START_FIRST, "labels": {"quorate.swarm.placing": PLACING}}, False),
        ({}, False),
    ],
)
def test_only_what_may_run_twice_and_has_room_moves_first(changes: dict[str, Any], expected: bool) -> None:
    """Two tasks run, one of them on the only node that is left."""
    service = api_service("web", replicas=2, **changes)
    (effect,) = impact_of(
        workloads([service], running("web", "w1", "w2"), ["w1", "w2"]), ["id-w1"], Event.DRAIN
    ).effects
    assert (effect.fate is Fate.MOVES_FIRST) is expected


@pytest.mark.parametrize("constraints", [[], ["node.role==worker"]])
def test_a_spec_is_afterwards_as_it_was(constraints: list[str]) -> None:
    spec = api_service("web", *constraints, labels={"team": "a"})["Spec"]
    if not constraints:
        del spec["TaskTemplate"]["Placement"]["Constraints"]
    before = copy.deepcopy(spec)
    moved = with_draining(spec, ["id-w2", "id-w1"])
    assert moved["TaskTemplate"]["Placement"]["Constraints"] == [*constraints, "node.id!=id-w1", "node.id!=id-w2"]
    assert with_draining(moved, ["id-w1", "id-w2"]) == moved
    assert without_draining(moved) == before == spec == without_draining(spec)


class Swarm:
    """An engine whose service web follows its constraints, as swarmkit does it with start-first.

    Attributes:
        starts: How many looks a replacement takes to run; None for ever.
    """

    def __init__(self, *nodes: str, starts: int | None = 2) -> None:
        self.service = api_service("web", update_config=START_FIRST)
        self.running = [api_task("web", node, slot=slot) for slot, node in enumerate(nodes, 1)]
        self.starts = starts
        self.specs: list[dict[str, Any]] = []
        self.fewest = len(nodes)

    def services(self) -> list[dict[str, Any]]:
        return [self.service]

    def update_service(self, service_id: str, change: Callable[[Any], Any], *, attempted: str) -> dict[str, Any]:
        assert service_id == "id-web"
        before = copy.deepcopy(self.service)
        self.service["Spec"] = change(self.service["Spec"])
        self.specs.append(self.service["Spec"])
        for slot in {task["Slot"] for task in self.running}:
            mine = [task for task in self.running if task["Slot"] == slot]
            clean = [task for task in mine if self._may_stay(task)]
            if clean:  # the first clean one is taken, whether it runs or not
                self.running = [task for task in self.running if task["Slot"] != slot or task is clean[0]]
            else:
                self.running.append({**api_task("web", "w9", slot=slot, state="starting"), "looks": self.starts})
        self._count()
        return before

    def _may_stay(self, task: dict[str, Any]) -> bool:
        placement = self.service["Spec"]["TaskTemplate"]["Placement"]
        return f"node.id!={task['NodeID']}" not in (placement.get("Constraints") or ())

    def _count(self) -> None:
        self.fewest = min(self.fewest, sum(task["Status"]["State"] == "running" for task in self.running))

    def tasks(self, *, service_id: str | None = None) -> list[Task]:
        for task in [task for task in self.running if task.get("looks") is not None]:
            task["looks"] -= 1
            if task["looks"] <= 0:
                task.update(Status={"State": "running"}, looks=None)
                self.running = [other for other in self.running if other is task or other["Slot"] != task["Slot"]]
        self._count()
        return [Task.from_api(task) for task in self.running]

    def nodes(self) -> list[str]:
        return sorted(task["NodeID"] for task in self.running)


def test_replacements_run_before_tasks_stop(clock: Clock) -> None:
    swarm: Any = Swarm("w1", "w2")
    before = copy.deepcopy(swarm.service["Spec"])
    move_first(swarm, {"id-w1"}, ["id-web"], timeout=30)
    assert (swarm.nodes(), swarm.fewest) == (["id-w2", "id-w9"], 2)
    assert without_draining(swarm.service["Spec"]) == swarm.service["Spec"]
    assert swarm.specs[-1] == swarm.specs[-2], "docker service rollback would bring the constraint back"
    assert DRAINING not in swarm.service["Spec"]["Labels"]
    assert swarm.service["Spec"]["UpdateConfig"] == before["UpdateConfig"]


def test_a_replacement_that_does_not_start_costs_no_task(clock: Clock) -> None:
    swarm: Any = Swarm("w1", "w2", starts=None)
    with pytest.raises(TimedOut, match="the replacements of web do not run after 30 s"):
        move_first(swarm, {"id-w1"}, ["id-web"], timeout=30)
    assert (swarm.nodes(), swarm.fewest) == (["id-w1", "id-w2"], 2)
    assert DRAINING not in swarm.service["Spec"]["Labels"]


def test_the_constraint_of_an_interrupted_drain_is_removed(clock: Clock) -> None:
    swarm: Any = Swarm("w2")
    before = copy.deepcopy(swarm.service["Spec"])
    swarm.service["Spec"] = with_draining(swarm.service["Spec"], ["id-gone"])
    move_first(swarm, {"id-w1"}, [], timeout=30)
    assert swarm.service["Spec"]["TaskTemplate"]["Placement"].get("Constraints", []) == []
    assert swarm.service["Spec"]["Labels"] == before["Labels"]


@pytest.mark.parametrize("labels", [{DRAINING: "{}"}, {DRAINING: "id-gone", "quorate.swarm.placing": PLACING}])
def test_a_leftover_that_cannot_be_undone_is_left_alone(labels: dict[str, str]) -> None:
    swarm: Any = Swarm("w2")
    swarm.service = api_service("web", "node.id!=id-gone", labels=labels)
    move_first(swarm, {"id-w1"}, [], timeout=30)
    assert not swarm.specs
