# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which playbook a schedule runs if the user names none."""

from __future__ import annotations

import re
from typing import Any

import pytest
from cases import schedule
from simulated_site import Site


def scheduled_playbooks(site: Site) -> list[str]:
    units = (site.world.root("m1") / "etc/systemd/system").glob("*.service")
    return [name for unit in units for name in re.findall(r"ExecStart=.* quorate\.swarm\.(\w+)", unit.read_text())]


@pytest.mark.parametrize("trial", [True, False])
def test_a_data_repository_turns_the_one_timer_into_a_data_backup(site: Site, trial: bool) -> None:
    options = {**schedule(site).options, "schedule_trial": trial}
    assert site.play("schedule", **options).status == 0
    assert scheduled_playbooks(site) == ["backup"]
    site.variables["swarm_data_repository"] = "/srv/data"
    assert site.play("schedule", **options).status == 0
    assert scheduled_playbooks(site) == ["backup_data"]


@pytest.mark.slow
def test_without_a_trial_a_file_of_settings_needs_a_named_playbook(site: Site) -> None:
    options: dict[str, Any] = {
        **schedule(site).options,
        "schedule_trial": False,
        "schedule_arguments": ["-e", "@a.yml"],
    }
    refused = site.play("schedule", **options)
    assert (refused.status, scheduled_playbooks(site)) == (2, [])
    site.variables["swarm_data_repository"] = "/srv/data"
    for remedy, playbook in (("one", "backup_data"), ("none", "backup")):
        option = re.search(rf"If it has {remedy}, add -e (\S+\w)\.", refused.output)
        assert option and site.play("schedule", option[1], **options).status == 0
        assert scheduled_playbooks(site) == [playbook]
