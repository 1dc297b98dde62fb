# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Programs from conda-forge, for those that Debian does not have."""

from __future__ import annotations

import fcntl
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path

from .errors import LabError
from .process import execute


class NoMicromamba(LabError):
    """A program is not installed yet, and cannot be."""


def install(
    prefix: Path, *packages: str, libraries: Sequence[str] = (), finish: Callable[[Path], None] | None = None
) -> Path:
    """Install *packages* in the directory *prefix*, once, and return it. *finish* may add to it. Raises LabError.

    *libraries* come from pip. When their list changes, all is installed again.
    """
    marker = prefix / "installed"
    prefix.parent.mkdir(parents=True, exist_ok=True)
    with prefix.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not marker.exists() or marker.read_text().split() != list(libraries):
            if not shutil.which("micromamba"):
                raise NoMicromamba(f"install {', '.join(packages)} from conda-forge: install micromamba first")
            shutil.rmtree(prefix, ignore_errors=True)
            create = ["micromamba", "create", "--yes", f"--prefix={prefix}", "--override-channels", "-c", "conda-forge"]
            execute([*create, *packages], timeout=600)
            if libraries:
                pip = [str(prefix / "bin/python"), "-m", "pip", "install", "--only-binary=:all:"]
                execute([*pip, *libraries], timeout=600)
            if finish:
                finish(prefix)
            marker.write_text(" ".join(libraries))
    return prefix
