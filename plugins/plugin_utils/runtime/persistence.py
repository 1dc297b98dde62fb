# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep backups and keys off a controller's disk that is deleted with its job, as in an execution environment."""

from __future__ import annotations

import os
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings

PERSISTENT_PATHS = "swarm_persistent_paths"


def is_execution_environment(settings: Settings) -> bool:
    """AWX sets the first two in every job. ansible-runner mounts its directory at /runner in a container."""
    return (
        "AWX_PRIVATE_DATA_DIR" in os.environ
        or settings.is_given("awx_job_id")
        or os.environ.get("AWX_ISOLATED_DATA_DIR", "").startswith("/runner/")
    )


def volatile_refusal(settings: Settings, path: str) -> Refused | None:
    """Why nothing may be stored at a path of the controller; None if it outlives the run, or is empty."""
    if not path or not is_execution_environment(settings):
        return None
    attempted, real = f"write to {path} on the controller", Path(os.path.realpath(parse_path(path)))
    declared = [Path(os.path.realpath(parse_path(each))) for each in settings.get(PERSISTENT_PATHS)]
    above = [each for each in declared if real.is_relative_to(each)]
    if any(each.is_dir() for each in above):
        return None
    if above:
        cause = f"{above[0]} is declared persistent, but this job has no such directory"
        return Refused(attempted, cause, "Mount it into the execution environment")
    remedy = f"Use storage on another host, or mount a directory into the job and list it in {PERSISTENT_PATHS}"
    return Refused(attempted, "this job runs in an execution environment, whose disk is deleted when it ends", remedy)


def require_persistent(settings: Settings, path: str) -> None:
    """Raises the Refused of volatile_refusal()."""
    if refusal := volatile_refusal(settings, path):
        raise refusal
