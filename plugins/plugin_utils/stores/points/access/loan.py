# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lend snapshots to a host: show them as a repository of their own, under a key that exists for one task.

The host gets neither the key of their store, nor any blob that they do not contain. Each blob is encrypted anew while it
passes, so nothing is stored on the controller. Packs keep their names, by which restic's errors identify damage.
"""

import collections
import contextlib
import dataclasses
import functools
import itertools
import json
import secrets
import threading
import typing as t

from . import restic_format
from .damaged_files import INDEX, KEYS, PACKS, SNAPSHOTS
from .files import CONFIG, RepositoryFiles
from .restic_format import Key, Undecryptable, file_name

#: What damaged content raises while it is decrypted and parsed.
_DAMAGE = (ValueError, TypeError, KeyError, AttributeError)
_PACKS_PER_INDEX = 200
#: How often a file with a wrong hash is read, because a storage may have cut its reply short.
_READS = 3
#: Bytes. restic writes at most 128 MiB and one blob, and a node's index must not choose what the controller allocates.
_LARGEST_PACK = 256 << 20


class Blob(t.NamedTuple):
    """The location of one restic blob in its pack, as the index lists it."""

    pack: str
    offset: int
    length: int
    uncompressed_length: int  #: 0 if it is not compressed
    type: str
    id: str

    @property
    def end(self) -> int:
        return self.offset + self.length


class TruncatedPack(OSError):
    """A pack file is too short to contain a blob that the index lists in it."""


@dataclasses.dataclass(eq=False, repr=False)
class LendingStore:
    """A store, and the root trees of the snapshots that it lends."""

    files: RepositoryFiles
    key: Key
    roots: set[str] = dataclasses.field(default_factory=set)

    def read_document(self, kind: str, name: str) -> dict[str, t.Any] | None:
        """Return a snapshot or an index file; None if it is missing or damaged. Raises OSError."""
        with contextlib.suppress(FileNotFoundError, *_DAMAGE):
            for dummy in range(_READS):
                content = self.files.read(f"{kind}/{name}")
                if file_name(content) == name:
                    return restic_format.read_document(self.key, content)
        return None

    def lent_blobs(self) -> t.Iterator[Blob]:
        """Yield each blob that the lent snapshots need, by walking their trees. Raises OSError.

        What is damaged or missing is skipped. The restic that needs it then reports it.
        """
        unvisited = {(blob.type, blob.id): blob for blob in self._indexed_blobs()}
        wanted = {("tree", root) for root in self.roots}
        while wanted:
            found = [unvisited.pop(name) for name in wanted if name in unvisited]
            yield from found
            wanted = set()
            for blobs in _by_pack(blob for blob in found if blob.type == "tree").values():
                with contextlib.suppress(FileNotFoundError, TruncatedPack):
                    for tree, sealed in self.read_blobs(blobs):
                        with contextlib.suppress(*_DAMAGE):
                            wanted.update(self._children(tree, sealed))

    def read_blobs(self, blobs: t.Sequence[Blob]) -> t.Iterator[tuple[Blob, bytes]]:
        """Read sorted blobs of one pack in one request, without decrypting them. Raises OSError."""
        start = blobs[0].offset
        length = max(blob.end for blob in blobs) - start
        content = self.files.read(f"{PACKS}/{blobs[0].pack}", start, length)
        for blob in blobs:
            if blob.end - start > len(content):
                raise TruncatedPack(f"pack {blob.pack} is too short")
            yield blob, content[blob.offset - start : blob.end - start]

    def _indexed_blobs(self) -> t.Iterator[Blob]:
        for name in sorted(self.files.names(INDEX)):
            with contextlib.suppress(*_DAMAGE):
                for pack in (self.read_document(INDEX, name) or {}).get("packs") or ():
                    pack_id = bytes.fromhex(pack["id"]).hex()  # it becomes part of a path
                    for entry in pack["blobs"]:
                        sizes = map(int, (entry["offset"], entry["length"], entry.get("uncompressed_length", 0)))
                        blob = Blob._make((pack_id, *sizes, str(entry["type"]), str(entry["id"])))
                        if 0 <= blob.offset < blob.end <= _LARGEST_PACK:
                            yield blob

    def _children(self, tree: Blob, sealed: bytes) -> t.Iterator[tuple[str, str]]:
        document = restic_format.parse_document(self.key.decrypt(sealed), is_compressed=bool(tree.uncompressed_length))
        for node in document["nodes"]:
            if node.get("subtree"):
                yield "tree", node["subtree"]
            for blob_id in node.get("content") or ():
                yield "data", blob_id


class Loan:
    """A read-only view of some snapshots as a restic repository, for one task. Any thread may read it.

    Attributes:
        password: Opens it.
        snapshots: For the ID of each lent snapshot, the ID that it has here.
    """

    def __init__(self) -> None:
        self.password = secrets.token_hex(32)
        self.snapshots: dict[str, str] = {}
        self._key = Key.generate()
        self._stores: set[LendingStore] = set()
        self._files = {CONFIG: restic_format.new_config(self._key)}
        self._add_file(KEYS, restic_format.key_file(self._key, self.password, is_quick=True))
        self._lock = threading.Lock()

    def add(self, store: LendingStore, snapshot_id: str) -> None:
        """Add a snapshot to the loan, unless the store lacks an intact one with that ID. Raises OSError."""
        snapshot = store.read_document(SNAPSHOTS, snapshot_id)
        if snapshot and isinstance(snapshot.get("tree"), str):
            store.roots.add(snapshot["tree"])
            self._stores.add(store)
            self.snapshots[snapshot_id] = self._add_document(SNAPSHOTS, snapshot)

    def sizes(self, kind: str) -> dict[str, int]:
        """List the lent files of one kind other than packs, each with its size. Raises OSError."""
        if kind == INDEX:
            self._lent_packs()
        listed = list(self._files.items())
        return {path.partition("/")[2]: len(content) for path, content in listed if path.startswith(f"{kind}/")}

    def read(self, path: str, start: int = 0, end: int | None = None) -> bytes:
        """Return a file of the loan, or its bytes from `start` up to `end`. Raises OSError."""
        if path in self._files:
            return self._files[path][start:end]
        kind, dummy, name = path.partition("/")
        if kind != PACKS or name not in self._lent_packs():
            raise FileNotFoundError(path)
        store, blobs = self._lent_packs()[name]
        end = blobs[-1].end if end is None else min(end, blobs[-1].end)
        touched = [blob for blob in blobs if blob.offset < end and blob.end > start]
        # Zeros stand for the blobs that are not lent, and for damaged ones. restic rejects them as damaged.
        first = min([start, *(blob.offset for blob in touched[:1])])
        content = bytearray(max([end, first, *(blob.end for blob in touched[-1:])]) - first)
        for blob, sealed in store.read_blobs(touched) if touched else ():
            with contextlib.suppress(Undecryptable):
                content[blob.offset - first : blob.end - first] = self._key.encrypt(store.key.decrypt(sealed))
        return bytes(memoryview(content)[start - first : end - first])

    def _lent_packs(self) -> dict[str, tuple[LendingStore, list[Blob]]]:
        """Return the lent blobs of each pack. The trees are walked only for a restic that needs the index."""
        with self._lock:
            return self._packs

    @functools.cached_property
    def _packs(self) -> dict[str, tuple[LendingStore, list[Blob]]]:
        packs = {pack: (store, blobs) for store in self._stores for pack, blobs in _by_pack(store.lent_blobs()).items()}
        for names in itertools.batched(packs, _PACKS_PER_INDEX, strict=False):
            entries = [{"id": pack, "blobs": list(map(_index_entry, packs[pack][1]))} for pack in names]
            self._add_document(INDEX, {"packs": entries})
        return packs

    def _add_document(self, kind: str, document: t.Mapping[str, t.Any]) -> str:
        return self._add_file(kind, self._key.encrypt(json.dumps(document).encode()))

    def _add_file(self, kind: str, content: bytes) -> str:
        name = file_name(content)
        self._files[f"{kind}/{name}"] = content
        return name


def _by_pack(blobs: t.Iterable[Blob]) -> dict[str, list[Blob]]:
    """Group blobs by their pack, in the order in which they are stored there."""
    packs = collections.defaultdict(list)
    for blob in sorted(blobs):
        packs[blob.pack].append(blob)
    return packs


def _index_entry(blob: Blob) -> dict[str, t.Any]:
    entry = {"id": blob.id, "type": blob.type, "offset": blob.offset, "length": blob.length}
    return {**entry, "uncompressed_length": blob.uncompressed_length} if blob.uncompressed_length else entry
