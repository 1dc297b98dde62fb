# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parking in the raft stores of real engines. Each has the service web, with one task on its only node m1."""

from __future__ import annotations

import dataclasses
import json

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import (
    DataCopy,
    HostStorage,
    TaskContainer,
)
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import Policy
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.park import ParkingPlan
from ansible_collections.quorate.swarm.plugins.module_utils.raft import edits
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.cut import append
from ansible_collections.quorate.swarm.plugins.module_utils.raft.objects import creation
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.workloads import (
    api_service,
    api_task,
    stored_workloads,
)
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.archived_servers import archived_servers
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.parking_label import Parking
from ansible_collections.quorate.swarm.tests.unit import real_states

FRESH = HostStorage("m1")


class Store:
    def __init__(self, name, path):
        self.state = real_states.lay_out(name, path)
        self.keys = node_keys.raft_keys(node_keys.parse_node_key((path / real_states.NODE_KEY).read_bytes()))
        self.node_id = self.state.live["nodes"][0]["id"]

    @property
    def service_id(self):
        return self.state.live["services"][0]["id"]

    def read(self):
        return stored_workloads(self.state.path, self.keys)

    def write(self, entries):
        append(self.state.path, [self.keys.seal(entry) for entry in entries])

    def mount_volume(self):
        service = self.read().services[self.service_id]
        spec = service.part(3)
        container = spec.part(2).part(1).replaced({8: [message((1, 1), (2, b"data{{.Task.Slot}}"), (3, b"/data"))]})
        changed = spec.replaced({2: [spec.part(2).replaced({1: [container]})]})
        self.write([creation("services", service.replaced({3: [changed]}))])

    def plan(self, here=FRESH, hosts=(), starts=False, **policy):
        return ParkingPlan(
            self.read(), Policy(**policy), node_id=self.node_id, here=here, hosts=hosts, starts_exited_servers=starts
        )

    def parking(self):
        return Parking.of(api_service(self.read().services[self.service_id])["Spec"])


@pytest.fixture(autouse=True)
def small_segments(monkeypatch):
    real_states.use_small_segments(monkeypatch)


@pytest.fixture(params=real_states.ENGINES)
def store(request, tmp_path):
    store = Store(f"{request.param}-snapshot", tmp_path)
    store.mount_volume()
    return store


@pytest.mark.parametrize("engine", real_states.ENGINES)
def test_appended_entries_replace_the_uncommitted_ones(engine, tmp_path):
    store = Store(f"{engine}-cut", tmp_path)
    before = store.state.contents()
    assert before.uncommitted
    store.write([b"", b""])
    after = store.state.contents()
    assert after.position.commit_index == after.position.last_index == before.position.commit_index + 2
    assert after.objects == before.objects


@pytest.mark.parametrize("declared", ["disposable", "shared"])
def test_a_service_without_local_data_is_left_alone(store, declared):
    assert store.plan(**{declared: ("data*",)}).entries() == []


def test_data_may_arrive_late_only_if_its_tasks_are_kept_from_starting(store):
    for allow_empty in (False, True):  # that acts only in the last release, after all data has arrived
        assert store.plan(allow_empty=allow_empty).guarded_mounts == {"data{{.Task.Slot}}": True}
    for policy in ({"disposable": ("data*",)}, {"shared": ("data*",)}):
        assert store.plan(**policy).guarded_mounts == {"data{{.Task.Slot}}": False}


def test_a_fresh_host_does_not_inherit_the_data_with_the_node_id(store):
    plan = store.plan()
    store.write(plan.entries())
    (slot,) = store.parking().slots
    assert (slot.node, slot.hostname, slot.replaced) == (store.node_id, "m1", True)
    assert "m1: web.1 will stay pending unless that node returns with its data (volume data1)" in plan.lines()[0]
    assert "will start WITHOUT its data" in store.plan(allow_empty=True).lines()[0]
    assert "will stay with its data" in store.plan(dataclasses.replace(FRESH, volumes=["data1"])).lines()[0]


def test_only_a_task_whose_data_is_seen_counts_as_staying(store):
    plan = store.plan(dataclasses.replace(FRESH, volumes=["data1"]))
    assert plan.staying() == {"web.1": "m1: web.1 will stay with its data (volume data1)"}
    assert plan.staying()["web.1"] in plan.lines()
    assert store.plan().staying() == store.plan(allow_empty=True).staying() == {}


@pytest.mark.parametrize("disposable", [(), ("data*",)], ids=["parked", "stateless"])
def test_the_plan_names_the_ports_that_close_on_a_running_manager(store, disposable):
    """Service{endpoint=4}, Endpoint{ports=2}, PortConfig{protocol=2, target_port=3, published_port=4} in moby/swarmkit."""
    ports = message((2, message((3, 80), (4, 8080))), (2, message((2, 1), (3, 53), (4, 30000))))
    store.write([creation("services", store.read().services[store.service_id].replaced({4: [ports]}))])
    closing = "m1: published ports 8080/tcp (web), 30000/udp (web) will close until the node is back"
    assert store.plan(HostStorage("m1", store.node_id), disposable=disposable).lines().count(closing) == 1
    assert closing not in store.plan(FRESH, disposable=disposable).lines()


@pytest.mark.parametrize(("seconds", "hostname"), [(3600, "w1"), (-3600, "m1")])
def test_only_a_newer_container_overrules_the_store(store, seconds, hostname):
    container = TaskContainer(store.service_id, 1, "other", "id-w1", int(store.state.recorded) + seconds, False)
    store.write(store.plan(hosts=[HostStorage("w1", "id-w1", tasks=[container])]).entries())
    (slot,) = store.parking().slots
    assert slot.hostname == hostname
    listed = [api_task(task) for task in store.read().tasks.values()]
    assert any(task["Status"]["State"] == "running" for task in listed) == (hostname == "m1")


def test_parking_again_keeps_what_was_known_and_one_standby_task(store):
    store.write(store.plan().entries())
    store.write(store.plan(HostStorage("m1", store.node_id)).entries())
    (slot,) = store.parking().slots
    assert (slot.replaced, store.parking().platforms) == (True, ())
    new = [key for key, task in store.read().tasks.items() if api_task(task)["Status"]["State"] == "new"]
    assert new == [slot.standby]


@pytest.mark.parametrize(
    ("running", "fields", "hostname"),
    [
        (False, {}, "m1"),
        (False, {"chosen": 1 << 31}, "w1"),
        (False, {"created": 0, "filled": 0}, "w1"),
        (True, {}, "w1"),
    ],
)
def test_a_stopped_task_that_had_left_its_data_is_parked_for_that_data(store, running, fields, hostname):
    node = store.read().nodes[store.node_id]
    worker = edits.renamed_node(node, "w1")
    spec = node.part(3).replaced({2: [0]})  # NodeSpec{desired_role=2}
    store.write([creation("nodes", Region.of(worker).replaced({1: [b"id-w1"], 3: [spec], 6: [], 9: [0]}))])
    moved = int(store.state.recorded) + 3600
    container = TaskContainer(store.service_id, 1, "other", "id-w1", moved, running)
    new = dataclasses.replace(DataCopy("volume", "data1", created=moved, filled=moved), **fields)
    here = HostStorage("m1", store.node_id, ["data1"], copies=[DataCopy("volume", "data1", created=1, filled=1)])
    plan = store.plan(here, [HostStorage("w1", "id-w1", ["data1"], tasks=[container], copies=[new])])
    for phrase in ("will return to its data", "last ran on w1. Its newer writes stay there (volume data1)"):
        assert (phrase in " ".join(plan.lines())) is (hostname == "m1")
    store.write(plan.entries())
    (slot,) = store.parking().slots
    assert slot.hostname == hostname


def test_the_plan_announces_no_stop_on_a_host_that_runs_nothing(store):
    assert store.plan(FRESH, disposable=("data*",)).lines() == []
    (line,) = store.plan(HostStorage("m1", store.node_id), disposable=("data*",)).lines()
    assert line.startswith("m1: web will be down")


@pytest.mark.parametrize(
    ("own", "stored"),
    [
        (None, []),
        (
            {"Parallelism": 2, "Delay": 1_500_000_000, "FailureAction": "rollback", "MaxFailureRatio": 0.25},
            ["0802120808011080cab5ee0118022d0000803e"],
        ),
        ({"Parallelism": 0, "Monitor": 7_000_000_000, "Order": "start-first"}, ["1200220208073001"]),
    ],
)
def test_parking_a_held_service_gives_it_its_own_update_config_back(store, own, stored):
    """ServiceSpec{update=6} and Service{previous_spec=6}; the release of the parking is a rollback to the latter."""
    label = json.dumps(
        {"version": 1, "node": "id-w1", "since": "2026-12-25T07:00:00Z", "former": {"UpdateConfig": own}}
    )
    service = store.read().services[store.service_id]
    held = Region.of(edits.changed_spec(service, labels={"quorate.swarm.hold": label}, placement={}))
    store.write([creation("services", service.replaced({3: [held.replaced({6: [message((1, 1))]})]}))])
    store.write(store.plan().entries())
    parked = store.read().services[store.service_id]
    for spec in (parked.part(3), parked.part(6)):
        assert [config.octets().hex() for config in spec.parts(6)] == stored
    assert list(api_service(parked)["Spec"]["Labels"]) == ["quorate.swarm.parked"]


def make_job(store, *, condition=0, delay=0, constraints=(), is_finished=False, label="true"):
    """TaskSpec{restart=4{condition=1, delay=2}}, Task{status=9{state=2}, desired_state=10} in moby/swarmkit."""
    service = store.read().services[store.service_id]
    spec = Region.of(
        edits.changed_spec(
            service, labels={"quorate.swarm.job": label} if label else {}, placement={"Constraints": constraints}
        )
    )
    template = spec.part(2).replaced({4: [message((1, condition), (2, message((1, delay))))]})
    store.write([creation("services", service.replaced({3: [spec.replaced({2: [template]})]}))])
    for task in store.read().tasks.values() if is_finished else ():
        store.write([creation("tasks", task.replaced({9: [task.part(9).replaced({2: [576]})], 10: [640]}))])


@pytest.mark.parametrize(("state", "is_awaited"), [(512, True), (704, False)], ids=["running", "failed"])
def test_a_service_that_was_down_only_for_lack_of_its_node_is_awaited(store, state, is_awaited):
    """The task of a node that is down keeps its last state. Task{id=1, node_id=6}, TaskStatus{err=4} in moby/swarmkit."""
    (task,) = store.read().tasks.values()
    replaced = task.replaced({9: [task.part(9).replaced({2: [state]})], 10: [640]})
    pending = task.replaced({1: [b"successor"], 6: [], 9: [message((2, 64), (4, b"no suitable node"))]})
    store.write([creation("tasks", replaced), creation("tasks", pending)])
    store.write(store.plan().entries())
    assert store.parking().unawaited is not is_awaited


def test_a_job_that_was_running_gets_no_standby_task(store):
    make_job(store)
    assert store.plan().entries() == []
    (line,) = store.plan().lines()
    assert line.startswith("job web was running, and will not be started again")


def test_the_standby_task_of_a_periodic_job_waits_for_the_restart_delay(store):
    make_job(store, condition=2, delay=86400)
    store.write(store.plan().entries())
    assert api_task(store.read().tasks[store.parking().slots[0].standby])["DesiredState"] == "ready"


def test_the_task_of_a_finished_job_gets_the_constraints_of_its_service(store):
    make_job(store, constraints=["node.hostname==m1"], is_finished=True)
    store.write(store.plan().entries())
    assert store.parking() is None
    assert {task.part(3).part(5).part(1).text() for task in store.read().tasks.values()} == {"node.hostname==m1"}


@pytest.mark.parametrize(
    ("seconds", "volumes", "node"), [(3600, ["data1"], "w2"), (3600, [], "m1"), (-3600, ["data1"], "m1")]
)
def test_a_pin_follows_data_that_has_moved_since(store, seconds, volumes, node):
    service = store.read().services[store.service_id]
    spec = edits.changed_spec(service, labels={}, placement={"Constraints": ["node.hostname==m1"]})
    store.write([creation("services", edits.with_spec(service, spec))])
    container = TaskContainer(store.service_id, 1, "other", "id-w2", int(store.state.recorded) + seconds, True)
    store.write(store.plan(hosts=[HostStorage("w2", "id-w2", volumes, tasks=[container])]).entries())
    placement = api_service(store.read().services[store.service_id])["Spec"]["TaskTemplate"]["Placement"]
    assert placement["Constraints"] == [f"node.hostname=={node}"]


def set_mode(store, *, replicas=None):
    """ServiceSpec{replicated=3{replicas=1}, global=4} in moby/swarmkit."""
    service = store.read().services[store.service_id]
    mode = {3: [], 4: [b""]} if replicas is None else {3: [message((1, replicas))]}
    store.write([creation("services", service.replaced({3: [service.part(3).replaced(mode)]}))])


@pytest.mark.parametrize("disposable", [(), ("data*",)], ids=["with data", "stateless"])
def test_only_a_restore_starts_a_server_that_had_exited_cleanly(store, disposable):
    make_job(store, condition=1, is_finished=True, label="false")
    assert archived_servers(store.read()) == ["web"]
    assert store.plan(disposable=disposable).entries() == []

    plan = store.plan(starts=True, disposable=disposable)
    store.write(plan.entries())

    (slot,) = store.parking().slots
    assert (slot.number, slot.hostname, store.parking().blocked) == (1, "m1", not disposable)
    assert api_task(store.read().tasks[slot.standby])["DesiredState"] == "running"
    assert not store.parking().unawaited
    assert any(line.startswith("web had exited with status 0, and will be started") for line in plan.lines())


@pytest.mark.parametrize(("label", "replicas"), [("true", 1), ("", 1), ("false", 0)], ids=["job", "unclear", "stopped"])
def test_a_restore_starts_no_other_service_that_had_exited(store, label, replicas):
    make_job(store, condition=1, is_finished=True, label=label)
    set_mode(store, replicas=replicas)
    tasks = set(store.read().tasks)
    store.write(store.plan(starts=True).entries())
    assert (set(store.read().tasks), store.parking(), archived_servers(store.read())) == (tasks, None, [])


def test_a_restore_does_not_start_an_exited_service_that_only_resembles_a_server(store):
    """ContainerSpec{command=3, args=4} in moby/swarmkit."""
    make_job(store, condition=1, constraints=["node.hostname==m1"], is_finished=True, label="")
    service = store.read().services[store.service_id]
    template = service.part(3).part(2)
    default_command = template.replaced({1: [template.part(1).replaced({3: [], 4: []})]})
    store.write([creation("services", service.replaced({3: [service.part(3).replaced({2: [default_command]})]}))])
    tasks = set(store.read().tasks)

    plan = store.plan(starts=True)
    store.write(plan.entries())

    assert (set(store.read().tasks), store.parking(), archived_servers(store.read())) == (tasks, None, [])
    assert {task.part(3).part(5).part(1).text() for task in store.read().tasks.values()} == {"node.hostname==m1"}
    assert any("web had exited with status 0, and will not be started" in line for line in plan.lines())


def test_a_global_server_that_had_exited_loses_the_history_that_keeps_it_down(store):
    make_job(store, condition=1, is_finished=True, label="false")
    set_mode(store)
    store.write(store.plan(starts=True).entries())
    assert (store.read().tasks, store.parking()) == ({}, None)


@pytest.mark.parametrize(("label", "servers"), [("true", []), ("", ["web"]), ("false", ["web"])])
def test_what_ran_in_the_archive_is_a_server_unless_it_was_a_job(store, label, servers):
    make_job(store, condition=1, label=label)
    assert archived_servers(store.read()) == servers


@pytest.mark.parametrize("parkings", [1, 2])
def test_a_standby_task_equals_the_task_that_the_engine_made(store, parkings):
    """Task{service_id=4, slot=5, service_annotations=8, desired_state=10, endpoint=12, log_driver=13} in moby/swarmkit."""

    def fields(task):
        messages = [task.part(4), task.part(8), task.part(12).part(1), task.part(13)]
        return [task.integer(5), task.integer(10), *(part.octets() for part in messages)]

    for dummy in range(parkings):
        store.write(store.plan().entries())
    (slot,) = store.parking().slots
    tasks = store.read().tasks
    assert fields(tasks[slot.standby]) == fields(tasks[slot.task])


@pytest.mark.parametrize("replicas", [1, None], ids=["parked", "global"])
def test_the_data_on_a_node_is_named(store, replicas):
    set_mode(store, replicas=replicas)
    assert store.plan().data_on(store.node_id) == ["volume data1 of web"]
    assert store.plan().data_on("another") == store.plan(disposable=("data*",)).data_on(store.node_id) == []
