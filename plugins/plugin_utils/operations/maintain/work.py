# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the work that the options request, and decide whether a host still needs it."""

import hashlib
from pathlib import Path

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.moment import moment
from ....module_utils.workloads.node_rules import LastMaintenance
from ...framework.planning.host_info import HostInfo
from .model import Reboot
from .options import MaintainOptions
from .upgrades import NEWEST

#: Seconds after which the same work is due again. Until then, a run continues where the last one stopped.
_DUE_AGAIN = 6 * 86400


def describe_work(options: MaintainOptions) -> str:
    """Summarize the requested upgrade, tasks and reboot in one string. Node labels store that string, and later runs compare it."""
    parts = []
    if options.packages == "all":
        parts.append("all packages")
    elif options.engine_version:
        parts.append(f"engine {options.engine_version}")
    if options.tasks:
        parts.append(_describe_file(Path(options.tasks)))
    if options.reboot == "always":
        parts.append("reboot")
    return ", ".join(parts)


def _describe_file(path: Path) -> str:
    """Identify a task file by its name and content. Its directory may change with each checkout."""
    try:
        return f"{path.name} {hashlib.sha256(path.read_bytes()).hexdigest()[:12]}"
    except OSError:  # the role reports a file that it cannot load
        return path.name


def require_work(of_hosts: list[MaintainOptions]) -> None:
    """Refuse options that request nothing on any host, or contradict each other on one."""
    if not any(map(describe_work, of_hosts)):
        remedy = (
            t"To upgrade the engine, add {say.options({'maintain_engine_version': 'newest'})}. "
            t"To upgrade all packages, add {say.options({'maintain_packages': 'all'})}. To reboot, "
            t"add {say.options({'maintain_reboot': 'always'})}. For your own tasks, add {say.options({'maintain_tasks': 'FILE'})}"
        )
        raise Refused("maintain nodes", "no work was requested", remedy)
    for options in of_hosts:
        if options.packages == "all" and options.engine_version not in ("", NEWEST):
            cause = f"maintain_packages=all installs the newest engine, but maintain_engine_version is {options.engine_version}"
            raise Refused("maintain nodes", cause, "Unset maintain_packages or maintain_engine_version")


def has_tasks_or_reboot(options: MaintainOptions) -> bool:
    return bool(options.tasks) or options.reboot == "always"


def needs_tasks_or_reboot(node: Node, options: MaintainOptions, now: float) -> bool:
    """Whether a node still needs the custom tasks or a forced reboot.

    Custom tasks and forced reboots leave no trace on the host, so the node's label decides whether they are due.
    """
    if not has_tasks_or_reboot(options):
        return False
    last = LastMaintenance.of(node.labels)
    return last is None or last.work != describe_work(options) or now - moment(last.ended) >= _DUE_AGAIN


def plan_reboot(packages: HostInfo | None, options: MaintainOptions) -> Reboot:
    """Decide on the reboot of a host. `packages` is None if the run upgrades nothing."""
    if options.reboot == "always":
        return "yes"
    if options.reboot == "never" or packages is None:
        return "no"
    if packages.facts.reboot_required:
        return "yes"
    return "ask" if options.packages == "all" or options.tasks else "no"
