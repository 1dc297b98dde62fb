# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole output of the main runs, on three autolocked managers and a worker, against the files in output/.

After a change of wording, run with QUORATE_RECORD_OUTPUT=1, and read the diff.
"""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any

import pytest
from cases import KEY, RED, all_up
from simulated_site import Run, Site

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.layout import wrap

pytestmark = pytest.mark.slow

RECORDED = Path(__file__).parent / "output"
#: What differs from run to run.
VARYING = {
    r"(?m)^\[\d\d:\d\d\]": "[00:00]",
    r"\d{8}T\d{6}Z": "20270104T134021Z",
    r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ": "2027-01-04T13:40:21Z",
}


@pytest.fixture
def swarm(site: Site) -> Site:
    """The swarm, with an escrow that has its key, and a destination on the controller."""
    site.callback = "quorate.swarm.summary"
    site.environment["QUORATE_SUMMARY_WAIT_NOTICE"] = "3600"
    site.environment["QUORATE_SUMMARY_WIDTH"] = "0"
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=KEY)
    site.variables = {"swarm_escrow_file": "unlock-keys.yml", "swarm_copies": "~/backups"}
    assert site.play("rotate_unlock_key", rotate_unlock_key_policy="never").status == 0
    return site


def compare(site: Site, name: str, run: Run, *, status: int = 0, most_lines: int = 35) -> None:
    """Compare the output with its file. It is wrapped here, after the test's own long paths are replaced."""
    assert run.status == status, run.output
    text = run.output.replace(str(site.controller), "/home/ops").replace(str(site.world.folder), "/srv/infra")
    text = text.replace("../world", "/srv/infra")
    for pattern, replacement in VARYING.items():
        text = re.sub(pattern, replacement, text)
    lines = [part for line in text.splitlines() for part in wrap(line, 120)]
    path = RECORDED / f"{name}.txt"
    if os.environ.get("QUORATE_RECORD_OUTPUT"):
        path.write_text("\n".join(lines) + "\n")
    assert lines == path.read_text().splitlines()
    assert len(lines) <= most_lines
    assert sum(len(re.findall(rf"(?<![\w=/]){RED}", line)) for line in lines) <= 1


def ending(run: Run) -> Run:
    """The lines that the last task of a run prints in Ansible's default output, up to the recap."""
    before_recap = run.output.partition("\nPLAY RECAP")[0]
    last_task = re.search(r"\nTASK \[Print the verdict\] \*+\n((?:.+\n)+)$", before_recap)
    assert last_task, run.output
    return Run(run.status, last_task[1])


def printed_options(run: Run) -> list[str]:
    return re.findall(r" -e (\w+=\S+)", run.output.splitlines()[-1])


def test_health(swarm: Site) -> None:
    assert swarm.play("backup").status == 0
    compare(swarm, "health", swarm.play("health"), most_lines=6)


@pytest.mark.parametrize("playbook", ["backup", "rotate_unlock_key"])
def test_a_routine_run(swarm: Site, playbook: str) -> None:
    compare(swarm, playbook, swarm.play(playbook), most_lines=14)


def test_restore(swarm: Site) -> None:
    assert swarm.play("backup").status == 0
    for name in ("m1", "m2", "m3"):
        swarm.world.lose(name)
    swarm.world.hosts["w1"]["strayed"] = True
    plan = swarm.play("restore")
    compare(swarm, "restore_plan", plan, status=2)
    compare(swarm, "restore", swarm.play("restore", *printed_options(plan)), most_lines=35)
    assert all_up(swarm, 3, 4)


def test_recover_quorum(swarm: Site) -> None:
    for name in ("m2", "m3"):
        swarm.world.stop(name)
        swarm.world.hosts[name]["unreachable"] = "No route to host"
    refusal = swarm.play("recover_quorum")
    compare(swarm, "recover_quorum_refusal", refusal, status=2)
    plan = swarm.play("recover_quorum", *printed_options(refusal))
    compare(swarm, "recover_quorum_plan", plan, status=2)
    compare(swarm, "recover_quorum", swarm.play("recover_quorum", *printed_options(plan)))
    assert swarm.world.has_quorum(RED)


@pytest.mark.parametrize(
    ("name", "playbook", "options", "status"),
    [
        ("default_rotate_unlock_key", "rotate_unlock_key", {}, 0),
        ("default_plan", "remove_node", {"remove_node_node": "w1"}, 2),
        ("default_health", "health", {"health_fault_tolerance": 2, "health_backup_hours": 0}, 2),
        ("default_refusal", "backup", {"backup_cluster_id": "blue".ljust(25, "0")}, 2),
    ],
)
def test_the_verdict_ends_the_default_output(
    swarm: Site, name: str, playbook: str, options: dict[str, Any], status: int
) -> None:
    swarm.callback = "default"
    swarm.environment["ANSIBLE_DISPLAY_SKIPPED_HOSTS"] = "true"
    run = swarm.play(playbook, **options)
    compare(swarm, name, ending(run), status=status)
    assert run.output.count("\n" + ending(run).output.splitlines()[0]) == 1, run.output
