# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test's own record of what was backed up, and what follows from it by the rules of the manual.

It uses no code of the collection. Whether those rules protect the data is the question of oracle.py.
"""

from __future__ import annotations

import collections
import dataclasses
import datetime

from years.site import Data, State

#: Days for which the copy from before a loss is promised.
KEPT_DAYS = 90
#: Days for which a kept copy may stand for smaller ones, and the most days between losses in a row. The third is routine.
SHARED_DAYS = 7
QUIET_DAYS = 14
_CRASHED = (State.CRASHED, State.CRASHED_AND_SCALED_DOWN)


@dataclasses.dataclass(frozen=True)
class Upload:
    """What a node has stored of some data."""

    data: Data
    snapshot: str
    is_dump: bool
    size: int
    files: int | None


@dataclasses.dataclass(eq=False)
class Saved:
    """A copy, with the truth about it."""

    upload: Upload
    point: str
    write: int
    on_disk: int
    state: State
    is_usable: bool

    def __repr__(self):
        form = "dump" if self.upload.is_dump else f"{self.upload.files} files"
        return f"{self.upload.data} in {self.point} (write {self.write}, {self.upload.size} B, {form})"

    def has_half_of(self, earlier):
        if self.upload.is_dump != earlier.upload.is_dump:
            return 0 < earlier.on_disk >= 2 * self.on_disk
        has_lost_files = 0 < (earlier.upload.files or 0) >= 2 * (self.upload.files or 0)
        return has_lost_files or 0 < earlier.upload.size >= 2 * self.upload.size


@dataclasses.dataclass(eq=False)
class Loss:
    before: Saved
    noticed: int  #: the day
    is_promised: bool  #: whether retention must keep `before`, rather than may
    renewed: int = 0  #: the day of the last further loss for which `before` may stay


@dataclasses.dataclass
class Trail:
    """The record of one volume or bind mount."""

    copies: dict[str, Saved] = dataclasses.field(default_factory=dict)  #: those that still exist, oldest first
    last: Saved | None = None
    previous: Saved | None = None  #: the newest one that was usable when it was made
    has_had_dump: bool = False
    failed_in: str = ""  #: the point whose copy failed verification, until a newer one passes
    #: The points whose copy passed its check, oldest first, each with the last day on which it was needed as a fallback.
    checked: dict[str, int] = dataclasses.field(default_factory=dict)
    #: The points with its last copy before its task got other data, each with the last day of that.
    replaced: dict[str, int] = dataclasses.field(default_factory=dict)
    losses: list[Loss] = dataclasses.field(default_factory=list)
    loss_days: list[int] = dataclasses.field(default_factory=list)  #: of every event that may count as a loss

    def newest_usable(self):
        return next((saved for saved in reversed(self.copies.values()) if saved.is_usable), None)

    @property
    def may_outlast_dates(self):
        """Whether the data is empty or its service is failing, so that kept copies may stay."""
        is_empty = not (self.last.upload.size and self.previous.upload.size)
        return self.last.state in (*_CRASHED, State.EXITED) or is_empty

    def renew(self, today):
        """Let the days start again for the copies that may still be kept."""
        for loss in self.losses:
            loss.renewed = today
        for days in (self.checked, self.replaced):
            days.update({point: today for point, day in days.items() if today - day <= KEPT_DAYS})

    def fallbacks(self, today):
        """The points that may stay for checked or replaced copies: their own, or else that of the usable copy before."""
        newest = max(self.checked, default="")
        for kept, day in [*self.checked.items(), *self.replaced.items()]:
            if today - day <= KEPT_DAYS or (self.failed_in and kept == newest) or self.may_outlast_dates:
                earlier = [point for point, saved in self.copies.items() if saved.is_usable and point < kept]
                yield from [kept] if kept in self.copies else earlier[-1:]


def _follows_two(days, today):
    """Whether a loss of today would be at least the third in a row, after losses on these days."""
    earlier = sorted({day for day in days if day < today})
    return len(earlier) >= 2 and max(today - earlier[-1], earlier[-1] - earlier[-2]) < QUIET_DAYS


def periods_of(moment: datetime.datetime):
    """The period of each rule of restic forget that a time is in."""
    return {
        "keep_last": moment,
        "keep_daily": moment.date(),
        "keep_weekly": moment.isocalendar()[:2],
        "keep_monthly": (moment.year, moment.month),
        "keep_yearly": moment.year,
    }


class Record:
    """C(faults) has the first violation of each rule, and C(seen) counts the situations that were really checked."""

    def __init__(self, site):
        self._site = site
        self._trails = collections.defaultdict(Trail)
        self._points = {}  #: the periods of each point that still exists, oldest first
        self._complete = set()
        self._selected = {}
        self._unseen = set()  #: deleted volumes whose node no backup has seen since
        self._groups = {}  #: each tuple of data that is copied at one moment, with the first point that should have it
        self.faults = {}
        self.seen = collections.Counter()

    def _fault(self, rule, detail):
        self.faults.setdefault(rule, f"day {self._site.day}: {detail}")

    # -- what was backed up ----------------------------------------------------------------------------------------

    def add(self, point, moment, uploads, *, is_complete):
        site = self._site
        before, self._selected = self._selected, site.selected()
        self._unseen = {data for data in (*before, *self._unseen) if not data.exists and data.node in site.down}
        self._groups = {group: self._groups.get(group, point) for group in self._current_groups()}
        self._points[point] = periods_of(moment)
        expected = {data for data in self._selected if data.node not in site.down}
        stored = {upload.data for upload in uploads}
        if not (stored <= expected and (site.failing_uploads or stored == expected)):
            self._fault("the selected data is stored", f"{stored} instead of {expected}")
        for upload in uploads:
            self._add_copy(point, upload)
        self._note_missing_copies(stored)
        if is_complete:
            self._complete.add(point)
        self.seen["backup"] += 1

    def _note_missing_copies(self, stored):
        substituted = {data.source for data in stored if data.is_substitute}
        for data, trail in self._trails.items():
            if data in stored or not trail.previous:
                continue
            if data.source in substituted:
                trail.replaced[trail.previous.point] = self._site.day
            if trail.previous.state in (*_CRASHED, State.EXITED):
                trail.renew(self._site.day)

    def _current_groups(self):
        for data, service in self._selected.items():
            if not service or service.method == "live" or data.is_substitute:
                yield (data,)
            else:
                yield tuple(partner for partner in service.data if partner in self._selected)

    def _add_copy(self, point, upload):
        data, service = upload.data, self._selected.get(upload.data)
        trail = self._trails[data]
        state = service.state if service else State.RUNNING
        is_torn = state in _CRASHED and trail.has_had_dump
        is_usable = not (is_torn or data.is_substitute or state is State.RESTORING)
        saved = Saved(upload, point, data.write, data.size, state, is_usable)
        if trail.previous:
            self._note_loss(trail, saved)
        trail.copies[point] = trail.last = saved
        trail.has_had_dump |= upload.is_dump
        if is_usable:
            trail.previous = saved

    def _note_loss(self, trail, saved):
        before, was = trail.previous, trail.last.state
        starts_failing = saved.state is State.CRASHED and was not in (*_CRASHED, State.EXITED)
        has_shrunk = saved.is_usable and saved.has_half_of(before)
        # Whether a server that has ended with status 0 is failing is left to the product.
        may_be_failing = saved.state in (State.CRASHED, State.EXITED) and saved.state is not was
        lacks_dump = before.upload.is_dump and not saved.upload.is_dump
        if saved.upload.is_dump and not before.upload.is_dump:
            trail.renew(self._site.day)
        if not (starts_failing or has_shrunk or may_be_failing or lacks_dump):
            return
        recent = [loss for loss in trail.losses if self._site.day - loss.noticed < SHARED_DAYS]
        for loss in recent if before.state is State.RUNNING else trail.losses:
            loss.renewed = self._site.day
        is_largest = all(loss.before.upload.size < before.upload.size for loss in recent)
        may_share = not is_largest and _follows_two(trail.loss_days, self._site.day)
        trail.loss_days.append(self._site.day)
        is_worth_keeping = before.is_usable and before.upload.size > 0 and before.point in trail.copies
        is_promised = (starts_failing or has_shrunk) and is_worth_keeping and not may_share
        trail.losses.append(Loss(before, self._site.day, is_promised))
        if not before.is_usable and (usable := trail.newest_usable()):
            trail.losses.append(Loss(usable, self._site.day, is_promised=False))
        if is_promised:
            self.seen["failing service" if starts_failing else "loss"] += 1
            if has_shrunk and 2 * saved.upload.size > before.upload.size:
                self.seen["loss of files only"] += 1

    def condemn(self, snapshot, *, is_usable=False):
        """Note that the copies in a snapshot have turned out to be unusable."""
        for trail in self._trails.values():
            for saved in trail.copies.values():
                if saved.upload.snapshot == snapshot:
                    saved.is_usable = is_usable

    def note_verification(self, copies, *, has_passed):
        for saved in copies:
            trail = self._trails[saved.upload.data]
            if trail.checked and has_passed:
                previous, dummy = trail.checked.popitem()
                if trail.failed_in:
                    trail.checked[previous] = self._site.day
            if has_passed:
                trail.checked[saved.point] = self._site.day
            trail.failed_in = "" if has_passed else trail.failed_in or saved.point
            saved.is_usable = has_passed

    def newest_copies(self):
        """The usable copies of the newest point."""
        point = next(reversed(self._points))
        copies = (self._trails[data].copies.get(point) for data in self._selected)
        return [saved for saved in copies if saved and saved.is_usable]

    def check_warnings(self, warnings):
        """Of the warnings about the copies of the newest point, those about kept copies do not come with routine losses."""
        day, point = self._site.day, next(reversed(self._points))
        may_warn = False
        for data in self._selected:
            trail = self._trails[data]
            if point not in trail.copies:
                continue
            new = [loss for loss in trail.losses if loss.noticed == day]
            is_routine = _follows_two([loss.noticed for loss in trail.losses if loss.is_promised], day)
            is_torn = trail.last.state in _CRASHED and trail.has_had_dump
            may_warn |= bool(is_torn or trail.failed_in or (new and not is_routine))
            if new == trail.losses and any(loss.is_promised for loss in new):
                self.seen["first kept copy"] += 1
                if not any(data.source in warning for warning in warnings):
                    self._fault("the first kept copy gets a warning", f"none for {data}")
        if warnings and not may_warn:
            self._fault("a routine loss gets no warning", warnings[0])

    # -- what retention keeps --------------------------------------------------------------------------------------

    def check_retention(self, points, snapshots):
        """Compare with the IDs of the points and of the data snapshots that the repository has after a backup."""
        ruled = self._ruled(self._points)
        if missing := ruled - points:
            self._fault("the rules keep their points", f"{sorted(missing)} are gone")
        gone = self._points.keys() - points
        explained = set(ruled)
        for data, trail in self._trails.items():
            if usable := trail.newest_usable():
                explained.add(usable.point)
                if usable.point not in points or usable.upload.snapshot not in snapshots:
                    self._fault("the newest usable copy stays", f"{usable} is gone")
            if trail.last and data not in self._selected:
                explained.add(trail.last.point)
            if trail.losses:
                self._check_losses(data, trail, points, snapshots, ruled)
        for group in self._groups:
            if len(group) > 1 and (common := self._common_point(group)):
                explained.add(common)
                if common not in points:
                    self._fault("the newest usable copies of one moment stay", f"{common} of {group} is gone")
        for point in gone:
            del self._points[point]
            for trail in self._trails.values():
                trail.copies.pop(point, None)
        self._check_bound(points, ruled, explained)

    def _ruled(self, points):
        """The points that restic forget would keep of these, which are in the order of their age."""
        kept = set()
        for rule, count in self._site.rules.items():
            newest = {self._points[point][rule]: point for point in points}
            kept.update(list(newest.values())[-count:])
        return kept

    def _check_losses(self, data, trail, points, snapshots, ruled):
        day, last = self._site.day, trail.last
        service = self._selected.get(data)
        is_failing = last.state is State.CRASHED and service is not None and service.state is State.CRASHED
        is_empty = service is not None and last.is_usable and not last.upload.size
        for loss in trail.losses:
            if not loss.is_promised:
                continue
            is_due = day - loss.noticed >= KEPT_DAYS
            has_failed_since = is_failing and loss.before.state not in (*_CRASHED, State.EXITED)
            if not loss.before.is_usable or (is_due and not (has_failed_since or is_empty)):
                loss.is_promised = False
            elif loss.before.point not in points or loss.before.upload.snapshot not in snapshots:
                self._fault("the copy from before a loss stays", f"{loss.before}, lost on day {loss.noticed}, is gone")
                loss.is_promised = False
            elif loss.before.point not in ruled:
                self.seen["kept beyond the rules"] += 1
                if is_due:
                    self.seen["kept while failing" if has_failed_since else "kept while empty"] += 1
        if not trail.may_outlast_dates:
            expired = [loss for loss in trail.losses if day - max(loss.noticed, loss.renewed) > KEPT_DAYS]
            trail.losses = [loss for loss in trail.losses if loss not in expired]
            self.seen["expiry"] += len(expired)
        trail.losses = [loss for loss in trail.losses if loss.before.point in points]

    def _ruled_by_volume(self):
        """The rules count for each volume on its own, so that its outage costs it no history."""
        for data in self._selected:
            trail = self._trails[data]
            usable = [point for point, saved in trail.copies.items() if saved.is_usable]
            yield from self._ruled(usable)
            yield from self._ruled([point for point in usable if point < trail.failed_in])
            yield from self._ruled([point for point in trail.copies if not usable or point > usable[-1]])

    def _check_bound(self, points, ruled, explained):
        if points <= ruled:
            return
        ruled = ruled.union(self._ruled_by_volume())
        others = points - ruled - explained
        for trail in self._trails.values():
            complete = [point for point, saved in trail.copies.items() if saved.is_usable and point in self._complete]
            verified = [point for point, saved in trail.copies.items() if saved.is_usable and point < trail.failed_in]
            others.difference_update(complete[-1:], self._ruled(verified))
            others.difference_update(trail.fallbacks(self._site.day))
        others.discard(max(points & self._complete, default=""))
        from_losses = [{loss.before.point for loss in trail.losses} & others for trail in self._trails.values()]
        if unexplained := others.difference(*from_losses):
            self._fault("no point stays without a reason", f"{sorted(unexplained)} of {sorted(points)}")

    # -- what latest restores --------------------------------------------------------------------------------------

    def _common_point(self, group):
        """The newest point with usable copies of all this data, since it has been copied together."""
        for point in reversed(self._points):
            copies = (self._trails[data].copies.get(point) for data in group)
            if point >= self._groups[group] and all(saved and saved.is_usable for saved in copies):
                return point
        return None

    def check_latest(self, restored):
        """Compare with what a disaster restore takes: by node and source, the snapshot and whether a task gets it."""
        expected = {}
        for group in self._groups:
            point = self._common_point(group)
            expected.update((data, self._trails[data].copies[point] if point else None) for data in group)
        for data in self._selected:
            snapshot, is_mounted = restored.pop((data.node, data.source), (None, False))
            if data.is_substitute:
                if is_mounted and any(self._trails[own].copies for own in self._selected[data].data):
                    self._fault("a task gets its own data", f"it gets {data}")
            else:
                self._check_copy(data, expected, snapshot, is_mounted)
        for data in self._unseen:
            restored.pop((data.node, data.source), None)
        for data, trail in self._trails.items():
            if data not in self._selected and trail.copies:
                self.seen["former data"] += 1
                if self._is_only_copy(data):
                    restored.pop((data.node, data.source), None)
        if restored:
            self._fault("former data stays away", f"{sorted(restored)} came back")

    def _is_only_copy(self, former):
        """Whether the path that overlaps a former one has no newer usable copy. Restoring either is then defensible."""
        last = self._trails[former].last.point
        heirs = (data for data in self._selected if data.contains(former) or former.contains(data))
        copies = (self._trails[data].newest_usable() for data in heirs)
        return any(not saved or saved.point < last for saved in copies)

    def _check_copy(self, data, expected, snapshot, is_mounted):
        trail, service, wanted = self._trails[data], self._selected[data], expected[data]
        taken = next((saved for saved in trail.copies.values() if saved.upload.snapshot == snapshot), None)
        newest_point = next(reversed(self._points))
        outer = next((own for other, own in expected.items() if own and other.contains(data)), None)
        if outer and (wanted is None or wanted.point < outer.point):
            self.seen["older copy inside a newer one"] += 1
            has_same_bad_files = trail.failed_in and trail.last.point >= outer.point
            if taken and taken.point < outer.point and not has_same_bad_files:
                self._fault("nothing older is written into a newer copy", f"{taken} into {outer}")
            return
        if wanted is None:  # no point has a usable copy of all that belongs together
            wanted = trail.newest_usable()
            is_covered = any(other.contains(data) for other in self._trails)
            if wanted and not taken and not is_covered and (service or not wanted.upload.is_dump):
                self._fault("the last backed-up write comes back", f"nothing instead of {wanted}")
            return
        if not service and wanted.upload.is_dump and not taken:
            return  # the dump of a former volume, whose files have never been stored
        if taken is not wanted:
            is_same = taken and taken.is_usable and taken.write == wanted.write
            rule = "the newest usable copy is taken" if is_same else "the last backed-up write comes back"
            self._fault(rule, f"{taken} instead of {wanted}")
        elif service and service.state is State.RUNNING and wanted.point == newest_point and not is_mounted:
            self._fault("a task gets its own data", f"no task gets {data}")
        if wanted.point != newest_point:
            self.seen[self._why_older(trail, trail.copies.get(newest_point))] += 1
        elif wanted.state is State.EXITED and trail.has_had_dump:
            self.seen["files after a clean exit"] += 1

    @staticmethod
    def _why_older(trail, newest):
        if newest is None:
            return "older for a missing copy"
        if newest.is_usable:
            return "older with its partner"
        if newest.state is State.RESTORING:
            return "older for an unfinished restore"
        return "older for a crash" if newest.state in _CRASHED and trail.has_had_dump else "older for a bad copy"
