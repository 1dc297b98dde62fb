# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applications shrink or rearrange their data on purpose. `latest` must restore it as it was at the last backup.

These episodes come late in a history, because the others do not know the mounts that they add.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from soak import papers, promises
from soak.episodes.operator import (
    back_up,
    data_restore,
    lose_all_hosts,
    outlast_retention,
    papers_of,
    redeploy,
    run_in,
)
from soak.episodes.registry import choose, episode, has_files, is_database
from soak.services import Kind, Mount, Service
from soak.session import KILLED, Session


@dataclass(frozen=True)
class Chore:
    """
    Attributes:
        source: The volume or path that it shrinks.
        paper: One that it deletes there.
        fill: The script of the day before.
    """

    what: str
    service: Service
    source: str
    paper: str
    fill: str
    script: str


def _remount(session: Session, service: Service, added: Sequence[Mount], removed: Sequence[Mount] = ()) -> Service:
    world = session.world
    world.prepare(service.homes[0], [f"mkdir -p {mount.source}" for mount in added if mount.source.startswith("/")])
    world.redefine(service.name, mounts=(*(mount for mount in service.mounts if mount not in removed), *added))
    redeploy(world, [service.name])
    return world.services[service.name]


def _restore_newest(session: Session, services: Sequence[Service]) -> None:
    """Lose all hosts, or only the papers of these services, which have not changed since the last backup."""
    backed_up = [papers_of(session, service) for service in services]
    if session.rng.random() < 0.6:
        lose_all_hosts(session)
    else:
        session.note("the papers are deleted")
        for service in services:
            run_in(session, service, papers.removal(service))
        session.operate(data_restore(session, sorted({service.stack for service in services})))
    for service, expected in zip(services, backed_up, strict=True):
        session.report(promises.files_are_newest(papers_of(session, service), expected))


def _compaction(service: Service) -> Chore:
    """The log is larger than what other episodes leave in the volume."""
    script = f"{papers.write('/data', 'compacted', kilobytes=50)} rm {papers.path('/data', 'log')}"
    fill = papers.write("/data", "log", kilobytes=8000)
    return Chore("compacts its log", service, service.data[0].name(), "log", fill, script)


def _consumption(service: Service, inbox: Mount) -> Chore:
    script = f"{papers.write('/data', 'document')} rm {papers.path(inbox.target, 'scan')}"
    fill = papers.write(inbox.target, "scan", kilobytes=30)
    return Chore("consumes its inbox", service, inbox.source, "scan", fill, script)


def _clean_up(service: Service, exports: Mount, *, of_bytes: bool) -> Chore:
    """Only the bytes or only the number of files fall below a half."""
    files = {f"small{number}": 1 for number in range(20)} | {"large": 1500, "medium": 1000}
    deleted = ["large"] if of_bytes else list(files)[:15]
    fill = "".join(papers.write(exports.target, name, kilobytes) for name, kilobytes in files.items())
    script = f"rm {' '.join(papers.path(exports.target, name) for name in deleted)}"
    return Chore(f"deletes {len(deleted)} of {len(files)} exports", service, exports.source, deleted[0], fill, script)


@episode(KILLED, position=1, needs=has_files, is_frequent=True)
def housekeeping(session: Session) -> None:
    """One chore a day, so that each has its own point that retention must keep."""
    service = choose(session, has_files)
    inbox = Mount(Kind.ADDED, f"{service.stack}_inbox", "/inbox")
    exports = Mount(Kind.ADDED, f"/srv/{service.stack}_exports", "/exports")
    service = _remount(session, service, [inbox, exports])
    compacting = choose(session, lambda other: has_files(other) or is_database(other))
    chores = [
        _compaction(compacting),
        _consumption(service, inbox),
        _clean_up(service, exports, of_bytes=session.rng.random() < 0.5),
    ]
    session.rng.shuffle(chores)
    nights = []
    for chore in chores:
        run_in(session, chore.service, chore.fill)
        back_up(session, anew=True)
        session.note(f"{chore.service.name} {chore.what}")
        run_in(session, chore.service, chore.script)
        nights.append(len(session.backups))
    back_up(session, anew=True)
    ordinary = session.points[-1].id
    for dummy in range(session.repository.keep_last):
        back_up(session, anew=True)

    for chore, night in zip(chores, nights, strict=True):
        first, *later = session.backups[night:]
        session.report(promises.warns_once(chore.source, session.backups[:night], first, later))
    session.report(promises.keeps_copy_from_before([papers.mark(chore.paper) for chore in chores], session.stored()))
    session.report(promises.keeps_no_history([ordinary], [point.id for point in session.points]))
    _restore_newest(session, [service, compacting])


@episode(KILLED, position=1, needs=has_files, is_frequent=True)
def changed_mounts(session: Session) -> None:
    """A bind mount is widened to its parent, another is narrowed, and a volume is replaced. The old data stays on the host.

    The owner first copies what is still needed to the new volume. Otherwise the service would have left its data.
    """
    service = choose(session, has_files)
    site, media = f"/srv/{service.stack}_site", f"/srv/{service.stack}_media"
    former = [
        Mount(Kind.ADDED, f"{site}/uploads", "/www/uploads"),
        Mount(Kind.ADDED, media, "/library"),
        Mount(Kind.ADDED, f"{service.stack}_v1", "/store"),
    ]
    current = [
        Mount(Kind.ADDED, site, "/www"),
        Mount(Kind.ADDED, f"{media}/films", "/library/films"),
        Mount(Kind.ADDED, f"{service.stack}_v2", "/store"),
    ]
    directories = ("/www/uploads", "/library/films", "/store")
    service = _remount(session, service, former)
    for directory in directories:
        run_in(session, service, papers.write(directory, "january") + papers.write(directory, "draft"))
    run_in(session, service, papers.write("/library", "outside") + papers.write("/store", "v1"))
    history = []
    for dummy in range(session.repository.keep_last):
        back_up(session, anew=True)
        history.append(session.points[-1].id)

    session.note(f"{service.name} mounts {', '.join(mount.source for mount in current)} instead")
    volumes = f"--volume={service.stack}_v1:/old --volume={service.stack}_v2:/new"
    copy = f"docker run --rm --network=none {volumes} busybox cp -a {papers.path('/old', 'january')} /new"
    session.world.prepare(service.homes[0], [copy])
    service = _remount(session, service, current, former)
    for directory in directories:
        run_in(session, service, f"{papers.write(directory, 'june')} rm -f {papers.path(directory, 'draft')}")
    outlast_retention(session)

    session.report(promises.keeps_copy_from_before([papers.mark("outside"), papers.mark("v1")], session.stored()))
    session.report(promises.keeps_no_history(history[:-1], [point.id for point in session.points]))
    _restore_newest(session, [service])
