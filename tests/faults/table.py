# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which fault is meaningful at which point of which operation, and why the others are left out."""

from __future__ import annotations

from dataclasses import dataclass
from fnmatch import fnmatchcase

from faults.injections import FAULTS
from faults.operations import OPERATIONS, Operation
from faults.points import Point

#: Faults of what an operation is given; they have no other point.
_INPUTS = ("wrong_key",)
#: Faults that strike an operation at its worst point alone, and why.
_ONCE = {
    "cut_ssh": "the module notices as little of it as of the death of the controller, and the controller sees the same at every step",
    "jump_clock": "a module reads the clock for names and ages alone, and waits by the monotonic one",
    "second_backup": "it waits for the lock of the host, which an operation holds throughout",
}
#: Where such a fault strikes as well.
_MORE = {
    ("backup", "second_backup"): ("write a settling entry", "write and verify the archive"),
    ("backup", "jump_clock"): ("write and verify the archive",),
}
#: Points of a roll-back, to which an operation comes because the engine does not start.
ROLLING_BACK = (
    "roll back",
    "put the old state back",
    "put the old state in its place",
    "start on the old state",
)
_RECOVERED = ("start outside the swarm", "uncover the state", "wait for the leader")
#: Faults that strike at some steps alone: why they do not at the others, and the steps of each operation.
_ONLY: dict[str, tuple[str, dict[str, tuple[str, ...]]]] = {
    "lose_unsynced": (
        "nothing has taken the place of something else since the step before",
        {
            "backup": ("write and verify the archive", "after wait until reachable"),
            "restore": _RECOVERED,
            "recover_quorum": _RECOVERED,
        },
    ),
    "lose_unsynced_afterwards": (
        "it strikes when the operation is over, from wherever that is let go on",
        {
            "backup": ("write and verify the archive",),
            "restore": ("wait for the leader",),
            "recover_quorum": ("swap the state directories",),
            "rotate_unlock_key": ("rotate the unlock key",),
        },
    ),
    "clock_ahead": (
        "the clock matters for the names of archives, for their ages and for certificates alone",
        {
            "backup": ("write a settling entry",),  # before it takes the time for the name
            "restore": ("swap the state directories",),
            "recover_quorum": ("swap the state directories",),
        },
    ),
    "fill_state_disk": (
        "it writes little or nothing there",
        {
            "backup": ("copy the snapshots", "copy", "check the copy"),
            "restore": ("extract and check a copy", "swap the state directories"),
            "recover_quorum": ("stop", "start outside the swarm"),
        },
    ),
    "fill_archive_disk": ("it writes little or nothing there", {"backup": ("write and verify the archive",)}),
    "truncate_archive": (
        "no archive is read in this step",
        {"restore": ("verify the archive", "extract and check a copy")},
    ),
}
#: Steps during which the engine of the host is stopped.
_STOPPED = ("copy", "start", "swap the state directories", "start outside the swarm")
#: Steps during which the swarm is not asked.
_QUIET = ("copy", "start", "unlock", "check the copy", "write and verify the archive", "after wait until reachable")
#: Steps of a recovery that are also those of a restore.
_SHARED = (
    "look for other managers once more",
    "remove the other managers",
    "force a new cluster",
    "wait for the leader",
    "compare",
    "shorten the raft log",
    "put the settings back",
    "start the applications",
)
#: Those of them at which a recovery is struck too, because it has no archive to begin again from.
_FORCING = ("remove the other managers", "force a new cluster")
#: Steps of changes of nodes and keys at which the network is cut.
_SPOKEN = ("rotate the unlock key", "change the node", "join", "unlock", "wait until it is drained")
#: Steps of a restore and a recovery that check and change nothing; the last one is the fence.
_BEFORE = (
    "verify the archive",
    "extract and check a copy",
    "check this host",
    "see whether the quorum is lost",
    "check the state directory",
    "inspect the workloads",
    "see that it has written what is committed",
    "fence the other managers",
)
#: Steps that only engines before 23 need, and the engine of their cases.
_ENGINES = {"shorten the raft log": "20.10", "put the settings back": "20.10"}
#: Faults of the controller's work on a repository.
_OF_REPOSITORY = ("kill_restic", "cut_controller_power")
#: The faults at each point of backup_data.
_OF_DATA_BACKUP = {
    "pause": ("kill_ansible", "kill_module", "lose_unsynced"),
    "upload": ("kill_ansible", "kill_module", "lose_unsynced", "cut_controller_power"),
    "forget": ("kill_ansible", *_OF_REPOSITORY),
    "prune": ("kill_ansible", *_OF_REPOSITORY),
}


@dataclass(frozen=True)
class Case:
    """One line of the table."""

    operation: str
    point: Point
    fault: str

    def __str__(self) -> str:
        return f"{self.operation} | {self.point} | {self.fault}"

    def engine(self, requested: str) -> str:
        """The requested engine, unless the point is reached only with another."""
        return _ENGINES.get(self.point.name, requested)


def left_out(operation: Operation, point: Point, fault: str) -> str:
    """Why a fault is left out at a point; empty when it is a case."""
    if str(point) in operation.unreached:
        return f"not reached: {operation.unreached[str(point)]}"
    if point.kind == "input":
        if fault not in _INPUTS:
            return "nothing runs yet"
        return "" if operation.takes_key else "it is given no key"
    if fault in _INPUTS:
        return "a fault of what is given has no other point"
    if operation.name == "backup_data":
        is_case = fault in _OF_DATA_BACKUP[point.name]
        return "" if is_case else "a data backup gets only kills and power failures, on the machines that work here"
    if fault in _OF_REPOSITORY:
        return "it uses no repository"
    if point.kind == "task":
        return (
            ""
            if fault == "kill_ansible"
            else "between two tasks the hosts do nothing; they are hit at the steps of the modules"
        )
    return _at_step(operation, point.name, fault)


def _at_step(operation: Operation, step: str, fault: str) -> str:
    if step in ROLLING_BACK:
        return "" if fault in ("kill_module", "cut_power") else "a roll-back is only left undone when its module dies"
    if fault in _ONLY:
        reason, steps = _ONLY[fault]
        return "" if step in steps.get(operation.name, ()) else reason
    if fault in _ONCE and step not in (operation.worst, *_MORE.get((operation.name, fault), ())):
        return _ONCE[fault]
    if fault == "kill_engine" and step in _STOPPED:
        return "the engine is stopped"
    if fault == "kill_engine" and operation.name == "restore" and step in _BEFORE:
        return "the engine is in no swarm yet"
    if fault in ("cut_network", "cut_leader") and operation.name in ("restore", "recover_quorum"):
        return "no other manager is in the swarm yet"
    if fault == "cut_leader" and operation.name == "unlock":
        return "there is no leader yet"
    if fault == "cut_leader" and step in _QUIET:
        return "the module asks the swarm nothing here that it does not ask in the next step"
    if fault == "kill_ansible" and operation.name != "backup" and step != operation.worst:
        return "a module does not notice it, which every step of a backup and the worst one of this shows; here it is struck before each task"
    if operation.name == "recover_quorum" and fault in _ONCE:
        return "the code that meets it is that of a restore, where it is struck"
    if (
        operation.name == "recover_quorum"
        and step in _SHARED
        and not (step in _FORCING and fault in ("kill_module", "cut_power"))
    ):
        return "the code is that of a restore, where it is struck"
    if fault in ("cut_network", "cut_leader") and operation.short and step not in _SPOKEN:
        return "it waits for the swarm as at the steps where this is struck"
    if fault == "cut_power" and step in _BEFORE[:-1]:
        return "nothing is changed until the last of the checks, where it is hit"
    return ""


def all_cases() -> list[Case]:
    """Every case, in the order of the operations and their points."""
    return [
        Case(operation.name, point, fault)
        for operation in OPERATIONS.values()
        for point in operation.points()
        for fault in FAULTS
        if not left_out(operation, point, fault)
    ]


def omissions() -> list[str]:
    """Every combination that is not a case, with the reason."""
    return [
        f"{Case(operation.name, point, fault)}: {reason}"
        for operation in OPERATIONS.values()
        for point in operation.points()
        for fault in FAULTS
        if (reason := left_out(operation, point, fault))
    ]


def selected(operation: str, point: str, fault: str) -> list[Case]:
    """The cases of an operation, at points whose name is or matches *point*, with a fault; an empty word means all."""
    return [
        case
        for case in all_cases()
        if operation in ("", case.operation)
        and fault in ("", case.fault)
        and (point in ("", case.point.name, str(case.point)) or fnmatchcase(case.point.name, point))
    ]
