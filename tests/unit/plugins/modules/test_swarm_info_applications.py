# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which tasks swarm_info counts as running, and how it waits for them."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host.network import listening
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.modules import swarm_info
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi, api_node, api_service, api_task, recorded
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

EXIT = "task: non-zero exit (1)"


class Swarm:
    """A manager whose service db has one replica. Docker counts it as running, whatever its tasks are."""

    def __init__(self, api: FakeApi, run_module: RunModule, clock: Clock) -> None:
        self.api, self.run_module, self.clock, self.began = api, run_module, clock, clock.now
        self.tasks: list[dict[str, Any]] = []
        self.service = {**api_service("db"), "ServiceStatus": {"RunningTasks": 1, "DesiredTasks": 1}}
        answers: dict[str, Any] = recorded("28.5", "leader")
        others = [api_node("w1"), api_node("dead", state="down"), api_node("new", state="unknown")]
        api.answers = {
            **{path: answer for path, answer in answers.items() if not path.startswith(("/services", "/containers"))},
            "/nodes": [200, [*answers["/nodes"][1], *others]],
            "/services": [200, [self.service]],
            "/tasks": [200, self.tasks],
            "/containers/json": [200, []],
            "/volumes": [200, {"Volumes": []}],
        }

    def add(self, created: int, since: int, node: str = "w1", **how: Any) -> str:
        """Add a task that was created, and entered its state, so many seconds ago."""
        task = {**api_task("db", node, **how), "ID": f"task{len(self.tasks)}"}
        task["CreatedAt"], task["Status"]["Timestamp"] = (
            moment_text(self.clock.now - ago).replace("Z", ".000000001Z") for ago in (created, since)
        )
        self.tasks.append(task)
        return str(task["ID"])

    def crash(self, created: int, ended: int) -> None:
        self.add(created, ended, state="failed", desired="shutdown", error=EXIT)

    def info(self, **options: Any) -> dict[str, Any]:
        result = self.run_module(swarm_info.main, **{"gather": ["services", "tasks"], **options})
        assert not result.get("failed"), result
        return result

    def running(self) -> int:
        result = self.info()
        assert sum(count["running"] for count in result["tasks"]) == result["services"][0]["running"]
        return int(result["services"][0]["running"])

    def waited(self, **options: Any) -> float:
        self.info(await_services=["id-db"], settle_timeout=120, **options)
        return self.clock.now - self.began


@pytest.fixture
def swarm(api: FakeApi, run_module: RunModule, clock: Clock, monkeypatch: pytest.MonkeyPatch) -> Swarm:
    clock.now = 1_800_000_000.0
    monkeypatch.setattr(time, "time", clock.time)
    monkeypatch.setattr(time, "monotonic", clock.time)
    return Swarm(api, run_module, clock)


@pytest.mark.parametrize(
    ("how", "running"),
    [
        ({}, 1),
        ({"node": "new"}, 1),  # every node is unknown after an election
        ({"node": "dead"}, 0),
        ({"node": "removed"}, 0),
        ({"desired": "shutdown"}, 0),
        ({"state": "starting"}, 0),  # until its health check passes
    ],
)
def test_only_a_task_that_should_run_on_a_live_node_counts(swarm: Swarm, how: dict[str, Any], running: int) -> None:
    swarm.add(600, 600, **how)
    assert swarm.running() == running


def test_the_reason_is_given_although_docker_counts_the_task_of_a_dead_node(swarm: Swarm) -> None:
    swarm.add(600, 600, node="dead", desired="shutdown")
    swarm.add(30, 30, node="", state="pending", error="no suitable node")
    (problem,) = swarm.info(gather=["applications"])["task_problems"]
    assert (problem["state"], problem["error"]) == ("pending", "no suitable node")


def test_a_task_between_two_crashes_does_not_run(swarm: Swarm) -> None:
    swarm.crash(20, 13)
    swarm.crash(13, 6)
    swarm.add(6, 1)
    assert swarm.running() == 0
    assert [problem["error"] for problem in swarm.info(gather=["applications"])["task_problems"]] == [EXIT]


def test_a_global_task_is_desired_while_it_waits_for_its_restart(swarm: Swarm) -> None:
    """Docker shows 0/0 then, because the replacement has the desired state ready."""
    swarm.service.update(api_service("db", mode={"Global": {}}), ServiceStatus={"RunningTasks": 0, "DesiredTasks": 0})
    swarm.add(9, 2, slot=0, state="failed", desired="shutdown", error=EXIT)
    swarm.add(2, 2, slot=0, state="ready", desired="ready")
    swarm.add(600, 600, node="dead", slot=0, desired="shutdown")
    (service,) = swarm.info()["services"]
    assert (service["running"], service["desired"]) == (0, 1)


@pytest.mark.parametrize(
    ("crashes", "age"),
    [([(13, 6)], 6), ([(74, 67), (67, 60)], 60), ([(9000, 4000), (4000, 6)], 6)],
    ids=["one crash", "has outlived them", "long lives"],
)
def test_earlier_crashes_are_no_loop(swarm: Swarm, crashes: list[tuple[int, int]], age: int) -> None:
    for created, ended in crashes:
        swarm.crash(created, ended)
    swarm.add(age, age - 5)
    assert swarm.running() == 1


@pytest.mark.parametrize(("since", "seconds"), [(600, 0), (3, 7), (-3600, 0)], ids=["old", "new", "wrong clock"])
def test_only_a_new_task_is_watched(swarm: Swarm, since: int, seconds: int) -> None:
    swarm.add(600, since)
    assert swarm.waited() == seconds


def test_a_task_that_has_completed_for_good_ends_the_wait(swarm: Swarm) -> None:
    swarm.service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "on-failure"}
    swarm.add(5, 2, state="complete", desired="shutdown")
    assert swarm.waited() == 0


def test_a_task_without_a_node_is_given_up_early(swarm: Swarm) -> None:
    swarm.add(30, 30, node="", state="pending", error="no suitable node")
    assert swarm.waited() == 20


def test_a_task_that_has_ended_unnoticed_does_not_end_the_wait(swarm: Swarm) -> None:
    assert swarm.waited(ended_tasks=[swarm.add(600, 600)]) == 120


def test_the_history_has_no_errors_which_may_quote_secrets(swarm: Swarm) -> None:
    swarm.crash(20, 13)
    new = swarm.add(13, 2)
    swarm.service["Endpoint"] = {"Ports": [{"Protocol": "udp", "PublishedPort": 53, "PublishMode": "ingress"}]}
    facts = swarm.info(gather=["applications"])["applications"]
    assert [task["error"] for task in facts["history"]] == ["", ""]
    assert facts["running"] == facts["on_probation"] == [new]
    assert facts["published"] == [{"service_id": "id-db", "port": 53, "protocol": "udp", "mode": "ingress"}]


def test_only_sockets_that_wait_on_all_addresses_are_open_ports(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The format is that of linux Documentation/networking/proc_net_tcp.rst."""
    tables = {
        "tcp": ["00000000:0016 00000000:0000 0A", "0100007F:0019 00000000:0000 0A", "0B00000A:0016 0100000A:C350 01"],
        "tcp6": [f"{'0' * 32}:1F90 {'0' * 32}:0000 0A"],
        "udp": ["00000000:0035 00000000:0000 07"],
    }
    monkeypatch.setattr(listening, "SOCKETS", tmp_path)
    assert listening.listening_ports() is None
    for name, rows in tables.items():
        (tmp_path / name).write_text(
            "  sl  local_address rem_address   st\n" + "".join(f"  0: {row}\n" for row in rows)
        )
    assert listening.listening_ports() == ["22/tcp", "53/udp", "8080/tcp"]


@pytest.mark.parametrize(("age", "service", "seconds"), [(3, "id-db", 7), (60, "id-db", 0), (3, "id-other", 0)])
def test_the_inspection_can_wait_for_the_end_of_a_probation(swarm, monkeypatch, age, service, seconds):
    monkeypatch.setattr(time, "sleep", swarm.clock.pause)
    swarm.add(age, age)
    result = swarm.info(gather=["applications"], await_probation=[service])
    assert swarm.clock.now - swarm.began == seconds
    assert bool(result["applications"]["on_probation"]) is (service == "id-other")


@pytest.mark.parametrize(("test", "waits"), [(["CMD", "true"], False), (["NONE"], True), ([], True)])
@pytest.mark.parametrize("option", ["await_probation", "await_services"])
def test_a_task_that_has_passed_its_health_check_is_not_watched(swarm, monkeypatch, option, test, waits):
    monkeypatch.setattr(time, "sleep", swarm.clock.pause)
    swarm.add(3, 3)
    swarm.tasks[0].setdefault("Spec", {})["ContainerSpec"] = {"Healthcheck": {"Test": test}}
    swarm.info(gather=["applications"], settle_timeout=120, **{option: ["id-db"]})
    assert (swarm.clock.now > swarm.began) is waits


@pytest.mark.parametrize(
    ("expected", "age", "error", "waits"),
    [
        ({"id-db": ["id-w1"]}, 1, "No such image: db:1", False),
        ({"id-db": ["id-w1"]}, 1, 'invalid mount config for type "bind": bind source path does not exist: /a', False),
        ({"id-db": ["id-w1"]}, 1, "manifest unknown", False),
        ({"id-db": ["id-w1"]}, 1, "unauthorized: authentication required", False),
        ({"id-db": ["id-w1", "id-new"]}, 1, "No such image: db:1", True),
        ({"id-db": ["id-w1"]}, 600, "No such image: db:1", True),
        ({"id-db": ["id-w1"]}, 1, "network sandbox join failed", True),
        ({}, 1, "No such image: db:1", True),
    ],
)
def test_the_wait_ends_when_all_nodes_confirm_that_a_service_cannot_start(
    swarm: Swarm, expected: dict[str, list[str]], age: int, error: str, waits: bool
) -> None:
    swarm.add(age, age, state="rejected", desired="shutdown", error=error)
    assert (swarm.waited(unstartable_services=expected) > 100) is waits


@pytest.mark.parametrize(("update", "is_owed"), [("rollback_completed", True), ("updating", False), ("paused", False)])
def test_tasks_owe_their_host_ports_unless_an_update_is_unfinished(swarm: Swarm, update: str, is_owed: bool) -> None:
    ports = [{"TargetPort": 53, "Protocol": "udp", "PublishMode": "host"}, {"TargetPort": 80, "PublishMode": "ingress"}]
    swarm.service["Spec"]["EndpointSpec"] = {"Ports": ports}
    swarm.service["UpdateStatus"] = {"State": update}
    facts = swarm.info(gather=["applications"])["applications"]
    assert facts["host_mode_ports"] == ({"id-db": ["53/udp"]} if is_owed else {})


def test_the_ports_of_a_removed_container_are_unknown(swarm: Swarm) -> None:
    answers = {
        "removed": [404, {"message": "No such container"}],
        "closed": [200, {"HostConfig": {"PortBindings": None}}],
        "open": [200, {"HostConfig": {"PortBindings": {"80/tcp": [{"HostPort": "8080"}]}}}],
    }
    for name, answer in answers.items():
        listed = {"Id": name, "State": "running", "Created": 0, "Labels": {"com.docker.swarm.task.id": name}}
        swarm.api.answers["/containers/json"][1].append(listed)
        swarm.api.answers[f"/containers/{name}/json"] = answer
    assert swarm.info(gather=["applications"])["applications"]["container_ports"] == {"closed": [], "open": ["80/tcp"]}
