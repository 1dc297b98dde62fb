# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of unlock and renew_trust."""

from __future__ import annotations

from cases import KEY, RED, all_up, archives, snapshots, swarm_with_data
from simulated.facts import new_key
from simulated_swarm import FIRST_ROOT_CA

from remedies.listing import remedy, tested_by

UNLOCK = "plugin_utils/operations/unlock/planner.py"
RENEW = "plugin_utils/operations/renew_trust/planner.py"

tested_by(
    "tests/scenarios/test_unlock.py::test_the_key_is_read_on_a_manager_that_has_the_quorum",
    UNLOCK,
    "docker swarm unlock-key",
    "Save the key, and run again with it in swarm_unlock_keys",
)
tested_by(
    "tests/scenarios/test_raft_keys.py::test_a_kill_or_a_power_cut_while_autolock_is_switched",
    "module_utils/operations/keys/raft_key.py",
    "To complete it, run",
)


@remedy(UNLOCK, "Store it, and unlock again")
def key_that_is_not_in_the_escrow(user, words):
    user.world.add_swarm(RED, ["m1", "m2", "m3"], key=KEY)
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    user.world.hosts["m3"]["locked"] = True
    user.paste(user.run("unlock").after(words))
    assert "Unlocked m3. The swarm has a quorum, 3 of 3" in user.run("unlock").output
    assert all_up(user, 3, 3) and user.world.key("m1") == KEY


@remedy(UNLOCK, "rotate the unlock key now")
def interrupted_rotation(user, words):
    unstored = new_key("unstored")
    user.world.add_swarm(RED, ["m1"], key=unstored)
    user.world.hosts["m1"].update(locked=True, copy=KEY)
    user.inventory = {"swarm_escrow_file": str(user.controller / "escrow.yml"), "swarm_unlock_keys": [KEY]}
    user.paste(user.run("unlock").after(words))
    assert user.world.key("m1") != unstored and user.world.key("m1") in (user.controller / "escrow.yml").read_text()


@remedy(RENEW, "To renew it anyway")
def young_root_ca(user, words):
    user.world.add_swarm(RED, ["m1"])
    user.confirm(user.run("renew_trust"))
    kept = user.run("renew_trust")
    assert "The swarm was not renewed." in kept.output
    renewed = user.add_options(kept, kept.after(words))
    assert "The swarm has a new root CA and new join tokens." in renewed.output


@remedy(RENEW, "if you use recovery points, make a new one")
def recovery_point_with_old_keys(user, words):
    user.inventory = swarm_with_data(user)
    user.paste(user.confirm(user.run("renew_trust")).after(words))
    assert any("complete" in point["tags"] for point in snapshots(user, "points"))


@remedy("plugin_utils/operations/renew_trust/later_backup.py", "For a backup that stops nothing")
def cold_backup_of_the_only_manager(user, words):
    user.world.add_swarm(RED, ["m1"])
    user.inventory["backup_method"] = "cold"
    refused = user.run("renew_trust")
    user.add_options(refused, refused.after(words))
    assert user.world.swarms[RED]["root_ca"] != FIRST_ROOT_CA and archives(user, "m1")
