# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop services while their data is replaced, and start each task again on the node with its data.

Labels on the services record what was changed, so that a later run can finish the work.
"""

from __future__ import annotations

import functools
import time
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Node, Task, replicas_of
from ...engine.services.activity import Activity, activity_of
from ...engine.services.placement import constraints_of
from ...engine.services.previous_spec import forget_previous_spec
from ...engine.services.running_tasks import has_all_tasks
from ...errors import ELECTION_ERRORS, TimedOut, UpdateFailed
from ...module import Host
from ...results.data_restore import DataServicesResult
from ...wait import watch
from ...workloads.other_runs import require_in_service
from ...workloads.overlaps import Operation
from ...workloads.overrides.placing_label import confined, recorded_slots, without_placing
from ...workloads.overrides.registry import TASK_COUNT_OVERRIDES, original_spec
from ...workloads.overrides.restoring_label import (
    NOT_AWAITED,
    recorded_notes,
    restored_point,
    with_restoring,
    without_restoring,
)
from ...workloads.overrides.spec_edits import with_constraints, with_replicas
from ..workloads.placer import Placer, occupied_slots, resume_nodes, write_final_spec, write_spec

#: Gets the tasks of all services, each time that they are read.
Observer = t.Callable[[t.Sequence[Task]], None]


def stop(host: Host, services: t.Sequence[Json], point: str) -> DataServicesResult:
    """Scale replicated services to 0, and take global ones off the given nodes. It does not wait for the containers.

    A service that has been deployed since an earlier call is stopped again, and keeps what was deployed.
    """
    engine = host.engine
    changed = []
    nodes = engine.nodes()
    require_no_maintenance(host, services, nodes)
    for wanted in services:
        now = engine.service(wanted["id"])["Spec"]
        if wanted.get("activity") == Activity.RUNNING.value and _has_finished(host, wanted["id"], now):
            continue
        stopped = _stopped(now, wanted, wanted["recovery_point"] or point, [node.id for node in nodes])
        if _labels_and_replicas(stopped) != _labels_and_replicas(now):
            changed.append(now["Name"])
            if not host.check:
                write_spec(engine, wanted["id"], stopped)
    return DataServicesResult(bool(changed), changed)


def _has_finished(host: Host, service_id: str, spec: Json) -> bool:
    """Whether a job has done its work since the plan was made. Scaling it down and up would run it again."""
    return not restored_point(spec) and activity_of(spec, host.engine.tasks(service_id=service_id)) is Activity.FINISHED


def require_no_maintenance(host: Host, services: t.Iterable[Json], nodes: t.Iterable[Node]) -> None:
    """Refuse to stop services while a needed node is in maintenance. Once a service is stopped, maintain takes out no further node."""
    needed = {host.engine.local_state().node_id, *(key for service in services for key in service["nodes"])}
    require_in_service(Operation.RESTORE_DATA, "stop the services", nodes, needed)


def _stopped(now: Json, wanted: Json, point: str, node_ids: t.Sequence[str]) -> dict[str, t.Any]:
    own = original_spec(now, keep=TASK_COUNT_OVERRIDES)
    notes = recorded_notes(now)
    if wanted["constraints"] not in (None, constraints_of(own)):
        notes.setdefault("former_constraints", constraints_of(own))
        own = with_constraints(own, wanted["constraints"])
    if wanted.get("choice"):
        notes["choice"] = wanted["choice"]
    if wanted.get("activity") in NOT_AWAITED:  # the stop erases the task history, which shows that
        notes.setdefault("activity", wanted["activity"])
    if "Replicated" not in own["Mode"]:
        return with_restoring(own, point, wanted["nodes"], dict(sorted(notes.items())))
    if wanted["former_nodes"] not in (None, wanted["nodes"]):
        notes.setdefault("former_nodes", wanted["former_nodes"])
    replicas = replicas_of(own)
    if wanted["replicas"] not in (None, replicas) and not restored_point(now):  # deployed since the plan
        notes["replicas"] = replicas
    slots = dict(enumerate(wanted["nodes"][: notes.get("replicas")], 1))
    return confined(with_restoring(own, point, notes=dict(sorted(notes.items()))), slots, {}, node_ids)


def _labels_and_replicas(spec: Json) -> tuple[Json, int]:
    return spec.get("Labels") or {}, replicas_of(spec)


def start(
    host: Host,
    services: t.Sequence[Json],
    point: str,
    *,
    probation: float = 0,
    unawaited: t.Collection[str] = (),
    observe: Observer | None = None,
) -> DataServicesResult:
    """Start the stopped services on the nodes with their data, and wait for them. Raises UpdateFailed; a failed one stays confined.

    With `probation`, the same tasks must keep running for so many seconds. The services with the IDs `unawaited` are
    only placed, like those that did not run before their stop. A resting job runs at once, so it starts after the others.
    """
    engine = host.engine
    specs = {wanted["id"]: engine.service(wanted["id"])["Spec"] for wanted in services}
    stopped = {key: spec for key, spec in specs.items() if restored_point(spec)}
    result = DataServicesResult(bool(stopped), sorted(spec["Name"] for spec in stopped.values()))
    # With a recovery point, the caller has stopped them all, and one without the label has been deployed since.
    expected = set(specs if point else stopped)
    if host.check or not expected:
        return result
    resume_nodes(engine)
    before = {
        service["id"]: recorded_notes(specs[service["id"]]).get("activity") or service.get("activity")
        for service in services
    }
    unawaited = {*unawaited, *(key for key in before if before[key] in NOT_AWAITED)}
    resting = [key for key in stopped if before[key] == Activity.RESTING.value]
    problems = {}
    finishes = {}
    for key in stopped:
        if key in resting:
            continue
        try:
            finishes[key] = _start_tasks(host, key, stopped[key])
        except TimedOut as error:
            if key not in unawaited:
                problems[key] = str(error)
    awaited = expected.difference(problems, unawaited)
    late = _await_tasks(host, [service for service in services if service["id"] in awaited], probation, observe)
    for wanted in services:
        if wanted["id"] not in awaited or wanted["id"] in late:
            continue
        key = wanted["id"]
        spec = engine.service(wanted["id"])["Spec"]
        if key in finishes and restored_point(spec):
            finishes[key]()
        elif strayed := _strayed_tasks(host, wanted, spec):
            problems[key] = strayed
    if not problems and not late:  # else they could leave the data, or run on it without its application
        for key in sorted(stopped.keys() & unawaited):
            _release_unawaited(host, key, is_placed=key not in resting)
    if problems or late:
        command = say.command("docker service ps --no-trunc SERVICE")
        remedy = say.text("The data is in place. See {}, and run again to finish", command)
        raise UpdateFailed("start the services", say.join(" ", [*problems.values(), *late.values()]), remedy)
    return result


def _start_tasks(host: Host, service_id: str, spec: Json) -> t.Callable[[], None]:
    """Start the tasks of a service. Returns a function that restores its original spec."""
    engine = host.engine
    timeout = host.params["wait_timeout"]
    if "Replicated" in spec["Mode"]:
        own = without_placing(spec)
        slots = recorded_slots(spec)
        Placer(engine, service_id, own, slots, timeout).start()
        return Placer(engine, service_id, _final_spec(spec), slots, timeout).finish
    write_spec(engine, service_id, with_restoring(spec, restored_point(spec), notes=recorded_notes(spec)))
    return functools.partial(write_final_spec, engine, service_id, _final_spec(spec))


def _final_spec(spec: Json) -> dict[str, t.Any]:
    if "Replicated" not in spec["Mode"]:
        return without_restoring(spec)
    replicas = recorded_notes(spec).get("replicas", len(recorded_slots(spec)))
    return with_replicas(without_restoring(without_placing(spec)), replicas)


def _release_unawaited(host: Host, service_id: str, *, is_placed: bool) -> None:
    """Restore the original spec of a service without waiting for its tasks to run."""
    spec = host.engine.service(service_id)["Spec"]
    if not restored_point(spec):  # deployed meanwhile
        return
    if not is_placed:
        try:
            _start_tasks(host, service_id, spec)
        except TimedOut as error:
            host.warn(say.text("Could not {}: {}. Swarm will choose its node.", error.attempted, error.cause))
    write_spec(host.engine, service_id, _final_spec(spec))
    forget_previous_spec(host.engine, service_id, attempted=f"update the service {spec['Name']}")


def _strayed_tasks(host: Host, wanted: Json, spec: Json) -> str:
    """Describe each task that a deployment has started on a node without its data."""
    if "Replicated" not in spec["Mode"]:
        return ""
    names = {node.id: say.node(node.hostname) for node in host.engine.nodes()}
    data_nodes = dict(enumerate(wanted["nodes"], 1))
    occupied = occupied_slots(dict(spec), host.engine.tasks(service_id=wanted["id"]))
    sentences = []
    for slot, node_id in sorted(occupied.items()):
        data_node = data_nodes.get(slot, node_id)
        if node_id != data_node:
            here, there = (names.get(key, key) for key in (node_id, data_node))
            task = f"{spec['Name']}.{slot}"
            sentences.append(say.text("A deployment has started {} on {}, but its data is on {}.", task, here, there))
    return say.join(" ", sentences)


def _await_tasks(host: Host, services: t.Sequence[Json], probation: float, observe: Observer | None) -> dict[str, str]:
    """Wait until these services run. Returns the problem of each that does not, by ID."""
    names = {service["id"]: host.engine.service(service["id"])["Spec"]["Name"] for service in services}
    first_seen: dict[str, float] = {}

    def problems() -> dict[str, str]:
        tasks = host.engine.tasks()
        now = time.monotonic()
        if observe:
            observe(tasks)
        found = _not_running(host, services, tasks)
        for task in tasks:
            is_running = task.service_id in names and task.state == "running"
            if is_running and now - first_seen.setdefault(task.id, now) < probation:
                found.setdefault(
                    task.service_id, f"{names[task.service_id]}: its task has not run for {probation:g} s."
                )
        return found

    first = dict.fromkeys(names, "The swarm did not answer.")
    timeout = host.params["wait_timeout"] + probation
    return watch(problems, lambda found: not found, first=first, timeout=timeout, tolerate=ELECTION_ERRORS)


def _not_running(host: Host, services: t.Iterable[Json], tasks: t.Sequence[Task]) -> dict[str, str]:
    """Describe each of these services that lacks running tasks, by ID."""
    found = {}
    wanted_nodes = {wanted["id"]: set(wanted["nodes"]) for wanted in services}
    for service in host.engine.services():
        if service["ID"] not in wanted_nodes:
            continue
        own = [task for task in tasks if task.service_id == service["ID"]]
        if own and activity_of(service["Spec"], own).is_idle:
            continue
        # Right after the update, a global service does not yet want a task on the nodes that it was taken off.
        has_tasks = wanted_nodes[service["ID"]] <= {task.node_id for task in own if task.desired == "running"}
        if not has_all_tasks(service, own) or ("Global" in service["Spec"]["Mode"] and not has_tasks):
            failed = max((task for task in own if task.error), key=lambda task: task.created, default=None)
            status = service["ServiceStatus"]
            text = f"{service['Spec']['Name']}: {status['RunningTasks']} of {status['DesiredTasks']} tasks run"
            found[service["ID"]] = say.text("{} ({}).", text, say.quoted(failed.error)) if failed else f"{text}."
    return found
