# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reach the files of a repository on any backend, and pass one store on to a client that must not get the credentials.

rclone presents a backend as a REST server. It has no read-only mode, so a client never gets its password.
"""

import contextlib
import dataclasses
import secrets
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import CopyFailed
from . import rclone_remote
from .damaged_files import without_damaged_index
from .files import CONFIG, LocalFiles, RepositoryFiles, RestFiles
from .repository import POINTS, Repository
from .rest_relay import Offer, serve_relay
from .server import Server, address_of, serve_repository


@contextlib.contextmanager
def open_files(repository: Repository, attempted: str) -> t.Iterator[RepositoryFiles]:
    """Open the files at the top of a repository on the controller. Raises SwarmError, also for an OSError of the block."""
    rclone = None
    try:
        with contextlib.ExitStack() as stack:
            if repository.local_path:
                yield LocalFiles(Path(repository.local_path))
            else:
                files, rclone = _rest_files(stack, repository, "", is_append_only=False)
                yield files
    except OSError as error:
        logged = say.text(t" (rclone logged: {say.quoted(rclone.last_error)})") if rclone and rclone.last_error else ""
        raise CopyFailed(attempted, t"{say.quoted(error)}{logged}", _remedy(repository)) from error


@contextlib.contextmanager
def run_relay(repository: Repository, store: str, password: str, offer: Offer | None = None) -> t.Iterator[Server]:
    """Serve a store on the controller's loopback during the block, read-only unless `offer` allows writes. Raises SwarmError, OSError.

    Without a store, only the loan of the offer is served.
    """
    offer = offer or Offer()
    with contextlib.ExitStack() as stack:
        rclone = None
        if store:
            files, rclone = _rest_files(stack, repository, store, is_append_only=True, reads_only=not offer.is_writable)
            offer = dataclasses.replace(offer, store=files, is_append_only=bool(rclone))
        relay = stack.enter_context(serve_relay(offer, password))
        relay.upstream = rclone
        yield relay


def require_readable(repository: Repository) -> None:
    """Check that the relay can read a repository, since it uses another client than restic. Raises SwarmError."""
    attempted = "read it through the controller, as a restore would"
    password = secrets.token_hex(16)
    try:
        with run_relay(repository, POINTS, password) as relay:
            try:
                RestFiles(address_of(relay.port, password), {}).read(CONFIG)
            except OSError as error:
                raise OSError(relay.logged_error or error) from error
    except CopyFailed as error:
        raise CopyFailed(attempted, error.cause, _remedy(repository)) from error
    except OSError as error:
        raise CopyFailed(attempted, say.quoted(error), _remedy(repository)) from error


def _remedy(repository: Repository) -> str:
    if repository.local_path:
        return "Check that rclone works on the controller, and the permissions and the free space of that directory"
    if repository.backend == "sftp":
        return "Check the storage. Install rclone 1.64 or newer: older ones ignore most of the SSH configuration"
    return "Check the storage and its credentials, and run again"


def _rest_files(
    stack: contextlib.ExitStack, repository: Repository, part: str, *, is_append_only: bool, reads_only: bool = False
) -> tuple[RestFiles, Server | None]:
    """Return REST access to a part of the repository, and the rclone server that was started for it, if any."""
    if repository.backend == "rest":
        return RestFiles(repository.address(part), repository.controller_environment), None
    password = secrets.token_hex(16)
    if repository.local_path:
        path = Path(repository.local_path, part)
        served = stack.enter_context(without_damaged_index(path)) if reads_only else path
        rclone = stack.enter_context(serve_repository(served, password))
    else:
        remote = rclone_remote.with_working_key(rclone_remote.remote_of(repository, part))
        # Without the slash, rclone asks whether the path is a file, which some S3 servers affirm for any prefix.
        place = remote.path if remote.path.endswith((":", "/")) else f"{remote.path}/"
        rclone = stack.enter_context(serve_repository(place, password, remote.environment, append_only=is_append_only))
    return RestFiles(address_of(rclone.port, password), {}), rclone
