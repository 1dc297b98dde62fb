# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rebalance services one at a time, and stop at the first failure.

workloads/spread.py decides which services are uneven.
"""

from __future__ import annotations

import collections
import dataclasses
import fnmatch
import json
import posixpath
import typing as t
import urllib.parse

from ... import say
from ...encoding import Json
from ...engine.model import Task, replicas_of
from ...engine.services.placement import is_active, nodes_with_port_taken
from ...engine.services.storage import AnonymousVolume, Policy, disposable_patterns, is_anonymous, is_named, mounts_of
from ...engine.services.task_errors import show_tasks
from ...engine.survey import survey
from ...errors import ELECTION_ERRORS, EngineError, Refused, SwarmError, Unsettled, UpdateFailed
from ...host.critical import uninterrupted
from ...module import Host
from ...parsing.object_names import parse_object_name
from ...results.rebalance import ServiceBalance
from ...wait import wait_for
from ...workloads.impact import Event, Fate, Impact, impact_of
from ...workloads.overrides.placing_label import PLACING
from ...workloads.overrides.registry import overrides_of
from ...workloads.overrides.scaled_label import SCALED, scaled_back, scaled_up
from ...workloads.spread import Spread, after_moves, judge, load_of
from ...workloads.workload import read_workloads
from .hold import force_updated

_SECOND = 1e9


# -- decisions -----------------------------------------------------------------------------------------------------


def choose(services: t.Iterable[Json], params: t.Mapping[str, t.Any]) -> list[Json]:
    """Return the services that the options of swarm_rebalance select, sorted by name. An unknown name is refused."""
    chosen = []
    unknown = set(params["services"])
    for service in sorted(services, key=lambda service: service["Spec"]["Name"]):
        named = {wanted for wanted in params["services"] if fnmatch.filter(_names(service), _pattern(wanted))}
        if named or any(has_label(service, label) for label in params["labels"]):
            chosen.append(service)
        unknown -= named
    if unknown - {"*"}:
        attempted = f"rebalance {', '.join(sorted(unknown))}"
        remedy = say.text("Correct the name; see {}", say.command("docker service ls"))
        raise Refused(attempted, "the swarm has no such service", remedy)
    return chosen


def _names(service: Json) -> set[str]:
    """Return the ID and the name in lower case: Swarm ignores the letter case of service names."""
    return {service["ID"].lower(), service["Spec"]["Name"].lower()}


def _pattern(wanted: str) -> str:
    """Return the NAME of `NAME` or `service/NAME`, in lower case."""
    parsed = parse_object_name(wanted)
    return (parsed.name if parsed.kind == "service" and parsed.name else wanted).lower()


def has_label(service: Json, wanted: str) -> bool:
    """Whether a service has the label `KEY` or `KEY=VALUE`."""
    key, equals, value = (part.strip() for part in wanted.partition("="))
    labels = service["Spec"].get("Labels") or {}
    return key in labels and (not equals or labels[key].strip() == value)


def _is_left_scaled_up(spec: Json) -> bool:
    """Whether an interrupted run has left a service scaled up. Raises Refused for an unreadable label."""
    overrides = overrides_of(spec)
    return SCALED in overrides and PLACING not in overrides and scaled_back(spec) != spec


def _stops_all_tasks(spec: Json) -> bool:
    """Whether an update replaces all tasks of a service at once. A parallelism of 0 has no limit."""
    return not 0 < (spec.get("UpdateConfig") or {}).get("Parallelism", 1) < replicas_of(spec)


def _image_without_digest(spec: Json) -> str:
    """Return the image of a service unless a registry has resolved it; else an empty string."""
    image = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Image") or ""
    return "" if "@" in image else str(image)


def _doubt_about_other_nodes(spec: Json) -> str:
    """Say what a service needs that only its present nodes are known to have. Empty if there is nothing."""
    if image := _image_without_digest(spec):
        return f"its image {image} has no digest, and may exist only on its present node"
    for mount in mounts_of(spec):
        if mount.get("Type") == "bind":
            return f"its bind mount {mount.get('Source')} may exist only on its present node"
    return ""


def anonymous_targets(spec: Json, image_volumes: t.Iterable[str]) -> set[str]:
    """Return the paths at which each task of a service gets a new volume, given the VOLUME paths of its image."""
    mounts = {posixpath.normpath(mount.get("Target") or ""): mount for mount in mounts_of(spec)}
    targets = {*mounts, *map(posixpath.normpath, image_volumes)}
    return {target for target in targets if target not in mounts or is_anonymous(mounts[target])}


def reported_volumes(option: Json) -> dict[str, list[AnonymousVolume]]:
    """Parse the option anonymous_volumes. Raises Refused."""
    try:
        return {node_id: [AnonymousVolume(**volume) for volume in volumes] for node_id, volumes in option.items()}
    except TypeError as error:
        remedy = "Pass the value workloads.anonymous_volumes of swarm_info for the ID of each node"
        raise Refused("read anonymous_volumes", f"an entry has the wrong form ({error})", remedy) from error


def stall_timeout(spec: Json, wait_timeout: float) -> float:
    """Return the seconds within which an update must progress: its configured delays, a task's stop time, and the operator's margin."""
    update = spec.get("UpdateConfig") or {}
    grace = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("StopGracePeriod") or 10 * _SECOND
    return wait_timeout + ((update.get("Delay") or 0) + (update.get("Monitor") or 5 * _SECOND) + grace) / _SECOND


@dataclasses.dataclass(frozen=True)
class UpdateProgress:
    """The progress of a service update.

    Attributes:
        ready: How many of the `wanted` tasks run with the new spec. `others` counts the remaining active tasks.
        state: State of its update; empty while that has not begun.
        problem: What the engine says of the update, and why tasks do not start. Docker Engine 29 tries for ever to pull an
            image; older ones reject the task.
    """

    ready: int
    others: int
    wanted: int
    state: str
    problem: str
    task_errors: tuple[str, ...] = ()

    def __repr__(self) -> str:
        words = f", update {self.state}" if self.state else ""
        counts = f"{self.ready} of {self.wanted} tasks ready, {self.others} others{words}"
        return say.text("{}; {}", counts, self.problem).rstrip("; ")

    @property
    def failed(self) -> bool:
        return self.state in ("paused", "rollback_paused", "rollback_completed")

    @property
    def ended(self) -> bool:
        return self.failed or (self.ready == self.wanted and not self.others and self.state != "updating")


def progress(service: Json, tasks: t.Sequence[Task], *, started_before: str) -> UpdateProgress:
    """Read the progress of an update. Until it begins, the API shows the previous one, which began at `started_before`."""
    status = service.get("UpdateStatus") or {}
    begun = (status.get("StartedAt") or "") not in ("", started_before)
    template = service["Spec"]["TaskTemplate"]
    new = [task for task in tasks if task.force_update == (template.get("ForceUpdate") or 0)]
    ready = sum(task.state == "running" and is_active(task) for task in new)
    failed = sorted((task for task in new if task.error), key=lambda task: task.created, reverse=True)
    errors = tuple(dict.fromkeys(say.quoted(task.error) for task in failed[:5]))
    image = (template.get("ContainerSpec") or {}).get("Image")
    problem = [say.quoted(status.get("Message") or "")] if begun else []
    problem += [f"tasks with the image {image} do not start: " + say.join("; ", errors)] if errors else []
    return UpdateProgress(
        ready=ready,
        others=sum(is_active(task) for task in tasks) - ready,
        wanted=replicas_of(service["Spec"]),
        state=(status.get("State") or "") if begun else "",
        problem=say.join("; ", problem),
        task_errors=errors,
    )


# -- acting --------------------------------------------------------------------------------------------------------


class Rebalance:
    """Spreads the tasks of the chosen services evenly over the nodes, for swarm_rebalance.

    Attributes:
        results: What became of each service so far; also there when the run fails.
        unmatched_labels: The requested labels that no service has.
        underused_nodes: The number of tasks on each node that the crowded services would move to.
        changed: Whether anything was changed, or in check mode would be.
    """

    def __init__(self, host: Host) -> None:
        self._host = host
        self._engine = host.engine
        self._params = host.params
        self._tasks: list[Task] = []  # those of the swarm, after the moves that are only foreseen
        self._image_volumes: dict[str, list[str] | None] = {}
        self.results: list[ServiceBalance] = []
        self.unmatched_labels: list[str] = []
        self.underused_nodes: dict[str, int] = {}
        self.changed = False

    def run(self) -> None:
        """Rebalance the chosen services in turn. After a failure, the remaining ones are not touched."""
        self._read_swarm()
        chosen = choose(self._services.values(), self._params)
        for label in self._params["labels"]:
            if not any(has_label(service, label) for service in chosen):
                self.unmatched_labels.append(label)
                self._host.warn(f"No service has the label {label}.")
        left_scaled_up = {service["ID"] for service in chosen if _is_left_scaled_up(service["Spec"])}
        patterns = {_pattern(wanted) for wanted in self._params["services"]}
        named = [service["ID"] for service in chosen if _names(service) & patterns]
        uneven = [service_id for service_id in named if self._judge(service_id).verdict == "uneven"]
        impact = self._impact(uneven)
        impact.require_no_loss("rebalance services")
        impact.require_data_stays("rebalance services", move_option="rebalance_move_data")
        if self._params["method"] == "scale" and not self._workloads.policy.allow_empty:
            self._require_interchangeable_slots(chosen)
        for service in chosen:
            if self.changed and not self._host.check:
                self._read_swarm()
            if service["ID"] in left_scaled_up:
                self._undo_scale_up(service["ID"], service["Spec"]["Name"])
            self._rebalance_service(service["ID"], service["Spec"]["Name"])
        if self._params["method"] == "force_update":  # scaling back removes any task of an even service
            interrupted = {service["ID"] for service in chosen if _stops_all_tasks(service["Spec"])}
            at_risk = interrupted | {service["ID"] for service in chosen if _doubt_about_other_nodes(service["Spec"])}
            allowed = [entry for entry in self.results if entry.id in named or entry.id not in at_risk]
            if not self._relieve_nodes(sorted(allowed, key=lambda entry: entry.id in interrupted)):
                return
        self._note_crowded_services()

    def _relieve_nodes(self, entries: t.Sequence[ServiceBalance]) -> bool:
        """Even out the nodes by moving crowded services without data. One move can make room for another.

        Returns: False after the first move that has missed. The scheduler then sees a load that this run does not.
        """
        has_moved = True
        while has_moved:
            has_moved = False
            for entry in entries:
                if self._is_crowded(entry) and not self._has_data(entry.id):
                    self._move(entry, self._judge(entry.id))
                    if entry.outcome == "still_uneven":
                        return False
                    has_moved = True
        return True

    def _note_crowded_services(self) -> None:
        """Mark the remaining services that would have to move to even out the nodes, first those without local data."""
        load = load_of(self._tasks)
        even = [entry for entry in self.results if entry.outcome == "even" and entry.id in self._services]
        for entry in even:
            entry.reason = self._judge(entry.id).reason
        entries = [entry for entry in even if self._is_crowded(entry)]
        if any(entry.reason for entry in even):  # those services could make room without a move of data
            entries = [entry for entry in entries if not self._has_data(entry.id)]
        for entry in sorted(entries, key=lambda entry: self._has_data(entry.id)):
            if not self._is_crowded(entry):
                continue
            spread = self._judge(entry.id)
            self._tasks = after_moves(self._tasks, entry.id, spread)
            entry.moves = spread.moves
            if self._has_data(entry.id):
                entry.outcome = "local_data"
                movable = self._local_data(entry.id) + ". To relieve that node, use quorate.swarm.move_data"
                entry.reason = self._anonymous_data(entry.id) or movable
                continue
            entry.outcome = "crowded"
            entry.reason = _doubt_about_other_nodes(self._services[entry.id]["Spec"])
            for node in collections.Counter(spread.wanted) - collections.Counter(spread.current):
                self.underused_nodes[self._names[node]] = load[node]

    def _is_crowded(self, entry: ServiceBalance) -> bool:
        if entry.outcome not in ("even", "rebalanced") or entry.id not in self._services:
            return False
        spread = self._judge(entry.id)
        return spread.verdict == "crowded" and spread.moves >= self._params["minimum_moves"]

    def _require_interchangeable_slots(self, services: t.Iterable[Json]) -> None:
        """Refuse to scale a service with storage for each slot, because the added slots stay in place of old ones."""
        for service in services:
            has_own_storage = ".Task.Slot" in str(mounts_of(service["Spec"]))
            is_uneven = has_own_storage and self._judge(service["ID"]).verdict == "uneven"
            if is_uneven and not self._bound_to_data(service["ID"]):
                cause = "its mounts depend on the slot number, and the method scale gives tasks new numbers"
                raise Refused(f"rebalance service {service['Spec']['Name']}", cause, "Use the method force_update")

    def _read_swarm(self) -> None:
        """Read the swarm's nodes, services and tasks. Raises Unsettled while the state of a node, and so of its tasks, is unknown."""
        survey(self._engine, settled=True).require_manager()
        workloads = read_workloads(self._engine, Policy.from_options(self._params))
        self._workloads = dataclasses.replace(workloads, anonymous=reported_volumes(self._params["anonymous_volumes"]))
        nodes = self._workloads.nodes.values()
        unsure = [say.text("{}: {}", node.name, node.state) for node in nodes if node.state not in ("ready", "down")]
        if unsure:
            raise Unsettled(
                "rebalance services",
                say.text("the state of the tasks is unknown on {}", say.join(", ", unsure)),
                "Start the engines of these nodes, or wait until they are down, or remove them",
            )
        times = collections.Counter(node.hostname for node in nodes)
        self._names = {node.id: node.hostname if times[node.hostname] == 1 else str(node.name) for node in nodes}
        self._services = {service["ID"]: dict(service) for service in self._workloads.services}
        self._tasks = [*workloads.tasks, *self._unlisted_tasks()]

    def _unlisted_tasks(self) -> list[Task]:
        """Read the tasks that the scheduler counts, but the engine lists only on request.

        A standalone container has one for each overlay network that it is attached to.
        """
        params = {"filters": json.dumps({"runtime": ["attachment", "plugin"]})}
        listed = self._engine.call("GET", "/tasks", attempted="read the network attachments", params=params)
        return [Task.from_api(task) for task in listed]

    def _impact(self, service_ids: t.Container[str]) -> Impact:
        return impact_of(self._workloads, self._workloads.nodes, Event.RECREATE, service_ids=service_ids)

    def _local_data(self, service_id: str) -> str:
        """Describe the data that the tasks of a service would leave behind; empty if there is none."""
        return say.join("; ", (effect.where for effect in self._impact([service_id]).with_fate(Fate.LEAVES_DATA)))

    def _anonymous_data(self, service_id: str) -> str:
        """Describe the content that the tasks of a service would or might lose, with the remedy; empty if there is none."""
        impact = self._impact([service_id])
        name = self._services[service_id]["Spec"]["Name"]
        if losses := [effect.loss for effect in impact.effects if effect.lost]:
            entries = sorted({f"{name}:{target}" for effect in impact.effects for target in effect.lost})
            remedy = f"If those files may be lost, add {','.join(entries)} to " + say.option("disposable_volumes")
            return say.text("{}. {}", say.join("; ", losses), remedy)
        unseen = [effect.node for effect in impact.effects if effect.node_id not in self._workloads.anonymous]
        if unseen and self._may_have_anonymous_volume(self._services[service_id]["Spec"]):
            doubt = say.text("service {} may have files in an anonymous volume on {}", name, say.nodes(unseen))
            return doubt + ", which this run has not inspected. Run the playbook quorate.swarm.rebalance on all nodes"
        return ""

    def _may_have_anonymous_volume(self, spec: Json) -> bool:
        """Whether a service's tasks may have an anonymous volume that is not disposable, by its spec and this manager's image."""
        image = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Image") or ""
        if image not in self._image_volumes:
            self._image_volumes[image] = self._read_image_volumes(image)
        declared = self._image_volumes[image]
        disposable = disposable_patterns(spec, self._workloads.policy)
        if declared is None:
            return "*" not in disposable
        return not all(is_named(target, disposable) for target in anonymous_targets(spec, declared))

    def _read_image_volumes(self, image: str) -> list[str] | None:
        """Read the VOLUME paths of an image. None if this manager lacks the image."""
        path = f"/images/{urllib.parse.quote(image, safe='/:@')}/json"
        try:
            details = self._engine.call("GET", path, attempted=f"read the image {image}")
        except EngineError:
            return None
        return list((details.get("Config") or {}).get("Volumes") or ())

    def _has_data(self, service_id: str) -> bool:
        return bool(self._local_data(service_id) or self._anonymous_data(service_id))

    def _bound_to_data(self, service_id: str) -> str:
        """Say why a service must stay where it is; empty when its tasks may move."""
        if not self._workloads.policy.allow_empty and (anonymous := self._anonymous_data(service_id)):
            return anonymous
        where = self._local_data(service_id)
        if where and not self._workloads.policy.allow_empty:
            allow = say.switch("allow_empty_volumes", "=true")
            return where + say.text(". To move it without its data, {}; with its data, rebalance_move_data=true", allow)
        if where and (self._services[service_id]["Spec"].get("UpdateConfig") or {}).get("Order") == "start-first":
            return where + ", and its update order start-first could run two tasks on the same data"
        return ""

    def _judge(self, service_id: str) -> Spread:
        if service_id not in self._services:
            raise Refused(f"rebalance service {service_id}", "it was removed meanwhile", "Run again")
        service = self._services[service_id]
        taken = nodes_with_port_taken(service, self._services.values(), self._tasks)
        places = [place for place in self._workloads.places if place.node.id not in taken]
        return judge(service, places, self._tasks, by_load=True)

    def _counts_by_host(self, spread: Spread, counts: t.Mapping[str, int]) -> dict[str, int]:
        """Count the tasks by host name, on the nodes that have one or may have one."""
        return {name: counts.get(node, 0) for node, name in self._names.items() if node in spread.wanted}

    def _undo_scale_up(self, service_id: str, name: str) -> None:
        self.changed = True
        self._host.warn(f"service {name}: an interrupted run left it scaled up; it is scaled back")
        if not self._host.check:
            self._update(service_id, name, scaled_back)
            self._read_swarm()

    def _rebalance_service(self, service_id: str, name: str) -> None:
        spread = self._judge(service_id)
        shown = self._counts_by_host(spread, spread.current)
        entry = ServiceBalance(service_id, name, spread.verdict, spread.reason, spread.moves, before=shown, after=shown)
        self.results.append(entry)
        if spread.verdict == "crowded":  # the uneven services move first, which may be enough
            entry.outcome = "even"
            entry.moves = 0
        if spread.verdict in ("paused", "updating", "unsettled", "not_judged"):
            self._host.warn(f"service {name} is skipped: {spread.reason}")
        if spread.verdict != "uneven":
            return
        if spread.moves < self._params["minimum_moves"]:
            entry.reason = f"fewer than {self._params['minimum_moves']} tasks are in the wrong place"
            return
        entry.reason = self._bound_to_data(service_id)
        if entry.reason:
            entry.outcome = "local_data"
        else:
            self._move(entry, spread)

    def _move(self, entry: ServiceBalance, spread: Spread) -> None:
        """Redistribute the tasks of a service, and record the outcome in its entry."""
        service_id = entry.id
        name = entry.name
        entry.moves = spread.moves
        self.changed = True
        image = _image_without_digest(self._services[service_id]["Spec"])
        if self._params["method"] == "force_update" and image:
            words = "has no digest, so a node that pulls it may get another version"
            self._host.warn(f"service {name}: its image {image} {words}")
        if self._host.check:
            self._tasks = after_moves(self._tasks, service_id, spread)
            entry.after = self._counts_by_host(spread, spread.wanted)
            entry.outcome = "rebalanced"
            return
        entry.outcome = "failed"
        entry.after = None
        try:
            if self._params["method"] == "scale":
                self._scale(service_id, name, spread.moves)
            else:
                self._update(service_id, name, force_updated)
        except SwarmError as error:
            entry.reason = str(error)
            raise
        self._read_swarm()
        result = self._judge(service_id)
        entry.after = self._counts_by_host(result, result.current)
        entry.outcome = "rebalanced"
        if result.verdict in ("uneven", spread.verdict):
            entry.outcome = "still_uneven"
            entry.reason = f"the scheduler has put {result.moves} of its tasks in the wrong place again"
            self._host.warn(f"service {name}: {entry.reason}")

    def _scale(self, service_id: str, name: str, more: int) -> None:
        with uninterrupted():
            try:
                self._update(service_id, name, lambda spec: scaled_up(spec, more))
            finally:
                self._update(service_id, name, scaled_back)

    def _update(self, service_id: str, name: str, change: t.Callable[[Json], dict[str, t.Any]]) -> None:
        """Update a service and wait for its tasks. The timeout starts again with each task that becomes ready."""
        attempted = f"rebalance service {name}"
        before = self._engine.update_service(service_id, change, attempted=attempted)
        started = (before.get("UpdateStatus") or {}).get("StartedAt") or ""

        def look() -> UpdateProgress:
            service = self._engine.service(service_id)
            return progress(service, self._engine.tasks(service_id=service_id), started_before=started)

        def seen_with_more_than(ready: int) -> UpdateProgress:
            return wait_for(
                look,
                lambda seen: seen.ended or seen.ready > ready,
                attempted=attempted,
                timeout=stall_timeout(before["Spec"], self._params["wait_timeout"]),
                sleep=1.0,
                tolerate=ELECTION_ERRORS,
                remedy=say.text("Swarm continues the update; see {}, and run again", show_tasks(name)),
            )

        seen = seen_with_more_than(-1)
        while not seen.ended:
            seen = seen_with_more_than(seen.ready)
        if seen.failed:
            ways = (say.command("docker service {} {}", verb, name) for verb in ("update", "rollback"))
            raise UpdateFailed(
                attempted,
                f"its update is {seen.state.replace('_', ' ')}: " + seen.problem,
                say.text(
                    "See {}, fix what keeps the tasks from running, and then run {}, or {}", show_tasks(name), *ways
                ),
                service=name,
                update_state=seen.state,
                task_errors=list(seen.task_errors),
            )
