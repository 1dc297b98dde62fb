# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a new user has before following a page: a swarm with notes, a controller, and the values for the page's placeholders."""

from __future__ import annotations

import json
import shutil
from collections.abc import Mapping
from pathlib import Path

from helpers.control_host import PROGRAMS, as_ops, install_ansible, start_monitor
from helpers.runner import check_no_secret, collections_path
from helpers.s3 import Bucket

from quorate_lab import Host, Lab, profiles
from quorate_lab.process import execute

NOTE = "/var/lib/docker/volumes/notes/_data/note"


def collection() -> Path:
    return Path(collections_path(), "ansible_collections/quorate/swarm")


def deploy_notes(lab: Lab) -> None:
    lab.host("m1").docker(
        "service", "create", "--no-resolve-image", "--name", "notes", "--constraint", "node.role==worker",
        "--mount", "source=notes,target=/data", "--stop-signal=KILL", "busybox:latest", "sleep", "1d",
    )  # fmt: skip
    lab.host("w1").run(["tee", NOTE], input="first note")


def note_of_the_task(lab: Lab) -> str:
    worker = lab.host("w1")
    return worker.docker("exec", worker.docker("ps", "--quiet"), "cat", "/data/note")


def add_controller(lab: Lab, hosts: Mapping[str, str]) -> Host:
    """A host outside the swarm. Its user can log in to the *hosts*, given by their names on the page, and has the collection's tarball."""
    controller = lab.add("controller")
    install_ansible(controller)
    shutil.copy("/usr/bin/rclone", controller.disk / "usr/bin")
    home = controller.disk / "home/ops"
    execute([str(PROGRAMS / "ansible-galaxy"), "collection", "build", f"--output-path={home}", str(collection())])
    (home / ".ssh").mkdir()
    shutil.copy(lab.files.key, home / ".ssh/id_ed25519")
    entries = [f"Host {name}\nHostName {lab.host(host).address}\n" for name, host in hosts.items()]
    (home / ".ssh/config").write_text(f"User {profiles.USER}\nStrictHostKeyChecking accept-new\n{''.join(entries)}")
    controller.run("chown -R ops /home/ops")
    return controller


def type_commands(controller: Host, commands: str) -> str:
    done = as_ops(controller, commands, check=False)
    check_no_secret(done.stdout, [commands])
    print(done.stdout)
    assert done.returncode == 0, controller.run("journalctl --output=cat --unit='quorate-*'", check=False).stdout
    return done.stdout


def fill_in(page: str, controller: Host, bucket: Bucket, password: str) -> str:
    """Replace the placeholders of a page. Each monitor gets a name: daily, weekly, and alerts for Apprise."""
    placeholders = {
        "s3:https://s3.example.org/swarm-data": bucket.repository,
        "LONG_RANDOM_PASSWORD": lambda: password,
        'swarm_backup_password: ""': lambda: f"swarm_backup_password: {password}",
        "S3_KEY_ID": lambda: json.dumps(bucket.environment["AWS_ACCESS_KEY_ID"]),
        "S3_SECRET_KEY": lambda: json.dumps(bucket.environment["AWS_SECRET_ACCESS_KEY"]),
        "https://healthchecks.example.org/ping/UUID": lambda: start_monitor(controller, "daily", "healthchecks"),
        "https://healthchecks.example.org/ping/DAILY_UUID": lambda: start_monitor(controller, "daily", "healthchecks"),
        "https://healthchecks.example.org/ping/WEEKLY_UUID": lambda: start_monitor(
            controller, "weekly", "healthchecks"
        ),
        "ntfys://ntfy.example.org/TOPIC": lambda: start_monitor(controller, "alerts", "healthchecks").replace(
            "http", "json"
        ),
    }
    for placeholder, value in placeholders.items():
        if placeholder in page:
            page = page.replace(placeholder, value())
    return page
