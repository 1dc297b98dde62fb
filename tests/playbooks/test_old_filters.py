# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The old filters in a playbook, on what swarm_info returns today."""

from __future__ import annotations

import pytest
from cases import RED
from conftest import Site

PLAYBOOK = """
- hosts: all
  gather_facts: false
  tasks:
    - quorate.swarm.swarm_info:
      register: info
    - assert:
        that:
          - "'5' | quorate.swarm.majority == 3"
          - "'a, b' | quorate.swarm.name_list == ['a', 'b']"
          - (infos | quorate.swarm.backup_plan(named='m3')).swarms[0].host == 'm3'
          - (infos | quorate.swarm.health_verdict({})).swarms[0].nodes.ready == 3
          - (infos | quorate.swarm.remove_plan(node='m3', addresses={})).actor == 'm1'
      run_once: true
      vars:
        infos: "{{ dict(groups.all | zip(groups.all | map('extract', hostvars, 'info'))) }}"
"""


@pytest.mark.thorough
def test_they_work_and_name_their_replacement(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    path = site.controller / "old.yml"
    path.write_text(PLAYBOOK)
    run = site.play(path)
    assert run.status == 0, run.output
    assert "backup_plan is deprecated. Use the role quorate.swarm.backup instead." in " ".join(run.output.split())
    assert "majority is deprecated" not in run.output
