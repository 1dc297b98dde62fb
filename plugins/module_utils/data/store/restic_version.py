# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse a restic that cannot open the repository, before it is used."""

from __future__ import annotations

import os
import shutil

from ...errors import MissingLibrary, Refused
from ...host.software.requirements import RESTIC_REMEDY, restic_problem, restic_version
from ...restic.restic_program import ResticProgram

_TIMEOUT = 60


def version_of(restic: ResticProgram, *, where: str) -> tuple[int, ...]:
    """Return the version of restic. Raises MissingLibrary if it is too old, and CopyFailed if it does not run."""
    printed = restic.with_timeout(_TIMEOUT).read(["version"]).decode(errors="replace")
    problem = restic_problem(printed)
    if problem:
        raise MissingLibrary(f"use restic on {where}", "it " + problem, RESTIC_REMEDY, requirements=["restic"])
    return restic_version(printed)


def require_restic(*, where: str) -> None:
    """Check that the restic on the PATH of this process is installed and new enough. Raises SwarmError."""
    if shutil.which("restic") is None:
        raise Refused("open swarm_data_repository", f"{where} has no restic", "Install restic there")
    version_of(ResticProgram(os.environ, timeout=_TIMEOUT), where=where)
