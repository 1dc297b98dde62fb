# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares what was seen of the applications with what their owner intends."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass

from soak.records import Copy, Record
from soak.services import MESH, Service
from soak.state import State, Task

#: Kinds of problems: a task does not run; has other data while its own exists; its own is gone; reaches no peer;
#: lacks files that it only reads, or has files again that it had deleted.
DOWN, LEFT, LOST, CUT, ALTERED = "down", "left", "lost", "cut", "altered"
#: A spool gets its next item before it loses the previous one.
_MOST_SPOOLED = 2


@dataclass(frozen=True)
class Problem:
    """Something that a user of the applications would notice. *hosts* have the task's own data, or cannot talk."""

    kind: str
    service: str
    slot: str
    message: str
    hosts: tuple[str, ...] = ()

    @property
    def subject(self) -> tuple[str, str]:
        return (self.service, self.slot)


def is_working(task: Task, service: Service) -> bool:
    """Whether a task has written the last record in each of its mounts, unless it only reads."""
    last_writers = [task.copies[stream].last.writer for stream in service.streams(task.slot) if stream in task.copies]
    return not task.is_paused and (not service.writes or last_writers == [task.container] * len(service.data))


def task_problems(
    state: State, services: Iterable[Service], active: Collection[str], due: Mapping[str, Record]
) -> list[Problem]:
    """Compare the tasks with the deployed *services*. Global ones belong on the hosts *active*."""
    found: list[Problem] = []
    for service in services:
        found += _of_running(state, service, active, due) if service.runs else _of_idle(state, service, due)
    return found


def _of_running(
    state: State, service: Service, active: Collection[str], due: Mapping[str, Record]
) -> Iterator[Problem]:
    tasks = [task for task in state.tasks if task.service == service.name and is_working(task, service)]
    for task in tasks:
        yield from _of_files(task, service)
    if service.replicas and not service.data:  # its slots do not matter
        if len(tasks) < service.replicas:
            yield Problem(DOWN, service.name, "", f"{service.name} runs {len(tasks)} of {service.replicas} tasks")
        return
    for slot in [str(number + 1) for number in range(service.replicas)] or service.eligible(active):
        of_slot = [task for task in tasks if task.slot == slot]
        records = [due[stream] for stream in service.streams(slot) if stream in due]
        if not of_slot:
            yield Problem(DOWN, service.name, slot, f"{service.name}.{slot} does not run")
        for task in of_slot:
            lacking = [record for record in records if not any(copy.has(record) for copy in task.copies.values())]
            if lacking:
                yield _without(state, lacking[0], f"runs on {task.host}")


def _of_files(task: Task, service: Service) -> Iterator[Problem]:
    faults = [f"without the files of {each.source}" for each in service.provided if each.target not in task.provided]
    if task.spooled > _MOST_SPOOLED:
        faults.append("with files that it had deleted")
    for fault in faults:
        yield Problem(ALTERED, task.service, task.slot, f"{task.service}.{task.slot} runs on {task.host} {fault}")


def _of_idle(state: State, service: Service, due: Mapping[str, Record]) -> Iterator[Problem]:
    """A service that does not run must find its data when it starts next."""
    for record in due.values():
        if record.service == service.name and not service.eligible(places(state, service, record)):
            yield _without(state, record, "would start")


def _without(state: State, record: Record, situation: str) -> Problem:
    hosts = holders(state, record)
    message = (
        f"{record.service}.{record.slot} {situation} without {record}, which is on {', '.join(hosts) or 'no host'}"
    )
    return Problem(LEFT if hosts else LOST, record.service, record.slot, message, hosts)


def copies_in_place(state: State, service: Service, host: str) -> list[Copy]:
    """The copies that tasks of the service would mount on a host, unlike those that were set aside."""
    slots = [str(number + 1) for number in range(service.replicas or 1)]
    paths = {path for mount in service.data for slot in slots for path in mount.directories(slot)}
    copies = [copy for path in sorted(paths) for copy in state.machines[host].directories.get(path, ())]
    return [copy for copy in copies if copy.last.service == service.name]


def places(state: State, service: Service, record: Record) -> set[str]:
    """The hosts on which a task would find the record."""
    return {host for host in state.machines if any(copy.has(record) for copy in copies_in_place(state, service, host))}


def holders(state: State, record: Record) -> tuple[str, ...]:
    return tuple(name for name, machine in state.machines.items() if any(copy.has(record) for copy in machine.copies))


def link_problems(pairs: Iterable[tuple[str, str]]) -> list[Problem]:
    return [
        Problem(CUT, MESH, f"{source}>{target}", f"{MESH} on {source} does not reach {target}", (source, target))
        for source, target in pairs
    ]
