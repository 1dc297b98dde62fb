# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send the optional copies of a point to the hosts on which their services may start. Pure.

They replace nothing, so no service stops for them, and no conflict among them refuses a restore.
"""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.data.files.optional_paths import MISSING
from .....module_utils.engine.services.storage import local_data
from ..choice.copy_choice import CopyChoice, has_copies, optional_copies_of
from ..choice.succession import Succession
from ..choice.target import RestoreTarget, name_on
from ..point.manifest import ANY_NODE, Copy, Point
from ..point.path_index import PathIndex
from ..sources.settings import Selector
from ..sources.swarm_data import SwarmData
from .live_restore import ServiceStep


class OptionalTargets:
    """Chooses the hosts for the optional copies, avoiding the `ordinary` targets. `node_ids` is as for Succession.targets().

    Attributes:
        lines: Plan lines about the copies that are left out.
    """

    def __init__(
        self,
        point: Point,
        succession: Succession,
        node_ids: t.Mapping[str, str],
        choice: CopyChoice,
        ordinary: t.Iterable[RestoreTarget],
    ) -> None:
        self._point = point
        self._succession = succession
        self._node_ids = node_ids
        self._choice = choice
        paths: dict[str, list[tuple[str, RestoreTarget]]] = collections.defaultdict(list)
        self._hosts_with_data: dict[str, set[str]] = collections.defaultdict(set)  #: by service
        for target in ordinary:
            for use in target.copy.uses:
                if use.slots:
                    self._hosts_with_data[use.service].add(target.host)
            paths[target.host] += [(target.source, target), (target.copy.path, target)]
        self._ordinary = {host: PathIndex(paths[host]) for host, info in succession.infos.items() if not info.is_silent}
        self.lines: list[str] = []

    def in_lost_swarm(self, copies: t.Sequence[Copy]) -> list[RestoreTarget]:
        targets = self._targets((copy, host) for copy in copies for host in self._possible_hosts(copy))
        taken = {target.copy.lineage for target in targets}
        for copy in copies:
            if copy.lineage in taken:
                continue
            if self._ordinary.keys().isdisjoint(self._possible_hosts(copy)):
                reason = f"no reachable host replaces its node in {self._succession.variable}"
                self.lines.append(say.warning(t"{self._point.describe(copy)} is left out, because {reason}"))
            else:
                self.lines.append("Left out, because another copy has its place: " + self._point.describe(copy))
        return targets

    def in_running_swarm(
        self, swarm: SwarmData, named: t.Sequence[Selector], steps: t.Iterable[ServiceStep]
    ) -> list[RestoreTarget]:
        """Return targets for the optional copies of the named services, on the nodes of their tasks that may lack them."""
        starts = {step.id: step.nodes for step in steps}
        omitted = self._succession.given - self._succession.hosts.keys()
        pairs = []
        for copy in optional_copies_of(named, self._point):
            if copy.node_id in omitted:
                continue
            nodes: set[str] = set()
            for service in (swarm.services[use.service] for use in copy.uses if use.service in swarm.services):
                nodes.update(starts.get(service.facts.id) or (replica.node_id for replica in service.facts.replicas))
            hosts = [swarm.hosts[node_id] for node_id in sorted(nodes) if node_id in swarm.facts]
            pairs += [(copy, host) for host in hosts or self._possible_hosts(copy)]
        examined = {swarm.hosts[node_id]: facts.read_only_paths for node_id, facts in swarm.facts.items()}
        targets = self._targets((copy, host) for copy, host in pairs if host in examined)
        return [target for target in targets if examined[target.host].get(target.source, MISSING) == MISSING]

    def _possible_hosts(self, copy: Copy) -> list[str]:
        """Return the hosts on which the services of a copy could start.

        The labels of a host that replaces no node are unknown, so it counts unless the services are pinned elsewhere.
        """
        successors = self._succession.hosts
        if ANY_NODE in copy.eligible_nodes:
            return list(self._ordinary)
        hosts = [successors[node_id] for node_id in (copy.node_id, *copy.eligible_nodes) if node_id in successors]
        if len(copy.eligible_nodes) > 1 or (copy.eligible_nodes and not hosts):
            hosts += sorted(self._ordinary.keys() - successors.values())
        return hosts + sorted(host for use in copy.uses for host in self._hosts_with_data[use.service])

    def _targets(self, pairs: t.Iterable[tuple[Copy, str]]) -> list[RestoreTarget]:
        chosen: dict[tuple[str, str], RestoreTarget] = {}
        reachable = ((copy, host) for copy, host in pairs if host in self._ordinary)
        for copy, host in sorted(reachable, key=lambda pair: self._rank(*pair), reverse=True):
            hostname = self._succession.infos[host].hostname or self._point.hostname(copy.node_id)
            source = name_on(self._point, copy, self._node_ids.get(host, copy.node_id), hostname, {})
            if not any(map(self._ordinary[host].overlapping, (source, copy.path))):
                chosen.setdefault((host, source), RestoreTarget(copy, host, source, is_current=False, is_optional=True))
        return [chosen[place] for place in sorted(chosen)]

    def _rank(self, copy: Copy, host: str) -> tuple[bool, bool, bool, str]:
        """Rank a copy for a host: that of its own node comes first, then the one that the user prefers, then the newest."""
        is_own = self._succession.hosts.get(copy.node_id) == host
        is_namesake = self._point.hostname(copy.node_id) == self._succession.infos[host].hostname
        return is_own, self._choice.prefers(copy), is_namesake, copy.created


def has_only_optional(selector: Selector, point: Point, swarm: SwarmData) -> bool:
    """Whether the selected services have optional copies, and neither another copy nor local data."""
    services = (service for service in swarm.services.values() if selector.selects_service(service.names))
    has_data = has_copies(selector, point) or any(
        local_data(service.spec, swarm.workloads.policy) for service in services
    )
    return not has_data and bool(optional_copies_of([selector], point))
