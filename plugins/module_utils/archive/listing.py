# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List archives by their manifests."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import typing as t
from pathlib import Path

from .. import say
from ..errors import SwarmError
from .formats import open_reader
from .manifest import ENCRYPTED, STATE, archive_name, plain_name, time_of_name
from .manifest_search import ManifestSearch
from .password_record import salt_of
from .readers.reader import FILE, is_macos_metadata
from .retention import archive_copies


@dataclasses.dataclass(frozen=True)
class ListedArchive:
    """An archive of a directory: its manifest, or what is wrong with it.

    An archive from another tool has no manifest, and may have other problems too.
    """

    path: Path
    size: int
    manifest: dict[str, t.Any] | None
    problem: SwarmError | None = None
    is_foreign: bool = False

    @property
    def created(self) -> str:
        """When the backup was made, ISO 8601; by the file name when the manifest cannot be read."""
        return self.manifest["created"] if self.manifest else time_of_name(self.path.name)


def describe(path: Path, *, quick: bool = False) -> ListedArchive:
    """Describe an archive by its size and manifest, reading only up to the manifest. A problem is returned, not raised.

    With `quick`, give up at the first file that is no part of a swarm state: the path may be any large tar file.
    """
    size = 0
    try:
        with open_reader(path) as reader:
            size = reader.size
            search = ManifestSearch(reader)
            for member in reader.members():
                if is_macos_metadata(member.name):
                    continue
                if search.offer(member) and search.manifest:
                    return ListedArchive(path, size, search.manifest)
                if quick and member.kind == FILE and STATE not in member.name:
                    break
            return ListedArchive(path, reader.size, None, problem=search.not_found(), is_foreign=True)
    except SwarmError as problem:
        return ListedArchive(path, size, None, problem=problem)


def list_archives(directory: Path) -> list[ListedArchive]:
    """Return the archives of a directory by their manifests, newest first. An unreadable archive is listed with its problem.

    Only files with the name of an archive are looked at. A directory that does not exist has none.

    Raises:
        SwarmError: The directory cannot be read.
    """
    try:
        names = os.listdir(directory)
    except FileNotFoundError:
        return []
    except OSError as error:
        raise SwarmError(
            f"list the archives of {directory}", say.quoted(error), "Specify a readable directory"
        ) from error
    found = [describe(directory / name) for name in names if time_of_name(name) and not name.endswith(ENCRYPTED)]
    return sorted(found, key=lambda listed: (listed.created, listed.path.name), reverse=True)


def archives_with_password(directory: Path) -> list[str]:
    """Return the names of a directory's archives that only the controller can read, newest first."""
    names = set(os.listdir(directory)) if directory.is_dir() else set()
    found = []
    for name in archive_copies(names):
        if name.endswith(ENCRYPTED) and plain_name(name) not in names:
            with contextlib.suppress(OSError):  # retention has just removed it, or it is another user's
                if salt_of(directory / name):
                    found.append(name)
    return found


def of_same_manager(directory: Path, manifest: t.Mapping[str, t.Any]) -> list[tuple[Path, dict[str, t.Any]]]:
    """Return the archives in a directory that come from the same manager as a manifest, newest first, each with its manifest."""
    return [
        (listed.path, listed.manifest)
        for listed in list_archives(directory)
        if listed.manifest and is_same_manager(listed.manifest, manifest)
    ]


def is_same_manager(manifest: t.Mapping[str, t.Any], other: t.Mapping[str, t.Any]) -> bool:
    """Whether two manifests are of the same node of the same swarm."""
    return all(manifest[part]["id"] == other[part]["id"] for part in ("cluster", "node"))


def renamed_archives(directory: Path) -> dict[str, str]:
    """Return the original name of each archive in a directory that was renamed, by its current name."""
    found = {}
    for path in sorted(directory.glob("[!.]*")):
        if time_of_name(path.name) or path.suffix == ".partial" or not os.path.isfile(path):
            continue
        if manifest := describe(path, quick=True).manifest:
            cluster = manifest["cluster"]["id"]
            node = manifest["node"]["id"]
            found[path.name] = archive_name(cluster=cluster, node=node, created=manifest["created"])
    return found
