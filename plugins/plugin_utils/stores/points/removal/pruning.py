# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove recovery points with their data: by retention, or because the user names them. It runs restic on the controller."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.errors import Refused, SwarmError
from .....module_utils.listing import abridged
from .....module_utils.moment import moment_text
from ..point import points
from ..point.contents import SUSPECT, Contents, contents_of, covers, describe, other_contents
from ..point.judgement import Judgement
from ..point.kept_dates import with_kept_of
from ..point.manifest import Point, Review, created_of
from ..point.points import ListedPoint
from ..results import Pruned, RemovedPoints
from ..stored.catalog import Catalog, RepositoryListing
from ..stored.damage_check import DamageCheck
from ..stored.judging import read_judgement, read_review
from . import reclaiming, retention
from .retention import KeepReason, Series

_KEPT = {
    KeepReason.LAST: "Kept {points} for the last copy of {data}. quorate.swarm.remove_points removes it",
    KeepReason.GOOD: "Kept {points} for good copies of {data}, because newer ones are suspect",
    KeepReason.KEPT: "Kept {points} for {data} from before a possible loss. Only quorate.swarm.remove_points ends that early",
    KeepReason.CHECKED: "Kept {points} for the newest copy of {data} that has passed its check",
    KeepReason.LACKING: "Kept for data that newer points lack: {points} ({data})",
    KeepReason.COMPLETE: "Kept {points}, because newer points are incomplete",
}


class SoundPoints:
    """Those points of one swarm whose manifest can be read and whose data is listed. Only they count as copies.

    Each manifest that is read costs a start of restic. So among the points with the same contents, the manifests are read
    from the newest on until one is sound, and that one stands for the older ones. The last copy is always among those read.

    Attributes:
        contents: What each of them has.
        problems: Why each of the others does not count.
    """

    def __init__(
        self,
        catalog: Catalog,
        listing: RepositoryListing,
        listed: t.Iterable[ListedPoint],
        judgement: Judgement,
        written: t.Mapping[ListedPoint, Contents] | None = None,
    ) -> None:
        """Sort out which of the listed points are sound. `written` has the point that this run has just stored."""
        self.contents: dict[ListedPoint, Contents] = dict(written or {})
        self.problems: list[str] = []
        proven = {_kind(new, judgement): contents for new, contents in self.contents.items()}
        for candidate in points.newest_first(listed):
            present = listing.snapshots.data.get(candidate.id, ())
            kind = _kind(candidate, judgement)
            is_counted = bool(candidate.contents) and len(present) >= candidate.data_snapshots
            if candidate.id in judgement.damaged:
                self.problems.append(f"The repository lacks data of recovery point {candidate.id}.")
                continue
            if is_counted and kind in proven:
                self.contents[candidate] = proven[kind]
                continue
            try:
                point = catalog.read(candidate)
            except SwarmError as error:
                self.problems.append(say.text(t"Recovery point {candidate.id} cannot be read: {error}"))
                continue
            if is_counted or point.snapshots.issubset(present):
                self.contents[candidate] = proven[kind] = contents_of(point, judgement)
            else:
                self.problems.append(f"The repository lacks data of recovery point {candidate.id}.")


def _kind(point: ListedPoint, judgement: Judgement) -> t.Hashable:
    return point.contents, point.is_complete, judgement.hindsight(point.id)


def apply_retention(
    catalog: Catalog,
    listing: RepositoryListing,
    point: Point,
    new: ListedPoint,
    judgement: Judgement,
    *,
    takes_all: bool,
) -> Pruned:
    """Remove the points that a new one supersedes, and the data of killed runs. `listing` is from before the new point.

    Raises RepositoryInUse without waiting. A later backup then removes them.
    """
    rules = catalog.repository.keep
    pruned = Pruned()
    if not rules:
        if listing.unreadable:
            remedy = "If that recurs, copy these files back from another copy of the repository, or delete them"
            pruned.lines.append(say.warning(t"restic cannot read {abridged(listing.unreadable)}. {remedy}"))
        return pruned
    listing.require_whole()
    # The older manifests stay until a newer one has all their kept copies.
    if unread := judgement.review.unread or (point.review or Review()).unread:
        pruned.lines.append(say.warning(t"retention is left to the next backup. {say.join(' ', unread)}"))
        return pruned
    series = Series.of(listing.points, new, rules, judgement.review.adopted, takes_all=takes_all)
    sound = SoundPoints(catalog, listing, series.own, judgement, {new: contents_of(point, judgement)})
    verdict = retention.judge(sound.contents, point, rules, judgement)
    unlisted = listing.snapshots.data.keys() - {listed.id for listed in listing.points}
    # A run that takes days has stored its small data long before its point.
    unlisted -= {upload.run for upload in reclaiming.waiting_uploads(listing.notes, point.created)}
    orphans = sorted(point_id for point_id in unlisted if retention.is_overdue(point_id, new))
    abandoned = [point_id for point_id in orphans if listing.snapshots.has_no_point(point_id)]
    pruned.removed = [listed.id for listed in verdict.superseded]
    catalog.forget(listing, [*pruned.removed, *abandoned], wait=False)
    pruned.lines += reclaiming.reclaim_if_due(
        catalog, listing.notes, point, has_removed=bool(pruned.removed or abandoned)
    )
    if abandoned:
        pruned.lines.append(f"Removed the data of unfinished backups: {', '.join(abandoned)}")
    pruned.lines += _kept_lines(point, verdict, series)
    pruned.lines += [say.warning(t"{problem} That point is neither counted nor removed") for problem in sound.problems]
    if strays := [point_id for point_id in orphans if point_id not in abandoned]:
        pruned.lines.append(
            say.warning(
                f"the repository has the data of {', '.join(strays)}, but no such recovery point. Copy the missing files of "
                "points back, or remove that data with quorate.swarm.remove_points"
            )
        )
    return pruned


def _kept_lines(point: Point, verdict: retention.RetentionDecision, series: Series) -> t.Iterator[str]:
    known_data = point.ledger.data if point.ledger else ()
    names = {known.lineage: say.text(t"{known.data} of {say.node(known.hostname)}") for known in known_data}
    alike = collections.defaultdict(list)
    for listed, reasons in verdict.spared.items():
        for reason, items in reasons.items():
            if reason is not KeepReason.COMPLETE or len(reasons) == 1:
                alike[reason, abridged(sorted({describe(item, names) for item in items}))].append(listed)
    for (reason, data), own in alike.items():
        yield say.text(_KEPT[reason], points=points.format_points(own), data=data)
    if series.other:
        yield say.text(
            t"Kept the points that were stored under other retention rules: {points.format_points(series.other)}. "
            t"To apply the rules of this run to them, add {say.options({'swarm_prune_all_series': 'true'})}"
        )


def remove_points(
    catalog: Catalog, ids: t.Sequence[str], cluster_ids: t.Sequence[str], *, check_mode: bool
) -> RemovedPoints:
    """Remove points, or data whose point is missing. Without IDs it only lists the points. Raises SwarmError.

    An ID that the repository lacks is no error, so that an interrupted removal can be repeated.
    """
    listed = [point for point in catalog.listed() if not cluster_ids or point.cluster_id in cluster_ids]
    wanted = list(dict.fromkeys(text.strip().upper() for text in ids))
    if not wanted:
        return RemovedPoints([], [], listed, changed=False, undo=catalog.read_listing("").notes.undo_ids(cluster_ids))
    attempted = f"remove the recovery points {', '.join(wanted)}"
    if malformed := [point_id for point_id in wanted if not created_of(point_id)]:
        remedy = f"Use the IDs of the points: {points.format_points(listed) or 'there are none'}"
        raise Refused(attempted, f"{', '.join(malformed)} is no ID", remedy)
    owners = [point for point in listed if point.id in wanted] or listed  # data without a point may be of any swarm
    swarms = sorted({point.cluster_id for point in owners} or cluster_ids)
    if len(swarms) > 1:
        cause = f"that can mean the swarms {', '.join(swarms)}"
        raise Refused(attempted, cause, t"To choose one, add {say.options({'swarm_archive_cluster_id': 'ID'})}")
    listing = catalog.read_listing(swarms[0] if swarms else "")
    known = {point.id for point in listing.points}.union(listing.snapshots.data, listing.snapshots.seals)
    notes = [
        note
        for note in (*listing.notes.unfinished, *listing.notes.undo)
        if note.run in wanted and note.cluster_id in swarms
    ]
    noted_runs = {note.run for note in notes}
    removed = [point_id for point_id in wanted if point_id in known or point_id in noted_runs]
    lines = []
    judgement = read_judgement(catalog, listing.points)
    last_copies = list(_last_copies(catalog, listing, judgement, removed))
    if not check_mode:
        _hand_down_kept_copies(catalog, [point for point in listing.points if point.id not in wanted], judgement.review)
        catalog.forget(listing, wanted, wait=True)
        catalog.forget_notes(notes, wait=True)
        lines = reclaiming.reclaim_now(catalog, listing.notes, wanted, moment_text())
        DamageCheck(catalog.repository).recheck()
    return RemovedPoints(
        removed, last_copies, listed, changed=bool(removed), lines=lines, undo=listing.notes.undo_ids(swarms)
    )


def _hand_down_kept_copies(catalog: Catalog, remaining: t.Sequence[ListedPoint], review: Review) -> None:
    """Give the newest remaining point the kept copies and dates that only the points to be removed have recorded."""
    if review.kept_points.isdisjoint(point.id for point in remaining):
        return
    left = read_review(catalog, remaining)
    completed = with_kept_of(left, review)
    if completed == left:
        return
    for heir in remaining:
        try:
            catalog.read(heir)
        except SwarmError:
            continue
        catalog.amend(heir, completed)
        return
    raise Refused(
        "record the dates of the kept copies", "no other point can be read", "Check the storage, and run again"
    )


def _last_copies(
    catalog: Catalog, listing: RepositoryListing, judgement: Judgement, ids: t.Container[str]
) -> t.Iterator[str]:
    if judgement.review.unread:
        yield say.text(t"the copies in the remaining points may not be good. {say.join(' ', judgement.review.unread)}")
    remaining = SoundPoints(catalog, listing, (other for other in listing.points if other.id not in ids), judgement)
    others = set(remaining.contents.values())
    seen = {_kind(other, judgement) for other in remaining.contents}
    kept_points = judgement.review.kept_points
    for listed in listing.points:
        if listed.id not in ids:
            continue
        if listed.contents and _kind(listed, judgement) in seen and listed.id not in kept_points:
            continue
        try:
            point = catalog.read(listed)
        except SwarmError as error:
            yield say.text(t"{listed.id} may have last copies. {error}")
            continue
        own = contents_of(point, judgement)
        lost = []
        last_good = []
        for copy in point.copies:
            if copy.is_optional:
                continue
            covering = [contents for contents in others if covers(contents, copy)]
            is_matched = any(SUSPECT + copy.lineage not in contents for contents in covering)
            kept = judgement.review.of(copy.lineage).kept
            if not covering:
                lost.append(point.describe(copy))
            elif SUSPECT + copy.lineage not in own and not is_matched:
                last_good.append(point.describe(copy))
            elif reason := next((kept_copy.reason for kept_copy in kept if kept_copy.point == listed.id), ""):
                yield say.text(t"{listed.id} has the copy of {point.describe(copy)} from before {reason}")
        named = set().union(*others)
        lost += [what for item, what in other_contents(point).items() if item not in named]
        if lost:
            yield say.text(t"{listed.id} has the last copy of {say.join(', ', lost)}")
        if last_good:
            yield say.text(t"{listed.id} has the last good copy of {say.join(', ', last_good)}")
        others.add(own)
        seen.add(_kind(listed, judgement))
