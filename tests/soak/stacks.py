# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The applications: one stack for each way in which users lay out their data."""

from __future__ import annotations

import random
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from soak.records import SUFFIX, WRITER

Json = dict[str, Any]

NETWORK = "site_net"
SECRET = "site_secret"
#: The global service whose tasks call each other.
MESH = "site_mesh"
PUBLISHED_PORT = 8080
#: Size of the page that the tasks of MESH serve: several full-size packets.
PAGE_SIZE = 20000
_SERVER = f"head -c {PAGE_SIZE} /dev/zero > /tmp/page; httpd -h /tmp; trap 'exit 0' TERM; sleep 1d & wait"
_BACKUP = "quorate.swarm.backup"
_SECOND = 10**9
#: The content of the files that no recovery point may have.
EXCLUDED = "excluded-from-backups"


@dataclass(frozen=True)
class Service:
    """A service as its stack file has it.

    Attributes:
        homes: The hosts on which its replicas start, one on each. Without any, Swarm chooses.
        pin: What keeps it on its home: `hostname`, `id`, `label`, or nothing.
        replicas: 0 for a global service.
        preparation: A script for its home, before the first deployment.
        prologue: What each task runs first.
        directories: What provisioning creates on a host that replaces its home.
    """

    name: str
    mounts: tuple[Json, ...] = ()
    homes: tuple[str, ...] = ()
    pin: str = ""
    replicas: int = 1
    labels: Mapping[str, str] = field(default_factory=dict)
    image: str = "busybox:latest"
    is_published: bool = False
    preparation: str = ""
    directories: tuple[str, ...] = ()
    prologue: str = ""

    @property
    def stack(self) -> str:
        return self.name.partition("_")[0]

    @property
    def targets(self) -> list[str]:
        return [mount["Target"] for mount in self.mounts]

    def streams(self, slot: str) -> list[str]:
        return [f"{self.name}.{slot}:{target}" for target in self.targets]

    def constraints(self, node_ids: Mapping[str, str]) -> list[str]:
        if not self.pin:
            return []
        home = self.homes[0]
        if self.pin == "id":
            return [f"node.id=={node_ids[home]}"]
        return [f"node.hostname=={home}" if self.pin == "hostname" else f"node.labels.home=={home}"]

    def spec(self, ledger: str, ids: Mapping[str, str]) -> Json:
        """Its spec for the Engine API. *ids* has those of the nodes, the network and the secret, by name."""
        slot = "{{.Task.Slot}}" if self.replicas else "{{.Node.Hostname}}"
        container: Json = {
            "Image": self.image,
            "Command": ["sh", "-c", self.prologue + WRITER if self.mounts else _SERVER],
            "Env": [f"SERVICE={self.name}", f"SLOT={slot}", f"MOUNTS={' '.join(self.targets)}", f"LEDGER={ledger}"],
            "Mounts": list(self.mounts),
            "StopGracePeriod": 2 * _SECOND,
        }
        task: Json = {
            "ContainerSpec": container,
            "Placement": {"Constraints": self.constraints(ids)},
            "RestartPolicy": {"Condition": "any", "Delay": 2 * _SECOND},
        }
        spec: Json = {
            "Name": self.name,
            "Labels": {"com.docker.stack.namespace": self.stack, **self.labels},
            "Mode": {"Replicated": {"Replicas": self.replicas}} if self.replicas else {"Global": {}},
            "TaskTemplate": task,
        }
        if self.name == MESH:
            task["Networks"] = [{"Target": ids[NETWORK]}]
            spec["EndpointSpec"] = {"Mode": "dnsrr"}  # a virtual IP needs IPVS, which the lab's kernel may lack
        if self.stack == "front":
            file = {"Name": "secret", "UID": "0", "GID": "0", "Mode": 0o444}
            container["Secrets"] = [{"SecretID": ids[SECRET], "SecretName": SECRET, "File": file}]
        if self.is_published:
            spec["EndpointSpec"] = {"Ports": [{"TargetPort": 80, "PublishedPort": PUBLISHED_PORT}]}
        return spec


def _volume(name: str, target: str = "/data", **options: Any) -> Json:
    return {"Type": "volume", "Source": name, "Target": target, "VolumeOptions": options}


def _bind(path: str) -> Json:
    return {"Type": "bind", "Source": path, "Target": "/data"}


def _dump(service: str, size: str = "1000") -> dict[str, str]:
    """The labels of a dump of *size* bytes and the records, which come last so that a short dump loses them."""
    file = f"/data/{service}{SUFFIX}"
    return {
        f"{_BACKUP}.dump": f"head -c {size} /dev/zero; cat {file}",
        f"{_BACKUP}.restore": f"tr -d '\\000' > {file}",
    }


def _pinned(name: str, rng: random.Random, hosts: Sequence[str], *mounts: Json, **more: Any) -> Service:
    return Service(name, mounts, (rng.choice(hosts),), rng.choice(("hostname", "id", "label")), **more)


def pinned(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    return [_pinned("pinned_db", rng, hosts, _volume("pinned_data"), _volume("pinned_log", "/log"))]


def unpinned(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    return [Service("unpinned_db", (_volume("unpinned_data"),), (rng.choice(hosts[-2:]),))]


def slots(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    homes = tuple(rng.sample(hosts, min(2, len(hosts))))
    return [Service("slots_db", (_volume("slots_data{{.Task.Slot}}"),), homes, replicas=2)]


def shared(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    database = _pinned("shared_db", rng, hosts, _volume("shared_data"), labels=_dump("shared_db"))
    return [database, Service("shared_web", database.mounts, database.homes, database.pin)]


def subpath(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    root = "/var/lib/docker/volumes/subpath_data/_data"
    preparation = f"docker volume create subpath_data && mkdir {root}/db {root}/web"
    mount = _volume("subpath_data", Subpath="db")
    database = _pinned("subpath_db", rng, hosts, mount, labels=_dump("subpath_db"), preparation=preparation)
    return [database, Service("subpath_web", (_volume("subpath_data", Subpath="web"),), database.homes, database.pin)]


def nested(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    labels = {f"{_BACKUP}.method": rng.choice(("live", "pause"))}
    outer = _pinned("nested_web", rng, hosts, _bind("/srv/nested"), labels=labels, directories=("/srv/nested/db",))
    labels = rng.choice(({}, _dump("nested_db")))
    return [outer, Service("nested_db", (_bind("/srv/nested/db"),), outer.homes, outer.pin, labels=labels)]


def bound(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    driver = {"Name": "local", "Options": {"type": "none", "o": "bind", "device": "/srv/bound"}}
    return [_pinned("bound_db", rng, hosts, _volume("bound_data", DriverConfig=driver), directories=("/srv/bound",))]


def linked(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    """A volume that was moved to another disk. In the lab, /srv and the data root are different file systems."""
    root = "/var/lib/docker/volumes/linked_data/_data"
    preparation = f"docker volume create linked_data && rmdir {root} && mkdir /srv/linked && ln -s /srv/linked {root}"
    return [_pinned("linked_db", rng, hosts, _volume("linked_data"), preparation=preparation)]


def everywhere(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    return [Service("everywhere_agent", (_volume("everywhere_data"),), replicas=0)]


def dumps(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    """Dumps of about the size that the pipes between a container and restic hold."""
    size = f"$(({rng.randrange(1_300_000, 1_400_000)} + SLOT * 70000))"
    mount = _volume("dumps_data{{.Task.Slot}}")
    return [_pinned("dumps_db", rng, hosts, mount, labels=_dump("dumps_db", size), replicas=3)]


def built(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    """A service whose image is in no registry."""
    preparation = "docker create --name build busybox:latest && docker commit build built:1 && docker rm build"
    more = {"image": "built:1", "labels": {f"{_BACKUP}.image": "true"}, "preparation": preparation}
    return [_pinned("built_app", rng, hosts, _volume("built_data"), **more)]


def cached(rng: random.Random, hosts: Sequence[str]) -> list[Service]:
    """Two services exclude the caches of one volume. One also excludes the records of the other, which must be kept."""
    prologue = f"mkdir -p /data/cache /data/a/b; echo {EXCLUDED} | tee /data/cache/page /data/a/b/upload.tmp"
    patterns = "/data/cache,*.tmp"
    labels = {f"{_BACKUP}.method": rng.choice(("live", "pause")), f"{_BACKUP}.exclude": patterns}
    database = _pinned("cached_db", rng, hosts, _volume("cached_data"), labels=labels, prologue=prologue)
    labels = {**labels, f"{_BACKUP}.exclude": f"{patterns},cached_db*"}
    return [database, Service("cached_web", database.mounts, database.homes, database.pin, labels=labels)]


LAYOUTS: dict[str, Callable[[random.Random, Sequence[str]], list[Service]]] = {
    layout.__name__: layout
    for layout in (pinned, unpinned, slots, shared, subpath, nested, bound, linked, everywhere, dumps, built, cached)
}


def stateless(*, is_published: bool) -> list[Service]:
    """The services without data that every swarm has."""
    return [Service(MESH, replicas=0), Service("front_web", replicas=2, is_published=is_published)]
