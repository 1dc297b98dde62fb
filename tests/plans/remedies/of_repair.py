# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of repair, and those that health takes from it."""

from __future__ import annotations

from cases import KEY, RED, all_up
from simulated_site import Site

from remedies.listing import remedy, tested_by
from remedies.user import User

ADVICE = "plugin_utils/swarm/repair/advice.py"
PLAN = "plugin_utils/operations/repair/planner.py"
CHOICE = "plugin_utils/swarm/repair/choice.py"
DESCRIPTION = "plugin_utils/operations/repair/description.py"
MANAGERS = ["m1", "m2", "m3"]


def damage(user: User, host: str, *kinds: str, **facts: object) -> None:
    user.world.hosts[host].update({"damage": list(kinds), "engine": False, **facts})


def damaged_hosts(user: User) -> list[str]:
    return [name for name, host in user.world.hosts.items() if host.get("damage")]


def switch_off(user: User, *hosts: str) -> None:
    for host in hosts:
        user.world.hosts[host].update(engine=False, unreachable="it is off")


@remedy(ADVICE, "To see the plan of a repair")
@remedy(ADVICE, "ansible-playbook quorate.swarm.repair")
def damaged_certificate(user, words):
    user.world.add_swarm(RED, MANAGERS)
    damage(user, "m3", "certificate")
    repaired = user.paste(user.run("health").after(words))
    assert all_up(user, 3, 3) and not damaged_hosts(user)
    assert "The swarm was repaired. The damage on m3 is gone." in repaired.output
    assert "delete the damaged state, which has keys: /var/lib/docker/swarm.before on m3" in repaired.output
    assert "nothing to repair" in user.run("repair").output


@remedy(ADVICE, "A repair may lose changes")
def lost_entries(user, words):
    user.world.add_swarm(RED, ["m1"])
    damage(user, "m1", "raft_log", lost=2)
    repaired = user.paste(user.run("health").after(words))
    assert all_up(user, 1, 1) and "has lost its last 2 entries" in repaired.output


def damaged_majority(user: User) -> None:
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    damage(user, "m1", "raft_log", lost=2)
    damage(user, "m2", "raft_log", lost=1)
    switch_off(user, "m3", "w1")


@remedy(ADVICE, "back, and run: ")
def manager_that_comes_back(user, words):
    damaged_majority(user)
    advice = user.run("health").after(f"Bring m3 {words}")
    user.world.hosts["m3"]["unreachable"] = ""
    user.paste(advice)
    assert user.world.swarms[RED]["continued_from"] == "m3" and not damaged_hosts(user)


@remedy(ADVICE, "For managers that are gone for good, add")
def manager_that_stays_away(user, words):
    damaged_majority(user)
    health = user.run("health")
    refused = user.paste(health.after("Bring m3 back"))
    user.add_options(refused, health.after(words))
    assert user.world.swarms[RED]["continued_from"] == "m2" and not damaged_hosts(user)


@remedy(ADVICE, "ansible-playbook quorate.swarm.recover_quorum")
@remedy(PLAN, "A recovery first starts stopped engines")
def stopped_engines(user, words):
    user.world.add_swarm(RED, MANAGERS)
    for host in MANAGERS:
        user.world.stop(host)
    assert not user.paste(user.run("repair").after(words)).failed
    assert all_up(user, 3, 3)


@remedy(PLAN, "Unlock the managers")
def locked_managers(user, words):
    user.world.add_swarm(RED, ["m1"], key=KEY)
    user.world.hosts["m1"]["locked"] = True
    user.inventory["swarm_unlock_keys"] = [KEY]
    user.paste(user.run("repair").after(words))
    assert all_up(user, 1, 1)


@remedy(PLAN, " -e recover_quorum_lost_managers=")
def repaired_minority(user, words):
    user.world.add_swarm(RED, MANAGERS)
    damage(user, "m1", "certificate")
    switch_off(user, "m2", "m3")
    partial = user.run("repair", repair_confirmed=True)
    assert "Only the files of m1 were repaired." in partial.output and words in partial.output
    user.paste(partial.after("print the plan of a recovery"))
    assert user.world.state("m1") == "manager"


@remedy(PLAN, "To accept that, add -e repair_allow_dropping_committed=true")
def damage_in_the_middle(user, words):
    user.world.add_swarm(RED, ["m1"])
    damage(user, "m1", "raft_log", lost=2, readable=["settings"])
    refused = user.run("repair")
    assert "repair_confirmed" not in refused.output
    user.add_options(refused, refused.after(words))
    assert all_up(user, 1, 1) and not damaged_hosts(user)


@remedy(PLAN, "To join them again")
def blank_worker(user, words):
    user.world.add_swarm(RED, ["m1"], ["w1"])
    user.world.leave("w1")
    user.paste(user.run("repair").after(words))
    assert all_up(user, 1, 2)


@remedy(PLAN, "If they are gone for good, add -e repair_lost_managers=")
def unheard_manager(user, words):
    user.world.add_swarm(RED, MANAGERS)
    damage(user, "m1", "key", obstacle="state")
    switch_off(user, "m2", "m3")
    refused = user.run("repair", repair_lost_managers="m2")
    assert "the managers have no archive" in user.add_options(refused, refused.after(words)).output


@remedy(CHOICE, "Give its unlock key in swarm_unlock_keys")
def missing_key(user, words):
    user.world.add_swarm(RED, ["m1"], key=KEY)
    damage(user, "m1", "certificate")
    assert words in user.run("repair").output
    advice = user.run("health").after(words)
    user.inventory["swarm_unlock_keys"] = [KEY]
    user.paste(advice)
    assert all_up(user, 1, 1)


@remedy(ADVICE, "ansible-playbook quorate.swarm.restore -e restore_host=")
@remedy(ADVICE, " -e swarm_archive_on=")
def state_beyond_repair(user, words):
    user.world.add_swarm(RED, ["m1"])
    Site.add_archive(user, "m1")
    damage(user, "m1", "key", obstacle="state")
    command = user.run("health").after("Restore the backup of").splitlines()[0]
    assert words in command and command.rstrip(".") in user.run("repair").output
    user.paste(command)
    assert all_up(user, 1, 1)


@remedy(DESCRIPTION, "If you have a copy elsewhere")
def archive_elsewhere(user, words):
    user.world.add_swarm(RED, ["m1"])
    archive = Site.add_archive(user, "m1")
    archive = archive.rename(user.controller / archive.name)
    damage(user, "m1", "key", obstacle="state")
    user.paste(user.run("repair").after(words), FILE=str(archive))
    assert all_up(user, 1, 1)


@remedy(ADVICE, "ansible-playbook quorate.swarm.move_manager")
def renumbered_host(user, words):
    user.world.add_swarm(RED, ["m1"])
    damage(user, "m1", "certificate", address="10.0.1.11")
    plan = user.run("repair")
    assert words in plan.after("Give the host that address back") and "move_manager_confirmed" not in plan.output
    user.run("repair", repair_confirmed=True)
    user.paste(plan.after(words))
    assert all_up(user, 1, 1) and user.world.entry("m1")["address"] == "10.0.1.11"


tested_by(
    "tests/scenarios/test_repair.py::test_a_running_manager_without_a_second_host_follows_the_runbook",
    "plugin_utils/swarm/repair/rescue.py",
    "When its containers may stop",
)
tested_by(
    "tests/scenarios/test_repair_root_ca.py::test_the_printed_remedy_keeps_secrets_and_data",
    ADVICE,
    "A repair extends the root CA, and restarts all engines and containers",
)
tested_by(
    "tests/scenarios/test_repair.py::test_a_worker_that_cannot_be_repaired_joins_again_as_advised",
    CHOICE,
    "Keep its tasks with their data",
)
tested_by(
    "tests/scenarios/test_repair.py::test_without_an_archive_a_new_swarm_is_created_as_advised",
    DESCRIPTION,
    "create a new swarm",
)
