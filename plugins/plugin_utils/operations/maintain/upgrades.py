# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which packages a host must install to get the requested engine version."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node, is_version, version_tuple
from ....module_utils.errors import Refused
from ....module_utils.host.software.packages import download_command
from ....module_utils.listing import counted
from ....module_utils.results.info import EngineRelease, PackageInfo
from ...framework.planning.host_info import HostInfo
from .options import MaintainOptions

#: Requests the engine version that the package manager would choose.
NEWEST = "newest"
_UPGRADE = "upgrade the engine of this host"


@dataclasses.dataclass(frozen=True)
class Upgrade:
    """The package changes on one host."""

    engine: str = ""  #: the new engine version; empty if unchanged
    packages: t.Sequence[str] = ()  #: the packages to install, in the package manager's syntax
    fetch: t.Sequence[str] = ()  #: the command that downloads them in advance
    engine_packages: t.Sequence[str] = ()  #: the packages of the new engine
    changes: str = ""  #: the same in words
    needs_reboot: bool = False
    problem: str = ""  #: why the upgrade is impossible

    @property
    def summary(self) -> str:
        """The changes and the reboot, for the plan. Empty if there is nothing to do."""
        return ", ".join(filter(None, [self.changes, "reboot" if self.needs_reboot else ""]))


def upgrade_of(node: Node, info: HostInfo | None, options: MaintainOptions) -> Upgrade:
    """Plan the upgrade of a host. `info` is None if its packages were not queried."""
    try:
        return _plan_upgrade(node, info, options) if info is not None else Upgrade()
    except Refused as error:
        return Upgrade(problem=say.text(t"{error.cause}. {error.remedy}"))


def _plan_upgrade(node: Node, info: HostInfo, options: MaintainOptions) -> Upgrade:
    """Plan the package changes. Raises Refused if the requested version cannot be installed."""
    packages = info.facts.packages
    if packages is None:
        cause = t"its packages could not be read ({info.cause or 'see the warning'})"
        raise Refused(_UPGRADE, cause, "Fix the cause and run again")
    installed = packages.installed or EngineRelease(node.engine_version, [])
    if options.packages == "all":
        target = packages.available[0] if set(packages.names).intersection(packages.upgrades) else installed
        changes = ["*"] if packages.upgrades else []
    else:
        target = _choose_release(packages, options.engine_version)
        changes = target.packages if target != installed else []
    is_current = target == installed and is_version(node.engine_version, target.version)
    engine = "" if is_current else target.version
    summary = [f"Docker Engine {node.engine_version} -> {engine}"] if engine else []
    if changes == ["*"]:
        summary.append(counted(len(packages.upgrades), "package"))
        if packages.held:
            summary.append(f"on hold: {', '.join(packages.held)}")
    needs_reboot = bool(info.facts.reboot_required) and options.reboot != "never"
    fetch = download_command(packages.manager, changes) if changes else ()
    return Upgrade(engine, changes, fetch, target.packages if engine else (), ", ".join(summary), needs_reboot)


def _choose_release(packages: PackageInfo, wanted: str) -> EngineRelease:
    """Return the installed release if it matches the requested version, or else the first available one that does."""
    installed = packages.installed
    available = packages.available
    if installed is None:
        raise Refused(
            _UPGRADE,
            "its engine belongs to no package",
            "Unset maintain_engine_version for this host, and upgrade it with maintain_tasks",
        )
    if wanted != NEWEST and is_version(installed.version, wanted):
        return installed
    found = next((release for release in available if wanted == NEWEST or is_version(release.version, wanted)), None)
    if found is None:
        known = ", ".join(dict.fromkeys(release.version for release in available))
        raise Refused(_UPGRADE, f"its package manager has no engine {wanted}, only {known}", "Check its repositories")
    if version_tuple(found.version) < version_tuple(installed.version):
        raise Refused(
            _UPGRADE, f"its engine {installed.version} is newer than {found.version}", "Choose a newer version"
        )
    held = sorted(set(packages.names).intersection(packages.held))
    if held and found != installed:
        remedy = "Release the hold with apt-mark or dnf versionlock"
        raise Refused(_UPGRADE, f"{', '.join(held)} is on hold there", remedy)
    return found
