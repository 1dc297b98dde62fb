# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which containers would run without their secrets after a restart."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads.half_prepared import (
    remove_half_prepared,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi

#: By name: the state of a container, when it was created, and what its task mounts. The engine stopped at 100.
TASKS = {
    "waits": ("created", 99, "Secrets"),
    "started": ("running", 100, "Configs"),
    "new": ("running", 103, "Secrets"),
    "ended": ("exited", 50, "Secrets"),
    "plain": ("running", 99, "Mounts"),
    "attached": ("created", 99, "NetworksAttachments"),
}


def test_only_those_with_secrets_configs_or_networks_from_before_the_stop_are_removed(api: FakeApi) -> None:
    containers = [{"Id": "standalone", "State": "running", "Created": 1, "Labels": None}]
    for name, (state, created, needs) in TASKS.items():
        containers.append(
            {"Id": name, "State": state, "Created": created, "Labels": {"com.docker.swarm.task.id": name}}
        )
        task = {needs: [{}], "Spec": {}} if name == "attached" else {"Spec": {"ContainerSpec": {needs: [{}]}}}
        api.answers[f"/tasks/{name}"] = [200, task]
        api.answers[f"DELETE /containers/{name}"] = [204, None]
    api.answers["/containers/json"] = [200, containers]
    remove_half_prepared(Engine(), stopped_at=100.4)
    assert [request.path.split("/")[-1] for request in api.asked("DELETE")] == ["waits", "started", "attached"]
