# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs a program that the kernel stops (SIGSTOP) as soon as a file is deleted from one of some directories.

Usage: stop_at_deletion.py PID_FILE DIRECTORY_PATTERN PROGRAM [ARGUMENT...]
"""

from __future__ import annotations

import fcntl
import glob
import os
import signal
import sys
from pathlib import Path


def main(pid_file: str, pattern: str, *command: str) -> None:
    for directory in glob.glob(pattern):
        handle = os.open(directory, os.O_RDONLY)
        os.set_inheritable(handle, True)
        fcntl.fcntl(handle, fcntl.F_SETSIG, signal.SIGSTOP)
        fcntl.fcntl(handle, fcntl.F_NOTIFY, fcntl.DN_DELETE)
    Path(pid_file).write_text(str(os.getpid()), encoding="ascii")
    os.execv(command[0], command)


if __name__ == "__main__":
    main(*sys.argv[1:])
