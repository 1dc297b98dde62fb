# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import itertools

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import Policy
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.message import Kind, kind_of, walk
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Event, Fate, impact_of, unpinned
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import Hold, with_hold
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service
from ansible_collections.quorate.swarm.tests.unit.workloads import database, running, volume, workloads


def impact(service, *nodes, event=Event.RESTART, hit=("w1",), **more):
    found = workloads([service], running(service["Spec"]["Name"], *nodes), **more)
    return impact_of(found, [f"id-{name}" for name in hit], event)


@pytest.mark.parametrize(
    ("service", "at_restart", "at_drain"),
    [
        (database(), Fate.KEPT, Fate.LEAVES_DATA),
        (database("node.role==worker"), Fate.KEPT, Fate.LEAVES_DATA),
        (database("node.ip==10.0.0.0/24"), Fate.KEPT, Fate.LEAVES_DATA),
        (database(mount=volume(driver="local")), Fate.KEPT, Fate.LEAVES_DATA),
        (database(update_config={"Order": "start-first"}), Fate.KEPT, Fate.LEAVES_DATA),
        (database(update="paused"), Fate.LEAVES_DATA, Fate.LEAVES_DATA),
        (database(mode={"ReplicatedJob": {}}), Fate.LEAVES_DATA, Fate.LEAVES_DATA),
        (database("node.hostname == w1"), Fate.STRANDED, Fate.STRANDED),
        (database(mode={"Global": {}}), Fate.STOPS, Fate.STOPS),
        (database(mount=volume(type="nfs")), Fate.MOVES, Fate.MOVES),
    ],
)
def test_the_fate_of_a_single_task(service, at_restart, at_drain):
    fates = [
        impact(service, "w1", event=event).effects[0].fate for event in (Event.RESTART, Event.MAINTAIN, Event.DRAIN)
    ]
    assert fates == [at_restart, at_restart, at_drain]


def test_a_refusal_names_service_volume_node_and_override():
    service = database(mount=volume("pg{{ .Task.Slot }}"))
    with pytest.raises(Refused, match="service db has volume pg2 on w1.*swarm_allow_empty_volumes=true"):
        impact(service, "w2", "w1", event=Event.DRAIN).require_data_stays("drain", prefix="swarm_")
    allowed = impact(service, "w2", "w1", event=Event.DRAIN, policy=Policy(allow_empty=True))
    assert allowed.refusal("drain") is None
    assert allowed.lines() == ["w1: db may start on another node WITHOUT its data (volume pg2)"]


def test_a_node_that_is_down_may_return_and_take_the_task():
    found = workloads([database()], running("db", "w1"), ["w1", api_node("w2", state="down")])
    assert [effect.service for effect in unpinned(found)] == ["db"]


def test_slots_on_two_nodes_that_stop_together_could_swap():
    assert "several nodes stop at once" in str(impact(database(), "w1", "w2", hit=("w1", "w2")).refusal("stop"))


def test_a_hold_leaves_room_on_no_other_node_and_evicts_nothing():
    names, kept = ("m1", "w1", "w2"), 0
    for others in itertools.chain.from_iterable(itertools.product(names, repeat=count) for count in range(5)):
        slots = ["w1", *others]
        hold = impact(database(), *slots).effects[0].hold
        if hold is None:
            continue
        kept += 1
        placement = with_hold(database()["Spec"], hold)["TaskTemplate"]["Placement"]
        rules, limit = placement["Constraints"], placement.get("MaxReplicas", 99)
        assert limit >= slots.count("w1") and "node.id!=id-w1" not in rules
        for node in ("m1", "m2", "m3", "w2"):
            is_excluded = "node.id==id-w1" in rules or f"node.id!=id-{node}" in rules
            assert slots.count(node) == 0 if is_excluded else slots.count(node) >= limit, slots
    assert kept > 30


def test_what_counts_as_an_interruption():
    assert impact(api_service("web"), "w1", "w2").interrupted == []
    assert impact(api_service("web"), "w1", "w1").interrupted == ["web"]
    assert impact(database(), "w1", "w2").interrupted == ["db"]
    assert impact(database(mount=volume("")), "w1", "w2").interrupted == ["db"]
    assert impact(api_service("web"), "w2", containers={"id-w1": ["vpn"]}).interrupted == ["container vpn"]


@pytest.mark.parametrize(("second", "obstacle"), [("w2", "another run holds it on w2"), ("", "waiting for a node")])
def test_a_service_is_held_for_one_node_at_a_time(second, obstacle):
    service = database(replicas=2)
    service["Spec"] = with_hold(service["Spec"], Hold("id-w2", "2026-12-25T07:00:00Z", ("id-db.2@w2",), (2,), (), 1))
    found = workloads([service], running("db", "w1", second))
    assert obstacle in impact_of(found, ["id-w1"], Event.MAINTAIN).effects[0].obstacle
    assert impact_of(found.after_release(["id-w2"]), ["id-w1"], Event.MAINTAIN).effects[0].fate is Fate.KEPT


def test_nodes_with_the_same_prospect_share_a_line():
    found = dataclasses.replace(
        impact(database(), "w1"), effects=(), containers=(("w1", "a"), ("w2", "a"), ("w3", "b"))
    )
    assert [line.partition(" will")[0] for line in found.lines()] == ["w1, w2: container a", "w3: container b"]


@pytest.mark.parametrize("event", [Event.DRAIN, Event.MAINTAIN])
@pytest.mark.parametrize(
    ("constraints", "other", "tasks", "hit", "is_stranded"),
    [
        ([], {}, ["w1", "w2"], ["w1"], False),
        ([], {}, ["w1"], ["w1"], False),
        ([], {"availability": "pause"}, ["w1", "w2"], ["w1"], False),
        ([], {"availability": "drain"}, ["w1"], ["w1"], True),
        ([], {"state": "down"}, ["w1", "w2"], ["w1"], True),
        ([], {}, ["w1", "w2"], ["w1", "w2"], True),
        (["node.hostname==w1"], {}, ["w1"], ["w1"], True),
    ],
)
def test_a_global_service_is_stranded_without_its_last_node(event, constraints, other, tasks, hit, is_stranded):
    service = database(*constraints, mode={"Global": {}})
    found = workloads([service], running("db", *tasks), ["w1", api_node("w2", **other)])
    assert bool(impact_of(found, [f"id-{name}" for name in hit], event).stranded) == is_stranded


def test_only_the_node_is_typed_as_one_if_a_service_has_its_name():
    found = impact(api_service("w1", container={"Mounts": [volume()]}), "w1", event=Event.DRAIN)
    for text in (found.lines()[0], found.refusal("drain").cause):
        assert text.count("w1") >= 2
        assert [part for part in walk(text) if kind_of(part) is Kind.NODE] == ["w1"]
