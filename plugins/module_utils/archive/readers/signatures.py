# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise the format of a file by its first bytes, whatever its name."""

from __future__ import annotations

import enum
from pathlib import Path

from .reader import open_regular_file


class Format(enum.Enum):
    TAR = enum.auto()
    GZIP = enum.auto()
    BZIP2 = enum.auto()
    XZ = enum.auto()
    ZSTD = enum.auto()
    ZIP = enum.auto()
    AGE = enum.auto()


_STARTS = {
    b"\x1f\x8b": Format.GZIP,
    b"BZh": Format.BZIP2,
    b"\xfd7zXZ\0": Format.XZ,
    b"\x28\xb5\x2f\xfd": Format.ZSTD,
    b"PK\3\4": Format.ZIP,
    b"age-encryption.org/": Format.AGE,
    b"-----BEGIN AGE ENCRYPTED FILE-----": Format.AGE,
}


def format_of(path: Path) -> Format | None:
    """Detect the format of a file by its first bytes; None if it is unknown. Raises BadArchive when the file cannot be opened."""
    with open_regular_file(path) as file:
        head = file.read(512)
    for start, candidate in _STARTS.items():
        if head.startswith(start):
            return candidate
    return Format.TAR if head[257:262] == b"ustar" else None


def signature_offsets(data: bytes) -> list[int]:
    """Return the offset at which each known signature first occurs in `data`, in ascending order."""
    return sorted(data.index(start) for start in _STARTS if start in data)
