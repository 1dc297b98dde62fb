# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which managers health_remedy restarts, reboots or replaces."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.address import host_of
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.workloads.impact import Event, Impact, impact_of
from ....module_utils.workloads.workload import Workloads
from ...framework.keys.rotation import STORE_KEY
from ...framework.planning.host_names import hosts_named
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import SITE_PREFIX, shared_volumes, workloads_of
from ...framework.planning.swarms import swarms_of
from ...swarm.applications.data_advice import services_with_data_on
from ...swarm.applications.observation import Observation
from ...swarm.health.finding import UNCERTAIN_STATE
from ...swarm.health.result import NodeHealth, SwarmHealth, SwarmSummary
from .commands import UNLOCK
from .engine_trouble import Troubles
from .options import HealthOptions

PAST_TENSE = {"restart": "restarted", "reboot": "rebooted", "replace": "replaced"}
_DEFAULT_TIMEOUT = 180
_POLL_SECONDS = 5
_WITHOUT_KEY = say.text(
    t"it would come back locked, and no escrow was seen to have the current unlock key. "
    t"Set swarm_escrow_file if there is none, and store the key: {STORE_KEY}"
)
_SILENT_MANAGER = say.text(
    t"its host does not answer. To reboot the host with health_reboot_command, add "
    t"{say.options({'health_remedy': 'reboot'})}. To promote a worker in its place, add "
    t"{say.options({'health_remedy': 'replace'})}"
)


@dataclasses.dataclass(frozen=True)
class RepairStep:
    """The repair of one node. Each flag enables tasks in roles/health/tasks/step.yml."""

    name: str
    node_id: str
    host: str  #: for delegate_to, which must not be empty: the acting manager if the node is not in the play
    is_requested: bool  #: a working node that health_restart_hosts names
    guards_quorum: bool  #: check first that the quorum survives the restart
    holds: bool  #: hold its tasks with local data during the repair
    restarts: bool
    prepares: bool  #: check the engine before a reboot, which a frozen host cannot do
    reboots: bool
    power_cycles: bool  #: run reboot_command on the controller
    unlocks: str  #: the cluster ID if the manager comes back locked, else empty
    awaits_manager: bool  #: wait until the node is a reachable manager again
    replaces: bool
    replacement: str  #: node ID of the worker to promote
    reboot_command: str
    shared_volumes: list[str]
    seconds: int  #: timeout of the reboot
    retries: int  #: of the wait until the manager is reachable
    delay: int  #: seconds between these retries


def plan_repairs(
    play: Play, swarm: SwarmHealth, actor: str, troubles: Troubles, *, has_key: bool
) -> tuple[list[RepairStep], list[str]]:
    """Plan a swarm's repairs: the steps that the manager `actor` runs, and lines on their impact and on skipped managers.

    Args:
        has_key: Whether the escrow was seen to have the swarm's current unlock key.
    """
    remedy = play.options_for(HealthOptions).remedy
    workloads = workloads_of(play, troubles.infos[actor], troubles.infos.values())
    seen = Observation(play, next(found for found in swarms_of(troubles.infos) if actor in found.infos))
    steps: list[RepairStep] = []
    lines: list[str] = []
    broken = managers_to_repair(swarm, remedy)
    named = hosts_to_restart(play, troubles)
    requested = [member for member in swarm.members if member.host in named and member not in broken]
    for member in [*broken, *requested]:
        if member in requested and member.is_manager and swarm.autolock and not has_key:
            lines.append(say.failed(t"{member.name} will not be restarted: {_WITHOUT_KEY}"))
            continue
        replacement = ""
        if remedy == "replace":
            replacement = choose_replacement(swarm.nodes, member.node_id, {step.replacement for step in steps})
        actions = [(member, remedy)]
        if worker := _with_lost_join_address(swarm, troubles, replacement):
            actions.insert(0, (worker, "restart"))
        reasons = (_obstacle(swarm, troubles, workloads, node, action, replacement) for node, action in actions)
        if problem := next(filter(None, reasons), ""):
            subject = say.text(t" by {worker.name}, which needs a restart") if worker else ""
            lines.append(say.text(t"{member.name} will not be {PAST_TENSE[remedy]}{subject}: {problem}"))
            continue
        if remedy == "replace" and (services := ", ".join(services_with_data_on(seen, member.node_id))):
            if not workloads.policy.allow_empty:
                lines.append(
                    say.text(
                        t"{member.name} will not be replaced: it has the current data of {services}. Bring it back, or restore "
                        t"that data with quorate.swarm.restore_data. To give the data up, add "
                        t"{say.options({'swarm_allow_empty_volumes': 'true'})}"
                    )
                )
                continue
            lines.append(say.text(t"{member.name} has the current data of {services}, which will be given up"))
        if member in requested:
            lines.append(say.text(t"The engine of {member.name} will restart, and so will its containers"))
        if worker:
            lines.append(
                say.text(
                    t"The engine of {worker.name} will restart before its promotion: it joined through a lost manager"
                )
            )
        for node, action in actions:
            lines += _impact(workloads, node, action).lines()
            step = _step(play, swarm, workloads, node, action, actor=actor, replacement=replacement)
            steps.append(_as_requested(step, swarm) if node in requested else step)
        if _is_needed_for_quorum(swarm, member):
            lines.append(say.text(t"The swarm will have no quorum while {member.name} restarts"))
    return steps, lines


def hosts_to_restart(play: Play, troubles: Troubles) -> list[str]:
    """Return the hosts in health_restart_hosts, which counts only for a restart. Raises Refused for an unknown name."""
    options = play.options_for(HealthOptions)
    names = options.restart_hosts if options.remedy == "restart" else []
    for name in names:
        if not any(troubles.infos[host].cluster_id for host in hosts_named([name], troubles.infos)):
            raise Refused(f"restart {name}", "this run has no such host in a swarm", "Correct health_restart_hosts")
    return hosts_named(names, troubles.infos)


def _as_requested(step: RepairStep, swarm: SwarmSummary) -> RepairStep:
    """Mark a step as the requested restart of a working node. With fewer than three managers, every restart interrupts the quorum."""
    has_spare_manager = swarm.quorum is not None and swarm.quorum.managers > 2
    return dataclasses.replace(step, is_requested=True, guards_quorum=step.awaits_manager and has_spare_manager)


def _with_lost_join_address(swarm: SwarmHealth, troubles: Troubles, node_id: str) -> NodeHealth | None:
    """Return a worker if it joined through a lost manager, and so needs a restart before its promotion (docs/development/swarm_behaviour.md, Members)."""
    worker = next(
        (member for member in swarm.members if member.node_id == node_id and member.host in troubles.infos), None
    )
    address = troubles.infos[worker.host].state_directory.join_address if worker else ""
    reachable = {host_of(node.manager.address) for node in swarm.nodes if node.manager and node.manager.reachable}
    return worker if node_id and address and host_of(address) not in reachable else None


def _impact(workloads: Workloads, member: NodeHealth, remedy: str) -> Impact:
    return impact_of(workloads, [member.node_id], Event.DRAIN if remedy == "replace" else Event.RESTART)


def _obstacle(
    swarm: SwarmSummary, troubles: Troubles, workloads: Workloads, member: NodeHealth, remedy: str, replacement: str
) -> str:
    """Return why the state of a node, or its data, forbids a remedy. Empty if nothing does."""
    if problem := reason_to_skip(swarm, member, troubles.obstacle(member.host), remedy, replacement):
        return problem
    impact = _impact(workloads, member, remedy)
    attempted = say.text(t"{remedy} {member.name}")
    refusal = impact.refusal(attempted, prefix=SITE_PREFIX) or impact.loss_refusal(attempted, prefix=SITE_PREFIX)
    return say.text(t"{refusal.cause}. {refusal.remedy}") if refusal else ""


def _step(
    play: Play,
    swarm: SwarmSummary,
    workloads: Workloads,
    member: NodeHealth,
    remedy: str,
    *,
    actor: str,
    replacement: str,
) -> RepairStep:
    command = str(
        play.inventory(member.host).health_reboot_command
        or play.for_host(member.host or actor).options_for(HealthOptions).reboot_command
    )
    timeout = play.shared.swarm_wait_timeout or _DEFAULT_TIMEOUT
    awaits_manager = member.is_manager and remedy != "replace"
    return RepairStep(
        name=member.name,
        node_id=member.node_id,
        host=member.host or actor,
        is_requested=False,
        guards_quorum=False,
        holds=remedy != "replace" and bool(_impact(workloads, member, remedy).effects),
        restarts=remedy == "restart",
        prepares=remedy == "reboot" and not member.is_silent,
        reboots=remedy == "reboot" and not command,
        power_cycles=remedy == "reboot" and bool(command),
        unlocks=swarm.cluster_id if swarm.autolock and awaits_manager else "",
        awaits_manager=awaits_manager,
        replaces=remedy == "replace",
        replacement=replacement if remedy == "replace" else "",
        reboot_command=command,
        shared_volumes=shared_volumes(workloads, member.node_id),
        seconds=timeout,
        retries=timeout // _POLL_SECONDS,
        delay=_POLL_SECONDS,
    )


def managers_to_repair(swarm: SwarmSummary, remedy: str) -> list[NodeHealth]:
    """Return the unreachable managers and, for a restart, those that stay down."""
    managers = [member for member in swarm.members if member.is_manager]
    chosen = [member for member in managers if not member.reachable]
    if remedy == "restart":
        down = {finding.object for finding in swarm.findings if finding.id == "manager_stays_down"}
        chosen += [member for member in managers if member.host in down]
    return chosen


def reason_to_skip(swarm: SwarmSummary, member: NodeHealth, obstacle: str, remedy: str, replacement: str) -> str:
    """Return why a manager must be left alone. Empty if it can be repaired. `obstacle` forbids a start."""
    uncertain = sorted({finding.id for finding in swarm.findings}.intersection(UNCERTAIN_STATE))
    if uncertain:
        return f"the state of its swarm is not certain: {', '.join(uncertain)}"
    for finding in swarm.findings:
        if finding.id == "stale_manager" and member.node_id in finding.object:
            return say.text(t"its entry is stale. {finding.remedy}")
    if member.state == "locked":
        return say.text(t"it is locked, and a restart does not unlock it. Unlock it: {UNLOCK}")
    if remedy == "replace":
        return "" if replacement else "there is no ready worker to promote"
    if not member.host:
        return "it is not a host of this play"
    if obstacle:
        return say.text(t"its engine would not start: {obstacle}")
    if _is_needed_for_quorum(swarm, member) and swarm.quorum and swarm.quorum.managers > 2:
        return "the swarm would lose its quorum: run again when the other managers are reachable"
    if remedy == "restart" and member.is_silent:
        return _SILENT_MANAGER if member.is_manager else "its host does not answer"
    return ""


def _is_needed_for_quorum(swarm: SwarmSummary, member: NodeHealth) -> bool:
    return member.is_manager and member.reachable and swarm.quorum is not None and not swarm.quorum.can_lose


def choose_replacement(nodes: t.Sequence[Node], lost_id: str, taken: t.Container[str]) -> str:
    """Return the ID of the available worker that shares most labels, such as the zone, with the lost manager."""
    labels = next((node.labels for node in nodes if node.id == lost_id), {})
    matches = {}
    for node in nodes:
        is_available_worker = (node.role, node.state, node.availability) == ("worker", "ready", "active")
        if is_available_worker and node.id not in taken:
            matches[node.id] = sum(labels.get(key) == value for key, value in node.labels.items())
    return max(matches, key=lambda node_id: matches[node_id], default="")
