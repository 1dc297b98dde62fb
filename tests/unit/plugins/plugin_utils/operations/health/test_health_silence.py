# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that do not answer as members, addresses that others cannot use, and other faults that Swarm does not show."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import STATES
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    away,
    disk,
    everywhere,
    healthy,
    info,
    judge,
    named,
    node,
    played,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_outages import (
    GLOBAL,
    after_loss_of_m3,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_overlay import (
    app,
    converged,
)

BRIDGE = "172.17.0.1"
BLANK = {"state": "inactive"}


def worker(state="worker", **more):
    return {"state": state, "state_directory": disk("w1", role="worker"), **more}


def hung(host, process):
    return {**(worker("unsettled") if host == "w1" else away(host, "unsettled")), "engine": {"hung_process": process}}


def finding(verdict, code):
    return next((found for found in verdict["swarms"][0]["findings"] if found["id"] == code), None)


@pytest.mark.parametrize("state", sorted(set(STATES) - {"manager", "worker", "inactive"}))
def test_a_ready_worker_in_any_other_state_is_one_error(state):
    assert [found[1:] for found in named(judge({**healthy(), "w1": worker(state)}))] == [("error", "w1")]


@pytest.mark.parametrize("host", ["w1", "m3"])
@pytest.mark.parametrize(("process", "cure"), [("containerd", "containerd'"), ("dockerd", "state=restarted")])
def test_a_hung_engine_is_one_error_without_further_queries(host, process, cure):
    infos = {**healthy(), host: hung(host, process)}
    verdict = judge(infos)
    assert named(verdict) == [("engine_unresponsive", "error", host)]
    assert cure in finding(verdict, "engine_unresponsive")["remedy"].split("ansible ")[1]
    assert not health.plan(played(infos)).more


@pytest.mark.parametrize("state", ["down", "unknown"])
def test_a_hung_manager_that_has_missed_its_heartbeats_is_not_awaited(state):
    infos = {**everywhere(lambda nodes: nodes["m3"].update(state=state)), "m3": hung("m3", "dockerd")}
    assert not health.plan(played(infos)).more


def test_a_hung_engine_that_could_not_start_is_not_restarted():
    problem = {"kind": "configuration", "message": "daemon.json is invalid", "remedy": "Correct it"}
    verdict = judge({**healthy(), "w1": {**hung("w1", "dockerd"), "start_problems": [problem]}})
    assert "restarted" not in finding(verdict, "engine_unresponsive")["remedy"]


def advertising(address, interface="docker0", *, with_worker=True, **more):
    """The only manager, which also has 192.0.2.1."""
    manager = node("m1")
    manager["manager"]["address"] = f"{address}:2377"
    facts = info("m1", [manager, *([node("w1", manager=False)] if with_worker else [])])
    facts["addresses"].append({"address": BRIDGE, "prefix": 16, "interface": interface, "kind": "permanent"})
    return {"m1": facts, **more}


def probing(error):
    return {"probes": [{"purpose": "cluster", "protocol": "tcp", "address": BRIDGE, "port": 2377, "error": error}]}


OWN_BRIDGE = [{"address": BRIDGE, "prefix": 16, "interface": "docker0", "kind": "permanent"}]
ELSEWHERE = {"state": "worker", "state_directory": disk("w9", role="worker", cluster_id="green")}


@pytest.mark.parametrize(
    ("infos", "is_reported"),
    [
        (advertising(BRIDGE), True),
        (advertising(BRIDGE, "br-0123456789ab"), True),
        (advertising("127.0.0.1"), True),
        (advertising("[::1]"), True),
        (advertising(BRIDGE, w1=worker(addresses=OWN_BRIDGE, ports=probing(""))), True),
        (advertising("127.0.0.1", with_worker=False, w1=BLANK), True),
        (advertising("127.0.0.1", with_worker=False), False),
        (advertising(BRIDGE, with_worker=False), False),
        (advertising("127.0.0.1", with_worker=False, w1=BLANK, w9=ELSEWHERE), False),
        (advertising(BRIDGE, "br0"), False),
        (advertising(BRIDGE, w1=worker(ports=probing(""))), False),
        (advertising("192.0.2.1"), False),
    ],
)
def test_an_address_that_others_cannot_use(infos, is_reported):
    errors = [found for found in named(judge(infos)) if found[0].startswith("address") and found[2] == "m1"]
    assert errors == ([("address_unusable", "error", "m1")] if is_reported else [])


def test_the_manager_is_blamed_and_not_the_worker():
    infos = advertising(BRIDGE, w1=worker("pending", addresses=OWN_BRIDGE, ports=probing("refused")))
    infos["m1"]["nodes"][1]["state"] = "down"
    verdict = judge(infos)
    assert "bip" not in str(verdict["lines"]) and not finding(verdict, "cluster_port_blocked")
    assert finding(verdict, "node_down")["remedy"] == "Fix address_unusable first"


@pytest.mark.parametrize(
    ("declared", "joined_at", "own", "expected"),
    [
        ("198.51.100.1", "192.0.2.1:2377", "", "198.51.100.1"),
        (BRIDGE, "198.51.100.1:2377", "", "198.51.100.1"),
        ("", "", "198.51.100.7", "198.51.100.1"),
        ("", "", "", "192.0.2.1"),  # ansible_host
    ],
)
def test_the_new_address_of_a_host_with_several(declared, joined_at, own, expected):
    other = worker(node={"id": "id-w1", "address": own})
    other["state_directory"]["join_address"] = joined_at
    infos = advertising(BRIDGE, w1=other)
    infos["m1"]["addresses"].append({"address": "198.51.100.1", "prefix": 24, "interface": "eth1", "kind": "permanent"})
    remedy = finding(judge(infos, expected={"m1": declared}), "address_unusable")["remedy"]
    assert remedy.endswith(f"move_manager -e move_manager_hosts=m1 -e swarm_advertise_address={expected}")


def test_a_manager_that_listens_on_loopback_gets_another_listen_address():
    infos = advertising("127.0.0.1")
    infos["m1"]["state_directory"]["network"] = {"listen_address": "127.0.0.1:2377"}
    assert "-e swarm_listen_address=0.0.0.0" in finding(judge(infos), "address_unusable")["remedy"]


@pytest.mark.parametrize(
    ("availability", "visits", "expected"),
    [
        ("pause", ["m1 running running", "m2 failed shutdown"], ["warning"]),
        ("pause", ["m1 running running", "m2 failed shutdown", "m2 running running"], []),
        ("pause", ["m1 running running", "m2 shutdown shutdown"], []),
        ("pause", ["m1 running running"], []),
        ("drain", ["m1 running running", "m2 failed shutdown"], []),
    ],
)
def test_the_dead_task_of_a_global_service_on_a_paused_node(availability, visits, expected):
    infos = after_loss_of_m3(GLOBAL, [], *visits)
    infos["m1"]["workloads"]["nodes"][1]["node"]["availability"] = availability
    assert [found[1] for found in named(judge(infos)) if found[::2] == ("service_below_replicas", "db")] == expected


def test_a_kernel_without_esp_gets_no_restart_command():
    infos = converged()
    for host in ("m2", "w1"):
        app(infos, host)["encrypted"] = True
        app(infos, host)["paths"][0]["largest"] = 0
    infos["w1"]["overlay"]["esp"] = False
    infos["m2"]["ports"]["gossip_seconds"] = 5
    found = finding(judge(infos), "overlay_unreachable")
    assert "the kernel of w1 has no ESP" in found["what"]
    assert "esp4" in found["remedy"] and "ansible" not in found["remedy"]
