# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of move_manager and rejoin_manager."""

from __future__ import annotations

from cases import BLUE, RED, all_up

from remedies.listing import no_remedy, remedy
from remedies.user import User

MOVE = "plugin_utils/operations/move_manager/planner.py"
REJOIN = "plugin_utils/operations/rejoin_manager/planner.py"
MANAGERS = ["m1", "m2", "m3"]


def switch_off(user: User, host: str) -> None:
    user.world.hosts[host].update(engine=False, unreachable="it is off")


no_remedy("a cause", MOVE, "move_manager_hosts matches no host")


@remedy(MOVE, "Set move_manager_hosts to managers in the inventory")
def misspelt_manager(user, words):
    user.world.add_swarm(RED, MANAGERS)
    user.world.entry("m3")["address"] = "10.0.0.99"
    assert words in user.run("move_manager", move_manager_hosts="n3").output
    plan = user.run("move_manager", move_manager_hosts="m3")
    assert "If the old address of m3 is only down" in plan.output
    assert "The move is complete: m3 is a manager at 10.0.0.13" in user.confirm(plan).output
    assert all_up(user, 3, 3)


@remedy(MOVE, "If it is gone for good, add")
def unchecked_manager(user, words):
    user.world.add_swarm(RED, MANAGERS)
    switch_off(user, "m3")
    failed = user.run("move_manager")
    repeated = user.add_options(failed, failed.after(words))
    assert failed.failed and not repeated.failed and "nothing to do" in repeated.output


@remedy("plugin_utils/operations/move_manager/single_manager_move.py", "once running and in the inventory")
def worker_that_missed_the_move(user, words):
    user.world.add_swarm(RED, ["m1"], ["w1"])
    user.world.hosts["m1"]["address"] = "10.0.1.11"
    switch_off(user, "w1")
    moved = user.confirm(user.run("move_manager"))
    assert "m1 is now the manager at 10.0.1.11" in moved.output
    user.world.hosts["w1"].update(engine=True, unreachable="")
    user.paste(moved.after(words))
    assert all_up(user, 1, 2)


@remedy(REJOIN, "Set rejoin_manager_host to a manager in the inventory")
def unknown_host(user, words):
    user.world.add_swarm(RED, MANAGERS)
    user.world.stop("m3")
    assert words in user.run("rejoin_manager", rejoin_manager_host="n3").output
    rejoined = user.confirm(user.run("rejoin_manager", rejoin_manager_host="m3"))
    assert all_up(user, 3, 3) and "m3 has rejoined the swarm as a manager." in rejoined.output


@remedy(REJOIN, "Check rejoin_manager_host")
def host_of_another_swarm(user, words):
    user.world.add_swarm(RED, MANAGERS)
    user.world.add_swarm(BLUE, ["b1"])
    user.world.stop("m3")
    assert words in user.run("rejoin_manager", rejoin_manager_host="b1").output
    user.confirm(user.run("rejoin_manager", rejoin_manager_host="m3"))
    assert all_up(user, 3, 3)


@remedy(REJOIN, "To rejoin it anyway")
def healthy_manager(user, words):
    user.world.add_swarm(RED, MANAGERS)
    node = user.world.hosts["m3"]["node"]
    unchanged = user.run("rejoin_manager", rejoin_manager_host="m3")
    user.add_options(unchanged, unchanged.after(words))
    assert all_up(user, 3, 3) and user.world.hosts["m3"]["node"] != node


@remedy(REJOIN, "If it is gone for good, remove its node")
def lost_host(user, words):
    user.world.add_swarm(RED, MANAGERS)
    switch_off(user, "m3")
    removed = user.paste(user.run("rejoin_manager", rejoin_manager_host="m3").after(words))
    assert all_up(user, 2, 2), removed.output
