# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts of one swarm whose variables differ, and settings that reach a host through the play."""

from __future__ import annotations

import json
from typing import Any

import pytest
from cases import BLUE, KEY, RED
from simulated_site import Site

pytestmark = pytest.mark.thorough


def set_variables(site: Site, path: str, **variables: Any) -> None:
    file = site.world.folder / f"{path}.json"
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps(variables))


def test_a_rotation_refuses_managers_that_disagree(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], key=KEY)
    set_variables(site, "host_vars/m2", rotate_unlock_key_autolock="disabled")
    before = site.everything()
    run = site.play("rotate_unlock_key", swarm_escrow_file=str(site.controller / "escrow"))
    assert run.status != 0 and "rotate_unlock_key_autolock differs between m2 and m1, m3" in run.output, run.output
    assert site.everything() == before


def test_a_backup_uses_the_destination_that_only_another_manager_has(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    set_variables(site, "host_vars/m3", swarm_copies=[str(site.controller / "nas")])
    run = site.play("backup", backup_hosts=["m2"], backup_method="hot")
    assert run.status == 0 and "swarm_copies differs between m3 and" in run.output, run.output
    assert len(list((site.controller / "nas").glob("*.tar.gz.age"))) == 1


def test_each_host_gets_its_own_maintenance_and_workers_follow_the_managers(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1", "w2"])
    tasks = site.controller / "patch.yml"
    tasks.write_text(json.dumps([{"file": {"path": "/var/patched", "state": "directory"}}]))
    set_variables(site, "group_vars/swarm_managers", maintain_confirmed=True, maintain_allow_outage=True)
    set_variables(site, "host_vars/w2", maintain_tasks=str(tasks))
    run = site.play("maintain")
    assert run.status == 0 and "differs" not in run.output, run.output
    assert [host for host in site.world.hosts if (site.world.root(host) / "var/patched").exists()] == ["w2"]


def test_a_confirmation_holds_only_for_its_own_swarm(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.world.add_swarm(BLUE, ["b1"])
    tasks = site.controller / "patch.yml"
    tasks.write_text(json.dumps([{"file": {"path": "/var/patched", "state": "directory"}}]))
    set_variables(site, "host_vars/b1", maintain_confirmed=True)
    run = site.play("maintain", maintain_tasks=str(tasks), maintain_allow_outage=True)
    assert run.status != 0 and f"swarm {RED} is skipped: maintain_confirmed" in run.output, run.output
    assert [host for host in site.world.hosts if (site.world.root(host) / "var/patched").exists()] == ["b1"]


def test_a_play_chooses_a_file_of_variables_for_each_swarm(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    site.world.add_swarm(BLUE, ["b1"])
    for host, stage in (("m1", "live"), ("b1", "test")):
        set_variables(site, f"host_vars/{host}", stage=stage)
    (site.controller / "live.yml").write_text("places: ['{{ playbook_dir }}/{{ stage }}', '{{ playbook_dir }}/second']")
    (site.controller / "test.yml").write_text("places: ['{{ playbook_dir }}/{{ stage }}']")
    play = {"hosts": "all", "gather_facts": False, "vars_files": ["{{ stage }}.yml"], "roles": ["quorate.swarm.backup"]}
    playbook = site.controller / "nightly.yml"
    playbook.write_text(json.dumps([{**play, "vars": {"swarm_copies": "{{ places }}"}}]))
    run = site.play(playbook)
    assert run.status == 0, run.output
    copies = {(file.parent.name, RED in file.name) for file in site.controller.glob("*/*.tar.gz.age")}
    assert copies == {("live", True), ("second", True), ("test", False)}


def test_a_wrapper_that_cannot_name_its_node_drains_none(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    files = {
        "roles/mine/defaults/main.yml": {"drain_managers_nodes": ["{{ node }}"]},
        "roles/mine/tasks/main.yml": [{"include_role": {"name": "quorate.swarm.drain_managers"}}],
        "site.yml": [{"hosts": "swarm_managers", "gather_facts": False, "roles": ["mine"]}],
    }
    for name, content in files.items():
        (site.controller / name).parent.mkdir(parents=True, exist_ok=True)
        (site.controller / name).write_text(json.dumps(content))
    before = site.everything()
    run = site.play(site.controller / "site.yml")
    assert run.status != 0 and "drain_managers_nodes in the defaults of the role mine" in run.output, run.output
    assert site.everything() == before


def test_two_swarms_that_each_name_a_node_to_remove_are_refused(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.add_swarm(BLUE, ["b1"], ["b2"])
    for manager, worker in (("m1", "w1"), ("b1", "b2")):
        for host in (manager, worker):
            set_variables(site, f"host_vars/{host}", remove_node_node=worker)
    before = site.everything()
    run = site.play("remove_node", remove_node_confirmed=True)
    assert run.status != 0 and "remove_node_node differs between m1 and b1" in run.output, run.output
    assert site.everything() == before
