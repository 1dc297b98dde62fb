# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of restore_data about the choice of copies, and about restores that were interrupted."""

from __future__ import annotations

import dataclasses
import json
import time
from unittest import mock

import pytest
from cases import DATA, RED, data_of, swarm_with_data
from simulated import data as simulated_data
from simulated_modules import MODULES
from test_best_copies import verify
from test_cancel_restore import RESTORING, kill, queue_of

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from remedies.listing import no_remedy, remedy, tested_by

PLAN = "plugin_utils/operations/restore_data/planner.py"
CHOICE = "plugin_utils/stores/points/restore/choice_lines.py"
HISTORY = "plugin_utils/stores/points/choice/history.py"
UNDOING = "plugin_utils/stores/points/restore/undoing.py"
UNFINISHED = "plugin_utils/stores/points/restore/unfinished_restore.py"
QUEUE = {"restore_data": "service/queue"}
CONFIRMED = {"restore_data_confirmed": True}
IN_PLACE = "tests/scenarios/test_large_data.py"

tested_by(f"{IN_PLACE}::test_an_interrupted_restore_in_place_is_finished_and_then_undone", UNDOING, "To get it back")
tested_by(
    f"{IN_PLACE}::test_a_restore_in_place_that_can_be_neither_finished_nor_undone_is_given_up",
    UNDOING,
    "-e restore_data_give_up=true",
)
no_remedy("a warning of a plan", UNDOING, "gives up an unfinished undo")
no_remedy("what was attempted", UNDOING, "use restore_data_undo")
no_remedy("what was attempted", HISTORY, "in swarm_data_points")
no_remedy("finds commands in stored text", "plugin_utils/stores/points/point/manifest.py", "ansible-playbook", " -e ")


def back_up(user, content="first queue", *, days_ago=1):
    """Back up the swarm with this content in the volume queue-1, and return the ID of the recovery point."""
    if not user.inventory:
        user.inventory = swarm_with_data(user)
    user.world.hosts["m1"]["data"]["queue-1"] = content
    with mock.patch("time.time", return_value=time.time() - days_ago * 86400):
        user.run("backup_data")
    return max(manifest["id"] for dummy, manifest in _manifests(user))


def _manifests(user):
    for file in user.controller.glob("repository/points/*.json"):
        files = json.loads(file.read_text())["files"]
        if "manifest.json" in files:
            yield file, json.loads(files["manifest.json"])


def queue_content(user):
    return data_of(user)["m1"]["queue-1"]


def crash_queue_on_corrupt_data(user):
    """Return a patch with which the service queue fails for as long as its volume has the content `corrupt`."""
    inspect = MODULES["swarm_info"]
    listed = simulated_data.applications_of

    def is_corrupt(world):
        return world.hosts["m1"].get("data", {}).get("queue-1") == "corrupt"

    def with_failed_task(call):
        services = listed(call)
        failed = {"ID": "ended", "ServiceID": "id-of-queue", "Slot": 1, "Status": {"State": "failed"}}
        for service, tasks in services:
            if service["Spec"]["Name"] == "queue" and tasks and is_corrupt(call.world):
                tasks.append(Task.from_api({**failed, "NodeID": tasks[0].node_id, "DesiredState": "shutdown"}))
        return services

    def swarm_info(call):
        for swarm in call.world.swarms.values():
            swarm["running"] = {"queue": {"state": "failing"}} if is_corrupt(call.world) else {}
        with mock.patch.object(simulated_data, "applications_of", with_failed_task):
            return inspect(call)

    return mock.patch.dict(MODULES, swarm_info=swarm_info)


@remedy("plugin_utils/stores/points/restore/commands.py", "ansible-playbook quorate.swarm.restore_data")
@remedy(CHOICE, "To print the plan that restores it")
def the_service_fails_on_its_restored_data(user, dummy):
    with crash_queue_on_corrupt_data(user):
        back_up(user, "healthy", days_ago=3)
        back_up(user, "corrupt", days_ago=2)
        failed = user.run("restore_data", **QUEUE, **CONFIRMED)
        assert failed.failed and "Running again" not in failed.output
        assert not user.paste(failed.after(", but queue does NOT work.").partition("To do: ")[2]).failed
    assert queue_content(user) == "healthy"


@remedy(CHOICE, "To take it, ")
def a_volume_was_emptied_before_the_backup(user, words):
    back_up(user, "a full queue " * 100, days_ago=3)
    back_up(user, "", days_ago=2)
    planned = user.run("restore_data", **QUEUE)
    assert not user.add_options(planned, planned.after(words)).failed
    assert queue_content(user) == "a full queue " * 100


def _fail_verification(user):
    back_up(user, "monday", days_ago=3)
    newest = back_up(user, "tuesday", days_ago=2)
    with pytest.MonkeyPatch.context() as monkeypatch:
        assert verify(user, user.inventory, monkeypatch, {"tuesday": "failed"}).failures
    return newest


@remedy(CHOICE, "or take the newest usable copy")
def the_named_point_has_a_suspect_copy(user, words):
    planned = user.run("restore_data", **QUEUE, swarm_recovery_point=_fail_verification(user))
    assert not user.add_options(planned, planned.after(words)).failed
    assert queue_content(user) == "monday"


@remedy(CHOICE, "To take the newer copies instead")
def a_newer_copy_was_passed_over(user, words):
    _fail_verification(user)
    restored = user.run("restore_data", **QUEUE, **CONFIRMED)
    assert queue_content(user) == "monday"
    assert "Other recovery points" not in restored.output
    assert not user.paste(restored.after(words)).failed
    assert queue_content(user) == "tuesday"


@remedy(HISTORY, "Add -e swarm_recovery_point=ID")
def the_named_point_has_no_archive(user, words):
    older = back_up(user, days_ago=3)
    newer = back_up(user, "second", days_ago=2)
    for file, manifest in _manifests(user):
        if manifest["id"] == newer:
            snapshot = json.loads(file.read_text())
            snapshot["files"]["manifest.json"] = json.dumps({**manifest, "archive": None})
            file.write_text(json.dumps(snapshot))
    for name in user.world.hosts:
        user.world.lose(name)
    refused = user.run("restore", swarm_recovery_point=newer)
    assert older in refused.after(words)
    assert not user.add_options(refused, refused.after(words), ID=older).failed
    assert data_of(user) == DATA


def _spoil(user):
    back_up(user)
    user.world.hosts["m1"]["data"]["queue-1"] = "spoilt"


@remedy(PLAN, "add -e restore_data=service/NAME")
def no_data_is_named(user, words):
    _spoil(user)
    refused = user.run("restore_data")
    assert not user.add_options(refused, refused.after(words), NAME="queue").failed
    assert queue_content(user) == "first queue"


@remedy(PLAN, "restore_data_nodes leaves out all selected data")
def all_nodes_are_left_out(user, words):
    _spoil(user)
    assert "Map at least one node" in user.run("restore_data", **QUEUE, restore_data_nodes="m1=none,w1=none").after(
        words
    )
    assert not user.confirm(user.run("restore_data", **QUEUE, restore_data_nodes="m1=m1,w1=none")).failed
    assert queue_content(user) == "first queue"


def _interrupt(user, *, moved, **options):
    _spoil(user)
    kill(user, {**user.inventory, **QUEUE, **CONFIRMED, **options}, moved=moved)


@remedy(UNDOING, "ansible-playbook quorate.swarm.restore_data -e restore_data_cancel=true")
def another_restore_has_replaced_half_of_the_data(user, words):
    _interrupt(user, moved=1)
    queue = queue_of(user)
    other = "20200101T000000Z"
    queue[RESTORING] = other
    queue["choice"] = {"request": other, "points": dict.fromkeys(queue["choice"]["points"], other)}
    cancelled = user.paste(user.run("restore_data", **QUEUE).after(words))
    assert "The unfinished restore was cancelled.\n  Running again: queue" in cancelled.output
    assert queue_content(user) == "spoilt" and RESTORING not in queue_of(user)
    assert "No restore is unfinished, so nothing was cancelled." in user.paste(words).output
    assert not user.confirm(user.run("restore_data", **QUEUE)).failed
    assert queue_content(user) == "first queue"


@remedy(PLAN, "The unfinished restore keeps its copies")
def an_unfinished_restore_has_the_wrong_copies(user, words):
    older = back_up(user, "older queue", days_ago=3)
    _interrupt(user, moved=0)
    planned = user.run("restore_data", **QUEUE)
    assert not user.add_options(planned, planned.after(words), NAME="queue", ID=older).failed
    assert queue_content(user) == "older queue"


@remedy(UNFINISHED, "To start the service without that data")
def a_cancelled_task_has_no_former_node(user, words):
    _interrupt(user, moved=0, restore_data_nodes={"w1": "m2"})
    del queue_of(user)["former_nodes"]
    refused = user.run("restore_data", restore_data_cancel=True)
    assert not user.add_options(refused, refused.after(words)).failed
    assert RESTORING not in queue_of(user)


@remedy(UNFINISHED, "the host that gets the data")
def a_host_is_lost_during_the_restore(user, words):
    _interrupt(user, moved=0)
    user.world.hosts["w1"]["unreachable"] = "it is off"
    refused = user.run("restore_data", restore_data_cancel=True)
    restore = dataclasses.replace(refused, options=QUEUE)
    assert not user.add_options(restore, refused.after(words), HOST="m2").failed
    assert data_of(user)["m2"]["queue-2"] == "second queue" and RESTORING not in queue_of(user)


def _change_network_storage(user):
    user.inventory = {**swarm_with_data(user), "swarm_data_select": "all,volume/db"}
    user.world.hosts["w1"]["remotes"] = {"db": "/nas/db"}
    back_up(user)
    user.world.hosts["w1"]["data"]["db"] = "newer"


@remedy(PLAN, "To replace its content")
def only_network_storage_is_named(user, words):
    _change_network_storage(user)
    refused = user.run("restore_data", restore_data="volume/db")
    assert not user.add_options(refused, refused.after(words)).failed
    assert user.world.swarms[RED]["data_at_start"]["w1"]["db"] == "orders"


@remedy("plugin_utils/stores/points/restore/restoring.py", "To replace its content")
def network_storage_was_left_out(user, words):
    _change_network_storage(user)
    assert not user.paste(user.run("restore_data", restore_data="all", **CONFIRMED).after(words)).failed
    assert user.world.swarms[RED]["data_at_start"]["w1"]["db"] == "orders"
