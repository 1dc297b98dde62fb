# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay reaches a REST server wherever restic does."""

from __future__ import annotations

import contextlib
import functools
import http.client
import http.server
import json
import os
import ssl
import subprocess
import threading
import urllib.request

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import rest_relay
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.files import RestFiles
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.rest_relay import Offer
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.server import (
    address_of,
    serve_repository,
)
from ansible_collections.quorate.swarm.tests.unit.data_node import files, write
from ansible_collections.quorate.swarm.tests.unit.programs import needs, require

#: Such a CA has no key usage extension.
CERTIFICATES = """set -e
key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
for name in ca other; do openssl req -x509 $key -keyout $name.key -out $name.pem -subj /CN=$name; done
echo subjectAltName=IP:127.0.0.1,IP:127.0.0.2 >names
openssl req $key -keyout server.key -subj /CN=backup |
    openssl x509 -req -CA ca.pem -CAkey ca.key -set_serial 1 -extfile names -out server.pem
"""


@pytest.fixture
def address(request, tmp_path):
    """A server with a private CA, which has only a repository's config."""
    require("openssl")
    host = getattr(request, "param", "127.0.0.1")
    subprocess.run(["sh", "-c", CERTIFICATES], cwd=tmp_path, check=True, capture_output=True)
    (tmp_path / "config").touch()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "server.pem", tmp_path / "server.key")
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
    with http.server.HTTPServer((host, 0), handler) as server:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"rest:https://{host}:{server.server_port}/"
        server.shutdown()


def status_of(address, authority):
    with rest_relay.serve_relay(Offer(RestFiles(address, {"RESTIC_CACERT": str(authority)})), "password") as relay:
        return status_from(relay, "GET", "/config")


def status_from(relay, verb, path, body=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", relay.port)) as connection:
        connection.request(verb, path, body, {"Authorization": "Basic bm9kZTpwYXNzd29yZA=="})
        return connection.getresponse().status


def test_a_private_ca_is_accepted_with_the_defaults_of_python_3_13(address, tmp_path, monkeypatch):
    default_context = ssl.create_default_context

    def strict_context(**options):
        context = default_context(**options)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        return context

    monkeypatch.setattr(ssl, "create_default_context", strict_context)
    assert status_of(address, tmp_path / "ca.pem") == 200
    assert status_of(address, tmp_path / "other.pem") == 502


@pytest.mark.parametrize("address", ["127.0.0.2"], indirect=True)  # 127.0.0.1 never gets a proxy
def test_the_system_is_not_asked_for_proxies(address, tmp_path, monkeypatch):
    """On macOS, that crashes a forked process; see the warning in the documentation of urllib.request."""
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setattr(urllib.request, "getproxies", lambda: pytest.fail("the system was asked"))
    assert status_of(address, tmp_path / "ca.pem") == 200


PACK, OTHER = "a" * 64, "b" * 64


@pytest.mark.parametrize(
    ("path", "listings", "status"),
    [
        (f"/data/{PACK}", {"/data/": [{"name": OTHER, "size": 1}]}, 404),
        (f"/data/{PACK}", {"/data/": [OTHER]}, 404),
        (f"/data/{PACK}", {"/data/": [{"name": PACK, "size": 1}]}, 502),
        (f"/data/{PACK}", {"/data/": []}, 502),
        (f"/data/{PACK}", {}, 502),
        ("/index/", {}, 502),
        ("/config", {"/keys/": []}, 404),
        ("/config", {"/keys/": {}}, 502),
        ("/config", {"/keys/": [{"name": OTHER, "size": 1}]}, 502),
    ],
)
def test_a_404_is_passed_on_only_if_a_listing_confirms_it(path, listings, status):
    """rclone 1.60 answers 404 for any error, also of a listing (cmd/serve/restic/restic.go)."""

    class Handler(http.server.BaseHTTPRequestHandler):
        server_version = "rclone/v1.60.1"

        def do_HEAD(self):
            self.send_error(404)

        def do_GET(self):
            self.send_response(200 if self.path in listings else 404)
            self.end_headers()
            self.wfile.write(json.dumps(listings.get(self.path)).encode())

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        store = RestFiles(f"rest:http://127.0.0.1:{server.server_port}/", {})
        with rest_relay.serve_relay(Offer(store), "password") as relay:
            assert status_from(relay, "GET", path) == status
        server.shutdown()


@needs("rclone")
def test_a_node_only_adds_to_its_store_even_if_the_server_would_allow_more(tmp_path):
    before = {f"own/snapshots/{PACK}": "yesterday", f"own/locks/{PACK}": "lock", f"other/snapshots/{PACK}": "theirs"}
    before |= {"own/config": "config", f"own/keys/{PACK}": "key"}
    write(tmp_path, before)
    with serve_repository(tmp_path, "word", append_only=False) as server:
        store = RestFiles(address_of(server.port, "word"), {}).below("own")
        with rest_relay.serve_relay(Offer(store, is_writable=True), "password") as relay:
            for path in (f"/snapshots/{PACK}", f"/keys/{PACK}", "/config", f"/../other/snapshots/{PACK}", "/data/"):
                assert (status_from(relay, "DELETE", path), status_from(relay, "POST", path, "new")) == (403, 403)
            for path in (f"/keys/{OTHER}", "/?create=true", f"/lent/snapshots/{OTHER}"):
                assert status_from(relay, "POST", path, "new") == 403
            for path in (f"/../other/snapshots/{PACK}", f"/%2e%2e/other/snapshots/{PACK}", "/", "/lent/config"):
                assert status_from(relay, "GET", path) == 404
            assert files(tmp_path) == before

            assert status_from(relay, "POST", f"/snapshots/{PACK}", "same size") == 200  # as when restic retries
            assert status_from(relay, "POST", f"/snapshots/{OTHER}", "today") == 200
            assert status_from(relay, "DELETE", f"/locks/{PACK}") == 200
    del before[f"own/locks/{PACK}"]
    assert files(tmp_path) == {**before, f"own/snapshots/{OTHER}": "today"}
