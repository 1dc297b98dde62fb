# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node can do to the directory that the controller serves, with real rclone."""

from __future__ import annotations

import base64
import contextlib
import http.client

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.server import serve_repository
from ansible_collections.quorate.swarm.tests.unit.data_node import files, write
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("rclone")


def status_of(server, verb, path, body=None):
    """Send one request of restic's REST protocol."""
    login = base64.b64encode(b"node:word").decode()
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.port)) as connection:
        connection.request(verb, f"/{path}", body, {"Authorization": f"Basic {login}"})
        return connection.getresponse().status


def test_a_node_can_add_snapshots_but_neither_delete_nor_replace_them(tmp_path):
    old, new = f"snapshots/{'a' * 64}", f"snapshots/{'b' * 64}"
    write(tmp_path, {old: "yesterday"})
    with serve_repository(tmp_path, "word") as server:
        assert status_of(server, "POST", new, "today") == 200
        assert status_of(server, "DELETE", old) == 403
        assert status_of(server, "POST", old, "replaced") == 403
    assert files(tmp_path) == {old: "yesterday", new: "today"}
