# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that has got a new name and kept its volume, or that is just being removed."""

from __future__ import annotations

from unittest import mock

import pytest
from cases import DATA, data_of
from remedies.findings import change_facts
from remedies.of_health_data import backed_up
from remedies.user import User
from simulated_modules import MODULES


@pytest.mark.parametrize("name", ["service/orders", "service/db", "volume/db"])
def test_its_data_is_restored_without_a_hint_to_start_a_second_writer(tmp_path, name):
    user = User(tmp_path)
    applications = backed_up(user)
    applications["orders"] = applications.pop("db")
    user.world.hosts["w1"]["data"]["db"] = "spoilt"
    plan = user.run("restore_data", restore_data=name)
    restored = user.confirm(plan)
    assert "bring_back" not in plan.output + restored.output and "Running again: orders" in restored.output
    assert data_of(user)["w1"]["db"] == DATA["w1"]["db"]


def test_a_backup_survives_a_service_that_is_removed_while_the_facts_are_gathered(tmp_path):
    user = User(tmp_path)
    backed_up(user)

    def without_db(call, facts):
        if facts.get("data"):
            facts["data"]["services"] = [each for each in facts["data"]["services"] if each["id"] != "id-of-db"]

    with mock.patch.dict(MODULES):
        change_facts(without_db)
        backup = user.run("backup_data")
    assert not backup.failed, backup.output
