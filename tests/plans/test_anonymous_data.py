# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No operation that replaces tasks empties an anonymous volume to which one has written."""

from __future__ import annotations

import pytest
from cases import RED
from remedies.changed_answers import changed_answers
from remedies.node_states import refusal, succeeds
from remedies.of_anonymous_volumes import OPERATIONS, written_volume
from remedies.user import User

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.bring_back import ObjectOutcome, Rival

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


def reverting(service="db", rivals=(), **entry):
    """Let the manager find a service that differs from its former version."""

    def change(call, answer):
        outcome = ObjectOutcome(
            "services", service, exists=True, differences=["Env"], **{"replaces_tasks": True, **entry}
        )
        answer["objects"] = [encode(outcome)]
        answer["in_the_way"] = [encode(Rival(name, ["uses its port"])) for name in rivals]

    return changed_answers("swarm_bring_back", change)


REVERT = {"bring_back": "service/db", "bring_back_at": "40", "bring_back_stop": "db", "bring_back_confirmed": True}


@pytest.mark.parametrize(
    "found",
    [{}, {"mounted": ["/other"]}, {"service": "web", "rivals": ["db"]}],
    ids=["reverted", "other mount", "rival"],
)
def test_a_revert_that_ends_the_task_is_refused(tmp_path, found):
    user = User(tmp_path)
    with written_volume(user, "bring_back"), reverting(**found):
        refusal(user, "bring_back", "add db:/files to swarm_disposable_volumes", **REVERT)
        assert not user.world.swarms[RED].get("brought_back")
        succeeds(user.run("bring_back", **REVERT, swarm_disposable_volumes="db:/files"))


@pytest.mark.parametrize(
    ("found", "is_named"),
    [({"replaces_tasks": False}, False), ({"service": "web"}, False), ({"mounted": ["/files"]}, True)],
    ids=["task stays", "other service", "its mount returns"],
)
def test_other_reverts_go_on(tmp_path, found, is_named):
    user = User(tmp_path)
    with written_volume(user, "bring_back"), reverting(**found):
        output = " ".join(succeeds(user.run("bring_back", **REVERT)).output.split())
    assert ("anonymous volume at /files will be deleted" in output) is is_named
    assert "start empty" not in output


def test_a_worker_that_has_lost_its_managers_is_brought_back(tmp_path):
    user = User(tmp_path)

    def pending(call, facts):
        if call.host.get("strayed"):
            facts["state"] = "pending"

    with written_volume(user, "bring_nodes_back", host="w1"), changed_answers("swarm_info", pending):
        user.world.hosts["w1"]["strayed"] = True
        done = succeeds(user.run("bring_nodes_back"))
    assert "at /files will start empty" in " ".join(done.output.split())
    assert user.world.is_up(user.world.hosts["w1"]["node"])
