# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One application gets into trouble, and the nightly backups go on before anybody notices."""

from __future__ import annotations

from soak import promises
from soak.applications import CORRUPT, DUMP_LOCK
from soak.episodes.operator import (
    back_up,
    data_restore,
    data_stacks,
    ordinary_day,
    restore,
)
from soak.episodes.registry import choose, episode, has_plain_volume, is_writer
from soak.records import SUFFIX
from soak.services import SECRET, Intent, Service
from soak.session import KILLED, Request, Session
from soak.world import within


@episode(KILLED, weight=1.5)
def removed_stack(session: Session) -> None:
    world = session.world
    stack = session.rng.choice(["front", *data_stacks(world)])
    services = world.of_stack(stack)
    session.note(f"remove the stack {stack}")
    for name in services:
        world.ask("DELETE", f"/services/{name}")
    if not any("secret" in each.uses for each in world.services.values() if each.stack != stack) and stack == "front":
        world.ask("DELETE", f"/secrets/{SECRET}")
    within(30, lambda: not any(task.service in services for task in world.observe().tasks))
    session.operate(Request("bring_back", {"bring_back": f"stack/{stack}"}, asked=services))


def _is_single(service: Service) -> bool:
    return is_writer(service) and service.replicas == 1 and bool(service.pin)


def _has_files(service: Service) -> bool:
    return (
        _is_single(service) and service.name.endswith("_main") and not service.has_dump and not service.data[0].subpath
    )


def _is_database(service: Service) -> bool:
    """A service whose dump is used instead of its files."""
    return has_plain_volume(service) and service.has_dump and bool(service.pin) and not service.has_fellow_writer


def _run_in(session: Session, service: Service, script: str) -> None:
    for task in session.world.observe().tasks:
        if task.service == service.name:
            enter = ["nsenter", f"--target={task.pid}", "--mount", "/bin/sh", "-ec", script]
            session.world.lab.hosts[task.host].run(enter)


def _restore_after_retention(session: Session, service: Service) -> None:
    """Back the damage up until the rules would remove the last good point, and restore. A dump may fail meanwhile."""
    world = session.world
    request = data_restore(session, [service.stack])
    world.damaged = set(request.asked)
    nightly = Request("backup_data", must_succeed=not service.has_dump)
    first = session.play(nightly)
    if first.status == 0:
        session.report(promises.omissions_are_named(first, [service.data[0].name()]))
    session.play(nightly)
    session.operate(request)
    world.damaged = set()


@episode(KILLED, weight=2, needs=_has_files)
def emptied_volume(session: Session) -> None:
    service = choose(session, _has_files)
    _run_in(session, service, "yes | head -c 5000000 > /data/uploads")
    back_up(session, anew=True)
    session.note(f"{service.name} deletes its files")
    _run_in(session, service, f"rm /data/uploads /data/{service.name}*")
    _restore_after_retention(session, service)


@episode(KILLED, weight=2, needs=_is_database)
def crashed_database(session: Session) -> None:
    """Its files keep their size."""
    service = choose(session, _is_database)
    back_up(session, anew=True)
    session.note(f"the files of {service.name} become corrupt, and it crashes at each start")
    _run_in(session, service, f"touch /data/{CORRUPT}; sed -i 's/[a-z]/x/g' /data/{service.name}{SUFFIX}")
    within(30, lambda: not any(task.service == service.name for task in session.world.observe().tasks))
    session.world.settle()
    _restore_after_retention(session, service)


@episode(KILLED, weight=2, needs=_is_database)
def failed_dump(session: Session) -> None:
    """The newest point is incomplete, but has the newest copies of all other data."""
    world = session.world
    service = choose(session, _is_database)
    back_up(session)
    ordinary_day(session)
    session.note(f"the dump of {service.name} fails")
    _run_in(session, service, f"touch {DUMP_LOCK}")
    session.play(Request("backup_data", must_succeed=False))
    if session.rng.random() < 0.5:
        session.operate(data_restore(session, data_stacks(world)))
    else:
        restore(session, list(world.lab.hosts), keep_addresses=True)


@episode(needs=lambda service: service.is_built)
def pruned_image(session: Session) -> None:
    """The image returns, and the data stays as it is."""
    world = session.world
    service = choose(session, lambda each: each.is_built)
    back_up(session, anew=True)
    session.note(f"stop {service.name}, remove its image, and start it")
    world.redefine(service.name, intent=Intent.STOPPED)
    world.deploy([service.name])
    home = world.lab.hosts[service.homes[0]]
    within(60, lambda: home.run(["docker", "image", "rm", service.image], check=False).returncode == 0)
    world.redefine(service.name, intent=Intent.RUNNING)
    world.deploy([service.name])
    world.settle()
    session.operate(Request("restore_data", {"restore_data": f"image/{service.name}"}, asked=[service.name]))
