# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_join_token_info as module
from ansible_collections.quorate.swarm.tests.unit.fake_engine import recorded

TOKENS = {"Manager": "SWMTKN-1-ca-formanagers", "Worker": "SWMTKN-1-ca-forworkers"}


@pytest.fixture
def manager(api):
    api.answers["/swarm"] = (200, {"JoinTokens": TOKENS})
    return api


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize("role", ["Manager", "Worker"])
def test_only_the_token_of_the_role_is_returned(run_module, manager, role, check):
    result = run_module(module.main, role=role.lower(), check=check, _ansible_no_log=True, registered=True)
    assert (result["changed"], result["join_token"]) == (False, TOKENS[role])
    assert json.dumps(result).count("SWMTKN") == 1


def test_the_engine_at_docker_host_is_asked(run_module, manager):
    run_module(module.main, role="worker", docker_host="unix:///run/other.sock", _ansible_no_log=True)
    assert manager.options["base_url"] == "unix:///run/other.sock"


def test_a_task_that_would_show_the_token_is_refused(run_module, manager):
    result = run_module(module.main, role="worker", registered=True)
    assert result["error"] == "refused"
    assert "SWMTKN" not in json.dumps(result)


def test_a_worker_has_no_token(run_module, api):
    api.answers.update(recorded("28.5", "worker"))
    assert run_module(module.main, role="worker", _ansible_no_log=True)["error"] == "not_a_manager"
