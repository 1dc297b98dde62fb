# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore tells the parking about db, whose data is on w1, and which has another volume on m1."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import DataCopy, HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.current_copy import TaskRun
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.data_location import DataLocator
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.left_data import (
    copies_of_strayed_services,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.target import RestoreTarget
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Flaw
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint, PassedOver
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of, use
from ansible_collections.quorate.swarm.tests.unit.task_history import History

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


def homes_of(copies, *histories):
    """Where each replica certainly has its data, given the hosts on which it has run."""
    swarm = History("db", hosts="abc")
    node_ids = dict(zip(("m1", "m2", "w1"), swarm.ids.values()))
    names = {node_id: host for host, node_id in node_ids.items()}
    hosts = {node_id: HostStorage(host, copies=copies.get(host, ())) for host, node_id in node_ids.items()}
    runs = {}
    for slot, history in enumerate(histories, 1):
        runs[slot] = [TaskRun(node_ids[host], created) for created, host in enumerate(history, 100)]
    workloads = swarm.workloads()
    found = DataLocator(workloads, hosts).of_runs(workloads.services[0], runs)
    return [names[task.home] if task.is_certain else None for task in found.values()]


def home_of(copies, history=("w1", "m1")):
    return homes_of(copies, history)[0]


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


def test_stock_files_in_place_of_the_original_do_not_send_a_task_to_its_substitute():
    assert planned(SUBSTITUTE, w1=DataCopy("volume", "db", created=10, filled=10)) == planned(SUBSTITUTE)


def test_other_data_that_survives_in_place_of_the_original_is_not_chosen():
    survivor = DataCopy("volume", "db", created=10, filled=10, lineage="other", replaced=["original"])
    assert planned(SUBSTITUTE, w1=survivor)["w1"] == [survivor]


def two_strayed_replicas(slot_on_m2=2):
    """A second copy has been left on m2."""
    second = replace(copy_of("db", "m2", use("db", "db", slot_on_m2)), lineage="second")
    point = point_of(second, ORIGINAL, SUBSTITUTE)
    targets = [RestoreTarget(copy, host, copy.source) for copy, host in zip(point.copies, ("m2", "w1", "m1"))]
    return copies_of_strayed_services(ChosenPoint(point, []), targets, {})


@pytest.mark.parametrize("first", [("m1",), ("w1", "m1")], ids="-".join)
@pytest.mark.parametrize("second", [("m1",), ("m2", "m1"), ("m2",)], ids="-".join)
def test_each_replica_gets_the_data_that_the_point_counts_for_it(first, second):
    assert homes_of(two_strayed_replicas(), first, second) == ["w1", "m2"]


@pytest.mark.parametrize(("first", "second"), [(("m2", "m1"), ("m2",)), (("m1",), ("w1", "m1")), (("m2",), ("m2",))])
def test_a_visit_to_the_data_of_another_replica_changes_nothing(first, second):
    assert homes_of(two_strayed_replicas(), first, second) == ["w1", "m2"]


def test_two_copies_of_one_slot_are_no_proof():
    """Copies from different points can name the same slot."""
    assert homes_of(two_strayed_replicas(slot_on_m2=1), ("m1",), ("m1",)) == [None, None]


@pytest.mark.parametrize("home", ["w1", "m2"])
def test_the_history_decides_between_two_copies_of_one_slot(home):
    assert home_of(two_strayed_replicas(slot_on_m2=1), history=(home, "m1")) == home


def replicas_without_a_substitute(*failures):
    second = replace(copy_of("db", "m1", use("db", "db", 2)), lineage="second")
    point = replace(point_of(second, ORIGINAL, WEB), failures=list(failures))
    targets = [RestoreTarget(copy, point.hostname(copy.node_id), copy.source) for copy in point.copies]
    return copies_of_strayed_services(ChosenPoint(point, []), targets, {})


def test_a_replica_returns_from_the_volume_of_another():
    copies = replicas_without_a_substitute("Task db.1 has left its volume db on w1")
    assert homes_of(copies, ("w1", "m1"), ("m1",)) == ["w1", "m1"]


@pytest.mark.parametrize("hosts", [["w1", "m1"], ["m1", "w1"]], ids="-".join)
def test_another_failure_moves_no_replica_that_has_data_of_its_own(hosts):
    copies = replicas_without_a_substitute("The image of web was not saved")
    assert homes_of(copies, *([host] for host in hosts)) == hosts


def test_replicas_in_a_complete_point_change_nothing():
    assert replicas_without_a_substitute() == {}
