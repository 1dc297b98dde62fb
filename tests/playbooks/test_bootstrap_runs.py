# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts a bootstrap makes managers."""

from __future__ import annotations

import pytest
from cases import RED
from simulated_site import Site


@pytest.mark.slow
def test_a_run_for_a_new_manager_alone_creates_no_second_swarm(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.add_host("m4")
    run = site.play("bootstrap", "--limit=m4")
    assert run.status != 0, run.output
    assert "the run leaves out m1, m2, m3" in " ".join(run.output.split())
    assert len(site.world.swarms) == 1
    run = site.play("bootstrap", "--limit=m1,m4")
    assert run.status == 0, run.output
    assert site.world.role("m4") == "manager"


@pytest.mark.slow
@pytest.mark.parametrize(("count", "roles"), [(0, ["worker"] * 3), (3, ["manager", "manager", "worker"])])
def test_workers_become_managers_only_to_reach_the_requested_number(site: Site, count, roles) -> None:
    workers = ("w1", "w2", "w3")
    site.world.add_host("m1")
    for name in workers:
        site.world.add_host(name, group="swarm_workers")
    run = site.play("bootstrap", bootstrap_manager_count=count)
    assert run.status == 0, run.output
    assert [site.world.role(name) for name in workers] == roles
    assert ("To do: move w1, w2 to the managers' group" in " ".join(run.output.split())) == bool(count)


@pytest.mark.slow
@pytest.mark.parametrize("joined", [3, 1])
def test_no_worker_replaces_a_manager_that_the_run_leaves_out(site: Site, joined: int) -> None:
    managers = ["m1", "m2", "m3"]
    site.world.add_swarm(RED, managers[:joined])
    for name in managers[joined:]:
        site.world.add_host(name)
    for name in ("w1", "w2"):
        site.world.add_host(name, group="swarm_workers")
    run = site.play("bootstrap", "--limit=m1,w1,w2", bootstrap_manager_count=3)
    assert run.status != 0 and "the run leaves out the managers m2, m3" in " ".join(run.output.split()), run.output
    run = site.play("bootstrap", bootstrap_manager_count=3)
    assert run.status == 0, run.output
    assert [site.world.role(name) for name in ("w1", "w2")] == ["worker"] * 2
    assert [site.world.role(name) for name in managers] == ["manager"] * 3


@pytest.mark.slow
def test_a_limited_run_with_all_managers_promotes_a_worker(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2"], ["w1", "w2"])
    run = site.play("bootstrap", "--limit=!w1", bootstrap_manager_count=3)
    assert run.status == 0, run.output
    assert [site.world.role(name) for name in ("w1", "w2")] == ["worker", "manager"]
