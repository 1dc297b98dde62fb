# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Volumes and swarm secrets with random content, which a test can look for wherever it must not be."""

from __future__ import annotations

import base64
import secrets
from pathlib import Path

from quorate_lab import Host

from .backup import ask, create_service
from .services import container


def file_of(host: Host, volume: str, name: str = "file") -> Path:
    return host.docker_directory / "volumes" / volume / "_data" / name


def write(host: Host, volume: str, name: str = "file") -> str:
    """Put new text into a file of a volume, and return it."""
    text = secrets.token_urlsafe(48)
    file_of(host, volume, name).write_text(text)
    return text


def deploy(manager: Host, host: Host, name: str, *options: str) -> str:
    """Run a service on a host, with a volume of the same name. Returns the text in that volume."""
    mount = f"--mount=type=volume,source={name},target=/data"
    create_service(manager, name, f"--constraint=node.hostname=={host.name}", mount, *options)
    return write(host, name)


def create_secret(manager: Host, name: str) -> str:
    """Create a swarm secret, and return its text."""
    text = secrets.token_urlsafe(48)
    ask(manager, "POST", "/secrets/create", {"Name": name, "Data": base64.b64encode(text.encode()).decode()})
    return text


def seen_by_task(host: Host, service: str, path: str = "/data/file") -> str:
    """Wait until the host runs the service, and return a file of its container."""
    return host.docker("exec", container(host, service), "cat", path)
