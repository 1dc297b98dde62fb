# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run all checks on one swarm, and collect what reports and metrics need."""

import collections
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.quorum import QuorumHealth
from ....module_utils.listing import counted
from ...framework.planning.accepted_findings import AcceptedFindings
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import Play
from ...framework.planning.report_lines import quorum_summary
from ...swarm.health.finding import SEVERITIES, UNCERTAIN_STATE, Finding, Findings
from ...swarm.health.result import NewestArchive, NodeHealth, SwarmHealth
from .archives import created_at, newest_archive, reaches_back_to
from .checks import (
    advertised,
    backups,
    certificates,
    clocks,
    clones,
    consensus,
    disks,
    engines,
    expectations,
    jobs,
    managers,
    mounted_data,
    moves,
    network,
    nodes,
    overrides,
    services,
    sick_services,
    silence,
    unlock_keys,
)
from .context import Context
from .votes import observed_quorum

#: Findings of equal severity are reported in this order.
CHECKS: tuple[t.Callable[[Context], Findings], ...] = (
    consensus.check_agreement,
    clones.check_clones,
    engines.check_startable,
    engines.check_enabled,
    engines.check_stopped_containers,
    engines.check_unattached_containers,
    clocks.check_skew,
    clocks.check_certificates_valid,
    advertised.check_usable,
    managers.check_addresses,
    network.check_ports,
    consensus.check_leader,
    managers.check_stale,
    managers.check_reachable,
    managers.check_locked,
    managers.check_all_queried,
    managers.check_stays_down,
    consensus.check_fault_tolerance,
    consensus.check_zones,
    nodes.check_hostnames,
    nodes.check_states,
    silence.check_members,
    silence.check_processes,
    silence.check_answers,
    nodes.check_removed,
    engines.check_versions,
    engines.check_known_defects,
    network.check_ingress,
    network.check_host_networking,
    network.check_forwarding,
    network.check_subnets,
    services.check_readable,
    sick_services.check_references,
    mounted_data.check_mounted_data,
    services.check_tasks,
    nodes.check_paused,
    services.check_global_services,
    sick_services.check_revived_containers,
    sick_services.check_covered_mounts,
    sick_services.check_volume_options,
    sick_services.check_crashes,
    sick_services.check_updates,
    services.check_stuck_tasks,
    jobs.check_unclear_jobs,
    services.check_left_data,
    services.check_local_data,
    moves.check_unfinished_move,
    moves.check_undone_moves,
    overrides.check_temporary_changes,
    overrides.check_owed_hooks,
    certificates.check_node_certificates,
    certificates.check_root_ca_expiry,
    certificates.check_root_rotation,
    disks.check_full_disks,
    disks.check_state_directories,
    unlock_keys.check_escrowed,
    certificates.check_root_ca_age,
    unlock_keys.check_age,
    backups.check_replaced_swarm,
    backups.check_archives,
    backups.check_workers,
    expectations.check_expectations,
)


def assess(context: Context) -> SwarmHealth:
    swarm = context.swarm
    cluster = context.cluster
    newest = newest_archive(context.archives, context.play.now)
    member_ids = {*context.hosts, *(node.id for node in context.nodes if node.manager)}
    members = [_member(context, node_id) for node_id in sorted(member_ids)]
    found = (finding for check in CHECKS for finding in check(context))
    findings = _reported(context.play, swarm.cluster_id, members, found)
    quorum = observed_quorum(context)
    return SwarmHealth(
        cluster_id=swarm.cluster_id,
        host=swarm.host,
        hosts=sorted(swarm.infos),
        worst=findings[0].severity if findings else None,
        findings=findings,
        summary=_summary(swarm.cluster_id, findings, quorum, members),
        quorum=quorum,
        autolock=cluster.autolock if cluster else None,
        root_ca_issued=cluster.root_ca_issued if cluster else None,
        root_ca_expires=cluster.root_ca_expires if cluster else None,
        reaches_back_to=reaches_back_to(context.archives, context.play.now),
        newest_archive=NewestArchive(newest.path, newest.size, created_at(newest)) if newest else None,
        members=members,
        nodes=context.nodes,
        services=swarm.view.facts.services or [],
        services_below=sum(finding.id == "service_below_replicas" for finding in findings),
        profile=context.profile,
        archives=[archive for archive in context.archives if archive.manifest],
        unlock_keys=(context.key.escrow or []) if context.key else [],
        idle_services=_idle_services(context),
    )


def _idle_services(context: Context) -> dict[str, str]:
    """Return the activity of each idle service, by name."""
    idle = {}
    for service in context.workloads.services:
        activity = context.workloads.activity(service)
        if activity.is_idle:
            idle[service["Spec"]["Name"]] = activity.value
    return idle


def with_findings(play: Play, swarm: SwarmHealth, found: t.Iterable[Finding]) -> SwarmHealth:
    """Return a swarm's health with the findings of a later check in place of its own, and with a new summary."""
    findings = _reported(play, swarm.cluster_id, swarm.members, found)
    summary = _summary(swarm.cluster_id, findings, swarm.quorum, swarm.members)
    return dataclasses.replace(
        swarm, findings=findings, worst=findings[0].severity if findings else None, summary=summary
    )


def _reported(
    play: Play, cluster_id: str, members: t.Iterable[NodeHealth], found: t.Iterable[Finding]
) -> list[Finding]:
    """Return the findings that the site has not accepted, most severe first."""
    names = ((member.host, member.hostname, member.node_id) for member in members)
    accepted = AcceptedFindings(play.shared.swarm_accepted_findings, names)
    findings = [
        dataclasses.replace(finding, object=finding.object or cluster_id)
        for finding in found
        if finding.id in UNCERTAIN_STATE or not accepted.covers(finding.id, finding.object)
    ]
    emptied = mounted_data.services_without_data(findings)  # a pin would tie them to their empty volumes
    findings = [finding for finding in findings if finding.id != "service_unpinned" or finding.object not in emptied]
    return sorted(findings, key=lambda finding: SEVERITIES.index(finding.severity))


def _summary(cluster_id: str, findings: list[Finding], quorum: QuorumHealth | None, members: list[NodeHealth]) -> str:
    """Count the errors and warnings of a swarm, and describe its quorum."""
    counts = collections.Counter(finding.severity for finding in findings if finding.severity != "info")
    state = ", ".join(counted(count, severity) for severity, count in counts.items()) or "healthy"
    leader = next((member.name for member in members if member.leader), "none")
    managers = say.text(t"{quorum_summary(quorum)}, leader {leader}") if quorum else "no leader"
    return say.text(t"{say.swarm_label(cluster_id)}{state}; {managers}")


def _member(context: Context, node_id: str) -> NodeHealth:
    node = next((node for node in context.nodes if node.id == node_id), None)
    host = context.hosts.get(node_id, "")
    info = context.swarm.infos[host] if host else HostInfo()
    directory = info.state_directory
    return NodeHealth(
        node_id=node_id,
        host=host,
        hostname=node.hostname if node else info.hostname,
        state=info.state if host else None,
        is_manager=node.manager is not None if node else directory.role == "manager",
        reachable=bool(node and node.is_reachable),
        leader=bool(node and node.is_leader),
        availability=node.availability if node else None,
        zone=node.labels.get(context.play.shared.swarm_zone_label) if node else None,
        engine_version=node.engine_version if node else None,
        state_size=directory.size,
        certificate_expires=directory.certificate_expires,
        free=directory.free,
        snapshot_size=directory.snapshot_size,
        raft_index=directory.raft.commit_index if directory.raft else None,
    )
