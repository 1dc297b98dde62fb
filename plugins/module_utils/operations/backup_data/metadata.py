# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record an entry of a tree without its content, and create it again."""

from __future__ import annotations

import errno
import os
import stat
import typing as t

from ...data.store.entries import stamp


class Metadata(t.NamedTuple):
    """The metadata of a file, a directory or a symbolic link."""

    path: bytes
    stamp: tuple[int, int, int, int]
    mode: int
    owner: tuple[int, int]
    mtime: int
    links: int
    attributes: list[tuple[str, bytes]]
    target: bytes  #: of a symbolic link

    @classmethod
    def read(cls, top: bytes, path: bytes, status: os.stat_result) -> Metadata:
        """Read the metadata of an entry. `top` is the root of the tree with a trailing slash. Raises OSError."""
        source = top + path
        names = os.listxattr(source, follow_symlinks=False)
        attributes = [(name, os.getxattr(source, name, follow_symlinks=False)) for name in names]
        target = os.readlink(source) if stat.S_ISLNK(status.st_mode) else b""
        owner = status.st_uid, status.st_gid
        return cls(path, stamp(status), status.st_mode, owner, status.st_mtime_ns, status.st_nlink, attributes, target)

    @property
    def inode(self) -> tuple[int, int]:
        return self.stamp[:2]

    def create(self, top: bytes) -> None:
        """Create the symbolic link, or a sparse placeholder with the size of the file."""
        if self.target:
            os.symlink(self.target, top + self.path)
            self.apply(top + self.path)
            return
        handle = os.open(top + self.path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        try:
            os.ftruncate(handle, self.stamp[3])
            self.apply(handle)
        finally:
            os.close(handle)

    def apply(self, entry: bytes | int) -> None:
        """Set this metadata on a path.

        The owner comes first, because its change clears the set-user-ID bit and the capabilities.
        """
        is_link = bool(self.target)
        os.chown(entry, *self.owner, follow_symlinks=not is_link)
        for name, value in self.attributes:
            try:
                os.setxattr(entry, name, value, follow_symlinks=not is_link)
            except OSError as error:
                if error.errno != errno.ENOTSUP:  # cp --archive ignores that too
                    raise
        if not is_link:
            os.chmod(entry, stat.S_IMODE(self.mode))
        os.utime(entry, ns=(self.mtime, self.mtime), follow_symlinks=not is_link)
