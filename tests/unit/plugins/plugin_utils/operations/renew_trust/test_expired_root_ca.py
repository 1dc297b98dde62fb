# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What repair chooses, and what renew_trust advises, when the root CA has expired."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import RaftMemberInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.repair import Damage, LogEnd, RepairResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.renew_trust import planner as renew_trust
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.repair.advice import remedy_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.repair.choice import choose
from ansible_collections.quorate.swarm.tests.unit.hosts import defaults, fleet, info, play

MANAGERS = ["m1", "m2", "m3"]


def expired(host: str, index: int = 10, refusal: str = "") -> RepairResult:
    return RepairResult(
        changed=False,
        method="replicate",
        role="manager",
        cluster_id="blue",
        node_id=f"id-{host}",
        damage=[Damage("root_ca", "expired", "extend")],
        start_hazard="",
        refusal=refusal,
        obstacle="state" if refusal else "",
        clock=0,
        managers=[RaftMemberInfo(f"id-{name}", "") for name in MANAGERS],
        log_end=LogEnd(2, index),
    )


def test_the_longest_log_continues_alone_although_there_is_a_quorum() -> None:
    choice = choose("blue", play(fleet()).infos, {"m1": expired("m1"), "m2": expired("m2", 11), "m3": expired("m3")})
    assert (choice.alone, choice.force, choice.returning, choice.through) == ("m2", True, ["m1", "m3"], "")


def test_a_manager_that_has_missed_the_repair_rejoins() -> None:
    diagnoses = {host: dataclasses.replace(expired(host), damage=[], method="none") for host in MANAGERS}
    member = {"state": "ready", "address": "", "reachability": "reachable", "leader": False}
    voters = [{**member, "id": f"id-{host}", "hostname": host} for host in MANAGERS]
    infos = fleet(m1=info("m1", managers=voters), m3=info("m3", "error"))
    choice = choose("blue", play(infos).infos, {**diagnoses, "m3": expired("m3")})
    assert (choice.alone, choice.members, choice.rejoin) == ("", [], ["m3"])


def test_no_restore_is_advised_for_an_external_ca() -> None:
    remedy = remedy_for("m1", play(fleet()).infos, {host: expired(host, refusal="external") for host in MANAGERS}, [])
    assert "a new swarm" in remedy and "restore" not in remedy


@pytest.mark.parametrize("state", ["manager", "error", "locked"])
def test_renew_trust_names_the_repair(state: str) -> None:
    infos = {"m1": info("m1", state)}
    infos["m1"]["state_directory"]["root_ca_expires"] = "1970-01-02T00:00:00Z"
    with pytest.raises(Refused, match=r"expired at 1970-01-02.*ansible-playbook quorate\.swarm\.repair"):
        renew_trust.plan(dataclasses.replace(play(infos, **defaults("renew_trust")), now=2 * 86400))
