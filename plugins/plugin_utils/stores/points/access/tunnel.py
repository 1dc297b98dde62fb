# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a node access to only those parts of a repository that one task needs.

It is served on the controller's loopback, with a random password. ssh forwards a loopback port of the node to it.
"""

import contextlib
import dataclasses
import secrets
import typing as t
from pathlib import Path

from ansible.module_utils.secrets import register_secret

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.errors import CopyFailed, SwarmError, TimedOut
from .....module_utils.restic.proof import NO_SPACE
from .....module_utils.wait import wait_for
from ....framework.planning.outcome import message_of
from ....framework.runtime import ansible_internals
from . import directory
from .damaged_files import LOCKS, files_of
from .forward import forward_port, is_controller
from .loan import Loan
from .relay import run_relay
from .repository import Repository
from .rest_relay import LOAN, Offer
from .server import ATTEMPTED, Server, address_of

#: Runs the task's module with these options for the repository, and returns its result.
Transfer = t.Callable[[Json], Json]
#: Seconds that an interrupted restic gets to remove its lock.
_UNLOCK_TIMEOUT = 15


@dataclasses.dataclass(frozen=True, repr=False)
class Grant:
    """The access that one task gets to a repository: a store, a loan or both."""

    store: str = ""  #: the host's own
    writes: bool = False  #: whether it adds data to that store
    loan: Loan | None = None


def run_with_grant(repository: Repository, grant: Grant, connection: t.Any, transfer: Transfer) -> Json:
    """Run a module on a node with access to the granted store and loan, through a tunnel if needed. Raises SwarmError."""
    relayed = "" if repository.nodes else grant.store
    if not relayed and not grant.loan:
        return transfer(_options(repository, grant, ""))
    password = secrets.token_hex(16)
    with contextlib.ExitStack() as stack:
        try:
            if grant.writes and repository.is_directory:
                stack.enter_context(directory.register_upload(Path(repository.location), relayed))
            offer = Offer(is_writable=grant.writes, loan=grant.loan)
            relay = stack.enter_context(run_relay(repository, relayed, password, offer))
        except OSError as error:
            remedy = "Check the path, its permissions and the free space on the controller"
            raise CopyFailed(f"use {repository} on the controller", say.quoted(error), remedy) from error
        port = stack.enter_context(_open_port_on_node(connection, relay))
        options = _options(repository, grant, address_of(port, password))
        if relayed and repository.local_path and relay.upstream:
            store = Path(repository.local_path, relayed)
            result = _run_until_disk_fails(store, relay.upstream, lambda: transfer(options))
        else:
            result = transfer(options)
    if result.get("failed") and relay.logged_error:
        logged = say.text(t"The controller's connection to {repository} logged: {say.quoted(relay.logged_error)}")
        return {**result, "msg": say.join(" ", [message_of(result), logged])}
    return result


def _options(repository: Repository, grant: Grant, tunnel: str) -> Json:
    """Return the module options that lead to the granted store and loan. Without a store, the loan is the only repository."""
    options = repository.node_options(grant.store, tunnel) if grant.store else {}
    if loan := grant.loan:
        lent = {"loan_address": tunnel + LOAN, "loan_password": loan.password, "loan_snapshots": loan.snapshots}
        options = {**(options or repository.options_at(tunnel + LOAN, loan.password)), **lent}
    register_secret(options["password"])
    return options


def _open_port_on_node(connection: t.Any, server: Server) -> t.ContextManager[int]:
    remedy = "Use the connection ssh, or give each node its own access to the storage, as node_environment"
    if is_controller(connection, ATTEMPTED, remedy):
        return contextlib.nullcontext(server.port)
    return forward_port(connection, server.port)


def _run_until_disk_fails(store: Path, rclone: Server, transfer: t.Callable[[], Json]) -> Json:
    """Run the module, and interrupt it as soon as the disk refuses a file: restic would retry each copy for up to 15 minutes."""
    earlier_locks = _locks(store)
    try:
        with ansible_internals.interrupted_when(lambda: bool(rclone.write_failure)):
            result = transfer()
    except ansible_internals.ConnectionInterrupted:
        error = _write_failure(store.parent, rclone.write_failure)
        _wait_for_unlock(store, earlier_locks)
        raise error from None
    if result.get("failed") and rclone.write_failure:
        rclone.last_error = ""  # the message has it
        return {**result, "msg": str(_write_failure(store.parent, rclone.write_failure))}
    return result


def _locks(repository: Path) -> set[Path]:
    return {lock for lock, status in files_of(repository, LOCKS) if status.st_size}


def _wait_for_unlock(repository: Path, earlier_locks: set[Path]) -> None:
    """Wait until the node's restic has removed its lock. If serving ended sooner, it would retry, and keep its module waiting."""
    with contextlib.suppress(TimedOut):  # the lock may be that of another run
        wait_for(
            lambda: _locks(repository),
            earlier_locks.issuperset,
            attempted="see restic end",
            timeout=_UNLOCK_TIMEOUT,
            sleep=0.1,
        )


def _write_failure(path: Path, logged: str) -> SwarmError:
    if NO_SPACE.search(logged):
        return directory.full_disk(path, "the next file does not fit, and rclone logged: " + say.quoted(logged))
    remedy = "Check that disk, and the permissions of the directory"
    return CopyFailed(f"write to {path} on the controller", t"rclone logged: {say.quoted(logged)}", remedy)
