# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep backups and keys out of the controller's directories that are deleted with a job or by an upgrade."""

import os
from pathlib import Path

from ....module_utils.errors import Refused
from ....module_utils.parsing.paths import parse_path
from ..runtime.execution_environment import is_execution_environment
from .resolver import Settings
from .specs import ROLES

PERSISTENT_PATHS = "swarm_persistent_paths"

_METRICS = ("swarm_metrics_directory", "swarm_metrics_host")
#: For each operation that writes files for people or monitoring: the variables with their path and, if any, their host.
_OUTPUTS = {
    "backup": _METRICS,
    "backup_data": _METRICS,
    "health": _METRICS,
    "history": ("history_file", ""),
    "report": ("report_directory", "report_host"),
    "verify_backup": _METRICS,
}


def volatile_refusal(settings: Settings, path: str, instead: str = "Use storage on another host") -> Refused | None:
    """Return the refusal to store anything at a path of the controller; None if it outlives the run, or is empty."""
    is_job = is_execution_environment(settings.variables)
    if not path or not (is_job or _is_in_installation(path)):
        return None
    attempted = f"write to {path} on the controller"
    real = Path(os.path.realpath(parse_path(path)))
    declared = [Path(os.path.realpath(parse_path(entry))) for entry in settings.get(PERSISTENT_PATHS)]
    above = [directory for directory in declared if real.is_relative_to(directory)]
    if any(directory.is_dir() for directory in above):
        return None
    if not is_job:
        cause = "it is inside the installed collection, which an upgrade deletes"
        remedy = (
            "Move it elsewhere. In a setting, playbook_dir and role_path mean the collection's own directories, so use "
            "inventory_dir or an absolute path"
        )
        return Refused(attempted, cause, remedy)
    if above:
        cause = f"{above[0]} is declared persistent, but this job has no such directory"
        return Refused(attempted, cause, "Mount it into the execution environment")
    remedy = f"{instead}, or mount a directory into the job and list it in {PERSISTENT_PATHS}"
    return Refused(attempted, "this job runs in an execution environment, whose disk is deleted when it ends", remedy)


def _is_in_installation(path: str) -> bool:
    """Whether a path is inside this collection, and ansible-galaxy has installed that."""
    root = ROLES.parent.resolve()
    return (root / "MANIFEST.json").exists() and Path(os.path.realpath(parse_path(path))).is_relative_to(root)


def require_persistent(settings: Settings, path: str) -> None:
    """Raise Refused if a path of the controller will not outlive the run."""
    if refusal := volatile_refusal(settings, path):
        raise refusal


def escrow_refusal(settings: Settings, path: str = "") -> Refused | None:
    """Return any refusal to write a key to an escrow file, by default swarm_escrow_file. Reading one is always allowed."""
    return volatile_refusal(settings, path or settings.get("swarm_escrow_file"), "Use swarm_escrow_program instead")


def warn_of_volatile_output(settings: Settings, operation: str) -> None:
    """Warn if the operation's report or metrics will be deleted with the job. A later task may still collect them."""
    if operation not in _OUTPUTS or not is_execution_environment(settings.variables):
        return
    path, host = _OUTPUTS[operation]
    if host and settings.get(host) != "localhost":
        return
    instead = f"Set {host} to another host" if host else "Collect the file in the same job"
    if refusal := volatile_refusal(settings, settings.get(path), instead):
        settings.warn(f"What is written to {path} will be lost: {refusal.cause}. {refusal.remedy}.")
