# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pack a copied state directory into one file, so that it can be sent to another host."""

from __future__ import annotations

import gzip
import tarfile
from pathlib import Path

from ..host.files import write_atomically
from .formats import open_reader
from .readers.reader import DIRECTORY, FILE
from .verification import verify


def pack(directory: Path, target: Path) -> list[str]:
    """Write the state and the manifest in a directory as a tar.gz file, and return warnings about what was left out.

    Raises:
        BadArchive: The directory does not contain one complete swarm state.
    """
    facts = verify(directory, allow_missing_manifest=True)
    with (
        open_reader(directory) as reader,
        write_atomically(target) as file,
        gzip.open(file, "wb", compresslevel=1) as packed,
    ):
        for member in reader.members():
            if member.kind not in (FILE, DIRECTORY) or member.name in facts.ignored:
                continue
            header = tarfile.TarInfo(member.name)
            header.type = tarfile.REGTYPE if member.kind == FILE else tarfile.DIRTYPE
            header.size = member.size
            header.mode = member.mode
            packed.write(header.tobuf(tarfile.GNU_FORMAT))
            packed.writelines(reader.chunks())
            packed.write(bytes(-member.size % tarfile.BLOCKSIZE))
        packed.write(bytes(2 * tarfile.BLOCKSIZE))
        if reader.sha256 != facts.sha256:
            raise reader.bad("it changed while it was read", "Use a copy that nothing writes to")
    return facts.warnings
