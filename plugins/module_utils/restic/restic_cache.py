# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find, repair and limit the cache of restic. It has a directory for each repository, with snapshots, index and trees."""

from __future__ import annotations

import contextlib
import os
import re
import typing as t
from pathlib import Path

#: Bytes of cached trees that a node keeps for one repository. They describe about four million files.
TREES_LIMIT = 256 << 20
_REJECTED = re.compile(r"load <(index|snapshot)/([0-9a-f]{10})>: invalid data returned")


def cache_directory(environment: t.Mapping[str, str]) -> Path:
    """Return where restic keeps its caches on Linux, given its environment."""
    home = environment.get("HOME") or os.path.expanduser("~")
    caches = environment.get("XDG_CACHE_HOME") or os.path.join(home, ".cache")
    return Path(os.sep, environment.get("RESTIC_CACHE_DIR") or os.path.join(caches, "restic"))


def drop_rejected_files(messages: str, environment: t.Mapping[str, str]) -> None:
    """Remove the cached files that restic has rejected in these messages, as restic 0.15 does by itself.

    restic 0.14 keeps a reply that was cut short, and then fails until the cache is deleted.
    """
    cache = cache_directory(environment)
    for kind, start in set(_REJECTED.findall(messages)):
        with contextlib.suppress(OSError):
            for path in cache.glob(f"*/{kind}*/{start[:2]}/{start}*"):
                path.unlink()


def trim_trees(cache: Path, snapshots: t.Container[str], *, keep_since: float) -> None:
    """Remove the oldest cached trees beyond TREES_LIMIT. restic downloads those that it needs again. Errors are ignored.

    The snapshot IDs identify the repository, so that the caches of the host's other backups stay as they are.
    """
    with contextlib.suppress(OSError):
        for directory in cache.iterdir():
            if any(path.name in snapshots for path in directory.glob("snapshots/*/*")):
                packs = {path: path.stat() for path in directory.glob("data/*/*")}
                total = 0
                for path, status in sorted(packs.items(), key=lambda pack: -pack[1].st_mtime):
                    total += status.st_size
                    if total > TREES_LIMIT and status.st_mtime < keep_since:
                        path.unlink()
