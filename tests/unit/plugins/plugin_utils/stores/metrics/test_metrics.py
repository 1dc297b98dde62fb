# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is written for Prometheus, and that the alerts, the dashboard and the documentation speak of what is written."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.gauges import health_metrics
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.metrics.metrics import (
    HELP,
    VerifiedArchive,
    backup_metrics,
    data_run_metrics,
    point_metrics,
    readiness_metrics,
    verification_metrics,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.readiness import (
    Readiness,
    RecoveryGap,
    ServiceReadiness,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.health.result import (
    DataHealth,
    LastBackup,
    LastVerification,
    SwarmHealth,
    SwarmHealthStats,
    VolumeHealth,
)
from ansible_collections.quorate.swarm.tests.unit.partial_results import decode_partial
from ansible_collections.quorate.swarm.tests.unit.recovery_points import POINT, copy, point

COLLECTION = Path(__file__).resolve().parents[6]
MEMBER = {
    "node_id": "id-m1",
    "hostname": 'the "first"\n',
    "is_manager": True,
    "reachable": True,
    "leader": False,
    "certificate_expires": "1970-01-02T00:00:00Z",
    "state_size": 64,
    "free": 1000,
    "snapshot_size": 0,
    "raft_index": 42,
}
SWARM: dict[str, Any] = {
    "cluster_id": "blue",
    "findings": [
        {"id": "service_below_replicas", "severity": "error"},
        {"id": "manager_locked", "severity": "error"},
        {"id": "root_rotation", "severity": "info"},
    ],
    "quorum": {"leader": "id-m2", "managers": 3, "reachable": 2, "can_lose": 0, "fault_tolerance": 1},
    "autolock": True,
    "root_ca_expires": "1970-01-01T00:01:00Z",
    "nodes": [{"state": "ready"}] * 3 + [{"state": "down"}],
    "services": [{}] * 7,
    "newest_archive": {"created": "1970-01-01T00:00:05Z", "size": 9},
    "members": [MEMBER, {**MEMBER, "node_id": "id-w1", "hostname": "w1", "is_manager": False}],
}
CREATED = "1970-01-01T00:00:05Z"
DRILLED = VerifiedArchive("blue", CREATED, drill_seconds=3.5)


def metrics_of_health(swarm, now):
    return encode(health_metrics(SwarmHealthStats.of(decode_partial(SwarmHealth, swarm)), now))


def metrics_of_backup(downtime, copied):
    return encode(
        backup_metrics(cluster_id="blue", created=CREATED, size=9, seconds=3.5, downtime=downtime, copied=copied)
    )


def verify_metrics(archives, level, now):
    return encode(verification_metrics(archives, level, now))


def samples(*files: dict[str, str]) -> dict[str, str]:
    """The samples of all files, without what each begins with."""
    found: dict[str, str] = {}
    for file in files:
        for line in file["text"].splitlines():
            if not line.startswith("#"):
                name, value = line.rsplit(" ", 1)
                assert name not in found
                found[name.replace("quorate_swarm_", "").replace('cluster_id="blue"', "blue")] = value
    return found


def test_health() -> None:
    file = metrics_of_health(SWARM, 100.0)
    assert file["file"] == "quorate_swarm_health_blue.prom"
    assert file["text"].endswith("\n")
    assert file["text"].count("# TYPE quorate_swarm_findings gauge\n") == 1
    node = 'blue,node_id="id-m1",hostname="the \\"first\\"\\n"'
    other = 'blue,node_id="id-w1",hostname="w1"'
    assert samples(file) == {
        "health_timestamp_seconds{blue}": "100.0",
        'findings{blue,severity="error"}': "2",
        'findings{blue,severity="warning"}': "0",
        'findings{blue,severity="info"}': "1",
        "has_leader{blue}": "1",
        "managers{blue}": "3",
        "managers_reachable{blue}": "2",
        "managers_may_fail{blue}": "0",
        "fault_tolerance{blue}": "1",
        "autolock{blue}": "1",
        "root_ca_expiry_timestamp_seconds{blue}": "60",
        'nodes{blue,state="down"}': "1",
        'nodes{blue,state="ready"}': "3",
        "services{blue}": "7",
        "services_below_replicas{blue}": "1",
        "newest_archive_timestamp_seconds{blue}": "5",
        "newest_archive_size_bytes{blue}": "9",
        f"manager_reachable{{{node}}}": "1",
        f"manager_leader{{{node}}}": "0",
        f"certificate_expiry_timestamp_seconds{{{node}}}": "86400",
        f"certificate_expiry_timestamp_seconds{{{other}}}": "86400",
        f"state_directory_size_bytes{{{node}}}": "64",
        f"state_directory_size_bytes{{{other}}}": "64",
        f"state_directory_free_bytes{{{node}}}": "1000",
        f"state_directory_free_bytes{{{other}}}": "1000",
        f"raft_snapshot_size_bytes{{{node}}}": "0",
        f"raft_index{{{node}}}": "42",
    }


def test_what_is_not_known_is_left_out() -> None:
    """Nobody knows who is reachable when the quorum is lost. That there is no leader is known."""
    lost = {**SWARM, "quorum": None, "autolock": None, "root_ca_expires": None, "nodes": [], "newest_archive": None}
    found = samples(metrics_of_health({**lost, "members": []}, 100.0))
    assert {name for name in found if not name.startswith("findings")} == {
        "health_timestamp_seconds{blue}",
        "has_leader{blue}",
    }
    assert found["has_leader{blue}"] == "0"


def test_backup() -> None:
    assert samples(metrics_of_backup(3.14159, [("/srv on store", True), ("restic", False)])) == {
        "last_backup_timestamp_seconds{blue}": "5",
        "last_backup_size_bytes{blue}": "9",
        "backup_duration_seconds{blue}": "3.5",
        'backup_copied{blue,target="/srv on store"}': "1",
        'backup_copied{blue,target="restic"}': "0",
        "manager_downtime_seconds{blue}": "3.142",
    }


def test_a_drill_is_told_and_kept_by_verifications_of_less() -> None:
    """Each level has a file of its own, so that a verification of files does not make anybody forget the drill."""
    older = VerifiedArchive("blue", "1970-01-01T00:00:01Z", drill_seconds=3.5)
    (drill,) = verify_metrics([older, DRILLED], "boot", 100.0)
    assert drill["file"] == "quorate_swarm_verify_boot_blue.prom"
    assert samples(drill) == {
        'last_verification_timestamp_seconds{blue,level="boot"}': "100.0",
        'last_verified_archive_timestamp_seconds{blue,level="boot"}': "5",
        "last_drill_timestamp_seconds{blue}": "100.0",
        "drill_duration_seconds{blue}": "3.5",
    }
    assert list(samples(*verify_metrics([VerifiedArchive("blue", CREATED)], "files", 100.0))) == [
        'last_verification_timestamp_seconds{blue,level="files"}',
        'last_verified_archive_timestamp_seconds{blue,level="files"}',
    ]
    assert verify_metrics([], "files", 100.0) == []


def test_a_path_cannot_break_out_of_its_label() -> None:
    text = point_metrics(point(copy('/srv/"a"\\\nup 1')), 9, 0.5).text
    assert r'source="/srv/\"a\"\\\nup 1",method="pause"} 1769824805' in text.splitlines()[-1]


GAP = RecoveryGap("image", "", "")
READINESS = Readiness(
    "blue",
    POINT,
    [
        ServiceReadiness("db", "returns", True, data_time="1970-01-01T00:00:05Z"),
        ServiceReadiness("web", "will not return", True, [GAP]),
        ServiceReadiness("stopped", "will not return", False, [GAP]),
    ],
)


@pytest.mark.parametrize(("accepted", "count"), [([], "1"), (["recovery_gap:web"], "0")])
def test_only_open_gaps_of_working_services_reach_the_alert(accepted, count) -> None:
    found = samples(encode(readiness_metrics(READINESS.accepting(accepted))))
    assert found['recovery_gaps{blue,service="web"}'] == count
    assert found['recovery_services{blue,outcome="will not return"}'] == "1"
    assert "stopped" not in str(found)


def test_every_metric_is_written_by_some_run() -> None:
    backup = metrics_of_backup(3, [("restic", True)])
    files = [metrics_of_health(SWARM, 100.0), backup, *verify_metrics([DRILLED], "boot", 100.0)]
    last = (
        LastBackup("1970-01-01T00:00:05Z", "dump", 9, POINT, True),
        LastVerification("1970-01-01T00:00:07Z", POINT, "checked"),
    )
    data = DataHealth([VolumeHealth("id-m1", "m1", "volume", "data", [], "", False, *last)], POINT, [], POINT, "", "")
    of_data = health_metrics(decode_partial(SwarmHealthStats, {}), 100.0, data)
    files += encode(
        [of_data, data_run_metrics("blue", True, 100.0, [("offsite", True)]), point_metrics(point(copy()), 9, 0.5)]
    )
    files.append(encode(readiness_metrics(READINESS)))
    assert {name.partition("{")[0] for name in samples(*files)} == set(HELP)


@pytest.mark.parametrize(
    "name", ["docs/metrics/alerts.yml", "docs/metrics/dashboard.json", "docs/integration/metrics.md"]
)
def test_what_is_documented_is_written(name: str) -> None:
    text = (COLLECTION / name).read_text(encoding="utf-8")
    used = set(re.findall(r"\bquorate_swarm_([a-z_]+[a-z])\b", text)) - {"health"}
    assert used - set(HELP) == set()
    if name.endswith(".md"):
        explained = dict(re.findall(r"(?m)^- `quorate_swarm_(\w+)[^`]*`: (.*)", text))
        assert explained
        assert explained == {metric: HELP[metric] for metric in explained}
        assert used == set(HELP)
