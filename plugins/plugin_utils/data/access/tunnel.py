# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a node reach a directory of the controller, or a copy, as a restic repository while one task runs.

It is served on the controller's loopback, with a random password. ssh forwards a loopback port of the node to it.
"""

from __future__ import annotations

import contextlib
import secrets
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.archive.proof import NO_SPACE
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, SwarmError, TimedOut
from ansible_collections.quorate.swarm.plugins.module_utils.wait import wait_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access import directory
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.damaged_files import (
    LOCKS,
    files_of,
    without_damaged_index,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.forward import forward_port, is_controller
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.relay import run_relay
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.server import (
    ATTEMPTED,
    Server,
    address_of,
    serve_repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import ansible_internals

#: Runs the task's module with this address of the repository, and returns its result.
Transfer = t.Callable[[str], Json]
#: Seconds that an interrupted restic gets to remove its lock.
_UNLOCK_TIMEOUT = 15


def upload(path: Path, connection: t.Any, transfer: Transfer) -> Json:
    """Let a module write to the directory of swarm_data_repository. Raises SwarmError."""
    with contextlib.ExitStack() as stack:
        with _errors_named(path):
            stack.enter_context(directory.register_upload(path))
        return _run(path, path / VOLUMES, connection, transfer)


def download(path: Path, connection: t.Any, transfer: Transfer) -> Json:
    """Let a module read from a directory, which may be read-only. Raises SwarmError."""
    with contextlib.ExitStack() as stack:
        with _errors_named(path):
            served = stack.enter_context(without_damaged_index(path / VOLUMES))
        return _run(path, served, connection, transfer)


def relay(repository: Repository, connection: t.Any, transfer: Transfer) -> Json:
    """Let a module read from a copy, whose credentials stay on the controller. Raises SwarmError."""
    password = secrets.token_hex(16)
    with contextlib.ExitStack() as stack:
        with _errors_named(Path(repository.label)):
            server = stack.enter_context(run_relay(repository, password))
        port = stack.enter_context(_open_port_on_node(connection, server))
        result = transfer(address_of(port, password))
    if result.get("failed") and server.last_error:
        return {
            **result,
            "msg": f"{result.get('msg', '')} The controller's connection to {repository} logged: {server.last_error}",
        }
    return result


def _open_port_on_node(connection: t.Any, server: Server) -> t.ContextManager[int]:
    remedy = "Use the connection ssh, or a repository that the nodes reach by themselves"
    if is_controller(connection, ATTEMPTED, remedy):
        return contextlib.nullcontext(server.port)
    return forward_port(connection, server.port)


def _run(path: Path, served: Path, connection: t.Any, transfer: Transfer) -> Json:
    """Run the module, and interrupt it as soon as the disk refuses a file: restic would retry each copy for up to 15 minutes."""
    password = secrets.token_hex(16)
    earlier_locks = _locks(served)
    with serve_repository(served, password) as server, _open_port_on_node(connection, server) as port:
        try:
            with ansible_internals.interrupted_when(lambda: bool(server.write_failure)):
                result = transfer(address_of(port, password))
        except ansible_internals.ConnectionInterrupted:
            error = _write_failure(path, server.write_failure)
            _wait_for_unlock(served, earlier_locks)
            raise error from None
    if result.get("failed") and server.write_failure:
        return {**result, "msg": str(_write_failure(path, server.write_failure))}
    if result.get("failed") and server.last_error:
        return {**result, "msg": f"{result.get('msg', '')} rclone, which serves {path}, logged: {server.last_error}"}
    return result


def _locks(repository: Path) -> set[Path]:
    return {lock for lock, status in files_of(repository, LOCKS) if status.st_size}


def _wait_for_unlock(repository: Path, earlier_locks: set[Path]) -> None:
    """Keep serving until the node's restic has removed its lock. It would otherwise retry, and keep its module waiting."""
    with contextlib.suppress(TimedOut):  # the lock may be another node's
        wait_for(
            lambda: _locks(repository),
            earlier_locks.issuperset,
            attempted="see restic end",
            timeout=_UNLOCK_TIMEOUT,
            sleep=0.1,
        )


def _write_failure(path: Path, logged: str) -> SwarmError:
    if NO_SPACE.search(logged):
        return directory.full_disk(path, f"the next file does not fit, and rclone logged: {logged}")
    remedy = "Check that disk, and the permissions of the directory"
    return CopyFailed(f"write to {path} on the controller", f"rclone logged: {logged}", remedy)


@contextlib.contextmanager
def _errors_named(path: Path) -> t.Iterator[None]:
    try:
        yield
    except OSError as error:
        remedy = "Check the path, its permissions and the free space on the controller"
        raise CopyFailed(f"use {path} on the controller", str(error), remedy) from error
