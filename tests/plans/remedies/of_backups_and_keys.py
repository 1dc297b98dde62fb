# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of backup and rotate_unlock_key, and of the check of the applications."""

from __future__ import annotations

from unittest import mock

from cases import BLUE, KEY, RED, all_up, archives
from simulated.facts import new_key

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Impact
from remedies.listing import no_remedy, remedy, tested_by

BACKUP = "plugin_utils/operations/backup/planner.py"
CHOICE = "plugin_utils/stores/archives/manager_choice.py"
ROTATION = "plugin_utils/framework/keys/rotation.py"


def autolocked(user):
    """A swarm whose key is in the escrow."""
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=KEY)
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    assert not user.run("rotate_unlock_key", rotate_unlock_key_policy="never").failed


@remedy(CHOICE, "To let it step down first")
def the_leader_is_backed_up(user, words):
    user.world.add_swarm(RED, ["m1", "m2", "m3"])
    refused = user.run("backup", backup_hosts="m1", backup_method="cold", backup_leader="refuse")
    assert refused.failed and not archives(user, "m1")
    assert not user.add_options(refused, refused.after(words)).failed
    assert archives(user, "m1")


@remedy(CHOICE, "For a hot backup, which stops nothing")
def a_manager_that_must_not_stop_is_backed_up(user, words):
    user.world.add_swarm(RED, ["m1", "m2", "m3"])
    refusal = Refused("stop m2", "its tasks would lose their data")
    with mock.patch.object(Impact, "refusal", return_value=refusal):
        refused = user.run("backup", backup_hosts="m2", backup_method="cold")
        assert refused.failed and not archives(user, "m2")
        assert not user.add_options(refused, refused.after(words)).failed
    assert archives(user, "m2")


@remedy(BACKUP, "Correct or remove backup_cluster_id")
def a_wrong_cluster_id_is_removed(user, words):
    user.world.add_swarm(RED, ["m1", "m2", "m3"])
    assert user.run("backup", backup_cluster_id=BLUE).after(words)
    assert not user.run("backup").failed
    assert archives(user, "m2")


@remedy("plugin_utils/framework/planning/swarms.py", "If the quorum is lost, first run")
def a_lost_quorum_is_recovered_first(user, words):
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    user.world.lose("m2")
    user.world.lose("m3")
    refused = user.run("rejoin_manager", rejoin_manager_host="m3")
    assert not user.paste(refused.after(words)).failed
    assert all_up(user, 3, 4)


@remedy("plugin_utils/framework/planning/report_lines.py", "If too few are left")
def a_backup_follows_the_recovery(user, words):
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    user.world.lose("m2")
    user.world.lose("m3")
    assert not user.paste(user.run("backup").after(words)).failed
    assert not user.run("backup").failed


@remedy(ROTATION, "In the inventory, set swarm_escrow_file")
def an_escrow_is_set_up(user, words):
    user.world.add_swarm(RED, ["m1", "m2", "m3"], key=KEY)
    assert user.run("rotate_unlock_key").after(words)
    user.inventory["swarm_escrow_file"] = str(user.controller / "new.yml")
    assert not user.run("rotate_unlock_key").failed
    assert user.world.swarms[RED]["key"] != KEY


@remedy("plugin_utils/framework/planning/report_lines.py", "First unlock the managers")
def a_backup_follows_the_unlock(user, words):
    autolocked(user)
    for host in ("m1", "m2", "m3"):
        user.world.hosts[host]["locked"] = True
    user.inventory["swarm_unlock_keys"] = [KEY]
    assert not user.paste(user.run("backup").after(words)).failed
    assert not any(host["locked"] for host in user.world.hosts.values())


@remedy(ROTATION, "Unlock it first")
def a_locked_manager_is_unlocked_before_the_rotation(user, words):
    autolocked(user)
    user.world.hosts["m3"]["locked"] = True
    assert not user.paste(user.run("rotate_unlock_key").after(words)).failed
    assert not user.run("rotate_unlock_key").failed
    assert user.world.swarms[RED]["key"] != KEY


@remedy(ROTATION, "To rotate without it")
def the_key_is_rotated_without_a_manager(user, words):
    autolocked(user)
    user.world.stop("m3")
    refused = user.run("rotate_unlock_key")
    assert refused.failed and user.world.swarms[RED]["key"] == KEY
    assert not user.add_options(refused, refused.after(words)).failed
    assert user.world.swarms[RED]["key"] != KEY


@remedy(ROTATION, ". To unlock: ")
@remedy(ROTATION, " -e rotate_unlock_key_policy=never")
def a_key_from_a_rotation_by_hand_is_stored_and_used(user, words):
    autolocked(user)
    user.world.swarms[RED]["key"] = new_key("by hand")
    user.world.hosts["m3"]["locked"] = True
    refused = user.run("unlock")
    stored = user.paste(refused.after("ansible-playbook quorate.swarm.rotate_unlock_key"))
    assert words in refused.output + stored.output
    assert not user.paste(stored.after(". To unlock: ")).failed
    assert all_up(user, 3, 4)


@remedy("plugin_utils/operations/rotate_unlock_key/planner.py", "To rotate it, add")
def a_kept_key_is_rotated(user, words):
    autolocked(user)
    kept = user.run("rotate_unlock_key", rotate_unlock_key_autolock="enabled")
    assert user.world.swarms[RED]["key"] == KEY
    assert not user.add_options(kept, kept.after(words)).failed
    assert user.world.swarms[RED]["key"] != KEY


tested_by(
    "tests/playbooks/test_archive_copies.py::test_each_archive_is_copied_and_a_place_that_is_down_keeps_no_other_from_its_copy",
    "plugin_utils/stores/archives/copy_outcomes.py",
    "correct the cause, and run",
)
tested_by(
    "tests/playbooks/test_archive_copies.py::test_a_one_off_copy_leaves_the_history_of_the_inventory_alone_until_asked",
    "plugin_utils/stores/archives/copy_outcomes.py",
    "-e swarm_prune_all_series=true",
)
tested_by(
    "tests/unit/plugins/action/test_swarm_escrow_action.py::test_the_remedies_for_a_missing_escrow_and_program",
    "plugin_utils/framework/keys/escrow.py",
    "Set swarm_escrow_program to an executable file",
)
tested_by(
    "tests/unit/plugins/action/test_swarm_escrow_action.py::test_the_remedies_for_a_missing_escrow_and_program",
    "plugin_utils/framework/keys/escrowed_call.py",
    "Set swarm_escrow_file or swarm_escrow_program",
)
no_remedy("a cause", BACKUP, "backup_cluster_id names no swarm of this play")
no_remedy("why a backup is hot", CHOICE, "backup_managers_take_traffic is true")
no_remedy(
    "a reminder after a backup", "plugin_utils/stores/archives/restore_needs.py", "Keep the output of docker swarm"
)
no_remedy(
    "why a problem does not fail the run",
    "plugin_utils/swarm/applications/check.py",
    "swarm_allow_empty_volumes is set",
    "listed in swarm_accepted_findings",
)
no_remedy(
    "a sentence without a command",
    "plugin_utils/swarm/applications/check.py",
    "with the playbook bring_back",
    "Run the same restore_data command again",
)
no_remedy(
    "a command without options that only reads",
    "plugin_utils/framework/planning/plan.py",
    "quorate.swarm.health",
    "quorate.swarm.list_backups",
)
tested_by(
    "tests/scenarios/test_health_commands.py::test_space_is_freed_without_a_loss",
    "plugin_utils/framework/planning/host_info.py",
    "To free space safely",
)


@remedy("plugin_utils/operations/health/repair.py", "Set swarm_escrow_file if there is none")
def a_manager_restarts_only_once_its_key_is_stored(user, words):
    user.world.add_swarm(RED, ["m1"], key=KEY)
    restart = {"health_remedy": "restart", "health_restart_hosts": "m1", "health_confirmed": True}
    refused = user.run("health", **restart)
    assert refused.failed and user.world.state("m1") == "manager"
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    assert user.run("health", **restart).after(words) and user.world.state("m1") == "manager"
    assert not user.paste(refused.after(words)).failed
    assert "m1 is running again" in user.run("health", **restart).output
    assert user.world.state("m1") == "manager"


no_remedy("a cause", "plugin_utils/framework/keys/escrow.py", "both swarm_escrow_file and swarm_escrow_program are set")
