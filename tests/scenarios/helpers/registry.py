# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debian's docker-registry as a registry outside the swarm. Its storage is on this machine, and outlives the hosts."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from quorate_lab import Host, image, state
from quorate_lab.process import wait_until

ADDRESS = "127.0.0.1:5000"
PASSWORD = "token-of-the-pipeline"
_BCRYPT_OF_PASSWORD = "$2b$04$edaw9ZE0moLF7LrYq3Rk0Of2HCHuWQE38GqvWrqhgKmabdSr9Reii"


def registry_tree() -> Path:
    return image.plain_tree(state.home(), "registry", "bookworm", ("docker-registry",))


@contextmanager
def serving(host: Host, directory: Path, *, users: tuple[str, ...] = ()) -> Iterator[None]:
    """Serve the images of a directory at the loopback address of a host. With *users*, only they have access."""
    settings = {
        "version": "0.1",
        "storage": {"filesystem": {"rootdirectory": str(directory / "images")}},
        "http": {"addr": ADDRESS},
    }
    if users:
        logins = directory / "htpasswd"
        logins.write_text("".join(f"{user}:{_BCRYPT_OF_PASSWORD}\n" for user in users))
        settings["auth"] = {"htpasswd": {"realm": "lab", "path": str(logins)}}
    configuration = directory / "registry.yml"
    configuration.write_text(json.dumps(settings))
    in_network = ["nsenter", f"--target={host.pid}", "--net", "setpriv", "--pdeathsig=KILL"]
    argv = [*in_network, registry_tree() / "usr/bin/docker-registry", "serve", configuration]
    with (directory / "registry.log").open("a") as log, subprocess.Popen(argv, stdout=log, stderr=log) as server:
        try:
            wait_until(lambda: host.run(["curl", ADDRESS], check=False).returncode == 0, timeout=60, what="a registry")
            yield
        finally:
            server.kill()


def log_in(host: Host, user: str) -> None:
    host.run(["docker", "login", f"--username={user}", "--password-stdin", ADDRESS], input=PASSWORD)


def build(host: Host, name: str, script: str) -> str:
    """Build an image from busybox and the files that a script writes, and return its ID."""
    host.docker("run", "--name=build", "--network=none", "busybox", "sh", "-c", script)
    image_id = host.docker("commit", "build", name)
    host.docker("rm", "build")
    return image_id
