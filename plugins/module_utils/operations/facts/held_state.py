# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the copies of a swarm's state on this host, which only a manager may have."""

from __future__ import annotations

from pathlib import Path

from ...archive.manifest import ENCRYPTED
from ...archive.places import Directory
from ...file_names import POINT_DIRECTORY_SUFFIX
from ...host.files import translate_os_errors
from ...results.info import HeldArchive, HeldState


def held_state(backup_directory: str, state: Path) -> HeldState:
    """List the archives that are not encrypted, and the state directories that were set aside. Raises CopyFailed."""
    held = HeldState()
    with translate_os_errors(f"list the archives in {backup_directory}"):
        for suffix in ("", POINT_DIRECTORY_SUFFIX):
            directory = Path(backup_directory.rstrip("/") + suffix)
            for name in Directory(directory).archives():
                path = directory / name
                if not name.endswith(ENCRYPTED) and path.is_file():
                    held.archives.append(HeldArchive(str(path), path.stat().st_ctime, is_of_point=bool(suffix)))
        held.set_aside.extend(sorted(str(raft.parent) for raft in state.parent.glob(f"{state.name}.*-*/raft")))
    return held
