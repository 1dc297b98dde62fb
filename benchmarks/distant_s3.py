# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A proxy in front of a real S3 server, which delays and records every request."""

from __future__ import annotations

import contextlib
import dataclasses
import re
import socket
import socketserver
import threading
import time
import urllib.parse
from collections.abc import Iterator
from typing import NamedTuple

from helpers.s3 import Bucket

#: Seconds for each connection and each request.
DELAY = 0.04
#: The clients wait for each reply, so a request begins a chunk.
_REQUEST = re.compile(rb"([A-Z]+ /\S*) HTTP/1")


class S3Request(NamedTuple):
    client: str  #: its IP address
    line: str  #: METHOD PATH?QUERY


class DistantProxy(socketserver.ThreadingTCPServer):
    """Attributes: `bucket` is the server's bucket at the address of the proxy, `requests` has all requests so far."""

    request_queue_size = 1024
    daemon_threads = True

    def __init__(self, bucket: Bucket) -> None:
        self.storage = urllib.parse.urlsplit(bucket.endpoint)
        super().__init__((str(self.storage.hostname), 0), _DelayedConnection)
        self.bucket = dataclasses.replace(
            bucket,
            endpoint=f"http://{self.storage.hostname}:{self.server_address[1]}",
            environment={**bucket.environment, "AWS_DEFAULT_REGION": "us-east-1"},
        )
        self.requests: list[S3Request] = []


class _DelayedConnection(socketserver.BaseRequestHandler):
    server: DistantProxy

    def handle(self) -> None:
        time.sleep(DELAY)
        with socket.create_connection((self.server.storage.hostname, self.server.storage.port)) as storage:
            replies = threading.Thread(target=self._forward, args=(storage, self.request), daemon=True)
            replies.start()
            self._forward(self.request, storage)
            replies.join()

    def _forward(self, source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while chunk := source.recv(1 << 16):
                if request := _REQUEST.match(chunk):
                    self.server.requests.append(S3Request(self.client_address[0], request[1].decode()))
                    time.sleep(DELAY)
                target.sendall(chunk)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def distant_proxy(bucket: Bucket) -> Iterator[DistantProxy]:
    with DistantProxy(bucket) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            yield proxy
        finally:
            proxy.shutdown()
