# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Temporary directories on the controller for archives in transit."""

from __future__ import annotations

import glob
import os
import shutil
import tempfile
import time

from ansible import constants as C


def stage(name: str = "") -> str:
    """Make a folder on the controller for an archive on its way, or find the one of that name. Ansible removes it in the end."""
    # What a killed run has left is removed after a day, because another run may be at work in it.
    for left in glob.glob(os.path.join(os.path.dirname(C.DEFAULT_LOCAL_TMP), "ansible-local-*", "quorate-swarm-*")):
        if os.path.getmtime(left) < time.time() - 86400:
            shutil.rmtree(left, ignore_errors=True)
    if not name:
        return tempfile.mkdtemp(prefix="quorate-swarm-", dir=C.DEFAULT_LOCAL_TMP)
    folder = os.path.join(C.DEFAULT_LOCAL_TMP, f"quorate-swarm-{name}")
    os.makedirs(folder, mode=0o700, exist_ok=True)
    return folder
