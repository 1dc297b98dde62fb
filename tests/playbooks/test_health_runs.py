# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What health does about managers that are not reached, and only when it is told to."""

from __future__ import annotations

import pytest
from cases import KEY, RED, all_up, members
from own_plays import write_play
from simulated_site import Site

pytestmark = pytest.mark.thorough


@pytest.mark.parametrize(("remedy", "managers"), [("restart", 5), ("replace", 4)])
def test_lost_managers_are_brought_back_or_replaced(site: Site, remedy: str, managers: int) -> None:
    """All of them in one run; where there is no more worker, one stays."""
    site.world.add_swarm(RED, ["m1", "m2", "m3", "m4", "m5"], ["w1"])
    for name in ("m2", "m4"):
        site.world.stop(name)
    before = site.everything()
    for arguments, status in ((["--check"], 2), (["health_confirmed=no"], 2)):
        run = site.play("health", f"health_remedy={remedy}", *arguments)
        assert run.status == status
        assert f"will be {remedy}" in run.output
        assert site.everything() == before
    run = site.play("health", f"health_remedy={remedy}", "health_confirmed=yes")
    assert (run.status == 0) is (remedy == "restart"), run.output
    assert sum(members(site).values()) == managers


def test_a_lost_manager_that_is_no_host_of_the_play_is_replaced(site: Site) -> None:
    """Its host may be gone from the inventory as well."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.stop("m2")
    run = site.play("health", "health_remedy=replace", "health_confirmed=yes", "--limit", "!m2")
    assert run.status == 0, run.output
    assert members(site) == {"m1": True, "m3": True, "w1": True}


def test_a_key_that_nobody_keeps_is_found(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], key=KEY)
    escrow = {"swarm_escrow_file": str(site.controller / "escrow.yml")}
    run = site.play("health", **escrow)
    assert run.status != 0
    assert "ERROR unlock_key_not_in_escrow" in run.output
    assert site.play("rotate_unlock_key", "rotate_unlock_key_policy=never", **escrow).status == 0
    assert site.play("health", "health_fail_on=warning", **escrow).status == 0
    assert all_up(site, 3, 3)


def test_a_restarted_manager_is_unlocked(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], key=KEY)
    site.world.hosts["m2"].update(engine=False)
    run = site.play("health", "health_remedy=restart", "health_confirmed=yes", swarm_unlock_keys=[KEY])
    assert run.status == 0 and "3 of 3 managers are reachable" in run.output, run.output


def test_each_damaged_manager_is_diagnosed_and_none_is_started(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3", "m4", "m5"], key=KEY)
    for name, kind in (("m2", "raft_log"), ("m4", "snapshot")):
        site.world.hosts[name].update(damage=[kind], engine=False)
    before = site.everything()
    run = site.play("health", "health_remedy=restart", "health_confirmed=yes", swarm_unlock_keys=[KEY])
    output = " ".join(run.output.split())
    assert (run.status, site.everything()) == (2, before)
    for name, kind in (("m2", "raft_log"), ("m4", "snapshot")):
        assert f"{name} will not be restarted: its engine would not start: its {kind} is damaged" in output
        assert f"ERROR start_would_lose_data ({name})" in output
    assert "quorate.swarm.repair" in output and "repair_confirmed" not in output


def test_a_reboot_command_of_the_play_is_rendered_for_the_lost_host(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.stop("m2")
    variables = {"health_reboot_command": f"touch {site.controller}/cycled-{{{{ inventory_hostname }}}}"}
    play = write_play(site, "all", roles=["quorate.swarm.health"], vars=variables)
    run = site.play(play, health_remedy="reboot", health_confirmed=True, swarm_wait_timeout=1)
    assert [path.name for path in site.controller.glob("cycled-*")] == ["cycled-m2"], run.output


def test_health_and_report_end_with_their_verdict(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.callback = "quorate.swarm.summary"
    lines = site.play("health").output.splitlines()
    assert len(lines) <= 6 and lines[-1].startswith("The swarm is healthy."), lines
    output = " ".join(site.play("report", report_directory=str(site.controller)).output.split())
    assert f"The report was written on the controller: {site.controller}/quorate-swarm.html" in output
