# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics of a swarm, in the text format that Prometheus reads. Pure.

Each file holds what one kind of run knows of one swarm, so that no metric of a swarm is ever in two files.
"""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.moment import has_come, moment
from ansible_collections.quorate.swarm.plugins.plugin_utils.findings import SEVERITIES, newest_archive
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Info

_PREFIX = "quorate_swarm_"

#: All metrics, without their prefix. Each is a gauge: a run writes what is, and nothing counts from run to run.
HELP = {
    "health_timestamp_seconds": "When the health of this swarm was judged, in seconds since 1970.",
    "findings": "What is not as it should be, by severity.",
    "has_leader": "Whether a manager that was asked has a leader.",
    "managers": "Members of the quorum, reachable or not.",
    "managers_reachable": "Members of the quorum that can be reached.",
    "managers_may_fail": "How many more managers may fail now.",
    "fault_tolerance": "How many managers may fail when all are reachable.",
    "autolock": "Whether managers are locked after a restart.",
    "root_ca_expiry_timestamp_seconds": "When the certificate of the root CA ends, in seconds since 1970.",
    "nodes": "Nodes by state.",
    "services": "Services.",
    "services_below_replicas": "Services that run fewer tasks than they should.",
    "newest_archive_timestamp_seconds": "When the newest good archive was made, in seconds since 1970.",
    "newest_archive_size_bytes": "Size of the newest good archive.",
    "manager_reachable": "Whether this manager can be reached by the others.",
    "manager_leader": "Whether this manager leads the swarm.",
    "certificate_expiry_timestamp_seconds": "When the certificate of this node ends, in seconds since 1970.",
    "state_directory_size_bytes": "Size of the state directory of this node.",
    "state_directory_free_bytes": "Free space where the state directory of this node is.",
    "raft_snapshot_size_bytes": "Size of the newest raft snapshot of this manager.",
    "raft_index": "Last index of the raft log that this manager knows to be committed.",
    "last_backup_timestamp_seconds": "When the last good backup was made, in seconds since 1970.",
    "last_backup_size_bytes": "Size of the archive of the last good backup.",
    "backup_duration_seconds": "How long the last good backup took.",
    "backup_copied": "Whether the copy of the last good backup in this place was read back and found to be the same.",
    "manager_downtime_seconds": "How long the manager was stopped for the last good backup.",
    "last_verification_timestamp_seconds": "When an archive was last found to be good, in seconds since 1970, by level.",
    "last_verified_archive_timestamp_seconds": "When the archive was made that was found to be good, in seconds since 1970, by level.",
    "last_drill_timestamp_seconds": "When the swarm last came back from an archive in a drill, in seconds since 1970.",
    "drill_duration_seconds": "How long the last good drill took.",
}

Sample = t.Tuple[str, t.Mapping[str, t.Any], t.Union[float, int, bool, None]]
#: A file for the textfile collector of node_exporter: its C(file) name and its C(text).
File = t.Dict[str, str]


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
    """Return the metrics of a successful backup. C(copied) lists each destination, and whether its copy was verified."""
    samples: list[Sample] = [
        ("last_backup_timestamp_seconds", {}, moment(created)),
        ("last_backup_size_bytes", {}, size),
        ("backup_duration_seconds", {}, seconds),
        *(("backup_copied", {"target": target}, is_verified) for target, is_verified in copied),
        ("manager_downtime_seconds", {}, downtime),
    ]
    return render("backup", cluster_id, samples)


def verification_metrics(good_archives: t.Sequence[VerifiedArchive], level: str, now: float) -> list[MetricsFile]:
    """Return the metrics of each swarm's newest verified archive. Archives dated in the future are ignored."""
    newest: dict[str, VerifiedArchive] = {}
    for archive in sorted(good_archives, key=lambda archive: archive.created, reverse=True):
        if has_come(archive.created, now):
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
    """Format the samples of one swarm. Samples without a value are left out."""
    return MetricsFile(**_file(kind, cluster_id, samples))


def metrics_of_health(swarm: Info, now: float) -> File:
    """What the role health has found of a swarm."""
    return _file("health", swarm["cluster_id"], _health(swarm, now))


def metrics_of_backup(result: Info) -> File:
    """What swarm_backup has returned, with the C(copies) of its archive."""
    return _file("backup", result["manifest"]["cluster"]["id"], _backup(result))


def verify_metrics(archives: t.Sequence[Info], level: str, now: float) -> list[File]:
    """What the role verify_backup has found at a level: for each swarm its newest good archive."""
    clusters = sorted({entry["manifest"]["cluster"]["id"] for entry in archives if entry["good"]})
    newest = {cluster: newest_archive(archives, cluster, now) for cluster in clusters}
    return [
        _file(f"verify_{level}", cluster, _verified(entry, level, now)) for cluster, entry in newest.items() if entry
    ]


def _file(kind: str, cluster_id: str, samples: t.Iterable[Sample]) -> File:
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
    return {"file": f"{_PREFIX}{kind}_{cluster_id}.prom", "text": "\n".join(lines) + "\n"}


def _escaped(text: t.Any) -> str:
    return str(text).replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def _moment(text: str | None) -> float | None:
    return moment(text) if text else None


def _health(swarm: Info, now: float) -> t.Iterator[Sample]:
    quorum = swarm["quorum"] or {}
    newest = swarm["newest_archive"] or {}
    yield "health_timestamp_seconds", {}, now
    for severity in SEVERITIES:
        found = [finding for finding in swarm["findings"] if finding["severity"] == severity]
        yield "findings", {"severity": severity}, len(found)
    yield "has_leader", {}, bool(quorum.get("leader"))
    yield "managers", {}, quorum.get("managers")
    yield "managers_reachable", {}, quorum.get("reachable")
    yield "managers_may_fail", {}, quorum.get("can_lose")
    yield "fault_tolerance", {}, quorum.get("fault_tolerance")
    yield "autolock", {}, swarm["autolock"]
    yield "root_ca_expiry_timestamp_seconds", {}, _moment(swarm["root_ca_expires"])
    for state, count in sorted(collections.Counter(node["state"] for node in swarm["nodes"]).items()):
        yield "nodes", {"state": state}, count
    if quorum:
        below = [finding for finding in swarm["findings"] if finding["id"] == "service_below_replicas"]
        yield "services", {}, len(swarm["services"])
        yield "services_below_replicas", {}, len(below)
    yield "newest_archive_timestamp_seconds", {}, _moment(newest.get("created"))
    yield "newest_archive_size_bytes", {}, newest.get("size")
    for member in swarm["members"]:
        labels = {"node_id": member["node_id"], "hostname": member["hostname"]}
        if member["is_manager"] and quorum:
            yield "manager_reachable", labels, member["reachable"]
            yield "manager_leader", labels, member["leader"]
        yield "certificate_expiry_timestamp_seconds", labels, _moment(member["certificate_expires"])
        yield "state_directory_size_bytes", labels, member["state_size"]
        yield "state_directory_free_bytes", labels, member["free"]
        if member["is_manager"]:
            yield "raft_snapshot_size_bytes", labels, member["snapshot_size"]
            yield "raft_index", labels, member["raft_index"]


def _backup(result: Info) -> t.Iterator[Sample]:
    yield "last_backup_timestamp_seconds", {}, moment(result["manifest"]["created"])
    yield "last_backup_size_bytes", {}, result["size"]
    yield "backup_duration_seconds", {}, sum(step["seconds"] for step in result["steps"])
    for copy in result.get("copies") or ():
        yield "backup_copied", {"target": copy["target"]}, not copy["problem"]
    yield "manager_downtime_seconds", {}, result["downtime"]


def _verified(entry: Info, level: str, now: float) -> t.Iterator[Sample]:
    yield "last_verification_timestamp_seconds", {"level": level}, now
    yield "last_verified_archive_timestamp_seconds", {"level": level}, moment(entry["manifest"]["created"])
    if entry.get("boot"):
        yield "last_drill_timestamp_seconds", {}, now
        yield "drill_duration_seconds", {}, sum(step["seconds"] for step in entry["boot"]["steps"])
