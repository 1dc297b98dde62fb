# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a failed download keeps what it has received."""

from __future__ import annotations

from ...errors import SwarmError
from ...restic.proof import NO_SPACE, shows_damage


def is_interruption(error: BaseException) -> bool:
    """Whether a failed download is worth continuing: the copy is not proven bad, and the download has not filled the disk."""
    if not isinstance(error, SwarmError):
        return True
    return error.attempted.startswith("run restic") and not shows_damage(error) and not NO_SPACE.search(error.cause)
