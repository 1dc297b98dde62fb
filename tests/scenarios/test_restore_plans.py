# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host that replaces several nodes in a restore gets the labels and the services of all of them."""

from __future__ import annotations

from pathlib import Path

from conftest import LabFactory
from helpers.backup import ask, create_service, node_id
from helpers.encryption import decrypt
from helpers.restore import give, running_tasks
from helpers.runner import RunModule, RunPlaybook

from quorate_lab.process import wait_until


def test_a_host_that_replaces_two_nodes_runs_the_services_of_both(
    lab_factory: LabFactory, playbook: RunPlaybook, module: RunModule, tmp_path: Path
) -> None:
    with lab_factory(1, 1, autolock=False) as lab:
        m1 = lab.host("m1")
        m1.run("docker node update --label-add edge=yes m1; docker node update --label-add db=yes w1")
        constraints = {
            "edge": "node.labels.edge==yes",
            "by-label": "node.labels.db==yes",
            "by-name": "node.hostname==w1",
            "by-id": f"node.id=={node_id(lab.host('w1'))}",
        }
        for name, constraint in constraints.items():
            create_service(m1, name, "--constraint", constraint, "--env", f"PGDATA=/data/{name}", "--env", "TOKEN=x")
        playbook(lab, "backup", {"backup_method": "hot", "swarm_copies": str(tmp_path / "copies")})
        (archive,) = (tmp_path / "copies").glob("swarm_*")
        address = m1.address
        lab.rm("w1")
        lab.rm("m1")
        fresh = lab.add("m1", address=address)
        read = module(
            lab,
            "m1",
            "swarm_backup_info",
            archive=give(decrypt(archive, tmp_path), fresh),
            level="raft",
            read_specs=True,
        )
        assert read["archives"][0]["specs"]["data_environments"] == {
            name: {"PGDATA": f"/data/{name}"} for name in constraints
        }

        variables = {"swarm_archive": str(archive), "restore_nodes": "w1=m1", "restore_confirmed": True}
        playbook(lab, "restore", variables, inventory=lab.write_inventory(tmp_path / "inventory"))

        (node,) = ask(fresh, "GET", "/nodes")
        assert node["Spec"]["Labels"] == {"edge": "yes", "db": "yes"}
        wait_until(lambda: len(running_tasks(fresh, node["ID"])) == 4, timeout=90, what="a task of each service")
