# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the summary callback lays out the next step."""

from __future__ import annotations

import pytest
import yaml

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.screen import Screen
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import NextStep


@pytest.mark.parametrize("width", [0, 40, 160])
def test_the_variables_of_a_job_can_be_pasted_as_yaml(width):
    lines = []
    screen = Screen(lambda line, tone: lines.append(line), width)

    screen.suggest(NextStep("carry out the plan", "restore_confirmed: true\nrestore_at: 42"))

    pasted = "\n".join(lines).removeprefix("To carry out the plan:")
    assert yaml.safe_load(pasted) == {"restore_confirmed": True, "restore_at": 42}
