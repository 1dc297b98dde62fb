# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The released interfaces for unlock keys on real hosts: a task file as the escrow, delegated rotation, restart_if_stuck."""

from __future__ import annotations

import json
from pathlib import Path

from helpers.escrow import fitting_keys
from helpers.power import state

TASKS = Path(__file__).parent / "helpers/escrow_tasks.yml"


def test_a_task_file_keeps_the_key_that_unlocks(lab_factory, playbook, tmp_path):
    lab = lab_factory(managers=2, workers=0, autolock=True)
    store = {"unlock_key_escrow_tasks": str(TASKS), "store_directory": str(tmp_path)}
    rotate = {"include_role": {"name": "quorate.swarm.rotate_unlock_key", "tasks_from": "delegated"}}
    playbook(lab, [{"hosts": "m2", "gather_facts": False, "tasks": [rotate]}], store)
    (file,) = tmp_path.iterdir()
    new, old = json.loads(file.read_text())
    assert (old["key"], bool(old["retired"]), new["retired"]) == (lab.unlock_key, True, None)
    for host in lab.hosts.values():
        assert fitting_keys(host, [new["key"], old["key"]]) == [new["key"]]

    lab.hosts["m2"].run(["systemctl", "restart", "docker"])
    assert state(lab.hosts["m2"]) == "locked"
    playbook(lab, "unlock", store)
    assert state(lab.hosts["m2"]) == "active"


def test_the_module_restarts_an_engine_that_waits_for_a_quorum(lab_factory, module):
    lab = lab_factory(managers=2, workers=0, autolock=True)
    for host in lab.hosts.values():
        host.kill()
    lab.hosts["m1"].start()
    result = module(lab, "m1", "swarm_unlock", unlock_key=lab.unlock_key, wait_timeout=0, restart_if_stuck=True)
    assert (result.get("outcome"), result["state"], result.get("stuck")) == ("locked_again", "locked", False), result
    assert state(lab.hosts["m1"]) == "locked"
