# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the virtual environment that the playbook prepare has installed, and import libraries from it."""

from __future__ import annotations

import stat
import sys
from pathlib import Path

#: Holds one environment for each Python version, because compiled libraries fit only one.
ROOT = Path("/opt/quorate-swarm")
PYTHON = f"python{sys.version_info.major}.{sys.version_info.minor}"


def location() -> Path:
    """Return the directory of the private environment for the running interpreter; the directory need not exist."""
    return ROOT / PYTHON


def python() -> Path:
    """Return the path of the private environment's interpreter."""
    return location() / "bin/python"


def _library_directories() -> list[Path]:
    return sorted({path.resolve() for path in location().glob(f"lib*/{PYTHON}/site-packages")})


def unsafe_directory() -> Path | None:
    """Return a directory through which a user other than root could replace the libraries, or None if there is none."""
    for directory in (location(), *_library_directories()):
        for path in filter(Path.exists, (directory, *directory.parents)):
            status = path.stat()
            if status.st_uid != 0 or status.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
                return path
    return None


def is_installed() -> bool:
    """Whether the environment exists and only root can change it."""
    try:
        return bool(_library_directories()) and unsafe_directory() is None
    except OSError:
        return False


def activate() -> None:
    """Replace the interpreter's third-party libraries with those of the environment, if it is installed.

    Mixing both would break: the Docker SDK imports optional libraries, which may not fit the environment's versions.
    The controller also imports module_utils, and may run on a node. It keeps its own libraries.
    """
    is_controller = "ansible.plugins" in sys.modules
    if not is_controller and is_installed():
        standard = [path for path in sys.path if Path(path).name not in ("site-packages", "dist-packages")]
        sys.path[:] = [*standard, *map(str, _library_directories())]
