# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where recreated tasks start. The scenarios show that they do."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import Policy
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.module_utils.raft.lookup import PastTask
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_map import NodeMap
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.task_placement import (
    SlotHistory,
    TargetSwarm,
    plan_placement,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node
from ansible_collections.quorate.swarm.tests.unit.task_history import History

PER_SLOT = "db{{.Task.Slot}}"


def service(*sources, replicas=1, mode=None, constraints=()):
    mounts = [{"Type": "bind" if source[0] == "/" else "volume", "Source": source} for source in sources]
    template = {"ContainerSpec": {"Mounts": mounts}, "Placement": {"Constraints": list(constraints)}}
    return {"Name": "db", "Mode": mode or {"Replicated": {"Replicas": replicas}}, "TaskTemplate": template}


def homes(spec, ran, volumes, *, b=None, expects_data=True, **options):
    """On the nodes a, b and c. Volumes of None stand for a node that was not inspected."""
    places = {
        node["ID"]: SchedulerNode.from_api(node) for node in (api_node("a"), api_node("b", **(b or {})), api_node("c"))
    }
    successors = NodeMap({f"id-{name}": name for name in ran.values()}, [place.node for place in places.values()], {})
    listed = {
        f"id-{name}": HostStorage(name, volumes=volumes.get(name, []))
        for name in "abc"
        if volumes.get(name, []) is not None
    }
    was = SlotHistory({slot: f"id-{name}" for slot, name in ran.items()}, ran)
    return plan_placement(
        spec, TargetSwarm(places, listed, successors, Policy()), was, expects_data=expects_data, **options
    )


@pytest.mark.parametrize(
    ("spec", "ran", "volumes", "expected"),
    [
        (service("db"), {1: "b"}, {"a": ["db"], "b": ["db"]}, "b"),
        (service("db"), {1: "b"}, {"a": ["db"], "b": None}, "b"),
        (service("db"), {1: "b"}, {"c": ["db"]}, "c"),
        (service("db"), {}, {"c": ["db"]}, "c"),
        (service("/srv/db"), {1: "c"}, {}, "c"),
        (service("db-{{.Node.Hostname}}"), {}, {"b": ["db-b"]}, "b"),
        (service(PER_SLOT, replicas=3), {1: "c", 2: "a", 3: "c"}, {"a": ["db1", "db2"], "c": ["db1", "db3"]}, "cac"),
        (service("db", replicas=2), {1: "c", 5: "a"}, {"a": ["db"], "b": ["db"], "c": ["db"]}, "ca"),
        (service("db", replicas=2), {1: "gone", 2: "a"}, {"a": ["db"], "b": ["db"]}, "ba"),
        (service("db", replicas=2), {}, {"b": ["db"], "c": ["db"]}, "bc"),
        (service("db", constraints=["node.hostname==b"]), {1: "b"}, {"b": ["db"]}, ""),
        (service("/var/run/docker.sock"), {1: "gone"}, {}, ""),
    ],
)
def test_each_task_goes_to_its_data(spec, ran, volumes, expected):
    found = homes(spec, ran, volumes)
    assert (found.slots, found.problems) == ({slot: f"id-{name}" for slot, name in enumerate(expected, 1)}, [])


@pytest.mark.parametrize(
    ("spec", "ran", "volumes", "problem"),
    [
        (service("db"), {1: "gone"}, {}, "volume db of task 1 was not found on any node (it was on gone)"),
        (service("db"), {}, {"b": None}, "(not inspected: b)"),
        (service("db"), {1: "gone"}, {"a": ["db"], "b": ["db"]}, "exists on a, b, and nothing shows which"),
        (service("/srv/db"), {}, {}, "bind mount /srv/db of task 1 could not be located"),
        (service("db", "wal"), {1: "a"}, {"a": ["db"], "b": ["wal"]}, "volume wal of task 1 is on b"),
        (service("db", constraints=["node.hostname!=b"]), {1: "b"}, {"b": ["db"]}, "is on b, which does not meet"),
        (
            service(PER_SLOT, replicas=2),
            {1: "a", 3: "b"},
            {"a": ["db1"], "b": ["db3"]},
            "db3 of task 3 on b would be unused",
        ),
        (service("db{{.Service.ID}}"), {1: "a"}, {"a": ["dbx7"]}, "was not found"),
        (service("db", mode={"ReplicatedJob": {}}), {0: "a"}, {"a": ["db"]}, "is on a, and a job cannot"),
    ],
)
def test_data_that_a_task_cannot_have_is_a_problem(spec, ran, volumes, problem):
    (found,) = homes(spec, ran, volumes).problems
    assert problem in found


def test_a_stale_copy_does_not_stand_in_for_a_node_that_is_down():
    found = homes(
        service(PER_SLOT, replicas=2), {1: "b", 2: "a"}, {"a": ["db1", "db2"], "b": None}, b={"state": "down"}
    )
    assert found.problems == ["volume db1 of task 1 is on b, which is down"]
    assert found.slots[2] == "id-a"


def test_on_new_hosts_empty_volumes_are_named():
    found = homes(service("db"), {1: "b"}, {}, expects_data=False)
    assert (found.slots, found.problems) == ({}, [])
    assert found.lines == ["task 1 with EMPTY volume db, which was not found on any node (it was on b)"]
    found = homes(service("db", mode={"Global": {}}), {}, {"a": ["db"], "b": ["db"]})
    assert found.lines == ["task on c with EMPTY volume db"]


def test_scaling_up_fills_the_free_slots():
    found = homes(service(PER_SLOT, replicas=3), {2: "c"}, {"c": ["db2"]}, kept={1: "id-a", 3: "id-b"})
    assert found.slots == {1: "id-a", 2: "id-c", 3: "id-b"}


def test_a_slot_was_where_its_last_task_ran():
    tasks = [
        PastTask("s", "db", 1, "rejected-here", created=3, has_run=False, retired=51),
        PastTask("s", "db", 1, "ran-last", created=2, has_run=True, retired=30),
        PastTask("s", "db", 1, "ran-first", created=1, has_run=True, retired=20),
        PastTask("s", "db", 2, "scaled-away", created=1, has_run=True, retired=40),
    ]
    was = SlotHistory.of(tasks, "s", removed=50)
    assert (was.nodes, was.slots) == ({1: "ran-last", 2: "scaled-away"}, {1})
    assert [run.node_id for run in was.runs(1)] == ["ran-first", "ran-last"]


@pytest.mark.parametrize(
    ("history", "constraints", "expected", "is_named"),
    [
        (History().visit("ab"), [], "a", True),
        (History().visit("aba"), [], "a", False),
        (History().visit("ab").give_up_for("b"), [], "b", False),
        (History().start("a").write("b").start("b"), [], "b", False),
        (History().visit("ab"), ["node.hostname!=a"], "b", True),
        (History(limit=1).visit("ab"), [], "b", True),
    ],
)
def test_a_task_that_had_left_its_data_comes_back_on_it(history, constraints, expected, is_named):
    workloads = history.workloads()
    tasks = [
        PastTask("s", "db", 1, task.node_id, int(moment(f"{task.created[:19]}Z")) * 10**9, has_run=True, retired=0)
        for task in workloads.tasks
    ]
    places = {place.node.id: place for place in workloads.places}
    site = TargetSwarm(places, history.hosts(), NodeMap({}, workloads.nodes.values()), Policy())
    found = plan_placement(
        service("data", constraints=constraints), site, SlotHistory.of(tasks, "s"), expects_data=True
    )
    assert (found.slots, found.problems) == ({1: f"id-{expected}"}, [])
    assert (";" in found.lines[0]) == is_named
