# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup of many swarms costs the controller, beside a play with nothing but the two calls of modules.

CPU time of the backup playbook for many swarms of three managers, with 20 forks. Stubs answer in place of the hosts, so
only the controller's work is measured. The baseline is a play that queries each manager and backs up one per swarm.
"""

from __future__ import annotations

import json
import resource
import shutil
import sys
from pathlib import Path

from common import ROOT, Bench, Series, environment_of_ansible, execute, tool

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup import BackupResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import SwarmInfo
from ansible_collections.quorate.swarm.tests.unit.partial_results import decode_partial

COUNTS = (1, 100, 300)
#: A run of 300 swarms takes minutes, and varies little.
ROUNDS = 3
PLAYBOOK, CALLS = "playbook", "play of the two calls"
#: Added to the action plugin of both modules: what they would answer.
STAND_IN = """

import json


def _answer_at_once(self, module_args, task_vars, **more):
    swarm, number = task_vars["inventory_hostname"].split("-")
    answer = ANSWERS["backup" if self._task.action.endswith("backup") else number]
    return json.loads(answer.replace("SWARM", swarm))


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


def answers() -> dict[str, str]:
    """The JSON of swarm_backup, and that of swarm_info on each manager. SWARM stands for the cluster ID."""

    def complete(kind: type, **fields: object) -> str:
        return json.dumps(encode(decode_partial(kind, fields)))

    ready = {"role": "manager", "availability": "active", "state": "ready"}
    nodes = [{"id": f"SWARM-{number}", "hostname": f"SWARM-{number}", **ready} for number in range(3)]
    swarm = {"state": "manager", "cluster": {"id": "SWARM"}, "nodes": nodes, "quorum": {"managers": 3}}
    infos = {
        str(number): complete(SwarmInfo, **swarm, node={"id": f"SWARM-{number}", "is_leader": number == 0})
        for number in range(3)
    }
    archive = {"archive": "/srv/SWARM.tar.gz", "checksum": "5" * 64, "size": 1, "downtime": 3.0, "removed": []}
    return {**infos, "backup": complete(BackupResult, **archive, steps=[{"step": "copy", "seconds": 1.0}])}


def prepare(folder: Path) -> None:
    """Write the inventories, the play, and a copy of the collection with the stand-ins."""
    collection = folder / "ansible_collections/quorate/swarm"
    shutil.copytree(
        ROOT / "build/ansible_collections/quorate/swarm", collection, ignore=shutil.ignore_patterns("tests")
    )
    with (collection / "plugins/action/swarm_info.py").open("a") as plugin:
        plugin.write(f"{STAND_IN}ANSWERS = {answers()!r}\n")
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
    return [Series(names(count), "s", CALLS, {by: found[by, count] for by in (PLAYBOOK, CALLS)}) for count in COUNTS]
