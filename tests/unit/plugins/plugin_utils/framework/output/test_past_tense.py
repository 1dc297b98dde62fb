# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress lines say what was done."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.past_tense import in_past_tense


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("Back up the selected manager", "Backed up the selected manager"),
        ("Copy the last changes, and verify the copy", "Copied the last changes, and verified the copy"),
        ("Stop the timer", "Stopped the timer"),
        ("Demote and remove the unreachable manager", "Demoted and removed the unreachable manager"),
        ("Rotate the root CA and the join tokens", "Rotated the root CA and the join tokens"),
        ("Check that the engine can start again", "Checked that the engine can start again"),
        ("Take the node out of service", "Took the node out of service"),
    ],
)
def test_only_the_verbs_of_the_step_change(name, expected):
    assert in_past_tense(name) == expected
