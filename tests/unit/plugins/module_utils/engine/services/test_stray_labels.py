# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.stray_labels import stray_labels
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service

RECIPE = "quorate.swarm.backup.recipe"


@pytest.mark.parametrize(
    ("of_service", "of_container", "expected"),
    [
        ([], [RECIPE], [(RECIPE, True)]),
        (["quorate.swarm.recipe"], [], [(RECIPE, False)]),
        (["quorate_swarm_bakup"], [], [("quorate.swarm.backup", False)]),
        (["qourate.swarm.backup"], [], [("quorate.swarm.backup", False)]),
        ([RECIPE], [RECIPE], []),
        (["com.docker.stack.image", "docker-volume-backup.exclude", "backup"], ["swarm.cronjob"], []),
        (
            [f"quorate.swarm.{name}" for name in ("restoring", "hold", "held", "parked", "scaled", "move", "placing")],
            [],
            [],
        ),
    ],
)
def test_stray_labels(of_service, of_container, expected):
    service = api_service(
        "db", labels=dict.fromkeys(of_service, "x"), container={"Labels": dict.fromkeys(of_container, "x")}
    )
    assert [(label.meant, label.is_on_container) for label in stray_labels(service["Spec"])] == expected
