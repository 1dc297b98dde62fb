# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans give way to the run that has left its label, unless that was long ago."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import backup, rejoin_manager
from ansible_collections.quorate.swarm.tests.unit.hosts import NODES, fleet, play
from ansible_collections.quorate.swarm.tests.unit.workloads import with_workloads

MIDNIGHT = 1767225600  # date -u -d 2026-01-01 +%s


def during_maintenance(minutes, **options):
    labels = {"quorate.swarm.maintenance": "manager active 2026-01-01T00:00:00Z run"}
    nodes = [
        {**each, "labels": labels, "availability": "drain"} if each["hostname"] == "m2" else each for each in NODES
    ]
    return dataclasses.replace(play(with_workloads(fleet(nodes)), **options), now=MIDNIGHT + 60 * minutes)


@pytest.mark.parametrize(("minutes", "method"), [(5, "hot"), (61, "cold")])
def test_auto_stops_no_manager_while_maintain_works_on_one(minutes, method):
    assert list(backup.plan(during_maintenance(minutes, method="auto")).methods.values()) == [method]


def test_a_healthy_manager_does_not_leave_while_maintain_works_on_another():
    with pytest.raises(Refused) as caught:
        rejoin_manager.plan(during_maintenance(5, host="m3", even_if_healthy=True))
    assert caught.value.details == {"nodes": ["m2 (id-m2)"]}
