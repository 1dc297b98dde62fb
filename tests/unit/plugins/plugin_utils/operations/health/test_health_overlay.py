# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems of overlay networks. The MTUs are those of engine 28.5 on a link of 1500 bytes."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications import network
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.observation import Observation
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    NOW,
    Infos,
    judge,
    named,
    played,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_running import (
    M1,
    M2,
    M3,
    W1,
    probe,
    with_worker,
)

ADDRESSES = {"m1": M1, "m2": M2, "m3": M3, "w1": W1}
TASKS = {"m2": "10.0.1.2", "w1": "10.0.1.3"}


def overlay_network(name: str, host: str, members: list[str]) -> dict[str, Any]:
    return {
        "id": f"id-{name}",
        "name": name,
        "ingress": name == "ingress",
        "encrypted": False,
        "peers": [ADDRESSES[member] for member in members],
        "mtu": 1450,
        "paths": [{"address": ADDRESSES[member], "largest": 1450} for member in members if member != host],
    }


def converged(**probes: Any) -> Infos:
    """All hosts are on the ingress network, and the service web runs on m2 and w1, on the network app."""
    infos = with_worker(**probes)
    for host, info in infos.items():
        networks = [overlay_network("ingress", host, list(ADDRESSES))]
        if host in TASKS:
            tasks = [{"service": "web", "address": TASKS[host], "created": NOW - 600}]
            names = [{"service": "web", "resolves": True, "tasks": list(TASKS.values())}]
            networks.append({**overlay_network("app", host, list(TASKS)), "tasks": tasks, "names": names})
        info["overlay"] = {"checked_at": NOW, "networks": networks, "absent": [], "ipvs": True, "firewall_rules": True}
    return infos


def app(infos: Infos, host: str) -> dict[str, Any]:
    network_of_host: dict[str, Any] = infos[host]["overlay"]["networks"][1]
    return network_of_host


def split(infos: Infos, *, port_error: str = "", other_keys: bool = False) -> Infos:
    """w1 and the others have forgotten each other."""
    for host, info in infos.items():
        for each in info["overlay"]["networks"]:
            each["peers"] = [peer for peer in each["peers"] if (peer == W1) == (host == "w1")]
            each["paths"] = [path for path in each["paths"] if path["address"] in each["peers"]]
            each["names"] = []
    absent = {"node_id": "id-w1", "address": W1, "port_error": port_error, "other_keys": other_keys}
    infos["m1"]["overlay"]["absent"] = [absent]
    return infos


def observed(infos: Infos) -> Observation:
    play = played(infos)
    return Observation(play, swarms_of(play.infos)[0])


def found(infos: Infos) -> list[tuple[str, str]]:
    return [problem.key for problem in network.problems(observed(infos))]


def test_a_converged_swarm_has_no_problem() -> None:
    assert (found(converged()), named(judge(converged()))) == ([], [])


@pytest.mark.parametrize("in_play", [True, False])
@pytest.mark.parametrize(
    ("evidence", "kind"),
    [
        ({}, "gossip_peer_missing"),
        ({"other_keys": True}, "gossip_keys_differ"),
        ({"port_error": "timed out"}, "gossip_port_blocked"),
    ],
)
def test_a_node_outside_the_gossip_is_one_problem_with_its_cause(evidence: Any, kind: str, in_play: bool) -> None:
    infos = split(converged(), **evidence)
    if not in_play:
        del infos["w1"]
    assert found(infos) == [(kind, "w1" if in_play else "w1 (id-w1)")]


def test_an_open_port_is_not_blamed_and_the_restart_is_one_command() -> None:
    (finding,) = judge(split(converged()))["swarms"][0]["findings"]
    modules = [word for word in finding["remedy"].split() if word.startswith("quorate.swarm.")]
    assert modules == ["quorate.swarm.health"] and finding["remedy"].endswith("-e health_restart_hosts=w1")


def test_a_blocked_port_is_reported_once() -> None:
    infos = split(converged(m1=[probe("gossip", W1)]), port_error="timed out")
    assert named(judge(infos)) == [("gossip_port_blocked", "warning", "w1")]
    infos = converged(m2=[probe("overlay", W1)])
    app(infos, "m2")["paths"][0]["largest"] = 0
    assert named(judge(infos)) == [("overlay_port_blocked", "warning", "w1")]
    assert "no packet crosses" in str(judge(infos)) and "is blocked" not in str(judge(infos))


def test_other_keys_are_reported_even_after_a_restart() -> None:
    infos = split(converged(), other_keys=True)
    infos["m1"]["ports"]["gossip_seconds"] = 5
    assert named(judge(infos)) == [("gossip_keys_differ", "error", "w1")]


def test_a_host_that_looked_before_another_had_joined_is_not_compared_with_it() -> None:
    infos = converged()
    infos["m2"] = split(converged())["m2"]
    assert found(infos) == []


@pytest.mark.parametrize(
    ("paths", "kinds"),
    [
        ([{"address": W1, "largest": 0}], ["overlay_unreachable"]),
        ([], ["overlay_unreachable"]),
        ([{"address": W1, "largest": 1400}], ["overlay_mtu_too_large"]),
        ([{"address": W1, "largest": None}], []),
        ([{"address": "198.51.100.7", "largest": 0}], []),
        (None, []),
    ],
)
def test_packets(paths: Any, kinds: list[str]) -> None:
    infos = converged()
    app(infos, "m2")["paths"] = paths
    assert found(infos) == [(kind, "app") for kind in kinds]


@pytest.mark.parametrize("was_dead", [True, False])
def test_a_network_that_comes_into_use_on_a_dead_link_is_no_new_fault(was_dead: bool) -> None:
    before, now = converged(), converged()
    for host in TASKS:
        del before[host]["overlay"]["networks"][1]
    before["m2"]["overlay"]["networks"][0]["paths"][-1]["largest"] = 0 if was_dead else 1450
    app(now, "m2")["paths"][0]["largest"] = 0
    (problem,) = network.problems(observed(now))
    assert network.was_sound(problem, observed(before)) is not was_dead


def test_the_advised_mtu_is_that_of_the_path() -> None:
    infos = converged()
    app(infos, "m2")["paths"][0]["largest"] = 1400  # measured with a path MTU of 1450
    (problem,) = network.problems(observed(infos))
    assert "driver.mtu=1450" in problem.remedy
    assert "Raise the MTU between the hosts to 1500" in problem.remedy


@pytest.mark.parametrize(
    ("names", "is_broken"),
    [
        ([], True),
        ([{"service": "web", "resolves": True, "tasks": [TASKS["m2"]]}], True),
        ([{"service": "web", "resolves": False, "tasks": list(TASKS.values())}], True),
        ([{"service": "web", "resolves": None, "tasks": None}], False),
        (None, False),
    ],
)
def test_names_are_compared_with_the_tasks_of_the_other_hosts(names: Any, is_broken: bool) -> None:
    infos = converged()
    app(infos, "m2")["names"] = names
    assert found(infos) == [("service_name_unresolved", "web")] * is_broken
    app(infos, "w1")["tasks"][0]["created"] = NOW + 10
    assert found(infos) == []


@pytest.mark.parametrize(
    ("running", "on_probation", "desired", "is_broken"),
    [
        (["t1"], [], "running", True),
        (["t1"], ["t1"], "running", False),
        ([], [], "running", False),
        (["t1"], [], "shutdown", False),
    ],
)
@pytest.mark.parametrize("position", [0, 1], ids=["ingress", "app"])
def test_a_task_that_has_run_for_a_while_must_be_announced(
    position: int, running: list[str], on_probation: list[str], desired: str, is_broken: bool
) -> None:
    infos = converged()
    infos["w1"]["overlay"]["networks"][position]["unannounced"] = [{"id": "t1", "service": "web"}]
    history = [encode(Task.from_api({"ID": "t1", "NodeID": "id-w1", "DesiredState": desired}))]
    for host in ("m1", "m2", "m3"):
        facts = {"history": history, "running": running, "on_probation": on_probation}
        infos[host]["applications"] = {"storage": {"hostname": host}, "local_tasks": [], **facts}
    assert found(infos) == [("service_name_unresolved", "web")] * is_broken


@pytest.mark.parametrize(("seconds_before_the_probe", "is_broken"), [(3, True), (0, False), (-3, False)])
def test_a_task_that_has_passed_its_health_check_must_be_announced_at_once(seconds_before_the_probe, is_broken):
    infos = converged()
    infos["w1"]["overlay"]["networks"][1]["unannounced"] = [{"id": "t1", "service": "web"}]
    since = moment_text(infos["w1"]["overlay"]["checked_at"] - seconds_before_the_probe)
    spec = {"ContainerSpec": {"Healthcheck": {"Test": ["CMD", "true"]}}}
    task = {"ID": "t1", "NodeID": "id-w1", "DesiredState": "running", "Spec": spec, "Status": {"Timestamp": since}}
    for host in ("m1", "m2", "m3"):
        facts = {"history": [encode(Task.from_api(task))], "running": ["t1"], "on_probation": ["t1"]}
        infos[host]["applications"] = {"storage": {"hostname": host}, "local_tasks": [], **facts}
    assert found(infos) == [("service_name_unresolved", "web")] * is_broken


def test_health_asks_again_before_it_reports_a_name() -> None:
    infos = converged()
    app(infos, "m2")["names"] = []
    asked = health.plan(played(infos)).result_fields()
    for second, expected in ((infos, ["service_name_unresolved"]), (converged(), [])):
        task_results = {"plan": {"m1": asked}, "again": {host: seen.raw for host, seen in played(second).infos.items()}}
        assert [finding[0] for finding in named(judge(infos, task_results=task_results))] == expected


@pytest.mark.parametrize(("fact", "kind"), [("ipvs", "ipvs_missing"), ("firewall_rules", "firewall_rules_missing")])
def test_a_fault_of_a_host_is_new_only_if_it_was_ruled_out_before(fact: str, kind: str) -> None:
    infos, unknown = converged(), converged()
    infos["w1"]["overlay"][fact], unknown["w1"]["overlay"][fact] = False, None
    (problem,) = network.problems(observed(infos))
    assert (problem.key, found(unknown), health.plan(played(infos)).again) == ((kind, "w1"), [], [])
    assert network.was_sound(problem, observed(converged()))
    assert not network.was_sound(problem, observed(unknown))


def test_an_ingress_network_without_published_ports_is_not_in_use() -> None:
    infos = converged()
    assert network.is_in_use(played(infos).infos)
    for host in TASKS:
        del infos[host]["overlay"]["networks"][1]
    assert not network.is_in_use(played(infos).infos)


def test_impossible_probes_are_named_with_their_hosts() -> None:
    infos = converged()
    for host in TASKS:
        infos[host]["overlay"]["not_checked"] = ["names"]
    assert network.not_checked(observed(infos)) == ["m2, w1: not checked: names"]


def test_a_warning_about_all_hosts_is_one_line() -> None:
    infos = converged()
    for each in infos.values():
        each["overlay"]["ipvs"] = False
    (line,) = [line for line in judge(infos)["lines"] if "ipvs_missing" in line]
    assert "WARNING ipvs_missing (m1, m2, m3, w1): " in line


@pytest.mark.parametrize(("separate", "is_named"), [(["m2"], True), (["m2", "w1"], False), ([], False)])
def test_a_host_that_has_lost_its_data_path_address_is_named(separate: list[str], is_named: bool) -> None:
    infos = converged()
    for host in separate:
        infos[host].setdefault("state_directory", {})["network"] = {"data_path_address": f"1{ADDRESSES[host]}"}
    app(infos, "m2")["paths"] = app(infos, "w1")["paths"] = []
    (problem,) = network.problems(observed(infos))
    assert problem.key == ("overlay_unreachable", "app")
    assert ("swarm_data_path_address for w1" in problem.remedy) is is_named


def test_a_peer_outside_the_play_does_not_hide_one_that_has_announced_no_endpoint() -> None:
    infos = converged()
    outside = "198.51.100.7"
    app(infos, "m2")["peers"].append(outside)
    app(infos, "m2")["paths"] = [{"address": outside, "largest": 1450}]
    (problem,) = network.problems(observed(infos))
    assert problem.key == ("overlay_unreachable", "app")
    assert "-e health_restart_hosts=w1" in problem.remedy


def test_pings_without_tcp_name_the_checksum_offload() -> None:
    infos = converged()
    app(infos, "w1")["paths"][0]["tcp"], app(infos, "m2")["paths"][0]["tcp"] = False, True
    (problem,) = network.tcp_problems(observed(infos))
    assert problem.message.endswith("from w1 to m2") and "tx-checksum-ip-generic" in problem.remedy


@pytest.mark.parametrize(("dead", "blames_port"), [([0], False), ([1], False), ([0, 1], True)])
def test_a_dead_link_gets_a_restart_and_no_firewall_advice_if_another_network_works(
    dead: list[int], blames_port: bool
) -> None:
    infos = converged(m2=[probe("overlay", W1)] if 0 in dead else [])
    for index in dead:
        infos["m2"]["overlay"]["networks"][index]["paths"][-1]["largest"] = 0
    (finding,) = judge(infos)["swarms"][0]["findings"]
    for remedy in (finding["remedy"], *(problem.remedy for problem in network.problems(observed(infos)))):
        assert "-e health_restart_hosts=w1" in remedy
        assert ("Allow " in remedy) is blames_port


def test_an_engine_that_a_clone_has_displaced_in_its_own_gossip_is_the_one_to_restart() -> None:
    infos = converged(m3=[probe("overlay", W1)])
    for each in infos["w1"]["overlay"]["networks"]:
        each["peers"].remove(W1)
    del infos["w1"]["overlay"]["networks"][0]["paths"][-1]
    infos["m3"]["overlay"]["networks"][0]["paths"][-1]["largest"] = 0
    assert found(infos) == [("gossip_peer_missing", "w1")]
    (finding,) = judge(infos)["swarms"][0]["findings"]
    assert "-e health_restart_hosts=w1" in finding["remedy"]


def test_an_engine_that_gossips_under_another_address_is_not_displaced() -> None:
    infos = converged()
    for each in infos["w1"]["overlay"]["networks"]:
        each["peers"][-1] = "192.0.2.102"
    assert found(infos) == []
