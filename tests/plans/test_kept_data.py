# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore or replay names the data that it keeps instead of the backup, and fails if that overrules the user."""

from __future__ import annotations

import re

import pytest
from cases import DATA, data_of, replay_with_data, swarm_with_data
from interpreter import Run
from test_own_swarm import output_of, site

pytestmark = pytest.mark.slow

__all__ = ["site"]  # a fixture

KEPT = " instead of restored, because it has survived: "
COMMAND = "If it is damaged or outdated, take the backup: ansible-playbook quorate.swarm.restore_data -e restore_data=volume/db"


def lose_managers(site):
    """The worker survives, with files that were encrypted after the backup."""
    options = swarm_with_data(site)
    site.add_recovery_point(options)
    for name in ("m1", "m2", "m3"):
        site.world.lose(name)
    site.world.hosts["w1"]["data"]["db"] = "encrypted"
    site.world.hosts["w1"]["survivors"] = list(DATA["w1"])
    return {**options, "swarm_recovery_point": "latest", "restore_confirmed": True}


@pytest.mark.parametrize(
    ("taken", "fails"), [([], False), (["all"], False), (["service/db"], False), (["volume/db"], True)]
)
def test_a_survivor_stays_and_fails_only_a_run_that_names_it(site, taken, fails):
    options = {**lose_managers(site), "swarm_data_take_backup": taken}
    for attempt in ("restores the data of m1", "has nothing to restore"):
        run = Run(site.world, "restore", options)
        assert bool(run.failures) is fails, attempt
        assert f"Kept{KEPT}volume db on w1" in output_of(run) and COMMAND in output_of(run), attempt
        assert all(COMMAND in failure for failure in run.failures.values())
        assert data_of(site) == {**DATA, "w1": {**DATA["w1"], "db": "encrypted"}}


@pytest.mark.parametrize(("taken", "fails"), [(["all"], False), (["volume/db"], True)])
def test_so_does_a_replay(site, taken, fails):
    options = {**replay_with_data(site).options, "swarm_data_take_backup": taken}
    site.world.hosts["w1"].update(data={"db": "encrypted"}, survivors=["db"])
    for attempt in ("creates the services", "has nothing to do"):
        run = Run(site.world, "replay", options)
        assert bool(run.failures) is fails, attempt
        assert f"{KEPT}volume db on w1. {COMMAND}" in output_of(run), attempt


def test_a_named_point_replaces_the_data_of_a_survivor(site):
    options = lose_managers(site)
    (point,) = set(re.findall(r"Recovery point (\w+)", output_of(Run(site.world, "restore", options, check=True))))
    run = Run(site.world, "restore", {**options, "swarm_data_points": {"volume/db": point}})
    assert not run.failures and f"{KEPT}volume db" not in output_of(run)
    assert data_of(site)["w1"] == {**DATA["w1"], "db.before-restore": "encrypted"}


def test_a_restore_on_blank_hosts_and_its_rerun_keep_nothing(site):
    options = {**lose_managers(site), "swarm_data_take_backup": ["volume/db"]}
    site.world.lose("w1")
    site.world.hosts["w1"]["survivors"] = []
    for dummy in range(2):
        run = Run(site.world, "restore", options)
        assert not run.failures and "Kept instead" not in output_of(run)
