# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry rsync's protocol over TLS between two nodes that know each other's certificate.

rsync runs this file as its remote shell, so it imports only the standard library.
"""

from __future__ import annotations

import contextlib
import json
import os
import select
import socket
import ssl
import sys
import typing as t

#: The file in the directory of a session with this node's key and certificate.
IDENTITY = "identity.pem"
#: The file beside it with the other node's certificate.
PEER = "peer.pem"
#: The server's answer to a request that it accepts.
ACCEPTED = b"+"
#: Seconds for a connection and its handshake.
CONNECT_TIMEOUT = 10
_CHUNK = 1 << 16
_WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)


def tls_context(directory: str, *, is_server: bool) -> ssl.SSLContext:
    """Return a context that trusts the other node's certificate, and no other."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.check_hostname = False
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_cert_chain(os.path.join(directory, IDENTITY))
    context.load_verify_locations(os.path.join(directory, PEER))
    return context


def connect(directory: str, address: str, port: int, request: t.Sequence[str]) -> ssl.SSLSocket:
    """Return a connection on which the server has accepted a request. An empty request only tests the route. Raises OSError."""
    with contextlib.ExitStack() as on_failure:
        plain = on_failure.enter_context(socket.create_connection((address, port), CONNECT_TIMEOUT))
        connection = on_failure.enter_context(tls_context(directory, is_server=False).wrap_socket(plain))
        connection.sendall(json.dumps(request).encode() + b"\n")
        if connection.recv(1) != ACCEPTED:
            raise ConnectionError("the source has rejected the request")
        on_failure.pop_all()
    return connection


def pump(connection: ssl.SSLSocket, reader: int, writer: int) -> None:
    """Pass bytes in both directions until either side ends. Two threads cannot share a TLS connection. Raises OSError."""
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection.setblocking(False)
    os.set_blocking(reader, False)
    os.set_blocking(writer, False)
    outgoing = incoming = b""
    while True:
        sent = written = 0
        with contextlib.suppress(*_WOULD_BLOCK):
            outgoing = outgoing or os.read(reader, _CHUNK)
            if not outgoing:
                return
            sent = connection.send(outgoing)
        with contextlib.suppress(*_WOULD_BLOCK):
            incoming = incoming or connection.recv(_CHUNK)
            if not incoming:
                return
            written = os.write(writer, incoming)
        outgoing = outgoing[sent:]
        incoming = incoming[written:]
        if not sent and not written:
            _await_either([(reader, connection.fileno(), outgoing), (connection.fileno(), writer, incoming)])


def _await_either(directions: t.Sequence[tuple[int, int, bytes]]) -> None:
    """Wait until either direction can make progress.

    Each direction is an origin, a destination and the pending bytes. The wait is limited, because TLS may need the
    opposite event.
    """
    readable = [origin for origin, dummy, pending in directions if not pending]
    writable = [destination for dummy, destination, pending in directions if pending]
    select.select(readable, writable, [], 1)


def remote_shell(directory: str, address: str, port: str, *request: str) -> None:
    """Act as the remote shell of rsync.

    rsync appends its host name, which names an offer of the server, and the command for the other side.
    """
    try:
        with connect(directory, address, int(port), request) as connection:
            pump(connection, 0, 1)
    except OSError as error:
        raise SystemExit(f"the connection to the source failed: {error}") from None


if __name__ == "__main__":
    remote_shell(*sys.argv[1:])
