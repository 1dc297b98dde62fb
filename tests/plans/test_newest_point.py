# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore that names no backup plans the newest recovery point, and its command restores what it has planned."""

from __future__ import annotations

import re
import shutil
import time
from unittest import mock

import pytest
from cases import DATA, data_of, swarm_with_data
from failing.run import FailingRun
from interpreter import Run
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text

DAY = 86400


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path, None)


@pytest.fixture(autouse=True)
def archives_follow_the_clock(monkeypatch):
    gmtime = time.gmtime
    monkeypatch.setattr(time, "gmtime", lambda seconds=None: gmtime(time.time() if seconds is None else seconds))


@pytest.fixture
def options(site):
    return swarm_with_data(site)


def back_up(site, options, *, days_ago):
    """Return the ID of the point. The archives that the backup leaves on the managers are removed."""
    then = time.time() - days_ago * DAY
    with mock.patch("time.time", return_value=then):
        Run(site.world, "backup_data", options)
    for archive in site.world.folder.glob("hosts/**/swarm_*.tar.gz"):
        archive.unlink()
    return re.sub("[-:]", "", moment_text(then))


def plan_after_loss(site, options):
    for name in site.world.hosts:
        site.world.lose(name)
    run = Run(site.world, "restore", options)
    assert "Set restore_confirmed to true" in run.failures["m1"]
    return "\n".join(run.output)


def confirm(site, options, plan):
    """Return the variables of the printed command."""
    command = plan.partition("To carry out the plan")[2]
    variables = dict(re.findall(r"-e (\w+)=(\S+)", command))
    assert not Run(site.world, "restore", {**options, **variables}).failures
    return variables


def test_the_command_names_the_newest_point(site, options):
    back_up(site, options, days_ago=2)
    site.world.hosts["m1"]["data"]["queue-1"] = "newer"
    newest = back_up(site, options, days_ago=1)
    plan = plan_after_loss(site, options)
    assert "WARNING" not in plan
    assert confirm(site, options, plan) == {"swarm_recovery_point": newest, "restore_confirmed": "true"}
    assert data_of(site)["m1"]["queue-1"] == "newer"


def test_the_command_restores_what_the_newest_point_lacks_from_an_older_one(site, options):
    back_up(site, options, days_ago=2)
    site.world.hosts["m1"]["data"]["queue-1"] = "newer"
    site.world.hosts["w1"]["unreachable"] = "no route"
    back_up(site, options, days_ago=1)
    site.world.hosts["w1"]["unreachable"] = ""
    confirm(site, options, plan_after_loss(site, options))
    assert data_of(site) == {**DATA, "m1": {"queue-1": "newer"}}


def test_a_newer_archive_is_named_by_the_plan_and_by_the_end_of_the_run(site, options):
    point = back_up(site, options, days_ago=0.01)
    archive = site.add_archive("m2")
    named = f"the archive {archive.name} in /var/backups/quorate-swarm on m2 is 14 minutes newer"
    plan = plan_after_loss(site, options)
    assert named in plan and f"swarm_recovery_point={point}" in plan
    run = Run(site.world, "restore", {**options, "swarm_recovery_point": point, "restore_confirmed": True})
    assert not run.failures and "\n".join(run.output).count(named) == 2


def test_a_place_that_cannot_be_read_does_not_stop_the_restore_of_a_named_point(site, options):
    point = back_up(site, options, days_ago=1)
    for name in site.world.hosts:
        site.world.lose(name)

    def way_to_fail(call):
        return "error" if (call.kind, call.host) == ("swarm_archive_fetch", "m2") else ""

    request = {**options, "swarm_recovery_point": point, "restore_confirmed": True}
    run = FailingRun(site.world, "restore", request, way_to_fail, lambda call, failed: None)
    assert not run.failures and data_of(site) == DATA
    plan = "\n".join(run.output)
    assert "a newer archive may exist, because the backup directory on m2 could not be read" in plan


def test_the_archive_of_the_point_and_older_ones_are_not_named(site, options):
    with mock.patch("time.time", return_value=time.time() - DAY):
        site.add_archive("m2")
    Run(site.world, "backup_data", options)
    assert "newer than the recovery point" not in plan_after_loss(site, options)


def test_a_secondary_repository_stands_in_for_the_main_one(site, options):
    second = {"name": "offsite", "repository": f"local:{site.controller}/offsite", "password": "x", "initialize": True}
    options["swarm_data_copies"] = [{**second, "node_repository": second["repository"]}]  # no tunnel is simulated
    back_up(site, options, days_ago=1)
    assert "swarm_data_use_copy" not in plan_after_loss(site, options)
    shutil.rmtree(site.controller / "repository")
    plan = plan_after_loss(site, options)
    assert re.search("WARNING: .*/repository could not be read", plan)
    assert confirm(site, options, plan)["swarm_data_use_copy"] == "offsite"
    assert data_of(site) == DATA


def test_the_printed_commands_read_the_secondary_repository_too(site, options):
    second = {"name": "offsite", "repository": f"local:{site.controller}/offsite", "password": "x", "initialize": True}
    options["swarm_data_copies"] = [{**second, "node_repository": second["repository"]}]
    back_up(site, options, days_ago=1)
    shutil.rmtree(site.controller / "repository")
    for name in ("m1", "m2", "m3"):
        site.world.lose(name)
    site.world.hosts["w1"]["survivors"] = ["db"]
    request = {"swarm_recovery_point": "latest", "swarm_data_use_copy": "offsite", "restore_confirmed": True}
    run = Run(site.world, "restore", {**options, **request})
    assert "quorate.swarm.restore_data -e swarm_data_use_copy=offsite -e restore_data=volume/db" in "".join(run.output)
