# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recreate removed objects of a swarm, and set named services back to their version in an archive.

This file plans: it refuses before any change, and reports whatever is left out or substituted. recreate.py acts.
"""

from __future__ import annotations

import dataclasses
import functools
import json
import math
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Node, Task
from ...engine.services.activity import Activity, activity_of, has_started
from ...engine.services.creation import (
    VXLAN_IDS,
    body_of,
    creation_order,
    differences,
    id_of,
    ingress_of,
    name_of,
    obstacles,
    replaces_tasks,
    with_created,
    with_ids,
)
from ...engine.services.host_storage import HostStorage
from ...engine.services.placement import SchedulerNode, is_active, may_run, qualifies
from ...engine.services.storage import LocalData, Policy, local_data, mounts_of
from ...errors import Refused, UpdateFailed
from ...module import Host
from ...moment import moment, moment_text
from ...parsing.object_names import parse_object_names
from ...raft.lookup import Lookup
from ...raft.past import KINDS, PastObject
from ...results.bring_back import (
    LeftOut,
    NewerData,
    ObjectOutcome,
    Rival,
    SelectionPart,
    SourcePart,
    SuccessPart,
    SwarmObject,
)
from ...workloads.node_constraints import with_current_nodes
from ...workloads.node_map import NodeMap
from ...workloads.overrides.placing_label import recorded_slots
from ...workloads.overrides.record_label import UNREADABLE
from ...workloads.overrides.registry import TASK_COUNT_OVERRIDES, original_spec, unreadable_labels
from ...workloads.overrides.restoring_label import restored_point
from ...workloads.overrides.returning_label import RETURNING
from ...workloads.overrides.unstarted_label import UNSTARTED, is_unstarted
from ...workloads.task_placement import SlotHistory, TargetSwarm, TaskPlacement, plan_placement
from ...workloads.workload import volumes_of
from ..workloads.placer import is_paused_for_placing, occupied_slots, resume_nodes, resumed
from .former_swarm import FormerSwarm, Objects, look_up_here, open_former_swarm, read_objects
from .recreate import ObjectChange, Recreation, stop_services
from .rivals import ReturningService, WrittenData, image_of, is_same_image, stopped
from .selection import PREDEFINED, ObjectSelection, choose, key_of, named, needed_by, resolve_selectors, still_missing

_DATA_REMEDY = say.text(
    "Nothing was changed. Make the node available, or put the only copy of the data on a node that may run the "
    "service. If the data is not needed, list it in {}, or {}",
    say.option("disposable_volumes"),
    say.switch("allow_empty_volumes", " to true"),
)


def wants_tasks(spec: Json) -> bool:
    """Whether a service asks for a number of tasks. A global service may have none."""
    return "ReplicatedJob" in spec["Mode"] or bool((spec["Mode"].get("Replicated") or {}).get("Replicas"))


class BringBack:
    """Recreates or reverts the swarm objects that the option `objects` names, on a manager with a quorum."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.engine = host.engine
        self.params = host.params
        self.names = parse_object_names(self.params["objects"])
        self.attempted = f"bring back {', '.join(map(str, self.names))}"
        self.archive_name = self.params["archive_name"] or self.params["archive"]
        self.live = read_objects(self.engine)
        self.by_name = {(kind, name_of(found)): found for kind in KINDS for found in self.live[kind]}
        self.ids: dict[str, str] = {}  # the current ID for each former one
        # What _read() finds in the archive or the log:
        self.is_same_swarm = True
        self.known: dict[str, PastObject] = {}
        self.activities: dict[str, Activity] = {}  # by former service ID
        self.words: list[str] = []
        self.selection = ObjectSelection()
        self.wanted: dict[str, PastObject] = {}  # to create or set back
        self.then: Objects = {}
        self.archived: Lookup | None = None
        self.rivals: dict[str, Rival] = {}  # by name

    def run(self) -> SuccessPart:
        """Recreate the objects. Partial results are reported as they become known, so that a failure returns them too."""
        self._read()
        changes = self._changes()
        self._find_rivals(changes)
        changes += self._unfinished({id_of(change.now) for change in changes if change.now})
        for change in changes:
            if change.entry.kind == "services":
                self._plan_tasks(change)
                change.entry.replaces_tasks = change.replaces_tasks
                change.entry.mounted = [
                    mount.get("Target", "") for mount in mounts_of(change.body) if mount.get("Source")
                ]
        self._require_possible(changes)
        self._leave_out_restoring()
        entries = [*(change.entry for change in changes), *self._unchanged(changes)]
        paused = [node["Description"]["Hostname"] for node in self.live["nodes"] if is_paused_for_placing(node)]
        left_out = [LeftOut(kind, name, why) for (kind, name), why in sorted(self.selection.left_out.items())]
        selected = SelectionPart(objects=entries, left_out=left_out, replaced=self._replaced(), resumed_nodes=paused)
        selected.lacking_tasks = self._lacking_tasks() if self.params["start"] else []
        selected.in_the_way = list(self.rivals.values())
        self._add_findings(selected, changes)
        try:
            if not self.host.check:
                self._require_consent(selected)
                resume_nodes(self.engine)
                self._stop(self.rivals)
            changed = self._prepare() or bool(changes or paused or self.rivals)
            if changes and not self.host.check:
                Recreation(self.engine, self.ids, self.params["wait_timeout"]).apply(changes)
                self._require_running(changes)
        finally:
            self.host.report(selected)
        return SuccessPart(changed)

    # -- what the archive or the log has ---------------------------------------------------------------------------

    def _read(self) -> None:
        with open_former_swarm(self.host) as former:
            self._choose(former)
            self.activities = former.activities()
            self._leave_out_finished()
            chosen = [*self.selection.missing, *self._to_update()]
            for found in self.known.values():
                if key_of(found) in PREDEFINED:
                    self.ids[found.id] = self.engine.swarm_network(found.name)
                elif key_of(found) in self.by_name and found.kind != "services":
                    self.ids[found.id] = id_of(self.by_name[key_of(found)])
            # Services may refer to several objects that had one name in turn. The last one stands for all.
            needed = sorted(
                needed_by(chosen, self.known.values()), key=lambda found: (not found.removed, found.removed)
            )
            by_key = {key_of(found): found for found in [*needed, *chosen] if found.id not in self.ids}
            for key in by_key:
                self.selection.left_out.pop(key, None)
            self.wanted = former.with_values({found.id for found in by_key.values()})
            if self.params["archive"] and self.archived is None:
                self.archived = former.look_up(self._service_names())
            if self.wanted or self.params["everything"]:
                self.then = former.read(self.wanted.values(), timeout=self.params["wait_timeout"])

    def _choose(self, former: FormerSwarm) -> None:
        self.host.report(SourcePart(former.cluster_id))
        self.is_same_swarm = former.cluster_id == self.live["swarm"][0]["ID"]
        self._require_source(former.cluster_id)
        self.known = self._objects_of(former)
        self.words = resolve_selectors(self.names, self.known.values(), self.by_name)
        self.selection = self._select()

    def _objects_of(self, former: FormerSwarm) -> dict[str, PastObject]:
        return former.objects

    def _require_source(self, cluster_id: str) -> None:
        if not self.is_same_swarm and not self.params["allow_other_swarm"]:
            raise Refused(
                self.attempted,
                f"the archive {self.archive_name} belongs to swarm {cluster_id}, but this is swarm {self.live['swarm'][0]['ID']}",
                say.text(
                    "Use an archive of this swarm, or {} to copy from the other one",
                    say.switch("allow_other_swarm", " to true"),
                ),
            )

    def _select(self) -> ObjectSelection:
        return choose(self.words, self.known.values(), self.by_name)

    def _leave_out_finished(self) -> None:
        """Skip finished jobs unless they are named as services, because creating a job runs it again."""
        for found in list(self.selection.missing):
            if self.activities.get(found.id) is Activity.FINISHED and f"service/{found.name}" not in self.words:
                self.selection.missing.remove(found)
                self.selection.left_out[key_of(found)] = "job" if self.params["everything"] else "finished"

    def _to_update(self) -> list[PastObject]:
        """Return the existing services that get their former spec."""
        return named(self.words, self.known.values(), self.by_name) if self.params["archive"] else []

    def _service_names(self) -> set[str]:
        """Return the services whose tasks are looked up. Any of them may have used the data of a returning one."""
        names = {found.name for found in self.known.values() if found.kind == "services"}
        return names.union(map(name_of, self.live["services"]))

    @functools.cached_property
    def here(self) -> Lookup:
        """Tasks, host names and digests from the store of this manager."""
        return look_up_here(self.host, self._service_names())

    @property
    def source(self) -> Lookup:
        """Tasks, host names and digests from the store that the objects come from."""
        return self.archived or self.here

    @functools.cached_property
    def successors(self) -> NodeMap:
        nodes = [Node.from_api(node) for node in self.live["nodes"]]
        return NodeMap({**self.here.hostnames, **self.source.hostnames}, nodes, self.params["nodes"])

    @functools.cached_property
    def answers(self) -> dict[str, Json]:
        """The former objects in the form of the Engine API, as the private engine returned them, by former ID."""
        return {id_of(found): found for kind in KINDS for found in self.then.get(kind, ())}

    def _former_body(self, past: PastObject) -> tuple[Json, list[str]]:
        """Return the API request body that recreates an object, and a description of each substitution in it."""
        answer = self.answers[past.id]
        if past.kind == "services":
            return self._former_service(answer["Spec"])
        if past.kind == "networks":
            # NetworkSpec{driver_config=2{options=2}}: only the spec shows that somebody chose them.
            has_vxlan_ids = any(option.part(1).text() == VXLAN_IDS for option in past.spec.part(2).parts(2))
            return body_of(
                past.kind, answer, has_address_ranges=past.has_address_ranges, has_vxlan_ids=has_vxlan_ids
            ), []
        return body_of(past.kind, answer, payload=past.payload), []

    def _former_service(self, spec: Json) -> tuple[Json, list[str]]:
        unreadable = unreadable_labels(spec)
        if unreadable:
            raise Refused(
                f"read the label {unreadable[0]} that service {spec['Name']} had",
                UNREADABLE,
                "Nothing was changed. Use the release that wrote it or another archive, or leave the service out",
                label=unreadable[0],
            )
        body, substitutions = with_current_nodes(original_spec(spec), self.successors)
        if is_unstarted(body):
            substitutions.append("0 replicas, because an earlier replay had not started it")
        return body, substitutions

    def _has_other_value(self, past: PastObject) -> bool:
        """Whether the existing object of that name has another value or, for a service, another registry login."""
        return self.source.digests.get(past.id) != self.here.digests.get(id_of(self.by_name[key_of(past)]))

    # -- the plan --------------------------------------------------------------------------------------------------

    def _changes(self) -> list[ObjectChange]:
        """Plan the objects to create and the services to update, in the order of execution."""
        asked_for = {found.id for found in [*self.selection.missing, *self.selection.present]}
        changes = []
        for past in self.wanted.values():
            body, substitutions = self._former_body(past)
            if self.params["everything"] and body.get("Ingress") and ingress_of(self.live):
                self.selection.left_out[key_of(past)] = "ingress"
                continue
            entry = ObjectOutcome(
                past.kind, past.name, past.time, bool(past.removed), past.id in asked_for, created=False
            )
            entry.substitutions = substitutions
            change = ObjectChange(entry, past.id, body, self.by_name.get(key_of(past), {}))
            if past.kind == "services":
                change.registry_login = past.registry_login
                self._plan_references(change, past)
            if change.now:
                self._plan_update(change, past)
            if not change.now or entry.differences:
                changes.append(change)
        return sorted(
            changes,
            key=lambda planned: (KINDS.index(planned.entry.kind), creation_order(planned.entry.kind, planned.body)),
        )

    def _plan_references(self, change: ObjectChange, service: PastObject) -> None:
        """Record each secret, config and network that a service gets as a substitute for its former one."""
        recreated = {key_of(found): found.id for found in self.wanted.values()}
        for found in needed_by([service], self.known.values()):
            what = f"{found.kind[:-1]} {found.name}"
            if recreated.get(key_of(found), found.id) != found.id:
                change.body = with_ids(change.body, {found.id: recreated[key_of(found)]})
                change.entry.substitutions.append(f"a later version of {what}")
            elif key_of(found) not in self.by_name or self.ids[found.id] == found.id:
                continue
            elif self._has_other_value(found):
                change.entry.substitutions.append(f"the existing {what}, which has ANOTHER VALUE")
            elif found.kind == "networks" and not self.params["everything"]:
                change.entry.substitutions.append(f"the existing {what}, which is not the one that it had")

    def _plan_update(self, change: ObjectChange, past: PastObject) -> None:
        now = original_spec(change.now["Spec"], keep=[UNSTARTED, RETURNING])  # starting it is a change
        # Another count of docker service update --force would restart the tasks.
        template = {**change.body["TaskTemplate"], "ForceUpdate": now["TaskTemplate"].get("ForceUpdate", 0)}
        change.body = {**change.body, "TaskTemplate": template}
        # The service may still refer to the former ID of an object that is about to get a new one.
        recreated = {found.id: "new" for found in self.wanted.values() if found.kind != "services"}
        wanted = with_ids(change.body, {**recreated, **self.ids})
        change.entry.exists = True
        change.entry.differences = list(differences(wanted, now))
        change.replaces_tasks = replaces_tasks(change.entry.differences)
        if not change.replaces_tasks:
            # Swarm would replace the tasks even for a field that is empty instead of absent.
            template = {**now["TaskTemplate"], "Placement": template.get("Placement")}
            change.body = {**change.body, "TaskTemplate": template, "EndpointSpec": now.get("EndpointSpec")}
        if not self._has_other_value(past):
            return
        if change.registry_login:
            change.entry.differences.append("RegistryLogin")
            change.replaces_tasks = True
        else:  # no update removes a login (moby daemon/cluster/services.go, UpdateService)
            change.entry.substitutions.append("its current registry login")

    def _unfinished(self, planned: t.Container[str]) -> list[ObjectChange]:
        """Return the services that an earlier run has left with a temporary placement. restore_data resumes its own."""
        changes = []
        for now in self.live["services"]:
            if recorded_slots(now["Spec"]) and not restored_point(now["Spec"]) and now["ID"] not in planned:
                entry = ObjectOutcome("services", name_of(now), exists=True, resumed=True)
                changes.append(
                    ObjectChange(entry, now["ID"], original_spec(now["Spec"], keep=TASK_COUNT_OVERRIDES), now)
                )
        return changes

    def _nodes(self) -> list[Json]:
        """Return the swarm's nodes as they will be when the tasks start: without our temporary pause."""
        return [{**node, "Spec": resumed(node["Spec"])} for node in self.live["nodes"]]

    @functools.cached_property
    def swarm(self) -> TargetSwarm:
        places = {node["ID"]: SchedulerNode.from_api(node) for node in self._nodes()}
        hosts = {host.node_id: host for host in map(HostStorage.from_facts, self.params["host_storage"])}
        for node_id, names in self.params["volumes"].items():  # these include what a restore will bring
            hosts[node_id] = dataclasses.replace(hosts.get(node_id, HostStorage("", node_id)), volumes=names)
        return TargetSwarm(places, hosts, self.successors, Policy.from_options(self.params))

    @functools.cached_property
    def cluster_volumes(self) -> set[str]:
        """The cluster volumes of this swarm and their groups, as mounts name them."""
        names: set[str] = set()
        for volume in volumes_of(self.engine):
            if volume.get("ClusterVolume"):
                names.update((volume["Name"], f"group:{volume['ClusterVolume']['Spec'].get('Group', '')}"))
        return names

    def _plan_tasks(self, change: ObjectChange) -> None:
        """Find out whether a service can run, and where its tasks have to start."""
        change.entry.cannot_run = self._why_not_runnable(change.body)
        change.entry.was_failing = self._was_failing(change.former_id, change.entry.name)
        was_resting = self.activities.get(change.former_id) is Activity.RESTING
        is_global = any(mode.startswith("Global") for mode in change.body["Mode"])
        gets_tasks = wants_tasks(change.body) or (is_global and not change.entry.cannot_run)
        change.entry.runs_early = was_resting and gets_tasks and (not change.now or change.entry.released)
        change.is_stuck = bool(change.entry.cannot_run) and wants_tasks(change.body)
        own = local_data(change.body, self.swarm.policy)
        for data in local_data(change.now["Spec"], self.swarm.policy) if change.now else ():
            if data not in own:
                change.entry.left_data.append(self._with_nodes(data, id_of(change.now)))
        if not own:
            return
        change.placement = placement = self._plan_placement(change)
        change.entry.data = [
            *placement.lines,
            *("possibly WITHOUT ITS DATA, as " + problem for problem in placement.problems),
        ]
        if change.entry.cannot_run:
            placement.slots = {}
        if change.now and placement.slots and not placement.kept:
            change.entry.stops_first = change.now["ServiceStatus"]["RunningTasks"] > 0

    def _with_nodes(self, data: LocalData, service_id: str) -> str:
        used = {task.node_id for task in self.engine.tasks(service_id=service_id) if has_started(task)}
        names = sorted(place.node.hostname for node_id, place in self.swarm.places.items() if node_id in used)
        return say.text("{} on {}", data, say.nodes(names)) if names else str(data)

    def _was_failing(self, former_id: str, name: str) -> bool:
        """Whether a service was already failing and the user has not named it, so that it need not run."""
        was_broken = self.activities.get(former_id) in (Activity.FAILING, Activity.NEVER_STARTED)
        return was_broken and f"service/{name}" not in self.words

    def _why_not_runnable(self, spec: Json) -> str:
        if "Replicated" in spec["Mode"] and not wants_tasks(spec):
            return ""
        for mount in mounts_of(spec):
            if mount.get("Type") == "cluster" and mount["Source"] not in self.cluster_volumes:
                return f"the cluster volume {mount['Source']} does not exist"
        if any(may_run(place, spec["TaskTemplate"]) for place in self.swarm.places.values()):
            return ""
        constraints = (spec["TaskTemplate"].get("Placement") or {}).get("Constraints")
        return f"no active node meets its requirements ({', '.join(constraints or ['platform', 'drivers'])})"

    def _plan_placement(self, change: ObjectChange) -> TaskPlacement:
        spec = change.body
        now = change.now
        swarm = self.swarm
        if not now:
            return plan_placement(spec, swarm, self._slot_history(change), expects_data=self._expects_data())
        occupied = occupied_slots(now["Spec"], self.engine.tasks(service_id=now["ID"]))
        recorded = recorded_slots(now["Spec"])
        may_stay = all(
            node in swarm.places and qualifies(swarm.places[node], spec["TaskTemplate"]) for node in occupied.values()
        )
        kept = occupied if may_stay and not change.replaces_tasks else {}
        was = SlotHistory(recorded, recorded) if recorded else self._slot_history(change)
        placement = plan_placement(
            spec,
            swarm,
            SlotHistory({**occupied, **was.nodes}, recorded or occupied or was.slots, was.history),
            expects_data=self._expects_data() and not recorded,
            service_id=now["ID"],
            kept=kept,
            must_place=(spec.get("UpdateConfig") or {}).get("Order") == "start-first",
        )
        if change.entry.resumed and len(kept) == len(recorded):
            placement.slots = recorded
            placement.kept = kept
        return placement

    def _expects_data(self) -> bool:
        return self.is_same_swarm

    def _slot_history(self, change: ObjectChange) -> SlotHistory:
        past = self.known[change.former_id]

        def read(lookup: Lookup) -> SlotHistory:
            return SlotHistory.of(
                [task for task in lookup.tasks if task.service_name == past.name], past.id, past.removed
            )

        was = read(self.source)
        if self.is_same_swarm or change.now:  # its tasks may have moved since the archive was made
            since = read(self.here)
            return SlotHistory({**was.nodes, **since.nodes}, was.slots, {**was.history, **since.history})
        return was

    def _require_possible(self, changes: t.Sequence[ObjectChange]) -> None:
        restoring = [change.entry.name for change in changes if change.now and restored_point(change.now["Spec"])]
        if restoring:
            cause = f"restore_data has stopped {', '.join(restoring)} and has not finished, so the data may be half restored"
            raise Refused(self.attempted, cause, "Nothing was changed. Run restore_data again first")
        services = [found for found in self.wanted.values() if found.kind == "services"]
        relied_on = {key_of(found) for found in [*self.selection.present, *needed_by(services, self.known.values())]}
        problems = [
            f"network {network['Name']} exists, but the swarm never allocated it "
            + say.text("({})", say.command("docker network rm {}", network["Name"]))
            for network in self.live["networks"]
            if not network["Driver"] and ("networks", network["Name"]) in relied_on
        ]
        live: t.Mapping[str, t.Sequence[Json]] = self.live
        for name in self.rivals:
            live = with_created(live, "services", self._stopped_spec(name))
        for change in changes:
            problems += obstacles(change.entry.kind, change.body, live)
            live = with_created(live, change.entry.kind, change.body)
            is_plugin = "PluginSpec" in change.body.get("TaskTemplate", ())
            if is_plugin and not change.now and not self.engine.info().get("ExperimentalBuild"):
                problems.append(
                    f'service {change.entry.name} is a plugin service, which needs "experimental": true in daemon.json'
                )
        if problems:
            raise Refused(
                self.attempted, say.join("; ", problems), "Nothing was changed. Fix the conflict, or exclude the object"
            )
        problems = [
            f"service {change.entry.name}: " + problem for change in changes for problem in change.placement.problems
        ]
        if problems and not self.swarm.policy.allow_empty:
            index = self._before_removal() if any(map(self._lacks_data, changes)) else 0
            remedy = _DATA_REMEDY
            if self.params["at"] and not index:
                remedy += (
                    ". If the data was moved since, choose a later point, whose constraints allow its present node"
                )
            raise Refused(self.attempted, say.join("; ", problems), remedy, lacks_data=index)

    def _lacks_data(self, change: ObjectChange) -> bool:
        """Whether a service cannot be placed, and all nodes are known to lack one of its volumes."""
        volumes = (
            local_data(change.body, self.swarm.policy, values={"Task.Slot": "1"}) if change.placement.problems else ()
        )
        hosts = [self.swarm.hosts.get(node_id) for node_id in self.swarm.places]
        return any(all(host and host.holds(data) is False for host in hosts) for data in volumes)

    def _before_removal(self) -> int:
        """Return the last log index at which all removed services that return existed; 0 if there are none."""
        removals = [found.removed for found in self.wanted.values() if found.kind == "services" and found.removed]
        return min(removals, default=1) - 1

    # -- other services, and other images --------------------------------------------------------------------------

    def _period(self, past: PastObject) -> tuple[int, float]:
        """Return the range of log entries in which another writer of a service's data counts as a companion."""
        return past.changed, past.removed or math.inf

    def _last_known(self, past: PastObject) -> str:
        """Return the time from which on tasks are newer than this version of a service."""
        return past.time

    def _returning(self, past: PastObject, spec: Json) -> ReturningService:
        places = list(self.swarm.places.values())
        return ReturningService(spec, self.swarm.policy, self.source.versions, self._period(past), places)

    def _returning_specs(self, changes: t.Iterable[ObjectChange]) -> dict[str, Json]:
        """Return the specs that no other service may obstruct, by former ID."""
        services = [change for change in changes if change.entry.kind == "services" and not change.entry.resumed]
        return {change.former_id: change.body for change in services}

    @functools.cached_property
    def live_tasks(self) -> dict[str, list[Task]]:
        """The tasks of each live service, by its ID."""
        tasks: dict[str, list[Task]] = {id_of(service): [] for service in self.live["services"]}
        for task in self.engine.tasks():
            tasks.setdefault(task.service_id, []).append(task)
        return tasks

    def _find_rivals(self, changes: t.Sequence[ObjectChange]) -> None:
        """Find the live services that write to the data of a returning service, or have its ports."""
        for former_id, spec in self._returning_specs(changes).items():
            name = spec["Name"]
            service = self._returning(self.known[former_id], spec)
            self._refuse_standalone_writers(self.known[former_id], service)
            for other in self.live["services"]:
                if name_of(other) == name:
                    continue
                tasks = self.live_tasks[id_of(other)]
                for data in service.contested_data(other, tasks):
                    self._rival(name_of(other)).reasons.append(f"writes to {data} of service {name}")
                for number, protocol in sorted(service.contested_ports(other, tasks)):
                    rival = self._rival(name_of(other))
                    rival.reasons.append(f"has the published port {number}/{protocol} of service {name}")
                    rival.ports.append(f"{number}/{protocol}")
        for change in changes:
            if change.now and change.entry.name in self.rivals:
                self.rivals[change.entry.name].returns = change.replaces_tasks = True

    def _refuse_standalone_writers(self, past: PastObject, service: ReturningService) -> None:
        """Refuse to start a service on data to which a container writes that has not run beside it."""
        known = self._last_known(past)
        for host in self.swarm.hosts.values():
            for mount in host.standalone_mounts:
                if known and mount.started < moment(known):
                    continue
                for found in service.data_under(mount, host.node_id):
                    if self._works_on(past, service, found, host.node_id):
                        continue
                    node = say.node(host.hostname)
                    cause = say.text(
                        "container {} on {} writes to {} of service {}", mount.container, node, found.data, past.name
                    )
                    stop = say.ad_hoc(node, say.command("docker stop {}", mount.container))
                    remedy = say.text("Nothing was changed. Stop the container, and then run again: {}", stop)
                    raise Refused(self.attempted, cause, remedy)

    def _works_on(self, past: PastObject, service: ReturningService, written: WrittenData, node_id: str) -> bool:
        """Whether the live service already works on some data, as a node sees it."""
        now = self.by_name.get(key_of(past))
        if not now or self._activity(now) is not Activity.RUNNING:
            return False
        is_there = any(task.node_id == node_id and is_active(task) for task in self.live_tasks[id_of(now)])
        return (is_there or written.is_shared) and written in service.common_data(past.name, mounts_of(now["Spec"]))

    def _rival(self, name: str) -> Rival:
        return self.rivals.setdefault(name, Rival(name))

    def _stopped_spec(self, name: str) -> Json:
        ports = [port.split("/") for port in self.rivals[name].ports] if name in self.rivals else []
        return stopped(self.by_name["services", name]["Spec"], [(int(number), protocol) for number, protocol in ports])

    def _stop(self, names: t.Iterable[str]) -> None:
        specs = {id_of(self.by_name["services", name]): self._stopped_spec(name) for name in names}
        if specs:
            stop_services(self.engine, specs, self.params["wait_timeout"])

    def _newer_data(self, past: PastObject, spec: Json) -> t.Iterator[NewerData]:
        """Yield the data on which a service would run with its former image, after another image has."""
        service = self._returning(past, spec)
        image = image_of(spec)
        now = self.by_name.get(key_of(past))
        activity = self._activity(now) if now else Activity.STOPPED
        in_use = set()
        if now and activity is not Activity.STOPPED and is_same_image(image_of(now["Spec"]), image):
            in_use = {found.data for found in service.common_data(past.name, mounts_of(now["Spec"]))}
        known = self._last_known(past)
        for data, task in service.later_use(self.here.tasks, moment(known) if known else 0).items():
            if data not in in_use and data.source not in self.params["restored"]:
                since = moment_text(task.created // 10**9 - 1)
                yield NewerData(past.name, data.kind, data.source, task.image, image, since)

    def _activity(self, service: Json) -> Activity:
        return activity_of(service["Spec"], self.live_tasks[id_of(service)])

    def _add_findings(self, selected: SelectionPart, changes: t.Sequence[ObjectChange]) -> None:
        """Add what needs the user's consent, and what this run leaves undone."""
        for change in changes:
            if change.entry.kind == "services" and not change.entry.resumed:
                selected.newer_data += self._newer_data(self.known[change.former_id], change.body)
        selected.still_missing = still_missing(self.words, list(self.known.values()), self.selection.left_out)
        updated = {change.entry.name for change in changes if change.now}
        requested = {key_of(found) for found in [*self.selection.present, *self.wanted.values()]}
        current = {id_of(found) for found in self.by_name.values()}
        gone = [found for found in self.known.values() if key_of(found) in requested and found.id not in current]
        for service in self.live["services"]:
            text = json.dumps(service["Spec"]["TaskTemplate"])
            if name_of(service) not in updated and any(found.kind != "services" and found.id in text for found in gone):
                selected.detached.append(name_of(service))

    def _require_consent(self, selected: SelectionPart) -> None:
        unnamed = [
            rival for rival in selected.in_the_way if not rival.returns and rival.name not in self.params["stop"]
        ]
        if unnamed:
            cause = "; ".join(f"service {rival.name} {', and '.join(rival.reasons)}" for rival in unnamed)
            remedy = say.text("Nothing was changed. To stop such a service, list it in {}", say.option("stop"))
            raise Refused(self.attempted, cause, remedy)
        if selected.newer_data and not self.params["allow_older_image"]:
            cause = "; ".join(f"{found.image} has run on {found.kind} {found.source}" for found in selected.newer_data)
            switch = say.switch("allow_older_image", " to true")
            raise Refused(self.attempted, cause, say.text("To run the former image on that data, {}", switch))

    def _leave_out_restoring(self) -> None:
        """Mark as left out each requested service that stays stopped until restore_data has finished."""
        for key in map(key_of, self.selection.present):
            if key[0] == "services" and restored_point(self.by_name[key]["Spec"]):
                self.selection.left_out[key] = "restoring"

    def _predecessors(self, *kinds: str) -> dict[tuple[str, str], PastObject]:
        """Return the last removed or archived version of each requested object of these kinds that exists."""
        present = {key_of(found) for found in self.selection.present if found.kind in kinds}
        ordered = sorted(self.known.values(), key=lambda found: (not found.removed, found.removed))
        return {
            key_of(found): found for found in ordered if key_of(found) in present and (found.removed or self.archived)
        }

    def _lacking_tasks(self) -> list[str]:
        """Name the requested services that exist again but lack running tasks, as after a run that could not start them."""
        names = []
        for key, former in sorted(self._predecessors("services").items()):
            status = self.by_name[key]["ServiceStatus"]
            was_idle = self.activities.get(former.id, Activity.RUNNING).is_idle
            is_excused = was_idle or self._was_failing(former.id, former.name)
            if status["RunningTasks"] < status["DesiredTasks"] and not is_excused:
                names.append(former.name)
        return names + self._sick_services()

    def _sick_services(self) -> list[str]:
        """Name the requested services that were never removed and do not work, if they are named or nothing else is to do."""
        names = []
        returned = self._predecessors("services")
        for key in sorted(key for key in map(key_of, self.selection.present) if key[0] == "services"):
            is_goal = f"service/{key[1]}" in self.words or not self.wanted
            if is_goal and key not in returned and self._is_sick(self.by_name[key]):
                names.append(key[1])
        return names

    def _is_sick(self, service: Json) -> bool:
        activity = self._activity(service)
        status = service["ServiceStatus"]
        lacks_tasks = status["RunningTasks"] < status["DesiredTasks"] and not activity.is_idle
        return lacks_tasks or activity is Activity.FAILING

    def _replaced(self) -> list[SwarmObject]:
        """Return the secrets and configs that were asked for, and exist with another value than the last former one."""
        former = self._predecessors("secrets", "configs")
        return [
            SwarmObject(kind, name) for (kind, name), found in sorted(former.items()) if self._has_other_value(found)
        ]

    def _unchanged(self, changes: t.Sequence[ObjectChange]) -> list[ObjectOutcome]:
        """Return the existing objects to report beside the changes."""
        return []

    def _prepare(self) -> bool:
        """Apply the settings that the objects depend on. Returns whether that changes anything."""
        return False

    def _require_running(self, changes: t.Iterable[ObjectChange]) -> None:
        stuck = [
            f"service {change.entry.name}: {change.entry.cannot_run}"
            for change in changes
            if change.is_stuck and not change.entry.was_failing
        ]
        if stuck:
            raise UpdateFailed("start all services", "; ".join(stuck), "Everything else was done")
