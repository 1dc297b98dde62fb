# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The realistic swarm is dissolved, and replayed into a new swarm on the same hosts."""

from __future__ import annotations

from helpers.backup import node_id
from helpers.realistic import form, realistic_swarm
from helpers.stack import PLAN, REPORT, running


def test_a_new_swarm_on_the_same_hosts_runs_on_the_old_data(lab_factory, module, playbook):
    swarm = realistic_swarm(lab_factory, managers=1, workers=1, without=["console"])
    lab, manager, worker = swarm.lab, swarm.lab.hosts["m1"], swarm.lab.hosts["w1"]
    old_id = node_id(worker)
    module(lab, "m1", "swarm_backup", method="hot")
    for host in (worker, manager):
        host.docker("swarm", "leave", "--force")
    form(lab)
    manager.run("docker container prune --force && docker volume rm shard2")
    given = {"swarm_archive": "latest", "swarm_archive_on": "m1", "replay_confirmed": True}

    created = playbook(lab, "replay", given)
    plan = created.told(PLAN)
    assert "Will create services: db, exporter, files, ledger, once, shard, web" in plan
    assert f"service ledger will use constraint node.id=={node_id(worker)} (w1) instead of node.id=={old_id}" in plan
    assert [line for line in plan if "EMPTY" in line] == [
        "service shard when started: task 2 with EMPTY volume shard2, which was not found on any node (it was on m1)"
    ]
    assert "service db: created without tasks until a run with -e replay_start=true" in created.told(REPORT)
    assert set(running(manager).values()) == {0}

    started = playbook(lab, "replay", {**given, "replay_start": True}).told(REPORT)
    assert "service exporter: started as it was" in started
    assert [line.partition(":")[0] for line in started if "LEFT OUT" in line] == ["service batch", "service migrate"]
    assert not [line for line in started if "differs" in line]
    swarm.check(timeout=0, ignore=["swarm"], gone=["service/batch", "service/migrate"], lost_data=["shard.2"])
