# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of move_data."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from unittest import mock

from cases import RED, data_of, snapshots, swarm_with_data
from simulated import data, workloads
from simulated_swarm import Json
from test_move_data import ORDERS, assert_back, holders, play, record

from remedies.changed_answers import changed_answers
from remedies.listing import no_remedy, remedy
from remedies.user import Attempt, User

PLAN = "plugin_utils/operations/move_data/planner.py"
COURSE = "plugin_utils/operations/move_data/course.py"
GROUPS = "plugin_utils/swarm/moving/groups.py"
REQUEST = "plugin_utils/swarm/moving/request.py"
STEPS = "plugin_utils/swarm/moving/steps.py"
TARGETS = "plugin_utils/swarm/moving/targets.py"
RECORD = "module_utils/workloads/move_record.py"
TO_M2 = {"move_data": "service/db", "move_data_target": "m2"}


def interrupt(user: User, step: str, *, with_backup: bool = False) -> None:
    """Kill a move of db from w1 to m2 before a step."""
    user.inventory = swarm_with_data(user)
    if with_backup:
        assert not user.run("backup_data").failed
    play(user, {**TO_M2, "move_data_confirmed": True}, step)


def move(user: User, **options: object) -> Attempt:
    user.inventory = swarm_with_data(user)
    return user.run("move_data", **options)


def has_moved(user: User, target: str = "m2") -> bool:
    slots = user.world.swarms[RED]["applications"]["db"]["slots"]
    return list(holders(user)) == [target] and slots == [user.world.hosts[target]["node"]]


@contextlib.contextmanager
def changed_spec(change: Callable[[Json], None]) -> Iterator[None]:
    """Let a function edit the task template of the service db."""
    original = data.applications_of

    def applications_of(call):
        found = original(call)
        for service, dummy in found:
            if service["Spec"]["Name"] == "db":
                change(service["Spec"]["TaskTemplate"])
        return found

    in_data = mock.patch.object(data, "applications_of", applications_of)
    in_workloads = mock.patch.object(workloads, "applications_of", applications_of)
    with in_data, in_workloads:
        yield


def with_bind_mount(**options: bool) -> contextlib.AbstractContextManager[None]:
    mount = {"Type": "bind", "Source": "/srv/files", "Target": "/files", **options}
    return changed_spec(lambda template: template["ContainerSpec"]["Mounts"].append(mount))


no_remedy("a refusal of a module that is called outside its role", RECORD, "Use the role quorate.swarm.move_data")
no_remedy("a cause", PLAN, "move_data_port is", "move_data_discard_writes applies only to a cancellation")


@remedy(REQUEST, "Add -e move_data=service/NAME")
def nothing_named(user, words):
    refused = move(user)
    moved = user.add_options(refused, refused.after(words), NAME="db")
    assert "w1" not in holders(user) and "Completed the move of db from w1" in moved.output


@remedy(REQUEST, "; its nodes are ")
def misspelt_target(user, words):
    assert move(user, **TO_M2 | {"move_data_target": "n2"}).after(words).startswith(f"{words}m1, m2, m3, w1. Correct")
    user.confirm(user.run("move_data", **TO_M2))
    assert has_moved(user)


@remedy("plugin_utils/swarm/moving/scope.py", "Name another move_data_target")
def target_is_the_source(user, words):
    assert words in move(user, move_data="node/w1", move_data_target="w1").output
    user.confirm(user.run("move_data", move_data="node/w1", move_data_target="m2"))
    assert has_moved(user)


@remedy(PLAN, "back up the data, because earlier recovery points")
def backup_after_the_move(user, words):
    moved = user.confirm(move(user, **TO_M2))
    assert "To do: when all is well, delete the former data on w1: db.before-move" in moved.output
    assert 'will undo the move: constraints: ["node.hostname==m2"]' in moved.output
    user.paste(moved.after(words))
    assert any("complete" in point["tags"] for point in snapshots(user, "points"))


@remedy(TARGETS, "To set that aside")
def data_on_the_target(user, words):
    swarm_with_data(user)
    user.world.hosts["m2"]["data"] = {"db": "stale"}
    refused = user.run("move_data", **TO_M2)
    user.add_options(refused, refused.after(words))
    assert has_moved(user)


@remedy(TARGETS, "-e move_data_target=NODE")
def every_node_is_a_source(user, words):
    swarm_with_data(user)
    for host in ("m2", "m3"):
        user.world.swarms[RED]["applications"][host] = {
            "source": host,
            "labels": {},
            "slots": [user.world.hosts[host]["node"]],
        }
        user.world.hosts[host]["data"] = {host: "files"}
    refused = user.run("move_data", move_data="service/db,service/queue,service/m2,service/m3")
    user.add_options(refused, refused.after(words), NODE="m2")
    assert has_moved(user)


@remedy(TARGETS, "-e move_data_target=")
def other_architecture(user, words):
    def add_architectures(call, answer):
        for node in (answer["workloads"] or {}).get("nodes") or ():
            node["facts"]["node.platform.arch"] = "aarch64" if node["node"]["hostname"] == "w1" else "x86_64"

    with changed_answers("swarm_info", add_architectures):
        refused = move(user, move_data="service/db")
        user.add_options(refused, refused.after(f"If it is portable, add {words}m2"))
    assert has_moved(user)


@remedy(GROUPS, "To move that path of the host too")
def bind_mount_that_moves(user, words):
    def tell_kind(call, answer):
        for found in answer["data"]:
            found["kind"] = next(each["kind"] for each in call.options["data"] if each["source"] == found["source"])

    with with_bind_mount(), changed_answers("swarm_data_move", tell_kind):
        refused = move(user, **TO_M2)
        user.world.hosts["w1"]["data"]["/srv/files"] = "uploads"
        user.add_options(refused, refused.after(words))
    assert has_moved(user) and data_of(user)["m2"]["/srv/files"].startswith("uploads")


@remedy(GROUPS, "If its content is not needed")
def bind_mount_that_stays(user, words):
    with with_bind_mount():
        refused = move(user, **TO_M2, swarm_disposable_volumes="cache")
        assert "swarm_disposable_volumes=cache,/srv/files" in refused.output
        user.add_options(refused, refused.after(words))
    assert has_moved(user)


@remedy(TARGETS, "If they are not needed")
def empty_path_on_the_target(user, words):
    def add_empty_path(call, answer):
        answer["empty_paths"] = ["/srv/files"] if call.name == "m2" else []

    with with_bind_mount(ReadOnly=True), changed_answers("swarm_data_move", add_empty_path):
        refused = move(user, **TO_M2)
        user.add_options(refused, refused.after(words))
    assert has_moved(user)


@remedy(GROUPS, "To stop it and run it again")
def running_job(user, words):
    swarm_with_data(user)
    user.world.swarms[RED]["applications"]["db"]["labels"]["quorate.swarm.job"] = "true"
    with changed_spec(lambda template: template.update(RestartPolicy={"Condition": "none"})):
        refused = user.run("move_data", **TO_M2)
        user.add_options(refused, refused.after(words))
    assert has_moved(user)


no_remedy("a line of the plan", STEPS, "has finished, and will be scaled to 0")


@remedy(GROUPS, "To see what to do about it")
def service_of_another_operation(user, words):
    swarm_with_data(user)
    user.world.swarms[RED]["applications"]["db"]["quorate.swarm.restoring"] = "20260101T000000Z"
    health = user.paste(user.run("move_data", **TO_M2).after(words))
    assert "quorate.swarm.restore_data" in health.output


@remedy(PLAN, "To cancel the move, add")
def discard_without_cancel(user, words):
    interrupt(user, "placed")
    refused = user.run("move_data", move_data_discard_writes=True)
    user.add_options(refused, refused.after(words))
    assert_back(user)


@remedy(RECORD, "ansible-playbook quorate.swarm.move_data")
@remedy(RECORD, "To finish that move")
def other_move_is_finished(user, words):
    interrupt(user, "stopped")
    user.paste(user.run("move_data", move_data="service/queue").after(words))
    assert has_moved(user)


@remedy(RECORD, "To cancel it, add -e move_data_cancel=true")
def other_move_is_cancelled(user, words):
    interrupt(user, "stopped")
    refused = user.run("move_data", move_data="service/queue")
    user.add_options(refused, refused.after(words))
    assert_back(user)


@remedy(RECORD, " -e move_data_cancel=true")
@remedy(COURSE, "To cancel the move, run")
def failed_copy(user, words):
    def restart_source(call, answer):
        if call.options["state"] == "connected":
            user.world.hosts["w1"]["transfer"] = False

    with changed_answers("swarm_data_move", restart_source):
        failed = move(user, **TO_M2, move_data_confirmed=True)
    assert "Did not finish the move of db" in failed.output and words in failed.output
    user.paste(failed.after("To cancel the move, run"))
    assert_back(user)


@remedy(STEPS, "Or cancel the move")
def silent_target(user, words):
    interrupt(user, "stopped")
    user.world.hosts["m2"]["unreachable"] = "it is off"
    user.paste(user.run("move_data").after(words))
    assert_back(user)


@remedy(STEPS, "If it is gone for good, remove its node")
def lost_target(user, words):
    interrupt(user, "started")
    user.world.hosts["m2"].update(engine=False, unreachable="it is off", data={})
    refused = user.run("move_data")
    removed = user.paste(refused.after(words))
    assert not removed.failed, removed.output
    user.paste(refused.after("Then cancel the move"))
    assert_back(user)


@remedy(STEPS, "To finish the move, run")
def cancellation_after_writes(user, words):
    interrupt(user, "started")
    record(user, has_served=True)
    user.paste(user.run("move_data", move_data_cancel=True).after(words))
    assert has_moved(user)


@remedy(RECORD, "To return to the older data of the source")
def writes_are_discarded(user, words):
    interrupt(user, "started")
    record(user, has_served=True)
    user.paste(user.run("move_data", move_data_cancel=True).after(words))
    assert_back(user)


def give_up(user: User, advice: str) -> Attempt:
    """Follow a command that abandons the move. That run fails by design, because the service stays stopped."""
    options = dict(option.split("=") for option in advice.splitlines()[0].rstrip(".").split(" -e ")[1:])
    plan = user.run("move_data", **options)
    assert "The services will stay stopped" in plan.output
    return user.run("move_data", **options, move_data_confirmed=True)


@remedy(STEPS, "Or give the move up")
@remedy(COURSE, "ansible-playbook quorate.swarm.restore_data")
def pruned_source(user, words):
    interrupt(user, "verified", with_backup=True)
    del user.world.hosts["w1"]["data"]["db.before-move"]
    refused = user.run("move_data")
    abandoned = give_up(user, refused.after("Or give the move up"))
    assert words in refused.output + abandoned.output and "Abandoned the move of db" in abandoned.output
    user.paste(abandoned.after("Restore it"))
    assert holders(user) == {"w1": ORDERS}


@remedy(STEPS, "If the target has lost it too")
def both_copies_pruned(user, words):
    interrupt(user, "started", with_backup=True)
    del user.world.hosts["w1"]["data"]["db.before-move"]
    del user.world.hosts["m2"]["data"]["db"]
    abandoned = give_up(user, user.run("move_data", move_data_cancel=True).after(words))
    user.paste(abandoned.after("Restore it"))
    assert holders(user) == {"w1": ORDERS}
