# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the directory of swarm_data_repository usable when its disk fills up or loses power (docs/backups/repositories.md).

Every `path` is that directory. Only its stores can be left half written: restic writes `points` itself, atomically.
"""

import contextlib
import errno
import fcntl
import functools
import math
import os
import shutil
import tempfile
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import CopyFailed, Refused, SwarmError, error_text
from .....module_utils.host.disk import sync_directory
from .....module_utils.host.file_lock import try_lock
from .....module_utils.listing import counted, size_text
from .....module_utils.restic.proof import NO_SPACE
from .....module_utils.restic.restic_program import REBUILD_INDEX, ResticFailed, ResticProgram, parse_reply
from .damaged_files import INDEX, LOCKS, PACKS, SNAPSHOTS, damaged_files, files_of
from .repository import POINTS, VOLUMES, stores_in_directory

#: A file that is deleted when recovery points are removed, because restic has to write before it frees anything.
RESERVE = "reserve"
#: Each upload holds a shared lock on this file.
_UPLOAD_LOCK = ".lock"
#: Each upload has a file with this prefix, whose time is its start.
_UPLOAD = ".upload-"
#: That file gets this suffix when the upload's packs are on the disk.
_SYNCED = ".synced"
#: Exists from before a pack or an index file is removed until the index is rebuilt. The name of a host's store follows.
_INDEX_OUTDATED = ".index-outdated"
#: Bytes of the reserve besides a copy of the index: two of restic's packs.
_TWO_PACKS = 32 << 20
#: The largest share of its disk that the reserve takes.
_RESERVE_SHARE = 1 / 16
#: Free bytes below which no backup begins.
_LEAST_FREE = 1 << 20
#: Seconds by which a file system may round its timestamps.
_ROUNDING = 2

# -- free space --------------------------------------------------------------------------------------------------------


class RepositoryFull(SwarmError):
    """The disk with the directory of swarm_data_repository has no room."""

    remedy = (
        "Free space on that disk, or remove recovery points: the playbook quorate.swarm.remove_points lists them, and "
        "works on a full disk"
    )


def full_disk(path: Path, detail: str) -> RepositoryFull:
    free = _free(path)
    cause = say.text(t"its disk is full ({size_text(free)} free; {detail})")
    return RepositoryFull(f"write to {path} on the controller", cause, free=free)


def nearest_existing(path: Path) -> Path:
    """Return the directory if it exists, and otherwise its nearest existing parent."""
    return next(ancestor for ancestor in (path, *path.parents) if os.path.exists(ancestor))


def require_room(path: Path, *, check_mode: bool = False) -> None:
    """Create the reserve file before a backup. Raises RepositoryFull if the disk has almost no other free space."""
    if not path.is_dir():
        return
    with _take_turn(path):
        needed = _missing_reserve(path) + _LEAST_FREE
        if _free(path) < needed:
            raise full_disk(path, f"a backup needs more than {size_text(needed)}")
        if not check_mode:
            with _full_disk_named(path):
                _add_to_reserve(path, _missing_reserve(path))


@contextlib.contextmanager
def make_room_for_removal(path: Path) -> t.Iterator[t.Callable[[], int]]:
    """Delete the reserve file during the block if the disk is nearly full. Yields a function that returns the free bytes.

    Raises:
        RepositoryFull: The block has run out of space even so.
    """
    free_before = _free(path)
    is_short = free_before < _reserve_size(path) + _LEAST_FREE
    if is_short:
        (path / RESERVE).unlink(missing_ok=True)
    try:
        with _full_disk_named(path):
            yield lambda: _free(path)
    finally:
        if is_short:
            with contextlib.suppress(OSError):  # the next backup completes it, or refuses
                spare = _free(path) - min(free_before, _LEAST_FREE)
                _add_to_reserve(path, min(_missing_reserve(path), spare))


def prune(path: Path, restic: ResticProgram, *, wait: bool = True) -> None:
    """Delete the data of forgotten snapshots, within the free space. Raises SwarmError.

    restic copies what is still used out of a pack before it deletes any. So on a short disk, wholly unused packs go first.
    """
    run = restic.run if wait else restic.run_once
    needed = _reserve_size(path)
    if _free(path) < 2 * needed + _LEAST_FREE:
        run(["prune", "--quiet", "--max-repack-size=0"])
    run(["prune", "--quiet", f"--max-repack-size={max(0, _free(path) - needed) // 2}"])


def _free(path: Path) -> int:
    return shutil.disk_usage(path).free


def _reserve_size(path: Path) -> int:
    # A prune rewrites the index of one store at a time.
    index = max(
        sum(status.st_size for dummy, status in files_of(path / store, INDEX)) for store in stores_in_directory(path)
    )
    whole_mebibytes = index >> 20 << 20  # so that the file does not change with every backup
    return min(_TWO_PACKS + whole_mebibytes, int(shutil.disk_usage(path).total * _RESERVE_SHARE))


def _missing_reserve(path: Path) -> int:
    try:
        return max(0, _reserve_size(path) - (path / RESERVE).stat().st_size)
    except FileNotFoundError:
        return _reserve_size(path)


def _add_to_reserve(path: Path, size: int) -> None:
    """Extend the reserve file with random bytes, because ZFS and Btrfs would compress zeros."""
    if size <= 0:
        return
    with open(os.open(path / RESERVE, os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_NOFOLLOW, 0o600), "wb") as file:
        for start in range(0, size, 1 << 20):
            file.write(os.urandom(min(1 << 20, size - start)))


@contextlib.contextmanager
def _full_disk_named(path: Path) -> t.Iterator[None]:
    try:
        yield
    except OSError as error:
        if error.errno not in (errno.ENOSPC, errno.EDQUOT) or _free(path) >= _LEAST_FREE:  # it may be another disk
            raise
        raise full_disk(path, say.quoted(error.strerror)) from error
    except ResticFailed as error:
        reason = NO_SPACE.search(error.messages)
        if not reason or str(path) not in error.messages:
            raise
        raise full_disk(path, say.text(t"could not {error.attempted}: {say.quoted(reason[0])}")) from error


# -- uploads, and what they leave behind -------------------------------------------------------------------------------


@contextlib.contextmanager
def register_upload(path: Path, store: str) -> t.Iterator[None]:
    """Record a node's upload, so that tidy() can clean up after it and cannot run meanwhile. Raises SwarmError or OSError."""
    if _free(path) < _LEAST_FREE:
        raise full_disk(path, f"an upload needs more than {size_text(_LEAST_FREE)}")
    with _upload_lock(path) as lock:
        fcntl.flock(lock, fcntl.LOCK_SH)
        if _outdated_mark(path / store).exists():  # restic would skip the content that the index promises
            cause = "damaged files were removed from it, and its index could not be rebuilt"
            raise Refused(
                f"write to {path} on the controller", cause, "Correct the cause in the warning, and run again"
            )
        handle, name = tempfile.mkstemp(prefix=_UPLOAD, suffix=".running", dir=path)
        began = os.fstat(handle).st_mtime - _ROUNDING
        os.close(handle)
        sync_directory(path)
        try:
            yield
        finally:
            with contextlib.suppress(OSError):  # tidy() then checks the packs
                _sync_packs(path / store, began)
                os.rename(name, Path(name).with_suffix(_SYNCED))


def is_ready(path: Path) -> bool:
    """Whether `points` and `volumes` both exist in the directory, and have no lock that might have to be removed."""
    parts = path / POINTS, path / VOLUMES
    return all((part / "config").is_file() and not any(files_of(part, LOCKS)) for part in parts)


def tidy(path: Path, restic_of: t.Callable[[str], ResticProgram]) -> list[str]:
    """Remove the damaged files and the locks that failed uploads have left. Returns warnings, and raises nothing.

    It does nothing while an upload runs, or if the directory cannot be written.
    """
    if not (path / VOLUMES).is_dir() or not os.access(path, os.W_OK):
        return []
    warnings: list[str] = []
    try:
        with _take_turn(path), _upload_lock(path) as lock:
            if not try_lock(lock):
                return []
            uploads = {record: record.stat().st_mtime - _ROUNDING for record in path.glob(f"{_UPLOAD}*")}
            stores = stores_in_directory(path)
            for store in stores:
                warnings += _clear_failed_uploads(path / store, uploads, functools.partial(restic_of, store))
            for record in uploads:
                record.unlink()
            for store in stores:
                if _outdated_mark(path / store).exists():
                    _rebuild_index(path / store, restic_of(store))
    except (OSError, SwarmError) as error:
        warnings.append(say.text(t"The repair of {path} after a failed upload is not finished: {error_text(error)}"))
    return warnings


def repair_points_index(path: Path, points: t.Callable[[], ResticProgram]) -> list[str]:
    """Rebuild the index of `points` if a file of it is corrupt. Returns warnings, and raises nothing."""
    repository = path / POINTS
    try:
        if not os.access(path, os.W_OK) or not damaged_files(repository, INDEX):
            return []
        with _take_turn(path), make_room_for_removal(path):
            points().run_once(["unlock", "--quiet"])
            points().run_once([*REBUILD_INDEX, "--quiet"])
    except (OSError, SwarmError) as error:
        problem = f"The index of {repository} may be corrupt, and was not rebuilt. The next run tries again."
        return [say.text(t"{problem} {error_text(error)}")]
    return [f"Rebuilt the index of {repository}, because one of its files was corrupt. Check that disk"]


def _outdated_mark(store: Path) -> Path:
    return store.with_name(_INDEX_OUTDATED + store.name.removeprefix(VOLUMES))


def _clear_failed_uploads(
    repository: Path, uploads: t.Mapping[Path, float], volumes: t.Callable[[], ResticProgram]
) -> list[str]:
    """Remove from a store the damaged files of failed uploads. `uploads` has the start of each, by its record.

    Older packs and snapshots are never removed unless they are empty: a part of their content may be the last copy.
    """
    began = min(uploads.values(), default=math.inf)
    unsynced = min((time for record, time in uploads.items() if record.suffix != _SYNCED), default=math.inf)

    indexed = [*damaged_files(repository, PACKS, written_since=unsynced), *damaged_files(repository, INDEX)]
    others = [*damaged_files(repository, SNAPSHOTS, written_since=began), *damaged_files(repository, LOCKS)]
    if indexed:
        _outdated_mark(repository).touch(mode=0o600)
        sync_directory(repository.parent)
    for file in (*indexed, *others):
        file.unlink()
    for lock, status in files_of(repository, LOCKS):
        if status.st_mtime >= began and _is_lock_of_a_node(lock, volumes()):
            lock.unlink(missing_ok=True)
    _sync_packs(repository, unsynced)
    if not indexed and _bytes_since(repository, unsynced) >= _TWO_PACKS:
        with contextlib.suppress(SwarmError):  # the next upload would only send them again
            volumes().run_once(["rebuild-index", "--quiet"])
    count = len(indexed) + len(others)
    if not count:
        return []
    return [f"Removed {counted(count, 'damaged file')} from {repository}, which an interrupted upload had left"]


def _bytes_since(repository: Path, time: float) -> int:
    if time == math.inf:
        return 0
    return sum(status.st_size for dummy, status in files_of(repository, PACKS) if status.st_mtime >= time)


def _is_lock_of_a_node(lock: Path, restic: ResticProgram) -> bool:
    """Whether this restic lock was left by a node, and not by the controller.

    It is stale because no upload is running, but would block the removal of points for half an hour.
    """
    try:
        reply = restic.read(["cat", "--no-lock", "lock", lock.name])
        content = parse_reply("cat", reply, {"exclusive": bool, "hostname": str})
    except CopyFailed:  # its owner has removed it, or it may be anybody's
        return False
    return not content["exclusive"] and content["hostname"] != os.uname().nodename


def _rebuild_index(store: Path, restic: ResticProgram) -> None:
    with make_room_for_removal(store.parent):
        restic.run_once(["unlock", "--quiet"])
        restic.run_once(["rebuild-index", "--quiet"])  # since restic 0.16 also named repair index
    _outdated_mark(store).unlink()


def _sync_packs(repository: Path, written_since: float) -> None:
    if written_since == math.inf:
        return
    packs = [pack for pack, status in files_of(repository, PACKS) if status.st_mtime >= written_since]
    for pack in packs:
        with contextlib.suppress(FileNotFoundError), pack.open("rb") as file:
            os.fsync(file.fileno())
    for directory in {pack.parent for pack in packs}:
        sync_directory(directory)


def _upload_lock(path: Path) -> t.BinaryIO:
    """Open the lock file of uploads.

    A regular file that is open for writing, so that the lock also holds between controllers on NFS.
    """
    return open(os.open(path / _UPLOAD_LOCK, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600), "r+b")


@contextlib.contextmanager
def _take_turn(path: Path) -> t.Iterator[None]:
    """Serialize the block with the other tasks on this controller. A run has one such task for each swarm."""
    handle = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(handle, fcntl.LOCK_EX)
        yield
    finally:
        os.close(handle)
