# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the files in the snapshot of a volume. Paths are relative to the root of the volume, and are no patterns."""

from __future__ import annotations

import re
import stat
import typing as t
from pathlib import Path

from ...data.store.repository import DataRepository, parse_listed_node
from ...data.volumes.progress import line_by_line
from ...encoding import Json
from ...errors import Refused
from ...results.data_files import StoredFile, StoredFiles

#: restic reports Go's fs.FileMode, which has these bits in other positions.
_SPECIAL_BITS = {1 << 23: stat.S_ISUID, 1 << 22: stat.S_ISGID, 1 << 20: stat.S_ISVTX}


def not_in_copy(paths: t.Sequence[str]) -> Refused:
    remedy = "Give paths relative to the root of the volume, without wildcards, or choose another recovery point"
    return Refused("find the files", f"the copy does not contain {', '.join(paths)}", remedy, missing=list(paths))


def list_files(repository: DataRepository, snapshot: str, entry: str, paths: t.Sequence[str], most: int) -> StoredFiles:
    """List the files of a snapshot at or below these paths, or all files. Raises Refused if the snapshot lacks a path."""
    repository.require_snapshots({snapshot: "this copy"})
    root = Path("/", entry)
    listed = StoredFiles()
    missing = {str(root / path): path for path in paths or ["."]}

    def take(line: bytes) -> None:
        if node := parse_listed_node(line):
            missing.pop(node["path"], None)
            listed.total += 1
            listed.size += node.get("size", 0)
            if len(listed.files) < most:
                listed.files.append(_described(node, root))

    repository.list_tree(snapshot, list(map(Path, missing)), line_by_line(take))  # a volume may have millions of files
    if missing:
        raise not_in_copy(list(missing.values()))
    return listed


def _described(node: Json, root: Path) -> StoredFile:
    mode = node.get("mode", 0)
    special = sum(bit for of_go, bit in _SPECIAL_BITS.items() if mode & of_go)
    return StoredFile(
        path=str(Path(node["path"]).relative_to(root)),
        type=node["type"],
        size=node.get("size", 0),
        owner=f"{node['uid']}:{node['gid']}",
        mode=f"{special | mode & 0o777:04o}",
        modified=re.sub(r"\.\d+", "", node["mtime"]),
    )
