# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the scenarios of data backups need: a repository read with plain restic, fresh hosts, and stand-ins for programs."""

from __future__ import annotations

import functools
import hashlib
import json
import os
import re
import subprocess
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from quorate_lab import Host, Lab
from quorate_lab.process import execute

from .runner import AnsibleRun
from .s3 import Bucket

#: The runner fails a test in which this shows (helpers.watch.SECRET).
PASSWORD = "kept-from-everybody-repository"
#: A glob pattern for the directories of the hosts' stores.
HOST_STORES = "volumes-*"


@dataclass(frozen=True)
class Point:
    id: str
    is_complete: bool
    snapshot: str


@dataclass(frozen=True)
class Repository:
    """A value of swarm_data_repository, opened as docs/reference/recovery_point_format.md describes it."""

    #: A directory of this machine, or the address of a backend.
    location: str
    environment: Mapping[str, str] = field(default_factory=dict, repr=False)
    #: It is helpers.watch.BACKUP_PASSWORD if the setting is a plain path.
    password: str = field(default=PASSWORD, repr=False)

    @classmethod
    def in_bucket(cls, bucket: Bucket) -> Repository:
        return cls(bucket.repository(), bucket.environment)

    def variables(self, **keys: Any) -> dict[str, Any]:
        """The variables of a run that uses it, with further keys such as keep_last."""
        place = "directory" if self.location.startswith("/") else "repository"
        value = {place: self.location, "password": self.password, "environment": dict(self.environment)}
        return {"swarm_data_repository": {**value, "initialize": True, **keys}}

    def restic(
        self, part: str, *args: str, password: str | None = None, check: bool = True
    ) -> subprocess.CompletedProcess[str]:
        """Run restic on `points` or on a store, by default with the password of that part."""
        if password is None:
            password = password_of(part, self.password)
        own = {"RESTIC_REPOSITORY": f"{self.location}/{part}", "RESTIC_PASSWORD": password}
        environment = {"PATH": os.environ["PATH"], **self.environment, **own}
        return execute(["restic", "--no-cache", "--no-lock", *args], env=environment, check=check, timeout=300)

    def snapshots(self, part: str) -> list[dict[str, Any]]:
        return list(json.loads(self.restic(part, "snapshots", "--json").stdout))

    def host_stores(self) -> list[str]:
        """The names of the hosts' stores, as `points` records them."""
        records = (snapshot for snapshot in self.snapshots("points") if "quorate-swarm-stores-1" in snapshot["tags"])
        tags = {tag for record in records for tag in record["tags"]}
        return sorted(tag.removeprefix("store=") for tag in tags if tag.startswith("store="))

    def store_of(self, host: str) -> str:
        """The only store of the host with this inventory name."""
        digest = hashlib.sha256(host.encode()).hexdigest()[:8]
        (store,) = [store for store in self.host_stores() if f"-{digest}" in store]
        return store

    def parts(self) -> list[str]:
        """The names of all its restic repositories."""
        return ["points", "volumes", *self.host_stores()]

    def data_snapshots(self) -> list[dict[str, Any]]:
        """The snapshots of `volumes` and of the hosts' stores."""
        return [snapshot for store in ("volumes", *self.host_stores()) for snapshot in self.snapshots(store)]

    def points(self) -> list[Point]:
        """The recovery points, oldest first."""
        stored = [snapshot for snapshot in self.snapshots("points") if "quorate-swarm-point" in snapshot["tags"]]
        found = (Point(point_of(snapshot), "complete" in snapshot["tags"], snapshot["id"]) for snapshot in stored)
        return sorted(found, key=lambda point: point.id)

    def manifest(self, point: Point) -> dict[str, Any]:
        return dict(json.loads(self.restic("points", "dump", point.snapshot, "/manifest.json").stdout))

    def extract(self, point: Point, source: str, target: Path) -> Path:
        """Restore the files of one volume of a point below *target*, and return their directory."""
        (copy,) = [each for each in self.manifest(point)["copies"] if each["source"] == source]
        self.restic(copy.get("store", "volumes"), "restore", f"--target={target}", copy["snapshot"])
        return target / str(copy["entry"])


@functools.cache
def password_of(part: str, password: str = PASSWORD) -> str:
    """The password of `points` or of a store, given that of the user."""
    if part == "points":
        return password
    salt = f"quorate.swarm {part}".encode()
    return hashlib.scrypt(password.encode(), salt=salt, n=32768, r=8, p=1, maxmem=64 << 20, dklen=32).hex()


def point_of(snapshot: Mapping[str, Any]) -> str:
    """The ID of the recovery point that a snapshot is tagged with."""
    (tag,) = [tag for tag in snapshot["tags"] if tag.startswith("point=")]
    return str(tag.removeprefix("point="))


def typed(**variables: str) -> list[str]:
    """Variables as an operator types them, which makes each a string."""
    return [word for name, value in variables.items() for word in ("-e", f"{name}={value}")]


def failure_of(run: AnsibleRun) -> str:
    """What the last failed task of a failed run printed, on one line."""
    assert run.rc == 2, run.readable()[-4000:]
    from_the_failure_on = run.stdout.rpartition("fatal: ")[2]
    printed = re.split(r"^(?:TASK|PLAY) ", from_the_failure_on, maxsplit=1, flags=re.MULTILINE)[0]
    return " ".join(printed.split())


def replace_all_hosts(lab: Lab, names: Sequence[str]) -> None:
    """Destroy every host, and boot fresh ones at addresses that none of them had."""
    former = {host.address for host in lab.hosts.values()}
    for name in list(lab.hosts):
        lab.rm(name)
    unused = (address for address in lab.network.addresses() if address not in former)
    for name in names:
        lab.add(name, address=next(unused))


def replace_in_place(lab: Lab, names: Iterable[str]) -> None:
    """Destroy hosts, and boot blank ones with their names and addresses."""
    for name in names:
        address = lab.host(name).address
        lab.rm(name)
        lab.add(name, address=address)


def local_repository(host: Host, path: str) -> dict[str, str]:
    """Create a restic repository on a host, and return the module options for it."""
    host.run(["restic", "init", f"--repo={path}", "--password-file=/dev/stdin"], input=PASSWORD)
    return {"repository": path, "password": PASSWORD}


def paused(host: Host) -> list[str]:
    return host.docker("ps", "--filter=status=paused", "--format={{.Names}}").split()


def volumes(host: Host) -> list[str]:
    return sorted(host.docker("volume", "ls", "--quiet").split())


@contextmanager
def wrapped(directory: Path, program: str, script: str) -> Iterator[None]:
    """Put a shell script with the name of a program into *directory*. The program, `$real`, runs after it."""
    wrapper = directory / program
    wrapper.write_text(f'#!/bin/sh\nreal=$(PATH=/usr/sbin:/usr/bin command -v {program})\n{script}\nexec $real "$@"\n')
    wrapper.chmod(0o755)
    try:
        yield
    finally:
        wrapper.unlink(missing_ok=True)


def programs_of(host: Host) -> Path:
    """The directory that comes first on the PATH of a host."""
    return host.disk / "usr/local/bin"


#: Wrappers that hold a module at a step, and then create /run/reached. Transfers are real, and slowed down to 64 KiB/s.
HOLD = "touch /run/reached; while [ -e /run/reached ]; do sleep 0.1; done"
STEPS = {
    "pause": ("cp", f'if [ "$1" = --archive ]; then {HOLD}; exit 1; fi'),
    "copy": ("cp", f'if [ "$1" = --archive ]; then $real "$@"; {HOLD}; exit 1; fi'),
    "upload": ("restic", 'case " $* " in *" backup "*) set -- --limit-upload=64 "$@"; SOON;; esac'),
    "download": ("restic", 'case " $* " in *" restore "*) set -- --limit-download=64 "$@"; SOON;; esac'),
}


@contextmanager
def held(host: Host, step: str) -> Iterator[Path]:
    """Yield the file that appears when a module on *host* is at *step*."""
    program, script = STEPS[step]
    reached = host.disk / "run/reached"
    try:
        with wrapped(programs_of(host), program, script.replace("SOON", "(sleep 4; touch /run/reached) >&- 2>&- &\n")):
            yield reached
    finally:
        reached.unlink(missing_ok=True)
