# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A monitor on loopback, with one check of Healthchecks and one push monitor of Uptime Kuma.

The rules are those of hc/api/urls.py and views.py in Healthchecks, and of server/routers/api-router.js and server.js in
Uptime Kuma 1.23. The hosted Healthchecks differs in answering 200 for an unknown UUID, which /hosted/ does here.
"""

from __future__ import annotations

import contextlib
import re
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

TOKEN = "5ec2e7aa-0000-4000-8000-00000000beef"


class FakeMonitor(HTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.events: list[tuple[str, str]] = []  #: up, down or log, with the message
        self.requests: list[tuple[str, str | None]] = []  #: the target, and the header Authorization
        self.next_answers: list[tuple[int, str]] = []  #: given first, as by a proxy
        self.base = f"http://127.0.0.1:{self.server_port}"
        self.healthchecks = f"{self.base}/ping/{TOKEN}"
        self.kuma = f"{self.base}/api/push/{TOKEN}?status=up&msg=OK&ping="

    @property
    def states(self) -> list[str]:
        return [event[0] for event in self.events]

    def answer(self, method: str, target: str, body: str) -> tuple[int, str]:
        if self.next_answers:
            return self.next_answers.pop(0)
        url = urlsplit(target)
        if ping := re.fullmatch(r"/(ping|hosted)/([0-9a-f-]{36})(?:/(fail|log)?)?", url.path):
            if ping[2] != TOKEN:
                return (404, "not found") if ping[1] == "ping" else (200, "OK (not found)")
            self.events.append(({"fail": "down", "log": "log"}.get(ping[3], "up"), body))
            return 200, "OK"
        if method != "GET":
            return 404, f"Cannot {method} {url.path}"
        push = re.fullmatch(r"/api/push/([^/]+)/?", url.path)
        if not push:
            return 200, "<!DOCTYPE html><title>Dashboard</title>"
        if push[1] != TOKEN:
            return 404, '{"ok":false}'
        query = {"status": ["up"], "msg": ["OK"], **parse_qs(url.query)}
        self.events.append(("up" if query["status"] == ["up"] else "down", ",".join(query["msg"])))
        return 200, '{"ok":true}'


class _Handler(BaseHTTPRequestHandler):
    server: FakeMonitor

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        self.server.requests.append((self.path, self.headers["Authorization"]))
        status, text = self.server.answer(self.command, self.path, body)
        self.send_response(status)
        self.send_header("Location", self.server.healthchecks)  # counts only in a redirect
        self.end_headers()
        self.wfile.write(text.encode())

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, *words: Any) -> None:
        """Print nothing."""


@contextlib.contextmanager
def running_monitor() -> Iterator[FakeMonitor]:
    with FakeMonitor() as monitor:
        thread = threading.Thread(target=monitor.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield monitor
        finally:
            monitor.shutdown()
            thread.join()
