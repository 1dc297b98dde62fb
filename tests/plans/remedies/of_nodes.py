# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of bootstrap, remove_node, drain_managers, rebalance and history."""

from __future__ import annotations

import re
from unittest import mock

from cases import BLUE, RED
from interpreter import Run
from simulated.call import Call
from simulated_modules import MODULES

from remedies.changed_answers import changed_answers
from remedies.listing import no_remedy, remedy, tested_by
from remedies.node_states import add_database, refusal, succeeds, usual_swarm
from remedies.user import User

BOOTSTRAP = "plugin_utils/operations/bootstrap/planner.py"
REMOVE = "plugin_utils/operations/remove_node/planner.py"
DRAIN = "plugin_utils/operations/drain_managers/planner.py"
REBALANCE = "plugin_utils/operations/rebalance/planner.py"
HISTORY = "plugin_utils/operations/history/planner.py"
STOPPED_DATA = "plugin_utils/swarm/applications/stopped_data.py"
IMPACT = "module_utils/workloads/impact.py"


def listed(user: User) -> list[str]:
    return [entry["host"] for entry in user.world.swarms[RED]["nodes"].values()]


def without_host(excluded: str):
    """Leave a host of the inventory out of the runs, as --limit does."""
    original = Run.variables

    def variables(run, host, more):
        found = original(run, host, more)
        return found | {"ansible_play_hosts_all": [name for name in run.hosts if name != excluded]}

    return mock.patch.object(Run, "variables", variables)


@remedy(BOOTSTRAP, "Run without --limit")
def manager_outside_the_limit(user: User, words: str) -> None:
    user.world.add_host("m1")
    user.world.add_host("m2")
    with without_host("m2"):
        refusal(user, "bootstrap", words)
    done = succeeds(user.run("bootstrap"))
    assert "A new swarm was created on m1. m2 joined as a manager." in done.output
    assert user.world.state("m2") == "manager"


@remedy(BOOTSTRAP, "set swarm_escrow_file or")
def autolock_without_escrow(user: User, words: str) -> None:
    user.world.add_host("m1")
    refusal(user, "bootstrap", words, bootstrap_autolock=True)
    escrow = user.controller / "escrow.yml"
    user.inventory["swarm_escrow_file"] = str(escrow)
    done = succeeds(user.run("bootstrap", bootstrap_autolock=True))
    assert user.world.key("m1") in escrow.read_text()
    assert f"To do: save {escrow}" in done.output


tested_by(
    "tests/playbooks/test_bootstrap_runs.py::test_no_worker_replaces_a_manager_that_the_run_leaves_out",
    BOOTSTRAP,
    "include all managers",
)


@remedy("plugin_utils/operations/bootstrap/manager_selection.py", "add address_dynamic to")
def leased_address(user: User, words: str) -> None:
    user.world.add_host("m1")

    def lease(call, answer):
        for address in answer.get("addresses") or ():
            address["kind"] = "leased"

    with changed_answers("swarm_info", lease):
        refusal(user, "bootstrap", words)
        succeeds(user.run("bootstrap", swarm_accepted_findings=["address_dynamic"]))
    assert user.world.state("m1") == "manager"


@remedy("plugin_utils/swarm/nodes/successor_data.py", "or add -e swarm_allow_empty_volumes")
def successor_without_data(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "w1", constraints=["node.hostname==w1"])
    user.world.lose("w1")
    attempt = refusal(user, "bootstrap", words)
    succeeds(user.add_options(attempt, attempt.after(words)))
    assert user.world.state("w1") == "worker"


@remedy(REMOVE, "To remove it anyway")
def running_node_without_host(user: User, words: str) -> None:
    usual_swarm(user)
    user.world.hosts["w2"]["unreachable"] = True
    attempt = refusal(user, "remove_node", words, remove_node_node="w2")
    done = succeeds(user.add_options(attempt, attempt.after(words)))
    assert "w2" not in listed(user) and "w2 was removed from the swarm." in done.output


@remedy(REMOVE, "name the node by its ID")
def lost_manager_with_another_name(user: User, words: str) -> None:
    usual_swarm(user)
    user.world.entry("m3").update(hostname="former", address="10.0.9.9")
    user.world.hosts["m3"].update(unreachable=True, engine=False)
    attempt = refusal(user, "remove_node", words, remove_node_node="m3")
    succeeds(user.add_options(attempt, attempt.after(words)))
    assert "m3" not in listed(user)


@remedy(REMOVE, "Add another manager to the inventory")
def last_manager(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1"])
    attempt = refusal(user, "remove_node", words, remove_node_node="m1")
    user.world.add_host("m2")
    succeeds(user.paste(attempt.after(words)))
    succeeds(user.confirm(user.run("remove_node", **attempt.options)))
    assert listed(user) == ["m2"]


def _lose_quorum_beside_a_healthy_swarm(user: User) -> None:
    usual_swarm(user)
    user.world.add_swarm(BLUE, ["b1"])
    user.world.stop("m2")
    user.world.stop("m3")


@remedy(REMOVE, "Restore the quorum first")
def removal_without_quorum(user: User, words: str) -> None:
    _lose_quorum_beside_a_healthy_swarm(user)
    attempt = refusal(user, "remove_node", words, remove_node_node="w2")
    assert "quorum_lost" in user.paste(attempt.after(words)).output
    user.world.start("m2")
    succeeds(user.confirm(user.run("remove_node", **attempt.options)))
    assert "w2" not in listed(user)


@remedy(DRAIN, "To see what it needs")
def drain_without_quorum(user: User, words: str) -> None:
    _lose_quorum_beside_a_healthy_swarm(user)
    attempt = refusal(user, "drain_managers", words)
    assert "b1 was drained." in attempt.output
    assert "quorum_lost" in user.paste(attempt.after(words)).output


@remedy(IMPACT, " to move the data first")
def data_on_the_removed_node(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "w1")
    attempt = refusal(user, "remove_node", words, remove_node_node="w1")
    succeeds(user.add_options(attempt, attempt.after("without their data")))
    assert "w1" not in listed(user)
    assert any(user.world.hosts[host].get("data", {}).get("db", "").startswith("orders") for host in listed(user))


@remedy(IMPACT, "Run quorate.swarm.move_data")
def data_on_a_node_that_the_inventory_drains(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "w1")
    original = Run.variables

    def variables(run, host, more):
        found = original(run, host, more)
        found["hostvars"]["w1"]["swarm_availability"] = "drain"
        return found

    with mock.patch.object(Run, "variables", variables):
        refusal(user, "bootstrap", words)
        succeeds(user.confirm(user.run("move_data", move_data="service/db", move_data_target="w2")))
        assert "labels of w1 were set" in succeeds(user.run("bootstrap")).output
    assert user.world.entry("w1")["availability"] == "drain"


@remedy(IMPACT, "To move services with their data")
def pinned_data_on_a_manager(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "m1", constraints=["node.hostname==m1"])
    attempt = refusal(user, "drain_managers", words)
    succeeds(user.add_options(attempt, attempt.after(words)))
    assert user.world.entry("m1")["availability"] == "drain"
    assert any(user.world.hosts[host].get("data", {}).get("db", "").startswith("orders") for host in ("w1", "w2"))


@remedy(IMPACT, "change the constraints, or")
def stranded_service(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "m1", constraints=["node.hostname==m1"])
    attempt = refusal(user, "drain_managers", "to stop these tasks anyway")
    succeeds(user.add_options(attempt, attempt.after(words)))
    assert user.world.entry("m1")["availability"] == "drain"


@remedy(DRAIN, "Correct drain_managers_nodes")
def worker_among_the_managers(user: User, words: str) -> None:
    usual_swarm(user)
    refusal(user, "drain_managers", words, drain_managers_nodes=["m1", "w1"])
    succeeds(user.run("drain_managers", drain_managers_nodes=["m1"]))
    assert user.world.entry("m1")["availability"] == "drain"


@remedy(DRAIN, "Before you start them")
def data_of_a_stopped_service(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "m1", slots=[], constraints=["node.hostname==m1"])
    attempt = succeeds(user.run("drain_managers"))
    succeeds(user.add_options(attempt, attempt.after(words)))
    assert any(user.world.hosts[host].get("data", {}).get("db", "").startswith("orders") for host in ("w1", "w2"))


def _move_stopped_data(user: User, playbook: str, **options: object) -> None:
    usual_swarm(user)
    add_database(user, "m1", slots=[])
    attempt = refusal(user, playbook, "stopped services would later start", **options)
    assert user.world.entry("m1")["availability"] == "active"
    succeeds(user.add_options(attempt, attempt.after("Add -e")))
    assert any(
        user.world.hosts[host].get("data", {}).get("db", "").startswith("orders") for host in ("m2", "m3", "w1", "w2")
    )


@remedy(STOPPED_DATA, "to move the data first")
def drain_under_a_stopped_service(user: User, words: str) -> None:
    _move_stopped_data(user, "drain_managers")


@remedy(STOPPED_DATA, "to move the data first")
def removal_under_a_stopped_service(user: User, words: str) -> None:
    _move_stopped_data(user, "remove_node", remove_node_node="m1")


@remedy(REBALANCE, "For all services")
def no_service_chosen(user: User, words: str) -> None:
    usual_swarm(user)
    attempt = refusal(user, "rebalance", words)
    succeeds(user.add_options(attempt, attempt.after(words)))
    assert user.world.swarms[RED]["even"] == ["web"]


def _add_archive(user: User) -> str:
    options = {"directory": str(user.controller), "method": "cold", "leader": "stop"}
    call = Call(user.world, "m2", {**options, "allow_control_plane_outage": True}, check=False)
    return MODULES["swarm_backup"](call)["archive"]


@remedy(HISTORY, "To read a backup instead")
def no_log(user: User, words: str) -> None:
    usual_swarm(user)
    archive = _add_archive(user)
    for host in user.world.hosts:
        user.world.lose(host)
    attempt = refusal(user, "history", words)
    done = succeeds(user.add_options(attempt, attempt.after(words), ARCHIVE=archive))
    assert f"1 change was listed for {archive}" in done.output


@remedy(HISTORY, "For earlier changes")
def earlier_changes(user: User, words: str) -> None:
    usual_swarm(user)
    archive = _add_archive(user)
    attempt = succeeds(user.run("history"))
    done = succeeds(user.add_options(attempt, attempt.after(words), ARCHIVE=archive))
    command = r"quorate\.swarm\.bring_back -e bring_back=secret/password -e bring_back_at=\S+ -e swarm_archive="
    assert re.search(command + re.escape(str(archive)), done.output), done.output
    succeeds(user.paste(done.after("To undo")))
    assert user.world.swarms[RED]["brought_back"] == ["secret/password"]


@remedy(HISTORY, "To undo that")
def removed_secret(user: User, words: str) -> None:
    usual_swarm(user)
    succeeds(user.paste(user.run("history").after(words)))
    assert user.world.swarms[RED]["brought_back"] == ["secret/password"]


@remedy(HISTORY, "To list all")
def long_history(user: User, words: str) -> None:
    usual_swarm(user)
    with changed_answers(
        "swarm_history", lambda call, answer: answer.update(older=7 if int(call.options["newest"]) else 0)
    ):
        attempt = succeeds(user.run("history"))
        assert "are not shown" not in succeeds(user.add_options(attempt, attempt.after(words))).output


CROWDED = "tests/scenarios/test_rebalance.py::test_services_with_one_task_move_only_by_the_printed_command"
tested_by(CROWDED, REBALANCE, "To accept that short outage", "quorate.swarm.rebalance {}")
tested_by("tests/plans/remedies/of_nodes.py::no_service_chosen", REBALANCE, "rebalance_services=*")
DOWNLOAD = (
    "tests/unit/plugins/plugin_utils/operations/prepare/test_restic_release.py::test_the_printed_option_gets_the_binary"
)
tested_by(DOWNLOAD, "plugin_utils/framework/calls/restic_release.py", "-e prepare_restic_sha256=", "-e prepare_restic=")
no_remedy("what was attempted", "plugin_utils/framework/calls/restic_release.py", "get the restic of")
no_remedy("a cause; the remedy is that of settings/persistence.py", BOOTSTRAP, "would not keep the key")
no_remedy("a line of the plan", REMOVE, "Will not drain")
no_remedy("a line of the plan", "plugin_utils/swarm/nodes/successor_data.py", "Allowed by")
no_remedy("a line of the report", HISTORY, "matches nothing in this log")
