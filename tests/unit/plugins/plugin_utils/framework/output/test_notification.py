# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import http.server
import json
import threading

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.notification import Notification, notify


def test_a_long_report_fits_ten_lines_with_its_title_and_sender():
    failures = [f"Service s{number} will not return.\n  Correct it." for number in range(20)]
    lines = Notification.of_failure("backup_data", ["m1"], failures).lines
    assert len(lines) == 8
    assert lines[:2] == ["Service s0 will not return.", "Correct it."]
    assert lines[-1] == "33 more lines are in the output of the run."


def test_a_long_line_keeps_its_remedy_and_loses_its_secrets():
    failure = f"Could not open rest:https://ops:hunter2@host/: {'noise ' * 500}Run this command."
    (line,) = Notification.of_failure("backup_data", ["m1"], [failure]).lines
    assert line.startswith("Could not open") and line.endswith("Run this command.")
    assert len(line) < 700 and "hunter2" not in line


def test_a_message_above_the_limit_of_a_service_arrives_whole_in_parts():
    """Mattermost takes 4000 characters (apprise/plugins/mattermost.py)."""
    received = []

    class Webhook(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            received.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["text"])
            self.send_response(200)
            self.end_headers()

    failures = [f"Service s{number} {'will not return ' * 35}remedy{number}" for number in range(8)]
    with http.server.HTTPServer(("127.0.0.1", 0), Webhook) as server:
        threading.Thread(target=server.serve_forever).start()
        url = f"mmost://127.0.0.1:{server.server_port}/token"
        try:
            assert notify([url], Notification.of_failure("backup_data", ["m1"], failures)) == []
        finally:
            server.shutdown()
    assert max(map(len, received)) <= 4000
    assert all(f"remedy{number}" in "".join(received) for number in range(8))
