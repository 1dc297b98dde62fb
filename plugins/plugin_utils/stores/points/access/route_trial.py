# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test for prepare that a node can reach the data repository. This is the controller's part."""

import os
from pathlib import Path

from .....module_utils.data.store.restic_version import require_restic
from .....module_utils.errors import Refused
from .....module_utils.restic.restic_program import OPEN_TIMEOUT
from .directory import nearest_existing
from .loan import Loan
from .relay import require_readable
from .repository import POINTS, VOLUMES, Repository
from .stores import store_for
from .tunnel import Grant


def trial_grant(repository: Repository, host: str, stores: list[str]) -> Grant:
    """Return the grant for a node's connection test: its store if it has its own access, or else an empty loan."""
    if not repository.nodes:
        return Grant(loan=Loan())
    return Grant(stores[0] if stores else store_for("", host, ()))


def repository_exists(repository: Repository) -> bool:
    """Whether the controller can open and serve the repository. Raises SwarmError unless the first backup will create it."""
    require_restic(where="the controller")
    attempted = f"open {repository.variable}"
    if repository.is_directory:
        for part in (POINTS, VOLUMES):
            path = Path(repository.address(part))
            if any(path.glob("keys/*")) and not (path / "config").exists():
                remedy = "Copy that file back from a backup of the directory, or choose a new directory"
                raise Refused(attempted, f"{path} has the keys of a repository, but no file config", remedy)
    if repository.is_directory and not os.path.exists(repository.address(POINTS)):
        nearest = nearest_existing(Path(repository.location))
        if not nearest.is_dir() or not os.access(nearest, os.W_OK):
            remedy = "Choose a directory that the user who runs Ansible can write"
            raise Refused(f"create {repository} on the controller", f"{nearest} is not a writable directory", remedy)
    elif not repository.restic(POINTS).with_timeout(OPEN_TIMEOUT).prepare(initialize=True, check_mode=True):
        require_readable(repository)
        return True
    if not repository.initialize:
        remedy = "Correct the address, or set its key initialize to true, so that the first backup creates it"
        raise Refused(attempted, "there is no repository", remedy)
    return False


def missed_store(repository: Repository) -> Refused:
    """Return the error for a node whose own access does not lead to its store."""
    cause = "the controller finds the store of this node there, but the node does not"
    return Refused(
        f"open {repository.variable}", cause, "Mount the shared storage on the node, or correct node_repository"
    )
