# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recreate the links and directories through which services reach their data, and report where this host differs from the backup."""

from __future__ import annotations

import collections
import dataclasses
import typing as t
from pathlib import Path

from ... import say
from ...data.files import trees
from ...data.files.route_plan import parse_route
from ...data.files.routes import Waypoint, links_of, walk
from ...encoding import Json
from ...engine.services.storage import paths_overlap
from ...errors import Refused
from ...listing import abridged
from .layout import Download, RestoreLayout
from .staged_download import disk_errors


@dataclasses.dataclass(frozen=True)
class _DisplacedLink:
    """A recorded link in whose place this host has something else."""

    path: Path
    target: str
    consequence: str
    hides_copy: bool = False  #: whether a service would start on an ordinary directory instead of restored data

    @property
    def cause(self) -> str:
        return f"{self.path} was a link to {self.target}, but this host has something else there. {self.consequence}"

    @property
    def remedy(self) -> str:
        move = say.command("mv -T {} {}", self.path, f"{self.path}.{trees.aside_suffix()}")
        return say.text("To get the link, run on that host before the restore: {}", move)


class RouteRestore:
    """Recreates the links and directories that lead to mounts. `mounts` is its option `routes`.

    Attributes:
        created: The target of each new link by its path; empty for a new disposable directory.
    """

    def __init__(self, layout: RestoreLayout, mounts: t.Sequence[Json], *, check: bool) -> None:
        self._layout = layout
        self._plan = layout.routes
        self._mounts = [(mount, parse_route(mount)) for mount in mounts]
        self._check = check
        self.created = {str(path): target for path, target in self._plan.links.items()}

    def create_planned(self) -> None:
        """Create the planned links and directories. Those that lead to a copy must precede its download. Raises CopyFailed."""
        if not self._check:
            with disk_errors("create the links and directories that lead to the mounts"):
                self._plan.create()

    def add_other_mounts(self, wanted: t.Container[Download], unavailable: t.Container[object]) -> None:
        """Create the links and directories of the mounts that have no copy. The copies must be in place, since they bring their own links."""
        for mount, route in self._mounts:
            passed = self._plan.follow(mount["source"], route)
            if any(self._download_of(path) in unavailable for path in passed):
                continue
            for waypoint in self._plan.add(mount["source"], route, with_end=mount["disposable"]):
                path = Path(waypoint.path)
                if (waypoint.link or path == passed[-1]) and self._download_of(path) not in wanted:
                    self.created[waypoint.path] = waypoint.link
        self.create_planned()

    def notes(self, coming: t.Container[Download]) -> list[str]:
        """Return the warnings about this host's links and disks. `coming` has the downloads that it gets."""
        links = [say.text("{}. {}", link.cause, link.remedy) for link in self._displaced_links(coming)]
        return [say.warning(text) for text in dict.fromkeys([*links, *self._disk_notes(coming)])]

    def obstacles(self, coming: t.Container[Download]) -> list[Refused]:
        """Refuse to restore data that one of its services would not see. A reader cannot be made to wait for it."""
        links = {link.path: link for link in self._displaced_links(coming) if link.hides_copy}
        return [Refused(f"restore the link {path}", link.cause, link.remedy) for path, link in links.items()]

    def _download_of(self, path: Path) -> Download | None:
        owner = self._layout.owner(path)
        return owner[0] if owner else None

    def _displaced_links(self, coming: t.Container[Download]) -> t.Iterator[_DisplacedLink]:
        """Yield the recorded links that this host has replaced, if that separates mounts or contradicts the copy around them."""
        routes: dict[Path, list[Waypoint]] = {Path(mount["source"]): route for mount, route in self._mounts}
        copied = set()
        for destination in self._layout.destinations:
            source = destination.location.named_path or destination.location.path
            routes[source] = destination.given.route
            copied.add(source)
        former = {source: str(walk(source, links_of(route).get)[-1]) for source, route in routes.items()}
        present = {source: str(self._plan.follow(source, route)[-1]) for source, route in routes.items()}
        for source, route in routes.items():
            differing = [pair for pair in links_of(route).items() if self._differs(*pair)]
            if not differing:
                continue
            path, target = differing[0]
            is_inside_copy = self._download_of(path.parent) in coming
            shared = (other for other in routes if paths_overlap(former[source], former[other]))
            separated = [str(other) for other in shared if not paths_overlap(present[source], present[other])]
            if is_inside_copy and source in copied and path != source and self._check:
                yield _DisplacedLink(path, target, f"Neither {source} nor the copy around it can be restored")
            elif separated and (source in copied or not is_inside_copy):
                is_restored = any(self._download_of(Path(present[Path(other)])) in coming for other in separated)
                consequence = f"{source} no longer shares its files with {abridged(separated)}"
                yield _DisplacedLink(path, target, consequence, is_restored and not self._plan.link_at(path))
            elif self._download_of(Path(present[source])) in coming and self._is_left_behind(
                former[source], present[source]
            ):
                consequence = f"The data in {former[source]} would stay unused"
                yield _DisplacedLink(path, target, consequence, not self._plan.link_at(path))

    def _is_left_behind(self, former: str, present: str) -> bool:
        """Whether data would stay unused at the former target of a link, as on a reattached disk."""
        return former != present and not self._plan.host.is_shared(Path(former)) and trees.has_content(Path(former))

    def _differs(self, path: Path, target: str) -> bool:
        return not self._plan.host.is_absent(path) and self._plan.link_at(path) != target

    def _disk_notes(self, coming: t.Container[Download]) -> t.Iterator[str]:
        names = collections.defaultdict(list)
        for destination in self._layout.destinations:
            former = Path(destination.given.mount_point)
            present = self._plan.host.mount_point_of(destination.location.path)
            if destination.download in coming and present in former.parents:
                names[former, present].append(str(destination.location))
        for (former, present), own in sorted(names.items()):
            yield (
                f"{former} was a separate file system, but this host puts {abridged(own)} on the file system of "
                f"{present}. A disk that is mounted there after the restore would hide that data"
            )
