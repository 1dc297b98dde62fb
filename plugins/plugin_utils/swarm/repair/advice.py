# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the command to advise for a damaged host, by asking the planner of the repair."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.results.backup_info import RaftMemberInfo
from ....module_utils.results.manifest import Manifest
from ....module_utils.results.repair import LogEnd, RepairResult
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.host_info import HostInfo, HostInfos
from .choice import BeyondRepair, Diagnoses, RepairChoice, choose, swarm_of
from .rescue import second_hosts, without_second_host

REPAIR = say.playbook("repair")
RECOVER_QUORUM = say.playbook("recover_quorum")
#: For a host without swarm state. An engine that starts before its disk is mounted looks like a new one.
CHECK_MOUNT = "First check that the disk of Docker's data root is mounted"
EXTEND_ROOT_CA = say.text(
    t"Docker cannot rotate an expired root CA. Restart no engine by hand. A repair extends the root CA, and restarts "
    t"all engines and their containers. To see its plan, run: {REPAIR}"
)


@dataclasses.dataclass(frozen=True)
class Archive:
    host: str  #: the host that stores the archive
    path: str
    manifest: Manifest

    def command(self, restore_host: str) -> str:
        return restore_command(restore_host, self.path, self.host)


def newest_of(archives: t.Iterable[Archive], cluster_id: str = "") -> Archive | None:
    """Return the newest archive of a swarm. Without a cluster ID, that of any swarm."""
    own = [archive for archive in archives if cluster_id in ("", archive.manifest.cluster.id)]
    return max(own, key=lambda archive: archive.manifest.created, default=None)


def remedy_for(host: str, infos: HostInfos, diagnoses: Diagnoses, archives: t.Iterable[Archive]) -> str:
    """Return the remedy for a diagnosed host; empty if it has no damage.

    Args:
        host: The host.
        infos: All hosts of the play.
        diagnoses: The results of swarm_repair in check mode. Hosts without one count as undamaged.
        archives: Those that a restore could use.
    """
    found = diagnoses[host]
    if not found.damage:
        return ""
    if found.obstacle == "host":
        return say.text(t"{found.refusal}. Then run: {REPAIR}")
    known = {name: diagnoses.get(name) or _undamaged(info) for name, info in infos.items() if not info.is_silent}
    cluster_id = swarm_of(host, infos, known)
    own = {name: other for name, other in known.items() if other.role and swarm_of(name, infos, known) == cluster_id}
    try:
        return _command(choose(cluster_id, infos, own), infos, own)
    except BeyondRepair as error:
        archive = newest_of(archives, cluster_id)
        if archive:
            restore = say.text(t"Restore the backup of {archive.manifest.created}: {archive.command(host)}")
        else:
            restore = say.text(
                t"No archive was found. If you have a copy elsewhere, run: {restore_command(host, 'FILE')}"
            )
        return say.text(t"It cannot be repaired ({error.cause}). {restore}")
    except Refused as error:
        if found.obstacle == "unlock_key":
            return say.text(t"{error.remedy}, and run: {REPAIR}")
        return say.text(t"{error.cause}. {error.remedy}")


def restore_command(host: str, archive: str, archive_on: str = "") -> str:
    place = say.command(t" {say.options({'swarm_archive_on': archive_on})}") if archive_on else say.words([])
    return say.command(
        t"{say.playbook('restore', {'restore_host': host, 'swarm_archive': archive})}{place} "
        t"{say.options({'restore_replace_state': 'true'})}"
    )


def move_command(host: str) -> str:
    return say.playbook("move_manager", {"move_manager_hosts": host})


def _command(choice: RepairChoice, infos: HostInfos, diagnoses: Diagnoses) -> str:
    if choice.rescue and not second_hosts(choice.rescue, infos, list(infos), Workloads()):
        return without_second_host(choice.rescue, diagnoses[choice.rescue], "run: " + REPAIR).remedy
    if choice.stays_leaderless:
        # A recovery itself restarts an engine that has dropped its intact state, as after a failed --force-new-cluster.
        kinds = {damage.kind for host in choice.members for damage in diagnoses[host].damage}
        if kinds == {"engine"} and all(infos[host].state == "inactive" for host in choice.members):
            return say.text(
                t"Too few managers answer for a quorum. Start the hosts of those that still exist, and run: {RECOVER_QUORUM}"
            )
    loss = diagnoses[choice.alone].loss if choice.alone else None
    if choice.force and (silent := _silent_managers(infos, diagnoses[choice.alone])):
        return say.text(
            t"Bring {', '.join(silent)} back, and run: {REPAIR}. "
            t"For managers that are gone for good, add {say.options({'repair_lost_managers': ','.join(silent)})}"
        )
    if loss is not None and (loss.entries or loss.may_be_more):
        return "A repair may lose changes. To list them, run: " + REPAIR
    if choice.alone and diagnoses[choice.alone].has_expired_root_ca:
        return "A repair extends the root CA, and restarts all engines and containers. To see its plan, run: " + REPAIR
    return "To see the plan of a repair, run: " + REPAIR


def _silent_managers(infos: HostInfos, found: RepairResult) -> list[str]:
    """Return the hosts that do not answer, and have the address of a manager in this diagnosis."""
    addresses = {manager.address for manager in found.managers}
    return [host for host, info in infos.items() if info.is_silent and not info.aliases.isdisjoint(addresses)]


def _undamaged(info: HostInfo) -> RepairResult:
    """Return the diagnosis that a host without any problem would get."""
    stored = info.state_directory
    return RepairResult(
        changed=False,
        method="none",
        role=stored.role or "",
        cluster_id=info.cluster_id,
        node_id=info.node_id,
        damage=[],
        start_hazard="",
        refusal="",
        obstacle="",
        clock=0,
        managers=[RaftMemberInfo(node_id, address) for node_id, address in info.known_managers.items()],
        log_end=LogEnd(stored.raft.term, stored.raft.last_index) if stored.raft else LogEnd(0, 0),
    )
