# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of health about managers, nodes, keys and certificates."""

from __future__ import annotations

import time
from unittest import mock

from cases import KEY, RED
from simulated_site import Site
from simulated_swarm import FIRST_ROOT_CA, NEW

from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import startable
from remedies.findings import (
    CHECKS,
    change_facts,
    cured_in,
    cures,
    keep_option,
    paste,
    paste_module,
    printed,
    record_calls,
    swarm,
)
from remedies.listing import remedy, tested_by

COMMANDS = "plugin_utils/operations/health/commands.py"
MANAGERS = CHECKS + "managers.py"
NODES = CHECKS + "nodes.py"
CONSENSUS = CHECKS + "consensus.py"
KEYS = CHECKS + "unlock_keys.py"
TROUBLE = "plugin_utils/operations/health/engine_trouble.py"
REPAIR = "plugin_utils/operations/health/repair.py"
STARTABLE = "module_utils/operations/hosts/startable.py"
QUORUM = "module_utils/engine/quorum.py"


def managers(user):
    """Return the hosts that are working members of the quorum."""
    return sorted(user.world.host_of(node) for node, is_up in user.world.members(RED).items() if is_up)


def is_listed(user, host):
    return any(entry["host"] == host for entry in user.world.swarms[RED]["nodes"].values())


# The quorum


@cures("quorum_lost", CONSENSUS, "tart the engines")
def stopped_managers_are_started(user):
    swarm(user)
    user.world.stop("m2")
    user.world.stop("m3")
    paste_module(user, (yield))


@cures("quorum_lost", CONSENSUS, "nlock the locked managers")
@cures("manager_locked", MANAGERS, "With the key in swarm_unlock_keys")
@cures("manager_locked", COMMANDS, "ansible-playbook quorate.swarm.unlock")
def locked_managers_are_unlocked(user):
    swarm(user, key=KEY)
    for host in ("m2", "m3"):
        user.world.hosts[host]["locked"] = True
    text = yield
    user.inventory["swarm_unlock_keys"] = [KEY]
    paste(user, text)
    assert managers(user) == ["m1", "m2", "m3"]


@cures("quorum_lost", CONSENSUS, "If too few are left")
def the_survivor_recovers(user):
    swarm(user)
    user.world.lose("m2")
    user.world.lose("m3")
    paste(user, (yield))


@cures("fault_tolerance_too_low", CONSENSUS, "To accept the risk")
def two_managers_are_accepted(user):
    user.world.add_swarm(RED, ["m1", "m2"])
    keep_option(user, (yield))


@cures("single_manager", CONSENSUS, "add managers with quorate.swarm.bootstrap")
def managers_are_added(user):
    user.world.add_swarm(RED, ["m1"])
    yield
    user.world.add_host("m2")
    user.world.add_host("m3")
    user.confirm(user.run("bootstrap"))
    assert managers(user) == ["m1", "m2", "m3"]


# Managers


@cures("manager_unreachable", MANAGERS, "ansible-playbook quorate.swarm.health -e health_remedy=restart")
@cures("manager_unreachable", COMMANDS, "ansible-playbook quorate.swarm.rejoin_manager")
def a_stopped_manager_comes_back(user):
    swarm(user)
    user.world.stop("m3")
    paste(user, (yield))
    assert managers(user) == ["m1", "m2", "m3"]


@cures("manager_unreachable", MANAGERS, "Replace the entry")
def a_reinstalled_manager_joins(user):
    swarm(user)
    user.world.lose("m3")
    paste(user, (yield))
    assert managers(user) == ["m1", "m2", "m3"]


@cures("manager_unreachable", COMMANDS, ": ansible-playbook quorate.swarm.remove_node")
def a_lost_manager_is_removed(user):
    swarm(user)
    del user.world.hosts["m3"]
    paste(user, (yield))
    assert not is_listed(user, "m3")


@cures("stale_manager", QUORUM, "Run quorate.swarm.health, which prints", is_in_remedy=False)
@cures("stale_manager", MANAGERS, "Remove it, and pass its labels")
def the_entry_from_before_a_rejoin_is_removed(user):
    swarm(user)
    user.world.leave("m3")
    user.world.enter("m3", RED, "manager")
    paste(user, (yield))
    assert list(user.world.members(RED).values()) == [True] * 3


@cures("manager_stays_down", MANAGERS, "Restart its engine")
def a_manager_that_stays_down_gets_ready(user):
    """The real swarm_engine restarts such an engine with the state ready, as test_node_stays_down.py shows."""
    swarm(user)
    calls = record_calls("swarm_engine")

    def stay_down(call, facts):
        for node in facts.get("nodes") or ():
            if node["hostname"] == "m3" and not any(host == "m3" for dummy, host, options in calls):
                node["state"] = "down"

    change_facts(stay_down)
    paste(user, (yield))


@cures("manager_runs_tasks", NODES, "Drain the managers")
def the_managers_are_drained(user):
    swarm(user)
    user.inventory["health_managers_drained"] = True
    paste(user, (yield))


@remedy("plugin_utils/operations/health/planner.py", "To see the plan that joins it")
def a_blank_host_of_the_managers_joins(user, words):
    user.world.add_swarm(RED, ["m1", "m2"])
    user.world.add_host("m3")
    paste(user, user.run("health").after(words))
    assert managers(user) == ["m1", "m2", "m3"]


@remedy("plugin_utils/operations/health/planner.py", "quorate.swarm.bootstrap for a new one")
def blank_hosts_become_a_swarm(user, words):
    for host in ("m1", "m2", "m3"):
        user.world.add_host(host)
    assert user.run("health").after(words)
    user.confirm(user.run("bootstrap"))
    assert not user.run("health").failed


@remedy(REPAIR, "To promote a worker in its place")
def a_silent_manager_is_replaced(user, words):
    swarm(user)
    user.world.stop("m3")
    user.world.hosts["m3"]["unreachable"] = "it is off"
    refused = user.run("health", health_remedy="restart", health_fail_on="never")
    assert "was replaced" in user.add_options(refused, refused.after(words)).output
    assert managers(user) == ["m1", "m2", "w1"]


@remedy(REPAIR, "To give the data up")
def a_manager_with_data_is_replaced(user, words):
    """The task has ended with its node, and waits for another."""
    own = swarm(user)
    ended = {"ID": "old", "ServiceID": "db", "Slot": 1, "DesiredState": "shutdown", "Status": {"State": "failed"}}
    own.update(services=["db"], databases={"db": ""}, ended_tasks=[{**ended, "NodeID": user.world.hosts["m3"]["node"]}])
    user.world.stop("m3")
    refused = user.run("health", health_remedy="replace", health_fail_on="never")
    assert is_listed(user, "m3")
    user.add_options(refused, refused.after(words))
    assert managers(user) == ["m1", "m2", "w1"]


@remedy(REPAIR, "Unlock it: ")
def a_locked_manager_is_not_restarted(user, words):
    swarm(user, key=KEY)
    user.world.hosts["m3"]["locked"] = True
    user.inventory["swarm_unlock_keys"] = [KEY]
    paste(user, user.run("health", health_remedy="restart").after(words))
    assert managers(user) == ["m1", "m2", "m3"]


@remedy(REPAIR, "Correct health_restart_hosts")
def a_misspelt_host_is_corrected(user, words):
    swarm(user)
    assert user.run("health", health_remedy="restart", health_restart_hosts="w9").after(words)
    corrected = user.run("health", health_remedy="restart", health_restart_hosts="w1")
    assert "w1 is running again" in user.confirm(corrected).output


# Addresses


def lose_address(user):
    """Give the only manager another address. Returns the former one."""
    user.world.add_swarm(RED, ["m1"])
    former = user.world.hosts["m1"]["address"]
    user.world.hosts["m1"]["address"] = "10.0.1.11"
    return former


def lose_listen_address(user):
    """The only manager listens on a tunnel that is down. The remedy is that of the real module."""
    former = lose_address(user)
    stored = mock.Mock(known_managers=["m1"], address=f"{former}:2377")
    problem = {"kind": "address", "message": "it is gone", "remedy": startable._address_remedy(stored, former)}

    def report(call, facts):
        if "start" in call.options["gather"] and call.world.entry("m1")["address"] != call.host["address"]:
            facts["start_problems"] = [problem]

    change_facts(report)


@cures("engine_cannot_start", STARTABLE, "Bring the address ")
def the_tunnel_is_started(user):
    lose_listen_address(user)
    text = yield
    user.world.hosts["m1"]["address"] = text.split()[3]
    assert managers(user) == ["m1"]


@cures("engine_cannot_start", STARTABLE, "ansible-playbook quorate.swarm.move_manager")
def the_manager_leaves_its_listen_address(user):
    lose_listen_address(user)
    paste(user, (yield))
    assert user.world.entry("m1")["address"] == "10.0.1.11"


def renumber(user):
    swarm(user)
    user.world.entry("m3")["address"] = "10.0.0.99"


@cures("address_not_on_host", QUORUM, "If it is gone for good, move the manager")
def a_renumbered_manager_is_moved(user):
    renumber(user)
    paste(user, (yield))
    assert managers(user) == ["m1", "m2", "m3"]


@cures("address_not_expected", QUORUM, "Correct the inventory")
def the_address_in_the_inventory_is_corrected(user):
    user.world.add_swarm(RED, ["m1"])
    user.inventory["swarm_advertise_address"] = "10.0.0.99"
    yield
    user.inventory["swarm_advertise_address"] = user.world.hosts["m1"]["address"]


# Workers


@cures("node_down", NODES, "Start its engine: ")
def a_stopped_worker_is_started(user):
    swarm(user)
    user.world.stop("w1")
    paste_module(user, (yield))


@cures("node_down", NODES, "To join it again")
def a_worker_that_has_left_joins(user):
    swarm(user)
    user.world.leave("w1")
    paste(user, (yield))
    assert user.world.is_up(user.world.hosts["w1"]["node"])


@cures("node_down", NODES, "Reconnect it")
def a_pending_worker_is_reconnected(user):
    swarm(user)
    user.world.hosts["w1"]["strayed"] = True
    change_facts(lambda call, facts: facts.update(state="pending") if call.host["strayed"] else None)
    paste(user, (yield))


@cures("node_unknown", COMMANDS, "If it is gone for good")
def a_worker_that_the_new_leader_misses_is_removed(user):
    swarm(user)["has_new_leader"] = True
    del user.world.hosts["w1"]
    paste(user, (yield))
    assert not is_listed(user, "w1")


@cures("dead_entry", NODES, "Remove it")
def the_former_entry_of_a_worker_is_removed(user):
    swarm(user)
    user.world.leave("w1")
    user.world.enter("w1", RED, "worker")
    paste(user, (yield))
    assert user.world.is_up(user.world.hosts["w1"]["node"])


@cures("node_removed", NODES, "Otherwise join it again")
def a_removed_worker_joins(user):
    del swarm(user)["nodes"][user.world.hosts["w1"]["node"]]
    paste(user, (yield))
    assert user.world.role("w1") == "worker"


# Engines


@cures("engine_cannot_start", STARTABLE, "ansible-playbook quorate.swarm.repair")
def a_damaged_manager_is_repaired(user):
    swarm(user)
    user.world.hosts["m3"].update(damage=["raft_log"], engine=False)
    paste(user, (yield))
    assert managers(user) == ["m1", "m2", "m3"]


@cures("engine_failed", TROUBLE, "Remove the cause, then run")
def a_failed_engine_is_started(user):
    swarm(user)
    user.world.stop("w1")
    change_facts(
        lambda call, facts: facts.update(engine_error=None if call.host["engine"] else "failed to start daemon")
    )
    paste_module(user, (yield))


@cures("engines_mixed", CHECKS + "engines.py", "Upgrade all nodes to one version")
def the_engines_are_upgraded(user):
    swarm(user)
    user.world.hosts["w1"].update(version=NEW, installed=NEW)
    paste(user, (yield))
    assert {host["version"] for host in user.world.hosts.values()} == {NEW}


@cures("containers_left_stopped", CHECKS + "engines.py", "Once the node is unlocked and active")
def recorded_containers_are_started(user):
    """The real swarm_engine starts the recorded containers with the state ready."""
    swarm(user)
    calls = record_calls("swarm_engine")
    user.world.hosts["w1"]["stopped_containers"] = ["console"]
    paste_module(user, (yield))
    if [(host, options["state"]) for dummy, host, options in calls] == [("w1", "ready")]:
        del user.world.hosts["w1"]["stopped_containers"]


# Keys and certificates


def with_escrow(user):
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")


@cures("escrow_not_configured", KEYS, "Set swarm_escrow_file")
def an_escrow_is_set_up(user):
    swarm(user, key=KEY)
    text = yield
    with_escrow(user)
    paste(user, text)
    assert user.world.key("m1") == KEY and not printed(user, "unlock_key_not_in_escrow")


@cures("unlock_key_not_in_escrow", KEYS, "Store it")
def the_key_is_stored(user):
    swarm(user, key=KEY)
    with_escrow(user)
    paste(user, (yield))
    assert KEY in (user.controller / "escrow.yml").read_text()


@cures("unlock_key_old", KEYS, "Rotate it")
def an_old_key_is_rotated(user):
    swarm(user, key=KEY)
    with_escrow(user)
    user.run("rotate_unlock_key", rotate_unlock_key_policy="never")
    escrow = user.controller / "escrow.yml"
    escrow.write_text(escrow.read_text().replace(time.strftime("%Y-%m-%dT", time.gmtime()), "2020-01-01T"))
    user.inventory["health_trust_days"] = 90
    paste(user, (yield))
    assert user.world.key("m1") != KEY


@cures("root_ca_old", CHECKS + "certificates.py", "ansible-playbook quorate.swarm.renew_trust")
def an_old_root_ca_is_renewed(user):
    swarm(user)
    user.inventory["health_trust_days"] = 90
    paste(user, (yield))


@cures("root_ca_expires", CHECKS + "certificates.py", "Renew it while all nodes are up")
def an_expiring_root_ca_is_renewed(user):
    swarm(user)
    tomorrow = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 86400))

    def expire(call, facts):
        if facts.get("cluster") and facts["cluster"]["root_ca_issued"] == FIRST_ROOT_CA:
            facts["cluster"]["root_ca_expires"] = tomorrow

    change_facts(expire)
    paste(user, (yield))


@cures("not_as_expected", CHECKS + "expectations.py", "correct swarm_expect")
def an_expectation_is_corrected(user):
    swarm(user)
    user.inventory["swarm_expect"] = [{"query": "length(nodes)", "at_least": 5}]
    yield
    user.inventory["swarm_expect"] = [{"query": "length(nodes)", "at_least": 4}]


# On real hosts

_PASTED = "test_pasted_remedies.py::"
_CAUSES = "test_health_causes.py::"
_SYMPTOMS = "test_health_symptoms.py::"
_COMMANDS = "test_health_commands.py::"
cured_in(
    _PASTED + "test_a_lost_key_comes_from_a_running_manager", "manager_locked", MANAGERS, "If you do not have the key"
)
cured_in(
    _PASTED + "test_a_container_whose_node_was_up_before_the_manager",
    "container_not_attached",
    CHECKS + "engines.py",
    "Once the node is ready and active",
)
cured_in(
    _PASTED + "test_a_rotation_that_a_dead_worker_blocks",
    "root_rotation_blocked",
    CHECKS + "certificates.py",
    "Bring the node back",
)
cured_in(_PASTED + "test_another_data_root", "other_data_root", TROUBLE, "If that state is obsolete")
cured_in(
    _PASTED + "test_a_swarm_that_an_installer_has_replaced",
    "swarm_replaced",
    CHECKS + "backups.py",
    "If the new swarm is intended",
)
cured_in(
    _CAUSES + "test_a_worker_whose_certificate_has_expired",
    "certificate_expired",
    CHECKS + "certificates.py",
    "Issue a new one",
)
cured_in(
    _CAUSES + "test_the_socket_does_not_start_an_engine_that_would_lose_data",
    "start_would_lose_data",
    TROUBLE,
    "Any docker command starts",
    "systemctl stop",
)
cured_in(_CAUSES + "test_a_listen_address_that_is_gone", "engine_cannot_start", STARTABLE, "-e swarm_listen_address")
cured_in(
    "test_repair_root_ca.py::test_the_printed_remedy_keeps_secrets_and_data",
    "root_ca_expired",
    CHECKS + "certificates.py",
    "root_ca_expired",
)
cured_in(
    _SYMPTOMS + "test_an_outdated_volume_a_disabled_engine_and_a_clone",
    "node_id_twice",
    CHECKS + "clones.py",
    "Stop the copy's",
)
cured_in(
    _SYMPTOMS + "test_an_outdated_volume_a_disabled_engine_and_a_clone",
    "engine_disabled",
    CHECKS + "engines.py",
    "systemctl enable",
)
cured_in(
    _COMMANDS + "test_a_long_task_history_is_shortened",
    "snapshot_large",
    CHECKS + "disks.py",
    "Also shorten the task history",
)
cured_in(_COMMANDS + "test_a_manager_gets_its_zone", "zone_unknown", QUORUM, "docker node update --label-add")
tested_by("tests/scenarios/test_health.py::test_a_frozen_host_is_rebooted", REPAIR, "To reboot the host with")


@cures("archives_on_worker", f"{CHECKS}backups.py", "If it was a manager")
def the_archives_of_a_demoted_manager_move(user):
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    archive = Site.add_archive(user, "m1")
    content = archive.read_bytes()
    stray = user.world.root("w1") / "var/backups/quorate-swarm"
    stray.parent.mkdir(parents=True, exist_ok=True)
    archive.parent.rename(stray)
    assert not user.paste((yield)).failed
    assert archive.read_bytes() == content
    assert user.world.state("w1") == "worker"
