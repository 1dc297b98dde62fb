# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Temporary directories on the controller for archives in transit."""

from __future__ import annotations

import contextlib
import glob
import os
import shutil
import tempfile
import time

from ansible import constants as C


def temporary_directory(name: str = "") -> str:
    """Create a temporary directory, or reuse the one with this name. Ansible removes it when the run ends."""
    # Remove the directories of killed runs only after a day, because a newer one may belong to a running job.
    for leftover in glob.glob(os.path.join(os.path.dirname(C.DEFAULT_LOCAL_TMP), "ansible-local-*", "quorate-swarm-*")):
        with contextlib.suppress(FileNotFoundError):  # its run has ended meanwhile
            if os.path.getmtime(leftover) < time.time() - 86400:
                shutil.rmtree(leftover, ignore_errors=True)
    if not name:
        return tempfile.mkdtemp(prefix="quorate-swarm-", dir=C.DEFAULT_LOCAL_TMP)
    directory = os.path.join(C.DEFAULT_LOCAL_TMP, f"quorate-swarm-{name}")
    os.makedirs(directory, mode=0o700, exist_ok=True)
    return directory
