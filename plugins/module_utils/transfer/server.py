# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let one other node read the offered data with rsync. It cannot write, choose a path or follow links."""

from __future__ import annotations

import contextlib
import errno
import os
import re
import signal
import socket
import ssl
import threading
import time
import typing as t
from pathlib import Path

from .. import say
from ..address import LOOPBACK
from ..data.files.programs import start_program
from ..data.files.trees import remove_tree
from ..errors import CopyFailed, Refused
from ..parsing.json_documents import parse_json
from . import channel
from .rsync import NO_LIMIT
from .session import Session

_OFFERS = "offers"
#: What the options in rsync.py become for the sending side. The letters after `e.` are capabilities of the protocol.
_HARMLESS = re.compile(
    r"-[nlHogDtpAXrcSz]+e\d*\.\w*|--(numeric-ids|inplace|new-compress|compress-level=\d|info=\w+|log-format=%i)"
)
_LONGEST_REQUEST = 4096
#: Connections at one time. The target needs two.
_MOST_CLIENTS = 32


def offer(session: Session, paths: t.Mapping[str, Path]) -> None:
    """Set the files and directories that the client may read, by the names under which it asks for them."""
    session.write(_OFFERS, {name: str(path) for name, path in paths.items()})


def start(session: Session, address: str, port: int, *, idle_timeout: float) -> tuple[str, int]:
    """Start the server, and return its address and port. It removes the session when its client has been silent too long."""
    with _listener(address, port) as listener:

        def work() -> None:
            serve(session, listener, idle_timeout)
            remove_tree(session.directory)
            os.killpg(0, signal.SIGKILL)

        session.start_worker(work, inherited=[listener.fileno()])
        bound = listener.getsockname()
    return bound[0], bound[1]


def _listener(address: str, port: int) -> socket.socket:
    """Open the listening socket, on loopback if the host lacks the address.

    Behind NAT, a host does not have its advertised address. Only the controller can reach the server then.
    """
    try:
        return socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET)
    except (OSError, OverflowError) as error:
        if getattr(error, "errno", 0) == errno.EADDRNOTAVAIL and address != LOOPBACK:
            return _listener(LOOPBACK, port)
        remedy = "Choose another move_data_port"
        raise Refused(f"listen on port {port} of {address}", say.quoted(error), remedy) from error


def serve(session: Session, listener: socket.socket, idle_timeout: float) -> None:
    """Answer requests until the trusted node has been silent for the idle timeout."""
    context = channel.tls_context(str(session.directory), is_server=True)
    last_request = time.monotonic()
    capacity = threading.Semaphore(_MOST_CLIENTS)

    def answer(plain: socket.socket) -> None:
        nonlocal last_request
        plain.settimeout(channel.CONNECT_TIMEOUT)
        # The client reports every failure.
        with contextlib.suppress(OSError, ValueError, TypeError, LookupError, CopyFailed), plain:
            connection = context.wrap_socket(plain, server_side=True)
            last_request = time.monotonic()
            _answer(session, connection)
        capacity.release()

    listener.settimeout(min(1, idle_timeout))
    while time.monotonic() - last_request < idle_timeout:
        with contextlib.suppress(socket.timeout, ConnectionError):
            plain = listener.accept()[0]
            if capacity.acquire(blocking=False):
                threading.Thread(target=answer, args=[plain], daemon=True).start()
            else:
                plain.close()


def _answer(session: Session, connection: ssl.SSLSocket) -> None:
    with connection, connection.makefile("rb") as stream:
        request = parse_json(stream.readline(_LONGEST_REQUEST), [str], "the request")
        if not request:
            connection.sendall(channel.ACCEPTED)
            return
        # NAME rsync --server --sender OPTIONS . PATH
        path = Path(session.read(_OFFERS)[request[0]])
        options = request[4:-2]
        if request[1:4] != ["rsync", "--server", "--sender"] or not all(map(_HARMLESS.fullmatch, options)):
            return
        directory, entry = (path, "") if path.is_dir() else (path.parent, path.name)
        argv = ["rsync", "--server", "--sender", *options, ".", f"./{entry}"]
        with start_program(
            argv, attempted="send", remedy="", timeout=NO_LIMIT, pipes=["stdin", "stdout"], directory=directory
        ) as sender:
            connection.sendall(channel.ACCEPTED)
            channel.pump(connection, sender.output.fileno(), sender.input.fileno())
