# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A move meets a deployment, a companion that fails on the target, or a prune. No write is lost in silence."""

from __future__ import annotations

import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from helpers.backup import ask
from helpers.data import Repository, failure_of, typed
from helpers.interruption import halted_before, interruption
from helpers.moving import (
    ON_W1,
    VOLUMES,
    assert_nothing_left,
    constraints,
    create,
    create_logger,
    seen_by,
    succeeded,
    tasks,
    unpin,
)

from quorate_lab.process import wait_until

DATA = "--mount=source=data,target=/data"


@pytest.fixture
def lab(lab_factory):
    with lab_factory(managers=1, workers=1) as made:
        create_logger(made, ON_W1, DATA)
        yield made


@pytest.fixture
def move(lab, playbook):
    def run(env=None, **variables):
        args = typed(move_data="app", move_data_target="m1", move_data_confirmed="true", **variables)
        return playbook(lab, "move_data", args=args, check_rc=False, env=env)

    return run


def deploy(manager, spec):
    """Replace the whole spec, as docker stack deploy does."""
    now = ask(manager, "GET", "/services/app")
    ask(manager, "POST", f"/services/{now['ID']}/update?version={now['Version']['Index']}", spec)


def wait_for_log(host, text):
    def log():
        return host.run(f"cat {VOLUMES}/data/_data/log", check=False).stdout

    wait_until(lambda: log() == text, timeout=120, what=f"the log {text}", interval=0.5)


def test_a_deployment_that_writes_to_the_stale_volume_of_the_target_fails_the_move(lab, move, tmp_path):
    target = lab.host("m1")
    unpin(lab)
    spec = ask(target, "GET", "/services/app")["Spec"]
    target.run(f"docker volume create data; echo -n stale, > {VOLUMES}/data/_data/log")
    with halted_before("Copy the last*", lambda env: move(env, move_data_existing="set_aside"), tmp_path) as (
        dummy,
        go_on,
    ):
        target.docker("node", "update", "--availability=pause", "w1")
        deploy(target, spec)
        wait_for_log(target, "stale,1@m1,")
        run = go_on()
    kept = re.search(r"may have accepted writes on m1 .* They are in (data\.before-move-\w+)", failure_of(run))[1]
    assert target.run(f"cat {VOLUMES}/{kept}/_data/log").stdout == "stale,1@m1,"
    assert "m1: the former data" not in run.stdout
    assert seen_by(lab, "app") == {1: ("m1", "1@w1,1@m1,")}
    assert_nothing_left(lab)


def test_a_deployment_of_the_old_pin_after_the_start_leaves_the_service_on_its_new_data(lab, move, tmp_path):
    target = lab.host("m1")
    spec = ask(target, "GET", "/services/app")["Spec"]

    def runs():
        return any(task["Status"]["State"] == "running" for task in ask(target, "GET", "/tasks"))

    with halted_before("Start the services, and*", move, tmp_path) as (dummy, go_on), ThreadPoolExecutor() as pool:
        running = pool.submit(go_on)
        wait_until(runs, timeout=120, what="the task on the target", interval=0.3)
        deploy(target, spec)
        assert "the move set them again" in succeeded(running.result()).stdout
    assert seen_by(lab, "app") == {1: ("m1", "1@w1,1@m1,1@m1,")}
    assert constraints(target, "app") == ["node.hostname==m1"]
    assert_nothing_left(lab)


def test_a_deployment_of_the_old_pin_during_the_cleanup_fails_with_a_working_remedy(lab, move, playbook, tmp_path):
    target = lab.host("m1")
    spec = ask(target, "GET", "/services/app")["Spec"]
    with halted_before("Clean up the target", move, tmp_path) as (dummy, go_on):
        deploy(target, spec)
        wait_for_log(lab.host("w1"), "1@w1,")
        run = go_on()
    assert "bring_nodes_back_send_back=app" in failure_of(run)
    playbook(lab, "bring_nodes_back", args=typed(bring_nodes_back_send_back="app"))
    assert seen_by(lab, "app") == {1: ("m1", "1@w1,1@m1,1@m1,")}
    assert_nothing_left(lab)


def test_only_the_user_returns_to_the_source_once_a_task_has_run_well(lab, move):
    check = ["--health-cmd=test $NODE = w1", "--health-interval=1s", "--health-retries=1000"]
    create(lab, "side", ON_W1, DATA, "--env=NODE={{.Node.Hostname}}", *check)
    assert "The current data of app, side is on m1" in failure_of(move(swarm_wait_timeout="25"))
    assert "move_data_discard_writes=true" in failure_of(move(move_data_cancel="true"))
    assert seen_by(lab, "app") == {1: ("m1", "1@w1,1@m1,")}
    report = succeeded(move(move_data_cancel="true", move_data_discard_writes="true")).stdout
    kept = re.search(r"data\.failed-move-\w+", report)[0]
    assert lab.host("m1").run(f"cat {VOLUMES}/{kept}/_data/log").stdout == "1@w1,1@m1,"
    assert seen_by(lab, "app") == {1: ("w1", "1@w1,1@w1,")}
    assert_nothing_left(lab)


def test_a_node_is_emptied_although_services_on_its_data_are_finished_resting_or_broken(lab, playbook):
    manager = lab.host("m1")
    others = {
        "seed": ["--restart-condition=none", "busybox:latest", "sh", "-c", "echo -n seed, >> /data/log"],
        "daily": ["--restart-delay=24h", "busybox:latest", "true"],
        "crashing": ["--restart-delay=20s", "busybox:latest", "false"],
        "waiting": ["--constraint=node.labels.gpu==true", "--mount=source=unborn,target=/new", "busybox:latest"],
    }
    for name, words in others.items():
        manager.docker("service", "create", "--detach", "--no-resolve-image", f"--name={name}", ON_W1, DATA, *words)

    def have_ended():
        states = [task["Status"]["State"] for task in ask(manager, "GET", "/tasks")]
        return states.count("complete") == 2 and states.count("failed") >= 2

    wait_until(have_ended, timeout=120, what="the first runs", interval=1)
    options = typed(remove_node_node="w1", remove_node_move_data="true", remove_node_confirmed="true")
    report = playbook(lab, "remove_node", args=options).stdout
    assert "the finished job seed was scaled to 0" in report and "To do: back up the data" in report
    assert seen_by(lab, "app") == {1: ("m1", "1@w1,seed,1@m1,")}
    assert [constraints(manager, name)[-1] for name in others] == ["node.hostname==m1"] * 4
    assert_nothing_left(lab)


def test_a_service_whose_source_was_pruned_during_the_stop_can_be_restored(lab, move, playbook, tmp_path):
    repository = Repository(str(tmp_path / "repository")).variables()
    playbook(lab, "backup_data", repository)
    assert move(interruption("kill_before", QUORATE_KILL_BEFORE="Copy the last changes, and verify the copy")).rc < 0
    source = lab.host("w1")
    assert not source.docker("ps", "--quiet")
    wait_until(lambda: not source.docker("ps", "--all", "--quiet"), timeout=120, what="the removal of the container")
    source.run("docker volume ls --quiet | xargs docker volume rm --force")
    assert "restore_data=service/app" in failure_of(move(move_data_cancel="true")) and not tasks(lab, "app")
    playbook(lab, "restore_data", {**repository, "restore_data": "service/app", "restore_data_confirmed": True})
    assert seen_by(lab, "app") == {1: ("w1", "1@w1,1@w1,")}
    assert_nothing_left(lab)
