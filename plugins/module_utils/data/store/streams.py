# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pass streams to and from restic through this process, which counts their bytes."""

from __future__ import annotations

import concurrent.futures
import contextlib
import io
import itertools
import os
import threading
import typing as t

from ...errors import BadCopy, CopyFailed
from .repository import DataRepository, DataSnapshot

#: The zeros at the end of a tar archive that a reader may skip: two blocks, and the rest of a record of 20.
_PADDING = 22 * 512


def store_chunks(repository: DataRepository, chunks: t.Iterator[bytes]) -> DataSnapshot | None:
    """Store a stream as a snapshot, and return the snapshot; None for an empty stream. The caller has to know whether the stream was whole.

    Raises CopyFailed if restic fails, or counts other bytes than it was given.
    """
    first = next(chunks, None)
    if first is None:  # versions of restic differ in what they make of an empty input
        return None
    reading, writing = os.pipe()
    stored: concurrent.futures.Future[DataSnapshot] = concurrent.futures.Future()

    def store() -> None:
        try:
            with open(reading, "rb") as source:
                stored.set_result(repository.store_stream(source))
        except Exception as error:  # raised again in the caller's thread
            stored.set_exception(error)

    # A module that has to end does not wait for this thread; restic ends with it.
    threading.Thread(target=store, daemon=True).start()
    size = 0
    is_sent = False
    with contextlib.suppress(BrokenPipeError):
        with open(writing, "wb") as pipe:
            for chunk in itertools.chain([first], chunks):
                size += len(chunk)
                pipe.write(chunk)
        is_sent = True
    snapshot = stored.result()
    if not is_sent or snapshot.size != size:
        cause = f"it stored {snapshot.size} of {'' if is_sent else 'at least '}{size} bytes"
        raise CopyFailed("run restic backup", cause, "Check the restic program of this host, and run again")
    return snapshot


class _Counter(io.RawIOBase):
    def __init__(self, write: t.Callable[[bytes], object]) -> None:
        super().__init__()
        self._write = write
        self.size = 0
        self.tail = b""

    def write(self, chunk: t.Any) -> int:
        self._write(chunk)
        self.size += len(chunk)
        self.tail = (self.tail + chunk[-_PADDING:])[-_PADDING:]
        return len(chunk)


class Delivered(t.NamedTuple):
    size: int
    padding: int  #: the zeros at its end that mean nothing in a tar archive


def deliver(repository: DataRepository, snapshot: str, write: t.Callable[[bytes], object], *, size: int) -> Delivered:
    """Download a stored stream into `write`. Raises CopyFailed unless it has `size` bytes; 0 stands for an unknown size."""
    counter = _Counter(write)
    repository.restore_stream(snapshot, t.cast("t.IO[bytes]", counter))
    if size and counter.size != size:
        cause = f"restic delivered {counter.size} bytes, but {size} were stored"
        raise BadCopy(f"read snapshot {snapshot[:8]}", cause, "Run restic check, or choose another recovery point")
    return Delivered(counter.size, len(counter.tail) - len(counter.tail.rstrip(b"\0")))
