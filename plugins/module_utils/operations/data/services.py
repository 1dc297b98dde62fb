# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop services while their data is replaced, and start each task again on the node with its data.

Labels on the services record what was changed, so that a later run can finish the work.
"""

from __future__ import annotations

import functools
import typing as t

from ...engine.model import Json
from ...engine.restoring_label import restored_point, with_constraints, with_restoring, without_restoring
from ...errors import ELECTION_ERRORS, TimedOut, UpdateFailed
from ...module import Host
from ...results.data_restore import DataServicesResult
from ...wait import watch
from ..objects.recreate import runs
from ..workloads.lasting import lasting_spec
from ..workloads.place import (
    Placer,
    confined,
    recorded_slots,
    resume_nodes,
    without_placing,
    write_final_spec,
    write_spec,
)


def stop(host: Host) -> DataServicesResult:
    """Scale replicated services to 0, and take global ones off the given nodes. It does not wait for the containers."""
    engine, changed = host.engine, []
    node_ids = [node.id for node in engine.nodes()]
    for wanted in host.params["services"]:
        now = engine.service(wanted["id"])["Spec"]
        own = lasting_spec(now)
        if wanted["constraints"] is not None:
            own = with_constraints(own, wanted["constraints"])
        if "Replicated" in own["Mode"]:
            slots = dict(enumerate(wanted["nodes"], 1))
            stopped = confined(with_restoring(own, host.params["recovery_point"]), slots, {}, node_ids)
        else:
            stopped = with_restoring(own, host.params["recovery_point"], wanted["nodes"])
        if _essence(stopped) != _essence(now):
            changed.append(now["Name"])
            if not host.check:
                write_spec(engine, wanted["id"], stopped)
    return DataServicesResult(bool(changed), changed)


def _essence(spec: Json) -> tuple[Json, int]:
    return spec.get("Labels") or {}, (spec["Mode"].get("Replicated") or {}).get("Replicas") or 0


def start(host: Host) -> DataServicesResult:
    """Undo stop(), and wait until the tasks run. Raises UpdateFailed; a service that does not run stays confined."""
    engine, timeout = host.engine, host.params["wait_timeout"]
    specs = {wanted["id"]: engine.service(wanted["id"])["Spec"] for wanted in host.params["services"]}
    stopped = {key: spec for key, spec in specs.items() if restored_point(spec)}
    result = DataServicesResult(bool(stopped), sorted(spec["Name"] for spec in stopped.values()))
    if host.check or not stopped:
        return result
    resume_nodes(engine)
    problems, finishes = {}, {}
    for key, spec in stopped.items():
        try:
            finishes[key] = _begin(host, key, spec)
        except TimedOut as error:
            problems[key] = str(error)
    late = watch(
        lambda: _not_running(host, finishes),
        lambda found: not found,
        first=dict.fromkeys(finishes, "The swarm did not answer."),
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
    )
    for key in finishes.keys() - late.keys():
        finishes[key]()
    if problems or late:
        remedy = "The data is restored. See docker service ps --no-trunc SERVICE, and run again to finish"
        raise UpdateFailed("start the services", " ".join([*problems.values(), *late.values()]), remedy)
    return result


def _begin(host: Host, service_id: str, spec: Json) -> t.Callable[[], None]:
    """Give a service its tasks. Returns the step that gives it its own spec back."""
    engine, timeout = host.engine, host.params["wait_timeout"]
    if "Replicated" in spec["Mode"]:
        own, slots = without_placing(dict(spec)), recorded_slots(dict(spec))
        Placer(engine, service_id, own, slots, timeout).start()
        return Placer(engine, service_id, without_restoring(own), slots, timeout).finish
    write_spec(engine, service_id, with_restoring(spec, restored_point(spec)))
    return functools.partial(write_final_spec, engine, service_id, without_restoring(spec))


def _not_running(host: Host, service_ids: t.Container[str]) -> dict[str, str]:
    """A sentence on each of these services that lacks running tasks, by ID."""
    tasks, found = host.engine.tasks(), {}
    wanted_nodes = {wanted["id"]: set(wanted["nodes"]) for wanted in host.params["services"]}
    for service in (each for each in host.engine.services() if each["ID"] in service_ids):
        own = [task for task in tasks if task.service_id == service["ID"]]
        # Right after the update, a global service does not yet want a task on the nodes that it was taken off.
        has_tasks = wanted_nodes[service["ID"]] <= {task.node_id for task in own if task.desired == "running"}
        if not runs(service, own) or ("Global" in service["Spec"]["Mode"] and not has_tasks):
            failed = max((task for task in own if task.error), key=lambda task: task.created, default=None)
            status = service["ServiceStatus"]
            text = f"{service['Spec']['Name']}: {status['RunningTasks']} of {status['DesiredTasks']} tasks run"
            found[service["ID"]] = f"{text} ({failed.error})." if failed else f"{text}."
    return found
