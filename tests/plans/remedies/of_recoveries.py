# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of restore, recover_quorum and bring_nodes_back."""

from __future__ import annotations

from pathlib import Path
from unittest import mock

from cases import BLUE, KEY, RED, all_up
from simulated.call import Failed
from simulated_modules import MODULES
from simulated_site import Site
from simulated_swarm import FIRST_ROOT_CA

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore import comparison
from remedies.listing import no_remedy, remedy, tested_by

RESTORE = "plugin_utils/operations/restore/planner.py"
RECOVER = "plugin_utils/operations/recover_quorum/planner.py"
BRING_BACK = "plugin_utils/operations/bring_nodes_back/planner.py"
COMPARISON = "plugin_utils/operations/restore/comparison.py"
RESTORE_CHECKS = "plugin_utils/operations/restore/checks.py"
RESTORE_REPORT = "plugin_utils/operations/restore/report.py"
REPLACEMENTS = "plugin_utils/operations/restore/replacements.py"
REPORT = "plugin_utils/swarm/recovery/rejoin_report.py"
MANAGERS = ("m1", "m2", "m3")


def archived(user, *, key="", lost=MANAGERS):
    """Back up m2, replace some hosts by blank ones, and return the option that names the archive."""
    user.world.add_swarm(RED, MANAGERS, ["w1"], key=key)
    archive = Site.add_archive(user, "m2")
    for name in lost:
        user.world.lose(name)
    return {"swarm_archive": str(archive)}


def switch_off(user, *names):
    for name in names:
        user.world.stop(name)
        user.world.hosts[name]["unreachable"] = "it is off"


def replace(user, name):
    user.world.hosts[name]["unreachable"] = False
    user.world.lose(name)


@remedy("plugin_utils/swarm/recovery/fencing.py", "If they are gone for good")
def silent_managers_are_declared_lost_for_a_recovery(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    switch_off(user, "m2", "m3")
    refused = user.run("recover_quorum")
    assert not user.add_options(refused, refused.after(words)).failed
    assert user.world.has_quorum(RED)


@remedy("plugin_utils/swarm/recovery/fencing.py", "If they are gone for good")
def the_first_step_of_the_runbook_leads_to_the_plan_of_a_new_cluster(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    switch_off(user, "m2", "m3")
    refused = user.run("recover_quorum", recover_quorum_force=False)
    assert not user.add_options(refused, refused.after(words)).failed
    assert user.world.has_quorum(RED)


@remedy("plugin_utils/swarm/recovery/fencing.py", "If they are gone for good")
@remedy(REPORT, "ansible-playbook quorate.swarm.bring_nodes_back")
def a_silent_manager_is_declared_lost_for_a_restore_and_joins_later(user, words):
    source = archived(user)
    switch_off(user, "m3")
    refused = user.run("restore", **source)
    restored = user.add_options(refused, refused.after("If they are gone for good"))
    assert words in refused.output + restored.output
    assert user.world.has_quorum(RED)
    replace(user, "m3")
    assert not user.paste(restored.after("To do: keep m3 off")).failed
    assert all_up(user, 3, 4)


@remedy(RECOVER, "If no manager can be started again")
def a_swarm_without_a_survivor_is_restored(user, words):
    archived(user)
    assert not user.paste(user.run("recover_quorum").after(words)).failed
    assert all_up(user, 3, 4)


@remedy(RECOVER, "is damaged. Run")
def damaged_managers_are_repaired(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    for name in MANAGERS:
        user.world.hosts[name].update(damage=["raft_log"], engine=False)
    inspect = MODULES["swarm_info"]

    def with_damage(call):
        info = inspect(call)
        stored = info["state_directory"]
        stored["problems"] = [f"{stored['path']}/raft/wal-v3-encrypted/0.wal: wrong checksum"]
        return info

    with mock.patch.dict(MODULES, swarm_info=with_damage):
        refused = user.run("recover_quorum")
    assert not user.paste(refused.after(words)).failed
    assert all_up(user, 3, 4)


@remedy(RECOVER, "To do that, run again without recover_quorum_force")
def a_recovery_may_force(user, words):
    archived(user, lost=("m2", "m3"))
    assert user.run("recover_quorum", recover_quorum_force=False).after(words)
    assert not user.confirm(user.run("recover_quorum")).failed
    assert all_up(user, 3, 4)


@remedy(RECOVER, "To rule that out, and see its plan first")
def stopped_managers_only_start(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    nodes = set(user.world.swarms[RED]["nodes"])
    user.world.stop("m2")
    user.world.stop("m3")
    plan = user.run("recover_quorum")
    assert not user.add_options(plan, plan.after(words)).failed
    assert all_up(user, 3, 4) and set(user.world.swarms[RED]["nodes"]) == nodes


@remedy(BRING_BACK, "Recover the quorum first")
def the_quorum_comes_before_the_nodes(user, words):
    archived(user, lost=("m2", "m3"))
    assert not user.paste(user.run("bring_nodes_back").after(words)).failed
    assert all_up(user, 3, 4)


@remedy(BRING_BACK, "To name the swarm by one of its managers")
def one_of_two_swarms_is_named(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    user.world.add_swarm(BLUE, ["z1", "z2", "z3"])
    user.world.stop("w1")
    refused = user.run("bring_nodes_back")
    assert words in refused.output
    assert not user.add_options(refused, refused.after("-e bring_nodes_back_host=m")).failed
    assert all_up(user, 3, 4)


@remedy(BRING_BACK, "If no host will replace it, run")
def the_kept_entry_of_a_lost_manager_is_removed(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    user.world.entry("m3").update(labels={"zone": "c"}, member=False)
    switch_off(user, "m3")
    kept = user.run("bring_nodes_back", bring_nodes_back_lost_managers="m3")
    assert not user.paste(kept.after(words)).failed
    assert all_up(user, 2, 3)


@remedy("plugin_utils/swarm/recovery/parking.py", "bring back the nodes or the data")
def a_parked_service_starts_without_its_data(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    user.world.swarms[RED]["databases"] = {"db": user.world.hosts["m3"]["node"]}
    user.world.lose("m2")
    user.world.lose("m3")
    recovered = user.confirm(user.run("recover_quorum"))
    still_parked = user.paste(recovered.after(words))
    assert user.world.swarms[RED]["parked"] == ["db"]
    assert not user.add_options(still_parked, still_parked.after("To start them on empty volumes")).failed
    assert user.world.swarms[RED]["parked"] == []


@remedy(REPORT, "Repair or replace these hosts")
def a_manager_that_could_not_join_is_replaced(user, words):
    source = archived(user)
    join = MODULES["swarm_member"]

    def join_unless_m3(call):
        if call.name == "m3":
            raise Failed("Could not join: the disk is full.")
        return join(call)

    with mock.patch.dict(MODULES, swarm_member=join_unless_m3):
        assert user.run("restore", restore_confirmed=True, **source).after(words)
    assert not user.run("restore", restore_confirmed=True, **source).failed
    assert all_up(user, 3, 4)


@remedy(RESTORE, "Run again without restore_confirmed")
def a_confirmed_restore_gets_its_source(user, words):
    archived(user)
    assert user.run("restore", restore_confirmed=True).after(words)
    assert not user.confirm(user.run("restore")).failed
    assert all_up(user, 3, 4)


@remedy("plugin_utils/operations/restore/source.py", "If you have an archive on the controller")
def an_archive_outside_the_inventory_is_named(user, words):
    archive = Path(archived(user)["swarm_archive"])
    moved = archive.rename(user.controller / archive.name)
    refused = user.run("restore")
    assert not user.add_options(refused, refused.after(words), PATH=str(moved)).failed
    assert all_up(user, 3, 4)


@remedy(RESTORE, "To choose the first manager, add")
def a_mistyped_first_manager_is_corrected(user, words):
    refused = user.run("restore", restore_host="m22", **archived(user))
    assert not user.add_options(refused, refused.after(words), HOST="m2").failed
    assert all_up(user, 3, 4)


@remedy(REPLACEMENTS, "To choose the first manager, add")
def a_host_with_a_new_name_becomes_the_first_manager(user, words):
    source = archived(user)
    user.world.hosts["n2"] = {**user.world.hosts.pop("m2"), "hostname": "n2"}
    refused = user.run("restore", **source)
    assert not user.add_options(refused, refused.after(words), HOST="n2").failed
    assert user.world.state("n2") == "manager"


@remedy(REPLACEMENTS, "Add -e restore_host=")
def the_namesake_of_the_archived_manager_is_taken(user, words):
    user.world.add_swarm(RED, MANAGERS, ["w1"])
    user.world.entry("m2")["labels"] = {"zone": "b"}
    archive = str(Site.add_archive(user, "m2"))
    for name in MANAGERS:
        user.world.lose(name)
    refused = user.run("restore", swarm_archive=archive, restore_host="m1", restore_move_address=True)
    assert not user.add_options(refused, refused.after(words)).failed
    assert all_up(user, 3, 4) and user.world.entry("m2")["labels"] == {"zone": "b"}


@remedy(COMPARISON, "To set its state aside instead")
def a_swarm_of_its_own_is_set_aside(user, words):
    source = archived(user)
    user.world.add_swarm(BLUE, [])
    user.world.enter("m2", BLUE, "manager")
    refused = user.run("restore", restore_host="m2", **source)
    assert not user.add_options(refused, refused.after(words)).failed
    assert all_up(user, 3, 4)


@remedy(COMPARISON, "Check restore_host, and which backup you have named")
def a_host_of_another_swarm_is_not_restored(user, words):
    source = archived(user, lost=())
    user.world.add_swarm(BLUE, ["z1"])
    assert user.run("restore", restore_host="z1", **source).after(words)
    assert not user.confirm(user.run("restore", restore_host="m2", **source)).failed
    assert user.world.hosts["z1"]["cluster"] == BLUE


@remedy(COMPARISON, "To replace the current state with it")
def a_running_swarm_is_rolled_back(user, words):
    user.world.add_swarm(RED, ["m1"])
    archive = str(Site.add_archive(user, "m1"))
    user.world.swarms[RED]["services"] = []
    plan = user.run("restore", swarm_archive=archive)
    assert not user.add_options(plan, plan.after(words)).failed
    assert user.world.swarms[RED]["services"] == ["web"]


@remedy(RESTORE, "To replace its state, add")
def a_running_swarm_is_set_back_to_a_point_in_time(user, words):
    user.world.add_swarm(RED, ["m1"])
    archive = str(Site.add_archive(user, "m1"))
    user.world.swarms[RED]["services"] = []
    refused = user.run("restore", swarm_archive=archive, restore_at="5")
    assert not user.add_options(refused, refused.after(words)).failed
    assert user.world.swarms[RED]["services"] == ["web"]


@remedy(COMPARISON, "To keep its state, first run")
def a_manager_with_a_wrong_address_moves(user, words):
    user.world.add_swarm(RED, ["m1"])
    archive = str(Site.add_archive(user, "m1"))
    user.world.hosts["m1"].update(address="10.0.1.11", lent="10.0.0.11")
    with mock.patch.object(comparison, "kind_of", return_value="none"):  # the simulated manager would be down
        refused = user.run("restore", swarm_archive=archive)
    user.world.hosts["m1"]["lent"] = ""
    assert not user.paste(refused.after(words)).failed
    assert user.world.entry("m1")["address"] == "10.0.1.11"


@remedy(COMPARISON, "For the full plan, first run")
def a_locked_manager_is_unlocked_for_the_plan(user, words):
    source = archived(user, key=KEY, lost=())
    user.inventory["swarm_unlock_keys"] = [KEY]
    user.world.hosts["m2"]["locked"] = True
    assert not user.paste(user.run("restore", **source).after(words)).failed
    assert "m2 already runs this swarm" in user.run("restore", **source).output


@remedy(RESTORE_CHECKS, "run after the restore")
@remedy(RESTORE_CHECKS, "set up an escrow")
def the_trust_is_renewed_after_a_restore_without_an_escrow(user, words):
    source = archived(user, key=KEY)
    user.inventory["swarm_unlock_keys"] = [KEY]
    restored = user.confirm(user.run("restore", **source))
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    assert not user.paste(restored.after(words)).failed
    assert user.world.swarms[RED]["root_ca"] != FIRST_ROOT_CA


@remedy("plugin_utils/framework/keys/rotation.py", "ansible-playbook quorate.swarm.rotate_unlock_key")
def the_key_is_rotated_after_a_restore_without_an_escrow(user, words):
    source = archived(user, key=KEY)
    user.inventory["swarm_unlock_keys"] = [KEY]
    restored = user.confirm(user.run("restore", **source))
    assert user.world.swarms[RED]["key"] == KEY
    to_do = restored.after("To do: rotate the unlock key")
    assert "set swarm_escrow_file" in to_do and words in to_do
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    assert not user.paste(to_do).failed
    assert user.world.swarms[RED]["key"] != KEY


@remedy(RESTORE, "To keep the key, add")
def the_key_is_kept(user, words):
    source = archived(user, key=KEY)
    user.inventory.update(swarm_unlock_keys=[KEY], swarm_escrow_file=str(user.controller / "escrow.yml"))
    plan = user.run("restore", **source)
    restored = user.add_options(plan, plan.after(words))
    assert "The unlock key was not rotated, as you have asked" in restored.output
    assert all_up(user, 3, 4) and user.world.swarms[RED]["key"] == KEY


tested_by(
    "tests/playbooks/test_latest_archive.py::test_an_archive_of_a_new_swarm_does_not_hide_the_lost_one",
    COMPARISON,
    "there are also archives of an earlier swarm",
    "(newest archive {})",
)
tested_by(
    "tests/plans/test_own_swarm.py::test_a_backup_of_the_new_swarm_does_not_hide_the_lost_one",
    COMPARISON,
    "(newest point {})",
)
tested_by(
    "tests/plans/test_own_swarm.py::test_a_restore_from_a_recovery_point",
    "plugin_utils/framework/planning/other_swarm.py",
    "run 'docker swarm leave --force' on",
)
tested_by(
    "tests/playbooks/test_newest_backup.py::test_a_limit_to_one_swarm_is_answered_with_its_groups",
    "plugin_utils/framework/planning/own_groups.py",
    "into a new inventory group",
)
no_remedy("a cause", BRING_BACK, "bring_nodes_back_host is {}, but")
no_remedy("a cause", "plugin_utils/framework/planning/other_swarm.py", "as after docker swarm init")
no_remedy("a line of a plan", RECOVER, "recover_quorum_bring_back is false")
no_remedy("a line of a plan or a report", RESTORE, "wait for swarm_expect", "would not keep the new one")
no_remedy("a warning in a plan", REPLACEMENTS, "the backup has no node for")
no_remedy("a line of a plan", COMPARISON, "Changes since then will be kept", "DISCARDS all changes since")
no_remedy("a line of a plan", RESTORE_CHECKS, "(restore_at: {})")
no_remedy(
    "a line of a report",
    RESTORE_REPORT,
    "If you repeat this restore",
    "store the unlock key before a manager restarts",
)
no_remedy("a warning of a report, or a part of one", REPORT, "stays stopped by an unfinished", "again WITHOUT")


tested_by(
    "tests/unit/plugins/plugin_utils/swarm/recovery/test_fencing_of_startable_engines.py::test_an_active_unit_is_named_in_the_command_that_stops_it",
    "plugin_utils/swarm/recovery/fencing.py",
    "systemctl stop",
)
tested_by(
    "tests/unit/plugins/plugin_utils/swarm/nodes/test_engine_changes.py::test_a_definition_of_the_node_is_named_only_if_it_is_needed_and_known_to_be_missing",
    "plugin_utils/swarm/nodes/engine_changes.py",
    "docker network create --config-only",
)
