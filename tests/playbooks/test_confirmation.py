# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard against unconfirmed changes, in ansible-core. tests/plans/test_unconfirmed.py covers the plans."""

from __future__ import annotations

import json
from typing import Any

import pytest
from cases import CASES, KEY, RED
from simulated_site import Site

pytestmark = pytest.mark.slow

#: Tasks that change something, as a role could run them before its plan.
EARLY_TASKS = {
    "engine": {"quorate.swarm.swarm_engine": {"state": "stopped"}},
    "escrow": {"quorate.swarm.swarm_escrow": {"cluster_id": RED, "keys": "{{ swarm_unlock_keys }}"}},
}


@pytest.mark.parametrize("task", EARLY_TASKS.values(), ids=EARLY_TASKS)
def test_a_task_before_the_plan_changes_nothing(site: Site, task: dict[str, Any]) -> None:
    site.world.add_swarm(RED, ["m1"])
    as_if_in_role = {
        "ansible_role_name": "quorate.swarm.repair",
        "swarm_escrow_file": str(site.controller / "escrow.yml"),
    }
    tasks = [{"name": "Too early", **task, "vars": as_if_in_role}]
    playbook = site.controller / "own.yml"
    playbook.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    before = site.everything()
    run = site.play(playbook, swarm_unlock_keys=[KEY])
    assert site.everything() == before
    assert "Too early" in run.output and "Set repair_confirmed to true" in run.output, run.output


def test_a_parameter_of_the_role_confirms_the_roles_that_it_includes(site: Site) -> None:
    case = CASES["recover_quorum"](site)
    playbook = site.controller / "own.yml"
    role = {"role": "quorate.swarm.recover_quorum", "recover_quorum_confirmed": True}
    playbook.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "roles": [role]}]))
    run = site.play(playbook)
    assert run.status == 0 and case.done(), run.output


def test_a_restore_on_a_running_swarm_only_shows_what_remains(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"], key=KEY)
    options = {"restore_host": "m1", "swarm_archive": str(site.add_archive("m1")), "swarm_unlock_keys": [KEY]}
    del site.world.swarms[RED]["nodes"][site.world.hosts["w1"]["node"]]
    site.world.leave("w1")
    before = site.everything()
    run = site.play("restore", swarm_escrow_file=str(site.controller / "escrow.yml"), **options)
    assert site.everything() == before
    assert run.status == 2
    for text in ("Will join w1 as a worker", "Will rotate the unlock key", "Set restore_confirmed to true"):
        assert text in run.output, run.output
