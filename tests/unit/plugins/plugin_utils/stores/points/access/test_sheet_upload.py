# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real rclone, and a bucket that names the version of an upload but cannot be asked for it, as on R2."""

from __future__ import annotations

import hashlib
import http.server
import threading

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import main_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.sheet_storage import place_sheet
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("rclone")


class Bucket(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_PUT(self):
        self.server.stored = self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(200)

    def do_HEAD(self):
        self.answer(501 if "versionId" in self.path else 404)

    def answer(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.send_header("ETag", f'"{hashlib.md5(self.server.stored).hexdigest()}"')
        self.send_header("x-amz-version-id", "1")
        self.end_headers()


def test_a_stored_sheet_causes_no_warning(monkeypatch):
    monkeypatch.delenv("AWS_CA_BUNDLE", raising=False)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Bucket) as server:
        server.stored = b""
        threading.Thread(target=server.serve_forever, daemon=True).start()
        keys = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_EC2_METADATA_DISABLED": "true"}
        place = {
            "repository": f"s3:http://127.0.0.1:{server.server_port}/bucket",
            "password": "word",
            "environment": keys,
        }
        line = place_sheet(
            main_repository(Settings({"swarm_data_repository": place}, lambda value: value)), "blue", "sheet"
        )
        server.shutdown()
    assert server.stored == b"sheet"
    assert line.startswith("Recovery sheet: s3:"), line
