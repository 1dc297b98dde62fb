# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of a running swarm: ports, the ingress network, clocks and tasks. Docker's messages are from engine 28.5."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    HOSTS,
    NOW,
    Infos,
    away,
    changed,
    cluster,
    disk,
    everywhere,
    healthy,
    judge,
    named,
    played,
    service,
    services,
    unreachable,
)

M1, M2, M3, W1 = "192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.101"
PORTS = {"cluster": 2377, "gossip": 7946, "overlay": None}


def probe(purpose: str, address: str, error: str = "timed out") -> dict[str, Any]:
    protocol = "udp" if purpose == "overlay" else "tcp"
    return {"purpose": purpose, "protocol": protocol, "address": address, "port": PORTS[purpose], "error": error}


def with_worker(*, seen_as: str = W1, **probes: list[dict[str, Any]]) -> Infos:
    """Three managers and the host w1, with the probes of each host. The managers see w1 at C(seen_as)."""
    infos = everywhere(lambda nodes: nodes["w1"].update(address=seen_as))
    infos["w1"] = {"state": "worker", "node": {"id": "id-w1"}, "state_directory": disk("w1", role="worker")}
    for (host, seen), address in zip(infos.items(), (M1, M2, M3, W1)):
        seen["node"]["address"] = address
        seen["ports"] = {"probes": probes.get(host, []), "gossip_peers": [M1, M2, M3, W1], "gossip_seconds": 600}
    return infos


def first(infos: Infos, **options: Any) -> dict[str, str]:
    return dict(judge(infos, **options)["swarms"][0]["findings"][0])


@pytest.mark.parametrize(("purpose", "port"), [("gossip", "7946/tcp, 7946/udp and 4789/udp"), ("overlay", "4789/udp")])
def test_the_node_that_all_failures_share_is_named_once(purpose: str, port: str) -> None:
    infos = with_worker(m1=[probe(purpose, W1), probe(purpose, M2, "")], m2=[probe(purpose, W1)])
    assert named(judge(infos)) == [(f"{purpose}_port_blocked", "warning", "w1")]
    remedy = first(infos)["remedy"]
    assert remedy.startswith(f"Allow {port} between {W1}, {M1} and {M2},")
    assert ("firewalld" in remedy, "ufw" in remedy, "iptables" in remedy) == (True, True, False)


def test_the_data_path_has_its_own_port_and_addresses() -> None:
    infos = with_worker(m1=[probe("overlay", "198.51.100.7")])
    infos["m1"]["cluster"]["data_path_port"] = 7789
    infos["w1"]["state_directory"]["network"] = {"data_path_address": "198.51.100.7"}
    finding = first(infos)
    assert (finding["object"], "7789/udp" in finding["what"]) == ("w1", True)


def test_a_port_that_is_closed_everywhere_is_one_finding() -> None:
    addresses = dict(zip((*HOSTS, "w1"), (M1, M2, M3, W1)))
    probes = {host: [probe("overlay", to) for to in addresses.values() if to != own] for host, own in addresses.items()}
    assert named(judge(with_worker(**probes))) == [("overlay_port_blocked", "warning", "blue")]


@pytest.mark.parametrize(("source", "severity"), [("m3", "error"), ("w1", "warning")])
def test_the_cluster_port_matters_most_between_managers(source: str, severity: str) -> None:
    infos = with_worker(**{source: [probe("cluster", M1), probe("cluster", M2)]})
    lost_vote = [("fault_tolerance_too_low", "error", "blue")] if source == "m3" else []
    assert named(judge(infos)) == [("cluster_port_blocked", severity, source), *lost_vote]


@pytest.mark.parametrize("state", ["daemon_down", "locked", "error"])
def test_an_engine_that_does_not_listen_is_no_blocked_port(state: str) -> None:
    infos = unreachable("m3", m3=away("m3", state))
    infos["m1"]["ports"] = {"probes": [probe(purpose, M3, "connection refused") for purpose in PORTS]}
    assert not [finding for finding in named(judge(infos)) if "port" in finding[0]]


def test_the_outer_address_of_a_node_behind_nat_need_not_answer() -> None:
    assert named(judge(with_worker(seen_as="203.0.113.9", m1=[probe("gossip", "203.0.113.9")]))) == []


def test_a_manager_that_lost_its_address_is_no_blocked_port() -> None:
    infos = with_worker(w1=[probe("cluster", M2)])
    infos["m2"]["addresses"] = [{"address": "192.0.2.99", "kind": "permanent"}]
    assert [finding[0] for finding in named(judge(infos))] == ["address_not_on_host"]


@pytest.mark.parametrize(("error", "found"), [("", []), ("connection refused", ["gossip_port_blocked"])])
def test_a_failure_counts_only_if_the_second_query_confirms_it(error: str, found: list[str]) -> None:
    infos = with_worker(m1=[probe("gossip", W1, "connection refused")])
    asked = health.plan(played(infos)).result_fields()
    assert asked["again"] == [*HOSTS, "w1"]
    again = {host: seen.raw for host, seen in played(with_worker(m1=[probe("gossip", W1, error)])).infos.items()}
    assert [
        finding[0] for finding in named(judge(infos, task_results={"plan": {"m1": asked}, "again": again}))
    ] == found
    assert named(judge(with_worker(), task_results={"plan": {"m1": asked}, "again": again})) == []


def test_an_accepted_port_costs_no_second_query() -> None:
    infos = with_worker(m1=[probe("overlay", W1)])
    assert health.plan(played(infos, swarm_accepted_findings=["overlay_port_blocked"])).again == []


@pytest.mark.parametrize(("host", "seconds", "is_new"), [("w1", 600, False), ("w1", 20, True), ("m1", 20, True)])
def test_a_node_outside_the_gossip_is_named_even_if_an_engine_has_just_started(
    host: str, seconds: int, is_new: bool
) -> None:
    infos = with_worker()
    for name, peers in (("m1", [M1, M2, M3]), ("w1", [W1])):
        ingress = {"id": "i", "name": "ingress", "ingress": True, "encrypted": False, "peers": peers}
        infos[name]["overlay"] = {"checked_at": NOW, "networks": [ingress]}
    infos[host]["ports"]["gossip_seconds"] = seconds
    assert named(judge(infos)) == [("gossip_peer_missing", "warning", "w1")]
    (finding,) = judge(infos)["swarms"][0]["findings"]
    assert ("not have formed yet" in finding["remedy"], "health_restart_hosts" in finding["remedy"]) == (
        is_new,
        not is_new,
    )


@pytest.mark.parametrize(("peers", "found"), [([M1, M2, M3], True), ([M1, M2, M3, "10.1.1.1"], False)])
def test_a_node_outside_the_play_may_advertise_another_address(peers: list[str], found: bool) -> None:
    infos = with_worker(m1=[probe("gossip", W1)])
    del infos["w1"]
    infos["m1"]["ports"]["gossip_peers"] = peers
    assert named(judge(infos)) == [("gossip_port_blocked", "warning", "w1 (id-w1)")] * found


@pytest.mark.parametrize(("ingress", "found"), [(True, []), (False, [("ingress_missing", "warning", "blue")])])
def test_the_ingress_network_may_have_any_name(ingress: bool, found: list[Any]) -> None:
    infos = cluster()
    infos["m1"]["networks"] = [{"name": "mesh" if ingress else "ingress", "ingress": ingress}]
    assert named(judge(infos)) == found


def clocks(*offsets: float, delay: float = 1) -> Infos:
    """Managers whose clocks are ahead by these seconds, and whose modules start after a delay."""
    infos = healthy()
    for seen, offset in zip(infos.values(), offsets):
        started = NOW + delay + offset
        times = {"controller_before": NOW, "controller_after": NOW + delay + 30.1}
        seen["clock"] = {"started": started, "finished": started + 30, **times}
    return infos


@pytest.mark.parametrize(
    ("infos", "found"),
    [
        (clocks(0, 4, -4), []),
        (clocks(0, 0, 0, delay=50), []),
        (clocks(0, 90, 0), [("clock_skew", "warning", "m2")]),
        (clocks(0, 0, -7200), [("clock_skew", "error", "m3")]),
        (clocks(7200, 7200, 7201), [("clock_skew", "warning", "controller")]),
        (clocks(-90), [("clock_skew", "warning", "m1")]),
    ],
)
def test_the_clock_that_differs_from_most_is_named(infos: Infos, found: list[Any]) -> None:
    assert named(judge(infos)) == found
    assert named(judge(infos, clock_skew=0)) == []


def test_a_certificate_is_not_yet_valid_by_the_clock_of_its_host() -> None:
    infos = changed("m2", "state_directory", certificate_valid_from="2026-01-30T23:30:00Z")
    assert named(judge(infos)) == []
    infos["m2"]["clock"] = clocks(0, -2000)["m2"]["clock"]
    assert ("certificate_not_yet_valid", "error", "m2") in named(judge(infos))


def failing(running: int, state: str, error: str, **more: Any) -> Infos:
    infos = services(service(running))
    problem = {"service_id": "s1", "state": state, "error": error, "tasks": 1, "node_ids": [], "seconds": 90, **more}
    infos["m1"]["task_problems"] = [problem]
    infos["m1"]["networks"] = [{"id": "n1", "name": "tiny", "subnets": ["10.9.0.0/29"]}]
    return infos


@pytest.mark.parametrize(
    ("state", "error", "command"),
    [
        ("pending", "no suitable node (scheduling constraints not satisfied on 2 nodes)", "--constraint-rm"),
        ("pending", "no suitable node (insufficient resources on 2 nodes)", "--reserve-memory"),
        ("pending", "no suitable node (host-mode port already in use on 2 nodes)", "docker service scale web=1"),
        ("pending", "no suitable node (1 node not available for new tasks)", "availability of a drained one"),
        ("rejected", "No such image: nosuch:1", "--with-registry-auth"),
        ("rejected", 'invalid mount config for type "bind": bind source path does not exist: /nope', "--mount-rm"),
        ("failed", "task: non-zero exit (1)", "docker service logs"),
        ("failed", "failed to bind host port for 0.0.0.0:22:172.17.0.3:80/tcp: address already in use", "ss -lntup"),
        ("new", "Failed allocation for service s1: could not find an available IP while allocating VIP", "--subnet"),
        ("failed", "something unheard of", "docker service ps --no-trunc web"),
    ],
)
def test_a_task_that_does_not_run_is_explained_in_dockers_words(state: str, error: str, command: str) -> None:
    finding = first(failing(1, state, error))
    assert (finding["id"], error in finding["what"], command in finding["remedy"]) == (
        "service_below_replicas",
        True,
        True,
    )


def test_a_task_without_an_address_names_its_networks() -> None:
    assert "tiny (10.9.0.0/29)" in first(failing(0, "new", "", networks=["n1"]))["what"]


@pytest.mark.parametrize(("seconds", "found"), [(90, [("tasks_stuck", "warning", "web")]), (3, [])])
def test_an_update_that_cannot_place_its_task_is_named(seconds: int, found: list[Any]) -> None:
    assert named(judge(failing(2, "pending", "no suitable node (insufficient resources)", seconds=seconds))) == found


@pytest.mark.parametrize(("free", "is_reported"), [(0, True), (999, True), (1000, False), (None, False)])
def test_free_inodes(free: int | None, is_reported: bool) -> None:
    infos = with_worker()
    infos["m2"]["state_directory"]["free_inodes"] = free
    assert named(judge(infos)) == ([("inodes_exhausted", "error", "m2")] if is_reported else [])


@pytest.mark.parametrize("probes", [{"w1": [probe("gossip", M1)]}, {"m1": [probe("gossip", W1)]}])
@pytest.mark.parametrize(
    ("interface", "prefix", "is_cause"),
    [("br-84ce7f1bd149", 29, True), ("docker_gwbridge", 29, True), ("docker0", 16, False), ("br-lan", 29, False)],
)
def test_a_bridge_that_takes_the_route_to_a_node(probes: Any, interface: str, prefix: int, is_cause: bool) -> None:
    infos = with_worker(**probes)
    infos["w1"]["addresses"] = [
        {"address": W1, "prefix": 24, "interface": "eth0", "kind": "permanent"},
        {"address": "192.0.2.6", "prefix": prefix, "interface": interface, "kind": "permanent"},
    ]
    remedy = first(infos)["remedy"]
    assert (interface in remedy, "firewalld" in remedy) == (is_cause, not is_cause)


def test_a_worker_whose_host_answers_is_started_and_not_removed() -> None:
    infos = everywhere(lambda nodes: nodes["w1"].update(state="down"))
    infos["w1"] = {"state": "daemon_down", "state_directory": disk("w1", role="worker")}
    remedy = first(infos)["remedy"]
    assert "state=started" in remedy and "remove_node" not in remedy


def test_an_engine_that_the_query_has_started_through_its_socket() -> None:
    infos = everywhere(lambda nodes: nodes["w1"].update(state="down"))
    infos["w1"] = {**with_worker()["w1"], "symptoms": {"engine_disabled": True}}
    remedies = {each["id"]: each["remedy"] for each in judge(infos)["swarms"][0]["findings"]}
    assert "engine_disabled" in remedies["node_down"] and "restarted" not in remedies["node_down"]
