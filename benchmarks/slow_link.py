# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A ProxyCommand for ssh that delays each direction by half a round trip: slow_link.py HOST PORT MILLISECONDS."""

from __future__ import annotations

import contextlib
import os
import queue
import socket
import sys
import threading
import time
from collections.abc import Callable


def forward(read: Callable[[], bytes], write: Callable[[bytes], object], delay: float) -> None:
    """Write each chunk *delay* seconds after it was read, without slowing down the ones behind it."""
    waiting: queue.Queue[tuple[float, bytes]] = queue.Queue(maxsize=1024)

    def receive() -> None:
        with contextlib.suppress(OSError):
            while chunk := read():
                waiting.put((time.monotonic() + delay, chunk))
        waiting.put((0, b""))

    threading.Thread(target=receive, daemon=True).start()
    while (item := waiting.get())[1]:
        time.sleep(max(0, item[0] - time.monotonic()))
        write(item[1])


def main() -> None:
    host, port, milliseconds = sys.argv[1:]
    delay = int(milliseconds) / 2000
    link = socket.create_connection((host, int(port)), timeout=10)
    link.settimeout(None)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def send() -> None:
        forward(lambda: os.read(0, 1 << 18), link.sendall, delay)
        link.shutdown(socket.SHUT_WR)

    def print_now(chunk: bytes) -> None:
        sys.stdout.buffer.write(chunk)
        sys.stdout.buffer.flush()

    threading.Thread(target=send, daemon=True).start()
    forward(lambda: link.recv(1 << 18), print_now, delay)


if __name__ == "__main__":
    main()
