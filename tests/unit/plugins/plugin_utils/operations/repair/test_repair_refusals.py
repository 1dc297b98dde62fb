# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan of a repair refuses before any engine stops."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import RaftMemberInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.repair import Damage, LogEnd, RepairResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.repair import planner as repair
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, defaults, fleet, fragile, info, node, play


def diagnosis(host, *damage, voters=("m1", "m2", "m3"), **changes):
    found = RepairResult(
        changed=bool(damage),
        method="replicate" if damage else "none",
        role="manager",
        cluster_id="blue",
        node_id=f"id-{host}",
        damage=[Damage(kind, "damaged", "replace") for kind in damage],
        start_hazard="",
        refusal="",
        obstacle="",
        clock=0,
        managers=[RaftMemberInfo(f"id-{name}", f"192.0.2.{name[1]}:2377") for name in voters],
        log_end=LogEnd(2, 10),
    )
    return encode(dataclasses.replace(found, **changes))


def plan(infos, diagnoses, **options):
    return repair.plan(play(infos, task_results={"diagnosis": diagnoses}, **{**defaults("repair"), **options}))


@pytest.mark.parametrize(
    ("diagnoses", "expected"),
    [
        ({"m2": {"failed": True, "msg": "input/output error"}}, "diagnose every host"),
        ({"m2": diagnosis("m2", "certificate", clock=10**10)}, "Correct the clocks"),
        ({"m2": diagnosis("m2", "raft_log", obstacle="host", refusal="the disk is full")}, "m2: the disk is full"),
        ({"m2": diagnosis("m2", "network_database", obstacle="unlock_key", refusal="sealed")}, "Give its unlock key"),
        (
            {"m2": diagnosis("m2", "raft_log"), "m9": diagnosis("m9", "raft_log", cluster_id="red")},
            "2 swarms are damaged",
        ),
        ({"w1": diagnosis("w1", "key", role="worker", refusal="its key is lost")}, "w1 still works"),
    ],
)
def test_refusals_with_a_quorum(diagnoses, expected):
    with pytest.raises(Refused, match=expected):
        plan(fleet(w1=info("w1", "worker"), m9=info("m9", "daemon_down", of="red")), diagnoses)


def test_two_hosts_with_one_node_id_are_refused():
    clone = info("m4")
    clone["node"]["id"] = clone["state_directory"]["node_id"] = "id-m3"
    with pytest.raises(Refused, match="m4"):
        plan(fleet(m4=clone), {"m2": diagnosis("m2", "raft_log")})


def test_no_log_is_chosen_while_another_is_sealed():
    diagnoses = {"m1": diagnosis("m1", "raft_log"), "m2": diagnosis("m2", obstacle="unlock_key", refusal="sealed")}
    with pytest.raises(Refused, match="Give its unlock key"):
        plan({host: info(host, "daemon_down") for host in diagnoses}, diagnoses)


def test_no_new_cluster_is_forced_while_a_manager_is_silent():
    infos = {"m1": info("m1", "daemon_down"), "m2": UNREACHABLE, "m3": UNREACHABLE}
    with pytest.raises(Refused, match="may have a more complete raft store"):
        plan(infos, {"m1": diagnosis("m1", "raft_log")})


@pytest.fixture
def single():
    """The only manager of a swarm, which is running, and a spare host."""
    manager = node("m1")
    voter = {"id": "id-m1", "hostname": "m1", **manager["manager"]}
    return {"m1": info("m1", nodes=[manager], managers=[voter]), "m2": info("m2", "inactive")}


def test_a_single_manager_is_rescued_only_through_a_suitable_host(single):
    diagnoses = {"m1": diagnosis("m1", "raft_log", voters=["m1"])}
    with pytest.raises(Refused, match="there is no second host"):
        plan({"m1": single["m1"]}, diagnoses)
    with pytest.raises(Refused, match="m1 cannot be its second manager"):
        plan(single, diagnoses, second_host="m1")
    with pytest.raises(Refused, match="when another manager joins"):
        plan(fragile(single), diagnoses)


def test_a_single_manager_with_a_sound_log_is_not_rescued(single):
    with pytest.raises(Refused, match="m1: it cannot be replaced"):
        plan(
            single,
            {
                "m1": diagnosis(
                    "m1", "network_database", voters=["m1"], obstacle="state", refusal="it cannot be replaced"
                )
            },
        )


def test_a_worker_is_not_repaired_if_no_manager_has_any_state():
    infos = {"m1": info("m1", "inactive"), "w1": info("w1", "daemon_down")}
    results = {"diagnosis": {"w1": diagnosis("w1", "key", role="worker")}}
    (failure,) = repair.select(play(infos, task_results=results, **defaults("repair"))).failures
    assert "no manager that answers has any swarm state" in failure
