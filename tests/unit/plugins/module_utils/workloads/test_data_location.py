# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the data of a task is in a running swarm."""

from __future__ import annotations

import dataclasses
import json
import random

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import LocalData, Policy
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.data_location import Status, locate_data
from ansible_collections.quorate.swarm.tests.unit.task_history import History


def bind(**options):
    return History("/srv/db", kind="bind mount", **options)


CASES = {
    "never moved": (History().visit("aaa"), "at home a"),
    "moved": (History().visit("ab"), "left a"),
    "moved, nothing written yet": (History().start("a").start("b", writes=False), "left a"),
    "moved twice": (History().visit("abbc"), "left a"),
    "moved from a node that is down": (History().visit("ab").stop("a"), "left a"),
    "moved, and both were backed up": (History().start("a").back_up().start("b").back_up(), "left a"),
    "moved to a volume created in advance": (History().provision("b").visit("ab"), "left a?"),
    "moved from an empty volume": (History().start("a", writes=False).start("b"), "at home b"),
    "moved, and the old volume was removed": (History().visit("ab").remove_volume("a"), "at home b"),
    "moved with a name per node": (History("data-{{.Node.Hostname}}").visit("ab"), "left a"),
    "moved to a provisioned directory": (bind().provision("b").visit("ab"), "left a"),
    "sent back": (History().visit("aba"), "at home a"),
    "sent back, first task trimmed": (History(limit=2).visit("aba"), "at home a"),
    "sent back, first task trimmed, all files new": (History(limit=2, rewrites=True).visit("aba"), "left b?"),
    "sent back by scaling": (History(rewrites=True).visit("ab").scale_to_zero().start("a"), "at home a"),
    "sent back, the other node is down": (History().visit("aba").stop("b"), "at home a"),
    "sent back to a directory": (bind(limit=2).visit("aba"), "at home a"),
    "sent back and moved again": (History(limit=3).visit("abab"), "left a"),
    "copied by hand": (History().start("a").write("b").start("b"), "at home b"),
    "directory copied by hand": (bind().start("a").write("b").start("b"), "at home b"),
    "copied by hand, and moved back by Swarm": (History().start("a").write("b").visit("ba"), "left b"),
    "restored elsewhere": (History().start("a").back_up().restore("a", "b"), "at home b"),
    "restored elsewhere, and moved to the old copy": (
        History(limit=1).start("a").back_up().restore("a", "b").start("a"),
        "left b",
    ),
    "given up": (History().visit("ab").give_up_for("b"), "at home b"),
    "given up while its node is down": (History().visit("ab").stop("a").give_up_for("b"), "at home b"),
    "given up, and moved again": (History().visit("ab").give_up_for("b").start("c"), "left b"),
    "accepted by label": (History().visit("ab").label("b"), "at home b"),
    "the newest label counts": (History().visit("ab").label("b").label("a"), "left a"),
    "rejoined": (History().start("a").rejoin("a").start("a"), "at home a"),
    "labelled, and rejoined": (History().start("a").label("a").rejoin("a", by_hand=True).start("a"), "at home a"),
    "moved while its node rejoined": (History().start("a").rejoin("a").start("b"), "left a"),
    "trimmed history": (History().visit("abbbbb"), "left a?"),
    "moved by scaling": (History().start("a").scale_to_zero().start("b"), "left a?"),
    "pending": (History().start("a").stop("a").start(""), "no task a"),
    "scaled to 0": (History().start("a").scale_to_zero(), "no task a"),
    "scaled to 0 with two copies": (History().visit("ab").scale_to_zero(), "no task -"),
    "scaled to 0 after a decision": (History().visit("ab").label("b").scale_to_zero(), "no task b"),
    "never started": (History().start(""), "no task -"),
}


@pytest.mark.parametrize("name", CASES)
def test_one_task(name):
    history, expected = CASES[name]
    assert history.summary() == [expected]


@pytest.mark.parametrize(
    ("visits", "expected"), [("ab", "left a"), ("abc", "left a"), ("aba", "at home a"), ("bab", "at home b")]
)
def test_the_removal_of_a_former_entry_changes_no_answer(visits, expected):
    history = History().visit(visits).rejoin("a").start(visits[-1]).remove_former_entries()
    assert history.summary() == [expected]
    assert bool(history.labels["a"]) == (expected == "left a")


def test_a_first_run_label_of_version_1_counts_until_the_user_decides():
    history = History().visit("abbbbb")
    history.labels["a"]["quorate.swarm.first-run.1.id-db.1"] = "2023-11-14T22:14:20.123456789Z"
    assert history.summary() == ["left a"]
    assert history.label("b").summary() == ["at home b"]


def test_a_ready_node_that_was_not_inspected_leaves_a_doubt():
    history = History().visit("ab")
    history.uninspected.add("a")
    assert history.summary() == ["left a?"]


def test_the_copies_are_named_if_nothing_tells_them_apart():
    (found,) = History().visit("ab").scale_to_zero().located()
    assert (found.name, found.candidates) == ("db", ("id-a", "id-b"))


def test_replicas_with_one_volume_name_each_have_their_own_copy():
    history = History().start("a", 1).start("b", 2)
    assert history.summary() == ["at home a", "at home b"]
    assert history.start("b", 1).summary() == ["left a", "at home b"]
    assert history.start("a", 2).summary() == ["at home b", "at home a"]


def test_replicas_that_have_moved_in_a_chain_have_all_left():
    assert History().start("a", 1).start("b", 2).start("c", 2).start("b", 1).summary() == ["left a", "left b"]


def test_the_copy_of_a_replica_that_was_scaled_away_is_not_that_of_another():
    history = History().start("a", 2).start("b", 1).write("a", 2)
    history.tasks = [task for task in history.tasks if task.slot == 1]
    assert history.summary() == ["at home b"]


def test_replicas_with_a_volume_per_slot_cannot_change_places():
    history = History("data-{{.Task.Slot}}").start("a", 1).start("b", 2).start("b", 1).start("a", 2)
    assert history.summary() == ["left a", "left b"]


@pytest.mark.parametrize(
    "fields",
    [
        {"policy": Policy(disposable=("data",))},
        {"policy": Policy(shared=("db:data",))},
        {"service_labels": {"quorate.swarm.disposable": "true"}},
        {"shared": ["data"]},
        {"mode": {"Global": {}}},
        {"mode": {"ReplicatedJob": {}}},
    ],
)
def test_what_has_no_home(fields):
    history = History().visit("ab")
    vars(history).update(fields)
    assert not history.located()


def test_an_unfinished_run_has_recorded_the_node():
    history = History().visit("ab").scale_to_zero()
    record = {"version": 1, "replicas": 1, "placement": {}, "nodes": {"1": "id-a"}}
    history.service_labels = {"quorate.swarm.placing": json.dumps(record)}
    assert history.summary() == ["no task a"]


def test_a_volume_that_was_added_after_the_move_stays_behind():
    history = History().visit("ab")
    history.copies["b"]["logs"] = dataclasses.replace(history.copies["b"]["data"], source="logs")
    workloads = history.workloads()
    workloads.services[0]["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"].append(
        {"Type": "volume", "Source": "logs"}
    )
    (found,) = locate_data(workloads, history.hosts())
    assert (found.home, found.data) == ("id-a", (LocalData("volume", "data"),))
    assert found.stays_behind == (LocalData("volume", "logs"),)


def random_step(rng, history, home):
    """Let something happen. Returns the host that has the current data afterwards."""
    host, step = rng.choice("abcd"), rng.choice(["move"] * 4 + ["send back", "back up", "decide", "restore", "rejoin"])
    here = next(name for name, node_id in history.ids.items() if node_id == history.tasks[-1].node_id)
    if step == "move":
        history.start(host)
    elif step == "send back":
        history.start(home)
    elif step == "back up":
        history.back_up()
    elif step == "rejoin":
        history.rejoin(host).start(here)
    elif step == "restore":
        history.back_up().restore(home, host)
        return host
    else:
        rng.choice([history.label, history.give_up_for])(here)
        return here
    return home


@pytest.mark.parametrize("limit", [1, 2, 5, 100])
def test_random_histories(limit):
    """The data is found if the history is whole. If it is not, a task that has left is still reported."""
    for seed in range(40):
        rng = random.Random(seed)
        history, home = History(limit=limit, rewrites=rng.random() < 0.5).start("a"), "a"
        for step in range(10):
            home = random_step(rng, history, home)
            (found,) = history.located()
            if found.node != history.ids[home]:
                assert found.status is Status.LEFT, (seed, step)
            if limit == 100 or found.is_certain:
                assert found.home == history.ids[home], (seed, step)


def test_the_order_of_the_facts_does_not_matter():
    for seed in range(20):
        rng = random.Random(seed)
        history, home = History().start("a"), "a"
        for dummy in range(8):
            home = random_step(rng, history, home)
        workloads, hosts = history.workloads(), list(history.hosts().items())
        tasks, places = rng.sample(workloads.tasks, len(workloads.tasks)), workloads.places[::-1]
        shuffled = dataclasses.replace(workloads, tasks=tasks, places=places)
        assert locate_data(shuffled, dict(hosts[::-1])) == history.located(), seed


def restored_replicas():
    """Both volumes have one name, and the one on b was restored last."""
    history = History().start("a").start("b", 2).scale_to_zero()
    return history.give_up_for("a").give_up_for("b", 2).start("a").start("b", 2)


@pytest.mark.parametrize("hosts", ["b", "bc", "cb"])
def test_the_restore_of_another_replica_is_no_decision_for_one_that_moves_there(hosts):
    assert restored_replicas().visit(hosts).summary() == ["left a", "at home b"]


def test_a_restored_replica_is_at_home_after_a_visit_to_the_other():
    assert restored_replicas().visit("ba").summary() == ["at home a", "at home b"]


def test_a_restored_replica_can_give_up_its_data_for_that_of_the_other():
    assert restored_replicas().visit("b").give_up_for("b").summary() == ["at home b", "at home b"]


def test_a_restore_can_put_two_replicas_on_one_volume():
    history = restored_replicas().restore("b", "b").start("b", 2)
    assert history.summary() == ["at home b", "at home b"]


def second_replica_on_a_new_volume():
    """It has given up its data on c for the volume on b. That restarts no task."""
    return History().start("a").visit("cb", 2).give_up_for("b", 2)


def homes_after_a_backup(history):
    """The last backup has seen the first replica on a, and the second on b."""
    data = LocalData("volume", "data")
    claims = {("db", 1, data): "id-a", ("db", 2, data): "id-b"}
    return [task.home for task in locate_data(history.workloads(), history.hosts(), claims)]


@pytest.mark.parametrize("restarts", ["", "b"])
def test_a_replica_gives_up_its_data_for_itself_alone(restarts):
    history = second_replica_on_a_new_volume().visit(restarts, 2).visit("b")
    assert history.summary() == ["left a", "at home b"]


def test_a_backup_knows_whose_volume_was_chosen_if_both_replicas_have_moved():
    history = second_replica_on_a_new_volume().visit("d", 2).visit("b")
    assert homes_after_a_backup(history) == ["id-a", "id-b"]


@pytest.mark.parametrize("chosen", [restored_replicas, second_replica_on_a_new_volume])
def test_a_backup_knows_whose_volume_was_chosen_without_a_history(chosen):
    history = chosen().scale_to_zero().start("b").start("b", 2)
    assert homes_after_a_backup(history) == ["id-a", "id-b"]


@pytest.mark.parametrize("chosen", [restored_replicas, second_replica_on_a_new_volume])
@pytest.mark.parametrize("keeps_history", [True, False])
@pytest.mark.parametrize("hosts", ["ab", "ba"])
def test_replicas_may_restart_or_swap_after_a_choice(chosen, keeps_history, hosts):
    history = chosen() if keeps_history else chosen().scale_to_zero()
    history.start(hosts[0]).start(hosts[1], 2)
    assert homes_after_a_backup(history) == [f"id-{host}" for host in hosts]
    assert history.summary() == [f"at home {host}" for host in hosts]


def test_data_that_was_given_up_for_a_shared_volume_does_not_return():
    assert restored_replicas().visit("b").give_up_for("b").visit("c").summary() == ["at home c", "at home b"]


def recorded_replicas(first=1, second=2):
    """Two restored volumes of one name, whose records name their replicas. The service is scaled to 0."""
    history = History().start("a", first).start("b", second).scale_to_zero()
    return history.choose("a", first).choose("b", second)


@pytest.mark.parametrize(
    ("hosts", "expected"),
    [
        ("bb", ["left a", "at home b"]),
        ("aa", ["at home a", "left b"]),
        ("ab", ["at home a", "at home b"]),
        ("ba", ["at home b", "at home a"]),
    ],
)
def test_the_record_tells_whose_volume_was_chosen_without_a_history_or_a_backup(hosts, expected):
    assert recorded_replicas().start(hosts[0]).start(hosts[1], 2).summary() == expected


def test_a_volume_can_be_chosen_for_two_replicas():
    history = recorded_replicas().start("b").start("b", 2).choose("b", 1, 2)
    assert history.summary() == ["at home b", "at home b"]


@pytest.mark.parametrize("slots", [(1, 3), (2, 3), (3, 1), (3, 2), (3, 4)], ids=str)
def test_replicas_that_were_renumbered_after_a_choice_are_at_home(slots):
    assert recorded_replicas(*slots).start("a").start("b", 2).summary() == ["at home a", "at home b"]


def test_a_chosen_volume_that_both_replicas_have_left_is_reported():
    assert any("left a" in task for task in recorded_replicas().start("b").start("c", 2).summary())


def test_after_a_swap_the_record_blames_only_the_replica_that_leaves():
    assert recorded_replicas().start("b").start("a", 2).start("c").summary() == ["left b", "at home a"]


def test_after_a_swap_the_record_does_not_hide_an_abandoned_volume():
    history = History().start("a").choose("a", 1).start("b", 2).back_up().scale_to_zero()
    assert history.start("b").start("a", 2).start("a").summary() == ["left b", "at home a"]
