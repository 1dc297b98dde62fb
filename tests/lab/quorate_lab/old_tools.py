# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The oldest Python, libraries and restic that the collection accepts, and an old rsync. Hosts mount them at the same path."""

from __future__ import annotations

import shutil
from pathlib import Path

from . import conda, image, profiles

_PROGRAMS = ("python=3.9", "pip")
_LIBRARIES = (
    "docker==5.0.3",
    "cryptography==3.1",
    "pynacl==1.4.0",
    "crc32c==2.3",
    "dnspython==2.1.0",
    "requests==2.25.1",
)


def install(home: Path) -> None:
    """Install them, once. Raises LabError."""

    def finish(prefix: Path) -> None:
        shutil.copy(image.build(home, "20.10") / "usr/bin/restic", prefix / "bin")  # Debian 12 has 0.14
        # Debian 11 has 3.2.3. conda-forge has 3.1.3, but without ACLs.
        tree = image.plain_tree(home, "rsync", "bullseye", ("rsync",))
        shutil.copy(tree / "usr/bin/rsync", prefix / "bin")
        shutil.copy(next(tree.glob("usr/lib/*/libcrypto.so.1.1")), prefix / "rsync-libcrypto")

    conda.install(profiles.OLD.tools_directory(home), *_PROGRAMS, libraries=_LIBRARIES, finish=finish)
