# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What interrupted runs have left on services is reported, and outlives neither a restore nor bring_back."""

from __future__ import annotations

from helpers.backup import ask, create_service, node_id
from helpers.runner import STATS

UPDATE_CONFIG = (
    "--update-parallelism=2",
    "--update-delay=1500ms",
    "--update-failure-action=rollback",
    "--update-monitor=7s",
    "--update-max-failure-ratio=0.3",
    "--update-order=start-first",
)


def spec_of(manager, name):
    return ask(manager, "GET", f"/services/{name}")["Spec"]


def settings_of(manager, name):
    spec = spec_of(manager, name)
    return spec["Labels"], spec["Mode"], spec["TaskTemplate"]["Placement"], spec.get("UpdateConfig")


def test_leftovers_are_reported_and_not_revived(lab_factory, playbook, module):
    with lab_factory(managers=1, workers=1) as lab:
        manager, worker = lab.host("m1"), lab.host("w1")
        manager.docker("node", "update", "--availability=pause", "m1")
        create_service(manager, "db", "--mount=source=db,target=/data", *UPDATE_CONFIG)
        manager.docker("node", "update", "--availability=active", "m1")
        create_service(manager, "web")
        own = {name: settings_of(manager, name) for name in ("db", "web")}
        container = worker.docker("ps", "--quiet", "--filter=name=db")
        module(lab, "m1", "swarm_hold", node="w1")
        assert spec_of(manager, "db")["UpdateConfig"]["Order"] == "stop-first"
        drain = [f"--label-add=quorate.swarm.leaves={node_id(worker)}", f"--constraint-add=node.id!={node_id(worker)}"]
        rebalance = ["--label-add=quorate.swarm.scaled=1/2", "--replicas=2"]
        manager.docker("service", "update", "--detach", *drain, *rebalance, "web")
        archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]

        (swarm,) = playbook(lab, "health", {"health_fail_on": "never"}, env=STATS).stats["quorate_health"]["swarms"]
        found = [each for each in swarm["findings"] if each["id"] in ("temporary_change_left", "hold_left")]
        assert [each["object"] for each in found] == ["web", "web", "w1"]
        for finding in found[:2]:
            manager.run(f"{finding['remedy'].partition('run: ')[2]} --detach")
        assert settings_of(manager, "web") == own["web"]

        manager.docker("service", "rm", "web")
        module(lab, "m1", "swarm_bring_back", objects=["service/web"], archive=archive)
        assert settings_of(manager, "web") == own["web"]

        manager.docker("swarm", "leave", "--force")
        restore = {"restore_host": "m1", "swarm_archive": archive, "swarm_archive_on": "m1", "restore_confirmed": True}
        playbook(lab, "restore", restore)
        assert settings_of(manager, "db") == own["db"]
        assert worker.docker("ps", "--quiet", "--filter=name=db") == container
