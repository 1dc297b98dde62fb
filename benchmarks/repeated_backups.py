# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether cold backups survive a busy machine and downtimes around the heartbeat timeout.

The `backup` playbook with `backup_method=cold` on a follower of an autolocked swarm of three managers. Busy loops take
the processors that other work leaves idle. A delay before the engine's start sweeps the downtime across the heartbeat
timeout, which expires 8.5 to 16.5 s after the stop. A round fails if the playbook fails, or if any node is not ready
and reachable when it ends. *Marked down* comes from the leader's events. *Healed* means that the node stayed down and
the backup restarted its engine again.
"""

from __future__ import annotations

import json
import os
import statistics
import time
from pathlib import Path

from common import ROOT, Bench, Row, Trials, playbook
from cpu_load import busy_processors
from helpers.backup import fill, is_healthy, leader, node_id, wait_until_healthy

from quorate_lab import Host, Lab

DEFAULT_ROUNDS = 30
#: Seconds of downtime that the first and the last round aim at.
SHORTEST, LONGEST = 6.0, 18.0
#: Counts the starts of the engine, and delays only the next one.
DROP_IN = """[Service]
ExecStartPre=/bin/sh -c 'echo >>/run/starts; xargs sleep </run/delay; echo 0 >/run/delay'
"""


def prepare(lab: Lab) -> Lab:
    lab.up(managers=3, workers=0, autolock=True)
    fill(lab.host("m1"))
    folder = "/etc/systemd/system/docker.service.d"
    for host in lab.hosts.values():
        host.run(f"mkdir -p {folder} && cat >{folder}/delay.conf && systemctl daemon-reload", input=DROP_IN)
    wait_until_healthy(lab.host("m1"))
    return lab


def back_up(lab: Lab, directory: Path, delay: float) -> Row:
    observer = lab.host(leader(lab.host("m1")))
    follower = next(host for host in lab.hosts.values() if host is not observer)
    node, began = node_id(follower), time.time()
    follower.run(f"echo {delay:.2f} >/run/delay; : >/run/starts")
    results = directory / "results"
    environment = {
        "ANSIBLE_CALLBACK_PLUGINS": str(ROOT / "tests/scenarios/helpers/callback"),
        "ANSIBLE_CALLBACKS_ENABLED": "keep_results",
        "QUORATE_RESULTS": str(results),
    }
    variables = {"backup_method": "cold", "backup_hosts": [follower.name], "backup_keep": 1}
    with busy_processors() as load:
        try:
            playbook(lab.write_inventory(directory / "inventory"), "backup", variables, environment)
            failed = not is_healthy(observer)
        except RuntimeError as error:
            print(error, flush=True)
            failed = True
    answers = [json.loads(line)[1] for line in results.read_text().splitlines()]
    return {
        "downtime, s": next((answer["downtime"] for answer in answers if "downtime" in answer), None),
        "marked down": was_marked_down(observer, node, since=began),
        "healed": not failed and len((follower.disk / "run/starts").read_text().splitlines()) > 1,
        "failed": failed,
        "busy loops": load.burners,
        "CPU busy, %": load.busy_percent,
        "load average": os.getloadavg()[0],
    }


def was_marked_down(observer: Host, node: str, *, since: float) -> bool:
    events = observer.docker("events", f"--since={since:.3f}", f"--until={time.time():.3f}", f"--filter=node={node}")
    return "state.new=down" in events


def measure(bench: Bench) -> Trials:
    rows: list[Row] = []
    undelayed = [4.0]  # seconds of downtime without the delay: a guess, then measurements
    for number in range(bench.count):
        wanted = SHORTEST + (LONGEST - SHORTEST) * number / max(bench.count - 1, 1)
        delay = max(0.0, wanted - statistics.median(undelayed[-5:]))
        with bench.directory() as directory:
            row = back_up(bench.lab("delayed starts", prepare), directory, delay)
        print(f"  {number + 1}/{bench.count} {row}", flush=True)
        rows.append(row)
        if row["failed"]:
            bench.release()
        else:
            undelayed.append(row["downtime, s"] - delay)
    failed, down, healed = (sum(row[column] for row in rows) for column in ("failed", "marked down", "healed"))
    return Trials(
        goal="no failure, with rounds on both sides of the timeout",
        met=not failed and 0 < down < len(rows),
        summary=f"{failed} of {len(rows)} backups failed. The node was marked down in {down}, and needed healing in {healed}.",
        rows=rows,
    )
