# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""SELinux labels of restored files.

Since 0.17, restic removes the extended attributes that a file lacks in its snapshot. SELinux refuses that for the label,
and restic then restores the rest of the file and exits with 1 (internal/fs/node_xattr.go). NFS 4 does the same for
the ACL that it shows on every file.
"""

from __future__ import annotations

import errno
import os
import re
from pathlib import Path

from ...restic.restic_program import parse_reply

LABEL = "security.selinux"
_KEPT = re.compile(
    r".*: xattr\.LRemove .* (security\.selinux: permission denied|system\.nfs4_[ds]?acl: invalid argument) ?"
)


def labels_files(directory: Path) -> bool:
    """Whether new files in this directory get an SELinux label."""
    try:
        return LABEL in os.listxattr(directory if directory.exists() else directory.parent)
    except OSError:
        return False


def label_of(path: Path) -> str:
    """Return the SELinux label of a path; empty if it has none."""
    try:
        return os.fsdecode(os.getxattr(path, LABEL)).rstrip("\0")
    except OSError:
        return ""


def apply_label(directory: Path, label: str) -> None:
    """Set the SELinux label of a directory, which new files inherit. A host that does not support it keeps its default."""
    if not label or not labels_files(directory):
        return
    try:
        os.setxattr(directory, LABEL, os.fsencode(f"{label}\0"))
    except OSError as error:
        if error.errno not in (errno.EINVAL, errno.EOPNOTSUPP):
            raise


def has_labels(tree: bytes) -> bool:
    """Whether the top of a snapshot is labelled, by the output of `restic cat tree`."""
    nodes = parse_reply("cat", tree, {"nodes": [{"extended_attributes?": ([{"name": str}], None)}]})["nodes"]
    return any(attribute["name"] == LABEL for node in nodes for attribute in node.get("extended_attributes") or ())


def only_attributes_were_kept(messages: str) -> bool:
    """Whether restic restore has finished, and has reported no error but labels and ACLs that it could not remove."""
    reported, dummy, total = messages.rpartition("Fatal: There were ")
    errors = reported.split("ignoring error for ")[1:]
    return total == f"{len(errors)} errors" and all(map(_KEPT.fullmatch, errors))
