# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan and the end of a run say about an earlier restore, and about a new unlock key."""

from __future__ import annotations

import time

import pytest
from cases import KEY, RED

pytestmark = pytest.mark.thorough

ROTATION = "Will rotate the unlock key"
SAVE = "again, outside the controller"


def play(site, playbook, *arguments, **options):
    """Return the output of a successful run in two parts: before and after the line that ends it."""
    site.callback = "quorate.swarm.summary"
    run = site.play(playbook, *arguments, **options)
    assert run.status == 0, run.output
    return " ".join(run.output.split()).split("] Finished")


@pytest.fixture
def escrow(site):
    site.world.add_swarm(RED, ["m1"], key=KEY)
    variables = {"swarm_escrow_file": str(site.controller / "escrow.yml")}
    assert SAVE not in play(site, "rotate_unlock_key", rotate_unlock_key_policy="never", **variables)[1]
    return variables


def test_only_the_archive_that_was_applied_is_called_already_restored(site):
    site.world.add_swarm(RED, ["m1"])
    older = site.add_archive("m1")
    time.sleep(1)  # simulated manifests differ only in their time
    newer = site.add_archive("m1")

    def claims(archive):
        parts = play(site, "restore", swarm_archive=str(archive), restore_confirmed=True)
        return ["already restored" in part for part in parts]

    assert claims(newer) == [False, False]  # the swarm was never lost
    site.world.lose("m1")
    assert claims(newer) == [False, False]
    assert claims(newer) == [True, True]
    assert claims(older) == [False, False]


@pytest.mark.parametrize("rotates", [True, False])
def test_a_restore_announces_its_rotation_and_ends_with_the_warning(site, escrow, rotates):
    options = {**escrow, "swarm_archive": str(site.add_archive("m1")), "restore_rotate_unlock_key": rotates}
    site.world.lose("m1")
    plan, end = play(site, "restore", "--check", **options)
    assert (ROTATION in plan, SAVE in end) == (rotates, False)
    plan, end = play(site, "restore", restore_confirmed=True, **options)
    assert [ROTATION in plan, SAVE in end, site.world.swarms[RED]["key"] != KEY] == [rotates] * 3
    assert SAVE not in play(site, "restore", restore_confirmed=True, **options)[1]


def test_renew_trust_ends_with_the_warning(site, escrow):
    plan, end = play(site, "renew_trust", renew_trust_confirmed=True, backup_allow_control_plane_outage=True, **escrow)
    assert "a new unlock key" in plan and SAVE in end


def test_the_default_callback_shows_the_warning(site, escrow):
    site.callback = "default"
    assert SAVE in site.play("rotate_unlock_key", **escrow).output
