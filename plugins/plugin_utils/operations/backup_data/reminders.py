# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the user what a restore needs. A recovery point records these reminders, so that the next run prints only new ones."""

import dataclasses
import hashlib
import typing as t

from ....module_utils import say
from ....module_utils.message import Severity, severity_of
from ....module_utils.results.backup import BackupResult
from ....module_utils.results.manifest import Manifest
from ...framework.planning.lines import detail
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...stores.archives.restore_needs import password_line, unlock_key_lines
from ...stores.archives.sheet.facts import SwarmFacts, facts_of
from ...stores.points.results import CopiedPoints, OpenedRepository, StoredPoint
from .new_point import NewPoint


@dataclasses.dataclass(frozen=True)
class Reminder:
    text: str
    is_known: bool = False  #: whether the previous backup printed it too

    @property
    def fingerprint(self) -> str:
        return hashlib.sha256(self.text.encode(errors="replace")).hexdigest()[:16]


def reminders_of(play: Play, new: NewPoint) -> list[Reminder]:
    """Return the reminders of the unlock key and the password that a restore needs. They are known before the point is stored."""
    if play.check:
        return []
    opened = _opened_repository(play, new)
    own = play.for_hosts(new.selection.swarm.swarm.infos, actor=new.manager)
    secrets = [*unlock_key_lines(own, _archive_manifest(play, new)), password_line(opened.place)]
    reminders = [Reminder(line) for line in secrets]
    known = opened.reminders.get(new.cluster_id, ())
    return [dataclasses.replace(reminder, is_known=reminder.fingerprint in known) for reminder in reminders]


def sheet_facts(play: Play, new: NewPoint) -> SwarmFacts | None:
    """Collect what the recovery sheet says about a swarm. Return None if its state was not archived."""
    archived = _archive_manifest(play, new)
    if archived is None:
        return None
    return facts_of(play, new.selection.swarm.swarm, archived, _opened_repository(play, new).stores)


def report_reminders(play: Play, new: NewPoint, summary: Plan) -> None:
    """Say what a restore needs. The verdict has only what the previous backup has not said."""
    stored = play.outcome("stored", StoredPoint, new.manager).value
    reminders = reminders_of(play, new) if stored else []
    # The sheet is where it was if the line on the password, which names the repository, is unchanged.
    is_routine = bool(reminders) and reminders[-1].is_known
    if stored and severity_of(stored.sheet_line) is Severity.WARNING:  # it could not be written
        summary.lines.append(stored.sheet_line)
    elif stored and stored.sheet_line:
        reminders.append(Reminder(stored.sheet_line, is_routine))
    if not play.check:
        reminders += _copy_reminders(play.outcome("copied", CopiedPoints, new.manager), is_routine=is_routine)
    for reminder in reminders:
        summary.lines.append(detail(reminder.text))
        if not (reminder.is_known or play.is_verbose):
            summary.verdict.append(say.text(t"  {reminder.text}"))


def _copy_reminders(outcome: Outcome[CopiedPoints], *, is_routine: bool) -> t.Iterator[Reminder]:
    """Yield each secondary repository's reminders of its sheet and password. They count as known if it lacked only the new point."""
    for copy in outcome.value.copies if outcome.value else ():
        is_known = is_routine and not copy.is_created and len(copy.copied) == 1
        if copy.sheet_line:
            yield Reminder(say.text(t"copy {copy.place.label}: {copy.sheet_line}"), is_known)
        if not copy.problems:
            yield Reminder(password_line(copy.place), is_known)


def _archive_manifest(play: Play, new: NewPoint) -> Manifest | None:
    made = play.outcome("archived", BackupResult, new.manager).value
    return made.manifest if made else None


def _opened_repository(play: Play, new: NewPoint) -> OpenedRepository:
    return play.outcome("opened", OpenedRepository, new.manager).read_as(OpenedRepository)
