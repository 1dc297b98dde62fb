# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore_data_cancel, after a restore was killed."""

from __future__ import annotations

import contextlib
import copy
import dataclasses
import itertools

import pytest
from cases import RED, data_of, restore_data
from interpreter import Killed, Run
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import LocalData
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.unfinished_restore import (
    UnfinishedRestores,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.services import Service

RESTORING = "quorate.swarm.restoring"
CANCEL = {"restore_data_cancel": True, "restore_data_confirmed": True}


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path, None)


@pytest.fixture
def options(site):
    case = restore_data(site)
    site.world.hosts["w1"]["data"]["queue-2"] = "spoilt too"
    return case.options


def queue_of(site):
    return site.world.swarms[RED]["applications"]["queue"]


def kill(site, options, *, moved):
    """Kill a restore once it has stopped the service, and moved the data on so many hosts."""
    steps = itertools.count()

    def watch(host, module):
        if module and RESTORING in queue_of(site) and next(steps) == moved:
            raise Killed

    with contextlib.suppress(Killed):
        Run(site.world, "restore_data", options, on_step=watch)
    assert RESTORING in queue_of(site)


@pytest.mark.parametrize(
    ("moved", "expected"),
    [(0, ["spoilt", "spoilt too"]), (1, ["spoilt", "spoilt too"]), (2, ["first queue", "second queue"])],
)
def test_the_service_never_starts_on_a_mixture(site, options, moved, expected):
    kill(site, options, moved=moved)
    run = Run(site.world, "restore_data", CANCEL)
    assert not run.failures
    data = site.world.swarms[RED]["data_at_start"]
    assert [data["m1"]["queue-1"], data["w1"]["queue-2"]] == expected and data == data_of(site)
    assert RESTORING not in queue_of(site) and not any(host.get("downloaded") for host in site.world.hosts.values())
    changes = site.world.changes
    assert not Run(site.world, "restore_data", CANCEL).failures and site.world.changes == changes


def test_nothing_changes_without_confirmation_or_without_a_node_of_the_service(site, options):
    kill(site, options, moved=1)
    before = copy.deepcopy((data_of(site), queue_of(site)))
    assert "restore_data_confirmed" in Run(site.world, "restore_data", {"restore_data_cancel": True}).failures["m1"]
    site.world.hosts["w1"]["unreachable"] = "it is off"
    assert "w1" in Run(site.world, "restore_data", CANCEL).failures["m1"]
    assert (data_of(site), queue_of(site)) == before


def test_a_task_that_was_to_follow_its_data_returns_to_its_own_node(site, options):
    slots = list(queue_of(site)["slots"])
    kill(site, {**options, "restore_data_nodes": {"w1": "m2"}}, moved=0)
    assert queue_of(site)["slots"] != slots
    del queue_of(site)["former_nodes"]  # as release 1.0.0 left it
    assert "swarm_allow_empty_volumes" in Run(site.world, "restore_data", CANCEL).failures["m1"]
    queue_of(site)["former_nodes"] = slots
    assert not Run(site.world, "restore_data", CANCEL).failures and queue_of(site)["slots"] == slots


def test_another_point_is_not_restored_over_a_mixture(site, options):
    """Its download would replace the record of what has been swapped."""
    kill(site, options, moved=1)
    other, queue = "20200101T000000Z", queue_of(site)
    queue[RESTORING], queue["choice"] = (
        other,
        {"request": other, "points": dict.fromkeys(queue["choice"]["points"], other)},
    )
    assert "restore_data_cancel" in Run(site.world, "restore_data", options).failures["m1"]


def test_a_service_that_a_deployment_has_started_on_a_mixture_fails_the_cancellation(site, options):
    kill(site, options, moved=1)
    del queue_of(site)[RESTORING]
    assert "queue" in Run(site.world, "restore_data", CANCEL).failures["m1"]


def test_a_request_that_selects_nothing_is_refused(site, options):
    nowhere = {**options, "restore_data_nodes": {"m1": "none", "w1": "none"}}
    assert "leaves out all selected data" in Run(site.world, "restore_data", nowhere).failures["m1"]
    assert "no data is named" in Run(site.world, "restore_data", {**options, "restore_data": []}).failures["m1"]


def test_a_dump_of_a_subpath_does_not_replace_the_whole_volume(site, options, monkeypatch):
    use_of = Service.use_of
    monkeypatch.setattr(Service, "use_of", lambda *arguments: dataclasses.replace(use_of(*arguments), subpath="pg"))
    run = Run(site.world, "restore_data", {**options, "restore_data": "service/db"})
    assert "mounts only its subpath pg" in run.failures["m1"]
    assert "db.before-restore" not in data_of(site)["w1"]


def test_nothing_else_is_restored_while_network_storage_is_half_replaced(site, options, monkeypatch):
    monkeypatch.setattr(UnfinishedRestores, "half_replaced_on_network", lambda self: {LocalData("volume", "media")})
    assert "only a part of volume media" in Run(site.world, "restore_data", options).failures["m1"]
    assert data_of(site)["w1"]["queue-2"] == "spoilt too"
