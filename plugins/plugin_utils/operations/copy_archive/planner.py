# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the copies of an existing archive to the destinations in swarm_copies, for example after one was down."""

import dataclasses
import posixpath

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.listing import counted
from ....module_utils.results.backup_info import BackupInfo
from ...framework.output.plan_display import printable
from ...framework.planning.lines import detail
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...stores.archives.copies import CopyDestination
from ...stores.archives.copy_outcomes import copy_results, other_series_of_copies, password_warnings, retention_notes
from ...stores.archives.protection import protected_copy_plan
from ...stores.archives.results import CopyResult

PLANNER = Planner(settings=["copy"], subject=EACH_SWARM)
_ATTEMPTED = "copy an archive"


@dataclasses.dataclass(kw_only=True)
class CopyPlan(Plan):
    steps: dict[str, str] = dataclasses.field(default_factory=dict)  #: the archive of each host
    copies: dict[str, list[CopyDestination]] = dataclasses.field(default_factory=dict)  #: its destinations


@dataclasses.dataclass(kw_only=True)
class CopyReport(Plan):
    steps: dict[str, list[CopyResult]] = dataclasses.field(default_factory=dict)  #: each host's `copy_archive_result`
    problems: list[str]  #: not in `failures`, because the role sets its result before it fails


@PLANNER.phase(required=["__copy_archive_info"])
def plan(play: Play) -> CopyPlan:
    """Select the archive that each host copies, and its destinations."""
    result = CopyPlan()
    for host in play.hosts:
        result.copies[host] = protected_copy_plan(play.adopt_settings([host], must_agree=False), host)
        if not result.copies[host]:
            remedy = t"Set swarm_copies for {host} in the inventory, or add {say.options({'swarm_copies': 'DIRECTORY'})} for one on the controller"
            raise Refused(_ATTEMPTED, "no destination is configured", remedy)
    result.steps = _archives(play)
    for host, archive in result.steps.items():
        targets = " and ".join(copy.target for copy in result.copies[host])
        result.lines.append(detail(f"Will copy {archive} from {host} to {targets}"))
    return result


@PLANNER.phase(required=["__copy_archive_info", "__swarm_copies_taken", "__swarm_copies_made"])
def report(play: Play) -> CopyReport:
    """Report the outcome of each copy."""
    archives = _archives(play)
    result = _report(play, archives)
    for host, copies in result.steps.items():
        made = sum(not copy.problem for copy in copies)
        verb = "would be" if play.check else "was"
        result.verdict.append(
            f"The archive of {host} {verb} copied to {made} of {counted(len(copies), 'destination')}."
        )
        result.verdict.append("  Archive: " + say.literal(posixpath.basename(archives[host])))
        result.verdict += [f"  {'FAILED' if copy.problem else 'ok':<6}  {copy.target}" for copy in copies]
    result.lines += map(say.failed, result.problems)
    return result


def _archives(play: Play) -> dict[str, str]:
    """Return the path of each host's archive. Raises Refused if one is missing or damaged."""
    paths = {}
    for host, outcome in play.outcomes("info", BackupInfo).items():
        if outcome.value is None:
            raise Refused(_ATTEMPTED, t"{host}: {outcome.cause}")
        if not outcome.value.archives:
            directory = play.for_host(host).shared.swarm_backup_directory
            remedy = t"If another manager has it, add {say.options({'copy_archive_host': 'HOST'})}. To make one: {say.playbook('backup')}"
            raise Refused(_ATTEMPTED, f"no archive was found in {directory} on {host}", remedy)
        archive = outcome.value.archives[0]
        if not archive.good:
            remedy = t"To copy another archive, add {say.options({'copy_archive_archive': 'PATH'})}"
            raise Refused(_ATTEMPTED, archive.problem or "", remedy)
        paths[host] = archive.path
    return paths


def _report(play: Play, archives: dict[str, str]) -> CopyReport:
    results = {host: copy_results(play.for_host(host), host, archive) for host, archive in archives.items()}
    copies = [copy for of_host in results.values() for copy in of_host]
    verb = "would be copied" if play.check else "copied"
    notes = retention_notes(
        item for host in archives for item in other_series_of_copies(play.for_host(host), host).items()
    )
    return CopyReport(
        lines=[detail(f"{verb} to {copy.target}") for copy in copies if not copy.problem] + notes,
        steps=results,
        closing_warnings=[line for host in archives for line in password_warnings(play.for_host(host), host)],
        problems=[printable(copy.problem) for copy in copies if copy.problem],
    )
