# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open encrypted archives as anybody can without this collection."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

from .watch import BACKUP_PASSWORD


def decrypt(archive: Path, folder: Path, password: str = BACKUP_PASSWORD) -> Path:
    """Decrypt an archive into a folder with stock age, which reads a password only from a terminal.

    Raises subprocess.CalledProcessError for a wrong one.
    """
    plain = folder / archive.stem
    command = shlex.join(["age", "--decrypt", "--output", str(plain), str(archive)])
    terminal = ["script", "--quiet", "--return", "--command", command, "/dev/null"]
    subprocess.run(terminal, input=f"{password}\n".encode(), capture_output=True, check=True, timeout=120)
    return plain
