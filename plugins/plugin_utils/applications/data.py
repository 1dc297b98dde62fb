# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks that have left their data."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.observation import Observation
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.problem import Problem


def problems(seen: Observation) -> list[Problem]:
    return []
