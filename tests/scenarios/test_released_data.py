# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data repository that release 1.0.0 wrote brings its swarm back on a fresh host, and takes new recovery points."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

from helpers.backup import ask
from helpers.data import typed
from helpers.runner import STATS

from quorate_lab.process import wait_until

RECORDED = Path(__file__).parents[1] / "unit/fixtures/released/1.0.0/data"
EXPECTED = json.loads((RECORDED / "expected.json").read_text())


def tree_in_the_task(host, service):
    """What the service's container has at /data, in the form of the recording."""

    def container():
        return host.docker("ps", "--quiet", f"--filter=label=com.docker.swarm.service.name={service}")

    wait_until(container, timeout=60, what=f"the task of {service}")
    enter = "cd " + host.docker("inspect", "--format={{(index .Mounts 0).Source}}", container())
    lines = host.run(f"{enter} && find . -printf '%p\\t%y %U:%G %m %l\\n'").stdout.splitlines()
    entries = dict(line.strip().split("\t") for line in lines)
    for line in host.run(f"{enter} && find . -type f -exec sha256sum {{}} +").stdout.splitlines():
        checksum, path = line.split(maxsplit=1)
        entries[path] += f" {checksum}"
    return entries


def test_swarm_and_data_come_back_and_are_backed_up_again(lab_factory, playbook, tmp_path):
    subprocess.run(["tar", "-xzf", RECORDED / "repository.tar.gz", "-C", tmp_path], check=True)
    site = {"swarm_data_repository": {"directory": str(tmp_path / "repository"), "password": EXPECTED["password"]}}
    whole, narrow = EXPECTED["points"].values()
    with lab_factory(1, 0, form_swarm=False) as lab:
        host = lab.host("m1")
        options = typed(swarm_recovery_point="latest", restore_move_address="true", restore_confirmed="true")
        playbook(lab, "restore", site, [*options, *typed(restore_lost_managers=EXPECTED["address"])])

        assert ask(host, "GET", "/swarm")["ID"] == EXPECTED["cluster_id"]
        assert {each["Spec"]["Name"]: each["ID"] for each in ask(host, "GET", "/services")} == EXPECTED["services"]
        assert tree_in_the_task(host, "notes") == narrow["notes"]
        assert tree_in_the_task(host, "uploads") == whole["/srv/uploads"]
        assert tree_in_the_task(host, "ledger") == whole["ledger"]

        playbook(lab, "backup_data", site, typed(swarm_data_select="all,/srv/uploads"))
        points = playbook(lab, "remove_points", site, env=STATS).stats["quorate_remove_points"]["points"]
    assert [point["complete"] for point in points] == [True] * 3
    assert set(EXPECTED["points"]) < {point["id"] for point in points}
