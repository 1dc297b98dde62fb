# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the parallel unlock of all locked managers, and the wait for each swarm's quorum."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.message import Severity, severity_of
from ....module_utils.results.engine import EngineResult
from ....module_utils.results.unlock import QuorumNumbers, UnlockFacts, UnlockResult
from ....module_utils.workloads.impact import Event, impact_of
from ....module_utils.workloads.workload import Workloads
from ...framework.keys.rotation import STORE_KEY
from ...framework.planning.failed_results import if_returned
from ...framework.planning.host_info import HostInfo, HostInfos, describe_state
from ...framework.planning.lines import brief_of, detail, to_do, with_brief
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.swarms import LEADERLESS, strays, swarms_of
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import add_application_check
from ...swarm.recovery.outage import has_outage_holds, hold_report, moved_in_outage
from .options import UnlockOptions

PLANNER = Planner(subject=EACH_SWARM)
#: Seconds to wait for a leader. With one of three managers missing, it took up to 34.
WAIT = 60
_PRINT_KEY = say.command("docker swarm unlock-key")


@dataclasses.dataclass(kw_only=True)
class UnlockPlan(Plan):
    #: For each manager without a quorum, the cluster ID whose keys it gets from the escrow.
    steps: dict[str, str] = dataclasses.field(default_factory=dict)
    hold_tasks: list[str]  #: the managers that hold the tasks with local data as soon as they have a quorum


@dataclasses.dataclass(kw_only=True)
class LeaderWaitPlan(Plan):
    steps: dict[str, int] = dataclasses.field(default_factory=dict)  #: seconds that each manager waits for a leader


@dataclasses.dataclass(kw_only=True)
class FollowUpPlan(Plan):
    restart: list[str]  #: the managers whose blocked engine is restarted
    inspect: list[str]  #: the managers that found a leader, and are checked for an unfinished restart
    hold_tasks: list[str]  #: a manager of each swarm that has got its quorum back, for the tasks that are not held yet
    release_tasks: list[str]  #: a manager of each swarm that may have such holds, also from an earlier run
    has_quorum: bool  #: whether any swarm has one, so that its applications can be checked


@dataclasses.dataclass(kw_only=True)
class CompletionPlan(Plan):
    hosts: list[str]  #: the managers that are listed as down, or have standalone containers to start


@dataclasses.dataclass(frozen=True)
class HostStatus:
    """The latest state of a host, from swarm_info or swarm_unlock."""

    state: str
    description: str  #: the state as a phrase
    error: str
    quorum: QuorumNumbers
    key_matches: bool = False  #: in check mode, the state is still `locked`
    stuck: bool = False
    lacks_key: bool = False

    @property
    def is_unlocked(self) -> bool:
        """Whether the manager is unlocked, or would be."""
        return not self.error and (self.state in ("manager", *LEADERLESS) or self.key_matches)


@dataclasses.dataclass(frozen=True)
class SwarmStatus:
    cluster_id: str
    managers: dict[str, HostStatus]
    left_out: list[str]  #: managers of the inventory that are outside this run, and may belong to this swarm

    @property
    def unlocked(self) -> list[HostStatus]:
        return [status for status in self.managers.values() if status.is_unlocked]

    @property
    def has_leader(self) -> bool:
        return bool(self.with_quorum)

    @property
    def quorum(self) -> QuorumNumbers:
        """The swarm's numbers of managers, as reported by the manager that reaches the most others."""
        known = [status.quorum for status in self.managers.values() if status.quorum.managers]
        return max(known, key=lambda quorum: quorum.reachable or 0, default=QuorumNumbers())

    @property
    def can_have_quorum(self) -> bool:
        return len(self.unlocked) + self.unseen >= (self.quorum.majority or 1)

    @property
    def unseen(self) -> int:
        """How many of the swarm's managers may be running outside this run."""
        if self.quorum.managers is None:
            return len(self.left_out)
        return min(len(self.left_out), max(0, self.quorum.managers - len(self.managers)))

    @property
    def with_quorum(self) -> list[str]:
        return [
            host for host, status in sorted(self.managers.items()) if status.state == "manager" and not status.error
        ]


@PLANNER.phase(required=["__unlock_info"])
def plan(play: Play) -> UnlockPlan:
    """Select the managers that are locked or have no leader."""
    selected = {host: info for host, info in sorted(play.infos.items()) if info.state in ("locked", *LEADERLESS)}
    locked = ", ".join(host for host, info in selected.items() if info.state == "locked")
    lines = [detail(f"Will unlock {locked}")] if locked else []
    for swarm in swarms_of(play.infos):
        try:
            play.adopt_settings(swarm.infos, must_agree=False)
        except Refused as error:  # a step that needs the setting fails, but no other swarm stays locked
            lines.append(say.warning(t"{say.swarm_label(swarm.cluster_id)}{error}"))
    restartable = {host: info for host, info in selected.items() if _may_restart(play, host)}
    lines += [say.text(t"If its engine has to be restarted, {line}") for line in _restart_impact(restartable)]
    steps = {host: info.cluster_id for host, info in selected.items()}
    without_quorum = {swarm.cluster_id for swarm in swarms_of(play.infos) if not swarm.host}
    return UnlockPlan(lines=lines, steps=steps, hold_tasks=[host for host in steps if steps[host] in without_quorum])


@PLANNER.phase(required=["__unlock_info", "__unlock_tried"], ignored=["__unlock_waited", "__unlock_restarted"])
def wait(play: Play) -> LeaderWaitPlan:
    """Decide how long each manager waits for a leader.

    Without an unlocked majority there is nothing to wait for, and an engine is queried only if it may be restarted.
    """
    steps: dict[str, int] = {}
    for swarm in _swarm_statuses(play, _host_statuses(play)):
        for host, status in swarm.managers.items():
            patience = play.for_hosts(swarm.managers, actor=host).shared.swarm_wait_timeout or WAIT
            if status.state in LEADERLESS and (swarm.can_have_quorum or _may_restart(play, host)):
                steps[host] = patience if swarm.can_have_quorum else 0
    return LeaderWaitPlan(steps=steps)


@PLANNER.phase(required=["__unlock_info", "__unlock_tried", "__unlock_waited"], ignored=["__unlock_restarted"])
def follow_up(play: Play) -> FollowUpPlan:
    """Select the engines to restart and the managers to check, now that the wait is over."""
    tried = _unlock_statuses(play.outcomes("tried", UnlockResult))
    waited = _unlock_statuses(play.outcomes("waited", UnlockResult))
    before = {swarm.cluster_id: swarm for swarm in swarms_of(play.infos)}
    hold_tasks = []
    release_tasks = []
    swarms = _swarm_statuses(play, _host_statuses(play))
    for swarm in swarms:
        # A new leader lists a node as unknown until it connects or times out. An interrupted run may have held nothing.
        is_fresh = any(node.state == "unknown" for node in before[swarm.cluster_id].view.nodes)
        if not before[swarm.cluster_id].host or is_fresh:
            hold_tasks += swarm.with_quorum[:1]
        elif has_outage_holds(before[swarm.cluster_id].view):
            release_tasks += swarm.with_quorum[:1]
    return FollowUpPlan(
        has_quorum=any(swarm.has_leader for swarm in swarms),
        hold_tasks=hold_tasks,
        release_tasks=[*hold_tasks, *release_tasks],
        restart=[host for host, status in waited.items() if status.stuck and _may_restart(play, host)],
        inspect=[host for host, status in {**tried, **waited}.items() if status.state == "manager"],
    )


@PLANNER.phase(required=["__unlock_checked"])
def complete(play: Play) -> CompletionPlan:
    """Select the managers whose interrupted restart must be completed: they are listed as down, or have containers to start."""
    results = {host: outcome.read_as(EngineResult) for host, outcome in play.outcomes("checked", EngineResult).items()}
    return CompletionPlan(
        hosts=[host for host, result in results.items() if result.healed or _started_containers(result)]
    )


@PLANNER.phase(
    required=[
        "__unlock_info",
        "__unlock_tried",
        "__unlock_waited",
        "__unlock_restarted",
        "__unlock_checked",
        "__unlock_completed",
        "__unlock_outage_released",
    ]
)
def report(play: Play) -> Plan:
    """Report on each swarm and host. A locked manager, or a swarm without a quorum, is a failure."""
    statuses = _host_statuses(play)
    swarms = _swarm_statuses(play, statuses)
    lines = [
        say.prefixed(say.swarm_label(swarm.cluster_id), _describe_swarm(swarm, check=play.check)) for swarm in swarms
    ]
    lines = [line if severity_of(line) is Severity.ERROR else detail(line) for line in lines]
    of_hosts = _host_lines(play, statuses, swarms)
    lines += of_hosts.values()
    lines += [
        say.prefixed(f"host {host}: ", note) for host in sorted(play.infos) for note in _describe_completion(play, host)
    ]
    for swarm in swarms:
        lines += _key_advice(swarm, has_escrow=play.for_hosts(swarm.managers).has_escrow)
    holds = hold_report(play)
    lines += [*holds.lines, *(say.failed(failure) for failure in holds.failures)]
    if not swarms:
        lines.append(say.failed("no swarm was found: no host of this play is a manager"))
    elif unknown := _unknown_managers(play, swarms):
        lines.append(
            say.failed(
                t"another swarm may still be locked: more managers are unreachable ({', '.join(unknown)}) than are "
                t"missing from the swarms that were found. Start them and run again, or remove retired hosts from the "
                t"managers' group"
            )
        )
    result = Plan(lines=lines, verdict=[_verdict(play, swarm) for swarm in swarms], next_step=CHECK_HEALTH)
    result.closing_warnings = _recovered_key_reminders(play)
    if any(severity_of(line) is Severity.ERROR for line in lines):
        # A skipped host may be the cause of the failure.
        skipped = [line for host, line in of_hosts.items() if statuses[host].state == "unreachable"]
        failing = (line for line in lines if severity_of(line) is Severity.ERROR or line in skipped)
        result.failures = [text for line in failing for text in brief_of(line) if isinstance(text, str)]
    return result


def _host_lines(play: Play, statuses: dict[str, HostStatus], swarms: list[SwarmStatus]) -> dict[str, str]:
    """Describe each host. Without -v, hosts with the same problem share a line, and the others have none."""
    with_leader = {host for swarm in swarms if swarm.has_leader for host in swarm.managers}
    texts = {
        host: _describe_host(play, host, status, swarm_has_leader=host in with_leader)
        for host, status in sorted(statuses.items())
    }
    lines = {}
    for host, text in texts.items():
        line = say.prefixed(f"host {host}: ", text)
        alike = [other for other in texts if texts[other] == text]
        is_notable = (
            severity_of(text) is Severity.ERROR or statuses[host].stuck or statuses[host].state == "unreachable"
        )
        if is_notable and host == alike[0]:
            lines[host] = with_brief(line, t"host{'s' * (len(alike) > 1)} {', '.join(alike)}: {text}")
        else:
            lines[host] = detail(line)
    return lines


def _verdict(play: Play, swarm: SwarmStatus) -> str:
    """Say which managers were unlocked, and whether their swarm has a quorum."""
    unlocked = []
    for host, status in sorted(swarm.managers.items()):
        attempt = if_returned(play.outcome("tried", UnlockResult, host), UnlockFacts)
        if attempt and attempt.unlock_key_fingerprint and status.is_unlocked:
            unlocked.append(host)
    if unlocked:
        done = f"{'Would unlock' if play.check else 'Unlocked'} {', '.join(unlocked)}."
    elif all(status.is_unlocked for status in swarm.managers.values()):
        done = "No manager that answers was locked."
    else:
        done = "No manager was unlocked."
    subject = say.capitalized(say.swarm(swarm.cluster_id))
    if swarm.has_leader:
        return say.text(t"{done} {subject} {_describe_swarm(swarm, check=play.check)}.")
    if swarm.unseen and swarm.can_have_quorum:
        return say.text(t"{done} {subject} may have a quorum: this run leaves out {', '.join(swarm.left_out)}.")
    if play.check and swarm.can_have_quorum:
        return say.text(t"{done} {subject} would have enough managers for a quorum.")
    return say.text(t"{done} {subject} has no quorum.")


def _recovered_key_reminders(play: Play) -> list[str]:
    """Ask for a rotation if a manager's key had to be recovered from an interrupted one."""
    attempts = {
        host: if_returned(outcome, UnlockFacts) for host, outcome in play.outcomes("tried", UnlockResult).items()
    }
    hosts = [host for host, attempt in attempts.items() if attempt and attempt.recovered]
    if not hosts or play.check:
        return []
    return [
        to_do(
            t"rotate the unlock key now, because an interrupted rotation has left {', '.join(hosts)} "
            t"with a key that you had not stored: {say.playbook('rotate_unlock_key')}"
        )
    ]


def expected_applications(play: Play) -> Expected:
    return Expected(services=moved_in_outage(play), follows_outage=True)


add_application_check(PLANNER, expected_applications, required=["__unlock_info"])


def _restart_impact(infos: HostInfos) -> list[str]:
    """Describe what restarts would stop. A manager that has had no quorum since its unlock runs only standalone containers."""
    workloads = Workloads(containers={host: info.facts.containers or () for host, info in infos.items()})
    return impact_of(workloads, list(infos), Event.RESTART).lines()


def _host_statuses(play: Play) -> dict[str, HostStatus]:
    statuses = {host: _initial_status(info) for host, info in play.infos.items()}
    statuses.update(_unlock_statuses(play.outcomes("tried", UnlockResult)))
    statuses.update(_unlock_statuses(play.outcomes("waited", UnlockResult)))
    for host, restart in play.outcomes("restarted", EngineResult).items():
        statuses[host] = dataclasses.replace(
            statuses[host],
            state="unreachable" if restart.unreachable else "locked",
            error=restart.cause or "locked again by the restart of its engine",
        )
    return statuses


def _initial_status(info: HostInfo) -> HostStatus:
    health = info.quorum
    quorum = QuorumNumbers(health.managers, health.majority, health.reachable) if health else QuorumNumbers()
    return HostStatus(state=info.state, description=info.why, error=info.cause, quorum=quorum)


def _unlock_statuses(outcomes: t.Mapping[str, Outcome[UnlockResult]]) -> dict[str, HostStatus]:
    return {host: _status_after_unlock(outcome) for host, outcome in outcomes.items()}


def _status_after_unlock(outcome: Outcome[UnlockResult]) -> HostStatus:
    facts = if_returned(outcome, UnlockFacts)
    result = outcome.value
    if outcome.unreachable:
        state = "unreachable"
    else:
        state = facts.state if facts and facts.state else "failed"
    return HostStatus(
        state=state,
        description=describe_state(state),
        error=outcome.cause,
        quorum=facts.quorum if facts else QuorumNumbers(),
        key_matches=result is not None and result.outcome == "unlocked",
        stuck=result is not None and result.stuck,
        lacks_key=outcome.failed and state == "locked" and not (facts and facts.unlock_key_fingerprint),
    )


def _may_restart(play: Play, host: str) -> bool:
    return play.for_host(host).options_for(UnlockOptions).restart_if_stuck


def _swarm_statuses(play: Play, statuses: dict[str, HostStatus]) -> list[SwarmStatus]:
    swarms = []
    in_play = set(play.hosts)
    for swarm in swarms_of(play.infos):
        hosts = [host for host, info in swarm.infos.items() if info.state not in ("worker", "unreachable")]
        if hosts:
            group = play.for_hosts(hosts).shared.swarm_managers_group
            left_out = [host for host in play.groups.get(group, ()) if host not in in_play]
            swarms.append(SwarmStatus(swarm.cluster_id, {host: statuses[host] for host in hosts}, left_out))
    return swarms


def _unknown_managers(play: Play, swarms: list[SwarmStatus]) -> list[str]:
    """Return the unreachable managers that no swarm lists, unless the swarms lack enough managers to account for them.

    A swarm that was locked has listed no nodes, so only its number of managers is known.
    """
    missing = 0
    for swarm in swarms:
        if swarm.quorum.managers is None:
            return []
        missing += max(0, swarm.quorum.managers - len(swarm.managers))
    unreachable = [
        host
        for host, info in play.infos.items()
        if info.state == "unreachable" and host in play.for_host(host).members("swarm_managers_group")
    ]
    if len(unreachable) <= missing:
        return []
    return [host for host in strays(play.infos, swarms_of(play.infos)) if host in unreachable]


def _describe_swarm(swarm: SwarmStatus, *, check: bool) -> str:
    quorum = swarm.quorum
    if swarm.has_leader:
        return f"has a quorum, {quorum.reachable} of {quorum.managers} managers reachable"
    unlocked = f"{len(swarm.unlocked)} of {quorum.managers or 'its'} managers"
    if swarm.unseen and swarm.can_have_quorum:
        unknown = f"its quorum is unknown, because this run leaves out {', '.join(swarm.left_out)}"
        if check or not swarm.unlocked:
            return unknown
        return say.failed(f"no leader was found, and {unknown}. Run again without --limit")
    if check and swarm.can_have_quorum:
        return f"{unlocked} would be unlocked"
    failure = f"no quorum: {unlocked} known to be unlocked, {quorum.majority or 'a majority'} needed"
    if swarm.can_have_quorum:
        return say.failed(
            t"{failure}. They have elected no leader yet: run again. If that fails too, find the cause: {CHECK_HEALTH.command}"
        )
    return say.failed(failure)


def _key_advice(swarm: SwarmStatus, *, has_escrow: bool) -> list[str]:
    """Say where the unlock key can still be read. The engine gives it out only while there is a quorum."""
    locked = [host for host, status in sorted(swarm.managers.items()) if status.lacks_key]
    if not locked:
        return []
    save = "Save the key, and run again with it in swarm_unlock_keys"
    if swarm.has_leader and has_escrow:
        advice = "The swarm still has its current key. Store it, and unlock again: " + STORE_KEY
    elif swarm.has_leader:
        advice = say.text(
            t"The swarm still has its current key. Print it on {swarm.with_quorum[0]}: {_PRINT_KEY}. {save}"
        )
    elif swarm.unseen and swarm.can_have_quorum:
        others = " or ".join(swarm.left_out[:3])
        advice = say.text(t"If the other managers have a quorum, print the key on {others}: {_PRINT_KEY}. {save}")
    else:
        return []
    caution = "Do not restart another manager before the key is saved: without a quorum, it cannot be read"
    return [say.failed(t"no key for {', '.join(locked)}. {caution}. {advice}")]


def _describe_host(play: Play, host: str, status: HostStatus, *, swarm_has_leader: bool) -> str:
    if status.state == "unreachable":
        return "skipped, it cannot be reached"
    if status.state in ("inactive", "worker"):
        return say.text(t"nothing to unlock, {status.description}")
    if status.error:
        return say.failed(status.error)
    if status.state in LEADERLESS and swarm_has_leader:
        return say.failed("it is unlocked, but has not found the leader of its swarm; see the journal of its engine")
    if not status.is_unlocked:
        return say.failed(status.description)
    outcome = play.outcome("tried", UnlockResult, host)
    attempt = if_returned(outcome, UnlockFacts)
    text = "was not locked"
    if attempt and attempt.unlock_key_fingerprint:
        text = f"{'would be ' if play.check else ''}unlocked with key " + say.key(attempt.unlock_key_fingerprint)
    if outcome.value and outcome.value.escrowed:
        text += ", which was recovered after an interrupted rotation and is now in the escrow"
    elif attempt and attempt.recovered:
        text += ", which is not stored anywhere because a rotation was interrupted"
    if status.stuck:
        text += (
            " and waits for the others; until they are unlocked, swarm requests hang and its engine takes 90 s to stop"
        )
    return text


def _describe_completion(play: Play, host: str) -> list[str]:
    """Say what was done on a host after its unlock, or could not be done."""
    outcome = play.outcomes("completed", EngineResult).get(host) or play.outcome("checked", EngineResult, host)
    result = outcome.read_as(EngineResult)
    verb = "would be" if play.check else "was"
    notes = []
    if result.healed:
        notes.append(f"the swarm listed it as down, so its engine {verb} restarted and unlocked again")
    notes += [f"container {name} {verb} started again" for name in _started_containers(result)]
    if outcome.failed:
        notes.append(say.failed(outcome.cause))
    return notes


def _started_containers(result: EngineResult) -> list[str]:
    return result.containers.started if result.containers else []
