# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With rotate_unlock_key_only, a key is rotated only while it is one of those named."""

from __future__ import annotations

import pytest
from cases import CASES, KEY, RED
from interpreter import Run
from simulated.facts import fingerprint
from test_plans import Site

CURRENT = fingerprint(KEY)
OTHER = "uk1:" + "0" * 32


@pytest.mark.parametrize(
    ("exposed", "is_rotated"),
    [("", True), (CURRENT, True), (OTHER, False), ([OTHER, CURRENT], True), ([OTHER], False)],
)
def test_only_an_exposed_key_is_rotated(tmp_path, exposed, is_rotated):
    site = Site(tmp_path, None)
    options = {**CASES["rotate_unlock_key"](site).options, "rotate_unlock_key_only": {RED: exposed}}
    assert Run(site.world, "rotate_unlock_key", options).failures == {}
    assert (site.world.swarms[RED]["key"] != KEY) == is_rotated
