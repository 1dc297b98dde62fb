# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people hear of backups through Apprise, with a web server and a mail server on loopback."""

from __future__ import annotations

import email
import email.policy
import json
import socket
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from aiosmtpd.controller import Controller
from cases import RED, swarm_with_data

SECRET = "hunter2hunter2"
REFUSED = {"swarm_copies": [{"<b>@everyone</b>": "red"}]}
HOT = "backup_method=hot"


class Inbox:
    """Collects the posts of Apprise's json:// and the mails."""

    def __init__(self):
        self.posts, self.mails = [], []

    async def handle_DATA(self, server, session, envelope):
        self.mails.append(email.message_from_bytes(envelope.content, policy=email.policy.default))
        return "250 OK"


def closed_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


@pytest.fixture
def inbox():
    inbox = Inbox()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            inbox.posts.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(200)
            self.end_headers()

        def log_message(self, *words):
            pass

    mail = Controller(inbox, hostname="127.0.0.1", port=closed_port())
    mail.start()
    with HTTPServer(("127.0.0.1", 0), Handler) as web:
        threading.Thread(target=web.serve_forever, daemon=True).start()
        inbox.chat = f"json://127.0.0.1:{web.server_port}/{SECRET}"
        inbox.mail = f"mailto://127.0.0.1:{mail.port}?from=swarm@example.org&to=a@example.org,b@example.org"
        yield inbox
        web.shutdown()
    mail.stop()


@pytest.fixture
def swarm(site, tmp_path):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.environment["XDG_STATE_HOME"] = str(tmp_path / "state")
    return site


def test_a_failure_and_only_the_next_success_are_reported(swarm, inbox):
    swarm.variables["swarm_notify_urls"] = [inbox.chat, inbox.mail]
    runs = [swarm.play("backup", "-vvvv", **REFUSED), swarm.play("backup", HOT), swarm.play("backup", HOT)]
    assert [run.status for run in runs] == [2, 0, 0], runs
    titles = ["backup FAILED for the swarm of m1, m2, m3", "backup succeeded again for the swarm of m1, m2, m3"]
    assert [post["title"] for post in inbox.posts] == titles
    assert [mail["Subject"] for mail in inbox.mails if mail["To"] == "b@example.org"] == titles
    assert inbox.posts[0]["message"].startswith("Could not validate destination 1")
    assert "<b>@\N{ZERO WIDTH SPACE}everyone</b>" in inbox.posts[0]["message"]
    assert inbox.mails[0].get_content_type() == "text/plain"
    assert not any(SECRET in run.output for run in runs)


@pytest.mark.thorough
def test_a_controller_without_a_memory_reports_only_failures(swarm, inbox, tmp_path):
    swarm.variables["swarm_notify_urls"] = inbox.mail  # as text, and with a comma
    swarm.play("backup", **REFUSED)
    swarm.environment["XDG_STATE_HOME"] = str(tmp_path / "another job")
    assert swarm.play("backup", HOT).status == 0
    assert swarm.play("backup", "--check", **REFUSED).status == 2
    assert [mail["To"] for mail in inbox.mails] == ["a@example.org", "b@example.org"]


@pytest.mark.thorough
def test_a_service_that_fails_is_named_and_changes_no_exit_status(swarm, inbox, tmp_path):
    swarm.environment["ANSIBLE_LOG_PATH"] = str(tmp_path / "log")
    swarm.variables["swarm_notify_urls"] = [
        f"json://ops:{SECRET}@127.0.0.1:{closed_port()}/{SECRET}",
        f"chat:{SECRET}",
        inbox.chat,
    ]
    runs = [swarm.play("backup", **REFUSED), swarm.play("backup", HOT, "-vvvv")]
    assert [run.status for run in runs] == [2, 0]
    assert [post["type"] for post in inbox.posts] == ["failure", "success"]
    for run in runs:
        output = " ".join(run.output.split())
        assert "Could not notify entry 1 of swarm_notify_urls (JSON)" in output
        assert "Could not use entry 2 of swarm_notify_urls" in output
        assert SECRET not in output + (swarm.world.folder / "results").read_text()


@pytest.mark.thorough
def test_a_good_main_repository_is_no_all_clear_for_a_secondary_one(site, inbox, tmp_path):
    site.environment["XDG_STATE_HOME"] = str(tmp_path / "state")
    options = {**swarm_with_data(site), "swarm_notify_urls": [inbox.chat]}
    assert site.play("backup_data", **options).status == 0
    assert site.play("verify_backup", "swarm_data_use_copy=offsite", **options).status == 2
    assert site.play("verify_backup", **options).status == 0
    assert [post["title"].partition(" for")[0] for post in inbox.posts] == [
        "verify_backup of the secondary repository offsite FAILED"
    ]


@pytest.mark.thorough
def test_the_test_alert_fails_the_run_unless_it_arrives(swarm, inbox):
    swarm.environment["QUORATE_SWARM_TEST_ALERT"] = "1"
    assert swarm.play("backup", HOT, swarm_notify_urls=[inbox.chat]).status == 0
    assert [post["title"] for post in inbox.posts] == ["Test alert: backup succeeded for the swarm of m1, m2, m3"]
    assert swarm.play("backup", HOT, swarm_notify_urls=[f"json://127.0.0.1:{closed_port()}"]).status == 2
