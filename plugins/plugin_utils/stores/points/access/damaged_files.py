# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files of a restic repository that a full disk or a power failure has left empty or cut short.

rclone writes each file under its final name, and does not sync it. restic names a file by the SHA-256 of its content, so
damage can be proven without the password.
"""

import contextlib
import math
import os
import re
import tempfile
import typing as t
from pathlib import Path

from .....module_utils.host.files import chunks_of, sha256_of

PACKS = "data"
INDEX = "index"
SNAPSHOTS = "snapshots"
LOCKS = "locks"
KEYS = "keys"
_NAME = re.compile(r"[0-9a-f]{64}")


def files_of(repository: Path, kind: str) -> t.Iterator[tuple[Path, os.stat_result]]:
    """Yield the packs, index files, snapshots, locks or keys, each with its status. Those that another restic removes meanwhile are left out."""
    for directory, dummy, names in os.walk(repository / kind):
        for name in filter(_NAME.fullmatch, names):
            with contextlib.suppress(FileNotFoundError):
                yield Path(directory, name), os.stat(os.path.join(directory, name))


def damaged_files(repository: Path, kind: str, *, written_since: float = -math.inf) -> list[Path]:
    """Return the files that are empty, or were written since the given time and do not match the SHA-256 in their name."""
    found = []
    for path, status in files_of(repository, kind):
        if status.st_size == 0 or (status.st_mtime >= written_since and _differs_from_its_name(path)):
            found.append(path)
    return found


def _differs_from_its_name(path: Path) -> bool:
    try:
        with path.open("rb") as file:
            return sha256_of(chunks_of(file)) != path.name
    except OSError:  # a failed read proves nothing about the content
        return False


@contextlib.contextmanager
def without_damaged_index(repository: Path) -> t.Iterator[Path]:
    """Yield the repository, or links to it that leave out the damaged index files, one of which fails every restore.

    It changes nothing, so it works on a read-only directory, and while an upload is writing.
    """
    damaged = damaged_files(repository, INDEX)
    if not damaged:
        yield repository
        return
    with tempfile.TemporaryDirectory(prefix="quorate-swarm-") as temporary:
        view = Path(temporary)
        (view / INDEX).mkdir()
        entries = [entry for entry in repository.iterdir() if entry.name != INDEX]
        entries += [path for path, dummy in files_of(repository, INDEX) if path not in damaged]
        for entry in entries:
            (view / entry.relative_to(repository)).symlink_to(entry.absolute())
        yield view
