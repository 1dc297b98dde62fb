# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that replaces several nodes gets the labels of all of them."""

from __future__ import annotations

import pytest
from cases import RED
from interpreter import Run
from test_plans import Site


@pytest.fixture
def site(tmp_path):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1"], ["w1", "w2"])
    return site


def label(site, **labels):
    for host, given in labels.items():
        site.world.entry(host)["labels"] = given


def lose_all(site, nodes):
    """Returns the options of a restore on which only m1 and a new host w3 take part."""
    archive = site.add_archive("m1")
    site.world.lose("m1")
    site.world.add_host("w3", group="swarm_workers")
    del site.world.hosts["w1"], site.world.hosts["w2"]
    return {"restore_host": "m1", "swarm_archive": str(archive), "restore_nodes": nodes, "restore_confirmed": True}


def test_a_new_host_gets_the_labels_of_both_nodes(site):
    label(site, w1={"db": "yes", "zone": "a"}, w2={"cache": "yes", "zone": "a"})
    site.world.entry("w1")["availability"] = "drain"
    run = Run(site.world, "restore", lose_all(site, {"w1": "w3", "w2": "w3"}))
    assert not run.failures
    entry = site.world.entry("w3")
    assert (entry["labels"], entry["availability"]) == ({"db": "yes", "cache": "yes", "zone": "a"}, "active")


def test_the_restored_manager_gets_the_labels_of_a_worker_too(site):
    label(site, m1={"edge": "yes"}, w1={"db": "yes"})
    run = Run(site.world, "restore", lose_all(site, {"w1": "m1", "w2": "w3"}))
    assert not run.failures
    assert site.world.entry("m1")["labels"] == {"edge": "yes", "db": "yes"}


def test_a_conflict_is_refused_until_the_inventory_decides_it(site):
    label(site, w1={"zone": "a", "db": "yes"}, w2={"zone": "b"})
    options = lose_all(site, {"w1": "w3", "w2": "w3"})
    before = site.everything()
    refused = Run(site.world, "restore", options)
    assert "the label zone is a on w1 and b on w2" in refused.failures["m1"]
    assert site.everything() == before
    assert not Run(site.world, "restore", {**options, "swarm_labels": {"zone": "b", "other": "x"}}).failures
    assert site.world.entry("w3")["labels"] == {"zone": "b", "db": "yes"}


def test_successors_in_a_running_swarm_get_the_labels_of_both_nodes(site):
    label(site, w1={"db": "yes"}, w2={"cache": "yes"})
    lost = [site.world.hosts.pop(name)["node"] for name in ("w1", "w2")]
    site.world.add_host("w3", group="swarm_workers", address="10.0.0.99")
    assert not Run(site.world, "bring_nodes_back", {"bring_nodes_back_successors": {"w3": lost}}).failures
    assert site.world.entry("w3")["labels"] == {"db": "yes", "cache": "yes"}
