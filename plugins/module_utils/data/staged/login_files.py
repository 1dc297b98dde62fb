# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files that Ansible needs to log in to this host. Restores and moves leave them as they are."""

from __future__ import annotations

import contextlib
import os
import pwd
from pathlib import Path

from ..files import trees
from ..files.shares import is_stalled, real_path
from .staging import Staging, copy_attributes

#: The defaults of sshd's AuthorizedKeysFile, and Ansible's directory with its temporary files.
_NAMES = (".ssh/authorized_keys", ".ssh/authorized_keys2", ".ansible")
_ETC = Path("/etc")
_ACCOUNT_NAMES = ("passwd", "group", "shadow", "gshadow", "sudoers", "sudoers.d", "pam.d", "ssh", "ssh/sshd_config")


def controls_logins(path: Path) -> bool:
    """Whether a real path has the accounts of this host, or the rules by which they log in."""
    return any(path == real_path(_ETC / name) for name in _ACCOUNT_NAMES)


def login_homes() -> set[Path]:
    """Return the home directories of the user who has logged in, and of the one who runs the module."""
    user_ids = {str(os.getuid()), os.environ.get("SUDO_UID", "")}
    with contextlib.suppress(OSError):  # for su and doas
        user_ids.add(Path("/proc/self/loginuid").read_text(encoding="ascii"))
    homes = set()
    for user_id in user_ids:
        with contextlib.suppress(KeyError, ValueError, OverflowError):
            homes.add(real_path(pwd.getpwuid(int(user_id)).pw_dir))
    return homes


def find_login_files() -> set[Path]:
    """Return the real paths of the files that Ansible needs to log in, and the links that lead to them."""
    found = set()
    for home in login_homes():
        for path in (home / name for name in _NAMES):
            if not is_stalled(path) and os.path.exists(path):
                found.add(real_path(path))
                found.update(filter(os.path.islink, (path.parent, real_path(path.parent) / path.name)))
    return found


def has_logins(path: Path) -> bool:
    """Whether a real path controls logins, or is or contains a file that Ansible needs to log in."""
    return controls_logins(path) or any(path in (file, *file.parents) for file in find_login_files())


def keep_login_permissions(staging: Staging, login_files: set[Path]) -> None:
    """Give the downloaded directories above login files the owner and mode of the present ones, because sshd checks them."""
    for file in login_files & staging.holes:
        for directory in filter(staging.covers, file.parents):
            if trees.is_directory(staging.staged(directory)):
                copy_attributes(directory, staging.staged(directory))
