# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the data that this host's tasks no longer mount with the data that may have taken its place.

workloads/former_mounts.py draws the conclusions. Only the first entries of a tree are read, and only if a task may have
changed its mounts.
"""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import functools
import itertools
import os
import stat
import typing as t
from pathlib import Path

from ...encoding import Json
from ...engine.model import TASK_ID_LABEL
from ...engine.services.host_storage import DataCopy, TaskMount
from ...engine.services.storage import is_anonymous_name
from ..files.identity import birth_time
from ..files.shares import is_stalled, is_stalled_point
from .locations import is_started, service_of

_MOST_ENTRIES = 3000
#: How many unused copies are compared with how many newer ones, if no container shows which belong together.
_MOST_GUESSES = 5
#: Seconds for which an old task may still write after its successor has started.
_OVERLAP = 60
_MOST_BIRTHS = 100
_HEAD = 4096
_SECOND = 10**9

#: The regular files among the first entries of a tree, by their relative paths.
_Sample = t.Mapping[Path, os.stat_result]


def changed_mounts(containers: t.Sequence[Json]) -> list[TaskMount]:
    """Return the writable mounts of the task containers, for each target at which a service had data that is now unused."""
    in_use = _mounted_sources(filter(is_started, containers))
    mounts = [mount for container in filter(service_of, containers) for mount in _task_mounts(container)]
    targets = {(mount.service, mount.target) for mount in mounts if mount.source not in in_use}
    return [mount for mount in mounts if (mount.service, mount.target) in targets]


def source_of(mount: Json) -> str:
    """Return the name of a container's volume, or the path of its bind mount."""
    return str(mount.get("Name") or os.path.normpath(mount.get("Source") or "/"))


def _mounted_sources(containers: t.Iterable[Json]) -> set[str]:
    """Return the volumes and paths to which these containers can write."""
    mounts = (mount for container in containers for mount in container.get("Mounts") or ())
    return {source_of(mount) for mount in mounts if mount.get("RW")}


def _task_mounts(container: Json) -> t.Iterator[TaskMount]:
    for mount in container.get("Mounts") or ():
        if mount["Type"] in ("volume", "bind") and mount.get("RW") and mount.get("Destination"):
            yield TaskMount(
                service=service_of(container),
                task=container["Labels"].get(TASK_ID_LABEL, ""),
                created=container["Created"],
                image=container.get("Image", ""),
                target=os.path.normpath(mount["Destination"]),
                source=source_of(mount),
            )


def with_comparisons(
    copies: t.Sequence[DataCopy],
    containers: t.Sequence[Json],
    mounts: t.Iterable[TaskMount],
    volumes: t.Mapping[str, Path],
) -> list[DataCopy]:
    """Add to the copies that may have replaced each other their sizes, whose files they have, and whether they are in use.

    Args:
        mounts: The result of changed_mounts().
        volumes: Where the content of each volume is, by name.
    """
    filled = {copy.source: copy for copy in copies if copy.filled}
    paths = {source: volumes.get(source, Path(source)) for source in filled}
    sample = functools.lru_cache(maxsize=None)(_sample)
    for old, new in sorted({*_pairs_at_targets(mounts), *_guessed_pairs(filled, containers)}):
        if old not in filled or new not in filled:
            continue
        with contextlib.suppress(OSError):  # what cannot be read is no proof of a copy
            for source in (old, new):
                filled[source] = _measured(filled[source], paths[source], sample(paths[source])[0])
            originals, is_whole = sample(paths[old])
            files = sample(paths[new])[0]
            if _shares_a_file(originals, files, filled[old].since) or (
                is_whole and _continues(paths[old], originals, paths[new], files)
            ):
                filled[new] = dataclasses.replace(filled[new], copied_from=[*filled[new].copied_from, old])
    for source in _mounted_sources(filter(is_started, containers)) & filled.keys():
        filled[source] = dataclasses.replace(filled[source], is_in_use=True)
    return [filled.get(copy.source, copy) for copy in copies]


def _pairs_at_targets(mounts: t.Iterable[TaskMount]) -> t.Iterator[tuple[str, str]]:
    """Yield each source with each other one that a later container of its service had at the same target."""
    last_uses: dict[tuple[str, str], dict[str, int]] = collections.defaultdict(dict)
    for mount in sorted(mounts, key=lambda mount: mount.created):
        if not is_anonymous_name(mount.source):
            last_uses[mount.service, mount.target][mount.source] = mount.created
    for created in last_uses.values():
        yield from itertools.combinations(sorted(created, key=created.__getitem__)[-_MOST_GUESSES:], 2)


def _guessed_pairs(filled: t.Mapping[str, DataCopy], containers: t.Sequence[Json]) -> t.Iterator[tuple[str, str]]:
    """Yield the backed-up data that no container mounts, each with the data of tasks that is newer than its last write."""
    mounted = _mounted_sources(filter(service_of, containers))
    unused = [copy for copy in filled.values() if copy.lineage and copy.source not in mounted]
    used = sorted((filled[source] for source in mounted & filled.keys()), key=lambda copy: copy.filled)
    for old in sorted(unused, key=lambda copy: copy.written)[-_MOST_GUESSES:]:
        yield from ((old.source, new.source) for new in used[-_MOST_GUESSES:] if new.filled > old.written - _OVERLAP)


def _sample(root: Path) -> tuple[_Sample, bool]:
    """List the files among the first entries of a tree, level by level. Also return whether those are all its entries."""
    files = {}
    remaining = _MOST_ENTRIES
    pending = collections.deque([] if is_stalled(root) else [root])
    while pending and remaining:
        path = pending.popleft()
        remaining -= 1
        with contextlib.suppress(FileNotFoundError):  # an application has just removed it
            status = path.stat() if path == root else path.lstat()
            if stat.S_ISREG(status.st_mode):
                files[path.relative_to(root)] = status
            elif stat.S_ISDIR(status.st_mode):
                with os.scandir(path) as entries:
                    listed = sorted(
                        entry.path for entry in itertools.islice(entries, max(remaining + 1 - len(pending), 0))
                    )
                pending.extend(Path(entry) for entry in listed if not is_stalled_point(entry))
    return files, not pending


def small_size(root: Path) -> int | None:
    """Return the bytes in the files of a tree; None if it has too many entries to read them all."""
    files, is_whole = _sample(root)
    return sum(file.st_size for file in files.values()) if is_whole else None


def _measured(copy: DataCopy, root: Path, files: _Sample) -> DataCopy:
    """Add to a copy the size of these files, and the birth of the oldest: a database keeps moving their change times."""
    births = (birth_time(root / name) // _SECOND for name in itertools.islice(files, _MOST_BIRTHS))
    size = max(sum(file.st_size for file in files.values()), 1)
    return dataclasses.replace(copy, sampled_size=size, oldest_file=min(filter(None, births), default=0))


def _shares_a_file(originals: _Sample, files: _Sample, since: int) -> bool:
    """Whether a file was copied with its time, which tar cuts to seconds. One that is older than `since` may be from the image."""
    for name in originals.keys() & files.keys():
        written = originals[name].st_mtime_ns
        is_same = files[name].st_mtime_ns in (written, written - written % _SECOND)
        if is_same and written >= since * _SECOND and originals[name].st_size == files[name].st_size:
            return True
    return False


def _continues(old: Path, originals: _Sample, new: Path, files: _Sample) -> bool:
    """Whether a tree has all files of another, none of them smaller, and most with the same beginning."""
    if any(name not in files or files[name].st_size < original.st_size for name, original in originals.items()):
        return False
    names = [name for name, original in originals.items() if original.st_size]
    return 2 * sum(_head(new / name).startswith(_head(old / name)) for name in names) > len(names)


def _head(file: Path) -> bytes:
    """Read the beginning of a file. A task may just have replaced it with a link or a pipe."""
    descriptor = os.open(file, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        return os.read(descriptor, _HEAD)
    finally:
        os.close(descriptor)
