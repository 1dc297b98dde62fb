# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans need the results of all hosts, so the hosts must run each task together."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from cases import CASES

PLAYBOOKS = sorted((Path(__file__).parents[2] / "playbooks").glob("*.yml"))
ROLES = [pytest.param(role, marks=[] if role == "backup" else pytest.mark.thorough) for role in CASES]


def run_role(site, role, options, strategy, hosts="all"):
    play = {"hosts": hosts, "strategy": strategy, "gather_facts": False, "roles": [f"quorate.swarm.{role}"]}
    path = site.world.folder / "own.yml"
    path.write_text(json.dumps([play]))
    return site.play(path, **options)


def test_every_playbook_sets_the_linear_strategy():
    plays = [(path.stem, play) for path in PLAYBOOKS for play in yaml.safe_load(path.read_text())]
    assert plays
    assert [name for name, play in plays if play.get("strategy") != "linear"] == []


@pytest.mark.parametrize("role", ROLES)
def test_a_role_refuses_the_free_strategy_before_any_change(site, role):
    case = CASES[role](site)
    before = site.everything()
    run = run_role(site, role, case.options, "free")
    assert run.status != 0
    assert "Add 'strategy: linear' to this play" in run.output, run.output
    assert site.everything() == before


@pytest.mark.slow
@pytest.mark.parametrize(
    ("strategy", "hosts", "works"),
    [
        ("ansible.builtin.host_pinned", "all", False),
        ("ansible.builtin.linear", "all", True),
        ("{{ 'linear' }}", "all", True),
        ("debug", "all", True),
        ("free", "m1", True),
    ],
)
def test_a_strategy_is_accepted_if_no_host_can_run_ahead(site, strategy, hosts, works):
    run = run_role(site, "prepare", CASES["prepare"](site).options, strategy, hosts)
    assert (run.status == 0, "programs" in site.world.hosts["m1"]) == (works, works), run.output
