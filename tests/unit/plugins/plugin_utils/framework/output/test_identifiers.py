# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""IDs and fingerprints are shortened only where that loses nothing."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.identifiers import Identifiers

RED = "pfx28r8ohi0acf59oq8h68ee4"
BLUE = "b81xyuaw2w8ts4xbua245jx3n"
KEY = "uk1:813692f3" + "0" * 24


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (f"Swarm {RED} was backed up.", "The swarm was backed up."),
        (f"  swarm {RED} on m1: FAILED: no space", "  m1: FAILED: no space"),
        (f"WARNING: swarm {RED}: m3 is down", "WARNING: m3 is down"),
        (f"Could not restore swarm {RED}: no key", "Could not restore the swarm: no key"),
        (f"m1 has left the swarm {RED}", "m1 has left the swarm"),
        (f"rotated from {KEY} (not {KEY}).", "rotated from 813692f3 (not 813692f3)."),
    ],
)
def test_one_swarm_needs_no_id(text, expected):
    assert Identifiers().shorten(text) == expected


@pytest.mark.parametrize(
    "text",
    [
        f"Archive: /srv/swarm_{RED}_node_20270104T134021Z.tar.gz",
        f"add -e swarm_archive_cluster_id={RED} -e fingerprint={KEY}",
        f"the archive is of swarm {RED}, but m1 is in swarm {BLUE}",
    ],
)
def test_file_names_commands_and_comparisons_stay(text):
    assert Identifiers().shorten(text) == text


def test_a_swarm_keeps_its_id_if_the_hosts_are_in_another():
    identifiers = Identifiers()
    identifiers.learn([BLUE])
    assert identifiers.shorten(f"Swarm {RED} has 2 archives") == f"Swarm {RED} has 2 archives"


def test_only_a_node_with_a_name_of_its_own_loses_its_id():
    identifiers = Identifiers()
    identifiers.learn_nodes(["id-w1"])
    assert identifiers.shorten("w1 (id-w1) and m3 (id-old) are down (cold)") == "w1 and m3 (id-old) are down (cold)"
