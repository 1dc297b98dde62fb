# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Prometheus metrics of a health check."""

import typing as t

from ....module_utils.moment import moment
from ...stores.metrics.metrics import MetricsFile, Sample, render, volume_labels
from ...stores.points.point.manifest import created_of
from ...stores.points.sources.swarm_data import ANONYMOUS
from ...swarm.health.finding import SEVERITIES
from ...swarm.health.result import DataHealth, SwarmHealthStats


def health_metrics(swarm: SwarmHealthStats, now: float, data: DataHealth | None = None) -> MetricsFile:
    samples = [
        *_swarm_samples(swarm, now),
        *_archive_samples(swarm, data),
        *_member_samples(swarm),
        *(_data_samples(data) if data else ()),
    ]
    return render("health", swarm.cluster_id, samples)


def _swarm_samples(swarm: SwarmHealthStats, now: float) -> t.Iterator[Sample]:
    quorum = swarm.quorum
    yield "health_timestamp_seconds", {}, now
    for severity in SEVERITIES:
        yield "findings", {"severity": severity}, sum(finding.severity == severity for finding in swarm.findings)
    yield "has_leader", {}, bool(quorum and quorum.leader)
    if quorum:
        yield "managers", {}, quorum.managers
        yield "managers_reachable", {}, quorum.reachable
        yield "managers_may_fail", {}, quorum.can_lose
        yield "fault_tolerance", {}, quorum.fault_tolerance
    yield "autolock", {}, swarm.autolock
    if swarm.root_ca_expires:
        yield "root_ca_expiry_timestamp_seconds", {}, moment(swarm.root_ca_expires)
    for state, count in sorted(swarm.nodes.items()):
        yield "nodes", {"state": state}, count
    if quorum:
        yield "services", {}, swarm.services
        yield "services_below_replicas", {}, sum(finding.id == "service_below_replicas" for finding in swarm.findings)


def _archive_samples(swarm: SwarmHealthStats, data: DataHealth | None) -> t.Iterator[Sample]:
    """Return the metrics of the newest archive. A recovery point records when its archive was made, but not its size."""
    in_file = swarm.newest_archive.created if swarm.newest_archive else ""
    if created := max(in_file, created_of(data.archive_point) if data else ""):
        yield "newest_archive_timestamp_seconds", {}, moment(created)
    if swarm.newest_archive:
        yield "newest_archive_size_bytes", {}, swarm.newest_archive.size


def _member_samples(swarm: SwarmHealthStats) -> t.Iterator[Sample]:
    for member in swarm.members:
        labels = {"node_id": member.node_id, "hostname": member.hostname}
        if member.is_manager and swarm.quorum:
            yield "manager_reachable", labels, member.reachable
            yield "manager_leader", labels, member.leader
        if member.certificate_expires:
            yield "certificate_expiry_timestamp_seconds", labels, moment(member.certificate_expires)
        yield "state_directory_size_bytes", labels, member.state_size
        yield "state_directory_free_bytes", labels, member.free
        if member.is_manager:
            yield "raft_snapshot_size_bytes", labels, member.snapshot_size
            yield "raft_index", labels, member.raft_index


def _data_samples(data: DataHealth) -> t.Iterator[Sample]:
    yield "data_repository_readable", {}, not (data.problem or data.record_problem)
    for volume in data.volumes:
        if volume.skipped == ANONYMOUS:  # each task would add a series
            continue
        labels = volume_labels(volume.node_id, volume.hostname, volume.kind, volume.source)
        backup = volume.backup
        verification = volume.verification
        yield "volume_selected", labels, not volume.skipped
        if backup:
            yield "volume_backup_timestamp_seconds", {**labels, "method": backup.method}, moment(backup.time)
        if verification:
            labels = {**labels, "result": verification.result}
            yield "volume_verification_timestamp_seconds", labels, moment(verification.time)
