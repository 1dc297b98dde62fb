# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the move of a former manager's archives to a current manager. Pure.

An archive is deleted only after a manager has read back its own copy with the same SHA-256.
"""

import dataclasses
import posixpath

from ....module_utils import say
from ....module_utils.archive.manifest import cluster_of_name
from ....module_utils.file_names import point_directory
from ....module_utils.listing import abridged, counted
from ....module_utils.results.info import HeldArchive, HeldState
from ...framework.planning.lines import to_do
from ...framework.planning.plan import Plan, Play
from ...framework.settings.listed_workers import is_listed_worker

#: Two hosts that mount one file see the same time of its last change, though some protocols round it to seconds.
_SAME_FILE_SECONDS = 1


@dataclasses.dataclass(frozen=True)
class ArchiveMove:
    path: str
    keeper: str  #: the manager that gets it
    directory: str  #: on that manager
    existing: str = ""  #: its file of that name, which is compared and never overwritten


@dataclasses.dataclass
class ArchiveHandover:
    """What happens to the copies of the swarm's state on one host."""

    host: str = ""
    moves: list[ArchiveMove] = dataclasses.field(default_factory=list)
    left: list[str] = dataclasses.field(default_factory=list)  #: what the operator must do about the others

    @property
    def intent(self) -> str:
        if not self.moves:
            return ""
        return f"{counted(len(self.moves), 'archive')} will move from {self.host} to {_keepers(self.moves)}."


def plan_handover(play: Play, host: str, cluster_id: str) -> ArchiveHandover:
    """Plan to move each archive of a host to a manager of the archive's swarm, or else of the host's swarm `cluster_id`."""
    held = _held(play, host)
    handover = ArchiveHandover(host)
    shared = []
    homeless = []
    for archive in held.archives:
        keeper = _keeper(play, host, cluster_of_name(archive.path)) or _keeper(play, host, cluster_id)
        namesakes = [other for other in _held(play, keeper).archives if _name(other) == _name(archive)]
        if not keeper:
            homeless.append(archive.path)
        elif any(abs(other.changed_at - archive.changed_at) < _SAME_FILE_SECONDS for other in namesakes):
            shared.append(archive.path)
        elif namesakes:
            existing = namesakes[0].path
            handover.moves.append(ArchiveMove(archive.path, keeper, posixpath.dirname(existing), existing))
        else:
            directory = play.for_host(keeper).shared.swarm_backup_directory
            place = point_directory(directory) if archive.is_of_point else directory
            handover.moves.append(ArchiveMove(archive.path, keeper, place))
    if shared:
        handover.left.append(
            f"unmount the storage of these archives on {host}, since a manager seems to have the same files: {abridged(shared)}"
        )
    if homeless:
        handover.left.append(
            f"move these archives off {host}, since no host of the managers' group answers for their swarm: {abridged(homeless)}"
        )
    if held.set_aside:
        handover.left.append(
            f"delete this swarm state on {host} if you no longer need it, since it has secrets: {abridged(held.set_aside)}"
        )
    return handover


def report_handover(play: Play, handover: ArchiveHandover) -> Plan:
    """Report the archives that have moved, and fail for each that is still on the host."""
    report = Plan(closing_warnings=[to_do(text) for text in handover.left])
    if play.check or not handover.moves:
        return report
    steps = [play.outcome(name, object, handover.host) for name in ("taken", "given", "deleted")]
    moved = []
    for number, move in enumerate(handover.moves):
        results = [step.items[number] if number < len(step.items) else step for step in steps]
        if all(result.succeeded for result in results):
            moved.append(move)
        else:
            cause = next(filter(None, (result.cause for result in results)), "the copy was not verified")
            report.failures.append(
                say.text(t"{move.path} is still on {handover.host}: {cause}. Fix the cause, and run again.")
            )
    if moved:
        report.verdict.append(f"{counted(len(moved), 'archive')} moved from {handover.host} to {_keepers(moved)}.")
    return report


def _held(play: Play, host: str) -> HeldState:
    return (play.infos[host].facts.held_state if host in play.infos else None) or HeldState()


def _keeper(play: Play, host: str, cluster_id: str) -> str:
    """Return the manager that takes a host's archives: the swarm's first other one whose own archives are known; empty if none."""
    for other, info in play.infos.items():
        if other != host and info.state == "manager" and info.cluster_id == cluster_id and info.facts.held_state:
            site = play.for_host(other).shared
            if not is_listed_worker(play.groups, site.swarm_managers_group, site.swarm_workers_group, other):
                return other
    return ""


def _name(archive: HeldArchive) -> str:
    return posixpath.basename(archive.path)


def _keepers(moves: list[ArchiveMove]) -> str:
    return " and ".join(sorted({move.keeper for move in moves}))
