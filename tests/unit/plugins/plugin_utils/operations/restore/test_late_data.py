# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which data a restored swarm does not wait for."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.restore_steps import SnapshotStep, VolumeStep
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore.late_data import LateData, first_services
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore.late_deployments import DeploymentsPlan
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.restoring import HostSteps
from ansible_collections.quorate.swarm.tests.unit.recovery_points import copy, point, use


def entry(source, action="restored", **more):
    return {"kind": "bind mount" if source.startswith("/") else "volume", "source": source, "action": action, **more}


def play_with(result, state="inactive"):
    return SimpleNamespace(
        outcome=lambda name, kind, host: Outcome(kind, result), infos={"w1": SimpleNamespace(state=state)}
    )


def planned(megabytes, mounts, first=(), state="inactive", registries=(), **checked):
    """Each source belongs to the service that its first letter names."""
    steps = HostSteps()
    for source, size in megabytes.items():
        data = VolumeStep(entry(source)["kind"], source, size * 10**6, 0, "", "0:0", 0o755, {}, {})
        steps.snapshots.append(SnapshotStep(source, "data", [data]))
        steps.users[f"{data.kind} {source}"] = [source[0]]
    play = play_with({"data": [entry(each, **checked) for each in megabytes]}, state)
    return LateData.of(play, {"w1": steps}, "m1", mounts, first, registries)


@pytest.mark.parametrize(
    ("first", "order"), [((), ["c", "m1", "b1 b2", "m1", "a", "m1"]), ("a", ["a", "m1", "c", "m1", "b1 b2", "m1"])]
)
def test_a_release_follows_the_data_of_each_service(first, order):
    sizes = {"a": 9000, "b1": 1, "b2": 500, "c": 100, "small": 10}
    steps = planned(sizes, dict.fromkeys(sizes, True), first).steps["w1"]
    assert [" ".join(each.snapshot for each in step.snapshots) or step.host for step in steps] == order


@pytest.mark.parametrize(
    ("source", "mounts", "waits"),
    [
        ("media", {"media": False}, False),
        ("media", {"other": False, "/": False}, True),
        ("media", {"media": True, "/var/lib/docker/volumes/media/_data": False}, False),
        ("media-2", {"media-{{.Task.Slot}}": True}, True),
        ("media-2", {"media-{{.Task.Slot}}": False}, False),
        ("media-abc", {"media-{{.Node.ID}}": True}, False),
        ("media", {'{{index .Service.Labels "volume"}}': True}, False),
        ("/srv/media", {"/srv/media/": True, "/": False}, True),
        ("/srv/media", {"/srv/media": True, "/srv": True}, False),
        ("/srv/media", {"/srv/media": True, "/srv/media/{{.Task.Slot}}": True}, False),
    ],
)
def test_only_data_that_no_task_can_reach_may_wait(source, mounts, waits):
    late = planned({source: 1000}, mounts)
    assert bool(late.postponed) is waits and ("after the swarm is back" if waits else "comes first") in late.lines[0]


def test_the_swarm_waits_for_the_data_of_a_registry_that_its_services_need():
    late = planned({"a": 100, "r": 1000}, {"a": True, "r": True}, registries={"r"})
    assert late.postponed == {"w1": ["a"]}
    assert "comes first, because other services pull" in late.lines[1]


@pytest.mark.parametrize(("containers", "postponed"), [([], {}), (["a.1"], {"w1": ["a"]})])
def test_other_content_that_a_task_uses_is_replaced_when_the_swarm_runs(containers, postponed):
    side = {"files": 1, "size": 1, "newest": ""}
    content = {"present": side, "backup": side, "containers": containers, "can_wait": True}
    assert planned({"a": 1}, None, state="worker", action="replaced", other_content=content).postponed == postponed


def test_a_surviving_node_gets_its_data_first_and_a_rerun_keeps_the_decision():
    assert not planned({"a": 1000}, {"a": True}, state="worker").postponed
    assert not planned({"a": 1000}, None, state="worker").postponed
    assert planned({"a": 1000}, None, state="worker", was_postponed=True).postponed == {"w1": ["a"]}
    used = planned({"a": 1000}, None, state="worker", was_postponed=True, action="replaced")
    assert used.postponed == {"w1": ["a"]} and "Do not deploy" in used.lines[-1]


@pytest.mark.parametrize(
    ("item", "words"),
    [
        ({"data": [entry("a")]}, ""),
        ({"data": [entry("a", "failed", problem="damaged")]}, "damaged"),
        ({"data": [entry("a", "failed", was_postponed=True, problem="it has other content")]}, "other content"),
        ({"unreachable": True}, "did not answer"),
    ],
)
def test_data_that_has_not_arrived_is_a_problem(item, words):
    found = planned({"a": 1000}, {"a": True}).outcome(
        play_with({"results": [item, {"released": ["a"]}]}),
        {"w1": HostSteps(points={"volume a": "ID"})},
        DeploymentsPlan(),
    )
    assert bool(found.problems) == bool(words) and words in str(found.problems)


def test_the_first_services_must_have_data():
    stored = point(copy("a", use("db")), copy("b", use("wiki")))
    assert first_services(["service/wiki", "stack/shop"], stored) == ["wiki", "db", "wiki"]
    with pytest.raises(Refused, match="It has the data of db, wiki"):
        first_services(["service/wki"], stored)
