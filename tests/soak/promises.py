# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checker: the promises of docs/promises.md, as pure functions of what was seen before and after a run."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from soak.records import Copy, Record
from soak.stacks import MESH, PUBLISHED_PORT, Service
from soak.state import State, Task, digest

#: Kinds of problems: a task does not run; runs on other data while its own exists; its own is gone; reaches no peer.
DOWN, LEFT, LOST, CUT = "down", "left", "lost", "cut"

_COMPLAINT = re.compile(r"\b(WARNING|ERROR|FAILED)\b")
_CRASH = re.compile(
    r"Traceback|MODULE FAILURE|Unexpected Exception|Module failed: (?:'|\w+Error)|is undefined|has no attribute"
    r"|Unsupported parameters|Error while resolving|Finalization of task args"
)
_SECRET = re.compile(r"SWMKEY-1-\S{43}|SWMTKN-1-\S{50}|kept-from-everybody")
#: Labels of the collection that are meant to stay.
_LASTING = ("quorate.swarm.backup", "quorate.swarm.data.", "quorate.swarm.home.", "quorate.swarm.maintained")


@dataclass(frozen=True)
class Violation:
    promise: int
    message: str

    def __str__(self) -> str:
        return f"promise {self.promise}: {self.message}"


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


@dataclass(frozen=True)
class Run:
    """A finished playbook run. A negative status means that it was killed."""

    playbook: str
    status: int
    output: str

    @property
    def complaints(self) -> list[str]:
        """Its warnings, and everything from its first error on. The lab's missing IPVS names every host, and excuses none."""
        lines = [line for line in self.output.splitlines() if "ipvs_missing" not in line]
        errors = [number for number, line in enumerate(lines) if line.startswith("ERROR")]
        end = errors[0] if errors else len(lines)
        return [line for line in lines[:end] if _COMPLAINT.search(line)] + lines[end:]

    def complains_of(self, *names: str) -> bool:
        """Whether one complaint has all these names."""
        return any(all(_mentions(line, name) for name in names) for line in self.complaints)

    def names(self, problem: Problem) -> bool:
        if problem.kind == CUT:
            return self.complains_of(problem.service) or self.complains_of(*problem.hosts)
        if problem.kind == LEFT:
            return any(self.complains_of(problem.service, host) for host in problem.hosts)
        return self.complains_of(problem.service)


def _mentions(text: str, name: str) -> bool:
    return re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", text) is not None


def is_working(task: Task, service: Service) -> bool:
    """Whether a task has written the last record in each of its mounts."""
    last_writers = [task.copies[stream].last.writer for stream in service.streams(task.slot) if stream in task.copies]
    return not task.is_paused and last_writers == [task.container] * len(service.mounts)


def task_problems(
    state: State, services: Iterable[Service], active: Collection[str], due: Mapping[str, Record]
) -> list[Problem]:
    """Compare the tasks with the deployed *services*. Global ones belong on the hosts *active*."""
    found = []
    for service in services:
        tasks = [task for task in state.tasks if task.service == service.name and is_working(task, service)]
        if service.replicas and not service.mounts:  # its slots do not matter
            if len(tasks) < service.replicas:
                message = f"{service.name} runs {len(tasks)} of {service.replicas} tasks"
                found.append(Problem(DOWN, service.name, "", message))
            continue
        for slot in [str(number + 1) for number in range(service.replicas)] or sorted(active):
            of_slot = [task for task in tasks if task.slot == slot]
            records = [due[stream] for stream in service.streams(slot) if stream in due]
            if not of_slot:
                found.append(Problem(DOWN, service.name, slot, f"{service.name}.{slot} does not run"))
            for task in of_slot:
                found += _data_problems(state, task, records)[:1]
    return found


def _data_problems(state: State, task: Task, records: Sequence[Record]) -> list[Problem]:
    found = []
    for record in records:
        if not task.copies[record.stream].has(record):
            hosts = holders(state, record)
            where = f"which is on {', '.join(hosts)}" if hosts else "which is on no host"
            message = f"{task.service}.{task.slot} runs on {task.host} without {record}, {where}"
            found.append(Problem(LEFT if hosts else LOST, task.service, task.slot, message, hosts))
    return found


def holders(state: State, record: Record) -> tuple[str, ...]:
    return tuple(name for name, machine in state.machines.items() if any(copy.has(record) for copy in machine.copies))


def link_problems(pairs: Iterable[tuple[str, str]]) -> list[Problem]:
    return [
        Problem(CUT, MESH, f"{source}>{target}", f"{MESH} on {source} does not reach {target}", (source, target))
        for source, target in pairs
    ]


def fingerprint(state: State) -> dict[str, str]:
    """Everything that promise 1 covers on the hosts."""
    found: dict[str, object] = {}
    for name, machine in state.machines.items():
        found[f"the engine of {name}"] = [machine.engine, machine.role, machine.node_id]
        found[f"the containers of {name}"] = {task.container: task.is_paused for task in machine.tasks}
        found[f"the volumes of {name}"] = machine.volumes
        found[f"the archives and states of {name}"] = machine.archives | machine.states_set_aside
    if state.swarm:
        found["the swarm's settings"] = [state.swarm.settings[key] for key in ("ID", "Spec", "JoinTokens", "TLSInfo")]
        found["the nodes"] = {node["ID"]: node["Spec"] for node in state.swarm.nodes}
        found["the secrets and networks"] = state.swarm.objects
        found |= {f"service {name}": service["Spec"] for name, service in state.swarm.services.items()}
    return {name: digest(value) for name, value in found.items()}


def changes_nothing(before: Mapping[str, str], after: Mapping[str, str]) -> Iterator[Violation]:
    changed = sorted(name for name in {*before, *after} if before.get(name) != after.get(name))
    if changed:
        yield Violation(1, f"it has changed {', '.join(changed)}")


def applications_work(
    run: Run, before: Sequence[Problem], after: Sequence[Problem], asked: Collection[str]
) -> Iterator[Violation]:
    """*asked* are the services that the run was to bring back."""
    known = {problem.subject for problem in before}
    for problem in after:
        is_owed = problem.subject not in known or problem.service in asked
        if run.status == 0 and is_owed and not run.names(problem):
            yield Violation(2, f"exit 0 without naming it, but {problem.message}")


def closed_ports_are_named(run: Run, before: State, after: State) -> Iterator[Violation]:
    if run.status != 0 or not before.swarm or _mentions(run.output, str(PUBLISHED_PORT)):
        return
    if not any(service["Spec"].get("EndpointSpec", {}).get("Ports") for service in before.swarm.services.values()):
        return
    for name, machine in before.machines.items():
        if machine.role in ("manager", "worker") and after.machines[name].engine != machine.engine:
            yield Violation(2, f"it has closed the published port {PUBLISHED_PORT} on {name} without naming it")


def health_tells(
    run: Run, before: Sequence[Problem], after: Sequence[Problem], state: State, backed_up: Collection[str] = ()
) -> Iterator[Violation]:
    """Only problems that lasted for the whole run count. A complete point has the data of the services *backed_up*."""
    running = {task.service for task in state.tasks}
    lasting = {(problem.kind, problem.subject) for problem in before}
    for problem in after:
        is_covered = {DOWN: problem.service not in running, LOST: problem.service in backed_up}.get(problem.kind, True)
        if not is_covered or (problem.kind, problem.subject) not in lasting:
            continue
        if run.status == 0:
            yield Violation(3, f"exit 0, but {problem.message}")
        elif not run.names(problem):
            yield Violation(3, f"it does not say that {problem.message}")


def point_is_whole(point: str, copies: Sequence[Copy], due: Iterable[Record]) -> Iterator[Violation]:
    for record in due:
        if not any(copy.has(record) for copy in copies):
            yield Violation(4, f"the complete point {point} lacks {record}, which was acknowledged before it began")


def keeps_last_copies(
    before: Iterable[Record], after: Sequence[Copy], place: str = "on the hosts"
) -> Iterator[Violation]:
    for record in sorted(set(before), key=str):
        if not any(copy.has(record) for copy in after):
            yield Violation(5, f"it has deleted the last copy {place} of {record}")


def keeps_state(before: State, after: State) -> Iterator[Violation]:
    """Secrets and networks may only vanish if a state that has them was set aside."""
    if not before.swarm or not after.swarm:
        return
    gone = sorted(set(before.swarm.objects) - set(after.swarm.objects))
    kept = any(after.machines[name].states_set_aside - old.states_set_aside for name, old in before.machines.items())
    if gone and not kept:
        yield Violation(5, f"{', '.join(gone)} are gone, and no state was set aside")


def leftovers(state: State, services: Mapping[str, Service], drained: Collection[str]) -> list[tuple[str, str]]:
    """Temporary changes, each with the service or host that has it."""
    found = [(task.service, "is paused") for task in state.tasks if task.is_paused]
    for name, machine in state.machines.items():
        scratch = [volume for volume, labels in machine.volumes.items() if "scratch" in labels.values()]
        found += [(name, f"has the scratch volume {volume}") for volume in scratch]
    if not state.swarm:
        return found
    for name in sorted(services.keys() & state.swarm.services.keys()):
        spec = state.swarm.services[name]["Spec"]
        placement = spec["TaskTemplate"].get("Placement", {})
        replicas = spec["Mode"].get("Replicated", {}).get("Replicas", 0)
        found += [(name, f"has the label {label}") for label in _temporary(spec["Labels"])]
        if replicas != services[name].replicas:
            found.append((name, f"is scaled to {replicas}"))
        pins = 1 if services[name].pin else 0
        if len(placement.get("Constraints", [])) != pins or placement.get("MaxReplicas") or placement.get("Platforms"):
            found.append((name, f"has the placement {placement}"))
    for node in state.swarm.nodes:
        name, availability = node["Description"].get("Hostname", ""), node["Spec"]["Availability"]
        found += [(name, f"has the label {label}") for label in _temporary(node["Spec"]["Labels"])]
        if availability != "active" and name not in drained:
            found.append((name, f"has the availability {availability}"))
    return found


def _temporary(labels: Iterable[str]) -> list[str]:
    return [label for label in labels if label.startswith("quorate.swarm.") and not label.startswith(_LASTING)]


def leaves_nothing(run: Run, left: Iterable[tuple[str, str]]) -> Iterator[Violation]:
    for owner, what in left:
        if run.status == 0 and not run.complains_of(owner):
            yield Violation(6, f"exit 0, but {owner} {what}")


def overlap_is_harmless(problems: Iterable[Problem], left: Iterable[tuple[str, str]]) -> Iterator[Violation]:
    for message in [*(problem.message for problem in problems), *(" ".join(each) for each in left)]:
        yield Violation(7, f"after two runs at once, {message}")


def explains_itself(run: Run, *, must_succeed: bool) -> Iterator[Violation]:
    crash = _CRASH.search(run.output)
    if _SECRET.search(run.output):
        yield Violation(9, "it has printed a secret")
    if crash:
        yield Violation(8, f"it has crashed: {run.output[crash.start() :].splitlines()[0][:300]}")
    elif run.status > 0 and not stopped_at_plan(run):
        errors = [line.strip() for line in run.complaints if re.search("ERROR|FAILED", line)]
        if not errors:
            yield Violation(8, f"exit {run.status} without a reason")
        elif must_succeed:
            yield Violation(8, f"a valid request has failed: {errors[0][:400]}")


def stopped_at_plan(run: Run) -> bool:
    return "Stopped: the plan was not confirmed." in run.output


def remedies(run: Run, names: Iterable[str]) -> list[str]:
    """The printed commands that update one of these services or nodes, except the one that gives data up."""
    last_word = "|".join(map(re.escape, names))
    command = rf"docker (?:service|node) update(?: --[\w-]+(?:[ =]\S+)??)+ (?:{last_word})(?![\w-])"
    return [each for each in dict.fromkeys(re.findall(command, run.output)) if "quorate.swarm.data." not in each]


def services_to_send_back(run: Run) -> list[str]:
    """The services in the printed commands that send tasks back to their data."""
    lists = re.findall(r"bring_nodes_back_send_back=([\w,]+)", run.output)
    return sorted({name for names in lists for name in names.split(",") if name})


def remedy_is_safe(command: str, before: Sequence[Problem], after: Sequence[Problem]) -> Iterator[Violation]:
    known = {problem.subject for problem in before if problem.kind in (LEFT, LOST)}
    for problem in after:
        if problem.kind == LEFT and problem.subject not in known:
            yield Violation(8, f"after the remedy `{command}`, {problem.message}")
