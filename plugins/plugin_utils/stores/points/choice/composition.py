# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the best copies from the recovery points of a swarm into one point to restore. Pure."""

import collections
import dataclasses
import typing as t

from .....module_utils.engine.services.storage import is_named
from .....module_utils.parsing.excludes import Excludes
from .....module_utils.parsing.image_reference import ImageReference
from ..point import version1
from ..point.judgement import SUBSTITUTE, marked
from ..point.manifest import (
    Copy,
    Doubt,
    Flaw,
    KnownData,
    MountRoute,
    Point,
    PointService,
    SavedImage,
    Use,
    skipped_subject,
)
from ..point.path_index import PathIndex
from ..point.ranking import JudgedPoint, best_points
from ..results import PassedOver


@dataclasses.dataclass(frozen=True)
class CompositionScope:
    """Which data is taken from older points, in addition to the data of the newest point."""

    with_older: bool = True  #: what a restore of the swarm needs, and only older points have a copy of
    with_retired: bool = False  #: all other data
    fixed: t.Mapping[str, JudgedPoint] = dataclasses.field(default_factory=dict)  #: by lineage, however good
    archived: Point | None = None  #: the point whose archive is restored, if that is an older one
    emptied: t.Collection[str] = ()  #: the lineages of which the last copy with content is wanted
    companions: t.Mapping[str, JudgedPoint] = dataclasses.field(default_factory=dict)  #: fixed, if they are needed


class Composition:
    """The newest usable copy of each task's data among points, newest first.

    Attributes:
        point: The first point, with those copies and what they need. Each suspect copy is marked.
        passed_over: The newer copies.
    """

    def __init__(self, points: t.Sequence[JudgedPoint], scope: CompositionScope) -> None:
        self._points = points
        self._scope = scope
        self._base = points[0].point
        self._known = {known.lineage: known for known in self._base.ledger.data} if self._base.ledger else {}
        self._present = {node.id for node in self._base.nodes}
        self._current, self._retired = self._wanted()
        companions = {lineage: point for lineage, point in scope.companions.items() if lineage in self._current}
        scope = self._scope = dataclasses.replace(scope, fixed={**companions, **scope.fixed})
        wanted = (self._current | self._retired) - scope.fixed.keys()
        best = best_points(points, wanted, scope.emptied)
        self._unsettled = {key for key in wanted if key not in best or best[key].penalty(key, scope.emptied)}
        self._origins = {**best, **self._whole_dumps(best), **scope.fixed}
        self.passed_over: list[PassedOver] = []
        self._copies = list(self._without_outdated_parts(self._without_rivals()))
        self.passed_over += self._newer_copies()
        self._images, self._lacking_images = self._best_images()
        self.point = self._composed()

    def may_gain(self, alike: Point | None) -> bool:
        """Whether an older point could provide a better copy or a missing image, and so is worth reading.

        `alike` is a point with the same contents, if one has been read.
        """
        if alike:
            has_data = not self._unsettled.isdisjoint(copy.lineage for copy in alike.copies)
            return has_data or not self._lacking_images.isdisjoint(alike.images_of)
        return bool(self._unsettled or self._lacking_images or self._base.ledger is None)

    # -- which data ----------------------------------------------------------------------------------------------

    def _wanted(self) -> tuple[set[str], set[str]]:
        """Return the lineages to restore: those of the current data, and those of the retired data."""
        current = set(self._points[0].copies)
        if not self._scope.with_older:
            return current, set()
        if self._base.ledger:
            current.update(key for key, known in self._known.items() if self._is_needed(known))
            current.update(path.lineage for path in self._base.ledger.optional)
            everything = set(self._known)
        else:
            current.update(self._current_without_ledger())
            everything = {lineage for judged in self._points for lineage in judged.copies}
        for copy in self._scope.archived.copies if self._scope.archived else ():
            if any(use.slots and (use.service, use.template) not in self._base.served_mounts for use in copy.uses):
                current.add(copy.lineage)  # the older archive brings its mount back
        return current, everything - current if self._scope.with_retired else set()

    def _is_needed(self, known: KnownData) -> bool:
        """Whether data is still backed up or still mounted."""
        point = self._base
        if known.is_retired:
            return False
        if coverage := known.coverage:
            return not coverage.is_dropped or (coverage.is_mounted and not coverage.is_expendable)
        # Earlier releases named only the skipped data that was in use, so a stopped service may not show.
        may_be_stopped = any(claim.service not in point.services for claim in known.claims)
        is_mounted = point.is_skipped(known) or (
            may_be_stopped and (known.kind == "volume" or version1.unselected(point))
        )
        is_disposable = is_named(known.source, point.declarations.disposable_volumes)
        return point.has_selected(known) or bool(is_mounted and not is_disposable)

    def _current_without_ledger(self) -> t.Iterator[str]:
        """Determine the current data from manifests of version 1, which have no ledger.

        Version 1 names the data that it did not select. What it failed to store shows in the last complete point.
        """
        points = [judged.point for judged in self._points]
        recent = points[: next((count for count, point in enumerate(points, 1) if point.is_complete), None)]
        unselected = set().union(*map(version1.unselected, recent))
        for point in points:
            for copy in point.copies:
                if point.id >= recent[-1].id or (copy.data, point.hostname(copy.node_id)) in unselected:
                    yield copy.lineage

    # -- which copies --------------------------------------------------------------------------------------------

    def _whole_dumps(self, best: t.Mapping[str, JudgedPoint]) -> dict[str, JudgedPoint]:
        """Choose the dump for all volumes that it covers if a mounted one needs it, even if some have newer copies of their files."""
        found: dict[str, JudgedPoint] = {}
        for lineage, origin in best.items():
            coverage = self._known[lineage].coverage if lineage in self._known else None
            is_needed = lineage in self._current and coverage and coverage.is_mounted
            if is_needed and origin.copies[lineage].method == "dump":
                others = (copy.lineage for copy in origin.groups[lineage] if copy.lineage in best)
                found.update((other, origin) for other in others if best[other].copies[other].method != "dump")
        return found

    def _taken(self, origin: JudgedPoint, lineage: str) -> Copy:
        """Return a copy marked with its flaw, and assigned to the last known location of its data.

        A restore may have moved the data since.
        """
        doubt = origin.doubts.get(lineage)
        copy = marked(origin.copies[lineage], doubt if doubt and doubt.flaw is not Flaw.COMPANION else None)
        if copy.method == "dump":
            copy = dataclasses.replace(copy, image_ids=_image_ids(origin.point, copy))
        if origin.point.id == self._base.id:
            return copy
        is_retired = lineage in self._retired and lineage not in self._scope.fixed
        revisions = {}
        for use in copy.uses:
            if revision := origin.point.revisions.get(use.service):
                revisions[use.service] = revision
        copy = dataclasses.replace(copy, point=origin.point.id, is_retired=is_retired, revisions=revisions)
        known = self._known.get(lineage)
        if known and known.node_id in self._present:
            return dataclasses.replace(copy, node_id=known.node_id, source=known.source)
        if self._base.ledger is None and copy.node_id not in self._present and not is_retired:
            namesakes = (node.id for node in self._base.nodes if node.hostname == origin.point.hostname(copy.node_id))
            return dataclasses.replace(copy, node_id=next(namesakes, copy.node_id))
        return copy

    def _without_rivals(self) -> list[Copy]:
        """Keep one copy for each location and each mount of a task. Copies from newer points win."""
        origins = sorted(dict.fromkeys(self._origins.values()), key=lambda judged: judged.point.id, reverse=True)
        copies = {}
        for origin in origins:
            for lineage in origin.copies:
                if self._origins.get(lineage) is origin:
                    copies[lineage] = self._taken(origin, lineage)
        fixed = self._scope.fixed
        current = [copy for copy in copies.values() if not copy.is_retired]
        owners: dict[object, Copy] = {}
        for copy in sorted(
            current, key=lambda candidate: (candidate.lineage not in fixed, self._may_be_substitute(candidate))
        ):
            place = (copy.node_id, copy.data)
            mounts = [self._mount(copy, use, slot) for use in copy.uses for slot in use.slots]
            taken = {key: owners[key] for key in (place, *mounts) if owners.get(key, copy).point != copy.point}
            rival = next(iter(taken.values()), None)
            is_displaced = rival and (rival.lineage in fixed or self._may_be_substitute(copy))
            if rival and (place in taken or (is_displaced and taken.keys() >= set(mounts))):
                del copies[copy.lineage]
                self._note_displaced(copy, rival)
                continue
            owners.update((key, copy) for key in (place, *mounts) if key not in taken)
            if taken:
                copies[copy.lineage] = self._without_mounts(copy, taken)
        return list(copies.values())

    def _without_outdated_parts(self, copies: t.Sequence[Copy]) -> t.Iterator[Copy]:
        """Drop or retire a copy of files if the newer copy of a directory around it has them too. Dumps stay."""
        paths = PathIndex((copy.path, copy) for copy in copies if copy.method != "dump" and not copy.is_retired)
        for copy in copies:
            is_files = copy.point and copy.method != "dump" and copy.lineage not in self._scope.fixed
            if not is_files or not any(self._supersedes(other, copy) for other in paths.overlapping(copy.path)):
                yield copy
            elif self._scope.with_retired:
                yield dataclasses.replace(copy, is_retired=True)

    def _supersedes(self, outer: Copy, inner: Copy) -> bool:
        newest = self._newest(inner.lineage)
        is_lost = inner.lineage in newest.doubts and newest.doubts[inner.lineage].flaw is Flaw.DAMAGED
        is_newer = self._origins[outer.lineage].point.id > (inner.point if is_lost else newest.point.id)
        is_around = (
            outer.node_id == inner.node_id
            and outer.is_network == inner.is_network
            and len(outer.path) <= len(inner.path)
        )
        return (
            not outer.is_optional
            and is_newer
            and is_around
            and inner.path[len(outer.path) + 1 :] not in Excludes(outer.excludes)
        )

    def _newest(self, lineage: str) -> JudgedPoint:
        return next((point for point in self._points if lineage in point.copies), self._origins[lineage])

    def _may_be_substitute(self, copy: Copy) -> bool:
        """Whether a copy may be of an empty replacement volume.

        Version 1 did not notice that the task of an unreachable node had started on a new volume.
        """
        origin = self._origins[copy.lineage].point
        return copy.flaw is Flaw.SUBSTITUTE or (origin.ledger is None and not origin.is_complete)

    def _mount(self, copy: Copy, use: Use, slot: int) -> object:
        """Return the key that identifies a mount of a task. A task of a global service is known by the name of its node."""
        origin = self._base if copy.node_id in self._present else self._origins[copy.lineage].point
        return use.service, use.template, slot or origin.hostname(copy.node_id)

    def _without_mounts(self, copy: Copy, taken: t.Container[object]) -> Copy:
        uses = []
        for use in copy.uses:
            slots = [slot for slot in use.slots if self._mount(copy, use, slot) not in taken]
            uses.append(dataclasses.replace(use, slots=slots))
        return dataclasses.replace(copy, uses=uses)

    def _note_displaced(self, copy: Copy, rival: Copy) -> None:
        origin = self._origins[copy.lineage]
        if rival.lineage not in self._scope.fixed and origin.point.id > self._origins[rival.lineage].point.id:
            stored = origin.copies[copy.lineage]
            self.passed_over.append(PassedOver(stored, origin.point.id, rival.lineage, SUBSTITUTE.reason))

    def _newer_copies(self) -> t.Iterator[PassedOver]:
        for lineage in (copy.lineage for copy in self._copies if copy.lineage not in self._scope.fixed):
            newest = self._newest(lineage)
            if newest is not self._origins[lineage]:
                doubt = newest.doubts.get(lineage) or Doubt(Flaw.SHRUNK, "it is empty")
                yield PassedOver(
                    newest.copies[lineage], newest.point.id, lineage, doubt.reason, doubt.flaw is not Flaw.COMPANION
                )

    # -- what they need ------------------------------------------------------------------------------------------

    def _dump_origins(self) -> dict[str, JudgedPoint]:
        """Return the point from which each service's dump comes.

        A dump is restored by the command and the image that were recorded with it.
        """
        origins = {}
        for copy in reversed(self._copies):
            if copy.method != "dump":
                continue
            for use in copy.uses:
                if not use.read_only:
                    origins[use.service] = self._origins[copy.lineage]
        return origins

    def _best_images(self) -> tuple[list[SavedImage], set[str]]:
        """Return the newest images of each service, then those of older dumps; and the services that lack a selected one."""
        selected = {*self._base.images_of, *self._base.services_needing_images}
        wanted = set(selected)
        for copy in self._copies:
            if copy.point:
                wanted.update(use.service for use in copy.uses)
        images = []
        dumped: dict[JudgedPoint, set[str]] = collections.defaultdict(set)  #: the services with a dump from each
        for copy in self._copies:
            if copy.method == "dump":
                dumped[self._origins[copy.lineage]].update(use.service for use in copy.uses if not use.read_only)
        found: dict[str, set[str]] = collections.defaultdict(set)  #: the keys of images, by service
        for origin in dict.fromkeys([*self._points, *self._scope.fixed.values()]):
            if self._base.ledger is None and not self._base.is_complete:
                wanted.update(origin.point.images_of)
            lacking = {name for name in wanted if not found[name] or name in dumped[origin]}
            if origin.point is self._scope.archived:
                lacking.update(origin.point.images_of)
            for image in origin.images:
                if names := [name for name in image.services if name in lacking and image.key not in found[name]]:
                    images.append(dataclasses.replace(image, services=names, digests=_digests(origin.point, image)))
                    for name in names:
                        found[name].add(image.key)
        return images, {name for name in selected if not found[name]}

    def _composed(self) -> Point:
        sources = [judged.point for judged in dict.fromkeys([*self._points, *self._scope.fixed.values()])]
        recorded: dict[str, PointService] = {}
        for source in reversed(sources):
            recorded.update(source.services)
        recorded.update((name, origin.point.services[name]) for name, origin in self._dump_origins().items())
        names = {use.service for copy in self._copies for use in copy.uses}
        names.update(self._base.services, *(image.services for image in self._images))
        archived = self._scope.archived or self._base
        with_data = {copy.node_id for copy in self._copies}
        nodes = {node.id: node for node in self._base.nodes}
        for node in archived.nodes:
            nodes.setdefault(node.id, node)
        for source in sources:
            for node in source.nodes:
                if node.id in with_data:
                    nodes.setdefault(node.id, node)
        routes: dict[str, list[MountRoute]] = {}
        for source in reversed(sources):
            routes.update((node_id, own) for node_id, own in source.routes.items() if node_id in nodes)
        point = dataclasses.replace(
            self._base,
            routes=routes,
            archive=archived.archive,
            revisions=archived.revisions,
            image_origins=archived.image_origins,
            nodes=list(nodes.values()),
            engines={key: setup for point in (*sources[::-1], self._base) for key, setup in point.engines.items()},
            engine_uses=archived.engine_uses,
            services={name: recorded[name] for name in sorted(names)},
            copies=self._copies,
            images=self._images,
        )
        return dataclasses.replace(point, skipped=self._skipped(point))

    def _skipped(self, point: Point) -> list[str]:
        added = {f"{copy.data} on {point.hostname(copy.node_id)}" for copy in point.copies if copy.point}
        lines = [line for line in point.skipped if skipped_subject(line) not in added]
        for key, known in self._known.items():
            if known.claims and key in self._current and key not in self._origins:
                lines.append(f"{known.data} on {known.hostname}: no recovery point has it")
        damaged = sorted(self._lacking_images.intersection(self._base.images_of))
        return lines + [f"the image of {name}: the repository has lost some of its content" for name in damaged]


def _image_ids(point: Point, copy: Copy) -> list[str]:
    """Return the images that the services of a copy had on its node, whether or not the point has saved them."""
    ids = []
    for use in copy.uses:
        origin = point.image_origins.get(use.service)
        saved = [image.id for image in point.images_of.get(use.service, ()) if copy.node_id in image.node_ids]
        ids += saved or (origin.ids if origin else [])
    return ids


def _digests(point: Point, image: SavedImage) -> list[str]:
    """Return the digests of a saved image. Before release 1.3.0, a point had them only in the specs of its services."""
    if image.digests is not None:
        return image.digests
    references = (ImageReference.parse(point.services[name].image) for name in image.services)
    return sorted({f"{reference.name}@{reference.digest}" for reference in references if reference.digest})
