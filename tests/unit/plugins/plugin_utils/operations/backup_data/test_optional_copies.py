# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read-only bind mounts, from their selection to their restore."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.new_point import NewPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore_data import planner as restore_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.verify_backup.trials import Trials
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.readiness.forecast import forecast
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.lost_swarm import DataPlan
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import CREATED, app, data_play, fresh, mount, swarm_of

PATH = "/opt/web/site.conf"
FILE = mount(PATH, "/site.conf", ReadOnly=True)
README = {"swarm_data_select": ["all"], "swarm_data_bind_mounts": True}
ONE = {"keep_last": 1}


def deploy(history, *nodes, volumes=(), **more):
    history.run("web", *nodes, source=PATH)
    history.apps["web"] = app("web", FILE, *volumes, on=nodes, **more)
    for node in nodes:
        history.data[node].update({name: Stored(name + node) for name in (PATH, *volumes)})


@pytest.fixture
def history(tmp_path):
    made = History(tmp_path)
    made.run("db", "m1")
    deploy(made, "w1")
    return made


def files_after_restore(history, names=("m1", "w1", "w2"), **nodes):
    """The node whose file each host gets."""
    point = history.read()
    play = hosts.play({name: fresh(name) for name in names})
    plan = DataPlan.of(play, ChosenPoint(point, []), Succession.of(point.nodes, play.infos, nodes, "restore_nodes"), {})
    steps = ((host, step) for host, own in plan.hosts.items() for step in own.snapshots if step.optional)
    return {host: history.content_of(step).removeprefix(PATH) for host, step in steps}


@pytest.mark.parametrize(
    ("others", "options", "reason"),
    [
        ([], {"swarm_data_bind_mounts": False}, "read-only"),
        ([], {"swarm_data_select": ["service/other"]}, "read-only"),
        ([], {"swarm_disposable_volumes": ["web:/opt/web"]}, "not needed"),
        ([], {"facts": {"w1": {"read_only_paths": {PATH: "it is huge"}}}}, "it is huge. Name it in swarm_data_select"),
        ([app("panel", "/opt")], {}, "a part of bind mount /opt"),
        ([app("db", f"{PATH}/db")], {}, "shares files"),
    ],
)
def test_what_gets_no_optional_copy(others, options, reason):
    play = data_play(app("web", FILE), *others, **{**README, **options})
    selection = DataSelection(swarm_of(play), play.shared)
    (item,) = (item for item in selection.swarm.items if item.data.source == PATH)
    assert reason in selection.why_skipped(item) and not selection.optional and not selection.failures


def test_a_node_with_only_such_files_fails_no_backup():
    results = {"saved": {"w1": {"failed": True, "msg": "no restic"}}}
    play = data_play(app("web", FILE), task_results=results, **README)
    new = NewPoint(play, swarm_of(play).swarm, CREATED)
    assert "no restic" in "".join(new.optional_notes) and "w1" not in "".join(new.manifest().failures)


@pytest.mark.parametrize(
    "event",
    [lambda history: history.data["w1"].clear(), lambda history: history.down.add("w1"), deploy],
    ids=["vanished", "silent node", "scaled to 0"],
)
def test_a_copy_that_cannot_be_renewed_serves_for_a_time(history, event):
    history.back_up(keep=ONE)
    event(history)
    assert all(history.back_up(keep=ONE).point.is_complete for dummy in range(2))
    assert files_after_restore(history)["w2"] == "w1" and len(history.ids()) == 2
    history.back_up(keep=ONE, hours=24 * 90)
    assert len(history.ids()) == 1


def test_a_moved_task_a_shrunk_file_and_a_removed_service_keep_no_point(history):
    history.back_up(keep=ONE)
    deploy(history, "w2")
    assert history.back_up(keep=ONE).point.is_complete
    history.data["w2"][PATH].size = 1
    history.back_up(keep=ONE, swarm_data_exclude=["*.tmp"])
    assert set(files_after_restore(history).values()) == {"w2"}
    del history.services["web"]
    history.back_up(keep=ONE)
    assert len(history.ids()) == 1 and not history.notes


def test_a_narrow_backup_and_a_system_file_leave_no_gap(history):
    history.apps["web"] = app("web", FILE, mount("/etc/passwd", ReadOnly=True))
    history.back_up()
    history.back_up("service/db")
    services = forecast(ChosenPoint(history.read(), [])).services
    assert not [gap for service in services for gap in service.gaps if gap.subject.startswith("/")]


@pytest.mark.parametrize(
    ("shape", "names", "expected"),
    [
        ({}, ["m1", "w1", "w2", "w3"], ["m1", "w1", "w2", "w3"]),
        ({}, ["m1"], ["m1"]),
        ({"constraints": ["node.role==worker"]}, ["m1", "w2", "w3"], ["w2", "w3"]),
        ({"constraints": ["node.hostname==w1"]}, ["m1", "w1", "w3"], ["w1"]),
        ({"constraints": ["node.hostname==w1"]}, ["m1"], []),
        ({"volumes": ["pages"]}, ["m1", "w1", "w2"], ["w1"]),
    ],
)
def test_the_file_goes_wherever_its_service_may_start(history, shape, names, expected):
    deploy(history, "w1", **shape)
    history.back_up()
    assert sorted(files_after_restore(history, names)) == expected


def test_the_file_follows_a_task_back_to_the_data_that_it_has_left(history):
    for node in ("w1", "w2"):
        deploy(history, node, volumes=["pages"])
        history.back_up()
    assert "w1" in files_after_restore(history)


def test_each_host_gets_its_own_file_even_if_it_replaces_two_nodes(history):
    deploy(history, "m1", "w1", "w2", is_global=True)
    history.back_up()
    assert files_after_restore(history, ["m1", "w2"], w1="w2") == {"m1": "m1", "w2": "w2"}


def test_a_check_command_does_not_see_the_file(history):
    deploy(history, "w1", volumes=["pages"], check="true")
    history.back_up()
    steps = Trials(data_play(), history.read(), []).steps
    assert [step.source for trial in steps.trials for step in trial.mounts] == ["pages"] and len(steps.snapshots) == 3


def live_plan(history, name, **more):
    """Whether the file is only restored if missing, and the number of services that stop."""
    results = {"point": {"m1": encode(ChosenPoint(history.read(), []))}, "staged": {}}
    plan = restore_data.plan(data_play(history.apps["web"], task_results=results, restore_data=[name], **more))
    return [step.optional for step in plan.steps["w1"].snapshots if step.data[0].source == PATH], len(plan.services)


def test_restore_data_replaces_the_file_only_by_its_exact_path(history):
    history.back_up()
    present = {"w1": {"read_only_paths": {PATH: ""}}}
    assert live_plan(history, "service/web") == live_plan(history, "/opt") == ([True], 0)
    assert live_plan(history, PATH, facts=present) == ([False], 1)
    with pytest.raises(Refused, match=f"-e restore_data={PATH}"):
        live_plan(history, "service/web", facts=present)
    deploy(history, "w1", volumes=["pages"])
    with pytest.raises(Refused, match="has no data of service/web"):
        live_plan(history, "service/web")
    history.back_up()
    assert live_plan(history, "service/web") == ([True], 1)
    assert live_plan(history, "service/web", facts=present) == ([], 1)
