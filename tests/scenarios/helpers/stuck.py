# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Provokes the race in SwarmKit's dispatcher that leaves a connected node down for good."""

from __future__ import annotations

import time
from contextlib import suppress

from quorate_lab import Host, Lab
from quorate_lab.errors import LabError
from quorate_lab.process import wait_until

from .backup import ask, leader, node_id, wait_until_healthy

_ATTEMPTS = 8


def status_of(lab: Lab, name: str) -> str:
    return str(ask(lab.hosts["m1"], "GET", f"/nodes/{name}")["Status"]["State"])


def leave_down(lab: Lab, victim: Host) -> None:
    """Restart a worker's engine so that its old heartbeat timer fires while the leader commits its new registration.

    That window is normally a tenth of a second. Freezing the followers keeps it open, so the swarm needs two managers.
    """
    manager = lab.hosts["m1"]
    manager.docker("swarm", "update", "--dispatcher-heartbeat", "2s")  # the timer must fire before an election begins
    try:
        for dummy in range(_ATTEMPTS):
            wait_until_healthy(manager)
            time.sleep(6)  # every node gets the new period with its next heartbeat
            _race(lab, victim)
            time.sleep(3)
            with suppress(AssertionError):  # there is an election after all
                if _stays_down(lab, victim):
                    return
    finally:
        manager.docker("swarm", "update", "--dispatcher-heartbeat", "5s")
    raise AssertionError(f"{victim.name} came back in all {_ATTEMPTS} attempts")


def _race(lab: Lab, victim: Host) -> None:
    first = lab.hosts[leader(lab.hosts["m1"])]
    followers = [host for name, host in lab.hosts.items() if name.startswith("m") and host is not first]
    first.run("""mkdir -p /etc/docker; echo '{"debug": true}' >/etc/docker/daemon.json; systemctl reload docker""")
    expired = f"heartbeat expiration for worker {node_id(victim)}"
    journal = f"journalctl --unit docker --output cat --since @{time.time():.0f}"
    for follower in followers:
        follower.pause()
    try:
        victim.run("systemctl reset-failed docker.service; systemctl restart --no-block docker.service")
        with suppress(LabError):
            wait_until(lambda: expired in first.run(journal).stdout, timeout=8, what="the timer", interval=0.2)
    finally:
        for follower in followers:
            follower.resume()


def _stays_down(lab: Lab, victim: Host) -> bool:
    try:
        wait_until(lambda: status_of(lab, victim.name) != "down", timeout=15, what="the node", interval=1)
    except LabError:
        return bool(ask(victim, "GET", "/info")["Swarm"]["LocalNodeState"] == "active")
    return False
