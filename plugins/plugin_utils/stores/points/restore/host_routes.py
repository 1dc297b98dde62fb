# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which recorded links and disposable directories each host gets. Pure."""

import collections
import dataclasses
import posixpath
import typing as t
from pathlib import Path

from .....module_utils.data.files.routes import Waypoint, links_of, walk
from .....module_utils.engine.services.storage import bound_path, rendered
from ..choice.succession import Succession
from ..choice.target import RestoreTarget
from ..point.manifest import Point
from ..point.path_index import PathIndex


@dataclasses.dataclass(frozen=True)
class RouteStep:
    """A link or a disposable directory to create on a host: an entry of the option `routes` of swarm_data_restore."""

    source: str
    route: list[Waypoint]
    disposable: bool


class HostRoutes:
    """The symbolic links and directories that lead to the targets of a restore."""

    def __init__(self, targets: t.Iterable[RestoreTarget]) -> None:
        self._targets = list(targets)
        places: dict[str, list[tuple[str, RestoreTarget]]] = collections.defaultdict(list)
        for target in self._targets:
            named = bound_path(target.copy.options) if target.copy.kind == "volume" else target.source
            places[target.host] += [(path, target) for path in sorted({named, target.copy.path})]
        self._places = {host: PathIndex(own) for host, own in places.items()}

    def without_merging_links(self) -> list[RestoreTarget]:
        """Return the targets without the routes that could lead the data of two nodes to one place.

        An optional copy never costs an ordinary one its route.
        """
        unsafe: dict[tuple[str, bool], set[Path]] = collections.defaultdict(set)
        for target in self._targets:
            if self._may_merge(target):
                for is_optional in sorted({True, target.is_optional}):
                    unsafe[target.host, is_optional].update(links_of(target.copy.route))
        targets = []
        for target in self._targets:
            if unsafe[target.host, target.is_optional].isdisjoint(links_of(target.copy.route)):
                targets.append(target)
            else:
                targets.append(dataclasses.replace(target, copy=dataclasses.replace(target.copy, route=[])))
        return targets

    def of_other_mounts(
        self, point: Point, succession: Succession, is_wanted: t.Callable[[t.Collection[str]], bool]
    ) -> t.Iterator[tuple[str, RouteStep]]:
        """Yield a host and a step for each disposable directory, and for each link to a copy of that host.

        The tasks of a node that no host replaces may start on any host.
        """
        reachable = {host: info for host, info in succession.infos.items() if not info.is_silent}
        for node_id, mounts in point.routes.items():
            for host, info in reachable.items():
                if succession.hosts.get(node_id, host) != host:
                    continue
                for mount in mounts:
                    source = posixpath.normpath(rendered(mount.source, {"Node.Hostname": info.hostname}))
                    near = self._overlapping(host, mount.path)
                    is_copied = any(target.copy.node_id == node_id for target in near)
                    if is_wanted(mount.services) and "{{" not in source and (is_copied or mount.is_disposable):
                        yield host, RouteStep(source, mount.route, mount.is_disposable)

    def data_on(self, host: str, step: RouteStep) -> list[str]:
        """Name the data that a route passes or would divert. It must be in place before the route is created."""
        places = self._places.get(host, PathIndex(()))
        links = links_of(step.route)
        passed = [target for path in walk(step.source, links.get) for target in places.at(str(path))]
        diverted = [target for path in links for target in places.below(str(path))]
        return [str(target.data) for target in (*passed, *diverted)]

    def _overlapping(self, host: str, path: str) -> list[RestoreTarget]:
        return self._places[host].overlapping(path) if host in self._places else []

    def _may_merge(self, target: RestoreTarget) -> bool:
        links = links_of(target.copy.route)
        if links and self._rivals(target, target.copy.path):
            return True
        for path, link in links.items():
            if any(links_of(rival.copy.route).get(path) != link for rival in self._rivals(target, str(path))):
                return True
        return False

    def _rivals(self, target: RestoreTarget, path: str) -> list[RestoreTarget]:
        others = (other for other in self._overlapping(target.host, path) if other.copy.node_id != target.copy.node_id)
        return [other for other in others if target.is_optional or not other.is_optional]
