# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's part of the trial with which prepare proves a node's route to the data repository."""

from __future__ import annotations

import dataclasses
import os
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import OPEN_TIMEOUT
from ansible_collections.quorate.swarm.plugins.module_utils.data.restic_version import require_restic
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.directory import nearest_existing
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.temporary_directories import (
    create_temporary_directory,
)


def repository_to_try(repository: Repository) -> Repository:
    """The repository for the connection test.

    An empty directory stands in for a repository and password that the first backup will create. Raises SwarmError.
    """
    require_restic(where="the controller")
    if not repository.is_directory or os.path.exists(repository.address(VOLUMES)):
        return repository
    path = Path(repository.location)
    nearest = nearest_existing(path)
    if not nearest.is_dir() or not os.access(nearest, os.W_OK):
        remedy = "Choose a directory that the user who runs Ansible can write"
        raise Refused(f"create {path} on the controller", f"{nearest} is not a writable directory", remedy)
    return dataclasses.replace(repository, location=create_temporary_directory(), given_password="stand-in")


def require_new(repository: Repository) -> None:
    """Raise SwarmError for a repository that a node has not found, unless the first backup will create it."""
    attempted = f"open {repository.variable}"
    restic = repository.restic(VOLUMES).with_timeout(OPEN_TIMEOUT)
    if not repository.is_directory and not restic.prepare(initialize=True, check_mode=True):
        cause = "the controller finds a repository there, but this node does not"
        raise Refused(attempted, cause, "Mount the shared storage on the node, or correct node_repository")
    if repository.is_directory and any(Path(repository.address(VOLUMES)).glob("keys/*")):
        cause = f"{repository.address(VOLUMES)} has the keys of a repository, but no file config"
        raise Refused(attempted, cause, "Copy that file back from a backup of the directory, or choose a new directory")
    if not repository.initialize:
        remedy = "Correct the address, or set its key initialize to true, so that the first backup creates it"
        raise Refused(attempted, "there is no repository", remedy)
