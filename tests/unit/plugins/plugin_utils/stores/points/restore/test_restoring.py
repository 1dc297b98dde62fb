# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.target import RestoreTarget, name_on
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore import restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.restoring import HostSteps
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, data_play, point_of, use
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE


@pytest.mark.parametrize(
    ("template", "slots", "before", "after"),
    [
        ("w1-data", [1], "w1-data", "w1-data"),
        ("q-{{.Task.Slot}}", [2], "q-2", "q-2"),
        ("w1-{{.Node.Hostname}}", [1], "w1-w1", "w1-new"),
        ("/srv/{{ .Node.Hostname }}", [1], "/srv/w1", "/srv/new"),
        ("/srv/{{.Node.Hostname}}/", [1], "/srv/w1", "/srv/new"),
        ("v-{{.Node.ID}}", [0], "v-id-w1", "v-NODE"),
        ("{{.Node.Hostname}}-{{.Task.Slot}}", [0], "w1-id-w1", "new-NODE"),
        ("{{.Node.Hostname}}-{{.Task.Slot}}", [3], "w1-3", "new-3"),
        ("{{.Node.Hostname}}-{{.Task.Slot}}", [], "w1-3", "new-3"),
        ("{{.Service.Name}}-{{.Service.ID}}", [1], "db-id-db", "db-SERVICE"),
    ],
)
def test_a_volume_gets_the_name_that_its_task_will_mount(template, slots, before, after):
    copy = copy_of(before, "w1", use("db", template, *slots))
    assert name_on(point_of(copy), copy, "NODE", "new", {"db": "SERVICE"}) == after


def test_two_copies_cannot_have_one_target():
    point = point_of(copy_of("db", "w1"), copy_of("db", "w2"))
    with pytest.raises(Refused, match="volume db of w1 and volume db of w2 would both be restored on m1"):
        restoring.host_steps(
            data_play(), point, [RestoreTarget(each, "m1", "db") for each in point.copies], [], "restore"
        )


@pytest.mark.parametrize(
    ("method", "overrides", "expected"),
    [("dump", {}, ("load", "db")), ("dump", {"db": {"restore": "fixed"}}, ("fixed", "db")), ("pause", {}, ("", ""))],
)
def test_a_dump_is_restored_by_the_service_that_made_it(method, overrides, expected):
    """The service elsewhere has a volume of the same name on another node."""
    uses = use("admin", "db", 1, read_only=True), use("elsewhere", "db"), use("db", "db", 1)
    copy = copy_of("db", "w1", *uses, method=method)
    point = point_of(copy, admin="wrong", elsewhere="wrong", db="load")
    step = restoring.snapshot_step(data_play(swarm_data_services=overrides), point, [RestoreTarget(copy, "w1", "db")])
    assert (step.restore, step.image) == expected


@pytest.mark.parametrize("result", [UNREACHABLE, {"skipped": True}, {"failed": True, "msg": "full"}, None])
def test_a_host_with_work_and_no_result_is_a_failure(result):
    play = data_play(task_results={"restored": {"w1": result} if result else {}})
    (failure,) = restoring.describe(play, "restored", {"w1": HostSteps()}, is_done=True).failures
    assert failure.startswith("w1: ")
