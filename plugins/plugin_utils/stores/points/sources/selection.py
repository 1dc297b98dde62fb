# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which data of a swarm is backed up. Pure."""

import collections
import dataclasses
import functools
import json
import typing as t

from .....module_utils import say
from .....module_utils.data.volumes.locations import ANONYMOUS
from .....module_utils.encoding import Json
from .....module_utils.engine.services.activity import Activity
from .....module_utils.engine.services.storage import BACKUP, LocalData, is_named
from .....module_utils.workloads.move_record import FINISH_MOVE, is_being_moved
from .....module_utils.workloads.overrides.restoring_label import RESTORING
from ....framework.planning.options.swarm import SwarmOptions
from ..point.contents import digest_of
from ..point.manifest import Use
from .exclusion import Exclusion
from .groups import BackupGroup, NodeGroups
from .hidden_volumes import HiddenVolume, find_hidden_volumes
from .network_storage import readers
from .read_only import NAME_IT, ReadOnlyMounts
from .services import Service
from .settings import Selector, ServiceSettings
from .swarm_data import PRIVATE, DataItem, SwarmData

_DELETED = "its directory was deleted"
_EXPENDABLE = "read-only, or declared as shared or not needed"


class DataSelection:
    """The data of one swarm that labels and inventory select.

    Attributes:
        digest: The same for runs that select with the same variables.
        settings: By service name.
        excludes: The patterns of the paths that each copy leaves out, by the key of its item.
        notes: Where the backup deviates from the settings.
        failures: What is selected and cannot be backed up.
        doubtful_nodes: The IDs of the silent nodes that may have selected data which no task uses. The ledger decides.
    """

    def __init__(self, swarm: SwarmData, site: SwarmOptions) -> None:
        self.swarm = swarm
        self._site = site
        self.selectors = Selector.parse(site.swarm_data_select, "swarm_data_select")
        variables = (
            sorted(site.swarm_data_select),
            site.swarm_data_bind_mounts,
            sorted(map(str, site.swarm_data_services)),
        )
        self.digest = digest_of([json.dumps(variables)])
        self.settings: dict[str, ServiceSettings] = {}
        for name, service in swarm.services.items():
            label = service.spec["Labels"].get(BACKUP)
            self.settings[name] = ServiceSettings.of(name, label, service.facts.settings, site.swarm_data_services)
        self.notes = [
            settings.note
            for name, settings in self.settings.items()
            if settings.note and self.is_service_selected(name)
        ]
        self.notes += [
            _deleted_note(item) for item in swarm.items if item.is_deleted and self._why_unwanted(item) == _DELETED
        ]
        self.notes += [
            f"Service {name} has no volume or bind mount, so its commands before and after a backup do not run"
            for name, settings in self.settings.items()
            if settings.has_hooks and not swarm.services[name].mounts
        ]
        self.doubtful_nodes: list[str] = []
        self.failures = [
            *self._service_problems(),
            *self._unseen_nodes(),
            *self._private_data(),
            *self._failed_searches(),
        ]
        self.excludes: dict[tuple[str, LocalData], list[str]] = {}
        self.groups = self._groups()

    def is_service_selected(self, name: str) -> bool:
        """Whether all volumes of a service are selected."""
        by_label = self.settings[name].is_selected
        if by_label is not None:
            return by_label
        names = self.swarm.services[name].names
        return name in self._site.swarm_data_services or any(
            selector.selects_service(names) for selector in self.selectors
        )

    def is_named(self, item: DataItem) -> bool:
        """Whether the user has named this very volume or path."""
        by_label = any(self._matching_patterns(item, use) for use in item.uses)
        return by_label or any(selector.names_data(item.data) for selector in self.selectors)

    def _matching_patterns(self, item: DataItem, use: Use) -> list[str]:
        """Return the words of a service's label that name a mount: by volume, as the stack file calls it, or by path."""
        names = self._names_in_label(item, use)
        return [word for word in self.settings[use.service].patterns if any(is_named(name, [word]) for name in names)]

    def _names_in_label(self, item: DataItem, use: Use) -> tuple[str, ...]:
        prefix = f"{self.swarm.services[use.service].facts.stack}_"
        return item.data.source, item.data.source.removeprefix(prefix), use.template

    def _is_named_exactly(self, item: DataItem) -> bool:
        """Whether a selector names an item literally.

        Network storage may be huge, so no wildcard and no directory above it selects it.
        """
        by_label = any(
            word.rstrip("/") in self._names_in_label(item, use)
            for use in item.uses
            for word in self.settings[use.service].patterns
        )
        return by_label or any(selector.text.removeprefix("volume/") == item.data.source for selector in self.selectors)

    @functools.cached_property
    def _readers(self) -> dict[LocalData, list[DataItem]]:
        return readers(item for item in self.swarm.items if item.remote and self._is_named_exactly(item))

    def _read_elsewhere(self, item: DataItem) -> list[DataItem]:
        """Return the items of other nodes that are backed up in place of this one."""
        chosen = self._readers.get(item.data, [])
        may_be_shared = item.is_network or item.node.id not in self.swarm.facts
        return chosen if may_be_shared and item not in chosen else []

    def _is_in_scope(self, item: DataItem) -> bool:
        """Whether a volume or path is selected indirectly, by its service or by `all`."""
        owners = {use.service for use in item.uses} or {name.partition(".")[0] for name in item.containers}
        services = [name for name in owners if name in self.settings]
        if item.uses or (item.obstacle == ANONYMOUS and services):
            return any(map(self.is_service_selected, services))
        is_garbage = item.obstacle == ANONYMOUS and not item.containers
        return not is_garbage and any(selector.is_all for selector in self.selectors)

    def why_skipped(self, item: DataItem) -> str:
        """Return why an item is not backed up, followed by the remedy if there is one; empty if it is backed up."""
        return say.join(". ", filter(None, self.skip_reason(item)))

    def skip_reason(self, item: DataItem) -> tuple[str, str]:
        """Return the reason and the remedy of why_skipped() separately."""
        if self._is_read_by_selected(item):
            return self._read_only.skip_reason(item)
        reason = self._why_unwanted(item)
        if reason and item.remote and not self._read_elsewhere(item):
            return reason, "Give its exact name in swarm_data_select, beside the default entry all, to back it up"
        return reason, NAME_IT if reason == _EXPENDABLE else ""

    @functools.cached_property
    def _read_only(self) -> ReadOnlyMounts:
        return ReadOnlyMounts(self.swarm, self.wanted)

    def _is_read_by_selected(self, item: DataItem) -> bool:
        return self._site.swarm_data_bind_mounts and any(map(self.is_service_selected, self._read_only.readers(item)))

    def is_optional(self, item: DataItem) -> bool:
        """Whether an item is a small read-only bind mount, which is stored if possible. It is not among the wanted."""
        return self._is_read_by_selected(item) and not any(self._read_only.skip_reason(item))

    @functools.cached_property
    def optional(self) -> list[DataItem]:
        return list(filter(self.is_optional, (*self.swarm.items, *self.swarm.system_files)))

    def _why_unwanted(self, item: DataItem) -> str:
        if others := self._read_elsewhere(item):
            return "network storage that is backed up from " + say.nodes(other.node.hostname for other in others)
        return self._why_unselected(item)

    def _why_unselected(self, item: DataItem) -> str:
        if item.is_network and self._is_named_exactly(item):
            return ""
        if item.obstacle:
            return item.obstacle
        if self.is_named(item):
            return ""
        if item.is_expendable:
            return _EXPENDABLE
        if not self._is_in_scope(item):
            return "not selected"
        if item.is_deleted and not item.uses and not item.containers:
            return _DELETED
        if item.data.kind != "volume" and not self._site.swarm_data_bind_mounts:
            return "swarm_data_bind_mounts is false"
        return ""

    def selects_mount(self, service: Service, mount: Json, data: LocalData | None = None) -> bool:
        """Whether the data of a mount would be backed up if a node had it. `data` is its name there, if that is known."""
        node = self.swarm.any_node
        assumed = self.swarm.assumed_item(node, service.data_of(mount, node, 1), mount)
        is_system = mount["Type"] == "bind" and self.swarm.is_system_path(mount["Source"])
        return not is_system and not self._why_unselected(dataclasses.replace(assumed, data=data or assumed.data))

    @property
    def has_selected_mounts(self) -> bool:
        return any(
            self.selects_mount(service, mount) for service in self.swarm.services.values() for mount in service.mounts
        )

    @functools.cached_property
    def wanted(self) -> list[DataItem]:
        return [item for item in self.swarm.items if not self._why_unwanted(item)]

    @functools.cached_property
    def hidden_volumes(self) -> list[HiddenVolume]:
        """The anonymous volumes with data that a user would expect in the backup."""
        items = {item.key: item for item in self.wanted}
        copied = []
        for node_id, groups in self.groups.items():
            for group in groups:
                if group.method != "dump":
                    copied += [items[node_id, data] for data in group.data]
        dumped = {name for name, settings in self.settings.items() if settings.method == "dump"}
        return list(find_hidden_volumes(self.swarm, copied, self.excludes, dumped))

    def _unlocated_mounts(self) -> t.Iterator[tuple[Service, Json]]:
        """Yield the selected mounts of services that have not run, for which no node has reported data."""
        located = {(use.service, use.template) for item in self.swarm.items for use in item.uses}
        for service in self.swarm.services.values():
            if service.has_run:
                continue
            for mount in service.mounts:
                if (service.name, mount["Source"]) not in located and self.selects_mount(service, mount):
                    yield service, mount

    @property
    def searches(self) -> dict[str, list[str]]:
        """The selected paths that each host must look for, because no task or earlier backup shows where they are."""
        paths: dict[str, set[str]] = collections.defaultdict(set)
        for node_id in self.swarm.facts if self.swarm.host_paths else ():
            paths[self.swarm.hosts[node_id]].update(self.swarm.host_paths)
        for service, mount in self._unlocated_mounts():
            for node in self.swarm.eligible_nodes(service) if mount["Type"] == "bind" else ():
                path = service.data_of(mount, node, None).source
                if node.id in self.swarm.facts and "{{" not in path:
                    paths[self.swarm.hosts[node.id]].add(path)
        return {host: sorted(own) for host, own in paths.items()}

    @property
    def skipped(self) -> list[str]:
        """A line for each item that a user might expect in the backup, with the reason why it is left out."""
        lines = []
        for item in self.swarm.items:
            if any(item.remote in ("", other.remote) for other in self._read_elsewhere(item)):
                continue
            reason = self.why_skipped(item)
            is_in_use = any(use.slots for use in item.uses) and not item.is_expendable
            if reason and (is_in_use or self._is_in_scope(item) or self.is_named(item)):
                users = sorted({use.service for use in item.uses}) or item.containers
                lines.append(say.text(t"{item}{' (' + ', '.join(users) + ')' if users else ''}: {reason}"))
        for service, mount in self._unlocated_mounts():
            if service.facts.activity is Activity.NEVER_STARTED:
                data = service.data_of(mount, self.swarm.any_node, None)
                lines.append(f"{data} ({service.name}): no node has it, and the service has not started")
        return lines

    def _private_data(self) -> t.Iterator[str]:
        """Report explicitly selected data that is skipped because it contains private files.

        It may contain other files too.
        """
        for item in self.swarm.items:
            if item.obstacle == PRIVATE and self.is_named(item):
                yield say.text(
                    t"Could not back up {item}: {PRIVATE}. Select only other paths, or move swarm_backup_directory."
                )

    def _failed_searches(self) -> t.Iterator[str]:
        paths = ", ".join(self.swarm.host_paths)
        for node_id in self.swarm.facts if paths and self.swarm.has_searched else ():
            if node_id not in self.swarm.searched:
                node = say.node(self.swarm.nodes[node_id].hostname)
                yield say.text(t"Could not look for {paths} on {node}. Check that host, and run again.")

    def matches(self, selector: Selector) -> bool:
        """Whether an entry of swarm_data_select names anything in this swarm."""
        is_service = any(selector.selects_service(service.names) for service in self.swarm.services.values())
        return selector.is_all or is_service or any(selector.names_data(item.data) for item in self.swarm.items)

    def _service_problems(self) -> t.Iterator[str]:
        owners = {use.service for item in self.wanted for use in item.uses}
        matched = collections.defaultdict(set)
        for item in self.swarm.items:
            for use in item.uses:
                matched[use.service].update(self._matching_patterns(item, use))
        for name, settings in self.settings.items():
            service = self.swarm.services[name]
            if settings.problem and (name in owners or self.is_service_selected(name)):
                yield settings.problem
            if name not in owners and self._lacks_its_database(service):
                yield say.text(
                    t"Service {name} has a dump or a recipe, but none of its mounts is backed up. Keep its database on "
                    t"a named local volume, or name its bind mount in the label {say.literal(BACKUP)}."
                )
            if name in owners and is_being_moved(service.spec):
                yield say.text(t"The data of service {name} is being moved. {FINISH_MOVE}.")
            elif name in owners and RESTORING in service.spec["Labels"]:
                yield f"The data of service {name} may be half restored. Run quorate.swarm.restore_data again."
            unmatched = [word for word in settings.patterns if word not in matched[name]]
            if unmatched and service.has_run:
                yield f"The label {BACKUP} of service {name} names {', '.join(unmatched)}, which it does not mount."

    def _lacks_its_database(self, service: Service) -> bool:
        settings = self.settings[service.name]
        has_database = self.is_service_selected(service.name) and (settings.recipe or settings.method == "dump")
        return bool(has_database) and not any(self.selects_mount(service, mount) for mount in service.mounts)

    def _unseen_nodes(self) -> t.Iterator[str]:
        """Report the unreachable nodes that had tasks with selected data, or may have selected data that no task uses."""
        is_open_ended = any(map(self._may_name_any_volume, self.selectors)) or self._selects_unplaced_service()
        wanted = _by_node(self.wanted)
        for node_id, node in self.swarm.nodes.items():
            if node_id in self.swarm.facts:
                continue
            own = ", ".join(str(item.data) for item in wanted[node_id])
            is_present = node_id in self.swarm.hosts or node.state == "ready"
            name = say.node(node.hostname)
            why = self.swarm.why_unseen(node_id)
            if own:
                yield say.text(t"Could not back up {own} of node {name}: {why}.")
            elif is_open_ended and is_present:
                self.doubtful_nodes.append(node_id)
            elif is_present:
                self.notes.append(say.text(t"{name} runs no selected service, and was left out: {why}"))

    def _selects_unplaced_service(self) -> bool:
        """Whether a selected service with mounts has no task, or one without a node, so that its data may be anywhere."""
        for name, service in self.swarm.services.items():
            replicas = service.facts.replicas
            if replicas and all(replica.node_id for replica in replicas):
                continue
            if (self.is_service_selected(name) or self.settings[name].patterns) and service.mounts:
                return True
        return False

    def _may_name_any_volume(self, selector: Selector) -> bool:
        if selector.is_all or selector.name is None:
            return selector.is_all
        is_service = any(selector.selects_service(service.names) for service in self.swarm.services.values())
        return selector.name.kind == "volume" or not (selector.name.kind or is_service)

    def _groups(self) -> dict[str, list[BackupGroup]]:
        items = _by_node(self.swarm.items)
        wanted = _by_node(self.wanted)
        groups = {}
        exclusion = Exclusion(self.swarm, self.settings, self._site.swarm_data_exclude)
        for node_id in self.swarm.facts:
            if wanted[node_id]:
                found = NodeGroups(self.swarm, self.settings, items[node_id], wanted[node_id], exclusion)
                groups[node_id] = found.groups
                self.notes += found.notes
                self.failures += found.failures
                self.excludes.update(found.excludes)
        self.notes += exclusion.notes
        self.failures += exclusion.failures
        # A bad pattern that only concerns optional copies must not fail the backup.
        known = len(exclusion.failures)
        self.excludes.update((item.key, exclusion.patterns(item, [item], ())) for item in self.optional)
        self.notes += exclusion.failures[known:]
        return groups


def _deleted_note(item: DataItem) -> str:
    return say.text(
        t"The {item} was left out: {_DELETED}, and no service mounts it. If you no longer need it, remove it "
        t"there: {say.command(t'docker volume rm {item.data.source}')}"
    )


def _by_node(items: t.Iterable[DataItem]) -> dict[str, list[DataItem]]:
    found = collections.defaultdict(list)
    for item in items:
        found[item.node.id].append(item)
    return found
