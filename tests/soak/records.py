# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Numbered records: how tasks write them, how they are read back, and the ledger of those that were acknowledged.

A task writes one record a second to a file in each of its mounts, and then reports it to the ledger, which is
outside the swarm. A record names its stream (service, slot and mount), its number in the file, and the container that
wrote it. A file has a line for each record, or one line that is overwritten, with the last number of each writer.
Either way, a file that has a record also has everything that was written before it.
"""

from __future__ import annotations

import re
import socketserver
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

SUFFIX = ".records"
PORT = 7070

_LINE = re.compile(rb"record (\S+) (\d+) ([0-9a-f]{12})\n")
_STATE = re.compile(rb"state (\S+)((?: [0-9a-f]{12}:\d+)+)\n")


@dataclass(frozen=True)
class Record:
    stream: str
    number: int
    writer: str

    @property
    def service(self) -> str:
        return self.stream.partition(".")[0]

    @property
    def slot(self) -> str:
        return self.stream.partition(".")[2].partition(":")[0]

    @property
    def target(self) -> str:
        return self.stream.partition(":")[2]

    def __str__(self) -> str:
        return f"record {self.number} of {self.stream}"


@dataclass(frozen=True)
class Copy:
    """The records of one stream in one file, from number 1 up to the first gap."""

    stream: str
    writers: tuple[str, ...]

    @property
    def first(self) -> Record:
        return Record(self.stream, 1, self.writers[0])

    @property
    def last(self) -> Record:
        return Record(self.stream, len(self.writers), self.writers[-1])

    def has(self, record: Record) -> bool:
        if record.stream != self.stream or record.number > len(self.writers):
            return False
        return self.writers[record.number - 1] == record.writer


def records_in(content: bytes) -> list[Record]:
    return [Record(stream.decode(), int(number), writer.decode()) for stream, number, writer in _LINE.findall(content)]


def copies_in(content: bytes) -> list[Copy]:
    """The copies in a file, a dump or a tar archive."""
    found: list[tuple[str, list[str]]] = []
    for record in records_in(content):
        if record.number == 1:
            found.append((record.stream, [record.writer]))
        elif found and found[-1][0] == record.stream and len(found[-1][1]) == record.number - 1:
            found[-1][1].append(record.writer)
    for stream, turns in _STATE.findall(content):
        writers: list[str] = []
        for turn in turns.decode().split():
            writer, last = turn.split(":")
            writers += [writer] * (int(last) - len(writers))
        found.append((stream.decode(), writers))
    return [Copy(stream, tuple(writers)) for stream, writers in found]


@dataclass(frozen=True)
class JobRun:
    service: str
    slot: str
    container: str


class Ledger:
    """Knows which data is each stream's own, and how far it was acknowledged.

    Attributes:
        jobs_may_end: While it is cleared, a job that has reported its run keeps running.
    """

    def __init__(self) -> None:
        self.job_runs: list[JobRun] = []
        self.jobs_may_end = threading.Event()
        self.jobs_may_end.set()
        self._acknowledged: dict[tuple[str, str], int] = {}
        self._own: dict[str, Record] = {}
        self._rewound: set[str] = set()

    def acknowledge(self, record: Record) -> None:
        key = (record.stream, record.writer)
        self._acknowledged[key] = max(record.number, self._acknowledged.get(key, 0))

    def acknowledged(self) -> set[Record]:
        """The newest record of each writer, whatever data it wrote on."""
        return {Record(stream, number, writer) for (stream, writer), number in self._acknowledged.copy().items()}

    def adopt(self, copy: Copy) -> None:
        """Take *copy* for the stream's own data. Later acknowledgements count if they come from its last writer."""
        self._own[copy.stream] = copy.last
        self._rewound.discard(copy.stream)

    def rewind(self, record: Record) -> None:
        """Give up what came after *record*, as a restore does."""
        self._own[record.stream] = record
        self._rewound.add(record.stream)

    def forget(self, stream: str) -> None:
        self._own.pop(stream, None)

    def due(self) -> dict[str, Record]:
        """For each stream, the newest record that its own data must have."""
        found = dict(self._own)
        for stream in found.keys() - self._rewound:
            own = found[stream]
            found[stream] = Record(stream, max(own.number, self._acknowledged.get((stream, own.writer), 0)), own.writer)
        return found

    def has_heard(self, stream: str) -> bool:
        return stream in self._own and (stream, self._own[stream].writer) in self._acknowledged


@contextmanager
def listening(address: str) -> Iterator[Ledger]:
    """Yield a ledger that tasks reach at *address*."""
    ledger = Ledger()

    class Handler(socketserver.StreamRequestHandler):
        timeout = 60

        def handle(self) -> None:
            with suppress(OSError):  # the task was paused, or its host has lost its power
                for line in self.rfile:
                    if line.startswith(b"run "):
                        ledger.job_runs.append(JobRun(*line.decode().split()[1:]))
                        while not ledger.jobs_may_end.wait(10):
                            self.wfile.write(b"\n")  # NAT forgets a half-closed connection after a silent minute
                        return
                    for record in records_in(line):
                        ledger.acknowledge(record)

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = True
        daemon_threads = True
        request_queue_size = 64

    with Server((address, PORT), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield ledger
        finally:
            server.shutdown()
