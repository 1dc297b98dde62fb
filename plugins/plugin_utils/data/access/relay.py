# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve the volumes of a repository read-only on the controller's loopback, for a reader that must not get its credentials.

rclone presents other backends as a REST server. It has no read-only mode, so the reader never gets its password.
"""

from __future__ import annotations

import contextlib
import secrets
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access import rclone_remote, rest_relay
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.damaged_files import without_damaged_index
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.server import (
    Server,
    address_of,
    serve_repository,
)


def can_relay(repository: Repository) -> bool:
    return repository.backend in ("local", "rest", *rclone_remote.BACKENDS)


def relay_refusal(repository: Repository) -> Refused:
    remedy = f"Address {repository.variable} as rclone:REMOTE:PATH"
    if repository.is_copy:
        remedy += ", or give it read-only credentials for the nodes as node_environment"
    return Refused(
        f"pass {repository.label} on to the nodes",
        f"the controller cannot serve the backend {repository.backend}",
        remedy,
    )


@contextlib.contextmanager
def run_relay(repository: Repository, password: str, listings: rest_relay.Listings | None = None) -> t.Iterator[Server]:
    """Serve the repository read-only during the block, with `listings` as for serve_relay(). Raises SwarmError and OSError."""
    if not can_relay(repository):
        raise relay_refusal(repository)
    with contextlib.ExitStack() as stack:
        rclone = None
        address = repository.address(VOLUMES)
        environment = repository.controller_environment
        if repository.backend != "rest":
            own_password = secrets.token_hex(16)
            rclone = _start_rclone(stack, repository, own_password)
            address = address_of(rclone.port, own_password)
            environment = {}
        relay = stack.enter_context(rest_relay.serve_relay(address, password, environment, listings))
        try:
            yield relay
        finally:
            if rclone and rclone.last_error:
                relay.last_error = rclone.last_error


def require_readable(repository: Repository) -> None:
    """Read a repository's config as a node would. The relay is another client than restic. Raises SwarmError and OSError."""
    attempted = "read it through the controller, as a restore would"
    password = secrets.token_hex(16)
    remedy = "Correct this, or give the nodes read-only credentials as node_environment"
    if repository.is_directory:
        remedy = "Check that rclone works on the controller, and may read that directory"
    elif repository.backend == "sftp":
        remedy = "Install rclone 1.64 or newer on the controller: older ones ignore most of the SSH configuration"
    try:
        with run_relay(repository, password) as relay:
            status = rest_relay.status_of_config(relay.port, password)
    except CopyFailed as error:
        raise CopyFailed(attempted, error.cause, remedy) from error
    if status != 200:
        raise CopyFailed(attempted, relay.last_error or f"the storage answered HTTP {status}", remedy)


def _start_rclone(stack: contextlib.ExitStack, repository: Repository, password: str) -> Server:
    if repository.local_path:
        path = stack.enter_context(without_damaged_index(Path(repository.local_path, VOLUMES)))
        return stack.enter_context(serve_repository(path, password))
    remote = rclone_remote.with_working_key(rclone_remote.remote_of(repository, VOLUMES))
    # Without the slash, rclone asks whether the path is a file, which some S3 servers affirm for any prefix.
    return stack.enter_context(serve_repository(f"{remote.path}/", password, remote.environment))
