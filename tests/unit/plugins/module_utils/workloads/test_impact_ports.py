# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The published ports that an event closes. The fields are those of PortConfig in the Engine API."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import without_secrets
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service
from ansible_collections.quorate.swarm.tests.unit.workloads import running, workloads

INGRESS = {"Protocol": "tcp", "TargetPort": 80, "PublishedPort": 8080, "PublishMode": "ingress"}
HOST = {"Protocol": "udp", "TargetPort": 53, "PublishedPort": 5353, "PublishMode": "host"}
WEB = api_service("web", ports=[INGRESS, HOST])


def closed(node, event=Event.RESTART, service=None, tasks=("w1",), **more):
    found = workloads([without_secrets(service or WEB)], running("web", *tasks), **more)
    return [port.name for port in impact_of(found, [f"id-{node}"], event).ports]


@pytest.mark.parametrize(
    ("event", "with_task", "without_task"),
    [
        (Event.RESTART, ["8080/tcp", "5353/udp"], ["8080/tcp"]),
        (Event.MAINTAIN, ["8080/tcp", "5353/udp"], ["8080/tcp"]),
        (Event.DRAIN, ["5353/udp"], []),
    ],
)
def test_ingress_ports_close_with_any_engine_and_host_ports_with_their_task(event, with_task, without_task):
    assert (closed("w1", event), closed("m2", event)) == (with_task, without_task)


def test_a_drained_node_is_still_part_of_the_routing_mesh():
    assert closed("m2", nodes=[api_node("m2", availability="drain"), "w1"]) == ["8080/tcp"]


def test_a_port_that_answers_nothing_does_not_close():
    assert closed("m2", tasks=()) == []
    assert closed("m2", nodes=[api_node("m2", state="down"), "w1"]) == []


def test_a_port_that_swarm_has_chosen_is_named_by_its_number():
    service = api_service("web", ports=[{"TargetPort": 80}])
    service["Endpoint"] = {"Ports": [{**INGRESS, "PublishedPort": 30000}]}
    assert closed("m2", service=service) == ["30000/tcp"]


def test_the_plan_names_node_port_and_service_once_for_alike_nodes():
    (line,) = impact_of(workloads([WEB], running("web", "w1")), ["id-m2", "id-m3"], Event.MAINTAIN).lines()
    assert line.startswith("m2, m3: ") and "8080/tcp (web)" in line
