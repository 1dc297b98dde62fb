# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check a swarm before its maintenance. Each problem is a message, which is empty if the check passes."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.engine.quorum import managers_of, stop_reasons
from ....module_utils.engine.releases import defects_of_upgrade
from ....module_utils.engine.services.storage import writes_to_storage
from ....module_utils.listing import counted
from ....module_utils.workloads.impact import Event, Fate, impact_of
from ....module_utils.workloads.node_rules import SHORT_JOB, MaintenanceRecord
from ....module_utils.workloads.other_runs import restore_in_progress
from ....module_utils.workloads.workload import Workloads
from ...framework.keys.rotation import STORE_KEY
from ...framework.planning.swarm_workloads import SITE_PREFIX
from ...swarm.applications.tasks import BELOW_REPLICAS
from ...swarm.health.result import SwarmHealth
from .upgrades import Upgrade

#: Health findings that the run itself fixes, by its backup or by the upgrade.
_FIXED_BY_THE_RUN = ("backup_missing", "backup_old", "encrypted_networks_split")
_LOW_TOLERANCE = "fault_tolerance_too_low"
_ALLOW_OUTAGE = say.options({"maintain_allow_outage": "true"})
_ACCEPT_OUTAGE = "To accept that, add " + _ALLOW_OUTAGE


def health_problem(swarm: SwarmHealth, *, has_escrow: bool, allow_outage: bool) -> str:
    """Return why no node of a swarm may be taken out of service."""
    if swarm.autolock and not has_escrow:
        return say.text(
            t"autolock is on, and there is no escrow with the key that its managers need after a restart. Set "
            t"swarm_escrow_file or swarm_escrow_program in the inventory, and store the key: {STORE_KEY}"
        )
    if swarm.host and any(MaintenanceRecord.of(node.labels) for node in swarm.nodes):
        return ""  # the node that an earlier run left in maintenance may be the cause of the findings
    accepted = (*_FIXED_BY_THE_RUN, _LOW_TOLERANCE) if allow_outage else _FIXED_BY_THE_RUN
    errors = [finding for finding in swarm.findings if finding.severity == "error" and finding.id not in accepted]
    sentences = []
    for finding in errors:
        subject = finding.id if finding.object in ("", swarm.cluster_id) else f"{finding.id} ({finding.object})"
        if finding.id == _LOW_TOLERANCE and _is_outage_unavoidable(swarm.nodes):
            sentences.append(f"{subject}: " + _outage_of_managers(swarm.nodes))  # health's option would not allow it
        else:
            sentences.append(say.text(t"{subject}: {finding.what}. {finding.remedy}."))
    if broken := [f"{finding.id}:{finding.object}" for finding in errors if finding.id == BELOW_REPLICAS]:
        sentences.append(f"If that is a known failure, add {','.join(broken)} to swarm_accepted_findings.")
    return say.join(" ", sentences)


def quorum_problem(nodes: t.Sequence[Node], due: t.Iterable[Node], *, allow_outage: bool) -> str:
    """Return why swarm_maintenance would refuse one of the due managers, whichever findings the user has accepted."""
    reasons = [reason for node in due for reason in stop_reasons(nodes, [node.id])]
    if not reasons:
        return ""
    if _is_outage_unavoidable(nodes):
        return "" if allow_outage else _outage_of_managers(nodes)
    if any(MaintenanceRecord.of(node.labels) for node in nodes):
        return ""  # the missing manager may be that node, which returns first
    return say.text(t"{reasons[0].message}. Bring the unreachable managers back first.")


def _is_outage_unavoidable(nodes: t.Iterable[Node]) -> bool:
    """Whether the swarm has so few managers that it needs them all."""
    managers = managers_of(nodes)
    return 0 < len(managers) <= 2 and all(manager.is_reachable for manager in managers)


def _outage_of_managers(nodes: t.Iterable[Node]) -> str:
    managers = counted(len(managers_of(nodes)), "manager")
    return say.text(
        t"with only {managers}, the swarm cannot be managed while a manager is maintained. {_ACCEPT_OUTAGE}."
    )


def upgrade_problem(swarm: SwarmHealth, upgrades: t.Iterable[Upgrade], accepted: t.Container[str]) -> str:
    """Describe the known defects that the new engine versions would introduce, unless accepted; empty if there are none."""
    versions = {upgrade.engine for upgrade in upgrades if upgrade.engine}
    problems = []
    for version in sorted(versions):
        for defect in defects_of_upgrade(swarm.profile, version):
            if defect.severity != "info" and defect.id not in accepted:
                accept = f"add {defect.id} to swarm_accepted_findings ({defect.source})"
                problems.append(say.text(t"with engine {version}, {defect.consequence}. {defect.remedy}, or {accept}."))
    return say.join(" ", problems)


def workload_problem(workloads: Workloads, nodes: t.Sequence[Node], *, allow_outage: bool) -> str:
    """Describe the outages and losses of data that maintaining these nodes would cause, and that the user has not allowed."""
    problems = []
    down = []
    paused = []
    if nodes and (restore := restore_in_progress("take a node out of service", workloads.services)):
        problems.append(str(restore))
    for node in nodes:
        impact = impact_of(workloads, [node.id], Event.MAINTAIN)
        attempted = "maintain " + say.node(node.hostname)
        refusals = (impact.refusal(attempted, prefix=SITE_PREFIX), impact.loss_refusal(attempted, prefix=SITE_PREFIX))
        problems += [str(refusal) for refusal in refusals if refusal]
        if node.availability == "pause" and impact.stranded:
            names = ", ".join(effect.service for effect in impact.stranded)
            cause = say.node(node.hostname) + f" is paused, so {names} would not start there again"
            activate = say.command(t"docker node update --availability active {node.id}")
            paused.append(say.text(t"{cause}. Make it active first, on a manager: {activate}"))
        down += [
            effect.where if effect.data else f"service {effect.service} can run only on " + say.node(effect.node)
            for effect in impact.stranded
        ]
    if down and not allow_outage:
        problems.append(
            say.text(
                t"{say.join('; ', down)}. These tasks cannot move, and would be down while their node is maintained. They "
                t"then restart on the same node. {_ACCEPT_OUTAGE}."
            )
        )
    return say.join(" ", [*problems, *paused[:1]])  # a command comes last


def workload_advice(workloads: Workloads, nodes: t.Iterable[Node], *, allow_outage: bool) -> t.Iterator[str]:
    """Say how to avoid interruptions. A service with a volume must never run twice, so start-first is not advised for it."""
    effects = [effect for node in nodes for effect in impact_of(workloads, [node.id], Event.MAINTAIN).effects]
    with_volumes = {service["ID"] for service in workloads.services if writes_to_storage(service["Spec"])}
    with_volumes.update(effect.service_id for effect in effects if effect.data)
    jobs = sorted({effect.service for effect in effects if effect.is_job})
    moving = [effect for effect in effects if effect.fate is Fate.MOVES and effect.is_outage and not effect.is_job]
    stateless = sorted({effect.service for effect in moving if effect.service_id not in with_volumes})
    if stateless:
        command = say.command(
            t"echo {say.words(stateless)} | xargs -n1 docker service update --update-order start-first"
        )
        yield f"To move {', '.join(stateless)} without an interruption, first run this on a manager: " + command
    if jobs and allow_outage:
        yield f"If {', '.join(jobs)} does not end within {SHORT_JOB} s, the drain or an engine restart will interrupt it"
    elif jobs:
        yield f"To continue without waiting for {', '.join(jobs)}, add " + _ALLOW_OUTAGE
