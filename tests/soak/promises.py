# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checker: the promises of docs/operations/promises.md, as pure functions of what was seen before and after a run."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from soak.excuses import Circumstances
from soak.problems import ALTERED, CUT, DOWN, LEFT, LOST, Problem
from soak.records import Copy, JobRun, Record
from soak.services import PUBLISHED_PORT, Intent, Json, Service
from soak.state import State, digest

_COMPLAINT = re.compile(r"\b(WARNING|ERROR|FAILED)\b")
_FORECAST = re.compile(
    r"WARNING(?: recovery_gap|: \S+ (?:will not return|returns with older data|would get older data):).*"
)
_CRASH = re.compile(
    r"Traceback|MODULE FAILURE|Unexpected Exception|Module failed: (?:'|\w+Error)|is undefined|has no attribute"
    r"|Unsupported parameters|Error while resolving|Finalization of task args"
)
_SECRET = re.compile(r"SWMKEY-1-\S{43}|SWMTKN-1-\S{50}|kept-from-everybody")
_HOME = "quorate.swarm.home."
#: These playbooks respect a restart policy that has left a server down.
_AFTER_OUTAGE = ("unlock", "bring_nodes_back")
#: Labels of the collection that are meant to stay.
_LASTING = (
    "quorate.swarm.backup",
    "quorate.swarm.data.",
    "quorate.swarm.first-run.",
    _HOME,
    "quorate.swarm.maintained",
)


@dataclass(frozen=True)
class Violation:
    promise: int
    message: str

    def __str__(self) -> str:
        return f"promise {self.promise}: {self.message}"


@dataclass(frozen=True)
class Run:
    """A finished playbook run. A negative status means that it was killed."""

    playbook: str
    status: int
    output: str
    stats: Json = field(default_factory=dict)

    @property
    def complaints(self) -> list[str]:
        """Its warnings, and everything from its first error on. The lab's missing IPVS names every host, and excuses none."""
        lines = [line for line in self.output.splitlines() if "ipvs_missing" not in line]
        errors = [number for number, line in enumerate(lines) if line.startswith("ERROR")]
        end = errors[0] if errors else len(lines)
        return [line for line in lines[:end] if _COMPLAINT.search(line)] + lines[end:]

    @property
    def errors(self) -> list[str]:
        return [line.strip() for line in self.complaints if re.search("ERROR|FAILED", line)]

    @property
    def other_content(self) -> str:
        """The value of swarm_data_take_backup that it offers, if it asks about content in the place of a backup."""
        offer = re.search(r"-e swarm_data_take_backup=(\S+)", self.output)
        return offer[1] if offer else ""

    def blames_only(self, names: Collection[str]) -> bool:
        """Whether it has failed, and each error names one of these. A heading is judged by the lines below it."""
        blocks = re.findall(r"^( *)((?:ERROR|FAILED)\b.*)((?:\n\1[ -].*)*)", self.output, re.MULTILINE)
        reasons = [first + rest for dummy, first, rest in blocks if "ERROR" not in rest]
        reasons += [line for dummy, dummy, rest in blocks for line in rest.splitlines() if "ERROR" in line]
        return (
            self.status > 0 and bool(reasons) and all(any(_mentions(each, name) for name in names) for each in reasons)
        )

    def complains_of(self, *names: str) -> bool:
        """Whether one complaint has all these names."""
        return any(all(_mentions(line, name) for name in names) for line in self.complaints)

    def starts(self, service: str) -> bool:
        """Whether it prints a command that starts a service."""
        is_forced = any("--force" in command for command in remedies(self, [service]))
        return is_forced or service in services_to_send_back(self)

    def names(self, problem: Problem) -> bool:
        """A gap in the readiness is about a future recovery, so it names no present problem."""
        run = replace(self, output=_FORECAST.sub("", self.output))
        if problem.kind == CUT:
            return run.complains_of(problem.service) or run.complains_of(*problem.hosts)
        if problem.kind == LEFT:
            return any(run.complains_of(problem.service, host) for host in problem.hosts)
        return run.complains_of(problem.service)


def _mentions(text: str, name: str) -> bool:
    return re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", text) is not None


def fingerprint(state: State, failing: Collection[str] = ()) -> dict[str, str]:
    """Everything that promise 1 covers on the hosts. Swarm keeps replacing the containers of *failing* services."""
    found: dict[str, object] = {}
    for name, machine in state.machines.items():
        found[f"the engine of {name}"] = [machine.engine, machine.role, machine.node_id]
        found[f"the containers of {name}"] = {
            task.container: task.is_paused for task in machine.tasks if task.service not in failing
        }
        found[f"the volumes of {name}"] = {
            volume: labels
            for volume, labels in machine.volumes.items()
            if not any(re.fullmatch(rf"[0-9a-f]{{64}}|{each}_cache", volume) for each in failing)
        }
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
    run: Run, circumstances: Circumstances, after: Sequence[Problem], asked: Collection[str]
) -> Iterator[Violation]:
    """*asked* are the services that the run was to bring back."""
    known = {problem.subject for problem in circumstances.before}
    for problem in after:
        if run.status != 0 or (problem.subject in known and problem.service not in asked):
            continue
        if run.playbook in _AFTER_OUTAGE and circumstances.was_left_down(problem) and run.starts(problem.service):
            continue
        if not circumstances.is_unavoidable(problem):
            yield Violation(2, f"exit 0, but {problem.message}, and that was avoidable")
        elif circumstances.services[problem.service].runs and not run.names(problem):
            yield Violation(2, f"exit 0 without naming it, but {problem.message}")


def closed_ports_are_named(run: Run, before: State, after: State) -> Iterator[Violation]:
    if run.status != 0 or not before.swarm or _mentions(run.output, str(PUBLISHED_PORT)):
        return
    endpoints = [service["Spec"].get("EndpointSpec", {}) for service in before.swarm.services.values()]
    if not any(port["PublishedPort"] == PUBLISHED_PORT for each in endpoints for port in each.get("Ports", ())):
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
        runs = problem.service in running
        # bring_back does not recreate a finished job, and a service that does not exist cannot start without its data.
        exists = not state.swarm or problem.service in state.swarm.services
        is_covered = {
            DOWN: not runs,
            LEFT: runs,
            LOST: exists and problem.service in backed_up,
            CUT: True,
            ALTERED: False,
        }
        if not is_covered[problem.kind] or (problem.kind, problem.subject) not in lasting:
            continue
        if run.status == 0 and problem.kind != CUT:
            yield Violation(3, f"exit 0, but {problem.message}")
        elif not run.names(problem):
            yield Violation(3, f"it does not say that {problem.message}")


def point_is_whole(point: str, copies: Sequence[Copy], due: Iterable[Record]) -> Iterator[Violation]:
    for record in due:
        if not any(copy.has(record) for copy in copies):
            yield Violation(4, f"the complete point {point} lacks {record}, which was acknowledged before it began")


def omissions_are_named(run: Run, sources: Iterable[str]) -> Iterator[Violation]:
    """*sources* are the volumes and paths of which a backup of everything has stored no good copy."""
    for source in sorted(set(sources)):
        if not run.complains_of(source):
            yield Violation(4, f"no warning says that the point has no good copy of {source}")


def move_keeps_writes(
    run: Run, began: Mapping[str, Record], written: Iterable[Record], state: State
) -> Iterator[Violation]:
    """The data had the records *began* when the move began, and those *written* were acknowledged since.

    Writes on other data, where a deployment had started a task, cannot be kept. They must fail the run.
    """
    read = {stream: copy for task in state.tasks for stream, copy in task.copies.items()}
    for record in sorted(written, key=str):
        if record.stream not in read or record.stream not in began or read[record.stream].has(record):
            continue
        if any(copy.has(record) and copy.has(began[record.stream]) for copy in state.copies):
            yield Violation(5, f"the move has gone back behind {record}, which was acknowledged")
        elif run.status == 0:
            yield Violation(2, f"exit 0, but {record} was acknowledged on other data")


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


def leftovers(
    state: State, services: Mapping[str, Service], drained: Collection[str], moved: Collection[str] = ()
) -> list[tuple[str, str]]:
    """Temporary changes, each with the service or host that has it. *moved* services were not deployed since."""
    found = [(task.service, "is paused") for task in state.tasks if task.is_paused]
    for name, machine in state.machines.items():
        scratch = [volume for volume, labels in machine.volumes.items() if "scratch" in labels.values()]
        found += [(name, f"has the scratch volume {volume}") for volume in scratch]
    if not state.swarm:
        return found
    for name in sorted(services.keys() & state.swarm.services.keys()):
        spec = state.swarm.services[name]["Spec"]
        found += [(name, change) for change in _changes(spec, services[name], was_moved=name in moved)]
    for node in state.swarm.nodes:
        name, availability = node["Description"].get("Hostname", ""), node["Spec"]["Availability"]
        found += [(name, f"has the label {label}") for label in _temporary(node["Spec"]["Labels"])]
        if availability != "active" and name not in drained:
            found.append((name, f"has the availability {availability}"))
    return found


def _changes(spec: Json, service: Service, *, was_moved: bool) -> Iterator[str]:
    """A finished job can only follow its data without running if it is scaled to 0."""
    yield from (f"has the label {label}" for label in _temporary(spec["Labels"]))
    replicas = spec["Mode"].get("Replicated", {}).get("Replicas")
    may_follow = was_moved or (service.is_scheduled and service.pin == "id")
    has_followed = may_follow and service.intent == Intent.FINISHED and replicas == 0
    if spec["Mode"] != service.mode_spec() and not has_followed:
        yield f"is scaled to {replicas}"
    placement, own = spec["TaskTemplate"].get("Placement", {}), service.placement(dict.fromkeys(service.homes, ""))
    constraints = [each for each in placement.get("Constraints", []) if not (was_moved and _HOME in each)]
    has_limits = any(placement.get(key) != own.get(key) for key in ("MaxReplicas", "Platforms", "Preferences"))
    if has_limits or len(constraints) != len(own.get("Constraints", [])):
        yield f"has the placement {placement}"


def _temporary(labels: Iterable[str]) -> list[str]:
    return [label for label in labels if label.startswith("quorate.swarm.") and not label.startswith(_LASTING)]


def leaves_nothing(run: Run, circumstances: Circumstances, left: Iterable[tuple[str, str]]) -> Iterator[Violation]:
    for owner, what in left:
        if run.status == 0 and not (circumstances.must_wait(owner) and run.complains_of(owner)):
            yield Violation(6, f"exit 0, but {owner} {what}")


def overlap_is_harmless(problems: Iterable[Problem], left: Iterable[tuple[str, str]]) -> Iterator[Violation]:
    for message in [*(problem.message for problem in problems), *(" ".join(each) for each in left)]:
        yield Violation(7, f"after two runs at once, {message}")


def leaves_move_alone(before: Iterable[tuple[str, str]], after: Collection[tuple[str, str]]) -> Iterator[Violation]:
    """Compare the temporary changes of an unfinished move before and after another operation."""
    for owner, what in before:
        if (owner, what) not in after:
            yield Violation(7, f"the move is unfinished, but {owner} no longer {what}")


def explains_itself(run: Run, *, must_succeed: bool) -> Iterator[Violation]:
    crash = _CRASH.search(run.output)
    if _SECRET.search(run.output):
        yield Violation(9, "it has printed a secret")
    if crash:
        yield Violation(8, f"it has crashed: {run.output[crash.start() :].splitlines()[0][:300]}")
    elif run.status > 0 and not stopped_at_plan(run):
        if not run.errors:
            yield Violation(8, f"exit {run.status} without a reason")
        elif must_succeed:
            yield Violation(8, f"a valid request has failed: {run.errors[0][:400]}")


def stopped_at_plan(run: Run) -> bool:
    return "Stopped: the plan was not confirmed." in run.output


def remedies(run: Run, names: Iterable[str]) -> list[str]:
    """The printed commands that update one of these services or nodes, except the one that gives data up."""
    last_word = "|".join(map(re.escape, names))
    command = rf"docker (?:service|node) update(?: --[\w-]+(?:[ =]\S+)??)+ (?:{last_word})(?![\w-])"
    return [each for each in dict.fromkeys(re.findall(command, run.output)) if "quorate.swarm.data." not in each]


def playbook_commands(run: Run, playbook: str) -> list[str]:
    """The printed commands of a playbook, without the punctuation after them."""
    found = re.findall(
        rf"ansible-playbook(?: -\S+(?: [^-\s]\S*)?)*? quorate\.swarm\.{playbook}\b(?: -e \S+)*", run.output
    )
    return list(dict.fromkeys(command.rstrip(".,;") for command in found))


def command_is_complete(run: Run) -> Iterator[Violation]:
    """A pasted command may be refused, but not for lack of the inventory, the login or the repository."""
    if lack := re.search(
        r".*(No inventory|hosts list is empty|Permission denied|it is not set|vault secrets).*", run.output
    ):
        yield Violation(8, f"a printed command is incomplete: {lack[0][:300]}")


def services_to_send_back(run: Run) -> list[str]:
    """The services in the printed commands that send tasks back to their data."""
    lists = re.findall(r"bring_nodes_back_send_back=([\w,]+)", run.output)
    return sorted({name for names in lists for name in names.split(",") if name})


def remedy_is_safe(command: str, before: Sequence[Problem], after: Sequence[Problem]) -> Iterator[Violation]:
    known = {problem.subject for problem in before if problem.kind in (LEFT, LOST)}
    for problem in after:
        if problem.kind == LEFT and problem.subject not in known:
            yield Violation(8, f"after the remedy `{command}`, {problem.message}")


def latest_is_newest(restored: Sequence[Copy], newest: Iterable[Record]) -> Iterator[Violation]:
    """*newest* has the last record that is known to be in the newest good copy of each stream."""
    for record in newest:
        if not any(copy.has(record) for copy in restored):
            yield Violation(10, f"the restored data lacks {record}, which a good copy in the repository has")


def files_are_newest(restored: Mapping[str, str], backed_up: Mapping[str, str]) -> Iterator[Violation]:
    """Both have a checksum for each path."""
    if stale := sorted(path for path, checksum in backed_up.items() if restored.get(path) != checksum):
        yield Violation(10, f"not as at the last backup: {', '.join(stale)}")
    if deleted := sorted(restored.keys() - backed_up.keys()):
        yield Violation(10, f"deleted before the last backup, but back: {', '.join(deleted)}")


def keeps_copy_from_before(marks: Iterable[Record], stored: Sequence[Copy]) -> Iterator[Violation]:
    """*marks* were in data that has since lost half of its bytes or files, or is no longer backed up."""
    for mark in marks:
        if not any(copy.has(mark) for copy in stored):
            yield Violation(5, f"retention has not kept the last copy with {mark.target}")


def keeps_no_history(superseded: Iterable[str], stored: Collection[str]) -> Iterator[Violation]:
    """No rule asks for the *superseded* points."""
    for point in superseded:
        if point in stored:
            yield Violation(12, f"retention keeps {point} without a reason")


def warns_once(source: str, earlier: Sequence[Run], first: Run, later: Sequence[Run]) -> Iterator[Violation]:
    """The backup *first* has found this data shrunk, or its service failing. An *earlier* one may have had a reason to warn of it."""

    def warns(run: Run) -> bool:
        """The remedy for other data may name this data too. That a running service has no files is said for as long as it is true."""
        losses = (line.partition("ansible-playbook")[0] for line in run.complaints if "empty_backup:" not in line)
        return any(_mentions(line, source) for line in losses)

    if not any(map(warns, [*earlier, first])):
        yield Violation(4, f"no warning says that {source} may have been lost")
    if not warns(earlier[-1]) and any(map(warns, later)):
        yield Violation(12, f"the warning about {source} is repeated")


def offers(run: Run) -> list[str]:
    """The values of swarm_data_points that it prints for kept copies."""
    return list(dict.fromkeys(re.findall(r"kept.* -e swarm_data_points=(\S+Z)", run.output)))


def older_data_is_named(run: Run, services: Iterable[str]) -> Iterator[Violation]:
    """These services have got data from an older point. The verdict follows the last step of a run."""
    verdict = re.split(r"(?m)^\[\d\d:\d\d\] ", run.output)[-1].splitlines()
    for name in sorted(services):
        if not any(_mentions(line, name) and "older" in line for line in verdict):
            yield Violation(10, f"the verdict does not say that {name} has got older data")


def archive_is_newest(specs: Mapping[str, Json], revisions: Mapping[str, int]) -> Iterator[Violation]:
    """The services had these *revisions* at the last backup."""
    for name, revision in revisions.items():
        if name not in specs or f"REVISION={revision}" not in specs[name]["TaskTemplate"]["ContainerSpec"]["Env"]:
            yield Violation(10, f"{name} is not as it was at the last backup")


def jobs_stay_finished(
    run: Run, started: Iterable[str], accepted: Collection[str], unavoidable: Collection[str]
) -> Iterator[Violation]:
    """These finished jobs have *started* again. Swarm itself starts the *unavoidable* ones, as the plan must say."""
    for name in sorted(set(started) - set(accepted)):
        is_announced = any(_mentions(line, name) and "again" in line for line in run.complaints)
        if name not in unavoidable or not is_announced:
            yield Violation(11, f"the finished job {name} has run again")


def reruns(earlier: Sequence[JobRun], later: Iterable[JobRun], services: Mapping[str, Service]) -> list[str]:
    """The finished jobs with a *later* run. The first run of a global job on a host is no rerun."""
    known = {(each.service, each.slot) for each in earlier}
    finished = [each for each in later if services[each.service].intent == Intent.FINISHED]
    return [each.service for each in finished if services[each.service].replicas or (each.service, each.slot) in known]


def no_false_alarm(run: Run, broken: Collection[str]) -> Iterator[Violation]:
    """All services but the *broken* ones work as intended."""
    if run.status > 0 and not run.blames_only(broken):
        yield Violation(12, f"a false alarm: {' '.join(run.errors)[:600]}")
