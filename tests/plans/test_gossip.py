# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery restarts the workers that cannot rejoin the gossip, and no others."""

from __future__ import annotations

import pytest
from cases import RED
from interpreter import Run
from simulated_modules import MODULES
from test_applications import verdict
from test_plans import Site


def prepare(site, operation, **swarm):
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1", "w2"])
    site.world.swarms[RED].update(swarm)
    options = {f"{operation}_confirmed": True}
    if operation == "restore":
        options.update(restore_host="m1", swarm_archive=str(site.add_archive("m1")))
    for name in {"restore": ("m1", "m2", "m3"), "recover_quorum": ("m2", "m3")}.get(operation, ()):
        site.world.lose(name)
    return options


@pytest.mark.parametrize("operation", ["restore", "recover_quorum", "bring_nodes_back"])
@pytest.mark.parametrize(("reason", "restarts"), [("other_keys", 1), ("late", 0), ("blocked", 0)])
def test_only_a_restart_that_helps_is_made(tmp_path, operation, reason, restarts):
    site = Site(tmp_path, None)
    options = prepare(site, operation)
    site.world.hosts["w1"]["gossip"] = reason
    assert not Run(site.world, operation, options).failures
    assert [site.world.hosts[name].get("restarts", 0) for name in ("w1", "w2")] == [restarts, 0]


def test_a_service_that_was_broken_in_the_archive_does_not_fail_the_restore(tmp_path):
    site = Site(tmp_path, None)
    options = prepare(site, "restore", incomplete_services=["web"])

    def break_web(host, module):
        for swarm in site.world.swarms.values():
            swarm.update(running={"web": {"state": "failing"}})

    run = Run(site.world, "restore", options, on_step=break_web)
    assert not run.failures
    assert verdict(run) == {("service_below_replicas", "web"): False}


@pytest.mark.parametrize("is_replaced", [True, False])
def test_a_restore_is_told_which_workers_cannot_come(tmp_path, monkeypatch, is_replaced):
    site = Site(tmp_path, None)
    options, told = prepare(site, "restore"), []
    worker, restore = site.world.hosts["w1"]["node"], MODULES["swarm_restore"]
    if is_replaced:
        site.world.lose("w1")
    monkeypatch.setitem(MODULES, "swarm_restore", lambda call: told.append(call.options["lost_nodes"]) or restore(call))
    assert not Run(site.world, "restore", options).failures
    assert (worker in told[-1], site.world.hosts["w2"]["node"] in told[-1]) == (is_replaced, False)
