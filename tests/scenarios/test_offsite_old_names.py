# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first released names for off-site copies keep their effects."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runner import STATS

GROUPS = {"swarm_managers": ["m1"], "stores": ["store"]}


@pytest.fixture(scope="module")
def lab(lab_factory):
    """One manager, and a storage host with a user who may use sudo."""
    lab = lab_factory(managers=1, workers=0)
    lab.add("store").run(
        "useradd -m -p '*' keeper && cp -r /root/.ssh /home/keeper && chown -R keeper /home/keeper"
        " && echo 'keeper ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/keeper"
    )
    return lab


def test_old_variables_and_the_entry_point_copies(lab, playbook, tmp_path):
    inventory = lab.write_inventory(tmp_path / "inventory", GROUPS)
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "host_vars/store.yml").write_text("ansible_user: keeper\nansible_control_path: none\n")

    def on_store(name, **more):
        return {"host": "store", "directory": f"/home/keeper/{name}", **more}

    def copies(**variables):
        role = {"name": "quorate.swarm.copy_archive", "tasks_from": "copies"}
        archive = "{{ backup_result.swarms[0].archive }}"
        return {"include_role": role, "vars": {"copy_archive_archive": archive, **variables}}

    backup = {
        "role": "quorate.swarm.backup",
        "vars": {
            "backup_settle_timeout": 50,
            "backup_collect_to": str(tmp_path / "collected"),
            "backup_copies": [on_store("old-default", to="host")],
        },
    }
    tasks = [
        copies(swarm_copies=[on_store("unprivileged", become=False), on_store("inherited")]),
        copies(
            copy_archive_copies=[{"to": "controller", "directory": str(tmp_path / "bad")}],
            copy_archive_checksum="f" * 64,
        ),
        {"set_stats": {"data": {"last": "{{ copy_archive_result }}"}}},
    ]
    plays = [
        {"hosts": "m1", "gather_facts": False, "roles": [backup]},
        {"hosts": "m1", "gather_facts": False, "become": True, "tasks": tasks},
    ]
    run = playbook(lab, plays, inventory=inventory, env=STATS)

    (swarm,) = run.stats["quorate_backup"]["swarms"]
    name = Path(swarm["archive"]).name
    assert swarm["collected"] == str(tmp_path / "collected" / name)
    assert Path(swarm["collected"]).read_bytes() == (lab.host("m1").disk / swarm["archive"][1:]).read_bytes()
    paths = [f"/home/keeper/{folder}/{name}" for folder in ("old-default", "unprivileged", "inherited")]
    assert lab.host("store").run(["stat", "-c", "%U", *paths]).stdout.split() == ["root", "keeper", "root"]
    (refused,) = run.stats["last"]
    assert (refused["to"], refused["path"]) == ("controller", str(tmp_path / "bad" / name))
    assert f"its SHA-256 is {swarm['checksum']}" in refused["problem"]
    assert "is deprecated" in run.stderr
