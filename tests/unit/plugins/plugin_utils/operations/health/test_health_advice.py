# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""health names the real cause, and a command that the named playbook does not refuse."""

from __future__ import annotations

import re
import shlex
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.results.repair import RepairResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.commands import removal_advice
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.context import Context
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.engine_trouble import Troubles
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.repair import description
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.repair.choice import RepairChoice
from ansible_collections.quorate.swarm.tests.unit.partial_results import decode_partial
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    HOSTS,
    Infos,
    archive,
    away,
    cluster,
    disk,
    found,
    healthy,
    judge,
    kept,
    played,
    unreachable,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health_engines import (
    diagnosed,
    diagnosis,
    findings,
    lone,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.swarm.applications.test_left_data import Scene

PEERS = [{"id": f"id-{host}"} for host in HOSTS]


def by_id(infos: Infos, **options: Any) -> dict[str, dict[str, str]]:
    return {each["id"]: each for swarm in judge(infos, **options)["swarms"] for each in swarm["findings"]}


def commands(remedy: str) -> dict[str, dict[str, str]]:
    """The variables of each playbook command in a remedy, as a shell splits them."""
    printed = re.findall(r"ansible-playbook quorate\.swarm\.(\w+)((?: -e \w+=(?:'[^']*'|\S*[^\s.]))*)", remedy)
    return {name: dict(word.split("=", 1) for word in shlex.split(rest)[1::2]) for name, rest in printed}


@pytest.mark.parametrize("state", ["daemon_down", "locked"])
def test_a_rolled_back_manager_is_repaired_and_neither_started_nor_unlocked(state: str) -> None:
    infos = unreachable("m3", m3=away("m3", state))
    assert "m3" in health.plan(played(infos)).diagnose
    every = findings(infos, m3=diagnosis("m3", "rolled_back", method="replicate", managers=PEERS))
    assert {name for each in every.values() for name in commands(each["remedy"])} == {"repair"}


def test_an_unknown_crash_of_a_manager_ends_in_a_rejoin_if_the_others_have_a_quorum() -> None:
    infos = unreachable("m3", m3={**away("m3", "daemon_down"), "engine_error": "panic: unknown"})
    remedy = findings(infos, m3=diagnosis("m3", "engine", method="restart", managers=PEERS))["engine_failed"]["remedy"]
    assert list(commands(remedy)) == ["repair", "rejoin_manager"]
    assert commands(remedy)["rejoin_manager"]["rejoin_manager_host"] == "m3"


def test_a_host_that_does_not_answer_is_not_sent_to_a_rejoin() -> None:
    """Only the host itself can leave and join."""
    infos = unreachable("m3", m3={"failed": True, "msg": "timed out"})
    assert list(commands(by_id(infos)["manager_unreachable"]["remedy"])) == ["remove_node"]


def test_a_restore_is_given_the_archive_and_the_host_that_has_it() -> None:
    """On its own, 'latest' looks on the controller."""
    hopeless = diagnosis("m1", "key", refusal="its key is gone", obstacle="state", log_end=None)
    task_results = {**diagnosed(m1=hopeless), **found(archive("2026-01-30T00:00:00Z"))}
    for archives_on, source in (("", "m1"), ("vault", "vault")):
        remedy = by_id(lone("error"), task_results=task_results, archives_on=archives_on)["engine_cannot_start"][
            "remedy"
        ]
        given = commands(remedy)["restore"]
        assert (given["swarm_archive"], given["swarm_archive_on"]) == ("/b/2026-01-30T00:00:00Z", source)


def former(created: str = "2026-01-20T00:00:00Z", *, hostname: str = "m1", **more: Any) -> dict[str, Any]:
    manifest = {"cluster": {"id": "green"}, "created": created, "node": {"hostname": hostname}}
    return archive(created, manifest=manifest, **more)


def replaced(*archives: dict[str, Any]) -> dict[str, str] | None:
    return by_id(cluster(created="2026-01-25T00:00:00.5Z"), task_results=found(*archives)).get("swarm_replaced")


def test_an_archive_of_the_swarm_that_a_host_was_in_before_is_named() -> None:
    finding = replaced(former("2026-01-19T00:00:00Z"), former())
    assert finding is not None
    assert (finding["severity"], "/b/2026-01-20T00:00:00Z" in finding["what"]) == ("warning", True)
    assert commands(finding["remedy"])["restore"] == {
        "restore_host": "m1",
        "swarm_archive": "/b/2026-01-20T00:00:00Z",
        "swarm_archive_on": "m1",
        "restore_replace_state": "true",
        "restore_allow_other_cluster": "true",
    }


def test_a_backup_of_the_new_swarm_ends_the_warning_but_not_the_finding() -> None:
    finding = replaced(former(), archive("2026-01-30T00:00:00Z"))
    assert finding is not None
    assert finding["severity"] == "info"


@pytest.mark.parametrize("other", [former(hostname="elsewhere"), former("2026-01-26T00:00:00Z"), former(good=False)])
def test_other_archives_in_the_directory_are_no_sign_of_a_replaced_swarm(other: dict[str, Any]) -> None:
    assert replaced(other) is None


def test_state_in_another_data_root_is_an_error_that_names_both() -> None:
    moved = {"state": "inactive", "engine": {"root_dir": "/data"}, "unused_states": ["/var/lib/docker/swarm"]}
    (failure,) = judge({"m1": moved})["failures"]
    assert ("other_data_root" in failure, "/data" in failure, "/var/lib/docker/swarm" in failure) == (True,) * 3


def test_an_old_copy_of_the_data_root_on_a_member_is_no_finding() -> None:
    infos = healthy()
    infos["m1"]["unused_states"] = ["/var/lib/docker/swarm"]
    assert by_id(infos) == {}


def locked(**options: Any) -> str:
    infos = unreachable("m3", m3=away("m3", "locked"))
    for host in ("m1", "m2"):
        infos[host]["cluster"]["autolock"] = True
    return by_id(infos, **options)["manager_locked"]["remedy"]


def test_a_key_that_is_stored_nowhere_is_taken_from_a_running_manager() -> None:
    for remedy in (locked(), locked(**kept("uk1:old", current="uk1:new"))):
        assert re.search(r"'docker swarm unlock-key' on m1", remedy)
        assert ("unlock" in commands(remedy), "--limit" in remedy) == (True, False)
    assert "unlock-key" not in locked(**kept("uk1:new", current="uk1:new"))


def test_without_a_quorum_docker_does_not_give_the_key_out() -> None:
    infos = {"m1": away("m1", "quorum_lost"), "m2": away("m2", "locked"), "m3": away("m3", "locked")}
    remedy = by_id(infos)["manager_locked"]["remedy"]
    assert ("unlock-key" in remedy, "not restart m1" in remedy) == (False, True)


def test_a_container_that_could_not_attach_is_started_by_name() -> None:
    infos = healthy()
    infos["m2"].update(unattached_containers={"solo": "Could not attach to network", "known": "x"})
    infos["m2"].update(stopped_containers=["known"])
    finding = by_id(infos)["container_not_attached"]
    assert ("Could not attach" in finding["what"], finding["object"]) == (True, "m2")
    assert finding["remedy"].endswith("ansible m2 --become -a 'docker start solo'")


def test_a_rotation_that_a_node_blocks_is_a_warning_with_its_removal() -> None:
    infos = cluster(root_rotation_in_progress=True)
    assert by_id(infos)["root_rotation"]["severity"] == "info"
    for seen in infos.values():
        seen["nodes"][-1]["state"] = "down"
    finding = by_id(infos)["root_rotation_blocked"]
    assert finding["severity"] == "warning"
    assert commands(finding["remedy"])["remove_node"]["remove_node_node"] == "id-w1"


@pytest.mark.parametrize(("address", "warnings"), [("192.0.2.1", 0), ("198.51.100.1", 1)])
def test_a_repair_warns_about_an_address_that_the_host_lacks(address: str, warnings: int) -> None:
    infos = lone("error", addresses=[{"address": "192.0.2.1", "kind": "permanent"}])
    result = diagnosis("m1", "raft_log", managers=[{"id": "id-m1", "address": address}])
    diagnoses = {"m1": decode_partial(RepairResult, result)}
    lines = description.address_warnings(played(infos), RepairChoice("blue", alone="m1"), diagnoses)
    assert [commands(line)["move_manager"]["move_manager_hosts"] for line in lines] == ["m1"] * warnings


@pytest.mark.parametrize(("down", "is_removable"), [("w1", False), ("w2", True)])
def test_a_node_that_has_the_data_of_a_service_is_not_to_be_removed(down: str, is_removable: bool) -> None:
    seen = Scene("w1").stop(down).seen()
    context = Context(seen.play, seen.swarm, [], None, Troubles(seen.play, seen.play.infos))
    node = next(node for node in context.nodes if node.hostname == down)
    assert ("remove_node" in commands(removal_advice(context, node))) == is_removable


def test_the_tasks_of_a_working_node_are_held_before_it_leaves() -> None:
    infos = healthy()
    infos["w1"] = {**away("w1", "worker"), "state_directory": disk("w1", role="worker")}
    lost_key = diagnosis("w1", "key", role="worker", method="in_place", refusal="no key", obstacle="state")
    remedy = findings(infos, w1=lost_key)["engine_cannot_start"]["remedy"]
    assert remedy.index("swarm_hold -a node=id-w1") < remedy.index("swarm leave")
