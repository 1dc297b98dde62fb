# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sees a secret where a run must not show or leave one: in arguments of programs, and in files."""

from __future__ import annotations

import os
import re
import socket
import struct
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from threading import Thread

from quorate_lab import inventory

#: An unlock key, a join token, or a password of a test.
SECRET = re.compile(r"SWMKEY|SWMTKN|kept-from-everybody")
#: The swarm_backup_password of the tests. SECRET finds it.
BACKUP_PASSWORD = inventory.BACKUP_PASSWORD
_BYTES = re.compile(SECRET.pattern.encode())
#: Where programs on a host leave what they need for a moment.
TEMPORARY = ("root/.ansible", "home/labuser/.ansible", "tmp", "var/tmp")
_MOST = 1 << 20

# linux/connector.h, linux/cn_proc.h
_NETLINK_CONNECTOR, _CN_IDX_PROC, _LISTEN, _EXEC = 11, 1, 1, 2


@contextmanager
def watched_arguments(session: int, prefix: str) -> Iterator[list[str]]:
    """Fill a list with the programs that are started with a secret in their arguments, while the `with` block lasts.

    The kernel tells of each program as it starts, so this costs next to nothing, and misses only what ends within a
    millisecond or two. Only those count that belong to the session (its ID) of the run, or to a host of the lab with
    this prefix.
    """
    found: list[str] = []
    with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, _NETLINK_CONNECTOR) as events:
        events.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
        events.settimeout(0.1)
        connector = struct.pack("=IIIIHHI", _CN_IDX_PROC, 1, 0, 0, 4, 0, _LISTEN)
        with suppress(OSError):  # a kernel that does not tell, which test_secrets.py notices
            events.bind((0, _CN_IDX_PROC))
            events.send(struct.pack("=IHHII", 16 + len(connector), 3, 0, 0, 0) + connector)
        ended: list[bool] = []

        def look() -> None:
            while not ended:
                with suppress(OSError):  # nothing new, too much at once, or a program that has ended meanwhile
                    event = events.recv(4096)
                    (what,), (process,) = struct.unpack_from("=I", event, 36), struct.unpack_from("=I", event, 52)
                    if what == _EXEC:
                        arguments = Path(f"/proc/{process}/cmdline").read_bytes()
                        secret = _BYTES.search(arguments)
                        if secret and _belongs(process, session, prefix):
                            found.append(arguments[: secret.start()].replace(b"\0", b" ").decode(errors="replace"))

        thread = Thread(target=look)
        thread.start()
        try:
            yield found
        finally:
            ended.append(True)
            thread.join()


def _belongs(process: int, session: int, prefix: str) -> bool:
    return os.getsid(process) == session or f"/{prefix}-" in Path(f"/proc/{process}/cgroup").read_text()


def files_with_secret(places: Iterable[Path]) -> list[Path]:
    """The files below these directories that have a secret in them."""
    found = []
    for place in places:
        for directory, dummy, names in os.walk(place):
            for name in names:
                path = Path(directory, name)
                with suppress(OSError):
                    if path.is_file() and path.stat().st_size < _MOST and _BYTES.search(path.read_bytes()):
                        found.append(path)
    return found
