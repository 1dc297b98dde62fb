# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import LocalState, Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import quorum_health
from ansible_collections.quorate.swarm.plugins.module_utils.engine.survey import Survey
from ansible_collections.quorate.swarm.plugins.module_utils.engine.verdict import verdict
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Locked
from ansible_collections.quorate.swarm.plugins.module_utils.host.network.addresses import HostAddress
from ansible_collections.quorate.swarm.plugins.module_utils.host.network.own_addresses import OwnAddresses
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_info, api_node, managers


def survey_of(*api_nodes: dict[str, Any]) -> Survey:
    nodes = tuple(Node.from_api(node) for node in api_nodes)
    local = LocalState.from_info(api_info(node_id="id-m1", state="active", control=True))
    return Survey("manager", local, nodes, quorum_health(nodes))


def zoned(*zones: str) -> list[dict[str, Any]]:
    nodes = managers(len(zones))
    for node, zone in zip(nodes, zones):
        node["Spec"]["Labels"] = {"zone": zone}
    return nodes


@pytest.mark.parametrize(
    ("found", "checks", "expected"),
    [
        (survey_of(*managers(3)), {}, []),
        (survey_of(*managers(2)), {}, []),
        (survey_of(*managers(3, reachability="unreachable")), {}, ["managers_unreachable"]),
        (survey_of(*managers(3), api_node("w1", state="unknown")), {}, ["nodes_unknown"]),
        (survey_of(*managers(3)), {"stopping": ["m2"]}, []),
        (survey_of(*managers(3)), {"stopping": ["m1", "m2"]}, ["stop_loses_quorum"]),
        (survey_of(*managers(3)), {"minimum_fault_tolerance": 0}, []),
        (survey_of(*managers(3)), {"minimum_fault_tolerance": 2}, ["fault_tolerance_too_low"]),
        (survey_of(*managers(4)), {"require_odd": True}, ["even_managers"]),
        (survey_of(*zoned("a", "b", "c")), {"zone_label": "zone"}, []),
        (survey_of(*zoned("a", "a", "b")), {"zone_label": "zone"}, ["zone_holds_majority"]),
        (
            survey_of(*managers(3)),
            {"host_addresses": OwnAddresses([HostAddress("10.0.0.1", 24, "eth0", "permanent")])},
            [],
        ),
        (
            survey_of(*managers(3)),
            {"host_addresses": OwnAddresses([HostAddress("10.0.0.1", 24, "eth0", "leased")])},
            ["address_dynamic"],
        ),
        (
            survey_of(*managers(4, reachability="unreachable")),
            {
                "stopping": ["m2", "nobody"],
                "minimum_fault_tolerance": 1,
                "require_odd": True,
                "zone_label": "zone",
                "host_addresses": OwnAddresses([]),
                "expected_address": "10.0.0.9",
            },
            [
                "managers_unreachable",
                "unknown_node",
                "stop_loses_quorum",
                "fault_tolerance_too_low",
                "even_managers",
                "zone_unknown",
                "address_not_on_host",
                "address_not_expected",
            ],
        ),
    ],
)
def test_every_reason_is_given(found: Survey, checks: dict[str, Any], expected: list[str]) -> None:
    reasons = list(verdict(found, **checks))
    assert [reason.code for reason in reasons] == expected
    assert all(reason.message and reason.remedy for reason in reasons)


def test_an_engine_that_cannot_tell_does_not_pass() -> None:
    found = Survey("locked", error=Locked("use the engine of m1 as a manager", "it is locked", "Unlock it"))
    (reason,) = verdict(found, stopping=["m2"], require_odd=True)
    assert encode(reason) == {
        "code": "locked",
        "message": "could not use the engine of m1 as a manager: it is locked",
        "remedy": "Unlock it",
    }
