# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs that the planners declare agree with what the roles register."""

from __future__ import annotations

import collections
import functools

import yaml

from ansible_collections.quorate.swarm.plugins.action.swarm_plan import find_phase
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import NO_ANSWER
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.planner import short_name
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import ROLES
from ansible_collections.quorate.swarm.tests.unit.role_flow import PlannerCall, ignored_failures, planner_calls

#: bring_back shares its tasks with replay, but its plan never asks for the specs of an archive.
ONLY_FOR_REPLAY = ("__swarm_specs",)


@functools.cache
def calls() -> list[PlannerCall]:
    return list(planner_calls())


def test_the_calls_in_shared_files_are_found() -> None:
    found = {(call.operation, call.phase) for call in calls()}
    assert found >= {("replay", "ask"), ("maintain", "round_applications_again")}


def test_a_required_input_is_registered_on_every_path_to_its_phase() -> None:
    uncertain = {
        (call.file, call.operation, call.phase, name)
        for call in calls()
        for name in find_phase(call.operation, call.phase).required
        if name not in call.certain
    }
    assert uncertain == set()


def test_an_optional_input_is_registered_on_some_path_to_its_phase() -> None:
    possible: dict[tuple[str, str], set[str]] = collections.defaultdict(set)
    for call in calls():
        possible[call.operation, call.phase] |= call.possible
    never = {(*key, name) for key, names in possible.items() for name in find_phase(*key).optional if name not in names}
    assert never == set()


def test_no_optional_input_is_left_over_from_an_earlier_role() -> None:
    reset = yaml.safe_load((ROLES / "swarm/tasks/enter.yml").read_text())[0]["ansible.builtin.set_fact"]
    optional = {name for call in calls() for name in find_phase(call.operation, call.phase).optional}
    optional.add("__repair_diagnosis")  # the subject of repair reads it in the phase before its task too
    of_the_user = {"ansible_failed_result", "ansible_failed_task", "backup_result"}
    assert {name for name, value in reset.items() if value == NO_ANSWER} == optional - of_the_user


def test_no_two_inputs_of_a_phase_are_read_by_the_same_name() -> None:
    for call in calls():
        phase = find_phase(call.operation, call.phase)
        names = [short_name(call.operation, name) for name in (*phase.inputs, *phase.ignored)]
        assert len(names) == len(set(names)), call


def test_a_result_whose_failure_is_ignored_is_read_later() -> None:
    """Otherwise the run would succeed although the task has failed."""
    unread = {
        (each.role, each.result)
        for each in ignored_failures()
        if not each.is_read_by_task and not is_input(each.result, each.later_calls)
    }
    assert unread == {("bring_back", result) for result in ONLY_FOR_REPLAY}


def is_input(result: str, later: list[PlannerCall]) -> bool:
    if result.endswith("_delegated"):  # it reaches the planner as part of the result that it is named after
        return True
    phases = (find_phase(call.operation, call.phase) for call in later)
    return any(result in phase.inputs for phase in phases)
