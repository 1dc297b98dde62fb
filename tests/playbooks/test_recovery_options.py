# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery that leaves hosts out on request, and recovery from plays that reach other hosts by delegation."""

from __future__ import annotations

import json

import pytest
from cases import CASES, KEY, RED, all_up, members, renumber_managers


def own_playbook(site, role, **play):
    path = site.controller / "own.yml"
    path.write_text(json.dumps([{"gather_facts": False, "roles": [f"quorate.swarm.{role}"], **play}]))
    return path


@pytest.mark.thorough
def test_restore_without_joining_names_the_missing_hosts(site):
    case = CASES["restore"](site)
    run = site.play("restore", "restore_join=false", **case.options)
    assert run.status == 0, run.output
    assert members(site) == {"m2": True}
    assert "Left out as requested: m1, m3, w1." in run.output


@pytest.mark.thorough
def test_a_recovery_that_leaves_a_host_stopped_names_what_stays_parked(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.swarms[RED]["databases"] = {"db": site.world.hosts["m3"]["node"]}
    site.world.stop("m2")
    site.world.hosts["m3"].update(unreachable="No route to host", engine=False)
    typed = ("recover_quorum_bring_back=false", "recover_quorum_join=no", "recover_quorum_lost_managers='M3, m3'")
    run = site.play("recover_quorum", *typed, recover_quorum_confirmed=True)
    assert run.status == 0, run.output
    assert not site.world.hosts["m2"]["engine"]
    assert "Still parked: db." in run.output


@pytest.mark.slow
def test_restore_in_a_play_of_one_host(site):
    site.world.add_swarm(RED, ["m1", "m2"], ["w1"], key=KEY)
    archive = site.add_archive("m2")
    site.world.lose("m1")
    site.world.lose("m2")
    options = {"swarm_archive": str(archive), "swarm_unlock_keys": KEY, "restore_confirmed": True}
    escrow = str(site.controller / "escrow.yml")
    run = site.play(own_playbook(site, "restore", hosts="m2"), swarm_escrow_file=escrow, **options)
    assert run.status == 0 and all_up(site, 2, 3), run.output
    assert site.world.swarms[RED]["key"] != KEY


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("role", "play"),
    [
        ("bring_nodes_back", {"hosts": "m2"}),
        ("recover_quorum", {"hosts": "swarm_managers"}),
        ("move_manager", {"hosts": "swarm_managers", "serial": 1}),
    ],
)
def test_hosts_outside_the_play_take_part(site, role, play):
    case = CASES[role](site)
    if role == "recover_quorum":
        site.world.hosts["w1"]["strayed"] = True
    confirmed = {name: True for name in case.options if name.endswith("_confirmed")}
    run = site.play(own_playbook(site, role, **play), **confirmed)
    assert run.status == 0 and case.done(), run.output


@pytest.mark.thorough
@pytest.mark.parametrize("play_host", ["m2", "w1"])
def test_tasks_are_held_when_a_play_of_one_host_brings_the_quorum_back(site, play_host):
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    renumber_managers(site)
    playbook = own_playbook(site, "move_manager", hosts=play_host)
    run = site.play(playbook, move_manager_hosts=["m1"], move_manager_confirmed=True)
    assert run.status == 0, run.output
    holds = [options for options in site.calls_of("swarm_hold") if options["after_outage"]]
    assert [options["state"] for options in holds] == ["present", "absent"]


@pytest.mark.thorough
def test_two_managers_named_on_the_command_line_move(site):
    case = CASES["move_manager"](site)
    run = site.play("move_manager", "move_manager_hosts='m1, M3'", move_manager_confirmed=True)
    assert run.status == 0 and case.done(), run.output
    assert "m3 is a manager at" in run.output
