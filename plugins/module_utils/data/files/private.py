# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the swarm's state, keys and archives out of a host's store, whose copies may be restored on a worker."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import functools
import glob
import os
import stat
import time
import typing as t
from fnmatch import fnmatch
from pathlib import Path

from ...archive.manifest import cluster_of_name
from ...errors import CopyFailed
from ...file_names import NODE_KEY
from ...host.mounts import Extent, Mounts, is_within
from .programs import stream_program

_STATE = "the swarm's state and keys"
_SECRETS = "the secrets of running tasks"
_ARCHIVES = "raft archives or keys"
#: Our entries beside the state directory: the kept key and the records, and the folders with copied or staged states.
_OWN_ENTRIES = ("quorate-swarm-*", ".quorate-swarm-*")
_NODE_KEY = Path(NODE_KEY).name
_ARCHIVE_NAMES = "swarm_*Z.tar.gz"
_REPOSITORY_CONFIG = "*/points/config"

_Inode = tuple[int, int]


@dataclasses.dataclass(frozen=True)
class _PrivatePlace:
    path: Path  #: without symbolic links; it need not exist
    content: str
    extents: t.Sequence[Extent]

    def __str__(self) -> str:
        return f"{self.path}, which has {self.content}"


class PrivatePlaces:
    """The paths of this host that must not be backed up. Create it once to check many paths."""

    def __init__(self, state_path: Path | str, private_paths: t.Iterable[Path | str]) -> None:
        self._mounts = Mounts()
        state = Path(state_path)
        contents = {_real(path): _STATE for spelling in (state, _real(state)) for path in _states(spelling)}
        contents[_real(state.parent / "containers")] = _SECRETS  # in ID/mounts/secrets
        contents.update((_real(path), _ARCHIVES) for path in private_paths if path)
        self._places = [_PrivatePlace(path, content, self._mounts.extents(path)) for path, content in contents.items()]

    def reason(self, path: Path | str) -> str:
        """Say why a file or a tree must not be stored, as a clause; empty if it may be."""
        tree = _real(path)
        extents = self._mounts.extents(tree)
        for place in self._places:
            if any(private.contains(extents[0]) for private in place.extents):
                return f"it is in {place}"
            if any(own.contains(private) or private.contains(own) for own in extents for private in place.extents):
                return f"it contains {place}"
        if self._linked_elsewhere:
            for file, facts in _files(tree):
                origin = self._linked_elsewhere.get((facts.st_dev, facts.st_ino))
                if origin:
                    return f"{file} is a hard link to a file in {origin}"
        return ""

    @functools.cached_property
    def _linked_elsewhere(self) -> dict[_Inode, _PrivatePlace]:
        """The private files that have a hard link in an unknown place. Trees are searched only if there are such files."""
        places: dict[_Inode, _PrivatePlace] = {}
        names: dict[_Inode, set[str]] = collections.defaultdict(set)
        for place in self._places:
            if place.content == _SECRETS:  # they are on a tmpfs of their own
                continue
            for file, facts in _files(place.path):
                inode = (facts.st_dev, facts.st_ino)
                names[inode].add(file)
                places[inode] = place
                if len(names[inode]) >= facts.st_nlink:
                    del places[inode]
        return places


def stray_secret(tree: Path, *, timeout: float, excluded: t.Container[str] = ()) -> str:
    """Search a tree for keys, archives and passwords by file name. Return why it must not be stored; empty if it may be."""
    for file in _candidates(tree, timeout):
        password = file.parent.parent / "password"
        secret = password if file.name == "config" else file
        if tree in secret.parents and str(secret.relative_to(tree)) in excluded:
            continue
        if file.name == _NODE_KEY:
            return f"it contains the node key {file}"
        if cluster_of_name(file.name):
            return f"it contains the unencrypted raft archive {file}"
        if file.name == "config" and is_within(password, tree) and password.is_file():
            return f"it contains {password}, the password of a data repository"
    return ""


def _candidates(tree: Path, timeout: float) -> t.Iterator[Path]:
    """Yield the files of a tree that are named like private ones. Raises CopyFailed at the time limit."""
    attempted = f"search {tree}"
    remedy = "Check the disk"
    names = ["-name", _ARCHIVE_NAMES, "-o", "-name", _NODE_KEY, "-o", "-path", _REPOSITORY_CONFIG]
    argv = ["find", str(tree), "-type", "f", "(", *names, ")", "-print0"]
    try:
        with stream_program(argv, attempted=attempted, remedy=remedy, timeout=timeout) as output:
            found = output.read()
    except CopyFailed as error:  # find is faster, but can give up or crash when a directory is renamed
        if error.details.get("expired"):
            raise
    else:
        yield from (Path(os.fsdecode(name)) for name in found.split(b"\0") if name)
        return
    deadline = time.monotonic() + timeout
    for directory, dummy, files in os.walk(tree):  # it skips unreadable directories, which fail the copy
        if time.monotonic() > deadline:
            raise CopyFailed(attempted, f"it did not finish within {timeout:.0f} s", remedy, expired=True)
        for name in files:
            path = os.path.join(directory, name)
            is_candidate = name == _NODE_KEY or fnmatch(name, _ARCHIVE_NAMES) or fnmatch(path, _REPOSITORY_CONFIG)
            if is_candidate and not os.path.islink(path):
                yield Path(path)


def _states(state: Path) -> list[Path]:
    """Return the state directory, and what is kept beside it, such as `swarm.quarantine-TIME`."""
    patterns = (f"{glob.escape(state.name)}.*", *_OWN_ENTRIES)
    return [state, *(path for pattern in patterns for path in sorted(state.parent.glob(pattern)))]


def _real(path: Path | str) -> Path:
    return Path(os.path.realpath(path))


def _files(tree: Path) -> t.Iterator[tuple[str, os.stat_result]]:
    """Yield the regular files of a tree, or the file itself. As in a backup, symbolic links are not followed."""
    below = (os.path.join(directory, name) for directory, dummy, names in os.walk(tree) for name in names)
    for file in below if os.path.isdir(tree) else [str(tree)]:
        with contextlib.suppress(OSError):  # it has vanished
            facts = os.lstat(file)
            if stat.S_ISREG(facts.st_mode):
                yield file, facts
