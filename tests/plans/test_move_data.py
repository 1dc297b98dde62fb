# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a move continues, returns or is cancelled after a fault at each of its steps."""

from __future__ import annotations

import contextlib
import copy
import itertools
import json

import pytest
from cases import DATA, RED, data_of, move_data, restore_data
from interpreter import Killed, Run
from test_plans import Site

pytestmark = pytest.mark.slow

CANCEL = {"move_data_cancel": True, "move_data_confirmed": True}
ORDERS = DATA["w1"]["db"]
STEPS = "recorded prepared offered connected copied reserved stopped vacated verified committed placed started source target forgotten".split()


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path, None)


@pytest.fixture
def case(site):
    return move_data(site)


def holders(site):
    return {name: data["db"] for name, data in data_of(site).items() if "db" in data}


def kill():
    raise Killed


def play(site, options, before=None, event=kill, role="move_data"):
    """Run with an event before a step, given by its name or number. No two hosts may ever have the volume."""
    count, number = itertools.count(), STEPS.index(before) if before in STEPS else before

    def watch(host, module):
        assert len(holders(site)) <= 1
        if module and next(count) == number:
            event()

    with contextlib.suppress(Killed):
        return Run(site.world, role, options, on_step=watch)
    return None


def assert_back(site):
    swarm = site.world.swarms[RED]
    application = swarm["applications"]["db"]
    assert holders(site) == {"w1": ORDERS} and application["slots"] == [site.world.hosts["w1"]["node"]]
    assert "quorate.swarm.restoring" not in application and not application.get("constraints")
    assert not [label for label in swarm.get("labels", ()) if not label.startswith("quorate.swarm.repository.removed.")]


@pytest.mark.parametrize("step", STEPS)
@pytest.mark.parametrize("victim", ["w1", "m2"])
def test_a_rerun_finishes_after_a_power_cut(site, case, victim, step):
    first = play(site, case.options, step, lambda: site.world.hosts[victim].update(unreachable="off", transfer=False))
    assert first.failures or case.done()
    site.world.hosts[victim]["unreachable"] = ""
    assert not play(site, case.options).failures and case.done()
    assert "db.failed-move" not in data_of(site)["m2"]


@pytest.mark.parametrize("step", STEPS)
def test_a_killed_move_is_cancelled_unless_the_target_has_taken_over(site, case, step):
    play(site, case.options, step)
    assert not play(site, CANCEL).failures
    if STEPS.index(step) > STEPS.index("started"):
        assert case.done()
    else:
        assert_back(site)
    assert not any(host.get("transfer") or host.get("arriving") for host in site.world.hosts.values())


@pytest.mark.parametrize("killed_before", [None, *range(15, 21)])
def test_an_unhealthy_task_returns_and_what_it_wrote_is_kept(site, case, killed_before):
    site.world.hosts["m2"]["tasks_fail"] = True
    run = play(site, case.options, killed_before) or play(site, case.options)
    assert "has returned to w1" in run.failures["m1"]
    assert [each["outcome"] for each in run.answers["quorate_move_data"]["moves"]] == ["returned"]
    assert_back(site)
    assert data_of(site)["m2"] == {"db.failed-move": f"{ORDERS}+"}


def test_writes_on_a_target_that_has_restarted_stay_current(site, case):
    run = play(site, case.options, "started", lambda: site.world.hosts["m2"].update(tasks_fail=True, transfer=False))
    assert "The current data of db is on m2" in run.failures["m1"]
    assert "The current data of db is on m2" in play(site, case.options).failures["m1"]
    assert "the current data is on m2" in play(site, CANCEL).failures["m1"]
    assert holders(site) == {"m2": f"{ORDERS}++"}
    assert not play(site, {**CANCEL, "move_data_discard_writes": True}).failures
    assert_back(site)
    assert data_of(site)["m2"] == {"db.failed-move": f"{ORDERS}++"}


def record(site, **fields):
    labels = site.world.swarms[RED]["labels"]
    labels["quorate.swarm.move"] = json.dumps({**json.loads(labels["quorate.swarm.move"]), **fields})


@pytest.mark.parametrize("fields", [{"phase": "started"}, {"has_served": True}])
def test_a_target_that_has_served_stays_current_although_no_task_runs(site, case, fields):
    play(site, case.options, "started")
    record(site, **fields)
    assert "move_data_discard_writes=true" in play(site, CANCEL).failures["m1"]
    site.world.hosts["m2"]["tasks_fail"] = True
    assert "The current data of db is on m2" in play(site, case.options).failures["m1"]
    assert list(holders(site)) == ["m2"]


def test_writes_to_other_data_fail_the_rerun_and_keep_the_node(site, case):
    play(site, case.options, "placed")
    node = site.world.hosts["m3"]["node"]
    record(site, strays=[{"service": "db", "node": node, "hostname": "m3", "data": ["volume db"]}])
    options = {"remove_node_node": "w1", "remove_node_move_data": True, "remove_node_confirmed": True}
    failure = play(site, options, role="remove_node").failures["m1"]
    assert "writes on m3 that the current data lacks. They are in volume db" in failure
    assert list(holders(site)) == ["m2"] and site.world.hosts["w1"]["node"] in site.world.swarms[RED]["nodes"]


def test_a_move_whose_source_was_pruned_is_given_up_without_a_start(site, case):
    play(site, case.options, "verified")
    del site.world.hosts["w1"]["data"]["db.before-move"]
    assert "w1 has lost volume db" in play(site, case.options).failures["m1"]
    assert "restore_data=service/db" in play(site, CANCEL).failures["m1"]
    swarm = site.world.swarms[RED]
    assert not swarm["labels"] and "quorate.swarm.restoring" in swarm["applications"]["db"]
    assert list(data_of(site)["m2"]) == ["db.failed-move"]


def test_a_verified_copy_is_not_given_up_for_a_pruned_source(site, case):
    play(site, case.options, "placed")
    del site.world.hosts["w1"]["data"]["db.before-move"]
    assert "the source no longer has a copy" in play(site, CANCEL).failures["m1"]
    run = play(site, case.options)
    assert not run.failures and holders(site) == {"m2": f"{ORDERS}+"}
    assert "".join(run.lines).count("To do: back up the data") == 1


def test_the_source_stays_aside_while_a_silent_target_may_have_the_data_in_place(site, case):
    play(site, case.options, "started")
    site.world.hosts["m2"]["unreachable"] = "off"
    assert "m2 does not answer" in play(site, CANCEL).failures["m1"]
    assert holders(site) == {"m2": ORDERS}


def test_a_move_whose_source_was_removed_is_given_up_without_a_start(site, case):
    play(site, case.options, "verified")
    swarm = site.world.swarms[RED]
    del swarm["nodes"][site.world.hosts.pop("w1")["node"]]
    assert "db stays stopped" in play(site, CANCEL).failures["m1"]
    assert not swarm["labels"] and "quorate.swarm.restoring" in swarm["applications"]["db"]
    assert "was given up" in "".join(play(site, {}, role="health").lines)


@pytest.mark.parametrize(
    ("role", "options"),
    [
        ("move_data", {"move_data": "queue"}),
        ("move_data", {"move_data": "db", "move_data_target": "m3"}),
        ("remove_node", {"remove_node_node": "w1"}),
        ("drain_managers", {"drain_managers_nodes": "m2"}),
        ("restore_data", {"restore_data_cancel": True}),
        ("health", {}),
    ],
)
def test_other_operations_name_an_unfinished_move(site, case, role, options):
    play(site, case.options, "verified")
    run = play(site, options, role=role)
    assert "To finish that move, run: ansible-playbook quorate.swarm.move_data" in "".join(
        [run.failures["m1"], *run.lines]
    )
    assert not play(site, {"move_data_confirmed": True}).failures and case.done()


def test_an_unfinished_move_blocks_only_the_restore_of_its_own_services(site):
    restore = restore_data(site).options
    play(site, {"move_data": "db", "move_data_target": "m2", "move_data_confirmed": True}, "verified")
    for named in ("service/db", "volume/db"):
        refused = play(site, {**restore, "restore_data": named}, role="restore_data")
        assert "the move of db has not finished" in refused.failures["m1"]
    assert not play(site, restore, role="restore_data").failures
    assert data_of(site)["m1"]["queue-1"] == "first queue"
    assert not play(site, {"move_data_confirmed": True}).failures and holders(site) == {"m2": "more orders+"}


def test_a_firewall_sends_the_data_through_the_controller(site, case):
    site.world.hosts["w1"]["firewall"] = True
    assert not play(site, case.options).failures and case.done()


def test_a_rerun_without_a_target_moves_nothing_twice(site, case):
    options = {"move_data": "db,queue", "move_data_confirmed": True}
    play(site, options, len(STEPS) + 8)
    assert not play(site, options).failures
    assert [sorted(data_of(site)[name]) for name in ("m1", "w1")] == [
        sorted(f"{volume}.before-move" if volume.startswith(("db", "queue")) else volume for volume in DATA[name])
        for name in ("m1", "w1")
    ]
    assert not [volume for name in ("m2", "m3") for volume in data_of(site).get(name, ()) if "." in volume]


@pytest.mark.parametrize("rerun", [{"move_data_confirmed": True}, CANCEL])
def test_a_run_that_only_ends_the_unfinished_move_names_those_that_were_to_follow(site, case, rerun):
    play(site, {"move_data": "db,queue", "move_data_confirmed": True}, "verified")
    run = play(site, rerun)
    assert not run.failures and "was also to move db, queue." in run.lines[-1] and holders(site) == {"w1": ORDERS}


@pytest.mark.parametrize("step", ["stopped", "committed"])
def test_the_copy_of_a_lost_source_is_kept_and_named(site, case, step):
    play(site, case.options, step)
    del site.world.swarms[RED]["nodes"][site.world.hosts.pop("w1")["node"]]
    run = play(site, CANCEL)
    assert list(data_of(site)["m2"]) == ["db.failed-move"]
    assert "may be incomplete, and is kept in db.failed-move" in "".join(run.lines)


@pytest.mark.parametrize(("on_source", "on_target"), [({"db": ORDERS}, []), ({}, ["db.failed-move"])])
def test_a_cancellation_keeps_the_copy_if_the_source_has_lost_its_data(site, case, on_source, on_target):
    play(site, case.options, "stopped")
    site.world.hosts["w1"]["data"] = dict(on_source)
    play(site, CANCEL)
    assert list(data_of(site).get("m2", ())) == on_target


def test_health_reports_a_deployment_that_drops_the_constraint(site, case):
    play(site, case.options)
    assert "data_move_undone" not in "".join(play(site, {}, role="health").lines)
    site.world.swarms[RED]["applications"]["db"]["constraints"] = []
    assert "--constraint-add=node.hostname==m2 db" in "".join(play(site, {}, role="health").lines)


@pytest.mark.parametrize(
    ("role", "host", "options", "confirmation"),
    [
        ("remove_node", "w1", {"remove_node_node": "w1"}, "remove_node_confirmed"),
        ("drain_managers", "m1", {"drain_managers_nodes": "m1"}, "move_data_confirmed"),
    ],
)
def test_another_operation_moves_data_only_on_request_and_confirmation(site, case, role, host, options, confirmation):
    before, moving = copy.deepcopy(data_of(site)), {**options, f"{role}_move_data": True}
    assert f"{role}_move_data=true" in Run(site.world, role, {**options, confirmation: True}).failures["m1"]
    assert f"Set {confirmation}" in Run(site.world, role, moving).failures["m1"]
    assert not Run(site.world, role, moving, check=True).failures
    assert data_of(site) == before
    node = site.world.hosts[host]["node"]
    assert not Run(site.world, role, {**moving, confirmation: True}).failures
    assert not any(node in each["slots"] for each in site.world.swarms[RED]["applications"].values())
    assert site.world.swarms[RED]["nodes"].get(node, {}).get("availability") != "active"


def test_the_target_of_an_unfinished_move_is_neither_drained_nor_emptied(site, case):
    play(site, case.options, "copied")
    drain = {"drain_managers_nodes": ["m2"], "drain_managers_confirmed": True}
    assert "the move of db" in play(site, drain, role="drain_managers").failures["m1"]
    assert "has not finished" in play(site, {"move_data": "db,node/m2", "move_data_confirmed": True}).failures["m1"]
    assert holders(site) == {"w1": ORDERS}


def test_a_move_does_not_continue_without_its_target(site, case):
    play(site, case.options, "placed")
    site.world.hosts["m2"]["unreachable"] = "off"
    assert "Bring that host back" in play(site, case.options).failures["m1"]


def test_an_unhealthy_task_does_not_return_to_a_silent_source(site, case):
    play(site, case.options, "placed")
    site.world.hosts["w1"]["unreachable"] = "off"
    site.world.hosts["m2"]["tasks_fail"] = True
    assert "The current data of db is on m2" in play(site, case.options).failures["m1"]
    assert list(holders(site)) == ["m2"]
