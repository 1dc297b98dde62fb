# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore from an archive that somebody made with tar, and one that is cut off at its worst moment."""

from __future__ import annotations

import json

import pytest
from cases import CASES, KEY, RED, all_up, members
from simulated_site import KILLED, Site

pytestmark = pytest.mark.slow


def test_an_archive_made_by_hand_of_an_autolocked_swarm(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], key=KEY)
    escrow = {"swarm_escrow_file": str(site.controller / "escrow.yml")}
    site.play("rotate_unlock_key", rotate_unlock_key_policy="never", **escrow)
    archive = site.add_archive("m1")
    archive.write_text(json.dumps({**json.loads(archive.read_text()), "made_by_hand": True}))
    site.world.lose("m1")

    options = {"restore_host": "m1", "swarm_archive": str(archive), "restore_confirmed": True}
    refused = site.play("restore", **options, **escrow)
    assert refused.status != 0 and "add -e restore_allow_missing_manifest=true" in refused.output, refused.output
    options["restore_allow_missing_manifest"] = True
    refused = site.play("restore", **options)
    assert refused.status != 0 and "swarm_unlock_keys" in refused.output, refused.output
    run = site.play("restore", **options, **escrow)
    assert run.status == 0 and all_up(site, 1, 1), run.output
    after = site.everything()
    again = site.play("restore", **options, **escrow)
    assert again.status == 0, again.output
    assert site.everything() == after


def test_the_second_manager_stops_on_its_way_in(site: Site) -> None:
    """There is no quorum without it. The archive is not restored again, and the manager not taken for lost."""
    case = CASES["restore"](site)
    site.world.kill_at = site.world.changes + 2
    assert site.play("restore", **case.options).status == KILLED
    assert members(site) == {"m1": True, "m2": True}
    node = site.world.hosts["m1"]["node"]
    site.world.stop("m1")
    site.world.kill_at = 0
    run = site.play("restore", **case.options)
    assert run.status == 0, run.output
    assert case.done(), run.output
    assert site.world.hosts["m1"]["node"] == node


def test_a_lost_manager_that_is_still_in_the_inventory_is_not_missed(site: Site) -> None:
    """So the run ends well, and the unlock key is rotated."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=KEY)
    escrow = {"swarm_escrow_file": str(site.controller / "escrow.yml")}
    site.play("rotate_unlock_key", rotate_unlock_key_policy="never", **escrow)
    archive = site.add_archive("m1")
    for name in ("m1", "m2", "m3"):
        site.world.lose(name)
    site.world.hosts["m3"].update(unreachable="No route to host", engine=False)
    options = {"restore_host": "m1", "swarm_archive": str(archive), "restore_lost_managers": ["m3"]}
    run = site.play("restore", restore_confirmed=True, **options, **escrow)
    assert run.status == 0 and all_up(site, 2, 3), run.output
    assert "keep m3 off, which you have declared lost" in run.output
    assert site.world.swarms[RED]["key"] != KEY


@pytest.mark.parametrize("name", ["restore", "bring_back"])
def test_a_run_that_only_asks_leaves_no_archive_on_the_host(site: Site, name: str) -> None:
    """Which is not the first one of the play."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    archive = str(site.add_archive("m2"))
    if name == "restore":
        for host in ("m1", "m2", "m3"):
            site.world.lose(host)
        run = site.play(name, restore_host="m2", swarm_archive=archive, swarm_archive_on="localhost")
    else:
        site.world.stop("m1")
        run = site.play(name, bring_back="secret/password", swarm_archive=archive)
    assert f"Set {name}_confirmed to true to do it" in run.output, run.output
    assert "Transfer the archive to this host" in run.output
    assert not list((site.world.folder / "tmp").rglob("swarm_*"))
