# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.stores import (
    current_stores_of,
    is_host_store,
    removal_label,
    store_for,
    stores_of,
)

SWARM = "w7bf9haf9a6o72zfbmgs686wv"
NEW_YEAR = 1767225600


def test_the_name_is_as_the_format_describes_it():
    """The last part is from: printf web-1.example.org | sha256sum"""
    assert store_for(SWARM, "web-1.example.org", []) == "volumes-w7bf9haf-web_1_example_org-84a03cf5"


@pytest.mark.parametrize("host", ["../points", "W1", "w-1", "w.1", "2001:db8::1", "büro", "w1\n", "x" * 300])
def test_any_inventory_name_gives_a_safe_name_of_its_own(host):
    store = store_for(SWARM, host, [])
    assert is_host_store(store) and store.isascii() and "/" not in store and len(store) < 100
    assert stores_of(host, [store]) == [store]
    assert not any(stores_of(other, [store]) for other in ("w1", "w_1", "x" * 299))


def test_each_removal_begins_a_new_store_also_after_a_restore_has_lost_its_label():
    first = store_for(SWARM, "w1", [])
    labels = [removal_label("w1", NEW_YEAR), removal_label("w2", NEW_YEAR + 60)]
    second = store_for(SWARM, "w1", [first], labels)
    assert second == f"{first}-20260101T000000Z"
    assert store_for(SWARM, "w1", [first, second]) == second
    assert store_for(SWARM, "w1", [first, second], [removal_label("w1", NEW_YEAR + 1)]) == f"{first}-20260101T000001Z"
    assert current_stores_of("w1", [first, second, "volumes"]) == [second]


def test_namesakes_in_two_swarms_do_not_share_a_store():
    own, other = (store_for(swarm, "w1", []) for swarm in (SWARM, "another"))
    assert store_for(SWARM, "w1", [other]) == own != other
    assert current_stores_of("w1", [own, other], SWARM) == [own]
