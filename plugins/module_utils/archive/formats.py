# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the reader for an archive."""

from __future__ import annotations

import os
from pathlib import Path

from .directory_reader import DirectoryReader
from .readers.reader import ArchiveReader, bad_archive
from .readers.signatures import Format, format_of
from .readers.tar_stream import TarStream
from .readers.zip_reader import ZipReader


def open_reader(path: Path) -> ArchiveReader:
    """Open a tar file, a zip file or a directory.

    Raises:
        BadArchive: It cannot be read, or is none of these.
        MissingLibrary: It cannot be decompressed on this host.
    """
    if os.path.isdir(path):
        return DirectoryReader(path)
    found = format_of(path)
    if found is None:
        cause = "it is not a tar file (plain, gzip, xz, bzip2 or zstd), a zip file or a directory"
        raise bad_archive(path, cause, "Specify a backup archive")
    if found is Format.AGE:
        remedy = (
            "Decrypt it with age --decrypt, or use a playbook with swarm_backup_password or swarm_archive_age_identity"
        )
        raise bad_archive(path, "it is encrypted with age", remedy)
    return ZipReader(path) if found is Format.ZIP else TarStream(path, found)
