# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repository options of swarm_restic_archive and swarm_restic_fetch, whose `environment` is a dictionary."""

from __future__ import annotations

import os
import typing as t

from .places import PLACE_ARGUMENTS
from .restic import Restic
from .restic_program import environment_of

#: doc_fragments/restic.py
RESTIC_ARGUMENTS: dict[str, t.Any] = {
    **{name: option for name, option in PLACE_ARGUMENTS.items() if name != "directory"},
    "environment": {"type": "dict", "no_log": True},
}
ONE_REPOSITORY = [["repository", "repository_file"], ["password", "password_file"]]


def repository_of(params: t.Mapping[str, t.Any], *, prune: bool = True) -> Restic:
    """The repository that these options name. Raises Refused for an address that contains a password."""
    variables = [f"{name}={value}" for name, value in (params["environment"] or {}).items()]
    environment = environment_of({**params, "environment": variables}, os.environ)
    return Restic(environment, timeout=params["timeout"], prune=prune)
