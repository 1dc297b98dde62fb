# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What health says about memberships that were changed by hand."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.rotate_unlock_key import (
    planner as rotate_unlock_key,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    REMEDIES,
    away,
    everywhere,
    healthy,
    judge,
    named,
    node,
    remedy_for,
    unreachable,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_engines import (
    diagnosis,
    findings,
    lone,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_running import (
    M2,
    M3,
    first,
    probe,
    with_worker,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.rotate_unlock_key import (
    test_rotate_unlock_key,
)


def with_stale_entry(**fields):
    infos = healthy()
    stale = node("m3", **{"id": "id-old", "state": "down", **fields})
    stale["manager"]["reachability"] = "unreachable"
    for seen in infos.values():
        seen["nodes"].append(stale)
    return infos


@pytest.mark.parametrize(("hostname", "option"), [("m3", "rejoin_manager_host=m3"), ("x", "remove_node_node=id-old")])
def test_a_stale_entry_is_named_with_its_removal(hostname, option):
    infos = with_stale_entry(hostname=hostname)
    assert named(judge(infos)) == [
        ("stale_manager", "error", f"{hostname} (id-old)"),
        ("fault_tolerance_too_low", "error", "blue"),
    ]
    assert option in first(infos)["remedy"]
    for how in REMEDIES:
        planned = remedy_for(infos, how)
        assert not planned.intent
        assert option in planned.lines[0]


def test_an_entry_is_not_called_stale_on_a_guess():
    infos = with_stale_entry(state="ready")
    del infos["m3"]
    assert first(infos)["id"] == "manager_unreachable"


def test_a_host_that_has_left_is_matched_to_its_entry():
    infos = unreachable("m3", m3={"state": "inactive", "node": {"hostname": "m3"}})
    assert "rejoin_manager_host=m3" in first(infos)["remedy"]


def test_only_a_manager_in_no_swarm_is_warned_of():
    verdict = judge({**healthy(), "m7": {"state": "inactive"}, "w7": {"state": "inactive"}})
    assert verdict["lines"][-2].startswith("WARNING host m7")
    assert verdict["lines"][-1] == "host w7: nothing to check, it is in no swarm"
    assert not verdict["failures"]


def test_the_answer_of_its_host_decides_whether_a_down_manager_votes():
    infos = everywhere(lambda nodes: nodes["m3"].update(state="down"))
    assert "1 may fail" in judge(infos)["lines"][0]
    assert "0 may fail" in judge({**infos, "m3": away("m3", "unsettled")})["lines"][0]


def test_followers_that_cannot_connect_do_not_both_count():
    assert "0 may fail" in judge(with_worker(m3=[probe("cluster", M2)]))["lines"][0]


def test_a_lost_address_is_no_blocked_port():
    infos = with_worker(w1=[probe("gossip", M3)])
    infos["m3"]["addresses"][0]["address"] = "192.0.2.33"
    assert named(judge(infos)) == [("address_not_on_host", "error", "m3")]


def test_an_unloaded_state_without_a_quorum_needs_the_recovery():
    found = diagnosis("m1", "engine", method="restart", managers=[{"id": "id-m1"}, {"id": "id-m2"}])
    assert findings(lone("inactive"), m1=found)["engine_failed"]["remedy"].endswith("quorate.swarm.recover_quorum")


def test_a_rotation_names_a_stale_entry():
    (failure,) = rotate_unlock_key.report(test_rotate_unlock_key.seen(with_stale_entry())).failures
    assert "m3 (id-old): another manager answers at its raft address. To see how to remove that stale entry" in failure
