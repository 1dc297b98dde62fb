# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove a login shell's output from the start of a fetched archive.

If a file such as .bashrc prints anything, sftp and scp fail. Ansible then falls back to dd, and saves that text too.
"""

from __future__ import annotations

import shutil
from pathlib import Path

from ..host.files import chunks_of, sha256_of, write_atomically
from .readers.signatures import signature_offsets

_LONGEST_OUTPUT = 1 << 16


def strip_shell_output(path: Path, sha256: str) -> bool:
    """Remove the text before the archive with this checksum from a file. Returns False, and changes nothing, without that archive."""
    with path.open("rb") as file:
        if sha256_of(chunks_of(file)) == sha256:
            return True
        file.seek(0)
        for offset in signature_offsets(file.read(_LONGEST_OUTPUT)):
            file.seek(offset)
            if sha256_of(chunks_of(file)) == sha256:
                file.seek(offset)
                with write_atomically(path) as stripped:
                    shutil.copyfileobj(file, stripped)
                return True
    return False
