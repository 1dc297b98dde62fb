# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Services move with their data."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from soak import preparation
from soak.episodes.operator import (
    back_up,
    cold_backup,
    data_restore,
    data_stacks,
    fresh_engine,
    restore,
)
from soak.episodes.registry import choose, episode, is_movable
from soak.problems import copies_in_place
from soak.records import SUFFIX, copies_in
from soak.services import Kind, Service
from soak.session import DEPLOYMENT, KILLED, OVERLAP, Request, Session
from soak.state import phase_of_move
from soak.world import World, within

_PHASES = ("copying", "stopped", "verified", "started")


def _hosts_with_data(world: World, names: Collection[str]) -> set[str]:
    state = world.observe()
    return {host for host in world.members for name in names if copies_in_place(state, world.services[name], host)}


def _hosts_with_tasks(world: World, names: Collection[str]) -> set[str]:
    return {task.host for task in world.observe().tasks if task.service in names and world.services[task.service].runs}


def _is_crowded(service: Service) -> bool:
    return is_movable(service) and service.replicas > 1 and bool(service.pin)


def _new_worker(session: Session) -> str:
    name = next(name for name in ("w5", "w6", "w7", "w8") if name not in session.world.addresses)
    session.note(f"join {name}")
    session.world.join(name, fresh_engine(session))
    return name


def _prepare(session: Session, names: Collection[str], source: str = "") -> str:
    """Returns a target for these services, after removing the constraints that a move does not rewrite."""
    world = session.world
    others = sorted(world.members - ({source} if source else _hosts_with_data(world, names)))
    target = session.rng.choice(others) if others else _new_worker(session)
    for name, service in list(world.services.items()):
        pin = "hostname" if service.pin == "label" and name in names else service.pin
        world.redefine(name, pin=pin, rules=tuple(rule for rule in service.rules if "node.role" not in rule))
        if name in names:
            world.prepare(target, preparation.image(service))
    world.deploy()
    world.problems(patience=60)
    world.settle()
    return target


def _leave_stale_copy(session: Session, service: Service, target: str) -> None:
    """The target has an older state of the data, as after an attempt to move it by hand."""
    world = session.world
    session.note(f"leave an old copy of the data of {service.name} on {target}")
    task = next(task for task in world.observe().tasks if task.service == service.name)
    mount, file = service.data[0], f"{service.name}{SUFFIX}"
    if mount.kind == Kind.LINKED:
        mount = replace(mount, kind=Kind.VOLUME)
    content = (world.lab.hosts[task.host].disk / f"proc/{task.pid}/root/data/{file}").read_text()
    world.prepare(target, preparation.volume(mount, task.slot))
    world.lab.hosts[target].run(f"cat > {mount.directories(task.slot)[0]}/{file}", input=content)
    (stale,) = copies_in(content.encode())
    within(30, lambda: not stale.has(world.ledger.due()[stale.stream]))


def _request(playbook: str, names: Collection[str], target: str, **variables: object) -> Request:
    """An earlier episode may have left data on the target."""
    options = {"move_data_target": target, "move_data_bind_mounts": True, "move_data_existing": "set_aside"}
    return Request(playbook, {**variables, **options}, asked=names, moves=names)


def _stack_move(session: Session) -> Request:
    service = choose(session, is_movable)
    names = session.world.of_stack(service.stack)
    return _request("move_data", names, _prepare(session, names), move_data=f"stack/{service.stack}")


def _provide(session: Session, request: Request) -> None:
    for name in request.moves:
        session.world.prepare(
            request.variables["move_data_target"], preparation.provided_files(session.world.services[name])
        )


def _move(session: Session, request: Request, source: str = "") -> None:
    """Move all tasks, or those of *source*. The operator forgets the files that they only read, until a refusal."""
    world = session.world
    services = [world.services[name] for name in request.moves]
    target = request.variables["move_data_target"]
    hosts = _hosts_with_tasks(world, request.moves)
    if not source and session.rng.random() < 0.5:
        _leave_stale_copy(session, next(filter(is_movable, services)), target)
    lacks_files = any(service.pin and service.provided for service in services)
    if not lacks_files or session.play(replace(request, must_succeed=False)).status != 0:
        _provide(session, request)
        session.operate(request, session.rng.choice((Request("backup_data"), request, cold_backup())))
    _finish(session, request, {target if source in ("", host) else host for host in hosts})


def _finish(session: Session, request: Request, expected: set[str]) -> None:
    """Check where the services run, and deploy the stack files with their new constraints."""
    world = session.world
    hosts = _hosts_with_tasks(world, request.moves)
    session.require(hosts == expected, f"{', '.join(request.moves)} run on {', '.join(sorted(expected))}")
    labels = world.swarm().settings["Spec"]["Labels"]
    session.require(
        all(label.startswith("quorate.swarm.repository.") for label in labels), "the move is no longer recorded"
    )
    world.deploy()
    world.settle()


@episode(KILLED, KILLED, DEPLOYMENT, OVERLAP, weight=3, phases=_PHASES)
def move_data(session: Session) -> None:
    _move(session, _stack_move(session))


@episode(weight=2, phases=_PHASES)
def deployed_move(session: Session) -> None:
    """An automatic deployment does not know of the move."""
    session.twist = replace(session.twist, disturbance=DEPLOYMENT)
    _move(session, _stack_move(session))


@episode(weight=2, phases=_PHASES)
def cancelled_move(session: Session) -> None:
    """Once the services may have started on the target, the cancellation may refuse, and the move is finished."""
    world = session.world
    request = _stack_move(session)
    _provide(session, request)
    sources = _hosts_with_tasks(world, request.moves)
    session.interrupt(request)
    is_early = phase_of_move(world.swarm().settings) in _PHASES[:-1]
    cancellation = replace(request, variables={"move_data_cancel": True}, must_succeed=is_early)
    session.play(cancellation, baseline=[])
    if is_early:
        _finish(session, request, sources)
    else:
        session.play(request, baseline=[])
        _finish(session, request, {request.variables["move_data_target"]})


@episode(weight=2, phases=("copying", "copying", "stopped"))
def stuck_move(session: Session) -> None:
    """Other work goes on while a move is interrupted."""
    world = session.world
    request = _stack_move(session)
    _provide(session, request)
    back_up(session)
    session.interrupt(request)
    changes = world.leftovers()
    session.play(replace(cold_backup(), must_succeed=False, spares=changes))
    others = [stack for stack in data_stacks(world) if world.of_stack(stack) != request.moves]
    if others:
        session.play(replace(data_restore(session, others[:1]), spares=world.leftovers()))
    session.play(request, baseline=[])
    _finish(session, request, {request.variables["move_data_target"]})


@episode(workers=1, weight=2)
def move_then_loss(session: Session) -> None:
    """The managers are lost between a move and the next backup."""
    request = _stack_move(session)
    _provide(session, request)
    back_up(session, anew=True)
    session.play(request)
    restore(session, session.world.managers, keep_addresses=True, moved=request.moves)


def _evacuation(session: Session, playbook: str, hosts: Sequence[str]) -> tuple[str, Request]:
    """Returns the one of these hosts that most services have data on, and a request that moves that data away."""
    world = session.world
    state = world.observe()
    tied = [service for service in world.services.values() if not service.has_data_per_host]
    residents = {host: [each.name for each in tied if copies_in_place(state, each, host)] for host in hosts}
    source = max(hosts, key=lambda host: len(residents[host]))
    names = residents[source]
    target = _prepare(session, names, source)
    request = _request(playbook, names, target, **{f"{playbook}_move_data": True})
    return source, request


@episode(
    KILLED,
    DEPLOYMENT,
    workers=1,
    weight=2,
    position=1,
    needs=lambda each: is_movable(each) and "w1" in each.homes,
    phases=_PHASES,
)
def retired_worker(session: Session) -> None:
    world = session.world
    name, request = _evacuation(session, "remove_node", world.workers)
    _move(session, request.given(remove_node_node=name), name)
    world.retire(name)
    session.require(len(world.swarm().nodes) == len(world.members), f"{name} is removed")


@episode(KILLED, needs=lambda each: is_movable(each) and "m1" in each.homes, phases=_PHASES)
def relieved_manager(session: Session) -> None:
    world = session.world
    name, request = _evacuation(session, "drain_managers", world.managers)
    world.drained.add(name)
    _move(session, request.given(drain_managers_nodes=name), name)
    world.activate()


@episode(KILLED, position=-1, needs=_is_crowded, phases=_PHASES)
def spread_data(session: Session) -> None:
    """The replicas of a service have outgrown their node."""
    world = session.world
    name = choose(session, _is_crowded).name
    world.redefine(name, pin="")
    _prepare(session, [name])
    for host in world.members - set(world.services[name].homes):
        world.prepare(
            host, [*preparation.provided_files(world.services[name]), *preparation.image(world.services[name])]
        )
    variables = {"rebalance_services": name, "rebalance_move_data": True}
    session.operate(Request("rebalance", variables, asked=[name], moves=[name]))
    hosts = _hosts_with_tasks(world, [name])
    session.require(len(hosts) > 1, f"{name} runs on several nodes")
