# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of the repository that release 1.0.0 wrote, whose tags have neither sizes nor contents."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import NARROW, WHOLE, unpacked


@needs("restic")
def test_released_points_are_described_by_their_manifests(tmp_path):
    overview = read_overview(unpacked(tmp_path), inspect=20)
    narrow, whole = overview.points
    assert [(each.id, each.state) for each in overview.points] == [(NARROW, "complete"), (WHOLE, "complete")]
    assert 0 < narrow.size < whole.size and not overview.problems
    assert [each.split()[1] for each in narrow.content if each.startswith("volume")] == ["notes"]
