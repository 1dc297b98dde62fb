# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A service with a volume, the repository of its backups, and the test's own record of what each point must hold."""

from __future__ import annotations

import hashlib
import os
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from helpers.backup import create_service
from helpers.data import Point, Repository

from quorate_lab import Host, mounts
from quorate_lab.errors import LabError
from quorate_lab.process import execute

VOLUME = "files"
KEEP_LAST = 2
#: Bytes of the repository's disk. With less than 1 GiB free, every backup that removes a point also prunes.
_DISK = 600 << 20
_FILE = 2 << 20

#: The SHA-256 of each file, by name.
Content = dict[str, str]


def content_of(directory: Path) -> Content:
    return {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in directory.iterdir()}


class DataSite:
    """The data of one lab. The repository has a disk of its own in *directory*, so that it can lose its power.

    Attributes:
        written: What the test has last written to the volume.
        recorded: What the volume held during the backup of each point that was ever listed.
        listed: The points at the last call of record_points(), oldest first.
        earlier: The points before the last run.
    """

    def __init__(self, host: Host, directory: Path) -> None:
        self._host = host
        self._image = directory / "repository.ext4"
        self._disk = directory / "repository"
        self._disk.mkdir()
        execute(["mkfs.ext4", "-q", str(self._image), f"{_DISK >> 10}k"])
        mounts.mount_disk(self._image, self._disk)
        self.path = self._disk / "data"
        self.repository = Repository(str(self.path))
        self.volume = host.docker_directory / "volumes" / VOLUME / "_data"
        self._constant = os.urandom(_FILE)
        self.written: Content = {}
        self.recorded: dict[Point, Content] = {}
        self.listed: list[Point] = []
        self.earlier: list[Point] = []
        create_service(host, "app", "--label=quorate.swarm.backup=true", f"--mount=source={VOLUME},target=/data")

    def write(self) -> None:
        """Give the next backup one file that all points share, and one of its own."""
        files = {"constant": self._constant, "changing": os.urandom(_FILE)}
        for name, octets in files.items():
            (self.volume / name).write_bytes(octets)
        self._host.run("sync --file-system /var/lib/docker")
        self.written = {name: hashlib.sha256(octets).hexdigest() for name, octets in files.items()}
        self.earlier = self.listed

    def record_points(self) -> None:
        """List the points. A new one must hold what was last written."""
        self.listed = self.repository.points()
        for point in self.listed:
            self.recorded.setdefault(point, self.written)

    def losses(self) -> Iterator[str]:
        """Name the points that are gone too early, and those from which plain restic does not restore the record."""
        complete = [point for point in self.recorded if point.is_complete]
        for point in complete[-KEEP_LAST:]:
            if point not in self.listed:
                yield f"point {point.id} is gone, although keep_last is {KEEP_LAST}"
        for point in complete:
            if point in self.listed:
                yield from self._differences(point)

    def _differences(self, point: Point) -> Iterator[str]:
        with tempfile.TemporaryDirectory() as target:
            try:
                if content_of(self.repository.extract(point, VOLUME, Path(target))) != self.recorded[point]:
                    yield f"point {point.id} has other data than the volume had"
            except LabError as error:
                yield f"point {point.id} does not restore: {error}"

    def damage(self) -> Iterator[str]:
        """Name what restic finds when it reads everything."""
        for part in self.repository.parts():
            checked = self.repository.restic(part, "check", "--read-data", check=False)
            if checked.returncode:
                yield f"restic check fails on {part}: {checked.stderr[-1000:]}"

    def locked_parts(self) -> list[str]:
        return sorted({lock.parents[1].name for lock in self.path.glob("*/locks/*")})

    @contextmanager
    def duplicate(self) -> Iterator[Repository]:
        """Yield a duplicate of the repository, so that a run cannot clear away what the next backup has to meet."""
        with tempfile.TemporaryDirectory() as directory:
            yield Repository(shutil.copytree(self.path, f"{directory}/data"))

    def cut_power(self) -> None:
        """Drop what was not synced to the repository's disk."""
        mounts.lose_unsynced(self._disk)
        mounts.unmount(self._disk)
        mounts.mount_disk(self._image, self._disk)
