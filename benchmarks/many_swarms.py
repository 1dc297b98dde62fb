# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup of many swarms costs the controller, beside a play with nothing but the two calls of modules."""

from __future__ import annotations

import json
import resource
import shutil
import sys
from pathlib import Path

from common import ROOT, Bench, Series, environment_of_ansible, execute, tool

TITLE = "Hundreds of swarms in one run"
ABOUT = """
Processor seconds of the backup playbook for so many swarms of three managers, with 20 forks. Instead of the hosts, stand-ins answer
at once, so that all of it is the work of the controller. Beside it a play that asks each manager for its state and backs up
one in each swarm, and nothing else.
"""
REMAINS = """
Each task costs a process for each host, whether it does something there or is skipped. The playbook has one such task more than
the play: the check of its arguments, which Ansible adds to every role. What it decides and reports, it does once for all hosts.
"""

COUNTS = (1, 100, 300)
#: A run of 300 swarms takes minutes, and varies little.
ROUNDS = 3
PLAYBOOK, CALLS = "playbook", "play of the two calls"
#: Added to the action plugin of both modules: what they would answer.
STAND_IN = """

def _answer_at_once(self, module_args, task_vars, **more):
    host = task_vars["inventory_hostname"]
    swarm, number = host.split("-")
    if self._task.action.endswith("backup"):
        manifest = {"cluster": {"id": swarm}, "created": "2026-01-31T02:03:04Z"}
        answer = {"archive": f"/srv/{host}.tar.gz", "checksum": "5" * 64, "size": 1, "downtime": 3.0, "removed": []}
        return {"changed": True, **answer, "manifest": manifest, "steps": [{"step": "copy", "seconds": 1.0}]}
    nodes = [{"id": f"{swarm}-{each}", "hostname": f"{swarm}-{each}", "address": "", "role": "manager", "manager": None,
              "availability": "active", "state": "ready", "labels": {}, "engine_version": "", "version": 1}
             for each in range(3)]
    return {"state": "manager", "cluster": {"id": swarm}, "node": {"id": host, "is_leader": number == "0"}, "nodes": nodes,
            "quorum": {"managers": 3}}


ActionModule._execute_module = _answer_at_once
"""
PLAY = """
- hosts: swarm_managers
  gather_facts: false
  tasks:
    - quorate.swarm.swarm_info:
      register: info
    - quorate.swarm.swarm_backup:
      when: info.node.is_leader
"""


def names(count: int) -> str:
    return "1 swarm" if count == 1 else f"{count} swarms"


def prepare(folder: Path) -> None:
    """Write the inventories, the play, and a copy of the collection with the stand-ins."""
    collection = folder / "ansible_collections/quorate/swarm"
    shutil.copytree(
        ROOT / "build/ansible_collections/quorate/swarm", collection, ignore=shutil.ignore_patterns("tests")
    )
    with (collection / "plugins/action/swarm_info.py").open("a") as plugin:
        plugin.write(STAND_IN)
    (folder / "play.yml").write_text(PLAY)
    variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "backup_method": "cold"}
    for count in COUNTS:
        hosts: dict[str, dict[str, str]] = {
            f"swarm{swarm}-{manager}": {} for swarm in range(count) for manager in range(3)
        }
        groups = {"swarm_managers": {"hosts": hosts, "vars": variables}}
        (folder / f"{count}.json").write_text(json.dumps({"all": {"children": groups}}))


def run(folder: Path, by: str, count: int) -> float:
    """Run the playbook or the play for so many swarms, and return its processor seconds."""
    environment = {**environment_of_ansible(), "ANSIBLE_COLLECTIONS_PATH": str(folder), "ANSIBLE_FORKS": "20"}
    play = "quorate.swarm.backup" if by == PLAYBOOK else str(folder / "play.yml")
    began = resource.getrusage(resource.RUSAGE_CHILDREN)
    execute([tool("ansible-playbook"), "-i", str(folder / f"{count}.json"), play], environment)
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    return ended.ru_utime + ended.ru_stime - began.ru_utime - began.ru_stime


def measure(bench: Bench) -> list[Series]:
    found: dict[tuple[str, int], list[float]] = {(by, count): [] for count in COUNTS for by in (PLAYBOOK, CALLS)}
    with bench.directory() as folder:
        prepare(folder)
        for number in range(min(bench.count, ROUNDS)):
            for by, count in found:
                found[by, count].append(run(folder, by, count))
                print(f"  {number + 1}: {by}, {names(count)}: {found[by, count][-1]:.1f}", flush=True)
    return [
        Series(names(count), "s", CALLS, {by: found[by, count] for by in (PLAYBOOK, CALLS)}, goals={PLAYBOOK: 2})
        for count in COUNTS
    ]
