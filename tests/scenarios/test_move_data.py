# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services move to other nodes with their data, on their own and for other operations."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers import databases
from helpers.backup import ask
from helpers.data import Repository, failure_of, typed, volumes
from helpers.interruption import halted_before, interruption
from helpers.moving import (
    ON_W1,
    VOLUMES,
    FollowingWriter,
    assert_nothing_left,
    constraints,
    create,
    create_logger,
    never_twice,
    seen_by,
    succeeded,
    tasks,
    unpin,
)
from helpers.new_user import environment, run_as_new_user
from helpers.runner import collections_path

from quorate_lab.process import wait_until

#: Fills the current directory with what a careless copy loses.
AWKWARD = r"""
import os, struct
os.makedirs("deep/empty")
for name in (b"plain", b"deep/\xff line\n*", b"parted"):
    open(name, "wb").write(os.urandom(5000))
os.chown("plain", 1234, 4321); os.chmod("plain", 0o4751); os.setxattr("plain", "user.note", b"kept")
entries = [(1, 6, -1), (2, 4, 777), (4, 4, -1), (16, 4, -1), (32, 0, -1)]
acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
os.setxattr("deep", "system.posix_acl_default", acl); os.setxattr("parted", "system.posix_acl_access", acl)
os.link("plain", "deep/hard"); os.link("parted", "twin"); os.symlink("/etc/shadow", "soft"); os.mkfifo("pipe")
with open("sparse", "wb") as file:
    file.seek(64 << 20); file.write(b"end")
os.chown(".", 999, 998); os.chmod(".", 0o2750)
"""
#: Changes a file through mmap, and leaves its size and time. Separates a hard link, and removes a directory.
STEALTHY = """
import mmap, os, shutil
before = os.stat("plain")
with open("plain", "r+b") as file, mmap.mmap(file.fileno(), 0) as memory:
    memory[:7] = b"changed"
os.utime("plain", ns=(before.st_atime_ns, before.st_mtime_ns))
os.unlink("twin"); shutil.copy2("parted", "twin"); os.rmdir("deep/empty")
"""
DESCRIBE = """
import hashlib, os, pathlib, stat
for path in sorted([pathlib.Path("."), *pathlib.Path(".").rglob("*")]):
    found = path.lstat()
    facts = [path, found.st_mode, found.st_uid, found.st_gid]
    facts += [(name, os.getxattr(path, name)) for name in sorted(os.listxattr(path, follow_symlinks=False))]
    if stat.S_ISREG(found.st_mode):
        facts += [found.st_nlink, found.st_mtime_ns, found.st_blocks < 2048, hashlib.sha256(path.read_bytes()).hexdigest()]
    print(ascii([*facts, path.is_symlink() and os.readlink(path)]))
"""


@pytest.fixture
def lab(lab_factory):
    with lab_factory(managers=1, workers=2) as made:
        yield made


@pytest.fixture
def move(lab, playbook):
    def run(env=None, **variables):
        return playbook(lab, "move_data", args=typed(move_data_confirmed="true", **variables), check_rc=False, env=env)

    return run


def python(host, directory, script):
    return host.run(["env", "-C", directory, "python3", "-"], input=script).stdout


def test_one_command_empties_and_removes_a_worker_under_writes(lab, playbook, tmp_path):
    manager, repository = lab.host("m1"), Repository(str(tmp_path / "repository"))
    lab.host("m1").docker("node", "update", "--availability=pause", "m1")
    pg, lite = (
        databases.deploy(manager, kind, kind, constraints=["node.hostname==w1"]) for kind in ("postgresql", "sqlite")
    )
    manager.docker("service", "update", "--detach", "--no-resolve-image", "--constraint-rm=node.hostname==w1", "sqlite")
    backup = repository.variables()
    playbook(lab, "backup_data", backup)
    refused = playbook(lab, "remove_node", args=typed(remove_node_node="w1"), check_rc=False)
    assert "remove_node_move_data=true" in failure_of(refused)
    options = typed(remove_node_node="w1", remove_node_move_data="true")
    before = [ask(manager, "GET", "/services"), *map(volumes, lab.hosts.values())]
    plan = playbook(lab, "remove_node", args=options, check_rc=False)
    assert plan.needs_confirmation and re.search(r"volume postgresql-data \([\d.]+ Mi?B\)", plan.stdout), (
        plan.readable()
    )
    assert [ask(manager, "GET", "/services"), *map(volumes, lab.hosts.values())] == before

    with FollowingWriter(pg) as one, FollowingWriter(lite) as other, never_twice(lab.hosts.values(), "sqlite-data"):
        playbook(lab, "remove_node", args=[*options, *typed(remove_node_confirmed="true")])
        one.wait_for_commit()
        other.wait_for_commit()
    one.assert_all_on("w2")
    other.assert_all_on("w2")
    assert manager.docker("node", "ls", "--format={{.Hostname}}").split() == ["m1", "w2"]
    assert [name.rpartition("-")[0] for name in volumes(lab.host("w1"))] == [
        "postgresql-data.before-move",
        "sqlite-data.before-move",
    ]
    assert constraints(manager, "sqlite") == constraints(manager, "postgresql") == ["node.hostname==w2"]
    assert_nothing_left(lab)

    lab.rm("w1")
    playbook(lab, "backup_data", backup)
    first, second = (
        {copy["source"]: copy["lineage"] for copy in repository.manifest(each)["copies"]}
        for each in repository.points()
    )
    assert first == second


def test_every_kind_of_data_arrives_with_its_metadata_and_its_last_changes(lab, move, tmp_path):
    source, target = lab.host("w1"), lab.host("w2")
    source.run("mkdir -p /srv/bound '/srv/a b/inner' /srv/disk /var/lib/docker/disk; echo one > /srv/file")
    source.run("mount --bind /var/lib/docker/disk /srv/disk")
    mounts = [
        "source=named,target=/a",
        "source=of-{{.Node.Hostname}},target=/b",
        "source=bound,target=/c,volume-opt=type=none,volume-opt=o=bind,volume-opt=device=/srv/bound",
        "type=bind,source=/srv/a b,target=/d",
        "type=bind,source=/srv/file,target=/e",
        "type=bind,source=/srv/disk,target=/f",
        "source=empty,target=/g,volume-label=kept=yes",
    ]
    create(lab, "app", ON_W1, *(f"--mount={each}" for each in mounts))
    create(lab, "inner", ON_W1, "--mount=type=bind,source=/srv/a b/inner,target=/data")
    places = [f"{VOLUMES}/named/_data", f"{VOLUMES}/of-w1/_data", "/srv/bound", "/srv/a b", "/srv/disk"]
    for place in places:
        python(source, place, AWKWARD)
    assert "move_data_bind_mounts=true" in failure_of(move(move_data="app", move_data_target="w2"))

    def run(env):
        return move(env, move_data="app", move_data_target="w2", move_data_bind_mounts="true")

    with halted_before("Stop the services", run, tmp_path) as (dummy, go_on):
        expected = [python(source, place, STEALTHY + DESCRIBE) for place in places]
        source.run("echo two > /srv/file")
        succeeded(go_on())
    assert [python(target, place.replace("w1", "w2"), DESCRIBE) for place in places] == expected
    assert seen_by(lab, "app", "/e") == {1: ("w2", "two")}
    assert tasks(lab, "inner")[1][0] is target
    assert ask(target, "GET", "/volumes/empty")["Labels"] == {"kept": "yes"}
    assert all(".before-move-" in name for name in volumes(source))
    assert source.run("ls -d /srv/bound '/srv/a b' /srv/file /srv/disk/*", check=False).stdout == ""
    assert_nothing_left(lab)


def test_a_task_that_stays_unhealthy_returns_and_every_copy_is_kept(lab, move):
    check = ["--health-cmd=test $ME = 1@w1", "--health-interval=1s", "--health-retries=1000"]
    create_logger(lab, ON_W1, "--mount=source=data,target=/data", *check)
    target = lab.host("w2")
    target.run(f"docker volume create data; echo older > {VOLUMES}/data/_data/log")
    request = {"move_data": "service/app", "move_data_target": "w2", "swarm_wait_timeout": "15"}
    assert "move_data_existing=set_aside" in failure_of(move(**request))
    failure = failure_of(move(**request, move_data_existing="set_aside"))
    assert "may have accepted writes on w2" in failure and "has returned to w1" in failure
    assert seen_by(lab, "app") == {1: ("w1", "1@w1,1@w1,")}
    kept = re.search(r"data\.failed-move-\w+", failure)[0]
    assert target.run(f"cat {VOLUMES}/data/_data/log {VOLUMES}/{kept}/_data/log").stdout == "older\n1@w1,1@w2,"
    assert constraints(lab.host("m1"), "app") == ["node.hostname==w1"]
    assert_nothing_left(lab)


@pytest.mark.parametrize("step", ["Stop the services", "Start the services, and wait until they are healthy"])
def test_an_interrupted_move_can_be_cancelled(lab, move, playbook, step):
    create_logger(lab, ON_W1, "--mount=source=data,target=/data")
    unpin(lab)
    assert move(interruption("kill_before", QUORATE_KILL_BEFORE=step), move_data="app", move_data_target="w2").rc < 0
    assert "data_move_unfinished" in playbook(lab, "health", check_rc=False).stdout
    succeeded(move(move_data_cancel="true"))
    assert seen_by(lab, "app") == {1: ("w1", "1@w1," if step.startswith("Stop") else "1@w1,1@w1,")}
    assert "data" not in volumes(lab.host("w2")) and constraints(lab.host("m1"), "app") == []
    assert_nothing_left(lab)


def test_a_cancellation_without_the_source_keeps_the_copy_and_starts_no_empty_task(lab, move):
    create_logger(lab, ON_W1, "--mount=source=data,target=/data")
    unpin(lab)
    kill = interruption("kill_before", QUORATE_KILL_BEFORE="Stop the services")
    assert move(kill, move_data="app", move_data_target="w2").rc < 0
    lab.host("w1").kill()
    report = succeeded(move(move_data_cancel="true")).stdout
    kept = re.search(r"data\.failed-move-\w+", report)[0]
    assert lab.host("w2").run(f"cat {VOLUMES}/{kept}/_data/log").stdout == "1@w1," and "stays held" in report
    lab.host("w1").start()
    wait_until(lambda: tasks(lab, "app"), timeout=60, what="the task")
    assert seen_by(lab, "app") == {1: ("w1", "1@w1,1@w1,")}


def test_a_swarm_of_one_node_is_told_to_add_one(lab_factory, playbook):
    with lab_factory(managers=1, workers=0) as lab:
        create_logger(lab, "--mount=source=data,target=/data")
        run = playbook(lab, "move_data", args=typed(move_data="app"), check_rc=False)
    assert "the swarm has no other node. Add one" in failure_of(run)


def test_a_deployment_cannot_start_the_source_during_a_move_and_is_reported_after_it(lab, move, playbook, tmp_path):
    create_logger(lab, ON_W1, "--mount=source=data,target=/data")
    manager = lab.host("m1")
    spec = ask(manager, "GET", "/services/app")["Spec"]

    def deploy():
        now = ask(manager, "GET", "/services/app")
        ask(manager, "POST", f"/services/{now['ID']}/update?version={now['Version']['Index']}", spec)

    with halted_before(
        "Copy the last*", lambda env: move(env, move_data="app", move_data_target="w2"), tmp_path
    ) as halt:
        deploy()
        wait_until(
            lambda: any(task["Status"].get("Err") for task in ask(manager, "GET", "/tasks")),
            timeout=30,
            what="a failed task",
        )
        assert 'constraints: ["node.hostname==w2"]' in succeeded(halt[1]()).stdout
    assert seen_by(lab, "app") == {1: ("w2", "1@w1,1@w2,")}
    assert "data_move_un" not in playbook(lab, "health", check_rc=False).stdout
    deploy()
    wait_until(lambda: lab.host("w1").docker("ps", "--quiet"), timeout=30, what="the task on w1")
    report = playbook(lab, "health", check_rc=False).stdout
    assert "data_move_undone" in report and "task_left_data" in report


def test_a_slow_copy_passes_a_firewall_through_the_controller_and_shows_its_progress(lab, move):
    create_logger(lab, ON_W1, "--mount=source=data,target=/data")
    source = lab.host("w1")
    source.run(f"head -c 28M /dev/urandom > {VOLUMES}/data/_data/large")
    source.run("iptables -I INPUT -i eth0 -p tcp --dport 7999 -j DROP")
    source.run("tc qdisc add dev eth0 root tbf rate 10mbit burst 64k latency 100ms")
    checksum = f"sha256sum {VOLUMES}/data/_data/large"
    expected = source.run(checksum).stdout
    run = succeeded(move(move_data="node/w1", move_data_target="w2", move_data_port="7999"))
    assert "pass through the controller" in run.stdout
    assert re.search(r"volume data, pass 1: [\d.]+ Mi?B after \d+ s", run.stdout)
    assert lab.host("w2").run(checksum).stdout == expected
    assert_nothing_left(lab)


def test_rebalance_and_drain_take_the_volume_of_each_slot_along(lab, playbook):
    create_logger(lab, ON_W1, "--replicas=3", "--mount=source=data{{.Task.Slot}},target=/data")
    unpin(lab)
    refused = playbook(lab, "rebalance", args=typed(rebalance_services="app"), check_rc=False)
    assert "rebalance_move_data=true" in failure_of(refused)
    confirmed = typed(move_data_confirmed="true")
    options = [*typed(rebalance_services="app", rebalance_move_data="true"), *confirmed]
    kill = interruption("kill_before", QUORATE_KILL_BEFORE="Stop the services")
    assert playbook(lab, "rebalance", args=options, env=kill, check_rc=False).rc < 0
    playbook(lab, "rebalance", args=options)
    assert sorted(host for host, dummy in seen_by(lab, "app").values()) == ["m1", "w1", "w2"]
    playbook(lab, "drain_managers", args=[*typed(drain_managers_move_data="true"), *confirmed])
    seen = seen_by(lab, "app")
    assert sorted(seen) == [1, 2, 3]
    for slot, (host, log) in seen.items():
        assert re.fullmatch(rf"{slot}@w1,({slot}@\w+,){{2}}{slot}@{host},", log) and host != "m1"
    assert_nothing_left(lab)


def test_the_runbook_works_from_an_installed_tarball(lab, tmp_path):
    create_logger(lab, ON_W1, "--mount=source=data{{.Task.Slot}},target=/data", name="shop_db")
    create(lab, "shop_tool", ON_W1, "--replicas=0", "--mount=source=data1,target=/data")
    (tmp_path / "inventory").write_text("[swarm_managers]\nmanager1\n[swarm_workers]\nworker1\nworker2\n")
    env = environment(lab, tmp_path, {"manager1": "m1", "worker1": "w1", "worker2": "w2"})
    collection = Path(collections_path(), "ansible_collections/quorate/swarm")
    command, cancel = re.findall(
        r"(?m)^ansible-playbook .*", (collection / "docs/operations/moving_data.md").read_text()
    )
    install = f"ansible-galaxy collection build {collection}; ansible-galaxy collection install quorate-swarm-*.tar.gz"
    assert "Set move_data_confirmed" in run_as_new_user(f"{install}; {command}", tmp_path, env, status=2)
    assert "No move is unfinished" in run_as_new_user(f"{command} -e move_data_confirmed=true; {cancel}", tmp_path, env)
    assert seen_by(lab, "shop_db") == {1: ("w2", "1@w1,1@w2,")}
    assert constraints(lab.host("m1"), "shop_tool") == ["node.hostname==w2"]
    assert_nothing_left(lab)
