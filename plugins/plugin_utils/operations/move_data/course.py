# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine the progress of one move from the results of its steps, and decide how it ends. Pure."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.activity import Activity
from ....module_utils.results.data_move import DataMoveResult, HandoverResult
from ....module_utils.workloads.move_record import CANCEL_MOVE, DISCARD_WRITES, Move, MovePhase, Stray
from ...framework.planning.lines import detail, to_do
from ...framework.planning.plan import Play
from ...swarm.moving.steps import MoveStep, constraint_change

#: The registered steps in their order, each with the host on which it runs.
FORWARD = {
    "recorded": "manager",
    "prepared": "target",
    "offered": "source",
    "connected": "target",
    "relayed": "source",
    "copied": "target",
    "reserved": "source",
    "stopped": "manager",
    "vacated": "source",
    "verified": "target",
    "committed": "manager",
    "placed": "target",
    "started": "manager",
}
BACK = {
    "source_answers": "source",
    "target_answers": "target",
    "returning": "manager",
    "withdrawn": "target",
    "reinstated": "source",
    "returned": "manager",
}
ENDING = {"source_ended": "source", "target_ended": "target", "forgotten": "manager"}
_HANDOVERS = [name for name, side in {**FORWARD, **BACK}.items() if side == "manager"]
_AGAIN = say.text(t"Run the same command again to continue. To cancel the move, run: {CANCEL_MOVE}")


@dataclasses.dataclass(frozen=True)
class MoveReport:
    """One move in the statistics."""

    services: list[str]
    source: str
    target: str
    outcome: t.Literal["moved", "returned", "unfinished", "abandoned"]
    constraints: dict[str, list[str]]  #: of each service that has moved
    set_aside: dict[str, list[str]]  #: volumes and paths, by node


class MoveCourse:
    """Derives from the registered results of one move how far it has got, whether it is rolled back, and what to report."""

    def __init__(self, play: Play, step: MoveStep) -> None:
        self._play = play
        self.step = step
        self._move = step.move

    def succeeded(self, name: str) -> bool:
        return self._play.outcome(name, object).succeeded

    def _was_tried(self, name: str) -> bool:
        return not self._play.outcome(name, object).skipped

    def _error(self, name: str) -> str:
        return self._play.outcome(name, object).error

    @property
    def _handovers(self) -> list[HandoverResult]:
        return list(filter(None, (self._play.outcome(name, HandoverResult).value for name in _HANDOVERS)))

    @property
    def _records(self) -> list[Move]:
        """The move as it was planned, and after each step on the manager."""
        return [self._move, *(result.move for result in self._handovers if result.move)]

    @property
    def _had_served(self) -> bool:
        """Whether the target may have acknowledged writes before this run started the services."""
        results = (self._play.outcome(name, HandoverResult).value for name in ("recorded", "committed"))
        return self._move.phase is MovePhase.STARTED or any(
            result and result.move and result.move.has_served for result in results
        )

    @property
    def may_have_stopped(self) -> bool:
        return self._move.has_stopped or (self._was_tried("stopped") and self._error("stopped") != "refused")

    @property
    def returns(self) -> bool:
        """Whether the services go back to the source.

        Once they were started on the target, they return only if this run has seen that none of them ran well. After
        any other fault, the target may have acknowledged writes that must stay current.
        """
        if not self.succeeded("recorded") or self.step.begins_with == "clean":
            return False
        if self.step.begins_with in ("return", "abandon"):
            return self.step.begins_with == "return" or bool(self.step.lost)
        if self._had_served or not self.step.source.answers:
            return False
        return self._error("started") == "update_failed" if self._was_tried("started") else self.may_have_stopped

    @property
    def withdraws(self) -> bool:
        """Whether the target must give its copy up before the source gets its data back."""
        return (self._move.may_be_in_place or self._was_tried("committed")) and not self.step.target.is_removed

    @property
    def keeps_copy(self) -> bool:
        """Whether the next run can continue the copy after the return."""
        return self.step.begins_with == "copy" and not self.withdraws

    @property
    def has_moved(self) -> bool:
        return self.succeeded("started") or (self.step.begins_with == "clean" and not self._move.returns)

    @property
    def is_settled(self) -> bool:
        """Whether the move has ended on the target or back on the source, so that only temporary files are left."""
        has_returned = self.succeeded("returned") and not self.keeps_copy
        return self.succeeded("started") or has_returned or self.step.begins_with == "clean"

    @property
    def is_abandoned(self) -> bool:
        """Whether the move ends with stopped services. A source that has lost only some data gets the rest back first."""
        return self.step.begins_with == "abandon" and (not self.step.lost or self.succeeded("reinstated"))

    def summary(self) -> MoveReport:
        step = self.step
        names = [service.name for service in self._move.services]
        on_source, on_target = ("vacated", "placed") if self.has_moved else ("reinstated", "withdrawn")
        set_aside = {
            step.source.name: self._set_aside(on_source, "source_ended"),
            step.target.name: self._set_aside(on_target, "target_ended"),
        }
        report = MoveReport(names, step.source.name, step.target.name, "unfinished", {}, set_aside)
        if self.has_moved:
            constraints = {service.name: service.constraints for service in self._move.services}
            return dataclasses.replace(report, outcome="moved", constraints=constraints)
        if self.is_abandoned:
            return dataclasses.replace(report, outcome="abandoned")
        return dataclasses.replace(report, outcome="returned") if self.is_settled else report

    def lines(self) -> t.Iterator[str]:
        step = self.step
        if self.has_moved:
            yield detail(t"Moved {step.title}")
            yield from (detail(t"  {name}: the former data is in {places}") for name, places in self._former_data())
            changes = ((service.name, constraint_change(service)) for service in self._move.services)
            yield from (detail(f"  service {name} has {change}") for name, change in changes if change)
            yield from (detail(t"  {say.capitalized(line)}") for line in step.stack_lines)
            for job in self._records[-1].services:
                if job.activity is Activity.FINISHED:
                    yield say.warning(
                        f"the finished job {job.name} was scaled to 0. A deployment will run it again, "
                        "unless its stack file has replicas: 0"
                    )
        elif self.is_settled:
            yield say.text(t"The move of {step.title} was taken back. The current data is on {step.source.name}")
        yield from map(say.warning, self._warnings())

    def reminders(self) -> t.Iterator[str]:
        """Yield what the operator must do after a completed move."""
        if not self.has_moved:
            return
        yield from map(to_do, self.step.stack_lines)
        for name, places in self._former_data():
            yield to_do(t"when all is well, delete the former data on {name}: {places}")

    def _former_data(self) -> t.Iterator[tuple[str, str]]:
        """Yield each node on which the move has set data aside, with the volumes and paths that hold it."""
        for name, places in self.summary().set_aside.items():
            if places and not (name == self.step.target.name and self._has_strayed_to_target):
                yield name, ", ".join(places)

    def _warnings(self) -> t.Iterator[str]:
        yield from self._kept_copies()
        if self.step.begins_with == "clean" and self._move.returns:
            yield say.text(
                t"any writes that {self.step.target.name} accepted are kept there, under a name with .failed-move"
            )
        yield from dict.fromkeys(note for result in self._handovers for note in result.notes)
        if self.step.cancels:
            yield from self._leftover_notes()

    def _kept_copies(self) -> t.Iterator[str]:
        if not self.has_moved and (places := self._set_aside("target_ended")):
            yield say.text(t"The copy on {self.step.target.name} may be incomplete, and is kept in {', '.join(places)}")
        for name, step in ((self.step.source.name, "reinstated"), (self.step.target.name, "withdrawn")):
            if places := self._set_aside(step):
                yield say.text(
                    t"{self._move.names} may have accepted writes on {name} that the current data lacks. "
                    t"Both copies are kept; that one is in {', '.join(places)}"
                )

    @property
    def _has_strayed_to_target(self) -> bool:
        return any(stray.node == self._move.target for record in self._records for stray in record.strays)

    def _divergences(self) -> list[str]:
        """Report the copies to which a misplaced task may have written during the move."""
        strays = (stray for record in self._records for stray in record.strays)
        found = [(stray.service, say.node(stray.hostname), self._places_of(stray)) for stray in strays]
        if ended := self._play.outcome("source_ended", DataMoveResult).value:
            found.append((self._move.names, self.step.source.name, ended.rewritten))
        messages = (
            say.text(
                t"{names} was started during the move, and may have accepted writes on {node} that the current data lacks. "
                t"They are in {', '.join(places)}: compare that with the current data before you remove it."
            )
            for names, node, places in found
            if places
        )
        return list(dict.fromkeys(messages))

    def _places_of(self, stray: Stray) -> list[str]:
        """Return the volumes and paths that now hold the writes of a misplaced task.

        What a task wrote on the target before the copy was in place has been set aside for that copy.
        """
        if stray.node != self._move.target or self.succeeded("withdrawn"):
            return stray.data
        places = self._set_aside("placed", "target_ended")
        if self.succeeded("placed"):
            return places
        return (places or [f"{data}.before-move-TIME" for data in stray.data]) if self.has_moved else stray.data

    def _leftover_notes(self) -> list[str]:
        ends = {"source_ended": self.step.source, "target_ended": self.step.target}
        names = [end.name for name, end in ends.items() if not end.is_removed and not self.succeeded(name)]
        return [
            say.text(t"{name} keeps the temporary files of the move (docs/operations/moving_data.md)")
            for name in names
            if self.is_settled
        ]

    def failures(self) -> list[str]:
        hosts = {"manager": self.step.manager, "source": self.step.source.name, "target": self.step.target.name}
        steps = {**FORWARD, **BACK, **(ENDING if self.is_settled else {})}
        causes = ((hosts[side], self._play.outcome(name, object).cause) for name, side in steps.items())
        failures = list(dict.fromkeys(say.text(t"{host}: {cause}.") for host, cause in causes if cause))
        failures += self._divergences()
        is_wanted = self.step.cancels or self.has_moved
        if self.is_settled and is_wanted and self.succeeded("forgotten"):
            return failures
        return [*failures, *(sentence + "." for sentence in self._kept_copies()), self._state()]

    def _state(self) -> str:
        """Say where the services and their data are after a failed move, and what to do."""
        names = self._move.names
        source = self.step.source.name
        target = self.step.target.name
        if not self.succeeded("recorded"):
            return f"This run has not stopped {names}."
        if self.is_abandoned:
            selected = ",".join(f"service/{service.name}" for service in self._move.services if service.is_restarted)
            restore = say.playbook("restore_data", {"restore_data": selected})
            if self.step.lost:
                return say.text(
                    t"{names} stays stopped, because {source} has lost {', '.join(self.step.lost)}. Restore it: {restore}"
                )
            return say.text(
                t"{names} stays stopped. Its data is on the former node {source}, possibly under a name with .before-move. "
                t"If that is lost, restore it: {restore}"
            )
        if self.is_settled and not self.succeeded("forgotten"):
            return say.join(". ", [*self._leftover_notes(), "Only the cleanup is unfinished", _AGAIN])
        if self.is_settled:
            return say.text(t"{names} has returned to {source}. Remove the cause, and run the move again.")
        if self.succeeded("returned") or not self.may_have_stopped:
            return say.text(t"{names} is on {source} with its data. {_AGAIN}")
        if self._move.returns or self.succeeded("returning"):
            return say.text(
                t"{names} has not yet returned to {source}. Remove the cause, and run the same command again."
            )
        if self._had_served or self._was_tried("started"):
            return say.text(
                t"The current data of {names} is on {target}, where it may have accepted writes. "
                t"Run the same command again to finish the move. {DISCARD_WRITES}"
            )
        return say.text(t"{names} may be STOPPED; no data is lost. {_AGAIN}")

    def _set_aside(self, *names: str) -> list[str]:
        results = (self._play.outcome(name, DataMoveResult).value for name in names)
        return sorted({place for result in results if result for place in result.set_aside})
