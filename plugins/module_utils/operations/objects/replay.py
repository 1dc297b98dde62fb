# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recreate another swarm's objects, node settings and swarm settings from its archive.

Neither the addresses nor the keys of the former nodes are needed. The former swarm may keep running.
"""

from __future__ import annotations

import functools
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Node, replicas_of
from ...engine.services.activity import Activity
from ...engine.services.creation import differences, name_of, with_ids
from ...errors import Refused
from ...module import Host
from ...parsing.object_names import parse_object_names
from ...raft.past import PastObject
from ...results.bring_back import ObjectOutcome, ReplayedNode, SelectionPart, SettingsPart
from ...workloads.node_map import NodeMap
from ...workloads.node_rules import changed_spec
from ...workloads.node_settings import NodeSettings, is_passed_on, merged_settings
from ...workloads.overrides.registry import original_spec
from ...workloads.overrides.unstarted_label import UNSTARTED, is_unstarted, with_unstarted
from ...workloads.task_placement import TaskPlacement
from ..workloads.placer import resumed
from .bring_back import BringBack
from .recreate import ObjectChange, differences_from
from .selection import ObjectSelection, choose_all, is_selected, key_of, resolve_selectors

#: The fields of a swarm's spec that can be changed, by section. An empty tuple means all fields.
_SETTINGS: dict[str, tuple[str, ...]] = {
    "Orchestration": (),
    "Dispatcher": (),
    "TaskDefaults": (),
    "Raft": ("SnapshotInterval", "KeepOldSnapshots", "LogEntriesForSlowFollowers"),
    "CAConfig": ("NodeCertExpiry",),
}

# -- decisions -----------------------------------------------------------------------------------------------------


def node_settings(then: Json, now: Json) -> Json:
    """Return the labels and availability that a node inherits from a former one. It keeps its other labels."""
    labels = {name: text for name, text in (then.get("Labels") or {}).items() if is_passed_on(name)}
    changed = changed_spec(now, availability=then["Availability"], labels=labels)
    return {name: changed[name] for name in ("Labels", "Availability")}


def former_specs(former: t.Iterable[Json], successors: NodeMap) -> dict[str, Json]:
    """Merge the labels and availability that each node inherits from former nodes, by node ID. Raises Refused if their labels conflict.

    Of several with one host name, the newest that was not down counts.
    """
    present: dict[str, Node] = {}
    predecessors: dict[str, dict[str, NodeSettings]] = {}
    for then in sorted(former, key=lambda node: (node["Status"]["State"] != "down", node["CreatedAt"])):
        successor = successors.of(then["ID"])
        if successor:
            spec = resumed(then["Spec"])
            settings = NodeSettings(spec.get("Labels") or {}, spec["Availability"])
            present[successor.id] = successor
            predecessors.setdefault(successor.id, {})[successors.hostname_of(then["ID"])] = settings
    specs = {}
    for node_id, node in present.items():
        remedy = "Choose each value with: " + say.command("docker node update --label-add LABEL=VALUE {}", node_id)
        merged = merged_settings(predecessors[node_id], node.labels, host=node.name, remedy=remedy)
        specs[node_id] = {"Labels": merged.labels, "Availability": merged.availability}
    return specs


def swarm_settings(then: Json, now: Json) -> Json:
    """Return the sections of the swarm's spec, with the former swarm's values where they can be changed."""
    wanted = {}
    for section, fields in _SETTINGS.items():
        former_section = then.get(section) or {}
        wanted[section] = {
            **(now.get(section) or {}),
            **{name: former_section[name] for name in fields or former_section if name in former_section},
        }
    return wanted


def settings_left_out(then: Json, now: Json) -> list[str]:
    """Return the fields in which two swarms differ that are fixed by docker swarm init, or that involve keys."""

    def fixed(swarm: Json) -> Json:
        spec = swarm["Spec"]
        return {
            "DefaultAddrPool": swarm.get("DefaultAddrPool") or ["10.0.0.0/8"],
            "SubnetSize": swarm.get("SubnetSize") or 24,
            "DataPathPort": swarm.get("DataPathPort") or 4789,
            "AutoLockManagers": (spec.get("EncryptionConfig") or {}).get("AutoLockManagers"),
            "ExternalCAs": [
                authority.get("URL") for authority in (spec.get("CAConfig") or {}).get("ExternalCAs") or ()
            ],
        }

    return list(differences(fixed(then), fixed(now)))


# -- the work ------------------------------------------------------------------------------------------------------


class Replay(BringBack):
    """Recreates the objects and settings of an archive in this manager's swarm."""

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self.attempted = f"replay the archive {self.archive_name}"
        self.excluded = parse_object_names(self.params["but"])

    def _require_source(self, cluster_id: str) -> None:
        """Accept the archive of any swarm."""

    def _expects_data(self) -> bool:
        return False

    def _find_rivals(self, changes: t.Sequence[ObjectChange]) -> None:
        """Stop no service: the log of another swarm does not show which of them may share data."""

    def _add_findings(self, selected: SelectionPart, changes: t.Sequence[ObjectChange]) -> None:
        """Add nothing: no service is reverted."""

    def _select(self) -> ObjectSelection:
        current = [found for found in self.known.values() if not found.removed]
        excluded = resolve_selectors(self.excluded, current)
        selection = choose_all(self.words, excluded, current, self.by_name)
        for words, purpose in ((self.words, "replayed"), (excluded, "left out")):
            for word in words:
                if not any(is_selected([word], found) for found in current):
                    self.host.warn(f"{word} is to be {purpose}, but nothing of that name is in the archive.")
        return selection

    def _read(self) -> None:
        super()._read()
        self._require_exclusions()
        for name in map(name_of, self.then["cluster_volumes"]):
            if name not in self.cluster_volumes:
                self.selection.left_out["volumes", name] = "cluster_volume"
        for name in settings_left_out(self.then["swarm"][0], self.live["swarm"][0]):
            self.selection.left_out["settings", name] = "setting"
        for name in sorted(self.params["nodes"].keys() - set(self.source.hostnames.values())):
            self.host.warn(f"The node {name} is to be renamed, but the archive has no node of that name.")

    def _require_exclusions(self) -> None:
        """Refuse to create a secret, config or network that is excluded by its own name."""
        current = [found for found in self.known.values() if not found.removed]
        excluded = resolve_selectors(self.excluded, current)
        named = [word for word in excluded if word.startswith(("secret/", "config/", "network/"))]
        for found in self.wanted.values():
            if is_selected(named, found):
                cause = f"{found.kind[:-1]} {found.name} is to be left out, but a service needs it"
                raise Refused(self.attempted, cause, "Create one of that name first, or leave out its services too")

    def _to_update(self) -> list[PastObject]:
        """Return the services that an earlier run has created without tasks, if they start now."""
        services = [found for found in self.selection.present if found.kind == "services"]
        unstarted = [found for found in services if is_unstarted(self.by_name[key_of(found)]["Spec"])]
        return unstarted if self.params["start"] else []

    def _plan_update(self, change: ObjectChange, past: PastObject) -> None:
        change.registry_login = ""  # it was created with that one, and may have been given a newer one
        super()._plan_update(change, past)
        change.entry.released = True
        change.entry.created = None
        if change.entry.differences:
            as_created = with_unstarted(with_ids(change.body, self.ids))
            edited = differences(as_created, original_spec(change.now["Spec"], keep=[UNSTARTED]))
            change.entry.substitutions += [f"the archive's {path} instead of the current value" for path in edited]

    def _plan_tasks(self, change: ObjectChange) -> None:
        """Plan the tasks of a service. One that cannot run gets none, so that a later run can still adapt and place it.

        One that had never started is created as it was, and waits for a node as it did.
        """
        super()._plan_tasks(change)
        if change.entry.was_failing and self.activities[change.former_id] is Activity.NEVER_STARTED:
            change.is_stuck = False
        if change.entry.resumed or (self.params["start"] and not change.is_stuck):
            return
        change.body = with_unstarted(change.body)
        change.placement = TaskPlacement()
        change.entry.held = True
        change.entry.released = False
        change.entry.differences = []
        change.is_stuck = change.is_stuck and self.params["start"]

    def _unchanged(self, changes: t.Sequence[ObjectChange]) -> list[ObjectOutcome]:
        """Compare the objects that exist already with the archive, and return an entry with the differences of each."""
        changed = {(change.entry.kind, change.entry.name) for change in changes}
        entries = []
        for past in sorted(self.selection.present, key=key_of):
            if key_of(past) in changed or key_of(past) in self.selection.left_out:
                continue
            entry = ObjectOutcome(past.kind, past.name, exists=True)
            now = self.by_name[key_of(past)]
            wanted = with_ids(self._former_body(past)[0], self.ids)
            if past.kind == "services":
                entry.was_failing = self._was_failing(past.id, past.name)
                entry.held = is_unstarted(now["Spec"])
                entry.cannot_run = self._why_not_runnable(wanted if entry.held else now["Spec"])
                now = {"Spec": original_spec(now["Spec"], keep=[UNSTARTED])}
                if entry.held:
                    wanted = with_unstarted(wanted)
            entry.differences = differences_from(past.kind, wanted, now)
            if self._has_other_value(past):
                entry.differences.append("RegistryLogin" if past.kind == "services" else "Data")
            entries.append(entry)
        return entries

    @functools.cached_property
    def _former_specs(self) -> dict[str, Json]:
        """The settings to give each node. Once services run, a node keeps those that it has: a change could move tasks."""
        specs = former_specs(self.then["nodes"], self.successors)
        if not any(replicas_of(service["Spec"]) for service in self.live["services"]):
            return specs
        for node in super()._nodes():
            if then := specs.get(node["ID"]):
                now = node["Spec"]
                specs[node["ID"]] = {**now, "Labels": {**then["Labels"], **(now.get("Labels") or {})}}
                kept = ", ".join(differences(node_settings(then, now), node_settings(specs[node["ID"]], now)))
                if kept:
                    self.host.warn(
                        f"The node {node['Description']['Hostname']} keeps its own {kept}, because services run."
                    )
        return specs

    def _nodes(self) -> list[Json]:
        nodes = super()._nodes()
        for node in nodes:
            if node["ID"] in self._former_specs:
                node["Spec"] = {**node["Spec"], **node_settings(self._former_specs[node["ID"]], node["Spec"])}
        return nodes

    def _prepare(self) -> bool:
        """Give the nodes and the swarm their settings: services may need the labels of nodes."""
        replayed: list[ReplayedNode] = []
        for now, node in zip(super()._nodes(), self._nodes()):
            changes = list(differences(node["Spec"], now["Spec"]))
            if changes and not self.host.check:
                self._set_node(node["ID"])
            if node["ID"] in self._former_specs:
                replayed.append(ReplayedNode(node["Description"]["Hostname"], exists=True, changes=changes))
        for then in self.then["nodes"]:
            if self.successors.of(then["ID"]) is None:
                former_hostname = self.successors.hostname_of(then["ID"])
                replayed.append(
                    ReplayedNode(self.params["nodes"].get(former_hostname, former_hostname), exists=False, changes=[])
                )
        spec = self.live["swarm"][0]["Spec"]
        settings = swarm_settings(self.then["swarm"][0]["Spec"], spec)
        changed = list(differences(settings, {name: spec.get(name) for name in settings}))
        if changed and not self.host.check:
            self.engine.update_swarm(lambda spec: {**spec, **settings}, attempted="change the settings of the swarm")
        self.host.report(SettingsPart(nodes=sorted(replayed, key=lambda entry: entry.name), settings=changed))
        return bool(changed) or any(entry.changes for entry in replayed)

    def _set_node(self, node_id: str) -> None:
        then = self._former_specs[node_id]
        self.engine.update_node(
            node_id, lambda spec: {**spec, **node_settings(then, spec)}, attempted=f"change node {node_id}"
        )
