# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the recovery of a lost quorum: by restarting managers, or else by forcing a new cluster on the most advanced survivor."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.quorum import majority
from ....module_utils.engine.services.host_storage import HostStorage
from ....module_utils.errors import Refused
from ....module_utils.results.info import CONFIGURATION, RaftInfo
from ....module_utils.results.recover import CompletedRecovery, RecoverResult
from ....module_utils.state.network_settings import NetworkSettings
from ...framework.planning import host_names
from ...framework.planning.host_info import HostInfos
from ...framework.planning.lines import condensed, detail
from ...framework.planning.own_groups import groups_remedy
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.swarms import LEADERLESS, Swarm, api_host, describe_states
from ...framework.planning.timeline import Phase, timeline
from ...swarm.applications import network
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import ApplicationsPlan, add_application_check
from ...swarm.nodes import joining
from ...swarm.nodes.manager_addresses import lacks_raft_address
from ...swarm.recovery import fencing, parking
from ...swarm.recovery.engine_starts import QUORUM_TIMEOUT, plan_engine_starts, running_managers
from ...swarm.recovery.gossip import MAY_RESTART
from ...swarm.recovery.host_plan import host_rows
from ...swarm.recovery.joins import describe_joins, expected_joins
from ...swarm.recovery.outage import moved_in_outage
from ...swarm.recovery.phases import ACCEPTS_WRITES, WakePlan, previewed_changes, rejoin_phases
from ...swarm.recovery.rejoin_report import REJOIN_OPTIONAL, REJOIN_REQUIRED, final_view, report_rejoins
from ...swarm.recovery.swarm_status import Baseline, recovery_verdict
from .options import RecoverQuorumOptions

PLANNER = Planner(subject=Subject.of_managers("__swarm_info"))
#: Seconds in which a running election usually ends.
_ELECTION = 10
_LOST = "recover_quorum_lost_managers"
_NOT_FORCED = "No new cluster was forced"


@dataclasses.dataclass(kw_only=True)
class SurvivorChoice(Plan):
    cluster_id: str
    survivor: str = ""  #: the host for a new cluster, also in check mode; empty if the swarm has a quorum
    network: NetworkSettings = dataclasses.field(default_factory=NetworkSettings)  #: what the inventory gives that host


@dataclasses.dataclass(kw_only=True)
class FirstChoice(SurvivorChoice):
    preview_on: str = ""  #: a manager with a quorum, if the plan must know what bringing the nodes back would change
    previews: bool = False  #: whether the survivor is checked before the plan
    #: By host, what the inspection has found. A host whose engine was started or unlocked since is asked again.
    storage: dict[str, HostStorage] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(kw_only=True)
class RecoveryPlan(SurvivorChoice):
    began: float  #: when the run started
    force_on: str = ""  #: the survivor, except in check mode
    through: str = ""  #: the manager that the other nodes join; empty if check mode leaves the quorum lost
    with_quorum: list[str] = dataclasses.field(default_factory=list)  #: hosts that see a quorum
    was_woken: bool = False  #: whether the starts and unlocks of this run have brought that quorum back
    fenced: list[str] = dataclasses.field(default_factory=list)  #: IDs of the managers that the survivor knows
    lost: list[str] = dataclasses.field(default_factory=list)  #: the names that were accepted as lost
    stop: list[str] = dataclasses.field(default_factory=list)  #: hosts whose engines are stopped first
    restart_after: int = 0  #: seconds after which those engines start by themselves
    finish: list[str] = dataclasses.field(default_factory=list)  #: hosts whose restart is completed at the end
    skip_start: list[str] = dataclasses.field(default_factory=list)  #: hosts that stay stopped or locked


@dataclasses.dataclass(frozen=True)
class RecoveryStats:
    """The statistic quorate_recover_quorum."""

    good: bool
    host: str
    recovered: bool
    cluster_id: str
    lost: list[str]
    parked: list[str]


@dataclasses.dataclass(kw_only=True)
class RecoveryReport(Plan):
    stats: RecoveryStats


@PLANNER.phase(required=["__swarm_info"])
def wake(play: Play) -> WakePlan:
    """Plan to start stopped managers, to unlock locked ones, and to wait as long as the quorum may return by itself."""
    options = play.options_for(RecoverQuorumOptions)
    infos = play.latest("swarm_managers_group")
    clusters = {info.cluster_id for info in infos.values()} - {""}
    cluster = clusters.pop() if len(clusters) == 1 else ""
    idle = [
        host for host, info in infos.items() if info.state in ("daemon_down", "inactive", "locked") and info.cluster_id
    ]
    skipped = [] if options.bring_back else idle
    starts = plan_engine_starts(infos, Swarm(cluster, infos, api_host(infos, cluster), ""), skip=skipped)
    if skipped:
        starts.skip_start = skipped
        starts.lines.append(f"Will not start or unlock {', '.join(skipped)}: recover_quorum_bring_back is false")
    _add_quorum_wait(starts, infos, options, check=play.check)
    if play.needs_confirmation and (starts.start or starts.unlock):
        starts.intent = _wake_intent(options)
    return starts


def _wake_intent(options: RecoverQuorumOptions) -> str:
    """Describe the planned engine starts for the confirmation.

    Whether a new cluster is needed shows only once the managers run.
    """
    intent = "The run will start or unlock these managers, and bring the other nodes back once there is a quorum."
    if not options.force:
        return intent
    return say.text(
        t"{intent} If the quorum does not return, it will force a new cluster. "
        t"To rule that out, and see its plan first, add {say.options({'recover_quorum_force': 'false'})}."
    )


def _add_quorum_wait(starts: WakePlan, infos: HostInfos, options: RecoverQuorumOptions, *, check: bool) -> None:
    running = running_managers(infos, starts.cluster_id, starts.start)
    is_lost, seconds = quorum_outlook(infos, options.lost_managers)
    seconds = min(seconds, options.settle_timeout) if is_lost else options.settle_timeout
    states = {infos[host].state for host in running}
    is_certainly_lost = is_lost and not seconds and states == {"quorum_lost"}
    is_healthy = not is_lost and states == {"manager"}
    if is_certainly_lost or is_healthy:
        return
    if check and (starts.start or starts.unlock):  # they do not start, so no quorum will come
        seconds = 0
    starts.ask = running
    starts.holds_tasks = bool(starts.start or starts.unlock) and not (is_lost or "manager" in states or check)
    starts.seconds = seconds
    if is_lost:  # for 30 s after the loss, the leader still claims to lead, and other engines hang
        starts.transient_states = ["manager", "pending", "unsettled"]
    starts.lines.append(f"Will wait up to {seconds} s for a quorum")


def quorum_outlook(infos: HostInfos, lost: t.Iterable[str]) -> tuple[bool, int]:
    """Decide whether, and for how long, it makes sense to wait for a quorum.

    A manager is gone if it is declared lost, or if the host with its address is now another node or in no swarm. Without a
    possible majority the quorum cannot return. However, the survivors may still list a manager that was removed long ago, so
    one election is awaited unless only a single voter remains.

    Returns: whether the quorum is certainly lost, and the seconds to wait.
    """
    survivors = _members(infos)
    managers = {node: address for info in survivors.values() for node, address in info.known_managers.items()}
    named = set(lost).union(*(infos[host].aliases for host in host_names.hosts_named(lost, infos)))

    def is_gone(node_id: str, address: str) -> bool:
        return not named.isdisjoint((node_id, address)) or any(
            info.node_id != node_id and (info.node_id or info.state == "inactive")
            for info in infos.values()
            if address in info.aliases and not info.is_silent
        )

    left = {node_id for node_id, address in managers.items() if not is_gone(node_id, address)}
    is_one_swarm = len({info.cluster_id for info in survivors.values()}) == 1
    if not is_one_swarm or not managers or len(left) >= majority(len(managers)):
        return False, QUORUM_TIMEOUT
    voters = left.union(info.node_id for info in survivors.values())
    return True, _ELECTION if len(voters) > 1 else 0


def _members(infos: HostInfos) -> HostInfos:
    """Return the hosts that are or were managers of a swarm, by name."""
    apart = ("worker", "inactive")
    return {host: info for host, info in sorted(infos.items()) if info.cluster_id and info.state not in apart}


@PLANNER.phase(
    required=["__swarm_info", "__swarm_later", "__swarm_wake"],
    ignored=["__recover_quorum_preview", "__swarm_returning"],
)
def choose(play: Play) -> FirstChoice:
    """Name the survivor that plan() will choose, so that its raft store can be read for the plan."""
    recovery = plan(play)
    choice = FirstChoice(cluster_id=recovery.cluster_id, survivor=recovery.survivor, network=recovery.network)
    if recovery.with_quorum and play.needs_confirmation:
        choice.preview_on = recovery.through
    # The recovery makes the same checks itself. They come earlier only if somebody decides, or an engine stops, before it.
    is_immediate = recovery.force_on and not (play.needs_confirmation or recovery.stop or recovery.failures)
    choice.previews = bool(recovery.survivor) and not is_immediate
    starts = play.required("wake", WakePlan)
    outdated = {*starts.start, *starts.unlock, *play.delegates}
    reported = parking.storage_of(play.everybody())
    choice.storage = {host: storage for host, storage in reported.items() if host not in outdated}
    return choice


@PLANNER.phase(
    required=["__swarm_info", "__swarm_later", "__swarm_wake", "__recover_quorum_preview"],
    optional=["__swarm_returning"],
)
def plan(play: Play) -> RecoveryPlan:
    """Plan the recovery: use an existing quorum, or else choose a survivor and fence the other managers (roles/restore/README.md)."""
    infos = play.latest("swarm_managers_group")
    starts = play.required("wake", WakePlan)
    members = _members(infos)
    recovery = RecoveryPlan(
        cluster_id=_only_cluster(play, infos), began=starts.decided_at, skip_start=starts.skip_start
    )
    if not play.check:
        recovery.finish = [host for host, info in members.items() if info.facts.stopped_containers]
    recovery.with_quorum = [host for host, info in members.items() if info.state == "manager"]
    if recovery.with_quorum:
        _require_no_partition(members, recovery.with_quorum)
        recovery.was_woken = starts.holds_tasks
        recovery.through = api_host(infos, recovery.cluster_id) or ""
        recovery.lines.append(say.swarm(recovery.cluster_id) + " has its quorum, so no new cluster will be forced")
        if play.needs_confirmation:
            _add_completion(recovery, play)
        return recovery
    lost = play.options_for(RecoverQuorumOptions).lost_managers
    is_lost, dummy = quorum_outlook(infos, lost)
    if play.check and (starts.start or starts.unlock) and not (is_lost and rank_survivors(infos)):
        recovery.lines.append(_wake_intent(play.options_for(RecoverQuorumOptions)))
        return recovery
    _add_survivor(recovery, infos)
    recovery.network = joining.inventory_network(play, recovery.survivor, play.address_of(recovery.survivor))
    fence = _add_fencing(recovery, play, infos)
    _require_minority(play, recovery, infos)
    if not play.check:
        recovery.through = recovery.force_on = recovery.survivor
        recovery.finish = sorted({*recovery.finish, *recovery.stop})
    options = play.options_for(RecoverQuorumOptions)
    joins = expected_joins(play, recovery.survivor, recovery.cluster_id) if options.join else {}
    hosts = [*recovery.lines, *describe_joins(joins), MAY_RESTART]
    recovery.lines = condensed(hosts, *host_rows(play, recovery.survivor, recovery.cluster_id, fence, joins))
    if preview := play.outcome("preview", RecoverResult).value:
        if preview.moved_from:
            recovery.lines.append(
                f"Will change the address of {recovery.survivor} from {preview.moved_from} to {preview.address}"
            )
        recovery.lines += parking.impact_lines(preview.impact or (), preview.staying or {})
    newer_logs = list(_newer_logs(infos))
    recovery.lines += map(say.warning, newer_logs)
    recovery.intent = say.join(" ", [_intent(recovery, joins=options.join), *newer_logs])
    if not options.force:
        failure = say.text(
            t"No new cluster was forced, because recover_quorum_force is false. {recovery.intent} "
            t"To do that, run again without recover_quorum_force."
        )
        recovery.failures.append(failure)
    return recovery


def _add_completion(recovery: RecoveryPlan, play: Play) -> None:
    """Add to the plan the steps that remain in a swarm that has its quorum, if there are any."""
    changes = previewed_changes(play)
    changes += [f"Will start the standalone containers of {host}" for host in recovery.finish]
    if changes:
        recovery.lines += changes
        recovery.intent = say.text(
            t"The run will bring the missing nodes and services of {say.swarm(recovery.cluster_id)} back."
        )


def _only_cluster(play: Play, infos: HostInfos) -> str:
    clusters = sorted({info.cluster_id for info in _members(infos).values()})
    if not clusters:
        raise _without_survivor("no host has usable swarm state", infos)
    if len(clusters) > 1:
        remedies = [
            say.text(t"To recover swarm {cluster_id}, {_groups_of(play, cluster_id)}") for cluster_id in clusters
        ]
        raise _refused(say.join(". ", [f"the hosts belong to the swarms {', '.join(clusters)}", *remedies]))
    return clusters[0]


def _groups_of(play: Play, cluster_id: str) -> str:
    """Say how to confine the run to one swarm."""
    clusters = {host: info.cluster_id for host, info in play.everybody().items() if info.cluster_id}
    own = [host for host in clusters if clusters[host] == cluster_id]
    return groups_remedy(play, own, clusters.keys() - own)


def _require_no_partition(members: HostInfos, with_quorum: t.Sequence[str]) -> None:
    """Refuse if the managers appear to be partitioned.

    A manager that was dropped from the quorum is no sign of a partition: it reconnects or joins again.
    """
    voters = {manager.id for host in with_quorum for manager in members[host].facts.managers or ()}
    isolated = [host for host, info in members.items() if info.state in LEADERLESS and info.node_id in voters]
    if isolated:
        seen = f"the swarm has its quorum, which {', '.join(with_quorum)} can see and {', '.join(isolated)} cannot"
        raise _refused(f"{seen}: repair the network between them, or wait until they reconnect")


def rank_survivors(infos: HostInfos) -> list[tuple[str, RaftInfo]]:
    """Return the managers without a quorum, the most advanced first.

    A forced new cluster drops all entries after the commit index, so that index counts most.
    """
    survivors = [
        (host, info.state_directory.raft)
        for host, info in _members(infos).items()
        if info.state == "quorum_lost" and info.state_directory.raft
    ]
    return sorted(
        survivors,
        key=lambda survivor: (survivor[1].commit_index, survivor[1].last_index, survivor[1].term),
        reverse=True,
    )


def _add_survivor(recovery: RecoveryPlan, infos: HostInfos) -> None:
    ranking = rank_survivors(infos)
    if not ranking:
        raise _without_survivor("no surviving manager can be used", infos)
    recovery.survivor = ranking[0][0]
    recovery.lines += [f"{host} has survived, with raft entries up to {raft.commit_index}" for host, raft in ranking]


def _newer_logs(infos: HostInfos) -> t.Iterator[str]:
    """Describe each manager that cannot be used now, and has committed more than the best survivor."""
    survivor, best = rank_survivors(infos)[0]
    for host, info in _members(infos).items():
        raft = info.state_directory.raft
        if raft and raft.commit_index > best.commit_index:
            yield say.text(
                t"{host} has a NEWER raft log than {survivor} (entry {raft.commit_index} against {best.commit_index}), but "
                t"cannot be used: {info.why.rstrip('.')}. Its later changes are lost unless you get it running first."
            )


def _add_fencing(recovery: RecoveryPlan, play: Play, infos: HostInfos) -> fencing.Fence:
    """Plan to stop the other survivors. Refuse if any further manager may be running."""
    survivor = infos[recovery.survivor]
    fence = fencing.fence_plan(
        infos,
        target=recovery.survivor,
        cluster_id=recovery.cluster_id,
        node_id=survivor.node_id,
        managers=[fencing.KnownNode(node_id, "", address) for node_id, address in survivor.known_managers.items()],
        lost=play.options_for(RecoverQuorumOptions).lost_managers,
        variable=_LOST,
        may_stop=True,
    )
    if fence.reasons:
        starts = play.required("wake", WakePlan)
        unchanged = _NOT_FORCED if starts.start or starts.unlock else "Nothing was changed"
        needed = {} if play.options_for(RecoverQuorumOptions).force else {"recover_quorum_force": "true"}
        cause = t"another manager may be alive. {unchanged}.\n{fence.refusal(play, _LOST, **needed)}"
        raise Refused("recover the quorum", cause)
    _require_startable(infos, fence.running)
    recovery.stop = fence.running
    recovery.lost = fence.lost
    recovery.fenced = list(survivor.known_managers)
    recovery.skip_start = [host for host in recovery.skip_start if host not in fence.running]
    recovery.lines += [f"{host}: no manager of this swarm runs there" for host in fence.stopped]
    recovery.restart_after = fencing.restart_after(play.shared.swarm_dead_man_timeout)
    return fence


def _require_minority(play: Play, recovery: RecoveryPlan, infos: HostInfos) -> None:
    """Refuse if the other survivors could elect a leader of their own once they are started again."""
    voters = []
    for host in recovery.stop:
        info = infos[host]
        has_moved = info.facts.addresses and lacks_raft_address(info, play.address_of(host))
        if info.state in LEADERLESS and info.node_id in recovery.fenced and not has_moved:
            voters.append(host)
    if len(voters) >= majority(len(recovery.fenced)):
        raise _refused(
            t"enough managers for a quorum are running ({', '.join(sorted([recovery.survivor, *voters]))}), so a forced "
            t"cluster could become a second swarm. Repair the network between them (TCP port 2377). To find the blocked "
            t"links: {CHECK_HEALTH.command}. If that is impossible, power off {', '.join(voters)}, and add "
            t"{say.options({_LOST: ','.join([*recovery.lost, *voters])})}"
        )


def _require_startable(infos: HostInfos, hosts: t.Iterable[str]) -> None:
    """Refuse to fence an engine that would stay down. A damaged state is no obstacle, because the recovery replaces it."""
    causes = []
    for host in hosts:
        for problem in infos[host].facts.start_problems or ():
            if problem.kind == CONFIGURATION:
                causes.append(
                    say.text(t"the engine of {host} would not start again: {problem.message}. {problem.remedy}")
                )
    if causes:
        raise _refused(say.join("; ", causes))


def _without_survivor(cause: str, infos: HostInfos) -> Refused:
    """Return the refusal for a swarm without a running manager. Damaged state is a case for the repair."""
    error = _refused(t"{cause}: {describe_states(infos)}")
    damaged = [host for host, info in infos.items() if info.state_directory.problems or info.state == "error"]
    if damaged:
        error.remedy += f". The state of {', '.join(damaged)} is damaged. Run: " + say.playbook("repair")
    elif all(info.state in ("inactive", "unreachable") for info in infos.values()):
        error.remedy += ". If no manager can be started again, restore a backup: " + say.playbook("restore")
    return error


def _refused(cause: say.Wording) -> Refused:
    return Refused("recover the quorum", cause, _NOT_FORCED)


def _intent(recovery: RecoveryPlan, *, joins: bool) -> str:
    text = say.text(
        t"The quorum of {say.swarm(recovery.cluster_id)} is lost. The recovery will make "
        t"{recovery.survivor} its only manager (the survivor with the most recent raft log)"
    )
    if recovery.stop:
        text += f", while the engines of {', '.join(recovery.stop)} are stopped"
    text += "." if joins else ". No host will join."
    if recovery.lost:
        text += (
            f" Declared lost: {', '.join(recovery.lost)}. Make sure they are powered off or wiped. If they still run "
            "behind a network partition, there will be two swarms, and the changes of one will be lost."
        )
    return text


@PLANNER.phase(required=["__recover_quorum_plan", "__recover_quorum_stopped"])
def stopped(play: Play) -> Plan:
    """Verify that the engines of the other survivors have stopped, before a new cluster is forced."""
    hosts = play.required("plan", RecoveryPlan).stop
    causes = fencing.stop_failures(hosts, play.outcomes("stopped", object))
    failed = [say.text(t"{host} did not stop: {cause}") for host, cause in causes.items()]
    if failed:
        raise _refused(say.join("; ", failed))
    return Plan(lines=[detail(f"stopped: {', '.join(hosts)}")])


@PLANNER.phase(required=["__recover_quorum_plan", "__recover_quorum_preview", "__recover_quorum_result"])
def writable(play: Play) -> Plan:
    """Say that the swarm works, and what follows for the applications if the plan has not said so."""
    lines = [ACCEPTS_WRITES]
    if play.outcome("preview", RecoverResult).value is None:
        result = play.required("result", CompletedRecovery)
        if result.moved_from:
            survivor = play.required("plan", RecoveryPlan).survivor
            lines.append(f"Changed the address of {survivor} from {result.moved_from} to {result.address}")
        lines += parking.impact_lines(result.impact or (), result.staying or {})
    return Plan(lines=lines)


def expected_applications(play: Play) -> Expected:
    """Expect the nodes to be gossip peers, and no task to have left its data during the recovery."""
    recovery = play.required("plan", RecoveryPlan)
    moved = moved_in_outage(play, woken=[recovery.cluster_id] if recovery.was_woken else [])
    return Expected(swarms=[recovery.cluster_id], services=moved, kinds=network.OF_THE_GOSSIP)


add_application_check(PLANNER, expected_applications, required=["__swarm_info", "__recover_quorum_plan"])


@PLANNER.phase(
    required=[
        *REJOIN_REQUIRED,
        "__recover_quorum_plan",
        "__recover_quorum_result",
        "__swarm_wake",
        "__recover_quorum_ready",
        "__swarm_applications",
    ],
    optional=[*REJOIN_OPTIONAL, "__swarm_hosts"],
)
def report(play: Play) -> RecoveryReport:
    """Report the recovery: compare the swarm with its previous state, and fail if managers are missing."""
    recovery = play.required("plan", RecoveryPlan)
    result = play.outcome("result", CompletedRecovery).value
    before = Baseline.of(result.inventory) if result and result.inventory else Baseline()
    rejoins = report_rejoins(play, before, play.options_for(RecoverQuorumOptions).lost_managers)
    not_ready = [
        say.text(t"{host}: {ready.cause}.") for host, ready in play.outcomes("ready", object).items() if ready.failed
    ]
    failures = [*rejoins.failures, *not_ready]
    phases = [Phase("wait for a quorum and plan", recovery.began)]
    if result:
        phases.append(Phase("recover", recovery.decided_at, result.steps))
    phases += rejoin_phases(play)
    checked = play.outcome("applications", ApplicationsPlan).value
    stats = RecoveryStats(
        good=not failures and not (checked and checked.failures),
        host=recovery.through,
        recovered=result is not None and result.changed,
        cluster_id=recovery.cluster_id,
        lost=recovery.lost,
        parked=parking.still_parked(play),
    )
    summary = RecoveryReport(lines=[*rejoins.lines, *timeline(phases, play.now)], failures=failures, stats=stats)
    if not play.check:
        unforced = "has its quorum again" if recovery.was_woken else "already had a quorum"
        outcome = f"was recovered with a new cluster on {stats.host}" if stats.recovered else unforced
        services = checked.summaries.get(stats.cluster_id, "") if checked else ""
        view = final_view(play)
        summary.verdict = recovery_verdict(stats.cluster_id, outcome, view, is_good=stats.good, services=services)
    return summary
