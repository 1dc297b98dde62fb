# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute CRC-32C, the checksum of etcd's WAL and snapshots. zlib's CRC-32 is another polynomial."""

from __future__ import annotations

from ..host.software.requirements import missing_requirement

try:
    from crc32c import crc32c as _crc32c

    HAS_CRC32C = True
except Exception:  # a broken library can raise anything
    HAS_CRC32C = False


def crc32c(data: bytes, value: int = 0) -> int:
    """Return the CRC-32C of data that follows data whose CRC-32C is `value`. Raises MissingLibrary."""
    require_crc32c()
    return int(_crc32c(data, value))


def require_crc32c() -> None:
    """Raise MissingLibrary unless crc32c is usable. A raft store can be neither verified nor edited without it."""
    if not HAS_CRC32C:
        raise missing_requirement("compute the checksums of the raft store", "crc32c")
