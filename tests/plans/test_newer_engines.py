# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore from an archive, which has only its manager's version, on a newer engine."""

from __future__ import annotations

import pytest
from cases import RED
from interpreter import Run
from test_plans import Site


@pytest.mark.parametrize(("minimum", "warnings"), [("1.40", 2), ("1.24", 0)])
def test_the_plan_and_the_report_name_a_higher_minimum_api_version(tmp_path, minimum, warnings):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.hosts["m1"]["version"] = "26.1.5"
    archive = site.add_archive("m1")
    site.world.lose("m1")
    site.world.hosts["m1"].update(version="29.7.2", min_api=minimum)
    run = Run(site.world, "restore", {"restore_host": "m1", "swarm_archive": str(archive), "restore_confirmed": True})
    assert not run.failures
    assert sum("WARNING: on m1, engine 29.7.2 refuses" in line for line in run.lines) == warnings
