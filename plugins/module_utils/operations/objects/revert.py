# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Return services and stacks to their state at a point in time, with their secrets, configs, networks and node labels."""

from __future__ import annotations

import copy
import dataclasses
import functools
import hashlib
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Node
from ...engine.services.activity import Activity
from ...engine.services.creation import id_of, name_of
from ...engine.services.placement import SchedulerNode, constraints_of, is_active, label_of, qualifies
from ...engine.services.storage import LocalData, bind_paths, local_data, mounts_of, rendered
from ...errors import Refused
from ...module import Host
from ...moment import moment
from ...raft.past import PastObject, PastState
from ...raft.protobuf import Region
from ...raft.reached_point import LogPoint
from ...raft.workloads import api_service
from ...results.bring_back import PointPart, RestoredLabel, SelectionPart, SuccessPart, SurveyPart, SwarmObject
from ...workloads.data_location import data_on
from ...workloads.node_rules import changed_spec
from ...workloads.overrides.returning_label import with_returning
from ...workloads.task_placement import SlotHistory
from ..workloads.placer import occupied_slots
from .bring_back import BringBack
from .former_swarm import FormerSwarm, open_former_swarm
from .recreate import ObjectChange
from .selection import PREDEFINED, ObjectSelection, is_selected, key_of, needed_by, require_known

#: The longest name of a secret or config (moby/swarmkit manager/controlapi, validateConfigOrSecretAnnotations).
_LONGEST_NAME = 64


def spare_name(found: PastObject) -> str:
    """Return the name for a secret or config whose own name has another value now. Every run finds the same."""
    suffix = f"-{found.id[:8]}"
    return found.name[: _LONGEST_NAME - len(suffix)] + suffix


def with_names(spec: Json, names: t.Mapping[str, str]) -> Json:
    """Return a service spec that refers to secrets and configs by these names, which are given by ID."""
    spec = copy.deepcopy(spec)
    for kind in ("Secret", "Config"):
        for reference in (spec["TaskTemplate"].get("ContainerSpec") or {}).get(f"{kind}s") or ():
            reference[f"{kind}Name"] = names.get(reference[f"{kind}ID"], reference[f"{kind}Name"])
    return spec


class Revert(BringBack):
    """Returns the objects that the option `objects` names to their state at the point `at`."""

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self.point = LogPoint(0, "")
        self.state = PastState()
        self.renamed: dict[str, str] = {}  # the spare names, by former ID

    def survey(self) -> SuccessPart:
        """Report only the point, and the data that the requested services had there. It starts no private engine."""
        with open_former_swarm(self.host) as former:
            self._choose(former)
            running = former.running_services()
        specs = [self._outlines[past.name] for past in self._services() if past.id in running]
        used = {data.source for spec in specs for data in local_data(spec, self.swarm.policy) if data.kind == "volume"}
        self.host.report(SurveyPart(sorted(used), bind_paths({"Spec": spec} for spec in self._outlines.values())))
        newer = [data for past in self._services() for data in self._newer_data(past, self._outlines[past.name])]
        self.host.report(SelectionPart(newer_data=newer))
        return SuccessPart()

    def stop_users(self) -> SuccessPart:
        """Stop the requested services that mount data which is about to be restored, and the services in their way."""
        self._read()
        changes = self._changes()
        self._find_rivals(changes)
        self._require_consent(SelectionPart(in_the_way=list(self.rivals.values())))
        if not self.host.check:
            self._stop(self._users())
        return SuccessPart(bool(self._users()))

    def _stopped_spec(self, name: str) -> Json:
        """Label a service that a later step has to start again, so that health reports an interrupted run."""
        spec = super()._stopped_spec(name)
        returning = {past.name for past in self._services() if self.activities.get(past.id) is not Activity.FINISHED}
        if self.params["step"] != "stop" or name not in returning:
            return spec
        return with_returning(spec, self.words, "" if self.params["archive"] else str(self.point.index))

    def _users(self) -> dict[str, str]:
        """Return the ID of each service that stops before data is restored, by name."""
        users = {}
        for service in self.live["services"] if self.params["restored"] else ():
            name = name_of(service)
            uses_it = name in self._outlines and not _sources(service["Spec"]).isdisjoint(self.params["restored"])
            if uses_it or name in self.rivals:
                users[name] = id_of(service)
        return users

    # -- the swarm at the point ------------------------------------------------------------------------------------

    def _objects_of(self, former: FormerSwarm) -> dict[str, PastObject]:
        try:
            self.point, self.state = former.go_back(self.params["at"])
        except Refused as error:
            raise Refused(error.attempted, error.cause, error.remedy, is_unreached=True) from None
        return dict(self.state.objects)

    def _choose(self, former: FormerSwarm) -> None:
        super()._choose(former)
        if self.params["archive"]:
            self.archived = former.look_up(self._service_names())
        self._rename_replaced()
        sources = {source for spec in self._outlines.values() for source in _sources(spec)}
        names = sorted(self._outlines)
        self.host.report(PointPart(self.point.index, self.point.time, names, sorted(sources)))

    def _select(self) -> ObjectSelection:
        then = [found for found in self.known.values() if not found.removed and key_of(found) not in PREDEFINED]
        for word in self.words:
            cause = f"it did not exist at {self.point.time or 'that point'} (log entry {self.point.index})"
            require_known(word, then, f"bring back {word}", cause)
        selection = ObjectSelection()
        for found in then:
            if not is_selected(self.words, found):
                continue
            if found.id in self.state.unknown:
                cause = f"the raft log has only later versions of service {found.name}"
                raise Refused(self.attempted, cause, "Use an older archive", is_unreached=True)
            (selection.present if key_of(found) in self.by_name else selection.missing).append(found)
        return selection

    def _rename_replaced(self) -> None:
        """Give a spare name to each needed or named secret and config whose own name has another value now."""
        by_name = [word for word in self.words if not word.startswith("stack/")]
        named = [found for found in self.selection.present if is_selected(by_name, found)]
        for found in [*named, *needed_by(self._services(), self.known.values())]:
            if found.kind in ("secrets", "configs") and key_of(found) in self.by_name and self._has_other_value(found):
                self.renamed[found.id] = spare_name(found)
                self.known[found.id] = dataclasses.replace(found, name=spare_name(found))
                if found in named and key_of(self.known[found.id]) not in self.by_name:
                    self.selection.missing.append(self.known[found.id])

    def _services(self) -> list[PastObject]:
        return [found for found in [*self.selection.missing, *self.selection.present] if found.kind == "services"]

    @functools.cached_property
    def _outlines(self) -> dict[str, Json]:
        """The image, mounts, mode and placement that each requested service had, by name."""
        specs = {}
        for found in self._services():
            specs[found.name] = spec = api_service(Region.of(found.message))["Spec"]
            # ServiceSpec{task=2{container=1{image=1}}}
            spec["TaskTemplate"]["ContainerSpec"]["Image"] = found.spec.part(2).part(1).part(1).text()
        return specs

    def _read(self) -> None:
        super()._read()
        self.wanted = {key: dataclasses.replace(found, name=self.known[key].name) for key, found in self.wanted.items()}

    def _to_update(self) -> list[PastObject]:
        return [found for found in self.selection.present if found.kind == "services"]

    def _former_body(self, past: PastObject) -> tuple[Json, list[str]]:
        body, substitutions = super()._former_body(past)
        if past.kind != "services":
            return {**body, "Name": past.name}, substitutions
        for found in needed_by([past], self.state.objects.values()):
            if found.id in self.renamed:
                what = f"{found.kind[:-1]} {found.name}"
                substitutions.append(f"the former value of {what} under the name {self.renamed[found.id]}")
        return with_names(body, self.renamed), substitutions

    def _has_other_value(self, past: PastObject) -> bool:
        if past.kind != "services":
            return super()._has_other_value(past)
        login = past.registry_login
        digest = hashlib.sha256(login.encode()).digest() if login else b""
        return digest != self.here.digests.get(id_of(self.by_name[key_of(past)]), b"")

    # -- the plan --------------------------------------------------------------------------------------------------

    def _changes(self) -> list[ObjectChange]:
        """Plan the changes. A finished job is reverted only if it is named, because that runs it again."""
        changes = []
        for change in super()._changes():
            name = change.entry.name
            if self.activities.get(change.former_id) is Activity.FINISHED and f"service/{name}" not in self.words:
                self.selection.left_out["services", name] = "finished"
            else:
                changes.append(change)
        return changes

    def _plan_update(self, change: ObjectChange, past: PastObject) -> None:
        super()._plan_update(change, past)
        if not change.replaces_tasks and self._has_strayed(change, past):
            change.entry.differences.append("the nodes of its tasks")
            change.replaces_tasks = True

    def _has_strayed(self, change: ObjectChange, past: PastObject) -> bool:
        """Whether Swarm has moved a task since the point, and its data is still on the node where it ran then."""
        if "Replicated" not in change.body["Mode"] or not self.point.time:
            return False
        then = self._slots_then(past).nodes
        now = occupied_slots(change.now["Spec"], self.live_tasks[id_of(change.now)])
        homes = self._plan_placement(dataclasses.replace(change, replaces_tasks=True)).slots
        return any(now.get(slot, home) != home == then.get(slot) for slot, home in homes.items())

    def _slots_then(self, past: PastObject) -> SlotHistory:
        until = (moment(self.point.time) + 1) * 10**9 if self.point.time else 0
        earlier = [task for task in self.source.tasks if task.service_name == past.name and task.created < until]
        return SlotHistory.of(earlier, past.id)

    def _displaced(self, change: ObjectChange) -> t.Iterator[tuple[int, Node, tuple[LocalData, ...]]]:
        """Yield each slot that a later service of the same name has started away from its data, with that node and the data.

        A copy that a move or a restore has chosen since the point stays in use.
        """
        past = self.known[change.former_id]
        last = super()._slot_history(change)
        for slot, former_id in self._slots_then(past).nodes.items() if "Replicated" in change.body["Mode"] else ():
            home, later = self.successors.of(former_id), self.successors.of(last.nodes.get(slot, ""))
            is_own = any(run.node_id == last.nodes[slot] for run in last.history.get(slot, ()))
            if not home or not later or home.id == later.id or is_own or home.id not in self.swarm.hosts:
                continue
            data = data_on({"ID": past.id, "Spec": change.body}, slot, home.id, home.hostname, self.swarm.policy)
            there = self.swarm.hosts.get(later.id)
            copies = [there.copy_of(part) for part in data] if there else []
            is_moved = any(found and found.chosen > moment(self.point.time) for found in copies)
            if self.swarm.hosts[home.id].has(data) and not is_moved:
                yield slot, later, data

    def _slot_history(self, change: ObjectChange) -> SlotHistory:
        last = super()._slot_history(change)
        then = self._slots_then(self.known[change.former_id])
        nodes = {slot: then.nodes[slot] for slot, *dummy in self._displaced(change)}
        return dataclasses.replace(last, nodes={**last.nodes, **nodes})

    def _plan_tasks(self, change: ObjectChange) -> None:
        super()._plan_tasks(change)
        service = {"ID": change.former_id, "Spec": change.body}
        for dummy, node, data in () if change.entry.resumed else self._displaced(change):
            there = [slot for slot, node_id in change.placement.slots.items() if node_id == node.id]
            used = {
                part for slot in there for part in data_on(service, slot, node.id, node.hostname, self.swarm.policy)
            }
            change.entry.left_data += [
                say.text("{} on {}", part, say.node(node.hostname)) for part in data if part not in used
            ]

    def _was_failing(self, former_id: str, name: str) -> bool:
        """Excuse no service: a point at which it did not work is the wrong one."""
        return False

    def _period(self, past: PastObject) -> tuple[int, float]:
        return self.point.index, self.point.index

    def _last_known(self, past: PastObject) -> str:
        return self.point.time or past.time

    def _before_removal(self) -> int:
        return 0

    def _returning_specs(self, changes: t.Iterable[ObjectChange]) -> dict[str, Json]:
        """Include the unchanged services, beside which a renamed twin may run."""
        services = [found for found in self._services() if key_of(found) not in self.selection.left_out]
        return {found.id: self._former_body(found)[0] for found in services}

    def _lacking_tasks(self) -> list[str]:
        present = [found for found in self._to_update() if key_of(found) not in self.selection.left_out]
        return sorted(found.name for found in present if self._is_sick(self.by_name[key_of(found)]))

    def _replaced(self) -> list[SwarmObject]:
        return []

    # -- node labels -----------------------------------------------------------------------------------------------

    @functools.cached_property
    def _labels(self) -> dict[str, dict[str, str | None]]:
        """The former values of the labels by which a node has met constraints that it no longer meets, by node ID."""
        places = {node["ID"]: SchedulerNode.from_api(node) for node in self.live["nodes"]}
        labels: dict[str, dict[str, str | None]] = {}
        for then in map(SchedulerNode.from_api, self.state.nodes.values()):
            successor = self.successors.of(then.node.id)
            if successor is None:
                continue
            for constraints in map(constraints_of, self._outlines.values()):
                for constraint in constraints if all(map(then.meets, constraints)) else ():
                    label = label_of(constraint)
                    if label and not places[successor.id].meets(constraint):
                        labels.setdefault(successor.id, {})[label] = then.node.labels.get(label)
        return labels

    def _nodes(self) -> list[Json]:
        return [
            {**node, "Spec": changed_spec(node["Spec"], labels=self._labels.get(node["ID"], {}))}
            for node in super()._nodes()
        ]

    def _affected(self, node_id: str) -> t.Iterator[tuple[Json, bool]]:
        """Yield the other services for which the labels change whether they may run on a node, and whether they then may."""
        (before,) = (SchedulerNode.from_api(node) for node in self.live["nodes"] if node["ID"] == node_id)
        for service in self.live["services"]:
            template = service["Spec"]["TaskTemplate"]
            may_run = qualifies(self.swarm.places[node_id], template)
            if name_of(service) not in self._outlines and may_run != qualifies(before, template):
                yield service, may_run

    def _find_rivals(self, changes: t.Sequence[ObjectChange]) -> None:
        """Add the services that the former labels would move away from their data."""
        for node_id in self._labels:
            for service, dummy in self._affected(node_id):
                is_there = any(task.node_id == node_id and is_active(task) for task in self.live_tasks[id_of(service)])
                if (
                    is_there
                    and "Replicated" in service["Spec"]["Mode"]
                    and local_data(service["Spec"], self.swarm.policy)
                ):
                    node = say.node(self.swarm.places[node_id].node.hostname)
                    reason = say.text("would have to leave its data on {}, which gets its former labels", node)
                    self._rival(name_of(service)).reasons.append(reason)
        super()._find_rivals(changes)

    def _add_findings(self, selected: SelectionPart, changes: t.Sequence[ObjectChange]) -> None:
        super()._add_findings(selected, changes)
        selected.data_users = self._users()
        for node_id, labels in self._labels.items():
            hostname = self.swarm.places[node_id].node.hostname
            for label, value in sorted(labels.items()):
                affected = [
                    f"service {name_of(service)} may {'then' if may_run else 'no longer'} run there"
                    for service, may_run in self._affected(node_id)
                    if label in map(label_of, constraints_of(service["Spec"]))
                ]
                selected.labels.append(RestoredLabel(hostname, label, value, affected))

    def _prepare(self) -> bool:
        for node_id, labels in () if self.host.check else self._labels.items():
            change = functools.partial(changed_spec, labels=labels)
            self.engine.update_node(node_id, change, attempted=f"change the labels of node {node_id}")
        return bool(self._labels)


def _sources(spec: Json) -> set[str]:
    """Return the volumes and paths that a service mounts."""
    mounts = [mount for mount in mounts_of(spec) if mount.get("Source")]
    return {rendered(mount["Source"], {"Service.Name": spec["Name"]}).rstrip("/") for mount in mounts}
