# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the tar stream of `docker save` for completeness and remove its tags, with bounded memory.

The engine reports an error that occurs during the transfer inside the stream, and the docker command then exits with 0.
"""

from __future__ import annotations

import json
import posixpath
import re
import tarfile
import typing as t

from ...errors import SwarmError
from ...parsing.json_documents import parse_json

#: A pull skips a layer that is already unpacked from another blob (moby#49784). Such an image runs, but cannot be exported.
UNSAVABLE_IMAGE = (
    "Before Engine 29.9.0, the containerd image store can pull an image without all its layers: upgrade, and pull it "
    "again. To rely on the registry instead, give the service the backup setting image: false"
)
_BLOCK = tarfile.BLOCKSIZE
_MANIFEST = "manifest.json"
_INDEX = "index.json"
#: Bytes of a member that are held in memory at most.
_LARGEST_DOCUMENT = 16 << 20
#: The annotations from which the containerd store takes the name of an image.
_NAMES = ("io.containerd.image.name", "org.opencontainers.image.ref.name")


def lacks_layers(error: SwarmError) -> bool:
    """Whether a save has failed because the engine lacks a layer's blob. By version, it says so or omits the blob."""
    is_reported = re.search(r"content digest \S+ not found|no suitable export target", error.cause)
    return bool(is_reported or error.details.get("lacks_files"))


class ImageArchive:
    """Checks that a saved image is whole, and removes its tags: a load would move them from the images that have them.

    Args:
        on_id: Called with each ID that the image may get in either store, before the archive has ended.
    """

    def __init__(self, on_id: t.Callable[[str], None] | None = None) -> None:
        self._on_id = on_id
        self._held = b""
        self._document: tarfile.TarInfo | None = None  # the member that is being collected
        self._passing = 0  # bytes that are left of any other member
        self._next_size: int | None = None  # from an extended header
        self._end_blocks = 0
        self._is_damaged = False
        self._members: set[str] = set()
        self._needed = {_MANIFEST}

    @property
    def problem(self) -> str:
        """Why the stream so far is not a whole image; empty if it is."""
        if self.damage:
            return f"the image's archive {self.damage}"
        missing = sorted(self._needed - self._members)
        # If one layer is missing, containerd omits the configuration and all other layers too.
        if missing[1:]:
            return f"the image's archive lacks {len(missing)} files, so the engine lacks at least one of them"
        return f"the image's archive lacks {missing[0]}" if missing else ""

    @property
    def damage(self) -> str:
        """Why the stream so far is not a whole tar file; empty if it is."""
        if self._is_damaged or (self._end_blocks and self._held.strip(b"\0")):
            return "is damaged"
        return "breaks off" if self._end_blocks < 2 else ""

    def feed(self, chunk: bytes) -> bytes:
        """Check the next bytes of the stream, and return what can be passed on, without tags. The archive's length is unchanged."""
        data = self._held + chunk
        position = 0
        passed = []
        while not self._is_damaged:
            if self._passing:
                part = data[position : position + self._passing]
                self._passing -= len(part)
            else:
                size = _padded(self._document.size) if self._document else _BLOCK
                if len(data) - position < size:
                    break
                part = self._read(data[position : position + size])
            if not part:
                break
            passed.append(part)
            position += len(part)
        self._held = b"" if self._is_damaged else data[position:]
        return b"".join(passed)

    def _read(self, part: bytes) -> bytes:
        document = self._document
        self._document = None
        try:
            if document:
                return self._rewritten(document, part[: document.size]) + part[document.size :]
            self._read_header(part)
        except (tarfile.HeaderError, ValueError, TypeError, LookupError, AttributeError):
            self._is_damaged = True
        return part

    def _read_header(self, block: bytes) -> None:
        if not block.strip(b"\0"):
            self._end_blocks += 1
            return
        if self._end_blocks:
            raise ValueError("data follows the end")
        member = tarfile.TarInfo.frombuf(block, "utf-8", "replace")
        member.name = posixpath.normpath(member.name)
        if self._next_size is not None:
            member.size = self._next_size
            self._next_size = None
        if member.size < 0:
            raise ValueError("negative size")
        self._members.add(member.name)
        if member.type != tarfile.XHDTYPE and member.name not in (_MANIFEST, _INDEX):
            self._passing = _padded(member.size)
        elif 0 < member.size <= _LARGEST_DOCUMENT:
            self._document = member
        else:
            raise ValueError("implausible size")

    def _rewritten(self, member: tarfile.TarInfo, content: bytes) -> bytes:
        if member.type == tarfile.XHDTYPE:
            size = re.search(rb"(?m)^\d+ size=(\d+)$", content)  # of a layer of 8 GiB or more
            self._next_size = int(size[1]) if size else None
            return content
        document = parse_json(content, (list, dict), member.name)
        had_names = self._read_manifest(document) if member.name == _MANIFEST else self._read_index(document)
        if not had_names:
            return content
        return json.dumps(document, separators=(",", ":"), ensure_ascii=False).encode().ljust(len(content))

    def _read_manifest(self, images: t.Any) -> bool:
        """Note the needed files and the classic store's image ID (the configuration's digest). Return whether tags were removed."""
        names: list[str] = []
        for image in images:
            self._needed.update(map(posixpath.normpath, [image["Config"], *(image["Layers"] or ())]))
            self._found(f"sha256:{posixpath.basename(image['Config']).partition('.')[0]}")
            names += image.pop("RepoTags", None) or ()
        return bool(names)

    def _read_index(self, index: t.Any) -> bool:
        """Note the containerd store's image ID (the manifest's digest). Return whether names were removed."""
        names = []
        for manifest in index["manifests"] or ():
            self._found(manifest["digest"])
            names += [(manifest.get("annotations") or {}).pop(name, None) for name in _NAMES]
        return any(names)

    def _found(self, image_id: str) -> None:
        if self._on_id and re.fullmatch(r"sha256:[0-9a-f]{64}", image_id):
            self._on_id(image_id)


def _padded(size: int) -> int:
    return size + -size % _BLOCK
