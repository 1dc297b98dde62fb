# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that restore_data prints for a host work as they are printed."""

from __future__ import annotations

import re

from helpers.markers import Site
from test_jobs import create, lines, wait_until

SERVER = "trap 'exit 0' TERM; sleep 1d & wait"
HERE = "node.role==manager"
RESTORE = ("restore_data", "restore_data=all")


def printed(run, pattern):
    found = re.search(pattern, run.stdout)
    assert found, run.readable()[-6000:]
    return found[0]


def test_the_printed_docker_commands_work(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]

        def slots():
            return sorted(re.findall(r"queue\.(\d)", host.docker("ps", "--format={{.Names}}")))

        def is_restart_pending():
            return "Ready" in host.docker("service", "ps", "--format={{.DesiredState}}", "queue")

        create(host, "db", SERVER, where=HERE)
        create(host, "old", SERVER, volume="old", where=HERE)
        create(host, "import", "echo import >>/data/runs", "--mode=replicated-job", where=HERE)
        create(host, "cron", "true", "--restart-condition=none", "--label=swarm.cronjob.enable=true", where=HERE)
        create(host, "queue", SERVER, "--replicas=2", "--restart-delay=1h", volume="queue-{{.Task.Slot}}", where=HERE)
        wait_until(lambda: slots() == ["1", "2"] and lines(host, "runs") == ["import"])
        site.run("backup_data")
        host.docker("service", "rm", "old")
        host.docker("kill", host.docker("ps", "--quiet", "--filter=name=queue.1"))
        wait_until(lambda: "Failed" in host.docker("service", "ps", "queue") and is_restart_pending())
        host.docker("service", "scale", "--detach", "queue=1")
        wait_until(lambda: not is_restart_pending())  # or Swarm may handle both updates in one pass
        host.docker("service", "update", "--detach", "--label-add=seen=yes", "queue")  # Swarm drops the failed task
        wait_until(lambda: slots() == ["2"] and "queue.1" not in host.docker("service", "ps", "queue"))

        host.run(printed(site.run(*RESTORE, check_rc=False), r"docker service scale queue=\d+"))
        assert slots() == ["1", "2"]
        restored = site.run(*RESTORE, "restore_data_confirmed=true")

        host.run(printed(restored, r"docker service update --detach --label-add \S+ cron"))
        assert '"swarm.cronjob.enable":"false"' in host.docker(
            "service", "inspect", "--format={{json .Spec.Labels}}", "cron"
        )
        host.run(printed(restored, r"docker service update --detach --force import"))
        wait_until(lambda: lines(host, "runs") == ["import", "import"])
        assert "data.before-restore" in host.docker("volume", "ls", "--quiet")
        host.run(printed(restored, r"docker volume rm( [\w.-]+)+"))
        assert "before-restore" not in host.docker("volume", "ls", "--quiet")
        site.run("bring_back", printed(restored, r"bring_back=[\w/,]+"), "bring_back_confirmed=true")
        assert "old" in host.docker("service", "ls", "--format={{.Name}}").split()
