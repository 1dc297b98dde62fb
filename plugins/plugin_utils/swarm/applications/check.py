# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the problems of a swarm's applications, and decide which of them fail an operation. Pure."""

import dataclasses
import functools
import typing as t

from ....module_utils.engine.model import Task
from ....module_utils.workloads.move_record import FINISH_MOVE, is_being_moved
from ....module_utils.workloads.overrides.parking_label import PARKED
from ....module_utils.workloads.overrides.restoring_label import RESTORING
from ...framework.planning.options.swarm import SwarmOptions
from ...stores.points.restore.read_path import ReadPath
from ..nodes.node_changes import is_left_out
from . import data, network, tasks
from .endings import Endings
from .observation import Observation
from .problem import Problem
from .stopped_servers import Restart, StoppedServers
from .unclear_exits import unclear_exits

SERVICE_MISSING = "service_missing"
SERVICE_STOPPED = "service_stopped"
#: One fault, seen with more or less evidence.
_LEFT_DATA = (data.LEFT_DATA, data.MAY_HAVE_LEFT_DATA)
#: Not the fault of an operation that brings all services back. A mere suspicion usually means a stale, unused volume.
_NOT_OWED_BY_ALL = (SERVICE_MISSING, SERVICE_STOPPED, data.MAY_HAVE_LEFT_DATA)
#: Reasons why a problem is no news to the operator.
AS_BEFORE = "as before this run"
ACCEPTED = "listed in swarm_accepted_findings"
FINISH_RESTORE = "An unfinished restore_data has stopped it. Run the same restore_data command again"


@dataclasses.dataclass(frozen=True)
class Expected:
    """What an operation promises beyond making nothing worse. A planner returns it from `expected_applications`."""

    #: The short name of the result of swarm_info from before the first change. Empty if nothing ran before.
    before: str = "info"
    hosts: t.Collection[str] | None = None  #: the hosts that were inspected afterwards; by default all
    swarms: t.Collection[str] | None = None  #: the cluster IDs to check; by default all
    services: t.Collection[str] = ()  #: the names of services that must exist and work, however they were before
    may_have_no_replicas: bool = False  #: whether these services may be scaled to 0
    all_services: bool = False  #: whether every service that should have tasks must work
    servers: t.Collection[str] = ()  #: the names of services that an archive has as running. None may stop unreported
    restarts_servers: bool = False  #: whether those that have given up are restarted once
    #: The names of services that lack an image or a bind source. They still fail, as soon as their nodes confirm that.
    unstartable: t.Collection[str] = ()
    read_paths: t.Sequence[ReadPath] = ()  #: restored paths whose readers must run on a host that has them
    kinds: t.Collection[str] = ()  #: kinds of problems that fail the operation even if they are old
    follows_outage: bool = False  #: whether the operator needs the remedy also for a service that was broken before
    #: Problems that never fail the operation, by service name or by kind, each with the reason. This overrides the rest.
    excused_services: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    excused_kinds: t.Mapping[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class JudgedProblem:
    """A problem after an operation, with the decision whether it fails the run."""

    problem: Problem
    fails: bool
    reason: str  #: why it fails the operation, or why not


def find_problems(seen: Observation, unproven: t.Collection[Task] = ()) -> list[Problem]:
    """Return all problems of a swarm. The tasks in `unproven` do not count as running."""
    return [*tasks.problems(seen, unproven), *data.problems(seen), *network.problems(seen)]


def _identity(problem: Problem) -> tuple[str, str]:
    return (data.LEFT_DATA, problem.subject) if problem.kind in _LEFT_DATA else problem.key


def not_checked(seen: Observation) -> list[str]:
    """Name the nodes that are up, but whose hosts have not reported their data, ports and networks."""
    up = [node for node in seen.nodes if node.state != "down" and not is_left_out(node)]
    return [seen.name_of(node) for node in up if seen.hosts.get(node.id) not in seen.storage]


@dataclasses.dataclass(frozen=True)
class ApplicationComparison:
    """Compares the applications of one swarm before and after an operation."""

    now: Observation
    before: Observation | None  #: None if its applications could not be seen
    expected: Expected

    def judged(self, unproven: t.Collection[Task] = ()) -> list[JudgedProblem]:
        """Return every problem of the applications with the decision whether it fails the run, failures first."""
        found = [*find_problems(self.now, unproven), *self._absent_services()]
        if self.before:
            known = {problem.key for problem in found}
            found += [ending for ending in Endings(self.before, self.now).stopped_servers() if ending.key not in known]
        judged = list(map(self._judge, found))
        reported = {problem.key for problem in found}
        for problem in self.servers.problems():
            if problem.key not in reported:  # it may have been a job after all
                judged.append(JudgedProblem(problem, False, "it ran when the archive was made"))
        if self.expected.follows_outage or not self.expected.before:  # the run was to bring everything back
            named = {judgement.problem.service for judgement in judged}
            for problem in unclear_exits(self.now):
                if problem.service not in named and not self.now.accepted.covers(problem.kind, problem.subject):
                    judged.append(JudgedProblem(problem, False, ""))
        return sorted(judged, key=lambda judgement: not judgement.fails)

    @property
    def servers(self) -> StoppedServers:
        return StoppedServers(self.now, self.expected.servers)

    def to_restart(self) -> list[Restart]:
        servers = self.servers
        return [*servers.interrupted_restarts(), *(servers.restarts() if self.expected.restarts_servers else ())]

    def fails_by_network(self) -> bool:
        """Whether a problem of the overlay networks, which include the routing mesh, would fail the operation."""
        ports = [problem for problem in tasks.problems(self.now) if problem.kind == tasks.PORT_CLOSED]
        return any(self._judge(problem).fails for problem in (*network.problems(self.now), *ports))

    def to_watch(self) -> list[Task]:
        """Return the tasks that have just started, and whose crash would fail the operation."""
        old = set(self.before.applications.running) if self.before and self.before.applications else set()
        names = {service.id: service.name for service in self.now.swarm.view.facts.services or ()}
        return [
            task
            for task in tasks.on_probation(self.now)
            if task.id not in old and self._depends_on(names.get(task.service_id, ""))
        ]

    def _depends_on(self, service: str) -> bool:
        if self._excuse(tasks.BELOW_REPLICAS, service, service) or service in self._jobs:
            return False
        return self._is_required(tasks.BELOW_REPLICAS, service) or bool(self._running_before.get(service))

    def _judge(self, problem: Problem) -> JudgedProblem:
        excuse = self._excuse(problem.kind, problem.subject, problem.service)
        if excuse or problem.severity == "info":
            return JudgedProblem(problem, False, excuse)
        if problem.kind not in network.OF_THE_HOST and self._is_required(problem.kind, problem.service):
            return JudgedProblem(problem, True, "should work after this run")
        earlier = self._problems_before.get(_identity(problem))
        if earlier and not problem.is_worse_than(earlier):
            return JudgedProblem(problem, False, AS_BEFORE)
        if self.before is None or not self._was_seen(self.before, problem):
            return JudgedProblem(problem, False, "not known to have worked before this run")
        if problem.kind in (SERVICE_MISSING, SERVICE_STOPPED):  # no operation removes a service, but a deployment may
            return JudgedProblem(problem, False, "changed during this run")
        if problem.kind in _LEFT_DATA and Endings(self.before, self.now).has_wandered(self._ids[problem.service]):
            return JudgedProblem(
                problem, False, "it was failing before this run, and Swarm has restarted it on another node"
            )
        return JudgedProblem(problem, True, "worse than before this run")

    def _was_seen(self, before: Observation, problem: Problem) -> bool:
        """Whether the first inspection would have shown the problem."""
        if problem.service and problem.service not in self._running_before:
            return False
        if not network.was_sound(problem, before):
            return False
        infos = before.play.host_infos(self.expected.before)
        return all(host in infos and infos[host].facts.applications for host in problem.hosts)

    def _excuse(self, kind: str, subject: str, service: str) -> str:
        site: SwarmOptions = self.now.play.shared
        if self.now.accepted.covers(kind, subject):
            return ACCEPTED
        if kind in _LEFT_DATA and site.swarm_allow_empty_volumes:
            return "swarm_allow_empty_volumes is set"
        if service in self._parked and not self._running_before.get(service):
            return "parked"
        if kind == tasks.BELOW_REPLICAS and service not in self.expected.services:
            if service in self._jobs:
                return "it is a job"
            if self.before and Endings(self.before, self.now).has_crashed_again(self._ids.get(service, "")):
                return "it also crashed shortly before this run"
        return self.expected.excused_kinds.get(kind) or self.expected.excused_services.get(service, "")

    def _is_required(self, kind: str, service: str) -> bool:
        if kind in self.expected.kinds or service in self.expected.services:
            return True
        return self.expected.all_services and bool(service) and kind not in _NOT_OWED_BY_ALL

    def _absent_services(self) -> t.Iterator[Problem]:
        """Find the services that were requested or ran before, and are gone or scaled to zero."""
        services = {service.name: service for service in self.now.swarm.view.facts.services or ()}
        restoring = self._services_with_label(RESTORING)
        moving = {current["Spec"]["Name"] for current in self.now.workloads.services if is_being_moved(current["Spec"])}
        ran = [name for name, running in self._running_before.items() if running]
        for name in sorted({*self.expected.services, *ran}):
            service = services.get(name)
            if service is None:
                remedy = "Deploy it again, or recreate it from a backup with the playbook bring_back"
                yield Problem(SERVICE_MISSING, name, "the service does not exist", remedy, service=name)
            elif name in restoring:
                remedy = FINISH_MOVE if name in moving else FINISH_RESTORE
                yield Problem(SERVICE_STOPPED, name, "the service is stopped", remedy, service=name)
            elif name in self._jobs:
                continue
            elif service.mode == "replicated" and service.desired == 0 and not self.expected.may_have_no_replicas:
                remedy = "Once its data is in place, scale it up again"
                yield Problem(SERVICE_STOPPED, name, "the service is scaled to 0", remedy, service=name)

    @functools.cached_property
    def _problems_before(self) -> dict[tuple[str, str], Problem]:
        return {_identity(problem): problem for problem in find_problems(self.before)} if self.before else {}

    @functools.cached_property
    def _running_before(self) -> dict[str, int]:
        """The number of running tasks of each service before the operation."""
        services = self.before.swarm.view.facts.services if self.before else None
        return {service.name: service.running or 0 for service in services or () if not service.is_job}

    @functools.cached_property
    def _ids(self) -> dict[str, str]:
        return {spec["Name"]: service_id for service_id, spec in self.now.specs.items()}

    @functools.cached_property
    def _jobs(self) -> set[str]:
        """The names of the jobs. What counted as a server before the operation has not become a job by ending."""
        names = set()
        for name, service_id in self._ids.items():
            seen = self.before if self.before and service_id in self.before.specs else self.now
            if service_id in seen.workloads.jobs:
                names.add(name)
        return names

    @functools.cached_property
    def _parked(self) -> set[str]:
        return self._services_with_label(PARKED)

    def _services_with_label(self, label: str) -> set[str]:
        """Return the names of the services that have a label."""
        specs = (service["Spec"] for service in self.now.workloads.services)
        return {spec["Name"] for spec in specs if label in (spec.get("Labels") or {})}
