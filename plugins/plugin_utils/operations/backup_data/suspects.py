# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the suspect copies of a new recovery point, and word the warnings. Pure."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.activity import Activity, has_started
from ....module_utils.listing import abridged
from ....module_utils.workloads.move_record import is_being_moved
from ....module_utils.workloads.overrides.restoring_label import RESTORING
from ...stores.points.backup.ledger import Key, LedgerComparison
from ...stores.points.point.judgement import IN_TRANSIT, STAND_IN, SUBSTITUTE, copied_together, marked
from ...stores.points.point.kept_dates import expiry_of, with_expiry
from ...stores.points.point.manifest import Copy, CopyBaseline, Doubt, Point, Review, Use, WriterTrouble
from ...stores.points.point.review import FAILING, reviewed
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.settings import Selector
from ...stores.points.sources.swarm_data import DataItem


class Suspects:
    """Marks the copies of a new point that may be bad, judging by the state of their services and tasks."""

    def __init__(self, selection: DataSelection, comparison: LedgerComparison, before: Review) -> None:
        self._services = selection.swarm.services
        self._settings = selection.settings
        self._before = before
        self._lost = {(gap.service.name, gap.mount["Source"], slot) for gap in comparison.lost for slot in gap.slots}
        self._comparison = comparison
        self._items = {item.key: item for item in selection.wanted}
        self._planned_dumps: set[Key] = set()
        for node_id, groups in selection.groups.items():
            for group in groups:
                if group.method == "dump":
                    self._planned_dumps.update((node_id, data) for data in group.data)

    def marked(self, point: Point, give_up: t.Sequence[Selector], days: int) -> Point:
        """Return the point with its suspect copies marked, and with its new review."""
        # The remedy for missing data accepts nothing else of its service.
        accepting = [selector for selector in give_up if not self._comparison.is_settled_by(selector)]
        baselines = dict(self._before.data)
        copies = []
        for copy in point.copies:
            item = self._items[copy.node_id, copy.data]
            baseline = self._before.of(copy.lineage)
            is_accepted = self._comparison.is_item_named(item, accepting)
            if is_accepted:
                baselines[copy.lineage] = dataclasses.replace(baseline, cleared=point.id)
            doubt = self._doubt(point, copy, item)
            if not doubt and not is_accepted and self._has_crashed(copy):
                doubt = STAND_IN
            troubles = self._troubles(item, baseline, is_stand_in=doubt is STAND_IN)
            is_failing = any(trouble.is_failing for trouble in troubles.values())
            copies.append(marked(dataclasses.replace(copy, is_failing=is_failing, troubles=troubles), doubt))
        point = dataclasses.replace(point, copies=copies)
        review = reviewed(dataclasses.replace(self._before, data=baselines), point)
        return dataclasses.replace(point, review=with_expiry(review, point.id, days))

    def _doubt(self, point: Point, copy: Copy, item: DataItem) -> Doubt | None:
        has_wrong_task = any(use.slots for use in item.uses) and not any(use.slots for use in copy.uses)
        if has_wrong_task or item.key in self._comparison.undecided:
            return SUBSTITUTE
        if any(self._replaces_lost_data(point, copy, use) for use in copy.uses):
            return SUBSTITUTE
        specs = (self._services[use.service].spec for use in copy.uses)
        return IN_TRANSIT if any(is_being_moved(spec) or RESTORING in spec["Labels"] for spec in specs) else None

    def _replaces_lost_data(self, point: Point, copy: Copy, use: Use) -> bool:
        has_lost = any((use.service, use.template, slot) in self._lost for slot in use.slots)
        return has_lost and point.is_unclaimed(copy, use.service)

    def _troubles(self, item: DataItem, baseline: CopyBaseline, *, is_stand_in: bool) -> dict[str, WriterTrouble]:
        troubles = {}
        for use in item.writers:
            is_failing = self._is_failing(use, baseline) or (is_stand_in and self._is_dumped(use))
            tasks = self._services[use.service].facts.tasks
            own = (task for task in tasks if item.remote or (task.node_id == item.node.id and task.slot in use.slots))
            failed = sorted(task.id for task in own if task.state == "failed")
            if is_failing or failed:
                troubles[use.service] = WriterTrouble(is_failing, failed)
        return troubles

    def _is_dumped(self, use: Use) -> bool:
        return self._settings[use.service].method == "dump"

    def _is_failing(self, use: Use, baseline: CopyBaseline) -> bool:
        facts = self._services[use.service].facts
        if facts.activity in (Activity.FAILING, Activity.NEVER_STARTED):
            return True
        # Scaling to 0 mends nothing. A task that has only just replaced a failed one proves nothing either way:
        # it may be between two crashes, or its engine may have restarted.
        is_unclear = facts.activity is Activity.STOPPED or facts.has_just_crashed
        return is_unclear and baseline.was_failing(use.service)

    def _has_crashed(self, copy: Copy) -> bool:
        """Whether files were copied instead of a dump, because the dumped service has ended without closing them."""
        item = self._items[copy.node_id, copy.data]
        baseline = self._before.of(copy.lineage)
        if copy.method == "dump" or not baseline.has_dump:
            return False
        for use in filter(self._is_dumped, item.writers):
            service = self._services[use.service]
            if baseline.was_failing(use.service) and not service.has_run:  # Swarm has forgotten its tasks
                return True
            tasks = [task for task in service.facts.tasks if has_started(task) and task.node_id == copy.node_id]
            last = max((task for task in tasks if task.slot in use.slots), key=lambda task: task.created, default=None)
            if last and last.state not in ("running", "complete", "shutdown") and self._is_failing(use, baseline):
                return True
        return item.key in self._planned_dumps


def suspect_warnings(point: Point) -> t.Iterator[str]:
    """Yield the warnings on suspect and kept copies. The point's failures already cover substitute volumes and data that is being moved."""
    review = point.review or Review()
    groups = {copy.lineage: group for group in copied_together(point) for copy in group}
    for copy in point.copies:
        baseline = review.of(copy.lineage)
        give_up = say.playbook("backup_data", {"backup_data_give_up": copy.selector})
        if copy.flaw is STAND_IN.flaw and baseline.good:
            yield say.text(
                t"The copy of {point.describe(copy)} is SUSPECT: {copy.suspect}. The last dump, in {baseline.good.point}, "
                t"is kept, and a restore of latest takes that one. To prefer the files, run once: {give_up}"
            )
        elif baseline.warned == point.id:
            yield from _loss_warning(point, copy, baseline, groups[copy.lineage])
        if baseline.failing_since:
            present = {kept.point for kept in baseline.kept if not kept.is_removed} - set(baseline.failed)
            checked = baseline.checked
            hint = f"The last copy that passed is in {checked.point}. " if checked and checked.point in present else ""
            yield say.text(
                t"The copy of {point.describe(copy)} in {baseline.failing_since} is SUSPECT: it failed verification. "
                t"{hint}Older copies are kept until a newer one passes quorate.swarm.verify_backup. "
                t"If you do not need them, run once: {give_up}"
            )


def _loss_warning(point: Point, copy: Copy, baseline: CopyBaseline, group: t.Sequence[Copy]) -> t.Iterator[str]:
    """Warn that an older copy is now kept because data may be lost or damaged, unless the user has removed its point."""
    added = [kept for kept in baseline.losses if kept.since == point.id]
    if not added:
        return
    kept = added[-1]
    names = [member.selector for member in group]
    older = [other.point for other in baseline.kept if other.renewed == point.id and other.point < kept.point]
    caveat = f" That copy may follow a crash, so the one in {older[0]} is kept too." if older else ""
    reason = kept.reason
    condition = "If you did not delete that data on purpose"
    if reason == FAILING:
        services = abridged(sorted(name for name, trouble in copy.troubles.items() if trouble.is_failing))
        reason = f"the tasks of {services} have begun to fail, so newer copies may be damaged"
        condition = "Look for the cause in the service's log. If the data is damaged"
    companions = "" if len(group) == 1 else ", together with the data that must match it"
    yield say.text(
        t"The copy of {point.describe(copy)} in {kept.point} is kept {expiry_of(baseline, kept)}: {reason}.{caveat} "
        t"{condition}, restore that copy{companions}: "
        t"{say.playbook('restore_data', {'restore_data': names, 'swarm_recovery_point': kept.point})}"
    )
