# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A service as its stack file has it, with what its owner intends it to do."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from soak import applications
from soak.applications import APPENDS, READS

Json = dict[str, Any]

NETWORK, SECRET, CONFIG = "site_net", "site_secret", "site_config"
#: The global service whose tasks call each other, and the replicated one that may publish a port.
MESH, FRONT = "site_mesh", "front_web"
PUBLISHED_PORT = 8080
BACKUP = "quorate.swarm.backup"
#: The value of swarm_disposable_volumes.
DISPOSABLE = ["*_cache"]
#: The file that provisioning puts into a directory.
PROVIDED_FILE = "provided"
SECOND = 10**9
SLOT = "{{.Task.Slot}}"
VOLUMES = "/var/lib/docker/volumes"
BUSYBOX, MISSING_IMAGE = "busybox:latest", "missing:1"
ON_MANAGER, ON_WORKER, NOWHERE = "node.role==manager", "node.role==worker", "node.labels.gpu==true"
REPLICATED, GLOBAL, REPLICATED_JOB, GLOBAL_JOB = "replicated", "global", "replicated-job", "global-job"


class Intent(StrEnum):
    """What the owner knows the service to be doing."""

    RUNNING = "running"
    #: It has exited with 0, and waits for its restart delay of a day.
    RESTING = "resting"
    #: It has exited with 0, and only its owner or a scheduler may start it again.
    FINISHED = "finished"
    #: It has run, and was then scaled to 0.
    STOPPED = "stopped"
    #: No node meets its constraint, or has its image.
    NEVER_STARTED = "never started"
    #: Each task exits with 1 at once.
    FAILING = "failing"


class Kind(StrEnum):
    """Kinds of mounts. The first four have data that must be backed up."""

    VOLUME = "named volume"
    #: A volume whose driver options bind /srv/NAME.
    BOUND = "bound volume"
    #: A volume whose directory is a link to /srv/NAME, which is on another file system.
    LINKED = "linked volume"
    BIND = "bind mount"
    #: A volume or a bind mount that an episode adds. It has papers, and no stream.
    ADDED = "added mount"
    #: A directory or a file that provisioning puts on the hosts.
    PROVIDED = "provided bind mount"
    SYSTEM = "system mount"
    CACHE = "disposable volume"
    ANONYMOUS = "anonymous volume"
    TMPFS = "tmpfs"
    NFS = "network volume"
    PLUGIN = "volume of another driver"


@dataclass(frozen=True)
class Mount:
    kind: Kind
    source: str
    target: str = "/data"
    read_only: bool = False
    subpath: str = ""

    @property
    def has_data(self) -> bool:
        return self.kind in (Kind.VOLUME, Kind.BOUND, Kind.LINKED, Kind.BIND)

    @property
    def is_file(self) -> bool:
        return self.source.endswith(".conf")

    def name(self, slot: str = "1") -> str:
        return self.source.replace(SLOT, slot)

    def directories(self, slot: str = "1") -> list[str]:
        """Where a host may have its files. A linked volume becomes an ordinary one on another host."""
        source = self.name(slot)
        if source.startswith("/"):
            return [source]
        ordinary = f"{VOLUMES}/{source}/_data/{self.subpath}".rstrip("/")
        return {Kind.BOUND: [f"/srv/{source}"], Kind.LINKED: [f"/srv/{source}", ordinary]}.get(self.kind, [ordinary])

    def driver_options(self) -> dict[str, str]:
        if self.kind == Kind.NFS:
            return {"type": "nfs", "o": "addr=192.0.2.1", "device": f":/{self.source}"}
        return {"type": "none", "o": "bind", "device": f"/srv/{self.source}"} if self.kind == Kind.BOUND else {}

    def spec(self) -> Json:
        common = _present(Source=self.source, Target=self.target, ReadOnly=self.read_only)
        if self.kind == Kind.TMPFS:
            return {"Type": "tmpfs", **common}
        if self.source.startswith("/"):
            return {"Type": "bind", **common}
        driver = self.driver_options() and {"Name": "local", "Options": self.driver_options()}
        if self.kind == Kind.PLUGIN:
            driver = {"Name": "rexray/ebs"}
        return {"Type": "volume", **common, "VolumeOptions": _present(Subpath=self.subpath, DriverConfig=driver)}


@dataclass(frozen=True)
class Restart:
    """A restart policy, with times in seconds."""

    condition: str = "any"
    delay: int = 2
    max_attempts: int = 0
    window: int = 0

    def spec(self) -> Json:
        limits = _present(MaxAttempts=self.max_attempts, Window=self.window * SECOND)
        return {"Condition": self.condition, "Delay": self.delay * SECOND, **limits}


@dataclass(frozen=True)
class Service:
    """
    Attributes:
        replicas: How many tasks it has when it runs. A global one has 0.
        homes: The hosts on which its replicas start, in turn. Without any, Swarm chooses.
        pin: What keeps it on its home: `hostname`, `id`, `label`, or nothing.
        rules: Its other constraints.
        restart: None for Docker's default.
        update: Its UpdateConfig.
        uses: Its further settings, out of SETTINGS.
        port: What it publishes in host mode.
        revision: Counts the deployments that have changed its tasks.
        has_fellow_writer: Whether another service can write to its data.
    """

    name: str
    mounts: tuple[Mount, ...] = ()
    intent: Intent = Intent.RUNNING
    mode: str = REPLICATED
    replicas: int = 1
    behaviour: str = APPENDS
    homes: tuple[str, ...] = ()
    pin: str = ""
    rules: tuple[str, ...] = ()
    restart: Restart | None = Restart()
    update: Mapping[str, Any] = field(default_factory=dict)
    uses: frozenset[str] = frozenset()
    labels: Mapping[str, str] = field(default_factory=dict)
    image: str = BUSYBOX
    is_published: bool = False
    port: int = 0
    revision: int = 0
    has_fellow_writer: bool = False

    def __str__(self) -> str:
        mounts = [f"{'read-only ' * mount.read_only}{mount.kind} {mount.source}".strip() for mount in self.mounts]
        place = f"{f'pinned by {self.pin} to' if self.pin else 'starts on'} {'+'.join(self.homes)}" * bool(self.homes)
        words = [self.intent, self.mode, self.restart, self.data and self.behaviour, place, *self.rules, *mounts]
        words += [self.update.get("Order"), *sorted(self.uses), *self.labels]
        return f"{self.name}: {', '.join(str(word) for word in words if word)}"

    @property
    def stack(self) -> str:
        return self.name.partition("_")[0]

    @property
    def runs(self) -> bool:
        return self.intent == Intent.RUNNING

    @property
    def is_job(self) -> bool:
        return self.intent in (Intent.RESTING, Intent.FINISHED)

    @property
    def is_scheduled(self) -> bool:
        """Whether a scheduler such as swarm-cronjob starts it by a forced update."""
        return "swarm.cronjob.enable" in self.labels

    @property
    def is_broken(self) -> bool:
        return self.intent in (Intent.NEVER_STARTED, Intent.FAILING)

    @property
    def is_built(self) -> bool:
        """Whether its image exists only on its home."""
        return self.image not in (BUSYBOX, MISSING_IMAGE) and "/" not in self.image

    @property
    def has_dump(self) -> bool:
        return f"{BACKUP}.dump" in self.labels

    @property
    def data(self) -> list[Mount]:
        """The mounts in which it has records."""
        return [mount for mount in self.mounts if mount.has_data and self.intent != Intent.NEVER_STARTED]

    @property
    def provided(self) -> list[Mount]:
        return [mount for mount in self.mounts if mount.kind == Kind.PROVIDED]

    @property
    def writes(self) -> bool:
        return bool(self.data) and self.behaviour != READS

    @property
    def has_data_per_host(self) -> bool:
        """Whether its data belongs to the host on which it runs, instead of a slot."""
        return not self.replicas or (self.is_job and not self.pin)

    def streams(self, slot: str) -> list[str]:
        return [f"{self.name}.{slot}:{mount.target}" for mount in self.data]

    def eligible(self, hosts: Iterable[str]) -> list[str]:
        """The hosts that meet its constraints. The names of managers begin with m, those of workers with w."""
        role = "m" if ON_MANAGER in self.rules else "w" if ON_WORKER in self.rules else ""
        allowed = [host for host in sorted(hosts) if host.startswith(role) and NOWHERE not in self.rules]
        return [host for host in allowed if not self.pin or host == self.homes[0]]

    def placement(self, node_ids: Mapping[str, str]) -> Json:
        constraints = list(self.rules)
        if self.pin == "id":
            constraints.append(f"node.id=={node_ids[self.homes[0]]}")
        elif self.pin:
            constraints.append(f"node.{'labels.home' if self.pin == 'label' else 'hostname'}=={self.homes[0]}")
        return _present(
            Constraints=constraints,
            Preferences="preference" in self.uses and [{"Spread": {"SpreadDescriptor": "node.labels.home"}}],
            MaxReplicas="replica limit" in self.uses and self.replicas,
        )

    def spec(self, ledger: str, ids: Mapping[str, str]) -> Json:
        """Its spec for the Engine API. *ids* has those of the nodes, NETWORK, SECRET and CONFIG, by name."""
        task = _present(
            ContainerSpec=self._container(ledger, ids),
            RestartPolicy=self.restart and self.restart.spec(),
            Networks="network" in self.uses and [{"Target": ids[NETWORK]}],
            LogDriver="logging" in self.uses and {"Name": "json-file", "Options": {"max-size": "1m"}},
            Resources=_present(
                Limits="limits" in self.uses and {"MemoryBytes": 256 << 20},
                Reservations="reservations" in self.uses and {"MemoryBytes": 16 << 20},
            ),
        )
        ports: list[Json] = [{"TargetPort": 80, "PublishedPort": PUBLISHED_PORT}] if self.is_published else []
        if self.port:
            ports.append({"TargetPort": 80, "PublishedPort": self.port, "PublishMode": "host"})
        return _present(
            Name=self.name,
            Labels={"com.docker.stack.namespace": self.stack, **self.labels},
            Mode=self.mode_spec(),
            TaskTemplate={**task, "Placement": self.placement(ids)},
            UpdateConfig=dict(self.update),
            RollbackConfig="rollback" in self.uses and dict(self.update),
            # A virtual IP needs IPVS, which the lab's kernel may lack.
            EndpointSpec=_present(Mode="network" in self.uses and "dnsrr", Ports=ports),
        )

    def mode_spec(self) -> Json:
        modes: dict[str, Json] = {
            REPLICATED: {"Replicated": {"Replicas": 0 if self.intent == Intent.STOPPED else self.replicas}},
            GLOBAL: {"Global": {}},
            REPLICATED_JOB: {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 1}},
            GLOBAL_JOB: {"GlobalJob": {}},
        }
        return modes[self.mode]

    def _container(self, ledger: str, ids: Mapping[str, str]) -> Json:
        slot = "{{.Node.Hostname}}" if self.has_data_per_host else "1" if self.is_job else SLOT
        targets = " ".join(mount.target for mount in self.data)
        variables = {"SERVICE": self.name, "SLOT": slot, "MOUNTS": targets, "LEDGER": ledger, "REVISION": self.revision}
        container: Json = {
            "Image": self.image,
            "Command": ["sh", "-c", self._script()],
            "Env": [f"{name}={value}" for name, value in variables.items()],
            "Mounts": [mount.spec() for mount in self.mounts],
            "StopGracePeriod": 2 * SECOND,
        }
        if "health check" in self.uses:
            container["Healthcheck"] = {"Test": ["CMD", "true"], "Interval": 8 * SECOND, "Timeout": 60 * SECOND}
        for kind, name in (("Secret", SECRET), ("Config", CONFIG)):
            if kind.lower() in self.uses:
                file = {"Name": name, "UID": "0", "GID": "0", "Mode": 0o444}
                container[f"{kind}s"] = [{f"{kind}ID": ids[name], f"{kind}Name": name, "File": file}]
        return container

    def _script(self) -> str:
        if self.intent == Intent.FAILING:
            return applications.CRASH
        start = "".join(f"date > {mount.target}/page\n" for mount in self.mounts if mount.kind == Kind.CACHE)
        if self.is_job:
            return start + applications.job(self.behaviour)
        if not self.writes:
            return start + (applications.SERVER if self.name in (MESH, FRONT) else applications.IDLE)
        if f"{BACKUP}.exclude" in self.labels:
            start += applications.FILL_EXCLUDED
        return start + applications.writer(self.behaviour)


SETTINGS = (
    "health check", "secret", "config", "network", "limits", "reservations", "logging", "preference", "replica limit",
    "rollback",
)  # fmt: skip


def _present(**fields: Any) -> Json:
    """The Engine API omits empty fields."""
    return {name: value for name, value in fields.items() if value}
