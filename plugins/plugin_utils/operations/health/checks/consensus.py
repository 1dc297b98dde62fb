# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the quorum as a whole: agreement, leader, fault tolerance and zones."""

from .....module_utils import say
from .....module_utils.engine import quorum
from ....framework.planning.host_info import HostInfos
from ....framework.planning.swarms import identity_reasons
from ....swarm.health.finding import Finding, Findings, from_reasons
from ....swarm.repair.advice import RECOVER_QUORUM
from ..blocked_links import cut_off_hosts
from ..commands import UNLOCK
from ..context import Context
from ..engine_trouble import described_state
from ..settling import disagreements
from ..votes import observed_quorum, stale_members
from .clones import copy_remedy


def check_agreement(context: Context) -> Findings:
    conflicts = list(identity_reasons(context.swarm.infos))
    for reason, hosts in conflicts:
        remedy = copy_remedy(context, hosts) if reason.code == "node_id_twice" else ""
        yield Finding(reason.code, "error", reason.message, ", ".join(hosts), remedy=remedy or reason.remedy)
    differences = disagreements(context.swarm)
    if differences and not conflicts:
        what = say.text(t"the managers report different states: {say.join('; ', differences)}")
        remedy = "Check that the managers can reach each other on TCP port 2377, then run again"
        yield Finding("views_differ", "error", what, remedy=remedy)


def check_leader(context: Context) -> Findings:
    if context.swarm.host:
        return
    infos = sorted(context.swarm.infos.items())
    managers = {host: info for host, info in infos if info.state_directory.role != "worker"}
    states = say.join("; ", (say.text(t"{host}: {described_state(info)}") for host, info in managers.items()))
    what = say.text(t"no queried manager sees a leader ({states or 'no manager of this swarm was found'})")
    yield Finding("quorum_lost", "error", what, remedy=_quorum_remedy(context, managers))


def _quorum_remedy(context: Context, managers: HostInfos) -> str:
    """Return the remedy for a lost quorum.

    Name only what can work: a start needs an intact state, and a recovery an intact manager that has peers.
    """
    findings = {host: context.troubles.to_fix(host) for host in managers}
    broken = {host: finding for host, finding in findings.items() if finding}
    intact = {host: info for host, info in managers.items() if host not in broken and not info.is_silent}
    if not broken and not intact:
        return "Bring the managers back. If all are lost, restore a backup with quorate.swarm.restore"
    is_cut = not cut_off_hosts(context).isdisjoint(managers)
    steps = [f"fix {finding.id} on {host}" for host, finding in broken.items()]
    if is_cut:
        steps.append("fix cluster_port_blocked")
    stopped = ",".join(host for host, info in intact.items() if info.state == "daemon_down")
    if stopped:
        steps.append(say.text(t"start the engines: {say.module(stopped, 'swarm_engine', 'state=started')}"))
    sealed = [info.state for info in intact.values() if info.state == "locked" or info.state_directory.key == "sealed"]
    if {"locked", "daemon_down"}.intersection(sealed):
        steps.append(say.text(t"unlock the locked managers: {UNLOCK}"))
    remedy = say.capitalized(say.join(". Then ", steps) or "bring the other managers back")
    if broken or is_cut or all(len(info.state_directory.managers) == 1 for info in intact.values()):
        return remedy
    return say.text(t"{remedy}. If too few are left, print the plan of a recovery: {RECOVER_QUORUM}")


def check_fault_tolerance(context: Context) -> Findings:
    health = observed_quorum(context)
    if health is None:
        return
    stale = stale_members(context)
    if health.managers == 1:
        what = "the swarm has a single manager, and cannot be managed if that fails"
        remedy = "Promote two workers, or add managers with quorate.swarm.bootstrap"
        yield Finding("single_manager", "warning", what, remedy=remedy)
    yield from from_reasons(quorum.odd_reasons(health.managers - len(stale)), "warning")
    required = context.options.fault_tolerance
    if required is None:
        required = 0 if health.managers == 1 and len(_listed_managers(context)) == 1 else 1
    for reason in quorum.tolerance_reasons(health, required):
        remedy = reason.remedy
        if stale:
            remedy = "Fix stale_manager first"
        elif health.can_lose < health.reachable - health.majority:
            remedy = "A reachable manager may be unable to vote. Fix the other findings about managers and their ports"
        elif health.reachable == health.managers:
            remedy += say.text(t". To accept the risk, add {say.options({'health_fault_tolerance': health.can_lose})}")
        yield Finding(reason.code, "error", reason.message, remedy=remedy)


def _listed_managers(context: Context) -> set[str]:
    """Return the managers of the inventory, except those that are known to be in another swarm."""
    play = context.play
    infos = context.troubles.infos
    others = {host for host, info in infos.items() if info.cluster_id and host not in context.swarm.infos}
    return set(play.groups.get(play.shared.swarm_managers_group) or play.hosts) - others


def check_zones(context: Context) -> Findings:
    label = context.play.shared.swarm_zone_label
    if any(node.labels.get(label) for node in quorum.managers_of(context.nodes)):
        yield from from_reasons(quorum.zone_reasons(context.nodes, label), "warning")
