# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the hosts' listings of archives, and select a swarm's valid, newest or future-dated archives."""

import typing as t

from ....module_utils.moment import is_past
from ....module_utils.results.backup_info import ArchiveInfo, BackupInfo
from ...framework.planning.decoding import BadResult
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Play
from ...swarm.repair.advice import Archive
from .options import HealthOptions


def listed_archives(outcome: Outcome[BackupInfo]) -> list[ArchiveInfo]:
    """Read the archives from the result of a listing task.

    A failed listing may still have archives. With `failed_when: false`, only its message shows the failure.
    """
    try:
        return outcome.read_as(BackupInfo).archives
    except BadResult:
        if outcome.succeeded and not outcome.message:
            raise
        return []


def stored_archives(play: Play) -> list[Archive]:
    """Return the good archives of all swarms, each with the host that has it."""
    archives = []
    for host, outcome in play.outcomes("archives", BackupInfo).items():
        archives_on = play.for_host(host).options_for(HealthOptions).archives_on
        for archive in listed_archives(outcome):
            if archive.good and archive.manifest:
                archives.append(Archive(archives_on or host, archive.path, archive.manifest))
    return archives


def created_at(archive: ArchiveInfo) -> str:
    return archive.manifest.created if archive.manifest else ""


def valid_archives(archives: t.Iterable[ArchiveInfo], now: float) -> list[ArchiveInfo]:
    """Return the good archives that are not dated in the future, newest first."""
    return [archive for archive in _good_newest_first(archives) if is_past(created_at(archive), now)]


def future_archives(archives: t.Iterable[ArchiveInfo], now: float) -> list[ArchiveInfo]:
    """Return the good archives that are dated in the future, newest first."""
    return [archive for archive in _good_newest_first(archives) if not is_past(created_at(archive), now)]


def newest_archive(archives: t.Iterable[ArchiveInfo], now: float) -> ArchiveInfo | None:
    return next(iter(valid_archives(archives, now)), None)


def reaches_back_to(archives: t.Iterable[ArchiveInfo], now: float) -> str | None:
    """Return the time from which the archived raft logs are continuous up to the newest archive, if known."""
    since: str | None = None
    for archive in valid_archives(archives, now):
        start = archive.manifest.raft.since if archive.manifest else None
        if not start or (since and created_at(archive) < since):
            break
        since = min(since or start, start)
    return since


def _good_newest_first(archives: t.Iterable[ArchiveInfo]) -> list[ArchiveInfo]:
    return sorted((archive for archive in archives if archive.good and archive.manifest), key=created_at, reverse=True)
