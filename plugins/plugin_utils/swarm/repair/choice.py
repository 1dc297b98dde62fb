# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the least lossy way to repair each damaged node of a swarm. Pure."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.quorum import majority
from ....module_utils.errors import Refused
from ....module_utils.message import without_remedy
from ....module_utils.results.repair import RepairResult
from ...framework.planning.host_info import HostInfos
from ...framework.planning.swarms import api_host

Diagnoses = t.Mapping[str, RepairResult]

ATTEMPTED = "repair the swarm"
UNCHANGED = "Nothing was changed"


class BeyondRepair(Refused):
    """No manager has a usable raft store. The caller knows the archives, and so adds the remedy."""


@dataclasses.dataclass
class RepairChoice:
    """The kind of repair that each host of one swarm gets."""

    cluster_id: str
    through: str = ""  #: a manager that has a quorum now
    workers: list[str] = dataclasses.field(default_factory=list)  #: their files are replaced
    members: list[str] = dataclasses.field(default_factory=list)  #: likewise; managers whose raft store stays as it is
    alone: str = ""  #: the manager whose repaired copy leads the swarm alone
    force: bool = False  #: whether it has peers, which are dropped from the quorum
    rejoin: list[str] = dataclasses.field(default_factory=list)  #: managers that get their state from the others
    rescue: str = ""  #: the only manager, which runs on a damaged disk
    returning: list[str] = dataclasses.field(default_factory=list)  #: hosts that join again with fresh state
    stays_leaderless: bool = False  #: whether too few managers answer for a quorum

    @property
    def repaired(self) -> list[str]:
        return sorted({*self.workers, *self.members, *self.rejoin, self.alone, self.rescue} - {""})


def swarm_of(host: str, infos: HostInfos, diagnoses: Diagnoses) -> str:
    """Return a host's cluster ID. Without a certificate, it is that of the hosts with the same root CA, or else the only one."""

    def own(name: str) -> str:
        return (diagnoses[name].cluster_id if name in diagnoses else "") or infos[name].cluster_id

    if own(host) or host not in diagnoses or not diagnoses[host].role:
        return own(host)
    root_ca = infos[host].state_directory.root_ca_sha256
    same_ca = {own(name) for name, info in infos.items() if root_ca and info.state_directory.root_ca_sha256 == root_ca}
    candidates = same_ca - {""} or set(map(own, infos)) - {""}
    return candidates.pop() if len(candidates) == 1 else ""


def choose(cluster_id: str, infos: HostInfos, diagnoses: Diagnoses) -> RepairChoice:
    """Choose the repair of one swarm, given the diagnoses of its hosts. Raises Refused."""
    # A quorum with an expired root CA lasts only as long as its connections, and no node can join it.
    expired = [host for host, found in diagnoses.items() if found.has_expired_root_ca]
    joinable = {host: info for host, info in infos.items() if host not in expired}
    choice = RepairChoice(cluster_id, api_host(joinable, cluster_id) or "")
    _require_no_host_obstacle(diagnoses)
    managers = {host: found for host, found in diagnoses.items() if found.role == "manager"}
    if choice.through:
        _choose_with_quorum(choice, infos, managers)
    else:
        _choose_without_quorum(choice, infos, managers)
    for host, found in diagnoses.items():
        if found.role == "worker" and found.damage:
            _choose_for_worker(choice, infos, host, found)
    return choice


def _require_no_host_obstacle(diagnoses: Diagnoses) -> None:
    reasons = [say.text(t"{host}: {found.refusal}") for host, found in diagnoses.items() if found.obstacle == "host"]
    if reasons:
        raise Refused(ATTEMPTED, say.join(". ", reasons), UNCHANGED)


def _require_key(host: str, found: RepairResult) -> None:
    if found.obstacle == "unlock_key":
        cause = t"{host}: {without_remedy(found.refusal)}"
        raise Refused(ATTEMPTED, cause, "Give its unlock key in swarm_unlock_keys, or the escrow in swarm_escrow_file")


def _choose_with_quorum(choice: RepairChoice, infos: HostInfos, managers: Diagnoses) -> None:
    """Choose the repairs in a swarm with a quorum.

    A live raft log is never edited: a manager with a damaged log gets a new copy from the others.
    """
    voters = {manager.id for manager in infos[choice.through].facts.managers or ()}
    for host, found in managers.items():
        if not found.damage:
            continue
        is_whole = not found.has_damaged_store and found.obstacle != "state"
        if host == choice.through and len(voters) == 1 and not is_whole:
            if not found.has_damaged_store:
                raise Refused(ATTEMPTED, t"{host}: {found.refusal}", UNCHANGED)
            choice.rescue = host
            continue
        if is_whole:
            _require_key(host, found)
        is_member = (found.node_id or infos[host].node_id) in voters and found.method != "alone"
        (choice.members if is_whole and is_member else choice.rejoin).append(host)


def _choose_without_quorum(choice: RepairChoice, infos: HostInfos, managers: Diagnoses) -> None:
    for host, found in managers.items():
        _require_key(host, found)
    usable = {host: found for host, found in managers.items() if found.log_end and not found.refusal}
    refusals = {host: say.text(t"{host}: {found.refusal}") for host, found in managers.items()}
    expired = [refusals[host] for host, found in managers.items() if found.has_expired_root_ca]
    if not usable and expired:
        remedy = "Its archives have the same root CA. Restart no engine, and deploy the stacks to a new swarm"
        raise Refused(ATTEMPTED, say.join(". ", expired), remedy)
    if not usable and managers:
        raise BeyondRepair(ATTEMPTED, say.join(". ", refusals.values()))
    if not usable:
        raise BeyondRepair(ATTEMPTED, "no manager that answers has any swarm state")
    best = max(sorted(usable), key=lambda host: progress(usable[host]))
    voters = {manager.id for manager in usable[best].managers} or {usable[best].node_id}
    intact = [host for host, found in usable.items() if not found.has_damaged_store and found.node_id in voters]
    broken = [host for host, found in managers.items() if found.damage and host not in intact]
    # A manager that still runs on a damaged disk votes from memory, and may have more than any disk.
    running = [host for host in broken if infos[host].state == "quorum_lost" and managers[host].node_id in voters]
    others = [host for host in managers if host != best]
    if usable[best].method == "alone" and not others:
        choice.alone = best
    elif intact and len(intact) + len(running) >= majority(len(voters)) and usable[best].method != "alone":
        choice.members = [host for host in intact if managers[host].damage]
        choice.rejoin = broken
    elif broken or usable[best].method == "alone":
        choice.alone = best
        choice.force = True
        choice.returning = others
    else:
        choice.members = [host for host in intact if managers[host].damage]
        choice.stays_leaderless = True


def progress(found: RepairResult) -> tuple[int, int, bool]:
    """Return a sort key that orders logs as Raft does. Of two equal logs, the undamaged log wins."""
    end = found.log_end
    return (end.term, end.index, not found.has_damaged_store) if end else (0, 0, False)


def _choose_for_worker(choice: RepairChoice, infos: HostInfos, host: str, found: RepairResult) -> None:
    nodes = {node.id: node for node in infos[choice.through].nodes} if choice.through else None
    is_removed = nodes is not None and found.node_id != "" and found.node_id not in nodes
    if not found.refusal and not is_removed:
        choice.workers.append(host)
    elif nodes and found.node_id in nodes and nodes[found.node_id].state == "ready":
        hold = say.module(choice.through, "swarm_hold", f"node={found.node_id}")
        remedy = (
            t"Keep its tasks with their data: {hold}. Then run '{say.command('docker swarm leave')}' on {host}. "
            t"Wait until the swarm lists that node as down, and join it again: {say.playbook('bring_nodes_back')}"
        )
        raise Refused(ATTEMPTED, t"{host} still works, but {found.refusal}", remedy)
    else:
        choice.returning.append(host)
