# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pass the reading requests of restic's REST protocol on to a server, with the credentials of the controller."""

from __future__ import annotations

import base64
import contextlib
import hmac
import http.client
import http.server
import json
import re
import shutil
import ssl
import threading
import typing as t
import urllib.error
import urllib.parse
import urllib.request

from ansible_collections.quorate.swarm.plugins.module_utils.parsing.json_documents import (
    REPLY_SIZE,
    BadJson,
    OversizedJson,
    load_json,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.server import USER, Server

#: The paths of one repository. No other is passed on, so that a reader cannot reach the one beside it.
_PATH = re.compile(r"/(config|(data|index|keys|locks|snapshots)/([0-9a-f]{64})?)")
_REQUEST_HEADERS = ("Accept", "Range")
_RESPONSE_HEADERS = ("Content-Length", "Content-Range", "Content-Type")
_LISTING = {"Accept": "application/vnd.x.restic.rest.v2"}
#: Seconds for which the server may be silent.
_TIMEOUT = 120

#: By a directory of the repository, such as `snapshots`, the size of each of its files.
Listings = t.Mapping[str, t.Mapping[str, int]]


@contextlib.contextmanager
def serve_relay(
    address: str, password: str, environment: t.Mapping[str, str], listings: Listings | None = None
) -> t.Iterator[Server]:
    """Relay the repository at rest:URL. `environment` has the variables with which restic would reach it.

    The relay answers with `listings` in place of those of the server. The caller may add to them while it runs.
    """
    with _Relay(address.removeprefix("rest:"), password, environment, listings) as relay:
        thread = threading.Thread(target=relay.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True)
        thread.start()
        try:
            yield relay.status
        finally:
            relay.shutdown()
            thread.join()


def status_of_config(port: int, password: str) -> int:
    """The HTTP status with which a relay answers the first request of restic. Raises OSError."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=2 * _TIMEOUT)) as connection:
        connection.request("GET", "/config", headers={"Authorization": _basic(USER, password)})
        return connection.getresponse().status


def list_files(port: int, password: str, directory: str) -> dict[str, int]:
    """The size of each file that a relay lists in a directory of its repository. Raises OSError."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=2 * _TIMEOUT)) as connection:
        try:
            connection.request("GET", f"/{directory}/", headers={"Authorization": _basic(USER, password), **_LISTING})
            answer = connection.getresponse()
            if answer.status != 200:
                raise OSError(f"the storage answered HTTP {answer.status}")
            entries = load_json(answer, [{"name": str, "size": int}], "the listing", REPLY_SIZE)
            return {entry["name"]: entry["size"] for entry in entries}
        except (http.client.HTTPException, BadJson, OversizedJson) as error:
            raise OSError(f"the storage sent no listing of protocol version 2: {error}") from error


def _basic(user: str, password: str) -> str:
    return f"Basic {base64.b64encode(f'{user}:{password}'.encode()).decode()}"


class _Relay(http.server.ThreadingHTTPServer):
    request_queue_size = 64  # restic opens several connections at once

    def __init__(self, url: str, password: str, environment: t.Mapping[str, str], listings: Listings | None) -> None:
        self.listings = {} if listings is None else listings
        parts = urllib.parse.urlsplit(url)
        self.url = f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}{parts.path.rstrip('/')}"
        if parts.username:
            login = urllib.parse.unquote(parts.username), urllib.parse.unquote(parts.password or "")
        else:
            login = environment.get("RESTIC_REST_USERNAME", ""), environment.get("RESTIC_REST_PASSWORD", "")
        self.login = _basic(*login) if any(login) else ""
        self.expected = _basic(USER, password)
        tls = ssl.create_default_context(cafile=environment.get("RESTIC_CACERT") or environment.get("SSL_CERT_FILE"))
        tls.verify_flags &= ~ssl.VERIFY_X509_STRICT  # since Python 3.13, it refuses private CAs that restic accepts
        if certificate := environment.get("RESTIC_TLS_CLIENT_CERT"):
            tls.load_cert_chain(certificate)
        is_loopback = parts.hostname in ("127.0.0.1", "::1", "localhost")  # restic uses no proxy for these
        proxy = urllib.request.ProxyHandler({} if is_loopback else urllib.request.getproxies_environment())
        self.opener = urllib.request.build_opener(proxy, urllib.request.HTTPSHandler(context=tls))
        super().__init__(("127.0.0.1", 0), _Handler)
        self.status = Server(self.server_port)

    def ask(self, method: str, path: str, headers: t.Mapping[str, str]) -> t.Any:
        """The response of the server, whatever its status. Raises OSError and HTTPException."""
        request = urllib.request.Request(self.url + path, headers=dict(headers), method=method)
        if self.login:
            request.add_unredirected_header("Authorization", self.login)
        try:
            return self.opener.open(request, timeout=_TIMEOUT)
        except urllib.error.HTTPError as error:
            return error

    def lacks(self, path: str) -> bool:
        """Whether a listing confirms that a file is absent. A config is in no listing, and counts as absent with the keys."""
        directory, dummy, name = path.rpartition("/")
        if not name:
            return False
        try:
            with self.ask("GET", f"{directory or '/keys'}/", _LISTING) as answer:
                if answer.status != 200:
                    return False
                entries = load_json(answer, ([({"name": str}, str)], None), "the listing", REPLY_SIZE) or ()
        except OSError, http.client.HTTPException, ValueError, OversizedJson:
            return False
        names = {entry["name"] if isinstance(entry, dict) else entry for entry in entries}  # protocol version 2 or 1
        return bool(names) and name not in names if directory else not names

    def handle_error(self, request: t.Any, client_address: t.Any) -> None:
        """Ignore the error: restic retries an interrupted request, and reports it if the retry fails."""


class _Handler(http.server.BaseHTTPRequestHandler):
    """Relays read requests. Write methods are not implemented, and get status 501."""

    server: _Relay

    def do_GET(self) -> None:
        relay = self.server
        if not hmac.compare_digest(self.headers.get("Authorization", "").encode(), relay.expected.encode()):
            self.send_error(401)
        elif not _PATH.fullmatch(self.path):
            self.send_error(404)
        elif self.path.strip("/") in relay.listings:
            self._send_listing(relay.listings[self.path.strip("/")])
        else:
            self._pass_on()

    do_HEAD = do_GET

    def _send_listing(self, sizes: t.Mapping[str, int]) -> None:
        body = json.dumps([{"name": name, "size": size} for name, size in sizes.items()]).encode()
        self.send_response(200)
        self.send_header("Content-Type", _LISTING["Accept"])
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def _pass_on(self) -> None:
        relay = self.server
        headers = {name: self.headers[name] for name in _REQUEST_HEADERS if name in self.headers}
        try:
            answer = relay.ask(self.command, self.path, headers)
        except (OSError, http.client.HTTPException) as error:
            relay.status.last_error = str(error)
            self.send_error(502)
            return
        with answer:
            # rclone answers 404 for errors of its backend, and restic would not retry, or take it for an empty listing.
            if answer.status == 404 and not relay.lacks(self.path):
                relay.status.last_error = f"the storage answered HTTP 404 for {self.path}, which no listing confirms"
                self.send_error(502)
                return
            self.send_response(answer.status)
            for name in _RESPONSE_HEADERS:
                if name in answer.headers:
                    self.send_header(name, answer.headers[name])
            self.end_headers()
            shutil.copyfileobj(answer, self.wfile)

    def log_message(self, *arguments: t.Any) -> None:
        """Print nothing."""
