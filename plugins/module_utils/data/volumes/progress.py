# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe how far a transfer has come. A module cannot print, so it leaves a line in a file that the controller reads."""

from __future__ import annotations

import collections
import contextlib
import io
import os
import threading
import time
import typing as t
from pathlib import Path

from ...listing import duration_text, size_text
from ...parsing.json_documents import require_size
from . import workspace

#: restic's default size of a pack.
PACK_SIZE = 16 << 20
#: Seconds over which the rate is averaged.
_RECENT = 60
#: Seconds. Over less time, a rate would be meaningless.
_SHORTEST_SAMPLE = 0.5
#: Transfers that overlap share the progress file.
_WRITING = threading.Lock()


def progress_file() -> Path:
    """Return the path of the progress file, which the holder of the data lock writes.

    It is read without sudo, and contains only names and sizes.
    """
    return workspace.LOCK.with_suffix(".progress")


def publish(line: str) -> None:
    """Write the progress line, or remove the file if the line is empty. Errors are ignored."""
    file = progress_file()
    with _WRITING, contextlib.suppress(OSError):
        if not line:
            file.unlink()
            return
        partial = file.with_suffix(".partial")
        partial.write_bytes(line.encode(errors="replace") + b"\n")
        partial.chmod(0o644)
        os.replace(partial, file)


class Meter:
    """Formats the progress of one transfer. `total` is its size in bytes, or 0 if that is unknown."""

    def __init__(self, subject: str, total: int, show: t.Callable[[str], None] = publish) -> None:
        self._subject = subject
        self.total = total
        self._show = show
        self._samples = collections.deque([(time.monotonic(), 0)])

    def update(self, done: int) -> None:
        now = time.monotonic()
        done = min(done, self.total or done)
        while len(self._samples) > 1 and self._samples[0][0] < now - _RECENT:
            self._samples.popleft()
        sampled_at, before = self._samples[0]
        self._samples.append((now, done))
        amount = f"{size_text(done)} of {size_text(self.total)}" if self.total else size_text(done)
        line = f"{self._subject}: {amount}"
        if now - sampled_at >= _SHORTEST_SAMPLE:
            rate = max(0, done - before) / (now - sampled_at)
            line += f", {size_text(int(rate))}/s"
            if rate and done < self.total:
                line += f", about {duration_text((self.total - done) / rate)} left"
        self._show(line)


class UploadMeter(Meter):
    """Shows an upload's progress, without an estimate at the end: restic reports what it has read, some packs ahead of what has arrived."""

    def update(self, done: int) -> None:
        if self.total and self.total - done < PACK_SIZE:
            amount = f"{size_text(min(done, self.total))} of {size_text(self.total)}"
            self._show(f"{self._subject}: {amount} read, still uploading")
        else:
            super().update(done)


class _Lines(io.RawIOBase):
    def __init__(self, take: t.Callable[[bytes], object]) -> None:
        super().__init__()
        self._take = take
        self._rest = bytearray()

    def write(self, chunk: t.Any) -> int:
        *ends, beginning = bytes(chunk).split(b"\n")
        for end in ends:
            self._take(bytes(self._rest) + end)
            self._rest.clear()
        self._rest += beginning
        require_size(len(self._rest), "a line that restic has printed")
        return len(chunk)


def line_by_line(take: t.Callable[[bytes], object]) -> t.IO[bytes]:
    """Return an output stream that passes each line to a function as it arrives, and keeps none."""
    return t.cast("t.IO[bytes]", _Lines(take))
