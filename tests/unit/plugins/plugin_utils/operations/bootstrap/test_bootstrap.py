# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bootstrap import planner as bootstrap
from ansible_collections.quorate.swarm.tests.unit.hosts import NODES, UNREACHABLE, fleet, fragile, info, node, play

Infos = dict[str, dict[str, Any]]
OPTIONS: dict[str, Any] = {
    "manager_count": 0,
    "autolock": False,
    "swarm_accepted_findings": [],
    "swarm_escrow_file": "",
    "swarm_escrow_program": "",
}


def plan(infos: Infos, *, count: int = 0, variables: dict[str, Any] | None = None, **options: Any) -> Plan:
    return bootstrap.plan(play(infos, variables=variables, **{**OPTIONS, "manager_count": count, **options}))


def managers(answer: Plan) -> list[str]:
    """The hosts that should be managers."""
    return [host for host, wanted in answer.result_fields()["wanted"].items() if wanted["role"]]


def fresh(*hosts: str, **others: dict[str, Any]) -> Infos:
    return {**{host: info(host, "inactive") for host in hosts}, **others}


def test_a_new_swarm() -> None:
    answer = plan(fresh("m1", "m2", "w1"))
    assert answer.result_fields()["first"] == {"host": "m1", "address": "10.0.0.11"}
    assert answer.result_fields()["joining"] == {
        "manager": {"m2": {"rejoin": False, "replaces": [], "address": "10.0.0.12"}},
        "worker": {"w1": {"rejoin": False, "replaces": [], "address": ""}},
    }
    assert answer.lines == [
        "m1 will create a swarm at 10.0.0.11",
        "m2 will join as a manager",
        "w1 will join as a worker",
    ]


def test_a_swarm_that_is_complete() -> None:
    answer = plan(fleet(w1=info("w1", "worker")))
    assert (answer.lines, answer.intent) == (["The swarm already matches the inventory"], "")
    assert answer.result_fields()["first"] == {"host": "m1", "address": "10.0.0.11:2377"}


def test_a_swarm_that_would_break_gets_no_manager() -> None:
    infos = fragile(fleet(NODES[1:], m1=info("m1", "inactive"), w1=info("w1", "worker")))
    with pytest.raises(Refused, match="Could not let m1 join: when another manager joins"):
        plan(infos)


def test_a_swarm_is_completed_and_nothing_is_created() -> None:
    """Also where the first host of the inventory is not in it yet."""
    answer = plan(fleet(NODES[1:], m1=info("m1", "inactive"), w1=info("w1", "worker")))
    assert (answer.result_fields()["first"]["host"], answer.lines) == ("m2", ["m1 will join as a manager"])


def test_zero_is_a_zone() -> None:
    answer = plan({"m1": info("m1", nodes=[node("m1")])}, variables={"m1": {"swarm_zone": 0}})
    assert "m1: will get labels zone=0" in answer.lines


def test_nodes_get_what_they_lack() -> None:
    nodes = [node("m1", labels={"zone": "a", "old": "1"}), node("m2", role="worker"), node("w1", role="worker")]
    infos = {"m1": info("m1", nodes=nodes), "m2": info("m2", "worker"), "w1": info("w1", "worker")}
    variables = {
        "m1": {"swarm_zone": "a", "swarm_labels": {"old": None}, "swarm_availability": "drain"},
        "m2": {"swarm_zone": "b"},
        "w1": {"swarm_labels": {"disks": 2}, "swarm_availability": "active"},
    }
    answer = plan(infos, variables=variables)
    assert answer.lines == [
        "m1: will get availability drain, will get labels old=None, zone=a",
        "m2: will be promoted, will get labels zone=b",
        "w1: will get labels disks=2",
    ]
    done = play(infos, task_results={"plan": {"m1": answer.result_fields()}, "now": infos})
    assert bootstrap.finish(done).result_fields() == {
        "host": "m1",
        "nodes": [
            {"id": "id-m1", "name": "m1", "availability": "drain", "labels": {"old": None, "zone": "a"}},
            {"id": "id-m2", "name": "m2", "role": "manager", "labels": {"zone": "b"}},
            {"id": "id-w1", "name": "w1", "labels": {"disks": 2}},
        ],
    }


def test_workers_become_managers_from_the_emptiest_zone() -> None:
    zones = {
        host: {"swarm_zone": zone} for host, zone in {"m1": "a", "w1": "a", "w2": "b", "w3": "b", "w4": "c"}.items()
    }
    hosts = ("m1", "w1", "w2", "w3", "w4")
    assert managers(plan(fresh(*hosts), count=3, variables=zones)) == ["m1", "w2", "w4"]
    assert list(plan(fresh(*hosts), count=5, variables=zones).result_fields()["joining"]["manager"]) == [
        "w1",
        "w2",
        "w3",
        "w4",
    ]


def test_a_worker_that_was_made_a_manager_is_counted_first() -> None:
    nodes = [node("m1"), node("w1", role="worker"), node("w2")]
    infos = {"m1": info("m1", nodes=nodes), "w1": info("w1", "worker"), "w2": info("w2", nodes=nodes)}
    answer = plan(infos, count=2)
    assert (managers(answer), answer.intent) == (["m1", "w2"], "")


def test_a_lease_may_be_allowed() -> None:
    infos = fresh("m1", "m2")
    infos["m2"]["addresses"][0]["kind"] = "leased"
    with pytest.raises(Refused, match="m2: its address 10.0.0.12 is leased"):
        plan(infos)
    assert plan(infos, swarm_accepted_findings=["address_dynamic"]).lines


def test_a_worker_without_a_fixed_address_is_passed_over() -> None:
    infos = fresh("m1", "w1", "w2")
    infos["w1"]["addresses"][0]["kind"] = "leased"
    assert managers(plan(infos, count=2)) == ["m1", "w2"]


@pytest.mark.parametrize(
    ("infos", "options", "words"),
    [
        (fresh("w1"), {}, "the managers group has no host in this play"),
        (fresh("m1", m2=UNREACHABLE), {}, "m2: the host cannot be reached"),
        (fresh("m1", m2=info("m2", "locked")), {}, "m2: it is locked (autolock)"),
        (fresh("m1", m2=info("m2", "quorum_lost")), {}, "m2: the quorum is lost"),
        (fresh("m1", m2=info("m2", "daemon_down")), {}, "m2: its engine is down"),
        (
            fresh("m1", m2=info("m2", "inactive", state_directory={"exists": True})),
            {},
            "m2: its engine is in no swarm, but its disk contains swarm state",
        ),
        (
            fresh(m1=info("m1", nodes=[node("m1")]), m2=info("m2", of="red", nodes=[node("m2")])),
            {},
            "the hosts are in 2 swarms: blue, red",
        ),
        (fresh("m1", w1=info("w1", "worker")), {}, "w1 belong to a swarm that none of the managers is in"),
        (fleet(m3=info("m3", node={"id": "id-m1"})), {}, "is used by more than one host"),
        (fresh("m1", "m2"), {"count": 1}, "1 managers are requested, but 2 hosts are named as managers"),
        (fresh("m1", "w1"), {"count": 3}, "3 managers are requested, but only 2 hosts have a static address"),
        (
            fresh("m1"),
            {"variables": {"m1": {"swarm_advertise_address": "10.0.0.99"}}},
            "m1: its address 10.0.0.99 is not an address of this host",
        ),
        (
            fresh("m1", "w1"),
            {"variables": {"w1": {"swarm_advertise_address": "10.0.0.99"}}},
            "w1: its address 10.0.0.99 is not an address of this host",
        ),
        (fresh("m1"), {"variables": {"m1": {"ansible_host": "m1"}}}, "m1: its manager address is unknown"),
        (
            fleet(m1=info("m1", addresses=[{"address": "10.0.0.99", "kind": "permanent"}])),
            {"variables": {"m1": {"swarm_advertise_address": "10.0.0.99"}}},
            "m1: its Raft address is 10.0.0.11, but the inventory has 10.0.0.99",
        ),
        (fresh("m1"), {"autolock": True}, "no escrow is configured for the unlock key"),
    ],
)
def test_it_refuses(infos: Infos, options: dict[str, Any], words: str) -> None:
    with pytest.raises(Refused) as refused:
        plan(infos, **options)
    assert words in str(refused.value)


def test_no_swarm_is_created_beside_one_that_was_not_looked_for() -> None:
    everyone = play(fresh("m1", "m2"), **OPTIONS)
    some = dataclasses.replace(everyone, hosts=["m2"], task_results={"info": fresh("m2")})
    with pytest.raises(Refused, match="the run leaves out m1, which may be in one"):
        bootstrap.plan(some)


# -- what comes after --------------------------------------------------------------------------------------------


def report(end: dict[str, Any], now: Infos, **task_results: dict[str, Any]) -> Plan:
    results = {
        "plan": {"m1": {"wanted": dict.fromkeys(now)}},
        "end": {"m1": end},
        "now": now,
        "joined": {},
        **task_results,
    }
    return bootstrap.report(play(now, task_results=results, **OPTIONS))


def test_the_layout_is_judged() -> None:
    quorum = {"reachable": 2, "managers": 2, "can_lose": 0, "reasons": []}
    end = info("m1", nodes=[node("m1", labels={"zone": "a"}), node("m2", labels={"zone": "a"})], quorum=quorum)
    answer = report(end, {"m1": end, "m2": info("m2")})
    assert answer.failures == []
    assert answer.lines[0] == "2 of 2 managers reachable, 0 may fail"
    assert "2 managers tolerate no more failures than 1" in answer.lines[1]


def test_hosts_that_have_not_joined_are_told_with_the_cause() -> None:
    end = info("m1", nodes=[node("m1")], quorum={"reachable": 1, "managers": 1, "can_lose": 0, "reasons": []})
    joined = {"m2": {"failed": True, "msg": "port 2377 is closed"}}
    answer = report(end, {"m1": end, "m2": info("m2", "inactive"), "w1": UNREACHABLE}, joined=joined)
    assert answer.failures == [
        "m2 is not in the swarm: port 2377 is closed",
        "w1 is not in the swarm: the host cannot be reached",
    ]
