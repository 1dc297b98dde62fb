# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which of the copies of one volume or bind mount is the current one. Pure.

Swarm gives a task that it moves a new, empty volume, so the place where a task runs proves nothing. In order of precedence:

1. The copy that was chosen last: by a restore, by a backup that gave up the other one, or by a label on its node.
   Without such a decision, the copy that the task had at the last backup.
2. The copy on which the history of the task begins. A later one replaces it only if the earlier one is gone or empty,
   if the later one is the original to which the task has returned, or if it was filled before the task arrived.
3. An older copy that was last written before the task came to that one. Swarm keeps five tasks of a slot by default, and none
   after scaling to 0, so the move may be missing from the history. This is only a suspicion.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..engine.services.host_storage import DataCopy

#: Seconds by which the engine may create a volume before its container, unless it pulls an image in between.
_BEFORE_CONTAINER = 2
#: Seconds for which a task may still write after its successor was created: the default grace period, and a margin.
_STOPPING = 15
#: A decision time that is older than any real one.
_LONG_AGO = 1


@dataclasses.dataclass(frozen=True)
class TaskRun:
    """A task that was started on a node. Times are in seconds since 1970, and 0 if they are unknown."""

    node_id: str
    created: int = 0  #: of the task, by the clock of the leader
    container_created: int = 0  #: by the clock of the node


@dataclasses.dataclass(frozen=True)
class Evidence:
    """What is known of one volume or bind mount of one slot. Keys are the IDs of present nodes."""

    runs: t.Sequence[TaskRun]  #: oldest first
    copies: t.Mapping[str, DataCopy]  #: on the nodes that are known to have it
    #: The nodes in the history or with a label that were not inspected, and whether each is down.
    unknown: t.Mapping[str, bool] = dataclasses.field(default_factory=dict)
    labelled: t.Mapping[str, int] = dataclasses.field(default_factory=dict)  #: when a label chose a node for this slot
    of_others: t.Container[str] = ()  #: the nodes on which other tasks have used a copy of that name
    claimed: str = ""  #: the node whose copy the task had at the last backup
    dedicated: t.Collection[str] = ()  #: the nodes whose copy records that it was chosen for this slot


@dataclasses.dataclass(frozen=True)
class CurrentCopy:
    """The node with the current copy; empty if no node has one, or nothing tells the `candidates` apart."""

    node_id: str = ""
    is_certain: bool = True
    candidates: tuple[str, ...] = ()


def current_copy(evidence: Evidence) -> CurrentCopy:
    chosen_at, choice = _last_chosen(evidence)
    for position, run in enumerate(evidence.runs):
        after = _after_stay(evidence, choice, position, chosen_at) if choice.node_id else CurrentCopy(run.node_id)
        choice = after if choice.is_certain or after.node_id != choice.node_id else choice
    if evidence.runs and evidence.runs[-1].node_id == choice.node_id:
        choice = CurrentCopy(choice.node_id)
    if chosen_at and choice.node_id:
        return choice
    if not choice.node_id or not _may_have(evidence, choice.node_id):
        return _without_history(evidence, choice)
    return _older_than_history(evidence, choice)


def guess_chosen_slots(
    node_id: str, chosen_at: int, runs: t.Mapping[int, t.Sequence[TaskRun]], claiming: set[int]
) -> set[int]:
    """Guess for which slots the copy on a node was chosen, if its record names none of them, as before release 1.4.0.

    They are the slots that used the copy then, or at the last backup. A slot that started there next counts only if
    the copy had no owner: a restore does not send a working task to the volume of another.
    """
    present = set()
    staying = set()
    arriving = set()
    for slot, own in runs.items():
        last = [run.node_id for run in own if run.created < chosen_at][-1:]
        following = [run.node_id for run in own if run.created >= chosen_at][:1]
        if node_id in last:
            present.add(slot)
        if node_id in following:
            arriving.add(slot)
        if {*last, *following} == {node_id}:
            staying.add(slot)
    return present | (claiming or staying or arriving)


def _may_have(evidence: Evidence, node_id: str) -> bool:
    return node_id in evidence.copies or node_id in evidence.unknown


def _has_content(evidence: Evidence, node_id: str) -> bool:
    return node_id in evidence.copies and not evidence.copies[node_id].is_empty


def _last_chosen(evidence: Evidence) -> tuple[int, CurrentCopy]:
    """Return the time and the node of the latest decision for a copy; the time is 0 if there is none."""
    visited = {evidence.claimed, *(run.node_id for run in evidence.runs)}
    own = [copy for node_id, copy in evidence.copies.items() if node_id in visited]
    decisions = [(time, CurrentCopy(key)) for key, time in evidence.labelled.items() if _may_have(evidence, key)]
    unused = [evidence.copies[node_id] for node_id in _unclaimed(evidence)]
    for node_id, copy in evidence.copies.items():
        if not copy.chosen:
            continue
        if node_id in visited or set(evidence.dedicated) == {node_id}:  # a restore may bring two copies of one slot
            decisions.append((copy.chosen, CurrentCopy(node_id)))
        elif node_id not in evidence.of_others:
            # A copy of another lineage may belong to a replica that has been scaled away, or that has left it too.
            rivals = [other for other in unused if other.chosen == copy.chosen]
            is_certain = all(other.lineage in ("", copy.lineage) for other in (*own, *rivals))
            decisions.append((copy.chosen, CurrentCopy(node_id, is_certain)))
    if _may_have(evidence, evidence.claimed):
        decisions = [
            (_LONG_AGO, CurrentCopy(evidence.claimed)),
            *(decision for decision in decisions if decision[1].is_certain),
        ]

    def rank(decision: tuple[int, CurrentCopy]) -> tuple[int, bool, bool]:
        time, choice = decision
        return time, choice.is_certain, choice.node_id == evidence.claimed

    return max(decisions, key=rank, default=(0, CurrentCopy()))


def _after_stay(evidence: Evidence, home: CurrentCopy, position: int, chosen_at: int) -> CurrentCopy:
    """Decide where the current copy is after the task at this position of the history."""
    run = evidence.runs[position]
    if run.node_id == home.node_id:
        return CurrentCopy(home.node_id)
    if run.created < chosen_at:
        return home
    old = evidence.copies.get(home.node_id)
    new = evidence.copies.get(run.node_id)
    if not _may_have(evidence, home.node_id) or (old and old.is_empty):
        return CurrentCopy(run.node_id)
    if run.node_id in evidence.of_others or any(earlier.node_id == run.node_id for earlier in evidence.runs[:position]):
        return home
    if new and position and new.since > chosen_at and _was_prepared(new, evidence.runs[position - 1], run):
        if new.filled < run.container_created:
            return CurrentCopy(run.node_id)
        # It was copied by hand and rewritten since, or only created in advance.
        return CurrentCopy(home.node_id, is_certain=False)
    if chosen_at:
        return home
    if old is None:
        arrived = min(home_run.created for home_run in evidence.runs if home_run.node_id == home.node_id)
        may_have_returned = new is not None and not new.is_empty and 0 < new.since < arrived
        return CurrentCopy(home.node_id, evidence.unknown[home.node_id] and not may_have_returned)
    if new is None:
        return CurrentCopy(home.node_id, evidence.unknown.get(run.node_id, True))
    return _between(evidence, home.node_id, run.node_id)


def _was_prepared(copy: DataCopy, previous: TaskRun, run: TaskRun) -> bool:
    """Whether a copy with content appeared while the previous task ran. Swarm has not created such a copy."""
    latest = min(run.created, run.container_created - _BEFORE_CONTAINER)
    return not copy.is_empty and previous.created < copy.since <= latest


def _between(evidence: Evidence, old_id: str, new_id: str) -> CurrentCopy:
    """Choose the current copy between a task's former copy, which has content, and the copy on the node that it moved to."""
    old = evidence.copies[old_id]
    new = evidence.copies[new_id]
    if new.is_empty:
        return CurrentCopy(old_id)
    if new.lineage and (old.lineage in ("", new.lineage) or old.lineage in new.replaced):
        return CurrentCopy(new_id)  # it was backed up before the other one existed, or restored by release 1.0.0
    if not 0 < new.since < old.since:
        return CurrentCopy(old_id)
    if new.filled < old.filled:
        return CurrentCopy(new_id)
    # The new one is the original with all files rewritten, or a volume created in advance.
    return CurrentCopy(old_id, is_certain=False)


def _unclaimed(evidence: Evidence) -> list[str]:
    """Return the nodes with a copy that no known task has used."""
    visited = {run.node_id for run in evidence.runs}
    return sorted(key for key in evidence.copies if key not in visited and key not in evidence.of_others)


def _without_history(evidence: Evidence, last: CurrentCopy) -> CurrentCopy:
    """Choose the current copy if the task history does not identify it.

    No task has run, or the copy of the last one is gone. A single other copy may be the data, moved by hand.
    """
    others = _unclaimed(evidence)
    others = [node_id for node_id in others if _has_content(evidence, node_id)] or others
    if len(others) == 1:
        return CurrentCopy(others[0], is_certain=not last.node_id)
    return CurrentCopy(candidates=tuple(others))


def _older_than_history(evidence: Evidence, choice: CurrentCopy) -> CurrentCopy:
    """Prefer an older copy that the task may have left before its history begins, as an uncertain choice."""
    copy = evidence.copies.get(choice.node_id)
    if copy is None:
        return choice
    arrived = min((run.created for run in evidence.runs if run.node_id == choice.node_id), default=0)
    older = [node_id for node_id in _unclaimed(evidence) if _precedes(evidence.copies[node_id], copy, arrived)]
    if not older:
        return choice
    return CurrentCopy(min(older, key=lambda node_id: evidence.copies[node_id].since), is_certain=False)


def _precedes(old: DataCopy, new: DataCopy, arrived: int) -> bool:
    """Whether the copy `old` is older than `new`, and was out of use when the task arrived at `new`."""
    if old.is_empty or (old.lineage and (old.lineage == new.lineage or old.lineage in new.replaced)):
        return False
    if new.is_empty or (old.lineage and not new.lineage):
        return True
    # The files of a bind mount show only when they were last changed, which is no sign of its age.
    return 0 < old.created < new.created and old.written <= max(new.created, arrived) + _STOPPING
