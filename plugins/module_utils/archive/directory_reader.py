# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a copied state directory as if it were an archive. Links inside it are not followed."""

from __future__ import annotations

import contextlib
import hashlib
import itertools
import os
import stat
import typing as t
from pathlib import Path

from .. import say
from ..file_names import DOCKER_STATE
from ..host.files import chunks_of
from .manifest import MEMBER
from .readers import limits
from .readers.reader import DIRECTORY, FILE, ArchiveMember, ArchiveReader, kind_of, open_regular_file

#: Where the state lies in a copy of the data root or of a whole host, which has too many files to search.
_USUAL_PLACES = (".", "swarm", "docker/swarm", "var/lib/docker/swarm")


def usual_state_in(directory: Path) -> Path | None:
    """Find the state directory, if it is this directory or at a usual place below it."""
    places = (directory / place for place in _USUAL_PLACES)
    return next((place for place in places if os.path.isfile(place / DOCKER_STATE)), None)


class DirectoryReader(ArchiveReader):
    """Reads a directory that is or contains a state directory. Its checksum covers the names, sizes and contents of its members."""

    def __init__(self, path: Path) -> None:
        super().__init__(path)
        self._digest = hashlib.sha256()
        self._content: t.Iterator[bytes] = iter(())

    @property
    def sha256(self) -> str:
        return self._digest.hexdigest()

    def chunks(self) -> t.Iterator[bytes]:
        return self._content

    def _stored_members(self) -> t.Iterator[ArchiveMember]:
        state = usual_state_in(self.path) or self.path
        with self._reporting_errors():
            if state != self.path and state.with_name(MEMBER).is_file():
                yield from self._walk(state.with_name(MEMBER))
            yield from self._children(state)

    def _children(self, directory: Path) -> t.Iterator[ArchiveMember]:
        with os.scandir(directory) as entries:
            names = sorted(entry.name for entry in itertools.islice(entries, limits.MEMBERS + 1))
        self._check_count(len(names))
        for name in names:
            yield from self._walk(directory / name)

    def _walk(self, path: Path) -> t.Iterator[ArchiveMember]:
        facts = path.lstat()
        kind = kind_of(facts.st_mode)
        size = facts.st_size if kind == FILE else 0
        member = ArchiveMember(path.relative_to(self.path).as_posix(), kind, size, stat.S_IMODE(facts.st_mode))
        self.size += size
        self._digest.update(ascii(member).encode())
        self._content = self._read(path, facts) if kind == FILE else iter(())
        yield member
        for dummy in self._content:  # the checksum also covers what the caller skipped
            pass
        if kind == DIRECTORY:
            yield from self._children(path)

    def _read(self, path: Path, facts: os.stat_result) -> t.Iterator[bytes]:
        changed = self.bad(f"{path} changed while it was read", "Use a copy that nothing writes to")
        with self._reporting_errors(), open_regular_file(path) as file:
            if not os.path.samestat(facts, os.fstat(file.fileno())):
                raise changed
            for chunk in chunks_of(file):
                if file.tell() > facts.st_size:
                    break
                self._digest.update(chunk)
                yield chunk
            if file.tell() != facts.st_size:
                raise changed

    @contextlib.contextmanager
    def _reporting_errors(self) -> t.Iterator[None]:
        try:
            yield
        except OSError as error:
            raise self.bad(say.quoted(error), "Specify a directory that this user can read") from None
