# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the records on suspect, verified and damaged copies of a swarm. It runs restic on the controller."""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.errors import SwarmError
from ..point.hindsight import review_of, with_verifications
from ..point.judgement import Judgement
from ..point.manifest import Point, Review
from ..point.points import ListedPoint
from ..point.verification_record import ARCHIVE, Verified
from .catalog import Catalog, run_concurrently
from .damage import RepositoryDamage
from .damage_check import DamageCheck
from .losses import is_unreadable_for_good
from .verification_store import VerificationStore


def read_judgement(catalog: Catalog, listed: t.Sequence[ListedPoint]) -> Judgement:
    """Read which copies of one swarm are suspect or damaged, from its review and the damage record.

    `listed` has all its points, newest first. Unreadable records are skipped, so that they cannot block a restore.
    """
    if not listed:
        return Judgement()
    unread: list[str] = []
    review, damage = run_concurrently(lambda: read_review(catalog, listed), lambda: _damage(catalog, unread))
    review = dataclasses.replace(review, unread=[*review.unread, *unread])
    return Judgement(review, damage.by_point(listed[0].cluster_id))


def read_review(
    catalog: Catalog, listed: t.Sequence[ListedPoint], manifests: t.Iterable[Point] | None = None
) -> Review:
    """Read the review of these points, with their verification results added. It holds in every repository that has the points.

    A caller that must not skip an unreadable point passes its own reader of their `manifests`.
    """
    if not listed:
        return Review()
    unread: list[str] = []
    review, verified = run_concurrently(
        lambda: review_of(manifests or _readable(catalog, listed, unread)),
        lambda: _verified(catalog, listed[0].cluster_id, unread),
    )
    review = with_verifications(review, _with_lineages(catalog, listed, _relevant(review, verified), unread))
    return dataclasses.replace(review, unread=unread)


def read_stored_review(catalog: Catalog, listed: t.Iterable[ListedPoint]) -> Review:
    """Return the review of these points, without the verifications since the newest one."""
    unread: list[str] = []
    review = review_of(_readable(catalog, listed, unread))
    return dataclasses.replace(review, unread=unread)


def _note(subject: str, error: SwarmError, unread: list[str]) -> None:
    """Note in `unread` that a record cannot be read, unless it is proven damaged. The record may say that a copy must be kept."""
    if not is_unreadable_for_good(error):
        unread.append(say.text(t"{subject} cannot be read: {error}"))


def _damage(catalog: Catalog, unread: list[str]) -> RepositoryDamage:
    try:
        return DamageCheck(catalog.repository, catalog.last_listing).read_record()
    except SwarmError as error:
        _note("The damage record", error, unread)
        return RepositoryDamage()


def _verified(catalog: Catalog, cluster_id: str, unread: list[str]) -> list[Verified]:
    try:
        return VerificationStore(catalog.repository, catalog.last_listing).read(cluster_id).volumes
    except SwarmError as error:
        _note("The verification record", error, unread)
        return []


def _readable(catalog: Catalog, listed: t.Iterable[ListedPoint], unread: list[str]) -> t.Iterator[Point]:
    for point in listed:
        try:
            yield catalog.read(point)
        except SwarmError as error:
            _note(f"Recovery point {point.id}", error, unread)


def _relevant(review: Review, verified: t.Sequence[Verified]) -> t.Sequence[Verified]:
    """Select the verification results that can change the review.

    Each result requires reading a manifest. Without a failure, only the checks that the review lacks matter.
    """
    has_failures = any(baseline.failed for baseline in review.data.values()) or any(
        entry.result == "failed" for entry in verified
    )
    if has_failures:
        return verified
    checks = [entry for entry in verified if entry.result == "checked" and entry.kind != ARCHIVE]
    unknown = collections.Counter(entry.point for entry in checks)
    unknown.subtract(baseline.checked.point for baseline in review.data.values() if baseline.checked)
    return [entry for entry in checks if unknown[entry.point] > 0]


def _with_lineages(
    catalog: Catalog, listed: t.Iterable[ListedPoint], verified: t.Iterable[Verified], unread: list[str]
) -> t.Iterator[tuple[str, int, Verified]]:
    by_point = collections.defaultdict(list)
    for entry in verified:
        if entry.kind == ARCHIVE:
            yield ARCHIVE, 0, entry
        else:
            by_point[entry.point].append(entry)
    for point in _readable(catalog, (tested for tested in listed if tested.id in by_point), unread):
        namesakes = collections.defaultdict(list)
        for copy in point.copies:
            namesakes[copy.data].append(copy)
        for entry in by_point[point.id]:
            # The record names the node that has the data now, which is another one after a move.
            own = [copy for copy in namesakes[entry.data] if copy.node_id == entry.node_id] or namesakes[entry.data]
            if len(own) == 1:
                yield own[0].lineage, own[0].size, entry
