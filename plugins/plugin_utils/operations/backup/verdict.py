# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Word the verdict with which a backup of the swarm state ends."""

import posixpath
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import local_data
from ....module_utils.listing import counted
from ....module_utils.results.backup import BackupResult
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import workloads_of
from ...stores.archives.copies import copy_plan
from ...stores.archives.copy_outcomes import reencrypted_copies, removed_copies
from ...stores.archives.manager_choice import ManagerChoice
from ...stores.archives.restore_needs import archive_copy_lines, unlock_key_lines
from ...stores.archives.results import CopyResult


def backup_verdict(
    play: Play, choice: ManagerChoice, backup: BackupResult, copies: t.Sequence[CopyResult], services: str
) -> list[str]:
    """Say how one swarm was backed up, where its archive is, and what a restore needs besides.

    Args:
        play: With the settings of the archived manager.
        services: A sentence from the check of the applications; empty after a hot backup.
    """
    host = str(choice.swarm.host)
    headline = say.capitalized(say.swarm(choice.swarm.cluster_id))
    headline += f" was backed up on {host} ({choice.method}, {(backup.size or 0) / 1e6:.2f} MB)"
    if failed := [copy.target for copy in copies if copy.problem]:
        headline += f", but the archive was NOT copied to {' and '.join(failed)}"
    directory, name = posixpath.split(backup.archive)
    removed = removed_copies(play, host)
    details = [
        _effects(choice, backup, services),
        "Archive: " + say.literal(name),
        f"Stored in {directory} on {host}{_removals(backup.removed)}",
        *(f"Copied to {copy.target}{_removals(removed.get(copy.target))}" for copy in copies if not copy.problem),
        *(
            f"Moved {counted(len(names), 'earlier archive')} in {target} to the current password"
            for target, names in reencrypted_copies(play, host).items()
        ),
        *_unstored_volumes(play, choice),
        *unlock_key_lines(play, backup.manifest),
        *archive_copy_lines(play, copy_plan(play)),
    ]
    if play.is_step:  # only this line is printed, and the archive is the way back
        headline += ". Archive: " + say.literal(name)
    return [say.text(t"{headline}."), *(say.text(t"  {line}") for line in details)]


def _effects(choice: ManagerChoice, backup: BackupResult, services: str) -> str:
    """Say how long the backup stopped Docker and the services, or that it stopped nothing."""
    if choice.method == "hot":
        return "Docker was not stopped" + (say.text(t", because {choice.reason}.") if choice.reason else ".")
    outages = "".join(f", and {outage.name} for {outage.seconds} s" for outage in backup.interrupted or ())
    ports = f" That closed {', '.join(choice.ports)} on this host." if choice.ports else ""
    return say.text(t"Docker was stopped there for {backup.downtime or 0:.1f} s{outages}.{ports} {services}").rstrip()


def _unstored_volumes(play: Play, choice: ManagerChoice) -> t.Iterator[str]:
    """Yield a line that counts the services whose volumes the archive lacks, if there are any."""
    workloads = workloads_of(play, choice.swarm.view, choice.swarm.infos.values())
    specs = (service["Spec"] for service in workloads.services)
    if count := sum(bool(local_data(spec, workloads.policy)) for spec in specs):
        yield f"NOT stored: the volumes of {counted(count, 'service')}. The playbook backup_data stores them too."


def _removals(removed: t.Sequence[str] | None) -> str:
    return f" ({counted(len(removed), 'older archive')} removed)" if removed else ""
