# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finish or roll back a critical section even if the controller disconnects."""

from __future__ import annotations

import contextlib
import os
import select
import signal
import threading
import time
import typing as t


@contextlib.contextmanager
def uninterrupted() -> t.Iterator[None]:
    """Ignore the signals of a closed connection or a cancelled job during the block.

    Child processes inherit this, which protects systemctl too.
    """
    held = {name: signal.signal(name, signal.SIG_IGN) for name in (signal.SIGHUP, signal.SIGTERM, signal.SIGINT)}
    try:
        yield
    finally:
        for name, handler in held.items():
            signal.signal(name, handler)


@contextlib.contextmanager
def finished_if_killed(finish: t.Callable[[], object]) -> t.Iterator[None]:
    """Let a child process in a session of its own call `finish` if this process dies during the block."""
    read_end, write_end = os.pipe()
    child = os.fork()
    if not child:
        try:
            os.setsid()
            os.close(write_end)
            os.read(read_end, 1)  # returns once the parent has ended
            finish()
        finally:
            os._exit(0)
    os.close(read_end)
    try:
        yield
    finally:
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)
        os.close(write_end)


@contextlib.contextmanager
def ended_with_controller() -> t.Iterator[None]:
    """Raise SystemExit when the controller disconnects or cancels, so that long work cleans up instead of going on.

    Without a terminal no signal arrives; the only sign is that nobody reads the standard output any more.
    """
    is_over = threading.Event()

    def leave(*dummy: object) -> None:
        if not is_over.is_set():  # a second signal must not interrupt the cleanup
            is_over.set()
            raise SystemExit(1)

    def watch_output() -> None:
        closed = select.poll()
        closed.register(1, select.POLLERR | select.POLLHUP)
        while not is_over.wait(0.5):
            if closed.poll(0):
                os.kill(os.getpid(), signal.SIGHUP)

    watcher = threading.Thread(target=watch_output, daemon=True)
    held = {name: signal.signal(name, leave) for name in (signal.SIGHUP, signal.SIGTERM)}
    watcher.start()
    try:
        yield
    finally:
        is_over.set()
        watcher.join()
        for name, handler in held.items():
            signal.signal(name, handler)


class Steps:
    """The steps that an operation took, with their seconds, for its result."""

    def __init__(self) -> None:
        self.taken: list[dict[str, t.Any]] = []

    @contextlib.contextmanager
    def step(self, name: str) -> t.Iterator[None]:
        """Record the name and duration of a step, even if it fails."""
        began = time.monotonic()
        try:
            yield
        finally:
            self.taken.append({"step": name, "seconds": round(time.monotonic() - began, 3)})
