# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep an engine away from a damaged state directory while it is being repaired.

At its start, an engine deletes a state without a node certificate, and drops the log behind a torn record. It ignores a
directory without docker-state.json. So one atomic rename of that file protects the state from every start, also from the
one after a power cut.
"""

from __future__ import annotations

import contextlib
from pathlib import Path

from ..file_names import DOCKER_STATE, NODE_KEY, RAFT
from ..host.disk import sync_directory

SUSPENDED = f"{DOCKER_STATE}.suspended"


def suspend(directory: Path) -> bool:
    """Make engines ignore the state directory. Returns whether that changed anything."""
    if not (directory / DOCKER_STATE).exists():
        return False
    (directory / DOCKER_STATE).rename(directory / SUSPENDED)
    sync_directory(directory)
    return True


def resume(directory: Path) -> None:
    """Let engines use a suspended state directory again."""
    with contextlib.suppress(FileNotFoundError):
        (directory / SUSPENDED).rename(directory / DOCKER_STATE)
        sync_directory(directory)


def suspended_quarantines(directory: Path) -> list[Path]:
    """Return the state directories that a repair has moved aside before it was interrupted, oldest first."""
    return sorted(path.parent for path in directory.parent.glob(f"{directory.name}.quarantine-*/{SUSPENDED}"))


def current_state(directory: Path) -> Path:
    """Return the directory that has the state. After a power cut between the two renames of a swap, that is its quarantine.

    A directory with a node key or a raft store is newer than any quarantine, however damaged it is.
    """
    has_state = (directory / NODE_KEY).exists() or any(path.is_file() for path in (directory / RAFT).rglob("*"))
    moved = [] if has_state else suspended_quarantines(directory)
    return moved[-1] if moved else directory
