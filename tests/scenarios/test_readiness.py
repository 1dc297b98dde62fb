# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gaps reach the monitor, the metrics and the report page, and their printed remedies close them."""

from __future__ import annotations

import re

from helpers import markers

from ansible_collections.quorate.swarm.tests.unit.fake_monitor import running_monitor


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
            "swarm_require_readiness": True,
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
