# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a backup archive (docs/reference/archive_format.md). No file is ever in memory as a whole."""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import gzip
import io
import json
import os
import stat
import tarfile
import time
import typing as t
import zlib
from pathlib import Path

from ..errors import BadArchive
from ..host.disk import sync_directory
from ..host.files import sha256_of, sparse_chunks_of, translate_os_errors
from ..moment import moment, moment_text
from .extraction import UNNEEDED
from .manifest import MEMBER, SCHEMA, STATE, archive_name, check_manifest
from .readers.reader import is_safe_path
from .verification import ArchiveFacts, verify


@contextlib.contextmanager
def create_archive(*, state_dir: Path, destination: Path, facts: t.Mapping[str, t.Any]) -> t.Iterator[ArchiveFacts]:
    """Write a copy of a state directory as an archive, read it back, and give it its name when the block has ended.

    Args:
        state_dir: The copy. Nothing may change it until the block begins: an archive that does not match its own
            checksums is refused.
        destination: Directory of the archive; created with mode 0700 when missing.
        facts: The manifest without `schema` and `files`. Where another archive has its name already, one of the same manager
            and the same second, it is dated a second later.

    Yields: What verify() found. Its path is the one that it gets after the block; where the block fails, there is no archive.

    Raises:
        BadArchive: The state directory is not one that could be restored, or changed while it was read.
        SwarmError: A file system operation failed; nothing is left behind.
    """
    attempted = f"write an archive to {destination}"
    with contextlib.ExitStack() as unfinished:
        with translate_os_errors(attempted):
            destination.mkdir(mode=0o700, parents=True, exist_ok=True)
            paths = list(_walk(state_dir))
            files = _describe(state_dir, paths)
            created, final, partial, raw = unfinished.enter_context(_create_partial(destination, facts))
            manifest = check_manifest({"schema": SCHEMA, **facts, "created": created, "files": files})
            _write(raw, state_dir, paths, manifest)
            verified = verify(partial)
        yield dataclasses.replace(verified, path=final)
        with translate_os_errors(attempted):
            os.replace(partial, final)
    with translate_os_errors(attempted):
        sync_directory(destination)


def _walk(state_dir: Path) -> t.Iterator[str]:
    """Yield the relative paths of a state directory, sorted. Those of directories end in a slash."""
    for path in sorted(state_dir.rglob("*")):
        name = path.relative_to(state_dir).as_posix()
        kind = path.lstat().st_mode
        if not is_safe_path(name) or not (stat.S_ISDIR(kind) or stat.S_ISREG(kind)):
            cause = f"{name!r} is not a plain file or directory"
            raise BadArchive(f"read the state directory {state_dir}", cause, "Remove it from the copy")
        if not UNNEEDED.fullmatch(name):
            yield name + "/" if stat.S_ISDIR(kind) else name


def _describe(state_dir: Path, paths: t.Iterable[str]) -> dict[str, dict[str, t.Any]]:
    """Return the size, checksum and mode of each file, as the `files` of the manifest."""
    described = {}
    for path in paths:
        if not path.endswith("/"):
            with open(state_dir / path, "rb", buffering=0) as file:
                facts = os.fstat(file.fileno())
                mode = f"{facts.st_mode & 0o777:04o}"
                described[STATE + path] = {
                    "size": facts.st_size,
                    "sha256": sha256_of(sparse_chunks_of(file)),
                    "mode": mode,
                }
    return described


@contextlib.contextmanager
def _create_partial(destination: Path, facts: t.Mapping[str, t.Any]) -> t.Iterator[tuple[str, Path, Path, t.BinaryIO]]:
    """Create an empty temporary file with mode 0600 for a new archive, and remove it if the block fails.

    The file reserves the archive's name. Its lock distinguishes it from the leftover of a killed backup.

    Yields: the time of the archive, its path, the path of the file, and the file.
    """
    created = facts["created"]
    while True:
        final = destination / archive_name(cluster=facts["cluster"]["id"], node=facts["node"]["id"], created=created)
        partial = final.with_name(f".{final.name}.partial")
        with contextlib.suppress(FileExistsError):
            raw = os.fdopen(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb")
            with contextlib.suppress(OSError):  # a file system without locks
                fcntl.flock(raw, fcntl.LOCK_EX)
            if os.fstat(raw.fileno()).st_nlink and not final.exists():
                break
            raw.close()  # the name is taken, or a retention run was faster than the lock
            partial.unlink(missing_ok=True)
        created = moment_text(moment(created) + 1)
    try:
        with raw:
            yield created, final, partial, raw
    except BaseException:
        partial.unlink()
        raise


def _write(raw: t.BinaryIO, state_dir: Path, paths: t.Iterable[str], manifest: t.Mapping[str, t.Any]) -> None:
    """Write the archive to a file, and sync it to disk."""
    with gzip.GzipFile(filename="", mode="wb", fileobj=raw, mtime=0) as packed:
        # Most of a raft store is encrypted, and most of a WAL segment is zeros: to look for runs of the same byte alone makes
        # the archive as small as all the effort of gzip, in a third of the time.
        packed.compress = zlib.compressobj(wbits=-zlib.MAX_WBITS, strategy=zlib.Z_RLE)
        with tarfile.open(fileobj=packed, mode="w", format=tarfile.GNU_FORMAT) as tar:
            data = (json.dumps(manifest, indent=2) + "\n").encode("utf-8")
            tar.addfile(_header(MEMBER, mode=0o600, size=len(data)), io.BytesIO(data))
            tar.addfile(_header(STATE, mode=0o700))
            for path in paths:
                if path.endswith("/"):
                    tar.addfile(_header(STATE + path, mode=0o700))
                    continue
                facts = manifest["files"][STATE + path]
                with open(state_dir / path, "rb") as file:
                    tar.addfile(_header(STATE + path, mode=int(facts["mode"], 8), size=facts["size"]), file)
    raw.flush()
    os.fsync(raw.fileno())


def _header(name: str, *, mode: int, size: int = 0) -> tarfile.TarInfo:
    """Return a tar header without details of this host: owner 0, and no user or group name."""
    info = tarfile.TarInfo(name.rstrip("/"))
    info.type = tarfile.DIRTYPE if name.endswith("/") else tarfile.REGTYPE
    info.mode = mode
    info.size = size
    info.mtime = int(time.time())
    return info
