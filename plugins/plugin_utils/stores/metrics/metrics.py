# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics of a swarm, in the Prometheus text format.

There is one file per swarm and kind of run, so no series appears in two files.
"""

import dataclasses
import typing as t

from ....module_utils.moment import is_past, moment
from ..points.point.manifest import Point
from ..points.point.readiness import OUTCOMES, Readiness

_PREFIX = "quorate_swarm_"

#: All metrics, without their prefix. All are gauges, because no state is kept between runs.
HELP = {
    "health_timestamp_seconds": "When the health of this swarm was checked, in seconds since 1970.",
    "findings": "Number of findings, by severity.",
    "has_leader": "Whether any queried manager sees a leader.",
    "managers": "Members of the quorum, reachable or not.",
    "managers_reachable": "Members of the quorum that can be reached.",
    "managers_may_fail": "How many more managers may fail now.",
    "fault_tolerance": "How many managers may fail when all are reachable.",
    "autolock": "Whether managers are locked after a restart.",
    "root_ca_expiry_timestamp_seconds": "When the certificate of the root CA expires, in seconds since 1970.",
    "nodes": "Nodes by state.",
    "services": "Services.",
    "services_below_replicas": "Services that run fewer tasks than they should.",
    "newest_archive_timestamp_seconds": "When the newest good archive was made, in seconds since 1970.",
    "newest_archive_size_bytes": "Size of the newest good archive.",
    "manager_reachable": "Whether this manager can be reached by the others.",
    "manager_leader": "Whether this manager leads the swarm.",
    "certificate_expiry_timestamp_seconds": "When the certificate of this node expires, in seconds since 1970.",
    "state_directory_size_bytes": "Size of the state directory of this node.",
    "state_directory_free_bytes": "Free space for the state directory of this node.",
    "raft_snapshot_size_bytes": "Size of the newest raft snapshot of this manager.",
    "raft_index": "Last index of the raft log that this manager knows to be committed.",
    "last_backup_timestamp_seconds": "When the last good backup was made, in seconds since 1970.",
    "last_backup_size_bytes": "Size of the archive of the last good backup.",
    "backup_duration_seconds": "How long the last good backup took.",
    "backup_copied": "Whether the copy of the last good backup at this destination was read back and verified.",
    "manager_downtime_seconds": "How long the manager was stopped for the last good backup.",
    "last_verification_timestamp_seconds": "When an archive last passed verification, in seconds since 1970, by level.",
    "last_verified_archive_timestamp_seconds": "When the last verified archive was created, in seconds since 1970, by level.",
    "last_drill_timestamp_seconds": "When the last restore drill succeeded, in seconds since 1970.",
    "drill_duration_seconds": "How long the last good drill took.",
    "data_repository_readable": "Whether the recovery points and their verifications could be read.",
    "volume_selected": "Whether this volume or bind mount is selected for data backups.",
    "volume_backup_timestamp_seconds": "When this volume was last backed up, in seconds since 1970.",
    "volume_verification_timestamp_seconds": "When a backup of this volume was last verified, in seconds since 1970.",
    "data_backup_run_timestamp_seconds": "When the last data backup ended, complete or not, in seconds since 1970.",
    "data_backup_complete": "Whether the last data backup stored a complete recovery point.",
    "data_backup_copied": "Whether the last data backup brought this copy up to date (label target).",
    "recovery_point_timestamp_seconds": "When the last complete recovery point was made, in seconds since 1970.",
    "recovery_point_size_bytes": "Size of the data in the last complete recovery point, before deduplication.",
    "recovery_point_pause_seconds": "Longest pause of a container for the last complete recovery point.",
    "recovery_point_volume_timestamp_seconds": "When this volume was copied for the last complete recovery point, in seconds since 1970.",
    "recovery_known": "Whether it is known which services would return after the loss of all hosts.",
    "recovery_services": "Working services by what a restore on blank hosts would make of them.",
    "recovery_gaps": "Gaps in the recovery of this working service that are not accepted.",
    "recovery_data_timestamp_seconds": "When the oldest data that this service would get was copied, in seconds since 1970.",
}

#: The name, labels and value of a metric.
Sample = tuple[str, t.Mapping[str, str], float | None]


@dataclasses.dataclass(frozen=True)
class MetricsFile:
    """A file for the textfile collector of node_exporter."""

    file: str
    text: str


@dataclasses.dataclass(frozen=True)
class VerifiedArchive:
    """An archive that passed verification."""

    cluster_id: str
    created: str
    drill_seconds: float | None = None  #: None if there was no drill


def backup_metrics(
    *,
    cluster_id: str,
    created: str,
    size: int | None,
    seconds: float,
    downtime: float | None,
    copied: t.Sequence[tuple[str, bool]],
) -> MetricsFile:
    """Return the metrics of a successful backup. `copied` lists each destination, and whether its copy was verified."""
    samples: list[Sample] = [
        ("last_backup_timestamp_seconds", {}, moment(created)),
        ("last_backup_size_bytes", {}, size),
        ("backup_duration_seconds", {}, seconds),
        *(("backup_copied", {"target": target}, is_verified) for target, is_verified in copied),
        ("manager_downtime_seconds", {}, downtime),
    ]
    return render("backup", cluster_id, samples)


def data_run_metrics(
    cluster_id: str, is_complete: bool, now: float, copied: t.Iterable[tuple[str, bool]] = ()
) -> MetricsFile:
    """Return the metrics that every run of backup_data writes."""
    samples: list[Sample] = [("data_backup_run_timestamp_seconds", {}, now), ("data_backup_complete", {}, is_complete)]
    samples += [("data_backup_copied", {"target": name}, is_good) for name, is_good in copied]
    return render("backup_data", cluster_id, samples)


def point_metrics(point: Point, size: int, paused: float) -> MetricsFile:
    """Return the metrics of a complete recovery point. They have their own file, which a failed run leaves as it is."""
    samples: list[Sample] = [
        ("recovery_point_timestamp_seconds", {}, moment(point.created)),
        ("recovery_point_size_bytes", {}, size),
        ("recovery_point_pause_seconds", {}, paused),
    ]
    for copy in point.copies:
        labels = volume_labels(copy.node_id, point.hostname(copy.node_id), copy.kind, copy.source)
        samples.append(
            ("recovery_point_volume_timestamp_seconds", {**labels, "method": copy.method}, moment(copy.created))
        )
    return render("recovery_point", point.cluster_id, samples)


def readiness_metrics(readiness: Readiness) -> MetricsFile:
    """Return the metrics of the recovery forecast. backup_data, verify_backup and health all replace this one file."""
    samples: list[Sample] = [("recovery_known", {}, not readiness.problem)]
    outcomes = [service.outcome for service in readiness.working]
    if not readiness.problem:
        samples += [("recovery_services", {"outcome": outcome}, outcomes.count(outcome)) for outcome in OUTCOMES]
    for service in readiness.working:
        samples.append(("recovery_gaps", {"service": service.name}, len(service.alarms)))
        if service.data_time:
            samples.append(("recovery_data_timestamp_seconds", {"service": service.name}, moment(service.data_time)))
    return render("readiness", readiness.cluster_id, samples)


def volume_labels(node_id: str, hostname: str, kind: str, source: str) -> dict[str, str]:
    return {"node_id": node_id, "hostname": hostname, "kind": kind, "source": source}


def verification_metrics(good_archives: t.Sequence[VerifiedArchive], level: str, now: float) -> list[MetricsFile]:
    """Return the metrics of each swarm's newest verified archive. Archives dated in the future are ignored."""
    newest: dict[str, VerifiedArchive] = {}
    for archive in sorted(good_archives, key=lambda archive: archive.created, reverse=True):
        if is_past(archive.created, now):
            newest.setdefault(archive.cluster_id, archive)
    return [
        render(f"verify_{level}", cluster_id, _verification_samples(newest[cluster_id], level, now))
        for cluster_id in sorted(newest)
    ]


def _verification_samples(archive: VerifiedArchive, level: str, now: float) -> t.Iterator[Sample]:
    yield "last_verification_timestamp_seconds", {"level": level}, now
    yield "last_verified_archive_timestamp_seconds", {"level": level}, moment(archive.created)
    if archive.drill_seconds is not None:
        yield "last_drill_timestamp_seconds", {}, now
        yield "drill_duration_seconds", {}, archive.drill_seconds


def render(kind: str, cluster_id: str, samples: t.Iterable[Sample]) -> MetricsFile:
    """Format the samples of one swarm as a Prometheus text file. Samples without a value are left out."""
    families: dict[str, list[str]] = {}
    for name, labels, value in samples:
        if value is None:
            continue
        pairs = ",".join(f'{key}="{_escaped(text)}"' for key, text in {"cluster_id": cluster_id, **labels}.items())
        number = int(value) if isinstance(value, bool) else round(value, 3)
        families.setdefault(name, []).append(f"{_PREFIX}{name}{{{pairs}}} {number!r}")
    lines = []
    for name, found in families.items():
        lines += [f"# HELP {_PREFIX}{name} {HELP[name]}", f"# TYPE {_PREFIX}{name} gauge", *found]
    return MetricsFile(f"{_PREFIX}{kind}_{cluster_id}.prom", "\n".join(lines) + "\n")


def _escaped(text: str) -> str:
    return str(text).replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
