# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import socket
from pathlib import Path
from typing import Any, Callable

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.raft import store as raft_store
from ansible_collections.quorate.swarm.plugins.modules import swarm_info
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import BadResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import strays, swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery.fencing import KnownNode, fence_plan
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi
from ansible_collections.quorate.swarm.tests.unit.fake_host import FakeHost, raft_contents, raft_position
from ansible_collections.quorate.swarm.tests.unit.partial_results import PartialHostInfo
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

UNREACHABLE: dict[str, Any] = {"unreachable": True, "msg": "Failed to connect to the host via ssh"}


def node(host: str, *, availability: str = "active", address: str = "", port: str = ":2377") -> dict[str, Any]:
    """An entry of the node list, as swarm_info returns it."""
    address = address or f"192.0.2.{host[1:]}"
    bracketed = f"[{address}]" if ":" in address else address
    return {
        "id": f"id-{host}",
        "hostname": host,
        "address": address,
        "availability": availability,
        "role": "manager",
        "state": "ready",
        "labels": {},
        "engine_version": "28.5.2",
        "version": 1,
        "manager": {"address": bracketed + port, "reachability": "reachable", "leader": False},
    }


def manager(
    host: str,
    *,
    of: str = "blue",
    leader: bool = False,
    managers: int = 3,
    nodes: list[dict[str, Any]] | None = None,
) -> dict[str, Any]:
    """What swarm_info returns on a healthy manager."""
    return {
        "state": "manager",
        "cluster": {"id": of},
        "node": {"id": f"id-{host}", "is_leader": leader},
        "nodes": [node(f"{host[0]}{number}") for number in range(1, managers + 1)] if nodes is None else nodes,
        "quorum": {"managers": managers},
    }


def ill(state: str, *, of: str = "", host: str = "") -> dict[str, Any]:
    """What swarm_info returns on a host whose engine cannot tell its swarm, but whose disk can."""
    disk = {"cluster_id": of, "node_id": f"id-{host}"} if of else None
    return {"state": state, "cluster": None, "node": None, "state_directory": disk}


def answers(infos: dict[str, Any], aliases: dict[str, list[str]] | None = None) -> dict[str, HostInfo]:
    """The hosts' results, with the names and addresses by which a swarm may know them."""
    return {host: PartialHostInfo(info, [host, *(aliases or {}).get(host, ())]) for host, info in infos.items()}


BLUE = {"m1": manager("m1", leader=True), "m2": manager("m2"), "m3": manager("m3")}


# Whose host is it?


@pytest.mark.parametrize(
    ("info", "cluster", "own"),
    [
        (manager("m1"), "blue", "id-m1"),
        (ill("locked", of="blue", host="m1"), "blue", "id-m1"),
        (ill("daemon_down"), "", ""),
        (UNREACHABLE, "", ""),
        ({"failed": True, "msg": "broken"}, "", ""),
        ({**manager("m1"), "state_directory": {"cluster_id": "older", "node_id": "older"}}, "blue", "id-m1"),
    ],
)
def test_a_host_is_known_by_its_engine_and_else_by_its_disk(info: dict[str, Any], cluster: str, own: str) -> None:
    assert (PartialHostInfo(info).cluster_id, PartialHostInfo(info).node_id) == (cluster, own)


@pytest.mark.parametrize(
    ("info", "state"),
    [
        (manager("m1"), "manager"),
        (ill("quorum_lost"), "quorum_lost"),
        (UNREACHABLE, "unreachable"),
        ({**manager("m1"), "unreachable": True}, "unreachable"),
        ({"failed": True}, "failed"),
        ({"failed": True, "state": "locked"}, "locked"),
    ],
)
def test_a_host_without_an_answer_is_not_one_without_a_swarm(info: dict[str, Any], state: str) -> None:
    assert PartialHostInfo(info).state == state


@pytest.mark.parametrize(
    ("state", "silent", "missed"),
    [
        ("down", ["m3.prod.example.com"], []),
        ("ready", ["m3.test.example.com"], ["m3.test.example.com"]),
        ("down", ["m3.prod.example.com", "m3.test.example.com"], ["m3.prod.example.com", "m3.test.example.com"]),
        ("down", ["m30.prod.example.com"], ["m30.prod.example.com"]),
    ],
)
def test_a_silent_host_with_a_dns_name_is_the_only_down_node_of_that_name(state, silent, missed) -> None:
    nodes = [node("m1"), node("m2"), {**node("m3"), "state": state}]
    infos = answers({"m1": manager("m1", leader=True, nodes=nodes), **dict.fromkeys(silent, UNREACHABLE)})
    assert list(strays(infos, swarms_of(infos))) == missed


# Fencing: is every other manager of the archive stopped?

ARCHIVED = [{"id": f"id-m{n}", "hostname": f"m{n}", "address": f"192.0.2.{n}"} for n in (1, 2, 3)]


def fence(infos: dict[str, Any], **more: Any) -> dict[str, Any]:
    """The decision for a restore on m1; the peers m2 and m3 are silent unless told otherwise."""
    states = {"192.0.2.2:2377": "silent", "192.0.2.3:2377": "silent", **more.pop("states", {})}
    addresses = more.pop("addresses", {host: [f"192.0.2.{host[1:]}"] for host in infos})
    facts: dict[str, Any] = {
        "target": "m1",
        "cluster_id": "blue",
        "node_id": "id-m1",
        "managers": ARCHIVED,
        "peers": states,
        "lost": [],
        "variable": "restore_lost_managers",
        **more,
    }
    facts["managers"] = [KnownNode(**entry) for entry in facts["managers"]]
    return encode(fence_plan(answers(infos, addresses), **facts))


HERE = {"m1": ill("inactive")}


@pytest.fixture(autouse=True)
def dns(monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    records: dict[str, str] = {}

    def getaddrinfo(name: str, port: None) -> list[tuple[Any, ...]]:
        if name not in records:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (records[name], 0))]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    return records


@pytest.mark.parametrize(("address", "managers"), [("192.0.2.2", 1), ("192.0.2.99", 2), ("", 2)])
def test_a_lost_host_covers_the_manager_to_which_its_name_resolves(
    dns: dict[str, str], address: str, managers: int
) -> None:
    dns.update({"second.example": address} if address else {})
    infos = {**HERE, "second.example": UNREACHABLE, "m3": ill("inactive")}
    addresses = {"m1": ["192.0.2.1"], "m3": ["192.0.2.3"]}
    assert len(fence(infos, addresses=addresses)["reasons"]) == managers
    assert len(fence(infos, addresses=addresses, lost=["second.example"])["reasons"]) == managers - 1


@pytest.mark.parametrize(
    "info",
    [
        ill("daemon_down", of="blue", host="m2"),
        ill("daemon_down"),
        ill("daemon_down", of="green", host="x"),
        ill("inactive"),
        ill("worker", of="blue", host="m2"),
        manager("x", of="green"),
        ill("quorum_lost", of="green", host="x"),
        ill("unsettled", of="green", host="x"),
    ],
)
def test_a_host_that_is_stopped_or_elsewhere_is_proven(info: dict[str, Any]) -> None:
    plan = fence({**HERE, "m2": info, "m3": ill("inactive")})
    assert plan == {"reasons": [], "stopped": ["m2", "m3"], "running": [], "lost": []}


@pytest.mark.parametrize("state", ["manager", "locked", "quorum_lost", "pending", "error", "unsettled"])
@pytest.mark.parametrize("known", ["blue", ""])
@pytest.mark.parametrize("lost", [[], ["m2"]])
def test_a_host_whose_engine_runs_as_a_member_is_a_reason_whoever_calls_it_lost(
    state: str, known: str, lost: list[str]
) -> None:
    plan = fence({**HERE, "m2": ill(state, of=known, host="m2"), "m3": ill("inactive")}, lost=lost)
    assert plan["reasons"] == [
        f"m2: its engine runs as a member of swarm {known or 'unknown'} (state {state}); "
        "stop docker.socket and docker.service there"
    ]
    assert plan["stopped"] == ["m3"]


@pytest.mark.parametrize(
    ("info", "why"),
    [
        (UNREACHABLE, "the host cannot be reached"),
        ({"failed": True, "msg": "no SDK"}, "its state could not be read (no SDK)"),
    ],
)
def test_a_host_that_cannot_be_asked_has_to_be_named(info: dict[str, Any], why: str) -> None:
    plan = fence({**HERE, "m2": info, "m3": ill("inactive")})
    assert plan["reasons"] == [
        f"m2: {why}; if it is permanently powered off or wiped, name it in restore_lost_managers"
    ]


@pytest.mark.parametrize("word", ["second", "management.example", "192.0.2.2", "m2", "id-m2"])
def test_a_host_that_cannot_be_asked_is_named_by_any_of_its_names(word: str) -> None:
    """By its name or address in the inventory, or by the node ID, host name or address in the archive."""
    plan = fence(
        {**HERE, "second": UNREACHABLE, "m3": ill("inactive")},
        addresses={"second": ["management.example", "192.0.2.2"], "m3": ["192.0.2.3"]},
        lost=[word],
    )
    assert plan == {"reasons": [], "stopped": ["m3"], "running": [], "lost": [word]}


def test_a_name_that_nobody_has_excuses_nobody() -> None:
    plan = fence({**HERE, "m2": UNREACHABLE, "m3": ill("inactive")}, lost=["m4"])
    dummy, reason = plan["reasons"]
    assert reason == "restore_lost_managers names m4, but no manager has that name"
    assert plan["lost"] == []


def test_the_target_needs_no_proof() -> None:
    assert fence({"m1": manager("m1")}, managers=ARCHIVED[:1])["reasons"] == []


def test_a_host_that_is_not_in_the_archive_is_judged_too() -> None:
    plan = fence({**HERE, "m2": ill("inactive"), "m3": ill("inactive"), "m9": manager("m9", of="blue")})
    assert [reason.split(":")[0] for reason in plan["reasons"]] == ["m9"]


def test_a_silent_manager_that_is_no_host_of_the_inventory_has_to_be_named() -> None:
    plan = fence({**HERE, "m3": ill("inactive")})
    assert plan["reasons"] == [
        "manager m2 (192.0.2.2) of the swarm does not answer and has the address of no host of this inventory, so it may "
        "still be running; if it is permanently powered off or wiped, name its address in restore_lost_managers"
    ]


@pytest.mark.parametrize("word", ["id-m2", "m2", "192.0.2.2"])
def test_a_silent_manager_outside_the_inventory_is_named_by_any_of_its_names(word: str) -> None:
    assert fence({**HERE, "m3": ill("inactive")}, lost=[word])["lost"] == [word]
    assert fence({**HERE, "m3": ill("inactive")}, lost=[word])["reasons"] == []


def test_a_manager_that_nobody_probed_counts_as_silent() -> None:
    assert len(fence(HERE, peers={})["reasons"]) == 2


def test_a_manager_of_another_swarm_by_its_certificate_is_no_danger() -> None:
    assert fence({**HERE, "m3": ill("inactive")}, states={"192.0.2.2:2377": "other"})["reasons"] == []


def test_a_new_machine_with_the_old_name_proves_nothing_of_the_old_one() -> None:
    """m2 was set up anew at another address; the old m2 may live on behind a cut cable."""
    plan = fence(
        {**HERE, "m2": ill("inactive"), "m3": ill("inactive")}, addresses={"m2": ["192.0.2.52"], "m3": ["192.0.2.3"]}
    )
    assert len(plan["reasons"]) == 1
    assert "manager m2 (192.0.2.2) of the swarm does not answer" in plan["reasons"][0]


def test_a_host_is_matched_by_the_node_id_on_its_disk_whatever_its_name() -> None:
    infos = {**HERE, "second": ill("daemon_down", of="blue", host="m2"), "m3": ill("inactive")}
    assert fence(infos, addresses={"m3": ["192.0.2.3"]}) == {
        "reasons": [],
        "stopped": ["m3", "second"],
        "running": [],
        "lost": [],
    }


def test_a_host_that_refuses_connections_is_matched_by_its_name() -> None:
    infos = {**HERE, "m2": ill("inactive"), "m3": ill("inactive")}
    addresses = {"m2": ["management.example"], "m3": ["192.0.2.3"]}
    assert fence(infos, addresses=addresses, states={"192.0.2.2:2377": "closed"})["reasons"] == []


def reinstalled(hostname: str, address: str) -> dict[str, Any]:
    interface = {"address": address, "prefix": 24, "interface": "eth0", "kind": "static"}
    return {**ill("inactive"), "node": {"hostname": hostname}, "addresses": [interface]}


@pytest.mark.parametrize(
    ("address", "state", "is_fenced"),
    [("192.0.2.2", "closed", True), ("192.0.2.2", "silent", False), ("192.0.2.52", "closed", False)],
)
def test_a_host_with_a_dns_name_is_matched_by_its_own_closed_address(address: str, state: str, is_fenced: bool) -> None:
    infos = {**HERE, "m2.example.com": reinstalled("m2", address), "m3": ill("inactive")}
    reasons = fence(infos, addresses={"m3": ["192.0.2.3"]}, states={"192.0.2.2:2377": state})["reasons"]
    assert len(reasons) == (0 if is_fenced else 1)
    assert all("may be another machine than the host of that name" in reason for reason in reasons)


def test_a_closed_port_outside_the_inventory_is_no_proof() -> None:
    """The engine may be started by its socket at any time, or a packet filter may refuse connections from here."""
    plan = fence({**HERE, "m3": ill("inactive")}, states={"192.0.2.2:2377": "closed"})
    assert len(plan["reasons"]) == 1
    assert "manager m2 (192.0.2.2) of the swarm refuses connections" in plan["reasons"][0]
    assert fence({**HERE, "m3": ill("inactive")}, states={"192.0.2.2:2377": "closed"}, lost=["m2"])["reasons"] == []


def test_a_name_that_the_archive_does_not_know_matches_nothing() -> None:
    """An archive without manifest has no host names."""
    nameless = [{**entry, "hostname": ""} for entry in ARCHIVED]
    plan = fence({**HERE, "m3": ill("inactive")}, states={"192.0.2.2:2377": "closed"}, managers=nameless)
    assert ["id-m2 (192.0.2.2)" in reason for reason in plan["reasons"]] == [True]


def test_addresses_of_ipv6_managers_are_compared_without_brackets() -> None:
    archived = [ARCHIVED[0], {"id": "id-m2", "hostname": "m2", "address": "2001:db8::2"}]
    assert fence(HERE, managers=archived, states={"[2001:db8::2]:2377": "other"})["reasons"] == []


# What swarm_info really returns


@pytest.fixture
def info_of(
    tmp_path: Path, api: FakeApi, clock: Clock, monkeypatch: pytest.MonkeyPatch, run_module: RunModule
) -> Callable[..., dict[str, Any]]:
    """Return a function that runs swarm_info as the roles do, on m2, a manager of swarm blue."""
    host = FakeHost(tmp_path / "docker", api).join()
    monkeypatch.setattr(raft_store, "position", raft_position)
    monkeypatch.setattr(raft_store, "contents", raft_contents)

    def info(**attributes: Any) -> dict[str, Any]:
        for name, value in attributes.items():
            setattr(host, name, value)
        return run_module(
            swarm_info.main, gather=["nodes", "disk"], settle_timeout=1, state_directory=str(host.state.path)
        )

    return info


@pytest.mark.parametrize("attributes", [{}, {"running": False}, {"peers_alive": False}])
def test_strict_parsing_keeps_all_that_swarm_info_returns(info_of, attributes) -> None:
    result = info_of(**attributes)
    facts = encode(HostInfo(result).facts)
    assert facts == {
        key: value for key, value in result.items() if key not in ("invocation", "warnings", "failed", "outlines")
    }


def test_a_missing_field_is_named(info_of) -> None:
    result = info_of()
    del result["quorum"]["can_lose"]
    with pytest.raises(BadResult, match=r"m2\.info\.quorum\.can_lose: the field is missing"):
        swarms_of({"m2": HostInfo(result, path="m2.info")})


def test_a_swarm_is_known_by_what_swarm_info_returns(info_of: Callable[..., dict[str, Any]]) -> None:
    (swarm,) = swarms_of(answers({"second": info_of(), "m3": UNREACHABLE}))
    assert (swarm.cluster_id, swarm.host, swarm.problem) == ("blue", "second", "")


@pytest.mark.parametrize(
    ("attributes", "problem"),
    [
        ({"running": False}, "second: its engine is down"),
        ({"peers_alive": False}, "second: the quorum is lost"),
    ],
)
def test_an_ill_manager_is_known_by_what_swarm_info_finds_on_its_disk(
    info_of: Callable[..., dict[str, Any]], attributes: dict[str, Any], problem: str
) -> None:
    (swarm,) = swarms_of(answers({"second": info_of(**attributes)}))
    assert (swarm.cluster_id, swarm.host, swarm.problem) == ("blue", None, problem)


def test_a_restore_is_fenced_by_what_swarm_info_returns(info_of: Callable[..., dict[str, Any]]) -> None:
    addresses = {"second": ["second"], "m3": ["192.0.2.3"]}
    alive = fence({"second": info_of(), "m3": ill("inactive")}, addresses=addresses)
    assert [reason.split(";")[0] for reason in alive["reasons"]] == [
        "second: its engine runs as a member of swarm blue (state manager)"
    ]
    stopped = fence({"second": info_of(running=False), "m3": ill("inactive")}, addresses=addresses)
    assert stopped == {"reasons": [], "stopped": ["m3", "second"], "running": [], "lost": []}


# Which hosts form a swarm


def test_two_swarms_of_one_cluster_id_are_a_problem() -> None:
    (swarm,) = swarms_of(answers({**BLUE, "n1": manager("n1", leader=True, managers=1)}))
    assert swarm.problem.startswith("there are two swarms of this cluster ID, one was restored: m1 does not know n1")


def test_so_are_two_leaders_of_which_one_has_dropped_the_other_from_its_quorum() -> None:
    forced = manager("m1", leader=True, nodes=[node("m1"), {**node("m2"), "manager": None}])
    (swarm,) = swarms_of(answers({"m1": forced, "m2": manager("m2", leader=True)}))
    assert swarm.problem.startswith("there are two swarms")


def test_hosts_of_the_same_name_in_two_swarms_are_not_mixed_up() -> None:
    twin = manager("m2", of="green", leader=True, managers=1, nodes=[node("m2")])
    swarms = swarms_of(answers({**BLUE, "other-m2": twin}))
    assert {swarm.cluster_id: list(swarm.infos) for swarm in swarms} == {"blue": list(BLUE), "green": ["other-m2"]}


@pytest.mark.parametrize(
    ("entry", "addresses", "known"),
    [
        (node("m4"), ["m4"], True),
        (node("m4"), ["another-name", "192.0.2.4"], True),
        ({**node("m4", address="2001:db8::4"), "hostname": "x", "address": "0.0.0.0"}, ["m4", "2001:db8::4"], True),
        ({**node("m4"), "id": "gone", "hostname": "", "address": "", "manager": None}, ["m4"], False),
    ],
)
def test_a_host_that_says_nothing_is_known_by_its_addresses(entry: Any, addresses: list[str], known: bool) -> None:
    """One that no swarm knows may be a swarm of its own."""
    infos = answers({"m1": manager("m1", leader=True, managers=1, nodes=[node("m1"), entry]), "m4": UNREACHABLE})
    infos["m4"].aliases = frozenset(addresses)
    swarms = swarms_of(infos)
    assert ("m4" in swarms[0].infos) == known
    assert bool(strays(infos, swarms)) != known


@pytest.mark.parametrize(
    "answer, is_stopped",
    [
        ({"failed": True, "error": "missing_library", "msg": "Not supported URL scheme http+docker"}, False),
        ({"state": "pending", "state_directory": {"cluster_id": "blue", "role": "manager"}}, False),
        ({"state": "pending", "state_directory": {"cluster_id": "blue", "role": "worker"}}, True),
        ({"state": "error", "state_directory": {"cluster_id": "blue", "role": "worker"}}, True),
    ],
)
def test_the_fence_needs_proof_that_no_manager_runs(answer: dict[str, Any], is_stopped: bool) -> None:
    plan = fence({**HERE, "m2": answer}, lost=["m3"])
    assert ("m2" in plan["stopped"], not plan["reasons"]) == (is_stopped, is_stopped)


@pytest.mark.parametrize("state", ["silent", "closed"])
def test_the_former_manager_with_the_name_of_the_target_may_be_another_machine(state: str) -> None:
    (reason,) = fence(HERE, node_id="", managers=ARCHIVED[:1], states={"192.0.2.1:2377": state})["reasons"]
    assert "may be another machine than the host of that name" in reason
