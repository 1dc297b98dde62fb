# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which machine replaces which node."""

from __future__ import annotations

import dataclasses
import random

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_map import (
    Machine,
    Match,
    NodeMap,
    former_nodes,
    successor_of,
)

OLD = Machine("old", "db1", "db1.example.org", frozenset(["192.0.2.1"]))
SAME = Machine("old", "renamed")
REJOINED = Machine("new", "renamed", former_ids=frozenset(["old"]))
REBUILT = Machine("new", "DB1", addresses=frozenset(["192.0.2.1"]))
NAMESAKE = Machine("other", "db1", addresses=frozenset(["192.0.2.2"]))
STOPPED = Machine(aliases=frozenset(["db1"]))
IN_INVENTORY = Machine(hostname="fresh", host="db1.example.org")


def node(node_id, hostname, address, state="ready"):
    return Node.from_api(
        {"ID": node_id, "Description": {"Hostname": hostname}, "Status": {"State": state, "Addr": address}}
    )


@pytest.mark.parametrize(
    ("machines", "expected"),
    [
        ([REJOINED, SAME, REBUILT], SAME),
        ([REBUILT, REJOINED], REJOINED),
        ([NAMESAKE, REBUILT], REBUILT),
        ([IN_INVENTORY, NAMESAKE], NAMESAKE),
        ([IN_INVENTORY, Machine("x", "y")], IN_INVENTORY),
        ([STOPPED], STOPPED),
        ([dataclasses.replace(SAME, is_up=False), NAMESAKE], NAMESAKE),
        ([NAMESAKE, dataclasses.replace(NAMESAKE, node_id="third")], None),
        ([Machine()], None),
    ],
)
def test_the_strongest_single_match_wins(machines, expected):
    assert successor_of(OLD, machines) == expected


def test_nothing_matches_by_what_is_unknown():
    assert Machine(former_ids=frozenset([""])).match(Machine()) is Match.NONE


def random_swarm(rng):
    """Hosts whose names repeat, each of which has joined up to three times. Returns all entries, by address."""
    entries = {}
    for number in range(1, rng.randint(2, 6)):
        hostname, address = rng.choice(["a", "b", "ubuntu"]), f"192.0.2.{number}"
        old = [node(f"{number}-{each}", hostname, address, "down") for each in range(rng.randint(0, 2))]
        entries[address] = [*old, node(f"{number}", hostname, address)]
    return entries


def test_a_host_replaces_its_own_entries_and_never_those_of_a_namesake():
    for seed in range(100):
        rng = random.Random(seed)
        entries = random_swarm(rng)
        listed = [each for own in entries.values() for each in own]
        rng.shuffle(listed)
        nodes = NodeMap({}, listed)
        for *old, present in entries.values():
            assert {each.id for each in former_nodes(Machine.of(present), listed)} == {each.id for each in old}, seed
            assert all(nodes.of(each.id) == present for each in (*old, present)), seed


def test_a_removed_node_is_replaced_only_if_its_name_is_unique():
    for seed in range(100):
        present = [own[-1] for own in random_swarm(random.Random(seed)).values()]
        namesakes = [each for each in present if each.hostname == "a"]
        nodes = NodeMap({"gone": "a"}, present)
        assert nodes.of("gone") == (namesakes[0] if len(namesakes) == 1 else None), seed
        assert nodes.of("gone", Match.ADDRESS) is None, seed
