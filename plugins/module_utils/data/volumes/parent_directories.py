# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the directories above a bind mount or a bound volume the owners and modes that they had on the original host."""

from __future__ import annotations

import contextlib
import os
import stat
import typing as t
from pathlib import Path

from ...engine.services.storage import bound_path
from .locations import Location


def describe_parents(location: Location) -> list[str]:
    """Return `UID:GID:MODE` of each directory above a location, the nearest first.

    The names may differ on another host, because of templates.
    """
    try:
        statuses = [parent.stat() for parent in _parents(location)]
    except FileNotFoundError:  # a move has set the data around it aside
        return []
    return [f"{status.st_uid}:{status.st_gid}:{stat.S_IMODE(status.st_mode):o}" for status in statuses]


def count_missing_parents(location: Location) -> int:
    return sum(not parent.exists() for parent in _parents(location))


def restore_parents(location: Location, descriptions: t.Sequence[str]) -> None:
    """Apply owners and modes to the nearest parent directories.

    Pass descriptions only for the directories that were missing: the others belong to the host.
    """
    for parent, description in zip(_parents(location), descriptions):
        user, group, mode = description.split(":")
        with contextlib.suppress(PermissionError):  # a file system without owners
            os.chown(parent, int(user), int(group))
            parent.chmod(int(mode, 8))


def create_parents(path: Path) -> None:
    """Create the missing directories above a path with mode 0755, as Docker does, whatever the umask is."""
    for parent in reversed([directory for directory in path.parents if not directory.exists()]):
        parent.mkdir(exist_ok=True)
        with contextlib.suppress(PermissionError):
            parent.chmod(parent.stat().st_mode | 0o755)


def _parents(location: Location) -> list[Path]:
    """Return the parent directories of the path that services use, without the root directory."""
    if location.is_in_data_root or location.is_network:
        return []
    return list(Path(bound_path(location.options) or location.data.source).parents)[:-1]
