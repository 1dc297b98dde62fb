# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy, replace and roll back a swarm state directory.

state/facts.py reads what is in it.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import shlex
import shutil
import stat
import tempfile
import time
from pathlib import Path

from .. import say
from ..errors import BadArchive, Refused
from ..file_names import SNAPSHOTS, WORKER
from ..host.disk import require_room, room, sync_directory, sync_tree, write_with_holes
from ..host.files import chunks_of
from ..host.mounts import mount_points

#: Folders of ours beside the state directory. Whatever has this prefix and is not in use was left by a killed run.
_WORK_PREFIX = ".quorate-swarm-"
SET_STATE_DIRECTORY = say.text("Set {} to this engine's state directory", say.option("state_directory"))


def utc_stamp(now: float | None = None) -> str:
    """Format a time for the names of archives and quarantined directories: 20260131T235959Z."""
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(now))


class StateDir:
    """The state directory of an engine, and our work folders.

    The work folders are its siblings, because a rename is atomic only within one file system.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self._in_use: list[int] = []
        self._copied: dict[Path, tuple[int, ...]] = {}

    @property
    def exists(self) -> bool:
        """Whether the state directory contains anything, even damaged state. An engine outside a swarm keeps an empty directory."""
        return next(self.path.rglob("*"), None) is not None

    def size(self) -> int:
        """Return the number of bytes of all files, without the preallocated *.tmp files that a copy leaves out."""
        total = 0
        for path in self.path.rglob("*"):
            with contextlib.suppress(FileNotFoundError):  # a running engine may remove a file meanwhile
                facts = path.lstat()
                total += facts.st_size if stat.S_ISREG(facts.st_mode) and path.suffix != ".tmp" else 0
        return total

    def snapshot_size(self) -> int:
        """Return the number of bytes of the newest raft snapshot, which a manager that joins is sent as a whole; 0 without one."""
        for path in sorted((self.path / SNAPSHOTS).glob("*.snap"), reverse=True):
            with contextlib.suppress(FileNotFoundError):  # a running engine may remove an old one meanwhile
                return path.stat().st_size
        return 0

    def free(self) -> int:
        """Return the free bytes on the state directory's file system."""
        return shutil.disk_usage(self.path).free

    def create_work_folder(self, purpose: str) -> Path:
        """Make an empty folder of mode 0700 beside the state directory. The caller removes it.

        It is in use until this process ends: the next backup of this host may begin while this one, its engine running
        again, is still writing its archive.
        """
        folder = Path(tempfile.mkdtemp(prefix=f"{_WORK_PREFIX}{purpose}-", dir=self.path.parent))
        self._in_use.append(_lock(folder))
        return folder

    def leftovers(self) -> list[Path]:
        """Return the work folders of killed runs, without those in use."""
        found = []
        for path in self.path.parent.glob(f"{_WORK_PREFIX}*"):
            with contextlib.suppress(BlockingIOError, FileNotFoundError):
                os.close(_lock(path))
                found.append(path)
        return found

    def remove_leftovers(self, purpose: str = "") -> list[Path]:
        """Remove the work folders of killed runs, for one purpose or for all, and return them.

        Folders in use are kept. The dead man's switch needs the folder of the operation that it rolls back, so only the
        holder of the host lock may remove the folders of all purposes.
        """
        removed = []
        for path in self.path.parent.glob(f"{_WORK_PREFIX}{purpose}*"):
            with contextlib.suppress(BlockingIOError, FileNotFoundError):  # in use, or just being removed by its owner
                handle = _lock(path)
                try:
                    shutil.rmtree(path)
                    removed.append(path)
                finally:
                    os.close(handle)
        return removed

    def room(self) -> int:
        """Return the number of bytes that a copy beside the state directory may take."""
        try:
            return room(self.path.parent)
        except OSError as error:
            raise Refused(f"copy the swarm state beside {self.path}", say.quoted(error), SET_STATE_DIRECTORY) from error

    def require_room(self, archives: Path | None = None) -> None:
        """Raise Refused unless there is space for a copy of the directory and for its archive, which is no larger.

        Args:
            archives: The directory of the archive, which need not exist; None when there will be none.
        """
        size = self.size()
        shares_disk = False
        if archives is not None:
            place = next(path for path in (archives, *archives.parents) if path.exists())
            shares_disk = place.stat().st_dev == self.path.parent.stat().st_dev
            if not shares_disk:
                require_room(place, size, attempted=f"write an archive to {archives}")
        needed = 2 * size if shares_disk else size
        require_room(self.path.parent, needed, attempted=f"copy the swarm state beside {self.path}")

    def require_renamable(self) -> None:
        """Refuse when the directory cannot be renamed because it is a mount point or a symbolic link."""
        if self.path.is_symlink() or _is_mount_point(self.path):
            kind = "a symbolic link" if self.path.is_symlink() else "a mount point"
            raise Refused(
                f"replace the swarm state in {self.path}",
                f"it is {kind}, so it cannot be renamed",
                say.text("Set {} to the real directory, or mount its parent instead", say.option("state_directory")),
            )

    def copy_ahead(self, target: Path) -> None:
        """Copy the raft snapshots while the engine runs, to shorten its downtime during copy_to.

        Snapshots are the largest files of a large swarm, and are written only once. copy_to copies any that changed
        again.
        """
        for source in (self.path / SNAPSHOTS).glob("*.snap"):
            copy = target / source.relative_to(self.path)
            copy.parent.mkdir(parents=True, exist_ok=True)
            with contextlib.suppress(FileNotFoundError):  # a running engine may remove an old one
                self._copy(source, copy)

    def copy_to(self, target: Path) -> None:
        """Copy the state directory without *.tmp files and the node's tasks, keeping modes and leaving holes for zeros.

        The active WAL segment is 64 MB of mostly zeros (docs/development/raft_store.md, Files). Nothing is compressed or hashed
        here, because this runs while the manager is stopped. What copy_ahead has copied, and nobody has changed since,
        is not copied again.

        Raises:
            BadArchive: There is something else than files and directories.
        """
        target.mkdir(mode=0o700, exist_ok=True)
        for source in sorted(self.path.rglob("*")):
            copy = target / source.relative_to(self.path)
            if self.path / WORKER in (source, *source.parents) or source.suffix == ".tmp":
                continue
            if source.is_dir() and not source.is_symlink():
                copy.mkdir(exist_ok=True)
                copy.chmod(0o700)
            else:
                self._copy(source, copy)
        for copy in self._copied:
            if target in copy.parents and not (self.path / copy.relative_to(target)).exists():
                copy.unlink(missing_ok=True)  # an earlier try had it, and was removed

    def _copy(self, source: Path, copy: Path) -> None:
        """Copy a file, unless it has not changed since it was last copied."""
        facts = source.lstat()
        if not stat.S_ISREG(facts.st_mode):
            raise BadArchive(
                "copy the swarm state directory",
                f"{source} is neither a file nor a directory",
                "Docker never creates such an entry: check where it came from, and remove it",
            )
        # Another number when the file was changed, or another one has taken its place.
        version = (facts.st_dev, facts.st_ino, facts.st_mode, facts.st_size, facts.st_mtime_ns, facts.st_ctime_ns)
        if self._copied.get(copy) != version or not copy.exists():
            # The writer is buffered, because a plain one may write less than it was given when the disk is full.
            with open(source, "rb", buffering=0) as reader, open(copy, "wb") as writer:
                os.fchmod(writer.fileno(), stat.S_IMODE(facts.st_mode))
                write_with_holes(writer, chunks_of(reader))
            self._copied[copy] = version

    def replace_with(self, new: Path, aside: Path) -> None:
        """Rename the current state aside, and rename the new state into its place. The engine must be stopped."""
        sync_tree(new)  # an engine deletes a state whose files a power cut has left empty
        if self.path.exists():
            os.rename(self.path, aside)
        else:
            aside.mkdir(mode=0o700)
        os.rename(new, self.path)
        sync_directory(self.path.parent)

    def put_aside(self) -> Path:
        """Rename the current state aside without a replacement. The engine must be stopped.

        Raises:
            Refused: It cannot be renamed.
        """
        self.require_renamable()
        aside = self.path.with_name(f"{self.path.name}.quarantine-{utc_stamp()}")
        os.rename(self.path, aside)
        sync_directory(self.path.parent)
        return aside

    def put_back(self, new: Path, aside: Path) -> None:
        """Undo a complete or partial replace_with, or finish an interrupted put_back. The engine is stopped.

        The new state, which may hold an opened key, goes back into its work folder. The caller or the next run removes
        that.
        """
        if aside.exists():
            if self.path.exists():
                if new.exists():  # an engine was started between the two renames, and made an empty state
                    shutil.rmtree(new)
                os.rename(self.path, new)
            os.rename(aside, self.path)
            sync_directory(self.path.parent)

    def put_back_commands(self, new: Path, aside: Path) -> list[str]:
        """Return shell commands for the dead man's switch that do what put_back() does, and remove the work folder."""
        here, gone, old = (shlex.quote(str(path)) for path in (self.path, new, aside))
        work = shlex.quote(str(new.parent))
        parent = shlex.quote(str(self.path.parent))
        away = f"if [ -e {here} ]; then rm -rf {gone}; mkdir -p {work}; mv -T {here} {gone}; fi"
        return [f"if [ -d {old} ]; then {away}; mv -T {old} {here}; sync {parent}; fi", f"rm -rf {work}"]


def _is_mount_point(path: Path) -> bool:
    """Whether something is mounted on a path.

    os.path.ismount() compares devices, and so misses a bind mount of the same file system.
    """
    try:
        points = mount_points()
    except OSError:
        points = {}
    return os.path.ismount(path) or path.resolve() in points


def _lock(folder: Path) -> int:
    """Lock a folder for as long as the returned handle is open; a killed process has none open.

    Raises:
        BlockingIOError: It is in use.
    """
    handle = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BaseException:
        os.close(handle)
        raise
    return handle
