# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of health about engines that do not answer, and about addresses that others cannot use."""

from __future__ import annotations

from cases import RED

from remedies.findings import CHECKS, change_facts, cured_in, cures, paste, paste_module, record_calls, swarm

SILENCE = CHECKS + "silence.py"
TROUBLE = "plugin_utils/operations/health/engine_trouble.py"
_SCENARIOS = "test_health_silence.py::"


@cures("engine_unresponsive", SILENCE, "Start its engine")
def an_engine_that_has_just_stopped_is_started(user):
    swarm(user)
    user.world.stop("w1")

    def still_ready(call, facts):
        for node in facts["nodes"] or ():
            node["state"] = "ready"

    change_facts(still_ready)
    paste_module(user, (yield))


@cures("engine_unresponsive", TROUBLE, "Restart the engine, which")
def a_hung_dockerd_is_restarted(user):
    swarm(user)
    restarts = record_calls("swarm_engine")

    def hang(call, facts):
        if call.name == "w1" and not restarts:
            facts.update(state="unsettled", node={}, engine={"hung_process": "dockerd"})

    change_facts(hang)
    paste_module(user, (yield))
    assert [(host, options["state"]) for dummy, host, options in restarts] == [("w1", "restarted")]


@cures("address_unusable", CHECKS + "advertised.py", "ansible-playbook quorate.swarm.move_manager")
def the_only_manager_moves_off_loopback(user):
    user.world.add_swarm(RED, ["m1"], ["w1"])
    user.world.entry("m1")["address"] = "127.0.0.1"
    user.world.hosts["m1"]["lent"] = "127.0.0.1"
    paste(user, (yield))
    assert user.world.entry("m1")["address"] == user.world.hosts["m1"]["address"]


@cures("address_unusable", CHECKS + "advertised.py", "ansible-playbook quorate.swarm.rejoin_manager")
def one_of_three_managers_joins_again_at_a_usable_address(user):
    swarm(user)
    user.world.entry("m3")["address"] = user.world.hosts["m3"]["lent"] = "172.17.0.1"

    def on_bridge(call, facts):
        for own in facts["addresses"] or ():
            if own["address"] == "172.17.0.1":
                own.update(interface="docker0", kind="permanent")

    change_facts(on_bridge)
    paste(user, (yield))
    assert user.world.entry("m3")["address"] == user.world.hosts["m3"]["address"]


cured_in(_SCENARIOS + "test_a_task_that_has_died_unnoticed", "task_process_gone", SILENCE, "End the task")
cured_in(
    _SCENARIOS + "test_a_frozen_process_is_named_and_restarted", "engine_unresponsive", TROUBLE, "systemctl restart"
)
cured_in(
    _SCENARIOS + "test_the_dead_task_of_a_global_service_on_a_paused_node",
    "service_below_replicas",
    CHECKS + "nodes.py",
    "docker node update --availability active",
)
