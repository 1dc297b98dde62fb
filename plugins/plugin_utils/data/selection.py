# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which data of a swarm is backed up, and how. Pure."""

from __future__ import annotations

import dataclasses
import functools
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.restoring_label import RESTORING
from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import (
    BACKUP,
    LocalData,
    is_named,
    local_data,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.holdings import ANONYMOUS, Holding, SwarmData
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Use
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.settings import (
    Selector,
    ServiceSettings,
    overrides_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.options.swarm import SwarmOptions


@dataclasses.dataclass
class Group:
    """Data of one node that is copied at one moment, as swarm_data_backup takes it."""

    method: str
    data: list[LocalData]
    task: str = ""
    dump: str = ""


class Selection:
    """The data of one swarm that labels and inventory select.

    Attributes:
        settings: By service name.
        notes: Where the backup deviates from the settings.
        failures: What is selected and cannot be backed up.
    """

    def __init__(self, swarm: SwarmData, site: SwarmOptions) -> None:
        self.swarm, self._site = swarm, site
        self.selectors = Selector.parse(site.swarm_data_select, "swarm_data_select")
        self.settings = {
            name: ServiceSettings.of(
                name,
                service.spec["Labels"].get(BACKUP),
                {**service.facts.settings, **overrides_of(site.swarm_data_services, name)},
            )
            for name, service in swarm.services.items()
        }
        self.notes: list[str] = []
        self.failures = [*self._service_problems(), *self._unseen_nodes()]
        self.groups = {node_id: groups for node_id in swarm.facts if (groups := self._groups_on(node_id))}

    # -- what ----------------------------------------------------------------------------------------------------

    def is_service_selected(self, name: str) -> bool:
        """Whether all volumes of a service are selected."""
        by_label = self.settings[name].is_selected
        if by_label is not None:
            return by_label
        names = self.swarm.services[name].names
        return name in self._site.swarm_data_services or any(each.selects_service(names) for each in self.selectors)

    def _is_named(self, holding: Holding) -> bool:
        """Whether the user has named this very volume or path."""
        by_label = any(self._matching_patterns(holding, use) for use in holding.uses)
        return by_label or any(each.names_data(holding.data) for each in self.selectors)

    def _matching_patterns(self, holding: Holding, use: Use) -> list[str]:
        """The words of a service's label that name a mount: by volume, as the stack file calls it, or by path."""
        prefix = f"{self.swarm.services[use.service].facts.stack}_"
        names = (holding.data.source, holding.data.source.removeprefix(prefix), use.template)
        return [word for word in self.settings[use.service].patterns if any(is_named(each, [word]) for each in names)]

    def _is_in_scope(self, holding: Holding) -> bool:
        """Whether it belongs to something that is selected as a whole."""
        owners = {use.service for use in holding.uses} or {name.partition(".")[0] for name in holding.containers}
        if holding.uses or (holding.obstacle == ANONYMOUS and owners & self.settings.keys()):
            return any(map(self.is_service_selected, owners & self.settings.keys()))
        is_garbage = holding.obstacle == ANONYMOUS and not holding.containers
        return not is_garbage and any(each.is_all for each in self.selectors)

    def why_skipped(self, holding: Holding) -> str:
        """Why a holding is not backed up; empty if it is."""
        if holding.obstacle:
            return holding.obstacle
        if self._is_named(holding):
            return ""
        if holding.is_expendable:
            return "disposable, shared or read-only"
        if not self._is_in_scope(holding):
            return "not selected"
        if holding.data.kind != "volume" and not self._site.swarm_data_bind_mounts:
            return "bind mounts need swarm_data_bind_mounts=true, or their path in swarm_data_select"
        return ""

    @functools.cached_property
    def wanted(self) -> list[Holding]:
        return [holding for holding in self.swarm.holdings if not self.why_skipped(holding)]

    @property
    def skipped(self) -> list[str]:
        """What a user might expect in the backup, with the reason why it is not."""
        lines = []
        for holding in self.swarm.holdings:
            reason = self.why_skipped(holding)
            is_in_use = any(use.slots for use in holding.uses) and not holding.is_expendable
            if reason and (is_in_use or self._is_in_scope(holding) or self._is_named(holding)):
                users = sorted({use.service for use in holding.uses}) or holding.containers
                lines.append(f"{holding}{' (' + ', '.join(users) + ')' if users else ''}: {reason}")
        return [*lines, *self._unlocated_paths()]

    def _unlocated_paths(self) -> t.Iterator[str]:
        """Only a task shows on which node a bind mount is."""
        for name, service in self.swarm.services.items():
            if any(replica.node_id for replica in service.facts.replicas):
                continue
            is_selected = self._site.swarm_data_bind_mounts and self.is_service_selected(name)
            for data in local_data(service.spec, self.swarm.workloads.policy):
                is_labelled = is_named(data.source, self.settings[name].patterns)
                is_wanted = is_selected or is_labelled or any(each.names_data(data) for each in self.selectors)
                if data.kind != "volume" and is_wanted:
                    yield f"{data} ({name}): the service has no task, so its node is unknown"

    def matches(self, selector: Selector) -> bool:
        """Whether an entry of swarm_data_select names anything in this swarm."""
        is_service = any(selector.selects_service(service.names) for service in self.swarm.services.values())
        return selector.is_all or is_service or any(selector.names_data(each.data) for each in self.swarm.holdings)

    def _service_problems(self) -> t.Iterator[str]:
        owners = {use.service for holding in self.wanted for use in holding.uses}
        for name, settings in self.settings.items():
            service = self.swarm.services[name]
            if settings.problem and (name in owners or self.is_service_selected(name)):
                yield settings.problem
            if name in owners and RESTORING in service.spec["Labels"]:
                yield f"The data of service {name} may be half restored. Run quorate.swarm.restore_data again."
            uses = ((holding, use) for holding in self.swarm.holdings for use in holding.uses if use.service == name)
            matched = {word for holding, use in uses for word in self._matching_patterns(holding, use)}
            unmatched = [word for word in settings.patterns if word not in matched]
            if unmatched and any(replica.node_id for replica in service.facts.replicas):
                yield f"The label {BACKUP} of service {name} names {', '.join(unmatched)}, which it does not mount."

    def _unseen_nodes(self) -> t.Iterator[str]:
        """A node that has not answered matters if it had tasks with selected data, or may have selected data without."""
        is_open_ended = any(map(self._may_name_any_volume, self.selectors)) or any(
            (self.is_service_selected(name) or self.settings[name].patterns) and service.mounts
            for name, service in self.swarm.services.items()
            if not service.facts.replicas or not all(replica.node_id for replica in service.facts.replicas)
        )
        for node_id, node in self.swarm.nodes.items():
            if node_id in self.swarm.facts:
                continue
            own = ", ".join(str(holding.data) for holding in self.wanted if holding.node.id == node_id)
            is_present = node_id in self.swarm.hosts or node.state == "ready"
            if own or (is_open_ended and is_present):
                yield f"Could not back up {own or 'the volumes'} of node {node.hostname}: {self.swarm.why_unseen(node_id)}."
            elif is_present:
                self.notes.append(
                    f"{node.hostname} runs no selected service, and was left out: {self.swarm.why_unseen(node_id)}"
                )

    def _may_name_any_volume(self, selector: Selector) -> bool:
        if selector.is_all or selector.name is None:
            return selector.is_all
        is_service = any(selector.selects_service(service.names) for service in self.swarm.services.values())
        return selector.name.kind == "volume" or not (selector.name.kind or is_service)

    # -- how -----------------------------------------------------------------------------------------------------

    def _groups_on(self, node_id: str) -> list[Group]:
        holdings = [holding for holding in self.wanted if holding.node.id == node_id]
        groups = []
        for name, settings in self.settings.items():
            if settings.method == "dump":
                groups += self._dumps(name, node_id, holdings)
                dumped = {data for group in groups for data in group.data}
                holdings = [holding for holding in holdings if holding.data not in dumped]
        live = [holding for holding in holdings if self._is_live(holding)]
        if live:
            groups.append(Group("live", [holding.data for holding in live]))
        return groups + _pause_groups([holding for holding in holdings if holding not in live])

    def _is_live(self, holding: Holding) -> bool:
        writers = [use for use in holding.uses if not use.read_only]
        return bool(writers) and all(self.settings[use.service].method == "live" for use in writers)

    def _dumps(self, name: str, node_id: str, holdings: t.Sequence[Holding]) -> list[Group]:
        """One dump for each running task of a service on a node, unless it shares its volumes with an earlier one."""
        settings, groups = self.settings[name], t.cast("list[Group]", [])
        for replica in (each for each in self.swarm.services[name].facts.replicas if each.node_id == node_id):
            own = {
                use.target: holding
                for holding in holdings
                for use in holding.uses
                if use.service == name and replica.slot in use.slots and not use.read_only
                if not any(holding.data in group.data for group in groups)
            }
            if not own:
                continue
            if not replica.task:
                self.notes.append(f"{name} is not running, so its files are copied instead of a dump")
            elif (len(own) > 1 and not settings.dumped) or not set(settings.dumped) <= own.keys():
                self.failures.append(
                    f"Service {name} has selected data at {', '.join(sorted(own))}, which was copied instead of a dump. "
                    f"List the mount targets that its dump contains in the label {BACKUP}.dumped."
                )
            else:
                data = list(dict.fromkeys(own[target].data for target in settings.dumped or own))
                groups.append(Group("dump", data, replica.task, settings.dump))
        return groups


def _pause_groups(holdings: t.Iterable[Holding]) -> list[Group]:
    """Put together what one task or container writes, and what shares a writer with that."""
    found: list[tuple[set[str], list[LocalData]]] = []
    for holding in holdings:
        writers = {f"{use.service}/{slot}" for use in holding.uses if not use.read_only for slot in use.slots}
        writers = writers or set(holding.containers)
        related = [group for group in found if group[0] & writers]
        merged = (writers.union(*(each for each, dummy in related)), [one for dummy, data in related for one in data])
        found = [*(group for group in found if group not in related), (merged[0], [*merged[1], holding.data])]
    return [Group("pause", data) for dummy, data in found]
