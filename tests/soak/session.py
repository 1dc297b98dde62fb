# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the playbooks of a history, disturbs them, and has the checker judge each run."""

from __future__ import annotations

import random
import shlex
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from helpers.data import programs_of, wrapped
from helpers.escrow import Escrow, fitting_keys
from soak import promises
from soak.controller import TIME_LIMIT, Controller, Process
from soak.promises import LOST, Problem, Run, Violation
from soak.records import Record
from soak.repository import Point, Repository
from soak.results import Result, Step
from soak.stacks import Service
from soak.state import State, digest
from soak.world import World, within

KILLED, DEPLOYMENT, OVERLAP, SLOW, FULL = "killed", "deployment", "overlap", "slow", "full"
#: The copy of a manager's key file from before a rotation.
_KEPT = "quorate-swarm-node.key"
#: Seconds that the applications get after a run, before a problem counts.
_GRACE = 15
_SECRET = ("swarm_data_repository", "swarm_data_copies")
#: Their confirmation is for a part of their work only.
_ACT_UNCONFIRMED = ("bring_nodes_back", "unlock")


class Abandoned(Exception):
    """A violation has left the swarm in a state from which the history cannot go on."""


@dataclass(frozen=True)
class Twist:
    """What happens to the main playbook of an episode.

    Attributes:
        rehearsal: `check` or `unconfirmed`, for a run before the real one.
        step: After how many of its steps the disturbance comes.
    """

    rehearsal: str = ""
    disturbance: str = ""
    step: int = 1

    def __str__(self) -> str:
        words = [word for word in (self.rehearsal, self.disturbance) if word]
        return f" ({', '.join(words)})" if words else ""


@dataclass(frozen=True)
class Request:
    """A playbook run, and what the operator expects of it.

    Attributes:
        must_succeed: False if a refusal is a right answer too.
        asked: The services that it is to bring back.
        restores: The records to which it returns streams.
        selected: The stacks that a backup of data selects. Empty means all.
        removes: The ID of a recovery point that it is to remove.
        joins: The hosts that are members afterwards.
        redefines: The services as their stack files have them afterwards.
    """

    playbook: str
    variables: Mapping[str, Any] = field(default_factory=dict)
    must_succeed: bool = True
    asked: Collection[str] = ()
    restores: Sequence[Record] = ()
    selected: Collection[str] = ()
    removes: str = ""
    joins: Collection[str] = ()
    redefines: Sequence[Service] = ()

    @property
    def only_looks(self) -> bool:
        return self.playbook == "health" and not self.variables.get("health_remedy")


@dataclass(frozen=True)
class Before:
    state: State
    problems: list[Problem]
    due: dict[str, Record]
    points: list[Point]


class Session:
    """
    Attributes:
        acknowledged: For each complete recovery point, the records that were acknowledged before it began.
        second: The repository to which backups copy their points, once an episode has added it.
    """

    def __init__(self, world: World, controller: Controller, result: Result, logs: Path) -> None:
        self.world = world
        self.controller = controller
        self.repository = Repository(world.lab.files.directory / "repository")
        self.second: Repository | None = None
        self.escrow = Escrow(controller.home)
        self.points: list[Point] = []
        self.acknowledged: dict[str, list[Record]] = {}
        self.rng = random.Random()
        self.twist = Twist()
        self._result = result
        self._logs = logs
        self._started = 0
        if world.lab.unlock_key:
            self.escrow.put(world.swarm().settings["ID"], [world.lab.unlock_key])

    def note(self, event: str) -> None:
        self._add(Step(event))

    def report(self, violations: Iterable[Violation]) -> None:
        self._result.steps[-1].violations += [str(violation) for violation in violations]
        self._result.save(self._logs)

    def _add(self, step: Step) -> None:
        self._result.steps.append(step)
        self._result.save(self._logs)

    def require(self, is_done: object, what: str) -> None:
        """The last run has exited with 0, so *what* must be true."""
        if not is_done:
            self.report([Violation(2, f"exit 0, but it is not true that {what}")])

    def operate(self, request: Request, rival: Request | None = None) -> Run:
        """Run the main playbook of an episode, with its twist. *rival* is the run that may overlap it."""
        if self.twist.rehearsal:
            self._rehearse(request)
        if not self.twist.disturbance:
            return self.play(request)
        before = self._before()
        run = self._disturbed(request, rival or request, before)
        if run.status == 0:
            return run
        if self.twist.disturbance == DEPLOYMENT:  # it may have moved a task, for which a rerun may refuse
            return self.play(replace(request, must_succeed=False))
        return self.play(request, baseline=before.problems)

    def play(self, request: Request, baseline: Sequence[Problem] | None = None) -> Run:
        """Run a playbook, confirmed. For a rerun, *baseline* has the problems from before the first attempt."""
        before = self._before()
        if baseline is not None:
            before = replace(before, problems=list(baseline))
        run = self._finish(self._start(request), request)
        self._judge(run, request, before)
        if run.status != 0 and request.must_succeed:
            raise Abandoned
        return run

    def add_second_repository(self) -> Repository:
        if self.second is None:
            self.note("add a second repository")
            self.second = Repository(self.repository.directory.with_name(f"copy-{self._started}"))
        return self.second

    def lose_repository(self) -> dict[str, object]:
        """Destroy the first repository, and go on with the second. Returns the variables that read it as a copy."""
        second = self.add_second_repository()
        variables = {**self._repositories(), "swarm_data_use_copy": "second"}
        self.note("lose the first repository")
        self.repository.destroy()
        self.repository, self.second, self.points = second, None, second.points()
        return variables

    def _repositories(self) -> dict[str, object]:
        copies = {"swarm_data_copies": [{**self.second.setting(), "name": "second"}]} if self.second else {}
        return {"swarm_data_repository": self.repository.setting(), **copies}

    def look(self, request: Request) -> Run:
        """Run the main playbook of an episode, which must leave the swarm and its backups as they are."""
        before = self._fingerprint()
        run = self.operate(request)
        self.report(promises.changes_nothing(before, self._fingerprint()))
        return run

    def paste(self, command: str) -> None:
        """Execute a printed remedy on a manager."""
        before = self.world.problems()
        self.note(f"paste: {command}")
        words = shlex.split(command)
        if words[1] == "service":
            words.insert(3, "--detach")
        pasted = self.world.lab.hosts[self.world.swarm().manager].run(words, check=False)
        if pasted.returncode:
            self.report([Violation(8, f"the remedy `{command}` fails: {pasted.stderr.strip()}")])
        within(3, lambda: self.world.problems() != before)
        self.world.settle()
        self.report(promises.remedy_is_safe(command, before, self.world.problems()))

    def _rehearse(self, request: Request) -> None:
        can_wait = self.controller.takes_confirmation(request.playbook) and request.playbook not in _ACT_UNCONFIRMED
        mode = self.twist.rehearsal if can_wait else "check"
        before = self._fingerprint()
        run = self._finish(self._start(request, mode), request, mode)
        self.report(promises.changes_nothing(before, self._fingerprint()))
        self.report(promises.explains_itself(run, must_succeed=request.must_succeed))

    def _fingerprint(self) -> dict[str, str]:
        files = {
            "the repository": self.repository.files(),
            "the second repository": self.second.files() if self.second else [],
            "the escrow": self.escrow.entries(),
            "the copies of archives": sorted(map(str, self.controller.home.glob("copies/**/*"))),
        }
        return promises.fingerprint(self.world.observe()) | {name: digest(value) for name, value in files.items()}

    def _disturbed(self, request: Request, rival: Request, before: Before) -> Run:
        kind = self.twist.disturbance
        request = replace(request, must_succeed=request.must_succeed and kind == SLOW)
        other = None
        with self._repository_trouble(kind):
            process = self._start(request)
            if kind in (KILLED, DEPLOYMENT, OVERLAP) and process.wait_for_step(self.twist.step):
                time.sleep(self.rng.choice((0, 0, 0.5, 1.5)))
                if kind == KILLED:
                    process.kill()
                elif kind == DEPLOYMENT:
                    self.world.deploy()
                else:
                    other = self._finish(self._start(rival), rival, "overlapping")
                    self.report(promises.explains_itself(other, must_succeed=False))
            run = self._finish(process, request, kind)
        if run.status < 0:
            self.world.wait_for_modules()
        self._judge(run, request, before, is_alone=other is None)
        if other:
            known = {problem.subject for problem in before.problems}
            new = [problem for problem in self.world.problems(_GRACE) if problem.subject not in known]
            self.report(promises.overlap_is_harmless(new, self.world.leftovers()))
        return run

    @contextmanager
    def _repository_trouble(self, kind: str) -> Iterator[None]:
        with ExitStack() as trouble:
            if kind == FULL:
                trouble.enter_context(self.repository.full(self.rng.choice((4096, 20_000, 100_000))))
            if kind == SLOW:
                for host in self.world.hosts:
                    script = 'case " $* " in *" backup "*|*" restore "*|*" dump "*) sleep 3;; esac'
                    trouble.enter_context(wrapped(programs_of(host), "restic", script))
            yield

    def _before(self) -> Before:
        state, problems = self.world.inspect()
        problems += [Problem(LOST, each.service, each.slot, "") for each in self.world.destroyed()]
        return Before(state, problems, self.world.ledger.due(), self.points)

    def _start(self, request: Request, mode: str = "") -> Process:
        variables = {
            **self._repositories(),
            **self.escrow.configuration,
            "swarm_data_select": "all",
            "swarm_data_bind_mounts": True,
            **request.variables,
        }
        if mode != "unconfirmed" and self.controller.takes_confirmation(request.playbook):
            variables[f"{request.playbook}_confirmed"] = True
        if not mode:
            for record in request.restores:
                self.world.ledger.rewind(record)
        self.world.write_inventory(self.controller.inventory)
        self._started += 1
        args = [*self.escrow.args, *(["--check"] if mode == "check" else [])]
        log = self._logs / f"{self._started:02}-{request.playbook}.log"
        return self.controller.start(request.playbook, variables, args, log)

    def _finish(self, process: Process, request: Request, mode: str = "") -> Run:
        run = process.finish()
        words = " ".join(f"{name}={value}" for name, value in request.variables.items() if name not in _SECRET)
        text = " ".join(filter(None, (request.playbook, words, mode and f"({mode})")))
        seconds = round(time.monotonic() - process.began)
        self._add(Step(text, request.playbook, mode, run.status, seconds, process.log.name))
        if process.has_hung:
            self.report([Violation(8, f"it has not ended after {TIME_LIMIT} s")])
        return run

    def _judge(self, run: Run, request: Request, before: Before, *, is_alone: bool = True) -> None:
        world = self.world
        self.report(promises.explains_itself(run, must_succeed=request.must_succeed))
        if request.only_looks:
            state, problems = world.inspect()
            self.report(promises.health_tells(run, before.problems, problems, state, self._backed_up()))
            return
        if run.status == 0:
            world.has_quorum = True
            world.members |= set(request.joins)
            world.services.update({service.name: service for service in request.redefines})
            self.report(_lasting(lambda: self._outcome(run, request, before)))
        state = world.observe()
        if run.status == 0 and is_alone and not before.problems:
            self.report(promises.closed_ports_are_named(run, before.state, state))
        if "data" in request.playbook or request.playbook == "remove_points" or not is_alone:
            self._judge_repository(request, before)
            self._judge_second(run, before, is_alone=is_alone)
        copies = [copy for machine in state.machines.values() for copy in machine.copies]
        copies += [copy for point in self.points for copy in point.copies]
        old = [copy.last for machine in before.state.machines.values() for copy in machine.copies]
        self.report(promises.keeps_last_copies(old, copies))
        self.report(promises.keeps_state(before.state, state))
        self.report(_lasting(lambda: self._lost_keys(was_killed=run.status < 0)))

    def _backed_up(self) -> set[str]:
        """The replicated services with data in a complete point. A global one starts empty on a new host, as documented."""
        records = (record for point in self.points if point.is_complete for record in self.acknowledged[point.id])
        return {record.service for record in records if self.world.services[record.service].replicas}

    def _outcome(self, run: Run, request: Request, before: Before) -> Iterator[Violation]:
        state, problems = self.world.inspect()
        yield from promises.applications_work(run, before.problems, problems, request.asked)
        yield from promises.leaves_nothing(run, self.world.leftovers(state))

    def _judge_repository(self, request: Request, before: Before) -> None:
        self.points = self.repository.points()
        due = {**before.due, **{record.stream: record for record in request.restores}}
        selected = [
            record
            for record in due.values()
            if not request.selected or self.world.services[record.service].stack in request.selected
        ]
        for point in self.points:
            if point.has_excluded:
                self.report([Violation(4, f"the point {point.id} has excluded files")])
            if point.is_complete:
                records = self.acknowledged.setdefault(point.id, selected)
                self.report(promises.point_is_whole(point.id, point.copies, records))
        beginnings = [
            copy.first
            for point in before.points
            for copy in point.copies
            if point.id != request.removes and any(map(copy.has, self.acknowledged.get(point.id, ())))
        ]
        copies = [copy for point in self.points for copy in point.copies]
        self.report(promises.keeps_last_copies(beginnings, copies, "in the repository"))

    def _judge_second(self, run: Run, before: Before, *, is_alone: bool) -> None:
        """Whenever a run ends, each complete point of the second repository is whole."""
        if self.second is None:
            return
        copied = {point.id: point for point in self.second.points() if point.is_complete}
        for key, point in copied.items():
            self.report(promises.point_is_whole(f"{key} of the copy", point.copies, self.acknowledged.get(key, ())))
        if run.status == 0 and is_alone:
            new = {point.id for point in self.points} - {point.id for point in before.points}
            self.require(new <= copied.keys(), "the second repository has the new point")

    def _lost_keys(self, *, was_killed: bool) -> Iterator[Violation]:
        keys = [entry["key"] for entry in self.escrow.entries()]
        for host in self.world.hosts:
            file = host.docker_directory / "swarm/certificates/swarm-node.key"
            pem = file.read_text() if file.exists() else ""
            if "ENCRYPTED" not in pem or "raft-dek: " not in pem or fitting_keys(host, keys):
                continue
            # After an interrupted rotation, the former key and the former key file yield the new key.
            if not (was_killed and (host.docker_directory / _KEPT).exists() and fitting_keys(host, keys, _KEPT)):
                yield Violation(5, f"no key of the escrow opens {host.name}")


def _lasting(check: Callable[[], Iterable[Violation]]) -> list[Violation]:
    """The violations that a check still finds when the grace is over."""
    found: list[Violation] = []

    def passes() -> bool:
        found[:] = check()
        return not found

    within(_GRACE, passes)
    return found
