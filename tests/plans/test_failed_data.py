# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that cannot be restored holds back its services, and fails the run at its end."""

from __future__ import annotations

import pytest
import simulated_modules
from cases import members, replay_with_data, restore_with_data
from interpreter import Run
from test_plans import Site


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path, None)


def test_a_restore_brings_the_managers_back_and_fails_until_the_data_is_there(site):
    """The simulated restore does not park db, so its worker is kept out."""
    case = restore_with_data(site)
    site.world.hosts["w1"]["command_fails"] = "no such image"
    for dummy in range(2):
        run = Run(site.world, "restore", case.options)
        assert "no such image" in run.failures["m1"]
        assert members(site) == {"m1": True, "m2": True, "m3": True}
        assert run.answers["quorate_restore"]["good"] is False


def test_a_replay_creates_no_service_without_its_data(site, monkeypatch):
    case, excluded, create = replay_with_data(site), [], simulated_modules.MODULES["swarm_bring_back"]

    def record(call):
        excluded.extend([] if call.check else [call.options["but"]])
        return create(call)

    monkeypatch.setitem(simulated_modules.MODULES, "swarm_bring_back", record)
    site.world.hosts["w1"]["command_fails"] = "no such image"
    for dummy in range(2):  # the second run has no object to create
        run = Run(site.world, "replay", {**case.options, "replay_except": "service/a, service/b"})
        assert "no such image" in run.failures["m1"]
    assert excluded == [["service/a", "service/b", "service/db"]]
