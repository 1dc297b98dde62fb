# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plans that join, remove or drain a node decide about its workloads."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node, Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import WorkloadInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bootstrap import planner as bootstrap
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_nodes_back import (
    planner as bring_nodes_back,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.rejoin_manager import planner as rejoin_manager
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.remove_node import planner as remove_node
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.nodes.joining import plan_restart
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service, api_task
from ansible_collections.quorate.swarm.tests.unit.hosts import NODES, defaults, fleet, info, node, play
from ansible_collections.quorate.swarm.tests.unit.workloads import running, with_workloads

WAITING = api_task("db", "", state="pending")
RUNNING = api_task("db", "m3")


def database(*constraints, source="data", kind="volume", **more):
    return api_service(
        "db", *constraints, container={"Mounts": [{"Type": kind, "Source": source, "Target": "/d"}]}, **more
    )


def swarm(service, task, nodes=tuple(NODES), **hosts):
    places = []
    for entry in nodes:
        facts = {
            "node.id": entry["id"],
            "node.hostname": entry["hostname"],
            "node.labels.zone": entry["labels"].get("zone", ""),
        }
        places.append(SchedulerNode(decode(Node, entry), facts, frozenset(), (0, 0)))
    infos = fleet(nodes, **hosts)
    infos["m1"]["workloads"] = encode(WorkloadInfo.of(Workloads([service], [Task.from_api(task)], places)))
    return infos


def rejoin(infos, **options):
    return rejoin_manager.plan(play(infos, host="m3", even_if_healthy=True, **options))


def test_a_task_with_data_is_held():
    plan = rejoin(swarm(database(), RUNNING))
    assert plan.result_fields()["holds"] == [{"id": "id-m3", "shared_volumes": []}]
    assert any("held on its data (volume data)" in line for line in plan.lines)


def test_a_task_that_cannot_be_held_is_refused():
    with pytest.raises(Refused, match=r"service db has volume data on m3.*swarm_allow_empty_volumes"):
        rejoin(swarm(database(update="updating"), RUNNING))


def test_an_excluded_node_joins_paused():
    plan = rejoin(swarm(database("node.id!=id-m3"), api_task("db", "m1")))
    assert plan.result_fields()["joining"]["m3"]["availability"] == "pause"
    assert "m3: will change the constraint node.id!=id-m3 of service db to the new node ID" in plan.lines


def test_constraints_on_a_node_that_was_removed_by_hand_are_carried_over():
    infos = swarm(database("node.id==id-m3"), WAITING, NODES[:2], m3=info("m3", "pending"))
    assert rejoin(infos).result_fields()["joining"]["m3"]["replaces"] == ["id-m3"]


@pytest.mark.parametrize("mode", [None, {"Global": {}}])
def test_a_volume_named_after_the_node_id_is_refused(mode):
    infos = swarm(database(source="data-{{.Node.ID}}", mode=mode), RUNNING)
    with pytest.raises(Refused, match="service db has volume data-id-m3 on m3, which is named after the node ID"):
        rejoin(infos)
    assert "data-id-m3" in rejoin(infos, swarm_allow_empty_volumes=True).lines[-1]


@pytest.mark.parametrize("pin", ["node.id==id-m3", "node.hostname==m3", "node.labels.zone==c"])
def test_a_fresh_host_does_not_inherit_a_task_without_its_volume(pin):
    with pytest.raises(Refused, match="service db would start on m3 without the volume data"):
        rejoin(swarm(database(pin), WAITING, m3=info("m3", "inactive", volumes=[])))
    assert rejoin(swarm(database(pin), WAITING, m3=info("m3", "inactive", volumes=["data"]))).result_fields()["joining"]


def test_a_host_that_was_interrupted_after_leaving_still_has_its_directories():
    infos = swarm(database("node.id==id-m3", kind="bind", source="/srv/db"), WAITING, m3=info("m3", "inactive"))
    with pytest.raises(Refused, match="without the bind mount /srv/db"):
        rejoin(infos)
    infos["m3"]["state_directory"]["rejoin"] = {"cluster_id": "blue", "node_id": "id-m3", "network": {}}
    assert rejoin(infos).result_fields()["joining"]


def test_a_fresh_worker_is_kept_out_unless_the_service_is_parked():
    def decide(**more):
        nodes = [*NODES[:3], node("w1", role="worker", state="down")]
        infos = swarm(database("node.hostname==w1", **more), WAITING, nodes, w1=info("w1", "inactive", volumes=[]))
        first = bring_nodes_back.managers(play(infos, **defaults("bring_nodes_back")))
        task_results = {"managers": {"m1": first.result_fields()}, "back": {}}
        later = bring_nodes_back.workers(play(infos, task_results=task_results, **defaults("bring_nodes_back")))
        return [*first.first_workers, *later.joining], later.kept_out

    joining, kept_out = decide()
    assert not joining and "without the volume data" in kept_out["w1"]
    assert decide(labels={"quorate.swarm.parked": "{}"}) == (["w1"], {})


def test_only_problems_of_the_configuration_keep_a_host_from_rejoining():
    problem = {"kind": "raft", "message": "it is broken", "remedy": "Repair it"}
    assert rejoin(fleet(m3=info("m3", start_problems=[problem]))).result_fields()["joining"]
    with pytest.raises(Refused, match="it is broken"):
        rejoin(fleet(m3=info("m3", start_problems=[{**problem, "kind": "configuration"}])))


def test_a_listen_address_of_another_host_is_refused_before_the_demotion():
    with pytest.raises(Refused, match="Correct the host variable swarm_listen_address"):
        rejoin(fleet(), variables={"m3": {"swarm_listen_address": "10.0.0.11:2377"}})


def test_a_node_with_data_is_removed_only_when_allowed():
    infos = swarm(database(), RUNNING)
    with pytest.raises(Refused, match="service db has volume data on m3"):
        remove_node.plan(play(infos, node="m3", drain=True))
    assert (
        "WITHOUT its data"
        in remove_node.plan(play(infos, node="m3", drain=True, swarm_allow_empty_volumes=True)).lines[-1]
    )


@pytest.mark.parametrize("change", [{"swarm_availability": "drain"}, {"swarm_labels": {"zone": "d"}}])
def test_bootstrap_does_not_push_a_task_to_a_host_that_is_about_to_join(change):
    infos = swarm(database("node.labels.zone==c"), RUNNING, w2=info("w2", "inactive"))
    variables = {"m3": change, "w2": {"swarm_labels": {"zone": "c"}}}
    with pytest.raises(Refused, match="service db has volume data on m3"):
        bootstrap.plan(play(infos, variables=variables, **defaults("bootstrap")))


def test_a_worker_is_not_restarted_if_its_database_cannot_be_held_there():
    seen = play(with_workloads(fleet(w1=info("w1", "worker")), [database(update="updating")], running("db", "w1")))
    with pytest.raises(Refused, match="without their data"):
        plan_restart(seen, "w1", seen.infos["m1"], attempted="restart w1")
