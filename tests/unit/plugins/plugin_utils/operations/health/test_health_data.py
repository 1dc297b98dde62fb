# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.message import Kind, kind_of, walk
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.printed_messages import PrintedMessages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.lines import brief_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.report import planner as report
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Flaw, SavedImage
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.readiness import Readiness
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import Verified
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import BackupStatus, SwarmBackups
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.health.finding import Finding
from ansible_collections.quorate.swarm.tests.unit.hosts import fleet, play
from ansible_collections.quorate.swarm.tests.unit.recovery_points import POINT, copy, point, use
from ansible_collections.quorate.swarm.tests.unit.workloads import database, running, with_workloads

BACKED_UP = point(copy("data", use()))
READY = Readiness("blue", POINT)
HEALTHY = {
    "cluster_id": "blue",
    "host": "m1",
    "quorum": {"managers": 1, "reachable": 1, "can_lose": 0},
    "members": [{"node_id": "id-m1", "host": "m1", "hostname": "m1", "leader": True}],
}


def judged(
    *points, verified=(), status=None, hours=1, labels=None, volumes=(), earlier=(), mounts=(), copies=(), **options
):
    """The health of a swarm whose service db has the volume data on m1, some hours after the backup."""
    service = database()
    service["Spec"]["Labels"] = {"quorate.swarm.backup": "true"} if labels is None else labels
    service["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] += mounts
    infos = with_workloads(fleet(), [service], running("db", "m1"))
    described = {"id": service["ID"], "image": "db:1", "replicas": [{"slot": 1, "node_id": "id-m1", "task": "task"}]}
    for host, info in infos.items():
        info["data"] = {"services": [described], "volumes": [{"name": "data"}, *volumes] if host == "m1" else []}
    infos["m1"]["data"]["storage"] = {"hostname": "m1", "copies": list(copies)}
    status = status or encode(
        BackupStatus({"blue": SwarmBackups(list(points), list(verified), readiness=READY if points else None)})
    )
    task_results = {
        "result": {"m1": {"swarms": [{**HEALTHY, "findings": list(earlier)}]}},
        "repositories": {"m1": {"steps": {"m1": ["blue"]}}},
        "plan": {"m1": {"archives": []}},
        "backups": {"m1": status},
    }
    now = moment("2026-01-31T02:00:05Z") + hours * 3600
    return health.judge_data(
        dataclasses.replace(
            play(infos, task_results=task_results, swarm_metrics_directory="/metrics", **options), now=now
        )
    )


def findings(result):
    return [(finding.id, finding.severity) for finding in result.swarms[0].findings]


def verification(result, node="id-m1", time="2026-01-31T02:30:00Z"):
    return Verified(node, "m1", "volume", "data", time, POINT, result)


def page_rows(result, title="Application data"):
    page = (
        report.plan(play({"m1": {}}, task_results={"health_result": {"m1": encode(result)}}, directory="/srv/www"))
        .pages[0]
        .page
    )
    (section,) = (each for each in page.cards[0].sections if each.title == title)
    return [[cell.text for cell in row] for row in section.tables[0].rows]


def test_a_recent_backup_is_shown_everywhere():
    result = judged(point(copy("data", use(), method="live")), verified=[verification("restored")])
    backup, verified = (
        "2026-01-31T02:00:05Z (LIVE copy)",
        f"2026-01-31T02:30:00Z (restored, not checked; point {POINT})",
    )
    assert (findings(result), result.worst) == ([], None)
    lines = health.report(play({"m1": {}}, task_results={"result": {"m1": encode(result)}})).lines
    assert lines[1] == f"  volume data on m1: last backup {backup}, last verification {verified}"
    assert page_rows(result) == [["m1", "data", "db", backup, verified, ""]]
    labels = 'cluster_id="blue",node_id="id-m1",hostname="m1",kind="volume",source="data"'
    assert f'volume_backup_timestamp_seconds{{{labels},method="live"}} 1769824805' in result.metrics[0].text
    assert f'volume_verification_timestamp_seconds{{{labels},result="restored"}} 1769826600' in result.metrics[0].text


def test_selected_data_without_a_backup():
    result = judged()
    assert findings(result) == [("recovery_gap", "error"), ("data_backup_missing", "error")]
    assert result.worst == "error"
    assert result.swarms[0].summary == "swarm blue: 2 errors; 1 of 1 managers reachable, 0 may fail, leader m1"
    assert page_rows(result) == [["m1", "data", "db", "✕ none", "none", ""]]
    assert judged(swarm_accepted_findings=["data_backup_missing"], swarm_require_readiness=False).worst is None


@pytest.mark.parametrize(
    ("state", "points", "severity"),
    [
        ({"created": moment("2026-01-31T02:30:00Z")}, [BACKED_UP], "warning"),
        ({"is_empty": True, "created": moment("2026-01-01T00:00:00Z")}, [BACKED_UP], "warning"),
        ({"created": moment("2026-01-30T00:30:00Z")}, [BACKED_UP], "error"),
        ({}, [BACKED_UP], "error"),
        ({"created": moment("2026-01-31T02:30:00Z")}, [], "error"),
    ],
    ids=["new", "empty", "overdue", "of unknown age", "no backup has ever run"],
)
def test_new_data_has_until_the_next_backup(state, points, severity):
    copies = [{"kind": "volume", "source": "fresh", **state, "created": int(state.get("created", 0))}]
    result = judged(*points, volumes=[{"name": "fresh"}], copies=copies)
    assert dict(findings(result))["data_backup_missing"] == severity


@pytest.mark.parametrize(("hours", "limit", "is_old"), [(25, 26, False), (27, 26, True), (999, 0, False)])
def test_the_age_limit(hours, limit, is_old):
    assert findings(judged(BACKED_UP, hours=hours, data_hours=limit)) == [("data_backup_old", "error")] * is_old


def test_a_copy_follows_its_host_name_across_a_restore():
    former = point(copy("data", use(), node="former"), hostnames={"former": "m1"})
    history = [verification("failed", "former"), verification("checked", time="2026-01-31T02:40:00Z")]
    assert findings(judged(former, verified=history)) == []
    assert findings(judged(former, verified=history[:1])) == [("data_verification_failed", "error")]


@pytest.mark.parametrize(("node", "hostname"), [("former", "w9"), ("id-m2", "m1")])
def test_the_copy_of_another_node_does_not_count(node, hostname):
    other = point(copy("data", use(), node=node), hostnames={node: hostname})
    assert findings(judged(other)) == [("data_lost", "error"), ("data_backup_missing", "error")]


def test_a_service_that_has_lost_its_data_is_not_pinned_to_the_empty_volume():
    lost = point(copy("data", use(), node="removed"), hostnames={"removed": "w9"})
    advice = [encode(Finding("service_unpinned", "warning", "", name, remedy="Pin it")) for name in ("db", "wiki")]
    found = {(each.id, each.object): each for each in judged(lost, earlier=advice).swarms[0].findings}
    assert [name for kind, name in found if kind == "service_unpinned"] == ["wiki"]
    assert "w9" in found["data_lost", "db"].what
    assert "restore_data -e restore_data=service/db" in found["data_lost", "db"].remedy
    assert "data_lost" not in dict(findings(judged(lost, labels={}, swarm_data_select=[])))


def test_what_an_incomplete_point_lacks_comes_from_the_complete_one():
    result = judged(point(identifier="20260131T023000Z", failures=["The dump failed."]), BACKED_UP)
    assert findings(result) == [("recovery_point_incomplete", "error")]
    assert "The dump failed" in result.swarms[0].findings[0].what
    assert result.swarms[0].data.volumes[0].backup.point == POINT


def test_an_unreadable_repository_leaves_the_backups_unknown():
    result = judged(status={"failed": True, "msg": "wrong password"})
    assert findings(result) == [("data_repository_unreadable", "error")]
    assert page_rows(result)[0][3:5] == ["✕ unknown", "unknown"]
    assert 'data_repository_readable{cluster_id="blue"} 0' in result.metrics[0].text


@pytest.mark.parametrize(
    ("options", "is_found"),
    [
        ({"labels": {}}, True),
        ({"labels": {}, "swarm_disposable_volumes": ["data"]}, False),
        ({"labels": {}, "swarm_shared_volumes": ["data"]}, False),
        ({"labels": {"quorate.swarm.backup": "false"}}, False),
        ({"volumes": [{"name": "idle"}, {"name": "nfs", "obstacle": "network volume", "containers": ["a"]}]}, False),
        ({"volumes": [{"name": "standalone", "containers": ["a"]}]}, True),
    ],
)
def test_data_in_use_that_is_not_selected(options, is_found):
    assert findings(judged(BACKED_UP, swarm_data_select=[], **options)) == [("data_not_selected", "info")] * is_found


def test_an_invalid_selection_is_a_finding():
    assert findings(judged(BACKED_UP, swarm_data_select=["secret/key"])) == [("data_unchecked", "error")]


def status_of(**more):
    return encode(BackupStatus({"blue": SwarmBackups([BACKED_UP], [], readiness=READY, **more)}))


def earlier_error(kind, what="", subject="blue"):
    return [encode(Finding(kind, "error", what, subject, remedy="Look"))]


@pytest.mark.parametrize(
    ("archive_point", "hours", "expected"),
    [(POINT, 1, []), (POINT, 27, ["backup_old"]), (POINT, -48, ["backup_missing"]), ("", 1, ["backup_missing"])],
)
def test_the_archive_of_a_point_counts(archive_point, hours, expected):
    status = status_of(archive_point=archive_point)
    result = judged(status=status, hours=hours, backup_hours=26, data_hours=0, earlier=earlier_error("backup_missing"))
    assert list(dict(findings(result))) == expected
    assert ("newest_archive_timestamp_seconds{" in result.metrics[0].text) is (expected != ["backup_missing"])


@pytest.mark.parametrize(
    ("error", "tag", "limitation", "is_offered"),
    [
        ("No such image: db:1", "db:1", "", True),
        ("No such image: db:1", "db:0", "", False),
        ("No such image: db:1", "db:1", "its digest is lost", False),
        ("task: non-zero exit (1)", "db:1", "", False),
    ],
)
def test_a_saved_image_is_offered_if_it_would_start_the_service(error, tag, limitation, is_offered):
    saved = point(copy("data", use()), images=[SavedImage("sha256:1", "s", 1, [tag], ["db"], ["id-m1"], limitation)])
    (finding,) = (
        judged(saved, earlier=earlier_error("service_below_replicas", say.quoted(error), "db")).swarms[0].findings
    )
    assert ("quorate.swarm.restore_data -e restore_data=image/db" in finding.remedy) is is_offered


def test_the_commands_on_the_page_can_still_get_the_options_of_the_run():
    remedies = [row[-1] for row in page_rows(judged(), "Findings")]
    playbooks = [part for remedy in remedies for part in walk(remedy) if kind_of(part) is Kind.PLAYBOOK]
    assert playbooks == ["ansible-playbook quorate.swarm.backup_data"] * 2


@pytest.mark.parametrize("swarms", [1, 2])
def test_a_failure_counts_as_printed_in_the_brief_and_in_the_full_report(swarms):
    result = judged()
    result.swarms += [dataclasses.replace(result.swarms[0], cluster_id="red")][: swarms - 1]
    reported = health.report(play({"m1": {}}, task_results={"result": {"m1": encode(result)}}))
    assert len(reported.failures) == 2 * swarms
    for lines in (reported.lines, [brief for line in reported.lines for brief in brief_of(line)]):
        assert all(failure in PrintedMessages(lines) for failure in reported.failures)


def test_a_suspect_copy_and_known_damage_are_named():
    crashed = dataclasses.replace(copy("data", use()), flaw=Flaw.STAND_IN, suspect="it has crashed")
    damage, suspect = judged(status=status_of(newest=point(crashed), damage="A pack is missing.")).swarms[0].findings
    assert (damage.id, damage.severity, damage.what) == ("data_repository_damaged", "error", "A pack is missing")
    assert (suspect.id, suspect.severity, suspect.object) == ("data_copy_suspect", "warning", "db")
    assert "volume data of m1" in suspect.what and "backup_data_give_up=volume/data" in suspect.remedy


def test_a_copy_that_release_1_2_0_marked_as_shrunk_is_no_finding():
    shrunk = dataclasses.replace(copy("data", use()), flaw=Flaw.SHRUNK, suspect="it is empty")
    assert not judged(status=status_of(newest=point(shrunk))).swarms[0].findings


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, [("data_backup_missing", "error")]),
        ({"swarm_disposable_volumes": ["/srv/uploads"]}, []),
        ({"swarm_data_bind_mounts": False}, [("data_not_selected", "info")]),
    ],
)
def test_a_writable_bind_mount_needs_a_backup(options, expected):
    mount = {"Type": "bind", "Source": "/srv/uploads", "Target": "/uploads"}
    assert findings(judged(BACKED_UP, mounts=[mount], **options)) == expected


@pytest.mark.parametrize(("name", "is_accepted"), [("db", True), ("m1", True), ("wiki", False)])
def test_findings_on_a_volume_are_accepted_for_its_service_or_node(name, is_accepted):
    kinds = ["data_verification_failed", "data_backup_old"]
    accepted = [f"{kind}:{name}" for kind in kinds]
    result = judged(BACKED_UP, verified=[verification("failed")], hours=99, swarm_accepted_findings=accepted)
    assert list(dict(findings(result))) == ([] if is_accepted else kinds)
