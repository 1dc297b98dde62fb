# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every finding is produced and named, a healthy swarm has none, managers that do not agree are asked again, and a
remedy takes no reachable manager away."""

from __future__ import annotations

import copy
import dataclasses
import re
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Callable

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node, Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import quorum_health
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import WorkloadInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.lines import brief_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.checks.disks import CRITICAL_FREE_SPACE
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_task
from ansible_collections.quorate.swarm.tests.unit.hosts import defaults, play
from ansible_collections.quorate.swarm.tests.unit.workloads import database, running, with_workloads

NOW = moment("2026-01-31T00:00:00Z")
DAY = 86400
HOSTS = ("m1", "m2", "m3")
Infos = dict[str, Any]


def node(name: str, *, manager: bool = True, **more: Any) -> dict[str, Any]:
    address = f"192.0.2.{name[1:]}"
    status = {"address": f"{address}:2377", "reachability": "reachable", "leader": name == "m1"}
    return {
        "id": f"id-{name}",
        "hostname": name,
        "role": "manager" if manager else "worker",
        "availability": "active",
        "state": "ready",
        "address": address,
        "labels": {},
        "engine_version": "29.10.0",
        "manager": status if manager else None,
        "version": 10,
        **more,
    }


def service(running: int, **more: Any) -> dict[str, Any]:
    return {
        "id": "s1",
        "name": "web",
        "mode": "replicated",
        "desired": 2,
        "running": running,
        "start_first": False,
        **more,
    }


def disk(name: str, **more: Any) -> dict[str, Any]:
    return {
        "path": "/var/lib/docker/swarm",
        "exists": True,
        "size": 64 << 20,
        "free": 100 << 30,
        "snapshot_size": 0,
        "certificate_expires": "2026-04-30T00:00:00Z",
        "raft": {"commit_index": 42},
        "node_id": f"id-{name}",
        "cluster_id": "blue",
        "role": "manager",
        **more,
    }


def info(name: str, nodes: list[dict[str, Any]]) -> dict[str, Any]:
    return {
        "state": "manager",
        "node": {"id": f"id-{name}", "hostname": name, "is_leader": name == "m1"},
        "cluster": {
            "id": "blue",
            "autolock": False,
            "root_ca_expires": "2045-01-01T00:00:00Z",
            "root_rotation_in_progress": False,
            "node_certificate_expiry": 90 * DAY * 10**9,
        },
        "nodes": nodes,
        "quorum": {},
        "services": [service(2)],
        "applications": {},
        "workloads": {},
        "tasks": [{"node_id": "id-w1", "running": 2}],
        "state_directory": disk(name),
        "addresses": [{"address": f"192.0.2.{name[1:]}", "prefix": 24, "interface": "eth0", "kind": "permanent"}],
    }


def away(name: str, state: str) -> dict[str, Any]:
    """A host whose engine is no manager with a leader, and whose disk can be read."""
    known = [{"id": f"id-{other}", "address": ""} for other in HOSTS]
    node_facts = {"id": "", "remote_managers": known}
    return {"state": state, "cluster": None, "node": node_facts, "nodes": None, "state_directory": disk(name)}


def healthy() -> Infos:
    """What three managers say of themselves and one worker."""
    return {name: info(name, [*map(node, HOSTS), node("w1", manager=False)]) for name in HOSTS}


def played(
    infos: Infos, *, expected: dict[str, str] | None = None, task_results: Infos | None = None, **options: Any
) -> Play:
    """A play in which the hosts have said this, with these options, and addresses of the inventory."""
    for seen in infos.values():
        if seen.get("state") == "manager":
            seen["quorum"] = encode(quorum_health(decode(list[Node], seen["nodes"])))
    variables = {
        host: {"ansible_host": f"192.0.2.{host[1:]}", "swarm_advertise_address": (expected or {}).get(host, "")}
        for host in infos
    }
    task_results = {"plan": {"m1": {"again": []}}, **(task_results or {})}
    made = play(infos, variables=variables, task_results=task_results, **{**defaults("health"), **options})
    return dataclasses.replace(made, now=NOW)


def judge(infos: Infos, **options: Any) -> dict[str, Any]:
    """The verdict, what the report says of it, and why the managers would be asked again."""
    played_out = played(infos, **options)
    result: Any = health.judge(played_out).result_fields()
    told = health.report(played(infos, **{**options, "task_results": {"result": {"m1": result}}}))
    doubts = [doubt for line in health.plan(played_out).lines for doubt in line.partition(": ")[2].split("; ")]
    return {**result, "lines": told.lines, "failures": told.failures, "unsettled": doubts}


def named(verdict: dict[str, Any]) -> list[tuple[str, str, str]]:
    return [
        (finding["id"], finding["severity"], finding["object"])
        for swarm in verdict["swarms"]
        for finding in swarm["findings"]
    ]


def everywhere(change: Callable[[dict[str, dict[str, Any]]], object]) -> Infos:
    """A swarm that all managers see changed: the change is given the nodes by name."""
    infos = healthy()
    for seen in infos.values():
        change({entry["hostname"]: entry for entry in seen["nodes"]})
    return infos


def unreachable(*names: str, **infos: Any) -> Infos:
    def change(nodes: dict[str, dict[str, Any]]) -> None:
        for name in names:
            nodes[name]["manager"]["reachability"] = "unreachable"
            nodes[name]["state"] = "down"

    return {**everywhere(change), **infos}


def only(*names: str) -> Infos:
    """A swarm of these managers."""
    return {name: info(name, [node(name) for name in names]) for name in names}


def labelled(**zones: str) -> Infos:
    return everywhere(lambda nodes: [nodes[name]["labels"].update(zone=zone) for name, zone in zones.items()])


def changed(host: str, part: str, **more: Any) -> Infos:
    infos = healthy()
    infos[host][part] = {**infos[host][part], **more}
    return infos


def cluster(**more: Any) -> Infos:
    infos = healthy()
    for seen in infos.values():
        seen["cluster"] = {**seen["cluster"], **more}
    return infos


def services(*entries: dict[str, Any]) -> Infos:
    infos = healthy()
    for seen in infos.values():
        seen["services"] = list(entries)
    return infos


def leased(kind: str) -> Infos:
    infos = healthy()
    infos["m2"]["addresses"][0]["kind"] = kind
    return infos


def archive(created: str, **more: Any) -> dict[str, Any]:
    manifest = {"cluster": {"id": "blue"}, "created": created}
    return {"path": f"/b/{created}", "size": 9, "good": True, "manifest": manifest, **more}


def found(*archives: dict[str, Any]) -> Infos:
    """What the first manager says of its archives."""
    return {"archives": {"m1": {"archives": list(archives)}}}


def kept(*known: str, current: str) -> dict[str, Any]:
    """An escrow with keys of these fingerprints, and the current one of the swarm."""
    answer = {
        "unlock_key_fingerprint": current,
        "escrow": [{"fingerprint": name, "created": "2026-01-01T00:00:00Z"} for name in known],
    }
    return {"swarm_escrow_file": "/e", "task_results": {"key": {"m1": answer}}}


def test_a_healthy_swarm_has_no_finding() -> None:
    verdict = judge(healthy())
    assert (named(verdict), verdict["unsettled"], verdict["worst"], verdict["failures"]) == ([], [], None, [])
    assert verdict["lines"] == ["swarm blue: healthy; 3 of 3 managers reachable, 1 may fail, leader m1"]


def gone(name: str) -> Infos:
    return unreachable(name, **{name: {"unreachable": True}})


AUTOLOCK = {"autolock": True}
SAME_ID = {"m3": {**away("m3", "daemon_down"), "state_directory": disk("m2")}}
#: What is seen, with which options, and what it is called.
FINDINGS: dict[str, tuple[Infos, dict[str, Any], list[tuple[str, str, str]]]] = {
    "host gone": (
        gone("m3"),
        {},
        [("manager_unreachable", "error", "m3"), ("fault_tolerance_too_low", "error", "blue")],
    ),
    "engine stopped": (
        unreachable("m3", m3=away("m3", "daemon_down")),
        {},
        [("manager_unreachable", "error", "m3"), ("fault_tolerance_too_low", "error", "blue")],
    ),
    "locked": (
        unreachable("m3", m3=away("m3", "locked")),
        {},
        [("manager_locked", "error", "m3"), ("fault_tolerance_too_low", "error", "blue")],
    ),
    "quorum lost": (
        {"m1": away("m1", "quorum_lost"), "m2": away("m2", "daemon_down"), "m3": {"unreachable": True}},
        {},
        [("quorum_lost", "error", "blue")],
    ),
    "even": (
        only("m1", "m2"),
        {"fault_tolerance": 0},
        [("even_managers", "warning", "blue")],
    ),
    "single": (only("m1"), {"fault_tolerance": 0}, [("single_manager", "warning", "blue")]),
    "tolerance": (healthy(), {"fault_tolerance": 2}, [("fault_tolerance_too_low", "error", "blue")]),
    "zones": (
        labelled(m1="a", m2="a", m3="b", w1="c"),
        {},
        [("zones_uneven", "warning", "blue"), ("zone_holds_majority", "warning", "blue")],
    ),
    "no zone": (
        labelled(m1="a", m2="b"),
        {},
        [("zone_unknown", "warning", "blue")],
    ),
    "leased": (leased("leased"), {}, [("address_dynamic", "warning", "m2")]),
    "not of its host": (
        {**healthy(), "m2": {**healthy()["m2"], "addresses": [{"address": "192.0.2.99", "kind": "permanent"}]}},
        {},
        [("address_not_on_host", "error", "m2")],
    ),
    "not of the inventory": (
        healthy(),
        {"expected": {"m1": "", "m2": "198.51.100.1"}},
        [("address_not_expected", "error", "m2")],
    ),
    "hostname twice": (
        everywhere(lambda nodes: nodes["w1"].update(hostname="m2")),
        {},
        [("hostname_twice", "warning", "m2")],
    ),
    "dead entry of a name that is used again": (
        everywhere(lambda nodes: nodes["w1"].update(hostname="m2", state="down")),
        {},
        [("dead_entry", "warning", "m2 (id-w1)")],
    ),
    "dead entry of a lost manager": (
        everywhere(lambda nodes: nodes["w1"].update(role="manager", state="down")),
        {},
        [("dead_entry", "warning", "w1 (id-w1)")],
    ),
    "worker down": (
        everywhere(lambda nodes: nodes["w1"].update(state="down")),
        {},
        [("node_down", "warning", "w1 (id-w1)")],
    ),
    "node unknown": (
        everywhere(lambda nodes: nodes["w1"].update(state="unknown")),
        {},
        [("node_unknown", "warning", "w1 (id-w1)")],
    ),
    "one node ID on two hosts": (
        {**healthy(), "x1": away("m2", "pending")},
        {},
        [("node_id_twice", "error", "m2, x1")],
    ),
    "tasks on managers": (
        everywhere(lambda nodes: [nodes[name].update(availability="drain") for name in ("m1", "m2")]),
        {"managers_drained": True},
        [("manager_runs_tasks", "warning", "m3")],
    ),
    "certificate ends": (
        changed("m2", "state_directory", certificate_expires="2026-02-13T23:59:59Z"),
        {},
        [("certificate_expires", "warning", "m2")],
    ),
    "certificate ended": (
        changed("m2", "state_directory", certificate_expires="2026-01-30T00:00:00Z"),
        {},
        [("certificate_expired", "error", "m2")],
    ),
    "root CA ends": (cluster(root_ca_expires="2026-04-30T00:00:00Z"), {}, [("root_ca_expires", "warning", "blue")]),
    "root CA ended": (cluster(root_ca_expires="2026-01-31T00:00:00Z"), {}, [("root_ca_expired", "error", "blue")]),
    "root rotation": (cluster(root_rotation_in_progress=True), {}, [("root_rotation", "info", "blue")]),
    "engines mixed": (
        everywhere(lambda nodes: nodes["m3"].update(engine_version="20.10.24")),
        {},
        [("engines_mixed", "warning", "blue")],
    ),
    "known defects": (
        everywhere(lambda nodes: [entry.update(engine_version="28.5.2") for entry in nodes.values()]),
        {},
        [("cve_2026_115539", "warning", "blue")],
    ),
    "known defect of encrypted networks": (
        {
            name: {**seen, "networks": [{"encrypted": True}]}
            for name, seen in everywhere(lambda nodes: nodes["m3"].update(engine_version="29.1.3")).items()
        },
        {"swarm_accepted_findings": ["cve_2026_115539", "cve_2026_92542", "cve_2026_115538", "old_clients_refused"]},
        [
            ("encrypted_networks_split", "error", "blue"),
            ("engines_mixed", "warning", "blue"),
            ("names_lost_after_outage", "warning", "blue"),
        ],
    ),
    "disk space": (changed("m2", "state_directory", free=(1 << 30) - 1), {}, [("disk_space", "warning", "m2")]),
    "image store full": (
        changed("m2", "state_directory", image_store="/var/lib/containerd", image_store_free=0),
        {},
        [("disk_space", "warning", "m2")],
    ),
    "disk full": (changed("m2", "state_directory", free=CRITICAL_FREE_SPACE - 1), {}, [("disk_space", "error", "m2")]),
    "snapshot": (
        changed("m2", "state_directory", snapshot_size=(256 << 20) + 1),
        {},
        [("snapshot_large", "warning", "m2")],
    ),
    "old trust": (
        cluster(root_ca_issued="2025-12-01T00:00:00Z", **AUTOLOCK),
        {"trust_days": 29, **kept("uk1:new", current="uk1:new")},
        [("root_ca_old", "warning", "blue"), ("unlock_key_old", "warning", "blue")],
    ),
    "no escrow": (cluster(**AUTOLOCK), {}, [("escrow_not_configured", "info", "blue")]),
    "key not in escrow": (
        cluster(**AUTOLOCK),
        kept("uk1:old", current="uk1:new"),
        [("unlock_key_not_in_escrow", "error", "blue")],
    ),
    "key unchecked": (
        cluster(**AUTOLOCK),
        {"swarm_escrow_file": "/e", "task_results": {"key": {"m1": {"msg": "no vault secret", "escrow": []}}}},
        [("unlock_key_unchecked", "warning", "blue")],
    ),
    "no backup": (
        healthy(),
        {"backup_hours": 24, "task_results": found(archive("2026-01-30T23:00:00Z", good=False))},
        [("backup_missing", "error", "blue")],
    ),
    "no backup, although copies are set up": (
        healthy(),
        {"swarm_copies": ["/srv/copies"]},
        [("backup_missing", "error", "blue")],
    ),
    "an encrypted backup that the password does not open": (
        healthy(),
        {
            "backup_hours": 24,
            "task_results": found(
                archive("2026-01-29T23:59:59Z"),
                {
                    **archive("2026-01-30T23:00:00Z", good=False, manifest=None),
                    "path": "/srv/swarm_blue_m1_20260130T230000Z.tar.gz.age",
                    "error": "wrong_password",
                },
            ),
        },
        [("backup_missing", "error", "blue")],
    ),
    "old backup": (
        healthy(),
        {
            "backup_hours": 24,
            "task_results": found(archive("2026-01-29T23:59:59Z"), archive("2026-01-30T23:00:00Z", good=False)),
        },
        [("backup_old", "error", "blue")],
    ),
    "backups of a clock that was ahead": (
        healthy(),
        {
            "backup_hours": 24,
            "task_results": found(archive("2031-01-01T00:00:00Z"), archive("2026-01-29T23:59:59Z")),
        },
        [("backup_old", "error", "blue"), ("backup_from_future", "warning", "blue")],
    ),
    "nothing but backups of a clock that was ahead": (
        healthy(),
        {"backup_hours": 24, "task_results": found(archive("2031-01-01T00:00:00Z"))},
        [("backup_from_future", "warning", "blue")],
    ),
    "service below replicas": (services(service(1)), {}, [("service_below_replicas", "warning", "web")]),
    "service down": (services(service(0)), {}, [("service_below_replicas", "error", "web")]),
    "expectation": (
        healthy(),
        {"swarm_expect": [{"query": "length(services)", "at_least": 2}]},
        [("not_as_expected", "error", "blue")],
    ),
    "host of a reachable manager away": (
        {**healthy(), "m3": {"unreachable": True}},
        {},
        [("manager_not_asked", "warning", "m3")],
    ),
    "not in the play": (
        {name: seen for name, seen in healthy().items() if name != "m3"},
        {},
        [("manager_not_in_play", "info", "m3 (id-m3)")],
    ),
    "two swarms": (
        {**healthy(), "x1": {**info("x1", [node("x1")]), "state_directory": disk("x1")}},
        {},
        [("two_swarms", "error", "m1, x1")],
    ),
}


@pytest.mark.parametrize("case", FINDINGS)
def test_what_is_wrong_is_named(case: str) -> None:
    infos, options, expected = FINDINGS[case]
    verdict = judge(copy.deepcopy(infos), **options)
    assert named(verdict) == expected
    assert verdict["swarms"][0]["worst"] == verdict["worst"] == expected[0][1]
    for finding in verdict["swarms"][0]["findings"]:
        assert finding["what"] and finding["remedy"]
        assert any(finding["what"] in line for line in verdict["lines"])


def test_what_the_operator_accepts_is_not_named() -> None:
    """But for what leaves nobody certain which swarm it is."""
    infos = {
        **changed("m2", "state_directory", free=CRITICAL_FREE_SPACE - 1),
        "x1": copy.deepcopy(FINDINGS["two swarms"][0]["x1"]),
    }
    assert {finding for finding, dummy, dummy2 in named(judge(infos))} == {"disk_space", "two_swarms"}
    verdict = judge(infos, swarm_accepted_findings=["disk_space", "two_swarms"])
    assert [finding for finding, dummy, dummy2 in named(verdict)] == ["two_swarms"]


def test_the_version_of_an_engine_that_is_down_does_not_matter() -> None:
    infos = everywhere(lambda nodes: nodes["w1"].update(state="down", engine_version="20.10.24"))
    assert [finding for finding, dummy, dummy2 in named(judge(infos))] == ["node_down"]


def test_a_manager_that_is_not_reached_is_named_once_though_its_state_is_not_known_either() -> None:
    infos = everywhere(
        lambda nodes: [
            nodes["m3"].update(state="unknown"),
            nodes["m3"]["manager"].update(reachability="unreachable"),
            nodes["w1"].update(state="unknown"),
        ]
    )
    found = named(judge({**infos, "m3": {"unreachable": True}}))
    assert [(name, about) for name, dummy, about in found] == [
        ("manager_unreachable", "m3"),
        ("fault_tolerance_too_low", "blue"),
        ("node_unknown", "w1 (id-w1)"),
    ]


@pytest.mark.parametrize("state", ["locked", "daemon_down"])
def test_a_lost_quorum_of_locked_managers_is_to_be_unlocked_first(state: str) -> None:
    infos = {"m1": away("m1", "quorum_lost"), "m2": away("m2", state), "m3": {"unreachable": True}}
    finding = judge(infos)["swarms"][0]["findings"][0]
    assert finding["id"] == "quorum_lost"
    assert ("unlock the locked managers" in finding["remedy"].lower()) is (state == "locked")


def test_what_a_finding_advises_can_be_run_as_it_stands() -> None:
    """Some playbooks want to be told a host."""
    playbooks = Path(__file__).resolve().parents[5] / "playbooks"
    choosy = {path.stem for path in playbooks.glob("*.yml") if f"set_{path.stem}_host_to" in path.read_text()}
    advised = {
        (command, options)
        for infos, options_given, dummy in FINDINGS.values()
        for swarm in judge(copy.deepcopy(infos), **options_given)["swarms"]
        for finding in swarm["findings"]
        for command, options in re.findall(r"quorate\.swarm\.(\w+)((?: -\S+ \S+)*)", finding["remedy"])
    }
    assert {command for command, dummy in advised} >= {"move_manager", "rejoin_manager", "remove_node"}
    assert [found for found in advised if found[0] in choosy and f"{found[0]}_host=" not in found[1]] == []


@pytest.mark.parametrize(
    ("seen", "command"), [({"unreachable": True}, "remove_node"), (away("m3", "daemon_down"), "rejoin_manager")]
)
def test_a_manager_whose_host_does_not_answer_cannot_join_again(seen: dict[str, Any], command: str) -> None:
    finding = judge(unreachable("m3", m3=seen))["swarms"][0]["findings"][0]
    assert finding["id"] == "manager_unreachable"
    assert re.findall(r"for good, [a-z ]+: ansible-playbook quorate\.swarm\.(\w+) ", finding["remedy"]) == [command]


def test_a_worker_is_no_cause_of_a_lost_quorum() -> None:
    infos = {
        "m1": away("m1", "quorum_lost"),
        "w1": {**away("w1", "pending"), "state_directory": disk("w1", role="worker")},
    }
    what = judge(infos)["swarms"][0]["findings"][0]["what"]
    assert "m1: " in what
    assert "w1" not in what


#: What is just as it has to be.
RIGHT: dict[str, tuple[Infos, dict[str, Any]]] = {
    "tolerance": (healthy(), {"fault_tolerance": 1}),
    "zones": (labelled(m1="a", m2="b", m3="c"), {}),
    "address of the inventory": (healthy(), {"expected": {"m2": "192.0.2.2"}}),
    "drained": (
        everywhere(lambda nodes: [nodes[name].update(availability="drain") for name in HOSTS]),
        {"managers_drained": True},
    ),
    "certificate": (changed("m2", "state_directory", certificate_expires="2026-02-14T00:00:00Z"), {}),
    "short-lived certificate": (
        {
            **cluster(node_certificate_expiry=DAY * 10**9),
            "m2": {**cluster(node_certificate_expiry=DAY * 10**9)["m2"], "state_directory": disk("m2")},
        },
        {},
    ),
    "no certificate yet": (changed("m2", "state_directory", certificate_expires=None), {}),
    "root CA": (cluster(root_ca_expires="2026-05-01T00:00:00Z"), {}),
    "disk": (changed("m2", "state_directory", free=1 << 30), {}),
    "snapshot": (changed("m2", "state_directory", snapshot_size=256 << 20), {}),
    "key in escrow": (cluster(**AUTOLOCK), kept("uk1:b", "uk1:a", current="uk1:a")),
    "backup": (healthy(), {"backup_hours": 24, "task_results": found(archive("2026-01-30T00:00:00Z"))}),
    "backups do not matter": (healthy(), {"task_results": found()}),
    "jobs": (services(service(0, mode="replicated_job")), {}),
    "scaled to nothing": (services(service(0, desired=0)), {}),
    "expectation": (healthy(), {"swarm_expect": [{"query": "length(services)", "is": 1}]}),
}


@pytest.mark.parametrize("case", RIGHT)
def test_what_is_right_is_not_named(case: str) -> None:
    infos, options = RIGHT[case]
    assert named(judge(copy.deepcopy(infos), **options)) == []


def test_a_certificate_that_lives_a_day_is_named_when_it_was_not_renewed_in_time() -> None:
    infos = cluster(node_certificate_expiry=DAY * 10**9)
    for left, expected in ((0.21, []), (0.19, ["certificate_expires"])):
        end = NOW + left * DAY
        text = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(end))
        for name in HOSTS:
            infos[name]["state_directory"]["certificate_expires"] = "2026-02-01T00:00:00Z"
        infos["m2"]["state_directory"]["certificate_expires"] = text
        assert [finding[0] for finding in named(judge(infos))] == expected


# -- managers that do not agree ------------------------------------------------------------------------------------


def test_a_leader_that_was_cut_off_is_believed_by_nobody() -> None:
    """It shows a healthy swarm for some seconds. The others have another leader, and do not reach it."""

    def change(nodes: dict[str, dict[str, Any]]) -> None:
        nodes["m1"]["manager"].update(reachability="unreachable", leader=False)
        nodes["m2"]["manager"]["leader"] = True

    infos = {**everywhere(change), "m1": healthy()["m1"]}
    verdict = judge(infos)
    assert verdict["unsettled"] == ["m1 disagrees about the leader or the reachable managers with m2"]
    assert ("manager_unreachable", "error", "m1") in named(verdict)
    infos["m1"] = away("m1", "quorum_lost")
    verdict = judge(infos)
    assert verdict["unsettled"] == []
    assert named(verdict)[0] == ("manager_unreachable", "error", "m1")
    assert "the quorum is lost" in verdict["swarms"][0]["findings"][0]["what"]


def test_an_election_is_asked_about_again() -> None:
    infos = everywhere(lambda nodes: [entry.update(state="unknown") for entry in nodes.values()])
    assert judge(infos)["unsettled"] == ["the state of m1, m2, m3, w1 is not known"]
    assert judge({**healthy(), "m3": away("m3", "pending")})["unsettled"] == [
        "m3: it is still joining, but it is listed as reachable"
    ]
    waiting = {name: away(name, "unsettled") for name in HOSTS}
    assert len(judge(waiting)["unsettled"]) == 3


def test_a_manager_that_answers_though_it_is_said_not_to_be_reached_is_asked_about_again() -> None:
    assert judge(unreachable("m3"))["unsettled"] == ["m3 answers as a manager, but is listed as unreachable"]


def test_what_counts_is_the_last_answer_of_those_that_are_asked_again() -> None:
    infos = {**healthy(), "m3": away("m3", "pending")}
    given = played(infos, swarm_escrow_file="/e")
    asked = health.plan(given).result_fields()
    assert (asked["again"], asked["more"], set(asked["escrow"])) == (["m1", "m2", "m3"], True, {"m1", "m2", "m3"})
    assert asked["awaited"] == ["id-m1", "id-m2", "id-m3"]
    later = {"plan": {"m1": asked}, "again": {host: seen.raw for host, seen in played(healthy()).infos.items()}}
    assert named(judge(infos, task_results=later)) == []
    assert health.plan(played(healthy())).result_fields() == {
        "pause": 0,
        "settle_timeouts": {},
        "has_remedy": False,
        "again": [],
        "awaited": [],
        "archives": ["m1", "m2", "m3"],
        "escrow": {},
        "diagnose": {},
        "more": False,
    }


@pytest.mark.parametrize("state", ["pending", "unsettled"])
def test_one_that_does_not_know_yet_is_asked_again_though_nobody_else_runs(state: str) -> None:
    verdict = judge({"m1": away("m1", state), "m2": {"unreachable": True}, "m3": {"unreachable": True}})
    assert len(verdict["unsettled"]) == 1


def test_a_host_that_has_left_belongs_to_no_swarm_whatever_is_on_its_disk() -> None:
    verdict = judge({**healthy(), "m4": away("m4", "inactive")})
    (swarm,) = verdict["swarms"]
    assert [member["host"] for member in swarm["members"]] == ["m1", "m2", "m3"]
    assert verdict["others"] == [{"host": "m4", "state": "inactive", "problem": ""}]


@pytest.mark.parametrize("state", ["daemon_down", "locked", "quorum_lost"])
def test_what_all_agree_about_is_settled(state: str) -> None:
    assert judge(unreachable("m3", m3=away("m3", state)))["unsettled"] == []
    assert judge({"m1": away("m1", state), "m2": {"unreachable": True}})["unsettled"] == []


def test_a_majority_that_runs_without_a_leader_is_asked_about_again() -> None:
    """A slow election ends later than one look."""
    lost = {"m1": away("m1", "quorum_lost"), "m2": away("m2", "quorum_lost"), "m3": {"unreachable": True}}
    assert judge(lost)["unsettled"] == [f"{name}: the quorum is lost" for name in ("m1", "m2")]
    assert judge({**lost, "m2": {"unreachable": True}})["unsettled"] == []


def test_managers_that_never_agree_are_a_finding() -> None:
    assert ("views_differ", "error", "blue") in named(judge({**healthy(), "m3": away("m3", "pending")}))


# -- many swarms, and what is said of them -------------------------------------------------------------------------


def test_every_swarm_has_its_verdict_and_hosts_in_none_are_named() -> None:
    green = only("m4", "m5", "m6")
    for name, seen in green.items():
        seen["cluster"]["id"] = seen["state_directory"]["cluster_id"] = "green"
        seen["node"]["is_leader"] = name == "m4"
        seen["nodes"][0]["manager"]["leader"] = True
    green["m6"]["state_directory"]["free"] = 1
    infos = {**healthy(), **green, "x7": {"state": "inactive"}, "x8": {"unreachable": True}, "x9": {"msg": "no docker"}}
    verdict = judge(infos)
    assert [swarm["cluster_id"] for swarm in verdict["swarms"]] == ["blue", "green"]
    assert named(verdict) == [("disk_space", "error", "m6")]
    assert [(other["host"], not other["problem"]) for other in verdict["others"]] == [
        ("x7", True),
        ("x8", False),
        ("x9", False),
    ]
    assert "WARNING host x7: the inventory lists it as a manager, but it is in no swarm" in verdict["lines"][-1]
    assert len(verdict["failures"]) == 3
    (printed,) = [text for line in verdict["lines"] for text in brief_of(line) if "disk_space (m6)" in str(text)]
    assert printed == f"ERROR {verdict['failures'][0]}"  # its swarm comes first, so that a command can end the line


@pytest.mark.parametrize(
    ("fail_on", "errors", "warnings"), [("error", True, False), ("warning", True, True), ("never", False, False)]
)
def test_it_fails_by_severity(fail_on: str, errors: bool, warnings: bool) -> None:
    assert bool(judge(services(service(0)), fail_on=fail_on)["failures"]) is errors
    assert bool(judge(services(service(1)), fail_on=fail_on)["failures"]) is warnings
    assert judge(cluster(root_rotation_in_progress=True), fail_on=fail_on)["failures"] == []
    assert bool(judge({"m1": {"unreachable": True}}, fail_on=fail_on)["failures"]) is errors
    assert bool(judge({}, fail_on=fail_on)["failures"]) is errors


def test_the_numbers_are_those_of_the_facts() -> None:
    infos = unreachable("m3", m3=away("m3", "daemon_down"))
    (swarm,) = judge(infos, task_results=found(archive("2026-01-30T00:00:00Z")))["swarms"]
    assert (swarm["host"], swarm["services"]) == ("m1", [service(2)])
    assert [entry["state"] for entry in swarm["nodes"]] == ["ready", "ready", "down", "ready"]
    assert swarm["newest_archive"] == {"path": "/b/2026-01-30T00:00:00Z", "size": 9, "created": "2026-01-30T00:00:00Z"}
    assert [(member["host"], member["reachable"], member["leader"]) for member in swarm["members"]] == [
        ("m1", True, True),
        ("m2", True, False),
        ("m3", False, False),
    ]
    assert [member["raft_index"] for member in swarm["members"]] == [42, 42, 42]
    assert [member["state"] for member in swarm["members"]] == ["manager", "manager", "daemon_down"]


def test_expectations_that_make_no_sense_are_refused_before_anything_is_done() -> None:
    with pytest.raises(Refused):
        health.plan(played(healthy(), swarm_expect=[{"query": "x("}]))


# -- remedies ------------------------------------------------------------------------------------------------------

REMEDIES = ("restart", "reboot", "replace")


def member(name: str, *, reachable: bool = True, state: str | None = "manager", host: bool = True) -> dict[str, Any]:
    return {
        "node_id": f"id-{name}",
        "host": name if host else "",
        "hostname": name,
        "state": state,
        "is_manager": True,
        "reachable": reachable,
    }


def a_node(name: str, role: str, zone: str, **more: Any) -> dict[str, Any]:
    labels = {"zone": zone}
    return {"id": f"id-{name}", "role": role, "state": "ready", "availability": "active", "labels": labels, **more}


NODES = (
    a_node("m1", "manager", "a"),
    a_node("m2", "manager", "b"),
    a_node("m3", "manager", "c"),
    a_node("w1", "worker", "a"),
    a_node("w2", "worker", "b"),
    a_node("w3", "worker", "c", state="down"),
)


def remedied(
    how: str,
    *members: dict[str, Any],
    host: str | None = "m1",
    findings: tuple[str, ...] = (),
    nodes: Sequence[dict[str, Any]] = NODES,
    **options: Any,
) -> Plan:
    swarm = {
        "cluster_id": "blue",
        "host": host,
        "findings": [{"id": name} for name in findings],
        "members": [member("m1"), *members],
        "nodes": nodes,
    }
    given = played(healthy(), remedy=how, task_results={"result": {"m1": {"swarms": [swarm]}}}, **options)
    return health.remedy(given)


def allowed(answer: Plan) -> bool:
    """Whether something is done; if not, it says why."""
    assert bool(answer.steps) is bool(answer.intent) is not bool(answer.lines)
    return bool(answer.steps)


@pytest.mark.parametrize("how", REMEDIES)
def test_reachable_managers_and_silent_workers_are_left_alone(how: str) -> None:
    worker = {**member("w1", reachable=False, state="unreachable"), "is_manager": False}
    answer = remedied(how, member("m2"), member("m3"), worker)
    assert (answer.steps, answer.intent, answer.lines) == ({}, "", [])


@pytest.mark.parametrize("how", REMEDIES)
def test_nothing_is_done_without_a_quorum(how: str) -> None:
    assert remedied(how, member("m2", reachable=False), host=None).steps == {}


@pytest.mark.parametrize("finding", ["views_differ", "two_swarms", "node_id_twice"])
def test_nothing_is_done_in_doubt(finding: str) -> None:
    answer = remedied("restart", member("m2", reachable=False, state="daemon_down"), findings=(finding,))
    assert not allowed(answer)
    assert answer.lines == [f"m2 will not be restarted: the state of its swarm is not certain: {finding}"]


@pytest.mark.parametrize(
    ("how", "state", "helps"),
    [
        ("restart", "daemon_down", True),
        ("restart", "quorum_lost", True),
        ("restart", "unreachable", False),
        ("restart", "failed", False),
        ("reboot", "unreachable", True),
        ("reboot", "locked", False),
        ("restart", "locked", False),
        ("replace", "unreachable", True),
    ],
)
def test_what_helps_in_which_state(how: str, state: str, helps: bool) -> None:
    assert allowed(remedied(how, member("m2", reachable=False, state=state))) is helps


def test_a_manager_that_is_no_host_of_the_play_can_only_be_replaced() -> None:
    lost = member("m2", reachable=False, host=False, state=None)
    assert [allowed(remedied(how, lost)) for how in REMEDIES] == [False, False, True]
    assert remedied("replace", lost).intent == "m2 (id-m2) will be replaced."


def replacements(nodes: Sequence[dict[str, Any]]) -> dict[str, str]:
    lost = [member(name, reachable=False, state="unreachable") for name in ("m2", "m3")]
    return {step.name: step.replacement for step in remedied("replace", *lost, nodes=nodes).steps.get("m1", ())}


def test_a_ready_worker_of_the_same_zone_takes_the_place_and_only_one() -> None:
    assert replacements(NODES) == {"m2": "id-w2", "m3": "id-w1"}
    assert replacements(NODES[:3]) == {}
    assert replacements([*NODES[:4], a_node("w2", "worker", "b", availability="drain")]) == {"m2": "id-w1"}


def test_check_mode_tells_what_would_be_done_and_does_nothing() -> None:
    lost: Any = judge(unreachable("m3", m3=away("m3", "daemon_down")))
    answer = health.remedy(
        dataclasses.replace(played(healthy(), remedy="restart", task_results={"result": {"m1": lost}}), check=True)
    )
    assert (answer.steps, answer.intent) == ({}, "m3 will be restarted.")


def test_the_command_of_a_host_switches_it_off_and_on() -> None:
    answer = remedied("reboot", member("m2", reachable=False, state="failed"), reboot_command="off")
    assert answer.steps["m1"][0].reboot_command == "off"


@pytest.mark.parametrize(
    ("how", "state", "command", "actions"),
    [
        ("restart", "daemon_down", "off", {"restarts", "awaits_manager"}),
        ("reboot", "daemon_down", "", {"prepares", "reboots", "awaits_manager"}),
        ("reboot", "daemon_down", "off", {"prepares", "power_cycles", "awaits_manager"}),
        ("reboot", "failed", "off", {"power_cycles", "awaits_manager"}),
        ("replace", "unreachable", "off", {"replaces"}),
    ],
)
def test_a_step_enables_only_the_tasks_of_its_remedy(how, state, command, actions):
    (step,) = remedied(how, member("m2", reachable=False, state=state), reboot_command=command).steps["m1"]
    assert {name for name, value in encode(step).items() if value is True} == actions


def test_a_manager_that_came_back_after_planning_is_left_alone():
    steps = remedied("reboot", member("m2", reachable=False), member("m3", reachable=False)).steps
    managers = [{"id": "id-m2", "reachability": "reachable"}, {"id": "id-m3", "reachability": "unreachable"}]
    task_results = {
        "remedy": {"m1": {"steps": encode(steps)}},
        "now": {"m1": {"state": "manager", "managers": managers}},
    }
    assert health.delegated_recheck(played(only("m1"), task_results=task_results)).pending == ["id-m3"]


def test_a_good_archive_without_a_manifest_counts_for_no_swarm():
    verdict = judge(healthy(), backup_hours=24, task_results=found(archive("hand-made", manifest=None)))
    assert named(verdict) == [("backup_missing", "error", "blue")]


def test_tells_how_far_a_restore_can_go_back() -> None:
    """As far as each archive begins before the one before it was made."""
    made = {"2026-01-30T23:00:00Z": "20:30", "2026-01-30T21:00:00Z": "18:00", "2026-01-30T17:00:00Z": "12:00"}
    archives = [archive(created) for created in made]
    for known, since in zip(archives, made.values()):
        known["manifest"]["raft"] = {"since": f"2026-01-30T{since}:00Z"}
    verdict = judge(healthy(), task_results=found(*archives))
    assert verdict["swarms"][0]["reaches_back_to"] == "2026-01-30T18:00:00Z"
    assert "any point in time from 2026-01-30T18:00:00Z to 2026-01-30T23:00:00Z" in verdict["lines"][1]


# -- engines and workloads -----------------------------------------------------------------------------------------

LIVE_RESTORE = [{"kind": "configuration", "message": "live-restore is enabled", "remedy": "Remove live-restore"}]


def remedy_for(infos: Infos, how: str, **options: Any) -> Plan:
    return health.remedy(played(infos, remedy=how, task_results={"result": {"m1": judge(infos)}}, **options))


def with_database(infos: Infos, *, constraints: Sequence[str] = (), labels: Any = None) -> Infos:
    """Add a service with a local volume on m3."""
    template = {
        "ContainerSpec": {"Mounts": [{"Type": "volume", "Source": "dbdata", "Target": "/data"}]},
        "Placement": {"Constraints": list(constraints)},
    }
    spec = {"Name": "db", "Labels": labels, "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": template}
    places = [SchedulerNode.from_api(api_node(name)) for name in HOSTS]
    workloads = Workloads([{"ID": "id-db", "Spec": spec}], [Task.from_api(api_task("db", "m3"))], places)
    infos["m1"]["workloads"] = encode(WorkloadInfo.of(workloads))
    infos["m3"]["applications"] = {"storage": {"volumes": ["dbdata"]}}
    return infos


def test_what_a_running_engine_reports_of_itself() -> None:
    infos = healthy()
    infos["m2"].update(start_problems=LIVE_RESTORE, stopped_containers=["proxy"])
    assert named(judge(infos)) == [("engine_cannot_start", "error", "m2"), ("containers_left_stopped", "warning", "m2")]


@pytest.mark.parametrize("how", ["restart", "reboot"])
def test_a_restart_is_neither_offered_nor_done_for_an_engine_that_cannot_start(how: str) -> None:
    infos = unreachable("m3", m3={**away("m3", "daemon_down"), "start_problems": LIVE_RESTORE})
    assert not re.search("health_remedy|rejoin_manager", " ".join(judge(infos)["lines"]))
    answer = remedy_for(infos, how)
    assert not allowed(answer)
    assert "live-restore is enabled" in answer.lines[0]


def test_a_host_without_its_certificate_is_reported_with_the_reason() -> None:
    problem = {"kind": "certificate", "message": "swarm-node.crt: it is missing", "remedy": "Restore a backup"}
    (failure,) = judge({"m1": {"state": "daemon_down", "start_problems": [problem]}})["failures"]
    assert "swarm-node.crt: it is missing" in failure


def test_a_reachable_manager_that_stays_down_is_restarted_but_never_rebooted_or_replaced() -> None:
    infos = everywhere(lambda nodes: nodes["m2"].update(state="down"))
    verdict = judge(infos)
    assert named(verdict) == [("manager_stays_down", "error", "m2")]
    assert verdict["unsettled"] == ["m2 is reachable, but down"]
    assert [remedy_for(infos, how).intent for how in REMEDIES] == ["m2 will be restarted.", "", ""]


def test_a_manager_that_stays_down_is_not_restarted_while_the_quorum_needs_it() -> None:
    infos = unreachable("m3", m3={"unreachable": True})
    infos["m1"]["nodes"][1]["state"] = "down"
    answer = remedy_for(infos, "restart")
    assert not allowed(answer)
    assert "m2 will not be restarted: the swarm would lose its quorum" in answer.lines[-1]


def test_a_service_with_local_data_is_reported_until_it_is_pinned_or_declared() -> None:
    verdict = judge(with_database(healthy()))
    assert named(verdict) == [("service_unpinned", "warning", "db")]
    assert "docker service update --constraint-add node.id==id-m3 db" in verdict["lines"][1]
    assert named(judge(with_database(healthy(), constraints=["node.hostname==m3"]))) == []
    assert named(judge(with_database(healthy()), swarm_disposable_volumes=["dbdata"])) == []


def test_a_hold_is_reported_and_does_not_count_as_pinning() -> None:
    hold = '{"version":1,"node":"id-m3","since":"2026-01-30T00:00:00Z","constraints":["node.id==id-m3"]}'
    verdict = judge(with_database(healthy(), constraints=["node.id==id-m3"], labels={"quorate.swarm.hold": hold}))
    assert named(verdict) == [("service_unpinned", "warning", "db"), ("hold_left", "warning", "m3")]


def test_the_minimum_api_version_is_noted_if_a_service_mounts_the_socket() -> None:
    client = database(mount={"Type": "bind", "Source": "/var/run/docker.sock", "Target": "/sock"})
    verdict = judge(with_workloads(healthy(), [client], running("db", "m3")))
    assert named(verdict) == [("old_clients_refused", "info", "blue")]


def test_a_parked_service_is_reported() -> None:
    verdict = judge(with_database(healthy(), labels={"quorate.swarm.parked": "{}"}))
    assert ("service_parked", "warning", "db") in named(verdict)


def test_an_interrupted_restore_is_reported_without_a_data_repository() -> None:
    label = '{"version":1,"point":"20260131T020000Z","nodes":[]}'
    verdict = judge(with_database(healthy(), labels={"quorate.swarm.restoring": label}))
    assert ("data_restore_unfinished", "error", "db") in named(verdict)


@pytest.mark.parametrize("name", ["parked", "hold", "placing", "restoring", "leaves", "scaled", "held"])
def test_an_unreadable_label_is_reported_with_the_other_findings(name: str) -> None:
    verdict = judge(with_database(healthy(), labels={f"quorate.swarm.{name}": '{"version":2}'}))
    assert ("service_unpinned", "warning", "db") in named(verdict)
    assert any(f"--label-rm quorate.swarm.{name} db" in line for line in verdict["lines"])


def test_a_restart_holds_local_data_and_a_replacement_is_refused_for_it() -> None:
    infos = with_database(unreachable("m3", m3=away("m3", "quorum_lost")))
    restart, replace = remedy_for(infos, "restart"), remedy_for(infos, "replace")
    assert restart.steps["m1"][0].holds
    assert re.search("m3: db .*dbdata", restart.lines[0])
    assert not allowed(replace)
    assert re.search("db .*dbdata.* m3.*swarm_allow_empty_volumes", replace.lines[0])
    assert remedy_for(infos, "replace", swarm_allow_empty_volumes=True).steps


def test_a_restart_is_refused_for_the_files_in_an_anonymous_volume() -> None:
    infos = with_database(unreachable("m3", m3=away("m3", "quorum_lost")))
    (task,) = infos["m1"]["workloads"]["tasks"]
    written = [{"task_id": task["id"], "target": "/index"}]
    infos["m3"] = {**infos["m3"], "workloads": {**infos["m1"]["workloads"], "anonymous_volumes": written}}
    refused = remedy_for(infos, "restart")
    assert not allowed(refused) and "add db:/index to swarm_disposable_volumes" in refused.lines[0]
    assert remedy_for(infos, "restart", swarm_disposable_volumes=["db:/index"]).steps


@pytest.mark.parametrize(("joined_through", "restarted"), [(0, []), (2, ["w1"])])
def test_a_replacement_restarts_first_only_if_it_has_joined_through_a_lost_manager(joined_through, restarted):
    infos = unreachable("m3", m3={"unreachable": True})
    address = infos["m1"]["nodes"][joined_through]["manager"]["address"]
    stored = {"cluster_id": "blue", "node_id": "id-w1", "role": "worker", "join_address": address}
    infos["w1"] = {"state": "worker", "node": {"id": "id-w1", "hostname": "w1"}, "state_directory": stored}
    answer = remedy_for(infos, "replace")
    *first, last = answer.steps["m1"]
    assert [step.name for step in first if step.restarts and not step.awaits_manager] == restarted
    assert (last.replacement, answer.intent) == ("id-w1", "m3 will be replaced.")
    assert any("w1 will restart" in line for line in answer.lines) == bool(restarted)


def test_the_limits_for_the_root_ca_and_the_snapshot_are_options():
    infos = healthy()
    infos["m2"]["state_directory"]["snapshot_size"] = 2 << 20
    assert named(judge(infos)) == []
    assert "the limit is 1 MiB" in str(judge(infos, snapshot_size=1 << 20)["lines"])
    assert [finding[0][:7] for finding in named(judge(infos, root_ca_days=20 * 365))] == ["root_ca"]


@pytest.mark.parametrize(("seconds", "waits"), [(60, (15, 45)), (5, (5, 0)), (0, (0, 0))])
def test_the_settle_timeout_limits_the_second_look(seconds, waits):
    infos = everywhere(lambda nodes: nodes["w1"].update(state="unknown"))
    facts = health.plan(played(infos, settle_timeout=seconds)).result_fields()
    assert (facts.get("pause"), facts["settle_timeouts"].get("m1", 0)) == waits
    assert bool(facts["again"]) is bool(seconds)


def test_the_statistic_counts_nodes_and_services():
    (swarm,) = encode(health.report(played(healthy(), task_results={"result": {"m1": judge(healthy())}})).stats)[
        "swarms"
    ]
    assert (swarm["nodes"], swarm["services"], swarm["services_below"]) == ({"ready": 4}, 1, 0)
    assert swarm["hosts"] == ["m1", "m2", "m3"]


@pytest.mark.parametrize(
    "options",
    [
        {},
        {"swarm_data_repository": "/srv/data", "backup_hours": 0},
        {"swarm_copies": ["/srv/copies"], "data_hours": 170},
    ],
    ids=["not set up for backups", "no limit", "weekly backups"],
)
def test_an_archive_of_last_week_is_not_always_too_old(options):
    assert judge(healthy(), task_results=found(archive("2026-01-25T00:00:00Z")), **options)["worst"] is None
