# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One fault at a time in a healthy swarm, whose service s0 has one task with a volume."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.checks import (
    engines,
    network,
    sick_services,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.observation import Observation
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of

CHECKS = (
    engines.check_enabled,
    network.check_forwarding,
    network.check_subnets,
    sick_services.check_covered_mounts,
    sick_services.check_crashes,
    sick_services.check_references,
    sick_services.check_revived_containers,
    sick_services.check_updates,
    sick_services.check_volume_options,
)
EARLY, ENGINE, LATE = (f"1970-01-01T00:0{minute}:00Z" for minute in (1, 2, 3))


@pytest.fixture(name="facts")
def _facts():
    facts = healthy_swarm(1, 1)["n0"]
    facts.update(symptoms={"crashes": [], "ip_forward": True}, clock={"started": 180.0, "finished": 181.0})
    facts["applications"]["engine_started"] = ENGINE
    assert not findings(facts)
    return facts


def findings(facts):
    play = play_of({"n0": facts}, {"n0": facts})
    (swarm,) = swarms_of(play.infos)
    return [finding.id for check in CHECKS for finding in check(Observation(play, swarm))]


def add_task(facts, name, state, since=EARLY):
    history = facts["applications"]["history"]
    history.append({**history[0], "id": name, "state": state, "desired": "shutdown", "since": since})


@pytest.mark.parametrize(
    ("names", "state", "started", "out_of_memory", "expected"),
    [
        ("a", "failed", LATE, True, ["task_out_of_memory"]),
        ("ab", "failed", LATE, False, ["tasks_keep_crashing"]),
        ("a", "failed", LATE, False, []),
        ("ab", "shutdown", LATE, False, []),
        ("ab", "failed", EARLY, False, []),
    ],
)
def test_crashes(facts, names, state, started, out_of_memory, expected):
    for name in names:
        add_task(facts, name, state)
        crash = {"task": name, "started": started, "status": 137, "out_of_memory": out_of_memory}
        facts["symptoms"]["crashes"].append(crash)
    assert findings(facts) == expected


@pytest.mark.parametrize(("ended", "expected"), [(EARLY, ["ended_task_running"]), (LATE, [])])
def test_a_container_counts_as_revived_only_if_its_task_ended_before_the_look(facts, ended, expected):
    add_task(facts, "old", "failed", ended)
    facts["applications"]["local_tasks"].append("old")
    assert findings(facts) == expected


def test_what_the_host_reports(facts):
    facts["symptoms"].update(ip_forward=False, covered_mounts={facts["applications"]["running"][0]: ["/srv"]})
    facts["node"]["address"] = "10.0.1.5"
    facts["networks"] = [{"id": n, "name": n, "encrypted": False, "subnets": [f"10.0.{n}.0/24"]} for n in "01"]
    assert findings(facts) == ["forwarding_off", "overlay_covers_hosts", "mount_covered"]


def test_updates(facts):
    (service,) = facts["workloads"]["services"]
    service["UpdateStatus"], service["Spec"]["UpdateConfig"] = {"State": "paused"}, {"Order": "start-first"}
    assert findings(facts) == ["update_paused", "start_first_with_data"]
    service["Spec"]["Labels"]["quorate.swarm.disposable"] = "true"
    assert findings(facts) == ["update_paused"]


@pytest.mark.parametrize(
    "result",
    [
        {"failed": True, "module_stderr": "FileNotFoundError: [Errno 2] No usable temporary directory found in"},
        {"unreachable": True, "msg": "mkdir: cannot create directory: No space left on device"},
    ],
)
def test_a_host_on_which_no_module_starts(result):
    assert "a disk is full" in HostInfo(result).why


def test_a_socket_does_not_make_the_reader_of_a_volume_a_writer(facts):
    spec = facts["workloads"]["services"][0]["Spec"]
    spec["UpdateConfig"] = {"Order": "start-first"}
    mounts = spec["TaskTemplate"]["ContainerSpec"]["Mounts"]
    mounts[0]["ReadOnly"] = True
    mounts.append({"Type": "bind", "Source": "/var/run/docker.sock", "Target": "/var/run/docker.sock"})
    assert findings(facts) == []


@pytest.mark.parametrize(
    ("volume", "actual", "is_reported"),
    [("s0", {"s0": "/new"}, False), ("s0", {"s0": "/old"}, True), ("s0", {}, True), ("uncreated", {}, False)],
)
def test_a_volume_that_is_older_than_its_options(facts, volume, actual, is_reported):
    facts["symptoms"].update(volume_origins=actual, wanted_origins={"id-s0": {volume: "/new"}})
    assert findings(facts) == (["volume_options_ignored"] if is_reported else [])


def test_an_engine_that_does_not_start_at_boot(facts):
    facts["symptoms"]["engine_disabled"] = True
    assert findings(facts) == ["engine_disabled"]


def test_tasks_that_exit_cleanly_when_their_health_check_fails(facts):
    for name in "ab":
        add_task(facts, name, "complete")
        facts["symptoms"]["crashes"].append({"task": name, "started": LATE, "status": 0, "out_of_memory": False})
    assert findings(facts) == ["tasks_keep_crashing"]


def test_a_removed_secret_is_reported_while_the_task_runs(facts):
    (service,) = facts["workloads"]["services"]
    facts["symptoms"]["missing_references"] = {service["ID"]: ["secret pw"], "removed-meanwhile": ["secret pw"]}
    assert findings(facts) == ["reference_missing"]
