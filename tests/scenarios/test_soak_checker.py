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

from soak import papers, promises  # noqa: E402
from soak.excuses import Circumstances  # noqa: E402
from soak.outcomes import GONE, OLDER, RETURNS, forecast_is_true, outcome_of  # noqa: E402
from soak.problems import ALTERED, CUT, DOWN, LEFT, LOST, Problem, task_problems  # noqa: E402
from soak.promises import Run, Violation  # noqa: E402
from soak.records import Copy, JobRun, Ledger, Record, copies_in  # noqa: E402
from soak.services import Intent, Kind, Mount, Restart, Service  # noqa: E402
from soak.state import Machine, State, Swarm, Task  # noqa: E402

pytestmark = [pytest.mark.essential, pytest.mark.hostless]

OLD, NEW = "a" * 12, "b" * 12
STREAM = "shop_db.1:/data"
DATABASE = Service("shop_db", (Mount(Kind.BIND, "/srv/db"),))
ORDINARY = Circumstances({"shop_db": DATABASE}, ["m1", "w1"])
DUE = Record(STREAM, 2, OLD)
OWN, CONTINUED, FRESH = Copy(STREAM, (OLD, OLD)), Copy(STREAM, (OLD, OLD, NEW)), Copy(STREAM, (NEW, NEW, NEW))
MOVED = Problem(LEFT, "shop_db", "1", "", ("w1",))


def numbers(violations: Iterable[Violation]) -> list[int]:
    return [violation.promise for violation in violations]


def state_with(read: Copy | None, on_worker: Iterable[Copy] = ()) -> State:
    """The task runs on m1, and reads this copy."""
    tasks = (Task("shop_db", "1", "m1", NEW, {STREAM: read}),) if read else ()
    manager = Machine("m1", "manager", tasks=tasks, directories={"/srv/db": [read] if read else []})
    return State({"m1": manager, "w1": Machine("w1", "worker", directories={"/srv/db": list(on_worker)})})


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
    found = task_problems(state, [DATABASE], ["m1", "w1"], {STREAM: DUE})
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
    deployed = replace(ORDINARY, was_deployed=True)
    assert numbers(promises.applications_work(Run("maintain", status, output), deployed, [MOVED], ())) == expected


def test_an_old_problem_counts_only_if_the_run_was_asked_to_solve_it() -> None:
    run = Run("restore_data", 0, "")
    assert not numbers(promises.applications_work(run, replace(ORDINARY, before=[MOVED]), [MOVED], ()))
    assert numbers(promises.applications_work(run, replace(ORDINARY, before=[MOVED]), [MOVED], ["shop_db"])) == [2]


@pytest.mark.parametrize(
    ("playbook", "condition", "was_down", "option", "expected"),
    [
        ("unlock", "none", True, "--force", []),
        ("unlock", "none", True, "--detach", [2]),
        ("unlock", "none", False, "--force", [2]),
        ("unlock", "any", True, "--force", [2]),
        ("restore", "none", True, "--force", [2]),
    ],
)
def test_a_server_that_swarm_leaves_down_needs_its_start_command(playbook, condition, was_down, option, expected):
    down = replace(MOVED, kind=DOWN)
    services = {"shop_db": replace(DATABASE, restart=Restart(condition))}
    found = replace(ORDINARY, services=services, before=[down] * was_down)
    run = Run(playbook, 0, f"WARNING shop_db: docker service update {option} shop_db")
    assert numbers(promises.applications_work(run, found, [down], ["shop_db"])) == expected


def test_a_closed_port_must_be_named() -> None:
    before = swarm_with(EndpointSpec={"Ports": [{"PublishedPort": 8080}]})
    after = with_manager(before, engine="restarted")
    assert numbers(promises.closed_ports_are_named(Run("backup", 0, ""), before, after)) == [2]
    assert not numbers(promises.closed_ports_are_named(Run("backup", 0, "8080/tcp will close"), before, after))
    assert not numbers(promises.closed_ports_are_named(Run("backup", 0, ""), before, before))


@pytest.mark.parametrize("problem", [MOVED, Problem(DOWN, "shop_db", "1", ""), Problem(CUT, "mesh", "", "", ("w1",))])
def test_health_must_fail_and_name_the_problem(problem: Problem) -> None:
    state = state_with(None if problem.kind == DOWN else FRESH)

    def judged(status: int, output: str) -> list[int]:
        return numbers(promises.health_tells(Run("health", status, output), [problem], [problem], state))

    assert judged(0, "WARNING shop_db w1") == ([] if problem.kind == CUT else [3])
    assert judged(0, "") == [3]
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
    assert numbers(promises.health_tells(Run("health", 2, output), [cut], [cut], state_with(None))) == [3] * (
        not is_named
    )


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
    assert numbers(promises.leaves_nothing(Run("backup", 0, "WARNING: shop_db, w1"), ORDINARY, left)) == [6]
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


def test_an_overwritten_file_has_the_turns_of_its_writers() -> None:
    assert copies_in(f"state {STREAM} {OLD}:2 {NEW}:3\n    ".encode()) == [CONTINUED]


@pytest.mark.parametrize(
    ("kind", "history", "is_excused"),
    [
        (DOWN, {}, False),
        (DOWN, {"cut_off": ["shop_db"]}, True),
        (DOWN, {"cut_off": ["shop_db"], "repaired": ["shop_db"]}, False),
        (DOWN, {"services": {"shop_db": replace(DATABASE, pin="id", homes=("w2",))}}, True),
        (LEFT, {}, False),
        (LEFT, {"cut_off": ["shop_db"]}, False),
        (LEFT, {"before": [MOVED]}, True),
        (LEFT, {"before": [MOVED], "repaired": ["shop_db"]}, False),
        (LOST, {"before": [MOVED]}, False),
        (CUT, {}, False),
        (ALTERED, {}, False),
    ],
)
def test_a_warning_excuses_only_the_unavoidable(kind: str, history: dict[str, Any], is_excused: bool) -> None:
    run, problem = Run("restore", 0, "WARNING: shop_db, w1"), replace(MOVED, kind=kind)
    found = promises.applications_work(run, replace(ORDINARY, **history), [problem], ["shop_db"])
    assert numbers(found) == [2] * (not is_excused)


@pytest.mark.parametrize(("directory", "expected"), [("/srv/db", []), ("/srv/db.before-move", [LEFT])])
def test_a_finished_job_needs_its_data_but_no_task(directory: str, expected: list[str]) -> None:
    state = with_manager(state_with(None), directories={directory: [OWN]})
    found = task_problems(state, [replace(DATABASE, intent=Intent.FINISHED)], ["m1"], {STREAM: DUE})
    assert [problem.kind for problem in found] == expected


@pytest.mark.parametrize(
    ("provided", "spooled", "expected"), [({"/site"}, 2, []), (set(), 1, [ALTERED]), ({"/site"}, 3, [ALTERED])]
)
def test_a_task_needs_what_it_reads_and_not_what_it_deleted(
    provided: set[str], spooled: int, expected: list[str]
) -> None:
    service = replace(DATABASE, mounts=(*DATABASE.mounts, Mount(Kind.PROVIDED, "/srv", "/site")))
    state = state_with(CONTINUED)
    state = with_manager(state, tasks=(replace(state.tasks[0], provided=frozenset(provided), spooled=spooled),))
    assert [problem.kind for problem in task_problems(state, [service], ["m1"], {STREAM: DUE})] == expected


@pytest.mark.parametrize(
    ("read", "elsewhere", "status", "expected"),
    [(CONTINUED, OWN, 0, []), (OWN, CONTINUED, 2, [5]), (OWN, FRESH, 0, [2]), (OWN, FRESH, 2, [])],
)
def test_a_move_keeps_acknowledged_writes(read: Copy, elsewhere: Copy, status: int, expected: list[int]) -> None:
    run, state = Run("move_data", status, "WARNING: shop_db, w1"), state_with(read, [elsewhere])
    assert numbers(promises.move_keeps_writes(run, {STREAM: DUE}, [CONTINUED.last], state)) == expected


def test_another_operation_must_leave_the_hold_of_a_move() -> None:
    hold = [("shop_db", "has the label quorate.swarm.hold")]
    assert numbers(promises.leaves_move_alone(hold, [])) == [7]
    assert not numbers(promises.leaves_move_alone(hold, hold))


def test_omitted_data_needs_a_warning() -> None:
    assert numbers(promises.omissions_are_named(Run("backup_data", 0, "Skipped /srv/db"), ["/srv/db"])) == [4]
    assert not numbers(promises.omissions_are_named(Run("backup_data", 0, "WARNING: /srv/db"), ["/srv/db"]))


@pytest.mark.parametrize(
    ("restored", "expected"), [({"/a": "1"}, []), ({}, [10]), ({"/a": "0"}, [10]), ({"/a": "1", "/deleted": "2"}, [10])]
)
def test_latest_must_have_exactly_the_files_of_the_last_backup(restored: dict[str, str], expected: list[int]) -> None:
    assert numbers(promises.files_are_newest(restored, {"/a": "1"})) == expected


def test_retention_must_keep_the_copy_from_before_and_no_history(tmp_path: Path) -> None:
    subprocess.run(["sh", "-ec", papers.write(str(tmp_path), "log")], check=True)
    before = copies_in(Path(papers.path(str(tmp_path), "log")).read_bytes())
    assert numbers(promises.keeps_copy_from_before([papers.mark("log")], [OWN])) == [5]
    assert not numbers(promises.keeps_copy_from_before([papers.mark("log")], [OWN, *before]))
    assert numbers(promises.keeps_no_history(["A"], ["A", "B"])) == [12]
    assert not numbers(promises.keeps_no_history(["A"], ["B"]))


@pytest.mark.parametrize(
    ("warnings", "expected"), [("--W-", []), ("----", [4]), ("--WW", [12]), ("W---", []), ("W--W", [12]), ("-WWW", [])]
)
def test_shrunk_data_gets_one_warning(warnings: str, expected: list[int]) -> None:
    """It shrinks before the third of four backups."""
    other = "inbox\nWARNING: media. Run ansible-playbook -e restore_data=volume/inbox"
    runs = [Run("backup_data", 0, "WARNING: inbox" if sign == "W" else other) for sign in warnings]
    assert numbers(promises.warns_once("inbox", runs[:2], runs[2], runs[3:])) == expected


def test_the_warning_about_an_empty_backup_neither_repeats_nor_replaces_that_about_a_loss() -> None:
    empty = "WARNING: the backup of inbox has no files. If that is as intended, add empty_backup:mail"
    quiet, loss, still_empty = (Run("backup_data", 0, output) for output in ("", "WARNING: inbox", empty))
    assert not numbers(promises.warns_once("inbox", [quiet], loss, [still_empty]))
    assert numbers(promises.warns_once("inbox", [quiet], still_empty, [])) == [4]


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ("[00:01] Plan\n[00:09] Check\nshop_db has older data", []),
        ("[00:01] Plan\nshop_db gets older data\n[00:09] Check\nshop_db runs", [10]),
    ],
)
def test_the_verdict_must_name_a_service_with_older_data(output: str, expected: list[int]) -> None:
    assert numbers(promises.older_data_is_named(Run("restore", 0, output), ["shop_db"])) == expected


def test_latest_must_have_the_newest_data_and_archive() -> None:
    assert numbers(promises.latest_is_newest([OWN], [CONTINUED.last])) == [10]
    assert not numbers(promises.latest_is_newest([CONTINUED], [CONTINUED.last]))
    specs = {"shop_db": replace(DATABASE, revision=1).spec("", {})}
    assert numbers(promises.archive_is_newest(specs, {"shop_db": 2})) == [10]
    assert not numbers(promises.archive_is_newest(specs, {"shop_db": 1}))


@pytest.mark.parametrize(
    ("output", "accepted", "unavoidable", "expected"),
    [
        ("WARNING: seed will run again", [], [], [11]),
        ("WARNING: seed has no task", [], ["seed"], [11]),
        ("WARNING: seed will run again", [], ["seed"], []),
        ("", ["seed"], [], []),
    ],
)
def test_a_finished_job_runs_again_only_with_consent(
    output: str, accepted: list[str], unavoidable: list[str], expected: list[int]
) -> None:
    assert numbers(promises.jobs_stay_finished(Run("restore", 0, output), ["seed"], accepted, unavoidable)) == expected


@pytest.mark.parametrize(("replicas", "host", "expected"), [(1, "w1", ["seed"]), (0, "m1", ["seed"]), (0, "w1", [])])
def test_only_a_global_job_has_a_first_run_on_each_host(replicas: int, host: str, expected: list[str]) -> None:
    services = {"seed": Service("seed", intent=Intent.FINISHED, replicas=replicas)}
    assert promises.reruns([JobRun("seed", "m1", OLD)], [JobRun("seed", host, NEW)], services) == expected


@pytest.mark.parametrize(
    ("status", "output", "expected"),
    [
        (0, "WARNING seed", []),
        (2, "  ERROR down (crasher)\n  WARNING seed", []),
        (2, "ERROR: these do not work:\n  crasher", []),
        (2, "  ERROR down (crasher)\n  ERROR down (seed)", [12]),
        (2, "ERROR: two problems\n  ERROR down (crasher)\n  ERROR down (seed)", [12]),
        (2, "  ERROR one manager\n  WARNING crasher", [12]),
    ],
)
def test_only_a_broken_service_may_raise_an_alarm(status: int, output: str, expected: list[int]) -> None:
    assert numbers(promises.no_false_alarm(Run("health", status, output), ["crasher"])) == expected


def test_the_soak_imports_nothing_of_the_collection() -> None:
    command = [sys.executable, "-X", "importtime", str(TESTS / "soak"), "--list"]
    imported = subprocess.run(command, check=True, capture_output=True, text=True).stderr
    assert "soak.promises" in imported
    assert "ansible_collections" not in imported and "module_utils.operations" not in imported


@pytest.mark.parametrize("said", [RETURNS, OLDER, GONE])
@pytest.mark.parametrize(
    ("read", "truth"), [(CONTINUED, RETURNS), (Copy(STREAM, (OLD, NEW, NEW)), OLDER), (FRESH, GONE), (None, GONE)]
)
def test_a_forecast_may_err_in_neither_direction(said: str, read: Copy | None, truth: str) -> None:
    state = replace(state_with(read), swarm=swarm_with().swarm)
    outcome = outcome_of(state, DATABASE, [{STREAM: OWN.first}, {STREAM: DUE}])
    found = forecast_is_true(DATABASE, {"outcome": said, "was_working": True}, outcome)
    assert numbers(found) == ([] if said == truth else [13])
    assert numbers(forecast_is_true(DATABASE, {"outcome": truth, "was_working": False}, outcome)) == [13]
    assert numbers(forecast_is_true(DATABASE, None, outcome)) == [13]


@pytest.mark.parametrize("start", ["WARNING recovery_gap (shop_db):", "WARNING: shop_db will not return:"])
def test_a_gap_in_the_readiness_names_no_present_problem(start: str) -> None:
    assert not Run("health", 0, f"{start} bind mount /srv of w1 is not backed up").names(MOVED)
