# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volume db is network storage. w1 reads it, and a task on m1 uses it too."""

from __future__ import annotations

import pytest
from cases import RED, swarm_with_data
from interpreter import Run
from test_plans import Site

ALL = {"restore_data": "all", "restore_data_confirmed": True}
LEFT_OUT = "volume db is network storage, and is NOT restored"


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path, None)


@pytest.fixture
def options(site):
    hosts, given = site.world.hosts, swarm_with_data(site)
    hosts["w1"]["remotes"], hosts["m1"]["remotes"] = {"db": "/nas/db"}, {"alias": "/nas/db"}
    assert not Run(site.world, "backup_data", {**given, "swarm_data_select": "all,volume/db"}).failures
    site.world.swarms[RED]["applications"]["other"] = {"source": "alias", "labels": {}, "slots": [hosts["m1"]["node"]]}
    hosts["w1"]["data"]["db"] = "newer"
    return given


def test_only_an_explicit_request_replaces_it(site, options):
    run = Run(site.world, "restore_data", {**options, **ALL})
    assert not run.failures and sum(LEFT_OUT in line for line in run.lines) == 2
    run = Run(site.world, "restore_data", {**options, **ALL, "restore_data": "volume/db"})
    assert "restore_data_network=true" in run.failures["m1"] and site.world.hosts["w1"]["data"]["db"] == "newer"
    run = Run(site.world, "restore_data", {**options, **ALL, "restore_data_network": True})
    data = site.world.hosts["w1"]["data"]
    assert not run.failures and (data["db"], data["db.before-restore"]) == ("orders", "newer")
    assert any("service other will stop" in line for line in run.lines)


def test_a_container_that_starts_on_another_node_after_the_plan_prevents_the_move(site, options):
    def start(host, module):
        if module == "swarm_data_services":
            site.world.hosts["m1"]["strangers"] = ["cron"]

    run = Run(site.world, "restore_data", {**options, **ALL, "restore_data_network": True}, on_step=start)
    assert "in use by cron" in run.failures["m1"] and site.world.hosts["w1"]["data"]["db"] == "newer"


def test_the_restore_of_a_lost_swarm_leaves_it_alone(site, options):
    for name in site.world.hosts:
        site.world.lose(name)
    run = Run(site.world, "restore", {**options, "swarm_recovery_point": "latest", "restore_confirmed": True})
    assert any(LEFT_OUT in line for line in run.lines) and list(site.world.hosts["w1"]["data"]) == ["queue-2"]
