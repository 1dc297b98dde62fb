# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused, failure
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import pack
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup import planner as backup
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.results import BackupReport
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service
from ansible_collections.quorate.swarm.tests.unit.hosts import NODES, UNREACHABLE, fleet, info, node, play
from ansible_collections.quorate.swarm.tests.unit.workloads import database, running, with_workloads

MADE = {
    "archive": "/srv/a.tar.gz",
    "checksum": "ab" * 32,
    "size": 1_234_567,
    "downtime": 3.21,
    "removed": [],
    "steps": [{"step": "copy", "seconds": 13.7}],
    "manifest": {"cluster": {"id": "blue"}, "created": "2026-01-31T02:03:04Z"},
}
ALONE = info("r1", of="red", nodes=[node("r1")], quorum={"managers": 1})
LEADING = {**ALONE, "node": {**ALONE["node"], "is_leader": True}}
STORE = {"host": "w1", "directory": "/srv/a"}


def play_of(infos: dict[str, Any], *, check: bool = False, **options: Any) -> Play:
    defaults = {
        "hosts": [],
        "method": "cold",
        "leader": "step_down",
        "allow_control_plane_outage": False,
        "swarm_copies": [],
        "swarm_metrics_directory": "",
    }
    return dataclasses.replace(play(infos, **{**defaults, **options}), check=check)


def taken(infos: dict[str, Any], **options: Any) -> list[str]:
    """The managers that are backed up."""
    return list(backup.plan(play_of(infos, **options)).steps)


def told(
    infos: dict[str, Any], made: dict[str, Any], *, copies: Any = None, handed: Any = (), **options: Any
) -> BackupReport:
    """The report, when the managers have said this about their backup, and the tasks of the copies that."""
    of_copies = {name: {"m2": {"results": copies}} if copies else {} for name in ("copies_taken", "copies_made")}
    task_results = {
        "info": infos,
        "made": made,
        "handed_over": {"m1": {"results": handed}} if handed else {},
        **of_copies,
    }
    return backup.report(dataclasses.replace(play_of(infos, **options), task_results=task_results))


def drained(*names: str) -> list[dict[str, Any]]:
    return [{**entry, "availability": "drain"} if entry["hostname"] in names else entry for entry in NODES]


# Which managers are backed up


def test_one_follower_of_each_swarm_is_taken() -> None:
    assert taken(fleet()) == ["m2"]
    assert taken(fleet(r1=LEADING)) == ["m2", "r1"]
    assert taken(fleet(m2=UNREACHABLE)) == ["m3"]


def test_a_drained_follower_is_taken_before_one_with_tasks_and_that_before_a_leader() -> None:
    assert taken(fleet(drained("m1", "m3"))) == ["m3"]
    assert taken(fleet(drained("m1"))) == ["m2"]


def test_a_manager_in_maintenance_is_taken_last() -> None:
    labels = {"quorate.swarm.maintenance": "manager active 2026-01-01T00:00:00Z run"}
    nodes = [{**entry, "labels": labels} if entry["hostname"] == "m3" else entry for entry in drained("m3")]
    assert taken(fleet(nodes), method="hot") == ["m2"]
    assert taken(fleet(nodes), method="hot", hosts=["m1", "m3"]) == ["m1"]
    assert taken(fleet(nodes), method="hot", hosts=["m3"]) == ["m3"]


def test_named_hosts_are_taken_in_their_swarms_only() -> None:
    assert taken(fleet(r1=LEADING), hosts=["m3", "m1"]) == ["m3", "r1"]
    assert taken(fleet(m3=info("m3", "quorum_lost")), hosts=["m3", "m2"]) == []


@pytest.mark.parametrize(("check", "leader"), [(False, "refuse"), (True, "stop")])
def test_a_leader_that_is_named_steps_down_first(check: bool, leader: str) -> None:
    """In check mode the leadership is not handed over, so the module has to accept a leader."""
    answer = backup.plan(play_of(fleet(), hosts=["m1"], check=check))
    assert (answer.steps, answer.leaders["m1"]) == ({"m1": "blue"}, leader)
    assert [entry.peer for entry in answer.handovers] == ["m2"]
    assert backup.plan(play_of(fleet())).handovers == []


def test_a_hot_backup_does_nothing_to_a_leader() -> None:
    answer = backup.plan(play_of(fleet(), hosts=["m1"], method="hot"))
    assert (answer.steps, answer.handovers) == ({"m1": "blue"}, [])


@pytest.mark.parametrize(
    ("infos", "options", "problem"),
    [
        (
            fleet(m2=info("m2", "locked"), m3=UNREACHABLE),
            {},
            "m1 is the leader, and no other manager of its swarm is there to promote it again",
        ),
        (fleet(m3=info("m3", "quorum_lost")), {"hosts": ["m3", "m2"]}, "m3: the quorum is lost"),
        (
            fleet(m4=info("m2")),
            {},
            "node ID id-m2 is used by more than one host (m2, m4): a state directory was copied",
        ),
        (
            {"m1": info("m1", "locked"), "m2": info("m2", "daemon_down")},
            {},
            "m1: it is locked (autolock); m2: its engine is down",
        ),
    ],
)
def test_a_swarm_that_cannot_be_backed_up_is_a_failure(infos: Any, options: Any, problem: str) -> None:
    assert taken({**infos, "r1": LEADING}, **options) == ["r1"]
    answer = told({**infos, "r1": LEADING}, {"r1": MADE}, **options)
    assert f"FAILED: {problem}" in answer.failures[0]
    assert answer.stats
    assert [swarm.good for swarm in answer.stats.swarms] == [False, True]
    assert answer.stats.retry == list(infos)
    assert answer.failures[-1].endswith(f"run the same command with --limit '{','.join(infos)}'")


def test_copies_that_make_no_sense_are_refused_before_anything_is_done() -> None:
    with pytest.raises(Refused, match="there is no host gone in the inventory"):
        backup.plan(play_of(fleet(), swarm_copies=[{"host": "gone", "directory": "/a"}]))


# What became of them


@pytest.mark.parametrize(
    ("made", "line"),
    [
        (MADE, "/srv/a.tar.gz (1.23 MB, sha256 abababababababab…), engine down for 3.2 s, 14 s in all"),
        (
            {**MADE, "downtime": 0, "removed": ["/srv/b", "/srv/c"]},
            "/srv/a.tar.gz (1.23 MB, sha256 abababababababab…), engine not stopped, 14 s in all, 2 older removed on the manager",
        ),
        ({"archive": "/srv/a.tar.gz", "changed": True}, "would be written to /srv/a.tar.gz"),
    ],
)
def test_a_backup_is_one_line(made: dict[str, Any], line: str) -> None:
    answer = told(fleet(w1=info("w1", "worker")), {"m2": made}, swarm_metrics_directory="/srv/metrics")
    assert (answer.lines, answer.failures) == ([f"swarm blue on m2: {line}"], [])
    assert len(answer.metrics) == ("checksum" in made)
    assert answer.stats
    assert answer.stats.good
    assert answer.stats.swarms[0].archive == "/srv/a.tar.gz"


def test_archives_that_were_left_alone_are_named_and_fail_nothing() -> None:
    made = {"m2": {**MADE, "other_series": {"last8-hourly24": 31}}}
    answer = told(fleet(), made, copies=[{"other_series": {"unrecorded": 20}}], swarm_copies=["/srv/b"])
    dummy, manager, copies, remedy, needs = answer.lines
    assert manager.startswith("/srv on m2: ") and "last8-hourly24: 31" in manager
    assert copies.startswith("/srv/b on the controller: ") and "unrecorded: 20" in copies
    assert "swarm_prune_all_series=true" in remedy and not answer.failures
    assert needs.startswith("A restore from /srv/b on the controller needs swarm_backup_password")


def test_a_copy_that_failed_is_a_failure_that_names_the_archive_and_is_not_made_by_another_backup() -> None:
    copies = [{"changed": True}, pack(failure(CopyFailed("copy a.tar.gz", "no room", "Make room")))]
    options = {"swarm_copies": ["/srv/b", STORE], "swarm_metrics_directory": "/srv/metrics"}
    answer = told(fleet(w1=info("w1", "worker")), {"m2": MADE}, copies=copies, **options)
    (line,) = answer.failures
    assert "FAILED: Could not copy a.tar.gz to /srv/a on w1: no room" in line
    assert answer.verdict[0].endswith("but the archive was NOT copied to /srv/a on w1.")
    assert "  Copied to /srv/b on the controller" in answer.verdict
    assert "It is kept as /srv/a.tar.gz on m2" in line
    assert answer.stats
    assert (answer.stats.good, answer.stats.retry) == (False, [])
    assert answer.stats.swarms[0].collected == "/srv/b/a.tar.gz.age"
    (file,) = answer.metrics
    assert 'target="/srv/a on w1"} 0' in file.text


@pytest.mark.parametrize(
    ("made", "cause"),
    [
        (
            {"failed": True, "msg": "No. Set backup_allow_control_plane_outage."},
            "No. Set backup_allow_control_plane_outage",
        ),
        ({"unreachable": True}, "the host did not answer"),
    ],
)
def test_a_backup_that_failed_says_why(made: dict[str, Any], cause: str) -> None:
    answer = told(fleet(), {"m2": made})
    assert answer.failures[0] == f"swarm blue on m2: FAILED: {cause}"
    assert answer.stats
    assert (answer.stats.swarms[0].archive, answer.stats.retry) == (None, ["m1", "m2", "m3"])
    assert "--limit" not in answer.failures[-1]


def test_a_leadership_that_could_not_be_handed_over_is_the_cause() -> None:
    handed = [{"failed": True, "msg": "m1 is not demoted", "item": {"host": "m1"}}]
    made = {"m1": {"failed": True, "msg": "m1 is the leader"}}
    answer = told(fleet(), made, handed=handed, hosts=["m1"])
    assert answer.failures[0] == "swarm blue on m1: FAILED: m1 is not demoted"


@pytest.mark.parametrize(
    ("infos", "named", "line"),
    [
        (
            fleet(m4=UNREACHABLE),
            [],
            "host m4: FAILED: the host cannot be reached. If it belongs to another swarm, this run has missed that swarm",
        ),
        (fleet(w1=info("w1", "worker")), ["w1"], "host w1: FAILED: it was named, but it is a worker"),
        (fleet(), ["typo"], "host typo: FAILED: it was named, but it is not a manager of this play"),
    ],
)
def test_a_host_that_may_be_missed_is_a_failure(infos: dict[str, Any], named: list[str], line: str) -> None:
    assert line in told(infos, {"m2": MADE}, hosts=named).failures


def test_a_play_without_any_manager_fails() -> None:
    answer = told({"w1": info("w1", "worker"), "w2": info("w2", "inactive")}, {})
    assert answer.failures == ["no swarm was found: no host of this play is a manager"]


# The method auto


def auto(infos, **options):
    answer = backup.plan(play_of(infos, method="auto", **options))
    return answer.methods, " ".join(answer.lines)


def test_the_manager_whose_stop_disturbs_least_is_stopped():
    services, web = [database(), api_service("web")], running("web", "m2", "w1")
    assert auto(with_workloads(fleet(), services, running("db", "m2")))[0] == {"m3": "cold"}
    assert auto(with_workloads(fleet(), services, web))[0] == {"m3": "cold"}
    assert auto(with_workloads(fleet(), services, web, m3=["vpn"]))[0] == {"m2": "cold"}
    assert auto(with_workloads(fleet(), services, running("db", "m2", "m3")))[0] == {"m1": "cold"}


def test_it_is_hot_where_every_stop_would_interrupt_an_application():
    methods, task_results = auto(with_workloads(fleet(), [database()], running("db", "m1", "m2"), m3=["vpn"]))
    assert methods == {"m2": "hot"}
    assert "stopping m2 would interrupt db; stopping m3 would interrupt container vpn" in task_results


def test_the_only_manager_is_stopped_only_when_that_is_allowed_and_interrupts_nothing():
    idle, busy = with_workloads({"r1": LEADING}), with_workloads({"r1": LEADING}, r1=["vpn"])
    assert auto(idle) == ({"r1": "hot"}, "swarm red: will make a hot backup of r1, because it is the only manager")
    assert auto(idle, allow_control_plane_outage=True)[0] == {"r1": "cold"}
    assert auto(busy, allow_control_plane_outage=True)[0] == {"r1": "hot"}


def test_nothing_is_stopped_when_the_workloads_are_unknown():
    assert auto(fleet())[0] == {"m2": "hot"}


def test_an_engine_that_would_not_start_again_is_not_stopped():
    broken = info("m2", start_problems=[{"message": "live-restore is enabled", "remedy": "Remove it"}])
    infos = with_workloads(fleet(m2=broken))
    assert auto(infos)[0] == {"m3": "cold"}
    assert "would not start again: live-restore is enabled" in told(infos, {}, hosts=["m2"]).failures[0]


# backup_leader


def test_refuse_never_stops_the_leader():
    assert taken(fleet(), hosts=["m1"], leader="refuse") == []
    assert "add -e backup_leader=step_down" in told(fleet(), {}, hosts=["m1"], leader="refuse").failures[0]
    busy_followers = with_workloads(fleet(), [database()], running("db", "m2", "m3"))
    assert taken(busy_followers, leader="refuse") == ["m2"]
    assert auto(busy_followers, leader="refuse")[0] == {"m2": "hot"}
    assert taken({"r1": LEADING}, leader="refuse") == ["r1"]


@pytest.mark.parametrize("infos", [fleet(), {"m1": fleet()["m1"]}])
def test_stop_needs_no_handover(infos):
    answer = backup.plan(play_of(infos, hosts=["m1"], leader="stop"))
    assert (answer.steps, answer.leaders["m1"], answer.handovers) == ({"m1": "blue"}, "stop", [])


# Published ports


def with_port(mode: str, *nodes: str) -> dict[str, Any]:
    web = api_service("web", ports=[{"Protocol": "tcp", "TargetPort": 80, "PublishedPort": 8080, "PublishMode": mode}])
    return with_workloads(fleet(), [web], running("web", *nodes))


def test_auto_closes_no_published_port_unless_the_managers_take_no_traffic() -> None:
    infos = with_port("ingress", "w1")
    answer = backup.plan(play_of(infos, method="auto"))
    assert answer.methods == {"m2": "hot"} and "8080/tcp" in answer.lines[0]
    assert backup.plan(play_of(infos, method="auto", managers_take_traffic=False)).methods == {"m2": "cold"}


def test_auto_does_not_rely_on_the_vote_of_a_manager_that_is_down() -> None:
    infos = with_port("host", "m3")
    assert backup.plan(play_of(infos, method="auto")).methods == {"m2": "cold"}
    for seen in infos.values():
        seen["nodes"] = [{**node, "state": "down"} if node["hostname"] == "m3" else node for node in seen["nodes"]]
    assert backup.plan(play_of(infos, method="auto")).methods == {"m2": "hot"}


def test_auto_stops_a_manager_without_the_task_of_a_host_port() -> None:
    assert backup.plan(play_of(with_port("host", "m2", "w1"), method="auto")).methods == {"m3": "cold"}
    assert backup.plan(play_of(with_port("host", "m1", "m2", "m3"), method="auto")).methods == {"m2": "hot"}


def test_the_plan_of_a_cold_backup_names_the_ports_that_close() -> None:
    answer = backup.plan(play_of(with_port("ingress", "w1")))
    assert answer.methods == {"m2": "cold"} and "8080/tcp (web)" in answer.lines[1]


@pytest.mark.parametrize(("mode", "is_named"), [("ingress", True), ("host", False)])
def test_the_verdict_of_a_cold_backup_names_the_ports_that_it_has_closed(mode: str, is_named: bool) -> None:
    verdict = "\n".join(told(with_port(mode, "w1"), {"m2": MADE}).verdict)
    assert "Docker was stopped there" in verdict
    assert ("That closed 8080/tcp (web) on this host." in verdict) == is_named
