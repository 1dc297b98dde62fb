# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A call that is skipped when its answer is known is still made when it is needed."""

from __future__ import annotations

import pytest
from cases import KEY, RED, restore_data
from interpreter import Run
from simulated_modules import MODULES
from test_plans import Site


def lost_quorum(tmp_path, **more):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], **more)
    site.world.swarms[RED]["databases"] = {"db": site.world.hosts["w1"]["node"]}
    for name in ("m2", "m3"):
        site.world.lose(name)
    return site


def recorded_calls(monkeypatch, name):
    calls, module = [], MODULES[name]
    monkeypatch.setitem(MODULES, name, lambda call: calls.append(call) or module(call))
    return calls


def test_a_recovery_releases_what_it_has_parked(tmp_path):
    site = lost_quorum(tmp_path)
    assert not Run(site.world, "recover_quorum", {"recover_quorum_confirmed": True}).failures
    assert site.world.swarms[RED]["parked"] == []


def test_a_recovery_knows_the_storage_of_each_host_and_asks_a_started_one_again(tmp_path, monkeypatch):
    site = lost_quorum(tmp_path, key=KEY)
    site.world.stop("m1")
    recoveries, listings = (recorded_calls(monkeypatch, name) for name in ("swarm_recover", "swarm_storage_info"))
    options = {"recover_quorum_confirmed": True, "swarm_unlock_keys": [KEY]}
    assert not Run(site.world, "recover_quorum", options).failures
    assert sorted(each["hostname"] for each in recoveries[-1].options["host_storage"]) == ["m1", "m2", "m3", "w1"]
    assert [call.name for call in listings].count("m1") == [call.name for call in listings].count("w1") + 1


def test_a_restore_knows_the_storage_of_each_host(tmp_path, monkeypatch):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1"], ["w1"])
    options = {"restore_host": "m1", "swarm_archive": str(site.add_archive("m1")), "restore_confirmed": True}
    site.world.lose("m1")
    restores = recorded_calls(monkeypatch, "swarm_restore")
    assert not Run(site.world, "restore", options).failures
    assert [each["hostname"] for each in restores[-1].options["host_storage"]] == ["m1", "w1"]


@pytest.mark.parametrize("is_left_over", [False, True])
def test_the_hold_of_a_worker_that_joins_again_is_released(tmp_path, monkeypatch, is_left_over):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1"], ["w1"])
    node = site.world.hosts["w1"]["node"]
    site.world.swarms[RED].update(databases={"db": node}, held=[node] if is_left_over else [])
    site.world.hosts["w1"].update(strayed=True, volumes=["db-data"])
    holds = recorded_calls(monkeypatch, "swarm_hold")
    assert not Run(site.world, "bring_nodes_back", {"bring_nodes_back_confirmed": True}).failures
    assert holds[-1].options["state"] == "absent"


@pytest.mark.parametrize(("service", "renewing"), [("db", []), ("queue", ["m1", "w1"])])
def test_only_hosts_that_may_have_waited_for_others_renew_their_reservation(tmp_path, monkeypatch, service, renewing):
    site = Site(tmp_path, None)
    options = {**restore_data(site).options, "restore_data": f"service/{service}"}
    calls = recorded_calls(monkeypatch, "swarm_data_restore")
    assert not Run(site.world, "restore_data", options).failures
    assert [call.name for call in calls if call.options["state"] == "reserved"] == renewing
