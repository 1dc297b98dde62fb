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
from soak.excuses import Circumstances
from soak.problems import DOWN, LOST, Problem, copies_in_place, places
from soak.promises import Run, Violation
from soak.records import Copy, Record
from soak.repository import Point, Repository
from soak.results import Result, Step
from soak.services import DISPOSABLE, Intent, Kind
from soak.state import State, digest, get, phase_of_move
from soak.world import World, within

KILLED, DEPLOYMENT, OVERLAP, SLOW, FULL = "killed", "deployment", "overlap", "slow", "full"
#: Scheduled jobs run when the playbook begins, and end during it.
JOBS = "jobs"
#: The copy of a manager's key file from before a rotation.
_KEPT = "quorate-swarm-node.key"
#: Seconds that the applications get after a run, before a problem counts.
_GRACE = 15
_SECRET = ("swarm_data_repository", "swarm_data_copies")
#: Their confirmation is for a part of their work only.
_ACT_UNCONFIRMED = ("bring_nodes_back", "unlock")
#: They create services, and Swarm starts every new job.
_RECREATE = ("bring_back", "replay")


class Abandoned(Exception):
    """A violation has left the swarm in a state from which the history cannot go on."""


@dataclass(frozen=True)
class Twist:
    """What happens to the main playbook of an episode.

    Attributes:
        rehearsal: `check` or `unconfirmed`, for a run before the real one.
        step: After how many of its steps the disturbance comes.
        phase: The phase of a move from which the steps count.
    """

    rehearsal: str = ""
    disturbance: str = ""
    step: int = 1
    phase: str = ""

    def __str__(self) -> str:
        words = [word for word in (self.rehearsal, self.disturbance, self.phase) if word]
        return f" ({', '.join(words)})" if words else ""


@dataclass(frozen=True)
class Request:
    """A playbook run, and what the operator expects of it.

    Attributes:
        variables: None leaves out a variable that all other runs have.
        must_succeed: False if a refusal is a right answer too.
        asked: The services that it is to bring back.
        restores: The records to which it returns streams.
        selected: The stacks that a backup of data selects. Empty means all.
        removes: The ID of a recovery point that it is to remove.
        joins: The hosts that are members afterwards.
        moves: The services that it may give another home.
        spares: The temporary changes of an unfinished move, which it must leave.
        command: A printed command to paste. The variables then only tell the checker what it asks for.
    """

    playbook: str
    variables: Mapping[str, Any] = field(default_factory=dict)
    must_succeed: bool = True
    asked: Collection[str] = ()
    restores: Sequence[Record] = ()
    selected: Collection[str] = ()
    removes: str = ""
    joins: Collection[str] = ()
    moves: Collection[str] = ()
    spares: Sequence[tuple[str, str]] = ()
    command: str = ""

    def given(self, **variables: object) -> Request:
        return replace(self, variables={**self.variables, **variables})

    @property
    def only_looks(self) -> bool:
        return self.playbook == "health" and not self.variables.get("health_remedy")


@dataclass(frozen=True)
class Before:
    state: State
    problems: list[Problem]
    due: dict[str, Record]
    points: list[Point]
    acknowledged: set[Record]
    job_runs: int


class Session:
    """
    Attributes:
        acknowledged: For each recovery point, the records of sound data that were acknowledged before it began.
        backups: The runs of backup_data.
        restored: The services whose data no host had before the last restore of the swarm.
        revisions: Those that the services had when the newest point was made.
        second: The repository to which backups copy their points, once an episode has added it.
    """

    def __init__(self, world: World, controller: Controller, result: Result, logs: Path, keep_last: int) -> None:
        self.world = world
        self.controller = controller
        self.repository = Repository(world.lab.files.directory / "repository", keep_last)
        self.second: Repository | None = None
        self.escrow = Escrow(controller.home)
        self.points: list[Point] = []
        self.acknowledged: dict[str, list[Record]] = {}
        self.backups: list[Run] = []
        self.restored: set[str] = set()
        self.revisions: dict[str, int] = {}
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
        if self.twist.disturbance == JOBS:
            self.world.ledger.jobs_may_end.clear()
            self.world.start_scheduled_jobs()
        before = self._before()
        run = self._disturbed(self.twist.disturbance, request, rival or request, before)
        if run.status == 0 or self.twist.disturbance == JOBS:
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
        jobs = self._jobs_to_accept(run, request)
        if jobs:
            self._judge(run, replace(request, must_succeed=False), before)
            return self.play(request.given(swarm_rerun_jobs=jobs), baseline)
        run = self._judge(run, request, before)
        has_stored = {point.id for point in self.points} - {point.id for point in before.points}
        if run.status != 0 and request.must_succeed and not request.only_looks and not has_stored:
            raise Abandoned
        return run

    def attempt(self, request: Request) -> Run:
        """Run a playbook, confirmed, and leave it to the caller to judge what it has achieved."""
        run = self._finish(self._start(request), request)
        self.report(promises.explains_itself(run, must_succeed=False))
        return run

    def lose_controller(self) -> None:
        """Only the passwords and a copy of the escrow were kept elsewhere."""
        self.note("lose the controller's home")
        kept = self.escrow.path.read_bytes() if self.escrow.path.exists() else b""
        self.controller.lose_home()
        self.escrow = Escrow(self.controller.home)
        if kept:
            self.escrow.path.write_bytes(kept)

    def interrupt(self, request: Request) -> Run:
        """Kill a run at the moment that the twist gives, and do not repeat it."""
        if self.twist.rehearsal:
            self._rehearse(request)
        return self._disturbed(KILLED, request, request, self._before())

    def latest(self) -> dict[str, Record]:
        """For each stream, what its newest good copy has, whether that point is complete or not."""
        return {each.stream: each for point in self.points for each in self.acknowledged[point.id] if point.has(each)}

    def stored(self) -> list[Copy]:
        return [copy for point in self.points for copy in point.copies]

    def give_up_since(self, point: str, services: Collection[str]) -> None:
        """The operator has returned these services to a point. What later points have of them is no longer owed."""
        for later, records in self.acknowledged.items():
            if later > point:
                records[:] = [record for record in records if record.service not in services]

    def _jobs_to_accept(self, run: Run, request: Request) -> list[str]:
        """The jobs for which a run has refused to begin without the operator's consent."""
        if run.status <= 0 or "swarm_rerun_jobs" in request.variables:
            return []
        refusal = replace(run, output=run.output[run.output.find("\nERROR") + 1 :])
        return [
            name
            for name, each in self.world.services.items()
            if each.is_job and refusal.complains_of(name, "swarm_rerun_jobs")
        ]

    def add_second_repository(self) -> Repository:
        if self.second is None:
            self.note("add a second repository")
            self.second = Repository(
                self.repository.directory.with_name(f"copy-{self._started}"), self.repository.keep_last
            )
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

    def plan(self, request: Request) -> Run:
        """Run a playbook, and do not confirm it."""
        before = self._fingerprint()
        run = self._finish(self._start(request, "unconfirmed"), request, "unconfirmed")
        self.report(promises.changes_nothing(before, self._fingerprint()))
        self.report(promises.explains_itself(run, must_succeed=False))
        return run

    def _rehearse(self, request: Request) -> None:
        can_wait = self.controller.takes_confirmation(request.playbook) and request.playbook not in _ACT_UNCONFIRMED
        mode = self.twist.rehearsal if can_wait else "check"
        before = self._fingerprint()
        run = self._finish(self._start(request, mode), request, mode)
        self.report(promises.changes_nothing(before, self._fingerprint()))
        must_succeed = request.must_succeed and not self._jobs_to_accept(run, request)
        self.report(promises.explains_itself(run, must_succeed=must_succeed))

    def _fingerprint(self) -> dict[str, str]:
        files = {
            "the repository": self.repository.files(),
            "the second repository": self.second.files() if self.second else [],
            "the escrow": self.escrow.entries(),
            "the copies of archives": sorted(map(str, self.controller.home.glob("copies/**/*"))),
        }
        failing = [name for name, service in self.world.services.items() if service.intent == Intent.FAILING]
        failing += self.world.damaged
        return promises.fingerprint(self.world.observe(), failing) | {
            name: digest(value) for name, value in files.items()
        }

    def _disturbed(self, kind: str, request: Request, rival: Request, before: Before) -> Run:
        request = replace(request, must_succeed=request.must_succeed and kind in (SLOW, JOBS))
        other = None
        with self._repository_trouble(kind):
            process = self._start(request)
            if kind in (KILLED, DEPLOYMENT, OVERLAP, JOBS) and self._wait_for_moment(process):
                time.sleep(self.rng.choice((0, 0, 0.5, 1.5)))
                if kind == KILLED:
                    process.kill()
                elif kind == DEPLOYMENT:
                    self.world.deploy(name for name, each in self.world.services.items() if not each.is_job)
                elif kind == OVERLAP:
                    other = self._finish(self._start(rival), rival, "overlapping")
                    self.report(promises.explains_itself(other, must_succeed=False))
            self.world.ledger.jobs_may_end.set()
            run = self._finish(process, request, kind)
        if run.status < 0:
            self.world.wait_for_modules()
        run = self._judge(run, request, before, is_alone=other is None, was_deployed=kind == DEPLOYMENT)
        if other:
            known = {problem.subject for problem in before.problems}
            new = [problem for problem in self.world.problems(_GRACE) if problem.subject not in known]
            self.report(promises.overlap_is_harmless(new, self.world.leftovers()))
        return run

    def _wait_for_moment(self, process: Process) -> bool:
        """Wait for the twist's phase and step. Returns False if the run ends before."""
        step = self.twist.step
        if self.twist.phase:
            manager = self.world.lab.hosts[self.world.swarm().manager]
            process.wait_for(lambda: phase_of_move(get(manager, "/swarm")) == self.twist.phase)
            if (self.twist.phase, self.twist.disturbance) == ("started", DEPLOYMENT):
                step = 0  # the next step is the cleanup, when the move no longer guards against a deployment
            step += process.steps
        return process.wait_for(lambda: process.steps >= step)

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
        ledger = self.world.ledger
        return Before(state, problems, ledger.due(), self.points, ledger.acknowledged(), len(ledger.job_runs))

    def known_jobs(self) -> list[str]:
        """The findings by which the owner answers, for jobs without a label, whether they are servers."""
        finished = (service for service in self.world.services.values() if service.intent == Intent.FINISHED)
        unlabelled = (service for service in finished if not service.is_scheduled and not service.mode.endswith("job"))
        return [f"service_purpose_unclear:{service.name}" for service in unlabelled]

    @property
    def newest_backup_is_partial(self) -> bool:
        """Whether the last run of backup_data has failed, or a service has data that no point has."""
        return bool((self.backups and self.backups[-1].status) or self.world.ledger.due().keys() - self.latest().keys())

    def _start(self, request: Request, mode: str = "") -> Process:
        known_gaps = (f"recovery_gap:{path}" for path in self.world.read_only_parents())
        variables = {
            **self._repositories(),
            **self.escrow.configuration,
            "swarm_disposable_volumes": DISPOSABLE,
            "swarm_accepted_findings": [*self.known_jobs(), *known_gaps],
            **request.variables,
        }
        variables = {name: value for name, value in variables.items() if value is not None}
        if mode != "unconfirmed" and self.controller.takes_confirmation(request.playbook):
            variables[f"{request.playbook}_confirmed"] = True
        if mode != "unconfirmed" and request.variables.get(f"{request.playbook}_move_data"):
            variables["move_data_confirmed"] = True
        if not mode:
            for record in request.restores:
                self.world.ledger.rewind(record)
        self.world.write_inventory(self.controller.inventory)
        self._started += 1
        args = [*self.escrow.args, *(["--check"] if mode == "check" else [])]
        log = self._logs / f"{self._started:02}-{request.playbook}.log"
        if request.command:
            consent = {name: value for name, value in variables.items() if name.endswith(("_confirmed", "_rerun_jobs"))}
            return self.controller.paste(request.playbook, request.command, consent, log)
        return self.controller.start(request.playbook, variables, args, log)

    def _finish(self, process: Process, request: Request, mode: str = "") -> Run:
        run = process.finish()
        words = " ".join(f"{name}={value}" for name, value in request.variables.items() if name not in _SECRET)
        text = " ".join(filter(None, (request.playbook, words, request.command and "(pasted)", mode and f"({mode})")))
        seconds = round(time.monotonic() - process.began)
        self._add(Step(text, request.playbook, mode, run.status, seconds, process.log.name))
        if request.playbook == "backup_data":
            self.backups.append(run)
        if request.command:
            self.report(promises.command_is_complete(run))
        if process.has_hung:
            self.report([Violation(8, f"it has not ended after {TIME_LIMIT} s")])
        return run

    def _judge(
        self, run: Run, request: Request, before: Before, *, is_alone: bool = True, was_deployed: bool = False
    ) -> Run:
        """Returns the run. If it failed only for a broken service that it was to start, it is judged as a success."""
        world = self.world
        broken = [name for name, service in world.services.items() if service.is_broken]
        is_routine = request.only_looks or request.playbook == "backup_data"
        if request.restores and run.blames_only(set(broken) & set(request.asked)) and not run.other_content:
            run = replace(run, status=0)
        self.report(promises.explains_itself(run, must_succeed=request.must_succeed and not is_routine))
        if is_routine and request.must_succeed:
            self.report(promises.no_false_alarm(run, broken if request.only_looks else ()))
        if request.only_looks:
            state, problems = world.inspect()
            down = [Problem(DOWN, name, "", f"{name} has never worked") for name in broken]
            self.report(promises.health_tells(run, before.problems + down, problems + down, state, self._backed_up()))
            return run
        if run.status == 0:
            world.has_quorum = True
            world.members |= set(request.joins)
            if request.moves:
                world.follow_move(request.moves)
                world.pin_named_jobs(run.complaints, request.variables.get("move_data_target"))
            self.report(_lasting(lambda: self._outcome(run, request, before, was_deployed=was_deployed)))
        self._judge_jobs(run, request, before)
        written = [each for each in world.ledger.acknowledged() - before.acknowledged if each.service in request.moves]
        state = world.observe()
        if run.status >= 0 and request.playbook != "restore":
            self.report(promises.move_keeps_writes(run, before.due, written, state))
        self.report(promises.leaves_move_alone(request.spares, world.leftovers(state)))
        if run.status == 0 and is_alone and not before.problems:
            self.report(promises.closed_ports_are_named(run, before.state, state))
        if "data" in request.playbook or request.playbook == "remove_points" or not is_alone:
            self._judge_repository(request, before)
            self._judge_second(run, before, is_alone=is_alone)
        copies = state.copies + self.stored()
        old = [copy.last for copy in before.state.copies]
        self.report(promises.keeps_last_copies(old, copies))
        self.report(promises.keeps_state(before.state, state))
        self.report(_lasting(lambda: self._lost_keys(was_killed=run.status < 0)))
        return run

    def _judge_jobs(self, run: Run, request: Request, before: Before) -> None:
        """Swarm itself starts a job that was created anew, and a global one on a host that has joined again."""
        world = self.world
        jobs = [service for service in world.services.values() if service.intent == Intent.FINISHED]
        if not jobs:
            return
        if run.status == 0:
            world.settle()
        nodes = {machine.node_id for machine in world.observe().machines.values()}
        has_joined = not nodes <= {machine.node_id for machine in before.state.machines.values()}
        unavoidable = [job.name for job in jobs if request.playbook in _RECREATE or (has_joined and not job.replicas)]
        runs = world.ledger.job_runs
        started = promises.reruns(runs[: before.job_runs], runs[before.job_runs :], world.services)
        accepted = request.variables.get("swarm_rerun_jobs", ())
        self.report(promises.jobs_stay_finished(run, started, accepted, unavoidable))

    def _backed_up(self) -> set[str]:
        """The replicated services with data in a complete point. A global one starts empty on a new host, as documented."""
        records = (record for point in self.points if point.is_complete for record in self.acknowledged[point.id])
        names = {record.service for record in records if not self.world.services[record.service].has_data_per_host}
        return names - self.world.damaged

    def _outcome(self, run: Run, request: Request, before: Before, *, was_deployed: bool) -> Iterator[Violation]:
        world = self.world
        state, problems = world.inspect()
        active = set(world.active(state))
        cut_off = {
            record.service
            for record in before.due.values()
            if not any(active & places(each, world.services[record.service], record) for each in (before.state, state))
        }
        restored = {record.service for record in request.restores}
        repaired = {*restored, *request.variables.get("bring_nodes_back_send_back", "").split(",")}
        circumstances = Circumstances(world.services, active, before.problems, cut_off, repaired, was_deployed)
        left = [each for each in world.leftovers(state) if each not in request.spares]
        yield from promises.applications_work(run, circumstances, problems, request.asked)
        yield from promises.leaves_nothing(run, circumstances, left)
        copies = [
            copy for name in restored for host in active for copy in copies_in_place(state, world.services[name], host)
        ]
        yield from promises.latest_is_newest(copies, request.restores)

    def _is_selected(self, record: Record, request: Request) -> bool:
        service = self.world.services[record.service]
        is_bound = any(mount.kind == Kind.BIND and mount.target == record.target for mount in service.data)
        if is_bound and not request.variables.get("swarm_data_bind_mounts", True):
            return False
        return not request.selected or service.stack in request.selected

    def _judge_repository(self, request: Request, before: Before) -> None:
        self.points = self.repository.points()
        due = {**before.due, **{record.stream: record for record in request.restores}}
        sound = [record for record in due.values() if record.service not in self.world.damaged]
        for point in self.points:
            if point.id not in self.acknowledged:
                self.acknowledged[point.id] = [record for record in sound if self._is_selected(record, request)]
                self.revisions = {name: service.revision for name, service in self.world.services.items()}
            if point.has_excluded:
                self.report([Violation(4, f"the point {point.id} has excluded files")])
            if point.is_complete:
                self.report(promises.point_is_whole(point.id, point.copies, self.acknowledged[point.id]))
        beginnings = [
            copy.first
            for point in before.points
            for copy in point.copies
            if point.id != request.removes and any(map(copy.has, self.acknowledged.get(point.id, ())))
        ]
        self.report(promises.keeps_last_copies(beginnings, self.stored(), "in the repository"))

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
