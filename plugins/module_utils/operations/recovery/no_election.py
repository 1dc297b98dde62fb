# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spare a forced new cluster its election, by removing the other managers before the engine reads the raft store."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from ...errors import BadArchive
from ...file_names import RAFT
from ...host.disk import exchange, sync_directory, sync_tree
from ...raft.editor.cut import append
from ...raft.editor.members import remove_other_members
from ...raft.seal import RaftKeys
from ...raft.store import position

#: The first engine whose SwarmKit has not been read. It removes the managers itself.
UNKNOWN_ENGINE = (30,)


def leave_alone(state_dir: Path, scratch: Path, keys: RaftKeys, address: str) -> None:
    """Make the manager of a state directory the only member of its raft store, in one step or not at all.

    The store is edited in `scratch`, a new folder on the same file system, and verified there. If the store is of an
    unsuited kind, the disk is full, or the file system cannot exchange folders, the engine gets the store unchanged.
    """
    try:
        scratch.mkdir(mode=0o700)
        shutil.copytree(state_dir / RAFT, scratch / RAFT, copy_function=os.link)
        if not remove_other_members(scratch, keys, address):
            return
        # It replaces the uncommitted entries, as a forced new cluster does. An engine with nothing to apply would not campaign.
        append(scratch, [keys.seal(b"")])
        position(scratch)
        sync_tree(scratch)
        exchange(scratch / RAFT, state_dir / RAFT)
    except (OSError, BadArchive):
        return
    else:
        sync_directory(state_dir)
    finally:
        shutil.rmtree(scratch, ignore_errors=True)
