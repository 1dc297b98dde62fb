# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""In a job whose disk is deleted, no unlock key is entrusted to that disk, and other files come with a warning."""

from __future__ import annotations

import json

import pytest
from cases import CASES, KEY, RED, all_up

pytestmark = pytest.mark.thorough

REFUSAL = "whose disk is deleted when it ends"


def start_job(site):
    site.environment["AWX_PRIVATE_DATA_DIR"] = "/tmp/awx_7_k2j1"


def said(run):
    """The output without the line breaks that Ansible puts into warnings."""
    return " ".join(run.output.split())


def filled_escrow(site):
    """An autolocked swarm whose key is in an escrow file, as if that were committed to the project."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], key=KEY)
    options = {"swarm_escrow_file": str(site.controller / "escrow.yml")}
    assert site.play("rotate_unlock_key", rotate_unlock_key_policy="never", **options).status == 0
    return options


@pytest.mark.parametrize("playbook", ["bootstrap", "renew_trust", "rotate_unlock_key"])
def test_a_key_is_created_only_for_an_escrow_that_is_declared_persistent(site, playbook):
    case = CASES[playbook](site)
    options = {**case.options, "bootstrap_autolock": True, "swarm_escrow_file": str(site.controller / "escrow.yml")}
    start_job(site)
    before = site.everything()
    run = site.play(playbook, **options)
    assert run.status != 0 and REFUSAL in run.output, run.output
    assert site.everything() == before
    run = site.play(playbook, f"swarm_persistent_paths={site.controller}", **options)
    assert run.status == 0 and case.done(), run.output


def test_tasks_of_the_user_neither_rotate_nor_store_a_key(site):
    options = filled_escrow(site)
    start_job(site)
    before, path = site.everything(), site.world.folder / "own.yml"
    entries = [{"cluster_id": "green".ljust(25, "0"), "key": "{{ own_key }}"}]
    for module, arguments in {
        "swarm_unlock_key": {"rotate": True, "escrow_cluster_id": RED},
        "swarm_escrow": {"entries": entries},
    }.items():
        tasks = [{f"quorate.swarm.{module}": arguments}]
        path.write_text(json.dumps([{"hosts": "m1", "gather_facts": False, "tasks": tasks}]))
        run = site.play(path, own_key=KEY, **options)
        assert run.status != 0 and REFUSAL in run.output, run.output
        assert site.everything() == before


def test_a_restore_reads_the_escrow_and_keeps_the_archived_key(site):
    options = filled_escrow(site)
    archive = site.add_archive("m2")
    for name in site.world.hosts:
        site.world.lose(name)
    start_job(site)
    run = site.play("restore", restore_host="m2", swarm_archive=str(archive), restore_confirmed=True, **options)
    assert run.status == 0 and all_up(site, 3, 3), run.output
    assert site.world.swarms[RED]["key"] == KEY
    assert "Will not rotate the unlock key" in run.output


@pytest.mark.parametrize("playbook", ["health", "history", "report"])
def test_metrics_and_reports_are_written_with_a_warning(site, playbook):
    case = CASES[playbook](site)
    start_job(site)
    run = site.play(playbook, **case.options)
    assert run.status == 0 and case.done(), run.output
    assert said(run).count(REFUSAL) == 1, run.output


def test_a_plan_names_the_variable_for_the_next_job(site):
    case = CASES["move_data"](site)
    start_job(site)
    run = site.play("move_data", "move_data=service/db", "move_data_target=m2")
    assert run.status == 2 and not case.done()
    assert "launch a job with the same limit and variables, and: move_data_confirmed: true" in said(run)
    assert "ansible-playbook -i /" not in run.output
