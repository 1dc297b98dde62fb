# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the data of each service is still under its tasks. They run again with the recovery points, if there are any."""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import LocalData, data_named, mounts_of, rendered
from .....module_utils.workloads.former_mounts import MountHistory
from ....stores.points.backup.left_mounts import LEFT_MOUNT, MAY_HAVE_LEFT_MOUNT, LeftMounts
from ....stores.points.choice.succession import Succession
from ....stores.points.point.manifest import Point
from ....swarm.applications.data_advice import DataService
from ....swarm.applications.observation import Observation
from ....swarm.health.finding import Finding, Findings

#: The IDs of the findings of this file.
FINDINGS = (LEFT_MOUNT, MAY_HAVE_LEFT_MOUNT, "mount_deleted")


def check_mounted_data(seen: Observation, point: Point | None = None) -> Findings:
    """Report the data that was deleted under a task, or that a service has left. `point` is what `latest` restores."""
    yield from _deleted_mounts(seen, point)
    workloads = dataclasses.replace(seen.workloads, tasks=seen.history or seen.workloads.tasks)
    hosts = {node_id: seen.storage[host] for node_id, host in seen.hosts.items() if host in seen.storage}
    history = MountHistory(workloads, hosts, point.ledger.mounts if point and point.ledger else ())
    for left in LeftMounts.by_service(history.left(), workloads):
        severity = "error" if left.is_certain else "warning"
        finding = Finding(left.kind, severity, left.what, left.service, remedy=left.remedy)
        first = left.left[0]
        if left.is_certain and first.is_previous:  # else the last state with another source lacks the data too
            finding = dataclasses.replace(finding, left_mount=first.former.target, acceptance=left.acceptance)
        yield finding


def services_without_data(findings: t.Iterable[Finding]) -> set[str]:
    """Return the services that these findings show to run on other data than their own."""
    return {finding.object for finding in findings if finding.id in (LEFT_MOUNT, "mount_deleted", "data_lost")}


def _deleted_mounts(seen: Observation, point: Point | None) -> Findings:
    tasks = {task.id: task for task in seen.history if task.service_id in seen.specs}
    for host, info in sorted(seen.swarm.infos.items()):
        deleted = info.facts.symptoms.deleted_mounts if info.facts.symptoms else {}
        by_service: dict[str, set[LocalData]] = {}
        for task_id in deleted.keys() & tasks.keys():
            by_service.setdefault(tasks[task_id].service_id, set()).update(map(data_named, deleted[task_id]))
        consequences = dict.fromkeys(
            by_service, "after the task had started, so the task sees no files there, and cannot write"
        )
        for service_id, data in _recreated_directories(seen, point, host) if point else ():
            by_service.setdefault(service_id, set()).add(data)
            consequences.setdefault(service_id, "after the last backup, and has less than half of its content now")
        for service_id, lost in sorted(by_service.items()):
            what = f"{', '.join(map(str, sorted(lost)))} on {host} was deleted {consequences[service_id]}"
            remedy = say.text(t"Put back any missing files, and restart the task: {_restart_command(seen, service_id)}")
            if point and (command := _restore_command(seen, point, info.node_id, lost)):
                remedy = say.text(t"Restore the data, which restarts the task: {command}")
            yield Finding("mount_deleted", "error", what, seen.specs[service_id]["Name"], remedy=remedy)


def _recreated_directories(seen: Observation, point: Point, host: str) -> t.Iterator[tuple[str, LocalData]]:
    """Yield each service, by ID, with a bound directory that has replaced the one of the backup, and lacks its content.

    A task that has started since shows no sign of the deletion. An application that empties its directory keeps it.
    """
    node_id = seen.swarm.infos[host].node_id
    for copy in point.copies:
        found = seen.storage[host].copy_of(copy.data) if host in seen.storage else None
        if copy.node_id != node_id or not found or not found.has_replaced(copy.size):
            continue
        for service_id, spec in seen.specs.items():
            sources = (rendered(mount.get("Source", ""), {"Service.Name": spec["Name"]}) for mount in mounts_of(spec))
            if not copy.mounted_as.isdisjoint(source.rstrip("/") for source in sources):
                yield service_id, copy.data


def _restart_command(seen: Observation, service_id: str) -> str:
    """Return the command that replaces the tasks of a service. It pins one that Swarm might move away from its data."""
    name = seen.specs[service_id]["Name"]
    data = DataService.of(seen, service_id)
    may_move = len(seen.eligible_nodes(seen.specs[service_id])) > 1
    target = say.text(t"{data.pin_option()} {name}") if data and data.only_home and may_move else name
    return say.command(t"docker service update --force {target}")


def _restore_command(seen: Observation, point: Point, node_id: str, lost: t.Container[LocalData]) -> str:
    """Return the command that restores this data on one node only; empty if the point lacks it.

    A backup refuses to copy what has replaced a deleted directory, so the newest copy is from before the deletion.
    """
    copies = [copy for copy in point.copies if copy.data in lost and not copy.is_optional]
    selectors = sorted({copy.selector for copy in copies if copy.node_id == node_id})
    variables: dict[str, object] = {"restore_data": selectors}
    if others := sorted({copy.node_id for copy in copies} - {node_id}):
        succession = Succession.of(point.nodes, seen.swarm.infos, {}, "restore_data_nodes")
        variables["restore_data_nodes"] = {succession.name_of(other): "none" for other in others}
    return say.playbook("restore_data", variables) if selectors else ""
