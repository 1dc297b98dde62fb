# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the copies of a recovery point that are restored, where it has several of one volume or path. Pure.

A task that moves leaves its volume behind, so a point can have a stale copy beside the one that was in use.
"""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import LocalData
from .....module_utils.errors import Refused
from .....module_utils.parsing.object_names import ObjectName, names_of
from ..point.manifest import Copy, Point
from ..point.path_index import PathIndex
from ..sources.settings import Selector
from .target import RestoreTarget

_FROM = "swarm_data_from"


class CopyChoice:
    """Chooses among several copies of one volume or path in a restore. `preferred` is the value of swarm_data_from. Methods raise Refused.

    Attributes:
        lines: Plan lines about the copies that were not chosen.
    """

    def __init__(self, point: Point, preferred: t.Mapping[str, t.Any]) -> None:
        self._point = point
        self._preferred: dict[LocalData, Copy] = {}
        for name, node_name in preferred.items():
            copy = self._named(str(name), str(node_name))
            self._preferred[copy.data] = copy
        self.lines: list[str] = []

    def _named(self, name: str, node_name: str) -> Copy:
        source = name.strip().removeprefix("volume/").rstrip("/")
        node_name = node_name.strip().lower()
        own = [copy for copy in self._point.copies if copy.source == source]
        node_ids = {
            node.id for node in self._point.nodes if node_name in (node.id, node.hostname.lower(), node.host.lower())
        }
        found = next((copy for copy in own if copy.node_id in node_ids), None)
        if found is None:
            others = say.join(", ", (self._option_for(copy) for copy in own))
            remedy = (
                t"Use one of {others}" if own else "Give the name of a volume or the path of a bind mount, and a node"
            )
            raise Refused(f"use {_FROM}", f"the recovery point has no copy of {source} from {node_name}", remedy)
        return found

    def prefers(self, copy: Copy) -> bool:
        return self._preferred.get(copy.data) is copy

    def _option_for(self, copy: Copy) -> str:
        """Return the option that prefers a copy. It repeats the user's other choices, which it replaces."""
        chosen = [*self._preferred.values(), copy]
        return say.options({_FROM: {choice.source: self._point.hostname(choice.node_id) for choice in chosen}})

    def selected(self, selectors: t.Iterable[Selector], omitted_nodes: t.Container[str], attempted: str) -> list[Copy]:
        """Return the copies that the selectors name, plus those of the same dump and of the paths inside them."""
        point = self._point
        wanted: set[str] = set()
        for selector in selectors:
            found = named_copies(selector, point, attempted)
            if any(copy.is_network and copy.source == selector.text for copy in found):  # those inside it come later
                found = [copy for copy in found if copy.source == selector.text]
            # Each run of a job may leave a volume on another node. None of them stands for the others.
            wanted.update(copy.snapshot for copy in found if point.is_of_earlier_run(copy))
            found = [copy for copy in found if not point.is_of_earlier_run(copy)]
            left_out = [copy for copy in found if copy.node_id in omitted_nodes]
            remaining = self._without_stale([copy for copy in found if copy.node_id not in omitted_nodes])
            wanted.update(copy.snapshot for copy in (*left_out, *remaining))
        paths_of = PathIndex(
            (copy.path, copy) for copy in point.copies if not (copy.is_retired or copy.is_network or copy.is_optional)
        )
        for copy in [named for named in point.copies if named.snapshot in wanted]:
            parts = (*paths_of.at(copy.path), *paths_of.below(copy.path))
            wanted.update(part.snapshot for part in parts if part.node_id == copy.node_id)
        return [copy for copy in point.copies if copy.snapshot in wanted]

    def single(self, selector: Selector, attempted: str) -> Copy:
        """Return the single copy that a selector names: the preferred one, else the one that was in use."""
        point = self._point
        found = _current(selector, point)
        found = [copy for copy in found if copy.source == selector.text] or found
        if len({copy.data for copy in found}) != 1:
            cause = (
                f"recovery point {point.id} has {'several volumes or paths' if found else 'no data'} of {selector.text}"
            )
            names = sorted({copy.source for copy in found or point.copies})
            raise Refused(attempted, cause, f"Name one of: {', '.join(names) or 'nothing'}")
        if found[0].data in self._preferred:
            return self._preferred[found[0].data]
        current = list(self._without_stale(found))
        if len(current) > 1:
            options = say.join(" or ", map(self._option_for, current))
            raise Refused(attempted, f"several nodes had {found[0].data}", t"Choose one with {options}")
        return current[0]

    def _without_stale(self, copies: t.Sequence[Copy]) -> t.Iterator[Copy]:
        """Drop a copy that no task used if its service has a copy that was in use."""
        served = {use.service for copy in copies for use in copy.uses if use.slots}
        for copy in copies:
            if copy.uses and not copy.is_network and all(not use.slots and use.service in served for use in copy.uses):
                self._note_stale(copy)
            else:
                yield copy

    def _note_stale(self, copy: Copy) -> None:
        line = say.text(
            t"Left out, because no task used it: {self._point.describe(copy)}. To restore it instead, add {self._option_for(copy)}"
        )
        if self._preferred.get(copy.data) is not copy and line not in self.lines:
            self.lines.append(line)

    def resolved(self, targets: t.Iterable[RestoreTarget], attempted: str) -> list[RestoreTarget]:
        """Keep one restore target for each host and name: that of the preferred copy, else of the copy that was in use."""
        by_place: dict[tuple[str, LocalData], list[RestoreTarget]] = collections.defaultdict(list)
        for target in targets:
            by_place[target.host, target.data].append(target)
        in_use = {rival.copy.data for own in by_place.values() for rival in own if _is_used(rival.copy)}
        chosen = [self._winner(own, in_use, attempted) for own in by_place.values()]
        for copy in self._preferred.values():
            chosen = self._with_preferred(chosen, copy)
        return chosen

    def _winner(
        self, rivals: t.Sequence[RestoreTarget], in_use: t.Container[LocalData], attempted: str
    ) -> RestoreTarget:
        """Choose which of several copies for the same host and name is restored.

        A copy is stale only if a task used another copy of that name; a standalone container's copy is not.
        """
        preferred = [rival for rival in rivals if self.prefers(rival.copy)]
        current = [rival for rival in rivals if _is_used(rival.copy) or rival.copy.data not in in_use]
        if len(current) > 1 and not preferred:
            names = say.join(" and ", (self._point.describe(rival.copy) for rival in current))
            options = say.join(" or ", (self._option_for(rival.copy) for rival in current))
            cause = t"{names} would both be restored on {rivals[0].host}"
            raise Refused(attempted, cause, t"Map these nodes to different hosts, or choose one with {options}")
        winner = next(iter(preferred or current or rivals))
        for loser in (rival.copy for rival in rivals if rival is not winner):
            if _is_used(loser) or loser.data not in in_use:
                self.lines.append(say.text(t"Left out by {_FROM}: {self._point.describe(loser)}"))
            else:
                self._note_stale(loser)
        return winner

    def _with_preferred(self, targets: t.Sequence[RestoreTarget], copy: Copy) -> list[RestoreTarget]:
        """Replace the copy that was in use by the stale one that swarm_data_from prefers."""
        used = [target for target in targets if target.copy.data == copy.data and _is_used(target.copy)]
        if _is_used(copy) or not used:
            return list(targets)
        attempted = say.text(t"restore {self._point.describe(copy)} in place of another copy")
        if len(used) > 1:
            raise Refused(
                attempted, "tasks on several nodes used such data", f"Omit {_FROM}, and map the nodes instead"
            )
        (replaced,) = used
        if sum(target.copy.snapshot == replaced.copy.snapshot for target in targets) > 1:
            raise Refused(attempted, "that one is part of a dump of several volumes", f"Omit {_FROM}")
        self.lines.append(say.text(t"Left out by {_FROM}: {self._point.describe(replaced.copy)}"))
        return [dataclasses.replace(target, copy=copy) if target is replaced else target for target in targets]


def has_copies(selector: Selector, point: Point) -> bool:
    return any(_selects(selector, point, copy) for copy in point.copies)


def optional_copies_of(selectors: t.Sequence[Selector], point: Point) -> list[Copy]:
    """Return the optional copies of the named services and directories."""
    optional = (copy for copy in point.copies if copy.is_optional)
    return [copy for copy in optional if any(_includes(selector, point, copy) for selector in selectors)]


def matching_copies(selectors: t.Iterable[Selector], point: Point) -> list[Copy]:
    """Return the copies that a restore of these names takes by default."""
    named = (copy for selector in selectors for copy in _current(selector, point))
    return [copy for copy in named if not point.is_stale(copy) or point.is_of_earlier_run(copy)]


def named_copies(selector: Selector, point: Point, attempted: str) -> list[Copy]:
    """Return the copies that the user's selection matches. Raises Refused if there is none."""
    found = _current(selector, point)
    if not found:
        ordinary = [copy for copy in point.copies if not copy.is_optional]
        known = sorted({str(name) for copy in ordinary for name in _names_of(point, copy)})
        paths = sorted({copy.source for copy in point.copies if copy.kind != "volume"})
        cause = f"recovery point {point.id} has no data of {selector.text}"
        raise Refused(attempted, cause, f"It has: {', '.join([*known, *paths]) or 'nothing'}")
    return found


def _is_used(copy: Copy) -> bool:
    return any(use.slots for use in copy.uses)


def _current(selector: Selector, point: Point) -> list[Copy]:
    """Return the copies that a selector matches, without superseded ones.

    Retired data is restored only by name, and only if no newer data has that name. The name of a service or a directory means
    its current data, if it has any.
    """
    copies = [copy for copy in point.copies if _selects(selector, point, copy)]
    newest: dict[LocalData, str] = {}
    current = [copy for copy in copies if not copy.is_retired]
    served = {use.service for copy in current for use in copy.uses}
    for copy in copies:  # those of newer points come first
        is_former = any(use.service in served for use in copy.uses) if selector.name else bool(current)
        if not copy.is_retired:
            newest[copy.data] = ""
        elif not selector.is_all and (not is_former or selector.text in (copy.source, copy.selector)):
            newest.setdefault(copy.data, copy.point)
    return [copy for copy in copies if not copy.is_retired or newest.get(copy.data) == copy.point]


def _names_of(point: Point, copy: Copy) -> list[ObjectName]:
    names = [name for use in copy.uses for name in names_of("services", use.service, point.services[use.service].stack)]
    return names + ([ObjectName("volume", copy.source)] if copy.kind == "volume" else [])


def _selects(selector: Selector, point: Point, copy: Copy) -> bool:
    """Whether a selector matches a copy. An optional copy is matched only by its exact path."""
    return selector.text == copy.source if copy.is_optional else _includes(selector, point, copy)


def _includes(selector: Selector, point: Point, copy: Copy) -> bool:
    return selector.names_data(copy.data) or selector.selects_service(_names_of(point, copy))
