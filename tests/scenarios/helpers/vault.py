# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stand-in for HashiCorp Vault's key/value engine, version 2, mounted at secret/."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from typing import Any

TOKEN = "a token"


@dataclass
class Vault:
    secrets: dict[str, list[Any]] = field(default_factory=dict)  #: the versions of each secret, by its path
    env: dict[str, str] = field(default_factory=dict)  #: what a client needs
    may_list: bool = True

    def answer(self, url: str, token: str, body: Any) -> tuple[int, Any]:
        kind, dummy, path = url.removeprefix("/v1/secret/").partition("/")
        if token != TOKEN or (kind == "metadata" and not self.may_list):
            return 403, {"errors": ["permission denied"]}
        if kind == "metadata" and path.endswith("?list=true"):
            folder = path.removesuffix("?list=true") + "/"
            names = [name.removeprefix(folder) for name in self.secrets if name.startswith(folder)]
            return (200, {"data": {"keys": names}}) if names else (404, {"errors": []})
        versions = self.secrets.get(path, [])
        if kind != "data" or not (body or versions):
            return 404, {"errors": []}
        if body is None:
            return 200, {"data": {"data": versions[-1], "metadata": {"version": len(versions)}}}
        if body["options"]["cas"] != len(versions):
            return 400, {"errors": ["check-and-set parameter did not match the current version"]}
        self.secrets[path] = [*versions, body["data"]]
        return 200, {"data": {"version": len(versions) + 1}}


@contextmanager
def running_vault() -> Iterator[Vault]:
    vault = Vault()

    class Handler(BaseHTTPRequestHandler):
        def _serve(self) -> None:
            body = json.loads(self.rfile.read(int(self.headers.get("Content-Length") or 0)) or b"null")
            status, answer = vault.answer(self.path, self.headers["X-Vault-Token"], body)
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(answer).encode())

        do_GET = do_POST = _serve

        def log_message(self, format: str, *args: Any) -> None:
            """Print nothing."""

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        vault.env = {"VAULT_ADDR": f"http://127.0.0.1:{server.server_port}", "VAULT_TOKEN": TOKEN}
        try:
            yield vault
        finally:
            server.shutdown()
