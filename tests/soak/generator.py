# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Generates stacks by combining the properties that public stack files have. The README has their counts.

Each property is drawn by itself. A combination is left out only if it would not work for its owner either, such as
two services that share a local volume but not a node. Rare properties are drawn more often than they occur.
"""

from __future__ import annotations

import random
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TypeVar

from soak import applications
from soak.applications import APPENDS, DELETES, OVERWRITES, READS
from soak.services import (
    BACKUP,
    FRONT,
    GLOBAL,
    GLOBAL_JOB,
    MESH,
    MISSING_IMAGE,
    NOWHERE,
    ON_MANAGER,
    ON_WORKER,
    REPLICATED,
    REPLICATED_JOB,
    SECOND,
    SETTINGS,
    SLOT,
    VOLUMES,
    Intent,
    Kind,
    Mount,
    Restart,
    Service,
)

_Choice = TypeVar("_Choice")

_DAY = 86400
_MAIN = {
    Intent.RUNNING: 14,
    Intent.FINISHED: 4,
    Intent.RESTING: 1,
    Intent.STOPPED: 1,
    Intent.NEVER_STARTED: 2,
    Intent.FAILING: 1,
}
_COMPANION = {Intent.RUNNING: 8, Intent.FINISHED: 5, Intent.RESTING: 3, Intent.STOPPED: 1, Intent.FAILING: 1}
_SYSTEM = (
    Mount(Kind.SYSTEM, "/var/run/docker.sock", "/var/run/docker.sock"),
    Mount(Kind.SYSTEM, "/var/run/docker.sock", "/run/engine.sock", read_only=True),
    Mount(Kind.SYSTEM, VOLUMES, VOLUMES),
    Mount(Kind.SYSTEM, "/", "/rootfs", read_only=True),
    Mount(Kind.SYSTEM, "/proc", "/host/proc", read_only=True),
    Mount(Kind.SYSTEM, "/sys", "/host/sys", read_only=True),
    Mount(Kind.SYSTEM, "/var/log", "/host/log"),
    Mount(Kind.SYSTEM, "/etc/os-release", "/host/os-release", read_only=True),
)


@dataclass(frozen=True)
class Generator:
    """
    Attributes:
        hosts: The names of managers begin with m, those of workers with w.
        has_subpaths: Whether the engine can mount a part of a volume.
        has_nfs: Whether the hosts can mount NFS, and storage of volume plugins.
    """

    rng: random.Random
    hosts: Sequence[str]
    has_subpaths: bool = True
    has_nfs: bool = False

    def swarm(self, stacks: int) -> list[Service]:
        """So many stacks, and the two services without data that every swarm has."""
        mesh = Service(MESH, mode=GLOBAL, replicas=0, uses=frozenset({"network"}))
        front = Service(FRONT, replicas=2, uses=frozenset({"secret"}), is_published=self._chance(0.5))
        return [mesh, front, *(service for number in range(stacks) for service in self.stack(number + 1))]

    def stack(self, number: int) -> list[Service]:
        """A main service, and up to two companions that share its data."""
        main = self._lifecycle(f"app{number}_main", self._pick(_MAIN), may_be_global=True)
        services = [self._placed(self._with_storage(main))]
        main = services[0]
        if main.runs and main.pin and main.writes and main.replicas == 1:
            services += [self._companion(main, name) for name in ("side", "aux")[: self._pick({0: 4, 1: 5, 2: 1})]]
        services = self._with_backup_labels(services)
        return [
            self._with_settings(self._with_other_mounts(service), port=9000 + 3 * number + index)
            for index, service in enumerate(services)
        ]

    def _pick(self, weights: Mapping[_Choice, float]) -> _Choice:
        return self.rng.choices(list(weights), list(weights.values()))[0]

    def _chance(self, probability: float) -> bool:
        return self.rng.random() < probability

    def _lifecycle(self, name: str, intent: Intent, *, may_be_global: bool) -> Service:
        """A service with a mode and a restart policy that lead to this intent."""
        is_global = may_be_global and intent in (Intent.RUNNING, Intent.RESTING, Intent.FINISHED) and self._chance(0.18)
        service = Service(name, intent=intent, mode=GLOBAL if is_global else REPLICATED, replicas=int(not is_global))
        service = replace(service, behaviour=self._pick({APPENDS: 2, OVERWRITES: 1, DELETES: 1}))
        if intent == Intent.RESTING:
            return replace(service, restart=Restart("any", _DAY))
        if intent == Intent.FINISHED:
            style = self._pick({"one-shot": 2, "scheduled": 2, "job mode": 1})
            if style == "scheduled":
                labels = {"swarm.cronjob.enable": "true", "swarm.cronjob.schedule": "0 3 * * *"}
                return replace(service, restart=Restart("none"), labels=labels)
            if style == "job mode":
                service = replace(service, mode=GLOBAL_JOB if is_global else REPLICATED_JOB)
            return replace(service, restart=Restart(self.rng.choice(("none", "on-failure"))))
        if service.is_broken:
            condition = self.rng.choice(("any", "on-failure"))
            restart = self.rng.choice((Restart(condition, 20), Restart(condition, 1, max_attempts=2)))
            return replace(service, restart=restart, behaviour=READS)
        attempts = self._pick({0: 3, 3: 1})
        window = self.rng.choice((0, 120)) if attempts else 0
        restart = Restart(
            self._pick({"any": 5, "on-failure": 5, "none": 1}), self._pick({2: 5, 5: 2, 12: 1}), attempts, window
        )
        return replace(service, restart=None if self._chance(0.3) else restart)

    def _with_storage(self, service: Service) -> Service:
        stack = service.stack
        volume = Mount(Kind.VOLUME, f"{stack}_data")
        if self._chance(0.12 if service.runs and service.replicas else 0.3):
            return service
        if not service.replicas or service.intent == Intent.NEVER_STARTED:
            return replace(service, mounts=(volume,))
        if service.runs and self._chance(0.18):
            per_slot = replace(volume, source=volume.source + SLOT)
            return replace(service, mounts=(per_slot,), replicas=self._pick({2: 3, 3: 1}))
        weights = {
            volume: 7 if service.runs else 20,
            Mount(Kind.BIND, f"/srv/{stack}/data"): 4,
            replace(volume, kind=Kind.BOUND): 1,
            replace(volume, kind=Kind.LINKED): 1,
            replace(volume, subpath="main"): 1.5 * self.has_subpaths,
        }
        mount = self._pick(weights)
        if service.runs and self._chance(0.1):
            return replace(service, mounts=(replace(mount, read_only=mount == volume),), behaviour=READS)
        log = Mount(Kind.VOLUME, f"{stack}_log", self.rng.choice(("/log", "/data/log")))
        return replace(service, mounts=(mount, log) if self._chance(0.2) else (mount,))

    def _placed(self, service: Service) -> Service:
        if service.intent == Intent.NEVER_STARTED:
            return replace(service, rules=(NOWHERE,)) if self._chance(0.6) else replace(service, image=MISSING_IMAGE)
        has_workers = any(host.startswith("w") for host in self.hosts)
        rule = self._pick({"": 10, ON_MANAGER: 3, ON_WORKER: has_workers, "node.platform.os==linux": 1})
        service = replace(service, rules=(rule,) if rule else ())
        if not service.replicas or not service.data:
            return service
        hosts = service.eligible(self.hosts)
        starts_anywhere = all(mount.kind == Kind.VOLUME and not mount.subpath for mount in service.data)
        if starts_anywhere and service.writes and service.replicas < 3 and self._chance(0.5):
            homes = () if service.is_job else self.rng.sample(hosts, min(service.replicas, len(hosts)))
            return replace(service, homes=tuple(homes))
        service = replace(service, homes=(self.rng.choice(hosts),), pin=self.rng.choice(("hostname", "id", "label")))
        if service.runs and self._chance(0.12):
            return replace(service, image=f"{service.stack}:1", labels={f"{BACKUP}.image": "true"})
        return service

    def _companion(self, main: Service, name: str) -> Service:
        service = self._lifecycle(f"{main.stack}_{name}", self._pick(_COMPANION), may_be_global=False)
        mount = main.mounts[0]
        if mount.subpath:
            mount = replace(mount, subpath=name)
        elif mount.kind == Kind.BIND and self._chance(0.5):
            mount = replace(mount, source=f"{mount.source}/{name}")
        elif self._chance(0.3):
            mount, service = replace(mount, read_only=True), replace(service, behaviour=READS)
        return replace(service, mounts=(mount,), homes=main.homes, pin=main.pin)

    def _with_backup_labels(self, services: list[Service]) -> list[Service]:
        """A live copy cannot be expected to have one state of a spool, and a dump has no subdirectories."""
        main = services[0]
        sources = [mount.source for service in services for mount in service.data]
        may_be_live = all(service.behaviour != DELETES for service in services)
        shares_all = all(service.data[:1] == main.data[:1] for service in services)
        excludes = main.runs and main.writes and shares_all and len(main.data) == 1 and self._chance(0.15)
        writable = {service.name for service in services if service.data and not service.data[0].read_only}
        labelled = []
        for service in services:
            labels = dict(service.labels)
            if service.writes and not service.is_job:
                is_outer = any(source.startswith(f"{service.data[0].source}/") for source in sources)
                method = self._pick(
                    {"": 4, "pause": 1, "live": may_be_live, "dump": 3 * (not excludes and not is_outer)}
                )
                if method:
                    labels |= self._dump(service) if method == "dump" else {f"{BACKUP}.method": method}
            if excludes:  # a companion also excludes the records of the main service, which must be kept
                labels[f"{BACKUP}.exclude"] = "/data/cache,*.tmp" + ("" if service is main else f",{main.name}*")
            labelled.append(replace(service, labels=labels, has_fellow_writer=bool(writable - {service.name})))
        return labelled

    def _dump(self, service: Service) -> dict[str, str]:
        """The dumps of replicas have about the size that the pipes between a container and restic hold."""
        size = f"$(({self.rng.randrange(1_300_000, 1_400_000)} + SLOT * 70000))" if service.replicas > 1 else "1000"
        labels = {f"{BACKUP}.dump": applications.dump(size), f"{BACKUP}.restore": applications.RESTORE}
        return labels | ({f"{BACKUP}.dumped": "/data"} if len(service.mounts) > 1 else {})

    def _with_other_mounts(self, service: Service) -> Service:
        name, parent = service.name, f"/srv/{service.stack}"
        is_below = any(mount.source.startswith(f"{parent}/") for mount in service.mounts)
        chances = {
            Mount(Kind.PROVIDED, parent, "/site", read_only=True): 0.4 * is_below,
            Mount(Kind.PROVIDED, f"/opt/{name}", "/settings", read_only=True): 0.08,
            Mount(Kind.PROVIDED, f"/opt/{name}.conf", "/app.conf", read_only=True): 0.08,
            Mount(Kind.CACHE, f"{name}_cache", "/cache"): 0.12,
            Mount(Kind.ANONYMOUS, "", "/anonymous"): 0.06,
            Mount(Kind.TMPFS, "", "/scratch"): 0.06,
            Mount(Kind.NFS, f"{service.stack}_media", "/media"): 0.1 * self.has_nfs,
            Mount(Kind.PLUGIN, f"{name}_disk", "/disk"): 0.1 * self.has_nfs,
            **dict.fromkeys(_SYSTEM, 0.03 if service.replicas else 0.25),
        }
        others = [mount for mount, chance in chances.items() if self._chance(chance)]
        return replace(service, mounts=(*service.mounts, *others))

    def _with_settings(self, service: Service, port: int) -> Service:
        uses = {setting for setting in SETTINGS if self._chance(0.15)}
        if service.mode in (REPLICATED, GLOBAL) and self._chance(0.35):
            update = {
                "Order": self.rng.choice(("stop-first", "start-first")),
                "Parallelism": self.rng.choice((1, 2)),
                "Delay": self.rng.choice((0, SECOND)),
                "FailureAction": "pause" if service.is_job else self.rng.choice(("pause", "continue", "rollback")),
            }
            service = replace(service, update=update)
        if service.update.get("FailureAction", "rollback") == "rollback":
            uses.discard("rollback")
        if service.is_job:
            uses.discard("health check")
        starts_first = service.update.get("Order") == "start-first"  # the new task needs room beside the old one
        if starts_first or service.mode != REPLICATED:
            uses.discard("replica limit")
        has_port = service.runs and service.replicas < 2 and not starts_first and self._chance(0.15)
        return replace(service, uses=frozenset(uses), port=port if has_port else 0)
