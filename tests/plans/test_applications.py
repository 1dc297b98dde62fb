# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every operation that changes a swarm ends with the check of the applications."""

from __future__ import annotations

import pytest
from cases import BLUE, CASES, RED
from interpreter import COLLECTION, Run
from test_plans import Site

pytestmark = pytest.mark.slow

#: These neither stop an engine, nor pause or move a task, nor change nodes, keys or services. health only repairs on request.
READ_ONLY = {
    "copy_archive",
    "health",
    "history",
    "list_backups",
    "prepare",
    "remove_points",
    "report",
    "restore_files",
    "schedule",
    "verify_backup",
}
#: These start without a swarm or without its quorum, so nothing is known to have run before.
WITHOUT_BEFORE = {"bootstrap", "recover_quorum", "repair", "unlock"}
CHANGING = sorted({playbook.stem for playbook in COLLECTION.glob("playbooks/*.yml")} - READ_ONLY)
BELOW = "service_below_replicas"


@pytest.fixture
def site(tmp_path):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1"], ["w1", "w2"])
    return site


def run_web(world, cluster=RED, **how):
    world.swarms[cluster]["running"] = {"web": how}


def operate(site, operation, options, change=None, **more):
    """Run an operation. C(change) happens once, at its first step."""
    pending = [change] if change else []
    return Run(site.world, operation, options, on_step=lambda host, module: pending and pending.pop()(), **more)


def rebalance(site, change=None, **options):
    return operate(site, "rebalance", {"rebalance_services": "*", **options}, change)


def verdict(run):
    """Whether each problem has failed the run, by kind and subject."""
    return {(each["kind"], each["subject"]): each["failed"] for each in run.answers["quorate_applications"]["problems"]}


@pytest.mark.parametrize("operation", CHANGING)
def test_every_playbook_that_changes_a_swarm_names_a_broken_service(tmp_path, operation):
    site = Site(tmp_path, None)
    case = CASES[operation](site)

    def break_web(host, module):
        for cluster, swarm in list(site.world.swarms.items())[:1]:
            swarm["services"] = swarm["services"] or ["web"]  # bootstrap has just created it
            run_web(site.world, cluster, state="failing")

    run = Run(site.world, operation, case.options, on_step=break_web)
    fails = operation not in WITHOUT_BEFORE
    assert verdict(run)[BELOW, "web"] is fails
    assert bool(run.failures) is fails


def test_a_service_that_was_broken_before_is_only_named(site):
    run_web(site.world, state="failing")
    run = rebalance(site)
    assert (verdict(run), run.failures) == ({(BELOW, "web"): False}, {})


@pytest.mark.parametrize(
    ("state", "expected"), [("new", {}), ("slow", {}), ("crashing", {(BELOW, "web"): True})], ids=str
)
def test_a_restarted_task_is_watched(site, state, expected):
    run = rebalance(site, lambda: run_web(site.world, state=state))
    assert verdict(run) == expected
    assert bool(run.failures) is bool(expected)


def test_a_new_task_that_the_operation_did_not_start_costs_no_wait(site):
    run_web(site.world, state="new")
    assert verdict(rebalance(site)) == {}
    assert site.world.swarms[RED]["running"]["web"] == {"state": "new"}  # a wait would have ended that


def test_a_port_that_closes_on_one_node_fails(site):
    run_web(site.world, port=8080)
    site.world.hosts["w1"]["closed_ports"] = [8080]
    assert verdict(rebalance(site)) == {("published_port_closed", "web 8080/tcp"): False}
    run = rebalance(site, lambda: site.world.hosts["w2"].update(closed_ports=[8080]))
    assert verdict(run) == {("published_port_closed", "web 8080/tcp"): True}


def test_a_service_that_somebody_scales_down_meanwhile_is_only_named(site):
    run = rebalance(site, lambda: run_web(site.world, replicas=0))
    assert (verdict(run), run.failures) == ({("service_stopped", "web"): False}, {})


def test_an_accepted_finding_does_not_fail(site):
    run = rebalance(site, lambda: run_web(site.world, state="failing"), swarm_accepted_findings=[BELOW])
    assert (verdict(run), run.failures) == ({(BELOW, "web"): False}, {})


def test_each_swarm_is_compared_with_itself(site):
    site.world.add_swarm(BLUE, ["b1"])
    run_web(site.world, state="failing")
    run = rebalance(site, lambda: run_web(site.world, BLUE, state="failing"))
    problems = run.answers["quorate_applications"]["problems"]
    assert {each["cluster_id"]: each["failed"] for each in problems} == {RED: False, BLUE: True}


def test_a_host_that_does_not_answer_is_named(site):
    site.world.hosts["w2"]["unreachable"] = "the cable is cut"
    run = operate(site, "drain_managers", {})
    assert [name.split()[0] for name in run.answers["quorate_applications"]["not_checked"]] == ["w2"]
    assert not run.failures


@pytest.mark.parametrize(("home", "is_named"), [("w1", False), ("w2", True)])
def test_a_task_on_a_silent_node_is_named_although_the_new_leader_lists_it_as_running(site, home, is_named):
    swarm = site.world.swarms[RED]
    swarm.update(databases={"orders": site.world.hosts[home]["node"]})

    def lose_w2():
        swarm["has_new_leader"] = True
        site.world.stop("w2")

    run = rebalance(site, lose_w2)
    assert any("WARNING" in line and "orders" in line and "w2" in line for line in run.lines) is is_named


def test_the_plan_of_remove_node_names_the_data_on_a_lost_node(site):
    site.world.swarms[RED]["databases"] = {"orders": site.world.hosts["w2"]["node"]}
    site.world.stop("w2")
    run = operate(site, "remove_node", {"remove_node_node": "w2", "swarm_allow_empty_volumes": True})
    assert [line for line in run.lines if "orders" in line and "given up" in line]


def test_unlock_checks_a_swarm_that_an_interrupted_run_has_unlocked(site):
    run_web(site.world, state="failing")
    run = operate(site, "unlock", {})
    assert (verdict(run), run.failures) == ({(BELOW, "web"): False}, {})


@pytest.mark.parametrize(
    ("operation", "is_named"), [("unlock", True), ("bring_nodes_back", True), ("rebalance", False)]
)
def test_only_a_run_after_an_outage_prints_the_remedy_for_a_service_that_was_down_before(site, operation, is_named):
    run_web(site.world, state="failing")
    run = operate(site, operation, {"rebalance_services": "*"})
    (problem,) = run.answers["quorate_applications"]["problems"]
    printed = "\n".join(run.output)
    assert (f"{BELOW} (web)" in printed) is is_named
    assert (problem["remedy"] in printed) is is_named
    assert (f"1 warning from before this run: {BELOW}" in printed) is not is_named
    assert not run.failures


def test_a_check_run_does_not_check(site):
    run = operate(site, "rebalance", {"rebalance_services": "*"}, check=True)
    assert "quorate_applications" not in run.answers


def test_an_unconfirmed_run_with_nothing_to_do_does_not_check(site):
    site.world.swarms[RED]["brought_back"] = ["service/shop"]
    run = operate(site, "bring_back", {"bring_back": ["service/shop"]})
    assert not run.failures
    assert "quorate_applications" not in run.answers


def test_a_service_that_was_brought_back_has_to_run(site):
    site.world.swarms[RED]["running"] = {"shop": {"state": "crashing"}}
    run = operate(site, "bring_back", {"bring_back": ["service/shop"], "bring_back_confirmed": True})
    assert verdict(run) == {(BELOW, "shop"): True}
    assert run.failures


def test_maintain_stops_after_the_first_node_that_breaks_something(site):
    site.world.add_swarm(BLUE, ["b1"], ["b2", "b3"])
    run_web(site.world, port=8080)

    def upgrade_closes_the_port(host, module):
        if (host, module) == ("w1", "swarm_engine"):
            site.world.hosts["w1"]["closed_ports"] = [8080]

    options = {"maintain_engine_version": "newest", "maintain_allow_outage": True, "maintain_confirmed": True}
    before = site.world.hosts["w2"]["version"]
    run = Run(site.world, "maintain", options, on_step=upgrade_closes_the_port)
    assert [name for name, host in site.world.hosts.items() if host["version"] == before] == ["w2"]
    assert "published_port_closed" in run.failures["m1"]


def test_maintain_ends_with_a_check_on_all_hosts(site):
    run_web(site.world, port=8080)

    def the_last_node_breaks_another(host, module):
        if host == "w2":
            site.world.hosts["w1"]["closed_ports"] = [8080]

    options = {"maintain_engine_version": "newest", "maintain_allow_outage": True, "maintain_confirmed": True}
    run = Run(site.world, "maintain", options, on_step=the_last_node_breaks_another)
    assert "published_port_closed" in run.failures["m1"]


def test_a_remedy_of_health_fails_if_it_breaks_a_service(tmp_path):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.stop("m3")
    options = {"health_remedy": "restart", "health_confirmed": True, "health_fail_on": "never"}
    run = operate(site, "health", options, lambda: run_web(site.world, state="failing"))
    assert verdict(run) == {(BELOW, "web"): True}
    assert run.failures
    assert "quorate_health" in run.answers
