# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_plan gives a phase the results that it declares, and no others."""

from __future__ import annotations

import dataclasses
from pathlib import Path

import pytest
from cases import CASES, RED
from interpreter import Run
from simulated.call import Failed
from simulated_modules import MODULES
from simulated_swarm import Json
from test_plans import Site, only_manager

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_nodes_back import (
    planner as bring_nodes_back,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.drain_managers import planner as drain_managers


@pytest.fixture
def site(tmp_path: Path) -> Site:
    return Site(tmp_path, None)  # type: ignore[arg-type]


@pytest.fixture
def run(site: Site) -> Run:
    """A finished run that has inspected three managers, and registered the results as __drain_managers_info."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    return Run(site.world, "drain_managers", {}, check=True)


def plan(run: Run, **options: object) -> Json:
    return run._plan({"operation": "drain_managers", **options}, run.variables("m1", {}))


def test_a_required_result_that_no_host_has_registered_is_an_error(run: Run) -> None:
    for variables in run.known.values():
        del variables["__drain_managers_info"]
    result = plan(run)
    assert (result["failed"], result["error"]) == (True, "missing_input")
    assert "__drain_managers_info" in result["msg"]


def test_a_required_result_may_be_missing_on_some_hosts(run: Run) -> None:
    del run.known["w1"]["__drain_managers_info"]
    assert plan(run)["steps"] == run.known["m1"]["__drain_managers_plan"]["steps"] != {}


def test_reading_a_result_that_is_registered_but_not_declared_is_an_error(run: Run, monkeypatch) -> None:
    phases = drain_managers.PLANNER.phases
    monkeypatch.setitem(
        phases, "plan", dataclasses.replace(phases["plan"], decide=lambda play: play.outcome("plan", object))
    )
    assert plan(run)["error"] == "undeclared_input"


def test_an_ignored_result_reads_as_skipped_even_if_it_is_registered(run: Run, monkeypatch) -> None:
    outcomes, declared = [], drain_managers.PLANNER.phases["plan"]

    def decide(play):
        outcomes.append(play.outcome("plan", object))
        return declared.decide(play)

    phase = dataclasses.replace(declared, decide=decide, ignored=["__drain_managers_plan"])
    monkeypatch.setitem(drain_managers.PLANNER.phases, "plan", phase)
    plan(run)
    assert [outcome.skipped for outcome in outcomes] == [True]


def test_health_without_a_remedy_ignores_the_remedy_of_an_earlier_run_in_the_play(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.stop("m3")
    run = Run(site.world, "health", {"health_remedy": "restart", "health_confirmed": True})
    for variables in run.known.values():
        variables["__swarm_applications"] = {**variables["__swarm_applications"], "failures": ["broken earlier"]}

    def failures(remedy: str) -> list[str]:
        variables = {**run.variables("m1", {}), "health_remedy": remedy}
        return run._plan({"operation": "health", "phase": "report"}, variables)["failures"]

    assert (failures("restart"), failures("none")) == (["broken earlier"], [])


@pytest.mark.parametrize("operation", ["restore", "recover_quorum", "move_manager"])
def test_a_recovery_fails_if_the_held_tasks_cannot_be_released(site: Site, operation: str, monkeypatch) -> None:
    case, hold = {**CASES, "move_manager": only_manager}[operation](site), MODULES["swarm_hold"]

    def fail_to_release(call):
        if call.options["after_outage"] and call.options["state"] == "absent":
            raise Failed("the update was rejected")
        return hold(call)

    monkeypatch.setitem(MODULES, "swarm_hold", fail_to_release)
    monkeypatch.setattr(bring_nodes_back, "has_outage_holds", lambda view: True)  # the simulation has none
    assert "the update was rejected" in Run(site.world, operation, case.options).failures["m1"]
