# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An engine that is down, pending or in error is reported with Docker's message, the damage and a command that works."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    HOSTS,
    NOW,
    Infos,
    away,
    disk,
    everywhere,
    healthy,
    judge,
    named,
    played,
    unreachable,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_running import (
    M1,
    probe,
)

REPAIR = "ansible-playbook quorate.swarm.repair"
CRC = "manager stopped: can't initialize raft node: irreparable WAL error: walpb: crc mismatch"
WIPE = "starting the engine would delete everything in /var/lib/docker/swarm"


def diagnosis(host: str, *kinds: str, **more: Any) -> dict[str, Any]:
    """The result of swarm_repair on the only manager."""
    return {
        "method": "alone" if kinds else "none",
        "role": "manager",
        "cluster_id": "blue",
        "node_id": f"id-{host}",
        "damage": [{"kind": kind, "message": f"its {kind} is damaged"} for kind in kinds],
        "clock": NOW,
        "managers": [{"id": f"id-{host}"}],
        "log_end": {"term": 2, "index": 40},
        **more,
    }


def diagnosed(**diagnoses: dict[str, Any]) -> dict[str, Any]:
    return {"plan": {"m1": {"again": [], "diagnose": dict.fromkeys(diagnoses, "blue")}}, "diagnosis": diagnoses}


def lone(state: str, **more: Any) -> Infos:
    stored = disk("m1", managers=[{"id": "id-m1"}])
    return {"m1": {**away("m1", state), "node": {}, "state_directory": stored, **more}}


def findings(infos: Infos, **diagnoses: dict[str, Any]) -> dict[str, dict[str, str]]:
    return {
        each["id"]: each
        for swarm in judge(infos, task_results=diagnosed(**diagnoses))["swarms"]
        for each in swarm["findings"]
    }


def test_only_hosts_in_trouble_are_diagnosed_and_workers_get_no_keys() -> None:
    assert health.plan(played(healthy())).diagnose == {}
    infos = unreachable("m3", m3=away("m3", "daemon_down"))
    infos["m2"]["start_problems"] = [{"kind": "raft"}]
    infos["w1"] = {**away("w1", "error"), "state_directory": disk("w1", role="worker")}
    infos["w2"] = {"state": "daemon_down", "state_directory": {"exists": False}}
    planned = health.plan(played(infos))
    assert (planned.diagnose, planned.more) == ({"m2": "blue", "m3": "blue", "w1": ""}, True)


def test_a_damaged_lone_manager_gets_one_command() -> None:
    found = findings(lone("error", engine_error=CRC), m1=diagnosis("m1", "raft_log"))
    assert CRC in found["engine_cannot_start"]["what"]
    assert "its raft_log is damaged" in found["engine_cannot_start"]["what"]
    assert found["engine_cannot_start"]["remedy"].endswith(REPAIR)
    assert found["quorum_lost"]["remedy"] == "Fix engine_cannot_start on m1"


@pytest.mark.parametrize("loss", [{"entries": 12}, {"may_be_more": True}])
def test_a_repair_that_may_lose_changes_is_not_printed_as_confirmed(loss) -> None:
    found = findings(lone("error", engine_error=CRC), m1=diagnosis("m1", "raft_log", loss=loss))
    assert found["engine_cannot_start"]["remedy"].endswith("quorate.swarm.repair")


def test_a_repair_that_would_refuse_is_not_advised() -> None:
    hopeless = diagnosis("m1", "key", refusal="its key is gone", obstacle="state", log_end=None)
    remedy = findings(lone("error"), m1=hopeless)["engine_cannot_start"]["remedy"]
    assert ("quorate.swarm.restore" in remedy, "quorate.swarm.repair" in remedy) == (True, False)


def test_a_certificate_that_a_wrong_clock_expires_needs_no_repair() -> None:
    remedy = findings(lone("error"), m1=diagnosis("m1", "certificate", clock=NOW + 10**7))["engine_cannot_start"][
        "remedy"
    ]
    assert ("Synchronize the clock" in remedy, "quorate.swarm.repair" in remedy) == (True, False)


def test_a_lost_address_is_no_case_for_a_repair() -> None:
    problem = {"kind": "address", "message": "the listen address is gone", "remedy": "Run move_manager"}
    infos = lone("error", engine_error="bind: cannot assign requested address", start_problems=[problem])
    found = findings(infos, m1=diagnosis("m1", "engine", obstacle="host", refusal="the listen address is gone"))
    assert set(found) == {"engine_cannot_start", "quorum_lost"}
    assert "cannot assign requested address" in found["engine_cannot_start"]["what"]
    assert found["engine_cannot_start"]["remedy"] == "Run move_manager"


@pytest.mark.parametrize(
    ("state", "message", "command"),
    [
        ("error", "irreparable WAL error: no space left on device", REPAIR),
        ("daemon_down", "panic: page 5 already freed", REPAIR),
        ("daemon_down", "failed to start daemon: error initializing graphdriver", "swarm_engine -a state=started"),
    ],
)
def test_a_failure_without_damage_on_disk(state: str, message: str, command: str) -> None:
    finding = findings(lone(state, engine_error=message), m1=diagnosis("m1", "engine"))["engine_failed"]
    assert (message in finding["what"], finding["remedy"].endswith(command)) == (True, True)


def test_a_stopped_lone_manager_only_needs_a_start() -> None:
    (finding,) = findings(lone("daemon_down"), m1=diagnosis("m1")).values()
    assert finding["remedy"].endswith("ansible m1 --become -m quorate.swarm.swarm_engine -a state=started")


def test_without_a_diagnosis_the_start_problems_are_reported() -> None:
    problem = {"kind": "raft", "message": "the raft store is damaged", "remedy": "Run repair"}
    found = findings(lone("daemon_down", start_problems=[problem]), m1={"failed": True, "msg": "no vault secret"})
    assert "the raft store is damaged" in found["engine_cannot_start"]["what"]
    assert "no vault secret" in found["engine_cannot_start"]["what"]


def without_certificate(state: str = "daemon_down") -> Infos:
    return lone(state, state_directory=disk("m1", cluster_id=None, certificate_expires=None))


def test_a_manager_without_its_certificate_is_found_with_its_swarm() -> None:
    verdict = judge(without_certificate(), task_results=diagnosed(m1=diagnosis("m1", "certificate", start_hazard=WIPE)))
    assert verdict["others"] == []
    assert named(verdict) == [
        ("start_would_lose_data", "error", "m1"),
        ("engine_cannot_start", "error", "m1"),
        ("quorum_lost", "error", "blue"),
    ]
    assert "systemctl stop docker.socket" in verdict["failures"][0]


def test_a_locked_manager_without_its_certificate_is_still_explained() -> None:
    sealed = diagnosis("m1", "certificate", start_hazard=WIPE, cluster_id="", obstacle="unlock_key", refusal="no key")
    (failure,) = judge(without_certificate(), task_results=diagnosed(m1=sealed))["failures"]
    assert (WIPE in failure, "swarm_unlock_keys" in failure) == (True, True)


def test_a_running_engine_is_never_told_to_stop_its_socket() -> None:
    """That would stop the engine too."""
    found = findings(healthy(), m2=diagnosis("m2", "certificate", start_hazard=WIPE, method="in_place"))
    assert "systemctl" not in found["start_would_lose_data"]["remedy"]


def test_a_state_that_the_engine_ignores_is_found() -> None:
    assert "engine_cannot_start" in findings(lone("inactive"), m1=diagnosis("m1", "state_file"))


def test_a_worker_with_an_expired_certificate_is_repaired() -> None:
    infos = everywhere(lambda nodes: nodes["w1"].update(state="down"))
    stored = disk("w1", role="worker", certificate_expires="2026-01-01T00:00:00Z")
    infos["w1"] = {**away("w1", "error"), "state_directory": stored}
    found = findings(infos, w1=diagnosis("w1", "certificate", role="worker", method="restart"))
    assert found["certificate_expired"]["remedy"].endswith(REPAIR)
    assert not [each for each in found.values() if "rejoin_manager" in each["remedy"] or "Start its" in each["remedy"]]


def test_a_pending_worker_is_not_told_to_start() -> None:
    infos = everywhere(lambda nodes: nodes["w1"].update(state="down"))
    infos["w1"] = {**away("w1", "pending"), "state_directory": disk("w1", role="worker"), "engine_error": "no route"}
    finding = findings(infos)["node_down"]
    assert ("no route" in finding["what"], finding["remedy"]) == (
        True,
        "Reconnect it: ansible-playbook quorate.swarm.bring_nodes_back",
    )


def test_managers_behind_a_closed_port_need_no_recovery() -> None:
    infos = {host: away(host, "quorum_lost") for host in HOSTS}
    infos["m1"].update(addresses=[{"address": M1}], state_directory=disk("m1", address=f"{M1}:2377"))
    infos["m2"]["ports"] = {"probes": [probe("cluster", M1)]}
    assert findings(infos)["quorum_lost"]["remedy"] == "Fix cluster_port_blocked"


@pytest.mark.parametrize("how", ["restart", "reboot"])
def test_health_remedy_starts_no_engine_that_would_lose_data(how: str) -> None:
    """Not even if the site has accepted the findings."""
    infos = unreachable("m3", m3=away("m3", "daemon_down"))
    task_results = diagnosed(m3=diagnosis("m3", "certificate", start_hazard=WIPE))
    options = {"remedy": how, "swarm_accepted_findings": ["start_would_lose_data", "engine_cannot_start"]}
    task_results["result"] = {"m1": health.judge(played(infos, task_results=task_results, **options)).result_fields()}
    planned = health.remedy(played(infos, task_results=task_results, **options))
    assert (planned.steps, WIPE in planned.lines[0]) == ({}, True)
