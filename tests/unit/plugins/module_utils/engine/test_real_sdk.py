# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client with the real Docker SDK, against a small server on a socket that records the requests."""

from __future__ import annotations

import base64
import http.server
import json
import socketserver
import threading

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError

SOCKET = "unix:///proc/self/cwd/engine.sock"
ANSWER = {"ApiVersion": "1.51", "ID": "new", "Version": {"Index": 7}, "Spec": {"Name": "web"}}


@pytest.fixture
def requests(tmp_path, monkeypatch):
    """The method and path of each request, except those for the version."""
    seen = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if not self.path.endswith("/version"):
                seen.append(f"{self.command} {self.path.partition('?')[0]}")
            self.wfile.write(f"HTTP/1.0 200 OK\r\n\r\n{json.dumps(ANSWER)}".encode())

        do_POST = do_GET

    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.delenv("DOCKER_CONFIG", raising=False)
    with socketserver.UnixStreamServer("engine.sock", Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield seen
        server.shutdown()


def test_a_pinned_version_is_used_for_reads_but_never_for_a_spec_that_is_written(requests):
    engine = Engine(SOCKET, api_version="1.40")
    engine.info()
    engine.update_service("web", dict, attempted="update web")
    engine.create("services", {"Name": "db"})
    assert requests == [
        "GET /v1.40/info",
        "GET /v1.51/services/web",
        "POST /v1.51/services/web/update",
        "POST /v1.51/services/create",
    ]


@pytest.mark.parametrize("is_named", [False, True])
@pytest.mark.parametrize("auth", ["", "not base64", "bm8gY29sb24="])
def test_a_broken_login_of_the_docker_command_fails_only_a_question_to_a_registry(
    requests, tmp_path, monkeypatch, auth, is_named
):
    (tmp_path / ".docker").mkdir()
    (tmp_path / ".docker/config.json").write_text(json.dumps({"auths": {"registry.example": {"auth": auth}}}))
    if is_named:
        monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path / ".docker"))
    engine = Engine(SOCKET)
    assert engine.info() == ANSWER
    with pytest.raises(EngineError, match="docker login"):
        engine.distribution("registry.example/web:1")


def test_a_login_of_the_docker_command_reaches_the_engine(requests, tmp_path, monkeypatch):
    (tmp_path / ".docker").mkdir()
    (tmp_path / ".docker/config.json").write_text(json.dumps({"auths": {"registry.example": {"auth": "b3BzOnB3"}}}))
    engine = Engine(SOCKET)
    monkeypatch.setattr(engine, "call", lambda *request, headers, **options: headers)
    login = json.loads(base64.urlsafe_b64decode(engine.distribution("registry.example/web:1")["X-Registry-Auth"]))
    assert (login["username"], login["password"]) == ("ops", "pw")
