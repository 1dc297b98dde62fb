# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A new swarm with a newer engine gets all that an old one has, while that goes on."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import Any

from conftest import LabFactory
from helpers.backup import ask, traces
from helpers.runner import RunModule, RunPlaybook
from helpers.stack import STACK, running, specs

from quorate_lab.process import wait_until


def fields(spec: Any, path: str = "") -> dict[str, Any]:
    """The fields of a spec that are not empty, by their paths: engines differ in the empty ones that they show."""
    if not isinstance(spec, dict):
        return {path: spec} if spec else {}
    return {name: value for key, part in spec.items() for name, value in fields(part, f"{path}.{key}").items()}


def test_a_swarm_is_moved(lab_factory: LabFactory, module: RunModule, playbook: RunPlaybook, tmp_path: Path) -> None:
    old = lab_factory(managers=1, workers=1, autolock=True, engine="20.10")
    manager = old.hosts["m1"]
    manager.docker("node", "update", "--label-add", "zone=a", "w1")
    manager.docker("swarm", "update", "--task-history-limit", "3", "--snapshot-interval", "5000")
    manager.run("printf hunter2 >/root/password; printf 'colour = blue' >/root/settings")
    manager.run(["tee", "/root/stack.yml"], input=json.dumps(STACK))
    manager.docker("stack", "deploy", "--resolve-image", "never", "--compose-file", "/root/stack.yml", "shop")
    create = ("service", "create", "--detach", "--no-resolve-image")
    manager.docker(
        *(*create, "--name=agent", "--mode=global", "--constraint=node.labels.zone==a", "busybox", "sleep", "1d")
    )
    manager.docker(*create, "--name=once", "--mode=replicated-job", "busybox", "true")
    tasks = {"shop_api": 1, "shop_web": 2, "agent": 1}
    wait_until(lambda: running(manager).items() >= tasks.items(), timeout=60, what="the tasks of the old swarm")
    before = {name: spec for name, spec in specs(manager).items() if name != "once"}
    made = module(old, "m1", "swarm_backup", method="hot")
    archive = shutil.copy(manager.disk / made["archive"].lstrip("/"), tmp_path)

    new = lab_factory(managers=1, workers=1, engine="28.5")
    other = new.hosts["m1"]
    other.docker("swarm", "update", "--task-history-limit", "7")
    given: dict[str, Any] = {"swarm_archive": str(archive), "swarm_unlock_keys": [old.unlock_key]}
    asked = playbook(new, "replay", given, check_rc=False)
    assert asked.needs_confirmation
    assert running(other) == {}

    given["replay_confirmed"] = True
    done = playbook(new, "replay", given)
    told = done.told("Report what was created")
    assert "secret shop_password: created as it was" in told
    assert "node w1 got the archived Labels.zone" in told
    assert running(other) == dict.fromkeys(tasks, 0)
    settings = ask(other, "GET", "/swarm")["Spec"]
    assert (settings["Orchestration"]["TaskHistoryRetentionLimit"], settings["Raft"]["SnapshotInterval"]) == (3, 5000)

    started = playbook(new, "replay", {**given, "replay_start": True})
    assert "service shop_web: started as it was" in started.told("Report what was created")
    assert running(other) == tasks
    assert fields(specs(other)) == fields(before)
    again = playbook(new, "replay", {**given, "replay_start": True})
    assert not again.has_changed
    assert "service once: LEFT OUT" in again.stdout
    assert "setting AutoLockManagers: LEFT OUT" in again.stdout
    assert "but differs" not in again.stdout
    assert running(manager).items() >= tasks.items()
    assert [traces(host) for lab in (old, new) for host in lab.hosts.values()] == [[]] * 4
