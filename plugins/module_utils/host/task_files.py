# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete what Ansible writes on a host for the tasks of this collection: modules with their options, and archives."""

from __future__ import annotations

import contextlib
import glob
import os
import pwd
import re
import stat
import time
import typing as t
from pathlib import Path

#: A module file that has not been started after this time belongs to a killed run.
MODULE_SECONDS = 60
#: Likewise an archive, which a restore keeps through several long tasks.
ARCHIVE_SECONDS = 86400
_MODULES = "AnsiballZ_swarm_*.py"
_OUR_MODULE = b"ansible_collections.quorate.swarm.plugins.modules."
_ARCHIVE = re.compile(r"swarm_(directory|[A-Za-z0-9.-]+_[A-Za-z0-9.-]+_\d{8}T\d{6}Z)\.tar\.gz")


def remove_own_file(directory: str) -> None:
    """Delete the running module from its task's temporary directory. Python has read all of it."""
    for path in Path(directory).glob(_MODULES):
        with contextlib.suppress(OSError):  # the controller has started a process that does it later
            path.unlink()


def task_directories(remote_tmp: str) -> list[Path]:
    """Return the temporary directories of tasks. A ~ in Ansible's remote_tmp stands for the home of any login user."""
    roots = {remote_tmp}
    if remote_tmp.startswith(("~/", "$HOME/")):
        roots = {os.path.join(user.pw_dir, remote_tmp.partition("/")[2]) for user in pwd.getpwall()}
    found = (path for root in roots for path in glob.glob(os.path.join(glob.escape(root), "ansible-tmp-*")))
    return sorted({Path(path).resolve() for path in found if not os.path.islink(path)})


def abandoned_files(directories: t.Iterable[Path], now: float | None = None) -> list[Path]:
    """Return the modules and archives of this collection that killed runs have left in these directories."""
    found = []
    commands = _running_commands()
    for directory in directories:
        if os.fsencode(directory.name) in commands:
            continue
        with contextlib.suppress(OSError):  # its task has just ended, or it belongs to another user
            found += [path for path in sorted(directory.iterdir()) if _is_abandoned(path, now or time.time())]
    return found


def _is_abandoned(path: Path, now: float) -> bool:
    status = path.lstat()
    if not stat.S_ISREG(status.st_mode):
        return False
    age = now - status.st_mtime
    if path.match(_MODULES):
        return age > MODULE_SECONDS and _OUR_MODULE in path.read_bytes()
    return age > ARCHIVE_SECONDS and bool(_ARCHIVE.fullmatch(path.name))


def _running_commands() -> bytes:
    """Return the arguments of all processes."""
    commands = []
    for path in glob.glob("/proc/[0-9]*/cmdline"):
        with contextlib.suppress(OSError):  # it has ended
            commands.append(Path(path).read_bytes())
    return b"\0".join(commands)
