# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the manifest among the members of an archive. In a repacked archive, it can be anywhere."""

from __future__ import annotations

import posixpath
import typing as t

from .. import say
from ..errors import BadArchive
from ..parsing.json_documents import BadJson, parse_json
from .manifest import MEMBER, STATE, parse_manifest
from .readers import limits
from .readers.reader import FILE, ONLY_THE_STATE, ArchiveMember, ArchiveReader


class ManifestSearch:
    """Looks for the manifest while the caller iterates over the members of an archive.

    Attributes:
        manifest: The manifest, once it was found.
        folder: The directory of the archive that contains it, with a trailing slash; empty for the top.
    """

    def __init__(self, reader: ArchiveReader) -> None:
        self._reader = reader
        self._bytes_read = 0
        self.manifest: dict[str, t.Any] | None = None
        self.folder = ""

    def offer(self, member: ArchiveMember) -> bool:
        """Read the current member if it may be the manifest, and return whether it was read. Raises BadArchive."""
        if member.kind != FILE or posixpath.basename(member.name) != MEMBER:
            return False
        if self.manifest and member.name.startswith(self.folder + STATE):
            return False
        self._bytes_read += member.size
        if self._bytes_read > limits.MANIFEST_SIZE:
            raise self._reader.bad(f"its {MEMBER} has {self._bytes_read} bytes; the limit is {limits.MANIFEST_SIZE}")
        data = b"".join(self._reader.chunks())
        try:
            manifest = parse_manifest(data)
        except BadArchive as problem:
            if _is_of_another_tool(data):
                return True
            raise self._reader.bad(problem.cause, problem.remedy, **problem.details) from None
        if self.manifest:
            raise self._reader.bad("it contains more than one backup", ONLY_THE_STATE)
        self.manifest = manifest
        self.folder = member.name[: -len(MEMBER)]
        return True

    def not_found(self) -> BadArchive:
        return self._reader.bad(
            f"it has no {MEMBER}: this collection did not write it",
            say.text("For a backup made by hand, {}", say.switch("allow_missing_manifest")),
        )


def _is_of_another_tool(data: bytes) -> bool:
    """Whether a file is valid JSON without the fields that mark a manifest of this collection."""
    try:
        content = parse_json(data, object, MEMBER)
    except BadJson:
        return False
    return not isinstance(content, dict) or not {"schema", "unlock_key_fingerprint"}.intersection(content)
