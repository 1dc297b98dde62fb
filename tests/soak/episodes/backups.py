# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups and restores on a swarm that works."""

from __future__ import annotations

from soak import promises
from soak.episodes.operator import (
    back_up,
    cold_backup,
    data_restore,
    data_stacks,
    ordinary_day,
)
from soak.episodes.registry import choose, episode, has_plain_volume, is_writer
from soak.records import SUFFIX, Record, copies_in
from soak.services import BACKUP, Kind
from soak.session import DEPLOYMENT, FULL, JOBS, KILLED, OVERLAP, SLOW, Request, Session
from soak.world import within


@episode(KILLED, DEPLOYMENT, OVERLAP, weight=2)
def backup(session: Session) -> None:
    def archives() -> set[str]:
        return {name for machine in session.world.observe().machines.values() for name in machine.archives}

    known = archives()
    run = session.operate(session.rng.choice((Request("backup"), cold_backup())), cold_backup())
    session.require(run.status != 0 or archives() - known, "there is a new archive")


@episode(KILLED, DEPLOYMENT, OVERLAP, SLOW, FULL, JOBS, weight=3)
def backup_data(session: Session) -> None:
    """All data, and then more often one stack, as before its upgrade."""
    session.operate(Request("backup_data"))
    stack = session.rng.choice(data_stacks(session.world))
    for dummy in range(session.rng.choice((0, 2))):
        session.play(Request("backup_data", {"swarm_data_select": f"stack/{stack}"}, selected=[stack]))


@episode(KILLED, DEPLOYMENT, DEPLOYMENT, OVERLAP, SLOW, weight=4)
def restore_data(session: Session) -> None:
    world = session.world
    back_up(session)
    stacks = data_stacks(world)
    request = data_restore(session, sorted(session.rng.sample(stacks, session.rng.randint(1, len(stacks)))))
    growing = [each for each in request.restores if is_writer(world.services[each.service])]
    stored = session.stored()

    def unsaved() -> list[Record]:
        due = [world.ledger.due()[record.stream] for record in growing]
        return [record for record in due if not any(copy.has(record) for copy in stored)]

    within(10, lambda: len(unsaved()) == len(growing))
    given_up = unsaved()
    run = session.operate(request, session.rng.choice((Request("backup_data"), request)))
    if run.status == 0 and session.twist.disturbance != OVERLAP:  # a point of the overlapping run has these records
        read = [copy for task in world.observe().tasks for copy in task.copies.values()]
        kept = [record.stream for record in given_up if any(copy.has(record) for copy in read)]
        session.require(not kept, f"the data of {', '.join(kept)} was replaced")


@episode(weight=0.5)
def remove_points(session: Session) -> None:
    back_up(session, anew=True)
    if session.controller.has("remove_points"):
        point = session.rng.choice(session.points).id
        session.operate(Request("remove_points", {"remove_points_ids": point}, removes=point))
        session.require(point not in [each.id for each in session.points], f"{point} is removed")


@episode(KILLED, KILLED, OVERLAP, weight=2)
def second_repository(session: Session) -> None:
    """It catches up with an earlier point, and all later backups of the history copy to it."""
    back_up(session)
    session.add_second_repository()
    session.operate(Request("backup_data"))


@episode(weight=0.5)
def list_backups(session: Session) -> None:
    back_up(session)
    if session.controller.has("list_backups"):
        run = session.look(Request("list_backups", {"list_backups_require_all": True}))
        for point in [*session.points, *(session.second.points() if session.second else ())]:
            session.require(point.id in run.output, f"{point.id} is listed")


@episode(KILLED, SLOW, needs=has_plain_volume)
def restore_files(session: Session) -> None:
    """One volume goes into a directory of any host."""
    world = session.world
    back_up(session)
    if not session.controller.has("restore_files"):
        return
    service, host = choose(session, has_plain_volume), session.rng.choice(world.hosts)
    variables = {
        "restore_files_source": service.data[0].name(),
        "restore_files_directory": "/opt/restored",
        "restore_files_host": host.name,
    }
    session.look(Request("restore_files", variables))
    record = session.latest()[service.streams("1")[0]]
    files = (host.disk / "opt/restored").glob(f"*.restored-*/*{SUFFIX}")
    is_restored = any(copy.has(record) for file in files for copy in copies_in(file.read_bytes()))
    session.require(is_restored, f"the restored files have {record}")


@episode(JOBS, JOBS, JOBS, weight=2, needs=lambda service: service.is_scheduled)
def ordinary_days(session: Session) -> None:
    """Nothing goes wrong, until the data is restored."""
    back_up(session)
    ordinary_day(session)
    session.operate(Request("backup_data"))
    session.play(data_restore(session, data_stacks(session.world)))


@episode(needs=lambda service: is_writer(service) and service.data[0].kind == Kind.BIND)
def declined_bind_mounts(session: Session) -> None:
    """The operator leaves bind mounts out, and tolerates the gaps. A dump that is then left out must fail the run."""
    dumped = (each for each in session.world.services.values() if each.has_dump and BACKUP not in each.labels)
    undumped = []
    for service in dumped:
        if any(mount.kind == Kind.BIND and mount.target == "/data" for mount in service.data):  # the dump is of /data
            undumped.append(service.name)
    declined = {"swarm_data_bind_mounts": False, "swarm_require_readiness": False}
    run = session.operate(Request("backup_data", declined, must_succeed=not undumped))
    session.report(promises.no_false_alarm(run, undumped) if undumped else ())
    session.require(run.status != 0 or not undumped, "a missing dump fails the backup")
    stored = {(copy.last.service, copy.last.target) for copy in session.points[-1].copies}
    writers = filter(is_writer, session.world.services.values())
    omitted = [mount.source for each in writers for mount in each.data if (each.name, mount.target) not in stored]
    session.report(promises.omissions_are_named(run, omitted))
