# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the files of a download that a directory lacks, and leave all others as they are."""

from __future__ import annotations

import os
from pathlib import Path

from ...data.files import trees
from ...data.staged.staging import REST, Staging


def add_missing_files(staging: Staging) -> None:
    """Move the missing entries into the location. Containers may use it meanwhile. Idempotent."""
    if not staging.is_in_place:
        _add_entries(staging, staging.location.path)
        trees.flush(staging.location.path)
        staging.content.rename(staging.workspace.path / REST)


def _add_entries(staging: Staging, directory: Path) -> None:
    for name in trees.entries_of(staging.staged(directory)):
        path = directory / name
        if path in staging.holes:
            continue
        if not os.path.lexists(path):
            staging.staged(path).rename(path)
        elif trees.is_directory(path) and trees.is_directory(staging.staged(path)):
            _add_entries(staging, path)
