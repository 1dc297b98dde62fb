# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""After a recovery, a replay or a move, each container equals the one that Swarm had made before."""

from __future__ import annotations

import re
from collections.abc import Collection
from pathlib import Path

import pytest
from conftest import LabFactory
from helpers.backup import ask
from helpers.container_records import Record, record
from helpers.data import replace_all_hosts, typed
from helpers.every_field import CONTAINER_COUNT, JOBS, WITH_DATA, deploy, fill, provision
from helpers.runner import RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

#: The fields that may differ, as patterns for their paths, with the reasons.
MAY_DIFFER = {
    r"\.inspect\.(Created|State\.(StartedAt|Pid|Health\.Log))": "the container is a new one",
    r"\.inspect\.ExecIDs": "a health check may be running",
    r"\.inspect\.GraphDriver\.Data\.": "the engine names the directories of layers at random",
    r"\.NetworkSettings\..*(Sandbox(ID|Key)|EndpointID|MacAddress)$": "the engine assigns them at each start",
    r"^shards\..*\.NetworkSettings\.Ports\..*\.HostPort$": "the spec leaves this port to the engine",
    r"\.inspect\.Image$": "each lab host imports busybox itself; its files are compared",
    r"\.volumes\.\w+\.CreatedAt$": "the volume is a new one",
}
MAY_DIFFER_AFTER_A_MOVE = {
    **MAY_DIFFER,
    r"\.spec\.TaskTemplate\.Placement\.Constraints\.1$": "a move pins the service to the target",
    r"^hostnet\.1\.(inspect\.Config\.Hostname|files\./etc/host(s|name)\.content)$": "it has the name of its host",
}


def provision_all(lab: Lab) -> None:
    for host in lab.hosts.values():
        provision(host)


def form_swarm(lab: Lab) -> None:
    """Make a swarm of blank hosts. They are provisioned first, which spares an election."""
    provision_all(lab)
    first, *others = lab.hosts.values()
    first.docker("swarm", "init", f"--advertise-addr={first.address}")
    tokens = ask(first, "GET", "/swarm")["JoinTokens"]
    for host in others:
        token = tokens["Manager" if host.name.startswith("m") else "Worker"]
        request = {"ListenAddr": host.address, "RemoteAddrs": [first.address], "JoinToken": token}
        ask(host, "POST", "/swarm/join", request)
    ready = ["Ready"] * len(lab.hosts)
    wait_until(
        lambda: first.docker("node", "ls", "--format={{.Status}}").split() == ready, timeout=60, what="the nodes"
    )


def wait_for_tasks(manager: Host) -> None:
    def all_run() -> bool:
        wanted = [task for task in ask(manager, "GET", "/tasks") if task["DesiredState"] in ("running", "complete")]
        return sum(task["Status"]["State"] == "running" for task in wanted) == CONTAINER_COUNT

    try:
        wait_until(all_run, timeout=90, what="the tasks")
    finally:
        print(manager.run("docker service ps --no-trunc $(docker service ls --quiet)").stdout)


def deploy_and_record(manager: Host, home: Host) -> Record:
    form_swarm(manager.lab)
    deploy(manager, home)
    wait_for_tasks(manager)
    for host in manager.lab.hosts.values():
        fill(host)
    before = record(manager)
    answers = {path: answer for path, answer in before.items() if ".answers.host:" in path}
    assert len(answers) == CONTAINER_COUNT
    for path, answer in answers.items():
        name = path.partition(".answers.")[0]
        if name != "internal.1":
            assert answer == "200 " + before[f"{name}.files./data/index.html.content"], path
    assert before["full.1.files./bound/relative.owner"] == "72:73"
    return before


def assert_same(before: Record, manager: Host, may_differ: Collection[str] = tuple(MAY_DIFFER)) -> None:
    wait_for_tasks(manager)  # no playbook waits for a job
    after = record(manager)
    differences = []
    for path in sorted({*before, *after}):
        old = before.get(path, "(absent)")
        new = after.get(path, "(absent)")
        if old != new and not any(re.search(pattern, path) for pattern in may_differ):
            differences.append(f"{path}: {old!r} became {new!r}")
    assert not differences, "\n".join(differences)
    for service in WITH_DATA:
        assert after[f"{service}.1.inspect.Created"] != before[f"{service}.1.inspect.Created"]


def back_up_and_lose(lab: Lab, playbook: RunPlaybook, directory: Path) -> list[str]:
    """Replace all hosts after a backup, and return the arguments that name its recovery point."""
    repository = typed(swarm_data_repository=str(directory / "data"))
    playbook(lab, "backup_data", args=repository)
    replace_all_hosts(lab, list(lab.hosts))
    return [*repository, *typed(swarm_recovery_point="latest")]


@pytest.mark.recovery
def test_restore(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    with lab_factory(managers=1, workers=1, form_swarm=False) as lab:
        before = deploy_and_record(lab.host("m1"), lab.host("w1"))
        point = back_up_and_lose(lab, playbook, tmp_path)
        provision_all(lab)
        options = typed(restore_move_address="true", restore_lost_managers="m1", restore_confirmed="true")
        playbook(lab, "restore", args=[*point, *options])
        assert_same(before, lab.host("m1"))


def test_recover_quorum(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(managers=2, workers=0, form_swarm=False) as lab:
        survivor = lab.host("m2")
        before = deploy_and_record(survivor, survivor)
        options = typed(recover_quorum_lost_managers=lab.host("m1").address, recover_quorum_confirmed="true")
        lab.rm("m1")
        playbook(lab, "recover_quorum", args=options)
        assert_same(before, survivor)


def test_replay(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    with lab_factory(managers=1, workers=1, form_swarm=False) as lab:
        before = deploy_and_record(lab.host("m1"), lab.host("w1"))
        point = back_up_and_lose(lab, playbook, tmp_path)
        form_swarm(lab)
        options = [*point, *typed(replay_start="true", replay_confirmed="true")]
        playbook(lab, "replay", args=options)
        playbook(lab, "replay", {"replay_only": [f"service/{job}" for job in JOBS]}, options)
        assert_same(before, lab.host("m1"))


def test_move_data(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(managers=1, workers=1, form_swarm=False) as lab:
        manager = lab.host("m1")
        before = deploy_and_record(manager, lab.host("w1"))
        manager.docker("node", "update", "--label-add=zone=a", "m1")
        options = typed(move_data="node/w1", move_data_bind_mounts="true", move_data_confirmed="true")
        playbook(lab, "move_data", args=options)
        assert_same(before, manager, MAY_DIFFER_AFTER_A_MOVE)
        assert ask(lab.host("w1"), "GET", "/containers/json") == []
