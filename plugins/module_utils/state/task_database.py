# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check worker/tasks.db, the bbolt database in which an engine caches the tasks of its node.

The check follows the pages that an engine reads at its start (etcd-io/bbolt, internal/common). bbolt has a checksum for its
two meta pages only, so damage inside a value is not found.
"""

from __future__ import annotations

import dataclasses
import struct
import typing as t
from pathlib import Path

from .. import say

_MAGIC = 0xED0CDAED
_BRANCH = 0x01
_LEAF = 0x02
_FREELIST = 0x10
_IS_BUCKET = 0x01
_NO_FREELIST = 2**64 - 1
#: ID, flags, number of elements, number of overflow pages.
_PAGE = struct.Struct("=QHHI")
#: Magic, version, page size, flags, root page, sequence, freelist page, number of pages, transaction, checksum.
_META = struct.Struct("=IIIIQQQQQQ")
#: Position, key size, child page.
_BRANCH_ELEMENT = struct.Struct("=IIQ")
#: Flags, position, key size, value size.
_LEAF_ELEMENT = struct.Struct("=IIII")
_PAGE_SIZES = (4096, 16384, 65536)
_ATTEMPTS = 3


class _Damaged(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class _Meta:
    transaction: int
    page_size: int
    root: int
    freelist: int
    pages: int


def task_database_damage(path: Path) -> str:
    """Say what is wrong with tasks.db; empty if nothing is. An engine replaces a missing or empty file by itself."""
    try:
        size = path.stat().st_size
        with open(path, "rb", buffering=0) as file:
            return _lasting_damage(file, path) if size else ""
    except FileNotFoundError:
        return ""
    except OSError as error:
        return say.quoted(error.strerror or error)


def _lasting_damage(file: t.BinaryIO, path: Path) -> str:
    """Say what is wrong with a task database that may be in use; empty if nothing is.

    A running engine reuses pages, so damage counts only if no transaction was committed during the check.
    """
    for dummy in range(_ATTEMPTS):
        meta = _newest_meta(file)
        if meta is None:
            return "both of its meta pages are damaged"
        try:
            _check_pages(file, meta, path.stat().st_size)
            break
        except (_Damaged, struct.error) as error:
            if _newest_meta(file) == meta:
                return str(error) if isinstance(error, _Damaged) else "a page is malformed"
    return ""


def _newest_meta(file: t.BinaryIO) -> _Meta | None:
    found = []
    for offset in (0, *_PAGE_SIZES):
        file.seek(offset + _PAGE.size)
        data = file.read(_META.size).ljust(_META.size, b"\0")
        magic, dummy, page_size, dummy, root, dummy, freelist, pages, transaction, checksum = _META.unpack(data)
        if magic == _MAGIC and offset in (0, page_size) and checksum == _fnv1a(data[:-8]):
            found.append(_Meta(transaction, page_size, root, freelist, pages))
    return max(found, key=lambda meta: meta.transaction, default=None)


def _fnv1a(data: bytes) -> int:
    value = 0xCBF29CE484222325
    for byte in data:
        value = (value ^ byte) * 0x100000001B3 % 2**64
    return value


def _check_pages(file: t.BinaryIO, meta: _Meta, size: int) -> None:
    if size < meta.pages * meta.page_size:
        raise _Damaged(f"it has {size} bytes instead of {meta.pages * meta.page_size}")
    seen: set[int] = set()

    def read(number: int, *kinds: int) -> bytes:
        if not 2 <= number < meta.pages or number in seen:
            raise _Damaged(f"it refers to the invalid page {number}")
        seen.add(number)
        file.seek(number * meta.page_size)
        page = file.read(meta.page_size)
        identity, kind, dummy, overflow = _PAGE.unpack_from(page)
        if identity != number or kind not in kinds or number + overflow >= meta.pages:
            raise _Damaged(f"page {number} is overwritten")
        return page if kind == _FREELIST else page + file.read(overflow * meta.page_size)

    if meta.freelist != _NO_FREELIST:
        read(meta.freelist, _FREELIST)
    waiting = [meta.root]
    while waiting:
        waiting += _children(read(waiting.pop(), _BRANCH, _LEAF))


def _children(page: bytes) -> t.Iterator[int]:
    """Yield the pages below a branch, or the roots of the buckets in a leaf. A small bucket lies inline, with the root 0."""
    dummy, kind, count, dummy = _PAGE.unpack_from(page)
    for place in range(_PAGE.size, _PAGE.size + count * _LEAF_ELEMENT.size, _LEAF_ELEMENT.size):
        if kind == _BRANCH:
            yield _BRANCH_ELEMENT.unpack_from(page, place)[2]
            continue
        flags, position, key_size, value_size = _LEAF_ELEMENT.unpack_from(page, place)
        value = place + position + key_size
        if value + value_size > len(page):
            raise _Damaged("a value lies outside its page")
        if flags & _IS_BUCKET:
            yield from filter(None, struct.unpack_from("=Q", page, value))
