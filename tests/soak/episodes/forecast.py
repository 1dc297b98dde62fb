# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Everything but the repository and a registry is lost. The last backup must have said which services return.

Some services are lost for good, so this episode is a history of its own.
"""

from __future__ import annotations

import random
import time
from collections.abc import Mapping, Sequence
from dataclasses import replace

from soak import applications, promises
from soak.episodes.operator import break_dump, fresh_engine
from soak.image_registry import ImageRegistry, serving
from soak.outcomes import GONE, OLDER, RETURNS, Outcome, forecast_is_true, outcome_of
from soak.promises import Run, Violation
from soak.records import Record
from soak.services import BACKUP, Json, Kind, Mount, Service
from soak.session import Abandoned, Request, Session
from soak.state import get
from soak.world import World, within

FORECAST = "forecast"
_UNSAVED_IMAGE = "unsaved_image"
_DESELECTED = "deselected_volume"
_OVERSIZED = "oversized_mount"
_FAILED_DUMP = "failed_dump"
#: The services with a gap, and what must become of them. All others must return.
_GAPS = {_UNSAVED_IMAGE: GONE, _DESELECTED: GONE, _OVERSIZED: GONE, _FAILED_DUMP: OLDER}


def added_services(seed: int, rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    """One service for each source of images and files. The seeds take each gap in turn, and then none."""

    def pinned(name: str, *mounts: Mount) -> Service:
        return Service(name, mounts, homes=(rng.choice(hosts),), pin=rng.choice(("hostname", "id", "label")))

    def provided(path: str) -> Mount:
        return Mount(Kind.PROVIDED, path, "/settings", read_only=True)

    dump = {f"{BACKUP}.dump": applications.dump("1000"), f"{BACKUP}.restore": applications.RESTORE}
    gaps = [
        replace(pinned(_UNSAVED_IMAGE), image="unsaved:1", labels={f"{BACKUP}.image": "false"}),
        replace(pinned(_DESELECTED, Mount(Kind.VOLUME, "deselected_data")), labels={BACKUP: "false"}),
        pinned(_OVERSIZED, provided("/opt/videos")),
        replace(pinned(_FAILED_DUMP, Mount(Kind.VOLUME, "failed_data")), labels=dump),
    ]
    turn = (seed + seed // 5) % 5  # the profiles have the same period
    pulled = "{registry.address}/app:1" + rng.choice(("", "@{registry.digest}"))
    return [
        replace(pinned("built_app", provided("/etc/built")), image="built:1"),
        Service("pulled_app", (provided("/opt/pulled.conf"),), image=pulled),
        *(service for number, service in enumerate(gaps, 1) if turn == number or (turn and rng.random() < 0.2)),
    ]


def forecast(session: Session) -> None:
    world = session.world
    with serving(world.lab) as registry:
        _install(world, registry)
        backups = []
        if _FAILED_DUMP in world.services:
            backups.append(world.ledger.due())
            session.attempt(_backup(world))
            break_dump(session, world.services[_FAILED_DUMP])
            time.sleep(2)  # for a record that the first dump lacks
        backups.append(world.ledger.due())
        forecasts = _last_backup(session)
        run = _recover(session, registry)
        outcomes = _outcomes(world, backups)
    for name, service in world.services.items():
        session.report(forecast_is_true(service, forecasts.get(name), outcomes[name]))
    _judge_restore(session, run, outcomes)
    session.note(
        "; ".join(f"{name} {outcome.kind}" for name, outcome in outcomes.items() if not world.services[name].is_broken)
    )


def _install(world: World, registry: ImageRegistry) -> None:
    for host in world.hosts:
        registry.introduce_to(host)
    for name, service in world.services.items():
        world.redefine(name, image=service.image.format(registry=registry))
    world.install()
    if oversized := world.services.get(_OVERSIZED):
        world.prepare(oversized.homes[0], [f"fallocate -l 11M {oversized.provided[0].source}/film"])


def _backup(world: World) -> Request:
    selection = ["all", *world.read_only_parents()]
    return Request("backup_data", {"swarm_data_select": selection, "swarm_accepted_findings": None})


def _last_backup(session: Session) -> dict[str, Json]:
    """Returns the forecast for each service."""
    gaps = _GAPS.keys() & session.world.services.keys()
    is_strict = not gaps or session.rng.random() < 0.5
    run = session.attempt(_backup(session.world).given(swarm_require_readiness=is_strict))
    if _FAILED_DUMP not in gaps and not (gaps and is_strict):
        session.report(promises.no_false_alarm(run, ()))
    elif run.status == 0:
        session.report([Violation(13, "exit 0, but a gap was to fail the backup")])
    session.report(Violation(13, f"no warning names {name}") for name in sorted(gaps) if not run.complains_of(name))
    swarms = run.stats.get("quorate_backup_data", {}).get("swarms")
    if not swarms or not swarms[0].get("readiness"):
        session.report([Violation(13, "the statistics have no forecast")])
        raise Abandoned
    return {service["name"]: service for service in swarms[0]["readiness"]["services"]}


def _recover(session: Session, registry: ImageRegistry) -> Run:
    """The new controller knows only the repository and the escrow."""
    world = session.world
    names = list(world.lab.hosts)
    engine = fresh_engine(session)
    if "userns" not in engine and session.rng.random() < 0.5:
        engine = "28.5+containerd"
    variables: Json = dict.fromkeys(("swarm_accepted_findings", "swarm_disposable_volumes"))
    keeps_addresses = session.rng.random() < 0.5
    if not keeps_addresses:
        variables["restore_move_address"] = True
        variables["restore_lost_managers"] = [world.addresses[name] for name in world.managers]
    session.note(f"lose all hosts; blank hosts have engine {engine}")
    world.destroy(names)
    session.lose_controller()
    for name in names:
        world.add(name, engine, keeps_address=keeps_addresses, is_blank=True)
        registry.introduce_to(world.lab.hosts[name])
        assert get(world.lab.hosts[name], "/images/json") == []
    return session.attempt(Request("restore", {**variables, "swarm_recovery_point": "latest"}))


def _outcomes(world: World, backups: Sequence[Mapping[str, Record]]) -> dict[str, Outcome]:
    found: dict[str, Outcome] = {}

    def are_as_intended() -> bool:
        state = world.observe()
        for name, service in world.services.items():
            found[name] = outcome_of(state, service, backups)
            if not service.runs and not _could_start(world, service):
                found[name] = Outcome(GONE, "no host has its image and its files")
        return not _unintended(world, found)

    within(15, are_as_intended)
    return found


def _could_start(world: World, service: Service) -> bool:
    hosts = [world.lab.hosts[name] for name in service.eligible(world.lab.hosts)]
    return any(
        get(host, f"/images/{service.image}/json")
        and all((host.disk / mount.source.lstrip("/")).exists() for mount in service.provided)
        for host in hosts
    )


def _unintended(world: World, outcomes: Mapping[str, Outcome]) -> list[str]:
    sound = [name for name, service in world.services.items() if not service.is_broken]
    return [name for name in sound if outcomes[name].kind != _GAPS.get(name, RETURNS)]


def _judge_restore(session: Session, run: Run, outcomes: Mapping[str, Outcome]) -> None:
    """A true forecast excuses no avoidable loss, and the restore must name what it could not bring back."""
    world = session.world
    for name in _unintended(world, outcomes):
        session.report(
            [Violation(2, f"by its settings {name} {_GAPS.get(name, RETURNS)}, but {outcomes[name].evidence}")]
        )
    lost = [name for name in world.services if _GAPS.get(name) == GONE]
    broken = [name for name, service in world.services.items() if service.is_broken]
    session.report(promises.no_false_alarm(run, [*lost, *broken]))
    session.report(Violation(2, f"no warning names {name}") for name in lost if not run.complains_of(name))
    session.report(promises.older_data_is_named(run, world.services.keys() & {_FAILED_DUMP}))
