# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of services that may have all their tasks, and are nevertheless broken or endanger their data."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.placement import ENDED
from .....module_utils.engine.services.running_tasks import update_state
from .....module_utils.engine.services.storage import writes_to_storage
from .....module_utils.listing import abridged, counted
from .....module_utils.moment import seconds_of
from .....module_utils.results.info import Crash
from ....swarm.applications.observation import Observation
from ....swarm.health.finding import Finding, Findings

#: Seconds for which a task must have ended before a host looked. The hosts do not look at the same time.
_ENDED_SECONDS = 10


def check_revived_containers(seen: Observation) -> Findings:
    """Report running containers whose task has ended.

    Swarm replaces a container that somebody stops, and ignores it if they start it again.
    """
    ended = {task.id: task for task in seen.history if task.state in ENDED and task.service_id in seen.specs}
    for host, info in sorted(seen.swarm.infos.items()):
        if info.facts.applications is None or info.facts.clock is None:
            continue
        for task in filter(None, map(ended.get, info.facts.applications.local_tasks)):
            if task.since and seconds_of(task.since) < info.facts.clock.started - _ENDED_SECONDS:
                service = seen.specs[task.service_id]["Name"]
                container = f"{service}.{task.slot or task.node_id}.{task.id}"
                what = f"the container of an ended task runs on {host}, and may write to the same data as its successor"
                stop = say.ad_hoc(host, say.command(t"docker stop {container}"))
                remedy = say.text(t"Find out what has started it again. Stop the container: {stop}")
                yield Finding("ended_task_running", "error", what, service, remedy=remedy)


def check_crashes(seen: Observation) -> Findings:
    for service_id, crashes in sorted(_crashes(seen).items()):
        service = seen.specs[service_id]["Name"]
        killed = sum(crash.out_of_memory for crash in crashes)
        if killed:
            what = f"the kernel has killed {counted(killed, 'task')} for lack of memory within an hour"
            remedy = "Raise the service's memory limit, or free memory on its node. Its log need not show anything"
            yield Finding("task_out_of_memory", "warning", what, service, remedy=remedy)
        elif len(crashes) > 1 and _has_all_tasks(seen, service_id):
            statuses = abridged(sorted({str(crash.status) for crash in crashes}))
            what = (
                f"it runs now, but at least {len(crashes)} tasks have crashed within an hour (exit status {statuses})"
            )
            if any(crash.status == 0 for crash in crashes):
                what += "; status 0 follows a failed health check"
            remedy = "Read the application's log: " + say.command(t"docker service logs --tail 50 {service}")
            yield Finding("tasks_keep_crashing", "warning", what, service, remedy=remedy)


def _crashes(seen: Observation) -> dict[str, list[Crash]]:
    """Return the recent crashes, by service ID. A container that Swarm or the stop of an engine has ended does not count."""
    exited = {task.id: task.service_id for task in seen.history if task.state in ("failed", "complete")}
    found = collections.defaultdict(list)
    for facts in (info.facts for info in seen.swarm.infos.values()):
        if facts.symptoms is None or facts.applications is None or not facts.applications.engine_started:
            continue
        engine_started = seconds_of(facts.applications.engine_started)
        for crash in facts.symptoms.crashes:
            if exited.get(crash.task) in seen.specs and seconds_of(crash.started) >= engine_started:
                found[exited[crash.task]].append(crash)
    return found


def _has_all_tasks(seen: Observation, service_id: str) -> bool:
    """Whether a service has all its tasks. If not, the finding service_below_replicas reports it."""
    services = (service for service in seen.swarm.view.facts.services or () if service.id == service_id)
    return any(service.running and service.running == service.desired for service in services)


def check_covered_mounts(seen: Observation) -> Findings:
    services = {task.id: seen.specs[task.service_id]["Name"] for task in seen.history if task.service_id in seen.specs}
    for host, info in sorted(seen.swarm.infos.items()):
        covered = info.facts.symptoms.covered_mounts if info.facts.symptoms else {}
        for task in sorted(covered.keys() & services.keys()):
            what = (
                f"the storage of {', '.join(covered[task])} on {host} was mounted after the task had started, so the task "
                "uses the directory beneath it, which no backup sees"
            )
            remedy = (
                "Save what it has written with docker cp. Then pin the service to that node, and restart its task. To prevent "
                "this, give docker.service a RequiresMountsFor"
            )
            yield Finding("mount_covered", "error", what, services[task], remedy=remedy)


def check_volume_options(seen: Observation) -> Findings:
    symptoms = seen.swarm.view.facts.symptoms
    wanted = symptoms.wanted_origins if symptoms else {}
    for service_id in sorted(wanted.keys() & seen.specs.keys()):
        if differences := list(_other_origins(seen, service_id, wanted[service_id])):
            what = f"Docker ignores the options of a volume that already exists: {abridged(differences)}"
            remedy = (
                "Copy what the tasks have written to the intended storage. Then give the volume a new name in the stack "
                "file, and deploy again"
            )
            yield Finding("volume_options_ignored", "warning", what, seen.specs[service_id]["Name"], remedy=remedy)


def _other_origins(seen: Observation, service_id: str, wanted: t.Mapping[str, str]) -> t.Iterator[str]:
    """Describe each volume of a current task that uses other storage than the service specifies."""
    hosts = {seen.hosts.get(task.node_id, "") for task in seen.workloads.active_tasks[service_id]}
    for host in sorted(hosts & seen.storage.keys()):
        symptoms = seen.swarm.infos[host].facts.symptoms
        for volume, origin in sorted(wanted.items()):
            if symptoms and volume in seen.storage[host].volumes and symptoms.volume_origins.get(volume) != origin:
                actual = symptoms.volume_origins.get(volume, "the node's own disk")
                yield say.text(t"{volume} on {host} uses {actual} instead of {origin}")


def check_references(seen: Observation) -> Findings:
    """Report the services that refer to a removed secret or config. Their tasks run until they are replaced."""
    symptoms = seen.swarm.view.facts.symptoms
    missing = symptoms.missing_references if symptoms else {}
    for service_id in sorted(missing.keys() & seen.specs.keys()):
        what = f"no new task can start, because its spec refers to the removed {' and '.join(missing[service_id])}"
        remedy = "Create what is missing, and deploy again. A new object of the same name needs that deployment too"
        yield Finding("reference_missing", "error", what, seen.specs[service_id]["Name"], remedy=remedy)


def check_updates(seen: Observation) -> Findings:
    workloads = seen.workloads
    for service in workloads.services:
        if service["ID"] in workloads.jobs:
            continue
        spec = service["Spec"]
        state = update_state(service)
        name = spec["Name"]
        if state in ("paused", "rollback_paused"):
            what = f"its {'update' if state == 'paused' else 'rollback'} is paused, because a new task has failed"
            yield Finding("update_paused", "warning", what, name, remedy="Correct the cause, and deploy again")
        if (spec.get("UpdateConfig") or {}).get("Order") != "start-first":
            continue
        data = {
            str(mount) for task in workloads.active_tasks[service["ID"]] for mount in workloads.data_of(service, task)
        }
        if data and writes_to_storage(spec):
            what = f"its update order is start-first, so each update runs two tasks on {abridged(sorted(data))}"
            remedy = "Unless the application can share its files, set update_config.order to stop-first"
            yield Finding("start_first_with_data", "warning", what, name, remedy=remedy)
