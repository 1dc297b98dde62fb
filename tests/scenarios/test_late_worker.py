# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A restore with a worker that was restarted without managers, and that reconnects late."""

from __future__ import annotations

import json

from helpers.backup import ask, create_service, meanwhile, node_id

from quorate_lab.process import wait_until


def test_a_late_worker_keeps_its_node_and_no_dead_manager_is_awaited(lab_factory, playbook, tmp_path):
    lab = lab_factory(managers=2, workers=1)
    worker, results = lab.hosts["w1"], tmp_path / "results"
    worker_id, first, second = node_id(worker), lab.hosts["m1"].address, lab.hosts["m2"].address
    # The nodes get three minutes to reconnect only in a swarm that has tasks.
    create_service(lab.hosts["m1"], "web", "--constraint=node.role==worker")
    playbook(lab, "backup", {"backup_method": "hot", "backup_hosts": ["m1"], "swarm_copies": str(tmp_path / "copies")})
    (archive,) = (tmp_path / "copies").glob("*.tar.gz.age")
    lab.rm("m1")
    lab.rm("m2")
    lab.add("m1", address=first)
    block = "OUTPUT -p tcp --dport 2377 -j REJECT"
    worker.run(f"iptables -I {block} && systemctl restart docker.service")
    assert ask(worker, "GET", "/info")["Swarm"]["LocalNodeState"] == "pending"

    results.touch()
    variables = {
        "restore_host": "m1",
        "swarm_archive": str(archive),
        "restore_lost_managers": [second],
        "restore_keep_nodes": ["m2"],  # the inventory no longer lists it, so its entry would be removed at once
        "restore_confirmed": True,
        "swarm_wait_timeout": 280,  # longer than a dead manager stays unknown
    }
    with meanwhile(lambda: playbook(lab, "restore", variables, env={"QUORATE_RESULTS": str(results)})) as result:
        wait_until(lambda: "Will wait up to 280 s for w1" in results.read_text(), timeout=240, what="the wait")
        worker.run(f"iptables -D {block}")
        result()

    answers = [json.loads(line) for line in results.read_text().splitlines()]
    (seen,) = [answer["nodes"] for task, answer in answers if task.endswith("w1 to reconnect") and "nodes" in answer]
    assert {node["hostname"]: node["state"] for node in seen} == {"m1": "ready", "m2": "unknown", "w1": "ready"}
    assert node_id(worker) == worker_id
