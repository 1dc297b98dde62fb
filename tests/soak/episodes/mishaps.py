# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One application gets into trouble, and the nightly backups go on before anybody notices."""

from __future__ import annotations

from soak import papers, promises
from soak.applications import CORRUPT
from soak.episodes.operator import (
    back_up,
    break_dump,
    data_restore,
    data_stacks,
    lose_all_hosts,
    ordinary_day,
    outlast_retention,
    papers_of,
    redeploy,
    restore,
    run_in,
)
from soak.episodes.registry import choose, episode, has_files, is_database, is_single
from soak.promises import Violation
from soak.records import SUFFIX
from soak.services import SECRET, Intent, Restart, Service
from soak.session import KILLED, Abandoned, Request, Session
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
    # Swarm removes an ended container a little later, with its anonymous volumes. That is no change by the playbook.
    within(60, lambda: world.services_with_containers().isdisjoint(services))
    session.operate(Request("bring_back", {"bring_back": f"stack/{stack}"}, asked=services))


def _wait_for_end(session: Session, service: Service) -> None:
    within(30, lambda: not any(task.service == service.name for task in session.world.observe().tasks))
    session.world.settle()


def _with_offer(session: Session, request: Request, point: str) -> Request:
    """Add the option with which the plan offers the kept copy in a point."""
    offers = [offer for offer in promises.offers(session.plan(request)) if offer.endswith(point)]
    if not offers:
        session.report([Violation(8, f"the plan has no option for the kept copy in {point}")])
        raise Abandoned
    return request.given(swarm_data_points=",".join(offers))


@episode(KILLED, weight=2, needs=has_files, is_frequent=True)
def emptied_volume(session: Session) -> None:
    """The application may start afresh. Its former data returns only if the operator asks for that."""
    world, service = session.world, choose(session, has_files)
    is_alone = len(world.of_stack(service.stack)) == 1 and len(service.data) == 1
    starts_afresh, loses_hosts = (session.rng.random() < 0.5 for dummy in range(2))
    run_in(session, service, papers.write("/data", "uploads", kilobytes=5000))
    back_up(session, anew=True)
    request, full = data_restore(session, [service.stack]), session.points[-1].id
    earlier, uploads = list(session.backups), papers_of(session, service)

    session.note(f"{service.name} deletes its files{', and starts afresh' * starts_afresh}")
    run_in(session, service, "rm -rf /data/* /data/.[!.]*" if is_alone else f"rm /data/paper-* /data/{service.name}*")
    world.ledger.forget(service.streams("1")[0])
    if starts_afresh:
        redeploy(world, [service.name])
    first, *later = outlast_retention(session)
    session.report(promises.warns_once(service.data[0].name(), earlier, first, later))
    session.report(promises.keeps_copy_from_before([papers.mark("uploads")], session.stored()))

    if loses_hosts:
        run = lose_all_hosts(session)
        session.report(promises.files_are_newest(papers_of(session, service), {}))
        session.require(session.twist.disturbance or promises.offers(run), "the plan offers the kept copy")
    if is_alone and not starts_afresh:  # all the data that is named is empty
        source = service.data[0].name()
        request = request.given(restore_data=source if source.startswith("/") else f"volume/{source}")
    else:
        request = _with_offer(session, request, full)
    session.give_up_since(full, request.asked)
    (session.play if loses_hosts else session.operate)(request)
    session.report(promises.files_are_newest(papers_of(session, service), uploads))
    back_up(session, anew=True)


def _crash(session: Session, service: Service) -> tuple[Request, str]:
    """Spoil the files of a service, which keep their size. Returns the restore of what it had before, and its point."""
    back_up(session, anew=True)
    request = data_restore(session, [service.stack])
    sound = session.points[-1].id
    session.note(f"the files of {service.name} become corrupt, and it crashes at each start")
    run_in(session, service, f"touch /data/{CORRUPT}; sed -i 's/[a-z]/x/g' /data/{service.name}{SUFFIX}")
    _wait_for_end(session, service)
    session.world.damaged = set(request.asked)
    earlier, source = list(session.backups), service.data[0].name()
    first, *dummy = outlast_retention(session, must_succeed=not service.has_dump)
    if not service.has_dump:
        session.report(promises.warns_once(source, earlier, first, later=()))
    elif first.status == 0:
        session.report(promises.omissions_are_named(first, [source]))
    return request, sound


@episode(KILLED, weight=2, needs=is_database)
def crashed_database(session: Session) -> None:
    """`latest` takes its last dump."""
    request, dummy = _crash(session, choose(session, is_database))
    session.operate(request)
    session.world.damaged = set()


def _has_own_files(service: Service) -> bool:
    return has_files(service) and not service.has_fellow_writer


@episode(KILLED, needs=_has_own_files, is_frequent=True)
def crashed_service(session: Session) -> None:
    """Nothing proves that its files are the cause, so the plan only offers the copy from before."""
    request, sound = _crash(session, choose(session, _has_own_files))
    session.operate(_with_offer(session, request, sound))
    session.world.damaged = set()
    back_up(session, anew=True)


@episode(KILLED, needs=is_database, is_frequent=True)
def stopped_database(session: Session) -> None:
    """It exits with 0, and stays down. Its files are newer than its last dump."""
    world, service = session.world, choose(session, is_database)
    world.redefine(service.name, restart=Restart("on-failure"))
    redeploy(world, [service.name])
    back_up(session, anew=True)
    session.note(f"{service.name} is stopped, and exits with 0")
    world.lab.hosts[service.homes[0]].run(f"sleep 2; docker stop $(docker ps -qf name=^{service.name})")
    _wait_for_end(session, service)
    last = world.ledger.due()[service.streams("1")[0]]
    outlast_retention(session, must_succeed=False)
    session.require(session.points[-1].has(last), f"the newest point has {last}")
    if session.rng.random() < 0.7:
        lose_all_hosts(session)
    else:
        session.operate(data_restore(session, [service.stack]))


def _is_on_worker(service: Service) -> bool:
    return is_single(service) and service.homes[0].startswith("w")


@episode(workers=1, needs=_is_on_worker, is_frequent=True)
def absent_worker(session: Session) -> None:
    """Backups fail for its data, and go on for the rest. Then the other hosts are lost too."""
    world, name = session.world, choose(session, _is_on_worker).homes[0]
    back_up(session, anew=True)
    saved = session.latest()
    session.note(f"cut the power of {name}")
    world.lab.hosts[name].kill()
    world.settle()
    outlast_retention(session, must_succeed=False)
    session.report(promises.keeps_last_copies(saved.values(), session.stored(), "in the repository"))
    older = {service.name for service in world.services.values() if is_single(service) and service.homes[0] == name}
    run = lose_all_hosts(session)
    session.report(promises.older_data_is_named(run, older & session.restored))


@episode(KILLED, weight=2, needs=is_database)
def failed_dump(session: Session) -> None:
    """The newest point is incomplete, but has the newest copies of all other data."""
    world = session.world
    service = choose(session, is_database)
    back_up(session)
    ordinary_day(session)
    break_dump(session, service)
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
