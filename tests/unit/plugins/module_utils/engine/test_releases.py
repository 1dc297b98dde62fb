# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node, version_tuple
from ansible_collections.quorate.swarm.plugins.module_utils.engine.releases import (
    DEFECTS,
    Profile,
    defects_of,
    defects_of_upgrade,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node

MIB = 1 << 20


def node(name: str, version: str, **facts: Any) -> Node:
    return dataclasses.replace(Node.from_api(api_node(name, **facts)), engine_version=version)


def ids(profile: Profile) -> list[str]:
    return [defect.id for defect in defects_of(profile)]


@pytest.mark.parametrize("defect", DEFECTS, ids=lambda defect: defect.id)
def test_each_defect_can_be_met_and_is_mended(defect: Any) -> None:
    wanted: dict[str, Any] = {
        {"large_snapshot": "snapshot_size"}.get(need, need): 5 * MIB for need in defect.needs if need != "mixed_engines"
    }
    for first, fixed in defect.versions:
        assert not fixed or version_tuple(first) < version_tuple(fixed)
        others = [fixed] if "mixed_engines" in defect.needs else [first]
        profile = Profile(managers=[first, *others], workers=others, **wanted)
        assert defect in defects_of(profile)
        assert defect not in defects_of(dataclasses.replace(profile, managers=[fixed], workers=[fixed]))
        for need in wanted:
            without: dict[str, Any] = {need: False}
            assert defect not in defects_of(dataclasses.replace(profile, **without))
    assert defect.severity in ("error", "warning", "info")
    assert defect.source.startswith("https://")


def test_names_are_unique() -> None:
    assert len({defect.id for defect in DEFECTS}) == len(DEFECTS)


@pytest.mark.parametrize(
    ("version", "size", "found"),
    [
        ("29.0.4", 5 * MIB, False),
        ("29.1.0", 5 * MIB, True),
        ("29.4.3", 5 * MIB, True),
        ("29.4.3", 4 * MIB, False),
        ("29.5.0", 5 * MIB, False),
        ("29.10.0", 5 * MIB, False),
        ("29.2.1+dfsg1-2", 5 * MIB, True),
    ],
)
def test_large_snapshot(version: str, size: int, found: bool) -> None:
    nodes = [node("m1", version, role="manager")]
    assert ("snapshot_corrupted" in ids(Profile.of(nodes, snapshot_size=size))) is found


def test_a_worker_does_not_send_snapshots() -> None:
    assert "snapshot_corrupted" not in ids(Profile(["29.5.0"], ["29.2.1"], snapshot_size=5 * MIB))


def test_nodes_that_are_down_do_not_count() -> None:
    nodes = [node("m1", "28.5.2", role="manager"), node("w1", "19.03.8", state="down"), node("w2", "28.5.2")]
    assert Profile.of(nodes, autolock=True) == Profile(["28.5.2"], ["28.5.2"], autolock=True)


@pytest.mark.parametrize(
    ("version", "met"),
    [
        ("28.5.2", []),
        (
            "29.2.0",
            ["snapshot_corrupted", "encrypted_networks_split", "names_lost_after_outage", "old_clients_refused"],
        ),
        ("29.4.0", ["snapshot_corrupted", "names_lost_after_outage", "old_clients_refused"]),
        ("29.7.2", ["names_lost_after_outage", "old_clients_refused"]),
        ("29.8.0", ["old_clients_refused"]),
        ("29.10.0", ["old_clients_refused"]),
    ],
)
def test_upgrade(version: str, met: list[str]) -> None:
    """What a swarm has already is no reason against an upgrade."""
    profile = Profile(
        ["26.1.5"], ["26.1.5"], snapshot_size=5 * MIB, encrypted_networks=True, autolock=True, socket_clients=True
    )
    assert [defect.id for defect in defects_of_upgrade(profile, version)] == met


def test_upgrade_away_from_what_separates_networks() -> None:
    """It is met on the way only."""
    profile = Profile(["29.1.3"], ["29.1.3"], encrypted_networks=True)
    assert "encrypted_networks_split" not in ids(profile)
    assert [defect.id for defect in defects_of_upgrade(profile, "29.10.0")] == ["encrypted_networks_split"]


@pytest.mark.parametrize(
    ("version", "found"), [("29.5.3", False), ("29.6.0", True), ("29.6.2", True), ("29.7.0", False)]
)
def test_a_worker_rejects_an_image_that_it_has(version: str, found: bool) -> None:
    assert ("local_image_rejected" in ids(Profile(["29.10.0"], [version]))) is found
