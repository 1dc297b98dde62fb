# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the point of the raft log to return to: the last good state of a service, or the state before some changes. Pure."""

from __future__ import annotations

import dataclasses
import functools
import re
import typing as t

from ...moment import moment, moment_text
from ..history import ObjectEvent, RaftHistory
from ..specs import Hidden, Masked
from .differences import fate_of, label_differences, mounts_by_target, service_differences
from .earlier_state import EarlierState, StateDifference
from .recording import BEFORE_LOG, NEVER, PREVIOUS, TimedSpec, Timeline
from .runs import GoodRun, good_runs, has_crashed

#: Most seconds between two changes of one deployment, and between two deployments of one burst.
_DEPLOYMENT_GAP = 10
_BURST_GAP = 300
#: Seconds within which a return to an earlier spec counts as its undoing, and not as a deployment.
_UNDO_PERIOD = 86400


@dataclasses.dataclass
class LoggedDeployment:
    """Changes and removals that followed each other closely. Creations do not count, because nothing undoes them."""

    events: list[ObjectEvent]
    start: float
    end: float

    @property
    def index(self) -> int:
        return self.events[0].index


def _start_of_burst(deployments: t.Sequence[LoggedDeployment], position: int, gap: int) -> int:
    """Go back from a position while the deployments are at most `gap` seconds apart."""
    while position and deployments[position].start - deployments[position - 1].end <= gap:
        position -= 1
    return position


class StateFinder:
    """Finds earlier states in one log.

    Args:
        now: When the log ends, in seconds.
    """

    def __init__(self, log: RaftHistory, timeline: Timeline, *, now: int) -> None:
        self.log = log
        self.timeline = timeline
        self.now = now
        self.runs = functools.cache(lambda name: good_runs(timeline, name, now))

    def last_good(self, name: str, left_target: str = "") -> EarlierState | None:
        """Return the last state in which a service ran; None if the log has none, and no previous spec from before its start.

        Args:
            left_target: Only states count in which this mount had another source than it has now.
        """
        current = self.timeline.current(name)
        if current is None:
            return None

        def counts(version: TimedSpec) -> bool:
            old, new = (mounts_by_target(compared).get(left_target) for compared in (version, current))
            return not left_target or old not in (None, new)

        runs = [run for run in self.runs(name) if counts(run.version)]
        if runs:
            return self._state_of(name, runs[-1])
        if replaced := self._replaced_by(name):
            return self._state_of(replaced, self.runs(replaced)[-1])
        previous, *later = self.timeline.versions[name]
        if previous.index != PREVIOUS or not counts(previous) or has_crashed(self.timeline, previous, self.now):
            return None
        # Otherwise the following version may have run for months before the log began.
        is_cause = later[0].index > BEFORE_LOG or later[0].has_failed or bool(left_target)
        differences = service_differences(self.timeline, name, PREVIOUS)
        objects = [f"service/{name}"] if is_cause else []
        return EarlierState(moment_text(previous.until_time), "", objects, differences, has_run=False)

    def _replaced_by(self, name: str) -> str:
        """Return the removed service whose volume a new one that never ran has taken over; empty if there is none."""
        own = self.timeline.versions[name]
        if self.runs(name) or own[0].index <= BEFORE_LOG:
            return ""
        volumes = {mount for mount in mounts_by_target(own[-1]).values() if mount.startswith("volume ")}
        removed = [
            (last.until, other)
            for other, (*dummy, last) in self.timeline.versions.items()
            if last.until != NEVER
            and own[0].time - last.until_time <= _UNDO_PERIOD
            and volumes.intersection(mounts_by_target(last).values())
            and self.runs(other)
        ]
        return max(removed, default=(0, ""))[1]

    def _state_of(self, name: str, run: GoodRun) -> EarlierState:
        """Describe the end of a good run, with the deployments that may have ended it."""
        version = run.version
        needed = {other for other in self.timeline.versions if other != name and self._names(version, other)}
        in_stack = {other for other, versions in self.timeline.versions.items() if versions[-1].stack == version.stack}
        related = {name, *needed, *(in_stack if version.stack else ())}
        events = [event for event in self.log.events if event.kind == "services" and event.name in related]
        tasks = self.timeline.tasks[version.service_id].values()
        has_exited = any(task.has_exited and run.until <= task.ended < version.until for task in tasks)
        causes = []
        for deployment in self._deployments(events):
            is_own = any(event.index == version.until for event in deployment.events)
            is_recent = run.until_time - deployment.end <= _BURST_GAP
            taken = needed.intersection(event.name for event in deployment.events if event.action == "remove")
            prevents_return = deployment.index > run.until and not all(map(self.timeline.current, taken))
            is_during_run = run.since < deployment.index <= run.until
            if is_own or prevents_return or (has_exited and is_during_run and (is_recent or taken)):
                causes.append(deployment)
        index = max(version.index, min(version.until, run.until, *(cause.index for cause in causes)) - 1)
        touched = {event.name for cause in causes for event in cause.events if event.name != name}
        others = sorted(other for other in touched if self._worked_at(other, index))
        differences = self._differences([name, *others], index)
        labels = self._label_differences(run, others, index)
        time = min([run.until_time, *(int(cause.start) for cause in causes if differences)])
        objects = self._selectors(differences, index, always=name) if differences else []
        at = self._point(index) if self._is_in_reach(differences, index) else ""
        # What else has changed in its stack since may matter, but is no reason to undo it.
        changed = [*differences, *labels] or self._differences(sorted(related), index)
        return EarlierState(moment_text(time), at, objects, changed)

    def _label_differences(self, run: GoodRun, others: t.Iterable[str], index: int) -> list[StateDifference]:
        """Return the changed node labels of a run's service, and of the others that return with it to an index."""
        runs = [run]
        for other in others:
            runs += [earlier for earlier in self.runs(other) if earlier.since <= index][-1:]
        found = []
        for each in runs:
            found += label_differences(self.timeline, each.version, self._before_label_changes(each, index))
        return list(dict.fromkeys(found))

    def _before_label_changes(self, run: GoodRun, index: int) -> int:
        """Move an index back over the changes of nodes that came just before the end of a run. Swarm then stops the task."""
        changes = (event for event in self.log.events if event.kind == "nodes" and event.action == "update")
        recent = (event.index - 1 for event in changes if run.until_time - moment(event.time) <= _DEPLOYMENT_GAP)
        return max(run.since, min([index, *recent]))

    def _names(self, version: TimedSpec, other: str) -> bool:
        """Whether the variables or the command of a service mention another service, with or without its stack."""
        word = re.escape(other.removeprefix(f"{version.stack}_"))
        values = (value.value for value in version.fields.values() if isinstance(value, (Hidden, Masked)))
        return any(re.search(rf"(?<![a-z0-9-]){word}(?![\w-])", repr(value)) for value in values)

    def before_changes(
        self, listed: t.Sequence[ObjectEvent], *, words: t.Sequence[str] = (), has_start: bool = False
    ) -> EarlierState | None:
        """Return the state before the last deployment among the listed events; None if nothing can be undone.

        It has no differences if the deployment has been undone.

        Args:
            words: The selectors of the listing. Other objects are left alone. With them, as with `has_start`, the state is
                that before all deployments that followed each other within minutes.
            has_start: Whether the user has chosen where the listing begins. If its last changes have been undone, the
                earlier ones are next.
        """
        deployments = self._deployments(filter(self._has_good_past, listed))
        gap = _BURST_GAP if words or has_start else -1
        state = None
        while deployments:
            begin = _start_of_burst(deployments, len(deployments) - 1, gap)
            burst = deployments[begin:]
            begin = _start_of_burst(deployments, self._first_undone(burst, deployments[:begin]), gap)
            first = deployments[begin].index
            state = self._good_state(burst, first, words) or state
            if not has_start or state is None or state.differences:
                break
            del deployments[begin:]
        return state

    def _good_state(self, burst: list[LoggedDeployment], first: int, words: t.Sequence[str]) -> EarlierState | None:
        """Return the earliest state from the index `first` on in which the services of a burst ran, else the last before it."""
        owners = {self._owner(event) for deployment in burst for event in deployment.events}
        own = [
            event
            for event in self.log.events
            if self._owner(event) in owners and (not words or any(map(event.matches, words)))
        ]
        undoable = list(filter(self._has_good_past, own))
        recent = self._deployments(event for event in undoable if event.index >= first)
        older = self._deployments(event for event in undoable if event.index < first)
        services = {event.name for event in own if event.kind == "services"}
        broken = {name for name in services if self.runs(name) and self.runs(name)[-1].until != NEVER}
        for deployment in [*recent, *reversed(older)]:
            index = self._index_before(deployment, own)
            changed = [
                event for later in [*older, *recent] if later.index >= deployment.index for event in later.events
            ]
            differences = self._undoing(changed, index)
            reverted = {found.name for found in differences if found.kind == "service"}
            if not self._is_good(reverted, index, deployment.start) or not self._is_in_reach(differences, index):
                continue
            # A later state is better if only that repairs a service: one that is newer, or that was given an old spec again.
            unrepaired = broken.intersection(event.name for event in changed) - reverted
            if deployment in recent[:-1] and any(self._is_repaired_later(name, index) for name in unrepaired):
                continue
            objects = self._selectors(differences, index)
            return EarlierState(moment_text(deployment.start), self._point(index), objects, differences)
        return None

    def _is_good(self, names: t.Collection[str], index: int, time: float) -> bool:
        """Whether these services had working specs at an index. One that had long been broken does not take the others back."""
        bad = [self.timeline.version_at(name, index) for name in names if not self._worked_at(name, index)]
        return not bad or (len(bad) < len(names) and all(spec and time - spec.time > _UNDO_PERIOD for spec in bad))

    def _is_repaired_later(self, name: str, index: int) -> bool:
        """Whether the last good state of a service is after an index, and differs from its present state."""
        good = self.runs(name)[-1].version.index
        return good > index and bool(service_differences(self.timeline, name, good))

    def _has_good_past(self, event: ObjectEvent) -> bool:
        """Whether an event is of no service, or of one that had worked before it."""
        versions = self.timeline.versions.get(event.name, ())
        earlier = (version.index for version in versions if version.index < event.index)
        return event.kind != "services" or any(self._worked_at(event.name, index) for index in earlier)

    def _first_undone(self, burst: list[LoggedDeployment], earlier: list[LoggedDeployment]) -> int:
        """Return the position of the first earlier deployment that a burst has reverted; else that of the burst itself."""
        first = len(earlier)
        changed = {event.name for deployment in burst for event in deployment.events if event.kind == "services"}
        pending = {name for name in changed if service_differences(self.timeline, name, burst[0].index - 1)}
        for position, deployment in reversed(list(enumerate(earlier))):
            if burst[0].start - deployment.end > _UNDO_PERIOD:
                break
            for name in pending.intersection(event.name for event in deployment.events):
                if not service_differences(self.timeline, name, deployment.index - 1):
                    pending.remove(name)
                    first = position
        return first

    def _index_before(self, deployment: LoggedDeployment, events: t.Sequence[ObjectEvent]) -> int:
        """Return the last index before a deployment, and before the new services with which it began."""
        index = deployment.index - 1
        changed = {event.name for event in deployment.events}
        for event in reversed([event for event in events if event.index <= index and event.kind == "services"]):
            is_part = event.action == "create" and deployment.start - moment(event.time) <= _DEPLOYMENT_GAP
            tasks = self.timeline.tasks[event.id].values()
            if not is_part or event.name in changed or any(task.started < deployment.index for task in tasks):
                break
            index = event.index - 1
        return index

    def _undoing(self, changed: t.Sequence[ObjectEvent], index: int) -> list[StateDifference]:
        """Compare the objects of these events with their state at an index."""
        found = self._differences(sorted({event.name for event in changed if event.kind == "services"}), index)
        for event in changed:
            dependency = self.timeline.dependencies.get(event.id)
            if dependency and dependency.exists_at(index) and fate_of(self.timeline, dependency) == "removed":
                found.append(StateDifference(dependency.kind[:-1], dependency.name, "removed"))
        return list(dict.fromkeys(found))

    def _differences(self, names: t.Iterable[str], index: int) -> list[StateDifference]:
        return list(dict.fromkeys(found for name in names for found in service_differences(self.timeline, name, index)))

    def _worked_at(self, name: str, index: int) -> bool:
        """Whether a service had a spec at an index that has run, or one that the log cannot judge."""
        version = self.timeline.version_at(name, index)
        if version is None:
            return False
        if version.fields.get("replicas") == 0 or not self.timeline.tasks[version.service_id]:
            return True
        if not self.runs(name) and self.timeline.current(name) is None:  # its last spec is all that there is to offer
            return version is self.timeline.versions[name][-1]
        return any(run.version is version for run in self.runs(name))

    def _deployments(self, events: t.Iterable[ObjectEvent]) -> list[LoggedDeployment]:
        """Group what bring_back can undo. An object that changes again begins a new deployment."""
        found: list[LoggedDeployment] = []
        for event in filter(self._is_undoable, events):
            time = self._time_of(event)
            last = found[-1] if found else None
            if last and time - last.end <= _DEPLOYMENT_GAP and all(event.id != other.id for other in last.events):
                last.events.append(event)
                last.end = time
            else:
                found.append(LoggedDeployment([event], time, time))
        return found

    def _time_of(self, event: ObjectEvent) -> float:
        """Return the time of an event. That of a removal is the time of the next entry."""
        return moment(event.time) if event.action != "remove" else moment(event.until) if event.until else self.now

    def _is_undoable(self, event: ObjectEvent) -> bool:
        if event.action == "remove":
            return event.kind in ("services", "secrets", "configs", "networks")
        versions = self.timeline.versions.get(event.name, ()) if event.kind == "services" else ()
        return any(version.until == event.index for version in versions)

    def _owner(self, event: ObjectEvent) -> str:
        return f"stack/{event.stack}" if event.stack else f"{event.kind[:-1]}/{event.name}"

    def _selectors(self, differences: t.Sequence[StateDifference], index: int, always: str = "") -> list[str]:
        """Name what bring_back has to return. A stack stands for several of its objects, unless it would revert others too."""
        services = {found.name for found in differences if found.kind == "service"} | ({always} if always else set())
        stacks: dict[str, list[str]] = {}
        attached: set[tuple[str, str]] = set()
        for name in sorted(services):
            version = t.cast(TimedSpec, self.timeline.version_at(name, index))
            stacks.setdefault(version.stack, []).append(f"service/{name}")
            attached.update((used.kind[:-1], used.name) for used in self.timeline.references(version).values() if used)
        gone = {(found.kind, found.name) for found in differences if found.kind != "service"} - attached
        selectors = [f"{kind}/{name}" for kind, name in sorted(gone)]
        for stack, own in stacks.items():
            versions = {name: self.timeline.version_at(name, index) for name in self.timeline.versions}
            rest = [
                name
                for name, version in versions.items()
                if version and version.stack == stack and name not in services
            ]
            is_whole = stack and len(own) > 1 and not self._differences(rest, index)
            selectors += [f"stack/{stack}"] if is_whole else own
        return selectors

    def _is_in_reach(self, differences: t.Iterable[StateDifference], index: int) -> bool:
        """Whether the log has an index, and the services at it as objects of their own, not only as previous specs."""
        versions = (self.timeline.version_at(found.name, index) for found in differences if found.kind == "service")
        return index >= self.log.first - 1 and all(version and version.index != PREVIOUS for version in versions)

    def _point(self, index: int) -> str:
        """Return an index as a time, if that selects the same objects; see point_at_time()."""
        following = next((event for event in self.log.events if event.index > index), None)
        if following is None or following.action == "remove":
            return str(index)
        time = moment_text(moment(following.time) - 1)
        earlier = (event for event in self.log.events if event.index <= index)
        is_exact = self.log.since < time and not any(event.may_be_at_or_after(time) for event in earlier)
        return time if is_exact else str(index)
