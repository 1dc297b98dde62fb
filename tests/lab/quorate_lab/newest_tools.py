# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The newest Python, libraries, restic and rclone. The two programs are Debian's, and also run on the lab machine."""

from __future__ import annotations

import shutil
from pathlib import Path

from . import conda, image, profiles

_PROGRAMS = ("python=3.15", "pip")
_LIBRARIES = ("docker", "cryptography", "pynacl", "crc32c", "dnspython")


def restic(home: Path) -> Path:
    """Return the program restic 0.19 or newer, which is downloaded once into *home*. Raises LabError."""
    return _debian_program(home, "forky", "restic")


def rclone(home: Path) -> Path:
    """Return the rclone of Debian unstable, which is downloaded once into *home*. Raises LabError."""
    return _debian_program(home, "sid", "rclone")


def install(home: Path) -> None:
    """Install what hosts of the profile `newest` mount, once. Raises LabError."""

    def finish(prefix: Path) -> None:
        shutil.copy(restic(home), prefix / "bin")

    conda.install(profiles.NEWEST.tools_directory(home), *_PROGRAMS, libraries=_LIBRARIES, finish=finish)


def _debian_program(home: Path, suite: str, name: str) -> Path:
    (home / "images").mkdir(parents=True, exist_ok=True)
    return image.unpacked_tree(home, suite, name, image.native_architecture()) / "usr/bin" / name
