# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The labels in which a swarm remembers where it has had a repository (docs/reference/labels_and_host_files.md)."""

from __future__ import annotations

import hashlib

PREFIX = "quorate.swarm.repository."
#: The value of each label, which is the version of this format.
VERSION = "1"
_DIGITS = 16


def label_of(place: str) -> str:
    """Return the name of the swarm label that records a repository, given its directory or its address without credentials."""
    return PREFIX + hashlib.sha256(place.encode(errors="surrogateescape")).hexdigest()[:_DIGITS]
