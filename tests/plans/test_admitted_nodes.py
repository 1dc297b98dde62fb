# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes of an archive a restore removes, whose certificates it refuses, and where it must do neither."""

from __future__ import annotations

import pytest
from cases import BLUE, RED
from remedies.changed_answers import changed_answers
from remedies.of_admission import hostnames, lose_manager
from remedies.user import User


@pytest.fixture
def user(tmp_path):
    return User(tmp_path)


def restore(user, source, **options):
    """Return the plan, and the host names of the nodes whose certificates the restored swarm refuses."""
    names = {key: entry["hostname"] for key, entry in user.world.swarms[RED]["nodes"].items()}
    plan = user.run("restore", **source, **options)
    user.run("restore", **source, **options, restore_confirmed=True)
    return plan.output, sorted(names[key] for key in user.world.swarms[RED]["refused"])


def test_a_node_that_the_inventory_lacks_is_removed_and_named_with_its_data(user):
    def add_data(call, answer):
        for node in answer["nodes"]:
            node["data"] = [f"volume of-{node['hostname']} of db"]

    source = lose_manager(user, unlisted=["w2"])
    with changed_answers("swarm_restore", add_data):
        plan, refused = restore(user, source)
    assert (refused, hostnames(user), user.world.swarms[RED]["has_new_tokens"]) == (["w2"], ["m1", "w1"], True)
    assert "Will remove the worker w2 (10.0.0.13)" in plan and "volume of-w2 of db" in plan and "of-w1" not in plan


def test_a_rerun_applies_nothing_again(user):
    source = lose_manager(user, unlisted=["w2"])
    restore(user, source)
    user.world.swarms[RED]["has_new_tokens"] = False
    again = user.run("restore", **source, restore_confirmed=True)
    assert not again.failed and not user.world.swarms[RED]["has_new_tokens"] and "join tokens" not in again.output


@pytest.mark.parametrize("name", ["W2", "10.0.0.13", "all", f"{RED}-w2-3"])
def test_a_named_node_stays(user, name):
    plan, refused = restore(user, lose_manager(user, unlisted=["w2"]), restore_keep_nodes=name)
    assert (refused, hostnames(user)) == ([], ["m1", "w1", "w2"])
    assert "Will admit these nodes, as restore_keep_nodes says: w2" in plan


def test_an_unknown_name_is_refused_before_any_change(user):
    refused = user.run("restore", **lose_manager(user), restore_keep_nodes="w9", restore_confirmed=True)
    assert "the backup has no node w9. Use one of m1, w1, w2" in refused.output
    assert not user.world.hosts["m1"]["cluster"]


@pytest.mark.parametrize("has_other_swarm", [False, True])
def test_without_workers_of_this_swarm_the_plan_lists_who_is_admitted(user, has_other_swarm):
    source = lose_manager(user, unlisted=["w1", "w2"])
    if has_other_swarm:
        user.world.add_swarm(BLUE, ["b1"], ["b2"])
    plan, refused = restore(user, source)
    assert (refused, hostnames(user)) == ([], ["m1", "w1", "w2"])
    assert "these nodes will be admitted" in plan and "w1 (10.0.0.12), w2 (10.0.0.13)" in plan


def test_an_unreachable_worker_stays_and_shields_no_other_node(user):
    source = lose_manager(user, unlisted=["w2"])
    user.world.hosts["w1"]["unreachable"] = "it is off"
    assert (restore(user, source)[1], hostnames(user)) == (["w2"], ["m1", "w1"])


def test_a_worker_with_another_name_is_known_by_its_node_id(user):
    source = lose_manager(user)
    user.world.hosts["other"] = {**user.world.hosts.pop("w2"), "hostname": "other", "address": "10.0.0.99"}
    plan, refused = restore(user, source)
    assert refused == [] and "Will remove the worker" not in plan


def test_the_certificate_of_a_replaced_worker_is_refused_and_its_labels_are_kept(user):
    user.world.add_swarm(RED, ["m1"], ["w1", "w2"])
    user.world.entry("w2")["labels"] = {"disk": "ssd"}
    source = lose_manager(user)
    user.world.lose("w2")
    plan, refused = restore(user, source)
    assert (refused, user.world.entry("w2")["labels"]) == (["w2"], {"disk": "ssd"})
    assert "Will remove the worker" not in plan


def test_a_mapped_node_is_replaced_and_not_removed(user):
    source = lose_manager(user, unlisted=["w2"])
    user.world.add_host("new", group="swarm_workers", address="10.0.0.99")
    plan, refused = restore(user, source, restore_nodes="w2=new")
    assert (refused, hostnames(user)) == (["w2"], ["m1", "new", "w1"])
    assert "Will remove the worker" not in plan


def test_the_worker_of_another_swarm_does_not_vouch_for_its_namesake(user):
    source = lose_manager(user, unlisted=["w2"])
    user.world.add_swarm(BLUE, ["b1"], ["b2"])
    user.world.hosts["b2"]["hostname"] = "w2"
    assert restore(user, source)[1] == ["w2"]
