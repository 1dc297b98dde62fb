# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read files in pieces, and write files atomically."""

from __future__ import annotations

import contextlib
import errno
import glob
import hashlib
import os
import tempfile
import time
import typing as t
from pathlib import Path

from .. import say
from ..errors import SwarmError

CHUNK = 1 << 20
_ZEROS = bytes(CHUNK)
#: Linux's value, for a Python that was built against old headers, as portable builds are.
_SEEK_DATA: int = getattr(os, "SEEK_DATA", 3)


def chunks_of(file: t.IO[bytes]) -> t.Iterator[bytes]:
    return iter(lambda: file.read(CHUNK), b"")


def sparse_chunks_of(file: t.IO[bytes]) -> t.Iterator[bytes]:
    """Read a file in chunks, and yield zeros for a hole at its end without reading it. Most of a copied WAL segment is such a hole."""
    for chunk in chunks_of(file):
        yield chunk
        if is_zeros(chunk) and _only_a_hole_follows(file):
            position = file.tell()
            size = file.seek(0, os.SEEK_END)
            yield from (_ZEROS[: size - start] for start in range(position, size, CHUNK))
            return


def _only_a_hole_follows(file: t.IO[bytes]) -> bool:
    try:
        handle = file.fileno()
        buffered_until = os.lseek(handle, 0, os.SEEK_CUR)
        os.lseek(handle, file.tell(), _SEEK_DATA)
    except OSError as error:
        return error.errno == errno.ENXIO
    os.lseek(handle, buffered_until, os.SEEK_SET)
    return False


def is_zeros(chunk: bytes) -> bool:
    """Whether a chunk of at most CHUNK bytes has only zeros. Comparing is many times as fast as counting them."""
    return _ZEROS.startswith(chunk)


def sha256_of(chunks: t.Iterable[bytes], target: t.IO[bytes] | None = None) -> str:
    """Return the hexadecimal SHA-256 of a stream of chunks. If a file is given, the chunks are also written to it."""
    digest = hashlib.sha256()
    for chunk in chunks:
        digest.update(chunk)
        if target:
            target.write(chunk)
    return digest.hexdigest()


@contextlib.contextmanager
def write_atomically(path: Path, *, mode: int = 0o600) -> t.Iterator[t.IO[bytes]]:
    """Yield a temporary file that is renamed to `path` when the block ends, or removed if the block fails.

    Args:
        path: Its name. A file that has this name is replaced.
        mode: Who may read it, once it is complete.
    """
    descriptor, partial = tempfile.mkstemp(dir=str(path.parent), prefix=f".{path.name}.", suffix=".partial")
    try:
        with os.fdopen(descriptor, "wb") as file:
            yield file
            file.flush()
            os.fsync(descriptor)
        os.chmod(partial, mode)
        os.replace(partial, str(path))
    except BaseException:
        os.unlink(partial)
        raise


@contextlib.contextmanager
def translate_os_errors(attempted: str) -> t.Iterator[None]:
    """Convert an OSError in the block into a SwarmError that names the attempted operation."""
    try:
        yield
    except OSError as error:
        cause = say.quoted(f"{error.strerror} ({error.filename})" if error.filename else error)
        raise SwarmError(attempted, cause, "Free disk space or correct the path, and run again") from error


def remove_leftovers(folder: Path) -> None:
    """Remove the archives that killed runs have left in other temporary folders of Ansible.

    They are from before the last start of this host, or a day old: another run may be at work.

    Args:
        folder: The temporary folder of this run, which is kept.
    """
    dead = max(time.time() - 86400, _boot_time())
    for path in matching_paths(folder.parent, "ansible-tmp-*/swarm_*"):
        with contextlib.suppress(FileNotFoundError):  # its task has ended meanwhile
            if path.parent != folder and path.stat().st_mtime < dead:
                path.unlink()
                with contextlib.suppress(OSError):  # there is more in it
                    path.parent.rmdir()


def matching_paths(root: Path, pattern: str) -> list[Path]:
    """List the paths that match a pattern. On some Pythons, Path.glob() fails if a directory is removed during the search."""
    return sorted(map(Path, glob.glob(os.path.join(glob.escape(str(root)), pattern))))


def _boot_time() -> float:
    """Return the Unix time at which this host or container started, taken from its first process (proc(5))."""
    ticks = int(Path("/proc/1/stat").read_text().rpartition(")")[2].split()[19])
    uptime = float(Path("/proc/uptime").read_text().split()[0])
    return time.time() - uptime + ticks / os.sysconf("SC_CLK_TCK")
