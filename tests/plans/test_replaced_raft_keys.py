# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""renew_trust goes on only when every manager has a new raft key, and completes an interrupted switch of autolock."""

from __future__ import annotations

import pytest
from cases import KEY, RED
from remedies.changed_answers import changed_answers
from remedies.user import User
from simulated_swarm import FIRST_ROOT_CA

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import AUTOLOCK_NOTE


def site(folder, key):
    user = User(folder)
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=key)
    user.inventory = {"swarm_escrow_file": str(user.controller / "escrow.yml")} if key else {}
    return user


@pytest.mark.parametrize("key", [KEY, ""])
def test_the_unlock_key_is_rotated_again_after_the_raft_keys(tmp_path, key):
    user = site(tmp_path, key)
    changes = []
    with changed_answers("swarm_unlock_key", lambda call, answer: call.check or changes.append(answer["change"])):
        run = user.confirm(user.run("renew_trust"))
    assert [change for change in changes if change != "none"] == ["replace_raft_key", *(["rotate"] if key else [])]
    assert "Every manager has a new raft key" in run.output
    assert bool(user.world.key("m1")) == bool(key)


@pytest.mark.parametrize(
    ("option", "change", "words"),
    [
        ("raft_key", {"raft_key": None}, "No key was changed: m3: its key file has not followed"),
        ("former_raft_key", {"raft_key": None}, "m3: its key file has not followed"),
        ("former_raft_key", {"raft_key": "rk1:m3-0"}, "m3 still has its former raft key"),
        ("former_raft_key", {}, "m3 reports that autolock is still switched off"),
    ],
)
def test_a_manager_without_proof_keeps_the_root_ca_from_being_rotated(tmp_path, option, change, words):
    def spoil(call, answer):
        if call.name == "m3" and call.options[option]:
            answer["key_file"].update(change)
            answer["autolock"] = bool(change)

    user = site(tmp_path, KEY)
    with changed_answers("swarm_unlock_key", spoil):
        run = user.run("renew_trust", renew_trust_confirmed=True)
    assert run.failed and words in run.output
    assert user.world.swarms[RED]["root_ca"] == FIRST_ROOT_CA


def test_a_swarm_that_was_left_open_is_renewed_at_any_age_and_needs_its_escrow(tmp_path):
    def add_note(call, answer):
        if answer["cluster"]:
            answer["cluster"]["spec"]["labels"] = {AUTOLOCK_NOTE: "true"}

    with changed_answers("swarm_info", add_note):
        assert "there is no escrow" in site(tmp_path, "").run("renew_trust", renew_trust_older_than=99999).output
