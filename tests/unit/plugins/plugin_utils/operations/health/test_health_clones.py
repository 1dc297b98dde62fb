# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two hosts with the identity of one node. The facts are those of a worker whose disk was copied, on engine 28.5."""

from __future__ import annotations

import copy

import pytest

from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import judge, named
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_running import (
    M1,
    W1,
    first,
    probe,
    with_worker,
)

OTHER = "192.0.2.102"


def addresses(*own):
    return [{"address": each, "prefix": 24, "interface": "eth0", "kind": "permanent"} for each in own]


def worker(*, seen_as=W1, own=(W1,), hostname="w1", sessions=0):
    infos = with_worker(seen_as=seen_as)
    infos["w1"]["addresses"] = addresses(*own)
    infos["w1"]["node"]["hostname"] = hostname
    infos["w1"]["ports"]["replaced_sessions"] = sessions
    return infos


@pytest.mark.parametrize(
    "facts",
    [
        pytest.param({"seen_as": OTHER}, id="NAT"),
        pytest.param({"seen_as": OTHER, "own": (W1, OTHER), "hostname": "new"}, id="two addresses, renamed"),
        pytest.param({"own": (OTHER,), "sessions": 1}, id="new address"),
        pytest.param({"own": (OTHER,), "hostname": "new"}, id="new address and name"),
    ],
)
def test_a_single_host_is_no_clone(facts):
    assert named(judge(worker(**facts))) == []


@pytest.mark.parametrize(
    "facts", [{"sessions": 6}, {"sessions": 6, "seen_as": OTHER}, {"seen_as": OTHER, "hostname": "original"}]
)
def test_a_copy_outside_the_inventory(facts):
    infos = worker(**facts)
    assert named(judge(infos)) == [("node_cloned", "warning", "w1")]
    assert (OTHER in first(infos)["what"]) is ("seen_as" in facts)


@pytest.mark.parametrize("name", ["a", "z"])
@pytest.mark.parametrize(
    ("advertised", "state", "is_told"), [(W1, "worker", True), (OTHER, "worker", False), (W1, "daemon_down", False)]
)
def test_the_copy_is_the_host_that_advertises_the_address_of_the_other(name, advertised, state, is_told):
    infos = worker(sessions=6)
    infos[name] = {**copy.deepcopy(infos["w1"]), "addresses": addresses(OTHER)}
    infos[name]["node"]["address"] = advertised
    infos[name]["ports"]["probes"] = [probe("gossip", M1)]
    infos["w1"]["state"] = state
    assert [each[0] for each in named(judge(infos))] == ["node_id_twice"]
    remedy = first(infos)["remedy"]
    assert (f"ansible {name} --become -a 'systemctl stop" in remedy) is is_told and "ansible w1" not in remedy
