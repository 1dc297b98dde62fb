# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.placing_label import confined
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import with_restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.live_restore import (
    LiveRestore,
    ServiceStep,
)
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, copy_of, data_play, point_of, swarm_of, use
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE

DB = copy_of("db", "w1", use("db", "db", 1))
PER_SLOT = "q{{.Task.Slot}}"
QUEUES = [copy_of("q1", "w1", use("queue", PER_SLOT, 1)), copy_of("q2", "w2", use("queue", PER_SLOT, 2))]


def restore(copies, *apps, nodes=None, **more):
    play, point = data_play(*apps, **more), point_of(*copies)
    succession = Succession.of(point.nodes, play.infos, nodes or {}, "restore_data_nodes")
    return LiveRestore(swarm_of(play), point, copies, succession)


def outcome(*arguments, **more):
    """Where each volume goes, and the nodes on which each stopped service starts."""
    found = restore(*arguments, **more)
    services = {step.id[3:]: [node[3:] for node in step.nodes] for step in found.services}
    return sorted(f"{each.source}@{each.host}" for each in found.targets), services


def test_every_service_with_access_stops_and_no_other():
    apps = app("db", "db"), app("exporter", "db"), app("web")
    assert outcome([DB], *apps) == (["db@w1"], {"db": ["w1"], "exporter": ["w1"]})


def test_services_with_a_path_above_or_below_stop_too():
    apps = app("above", "/srv"), app("below", "/srv/a/b"), app("beside", "/srv/ab"), app("monitor", "/")
    assert outcome([copy_of("/srv/a", "w1")], *apps)[1] == {"above": ["w1"], "below": ["w1"]}


@pytest.mark.parametrize("down", [[], ["w1"]])
def test_data_follows_a_task_that_has_moved(down):
    assert outcome([DB], app("db", "db", on=["w2"]), down=down) == (["db@w2"], {"db": ["w2"]})


def test_slots_that_have_changed_places_get_their_own_data():
    found = outcome(QUEUES, app("queue", PER_SLOT, on=["w2", "w1"]))
    assert found == (["q1@w2", "q2@w1"], {"queue": ["w2", "w1"]})


def test_tasks_follow_their_data_to_a_node_that_the_user_names():
    copy = copy_of("db", "w1", use("db", "db", 1), use("exporter", "db", 1))
    found = outcome([copy], app("db", "db"), app("exporter", "db"), nodes={"w1": "m1"})
    assert found == (["db@m1"], {"db": ["m1"], "exporter": ["m1"]})


def test_a_service_that_is_pinned_to_a_lost_node_gets_its_replacement():
    db = app("db", "db", on=[""], constraints=["node.hostname==w1", "node.id!=id-m1"])
    found = restore([DB], db, down=["w1"], nodes={"w1": "w2"})
    constraints = ["node.hostname==w2", "node.id!=id-m1"]
    assert found.services == [ServiceStep("id-db", ["id-w2"], constraints, former_nodes=[""], replicas=1)]


def test_a_global_service_stops_only_where_its_data_is_replaced():
    copy = copy_of("v-id-w1", "w1", use("agent", "v-{{.Node.ID}}", 0))
    agent = app("agent", "v-{{.Node.ID}}", on=["m1", "w1", "w2"], is_global=True)
    assert outcome([copy], agent) == (["v-id-w1@w1"], {"agent": ["w1"]})
    assert outcome([copy], agent, down=["w1"], nodes={"w1": "w2"}) == (["v-id-w2@w2"], {"agent": ["w2"]})


@pytest.mark.parametrize("apps", [[], [app("db", "db", on=[])]], ids=["removed", "scaled to 0"])
def test_data_without_a_task_returns_to_its_node(apps):
    assert outcome([DB], *apps) == (["db@w1"], {})


def test_a_rerun_starts_the_tasks_where_the_interrupted_run_meant_to():
    db = app("db", "db", on=[])
    db.service["Spec"] = confined(with_restoring(db.service["Spec"], "point"), {1: "id-w2"}, {}, [])
    assert outcome([DB], db) == (["db@w2"], {"db": ["w2"]})


@pytest.mark.parametrize(
    ("copies", "service", "options", "cause"),
    [
        ([DB], app("db", "db", on=[""]), {"down": ["w1"]}, "restore_data_nodes=w1=HOST"),
        ([DB], app("db", "db"), {"down": ["w2"], "nodes": {"w1": "w2"}}, "w2 is not a reachable node"),
        ([DB], app("db", "db"), {"drained": ["w2"], "nodes": {"w1": "w2"}}, "availability drain"),
        ([DB], app("db", "db", "wal"), {"nodes": {"w1": "w2"}}, "would move to w2 without volume wal"),
        (QUEUES[:1], app("queue", PER_SLOT, on=["w1", "w2"]), {"down": ["w2"]}, "queue.2 would have to start too"),
    ],
)
def test_no_task_is_left_without_a_node_or_its_data(copies, service, options, cause):
    with pytest.raises(Refused, match=cause):
        restore(copies, service, **options)


def test_an_empty_volume_can_be_allowed():
    found = restore([DB], app("db", "db", "wal"), nodes={"w1": "w2"}, swarm_allow_empty_volumes=True)
    assert "WARNING: db.1 will start WITHOUT volume wal" in found.lines


def test_slots_with_gaps_are_refused_because_they_would_be_renumbered():
    queue = app("queue", PER_SLOT, on=["w1", "w2", "w2"])
    del queue.tasks[1]
    with pytest.raises(Refused, match="docker service scale queue=3"):
        restore(QUEUES[:1], queue)


def test_a_service_with_a_volume_of_the_same_name_on_another_node_is_left_alone():
    assert outcome([DB], app("db", "db"), app("namesake", "db", on=["w2"]))[1] == {"db": ["w1"]}


@pytest.mark.parametrize(
    "copies",
    [
        [DB, copy_of("db", "w2", use("db", "db", 2))],
        [copy_of("db", node, use("db", "db")) for node in ("w1", "w2")],
    ],
    ids=["scaled down since", "scaled to 0 then"],
)
def test_a_task_that_gets_data_on_its_node_does_not_move_to_another_copy(copies):
    assert outcome(copies, app("db", "db"))[1] == {"db": ["w1"]}


@pytest.mark.parametrize("declared", ["/mnt", "web:/mnt/media"])
def test_storage_that_is_declared_shared_is_swapped_by_one_node_with_all_its_users_stopped(declared):
    copies = [copy_of("/mnt/media", node, use("web", "/mnt/media", 0)) for node in ("w1", "w2")]
    web = app("web", "/mnt/media", on=["w1", "w2"], is_global=True)
    with pytest.raises(Refused, match=r"w1 would replace it at the same time.*restore_data_nodes=w2=none"):
        restore(copies, web, swarm_shared_volumes=[declared])
    assert outcome(copies[:1], web, swarm_shared_volumes=[declared]) == (["/mnt/media@w1"], {"web": ["w1", "w2"]})


def test_data_does_not_follow_a_task_to_a_silent_host():
    play = data_play(app("db", "db", on=["w2"]))
    play.task_results["info"]["w2"] = UNREACHABLE
    point = point_of(DB)
    with pytest.raises(Refused, match="db is used on w2, but"):
        LiveRestore(swarm_of(play), point, [DB], Succession.of(point.nodes, play.infos, {}, "restore_data_nodes"))


def test_a_service_is_not_stopped_if_no_node_could_start_its_empty_task():
    queue = app("queue", PER_SLOT, on=["", "w2"], constraints=["node.labels.disk==none"])
    with pytest.raises(Refused, match=r"task queue\.1 would have to start too"):
        restore(QUEUES[1:], queue, swarm_allow_empty_volumes=True)
