# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the check of the applications adds to an operation, and how it grows.

Wall time of an operation that only inspects its hosts, with and without the check, on a healthy swarm of three managers
and a worker. Its services have an overlay network, a published port and a volume. `added` is the difference, and
includes the facts that the first inspection gathers for the check. The growth is CPU time on the controller, for
synthetic facts.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from pathlib import Path

from common import Bench, Series, playbook
from helpers.backup import create_service

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.running_tasks import PROBATION
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications import phases
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.check import Expected
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of
from quorate_lab import Lab

FEW, MANY = 30, 300
#: Ten times as much may take ten times as long, with a margin for noise.
LINEAR = 15


def operation(file: Path, *, with_check: bool) -> str:
    """Write a playbook that begins and ends as the roles do."""
    gather = ["nodes", "identity", *(["applications", "overlay"] if with_check else [])]
    inspect = {"quorate.swarm.swarm_info": {"gather": gather}, "register": "__rebalance_info"}
    check = {
        "ansible.builtin.include_role": {"name": "quorate.swarm.swarm", "tasks_from": "applications/after.yml"},
        "vars": {"__swarm_operation": "rebalance", "__swarm_first_info": "__rebalance_info"},
    }
    tasks = [inspect, check] if with_check else [inspect]
    file.write_text(json.dumps([{"hosts": "swarm_managers:swarm_workers", "gather_facts": False, "tasks": tasks}]))
    return str(file)


def with_applications(lab: Lab) -> Lab:
    lab.up(managers=3, workers=1)
    manager = lab.hosts["m1"]
    manager.docker("network", "create", "--driver", "overlay", "shop")
    create_service(manager, "web", "--replicas", "4", "--network", "shop", "--publish", "8080:80")
    create_service(manager, "db", "--network", "shop", "--mount", "source=db,target=/data")
    time.sleep(PROBATION)
    return lab


def added_time(bench: Bench) -> Series:
    lab = bench.lab("four nodes with applications", with_applications)
    with bench.directory() as directory:
        inventory = lab.write_inventory(directory / "inventory")
        plain = operation(directory / "plain.yml", with_check=False)
        checked = operation(directory / "checked.yml", with_check=True)
        playbook(inventory, checked, {})  # opens the connections
        seconds = bench.rounds(
            {"without": lambda: playbook(inventory, plain, {}), "with": lambda: playbook(inventory, checked, {})}
        )
    bench.release()
    seconds["added"] = [long - short for long, short in zip(seconds["with"], seconds["without"], strict=True)]
    return Series("four nodes", "s", "without", seconds)


def judging(nodes: int, services: int) -> Callable[[], float]:
    results = healthy_swarm(nodes, services)

    def run() -> float:
        began = time.process_time()
        plan = phases.decide(play_of(results, results), Expected(), may_wait=True)
        if plan.stats != phases.Statistics():
            raise RuntimeError(plan)
        return time.process_time() - began

    return run


def growth(bench: Bench, what: str, subject: Callable[[int], Callable[[], float]]) -> Series:
    few, many = f"{FEW} {what}", f"{MANY} {what}"
    return Series(what, "s", few, bench.rounds({few: subject(FEW), many: subject(MANY)}), {many: LINEAR})


def measure(bench: Bench) -> list[Series]:
    return [
        added_time(bench),
        growth(bench, "nodes", lambda count: judging(count, MANY)),
        growth(bench, "services", lambda count: judging(FEW, count)),
    ]
