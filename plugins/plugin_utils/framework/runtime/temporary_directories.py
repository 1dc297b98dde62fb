# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Temporary directories on the controller for archives in transit."""

import contextlib
import glob
import os
import re
import shutil
import tempfile
import time

from ansible import constants as C


def create_temporary_directory(name: str = "") -> str:
    """Create a temporary directory, or reuse the one with this name. Ansible removes it when the run ends."""
    # A newer directory may belong to a job in another container, whose process cannot be seen.
    for leftover in glob.glob(os.path.join(os.path.dirname(C.DEFAULT_LOCAL_TMP), "ansible-local-*", "quorate-swarm-*")):
        with contextlib.suppress(FileNotFoundError):  # its run has ended meanwhile
            if os.path.getmtime(leftover) < time.time() - 86400 and not _may_be_running(os.path.dirname(leftover)):
                shutil.rmtree(leftover, ignore_errors=True)
    if not name:
        return tempfile.mkdtemp(prefix="quorate-swarm-", dir=C.DEFAULT_LOCAL_TMP)
    directory = os.path.join(C.DEFAULT_LOCAL_TMP, f"quorate-swarm-{name}")
    os.makedirs(directory, mode=0o700, exist_ok=True)
    return directory


def is_temporary(path: str) -> bool:
    """Whether a file is in a directory that this run has created with create_temporary_directory()."""
    return path.startswith(os.path.join(C.DEFAULT_LOCAL_TMP, "quorate-swarm-"))


def _may_be_running(directory: str) -> bool:
    """Whether the run that owns a temporary directory may still be running.

    Ansible names the directory of a run ansible-local-PID, with eight random characters (ansible/config/manager.py).
    """
    if directory == C.DEFAULT_LOCAL_TMP:
        return True
    match = re.fullmatch(r"ansible-local-(\d{1,9})\w{8}", os.path.basename(directory))
    if not match:
        return False
    try:
        os.kill(int(match[1]), 0)
    except OSError:  # it has ended, or its number now belongs to another user
        return False
    return True
