# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gaps reach the monitor, the metrics and the report page, and their printed remedies close them."""

from __future__ import annotations

import json
import re

from helpers import markers

from ansible_collections.quorate.swarm.tests.unit.fake_monitor import running_monitor
from quorate_lab.process import wait_until


def test_a_night_is_green_only_without_open_gaps(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab, running_monitor() as monitor:
        host = lab.hosts["m1"]
        markers.create(host, "shop_db", "shop_data", "--label=quorate.swarm.backup.check=test -s /data/id")
        markers.create(host, "shop_web", "shop_uploads")
        markers.create(host, "wiki", "wiki_data", "--label=quorate.swarm.backup=false")
        markers.create(host, "forum", "forum_data", "--mount=target=/data/base")
        markers.tasks(lab, 4)
        host.run("docker exec $(docker ps -qf name=forum) sh -c 'seq 99999 >/data/base/rows'")
        settings = {
            "swarm_data_repository": str(tmp_path / "points"),
            "swarm_data_select": ["service/shop_db", "service/shop_web", "service/forum"],
            "swarm_heartbeat_url": monitor.healthchecks,
            "swarm_metrics_directory": str(tmp_path),
            "swarm_metrics_host": "localhost",
        }

        def services_with_gaps():
            (path,) = tmp_path.glob("quorate_swarm_readiness_*.prom")
            text = path.read_text()
            path.unlink()
            return re.findall(r'recovery_gaps\{.*service="(\w+)"\} [1-9]', text)

        first = playbook(lab, "backup_data", settings, check_rc=False).stdout
        assert re.search(r"\bcomplete recovery point", first) and "2 of 4 services would return" in first
        assert monitor.states[-1] == "down" and "/data/base" in monitor.events[-1][1]
        assert services_with_gaps() == ["forum", "wiki"]

        lenient = {**settings, "swarm_require_readiness": False}
        playbook(lab, "verify_backup", {**lenient, "verify_backup_data": True, "verify_backup_host": "m1"})
        assert services_with_gaps() == ["forum", "wiki"]
        playbook(lab, "report", {**lenient, "report_directory": str(tmp_path)})
        page = (tmp_path / "quorate-swarm.md").read_text()
        assert re.search(r"shop.*db .* returns .*\| checked", page), page
        assert re.search(r"shop.*web .* returns .*\| restored, not checked", page), page

        settings["swarm_data_select"].append(re.search(r"Add (\S+) to swarm_data_select", first)[1])
        settings["swarm_accepted_findings"] = ["recovery_gap:/data/base"]
        assert "3 of 4 services would return" in playbook(lab, "backup_data", settings).stdout
        assert monitor.states[-1] == "up" and services_with_gaps() == []


def test_with_only_a_repository_each_gap_is_red_until_its_setting_is_pasted(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab, running_monitor() as monitor:
        host = lab.hosts["m1"]
        host.run("mkdir -p /srv/uploads /srv/videos && head -c 12000000 /dev/urandom >/srv/videos/film")
        host.run("docker run --name build busybox touch /program && docker commit build local:1 && docker rm build")
        create = "docker service create --detach --no-resolve-image --stop-signal KILL"
        host.run(
            f"{create} --name shop --mount src=shop,dst=/d --mount type=bind,src=/srv/uploads,dst=/u "
            "--mount dst=/var/cache --mount dst=/unused busybox sh -c 'date >/var/cache/page; sleep 1d'"
        )
        site = {"swarm_data_repository": str(tmp_path / "points"), "verify_backup_host": "m1"}

        def run_all(**settings):
            """Return the output of each playbook, and whether it and the monitor were green."""
            backup = playbook(
                lab, "backup_data", {**site, **settings, "swarm_heartbeat_url": monitor.healthchecks}, check_rc=False
            )
            runs = [
                backup,
                *(playbook(lab, name, {**site, **settings}, check_rc=False) for name in ("verify_backup", "health")),
            ]
            return [run.readable() for run in runs], [*(run.rc == 0 for run in runs), monitor.states[-1] == "up"]

        assert [playbook(lab, name, site, check_rc=False).rc for name in ("verify_backup", "health")] == [2, 2]

        gaps = {
            "cinema": "--mount type=bind,src=/srv/videos,dst=/videos,readonly busybox sleep 1d",
            "declined": "--label quorate.swarm.backup=false --mount src=declined,dst=/d busybox sleep 1d",
            "postgres": "--mount dst=/pg busybox sh -c 'echo 17 >/pg/PG_VERSION; sleep 1d'",
            "notes": "--mount dst=/app busybox sh -c 'sleep 2; date >/app/notes.sqlite; sleep 1d'",
            "covered": "--mount src=covered,dst=/d --mount dst=/d/base busybox sh -c 'date >/d/base/rows; sleep 1d'",
            "registry": "--mount dst=/var/lib/registry busybox sh -c 'date >/var/lib/registry/blob; sleep 1d'",
            "built": "--label quorate.swarm.backup.image=false local:1 sleep 1d",
        }
        for name, options in gaps.items():
            host.run(f"{create} --name {name} {options}")
        wait_until(lambda: len(host.docker("ps", "--quiet").split()) == 8, timeout=120, what="eight tasks")
        outputs, green = run_all()
        assert green == [False] * 4
        for output in outputs:
            assert set(re.findall(r"add recovery_gap:(\w+):\S+ to swarm_accepted_findings", output)) == set(gaps), (
                output
            )

        closing = re.search(r'Set swarm_data_select: (\[[^]]*videos"\])', outputs[0])[1]
        accepting = [entry for entry in re.findall(r"add (recovery_gap:\S+)", outputs[0]) if "cinema" not in entry]
        outputs, green = run_all(swarm_data_select=json.loads(closing), swarm_accepted_findings=accepting)
        assert green == [True] * 4, outputs
        for name in ("volume shop", "bind mount /srv/uploads", "bind mount /srv/videos"):
            assert name in outputs[1]
        assert re.search(r"Part \d+ of 12 .*: read, and intact", outputs[1])
