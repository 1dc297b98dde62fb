# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No operation that replaces tasks empties an anonymous volume to which one has written."""

from __future__ import annotations

import pytest
from remedies.changed_answers import changed_answers
from remedies.node_states import succeeds
from remedies.of_anonymous_volumes import OPERATIONS, written_volume
from remedies.user import User

OPERATION = pytest.mark.parametrize("playbook", OPERATIONS)


@OPERATION
@pytest.mark.parametrize(
    ("volume", "options"),
    [({"is_cache": True}, {}), ({}, {"swarm_allow_empty_volumes": True})],
    ids=["cache", "allowed"],
)
def test_an_accepted_loss_is_named_and_refuses_nothing(tmp_path, playbook, volume, options):
    user = User(tmp_path)
    with written_volume(user, playbook, **volume):
        done = succeeds(user.run(playbook, **OPERATIONS[playbook], **options))
    assert "at /files will start empty" in " ".join(done.output.split())


@OPERATION
def test_a_job_refuses_nothing(tmp_path, playbook):
    user = User(tmp_path)
    with written_volume(user, playbook, labels={"quorate.swarm.job": "true"}):
        assert "empty volumes" not in user.run(playbook, **OPERATIONS[playbook]).output


def test_rebalance_gets_the_volumes_of_the_nodes_that_answer(tmp_path):
    user = User(tmp_path)
    given = {}
    with (
        written_volume(user, "rebalance"),
        changed_answers("swarm_rebalance", lambda call, dummy: given.update(call.options)),
    ):
        silent = user.world.hosts["w2"]["node"]
        user.world.lose("w2")
        succeeds(user.run("rebalance", rebalance_services="*"))
    volumes = given["anonymous_volumes"]
    assert [volume["target"] for volume in volumes[user.world.hosts["m1"]["node"]]] == ["/files"]
    assert (volumes[user.world.hosts["w1"]["node"]], silent in volumes) == ([], False)
