# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore tells the parking about db, whose data is on w1, and which has another volume on m1."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.host_storage import DataCopy, HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.current_copy import (
    Evidence,
    TaskRun,
    current_copy,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.manifest import Flaw
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.restore.left_data import copies_of_strayed_services
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.restore.restoring import RestoreTarget
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint, PassedOver
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of, use

ORIGINAL = replace(copy_of("db", "w1", use("db", "db", 1)), lineage="original")
STALE = replace(copy_of("db", "m1", use("db", "db")), lineage="other")
SUBSTITUTE = replace(STALE, flaw=Flaw.SUBSTITUTE)
WEB = copy_of("pages", "w1", use("web", "pages", 1))


def planned(on_manager, passed_over=(), **survivors):
    point = point_of(ORIGINAL, WEB, on_manager)
    chosen = ChosenPoint(point, [], passed_over=[PassedOver(copy, point.id, copy.lineage, "") for copy in passed_over])
    targets = [RestoreTarget(copy, point.hostname(copy.node_id), copy.source) for copy in point.copies]
    hosts = {name: HostStorage(name, copies=[copy]) for name, copy in survivors.items()}
    return copies_of_strayed_services(chosen, targets, hosts)


def home_of(copies, history=("w1", "m1")):
    runs = [TaskRun(node, created) for created, node in enumerate(history, 100)]
    found = current_copy(Evidence(runs, {host: copy for host, (copy,) in copies.items()}))
    return found.node_id if found.is_certain else None


def test_a_stale_copy_in_a_complete_point_changes_nothing():
    assert planned(STALE) == {}


@pytest.mark.parametrize("history", [("w1", "m1"), ("m1", "w1", "m1"), ("m1",)], ids="-".join)
@pytest.mark.parametrize(("restored", "passed_over"), [(SUBSTITUTE, []), (STALE, [SUBSTITUTE])])
def test_the_data_that_the_task_had_left_is_current_whatever_its_history(restored, passed_over, history):
    assert home_of(planned(restored, passed_over), history) == "w1"


@pytest.mark.parametrize(("chosen", "home"), [(0, "w1"), (50, "w1"), (1 << 31, "m1")])
def test_only_a_later_decision_keeps_the_task_on_a_surviving_substitute(chosen, home):
    survivor = DataCopy("volume", "db", created=10, filled=10, lineage="other", chosen=chosen)
    assert home_of(planned(SUBSTITUTE, m1=survivor)) == home


def test_other_data_that_survives_in_place_of_the_original_is_not_chosen():
    survivor = DataCopy("volume", "db", created=10, filled=10)
    assert planned(SUBSTITUTE, w1=survivor)["w1"] == [survivor]


def two_strayed_replicas():
    """The second replica has left its data on m2. Its own substitute does not matter to the first."""
    second = replace(copy_of("db", "m2", use("db", "db", 2)), lineage="second")
    point = point_of(second, ORIGINAL, SUBSTITUTE)
    targets = [RestoreTarget(copy, host, copy.source) for copy, host in zip(point.copies, ("m2", "w1", "m1"))]
    return copies_of_strayed_services(ChosenPoint(point, []), targets, {})


def test_replicas_without_a_history_are_not_all_sent_to_one_volume():
    assert home_of(two_strayed_replicas(), history=("m1",)) is None


@pytest.mark.parametrize("home", ["w1", "m2"])
def test_a_replica_returns_to_the_data_in_its_own_history(home):
    assert home_of(two_strayed_replicas(), history=(home, "m1")) == home
