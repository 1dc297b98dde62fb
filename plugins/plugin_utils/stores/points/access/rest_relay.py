# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve one store and one loan by restic's REST protocol, to a client that must reach nothing else."""

import contextlib
import dataclasses
import functools
import hmac
import http.client
import http.server
import json
import re
import threading
import typing as t

from .damaged_files import LOCKS
from .files import LISTING, RestFiles, basic_login
from .loan import Loan, TruncatedPack
from .server import USER, Server

#: Where the loan is, below the address of the relay.
LOAN = "lent/"
#: The paths of one repository. No other is passed on, so that a client cannot reach the one beside it.
_PATH = re.compile(
    rf"/(?P<loan>{LOAN})?(?P<path>config|(?P<kind>data|index|keys|locks|snapshots)/(?P<id>[0-9a-f]{{64}})?)"
)
_RANGE = re.compile(r"bytes=(\d{1,12})-(\d{1,12})?")
_REQUEST_HEADERS = ("Accept", "Range")
_RESPONSE_HEADERS = ("Content-Range", "Content-Type")
_CHUNK = 1 << 20

#: By a directory of the repository, such as `snapshots`, the size of each of its files.
Listings = t.Mapping[str, t.Mapping[str, int]]


@dataclasses.dataclass(frozen=True, repr=False)
class Offer:
    """The store, the loan and the permissions that a relay offers to its client."""

    store: RestFiles | None = None
    #: Whether it may add data to the store. It can remove nothing but locks, and replace nothing.
    is_writable: bool = False
    #: Whether the server of the store refuses to replace a file, so that the relay need not look for one.
    is_append_only: bool = False
    #: They are sent in place of those of the store. The caller may add to them while the relay runs.
    listings: Listings = dataclasses.field(default_factory=dict)
    loan: Loan | None = None


@contextlib.contextmanager
def serve_relay(offer: Offer, password: str) -> t.Iterator[Server]:
    """Serve an offered store and loan by restic's REST protocol on the controller's loopback during the block."""
    with _Relay(offer, password) as relay:
        thread = threading.Thread(target=relay.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True)
        thread.start()
        try:
            yield relay.status
        finally:
            relay.shutdown()
            thread.join()


class _Relay(http.server.ThreadingHTTPServer):
    request_queue_size = 64  # restic opens several connections at once

    def __init__(self, offer: Offer, password: str) -> None:
        self.offer = offer
        self.expected = basic_login(USER, password)
        super().__init__(("127.0.0.1", 0), _Handler)
        self.status = Server(self.server_port)

    def handle_error(self, request: t.Any, client_address: t.Any) -> None:
        """Ignore the error: restic retries an interrupted request, and reports it if the retry fails."""


class _Handler(http.server.BaseHTTPRequestHandler):
    server: _Relay
    protocol_version = "HTTP/1.1"  # each new connection would cost a round trip through ssh
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        offer = self.server.offer
        asked = _PATH.fullmatch(self.path)
        if not hmac.compare_digest(self.headers.get("Authorization", "").encode(), self.server.expected.encode()):
            self.send_error(401)
        elif self.command not in ("GET", "HEAD") and not (asked and self._may_write(asked)):
            self.send_error(403)
        elif asked and asked["loan"] and offer.loan:
            self._answer_with(functools.partial(self._lend, offer.loan, asked))
        elif asked and not asked["loan"] and offer.store:
            self._answer_with(functools.partial(self._pass_on, offer.store, asked))
        else:
            self.send_error(404)

    do_HEAD = do_POST = do_DELETE = do_GET

    def _may_write(self, asked: re.Match[str]) -> bool:
        kinds = (LOCKS,) if self.command == "DELETE" else (LOCKS, "data", "index", "snapshots")
        return self.server.offer.is_writable and not asked["loan"] and bool(asked["id"]) and asked["kind"] in kinds

    def _answer_with(self, prepare: t.Callable[[], t.Callable[[], None]]) -> None:
        """Send the answer that a function prepares. If the storage fails, answer with a status that restic retries."""
        try:
            send = prepare()
        except FileNotFoundError:
            self.send_error(404)
        except OSError as error:
            self.server.status.last_error = str(error)
            self.send_error(416 if isinstance(error, TruncatedPack) else 502)
        else:
            send()

    def _lend(self, loan: Loan, asked: re.Match[str]) -> t.Callable[[], None]:
        if asked["kind"] and not asked["id"]:
            return self._listing(loan.sizes(asked["kind"]))
        part = _RANGE.fullmatch(self.headers.get("Range", ""))
        if part:
            return self._content(206, loan.read(asked["path"], int(part[1]), int(part[2]) + 1 if part[2] else None))
        return self._content(200, loan.read(asked["path"]))

    def _listing(self, sizes: t.Mapping[str, int]) -> t.Callable[[], None]:
        entries = [{"name": name, "size": size} for name, size in sizes.items()]
        return self._content(200, json.dumps(entries).encode(), {"Content-Type": LISTING})

    def _content(self, status: int, body: bytes, headers: t.Mapping[str, str] | None = None) -> t.Callable[[], None]:
        def send() -> None:
            self._send_head(status, {**(headers or {}), "Content-Length": str(len(body))})
            if self.command != "HEAD":
                self.wfile.write(body)

        return send

    def _pass_on(self, store: RestFiles, asked: re.Match[str]) -> t.Callable[[], None]:
        path = asked["path"]
        if not asked["id"] and asked["kind"] in self.server.offer.listings:
            return self._listing(self.server.offer.listings[asked["kind"]])
        if self.command == "POST":
            return self._upload(store, path)
        answer = store.ask(
            self.command, path, {name: self.headers[name] for name in _REQUEST_HEADERS if name in self.headers}
        )
        # restic would not retry a 404, or would take it for an empty listing. Only locks come and go.
        if answer.status == 404:
            answer.close()
            if self.command == "DELETE" or (asked["kind"] == LOCKS and asked["id"]) or store.lacks(path):
                raise FileNotFoundError(path)
            raise OSError(f"the storage answered HTTP 404 for /{path}, which no listing confirms")
        return lambda: self._forward(answer)

    def _upload(self, store: RestFiles, path: str) -> t.Callable[[], None]:
        length = self.headers.get("Content-Length", "")
        self.close_connection = True  # until the whole body is read
        if not length.isdecimal():
            return self._content(411, b"")
        if not self.server.offer.is_append_only:
            with store.ask("HEAD", path, {}) as existing:
                if existing.status != 404:  # the name is the hash, so a retry finds its own file
                    is_retry = existing.status == 200 and existing.headers.get("Content-Length") == length
                    for dummy in self._body(int(length)):
                        pass
                    return self._content(200 if is_retry else 403 if existing.status == 200 else 502, b"")
        headers = {"Content-Length": length, "Content-Type": "application/octet-stream"}
        with store.ask("POST", path, headers, self._body(int(length))) as answer:
            return self._content(answer.status, b"")

    def _body(self, length: int) -> t.Iterator[bytes]:
        while length:
            chunk = self.rfile.read(min(length, _CHUNK))
            if not chunk:
                raise OSError("the node has broken off an upload")
            length -= len(chunk)
            yield chunk
        self.close_connection = False

    def _forward(self, answer: t.Any) -> None:
        with answer:
            headers = {name: answer.headers[name] for name in _RESPONSE_HEADERS if name in answer.headers}
            if "Content-Length" not in answer.headers:
                self._content(answer.status, answer.read(), headers)()
                return
            missing = int(answer.headers["Content-Length"])
            self._send_head(answer.status, {**headers, "Content-Length": str(missing)})
            while chunk := answer.read(_CHUNK):
                missing -= len(chunk)
                self.wfile.write(chunk)
            if missing and self.command != "HEAD":  # that is how the client learns of it
                self.close_connection = True

    def _send_head(self, status: int, headers: t.Mapping[str, str]) -> None:
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()

    def log_message(self, *arguments: t.Any) -> None:
        """Suppress the request log of http.server."""
