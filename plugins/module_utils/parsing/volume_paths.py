# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the paths of files inside a volume."""

from __future__ import annotations

import typing as t
from pathlib import PurePosixPath

from ..errors import Refused


def relative_paths(given: t.Iterable[str]) -> list[str]:
    """Normalize paths inside a volume to relative paths without duplicates. A leading slash stands for the root. Raises Refused."""
    paths = []
    for text in given:
        path = PurePosixPath(text.lstrip("/"))
        if ".." in path.parts or "\0" in text:
            cause = "it contains .. or a null character"
            raise Refused(f"use the path {text!r}", cause, "Give a path below the root of the volume")
        paths.append(str(path))
    return list(dict.fromkeys(paths))
