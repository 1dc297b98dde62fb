# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The soak's checker finds each kind of broken promise, and accepts the same situation when the promise is kept."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

TESTS = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS))

from soak import promises  # noqa: E402
from soak.episodes import EPISODES  # noqa: E402
from soak.history import generate  # noqa: E402
from soak.promises import CUT, DOWN, LEFT, LOST, Problem, Run, Violation  # noqa: E402
from soak.records import Copy, Ledger, Record, copies_in  # noqa: E402
from soak.stacks import LAYOUTS, Service  # noqa: E402
from soak.state import Machine, State, Swarm, Task  # noqa: E402

pytestmark = pytest.mark.essential

OLD, NEW = "a" * 12, "b" * 12
STREAM = "shop_db.1:/data"
DATABASE = Service("shop_db", ({"Target": "/data"},))
DUE = Record(STREAM, 2, OLD)
OWN, CONTINUED, FRESH = Copy(STREAM, (OLD, OLD)), Copy(STREAM, (OLD, OLD, NEW)), Copy(STREAM, (NEW, NEW, NEW))
MOVED = Problem(LEFT, "shop_db", "1", "", ("w1",))


def numbers(violations: Iterable[Violation]) -> list[int]:
    return [violation.promise for violation in violations]


def state_with(read: Copy | None, on_worker: Iterable[Copy] = ()) -> State:
    """The task runs on m1, and reads this copy."""
    tasks = (Task("shop_db", "1", "m1", NEW, {STREAM: read}),) if read else ()
    manager = Machine("m1", "manager", tasks=tasks, copies=(read,) if read else ())
    return State({"m1": manager, "w1": Machine("w1", "worker", copies=tuple(on_worker))})


def swarm_with(node: dict[str, Any] | None = None, secrets: Iterable[str] = (), **spec: Any) -> State:
    spec = {"Labels": {}, "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": {}, **spec}
    nodes = [{"ID": "n", "Description": {"Hostname": "w1"}, "Spec": {"Availability": "active", "Labels": {}}}]
    nodes[0]["Spec"] |= node or {}
    settings = dict.fromkeys(("ID", "Spec", "JoinTokens", "TLSInfo"), "")
    swarm = Swarm("m1", settings, nodes, {"shop_db": {"Spec": spec}}, dict.fromkeys(secrets, "id"))
    return replace(state_with(CONTINUED), swarm=swarm)


def with_manager(state: State, **changes: Any) -> State:
    return replace(state, machines={**state.machines, "m1": replace(state.machines["m1"], **changes)})


def test_a_copy_ends_at_a_gap_or_a_torn_line() -> None:
    lines = [f"record {STREAM} {number} {OLD}\n".encode() for number in (1, 2, 3, 4)]
    assert copies_in(bytes(99) + lines[0] + lines[1] + lines[3]) == [OWN]
    assert copies_in(lines[0] + lines[1] + lines[2][:-1]) == [OWN]
    assert copies_in(lines[1] + lines[2]) == []


def test_only_acknowledgements_of_the_own_data_are_due() -> None:
    ledger = Ledger()
    ledger.adopt(OWN)
    ledger.acknowledge(Record(STREAM, 5, OLD))
    ledger.acknowledge(Record(STREAM, 9, NEW))
    assert ledger.due() == {STREAM: Record(STREAM, 5, OLD)}
    ledger.rewind(DUE)
    assert ledger.due() == {STREAM: DUE}


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        (state_with(CONTINUED), []),
        (state_with(None, [OWN]), [(DOWN, ())]),
        (state_with(OWN), [(DOWN, ())]),  # its container has written nothing
        (state_with(FRESH, [OWN]), [(LEFT, ("w1",))]),
        (state_with(FRESH), [(LOST, ())]),
        (state_with(Copy(STREAM, (OLD, NEW, NEW))), [(LOST, ())]),  # one acknowledged record is missing
    ],
)
def test_a_task_must_continue_its_own_data(state: State, expected: list[object]) -> None:
    found = promises.task_problems(state, [DATABASE], ["m1", "w1"], {STREAM: DUE})
    assert [(problem.kind, problem.hosts) for problem in found] == expected


@pytest.mark.parametrize(
    "after",
    [
        swarm_with(Labels={"a": "b"}),
        swarm_with({"Availability": "drain"}),
        swarm_with(secrets=["new"]),
        with_manager(swarm_with(), engine="restarted"),
        with_manager(swarm_with(), volumes={"new": {}}),
        with_manager(swarm_with(), tasks=()),
    ],
)
def test_a_rehearsal_must_change_nothing(after: State) -> None:
    before = promises.fingerprint(swarm_with())
    assert numbers(promises.changes_nothing(before, promises.fingerprint(after))) == [1]
    assert not numbers(promises.changes_nothing(before, promises.fingerprint(swarm_with())))


@pytest.mark.parametrize(
    ("status", "output", "expected"),
    [
        (0, "Running again: shop_db on w1", [2]),
        (0, "WARNING: shop_db is not pinned to m1", [2]),
        (0, "WARNING: shop_db_proxy has left its data on w1", [2]),
        (0, "WARNING: shop_db.1 has left its data on w1", []),
        (2, "ERROR: anything", []),
    ],
)
def test_exit_0_needs_a_warning_that_names_the_service_and_its_data(
    status: int, output: str, expected: list[int]
) -> None:
    assert numbers(promises.applications_work(Run("maintain", status, output), [], [MOVED], ())) == expected


def test_an_old_problem_counts_only_if_the_run_was_asked_to_solve_it() -> None:
    run = Run("restore_data", 0, "")
    assert not numbers(promises.applications_work(run, [MOVED], [MOVED], ()))
    assert numbers(promises.applications_work(run, [MOVED], [MOVED], ["shop_db"])) == [2]


def test_a_closed_port_must_be_named() -> None:
    before = swarm_with(EndpointSpec={"Ports": [{"PublishedPort": 8080}]})
    after = with_manager(before, engine="restarted")
    assert numbers(promises.closed_ports_are_named(Run("backup", 0, ""), before, after)) == [2]
    assert not numbers(promises.closed_ports_are_named(Run("backup", 0, "8080/tcp will close"), before, after))
    assert not numbers(promises.closed_ports_are_named(Run("backup", 0, ""), before, before))


@pytest.mark.parametrize("problem", [MOVED, Problem(DOWN, "shop_db", "1", ""), Problem(CUT, "mesh", "", "", ("w1",))])
def test_health_must_fail_and_name_the_problem(problem: Problem) -> None:
    def judged(status: int, output: str) -> list[int]:
        return numbers(promises.health_tells(Run("health", status, output), [problem], [problem], state_with(None)))

    assert judged(0, "WARNING shop_db w1") == [3]
    assert judged(2, "ERROR something else") == [3]
    assert judged(2, "ERROR shop_db w1") == []


@pytest.mark.parametrize(
    ("output", "is_named"),
    [
        ("WARNING overlay_unreachable: from w1 to m1", True),
        ("WARNING service_name_unresolved (mesh)", True),
        ("WARNING disk_space (w1)", False),
        ("WARNING ipvs_missing (w1): like m1", False),
    ],
)
def test_a_broken_link_is_named_by_its_service_or_both_hosts(output: str, is_named: bool) -> None:
    cut = Problem(CUT, "mesh", "w1>m1", "", ("w1", "m1"))
    assert numbers(promises.applications_work(Run("restore", 0, output), [], [cut], [])) == [2] * (not is_named)


def test_health_must_fail_for_lost_data_only_if_a_point_has_it() -> None:
    lost = [Problem(LOST, "shop_db", "1", "")]
    assert numbers(promises.health_tells(Run("health", 0, ""), lost, lost, state_with(None), ["shop_db"])) == [3]
    assert not numbers(promises.health_tells(Run("health", 0, ""), lost, lost, state_with(None), ["other_db"]))


def test_a_point_and_the_last_copy_need_the_very_record() -> None:
    assert numbers(promises.point_is_whole("P", [Copy(STREAM, (OLD,)), FRESH], [DUE])) == [4]
    assert not numbers(promises.point_is_whole("P", [FRESH, CONTINUED], [DUE]))
    assert numbers(promises.keeps_last_copies([DUE], [FRESH])) == [5]
    assert not numbers(promises.keeps_last_copies([DUE], [FRESH, OWN]))


def test_a_replaced_state_must_be_set_aside() -> None:
    before = swarm_with(secrets=["newer"])
    assert numbers(promises.keeps_state(before, swarm_with())) == [5]
    assert not numbers(promises.keeps_state(before, with_manager(swarm_with(), states_set_aside={"swarm.old"})))


@pytest.mark.parametrize(
    "state",
    [
        swarm_with(Labels={"quorate.swarm.hold": ""}),
        swarm_with(Mode={"Replicated": {"Replicas": 0}}),
        swarm_with(TaskTemplate={"Placement": {"Constraints": ["node.id==n"]}}),
        swarm_with({"Availability": "pause"}),
        with_manager(swarm_with(), tasks=(Task("shop_db", "1", "m1", NEW, is_paused=True),)),
    ],
)
def test_a_temporary_change_must_not_stay(state: State) -> None:
    left = promises.leftovers(state, {"shop_db": DATABASE}, ())
    assert numbers(promises.leaves_nothing(Run("backup", 0, ""), left)) == [6]
    assert numbers(promises.overlap_is_harmless([], left)) == [7]
    assert not promises.leftovers(swarm_with(), {"shop_db": DATABASE}, ())


@pytest.mark.parametrize(
    ("output", "must_succeed", "expected"),
    [
        ("Failed.", False, [8]),
        ("ERROR: MODULE FAILURE", False, [8]),
        ("ERROR: the disk is full", True, [8]),
        ("ERROR: the disk is full", False, []),
        ("Stopped: the plan was not confirmed.", True, []),
        (f"ERROR: wrong key SWMKEY-1-{'x' * 43}", False, [9]),
    ],
)
def test_a_failure_must_have_a_reason(output: str, must_succeed: bool, expected: list[int]) -> None:
    assert numbers(promises.explains_itself(Run("backup", 2, output), must_succeed=must_succeed)) == expected


def test_remedies_are_cut_out_of_their_sentences_and_judged() -> None:
    commands = [
        "docker service update --constraint-rm node.hostname==w1 shop_db",
        "docker service update --force shop_db",
        "docker node update --availability active w1",
    ]
    run = Run("health", 2, "Run {}. Or {}, then {} on m1. See docker service ps shop_db".format(*commands))
    assert promises.remedies(run, ["shop_db", "m1", "w1"]) == commands
    assert numbers(promises.remedy_is_safe(commands[0], [replace(MOVED, kind=DOWN)], [MOVED])) == [8]
    assert not numbers(promises.remedy_is_safe(commands[0], [MOVED], [MOVED]))


def test_the_default_seeds_have_every_episode_and_layout() -> None:
    histories = [generate(seed) for seed in range(1, 31)]
    assert histories == [generate(seed) for seed in range(1, 31)]
    assert {name for history in histories for name, dummy in history.episodes} == set(EPISODES)
    assert {service.stack for history in histories for service in history.services} >= set(LAYOUTS)


def test_the_soak_imports_nothing_of_the_collection() -> None:
    command = [sys.executable, "-X", "importtime", str(TESTS / "soak"), "--list"]
    imported = subprocess.run(command, check=True, capture_output=True, text=True).stderr
    assert "soak.promises" in imported
    assert "ansible_collections" not in imported and "module_utils.operations" not in imported
