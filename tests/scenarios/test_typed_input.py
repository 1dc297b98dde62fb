# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On one real manager: input as people type it, and the details that swarm_info, health and report return."""

from __future__ import annotations

import json

import pytest
from helpers.backup import ask

from quorate_lab.process import wait_until


@pytest.fixture(scope="module")
def lab(lab_factory):
    lab = lab_factory(managers=1, workers=0, autolock=True)
    host = lab.hosts["m1"]
    host.docker("swarm", "update", "--task-history-limit", "7", "--cert-expiry", "1000h")
    host.run("docker service create --detach --no-resolve-image --name web --label b --replicas 2 busybox sleep 9999")
    wait_until(lambda: "2/2" in host.docker("service", "ls"), timeout=120, what="the tasks of web")
    return lab


def test_swarm_info_agrees_with_the_api(lab, module):
    found = module(lab, "m1", "swarm_info", gather="nodes, Tasks")
    info, swarm, version = (ask(lab.hosts["m1"], "GET", path) for path in ("/info", "/swarm", "/version"))
    assert found["tasks"] == [{"node_id": info["Swarm"]["NodeID"], "running": 2}]
    assert found["engine"] == {
        "version": version["Version"],
        "api_version": version["ApiVersion"],
        "root_dir": info["DockerRootDir"],
        "hostname": "m1",
        "active_units": [],
    }
    assert (found["node"]["is_manager"], found["node"]["local_node_state"]) == (True, "active")
    fields = {
        "created": "CreatedAt",
        "data_path_port": "DataPathPort",
        "default_address_pool": "DefaultAddrPool",
        "subnet_size": "SubnetSize",
    }
    assert [found["cluster"][ours] for ours in fields] == [swarm[theirs] for theirs in fields.values()]
    assert found["cluster"]["spec"] == {
        "labels": {},
        "task_history_limit": 7,
        "raft": swarm["Spec"]["Raft"],
        "dispatcher": swarm["Spec"]["Dispatcher"],
        "node_certificate_expiry": 1000 * 3600 * 10**9,
        "external_cas": [],
    }


def test_names_keys_and_printed_times(lab, module, playbook):
    host = lab.hosts["m1"]
    host.run("for name in x y keep; do echo value | docker secret create $name -; done; docker secret rm x y")
    archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    typed = "history_objects='secret/X, secret/kep' history_since='2h ago'"
    lines = playbook(lab, "history", args=["-e", typed]).told("Report the history")
    rows = [line.split() for line in lines if line.startswith("20")]
    assert [row[1:4] for row in rows] == [["created", "secret", "x"], ["REMOVED", "secret", "x"]]
    assert "secret/kep matches nothing in this log. The nearest names are secret/keep" in " ".join(lines)

    pasted = host.docker("swarm", "unlock-key")
    for at in (rows[0][0], "Before  x"):
        found = module(
            lab, "m1", "swarm_history", compared_with=archive, compared_at=at, objects="x", unlock_keys=pasted
        )
        assert [(event["action"], event["name"]) for event in found["events"]] == [("remove", "x")]
    host.run("echo value | docker config create new -")
    found = module(lab, "m1", "swarm_history", compared_with=archive, since="1h", objects="configs", unlock_keys=pasted)
    assert [event["name"] for event in found["events"]] == ["new"]

    playbook(lab, "bring_back", args=["-e", "bring_back='Secrets/X, y' bring_back_confirmed=true"])
    assert host.docker("secret", "ls", "--format", "{{.Name}}").split() == ["keep", "x", "y"]
    replayed = module(
        lab,
        "m1",
        "swarm_bring_back",
        check_mode=True,
        everything=True,
        archive=archive,
        objects="Secrets, web",
        but="KEEP",
        unlock_keys=pasted,
    )
    assert [entry["name"] for entry in replayed["objects"]] == ["web"]
    assert replayed["left_out"] == [{"kind": "secrets", "name": "keep", "reason": "excluded"}]


def test_rebalance_names_a_label_that_matches_nothing(lab, playbook):
    run = playbook(lab, "rebalance", args=["-e", "rebalance_labels='a, b' rebalance_minimum_moves=2"])
    assert "web even; no service has the label a" in run.stdout


def test_report_options_and_health_results(lab, module, playbook, tmp_path):
    for name in ("first", "second"):  # an unchanged swarm gets no new archive
        lab.hosts["m1"].run(f"echo value | docker config create {name} -")
        module(lab, "m1", "swarm_backup", method="hot", directory="/srv/report")
    results = "{{ [health_info.state, health_archives, health_result.lines] | to_json }}"
    tasks = [
        {"import_role": {"name": "quorate.swarm.report"}},
        {"copy": {"content": results, "dest": str(tmp_path / "results")}, "delegate_to": "localhost"},
    ]
    variables = {"report_directory": str(tmp_path), "swarm_backup_directory": "/srv/report"}
    typed = (
        "report_title='R&D' report_archives=1 health_root_ca_days=9000 health_backup_level=files health_ask_timeout=200"
    )
    playbook(lab, [{"hosts": "m1", "gather_facts": False, "tasks": tasks}], variables, ["-e", typed])
    page = (tmp_path / "quorate-swarm.html").read_text()
    assert "<h1>R&amp;D</h1>" in page
    assert "and 1 older archive" in page
    state, archives, lines = json.loads((tmp_path / "results").read_text())
    assert (state, [archive["good"] for archive in archives]) == ("manager", [True, True])
    assert "root_ca" in " ".join(lines)
