# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restic repository as a place for archives."""

from __future__ import annotations

import contextlib
import posixpath
import typing as t
from pathlib import Path

from .. import say
from ..errors import CopyFailed
from ..host.disk import replace_file
from ..listing import abridged
from ..restic.restic_program import READ_CONFIG, UNLOCK, ResticProgram
from .manifest import cluster_of_name, time_of_name
from .retention import UNRECORDED, archive_copies

#: The tag of every snapshot of an archive.
TAG = "quorate-swarm"
_SERIES = "series="


class Restic:
    """A restic repository, with a time limit for each command.

    Listing and reading take no lock, so a restore works from a repository that is read-only or has a stale lock. After
    prepare() they do: the copy of another swarm may prune the repository at the same time.
    """

    def __init__(
        self, environment: t.Mapping[str, str], *, timeout: float, prune: bool = True, use_cache: bool = True
    ) -> None:
        self._restic = ResticProgram(environment, timeout=timeout, options=[] if use_cache else ["--no-cache"])
        self._prune = prune
        self._read_options = ["--no-lock"]
        #: The IDs of the snapshots that have each archive.
        self._snapshots: dict[str, list[str]] = {}
        #: The names of the archives that store() has added.
        self.stored: set[str] = set()

    def prepare(self, *, initialize: bool, check_mode: bool) -> bool:
        """Verify that the repository opens, or create it if that is allowed. It removes the locks of dead processes.

        Returns whether it was, or would be, created.
        """
        if not check_mode:
            self._read_options = []
        probe = READ_CONFIG if check_mode else UNLOCK
        return self._restic.prepare(initialize=initialize, check_mode=check_mode, probe=probe)

    def archives(self) -> list[str]:
        """List the names of all archives, newest first. Those dated in the future come last."""
        self._index(self._restic.snapshots("--tag", TAG, *self._read_options))
        return archive_copies(self._snapshots)

    def all_archives(self) -> list[str]:
        """List the names of all archives, from a listing that must be complete. Raises CopyFailed if restic has skipped a snapshot."""
        listing = self._restic.listing("--tag", TAG, *self._read_options)
        self._index(listing.snapshots)
        names = archive_copies(self._snapshots)
        if not listing.is_whole:
            cause = f"restic cannot read the snapshots {abridged(listing.unreadable)}, which may have a newer one"
            remedy = f"Run again, or name one of the other archives: {abridged(names) or 'there are none'}"
            raise CopyFailed("find the newest archive", cause, remedy)
        return names

    def series(self, cluster: str) -> tuple[dict[str, str], str]:
        """Return the retention series of each archive of a swarm, and why the list may be incomplete (empty if it is complete)."""
        listing = self._restic.listing("--tag", TAG, *self._read_options)
        self._index(listing.snapshots)
        recorded = {snapshot["id"]: _series_in(snapshot["tags"]) for snapshot in listing.snapshots}
        # Two runs may have stored one archive at the same time. It then belongs to neither series alone.
        series = {}
        for name, snapshots in self._snapshots.items():
            if cluster_of_name(name) == cluster:
                series_names = {recorded[snapshot] for snapshot in snapshots}
                series[name] = "+".join(sorted(series_names))
        if listing.is_whole:
            return series, ""
        return series, f"restic cannot read {len(listing.unreadable)} of its snapshots, such as {listing.unreadable[0]}"

    def _index(self, snapshots: t.Iterable[t.Mapping[str, t.Any]]) -> None:
        self._snapshots = {}
        for snapshot in snapshots:
            for path in snapshot.get("paths") or ():
                self._snapshots.setdefault(posixpath.basename(path), []).append(snapshot["id"])

    def has(self, name: str, checksum: str) -> bool:
        """Whether the repository has an archive of that name. The caller verifies its content by reading it back."""
        return name in self.archives()

    def store(self, archive: Path, series: str, sheet: str = "") -> None:
        """Store an archive with any recovery sheet, and record its series. The file must have a valid archive name."""
        created = time_of_name(archive.name).replace("T", " ").rstrip("Z")
        tags = f"{TAG},swarm={cluster_of_name(archive.name)},{_SERIES}{series}"
        # By a relative path the archive lies at the top of the snapshot, wherever it was on this host.
        with _place_sheet_beside(archive, sheet) as names:
            command = ["backup", "--quiet", "--time", created, "--tag", tags, archive.name, *names]
            self._restic.run(command, directory=archive.parent)
        self.stored.add(archive.name)

    def read(self, name: str, target: t.IO[bytes] | None = None) -> str:
        """Read a whole archive from the repository, optionally into a file. Returns its SHA-256."""
        if name not in self._snapshots and name not in self.archives():
            raise CopyFailed(
                f"find {name} in the repository", "restic does not list it", "Run " + say.command("restic check")
            )
        return self._restic.run(["dump", self._snapshots[name][-1], f"/{name}", *self._read_options], output=target)

    def remove(self, names: t.Sequence[str]) -> None:
        """Forget these archives, and prune their data.

        restic's own retention rules are not used, because they would count archives that are dated in the future.
        """
        self._restic.forget([snapshot for name in names for snapshot in self._snapshots[name]], prune=self._prune)


@contextlib.contextmanager
def _place_sheet_beside(archive: Path, sheet: str) -> t.Iterator[list[str]]:
    """Put any recovery sheet into the directory of an archive for the block. Yields the names of the new files."""
    if not sheet:
        yield []
        return
    # restic sorts the paths of a snapshot, and the archive must stay the first.
    path = archive.with_name(f"{archive.name.partition('.')[0]}.txt")
    replace_file(path, sheet.encode())
    try:
        yield [path.name]
    finally:
        path.unlink(missing_ok=True)


def _series_in(tags: t.Iterable[str]) -> str:
    return next((tag[len(_SERIES) :] for tag in tags if tag.startswith(_SERIES)), UNRECORDED)
